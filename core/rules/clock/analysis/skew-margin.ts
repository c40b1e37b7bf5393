import { definitionOf, dependenciesOf } from '../../../analysis/values/data-flow';
import { constantOf, numberOf } from '../../../analysis/values/evaluation/evaluate';
import { type FileFacts, firstFound } from '../../../elixir/facts';
import { atomOrTagOf, children, type Expr } from '../../../elixir/ir';
import { isClockReading, readingOf } from './clocks';
import { singleValueOf, unitOfReading } from './reading-units';
import { shiftedTime } from './time-flow';

const oneSecondIn: Readonly<Record<string, number>> = { ':second': 1, ':millisecond': 1e3, ':microsecond': 1e6, ':nanosecond': 1e9 };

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
    if (setting?.kind === 'call' && atomOrTagOf(setting.args[1])?.startsWith('max_clock_skew')) return amount;
    const unit =
      e.kind === 'call' ? (constantOf(file, given) ?? ':second') : unitOfReading(file, reading, (own) => singleValueOf(file, own));
    const size = Math.abs(numberOf(file, amount?.kind === 'unary' ? amount.operand : amount) ?? 0);
    return size > 0 && size <= (oneSecondIn[unit ?? ''] ?? 0) ? amount : undefined;
  });
}
