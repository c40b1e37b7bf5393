/** Finds the expressions by which a function clause refers to the row that it updates. */

import { type Binding, bindingCreatedBy, bindingOf, usesOf } from '../../../analysis/values/bindings';
import { conditionsOf } from '../../../analysis/values/control-dependence';
import { dependenciesOf, sameValue } from '../../../analysis/values/data-flow';
import { exprsIn, type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { type Call, descendants, type Expr, isAtom, type Pair } from '../../../elixir/ir';
import { isMulti } from '../../../libraries/ecto';
import { contains } from '../../../text/positions';

export interface NamedRow {
  /** The row's variable or, if the row is a field such as `item.product`, the variable that holds it. */
  readonly binding: Binding;
  /** Each use of the row's variable, or each occurrence of its field. Those in a guard are left out. */
  readonly uses: readonly [Expr, ...Expr[]];
}

/** The part of an update that builds its changeset. The earlier steps of an `Ecto.Multi` are no part of it. */
export const changesOf = (update: Call): Expr => (isMulti(update) && update.args[2]) || update;

const rootOf = (e: Expr): Expr => (e.kind === 'field' ? rootOf(e.subject) : e);

/** After `item = socket.assigns.item`, the row is the variable. Undefined if it is neither a variable nor a field of one. */
export function namedRowOf(file: FileFacts, row: Expr, update: Call): NamedRow | undefined {
  const [clause, inputs] = [functionClauseOf(file, update), dependenciesOf(file, changesOf(update))];
  const match = parentOf(file, row);
  const alias = match?.kind === 'match' && match.value === row ? bindingCreatedBy(file, match.pattern) : undefined;
  const renamed = alias && usesOf(file, alias).findLast((use) => inputs.has(use));
  if (renamed) return namedRowOf(file, renamed, update);
  const binding = bindingOf(file, rootOf(row));
  if (!clause || !binding) return undefined;
  const all =
    row.kind === 'variable' ? usesOf(file, binding) : exprsIn(file, clause).filter((e) => e.kind === 'field' && sameValue(file, e, row));
  const [first, ...more] = all.filter(({ range }) => contains((binding.clause ?? clause.clause).body.range, range));
  return first && { binding, uses: [first, ...more] };
}

/** The field that is read from a use of the row: `stock` for `item` in `item.stock`. Undefined if the whole struct is used. */
export function fieldReadAt(file: FileFacts, use: Expr): string | undefined {
  const parent = parentOf(file, use);
  return parent?.kind === 'field' ? parent.name : undefined;
}

/** The pairs of the pattern that binds the row, as in `%Item{stock: stock} = item`. */
export function pairsBeside(file: FileFacts, { binding, uses }: NamedRow): readonly Pair[] {
  const match = uses[0].kind === 'variable' ? parentOf(file, binding.at) : undefined;
  const isValue = binding.source.from === 'value' && match?.kind === 'match' && match.value === binding.source.expr;
  return match?.kind === 'match' && !isValue ? [...descendants(match)].filter((e) => e.kind === 'pair') : [];
}

/** Whether the code from `start` on tests the row in a way that `nil` may reach. */
export function mayBeNilAt(file: FileFacts, { binding, uses }: NamedRow, start: number, update: Call): boolean {
  const { source, at } = binding;
  const read = source.from === 'value' && source.expr.kind === 'call' && source.path.length === 0 ? source.expr : undefined;
  const match = parentOf(file, at);
  const isStruct = match?.kind === 'match' && [match.pattern, match.value].some(({ kind }) => kind === 'map');
  if (uses[0].kind === 'variable' && (isStruct || read?.name.endsWith('!'))) return false;
  const tests = conditionsOf(file, update).map(([test]) => test);
  return uses.some((use) => {
    const parent = parentOf(file, use);
    if (!parent || use.range.start < start || use.range.start > update.range.end) return false;
    if (parent.kind === 'case') return parent.clauses.some(({ patterns }) => isAtom(patterns[0], 'nil'));
    if (parent.kind === 'call')
      return parent.name === 'is_nil' || (read !== undefined && !binding.clause && tests.some(({ range }) => contains(range, use.range)));
    return parent.kind === 'if' || parent.kind === 'unary' || parent.kind === 'binary' || parent.kind === 'arrow' || tests.includes(use);
  });
}
