/** The oracles of a drill: no alarm on the histories of a correct application, and exactly one for each planted fault. */
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { labRules } from '../../../../../core/lint/lab-rules';
import { judge } from '../../../../../lab/drill/judge/judge';
import type { DrillEvent, DrillHistory, Holder, Look, Process } from '../../../../../lab/history/drill';
import { isDamaged, problemsNow } from '../../../../../lab/oracles/drill/index';
import { replay, stateOf } from '../../../../../lab/oracles/drill/state';
import { failureCases } from '../../../../support/drill-headlines';
import {
  type Cluster,
  historyOf,
  listsEveryNode,
  type ModelConfig,
  modelConfigs,
  type PlantedBug,
  placeOf,
  processOf,
} from '../../../../support/drill-model';

const baseDesign: ModelConfig = { nodes: 3, scenarios: ['kill'], registry: 'global', delay: 1, data: 'none', dice: [5] };

/** Returns a running node that hosts no singleton, or else the last running node. */
const bystanderNode = ({ up, owners }: Cluster) =>
  [...up].reverse().find((node) => !owners.includes(node) && node !== up[0]) ?? up.at(-1) ?? '';
const onBystander = (change: (look: Look, label: string, cluster: Cluster) => Partial<Look>): PlantedBug => ({
  distort: (look, label, cluster) => (label === bystanderNode(cluster) ? { ...look, ...change(look, label, cluster) } : look),
});
const without = (look: Look, ...modules: string[]): Look => ({
  ...look,
  names: look.names.filter(({ pid }) => !modules.some((module) => pid.endsWith(module))),
  processes: Object.fromEntries(Object.entries(look.processes).filter(([, { module }]) => !modules.includes(module))),
});
const running = (look: Look, pid: string, process: Process) => ({ processes: { ...look.processes, [pid]: process } });
const values = (look: Look, change: (stored: readonly number[]) => readonly number[]): Look =>
  look.observed && 'values' in look.observed ? { ...look, observed: { values: change(look.observed.values) } } : look;
const crash = (cluster: Cluster, node: string) =>
  cluster.report(node, { kind: 'crash', module: 'Peers', reason: '{:erpc, :timeout}', place: placeOf('Peers') });
const leader = (label: string): Holder => ({ registry: 'role', name: 'leader', pid: label });
const billingLost: PlantedBug = { distort: (look) => without(look, 'Billing') };

/** Each row: title, expected rule, expected module, the fault to inject, and any design settings that the fault needs. */
const faults: readonly (readonly [string, string, string, PlantedBug, Partial<ModelConfig>?])[] = [
  ['a name without a holder', 'process-lost', 'Billing', billingLost],
  ['a lost name and the singleton below it', 'process-lost', 'Billing', { distort: (look) => without(look, 'Billing', 'Clock') }],
  ['a singleton that runs nowhere', 'process-lost', 'Clock', { distort: (look) => without(look, 'Clock') }],
  ['a lost process of the setup', 'process-lost', 'Game', { distort: (look) => without(look, 'Game') }, { registry: 'horde' }],
  [
    'no new leader',
    'process-lost',
    'Election',
    { distort: (look) => ({ ...look, names: look.names.filter(({ registry }) => registry !== 'role') }) },
  ],
  [
    'a singleton that runs twice',
    'process-duplicated',
    'Clock',
    onBystander((look, label) => running(look, `${label}/x`, processOf('Clock'))),
  ],
  [
    'a name with two holders',
    'process-duplicated',
    'Billing',
    onBystander((look, label) => ({
      names: look.names.map((holder) => (holder.name === 'Billing' ? { ...holder, pid: `${label}/x` } : holder)),
      ...running(look, `${label}/x`, processOf('Billing')),
    })),
  ],
  [
    'a twin without its name',
    'process-duplicated',
    'Billing',
    {
      distort: (look, label, cluster) =>
        label === 'a' ? { ...look, ...running(look, cluster.pid('a', 'Billing'), processOf('Billing')) } : look,
    },
    { scenarios: ['cut'] },
  ],
  ['a name that one node does not know', 'views-differ', 'Billing', onBystander((look) => ({ names: without(look, 'Billing').names }))],
  [
    'a group that one node lacks',
    'views-differ',
    'Worker',
    onBystander(({ views }) => ({ views: views.filter(({ kind }) => kind !== 'pg') })),
  ],
  ['a broken mesh, with what follows', 'views-differ', 'Application', onBystander(() => ({ peers: [], views: [] }))],
  [
    'a split Mnesia',
    'mnesia-split',
    'Tables',
    onBystander(({ views }, label) => ({ views: views.map((view) => (view.kind === 'mnesia' ? { ...view, members: [label] } : view)) })),
  ],
  [
    'a cycle of calls',
    'deadlock',
    'Sync',
    {
      distort: (look, label, { up }) => {
        const waits = { id: '1', on: `${up[(up.indexOf(label) + 1) % up.length]}/x` };
        return { ...look, ...running(look, `${label}/x`, processOf('Sync', { waits })) };
      },
    },
  ],
  ['a new crash', 'process-crashes', 'Peers', { act: (cluster) => cluster.up.map((node) => crash(cluster, node)) }],
  [
    'crashes that end the application',
    'application-exits',
    'Peers',
    {
      ...billingLost,
      act: (cluster) => {
        const node = bystanderNode(cluster);
        for (const each of [...cluster.up, node, node]) crash(cluster, each);
        cluster.report(node, { kind: 'supervisor-gave-up', supervisor: 'Root', module: 'Peers', place: placeOf('Peers') });
        cluster.report(node, { kind: 'application-exit', application: 'shop', reason: ':shutdown' });
        cluster.leave(node, 'exited');
      },
    },
  ],
  [
    'a node that cannot boot',
    'boot-fails',
    'Billing',
    {
      act: (cluster) =>
        cluster.emit({ type: 'node', node: 'f', state: 'boot-failed', reason: 'already started', place: placeOf('Billing') }),
    },
  ],
  [
    'a node that cannot stop',
    'stop-hangs',
    'Application',
    { act: (cluster) => cluster.emit({ type: 'node', node: 'f', state: 'stop-hung' }) },
  ],
  ['lost state', 'state-lost', 'Read', { distort: (look) => ({ ...look, observed: { text: '[]', digest: 'd0' } }) }, { data: 'state' }],
  [
    'state that cannot be read',
    'state-lost',
    'Read',
    onBystander(() => ({ observed: { error: 'exit: timeout' } })),
    { data: 'state', nodes: 4 },
  ],
  ['a lost write', 'write-lost', 'Write', { distort: (look) => values(look, (stored) => stored.slice(1)) }, { data: 'writes' }],
  [
    'a write that one node lacks',
    'write-lost',
    'Write',
    onBystander((look) => values(look, (stored) => stored.slice(1))),
    { data: 'writes' },
  ],
  ['a duplicated write', 'write-duplicated', 'Write', { distort: (look) => values(look, (stored) => [1, ...stored]) }, { data: 'writes' }],
  [
    'an unacknowledged write on one node only',
    'state-differs',
    'Write',
    {
      ...onBystander((look) => values(look, (stored) => [...stored, 9999])),
      act: (cluster) => cluster.emit({ type: 'write', since: cluster.at, node: 'b', value: 9999, outcome: 'indeterminate' }),
    },
    { data: 'writes' },
  ],
  ['a list that keeps a dead node', 'dead-node-listed', 'Read', listsEveryNode, { data: 'state', scenarios: ['kill'] }],
  [
    'writes that exit during a deploy',
    'calls-fail',
    'Write',
    { act: (cluster) => cluster.failWrites(3000, '(exit) no process') },
    { data: 'writes', scenarios: ['rolling'] },
  ],
  ['two leaders', 'invariant-broken', 'Election', { distort: (look, label) => ({ ...look, names: [...look.names, leader(label)] }) }],
  ['a false invariant', 'invariant-broken', 'Stock', onBystander(() => ({ broken: ['in stock'] }))],
  [
    'a failed assertion of a script',
    'assertion-fails',
    'Script',
    {
      act: (cluster) =>
        cluster.emit({ type: 'script-end', outcome: 'failed', place: placeOf('Script'), text: '`assert won`', details: [], assertions: 0 }),
    },
  ],
];

test('a correct application gives no alarm', async () => {
  const property = fc.property(modelConfigs, (design) => {
    const history = historyOf(design);
    const { failures, status, watched } = judge(history);
    assert.deepEqual(failures, []);
    assert.equal(status, 'passed');
    assert.equal((watched.writes?.lost ?? 0) + (watched.writes?.duplicated ?? 0), 0);
    assert.ok(history.clusters.every((timeline) => !isDamaged(history, timeline)));
  });
  await fc.assert(property, { seed: 1, numRuns: 25 });
});

for (const [seed, [name, rule, module, plant, needs]] of faults.entries()) {
  test(`${name} gives one finding`, async () => {
    const property = fc.property(modelConfigs, (generated) => {
      const design = { ...generated, ...needs };
      const { failures, status } = judge(historyOf(design, [plant]));
      assert.deepEqual(
        failures.map((failure) => [failure.rule, failure.place, failure.scenario]),
        [[`drill-${rule}`, placeOf(module), design.scenarios.at(-1)]],
      );
      assert.equal(status, 'failed');
      assert.match(failures[0]?.message ?? '', /^.{20,159}\.$/);
    });
    await fc.assert(property, { seed, numRuns: 2 });
  });
}

test('each rule of a drill has a planted fault', () => {
  // These are rules of `--from-tests`: see test/lab/drill-from-tests.test.ts and test/cli/two-nodes.test.ts.
  const ofTests = ['drill-crash-on-two-nodes', 'drill-state-on-one-node', 'drill-state-lost-at-deploy'];
  const ids = labRules.flatMap(({ id }) => (id.startsWith('drill-') && !ofTests.includes(id) ? [id] : []));
  const withCalls = (['state-reset', 'change-unheard', 'not-linearizable'] as const).flatMap(
    (kind) => judge(failureCases[kind]!.history()).failures,
  );
  assert.deepEqual([...new Set([...faults.map(([, rule]) => `drill-${rule}`), ...withCalls.map(({ rule }) => rule)])].sort(), ids);
});

test('a node that never joins a :ra cluster fails the scenario, unless the reference cluster also has a non-member', () => {
  const messages = (soundMembers: readonly string[]) => {
    const history = historyOf(baseDesign);
    const formed = (scenario: 'boot' | 'meet', members: readonly string[], settled: boolean) => {
      const labels = ['a', 'b', 'c'];
      const lookOf = (label: string): Look => ({
        peers: labels.filter((peer) => peer !== label),
        names: [],
        views: members.includes(label) ? [{ kind: 'ra', name: ':kv', members }] : [],
        processes: {},
        broken: [],
        unread: [],
      });
      const events: DrillEvent[] = [
        { at: 0, type: 'scenario', scenario },
        ...labels.map((node) => ({ at: 1, type: 'node', node, state: 'up' }) as const),
        { at: 9, type: 'look', since: 8, answered: labels, changed: Object.fromEntries(labels.map((label) => [label, lookOf(label)])) },
        { at: 10, type: 'judged', since: 2, settled },
        { at: 11, type: 'scenario-end', scenario },
      ];
      return { repetition: 1, events };
    };
    return judge({
      ...history,
      drill: { ...history.drill, scenarios: ['meet'], invariants: [], expressions: {} },
      control: { repetition: 1, events: [] },
      reference: formed('boot', soundMembers, true),
      clusters: [formed('meet', ['a'], false)],
    }).failures.map(({ message }) => message);
  };
  assert.match(messages(['a', 'b', 'c']).join('\n'), /^Nodes disagree about the members of the :ra cluster :kv .*converge\.$/);
  assert.deepEqual(messages(['a', 'b']), []);
});

test('an intermittent failure is counted per repetition, and marks only its own cluster as damaged', () => {
  const history = historyOf(baseDesign, [{}, billingLost, {}]);
  const { failures, scenarios } = judge(history);
  assert.deepEqual(
    failures.map(({ message, runs, cluster }) => ({ message, runs, cluster })),
    [
      {
        message: 'Billing has no registered process after node a is killed: no node takes over, so calls to it fail.',
        runs: { failed: 1, of: 3 },
        cluster: 1,
      },
    ],
  );
  assert.deepEqual(scenarios[0]?.runs, { failed: 1, of: 3 });
  assert.deepEqual(
    history.clusters.map((timeline) => isDamaged(history, timeline)),
    [false, true, false],
  );
});

const edited = (history: DrillHistory, change: (event: DrillEvent) => DrillEvent | readonly DrillEvent[]): DrillHistory => {
  const [control = history.control, ...clusters] = [history.control, ...history.clusters].map(({ repetition, events }) => ({
    repetition,
    events: structuredClone(events).flatMap(change),
  }));
  return { ...history, control, clusters };
};
const withLooks = (history: DrillHistory, change: (look: Look, label: string) => Look) =>
  edited(history, (event) =>
    event.type === 'look'
      ? { ...event, changed: Object.fromEntries(Object.entries(event.changed).map(([label, look]) => [label, change(look, label)])) }
      : event,
  );

test('nine lost processes of one module are one finding, however long their names are', () => {
  const history = historyOf({ ...baseDesign, registry: 'horde' }, [{ distort: (look) => without(look, 'Game') }]);
  const nine = (holder: Holder) => [...'123456789'].map((id) => ({ ...holder, name: `{:game, "${id.repeat(200)}"}` }));
  const { failures } = judge(
    withLooks(history, (look) => ({
      ...look,
      names: look.names.flatMap((holder) => (holder.pid.endsWith('Game') ? nine(holder) : holder)),
    })),
  );
  assert.deepEqual(
    failures.map(({ message, details }) => [message, details.length]),
    [['9 names of Game have no registered process after node a is killed: no node takes over, so calls to them fail.', 9 + 1]],
  );
});

test('a process that outlives its name is not reported as a missing takeover', () => {
  const unregistered: PlantedBug = { distort: (look) => ({ ...look, names: without(look, 'Billing').names }) };
  const cut = historyOf({ ...baseDesign, registry: 'horde', scenarios: ['cut'] }, [unregistered]);
  // A freeze also ends with its links reopening, so the cut's events can be reused.
  const freeze = edited(cut, (event) => ('scenario' in event && event.scenario === 'cut' ? { ...event, scenario: 'freeze' } : event));
  const messages = [cut, { ...freeze, drill: { ...cut.drill, scenarios: ['freeze' as const] } }].map(
    (history) => judge(history).failures[0]?.message,
  );
  assert.deepEqual(messages, [
    'Billing is no longer registered after a partition heals: the process keeps running, but calls by name fail.',
    'Billing is no longer registered after a frozen node reconnects: the process keeps running, but calls by name fail.',
  ]);
});

test("a stuck call to a library's server is a deadlock, unless it also stays stuck in the single-node control run", () => {
  const blocked = (look: Look, label: string): Look => ({
    ...look,
    processes: {
      ...look.processes,
      [`${label}/x`]: processOf('Sync', { waits: { id: '1', on: `${label}/y` } }),
      [`${label}/y`]: { module: 'Tracker' },
    },
  });
  const history = historyOf(baseDesign, [{ distort: blocked }]);
  const { events } = withLooks(history, blocked).control;
  const boot = events.slice(0, events.findIndex(({ type }) => type === 'look') + 1);
  const rules = (control: readonly DrillEvent[]) =>
    judge({ ...history, control: { repetition: 1, events: control } }).failures.map(({ rule }) => rule);
  const recovered = history.control.events[boot.length - 1];
  assert.ok(recovered);
  assert.deepEqual(rules([...boot, recovered, ...history.control.events.slice(boot.length)]), ['drill-deadlock']);
  assert.deepEqual(rules(events), []);
});

test('two holders during a cut are a note, and a failure only with unique_name', () => {
  const history = historyOf({ ...baseDesign, scenarios: ['cut'] });
  assert.match(
    judge(history).scenarios[0]?.notes.join() ?? '',
    /While the nodes were apart, .*Billing.* had more than one holder, on nodes a and b/,
  );
  const { failures } = judge({ ...history, drill: { ...history.drill, invariants: [{ kind: 'unique-name', name: 'Billing' }] } });
  assert.deepEqual(
    failures.map(({ message, place }) => [message, place]),
    [['Split brain during a partition: Billing is held on nodes a and b at the same time.', placeOf('Billing')]],
  );
});

test('a drill with nothing to watch has the status `survived`', () => {
  const history = withLooks(historyOf(baseDesign), (look) => ({ ...look, names: [], views: [], processes: {} }));
  const { status, coverage } = judge({ ...history, drill: { ...history.drill, invariants: [], expressions: {} } });
  assert.equal(status, 'survived');
  assert.match(coverage.join('\n'), /Not watched: no cluster-wide name.*\nNot watched: state and writes/);
});

test('a scenario that could not be checked is inconclusive, with a reason', () => {
  const reasonOf = (history: DrillHistory) => {
    const { status, scenarios, failures } = judge(history);
    assert.deepEqual([status, failures], ['inconclusive', []]);
    return scenarios[0]?.reason ?? '';
  };
  const history = historyOf({ ...baseDesign, data: 'writes' });
  const refused = edited(history, (event) => (event.type === 'write' ? { ...event, outcome: 'indeterminate', answer: ':error' } : event));
  assert.match(reasonOf(refused), /^No write was acknowledged.*:error/);
  const leaderless = withLooks(history, (look) => ({ ...look, names: look.names.filter(({ registry }) => registry !== 'role') }));
  assert.match(reasonOf(leaderless), /"leader" was never true/);

  const lost = historyOf(baseDesign, [billingLost]);
  const killedAt = lost.clusters[0]?.events.find((event) => event.type === 'node' && event.state === 'killed')?.at ?? 0;
  const silent = edited(lost, (event) => (event.type === 'look' && event.at > killedAt ? { ...event, answered: ['c'] } : event));
  assert.equal(reasonOf(silent), 'node b did not answer');
  const flapping: PlantedBug = { distort: (look, _, { at }) => without(look, Math.floor(at / 500) % 2 === 0 ? 'Billing' : 'Clock') };
  assert.match(reasonOf(historyOf(baseDesign, [flapping])), /^The cluster kept changing and did not settle.+Try a longer --settle/);
  const lastLookAt = lost.clusters[0]?.events.filter(({ type }) => type === 'look').at(-1)?.at ?? 0;
  const periodic: PlantedBug = {
    distort: (look, _, { at }) =>
      Math.floor((lastLookAt - at) / 500) % 4 === 2 ? look : { ...look, names: look.names.filter(({ registry }) => registry !== 'role') },
  };
  assert.match(reasonOf(historyOf(baseDesign, [periodic])), /"leader" has no holder.+For a periodic job/);
  const stopped = { why: 'interrupted', message: 'Interrupted.' } as const;
  assert.equal(reasonOf({ ...edited(lost, (event) => (event.at > killedAt + 2000 ? [] : event)), stopped }), 'Interrupted.');
});

test('stateOf matches a full replay for timeline prefixes of any length', () => {
  const [{ events } = { events: [] }] = historyOf({ ...baseDesign, data: 'writes' }).clusters;
  for (const length of [5, 20, events.length, 9]) {
    const timeline = { repetition: 1, events: events.slice(0, length) };
    assert.deepEqual(stateOf(timeline), [...replay(timeline)].at(-1)?.[1]);
  }
});

test('writes not read back after the last fault are counted as unchecked', () => {
  const design: ModelConfig = { ...baseDesign, data: 'writes' };
  const history = historyOf(design);
  assert.equal(judge(history).watched.writes?.unchecked, 0);

  const events = history.clusters[0]?.events ?? [];
  const killedAt = events.find((event) => event.type === 'node' && event.state === 'killed')?.at ?? 0;
  const interrupted = edited(history, (event) => (event.at > killedAt ? [] : event));
  const unreadable = historyOf(design, [{ distort: (look) => ({ ...look, observed: { error: 'no process' } }) }]);
  for (const { watched, coverage } of [interrupted, unreadable].map(judge)) {
    assert.ok(watched.writes?.acknowledged);
    assert.equal(watched.writes.unchecked, watched.writes.acknowledged);
    assert.doesNotMatch(coverage.join('\n'), /0 lost/);
  }

  const at = (events.at(-1)?.at ?? 0) + 1;
  const late: DrillEvent = { type: 'write', at, since: at, node: 'b', value: 9999, outcome: 'acknowledged' };
  const { coverage } = judge({ ...history, clusters: [{ repetition: 1, events: [...events, late] }] });
  assert.match(coverage.join('\n'), /Of the \d+ checked: 0 lost, 0 duplicated\.\nNot checked: 1 acknowledged write,/);
});

test('the settle time is mentioned only for failures that outlasted it', () => {
  const lastDetail = (plant: PlantedBug) => judge(historyOf(baseDesign, [plant])).failures[0]?.details.at(-1) ?? '';
  for (const plant of [billingLost, onBystander(({ views }) => ({ views: views.filter(({ kind }) => kind !== 'pg') }))])
    assert.match(lastDetail(plant), /^The drill waited [\d.]+ s for recovery\. Use --settle/);
  assert.match(lastDetail({ act: (cluster) => crash(cluster, bystanderNode(cluster)) }), /^Peers crashed/);
});

test("a call that is stuck on a library's server is reported at the call, and other waits are not", () => {
  const call = { path: 'lib/sync.ex', line: 21 };
  const failuresOf = (callee: Process, idOf = (_at: number) => '1') => {
    const plant = onBystander((look, label, { at }) => ({
      processes: {
        ...look.processes,
        [`${label}/x`]: processOf('Sync', { waits: { id: idOf(at), on: `${label}/y`, place: call } }),
        [`${label}/y`]: callee,
      },
    }));
    return judge(historyOf(baseDesign, [plant])).failures;
  };
  const tracker = { module: 'Swarm.Tracker' };
  assert.deepEqual(
    failuresOf(tracker).map(({ rule, severity, place, message, details }) => [rule, severity, place, message, details[0]]),
    [
      [
        'drill-deadlock',
        'error',
        call,
        'Sync is blocked after node a is killed: its call on node c never returns.',
        'Sync on node c waits for Swarm.Tracker on node c',
      ],
    ],
  );
  assert.deepEqual(failuresOf(processOf('LongPoll')), []);
  assert.deepEqual(failuresOf(tracker, String), []);
});

test('a single passing boot-together run advises --repeat', () => {
  const advises = (history: DrillHistory) => judge(history).coverage.some((line) => /intermittent.+--repeat/.test(line));
  const together = (plants: readonly PlantedBug[]): DrillHistory => {
    const history = edited(historyOf(baseDesign, plants), (event) =>
      'scenario' in event && event.scenario === 'kill' ? { ...event, scenario: 'boot-together' } : event,
    );
    return { ...history, drill: { ...history.drill, scenarios: ['boot-together'] } };
  };
  assert.deepEqual([together([{}]), together([{}, {}]), together([billingLost]), historyOf(baseDesign)].map(advises), [
    true,
    false,
    false,
    false,
  ]);
});

test('a long boot error keeps its cause', () => {
  const cause = `failed to start child: Cache (EXIT) no with clause matching: {:aborted, ${'{:nested, '.repeat(60)}:cstruct}`;
  const reason = `Shop.start(:normal, []) returned an error: ${'shutdown: failed to start child: Shop.Tree (EXIT) '.repeat(12)}${cause}`;
  const plant: PlantedBug = { act: (cluster) => cluster.emit({ type: 'node', node: 'f', state: 'boot-failed', reason }) };
  assert.deepEqual(judge(historyOf(baseDesign, [plant])).failures[0]?.details, [`node f: … ${cause}`]);
});

test('a lost name is reported at the :global call if its process is located only at line 1 of a file', () => {
  const history = withLooks(historyOf(baseDesign, [billingLost]), (look) => ({
    ...look,
    processes: Object.fromEntries(
      Object.entries(look.processes).map(([pid, process]) => [
        pid,
        process.module === 'Billing' ? { ...process, place: { path: 'lib/invoice.ex', line: 1 } } : process,
      ]),
    ),
  }));
  const { failures } = judge({ ...history, landmarks: { ...history.landmarks, global: placeOf('Names') } });
  assert.deepEqual(
    failures.map(({ place }) => place),
    [placeOf('Names')],
  );
});

test('Mnesia is not split before the setup, unless another cluster joined it while booting', () => {
  const history = historyOf(baseDesign);
  const joined = history.clusters[0]!;
  const formed = joined.events.findIndex(({ type }) => type === 'judged');
  const booting: DrillEvent[] = JSON.parse(JSON.stringify(joined.events.slice(0, formed)));
  for (const [label, { views }] of booting.flatMap((event) => (event.type === 'look' ? Object.entries(event.changed) : [])))
    for (const view of views) if (view.kind === 'mnesia') Object.assign(view, { members: [label] });
  const apart = { ...joined, events: booting };
  const kindsBeside = (events: readonly DrillEvent[]) =>
    new Set(problemsNow({ ...history, clusters: [{ ...joined, events }, apart] }, apart).map(({ kind }) => kind));
  assert.ok(kindsBeside(joined.events).has('mnesia-split'));
  assert.ok(!kindsBeside([...booting, ...joined.events.slice(formed)]).has('mnesia-split'));
});
