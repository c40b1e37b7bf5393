/** Lowers `&`: either a named function (`&fun/1`) or an expression with placeholders (`&(&1 + 1)`). */
import type { Range } from '../../text/positions';
import type { Expr } from '../ir';
import type { SyntaxNode } from '../node';
import { resolveLocal, type Scope } from '../scope';
import type { IrBuilder } from './ir-builder';
import { functionName, receiverModule } from './names';

export function lowerCapture(ir: IrBuilder, operand: SyntaxNode, range: Range, scope: Scope): Expr {
  if (operand.kind === 'integer') {
    const index = Number(ir.source(operand));
    ir.placeholders = Math.max(ir.placeholders, index);
    return ir.add({ kind: 'variable', name: `&${index}`, range, id: ir.exprs.length });
  }
  if (operand.kind === 'binary_operator') {
    const [left, right] = operand.kids;
    if (left && right?.kind === 'integer' && ir.operatorBetween(left, right) === '/') {
      const named = lowerNamedCapture(ir, left, Number(ir.source(right)), range, scope);
      if (named) return named;
    }
  }
  const outer = ir.placeholders;
  ir.placeholders = 0;
  const body = ir.value(operand, scope);
  const params: Expr[] = [];
  for (let i = 1; i <= Math.min(ir.placeholders, 255); i++)
    params.push(ir.add({ kind: 'variable', name: `&${i}`, range, id: ir.exprs.length }));
  ir.placeholders = outer;
  const clause = ir.add({ kind: 'clause', patterns: params, guard: undefined, body, range, id: ir.exprs.length });
  return ir.add({ kind: 'fn', clauses: [clause], capture: true, range, id: ir.exprs.length });
}

/** Lowers a capture such as `&Store.get/1`. */
function lowerNamedCapture(ir: IrBuilder, target: SyntaxNode, arity: number, range: Range, scope: Scope): Expr | undefined {
  if (target.kind === 'identifier') {
    const name = ir.source(target);
    return ir.addCapture(range, name, arity, resolveLocal(scope, name, arity));
  }
  if (target.kind !== 'call') return undefined;
  const [dotted, args] = target.kids;
  if (dotted?.kind !== 'dot' || (args && args.kids.length > 0)) return undefined;
  const [receiver, name] = dotted.kids;
  if (!receiver || !name) return undefined;
  const lowered = ir.value(receiver, scope);
  return ir.addCapture(range, functionName(ir, name), arity, receiverModule(lowered, scope), lowered);
}
