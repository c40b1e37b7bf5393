/** Lowers `case`, `if`, `with`, `for`, `receive` and `try`. */
import type { Range } from '../../text/positions';
import type { Clause, Expr } from '../ir';
import type { SyntaxNode } from '../node';
import { nestedScope, type Scope } from '../scope';
import { type CallSyntax, lowerClauses, lowerSection, notSpecialForm, type Section, type Sections, splitSections } from './blocks';
import type { IrBuilder } from './ir-builder';
import { lowerPair } from './literals';

export function lowerCase(ir: IrBuilder, call: CallSyntax, scope: Scope) {
  const { args, blocks } = splitSections(ir, call);
  const [first] = args;
  const inside = blocks.do;
  const subject = inside && (call.piped ?? (first && ir.value(first, scope)));
  if (!subject) return notSpecialForm;
  return ir.add({ kind: 'case', subject, clauses: lowerClauses(ir, inside, scope), range: call.range, id: ir.exprs.length });
}

export function lowerIf(ir: IrBuilder, call: CallSyntax, scope: Scope, unless: boolean) {
  const { range } = call;
  const { args, blocks } = splitSections(ir, call);
  const [first] = args;
  const inside = blocks.do;
  const condition = inside && (call.piped ?? (first && ir.value(first, scope)));
  if (!condition) return notSpecialForm;
  const main = lowerSection(ir, inside, range, scope);
  const other = blocks.else;
  const otherwise = other ? lowerSection(ir, other, range, scope) : undefined;
  const [onTrue, onFalse] = unless ? [otherwise, main] : [main, otherwise];
  return ir.add({ kind: 'if', condition, unless, consequent: onTrue, alternative: onFalse, range, id: ir.exprs.length });
}

export function lowerWith(ir: IrBuilder, call: CallSyntax, scope: Scope) {
  const { range } = call;
  const { args, blocks } = splitSections(ir, call);
  const inside = blocks.do;
  if (!inside) return notSpecialForm;
  const own = nestedScope(scope);
  const steps = ir.values(args, own);
  const body = lowerSection(ir, inside, range, own);
  const otherwise = blocks.else;
  return ir.add({ kind: 'with', steps, body, otherwise: otherwise ? lowerClauses(ir, otherwise, scope) : [], range, id: ir.exprs.length });
}

export function lowerFor(ir: IrBuilder, call: CallSyntax, scope: Scope) {
  const { range } = call;
  const { args, blocks, options } = splitSections(ir, call);
  const inside = blocks.do;
  if (!inside) return notSpecialForm;
  const own = nestedScope(scope);
  const steps = ir.values(args, own);
  const settings = options.map((o) => lowerPair(ir, o, own));
  const reduces = inside.some((n) => n.kind === 'stab_clause');
  return ir.add({
    kind: 'for',
    steps,
    options: settings,
    clauses: reduces ? lowerClauses(ir, inside, own) : [],
    body: reduces ? ir.emptyBlock(range.end) : lowerSection(ir, inside, range, own),
    range,
    id: ir.exprs.length,
  });
}

export function lowerReceive(ir: IrBuilder, range: Range, doNode: SyntaxNode, scope: Scope): Expr {
  const main: SyntaxNode[] = [];
  let after: { timeout: Expr; body: Expr } | undefined;
  for (const child of doNode.kids) {
    if (child.kind !== 'after_block') main.push(child);
    else {
      const first = lowerClauses(ir, child.kids, scope, true)[0];
      const timeout = first?.patterns[0];
      if (first && timeout) after = { timeout, body: first.body };
    }
  }
  return ir.add({ kind: 'receive', clauses: lowerClauses(ir, main, scope), after, range, id: ir.exprs.length });
}

export function lowerTry(ir: IrBuilder, range: Range, blocks: Sections, scope: Scope): Expr {
  const body = lowerSection(ir, blocks.do ?? [], range, scope);
  const section = (name: Section): Clause[] => lowerClauses(ir, blocks[name] ?? [], scope);
  const after = blocks.after;
  return ir.add({
    kind: 'try',
    body,
    rescue: section('rescue'),
    catch: section('catch'),
    otherwise: section('else'),
    after: after && lowerSection(ir, after, range, scope),
    range,
    id: ir.exprs.length,
  });
}
