/** Builds the row that shows the results of a script's calls on one node. */
import { formatSeconds, truncateLine } from '../../../core/text/words';
import type { DrillEvent } from '../../history/drill';
import { outcomeText } from '../../oracles/drill/script';
import { type Change, hasEnded, maxDetailLength } from './spans';

/** Shows each call's result until the next one or the node's exit, since most calls are too short to draw. */
export function scriptResultChanges(events: readonly DrillEvent[]): readonly Change[] {
  return events.flatMap((event): readonly Change[] => {
    if (event.type === 'node' && hasEnded(event.state)) return [{ at: event.at, value: undefined }];
    if (event.type !== 'script-call') return [];
    const detail = truncateLine(`at ${formatSeconds(event.at)}, ${event.text} ${outcomeText(event)}`, maxDetailLength);
    const kind = event.outcome === 'returned' ? 'sees' : 'raises';
    return [{ at: event.at, value: { kind, label: truncateLine(detail, 80), short: truncateLine(event.answer, 24), detail } }];
  });
}
