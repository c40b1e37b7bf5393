/** Edits of a `resolve_registry_conflict/4` for `:syn`. */

import { statementOf } from '../../../analysis/values/result-branches';
import { type FileFacts, type FunctionClause, functionClauseOf } from '../../../elixir/facts';
import { type Call, type Expr, isVariable, statementsOf } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { codeOf, elixir, replaceCode, suggest } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import type { Suggestion } from '../../../lint/rule';

/** The variables of `{pid, meta, time}` for both processes. */
function entriesOf({ clause }: FunctionClause): readonly { readonly pid: string; readonly time: string | undefined }[] {
  const nameOf = (e: Expr | undefined) => (e?.kind === 'variable' && !e.name.startsWith('_') ? e.name : undefined);
  return clause.patterns.slice(2).flatMap((entry) => {
    const [pid, , time] = entry.kind === 'tuple' ? entry.items.map(nameOf) : [];
    return pid ? { pid, time } : [];
  });
}

export function tieBreakSuggestions(file: FileFacts, clause: FunctionClause, comparison: Expr): readonly Suggestion[] {
  if (comparison.kind !== 'binary' || functionClauseOf(file, comparison) !== clause) return [];
  const edits = [comparison.left, comparison.right].map((side) => {
    const entry = entriesOf(clause).find(({ time }) => isVariable(side, time));
    return entry && replace(side.range, `{${entry.time}, node(${entry.pid})}`);
  });
  return suggest('Break ties by node name', ...edits);
}

export function stopLoserSuggestions(file: FileFacts, clause: FunctionClause): readonly Suggestion[] {
  const [[first, second], { body }] = [entriesOf(clause), clause.clause];
  const last = statementsOf(body).at(-1);
  if (!first || !second || !last || last.kind === 'try') return [];
  const [winner, loser] = [last.kind === 'variable' ? last.name : freshName(file, last, 'winner'), freshName(file, last, 'loser')];
  const choice = codeOf(file, last.range);
  const stop = elixir`
    ${loser} = if ${winner} == ${first.pid}, do: ${second.pid}, else: ${first.pid}
    # A process that traps exits has to stop on this signal.
    if node(${loser}) == node(), do: Process.exit(${loser}, {:shutdown, :name_conflict})
    ${winner}`;
  const code = last.kind === 'variable' ? stop : `${winner} = ${choice}\n${stop}`;
  return suggest('Stop the losing process', replaceCode(file, last.range, code));
}

export function onOwnNodeSuggestions(file: FileFacts, call: Call): readonly Suggestion[] {
  const [pid] = call.args;
  if (pid?.kind !== 'variable' || statementOf(file, call) !== call) return [];
  const code = elixir`
    if node(${pid.name}) == node() do
      ${codeOf(file, call.range)}
    end`;
  return suggest('Stop it only on its own node', replaceCode(file, call.range, code));
}
