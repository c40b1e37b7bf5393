/** Lets the caller that loses the race to start a named process use the winner's process. */

import {
  branchesMatchingResultOf,
  endsFunction,
  statementConsistsOf,
  statementOf,
  statementsAfter,
} from '../../../analysis/values/result-branches';
import { isSameCode } from '../../../analysis/values/same-code';
import { type FileFacts, functionClauseOf, isInCapture, parentOf, textOf } from '../../../elixir/facts';
import { type Call, calledName, callsBelow, containsKind, type Expr, statementsOf, tagOf } from '../../../elixir/ir';
import { withConflicts } from '../../../lint/conflicts';
import { replace } from '../../../lint/edits/basic';
import { clauseCode, codeOf, indented, replaceCode, type Suggest, suggestFix } from '../../../lint/edits/code';
import { conflictAt } from '../../../lint/edits/places';
import { retryCallCode } from '../../../lint/edits/retries';
import { criticalStatementsOf, wrapSection } from '../../../lint/edits/sections';
import { addCaseClause, caseOnCallCode, restOfBlock } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { starterOf } from '../../../project/usage/cluster-names';
import { contains } from '../../../text/positions';

export interface Race {
  readonly lookup: Call;
  readonly start: Call;
  /** The call that registers the process, if the start itself does not name it. */
  readonly registration: Call | undefined;
}

export function startRaceSuggestions(file: FileFacts, race: Race): readonly Suggestion[] {
  const found = race.registration ? stopLoser(file, race, race.registration) : acceptAlreadyStarted(file, race);
  return found.length > 0 ? found : suggestStartUnderLock(file, race);
}

/** Finds code after the start that makes a call that the "found" branch does not. The loser of the race would repeat that setup. */
function setupAfterStart(file: FileFacts, { lookup, start }: Race, following: readonly Expr[]): Expr | undefined {
  const whenFound = branchesMatchingResultOf(file, lookup).flatMap(({ body }) =>
    contains(body.range, start.range) ? [] : callsBelow(body),
  );
  const isShared = (call: Call): boolean => whenFound.some((other) => isSameCode(other, call));
  return following.find((e) => !calledName(e).startsWith('Logger.') && !callsBelow(e).every(isShared));
}

function acceptAlreadyStarted(file: FileFacts, race: Race): readonly Suggestion[] {
  const { start } = race;
  const title = 'Treat :already_started as success';
  const parent = parentOf(file, start);
  const success = parent?.kind === 'case' ? parent.clauses[0] : undefined;
  const pattern = parent?.kind === 'match' ? parent.pattern : success?.patterns[0];
  const pid = pattern?.kind === 'tuple' && tagOf(pattern) === 'ok' && pattern.items.length === 2 ? pattern.items[1] : undefined;
  if (!parent || !pattern || pid?.kind !== 'variable') return [];
  const following = success ? statementsOf(success.body) : statementsAfter(file, parent);
  const setup = setupAfterStart(file, race, following);
  const advice =
    'The caller that loses the race also runs this, for a process that it did not start. If it must run once, move it to `init/1`.';
  const suggest: Suggest = (...given) => withConflicts(setup ? [conflictAt(file, setup, advice)] : [], suggestFix(...given));
  const taken = (name: string) => `{:error, {:already_started, ${name}}}`;
  if (parent.kind === 'case' && success)
    return suggest(title, addCaseClause(file, parent, codeOf(file, success.range, [replace(pattern.range, taken(pid.name))]).trimEnd(), 1));
  if (statementOf(file, parent) !== parent) return [];
  const [after, rest] = [statementsAfter(file, parent), restOfBlock(file, parent)];
  const both = (body: string, name = pid.name) =>
    caseOnCallCode(file, start, [clauseCode(`{:ok, ${name}}`, body), clauseCode(taken(name), body)]);
  if (after.length === 0) return suggest(title, replaceCode(file, parent.range, both('{:ok, pid}', 'pid')));
  const isOnlyReturned = !rest.code.includes('\n') && !after.some((e) => containsKind(e, 'call'));
  if (isOnlyReturned) return suggest(title, replaceCode(file, rest.range, both(rest.code)));
  if (pid.name.startsWith('_')) return suggest(title, replaceCode(file, parent.range, both(':ok')));
  const code = both(pid.name);
  return code.startsWith('case') ? suggest(title, replaceCode(file, parent.range, `${pid.name} = ${code}`)) : [];
}

/** Stops the process that did not get the name, and runs the function again, which now finds the other one. */
function stopLoser(file: FileFacts, { lookup, start }: Race, registration: Call): readonly Suggestion[] {
  const [own, statement, pid] = [functionClauseOf(file, start), statementOf(file, registration), registration.args[1]];
  if (!own || registration.module !== ':global' || pid?.kind !== 'variable' || !endsFunction(file, statement)) return [];
  const retry = retryCallCode(file, own);
  const first = statementsOf(own.clause.body)[0];
  const stop = stopCodeFor(file, starterOf(file, registration), pid.name);
  if (!stop || !retry || first !== statementOf(file, lookup) || !statementConsistsOf(statement, registration)) return [];
  const rest = restOfBlock(file, statement);
  const lost = `# Another caller was faster: use its process.\n${stop}\n${retry}`;
  const code = caseOnCallCode(file, registration, [clauseCode(':yes', rest.code || ':yes'), clauseCode(':no', lost)]);
  return suggestFix('Stop the new process if the name is taken', replaceCode(file, rest.range, code));
}

function stopCodeFor(file: FileFacts, start: Call | undefined, pid: string): string | undefined {
  if (!start) return undefined;
  const [{ module, name }, [supervisor]] = [start, start.args];
  if (name === 'spawn') return `Process.exit(${pid}, :kill)`;
  if (name === 'start_link' || name === 'start') return module === 'Task' ? undefined : `GenServer.stop(${pid})`;
  if (module !== 'DynamicSupervisor' || !supervisor) return undefined;
  return `DynamicSupervisor.terminate_child(${codeOf(file, supervisor.range)}, ${pid})`;
}

/**
 * Wraps the lookup and the start in a lock. Only for `:global`: other registries may not have replicated the name when the lock is
 * released.
 */
function suggestStartUnderLock(file: FileFacts, { lookup, start }: Race): readonly Suggestion[] {
  const name = textOf(file, lookup.callee) === ':global.whereis_name' ? lookup.args[0] : undefined;
  const section = criticalStatementsOf(file, [lookup, start]);
  if (!name || !section || isInCapture(file, lookup)) return [];
  const locked = (body: string) => `:global.trans({{:start, ${codeOf(file, name.range)}}, self()}, fn ->\n  ${indented(body, '  ')}\nend)`;
  const caveat = 'The lock does not hold across a partition, and waits while a node is silent.';
  const advice = 'The lock excludes only callers that take it. Check that no other code starts a process under this name.';
  const locking = suggestFix({ title: 'Look it up and start it under a cluster-wide lock', caveat }, wrapSection(file, section, locked));
  return withConflicts([conflictAt(file, start, advice)], locking);
}
