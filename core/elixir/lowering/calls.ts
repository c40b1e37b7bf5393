/** Lowers calls to functions and ordinary macros, including those through `|>` and `apply/3`. */

import { bareFunctionNames, functionsWithEffect } from '../../libraries/functions';
import type { Range } from '../../text/positions';
import type { Block, Expr } from '../ir';
import type { SyntaxNode } from '../node';
import { nestedScope, resolveLocal, type Scope } from '../scope';
import { notSpecialForm, sectionByNodeKind } from './blocks';
import { type IrBuilder, rangeOf } from './ir-builder';
import { functionName, receiverModule } from './names';
import { lowerSpecialForm } from './special-forms';

const schemaMacros = new Set(bareFunctionNames(functionsWithEffect('declares rows')));

export function lowerCall(ir: IrBuilder, node: SyntaxNode, range: Range, scope: Scope, piped: Expr | undefined): Expr | undefined {
  const target = node.kids[0];
  if (!target) return ir.unknown(node);
  let argsNode: SyntaxNode | undefined;
  let doNode: SyntaxNode | undefined;
  for (let at = node.kids.length - 1; at > 0; at--) {
    const kid = node.kids[at] as SyntaxNode;
    if (kid.kind === 'arguments') argsNode = kid;
    else if (kid.kind === 'do_block') doNode = kid;
  }
  if (target.kind === 'identifier') {
    const special = lowerSpecialForm(ir, ir.source(target), { node, range, argsNode, doNode, piped }, scope);
    if (special !== notSpecialForm) return special;
  }
  const args = argsNode ? ir.values(argsNode.kids, scope) : [];
  if (piped) args.unshift(piped);
  const blocks = doNode ? lowerDoBlocks(ir, doNode, scope) : undefined;
  const callee = rangeOf(target);
  const isPiped = piped !== undefined;
  const parens = parensOf(ir, argsNode);
  if (target.kind === 'identifier') {
    const name = ir.source(target);
    const module = resolveLocal(scope, name, args.length + (blocks ? 1 : 0)) ?? resolveLocal(scope, name, args.length);
    const applied = name === 'apply' && module === 'Kernel' ? lowerLiteralApply(ir, range, callee, args, scope) : undefined;
    if (applied) return applied;
    if (schemaMacros.has(name) && ir.module) ir.module.schema = true;
    return ir.addCall(range, { module, name, args, callee, piped: isPiped, local: true, parens, blocks });
  }
  if (target.kind === 'dot') {
    const [receiverNode, nameNode] = target.kids;
    if (!receiverNode) return ir.unknown(node);
    const receiver = ir.value(receiverNode, scope);
    if (!nameNode) return ir.add({ kind: 'apply', fun: receiver, args, range, id: ir.exprs.length });
    const name = functionName(ir, nameNode);
    const module = receiverModule(receiver, scope);
    if (module === undefined && !argsNode && !piped && !blocks)
      return ir.add({ kind: 'field', subject: receiver, name, range, id: ir.exprs.length });
    const unresolved = module === undefined ? receiver : undefined;
    const applied = module === ':erlang' && name === 'apply' ? lowerLiteralApply(ir, range, callee, args, scope) : undefined;
    if (applied) return applied;
    return ir.addCall(range, { module, name, args, callee, receiver: unresolved, piped: isPiped, local: false, parens, blocks });
  }
  return ir.add({ kind: 'apply', fun: ir.value(target, scope), args, range, id: ir.exprs.length });
}

export function lowerPipe(ir: IrBuilder, left: SyntaxNode, right: SyntaxNode, range: Range, scope: Scope): Expr {
  const first = ir.value(left, scope);
  switch (right.kind) {
    case 'call':
      return lowerCall(ir, right, range, scope, first) ?? ir.unknown(right, [first]);
    case 'identifier': {
      const name = ir.source(right);
      const module = resolveLocal(scope, name, 1);
      return ir.addCall(range, { module, name, args: [first], callee: rangeOf(right), piped: true, local: true });
    }
    case 'anonymous_function':
      return ir.add({ kind: 'apply', fun: ir.value(right, scope), args: [first], range, id: ir.exprs.length });
    default:
      return ir.unknown(right, [first, ir.value(right, scope)]);
  }
}

function parensOf(ir: IrBuilder, argsNode: SyntaxNode | undefined): Range | undefined {
  if (!argsNode || ir.text[argsNode.start] !== '(') return undefined;
  return { start: argsNode.start + 1, end: Math.max(argsNode.start + 1, argsNode.end - 1) };
}

/** Lowers `apply(Module, :name, [arguments])` to the direct call. */
function lowerLiteralApply(ir: IrBuilder, range: Range, callee: Range, args: readonly Expr[], scope: Scope): Expr | undefined {
  const [module, name, list] = args;
  if (!module || name?.kind !== 'atom' || list?.kind !== 'list' || list.tail) return undefined;
  const resolved = receiverModule(module, scope);
  if (resolved === undefined) return undefined;
  return ir.addCall(range, { name: name.value, module: resolved, args: list.items, callee, piped: false, local: false, applied: true });
}

function lowerDoBlocks(ir: IrBuilder, node: SyntaxNode, scope: Scope): Block[] {
  const main: SyntaxNode[] = [];
  const others: Block[] = [];
  for (const child of node.kids) {
    const keyword = sectionByNodeKind[child.kind];
    if (keyword) {
      const body = ir.statements(child.kids, scope);
      others.push(ir.add({ kind: 'block', body, keyword, range: rangeOf(child), id: ir.exprs.length }));
    } else main.push(child);
  }
  const inside = nestedScope(scope);
  const body = ir.statements(main, inside);
  return [ir.add({ kind: 'block', body, keyword: 'do', range: rangeOf(node), id: ir.exprs.length }), ...others];
}
