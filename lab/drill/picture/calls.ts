/** Builds the row that shows when the drill's calls raised or exited on a node. */
import { truncateLine } from '../../../core/text/words';
import type { DrillEvent } from '../../history/drill';
import type { CallOutcome, CallOutline } from '../../history/traffic';
import { type Change, hasEnded, maxDetailLength, recordChange, type SpanValue } from './spans';

/** Builds the row from one node's events. Unchanged reads are not recorded again, so a read's error is shown until its next outcome. */
export function failedCallChanges(events: readonly DrillEvent[], calls: readonly CallOutline[] = []): readonly Change[] {
  const changes: Change[] = [];
  let failing: readonly CallOutcome[] = [];
  for (const event of events) {
    if (event.type === 'calls') {
      const { since, at, outcomes } = event;
      const others = failing.filter(({ call, key }) => !outcomes.some((outcome) => outcome.call === call && outcome.key === key));
      const all = [...others, ...outcomes.filter(({ error }) => error !== undefined)];
      recordChange(changes, Math.max(Math.min(since, at - 1), changes.at(-1)?.at ?? 0), failedCallValue(all, calls));
      failing = all.filter(({ call }) => calls[call]?.role === 'read');
    } else if (event.type === 'node' && hasEnded(event.state)) failing = [];
    else continue;
    recordChange(changes, event.at, failedCallValue(failing, calls));
  }
  return changes;
}

function failedCallValue([first]: readonly CallOutcome[], calls: readonly CallOutline[]): SpanValue | undefined {
  if (!first) return undefined;
  const text = truncateLine(calls[first.call]?.text ?? 'a call', 60);
  return {
    kind: 'raises',
    label: `${text} fails`,
    short: 'failing',
    detail: truncateLine(`${text} fails: ${first.error}`, maxDetailLength),
  };
}
