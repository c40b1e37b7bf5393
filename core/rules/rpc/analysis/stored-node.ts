/** Recognises a pid that is kept with the name of its node, and is used only where that name is this node. */

import { type Binding, bindingOf, boundTo } from '../../../analysis/values/bindings';
import { conjunctsOf, testOutcomesAt } from '../../../analysis/values/control-dependence';
import { traceBack } from '../../../analysis/values/flow/backward';
import { everything, withPath } from '../../../analysis/values/flow/parts';
import { comesOnlyFrom } from '../../../analysis/values/origins';
import { ancestorPairsOf, enclosing, type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { bothOrders, type Expr, tupleItems } from '../../../elixir/ir';
import { contains } from '../../../text/positions';
import { messagesBehind } from './found-processes';

/** Whether `use` runs only if a value that is stored with the pid equals `node()`. `lookup` is where the file gets the pid, if known. */
export const isStoredWithThisNode = (file: FileFacts, use: Expr, pid: Expr, lookup: Expr | undefined): boolean =>
  valuesEqualToThisNodeAt(file, use).some((name) => isStoredWith(file, name, pid) && sharesSource(file, name, pid, lookup));

/** Whether the name arrives with the pid, is computed from it, or is an argument of its lookup. True if the pid's source is unknown. */
function sharesSource(file: FileFacts, name: Expr, pid: Expr, lookup: Expr | undefined): boolean {
  const inputs = new Set(traceBack(file, { isComputed: true }, [[name, []]]).visits.map(({ e }) => e));
  if ([...inputs].some((e) => mayBeMapKey(file, e))) return true;
  if (lookup?.kind === 'call')
    return inputs.has(lookup) || traceBack(file, {}, withPath(lookup.args, [everything])).ends.some(({ at }) => inputs.has(at.e));
  // The pid may be the caller of a request whose message has the name.
  const received = messagesBehind(file, pid).flatMap((e) => functionClauseOf(file, e)?.clause.patterns.slice(0, -1) ?? []);
  return received.length === 0 || received.some((e) => inputs.has(e));
}

/** Whether a variable is bound as in `{key, value}`. A trace does not follow the keys of a map to their source. */
function mayBeMapKey(file: FileFacts, e: Expr): boolean {
  const at = bindingOf(file, e)?.at;
  return at !== undefined && tupleItems(parentOf(file, at), 2)[0] === at;
}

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
