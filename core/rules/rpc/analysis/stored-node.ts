/** Recognises a pid that is kept with the name of its node, and is used only where that name is this node. */

import { type Binding, bindingOf, boundTo } from '../../../analysis/values/bindings';
import { conjunctsOf, testOutcomesAt } from '../../../analysis/values/control-dependence';
import { comesOnlyFrom } from '../../../analysis/values/origins';
import { ancestorPairsOf, enclosing, type FileFacts } from '../../../elixir/facts';
import { bothOrders, type Expr } from '../../../elixir/ir';
import { contains } from '../../../text/positions';

/** Whether `use` runs only if a value that is stored with the pid equals `node()`. */
export const isStoredWithThisNode = (file: FileFacts, use: Expr, pid: Expr): boolean =>
  valuesEqualToThisNodeAt(file, use).some((name) => isStoredWith(file, name, pid));

function valuesEqualToThisNodeAt(file: FileFacts, e: Expr): readonly Expr[] {
  const around = [...ancestorPairsOf(file, e)];
  const guards = around.flatMap(([above]) => (above.kind === 'clause' && above.guard ? conjunctsOf(above.guard, true) : []));
  const compared = [...testOutcomesAt(file, e), ...guards].flatMap(([test, holds]) =>
    test.kind === 'binary' && (holds ? /^===?$/ : /^!==?$/).test(test.operator) ? bothOrders(test) : [],
  );
  const pinned = around.flatMap(([above, below]) => {
    const pattern = below.kind === 'clause' ? below.patterns[0] : undefined;
    return above.kind === 'case' && pattern?.kind === 'unary' && pattern.operator === '^'
      ? [[above.subject, pattern.operand] as const]
      : [];
  });
  return [...compared, ...pinned].flatMap(([value, other]) => (comesOnlyFrom(file, other, 'this-node') ? value : []));
}

/** Whether the two are fields of one value, parts of one pattern such as `{name, pid}`, or whole parameters of one clause. */
function isStoredWith(file: FileFacts, name: Expr, pid: Expr): boolean {
  const [ofName, ofPid] = [holderOf(file, name), holderOf(file, pid)];
  if (!ofName || !ofPid) return false;
  if (ofName.binding === ofPid.binding) return true;
  const patternOf = ({ at }: Binding) => enclosing(file, at, 'tuple', 'map', 'clause', 'block');
  const pattern = patternOf(ofName.binding);
  if (pattern?.kind === 'tuple' || pattern?.kind === 'map') return contains(pattern.range, ofPid.binding.at.range);
  const parameters: readonly Expr[] = pattern?.kind === 'clause' ? pattern.patterns : [];
  return [ofName, ofPid].every(({ binding, isField }) => !isField && parameters.includes(binding.at));
}

/** Returns the variable that holds the value, itself or in a field. */
function holderOf(file: FileFacts, e: Expr, isField = false): { readonly binding: Binding; readonly isField: boolean } | undefined {
  if (e.kind === 'field' || e.kind === 'access') return holderOf(file, e.subject, true);
  const [binding, value] = [bindingOf(file, e), boundTo(file, e)];
  return (value && holderOf(file, value, isField)) ?? (binding && { binding, isField });
}
