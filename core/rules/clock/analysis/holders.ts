/** Tells the holder of a lease from code that sweeps, validates or takes over the leases of others. */

import { patternIds } from '../../../analysis/summaries/field-writes';
import { bindingOf } from '../../../analysis/values/bindings';
import { premisesOf } from '../../../analysis/values/control-dependence';
import { definitionOf } from '../../../analysis/values/data-flow';
import { comesOnlyFrom } from '../../../analysis/values/origins';
import { ancestorsOf, enclosing, type FileFacts } from '../../../elixir/facts';
import { bothOrders, descendants, type Expr } from '../../../elixir/ir';
import type { TimeCheck } from './time-checks';
import { shiftedTime } from './time-flow';

/** Whether the check counts only if the record with the deadline also names this node or this process. A loop over leases is a sweep. */
export function isCheckedByHolder(file: FileFacts, { expr, time }: TimeCheck): boolean {
  const lease = recordOf(file, shiftedTime(file, time) ?? time);
  if (!lease || enclosing(file, expr, 'for', 'fn')) return false;
  const isSelf = (e: Expr): boolean => comesOnlyFrom(file, e, 'this-node', 'self');
  const pinsSelf = (e: Expr): boolean => e.kind === 'unary' && e.operator === '^' && isSelf(e.operand);
  const comparesHolder = (e: Expr): boolean =>
    e.kind === 'binary' &&
    /^===?$/.test(e.operator) &&
    bothOrders(e).some(([holder, self]) => isSelf(self) && recordOf(file, holder) === lease);
  return [...descendants(lease)].some(pinsSelf) || premisesOf(file, expr).some((e) => comparesHolder(definitionOf(file, e, 1)));
}

/** The whole pattern that binds a value, or the record of which it is a field. */
function recordOf(file: FileFacts, e: Expr): Expr | undefined {
  if (e.kind === 'field' || e.kind === 'access') return recordOf(file, e.subject);
  const bound = bindingOf(file, e)?.at;
  return bound && [bound, ...ancestorsOf(file, bound)].filter(({ id }) => patternIds(file).has(id)).at(-1);
}
