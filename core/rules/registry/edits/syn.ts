/** Edits of a `resolve_registry_conflict/4` for `:syn`. */

import { type FileFacts, type FunctionClause, functionClauseOf } from '../../../elixir/facts';
import { type Expr, isVariable } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { suggestFix } from '../../../lint/edits/code';
import type { Suggestion } from '../../../lint/rule';

/** Returns the pid and time variable names in the resolver's two `{pid, meta, time}` parameters. */
function pidAndTimeVariablesOf({ clause }: FunctionClause): readonly { readonly pid: string; readonly time: string | undefined }[] {
  const nameOf = (e: Expr | undefined) => (e?.kind === 'variable' && !e.name.startsWith('_') ? e.name : undefined);
  return clause.patterns.slice(2).flatMap((entry) => {
    const [pid, , time] = entry.kind === 'tuple' ? entry.items.map(nameOf) : [];
    return pid ? { pid, time } : [];
  });
}

export function tieBreakSuggestions(file: FileFacts, clause: FunctionClause, comparison: Expr): readonly Suggestion[] {
  if (comparison.kind !== 'binary' || functionClauseOf(file, comparison) !== clause) return [];
  const edits = [comparison.left, comparison.right].map((side) => {
    const entry = pidAndTimeVariablesOf(clause).find(({ time }) => isVariable(side, time));
    return entry && replace(side.range, `{${entry.time}, node(${entry.pid})}`);
  });
  return suggestFix('Break ties by node name', ...edits);
}
