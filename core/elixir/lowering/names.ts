/** Resolves names to modules, functions and variables. */
import type { Range } from '../../text/positions';
import type { Expr } from '../ir';
import { bareKernelFunctions } from '../kernel';
import type { SyntaxNode } from '../node';
import { resolveLocal, type Scope } from '../scope';
import type { IrBuilder } from './ir-builder';

/** The module that an expression names: `GenServer`, `:rpc`. */
export function moduleName(expr: Expr): string | undefined {
  if (expr.kind === 'alias') return expr.name;
  if (expr.kind === 'atom' && expr.value !== 'nil' && expr.value !== 'true' && expr.value !== 'false') {
    return expr.value.startsWith('Elixir.') ? expr.value.slice('Elixir.'.length) : `:${expr.value}`;
  }
  return undefined;
}

export function receiverModule(receiver: Expr, scope: Scope): string | undefined {
  return receiver.kind === 'attribute' ? scope.moduleAttributes.get(receiver.name) : moduleName(receiver);
}

export function functionName(ir: IrBuilder, node: SyntaxNode): string {
  const raw = ir.source(node);
  return raw.startsWith('"') ? raw.slice(1, -1) : raw;
}

/** Lowers a bare identifier to a variable, or to a call without parentheses. */
export function lowerIdentifier(ir: IrBuilder, node: SyntaxNode, range: Range, scope: Scope): Expr {
  const name = ir.source(node);
  if (name === '__MODULE__' && scope.module) return ir.add({ kind: 'alias', name: scope.module, range, id: ir.exprs.length });
  if (range.start === range.end) return ir.unknown(node);
  if (!scope.variables.has(name)) {
    const own = scope.locals.get(name)?.has(0) === true;
    if (own || bareKernelFunctions.has(name) || name.endsWith('?') || name.endsWith('!')) {
      return ir.addCall(range, { module: resolveLocal(scope, name, 0), name, args: [], callee: range, piped: false, local: true });
    }
  }
  return ir.add({ kind: 'variable', name, range, id: ir.exprs.length });
}

/** Lowers a dotted module name such as `__MODULE__.Store`. Calls such as `Store.get` are handled in `calls.ts`. */
export function lowerDottedAlias(ir: IrBuilder, node: SyntaxNode, range: Range, scope: Scope): Expr {
  const [left, right] = node.kids;
  if (left && right?.kind === 'alias') {
    const lowered = ir.value(left, scope);
    const module = moduleName(lowered);
    if (module !== undefined) return ir.add({ kind: 'alias', name: `${module}.${ir.source(right)}`, range, id: ir.exprs.length });
    return ir.unknown(node, [lowered, ir.value(right, scope)]);
  }
  return ir.unknown(
    node,
    ir.statements(
      node.kids.filter((n) => n.kind !== 'tuple'),
      scope,
    ),
  );
}
