/** Replaces a read, a sum and a write with the store's own increment. */

import { type LostUpdate, sameOrAbsent } from '../../../analysis/stores';
import { dependenciesOf, dependsOn, inputsOf } from '../../../analysis/values';
import type { FileFacts } from '../../../elixir/facts';
import { type Expr, stringValue } from '../../../elixir/ir';
import { codeOf, replaceCode } from '../../../lint/rewrite';
import type { Suggestion } from '../../../lint/rule';
import { usesOfValue } from '../../../project/usage/remote';
import { contains } from '../../../text/positions';
import type { Section } from './critical-section';

export interface Increment {
  readonly subtracts: boolean;
  /** Code for the amount, and for the amount with its sign. */
  readonly amount: string;
  readonly signed: string;
  /** A missing key counts as zero. */
  readonly hasDefault: boolean;
  /** The variable in which later code expects the new value. */
  readonly sum: string | undefined;
  /** Whether anything looks at what the write returns. */
  readonly isResultUsed: boolean;
}

/** `build` writes the statements that take the place of the section, where that does nothing but add to the stored number. */
export function incrementSuggestion(
  file: FileFacts,
  { read, write }: LostUpdate,
  { statements, range, exports }: Section,
  build: (increment: Increment) => { readonly title: string; readonly code: string } | undefined,
): Suggestion | undefined {
  const through = (e: Expr, conversions: RegExp): Expr => {
    const [inner, other] = e.kind === 'variable' || (e.kind === 'call' && conversions.test(e.name)) ? inputsOf(file, e) : [];
    return inner && !other ? through(inner, conversions) : e;
  };
  let hasDefault = false;
  const isStored = (given: Expr | undefined): boolean => {
    const e = given && through(given, /^to_integer$/);
    const [value, otherwise, ...more] =
      e?.kind === 'case'
        ? e.clauses.map((c) => c.body).sort((a, b) => +isZero(a) - +isZero(b))
        : e?.kind === 'binary' && e.operator === '||'
          ? [e.left, e.right]
          : [];
    if (!otherwise) return e === read.call;
    hasDefault = true;
    return more.length === 0 && isZero(otherwise) && isStored(value);
  };
  const sum = through(write.value, /^to_string$/);
  if (sum.kind !== 'binary' || !/^[-+]$/.test(sum.operator)) return undefined;
  const [stored, by] = sum.operator === '+' && dependsOn(file, sum.right, read.call) ? [sum.right, sum.left] : [sum.left, sum.right];
  if (!isStored(stored) || dependsOn(file, by, read.call) || by.kind === 'float') return undefined;

  const inputs = dependenciesOf(file, write.value);
  const last = statements.at(-1);
  const startsAtAmount = sum.operator === '+' && last !== undefined && insertsAmountIfMissing(file, last, write, by);
  const isStep = (e: Expr): boolean =>
    e.kind === 'match' && (inputs.has(e.value) || e.value.kind === 'case') && dependsOn(file, e.value, read.call);
  const bindsSum = statements.find((e) => e.kind === 'match' && e.value === sum);
  const name = bindsSum?.kind === 'match' && bindsSum.pattern.kind === 'variable' ? bindsSum.pattern.name : undefined;
  const isAsserted = last?.kind === 'match' && last.value === write.call && last.pattern.kind !== 'variable';
  if (
    (last !== write.call && !isAsserted && !startsAtAmount) ||
    !statements.slice(0, -1).every(isStep) ||
    exports.some((each) => each !== name)
  )
    return undefined;

  const subtracts = sum.operator === '-';
  const amount = codeOf(file, by.range);
  const signed = !subtracts ? amount : by.kind === 'binary' || by.kind === 'unary' ? `-(${amount})` : `-${amount}`;
  const isResultUsed = usesOfValue(file, last as Expr).some(({ kind }) => kind !== 'unused');
  const built = build({ subtracts, amount, signed, hasDefault: hasDefault || startsAtAmount, sum: exports[0], isResultUsed });
  const comments = file.comments.flatMap((comment) => (contains(range, comment.range) ? `${comment.text}\n` : []));
  return built && { title: built.title, edits: [replaceCode(file, range, comments.join('') + built.code)] };
}

/** `case lookup do [{_, n}] -> insert(n + amount); [] -> insert(amount) end`. */
function insertsAmountIfMissing(file: FileFacts, e: Expr, { call, key }: LostUpdate['write'], amount: Expr): boolean {
  if (e.kind !== 'case' || e.clauses.length !== 2 || e.clauses.some(({ guard }) => guard)) return false;
  const [other, more] = e.clauses.filter(({ body }) => body !== call).map(({ body }) => body);
  const row =
    !more && other?.kind === 'call' && other.name === call.name && sameOrAbsent(file, other.args[0], call.args[0]) && other.args[1];
  return !!row && row.kind === 'tuple' && sameOrAbsent(file, row.items[0], key) && sameOrAbsent(file, row.items[1], amount);
}

const isZero = (e: Expr): boolean => (e.kind === 'integer' && e.value === 0) || stringValue(e) === '0';
