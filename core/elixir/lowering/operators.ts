/** Lowers unary and binary operators, including `=`, `<-` and `@`. */

import { addToGroup } from '../../text/collections';
import type { Range } from '../../text/positions';
import type { Expr } from '../ir';
import type { SyntaxNode } from '../node';
import type { Scope } from '../scope';
import { lowerPipe } from './calls';
import { lowerCapture } from './captures';
import type { IrBuilder } from './ir-builder';
import { moduleName } from './names';
import { lowerPattern, splitGuard } from './patterns';

/** Docs, types and annotations, which are recorded as declarations and yield no expression. */
const ignoredAttributes: ReadonlySet<string> = new Set([
  'spec',
  'type',
  'typep',
  'opaque',
  'callback',
  'macrocallback',
  'doc',
  'moduledoc',
  'typedoc',
  'shortdoc',
  'impl',
  'deprecated',
  'dialyzer',
]);

export function lowerBinaryOperator(ir: IrBuilder, node: SyntaxNode, range: Range, scope: Scope): Expr {
  const left = node.kids[0];
  const right = node.kids[1];
  if (!left || !right || node.kids.length > 2) {
    return ir.unknown(node, ir.statements(node.kids, scope));
  }
  const written = ir.operatorRange(left, right);
  const operator = ir.operatorIn(written);
  switch (operator) {
    case '=': {
      const val = ir.value(right, scope);
      return ir.add({ kind: 'match', pattern: lowerPattern(ir, left, scope), value: val, range, id: ir.exprs.length });
    }
    case '<-': {
      const val = ir.value(right, scope);
      const [bare, guard] = left.kind === 'binary_operator' ? splitGuard(ir, left) : [left, undefined];
      const pat = lowerPattern(ir, bare, scope);
      return ir.add({ kind: 'arrow', pattern: pat, value: val, guard: guard && ir.value(guard, scope), range, id: ir.exprs.length });
    }
    case '|>':
      return lowerPipe(ir, left, right, range, scope);
    case '::':
      return ir.value(left, scope);
    default:
      return ir.add({
        kind: 'binary',
        operator,
        left: ir.value(left, scope),
        right: ir.value(right, scope),
        operatorRange: written,
        range,
        id: ir.exprs.length,
      });
  }
}

export function lowerUnaryOperator(ir: IrBuilder, node: SyntaxNode, range: Range, scope: Scope): Expr | undefined {
  const operand = node.kids[0];
  if (!operand) return ir.unknown(node);
  const operator = ir.text.slice(node.start, operand.start).trim();
  if (operator === '@') return lowerAttribute(ir, operand, range, scope);
  // The parentheses of `&(&1 + 1)` belong to the operator's node.
  if (operator.startsWith('&')) return lowerCapture(ir, operand, range, scope);
  const inside = ir.value(operand, scope);
  if (operator === '-' && (inside.kind === 'integer' || inside.kind === 'float')) {
    return ir.add({ kind: inside.kind, value: -inside.value, range, id: ir.exprs.length });
  }
  return ir.add({ kind: 'unary', operator, operand: inside, range, id: ir.exprs.length });
}

function lowerAttribute(ir: IrBuilder, operand: SyntaxNode, range: Range, scope: Scope): Expr | undefined {
  if (operand.kind === 'identifier') return ir.add({ kind: 'attribute', name: ir.source(operand), range, id: ir.exprs.length });
  if (operand.kind !== 'call') return ir.unknown(operand);
  const [target, args] = operand.kids;
  if (target?.kind !== 'identifier' || args?.kind !== 'arguments') return ir.unknown(operand);
  const name = ir.source(target);
  if (ignoredAttributes.has(name)) {
    ir.addDeclaration(`@${name}`, args, range, scope);
    return undefined;
  }
  const argument = args.kids[0];
  if (!argument) return undefined;
  const val = ir.value(argument, scope);
  if (name === 'behaviour' && ir.module) {
    const module = moduleName(val);
    if (module !== undefined) ir.module.behaviours.push(module);
    return undefined;
  }
  const constant = moduleName(val);
  if (constant !== undefined) scope.moduleAttributes.set(name, constant);
  else scope.moduleAttributes.delete(name);
  const write = ir.add({ kind: 'attribute-write', name, value: val, range, id: ir.exprs.length });
  if (ir.module) addToGroup(ir.module.attributes, name, val);
  return write;
}
