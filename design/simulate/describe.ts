/** Formats simulation events as text. */

import { formatSeconds } from '../../core/text/words';
import type { Fault, NodeView, Operation, Request } from './types';

/** The response that a client received. */
export type Answer = Pick<Operation, 'outcome' | 'reason' | 'value' | 'uncertain'>;

/** Formats a request: `Bob buys the last socks (n5)`. */
export function describeRequest({ text, node }: Request): string {
  return text.startsWith(`${node} `) ? text : `${text} (${node})`;
}

/** Formats a response: `yes`, `no, Bob has it` or `no answer`. */
export function describeAnswer({ outcome, reason, value }: Answer): string {
  if (outcome === 'failed') return reason ?? 'no answer';
  return [outcome, value ?? reason].filter((part) => part !== undefined).join(', ');
}

export function describeFault(fault: Fault): string {
  switch (fault.do) {
    case 'cut':
      return fault.oneWay
        ? `one-way cut: packets from ${fault.link[0]} to ${fault.link[1]} are dropped`
        : `the link between ${fault.link.join(' and ')} is cut`;
    case 'split':
      return `the network splits: ${fault.groups.map((group) => group.join(' ')).join(' | ')}`;
    case 'heal':
      return fault.link ? `the link between ${fault.link.join(' and ')} heals` : 'the network heals';
    case 'crash':
      return `${fault.node} crashes`;
    case 'restart':
      return `${fault.node} restarts`;
    case 'freeze':
      return `${fault.node} freezes`;
    case 'thaw':
      return `${fault.node} resumes`;
    case 'drift':
      return `the clock of ${fault.node} runs ${describeRate(fault.rate)}`;
    case 'clock':
      return `the clock of ${fault.node} jumps by ${fault.jump / 1000} s`;
  }
}

/** Formats a clock rate: `50% fast`. */
function describeRate(rate: number): string {
  return rate === 1 ? 'at the normal rate' : `${Number((100 * Math.abs(rate - 1)).toPrecision(6))}% ${rate > 1 ? 'fast' : 'slow'}`;
}

/** Formats a clock offset: `2.6 s ahead`. */
export function describeOffset(offset: number): string {
  const size = Math.abs(offset);
  return `${size < 100 ? `${size} ms` : formatSeconds(size)} ${offset > 0 ? 'ahead' : 'behind'}`;
}

/** The rate of a drifting clock, else the offset of a wrong one; empty for a clock that is right. */
export function describeClock({ clock }: NodeView): string {
  return clock ? `clock ${clock.rate === 1 ? describeOffset(clock.offset) : describeRate(clock.rate)}` : '';
}

const conjunction = new Intl.ListFormat('en');

/** Joins items as `n1, n2, and n3`. */
export function listOf(items: Iterable<string>): string {
  return conjunction.format(items);
}
