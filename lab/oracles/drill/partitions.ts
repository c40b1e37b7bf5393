/** The partitions of a timeline, each with the looks and writes that fell into it. */
import type { EventOf, Holder, Label, Look, ScenarioName, Timeline } from '../../history/drill';
import type { Link } from '../../history/links';
import { liveHolders, replay, upNodes } from './state';

/** A node notices silence after 0.75 to 1.25 times `net_ticktime`, so two nodes notice it at most this far apart. */
export const maxDetectionGapMs = (tickMs: number): number => tickMs / 2;

/** Whether a cut is one of the short ones of `clock`, or follows the first of `cut`. Those do not show what stays available. */
export const isBriefCut = (
  scenario: ScenarioName,
  sides: Partition['sides'],
  earlier: readonly Pick<Partition, 'scenario' | 'sides'>[],
): boolean =>
  scenario === 'clock' || (scenario === 'cut' && earlier.some((cut) => cut.scenario === 'cut' && cut.sides.join('|') !== sides.join('|')));

export interface Snapshot {
  readonly since: number;
  readonly at: number;
  readonly looks: ReadonlyMap<Label, Look>;
  /** The live holders, by `nameKey`. */
  readonly holders: ReadonlyMap<string, readonly Holder[]>;
}

/** A period with the same sides, silent links and running nodes. A kill during a cut begins another. */
export interface Partition {
  readonly scenario: ScenarioName;
  readonly sides: readonly (readonly Label[])[];
  readonly silentLinks: readonly Link[];
  readonly up: readonly Label[];
  readonly isBrief: boolean;
  readonly since: number;
  until: number;
  /** The application's `net_ticktime`. Undefined in histories from older releases. */
  readonly tickMs: number | undefined;
  /** When the first side noticed, and when the last one did. */
  firstNoticedAt: number;
  lastNoticedAt: number;
  /** The nodes that had not yet noticed the cut when others had. Empty if all noticed at once, or none did. */
  unaware: readonly Label[];
  readonly snapshots: Snapshot[];
  readonly writes: EventOf<'write'>[];
}

/**
 * Returns the partitions that began after the cluster formed, which excludes the isolated boots of `meet`. Times of events that never
 * happened are `Infinity`.
 */
export function partitionsOf(timeline: Timeline): readonly Partition[] {
  const partitions: Partition[] = [];
  let current: Partition | undefined;
  for (const [event, state] of replay(timeline)) {
    const { at } = event;
    if (event.type === 'look' && current && event.since >= current.since)
      current.snapshots.push({ since: event.since, at, looks: new Map(state.looks), holders: liveHolders(state) });
    if (event.type === 'write') partitions.find(({ since, until }) => since <= event.since && event.since < until)?.writes.push(event);
    if (event.type !== 'links' && event.type !== 'node') continue;

    const { scenario, links } = state;
    const { sides, silentLinks = [], tickMs } = links;
    const up = upNodes(state);
    if (current && JSON.stringify([current.sides, current.silentLinks, current.up]) !== JSON.stringify([sides, silentLinks, up])) {
      current.until = at;
      current = undefined;
    }
    if (links.state === 'open' || !scenario || state.judgedAt.length === 0) continue;
    if (!current) {
      const times = { since: at, until: Infinity, firstNoticedAt: Infinity, lastNoticedAt: Infinity };
      const isBrief = isBriefCut(scenario, sides, partitions);
      current = { scenario, sides, silentLinks, up, isBrief, tickMs, ...times, unaware: [], snapshots: [], writes: [] };
      partitions.push(current);
    }
    if (links.state === 'silent') continue;
    current.firstNoticedAt = Math.min(current.firstNoticedAt, at);
    if (links.unaware) current.unaware = links.unaware;
    else current.lastNoticedAt = Math.min(current.lastNoticedAt, at);
  }
  return partitions;
}
