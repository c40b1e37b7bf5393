/** Suggests a clock skew margin for a lease that several nodes read, and that must therefore stay in wall-clock time. */

import { definitionOf, dependenciesOf } from '../../../analysis/values/data-flow';
import { constantOf, numberOf } from '../../../analysis/values/evaluation/evaluate';
import { statementOf } from '../../../analysis/values/result-branches';
import { type FileFacts, firstFound, textOf } from '../../../elixir/facts';
import { atomOrTagOf, children, type Expr } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { codeOf, replaceCode, suggestTemplate } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { placeholderValue } from '../../../lint/edits/settings';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { isClockReading, readingOf } from '../analysis/clocks';
import { isCheckedByHolder } from '../analysis/holders';
import type { TimeCheck } from '../analysis/time-checks';
import { shiftedTime, traceOf, wallReadingIn } from '../analysis/time-flow';
import { integerUnitOf, integerUnitValueOf, parenthesiseIfNeeded } from './monotonic-rewrite';

/** For each time unit: the value of one second, and the suffix for variable names. */
const secondAndSuffixByUnit: Readonly<Record<string, readonly [number, string]>> = {
  ':second': [1, 's'],
  ':millisecond': [1_000, 'ms'],
  ':microsecond': [1_000_000, 'us'],
  ':nanosecond': [1_000_000_000, 'ns'],
};

/**
 * Suggests a margin that makes the holder give up its lease early. Not offered in code that frees or takes over other holders' leases,
 * where expiring early would do harm.
 */
export function skewSuggestions(file: FileFacts, check: TimeCheck, project: ProjectFacts | undefined): readonly Suggestion[] {
  const { expr, now } = check;
  const [reading = readingOf(file, now)] = traceOf(file, now).readings;
  const statement = statementOf(file, expr);
  if (!reading || statement.kind === 'clause' || !isCheckedByHolder(file, check)) return [];
  const unit = integerUnitOf(file, reading);
  const dates =
    unit === undefined &&
    /^(?:Naive)?DateTime$/.exec((expr.kind === 'call' ? expr.module : wallReadingIn(file, reading)?.module) ?? '')?.[0];
  const [, suffix] = secondAndSuffixByUnit[dates ? ':millisecond' : (unit ?? '')] ?? [];
  if (!suffix) return [];
  const key = `${skewSetting}_${suffix}`;
  const name = freshName(file, expr, key);
  const time = textOf(file, now.range);
  const isPiped = expr.kind === 'call' && expr.piped && expr.args[0] === now;
  const isSubtracted = expr.kind === 'binary' && expr.operator === '-' && expr.right === now;
  const sum = isSubtracted ? `(${time} + ${name})` : parenthesiseIfNeeded(file, now, `${time} + ${name}`);
  const laterDate = isPiped ? `${time} |> ${dates}.add(${name}, :millisecond)` : `${dates}.add(${time}, ${name}, :millisecond)`;
  const changed = codeOf(file, statement.range, [replace(now.range, dates ? laterDate : sum)]);
  const { code, request } = placeholderValue(file, project, key, 'the maximum clock skew');
  return suggestTemplate(
    { title: 'As the holder, give up the lease early', caveat: request },
    replaceCode(file, statement.range, `${name} = ${code}\n${changed}`),
  );
}

const skewSetting = 'max_clock_skew';

/**
 * Finds a skew margin applied to the current time in the check: the `max_clock_skew` setting, or a constant of at most one second (too
 * short to be the lease duration).
 */
export function skewMarginIn(file: FileFacts, check: Expr): Expr | undefined {
  return firstFound(dependenciesOf(file, check), (e) => {
    const time = shiftedTime(file, e);
    const reading = time && isClockReading(file, time, 'wall') ? readingOf(file, time) : undefined;
    if (!reading) return undefined;
    const [amount, given] = children(e).filter((part) => part !== time);
    const setting = amount && definitionOf(file, amount, 1);
    if (setting?.kind === 'call' && atomOrTagOf(setting.args[1])?.startsWith(skewSetting)) return amount;
    const unit = e.kind === 'call' ? (constantOf(file, given) ?? ':second') : integerUnitValueOf(file, reading);
    const size = Math.abs(numberOf(file, amount?.kind === 'unary' ? amount.operand : amount) ?? 0);
    return size > 0 && size <= (secondAndSuffixByUnit[unit ?? '']?.[0] ?? 0) ? amount : undefined;
  });
}
