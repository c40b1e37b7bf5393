/**
 * Builds the tracks for cluster-wide checks: membership views, the observed value, `always` invariants, hanging calls, and reads that
 * should be true on only one node.
 */

import { isOneOf } from '../../../core/text/one-of';
import { countWithNoun, truncateLine } from '../../../core/text/words';
import { consoleLabel, type DrillHistory, type Label, type Look, type Observation, type Timeline } from '../../history/drill';
import { type Baseline, viewKey } from '../../oracles/drill/baseline';
import { mustSurvive } from '../../oracles/drill/observed';
import { nodeOf } from '../../oracles/drill/state';
import { viewText } from '../../oracles/drill/views';
import { exclusiveReadTracksOf } from './reads';
import { recordChange, recordOnNodes, type SpanValue, type Track } from './spans';

/** One check at one moment. */
interface CheckReading extends Pick<Track, 'title' | 'isAbout'> {
  readonly summary: SpanValue;
  readonly byNode: ReadonlyMap<Label, SpanValue>;
}

const maxValueLength = 60;
const agreementValue: SpanValue = { kind: 'agree' };
const disagreementValue: SpanValue = { kind: 'wrong', label: 'nodes disagree', short: 'disagree' };

export function checkTracksOf(timeline: Timeline, history: DrillHistory, baseline: Baseline): readonly Track[] {
  const looks = new Map<Label, Look>();
  const tracks = new Map<string, Track>();
  let expected: Observation | undefined;
  let calls = new Map<string, number>();
  for (const event of timeline.events) {
    if (event.type === 'expected' && mustSurvive({ history, baseline }, event.observed)) expected = event.observed;
    if (event.type === 'look') {
      for (const [node, look] of Object.entries(event.changed)) if (node !== consoleLabel) looks.set(node, look);
    } else if (event.type !== 'node' || event.state === 'up' || !looks.delete(event.node)) continue;
    const ids = [...looks.values()].flatMap(({ processes }) =>
      Object.entries(processes).flatMap(([pid, { waits }]) => (waits ? [pid + waits.id] : [])),
    );
    calls = new Map(ids.map((id) => [id, calls.get(id) ?? event.at]));
    const isHanging = (id: string) => event.at - (calls.get(id) ?? event.at) >= 1000;
    const readings = [
      ...viewReadings(looks, baseline),
      ...observationReadings(looks, expected, baseline),
      ...brokenInvariantReadings(looks),
      ...hangingCallReadings(looks, isHanging),
    ];
    const byTitle = new Map(readings.map((reading) => [reading.title, reading]));
    for (const { title, isAbout } of readings)
      if (!tracks.has(title)) tracks.set(title, { title, isAbout, names: 0, summary: [], byNode: new Map() });
    for (const [title, track] of tracks) {
      recordChange(track.summary, event.at, byTitle.get(title)?.summary);
      recordOnNodes(track.byNode, event.at, byTitle.get(title)?.byNode ?? new Map());
    }
  }
  return [...tracks.values(), ...exclusiveReadTracksOf(timeline, history)];
}

/** Groups the items that `read` extracts from each look by title, then by node. */
function groupByTitleAndNode<Item>(
  looks: ReadonlyMap<Label, Look>,
  read: (look: Look) => readonly (readonly [string, Item])[],
): [string, Map<Label, Item>][] {
  const found = new Map<string, Map<Label, Item>>();
  for (const [node, look] of looks)
    for (const [title, item] of read(look)) found.set(title, (found.get(title) ?? new Map()).set(node, item));
  return [...found];
}

function mapValues<Item>(items: ReadonlyMap<Label, Item>, toValue: (item: Item) => SpanValue): ReadonlyMap<Label, SpanValue> {
  return new Map([...items].map(([node, item]) => [node, toValue(item)]));
}

/** Compares membership views across nodes. Except for `:pg` and trackers, a view that never spanned nodes is local and is skipped. */
function viewReadings(looks: ReadonlyMap<Label, Look>, { sharedViews }: Baseline): readonly CheckReading[] {
  const found = groupByTitleAndNode(looks, (look) =>
    look.views
      .filter((view) => view.kind === 'pg' || view.kind === 'tracker' || sharedViews.has(viewKey(view)))
      .map((view) => [viewText(view), view] as const),
  );
  return found.flatMap(([subject, seen]): readonly CheckReading[] => {
    const [view] = seen.values();
    if (!view) return [];
    const about: Pick<Track, 'title' | 'isAbout'> = {
      title: view.kind === 'mnesia' ? 'Mnesia' : `${view.name} ${view.kind === 'tracker' ? 'presences' : 'members'}`,
      isAbout: (problem) => problem.subject === subject,
    };
    // Nodes omit empty groups and a stopped Mnesia, so treat a missing view of these kinds as empty.
    const nodes = view.kind === 'pg' || view.kind === 'mnesia' ? looks.keys() : seen.keys();
    const members = new Map([...nodes].map((node) => [node, seen.get(node)?.members ?? []]));
    if (new Set([...members.values()].map((each) => each.join('\n'))).size === 1)
      return [{ ...about, summary: agreementValue, byNode: new Map() }];
    const byNode = mapValues(members, (each) => ({
      kind: 'sees',
      label: truncateLine(`sees ${each.join(', ') || 'none'}`, 80),
      short: `sees ${each.length}`,
    }));
    return [{ ...about, summary: disagreementValue, byNode }];
  });
}

function observationReadings(
  looks: ReadonlyMap<Label, Look>,
  expected: Observation | undefined,
  baseline: Baseline,
): readonly CheckReading[] {
  const textOf = (one: Observation) => ('text' in one ? one.text : 'error' in one ? one.error : countWithNoun(one.values.length, 'value'));
  const digestOf = (one: Observation) => ('digest' in one ? one.digest : 'values' in one ? [...one.values].sort().join() : one.error);
  const summaryOf = (all: readonly Observation[]): SpanValue => {
    if (all.some((one) => 'error' in one)) return { kind: 'wrong', label: 'cannot be read' };
    if (expected && all.some((one) => digestOf(one) !== digestOf(expected) && !('digest' in one && one.differsOnlyInNodes)))
      return { kind: 'wrong', label: truncateLine(`changed from ${textOf(expected)}`, 60), short: 'changed' };
    return new Set(all.map(digestOf)).size > 1 && !baseline.observationDrifts ? disagreementValue : agreementValue;
  };
  return groupByTitleAndNode(looks, (look) => (look.observed ? [['observed', look.observed] as const] : [])).map(([title, seen]) => {
    const summary = summaryOf([...seen.values()]);
    const byNode = mapValues(seen, (one) => {
      const text = (textOf(one).length > maxValueLength && differenceOf(one)) || textOf(one);
      return { kind: 'sees', label: truncateLine(text, maxValueLength), short: truncateLine(text, 16) };
    });
    return {
      title,
      isAbout: ({ kind }) => isOneOf(kind, 'state-lost', 'state-differs', 'state-unreadable'),
      summary,
      byNode: summary === agreementValue ? new Map() : byNode,
    };
  });
}

/** Describes only the differing elements, since long values usually look identical once truncated. */
function differenceOf(one: Observation): string | undefined {
  if (!('digest' in one)) return undefined;
  const [verb, elements] =
    (
      [
        ['lost', one.lost],
        ['gained', one.added],
        ['also has', one.unshared],
      ] as const
    ).find(([, each]) => each?.count) ?? [];
  return elements ? `${verb} ${elements.count}: ${elements.some.join(', ')}` : undefined;
}

function brokenInvariantReadings(looks: ReadonlyMap<Label, Look>): readonly CheckReading[] {
  return groupByTitleAndNode(looks, (look) => look.broken.map((name) => [name, name] as const)).map(([title, seen]) => ({
    title,
    isAbout: ({ kind, subject }) => kind === 'always-false' && subject === `"${title}"`,
    summary: { kind: 'wrong', label: `false on ${[...seen.keys()].sort().join(', ')}`, short: 'false' },
    byNode: mapValues(seen, () => ({ kind: 'wrong', label: 'false' })),
  }));
}

function hangingCallReadings(looks: ReadonlyMap<Label, Look>, isHanging: (id: string) => boolean): readonly CheckReading[] {
  const found = groupByTitleAndNode(looks, ({ processes }) =>
    Object.entries(processes).flatMap(([pid, { module, waits }]) =>
      waits && isHanging(pid + waits.id) ? [[module, waits.on] as const] : [],
    ),
  );
  return found.map(([module, seen]) => ({
    title: `${module} calls`,
    isAbout: ({ kind, subject }) => (kind === 'deadlock' || kind === 'stuck') && subject === module,
    summary: { kind: 'wrong', label: `blocked on ${[...seen.keys()].sort().join(', ')}`, short: 'blocked' },
    byNode: mapValues(seen, (callee) => ({ kind: 'wrong', label: callee ? `waits for node ${nodeOf(callee)}` : 'waits', short: 'waits' })),
  }));
}
