/** Fixed drill histories and results, for the tests of the drill picture. */

import type { DrillFailure, DrillResult } from '../../lab/drill/result';
import type { DrillEvent, DrillHistory, Holder, Label, Look, NodeState, ScenarioName } from '../../lab/history/drill';

export interface Story {
  readonly history: DrillHistory;
  readonly result: DrillResult;
}

export const place = (line: number, path = 'lib/shop/election.ex') => ({ path, line });

export const node = (at: number, label: Label, state: NodeState): DrillEvent => ({ at, type: 'node', node: label, state });

export const scenario = (at: number, name: ScenarioName): DrillEvent => ({ at, type: 'scenario', scenario: name });

export function links(at: number, state: 'silent' | 'closed' | 'open', ...sides: string[]): DrillEvent {
  return { at, type: 'links', state, sides: sides.map((side) => [...side]) };
}

/** Builds a look event. `storyOf` fills in `answered` later. */
export function look(at: number, looks: Readonly<Record<Label, Partial<Look>>>): DrillEvent {
  const empty = { peers: [...'abcdefghi'], names: [], views: [], processes: {}, broken: [], unread: [] };
  const changed = Object.fromEntries(Object.entries(looks).map(([label, own]) => [label, { ...empty, ...own }]));
  return { at, type: 'look', since: at - 5, answered: [], changed };
}

export const leaderLook = (label: Label): Partial<Look> => ({ names: [{ registry: 'role', name: 'leader', pid: label }] });

/** The look of a node whose own processes hold these names. */
export function lookWithNames(label: Label, module: string, names: readonly string[]): Pick<Look, 'names' | 'processes'> {
  const holders = names.map((name): Holder => ({ registry: 'global', name, pid: `${label}/${name}` }));
  return { names: holders, processes: Object.fromEntries(holders.map(({ pid }) => [pid, { module }])) };
}

export function boot(labels: string): readonly DrillEvent[] {
  return [...labels].flatMap((label, index) => [node(index * 300, label, 'booting'), node(index * 300 + 600, label, 'up')]);
}

/** Sorts the events, and lets every node that is up answer each look. */
function timelineOf(events: readonly DrillEvent[]): readonly DrillEvent[] {
  const up = new Set<Label>();
  const seen = new Set<Label>();
  return [...events]
    .sort((a, b) => a.at - b.at)
    .map((event) => {
      if (event.type === 'node') up[event.state === 'up' ? 'add' : 'delete'](event.node);
      if (event.type !== 'look') return event;
      const fresh = Object.fromEntries([...up].filter((label) => !seen.has(label)).map((label) => [label, {}]));
      for (const label of up) seen.add(label);
      return { ...event, answered: [...up], changed: { ...(look(0, fresh) as typeof event).changed, ...event.changed } };
    });
}

const outline = {
  invariants: [
    { kind: 'at-most-one', name: 'leader' },
    { kind: 'always', name: 'stock is never negative' },
  ],
  expressions: { write: { text: 'Shop.add(i)' }, observe: { text: 'Shop.all()' } },
} as const;

/** Builds a history and a result from events and partial failures. Scenarios without a failure count as passed. */
export function storyOf(events: readonly DrillEvent[], partial: readonly Partial<DrillFailure>[] = [], name = 'drill'): Story {
  const sorted = timelineOf(events);
  const scenarios = sorted.flatMap((event) => (event.type === 'scenario' ? [event.scenario] : []));
  const nodes = new Set(sorted.flatMap((event) => (event.type === 'node' ? [event.node] : []))).size;
  const drill = {
    id: name,
    name,
    place: place(3, 'test/netsplit/shop.drill.exs'),
    nodes,
    split: [],
    scenarios,
    repeat: 1,
    ...outline,
  };
  const failures = partial.map(
    (failure): DrillFailure => ({
      ...{ rule: 'drill-invariant', severity: 'error', message: 'It failed.', place: place(31), scenario: scenarios.at(-1)!, cluster: 0 },
      ...{ at: sorted.at(-1)!.at, nodes: [], steps: [], details: [], runs: { failed: 1, of: 1 }, repetitions: [1] },
      ...failure,
    }),
  );
  return {
    history: {
      drill,
      settle: { ms: 30_000, because: '--settle' },
      landmarks: { application: place(8, 'lib/shop/application.ex') },
      control: { repetition: 1, events: [] },
      clusters: [{ repetition: 1, events: sorted }],
      notes: [],
    },
    result: {
      drill,
      status: failures.length > 0 ? 'failed' : 'passed',
      scenarios: scenarios.map((each) => {
        const failed = Number(failures.some((failure) => failure.scenario === each));
        return { scenario: each, status: failed ? 'failed' : 'passed', runs: { failed, of: 1 }, notes: [], durationMs: 9000 };
      }),
      failures,
      watched: { names: [], views: [] },
      coverage: ['Watched: cluster-wide names and crashes.', 'Not watched: state. Add `--observe` to compare it.'],
    },
  };
}

/** A drill whose clock and freeze scenarios pass. Then the leader is cut off, and the other side elects a second one. */
export function twoLeaders(): Story {
  const events: DrillEvent[] = [
    scenario(0, 'clock'),
    ...boot('abcde'),
    look(2000, { a: leaderLook('a') }),
    { at: 3000, type: 'clock', node: 'a', offsetMs: 3_600_000 },
    { at: 6000, type: 'clock', node: 'a', offsetMs: 0 },
    scenario(7000, 'freeze'),
    node(7500, 'b', 'frozen'),
    node(10_000, 'b', 'up'),
    scenario(11_000, 'cut'),
    links(12_000, 'silent', 'ad', 'bce'),
    links(19_000, 'closed', 'ad', 'bce'),
    look(19_200, { b: leaderLook('b') }),
    look(20_400, {}),
    links(23_000, 'open'),
    look(23_600, { b: {} }),
    { at: 25_000, type: 'judged', since: 23_000, settled: true },
  ];
  const steps = [
    { at: 2000, text: 'a becomes leader', node: 'a' },
    { at: 12_000, text: 'a and d are cut off from b, c and e' },
    { at: 19_000, text: 'The links close' },
    { at: 19_200, text: 'b becomes leader, and a still is', node: 'b', place: place(44) },
  ];
  const message = 'Split brain: `leader` is true on a and b at once during a cut.';
  return storyOf(events, [{ message, at: 19_200, steps, details: ['leader: a, b'] }], 'one leader in a 3 | 2 split');
}

/**
 * A drill with nine nodes, 450 games and 10,000 writes. Node `a` loses the writes it made during the cut, and its games when it is killed.
 */
export function lostGames(): Story {
  const labels = [...'abcdefghi'];
  const games = (label: Label) => Array.from({ length: 50 }, (_, index) => `{:game, "${label}${index}"}`);
  const names = labels.flatMap((label) => lookWithNames(label, 'Shop.Game', games(label)).names);
  const seenFrom = (label: Label) => ({ ...lookWithNames(label, 'Shop.Game', games(label)), names });
  const writes = Array.from({ length: 10_000 }, (_, value) => {
    const [since, label] = [4000 + Math.round(value * 1.6), labels[value % 9]!];
    const isCut = since >= 6000 && since < 15_000;
    const outcome = isCut && label === 'b' ? 'indeterminate' : 'acknowledged';
    return { at: since + 1, type: 'write', since, node: label, value, outcome, isLost: isCut && label === 'a' } as const;
  }).filter((write) => write.node !== 'a' || write.since < 17_000);
  const values = [...writes.filter(({ isLost }) => !isLost).map(({ value }) => value), 9002];
  const events: DrillEvent[] = [
    scenario(0, 'kill-in-cut'),
    ...boot(labels.join('')),
    look(3500, Object.fromEntries(labels.map((label) => [label, seenFrom(label)]))),
    { at: 3600, type: 'judged', since: 3000, settled: true },
    ...writes.map(({ isLost: _, ...write }) => write),
    look(4500, {}),
    links(6000, 'silent', 'abcd', 'efghi'),
    links(13_000, 'closed', 'abcd', 'efghi'),
    links(15_000, 'open'),
    { at: 15_200, type: 'report', node: 'e', report: { kind: 'crash', module: 'Shop.Lobby', reason: 'timeout' } },
    node(17_000, 'a', 'killed'),
    look(20_500, Object.fromEntries(labels.slice(1).map((label) => [label, { ...seenFrom(label), observed: { values } }]))),
    { at: 50_000, type: 'judged', since: 20_100, settled: false },
  ];
  const steps = [
    { at: 6000, text: 'The network is cut' },
    { at: 15_000, text: 'It heals' },
    { at: 17_000, text: 'a is killed', node: 'a' },
    { at: 50_000, text: '50 names still have no holder' },
  ];
  return storyOf(
    events,
    [{ message: '50 names of Shop.Game have no holder after a kill.', steps }, { message: 'Acknowledged writes are lost.' }],
    'games',
  );
}

/** Mnesia stays split after the heal, the nodes read different stock, and two servers wait for each other. */
export function mnesiaStaysSplit(): Story {
  const sees = (members: string, stock: string, more: Partial<Look> = {}): Partial<Look> => ({
    views: [{ kind: 'mnesia', name: 'running_db_nodes', members: [...members] }],
    ...(stock && { observed: { text: stock, digest: stock } }),
    ...more,
  });
  const waits = (from: Label, on: Label) => ({ processes: { [`${from}/1`]: { module: 'Shop.Sync', waits: { id: '1', on: `${on}/1` } } } });
  const events: DrillEvent[] = [
    scenario(0, 'cut'),
    ...boot('abc'),
    look(1500, { a: sees('abc', ''), b: sees('abc', ''), c: sees('abc', '') }),
    { at: 1600, type: 'judged', since: 1200, settled: true },
    links(2000, 'silent', 'a', 'bc'),
    links(9000, 'closed', 'a', 'bc'),
    look(9100, { a: sees('a', ''), b: sees('bc', ''), c: sees('bc', '') }),
    links(11_000, 'open'),
    look(11_200, {
      a: sees('a', '-1', { broken: ['stock is never negative'], ...waits('a', 'b') }),
      b: sees('bc', '3', waits('b', 'a')),
      c: sees('bc', '3'),
    }),
    look(12_400, {}),
    { at: 19_000, type: 'judged', since: 11_000, settled: false },
  ];
  return storyOf(events, [{ message: 'Mnesia stays split after a cut.', details: ['a runs with a', 'b and c run with b, c'] }], 'stock');
}
