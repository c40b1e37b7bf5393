import { onceFor } from '../../elixir/facts';
import { children, descendants, type Expr, labelOf } from '../../elixir/ir';
import { comparisonLabelOf } from './data-flow';

/** Returns a key that is equal for code that differs only in layout and comments. Unlike `sameValue`, compares variables by name. */
export const codeKeyOf = onceFor((e: Expr): string =>
  JSON.stringify([...descendants(e)].map((part) => [part.kind, labelOf(part), comparisonLabelOf(part), children(part).length])),
);

export const isSameCode = (a: Expr, b: Expr): boolean => a.kind === b.kind && codeKeyOf(a) === codeKeyOf(b);
