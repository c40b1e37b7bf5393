/** The steps of a drill and the calls of its script, as the rows of a failure's timeline. */
import { truncateLine } from '../../../core/text/words';
import type { DrillEvent, EventOf } from '../../history/drill';
import { outcomeText } from '../../oracles/drill/script';
import { nodesText } from '../../oracles/drill/text';
import type { DrillStep } from '../result';

type Call = EventOf<'script-call'>;
type RepeatedCalls = [Call, ...Call[]];

const maxCallRows = 100;

const isRepeat = (one: Call, other: Call): boolean =>
  one.text === other.text && one.place.line === other.place.line && outcomeText(one) === outcomeText(other);

/**
 * Returns the timeline rows. Three or more consecutive identical calls with the same result share a row, so that a loop does not crowd out
 * the faults.
 */
export function timelineRowsOf(events: readonly DrillEvent[]): readonly DrillStep[] {
  const entries: (DrillStep | RepeatedCalls)[] = [];
  for (const event of events) {
    if (event.type === 'step') entries.push({ at: event.at, text: event.text });
    if (event.type !== 'script-call') continue;
    const last = entries.at(-1);
    if (Array.isArray(last) && isRepeat(last[0], event)) last.push(event);
    else entries.push([event]);
  }
  const omitted = new Set<unknown>(entries.filter(Array.isArray).slice(0, -maxCallRows));
  return entries.filter((entry) => !omitted.has(entry)).flatMap((entry) => (Array.isArray(entry) ? callRows(entry) : entry));
}

function callRows(calls: RepeatedCalls): readonly DrillStep[] {
  const [first] = calls;
  const text = `${truncateLine(first.text, 80)} ${outcomeText(first)}`;
  const place = first.origin ?? first.place;
  if (calls.length <= 2) return calls.map(({ at, node }) => ({ at, node, text, place }));
  const nodes = [...new Set(calls.map(({ node }) => node))].sort();
  const count = calls.length > nodes.length ? ` (${calls.length} calls)` : '';
  return [{ at: first.at, text: `${text} on ${nodesText(nodes)}${count}`, place }];
}
