/** Blocks, whether written `do … end` or `do: …`, and the clauses in them. */
import type { Range } from '../../text/positions';
import type { Clause, Expr } from '../ir';
import type { NodeKind, SyntaxNode } from '../node';
import { nestedScope, type Scope } from '../scope';
import { type IrBuilder, type Mutable, rangeOf } from './ir-builder';
import { keywordName } from './literals';
import { lowerPattern, splitGuard } from './patterns';

/** The syntax nodes of a call, which may turn out to be a special form. */
export interface CallSyntax {
  readonly node: SyntaxNode;
  readonly range: Range;
  readonly argsNode: SyntaxNode | undefined;
  readonly doNode: SyntaxNode | undefined;
  /** The left side of `|>`, already lowered. */
  readonly piped: Expr | undefined;
}

/** Returned by a special form's handler to have the node lowered as an ordinary call. The handler must not have lowered any part of it. */
export const notSpecialForm = Symbol('not a special form');

export type Section = 'do' | 'else' | 'rescue' | 'catch' | 'after';
/** The nodes of each section of a block. */
export type Sections = Readonly<Record<Section, readonly SyntaxNode[] | undefined>>;

export const sectionByNodeKind: Readonly<Partial<Record<NodeKind, Section>>> = {
  else_block: 'else',
  rescue_block: 'rescue',
  catch_block: 'catch',
  after_block: 'after',
};

function isSection(name: string): name is Section {
  return name === 'do' || name === 'else' || name === 'rescue' || name === 'catch' || name === 'after';
}

/** Splits a call into its arguments, its blocks (`do … end` or `do: …`) by keyword, and its other keyword options. */
export function splitSections(
  ir: IrBuilder,
  { argsNode, doNode }: CallSyntax,
): { args: readonly SyntaxNode[]; blocks: Sections; options: readonly SyntaxNode[] } {
  const blocks: Mutable<Sections> = { do: undefined, else: undefined, rescue: undefined, catch: undefined, after: undefined };
  const options: SyntaxNode[] = [];
  let args = argsNode ? argsNode.kids : [];
  const last = args.at(-1);
  if (last?.kind === 'keywords') {
    args = args.slice(0, -1);
    for (const entry of last.kids) {
      const [key, val] = entry.kids;
      const name = key ? keywordName(ir, key) : '';
      if (val && isSection(name)) blocks[name] = clausesIn(val);
      else options.push(entry);
    }
  }
  if (doNode) {
    let main = doNode.kids;
    if (main.some((child) => sectionByNodeKind[child.kind])) {
      for (const child of main) {
        const section = sectionByNodeKind[child.kind];
        if (section) blocks[section] = child.kids;
      }
      main = main.filter((child) => !sectionByNodeKind[child.kind]);
    }
    blocks.do = main;
  }
  return { args, blocks, options };
}

/** Unwraps parenthesized clauses, as in `else: (_ -> x)`. Any other node is returned as the only item. */
function clausesIn(node: SyntaxNode): readonly SyntaxNode[] {
  if (node.kind !== 'block') return [node];
  const inside = node.kids;
  return inside.some((n) => n.kind === 'stab_clause') ? inside : [node];
}

/** Lowers the nodes of one section to a block. An empty block is positioned at the end of `fallback`. */
export function lowerSection(ir: IrBuilder, nodes: readonly SyntaxNode[], fallback: Range, scope: Scope): Expr {
  const first = nodes[0];
  const last = nodes.at(-1);
  const range = first && last ? { start: first.start, end: last.end } : { start: fallback.end, end: fallback.end };
  return ir.block(nodes, range, nestedScope(scope));
}

/** Lowers `->` clauses. With `conditions`, their left sides are expressions rather than patterns, as in `cond`. */
export function lowerClauses(ir: IrBuilder, nodes: readonly SyntaxNode[], scope: Scope, conditions = false): Clause[] {
  return nodes.filter((n) => n.kind === 'stab_clause').map((n) => lowerStabClause(ir, n, scope, conditions));
}

export function lowerStabClause(ir: IrBuilder, node: SyntaxNode, scope: Scope, conditions = false): Clause {
  const own = nestedScope(scope);
  const inside = node.kids;
  const bodyNode = inside.find((n) => n.kind === 'body');
  const head = inside.find((n) => n.kind !== 'body');
  let patternNodes: readonly SyntaxNode[] = [];
  let guardNode: SyntaxNode | undefined;
  if (head) {
    const [left, guard] = splitGuard(ir, head);
    guardNode = guard;
    patternNodes = left.kind === 'arguments' ? left.kids : [left];
  }
  const patterns = patternNodes.map((p) => (conditions ? ir.value(p, own) : lowerPattern(ir, p, own)));
  const guard = guardNode ? ir.value(guardNode, own) : undefined;
  const body = bodyNode ? ir.block(bodyNode.kids, rangeOf(bodyNode), own) : ir.emptyBlock(node.end);
  return ir.add({ kind: 'clause', patterns, guard, body, range: rangeOf(node), id: ir.exprs.length });
}
