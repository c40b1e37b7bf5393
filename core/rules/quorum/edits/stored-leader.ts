/** Finds where a server stores a computed leader, and whether it recomputes it when the nodes change. */

import { bindingsUsedIn } from '../../../analysis/values/bindings';
import { calledFunction, dependenciesInFileOf, exprsRunBy } from '../../../analysis/values/data-flow';
import { hasWord, wordsOfExprs } from '../../../analysis/values/name-words';
import { type FileFacts, findFunction, type ModuleDef, moduleOf } from '../../../elixir/facts';
import { atomOrTagOf, type Expr, isVariable, statementsOf } from '../../../elixir/ir';
import { codeOf } from '../../../lint/edits/code';
import { contains, type TextEdit } from '../../../text/positions';
import { claimsRunBy, leaderRolePattern } from '../analysis/claims';
import { stateVariableNamesOf, storeWriteOf, type Write, writesIn } from '../analysis/state-writes';
import { mayRunOnLeader } from '../analysis/step-downs';
import { atomsSentIn, checkMessageOf, isPeriodic, periodicCheckEdits, scheduleCheckCode, serverTimeoutOf } from './check-timer';
import { onlyComputesOrLogs } from './promotion';

/** Returns one write per location in which a `GenServer` stores a role or leader that depends on `e` or `other`. */
export function roleWritesDependingOn(file: FileFacts, e: Expr, other?: Expr): readonly Write[] {
  const module = moduleOf(file, e);
  if (!module?.behaviours.includes('GenServer')) return [];
  const isForRole = ({ place }: Write): boolean => {
    const names =
      place.kind === 'field' ? [place.key] : place.kind === 'store' ? [...wordsOfExprs(place.key)] : stateVariableNamesOf(module, place);
    return names.some((name) => hasWord(name, leaderRolePattern) || hasWord(name, /^(?:role|leading)$/));
  };
  const writes = writesIn(module, file).filter(
    (write) => isForRole(write) && exprsComputingWrite(file, write).some((part) => part === e || part === other),
  );
  return writes.filter((write, at) => writes.findIndex(({ place }) => place.id === write.place.id) === at);
}

/** Returns the code that computes the written value, stopping at reads of the state. */
const exprsComputingWrite = (file: FileFacts, { written }: Write): readonly Expr[] =>
  exprsRunBy(
    file,
    dependenciesInFileOf(file, written, (part) => part.kind === 'field' || isVariable(part, 'state')),
  );

/** Whether a leader recomputes the stored value from the node list: on a timer, or on both `:nodeup` and `:nodedown`. */
export function isRecomputedOnNodeChange(file: FileFacts, { at, place }: Write): boolean {
  const module = moduleOf(file, at) as ModuleDef;
  const listsNodes = (write: Write): boolean =>
    exprsComputingWrite(file, write).some((e) => e.kind === 'call' && /^(?:Node|:erlang|:pg)$/.test(e.module ?? ''));
  const fresh = writesIn(module, file).filter(
    (write) => write.place.id === place.id && listsNodes(write) && mayRunOnLeader(file, write.at),
  );
  const messages = (findFunction(module, 'handle_info', 2)?.clauses ?? []).flatMap(({ clause: { patterns, guard, body } }) => {
    const run = mayRunOnLeader(file, body) ? exprsRunBy(file, [body]) : [];
    return fresh.some((write) => run.includes(write.at)) ? [atomOrTagOf(patterns[0]), ...(guard ? wordsOfExprs(guard) : [])] : [];
  });
  const isTimed = atomsSentIn(file, module).some(({ call, message }) => call.name !== 'send' && messages.includes(message));
  return isTimed || (messages.includes('nodeup') && messages.includes('nodedown'));
}

/**
 * Adds a timer to a role that only node events update, because a cut-off leader may get `:nodedown` later than its successor. The timer
 * repeats the event clause's statements, without logging. Undefined if they have side effects or use the event.
 */
export function recheckEdits(file: FileFacts, election: Expr, gate: TextEdit, isStored: boolean): readonly TextEdit[] | undefined {
  const module = moduleOf(file, election);
  const clauses = (module && findFunction(module, 'handle_info', 2)?.clauses) ?? [];
  const handlers = clauses.map(({ clause }) => clause).filter(({ body }) => exprsRunBy(file, [body]).includes(election));
  const keepsRole = handlers.some(({ body }) => isStored || claimsRunBy(file, body).length > 0);
  if (!module || !keepsRole || handlers.some(({ body }) => isPeriodic(file, body))) return [];
  const logs = (e: Expr): boolean => e.kind === 'call' && (e.module === 'Logger' || e.module === 'IO');
  const isRepeatable = (e: Expr): boolean => {
    if (e.kind === 'binary') return !['+', '-'].includes(e.operator);
    return e.kind !== 'call' || Boolean(calledFunction(file, e) || storeWriteOf(e)) || (onlyComputesOrLogs(e) && !logs(e));
  };
  for (const { body, patterns } of serverTimeoutOf(file, module) ? [] : handlers) {
    const statements = statementsOf(body).filter((e) => !logs(e));
    const inputs = statements.flatMap((e) => bindingsUsedIn(file, e)).filter(({ at }) => !contains(body.range, at.range));
    if (!inputs.every(({ at }) => at === patterns[1] && isVariable(at, 'state')) || !exprsRunBy(file, statements).every(isRepeatable))
      continue;
    const message = checkMessageOf(file, module);
    const repeated = statements.map(({ range }) => codeOf(file, range, contains(range, gate.range) ? [gate] : []));
    return periodicCheckEdits(file, module, message, [scheduleCheckCode(message), ...repeated].join('\n'));
  }
  return undefined;
}
