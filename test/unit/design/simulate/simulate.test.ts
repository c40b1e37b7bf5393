import assert from 'node:assert/strict';
import test from 'node:test';
import { rules } from '../../../../core/rules';
import { decide } from '../../../../design/decide/decide';
import { kinds as decidedKinds } from '../../../../design/decide/kinds/index';
import type { Kind as DecidedKind } from '../../../../design/decide/option';
import { clusterSvg, timelineSvg } from '../../../../design/simulate/draw';
import { workloadsByKind } from '../../../../design/simulate/kinds';
import { simulationModels } from '../../../../design/simulate/models';
import { readScenario } from '../../../../design/simulate/parse';
import { modelIdOfRule, modelIdByRule as rulePresets } from '../../../../design/simulate/rule-presets';
import { buildScenario, nextRequest, scenarioFor, scenarioOfDecision, scenarioOfModel } from '../../../../design/simulate/scenario-for';
import { headlineOf } from '../../../../design/simulate/text';
import type { NodeName, Scenario, Step, Trace } from '../../../../design/simulate/types';
import { judge, simulate } from '../../../../design/simulate/verdict';

/** One scenario for each simulated design (`way`), and one for each kind. */
const all: readonly Scenario[] = [
  ...Object.entries(simulationModels).map(
    ([
      way,
      {
        kinds: [kind = ''],
      },
    ]) => buildScenario(way, kind),
  ),
  ...Object.keys(workloadsByKind).map((kind) =>
    buildScenario(Object.keys(simulationModels).find((way) => simulationModels[way]?.kinds.includes(kind)) ?? '', kind),
  ),
];

function verdictOf(way: string, kind: string): string {
  const scenario = scenarioFor(way, kind);
  assert.ok(scenario, `${way} ${kind}`);
  const verdict = judge(scenario, simulate(scenario));
  return `${headlineOf(verdict)} ${verdict.text}`;
}

/** Returns the outcome of each client request, in order. */
function answers({ operations }: Trace): readonly string[] {
  return operations.map(({ outcome, reason }) => (reason === undefined ? outcome : `${outcome}: ${reason}`));
}

function events(trace: Trace): string {
  return trace.frames.flatMap((frame) => frame.events.map((event) => `${frame.at} ${event}`)).join('\n');
}

/** Returns the nodes that are leader or run the singleton at time `at`. */
function active({ frames }: Trace, at: number): readonly NodeName[] {
  const frame = frames.filter((one) => one.at <= at).at(-1);
  return (frame?.nodes ?? []).filter((node) => node.active).map(({ name }) => name);
}

test('A passing verdict describes the guarantee that held', () => {
  const inventory = 'Safe: Nothing is sold twice. Only Ann (n1, 0.6 s) bought the last hat. Only Bob (n5, 4.5 s) bought the last socks.';
  assert.equal(verdictOf('ra', 'inventory'), inventory);
  assert.equal(verdictOf('postgres', 'inventory'), inventory);
  assert.match(
    verdictOf('delta-crdt', 'cart'),
    /^Safe: Whatever Ann puts .* Every confirmed write is on n1, n2, n3, n4, and n5: .*“shoes” \(n2, 4\.7 s\)/,
  );
  assert.match(verdictOf('ra', 'leader'), /^Safe: One node at a time has the role\. .*Only n5 \(4\.5 s\) held the clean-up role\.$/);
  assert.match(
    verdictOf('global', 'leader'),
    /^Two owners, by design: Each side .* n2 and n5 both held the clean-up role\. n5 began at 4\.5 s and n2 at 4\.7 s; they overlapped until 6\.\d s\./,
  );
  assert.match(verdictOf('counters-per-node', 'counter'), /^Safe: Every like is counted\. .* n4, and n5 have 4\.$/);
});

test('A failure says what happened, on which nodes and when', () => {
  assert.equal(
    verdictOf('delta-crdt', 'inventory'),
    'Unsafe: Bob and Carl both bought the last socks. The requests of Bob (n5, 4.5 s) and Carl (n2, 4.7 s) were accepted. At 4.7 s the network was cut (n1 n2 | n3 n4 n5).',
  );
  // The generated type orders writes by the wall clock, and the library's by uptime.
  assert.match(verdictOf('delta-crdt', 'configuration'), /^Safe: The last change is kept\./);
  assert.match(
    verdictOf('later-write-loses', 'configuration'),
    /^Unsafe: The last change of the limit, to 30, was lost\. n2 confirmed it at 4\.7 s\. .* have 20, written on n5 at 4\.5 s\./,
  );
  assert.match(
    verdictOf('raft-local-reads', 'reading'),
    /^Unsafe: n2 returned a stale balance\. It returned 50 at 4\.7 s, after n5 had confirmed 100 at 4\.5 s\./,
  );
  assert.match(
    verdictOf('retry-after-timeout', 'payments'),
    /^Unsafe: Ann paid twice for one order\. No answer, but applied: n1 at 1\.5 s\. Confirmed: n5 at 4\.5 s\./,
  );
  assert.match(verdictOf('get-and-put-counter', 'counter'), /^Unsafe: n1 counted 3 of 4 confirmed likes\./);
  assert.match(
    verdictOf('one-way-neighbours', 'cart'),
    /^Unsafe: 3 confirmed writes are missing\. .*“shoes” was confirmed \(n2, 4\.7 s\), but is missing on n1 at/,
  );
});

test('Every verdict names nodes from its run, and uses the guarantee as its summary only if it was kept', () => {
  for (const [way, { kinds: ids }] of Object.entries(simulationModels)) {
    for (const scenario of ids.map((kind) => buildScenario(way, kind))) {
      const { state, summary, guarantee, text } = judge(scenario, simulate(scenario));
      assert.equal(summary === guarantee, state === 'kept', `${way} ${scenario.kind}`);
      assert.match(text, /\b(n\d|db)\b/, `${way} ${scenario.kind}`);
      assert.doesNotMatch(`${summary} ${text}`, /undefined|NaN/, `${way} ${scenario.kind}`);
    }
  }
});

test('A design is simulated with its chosen option and its number of nodes', () => {
  const sizeFor = (nodes: number) => scenarioOfDecision(decide({ kind: 'inventory', runs: ['none'], nodes }))?.nodes;
  assert.deepEqual([3, 5, 7].map(sizeFor), [3, 5, 7]);
  const decision = decide({ kind: 'inventory', runs: ['none'], nodes: 5 });
  const chosen = { ...decision.recommended!, option: 'postgres' };
  const large = scenarioOfDecision({ ...decision, chosen, situation: { kind: 'inventory', nodes: 120 } });
  assert.deepEqual([large?.way, large?.nodes], ['postgres', 9]);
});

test('On the minority side, Raft serves no client and a CRDT serves all', () => {
  const serviceOf = (way: string) => {
    const scenario = scenarioOfModel(way) as Scenario;
    return judge(scenario, simulate(scenario)).service;
  };
  assert.equal(serviceOf('ra'), 'While the network was cut, clients of n5 were served, those of n2 were not.');
  assert.equal(serviceOf('delta-crdt'), 'While the network was cut, clients of n2 and n5 were served.');
  assert.equal(serviceOf('even-split'), 'While the network was cut, nobody was served.');
});

test('A decision without a simulation has no scenario', () => {
  for (const [option, kind] of [
    ['signed-cookie', 'session'],
    ['yjs', 'inventory'],
    ['toString', 'cart'],
    ['ra', 'toString'],
  ] as const)
    assert.equal(scenarioFor(option, kind), undefined, `${option} ${kind}`);
});

test("Each rule's preset breaks a guarantee or leaves all clients unserved", () => {
  const simulatedRules = Object.keys(rulePresets);
  assert.deepEqual(
    simulatedRules.filter((id) => !rules.some((rule) => rule.id === id)),
    [],
  );
  for (const rule of simulatedRules) {
    const scenario = scenarioOfModel(modelIdOfRule(rule) ?? '');
    assert.ok(scenario, rule);
    const { state, service } = judge(scenario, simulate(scenario));
    assert.ok(state === 'broken' || service.endsWith('nobody was served.'), `${rule}: ${state}`);
  }
});

test('Every scenario is deterministic, reaches a verdict and round-trips through JSON', () => {
  for (const scenario of all) {
    const trace = simulate(scenario);
    assert.deepEqual(simulate(scenario), trace);
    assert.notEqual(judge(scenario, trace).state, 'open');
    assert.deepEqual(readScenario(JSON.parse(JSON.stringify(scenario))), scenario);
  }
});

test('readScenario rejects malformed input', () => {
  const cart = buildScenario('delta-crdt', 'cart');
  const wrong: readonly unknown[] = [
    undefined,
    [],
    { ...cart, way: 'yjs' },
    { ...cart, kind: 'constructor' },
    { ...cart, nodes: 10 },
    { ...cart, story: 'toString' },
    { ...cart, steps: {} },
    ...[
      null,
      { at: -1, do: 'heal' },
      { at: 1, do: 'explode' },
      { at: 1, do: 'drift', node: 'n1', rate: 0 },
      { at: 1, do: 'cut', link: ['n1', 'n2'], oneWay: 'yes' },
      { at: 1, do: 'crash', node: 'n10' },
      { at: 1, do: 'cut', link: ['n1', 'n1'] },
      { at: 1, do: 'split', groups: ['n1'] },
      { at: 1, do: 'put', node: 'n1', key: 'x' },
    ].map((step) => ({ ...cart, steps: [step] })),
  ];
  for (const input of wrong) assert.equal(readScenario(input), undefined, JSON.stringify(input));
});

test('The verdict on convergence stays open if the cut never heals', () => {
  const { steps, ...cart } = buildScenario('delta-crdt', 'cart');
  const scenario = { ...cart, steps: steps.filter((step) => step.do !== 'heal') };
  assert.equal(judge(scenario, simulate(scenario)).state, 'open');
});

test('The SVG of every scenario and frame has no invalid values, and escapes text', () => {
  for (const scenario of all) {
    const trace = simulate(scenario);
    for (const drawing of [timelineSvg(scenario, trace, 1000), ...trace.frames.map((frame) => clusterSvg(scenario, frame))])
      assert.doesNotMatch(drawing, /NaN|undefined|Infinity/);
  }
  const cart = buildScenario('delta-crdt', 'cart');
  const hostile = { ...nextRequest(cart, 100, 'n1'), key: '<script>"', text: '</title><script>' };
  const scenario = { ...cart, steps: [hostile] };
  const trace = simulate(scenario);
  for (const drawing of [timelineSvg(scenario, trace, 1000), clusterSvg(scenario, trace.frames.at(-1)!)])
    assert.doesNotMatch(drawing, /<script>/);
});

// The tests below check that the simulator models the behaviour of real libraries.

function simulateSteps(way: string, kind: string, nodes: number, steps: readonly (Step | readonly [at: number, node: NodeName])[]): Trace {
  let scenario: Scenario = { way, kind, nodes, steps: [] };
  for (const step of steps) {
    const next = 'do' in step ? step : nextRequest(scenario, ...step);
    scenario = { ...scenario, steps: [...scenario.steps, next] };
  }
  return simulate(scenario);
}

const lastData = ({ frames }: Trace) => frames.at(-1)?.nodes.map(({ data }) => data);

test('delta_crdt: with one-way neighbours, the first node receives no updates', () => {
  const trace = simulateSteps('one-way-neighbours', 'cart', 2, [
    [100, 'n1'],
    [100, 'n2'],
  ]);
  assert.deepEqual(lastData(trace), [{ 'a hat': 'a hat' }, { 'a hat': 'a hat', socks: 'socks' }]);
});

test(':global: at the heal the process on the node that sorts last is killed; syn keeps the newer one', () => {
  const steps = [
    { at: 1000, do: 'split', groups: [['n1'], ['n2', 'n3']] },
    [3000, 'n1'],
    [4000, 'n1'],
    [4100, 'n3'],
    { at: 5000, do: 'heal' },
  ] as const;
  const global = simulateSteps('global', 'entity', 3, steps);
  assert.deepEqual([active(global, 4500), active(global, 7000)], [['n1', 'n3'], ['n1']]);
  assert.match(events(global), /n3 kills its process: n1 has room 5 too/);
  assert.match(events(simulateSteps('syn', 'entity', 3, steps)), /n1 kills its process: n3 has room 5 too/);
});

test('Distributed Erlang: after one link is cut, other nodes disconnect from a node that they can still reach', () => {
  const trace = simulateSteps('global', 'entity', 4, [{ at: 1000, do: 'cut', link: ['n1', 'n2'] }]);
  assert.match(events(trace), /n[34] disconnects n[12] too, which n[12] has lost/);
});

test('Distributed Erlang: a cut shorter than three quarters of the tick time is not noticed', () => {
  const trace = simulateSteps('leader-by-visibility', 'inventory', 2, [
    { at: 1000, do: 'cut', link: ['n1', 'n2'] },
    [1100, 'n1'],
    { at: 1700, do: 'heal' },
  ]);
  assert.deepEqual([active(trace, 1600), active(trace, 4000)], [['n1'], ['n1']]);
  assert.deepEqual(lastData(trace), [{ hat: 'Ann' }, { hat: 'Ann' }]);
});

test('Horde: with a quorum the smaller side starts nothing, yet its process is not stopped', () => {
  const cut = { at: 1500, do: 'split', groups: [['n1'], ['n2', 'n3']] } as const;
  const trace = simulateSteps('horde-quorum-does-not-stop', 'entity', 3, [[600, 'n1'], cut, [4000, 'n1']]);
  assert.deepEqual(active(trace, 5000), ['n1', 'n2']);
  assert.deepEqual(answers(trace), ['yes', 'failed: {:error, :quorum_not_met}']);
  const swallowed = simulateSteps('horde-conflict-swallowed', 'entity', 3, [[600, 'n1'], cut, { at: 4000, do: 'heal' }]);
  assert.deepEqual(active(swallowed, 7000), ['n1', 'n2']);
});

test('Mnesia: nothing is merged after a partition; a restarted node takes over the table of the others', () => {
  const trace = simulateSteps('mnesia-without-majority', 'cart', 3, [
    { at: 1000, do: 'split', groups: [['n1', 'n2'], ['n3']] },
    [4000, 'n1'],
    [4000, 'n3'],
    { at: 5000, do: 'heal' },
    { at: 8000, do: 'crash', node: 'n3' },
    { at: 8500, do: 'restart', node: 'n3' },
  ]);
  const at = (time: number) =>
    trace.frames
      .filter((frame) => frame.at <= time)
      .at(-1)
      ?.nodes.map(({ data = {} }) => Object.keys(data).join());
  assert.deepEqual(
    [at(7900), at(11_000)],
    [
      ['a hat', 'a hat', 'socks'],
      ['a hat', 'a hat', 'a hat'],
    ],
  );
  assert.match(events(trace), /n3 reports inconsistent_database/);
});

test('A node that crashed holds no role any more', () => {
  const trace = simulateSteps('global', 'leader', 3, [[600, 'n1'], { at: 1000, do: 'crash', node: 'n1' }, [3000, 'n2'], [4000, 'n3']]);
  assert.deepEqual([answers(trace), trace.clashes], [['yes', 'yes', 'no: n2 has it'], []]);
});

test('Each kind has a valid text for each of 20 successive requests', () => {
  for (const [id, { ask }] of Object.entries(workloadsByKind)) {
    const texts = Array.from({ length: 20 }, (_, before) => ask(before, 'n1').text);
    assert.doesNotMatch(texts.join(), /undefined|NaN/, id);
  }
});

test('Every simulated option that scores 6 or more for a kind keeps its guarantee in a partition', () => {
  const broken: string[] = [];
  for (const [kind, { fits }] of Object.entries(decidedKinds as Readonly<Record<string, DecidedKind>>)) {
    for (const [option, [score, why]] of Object.entries(fits)) {
      const scenario = score >= 6 ? scenarioFor(option, kind) : undefined;
      if (scenario && judge(scenario, simulate(scenario)).state !== 'kept') broken.push(`${kind} ${option}: ${why}`);
    }
  }
  assert.deepEqual(broken, []);
});

test('no run that is called safe draws two leaders', () => {
  for (const scenario of all) {
    const trace = simulate(scenario);
    if (!headlineOf(judge(scenario, trace)).startsWith('Safe')) continue;
    for (const frame of trace.frames) {
      const leaders = clusterSvg(scenario, frame).match(/class="role active"/g) ?? [];
      assert.ok(leaders.length <= 1, `${scenario.way}, ${scenario.kind} at ${frame.at}`);
    }
  }
});
