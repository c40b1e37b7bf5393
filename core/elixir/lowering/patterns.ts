/** Lowers patterns, and records the variables that they bind. */
import type { Expr } from '../ir';
import type { NodeKind, SyntaxNode } from '../node';
import type { Scope } from '../scope';
import type { IrBuilder } from './ir-builder';

const literalNodeKinds: ReadonlySet<NodeKind> = new Set(['atom', 'alias', 'integer', 'float', 'boolean', 'nil', 'keyword', 'char']);

/** Adds the pattern's identifiers to the scope as variables, then lowers it. */
export function lowerPattern(ir: IrBuilder, node: SyntaxNode, scope: Scope): Expr {
  bindVariables(ir, node, scope);
  return ir.value(node, scope);
}

function bindVariables(ir: IrBuilder, node: SyntaxNode, scope: Scope): void {
  if (node.kind === 'identifier') {
    scope.variables.add(ir.source(node));
    return;
  }
  const stack: SyntaxNode[] = [node];
  for (let next = stack.pop(); next; next = stack.pop()) {
    if (next.kind === 'identifier') scope.variables.add(ir.source(next));
    else if (literalNodeKinds.has(next.kind)) continue;
    else if (next.kind !== 'call' && next.kind !== 'string' && next.kind !== 'dot') for (const kid of next.kids) stack.push(kid);
    else if (next.kind === 'call') for (const child of next.kids) if (child.kind === 'arguments') stack.push(child);
  }
}

/** Splits `head when guard` into its two sides. The guard is undefined if there is no `when`. */
export function splitGuard(ir: IrBuilder, node: SyntaxNode): [SyntaxNode, SyntaxNode | undefined] {
  const [left, right] = node.kids;
  return node.kind === 'binary_operator' && left && right && ir.operatorBetween(left, right) === 'when' ? [left, right] : [node, undefined];
}
