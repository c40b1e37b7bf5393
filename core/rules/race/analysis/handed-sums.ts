/** Ecto: a new balance that is computed here, and written by another function: `Accounts.update(user, %{balance: user.balance - price})`. */

import { calleesOf, callSiteOf, libraryOf, stepAt } from '../../../analysis/calls/call-graph';
import { isRunByMany } from '../../../analysis/processes/entry-points';
import type { Code } from '../../../analysis/summaries/project-code';
import type { Step } from '../../../analysis/summaries/summary';
import { definitionOf, sameValue } from '../../../analysis/values/data-flow';
import type { FileFacts } from '../../../elixir/facts';
import { type Expr, type Field, pairsOf } from '../../../elixir/ir';
import { type FieldUpdate, isWorth, textOf } from './row-updates';

/** Only of what can be spent, in code that requests or jobs run. */
export function* handedSums(code: Code, file: FileFacts): Iterable<FieldUpdate> {
  for (const update of file.exprs) {
    if (update.kind !== 'call') continue;
    const [row, given] = update.args;
    if (!row || !given || (row.kind !== 'variable' && row.kind !== 'field')) continue;
    for (const { key, value } of [{ key: undefined, value: given }, ...pairsOf(definitionOf(file, given))]) {
      const old = addedTo(definitionOf(file, value));
      if (!old || (key && textOf(key) !== old.name) || !sameValue(file, old.subject, row)) continue;
      const sum = { update, row, value, field: old.name, isMoney: false };
      const site = isWorth(sum) ? callSiteOf(file, update) : undefined;
      if (site && updatesWith(code, stepAt(site), [0], [1]) && isRunByMany(code, file, update)) yield sum;
    }
  }
}

/** `user.balance` of `user.balance - price`, `(user.balance || 0) + prize` and `max(Decimal.sub(user.balance, price), 0)`. */
function addedTo(e: Expr): Field | undefined {
  if (e.kind === 'call' && /^(?:max|min)$/.test(e.name)) return e.args.map(addedTo).find(Boolean);
  // What only goes up by one is a counter.
  if (e.kind === 'binary' && e.operator === '+' && e.right.kind === 'integer' && e.right.value === 1) return undefined;
  const isCalled = e.kind === 'call' && /^(?:add|sub|subtract)!?$/.test(e.name);
  const first = e.kind === 'binary' && /^[-+]$/.test(e.operator) ? e.left : isCalled ? e.args[0] : undefined;
  const old = first?.kind === 'binary' ? first.left : first;
  return old?.kind === 'field' ? old : undefined;
}

/** Whether the row and the sum, each in the arguments with these indexes, end in the changeset of one update. */
function updatesWith(code: Code, call: Step, row: readonly number[], sum: readonly number[], hops = 3): boolean {
  if (libraryOf(code, call)?.does === 'changes rows') return /update!?$/.test(call.calls) && row.some((at) => sum.includes(at));
  if (hops === 0 || row.length === 0 || sum.length === 0) return false;
  const madeOf = ({ args }: Step, given: readonly number[]) =>
    args.flatMap(({ from }, at) => (given.some((one) => from.includes(one)) ? at : []));
  return calleesOf(code, call).some(({ steps }) =>
    steps.some((step) => updatesWith(code, step, madeOf(step, row), madeOf(step, sum), hops - 1)),
  );
}
