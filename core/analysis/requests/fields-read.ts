/** Lists the fields by which a function or a query decides. */

import { type FileFacts, parentOf } from '../../elixir/facts';
import { atomOrTagOf, descendants, type Expr, stringValue } from '../../elixir/ir';
import { isOneOf } from '../../text/one-of';
import type { ExprInFile } from '../calls/references';

const nameOf = (e: Expr): string | readonly [] => (e.kind === 'field' ? e.name : e.kind === 'pair' ? (atomOrTagOf(e.key) ?? []) : []);

/** The parts of the heads of those functions whose bodies are among `exprs`. */
export const headsOf = (exprs: readonly ExprInFile[]): readonly ExprInFile[] =>
  exprs.flatMap(([e, file]) => {
    const clause = parentOf(file, e);
    const head = clause?.kind === 'clause' && clause.body === e ? [...clause.patterns, ...(clause.guard ? [clause.guard] : [])] : [];
    return head.flatMap((part) => [...descendants(part)]).map((part): ExprInFile => [part, file]);
  });

/** The fields that `exprs` read or filter by, or that the heads of their functions match. */
export function fieldsReadIn(exprs: readonly ExprInFile[]): readonly string[] {
  const isInResult = ([e, file]: ExprInFile): boolean => e.kind === 'pair' && parentOf(file, e)?.kind === 'map';
  return [...exprs.filter((each) => !isInResult(each)), ...headsOf(exprs)].flatMap(([e]) => nameOf(e));
}

const isConstant = (e: Expr): boolean => isOneOf(e.kind, 'atom', 'integer', 'attribute') || stringValue(e) !== undefined;

/** Whether `e` is a field that is tested for a state or a bound, as in `o.status == :open`. A lookup by a key is no such test. */
export function testsState(file: FileFacts, e: Expr): boolean {
  if (e.kind === 'pair') return isConstant(e.value);
  const parent = e.kind === 'field' ? parentOf(file, e) : undefined;
  if (parent?.kind !== 'binary')
    return isOneOf(parent?.kind, 'unary', 'if', 'case') || (parent?.kind === 'call' && parent.name === 'is_nil');
  const other = parent.left === e ? parent.right : parent.left;
  const value = other.kind === 'unary' ? other.operand : other;
  return /^(?:[<>]=?|(?:not )?in|and|or)$/.test(parent.operator) || (/^[=!]==?$/.test(parent.operator) && isConstant(value));
}

export const statesTestedIn = (exprs: readonly ExprInFile[]): readonly string[] =>
  [...exprs, ...headsOf(exprs)].flatMap(([e, file]) => (testsState(file, e) ? nameOf(e) : []));
