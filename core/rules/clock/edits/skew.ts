/** A margin for clock skew: the remedy for a lease that several nodes read, and that therefore has to stay in wall-clock time. */

import { dependenciesOf } from '../../../analysis/values/data-flow';
import { constantOf, numberOf } from '../../../analysis/values/evaluation/evaluate';
import { functionWords } from '../../../analysis/values/name-words';
import { statementOf } from '../../../analysis/values/result-branches';
import { type FileFacts, firstFound, functionClauseOf, textOf } from '../../../elixir/facts';
import { children, type Expr } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { codeOf, replaceCode } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { isReading, readingOf } from '../analysis/clocks';
import type { TimeCheck } from '../analysis/time-checks';
import { shiftedTime, traceOf, wallReadingIn } from '../analysis/time-flow';
import { integerUnitOf, parenthesised } from './monotonic-rewrite';

/** One second in each unit, and the suffix of a variable in that unit. */
const margins: Readonly<Record<string, readonly [string, string]>> = {
  ':second': ['1', 's'],
  ':millisecond': ['1_000', 'ms'],
  ':microsecond': ['1_000_000', 'us'],
  ':nanosecond': ['1_000_000_000', 'ns'],
};

/** The holder gives up early, a contender waits longer. The code does not say which of them asks, so both are offered. */
export function skewSuggestions(file: FileFacts, { expr, now }: TimeCheck): readonly Suggestion[] {
  const [reading = readingOf(file, now)] = traceOf(file, now).readings;
  const statement = statementOf(file, expr);
  if (!reading || statement.kind === 'clause' || !functionClauseOf(file, expr)) return [];
  const unit = integerUnitOf(file, reading);
  const dates =
    unit === undefined &&
    /^(?:Naive)?DateTime$/.exec((expr.kind === 'call' ? expr.module : wallReadingIn(file, reading)?.module) ?? '')?.[0];
  const [margin, suffix] = margins[dates ? ':millisecond' : (unit ?? '')] ?? [];
  if (!margin) return [];
  const name = freshName(file, expr, `max_clock_skew_${suffix}`);
  const suggest = (title: string, sign: '+' | '-'): Suggestion => {
    const time = textOf(file, now.range);
    const isPiped = expr.kind === 'call' && expr.piped && expr.args[0] === now;
    const amount = `${sign === '-' ? '-' : ''}${name}, :millisecond`;
    const isSubtracted = expr.kind === 'binary' && expr.operator === '-' && expr.right === now;
    const sum = isSubtracted ? `(${time} ${sign} ${name})` : parenthesised(file, now, `${time} ${sign} ${name}`);
    const moved = !dates ? sum : isPiped ? `${time} |> ${dates}.add(${amount})` : `${dates}.add(${time}, ${amount})`;
    const changed = codeOf(file, statement.range, [replace(now.range, moved)]);
    return {
      title,
      caveat: 'Set the maximum clock skew.',
      edits: [replaceCode(file, statement.range, `${name} = ${tabStop(margin)}\n${changed}`)],
    };
  };
  const holder = suggest('As the holder, give up the lease early', '+');
  const contender = suggest('As a contender, wait longer before taking over', '-');
  const isContender = [...functionWords(file, expr)].some((word) =>
    /^(?:else|other|acquire|take|takeover|steal|claim|free|vacant|expired)$/.test(word),
  );
  return isContender ? [contender, holder] : [holder, contender];
}

/** A known amount of at most a second by which the check moves the current time: no lease is that short. */
export function marginIn(file: FileFacts, check: Expr): Expr | undefined {
  return firstFound(dependenciesOf(file, check), (e) => {
    const time = shiftedTime(file, e);
    const reading = time && isReading(file, time, 'wall') ? readingOf(file, time) : undefined;
    if (!reading) return undefined;
    const [amount, given] = children(e).filter((part) => part !== time);
    const unit = e.kind === 'call' ? (constantOf(file, given) ?? ':second') : integerUnitOf(file, reading);
    const size = Math.abs(numberOf(file, amount?.kind === 'unary' ? amount.operand : amount) ?? 0);
    return size > 0 && size <= Number(margins[unit ?? '']?.[0].replaceAll('_', '')) ? amount : undefined;
  });
}
