/** Reports crashes in the user's code that do not occur in the control run. */

import { truncateLine } from '../../../core/text/words';
import type { Label } from '../../history/drill';
import type { Crash } from './baseline';
import type { OracleContext, Problem } from './problem';

const clusterErrorPattern = /noconnection|nodedown|badrpc|erpc|already_started/;

/**
 * Matches exits that are assumed to be intentional: the loser of a name conflict, or a process that stops itself in order to be restarted,
 * e.g. when a singleton that it monitors goes down.
 */
export const deliberateExitPattern = /name_conflict|syn_resolve_kill|^\(exit\) (?:no connection$|killed$|:\w+$|\{:nodedown,)/;

const databaseConnectionErrorPattern = /DBConnection\.|Postgrex\.(?!Error)|query_canceled/;

/**
 * Whether a database cut explains the crash: a connection error on any node, or an exit (as from a failed call) on the cut-off node. If
 * such crashes take down the application, `lifecycleProblem` still reports that.
 */
function isCausedByDatabaseCut({ fault }: OracleContext['state'], node: Label, reason: string): boolean {
  return (
    fault?.type === 'database' && (databaseConnectionErrorPattern.test(reason) || (fault.node === node && reason.startsWith('(exit)')))
  );
}

export function crashProblem({ baseline, state }: OracleContext, node: Label, crash: Crash): Problem | undefined {
  const { module, place, reason } = crash;
  const isRunning = state.nodes.get(node) === 'up' || state.nodes.get(node) === 'booting';

  if (!place || !isRunning || deliberateExitPattern.test(reason) || isCausedByDatabaseCut(state, node, reason)) return undefined;
  const isSame = (other: Crash) =>
    other.place?.path === place.path &&
    other.place.line === place.line &&
    clusterErrorPattern.test(other.reason) === clusterErrorPattern.test(reason);
  if (baseline.controlCrashes.some(isSame)) return undefined;
  const details = [`${module} crashed on node ${node}: ${truncateLine(reason, 300)}`];
  return { kind: 'crash', key: `crash ${place.path}:${place.line}`, subject: module, module, place, nodes: [node], details };
}
