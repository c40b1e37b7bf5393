/** Code as plain data, with slots for its variables: to compare it with code elsewhere, or to write it there. */

import { type FileFacts, type FunctionClause, parentOf, textOf } from '../../elixir/facts';
import { type Call, descendants, type Expr } from '../../elixir/ir';
import { isSingleTerm } from '../../elixir/tokens';
import { isOneOf } from '../../text/one-of';
import { applyEdits, contains, indentationAt, type Range, type TextEdit } from '../../text/positions';
import { parameterIndexOf } from './bindings';

/** The name of the slot that a variable becomes; undefined keeps the variable. */
export type SlotNamer = (variable: Expr) => string | number | undefined;

export const parameterSlots =
  (file: FileFacts): SlotNamer =>
  (variable) =>
    parameterIndexOf(file, variable);

/** Matches a slot: its name between two Unicode noncharacters. A leading `(` marks an operand, and `^` a pinned variable. */
const slotPattern = /\uFDE0([(^]?)([^\uFDE0\uFDE1]*)\uFDE1/g;

/** Returns the source of `e` with `edits` applied and variables replaced by slots, dedented to column 0. */
export function templateOf(file: FileFacts, e: Expr, slotOf: SlotNamer, edits: readonly TextEdit[] = []): string {
  const marks = [...descendants(e)].flatMap((part): TextEdit[] => {
    const name = part.kind === 'variable' && !edits.some(({ range }) => contains(range, part.range)) ? slotOf(part) : undefined;
    return name === undefined ? [] : [{ range: part.range, newText: `\uFDE0${slotMarkerOf(file, part)}${name}\uFDE1` }];
  });
  const [first = e, last = first] = e.kind === 'block' ? [e.body[0], e.body.at(-1)] : [];
  const { start } = first.range;
  const moved = ({ range, newText }: TextEdit): TextEdit => ({ range: shifted(range, start), newText });
  const code = applyEdits(file.text.slice(start, last.range.end), [...marks, ...edits].map(moved));
  return code.replace(new RegExp(`\\r?\\n[ \\t]{0,${indentationAt(file.text, start).length}}`, 'g'), '\n');
}

const shifted = ({ start, end }: Range, by: number): Range => ({ start: start - by, end: end - by });

function slotMarkerOf(file: FileFacts, variable: Expr): string {
  const parent = parentOf(file, variable);
  if (parent?.kind === 'unary' && parent.operator === '^') return '^';
  const isPiped = parent?.kind === 'call' && parent.piped && parent.args[0] === variable;
  return isPiped || isOneOf(parent?.kind, 'binary', 'unary', 'field') ? '(' : '';
}

export const slot = (name: string | number): string => `\uFDE0${name}\uFDE1`;

/**
 * Returns the call's argument for each parameter, or undefined where the default applies. Elixir omits the rightmost optional ones first.
 */
export function argumentsByParameter({ args }: Call, defaults: readonly (string | undefined)[]): readonly (Expr | undefined)[] {
  const optional = defaults.flatMap((each, at) => (each === undefined ? [] : at));
  const [omitted, given] = [optional.slice(optional.length - (defaults.length - args.length)), [...args]];
  return defaults.map((_, at) => (omitted.includes(at) ? undefined : given.shift()));
}

/** The code of each parameter's default. */
export const defaultTextsOf = (file: FileFacts, { clause, defaults }: FunctionClause): readonly (string | undefined)[] =>
  clause.patterns.map((_, at) => defaults.get(at)).map((e) => e && textOf(file, e.range));

/** The name of each slot, as often as it occurs. */
export const slotsIn = (template: string): readonly string[] => [...template.matchAll(slotPattern)].map(([, , name = '']) => name);

/** Substitutes code for each slot. Undefined if a slot has no value, or if something other than a variable would be pinned. */
export function fillTemplate(template: string, codeFor: (slot: string) => string | undefined): string | undefined {
  let isWhole = true;
  const code = template.replace(slotPattern, (_, place: string, name: string) => {
    const value = codeFor(name) ?? '';
    if (value === '' || (place === '^' && !/^[a-z]\w*$/.test(value))) isWhole = false;
    return place === '(' ? asOperand(value) : value;
  });
  return isWhole ? code : undefined;
}

/** Wraps code or a template in parentheses, unless it is a single term. */
export const asOperand = (code: string): string => (isSingleTerm(code.replace(slotPattern, 'slot')) ? code : `(${code})`);
