/** Names the calls of a script that took long. `on` has no timeout by default, so a call that blocks for a minute still passes. */
import { countWithNoun, formatSeconds, truncateLine } from '../../../core/text/words';
import type { DrillHistory, EventOf } from '../../history/drill';
import { slowCallMs } from '../../history/script';

const maxSlowCalls = 5;

const durationOf = ({ at, since }: EventOf<'script-call'>): number => at - since;

/** Returns a note for each slow `on` of the script, with its longest call in any run. The slowest comes first. */
export function slowCallNotes({ clusters }: DrillHistory): readonly string[] {
  const slow = clusters
    .flatMap(({ events }) => events.filter((event) => event.type === 'script-call'))
    .filter((call) => durationOf(call) >= slowCallMs)
    .sort((x, y) => durationOf(y) - durationOf(x));
  const longest = slow.filter((call) => call === slow.find(({ place, text }) => place.line === call.place.line && text === call.text));
  const notes = longest
    .slice(0, maxSlowCalls)
    .map(
      (call) =>
        `\`${truncateLine(call.text, 80)}\` took ${formatSeconds(durationOf(call))} on node ${call.node}, at line ${call.place.line}.`,
    );
  const omitted = longest.length - notes.length;
  return omitted > 0 ? [...notes, `${countWithNoun(omitted, 'other call')} took at least ${formatSeconds(slowCallMs)}.`] : notes;
}
