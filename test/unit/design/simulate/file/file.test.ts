/** Tests the simulator's scenario files and presets. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { type FileStep, fromFile, type ScenarioFile, toFile } from '../../../../../design/simulate/file/format';
import { presetNamed, presets } from '../../../../../design/simulate/file/presets';
import { protocols } from '../../../../../design/simulate/file/protocols';
import { reportOf } from '../../../../../design/simulate/file/report';
import { parseScenario, readScenario } from '../../../../../design/simulate/parse';
import { judge, simulate } from '../../../../../design/simulate/verdict';

function report(file: ScenarioFile) {
  const scenario = fromFile(file);
  return reportOf(scenario, simulate(scenario));
}

function anomalies(file: ScenarioFile): readonly string[] {
  const { verdicts } = report(file);
  return (['lost', 'divergent', 'stale', 'twoLeaders'] as const).filter((name) => verdicts[name].length > 0);
}

test('Each preset shows its anomaly, and the safe option does not', () => {
  const expected: Readonly<Record<string, readonly [anomaly: string, safe?: Readonly<Record<string, string>>]>> = {
    'leader-by-visibility': ['lost'],
    'quorum-of-visible-nodes': ['twoLeaders'],
    'half-is-a-quorum': ['lost', { quorum: 'configured' }],
    'quorum-without-terms': ['lost'],
    'later-write-loses': ['lost'],
    'one-way-neighbours': ['divergent', { neighbours: 'mutual' }],
    'get-and-put-counter': ['lost', { keys: 'per-boot' }],
    'counter-per-node-restarted': ['lost', { keys: 'per-boot' }],
    'wall-clock-timestamps': ['lost', { clock: 'hybrid' }],
    'hybrid-clock-timestamps': ['lost'],
    'global-default-resolver': ['lost'],
    'horde-singleton': ['lost'],
    'horde-quorum-does-not-stop': ['twoLeaders'],
    'horde-quorum-of-visible-members': ['twoLeaders', { distribution: 'quorum', members: 'static' }],
    'horde-conflict-swallowed': ['twoLeaders'],
    'mnesia-without-majority': ['divergent', { majority: 'true' }],
    'mnesia-restarted-after-partition': ['lost', { majority: 'true' }],
    'mnesia-reads-on-the-minority': ['stale'],
    'raft-local-reads': ['stale', { reads: 'quorum' }],
    'lease-by-wall-clock': ['stale', { reads: 'lease' }],
    'lease-with-too-small-a-margin': ['stale', { reads: 'quorum' }],
  };
  const survived = ['majority-split', 'isolated-leader', 'even-split', 'flapping-link', 'clock-jump'];
  assert.deepEqual(
    presets.map(({ id }) => id),
    [...survived, ...Object.keys(expected)],
  );
  for (const id of survived) assert.deepEqual(anomalies(presetNamed(id)!.scenario), [], id);
  for (const [id, [anomaly, options]] of Object.entries(expected)) {
    const { scenario } = presetNamed(id)!;
    assert.ok(anomalies(scenario).includes(anomaly), id);
    if (options) assert.ok(!anomalies({ ...scenario, options }).includes(anomaly), `${id}, with the safe option`);
  }
});

test('A preset is a valid file, and is written back as it was read', () => {
  for (const { scenario } of presets) assert.deepEqual(toFile(readScenario(JSON.parse(JSON.stringify(scenario)))!), scenario);
});

const split: FileStep = { at: 1000, do: 'split', groups: [['n1']] };
const heal: FileStep = { at: 5000, do: 'heal' };
const write = (at: number, node: string, key = 'x'): FileStep => ({ at, do: 'write', node, key, value: 'same' });
const fates = (file: ScenarioFile) => report(file).operations.map(({ fate, value }) => fate ?? value);

test('Writes of equal values are still classified separately as kept, lost or absent', () => {
  assert.deepEqual(
    fates({ protocol: 'naive-election', nodes: 2, steps: [write(500, 'n1'), split, write(4000, 'n1'), write(4000, 'n2'), heal] }),
    ['kept', 'kept', 'lost'],
  );
  assert.deepEqual(
    fates({ protocol: 'raft', nodes: 3, steps: [{ ...split, groups: [['n2', 'n3']] }, write(4000, 'n1'), write(4000, 'n3'), heal] }),
    ['absent', 'kept'],
  );
});

test('Concurrent increments are merged, an add wins over a concurrent remove, and a notified singleton hands its state over', () => {
  const add = (node: string, by: number): FileStep => ({ at: 2000, do: 'add', node, key: 'x', by });
  const read: FileStep = { at: 8000, do: 'read', node: 'n1', key: 'x' };
  const remove: FileStep = { at: 2000, do: 'remove', node: 'n1', key: 'x' };
  assert.deepEqual(fates({ protocol: 'counter', nodes: 2, steps: [split, add('n1', 5), add('n2', -2), heal, read] }), [
    'merged',
    'merged',
    '3',
  ]);
  assert.deepEqual(fates({ protocol: 'crdt-map', nodes: 2, steps: [write(0, 'n1'), remove, read] }), ['kept', 'kept', undefined]);
  assert.deepEqual(fates({ protocol: 'crdt-map', nodes: 2, steps: [write(0, 'n1'), split, remove, write(3000, 'n2'), heal, read] }), [
    'kept',
    'kept',
    'kept',
    'same',
  ]);
  const steps = [split, write(4000, 'n2'), heal];
  assert.deepEqual(
    ['kill', 'notify'].flatMap((resolver) => fates({ protocol: 'global-name', options: { resolver }, nodes: 2, steps })),
    ['lost', 'kept'],
  );
});

test('A node left out of every group of a split is isolated', () => {
  const { availability } = report({ protocol: 'raft', nodes: 3, steps: [split, write(2000, 'n2')] }).verdicts;
  assert.deepEqual(
    availability.map(({ side, unknown }) => `${side} ${unknown}`),
    ['n1,n2,n3 0', 'n1 0', 'n2 1', 'n3 0'],
  );
});

test('Network settings take effect', () => {
  const ending = (protocol: string, network: ScenarioFile['network'] & {}, steps: readonly FileStep[], nodes = 2) =>
    report({ protocol, nodes, network, steps });
  const connected = (...args: Parameters<typeof ending>) =>
    ending(...args)
      .frames.at(-1)
      ?.nodes.at(-1)?.connected;
  assert.deepEqual(ending('crdt-map', { loss: 1 }, [write(0, 'n1')]).verdicts.divergent, [1]);
  assert.equal(ending('raft', { latency: [100, 100] }, [write(1000, 'n1')]).operations[0]?.answeredAt, 1200);
  assert.equal(ending('raft', { timeout: 300 }, [split, write(1100, 'n1')]).operations[0]?.answeredAt, 1400);
  assert.deepEqual([connected('horde', { tick: 10_000 }, [split]), connected('horde', {}, [split])], [['n1'], []]);
  assert.deepEqual([connected('horde', { reconnect: 0 }, [split, heal]), connected('horde', {}, [split, heal])], [[], ['n1']]);
  const cut: FileStep = { at: 0, do: 'cut', link: ['n1', 'n2'] };
  assert.deepEqual(connected('horde', { reconnect: 0, preventOverlapping: false }, [cut], 3), ['n1', 'n2']);
  assert.notDeepEqual(connected('horde', { reconnect: 0 }, [cut], 3), ['n1', 'n2']);
});

test('Every protocol runs with every option and every step, also on one node', () => {
  for (const [protocol, { options, requests }] of Object.entries(protocols)) {
    const choices = Object.entries(options).flatMap(([name, values]) => values.map((value) => ({ [name]: value })));
    const asks = requests.map((action, index) => ({
      at: 200 + index,
      do: action,
      node: 'n1',
      key: 'x',
      ...{ write: { value: '1' }, add: { by: 2 } }[action],
    }));
    const faults = [
      { do: 'cut', link: ['n1', 'n2'], oneWay: true },
      { do: 'heal', link: ['n1', 'n2'] },
      { do: 'drift', node: 'n2', rate: 0.1 },
      { do: 'clock', node: 'n3', jump: -900 },
      ...['freeze', 'thaw', 'crash', 'restart'].map((action) => ({ do: action, node: 'n3' })),
    ].map((fault, index) => ({ at: 1000 + 300 * index, ...fault }));
    for (const chosen of [{}, ...choices]) {
      for (const [nodes, steps] of [
        [1, asks],
        [3, [...asks, ...faults]],
      ] as const) {
        const scenario = readScenario({ protocol, options: chosen, nodes, steps })!;
        const trace = simulate(scenario);
        assert.ok(
          trace.operations.every(({ outcome }) => outcome === 'yes'),
          `${protocol} ${nodes}`,
        );
        assert.doesNotMatch(judge(scenario, trace).text, /undefined|NaN/);
      }
    }
  }
});

test('Every mistake in a file is reported with its path', () => {
  const errorsOf = (input: unknown) => {
    const parsed = parseScenario(input);
    return 'errors' in parsed ? parsed.errors.map(({ path }) => path) : [];
  };
  const steps = [
    { at: 1, do: 'write', node: 'n4', key: 'x', value: 5 },
    { at: 1, do: 'remove', node: 'n1', key: 'x' },
    { at: 9000, do: 'cut', link: ['n1', 'n1'], oneway: true },
    { at: 1, do: 'split', groups: [['n1'], ['n1']] },
    { at: 1, do: 'drift', node: 'n1' },
    'heal',
  ];
  assert.deepEqual(
    errorsOf({ protocol: 'raft', options: { reads: 'dirty', batch: 1 }, nodes: 3, until: 5000, network: { latency: [9, 1] }, steps }),
    [
      'options.reads',
      'network.latency',
      'steps[0].node',
      'steps[0].value',
      'steps[1].do',
      'steps[2].oneway',
      'steps[2].at',
      'steps[2].link',
      'steps[3].groups',
      'steps[4].rate',
      'steps[5]',
    ],
  );
  assert.deepEqual(
    [errorsOf([]), errorsOf({}), errorsOf({ protocol: 'constructor', nodes: 1, steps: [] })],
    [[''], ['protocol', 'nodes', 'steps'], ['protocol']],
  );
});

test('Copies that differ in an open cut leave the verdict open, unless a majority has committed the write', () => {
  const stateOf = (protocol: ScenarioFile['protocol'], ...steps: FileStep[]) => {
    const scenario = fromFile({ protocol, nodes: 3, steps });
    return judge(scenario, simulate(scenario)).state;
  };
  const writes = [split, write(4000, 'n1'), write(4500, 'n2')];
  assert.equal(stateOf('lww-register', ...writes), 'open');
  assert.equal(stateOf('lww-register', ...writes, heal), 'broken');
  assert.equal(stateOf('lww-register', split), 'kept');
  assert.equal(stateOf('raft', ...writes), 'kept');
});
