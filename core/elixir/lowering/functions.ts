/** Lowers definitions of functions and macros. */

import type { Range } from '../../text/positions';
import type { FunctionClause, FunctionDef } from '../facts';
import type { Expr } from '../ir';
import type { SyntaxNode } from '../node';
import { functionScope, type Scope } from '../scope';
import { type CallSyntax, lowerSection, type Sections, splitSections } from './blocks';
import { lowerTry } from './branches';
import { type IrBuilder, rangeOf } from './ir-builder';
import { receiverModule } from './names';
import { lowerPattern, splitGuard } from './patterns';

export const definitionKeywords: ReadonlySet<string> = new Set([
  'def',
  'defp',
  'defmacro',
  'defmacrop',
  'defdelegate',
  'defguard',
  'defguardp',
  'defn',
  'defnp',
]);

/** The name and parameters of a definition. */
interface FunctionHead {
  readonly name: string;
  readonly nameNode: SyntaxNode;
  readonly params: readonly SyntaxNode[];
  readonly defaults: number;
  readonly guard?: SyntaxNode;
}

export function headOf(ir: IrBuilder, argsNode: SyntaxNode): FunctionHead | undefined {
  const first = argsNode.kids[0];
  if (!first) return undefined;
  const [head, guard] = splitGuard(ir, first);
  const withGuard = guard ? { guard } : {};
  if (head.kind === 'identifier') return { name: ir.source(head), nameNode: head, params: [], defaults: 0, ...withGuard };
  if (head.kind === 'binary_operator') {
    const [left, right] = head.kids;
    if (!left || !right) return undefined;
    return { name: ir.operatorBetween(left, right), nameNode: head, params: [left, right], defaults: 0, ...withGuard };
  }
  if (head.kind === 'unary_operator') {
    const operand = head.kids[0];
    if (!operand) return undefined;
    return { name: ir.text.slice(head.start, operand.start).trim(), nameNode: head, params: [operand], defaults: 0, ...withGuard };
  }
  if (head.kind !== 'call') return undefined;
  const [target, list] = head.kids;
  if (!target || (target.kind !== 'identifier' && target.kind !== 'call')) return undefined;
  const name = target.kind === 'identifier' ? ir.source(target) : 'unquote';
  const params = list?.kind === 'arguments' ? list.kids : [];
  return {
    name,
    nameNode: target,
    params,
    defaults: params.filter((p) => splitDefaultParameter(ir, p) !== undefined).length,
    ...withGuard,
  };
}

/** Splits a parameter with a default, `pattern \\ value`, into its two sides. */
function splitDefaultParameter(ir: IrBuilder, node: SyntaxNode): [SyntaxNode, SyntaxNode] | undefined {
  if (node.kind !== 'binary_operator') return undefined;
  const [left, right] = node.kids;
  return left && right && ir.operatorBetween(left, right) === '\\\\' ? [left, right] : undefined;
}

export function lowerDefinition(ir: IrBuilder, keyword: string, call: CallSyntax, argsNode: SyntaxNode, scope: Scope): undefined {
  const { module, functions } = ir;
  const head = headOf(ir, argsNode);
  if (!head || !module) return undefined;
  const start = ir.exprs.length;
  const own = functionScope(scope);
  const kind = definitionKind(keyword);
  const patterns: Expr[] = [];
  const defaults = new Map<number, Expr>();
  for (const [index, param] of head.params.entries()) {
    const split = splitDefaultParameter(ir, param);
    patterns.push(lowerPattern(ir, split ? split[0] : param, own));
    if (split) defaults.set(index, ir.value(split[1], scope));
  }
  const guard = head.guard ? ir.value(head.guard, own) : undefined;
  const { blocks } = splitSections(ir, call);
  const { range } = call;
  const main = blocks.do;
  const body =
    kind === 'defdelegate'
      ? lowerDelegate(ir, argsNode, head, range, own)
      : !main
        ? ir.emptyBlock(range.end)
        : hasOtherSections(blocks)
          ? lowerTry(ir, range, blocks, own)
          : lowerSection(ir, main, range, own);
  const clause = ir.add({ kind: 'clause', patterns, guard, body, range, id: ir.exprs.length });
  const nameRange = rangeOf(head.nameNode);
  const arity = head.params.length;
  const known = `${head.name}/${arity}`;
  let def = functions.get(known);
  if (!def) {
    def = { module, name: head.name, arity, minArity: arity, defaults, kind, clauses: [], nameRange };
    functions.set(known, def);
    module.functions.push(def);
  }
  if (defaults.size > def.defaults.size) def.defaults = defaults;
  def.minArity = Math.min(def.minArity, arity - head.defaults);
  // A head without a body only names the parameters and their defaults.
  const bodiless = !main && kind !== 'defdelegate' && kind !== 'defguard';
  const ids = { start, end: ir.exprs.length };
  const functionClause: FunctionClause = { def, ids, clause, nameRange, defaults, oneLine: call.doNode === undefined };
  if (!bodiless) def.clauses.push(functionClause);
  ir.owners.set(clause.id, functionClause);
  for (const expr of defaults.values()) ir.owners.set(expr.id, functionClause);
  return undefined;
}

function definitionKind(keyword: string): FunctionDef['kind'] {
  if (keyword === 'defn') return 'def';
  if (keyword === 'defnp') return 'defp';
  if (keyword === 'defguardp') return 'defguard';
  return keyword as FunctionDef['kind'];
}

/** `defdelegate f(x), to: M, as: :g` is the call `M.g(x)`. */
function lowerDelegate(ir: IrBuilder, argsNode: SyntaxNode, head: FunctionHead, range: Range, scope: Scope): Expr {
  const options = argsNode.kids.find((n) => n.kind === 'keywords');
  const option = (name: string): Expr | undefined => {
    const entry = options ? options.kids.find((p) => ir.source(p).startsWith(`${name}:`)) : undefined;
    const val = entry ? entry.kids[1] : undefined;
    return val ? ir.value(val, scope) : undefined;
  };
  const to = option('to');
  const as = option('as');
  const module = to ? receiverModule(to, scope) : undefined;
  return ir.addCall(range, {
    name: as?.kind === 'atom' ? as.value : head.name,
    args: head.params.map((p) => ir.value(p, scope)),
    callee: rangeOf(head.nameNode),
    piped: false,
    local: false,
    applied: true,
    module,
  });
}

function hasOtherSections(blocks: Sections): boolean {
  return blocks.else !== undefined || blocks.rescue !== undefined || blocks.catch !== undefined || blocks.after !== undefined;
}
