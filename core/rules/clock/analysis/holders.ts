/** Distinguishes a lease holder's own expiry check from code that sweeps, validates or takes over other holders' leases. */

import { patternIds } from '../../../analysis/summaries/field-writes';
import { bindingOf } from '../../../analysis/values/bindings';
import { enclosingConjunctsOf } from '../../../analysis/values/control-dependence';
import { definitionOf } from '../../../analysis/values/data-flow';
import { comesOnlyFrom } from '../../../analysis/values/origins';
import { ancestorsOf, enclosing, type FileFacts } from '../../../elixir/facts';
import { bothOrders, descendants, type Expr } from '../../../elixir/ir';
import type { TimeCheck } from './time-checks';
import { shiftedTime } from './time-flow';

/**
 * Whether the expiry check applies only when the lease record names this node or process. False inside a loop, which is taken to be a sweep
 * over all leases.
 */
export function isCheckedByHolder(file: FileFacts, { expr, time }: TimeCheck): boolean {
  const lease = bindingPatternOf(file, shiftedTime(file, time) ?? time);
  if (!lease || enclosing(file, expr, 'for', 'fn')) return false;
  const isSelf = (e: Expr): boolean => comesOnlyFrom(file, e, 'this-node', 'self');
  const pinsSelf = (e: Expr): boolean => e.kind === 'unary' && e.operator === '^' && isSelf(e.operand);
  const comparesHolder = (e: Expr): boolean =>
    e.kind === 'binary' &&
    /^===?$/.test(e.operator) &&
    bothOrders(e).some(([holder, self]) => isSelf(self) && bindingPatternOf(file, holder) === lease);
  return [...descendants(lease)].some(pinsSelf) || enclosingConjunctsOf(file, expr).some((e) => comparesHolder(definitionOf(file, e, 1)));
}

/** Returns the outermost pattern that binds a variable. For `lease.expiry`, the variable is `lease`. */
function bindingPatternOf(file: FileFacts, e: Expr): Expr | undefined {
  if (e.kind === 'field' || e.kind === 'access') return bindingPatternOf(file, e.subject);
  const bound = bindingOf(file, e)?.at;
  return bound && [bound, ...ancestorsOf(file, bound)].filter(({ id }) => patternIds(file).has(id)).at(-1);
}
