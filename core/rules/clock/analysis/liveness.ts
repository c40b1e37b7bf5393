/**
 * Distinguishes a failure detector from an age calculation or a throttle. In a failure detector, events refresh a timestamp, and its expiry
 * removes something, stops it or marks it as down.
 */

import { branchesAround, branchesOf, callingOrCapturingClausesOf } from '../../../analysis/values/data-flow';
import { hasWord, wordsOfExprs } from '../../../analysis/values/name-words';
import { ancestorsOf, callsTo, type FileFacts, type FunctionClause, functionClauseOf, moduleOf } from '../../../elixir/facts';
import { atomOrTagOf, type Call, type Expr } from '../../../elixir/ir';
import { accessNamesOf, affectsBehaviour } from './lease-words';
import type { TimeCheck } from './time-checks';

const livenessWords =
  /^(?:heartbeats?|beats?|pongs?|alive|dead|liveness|peers?|suspect(?:ed|s)?|unreachable|failover|election|follower|nodes?)$/;
const startWords = /^(?:init|new|mount|start(?:ed)?|created|boot(?:ed)?|joined|connected)$/;
const failureReactionWords =
  /^(?:remove|delete|drop|reject|filter|evict|prune|purge|detach|stop|exit|kill|close|terminate|shutdown|(?:dis|re)connect|failover|election|down|up|dead|alive|offline|unreachable|unhealthy|failed|suspect(?:ed|s)?)$/;

/** Returns the clause's function name and the tag of the message it handles. */
function clauseNamesOf(own: FunctionClause | undefined): readonly string[] {
  return [own?.def.name ?? '', atomOrTagOf(own?.clause.patterns[0]) ?? ''];
}

const anyHasWord = (names: readonly string[], word: RegExp): boolean => names.some((name) => hasWord(name, word));

/** Whether the code, its function or its module is named after a failure detector. */
export function hasLivenessName(file: FileFacts, e: Expr): boolean {
  const names = [...wordsOfExprs(e), ...clauseNamesOf(functionClauseOf(file, e)), moduleOf(file, e)?.name ?? ''];
  return anyHasWord(
    names.filter((name) => name !== 'node'),
    livenessWords,
  );
}

/** Whether the check decides that a peer, a connection or a process is dead. */
export function decidesLiveness(file: FileFacts, check: TimeCheck): boolean {
  const { expr, time, trace } = check;
  const own = functionClauseOf(file, expr);
  if (!own || !affectsBehaviour(file, check)) return false;
  const refreshing = [...trace.readings].filter((reading) => refreshesOnEvent(file, reading, own));
  const heads = [expr, ...refreshing].flatMap((e) => clauseNamesOf(functionClauseOf(file, e)));
  const names = [...accessNamesOf(file, time), ...trace.fields.keys(), ...heads, moduleOf(file, expr)?.name.split('.').at(-1) ?? ''];
  const disconnects = callsTo(file, ['Node.disconnect', ':erlang.disconnect_node'], own).length > 0;
  if (!disconnects && !anyHasWord(names, livenessWords)) return false;
  const isRefreshed = !anyHasWord([...trace.fields.keys()], startWords) && refreshing.length > 0;
  return isRefreshed && anyHasWord(consequenceWordsOf(file, expr, own), failureReactionWords);
}

/**
 * Whether the reading refreshes the timestamp on an event. Excludes start-up code, and the checking clause or its caller resetting a
 * throttle.
 */
function refreshesOnEvent(file: FileFacts, reading: Call, checking: FunctionClause): boolean {
  if ([...branchesAround(file, reading)][0]?.branch.kind === 'receive') return true;
  const own = functionClauseOf(file, reading);
  return (
    own !== undefined &&
    own !== checking &&
    !callingOrCapturingClausesOf(file, checking.def).includes(own) &&
    !anyHasWord([own.def.name], startWords)
  );
}

/**
 * Returns names that hint at the effect of the check: those in the branches of its `if`, or, if it is not an `if` condition, those in its
 * clause and the callers.
 */
function consequenceWordsOf(file: FileFacts, expr: Expr, own: FunctionClause): readonly string[] {
  const around = [expr, ...ancestorsOf(file, expr)];
  const branch = around.find((e) => e.kind === 'if' && around.includes(e.condition));
  const callers = callingOrCapturingClausesOf(file, own.def);

  return [...clauseNamesOf(own), ...wordsOfExprs(...(branch ? branchesOf(branch) : [own, ...callers].map(({ clause }) => clause.body)))];
}
