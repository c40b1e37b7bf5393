/** Replaces a read, a sum and a write with the store's own increment. */

import type { LostUpdate } from '../../../analysis/stores/lost-updates';
import { bindingsUsedOutside } from '../../../analysis/values/bindings';
import { dependenciesOf, dependsOn, inputsOf } from '../../../analysis/values/data-flow';
import { isResultUsed } from '../../../analysis/values/result-branches';
import type { FileFacts } from '../../../elixir/facts';
import { type Expr, statementsOf, stringValue } from '../../../elixir/ir';
import { codeOf, commentLinesIn, losesComment, replaceCode } from '../../../lint/edits/code';
import type { Section } from '../../../lint/edits/sections';
import type { EditClass, Suggestion } from '../../../lint/rule';
import { type Label, labelOf } from '../../../text/labels';
import { amountOf } from './update-counter';

export interface Increment {
  readonly subtracts: boolean;
  /** Code for the amount, and for the amount with its sign. */
  readonly amount: string;
  readonly signed: string;
  /** The variable in which later code expects the new value. */
  readonly sum: string | undefined;
  /** Whether anything looks at what the write returns. */
  readonly isResultUsed: boolean;
}

/** `build` writes the statements that take the place of the section, where that does nothing but add to the stored number. */
export function incrementSuggestion(
  file: FileFacts,
  update: LostUpdate,
  { statements, range, exports }: Section,
  build: (increment: Increment) => (Label & { readonly code: string; readonly class?: EditClass }) | undefined,
): Suggestion | undefined {
  const addition = additionOf(file, update);
  if (!addition) return undefined;
  const { read, write } = update;
  const inputs = dependenciesOf(file, write.value);
  const last = statements.at(-1);
  const isStep = (e: Expr): boolean =>
    e.kind === 'match' && (inputs.has(e.value) || e.value.kind === 'case') && dependsOn(file, e.value, read.call);
  const bindsSum = statements.find((e) => e.kind === 'match' && e.value === addition.sum);
  const name = bindsSum?.kind === 'match' && bindsSum.pattern.kind === 'variable' ? bindsSum.pattern.name : undefined;
  const isAsserted = last?.kind === 'match' && last.value === write.call && last.pattern.kind !== 'variable';
  if ((last !== write.call && !isAsserted) || !statements.slice(0, -1).every(isStep) || exports.some((each) => each !== name))
    return undefined;

  const built = build({ ...addition, sum: exports[0], isResultUsed: isResultUsed(file, last as Expr) });
  return (
    built && { ...labelOf(built), class: built.class ?? 'fix', edits: [replaceCode(file, range, commentLinesIn(file, range) + built.code)] }
  );
}

/** The same where the read and the write are steps of a `with`, or the write is its body. `command` returns `{:ok, sum}`. */
export function incrementInWith(
  file: FileFacts,
  update: LostUpdate,
  { statements: [e, more] }: Section,
  build: (increment: Increment) => { readonly title: string; readonly command: string } | undefined,
): Suggestion | undefined {
  const { read, write } = update;
  const addition = additionOf(file, update);
  if (!addition || more || e?.kind !== 'with' || write.call.name.endsWith('!')) return undefined;
  const all = [...e.steps, ...statementsOf(e.body)];
  const [from, to] = [read.call, write.call].map((call) =>
    all.findIndex((step) => step === call || (step.kind === 'arrow' && step.value === call)),
  );
  const [first, last, lastStep] = [all[from ?? -1], all[to ?? -1], e.steps.at(-1)];
  const isBody = last === write.call && last === all.at(-1);
  if (first?.kind !== 'arrow' || !last || !lastStep || !(isBody || last.kind === 'arrow')) return undefined;
  const between = all.slice(all.indexOf(first) + 1, to);
  const inputs = dependenciesOf(file, write.value);
  if (!between.every((step) => step.kind === 'match' && inputs.has(step.value) && dependsOn(file, step.value, read.call))) return undefined;
  const range = { start: first.range.start, end: last.range.end };
  const usedLater = bindingsUsedOutside(file, [first, ...between, last], range).map(({ at }) => at);
  const bindsSum = (each: Expr) => between.some((step) => step.kind === 'match' && step.pattern === each && step.value === addition.sum);
  if (!usedLater.every(bindsSum) || losesComment(file, range)) return undefined;
  const sum = usedLater[0] && codeOf(file, usedLater[0].range);
  const built = build({ ...addition, sum, isResultUsed: isBody });
  if (!built) return undefined;
  const steps = replaceCode(
    file,
    isBody ? { start: range.start, end: lastStep.range.end } : range,
    `{:ok, ${sum ?? '_count'}} <- ${built.command}`,
  );
  return { title: built.title, class: 'fix', edits: isBody ? [steps, replaceCode(file, e.body.range, '{:ok, "OK"}')] : [steps] };
}

/** The written value as the stored number plus or minus an amount. */
export function additionOf(file: FileFacts, { read, write }: LostUpdate) {
  const through = (e: Expr, conversions: RegExp): Expr => {
    const [inner, other] = e.kind === 'variable' || (e.kind === 'call' && conversions.test(e.name)) ? inputsOf(file, e) : [];
    return inner && !other ? through(inner, conversions) : e;
  };
  const isStored = (given: Expr | undefined): boolean => {
    const e = given && through(given, /^to_integer$/);
    const [value, otherwise, ...more] =
      e?.kind === 'case'
        ? e.clauses.map((c) => c.body).sort((a, b) => +isZero(a) - +isZero(b))
        : e?.kind === 'binary' && e.operator === '||'
          ? [e.left, e.right]
          : [];
    if (!otherwise) return e === read.call;
    return more.length === 0 && isZero(otherwise) && isStored(value);
  };
  const sum = through(write.value, /^to_string$/);
  if (sum.kind !== 'binary' || !/^[-+]$/.test(sum.operator)) return undefined;
  const [stored, by] = sum.operator === '+' && dependsOn(file, sum.right, read.call) ? [sum.right, sum.left] : [sum.left, sum.right];
  if (!isStored(stored) || dependsOn(file, by, read.call) || by.kind === 'float') return undefined;

  const step = { by, subtracts: sum.operator === '-' };
  const isSum = (e: Expr | undefined): boolean => e !== undefined && through(e, /^$/) === sum;
  return {
    ...step,
    sum,
    amount: codeOf(file, by.range),
    signed: amountOf(file, step),
    isSum,
    isOld: (e: Expr | undefined) => through(stored, /^$/) === (e && through(e, /^$/)),
  };
}

const isZero = (e: Expr): boolean => (e.kind === 'integer' && e.value === 0) || stringValue(e) === '0';
