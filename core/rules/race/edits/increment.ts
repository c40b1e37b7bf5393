/** Replaces a read, a sum and a write with the store's own increment. */

import type { LostUpdate } from '../../../analysis/stores/lost-updates';
import { bindingsUsedOutside } from '../../../analysis/values/bindings';
import { dependenciesOf, dependsOn, inputsOf } from '../../../analysis/values/data-flow';
import { isResultUsed } from '../../../analysis/values/result-branches';
import type { FileFacts } from '../../../elixir/facts';
import { type Expr, soleStatementOf, statementsOf, stringValue } from '../../../elixir/ir';
import { codeOf, commentLinesIn, losesComment, replaceCode, spanOf } from '../../../lint/edits/code';
import type { EditClass, Suggestion } from '../../../lint/rule';
import { type Label, labelOf } from '../../../text/labels';
import { signedAmountCode } from './update-counter';
import type { LostUpdateContext } from './update-function';

export interface Increment {
  readonly subtracts: boolean;
  /** Code for the amount, and for the amount with its sign. */
  readonly amount: string;
  readonly signed: string;
  /** The variable from which later code reads the new value, if any. */
  readonly sum: string | undefined;
  /** Whether the write's return value is used. */
  readonly isResultUsed: boolean;
}

/**
 * Builds the `code` that replaces the statements. The optional `command` is a call returning `{:ok, sum}`, needed to replace steps of a
 * `with`.
 */
type IncrementBuilder = (increment: Increment) => (Label & { code: string; command?: string | undefined; class?: EditClass }) | undefined;

/**
 * Suggests the increment that `build` generates. Undefined unless the statements from the read to the write only add to or subtract from
 * the stored number.
 */
export function incrementSuggestion({ file, update, section }: LostUpdateContext, build: IncrementBuilder): Suggestion | undefined {
  const [{ read, write }, [head, more]] = [update, section.statements];
  const chain = head?.kind === 'with' && !more ? head : undefined;
  const all = chain ? [...chain.steps, ...statementsOf(chain.body)] : section.statements;
  const indexOf = (call: Expr): number => all.findIndex((e) => e === call || (e.kind === 'arrow' && e.value === call));
  const steps = chain ? all.slice(indexOf(read.call), indexOf(write.call) + 1) : all;
  const [addition, last, range] = [additionOf(file, update), steps.at(-1), spanOf(steps)];
  if (!addition || !last || (chain && (steps[0]?.kind !== 'arrow' || losesComment(file, range)))) return undefined;
  const inputs = dependenciesOf(file, write.value);
  const isStep = (e: Expr): boolean =>
    e.kind === 'match' && (inputs.has(e.value) || (!chain && e.value.kind === 'case')) && dependsOn(file, e.value, read.call);
  const isEnd = last === write.call && last === all.at(-1);
  const isAsserted = last.kind === 'arrow' || (last.kind === 'match' && last.value === write.call && last.pattern.kind !== 'variable');
  const usedLater = bindingsUsedOutside(file, steps, range);
  const isOnlySumUsed = usedLater.every(({ at }) => steps.some((e) => e.kind === 'match' && e.pattern === at && e.value === addition.sum));
  if (!(isEnd || isAsserted) || !steps.slice(chain ? 1 : 0, -1).every(isStep) || !isOnlySumUsed) return undefined;

  const sum = usedLater[0]?.name;
  const built = build({ ...addition, sum, isResultUsed: chain ? isEnd : isResultUsed(file, last) });
  if (!built || (chain && !built.command)) return undefined;
  const code = chain ? `{:ok, ${sum ?? '_count'}} <- ${built.command}` : commentLinesIn(file, range) + built.code;
  const edits =
    chain && isEnd
      ? [replaceCode(file, { ...range, end: spanOf(chain.steps).end }, code), replaceCode(file, chain.body.range, '{:ok, "OK"}')]
      : [replaceCode(file, range, code)];
  return { ...labelOf(built), class: built.class ?? 'fix', edits };
}

/** Parses the written value as the stored number plus or minus an amount. */
export function additionOf(file: FileFacts, { read, write }: LostUpdate) {
  const through = (e: Expr, conversions: RegExp): Expr => {
    const [inner, other] = e.kind === 'variable' || (e.kind === 'call' && conversions.test(e.name)) ? inputsOf(file, e) : [];
    return inner && !other ? through(inner, conversions) : e;
  };
  const isStored = (given: Expr | undefined): boolean => {
    const e = given && through(given, /^to_integer$/);
    if (e?.kind === 'binary') return e.operator === '||' && isZero(e.right) && isStored(e.left);
    if (e?.kind !== 'case' || e.clauses.length !== 2) return e === read.call;
    return [isZero, isStored].every((is) => e.clauses.some(({ body }) => is(body)));
  };
  const sum = through(interpolatedIn(write.value) ?? write.value, /^to_string$/);
  if (sum.kind !== 'binary' || !/^[-+]$/.test(sum.operator)) return undefined;
  const [stored, by] = sum.operator === '+' && dependsOn(file, sum.right, read.call) ? [sum.right, sum.left] : [sum.left, sum.right];
  if (!isStored(stored) || dependsOn(file, by, read.call) || by.kind === 'float') return undefined;

  const step = { by, subtracts: sum.operator === '-' };
  const isSame = (a: Expr) => (b: Expr | undefined) => b !== undefined && through(a, /^$/) === through(b, /^$/);
  return { ...step, sum, amount: codeOf(file, by.range), signed: signedAmountCode(file, step), isSum: isSame(sum), isOld: isSame(stored) };
}

/** Returns `n` if `e` is the string `"#{n}"`. */
function interpolatedIn(e: Expr): Expr | undefined {
  const [only, more] = e.kind === 'string' ? e.parts.filter((part) => part !== '') : [];
  return typeof only === 'object' && !more ? soleStatementOf(only) : undefined;
}

const isZero = (e: Expr): boolean => (e.kind === 'integer' && e.value === 0) || stringValue(e) === '0';
