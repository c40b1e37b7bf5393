/** Adds a retry to an election that runs at boot. A node starts without its peers, so that first election would fail a quorum check. */

import { someCallPath } from '../../../analysis/solver/call-paths';
import { calledFunction } from '../../../analysis/values/data-flow';
import { type FileFacts, firstFound, functionClauseOf } from '../../../elixir/facts';
import { atomOrTagOf, type Expr, tagOf, tupleItems } from '../../../elixir/ir';
import { codeOf } from '../../../lint/edits/code';
import { addCallbackClause } from '../../../lint/edits/definitions';
import type { TextEdit } from '../../../text/positions';
import { callersAndSendersOf } from '../analysis/takeovers';
import { isPeriodic, timerMessageOf } from './check-timer';
import { resultKindOf } from './promotion';

export interface ElectionRetry {
  /** The statement that schedules the retry when the takeover is refused. Undefined if none is needed. */
  readonly statement?: string;
  readonly edits: readonly TextEdit[];
}

/** Returns the code that retries a boot-time election. Undefined if a retry is needed but cannot be generated. */
export function bootElectionRetryOf(file: FileFacts, site: Expr): ElectionRetry | undefined {
  const wayTo = (isSought: (e: Expr) => boolean) =>
    someCallPath(site, { callers: (e) => callersAndSendersOf(file, e), stopAt: (e) => isSought(e) || undefined });
  const { answer, path } = wayTo((e) => functionClauseOf(file, e)?.def.name === 'init');
  const isRepeated = (e: Expr): boolean => isPeriodic(file, e) || atomOrTagOf(functionClauseOf(file, e)?.clause.patterns[0]) === 'nodeup';
  // If a timer triggers the takeover's clause, `fallbackOf` already restarts it.
  if (answer !== 'yes' || timerMessageOf(file, site) !== undefined || wayTo(isRepeated).answer === 'yes') return { edits: [] };
  const later = (message: string): string => `Process.send_after(self(), :${message}, 1_000)`;
  const message = firstFound(path, (e) => {
    const { def, clause } = functionClauseOf(file, e) ?? {};
    return def?.name === 'handle_info' && clause?.patterns[0]?.kind === 'atom' ? clause.patterns[0].value : undefined;
  });
  if (message !== undefined) return { statement: later(message), edits: [] };
  const [start] = path;
  const module = start && functionClauseOf(file, start)?.def.module;
  const result = start && start !== site && retryResultCode(file, start);
  if (!result || !module?.behaviours.includes('GenServer')) return undefined;
  const clause = `def handle_info(:retry_election, state), do: ${result}`;
  return { statement: later('retry_election'), edits: addCallbackClause(file, module, 'handle_info', 'retry_election', clause) };
}

/** Returns a `handle_info/2` result that starts the election in the same way as `start` does in `init/1`. */
function retryResultCode(file: FileFacts, start: Expr): string | undefined {
  if (tagOf(start) === 'continue' && tupleItems(start, 2).length > 0) return `{:noreply, state, ${codeOf(file, start.range)}}`;
  const takesState = start.kind === 'call' && calledFunction(file, start)?.arity === 1 && resultKindOf(file, start) === 'state';
  return takesState ? `{:noreply, ${start.name}(state)}` : undefined;
}
