/** Tests the simulator's clock drift, one-way cuts and frozen nodes. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createClock } from '../../../../design/simulate/clock';
import { type FileStep, fromFile } from '../../../../design/simulate/file/format';
import { reportOf } from '../../../../design/simulate/file/report';
import { frameAt } from '../../../../design/simulate/links';
import { simulationModels } from '../../../../design/simulate/models';
import { randomFrom } from '../../../../design/simulate/random';
import { buildScenario, nextRequest, scenarioOfModel } from '../../../../design/simulate/scenario-for';
import { type Fault, nodeNames, type Scenario } from '../../../../design/simulate/types';
import { judge, simulate } from '../../../../design/simulate/verdict';

const verdictOf = (scenario: Scenario) => judge(scenario, simulate(scenario));
const withoutDrift = (scenario: Scenario): Scenario => ({ ...scenario, steps: scenario.steps.filter((step) => step.do !== 'drift') });

test('Drift affects the monotonic clock, the wall clock and running timers', () => {
  let now = 0;
  const agenda: [number, () => void][] = [];
  const fired: number[] = [];
  const clock = createClock(
    () => now,
    (delay, act) => agenda.push([now + delay, act]),
    0,
  );
  clock.after(1000, () => fired.push(now));
  now = 400;
  clock.setRate(2);
  clock.jump(50);
  for (const [at, act] of agenda.sort(([a], [b]) => a - b)) {
    now = at;
    act();
  }
  assert.deepEqual([fired, clock.monotonic(), clock.wall()], [[700], 1600, 1650]);
});

test('Drift alone makes leases overlap, loses the later write, and makes a leader lease return a stale value', () => {
  for (const [way, summary] of [
    ['lease-with-clock-drift', 'n1 and n5 both held the clean-up role.'],
    ['timestamps-with-clock-drift', 'The last change of the limit, to 30, was lost.'],
    ['leader-lease-with-clock-drift', 'n1 returned a stale balance.'],
  ] as const) {
    const scenario = scenarioOfModel(way)!;
    assert.equal(verdictOf(scenario).summary, summary);
    assert.match(verdictOf(scenario).text, /the clock of n\d was 2\.6 s (ahead|behind)/);
    assert.equal(verdictOf(withoutDrift(scenario)).state, 'kept', way);
  }
  assert.equal(verdictOf(buildScenario('ra', 'leader', 5, 'fast-clock')).state, 'kept');
  assert.equal(verdictOf(buildScenario('ra', 'data', 5, 'slow-clock')).state, 'kept');
});

test('With correct clocks a lease passes to the next node without an overlap', () => {
  const take = (at: number, node: string) => ({ at, node, do: 'take', key: 'role', value: node, text: '' }) as const;
  const { text } = verdictOf({ ...scenarioOfModel('lease-by-wall-clock')!, steps: [take(0, 'n1'), take(2000, 'n2'), take(3500, 'n2')] });
  assert.equal(text, 'n1 (0.0 s) and n2 (3.5 s) held the role one after the other.');
});

test('Raft: an entry that gets out through a one-way cut is committed by the next leader; through a full cut it is not', () => {
  const scenario = scenarioOfModel('raft-one-way-cut')!;
  const answers = (one: Scenario) => simulate(one).operations.map(({ outcome, reason }) => reason ?? outcome);
  assert.deepEqual(answers(scenario), ['yes', 'no answer', 'Bob has it']);
  const bothWays = scenario.steps.map((step) => (step.do === 'cut' ? { ...step, oneWay: false } : step));
  assert.deepEqual(answers({ ...scenario, steps: bothWays }), ['yes', 'no answer', 'yes']);
});

const write = (at: number, node: string, key: string): FileStep => ({ at, do: 'write', node, key, value: '1' });

test('Distributed Erlang: after a one-way cut the other direction stalls, both ends disconnect, and neither reconnects', () => {
  const steps: FileStep[] = [
    { at: 1000, do: 'cut', link: ['n2', 'n1'], oneWay: true },
    write(1100, 'n1', 'early'),
    write(1500, 'n1', 'late'),
    { at: 6000, do: 'heal' },
  ];
  const { frames } = simulate(fromFile({ protocol: 'naive-election', nodes: 2, steps }));
  const connections = (at: number) => frameAt(frames, at).nodes.map(({ details }) => details?.connected);
  assert.deepEqual(frameAt(frames, 5900).nodes[1]?.data, { early: '1' });
  assert.deepEqual(frameAt(frames, 5900).oneWay, [['n2', 'n1']]);
  assert.deepEqual(
    [connections(1600), connections(5900), connections(8000)],
    [
      [['n2'], ['n1']],
      [[], []],
      [['n2'], ['n1']],
    ],
  );
});

test('A frozen Raft leader is replaced, answers nobody, and follows when it resumes', () => {
  const steps: FileStep[] = [
    { at: 1000, do: 'freeze', node: 'n1' },
    write(1100, 'n1', 'a'),
    write(5000, 'n2', 'b'),
    { at: 6000, do: 'thaw', node: 'n1' },
  ];
  const { frames, operations } = simulate(fromFile({ protocol: 'raft', nodes: 3, steps }));
  assert.deepEqual(
    operations.map(({ outcome }) => outcome),
    ['failed', 'yes'],
  );
  const [first] = frames.at(-1)!.nodes;
  assert.deepEqual([first?.active, first?.data], [false, { b: '1' }]);
});

/** Returns random one-way cuts and clock drift, and the times and nodes of client requests. All cuts heal by 8 s. */
function randomFaults(seed: number, database: boolean, rates: readonly [number, number]) {
  const next = randomFrom(seed);
  const between = (low: number, high: number) => low + Math.floor(next() * (high - low + 1));
  const nodes = between(3, 5);
  const machines = [...nodeNames(nodes), ...(database ? ['db'] : [])];
  const faults = Array.from({ length: between(2, 8) }, (): readonly Fault[] => {
    const [at, index] = [between(0, 6000), between(0, machines.length - 1)];
    const node = machines[index]!;
    if (next() < 0.4) return [{ at, do: 'drift', node, rate: between(...rates) / 100 }];
    const peers = machines.filter((peer) => peer !== node && next() < 0.8);
    const links = peers.map((peer) => (at % 2 === 0 ? ([node, peer] as const) : ([peer, node] as const)));
    return [
      ...links.map((link): Fault => ({ at, do: 'cut', link, oneWay: true })),
      { at: Math.min(8000, at + between(100, 4000)), do: 'heal' },
    ];
  }).flat();
  const asks = Array.from({ length: 10 }, () => [between(0, 8000), `n${between(1, nodes)}`] as const).sort(([a], [b]) => a - b);
  return { nodes, faults, asks };
}

function randomScenario(way: string, kind: string, seed: number): Scenario {
  const { nodes, faults, asks } = randomFaults(seed, simulationModels[way]!.database, [50, 200]);
  let scenario: Scenario = { way, kind, nodes, seed, until: 20_000, steps: faults };
  for (const [at, node] of asks) scenario = { ...scenario, steps: [...scenario.steps, nextRequest(scenario, at, node)] };
  return scenario;
}

const seeds = Array.from({ length: 40 }, (_, index) => index + 1);

for (const [way, kind] of [
  ['ra', 'inventory'],
  ['ra', 'data'],
  ['ra', 'counter'],
  ['ra', 'reading'],
  ['postgres', 'inventory'],
  ['postgres-lock', 'leader'],
  ['delta-crdt', 'cart'],
  ['counters-per-node', 'counter'],
  ['presence', 'presence'],
] as const) {
  test(`${way} keeps the guarantee of ${kind} under random drift and one-way cuts`, () => {
    let confirmed = 0;
    for (const seed of seeds) {
      const scenario = randomScenario(way, kind, seed);
      const trace = simulate(scenario);
      const { state, summary, text } = judge(scenario, trace);
      assert.equal(state, 'kept', `seed ${seed}: ${summary} ${text}`);
      confirmed += trace.operations.filter(({ outcome }) => outcome === 'yes').length;
    }
    assert.ok(confirmed > seeds.length, `only ${confirmed} requests were confirmed`);
  });
}

test('The random fault schedules break each unsafe design', () => {
  for (const way of ['leader-by-visibility', 'lease-by-wall-clock', 'wall-clock-timestamps', 'raft-local-reads', 'get-and-put-counter'])
    assert.ok(
      seeds.some((seed) => verdictOf(randomScenario(way, simulationModels[way]!.kinds[0]!, seed)).state === 'broken'),
      way,
    );
});

test('Raft loses no write and returns no stale value with lost and duplicated messages, and with a lease while drift is within its margin', () => {
  for (const seed of seeds) {
    for (const [reads, rates] of [
      ['quorum', [20, 400]],
      ['lease', [96, 104]],
    ] as const) {
      const { nodes, faults, asks } = randomFaults(seed, false, rates);
      const requests = asks.map(
        ([at, node], index): FileStep => (index % 2 === 0 ? { at, do: 'add', node, key: 'x', by: 1 } : { at, do: 'read', node, key: 'x' }),
      );
      const options = { reads, batch: seed % 2 === 0 ? '1' : '128' };
      const scenario = fromFile({
        protocol: 'raft',
        options,
        nodes,
        seed,
        network: { loss: 0.1, duplicate: 0.3 },
        steps: [...faults, ...requests],
      });
      const { lost, stale, twoLeaders, refusedKept, safety } = reportOf(scenario, simulate(scenario)).verdicts;
      assert.deepEqual([lost, stale, twoLeaders, refusedKept, safety], [[], [], [], [], []], `seed ${seed}, ${reads}`);
    }
  }
});
