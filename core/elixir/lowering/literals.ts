/** Lowers strings, sigils, lists, maps and their pairs. */
import type { Range } from '../../text/positions';
import type { Expr, Pair } from '../ir';
import type { SyntaxNode } from '../node';
import type { Scope } from '../scope';
import { type IrBuilder, rangeOf } from './ir-builder';

export function lowerQuotedAtom(ir: IrBuilder, node: SyntaxNode, range: Range, scope: Scope): Expr {
  const parts = stringParts(ir, node, scope);
  const inside = parts.filter((part) => typeof part !== 'string');
  // The value of an interpolated atom is only known at runtime.
  return inside.length > 0 ? ir.unknown(node, inside) : ir.add({ kind: 'atom', value: parts.join(''), range, id: ir.exprs.length });
}

export function keywordName(ir: IrBuilder, node: SyntaxNode): string {
  const raw = ir.source(node).trimEnd();
  return raw.startsWith('"') ? raw.slice(1, raw.lastIndexOf('"')) : raw.slice(0, -1);
}

export function lowerPair(ir: IrBuilder, node: SyntaxNode, scope: Scope): Pair {
  const range = rangeOf(node);
  const [key, val] = node.kids;
  if (node.kind === 'pair' && key && val) {
    const at = rangeOf(key);
    const end = at.start + ir.source(key).trimEnd().length;
    const atom = ir.add({ kind: 'atom', value: keywordName(ir, key), range: { start: at.start, end }, id: ir.exprs.length });
    return ir.add({ kind: 'pair', key: atom, value: ir.value(val, scope), range, id: ir.exprs.length });
  }
  if (node.kind === 'binary_operator' && key && val && ir.operatorBetween(key, val) === '=>') {
    return ir.add({ kind: 'pair', key: ir.value(key, scope), value: ir.value(val, scope), range, id: ir.exprs.length });
  }
  const broken = ir.unknown(node);
  return ir.add({ kind: 'pair', key: broken, value: ir.unknown(node), range, id: ir.exprs.length });
}

export function lowerList(ir: IrBuilder, node: SyntaxNode, range: Range, scope: Scope): Expr {
  const inside: Expr[] = [];
  let tail: Expr | undefined;
  for (const child of node.kids) {
    if (child.kind === 'keywords') inside.push(...child.kids.map((p) => lowerPair(ir, p, scope)));
    else if (child.kind === 'binary_operator') {
      const [left, right] = child.kids;
      if (left && right && ir.operatorBetween(left, right) === '|') {
        inside.push(ir.value(left, scope));
        tail = ir.value(right, scope);
      } else inside.push(ir.value(child, scope));
    } else inside.push(ir.value(child, scope));
  }
  return ir.add({ kind: 'list', items: inside, tail, bare: undefined, range, id: ir.exprs.length });
}

export function lowerMap(ir: IrBuilder, node: SyntaxNode, range: Range, scope: Scope): Expr {
  let struct: Expr | undefined;
  let base: Expr | undefined;
  const pairs: Pair[] = [];
  const addPair = (n: SyntaxNode): void => {
    if (n.kind === 'keywords') pairs.push(...n.kids.map((p) => lowerPair(ir, p, scope)));
    else pairs.push(lowerPair(ir, n, scope));
  };
  for (const child of node.kids) {
    if (child.kind === 'struct') {
      const inside = child.kids[0];
      if (inside) struct = ir.value(inside, scope);
      continue;
    }
    for (const entry of child.kind === 'map_content' ? child.kids : [child]) {
      const [left, right] = entry.kind === 'binary_operator' ? entry.kids : [];
      const operator = left && right ? ir.operatorBetween(left, right) : '';
      if (left && right && operator === '|') {
        base = ir.value(left, scope);
        addPair(right);
      } else if (left && right && operator === '=>' && left.kind === 'binary_operator') {
        const [from, key] = left.kids;
        if (from && key && ir.operatorBetween(from, key) === '|') {
          base = ir.value(from, scope);
          pairs.push(
            ir.add({ kind: 'pair', key: ir.value(key, scope), value: ir.value(right, scope), range: rangeOf(entry), id: ir.exprs.length }),
          );
        } else addPair(entry);
      } else addPair(entry);
    }
  }
  return ir.add({ kind: 'map', pairs, struct, base, range, id: ir.exprs.length });
}

/** Literal text and interpolated expressions, in order. */
export function stringParts(ir: IrBuilder, node: SyntaxNode, scope: Scope): (string | Expr)[] {
  const result: (string | Expr)[] = [];
  for (const child of node.kids) {
    if (child.kind === 'interpolation') result.push(ir.block(child.kids, rangeOf(child), scope));
    else {
      const piece = child.kind === 'escape_sequence' ? decodeEscape(ir.source(child)) : ir.source(child);
      const last = result.length - 1;
      if (typeof result[last] === 'string') result[last] += piece;
      else result.push(piece);
    }
  }
  return result;
}

const escapeCodes: Readonly<Record<string, number>> = { 0: 0, a: 7, b: 8, t: 9, n: 10, v: 11, f: 12, r: 13, e: 27, s: 32, d: 127 };

/** Returns the code point of a literal such as `?a` or `?\n`. */
export const characterCodeOf = ([, first = '', escaped = '']: string): number =>
  escapeCodes[escaped] ?? (escaped || first).codePointAt(0) ?? 0;

/** A byte above 127 or an invalid code point is not a character, and stays as written. */
function decodeEscape(sequence: string): string {
  if (sequence.endsWith('\n')) return '';
  const hex = /^\\[xu]\{?([\da-fA-F]+)/.exec(sequence)?.[1];
  const code = hex ? Number.parseInt(hex, 16) : characterCodeOf(`?${sequence}`);
  return code > (sequence[1] === 'x' ? 127 : 0x10ffff) ? sequence : String.fromCodePoint(code);
}

/** Lowers `~w(DEL lock:#{key})` like `["DEL", "lock:#{key}"]`. Each word has the range of the sigil. */
function lowerWordList(ir: IrBuilder, node: SyntaxNode, range: Range, scope: Scope): Expr {
  const items: Expr[] = [];
  const parts: (string | Expr)[] = [];
  const pieces = node.kids
    .slice(1)
    .flatMap<SyntaxNode | string>((kid) => (kid.kind === 'interpolation' ? kid : (ir.source(kid).match(/\s+|\S+/g) ?? [])));
  for (const piece of [...pieces, ' ']) {
    if (typeof piece !== 'string') parts.push(ir.block(piece.kids, rangeOf(piece), scope));
    else if (piece.trim()) parts.push(piece);
    else if (parts.length > 0) items.push(ir.add({ kind: 'string', parts: parts.splice(0), range, id: ir.exprs.length }));
  }
  return ir.add({ kind: 'list', items, range, id: ir.exprs.length });
}

export function lowerSigil(ir: IrBuilder, node: SyntaxNode, range: Range, scope: Scope): Expr {
  // Skip a `~w` that starts with an interpolation: `~w(#{hosts})` splits the value into an unknown number of words.
  if (/^~w[^\w#]+\w/.test(ir.source(node)) && node.kids.at(-1)?.kind !== 'sigil_modifiers') return lowerWordList(ir, node, range, scope);
  let name = '';
  let modifiers = '';
  let body = '';
  const inside: Expr[] = [];
  for (const child of node.kids) {
    if (child.kind === 'sigil_name') name = ir.source(child);
    else if (child.kind === 'sigil_modifiers') modifiers = ir.source(child);
    else if (child.kind === 'interpolation') inside.push(ir.block(child.kids, rangeOf(child), scope));
    else body += ir.source(child);
  }
  if (name === 'c') return ir.add({ kind: 'charlist', parts: inside.length > 0 ? [body, ...inside] : [body], range, id: ir.exprs.length });
  if (name === 'w' && inside.length === 0) {
    const words = body.split(/\s+/).filter((w) => w !== '');
    const item = (w: string): Expr =>
      modifiers === 'a'
        ? ir.add({ kind: 'atom', value: w, range, id: ir.exprs.length })
        : ir.add({ kind: modifiers === 'c' ? 'charlist' : 'string', parts: [w], range, id: ir.exprs.length });
    return ir.add({ kind: 'list', items: words.map(item), range, id: ir.exprs.length });
  }
  return ir.add({ kind: 'sigil', name, text: body, modifiers, parts: inside, range, id: ir.exprs.length });
}
