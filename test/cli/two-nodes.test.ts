/** Tests how `netsplit drill --from-tests` reports lab results, and how `check` and `review` treat its disable comment. */

import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { drill } from '../../cli/src/commands/drill';
import { editsFor } from '../../cli/src/drill/from-tests/fix';
import { reportTestDrill } from '../../cli/src/drill/from-tests/report';
import { formatNames } from '../../cli/src/format/formats';
import { labCommand } from '../../cli/src/lab/command';
import { paint } from '../../cli/src/lab/paint';
import type { StoreFailure, TestDrillReport } from '../../lab/two-nodes/result';
import { twoNodesProject as files } from '../support/two-nodes-project';
import { directory, inProcess, netsplit, read } from './netsplit';

const at = (name: string, line: number) => ({ path: `lib/${name}.ex`, line });

const codes: StoreFailure = {
  rule: 'drill-state-on-one-node',
  severity: 'error',
  message: 'Node-local state.',
  place: at('codes', 2),
  read: at('codes', 3),
  store: { name: 'the ETS table :codes', kind: 'table', declared: at('shop', 3) },
  use: 'state',
  oracle: 'test',
  test: { id: '1', name: 'redeems a code', path: 'test/codes_test.exs', line: 4 },
  steps: [
    { node: 'a', text: 'issue writes', place: at('codes', 2), role: 'write' },
    { node: 'b', text: 'redeem? misses', place: at('codes', 3), role: 'read' },
  ],
  details: ['It passes with the table shared.'],
};

const plans: StoreFailure = {
  ...codes,
  place: at('plans', 18),
  read: at('plans', 5),
  store: { name: 'the ETS table :plans', kind: 'table', declared: at('plans', 2) },
  use: 'cache',
};

const tests = { ran: 9, onTwoNodes: 2, passed: 0, tagged: 0, failing: [], inconclusive: [], notRun: 0 };
const passed = { ...plans.store, status: 'passed' } as const;

function report(root: string, { failures = [], stores = [], ...rest }: Partial<TestDrillReport>, ...args: string[]) {
  const failed = failures.map(({ store }) => ({ ...store, status: 'failed' as const }));
  const ran = { root, failures, stores: [...stores, ...failed], crashes: [], unexplained: [], tests, notes: [], ...rest };
  const command = labCommand({ ...drill, name: 'drill', run: (...given) => reportTestDrill(ran, ...given) });
  return inProcess(command, ['--from-tests', ...args], root);
}

const comment = '# netsplit:disable-for-next-line drill-state-on-one-node -- sticky sessions\n';
const projectWithDisableComment = (t: TestContext, file: keyof typeof files, code: string, more = {}) =>
  directory(t, { ...files, [file]: files[file].replace(code, comment + code), ...more });

test('each kind of drill replaces only its own entries of a baseline', async (t) => {
  const root = directory(t, files);
  const flags = ['--write-baseline', 'known.json'];
  await report(root, { failures: [codes] }, ...flags);
  const nothing = { root, failures: [], crashes: [], unexplained: [], stores: [passed], tests, notes: [] };
  await inProcess(labCommand({ ...drill, name: 'drill', run: (...given) => reportTestDrill(nothing, ...given) }), flags, root);
  assert.match(read(root, 'known.json'), /drill-state-on-one-node/);
  await report(root, nothing, '--shard=1/2', ...flags);
  assert.match(read(root, 'known.json'), /drill-state-on-one-node/);
  await report(root, nothing, ...flags);
  assert.doesNotMatch(read(root, 'known.json'), /drill-state-on-one-node/);
});

test("a failure report shows steps by node, advice, each store's result, the verdict and the next command", async (t) => {
  const { status, stdout } = await report(directory(t, files), { failures: [codes], stores: [passed] });
  assert.equal(status, 1);
  assert.equal(
    stdout.slice(stdout.indexOf('\n\n') + 2),
    `     node a                         node b
  1  issue writes  lib/codes.ex:2
  2                                 redeem? misses  lib/codes.ex:3

  It passes with the table shared.
  remedy: Keep the state in a shared store, such as the database or Redis; for pids, use a cluster-wide registry.
  design: netsplit decide --kind data --name Shop.Codes
  store: the ETS table :codes (lib/shop.ex:3)
  test: redeems a code (test/codes_test.exs:4)

  failed  the ETS table :codes (lib/shop.ex:3)
  passed  the ETS table :plans (lib/plans.ex:2)

1 of 2 stores failed on two nodes.
2 of 9 tests ran on two nodes. After your fix, run \`netsplit verify --from-tests\`.
`,
  );
});

test('every format has the finding, and a baseline hides it without calling that a pass', async (t) => {
  const root = directory(t, files);
  await report(root, { failures: [codes] }, ...formatNames.map((name) => `--output-file=${name}:out.${name}`));
  for (const name of formatNames) assert.match(read(root, `out.${name}`), /drill-state-on-one-node/, name);
  const json = JSON.parse(read(root, 'out.json'));
  assert.deepEqual(
    json.findings[0].related.map(({ path }: { path: string }) => path),
    ['lib/codes.ex', 'lib/shop.ex', 'test/codes_test.exs'],
  );
  const ran = {
    root,
    failures: [codes],
    stores: [{ ...codes.store, status: 'failed' as const }],
    crashes: [],
    unexplained: [],
    tests,
    notes: [],
  };
  const command = labCommand({ ...drill, name: 'drill', run: (...given) => reportTestDrill(ran, ...given) });
  const events = await inProcess(command, ['--from-tests', '--format=events'], root, false, { NETSPLIT_FRONT_END: 'assistant' });
  const answer = paint(JSON.parse(events.stdout).view);
  assert.match(answer, /^lib\/codes\.ex:2: error.*2\. node b: redeem\? misses.*remedy: .*1 store failed.*run `verify` with `fromTests/s);
  await report(root, { failures: [codes] }, '--write-baseline=known.json');
  const { status, stdout } = await report(root, { failures: [codes] }, '--baseline=known.json');
  assert.equal(status, 0);
  assert.match(stdout, /known {2}the ETS table :codes.*\nNo new failure/s);
});

test('a run in which no store was used across nodes is not called a pass, and groups failing tests by reason', async (t) => {
  const failing = ['no Redis\nstack', 'no Redis', 'a', 'b', 'c'].map((reason) => ({ ...codes.test, reason, stack: [] }));
  const inconclusive = [{ ...codes.test, reason: 'it exits' }];
  const stores = [{ ...codes.store, status: 'not-crossed' as const }];
  const { status, stdout } = await report(directory(t, files), { stores, tests: { ...tests, failing, inconclusive } });
  assert.equal(status, 0);
  assert.match(
    stdout,
    /not crossed {2}the ETS.*5 of 9 tests.*:4 and 1 more: no Redis\n.*and 1 more, which.*it exits\n\nNo store has a result\. Nothing was checked/s,
  );
  assert.doesNotMatch(stdout, /pass|\b0\b/);
});

test('a store that only its own socket reads is not said to have no reader', async (t) => {
  const stores = [{ ...codes.store, status: 'not-crossed' as const, reason: 'one socket' }];
  const { stdout } = await report(directory(t, files), { stores });
  assert.match(stdout, /: one socket\n.*Nothing was checked on two nodes: no test reads on one node what the other/s);
});

const unexplained = {
  test: codes.test,
  error: 'no',
  message: 'It fails.',
  place: codes.test,
  steps: codes.steps,
  stack: ['Shop.redeem/1'],
};

test('a failure without a store exits by its cause, and the next step is verify', async (t) => {
  const root = directory(t, files);
  const crash = {
    ...unexplained,
    blame: 'application',
    rule: 'drill-crash-on-two-nodes',
    severity: 'error',
    place: at('codes', 3),
  } as const;
  const [unknown, local] = [{ ...unexplained, blame: 'unknown' } as const, { ...unexplained, blame: 'test' } as const];
  const crashed = await report(
    root,
    { crashes: [crash], unexplained: [unknown] },
    ...formatNames.map((name) => `--output-file=${name}:out.${name}`),
  );
  assert.equal(crashed.status, 1);
  assert.match(crashed.stdout, /node b.*at Shop\.redeem\/1.*2 tests failed on two nodes.*run `netsplit verify --from-tests`\.\n$/s);
  for (const name of formatNames) assert.match(read(root, `out.${name}`), /drill-crash-on-two-nodes/, name);
  assert.equal((await report(root, { unexplained: [unknown], stores: [passed] })).status, 2);
  assert.equal((await report(root, { unexplained: [local] })).status, 0);
});

test('if no test ran on two nodes, the last line says which to write', async (t) => {
  const { status, stdout } = await report(directory(t, files), { tests: { ...tests, onTwoNodes: 0 } });
  assert.equal(status, 0);
  assert.match(stdout, /\nNo test ran on two nodes\. Write a test in which one visitor .*\n$/);
});

test('a stopped run exits with 2, unless it has a finding or ran out of time after a pass', async (t) => {
  const root = directory(t, files);
  for (const [why, result, expected] of [
    ['time-budget', { stores: [passed] }, 0],
    ['time-budget', {}, 2],
    ['interrupted', { stores: [passed] }, 2],
    ['error', { failures: [codes] }, 1],
  ] as const)
    assert.equal((await report(root, { ...result, stopped: { why, message: 'it stopped.' } })).status, expected, why);
});

test('flags that do not apply are refused before anything runs', async (t) => {
  const root = directory(t, files);
  for (const [args, expected] of [
    ['--from-tests --nodes 3', /cannot be combined with `--nodes`/],
    ['--from-tests --html a.html', /cannot be combined with `--html`/],
    ['--from-tests --scenario cut', /must be rolling/],
    ['--from-tests --fix --shard 1/2', /cannot be combined with `--shard`/],
    ['--from-tests a.drill.exs', /takes test files/],
    ['--fix', /requires `--from-tests`/],
    ['test/codes_test.exs', /add `--from-tests`/],
  ] as const)
    assert.match(await inProcess(drill, args.split(' '), root).then(({ stderr }) => stderr, String), expected);
});

test('an edit from check is offered, and once proven is printed by --diff or written by --fix', async (t) => {
  const root = directory(t, files);
  assert.match(
    (await report(root, { failures: [codes, plans] })).stdout,
    /--fix` tries an edit for the ETS table :plans.* your own fix, run `netsplit verify --from-tests`/,
  );
  const [edit = assert.fail()] = await editsFor(plans, root, new Map(), assert.fail);
  const failures = [codes, { ...plans, fix: { status: 'proven', edit, proof: 'It passes.', turn: 0, tried: [] } as const }];
  assert.match((await report(root, { failures }, '--diff')).stdout, /^\+ +:erpc\.multicast/m);
  assert.equal(read(root, 'lib/plans.ex'), files['lib/plans.ex']);
  const { status, stdout } = await report(root, { failures }, '--fix', '--output-file=json:out.json');
  assert.equal(status, 1);
  assert.match(stdout, /^Fixed lib\/plans\.ex:18.*No fix for lib\/codes\.ex:2.*fixed +the ETS table :plans/s);
  assert.equal(read(root, 'lib/plans.ex'), edit.files[0]?.after);
  assert.doesNotMatch((await netsplit(['check'], { cwd: root })).stdout, /on-one-node/);
  assert.equal(JSON.parse(read(root, 'out.json')).fixed[0].twoNodes.fix.status, 'proven');
});

test('a disable comment at the write or the declaration marks a store as intentionally local', async (t) => {
  for (const [root, failure] of [
    [projectWithDisableComment(t, 'lib/codes.ex', 'def issue'), { ...codes, place: at('codes', 3) }],
    [projectWithDisableComment(t, 'lib/shop.ex', ':ets.new'), { ...codes, store: { ...codes.store, declared: at('shop', 4) } }],
  ] as const) {
    const { status, stdout } = await report(root, { failures: [failure] });
    assert.equal(status, 0);
    assert.match(stdout, /local {2}the ETS table :codes .*: sticky sessions/);
  }
});

test('check and review respect the intentionally-local comment, for that store only', async (t) => {
  const check = async (cwd: string) => (await netsplit(['check', '--format=concise'], { cwd })).stdout;
  assert.match(await check(projectWithDisableComment(t, 'lib/shop.ex', ':ets.new')), /cache-cleared-on-one-node/);
  const declared = projectWithDisableComment(t, 'lib/plans.ex', 'def setup', { '.netsplit.json': '{ "cluster": true }' });
  const child = directory(t, {
    ...files,
    'lib/plans.ex': files['lib/plans.ex'].replace(/ {2}def setup.*/, ''),
    'lib/shop.ex': files['lib/shop.ex'].replace('[],', `[{Shop.Table,\n${comment}name: :plans}],`),
  });
  for (const cwd of [declared, child, projectWithDisableComment(t, 'lib/plans.ex', ':ets.delete')])
    assert.doesNotMatch(await check(cwd), /on-one-node|suppression/);
  const { stdout } = await netsplit(['review', '--format=json'], { cwd: declared });
  assert.deepEqual(stdout.match(/Local on purpose[^"]*|cache-cleared/g), ['Local on purpose: sticky sessions']);
});

test('a passing run notes that no partition was tested', async (t) => {
  const { stdout } = await report(directory(t, files), { stores: [passed] });
  assert.match(
    stdout,
    /1 store passed.*\n2 of 9 tests ran on two nodes\. No partition was tried: `netsplit drill --scenario cut`.*what a deploy loses\.\n$/,
  );
});
