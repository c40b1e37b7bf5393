/** What the nodes must agree on or keep true, over the life of a cluster: views, the observed value, `always` invariants, and calls that hang. */
import type { Label, Look, Observation, Timeline } from '../history';
import { brief, record, recordOnNodes, type Track, type Value } from './spans';

/** One check at one moment. */
interface Reading {
  readonly title: string;
  readonly words: readonly string[];
  readonly summary: Value;
  readonly byNode: ReadonlyMap<Label, Value>;
}

const agreed: Value = { kind: 'agree' };

export function checksOf({ events }: Timeline): readonly Track[] {
  const looks = new Map<Label, Look>();
  const tracks = new Map<string, Track>();
  let expected: Observation | undefined;
  let calls = new Map<string, number>();
  for (const event of events) {
    if (event.type === 'expected') expected = event.observed;
    if (event.type === 'look') for (const [node, look] of Object.entries(event.changed)) looks.set(node, look);
    else if (event.type !== 'node' || event.state === 'up' || !looks.delete(event.node)) continue;
    const ids = [...looks.values()].flatMap(({ processes }) =>
      Object.entries(processes).flatMap(([pid, { waits }]) => (waits ? [pid + waits.id] : [])),
    );
    calls = new Map(ids.map((id) => [id, calls.get(id) ?? event.at]));
    const isHanging = (id: string) => event.at - (calls.get(id) ?? event.at) >= 1000;
    const readings = [...views(looks), ...observed(looks, expected), ...broken(looks), ...hanging(looks, isHanging)];
    const byTitle = new Map(readings.map((reading) => [reading.title, reading]));
    for (const { title, words } of readings)
      if (!tracks.has(title)) tracks.set(title, { title, words, names: 0, summary: [], byNode: new Map() });
    for (const [title, track] of tracks) {
      record(track.summary, event.at, byTitle.get(title)?.summary);
      recordOnNodes(track.byNode, event.at, byTitle.get(title)?.byNode ?? new Map());
    }
  }
  return [...tracks.values()];
}

/** Title → node → what that node has. */
function collect<Item>(
  looks: ReadonlyMap<Label, Look>,
  read: (look: Look) => readonly (readonly [string, Item])[],
): [string, Map<Label, Item>][] {
  const found = new Map<string, Map<Label, Item>>();
  for (const [node, look] of looks)
    for (const [title, item] of read(look)) found.set(title, (found.get(title) ?? new Map()).set(node, item));
  return [...found];
}

function mapped<Item>(items: ReadonlyMap<Label, Item>, toValue: (item: Item) => Value): ReadonlyMap<Label, Value> {
  return new Map([...items].map(([node, item]) => [node, toValue(item)]));
}

function views(looks: ReadonlyMap<Label, Look>): readonly Reading[] {
  const found = collect(looks, (look) =>
    look.views.map((view) => [view.kind === 'mnesia' ? 'Mnesia' : `${view.name} members`, view] as const),
  );
  return found.map(([title, seen]) => {
    const words = [title.replace(/ members$/, '')];
    if (new Set([...seen.values()].map(({ members }) => members.join('\n'))).size === 1)
      return { title, words, summary: agreed, byNode: new Map() };
    const byNode = mapped(seen, ({ members }) => {
      const list = members.join(', ') || 'none';
      return list.length <= 26
        ? { kind: 'sees', label: `sees ${list}` }
        : { kind: 'sees', label: `sees ${members.length}`, detail: brief(`sees ${list}`) };
    });
    return { title, words, summary: { kind: 'wrong', label: 'nodes disagree' }, byNode };
  });
}

function observed(looks: ReadonlyMap<Label, Look>, expected: Observation | undefined): readonly Reading[] {
  const textOf = (one: Observation) => ('text' in one ? one.text : 'error' in one ? `error: ${one.error}` : `${one.values.length} values`);
  const digestOf = (one: Observation) => ('digest' in one ? one.digest : textOf(one));
  return collect(looks, (look) => (look.observed ? [['observed', look.observed] as const] : [])).map(([title, seen]) => {
    const all = [...seen.values()];
    const digests = new Set(all.map(digestOf));
    const hasChanged = expected !== undefined && 'digest' in expected && !digests.has(expected.digest);
    const label = digests.size > 1 ? 'nodes disagree' : all.some((one) => 'error' in one) ? 'fails' : hasChanged ? 'changed' : undefined;
    if (label === undefined) return { title, words: [], summary: agreed, byNode: new Map() };
    const summary = label === 'changed' && expected ? brief(`changed: was ${textOf(expected)}`, 60) : label;
    return {
      title,
      words: [],
      summary: { kind: 'wrong', label: summary, short: label },
      byNode: mapped(seen, (one) => ({ kind: 'sees', label: brief(textOf(one), 40) })),
    };
  });
}

function broken(looks: ReadonlyMap<Label, Look>): readonly Reading[] {
  return collect(looks, (look) => look.broken.map((name) => [name, name] as const)).map(([title, seen]) => ({
    title,
    words: [title],
    summary: { kind: 'wrong', label: `false on ${[...seen.keys()].sort().join(', ')}`, short: 'false' },
    byNode: mapped(seen, () => ({ kind: 'wrong', label: 'false' })),
  }));
}

function hanging(looks: ReadonlyMap<Label, Look>, isHanging: (id: string) => boolean): readonly Reading[] {
  const found = collect(looks, ({ processes }) =>
    Object.entries(processes).flatMap(([pid, { module, waits }]) =>
      waits && isHanging(pid + waits.id) ? [[module, waits.on] as const] : [],
    ),
  );
  return found.map(([module, seen]) => ({
    title: `${module} calls`,
    words: [module],
    summary: { kind: 'wrong', label: `blocked on ${[...seen.keys()].sort().join(', ')}`, short: 'blocked' },
    byNode: mapped(seen, (callee) => ({ kind: 'wrong', label: callee ? `waits for ${callee.split('/', 1)[0]}` : 'waits' })),
  }));
}
