import { children, type Expr, labelOf } from '../../elixir/ir';
import { countSteps } from '../../elixir/step-budget';
import { comparisonLabelOf } from './data-flow';

/** Whether two expressions differ only in layout and comments. Unlike `sameValue`, compares variables by name. */
export function isSameCode(a: Expr, b: Expr): boolean {
  countSteps();
  if (a.kind !== b.kind || labelOf(a) !== labelOf(b) || comparisonLabelOf(a) !== comparisonLabelOf(b)) return false;
  const [mine, theirs] = [children(a), children(b)];
  return mine.length === theirs.length && mine.every((child, index) => isSameCode(child, theirs[index] as Expr));
}
