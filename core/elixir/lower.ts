/**
 * Lowers a syntax tree to the IR and its definitions in one pass, so that the analysis needs no syntax nodes. This file dispatches on the
 * node kind; `lowering/` has a file for each part of the language.
 *
 * Never throws: code that is broken or nested too deeply becomes `unknown`.
 */

import type { FileFacts } from './facts';
import type { Expr } from './ir';
import { lowerClauses, lowerStabClause } from './lowering/blocks';
import { lowerCall } from './lowering/calls';
import { IrBuilder, rangeOf } from './lowering/ir-builder';
import {
  characterCodeOf,
  keywordName,
  lowerList,
  lowerMap,
  lowerPair,
  lowerQuotedAtom,
  lowerSigil,
  stringParts,
} from './lowering/literals';
import { lowerScript } from './lowering/modules';
import { lowerDottedAlias, lowerIdentifier } from './lowering/names';
import { lowerBinaryOperator, lowerUnaryOperator } from './lowering/operators';
import type { SyntaxNode, SyntaxTree } from './node';
import { expandAlias, type MacroContext, nestedScope, type Scope } from './scope';

export type LoweredFile = Pick<
  FileFacts,
  'modules' | 'script' | 'comments' | 'declarations' | 'calls' | 'captures' | 'exprs' | 'owners' | 'broken' | 'errorAt' | 'tooDeepAt'
>;

export function lower({ root, comments, broken, errorAt }: SyntaxTree, text: string, expanding: MacroContext = {}): LoweredFile {
  const ir = new IrBuilder(text, lowerNode, expanding);
  const script = lowerScript(ir, root);
  const { modules, declarations, calls, captures, exprs, owners, tooDeepAt } = ir;
  const written = comments.map((comment) => ({ range: rangeOf(comment), text: ir.source(comment) }));
  return { modules, script, comments: written, declarations, calls, captures, exprs, owners, broken, errorAt, tooDeepAt };
}

function lowerNode(ir: IrBuilder, node: SyntaxNode, scope: Scope): Expr | undefined {
  const range = rangeOf(node);
  switch (node.kind) {
    case 'identifier':
      return lowerIdentifier(ir, node, range, scope);
    case 'call':
      return lowerCall(ir, node, range, scope, undefined);
    case 'binary_operator':
      return lowerBinaryOperator(ir, node, range, scope);
    case 'unary_operator':
      return lowerUnaryOperator(ir, node, range, scope);
    case 'alias':
      return ir.add({ kind: 'alias', name: expandAlias(scope, ir.source(node)), range, id: ir.exprs.length });
    case 'atom':
      return ir.add({ kind: 'atom', value: ir.source(node).slice(1), range, id: ir.exprs.length });
    case 'quoted_atom':
      return lowerQuotedAtom(ir, node, range, scope);
    case 'nil':
    case 'boolean':
      return ir.add({ kind: 'atom', value: ir.source(node), range, id: ir.exprs.length });
    case 'keyword':
    case 'quoted_keyword':
      return ir.add({ kind: 'atom', value: keywordName(ir, node), range, id: ir.exprs.length });
    case 'integer':
      return ir.add({ kind: 'integer', value: Number(ir.source(node).replaceAll('_', '').toLowerCase()), range, id: ir.exprs.length });
    case 'float':
      return ir.add({ kind: 'float', value: Number(ir.source(node).replaceAll('_', '')), range, id: ir.exprs.length });
    case 'char':
      return ir.add({ kind: 'integer', value: characterCodeOf(ir.source(node)), range, id: ir.exprs.length });
    case 'string':
    case 'charlist':
      return ir.add({ kind: node.kind, parts: stringParts(ir, node, scope), range, id: ir.exprs.length });
    case 'sigil':
      return lowerSigil(ir, node, range, scope);
    case 'tuple':
    case 'bitstring':
      return ir.add({ kind: node.kind, items: ir.values(node.kids, scope), range, id: ir.exprs.length });
    case 'list':
      return lowerList(ir, node, range, scope);
    case 'map':
      return lowerMap(ir, node, range, scope);
    case 'keywords': {
      const items = node.kids.map((kid) => lowerPair(ir, kid, scope));
      return ir.add({ kind: 'list', items, tail: undefined, bare: true, range, id: ir.exprs.length });
    }
    case 'pair':
      return lowerPair(ir, node, scope);
    case 'access_call': {
      const [subject, key] = node.kids;
      if (!subject || !key) return ir.unknown(node);
      return ir.add({ kind: 'access', subject: ir.value(subject, scope), key: ir.value(key, scope), range, id: ir.exprs.length });
    }
    case 'dot':
      return lowerDottedAlias(ir, node, range, scope);
    case 'block':
      return node.kids.some((kid) => kid.kind === 'stab_clause')
        ? ir.add({ kind: 'fn', clauses: lowerClauses(ir, node.kids, scope), capture: false, range, id: ir.exprs.length })
        : ir.block(node.kids, range, scope);
    case 'anonymous_function':
      return ir.add({ kind: 'fn', clauses: lowerClauses(ir, node.kids, scope), capture: false, range, id: ir.exprs.length });
    case 'stab_clause':
      return lowerStabClause(ir, node, scope);
    case 'body':
    case 'interpolation':
      return ir.block(node.kids, range, scope);
    default:
      return ir.unknown(
        node,
        node.kids.flatMap((kid) => ir.expr(kid, nestedScope(scope)) ?? []),
      );
  }
}
