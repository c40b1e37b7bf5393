/** Suggestions that keep a cluster strategy looking for nodes. */

import { usesVariableBoundIn } from '../../../analysis/values/bindings';
import { definitionOf, resultsOf } from '../../../analysis/values/data-flow';
import { variablesNaming } from '../../../analysis/values/pattern-matching';
import { endsFunction, statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import { type Call, type Clause, descendants, type Expr, statementsOf, tagOf } from '../../../elixir/ir';
import { clauseOf, codeOf, replaceCode, suggest } from '../../../lint/edits/code';
import { requireLogger } from '../../../lint/edits/definitions';
import { withoutLeftovers } from '../../../lint/edits/leftovers';
import { caseOn, insertBefore, restOfBlock } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';

/** Replaces `found -- known`, or the variable that holds it, with `found`. */
export function connectAllSuggestions(file: FileFacts, nodes: Expr): readonly Suggestion[] {
  for (const use of descendants(nodes)) {
    const value = use.kind === 'variable' ? definitionOf(file, use) : use;
    const isDifference = value.kind === 'call' && value.module === 'MapSet' && value.name === 'difference';
    const found = isDifference ? value.args[0] : value.kind === 'binary' && value.operator === '--' ? value.left : undefined;
    if (!found || functionClauseOf(file, found) !== functionClauseOf(file, use)) continue;
    const edit = replaceCode(file, use.range, codeOf(file, found.range));
    return suggest('Connect to all discovered nodes', edit, ...withoutLeftovers(file, [use], [found]));
  }
  return [];
}

/** Turns `{:ok, nodes} = call` into a `case` whose error clause logs, keeps the state, and starts the same timer. */
export function handleFailureSuggestions(file: FileFacts, call: Call, startsTimer: (e: Expr) => boolean): readonly Suggestion[] {
  const [match, own] = [parentOf(file, call), functionClauseOf(file, call)];
  const state = variablesNaming(own?.clause.patterns.at(-1)).at(-1);
  if (match?.kind !== 'match' || tagOf(match.pattern) !== 'ok' || !state || !endsFunction(file, match) || call.name.endsWith('!'))
    return [];
  const [rest, after] = [restOfBlock(file, match), statementsAfter(file, match)];
  const [result] = after.slice(-1).flatMap(resultsOf);
  const name = textOf(file, state.range);
  const isState = (e: Expr | undefined) => e !== undefined && textOf(file, e.range) === name;
  const timeout = result?.kind === 'tuple' ? result.items.slice(2).map((e) => `, ${codeOf(file, e.range)}`) : [];
  const unchanged =
    tagOf(result) === 'noreply' ? `{:noreply, ${name}${timeout.join('')}}` : isState(result?.kind === 'map' ? result.base : result) && name;
  const timers = after.flatMap((statement) => [...descendants(statement)]).filter(startsTimer);
  if (!unchanged || timers.some((timer) => !after.includes(timer) || usesVariableBoundIn(file, timer, rest.range))) return [];
  const failure = [
    'Logger.error("Node discovery failed: #{inspect(reason)}")',
    ...timers.map(({ range }) => codeOf(file, range)),
    unchanged,
  ];
  const clauses = [clauseOf(codeOf(file, match.pattern.range), rest.code), clauseOf('{:error, reason}', failure.join('\n'))];
  return suggest(
    'Log the error and poll again later',
    ...requireLogger(file, moduleOf(file, call)),
    replaceCode(file, rest.range, caseOn(file, call, clauses)),
  );
}

/** Repeats the timer in the clause for the failure, unless it is stored, or needs what the failed step returns. */
export function rescheduleSuggestions(file: FileFacts, timer: Call, failed: Clause): readonly Suggestion[] {
  const branch = parentOf(file, failed);
  const first = statementsOf(failed.body)[0];
  if (!branch || !first || statementOf(file, timer) !== timer || usesVariableBoundIn(file, timer, branch.range)) return [];
  return suggest('Schedule the next poll after a failure too', insertBefore(file, first, codeOf(file, timer.range)));
}
