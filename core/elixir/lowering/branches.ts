/** Lowers `case`, `if`, `with`, `for`, `receive` and `try`. */
import type { Range } from '../../text/positions';
import type { Clause, Expr } from '../ir';
import type { SyntaxNode } from '../node';
import { nestedScope, type Scope } from '../scope';
import { type CallSyntax, clauses, notSpecial, type Section, type Sections, sectionBlock, splitSections } from './blocks';
import type { IrBuilder } from './ir-builder';
import { lowerPair } from './literals';

export function caseForm(ir: IrBuilder, call: CallSyntax, scope: Scope) {
  const { args, blocks } = splitSections(ir, call);
  const [first] = args;
  const inside = blocks.do;
  const subject = inside && (call.piped ?? (first && ir.value(first, scope)));
  if (!subject) return notSpecial;
  return ir.add({ kind: 'case', subject, clauses: clauses(ir, inside, scope), range: call.range, id: ir.exprs.length });
}

export function ifForm(ir: IrBuilder, call: CallSyntax, scope: Scope, unless: boolean) {
  const { range } = call;
  const { args, blocks } = splitSections(ir, call);
  const [first] = args;
  const inside = blocks.do;
  const condition = inside && (call.piped ?? (first && ir.value(first, scope)));
  if (!condition) return notSpecial;
  const main = sectionBlock(ir, inside, range, scope);
  const other = blocks.else;
  const otherwise = other ? sectionBlock(ir, other, range, scope) : undefined;
  const [onTrue, onFalse] = unless ? [otherwise, main] : [main, otherwise];
  return ir.add({ kind: 'if', condition, unless, consequent: onTrue, alternative: onFalse, range, id: ir.exprs.length });
}

export function withForm(ir: IrBuilder, call: CallSyntax, scope: Scope) {
  const { range } = call;
  const { args, blocks } = splitSections(ir, call);
  const inside = blocks.do;
  if (!inside) return notSpecial;
  const own = nestedScope(scope);
  const steps = ir.values(args, own);
  const body = sectionBlock(ir, inside, range, own);
  const otherwise = blocks.else;
  return ir.add({ kind: 'with', steps, body, otherwise: otherwise ? clauses(ir, otherwise, scope) : [], range, id: ir.exprs.length });
}

export function forForm(ir: IrBuilder, call: CallSyntax, scope: Scope) {
  const { range } = call;
  const { args, blocks, options } = splitSections(ir, call);
  const inside = blocks.do;
  if (!inside) return notSpecial;
  const own = nestedScope(scope);
  const steps = ir.values(args, own);
  const settings = options.map((o) => lowerPair(ir, o, own));
  const reduces = inside.some((n) => n.kind === 'stab_clause');
  return ir.add({
    kind: 'for',
    steps,
    options: settings,
    clauses: reduces ? clauses(ir, inside, own) : [],
    body: reduces ? ir.emptyBlock(range.end) : sectionBlock(ir, inside, range, own),
    range,
    id: ir.exprs.length,
  });
}

export function receiveForm(ir: IrBuilder, range: Range, doNode: SyntaxNode, scope: Scope): Expr {
  const main: SyntaxNode[] = [];
  let after: { timeout: Expr; body: Expr } | undefined;
  for (const child of doNode.kids) {
    if (child.kind !== 'after_block') main.push(child);
    else {
      const first = clauses(ir, child.kids, scope, true)[0];
      const timeout = first?.patterns[0];
      if (first && timeout) after = { timeout, body: first.body };
    }
  }
  return ir.add({ kind: 'receive', clauses: clauses(ir, main, scope), after, range, id: ir.exprs.length });
}

export function tryForm(ir: IrBuilder, range: Range, blocks: Sections, scope: Scope): Expr {
  const body = sectionBlock(ir, blocks.do ?? [], range, scope);
  const section = (name: Section): Clause[] => clauses(ir, blocks[name] ?? [], scope);
  const after = blocks.after;
  return ir.add({
    kind: 'try',
    body,
    rescue: section('rescue'),
    catch: section('catch'),
    otherwise: section('else'),
    after: after && sectionBlock(ir, after, range, scope),
    range,
    id: ir.exprs.length,
  });
}
