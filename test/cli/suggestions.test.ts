/** Tests suggestions in the CLI, and the lowering of severities in projects without a cluster. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { applyPatch } from 'diff';
import { directory, elapsedSource, fixableSource, fixedSource, netsplit } from './netsplit';

const fixture = (file: string) => readFileSync(path.join('test/fixtures', file), 'utf8');
const counter = fixture('four-bugs/lib/depot/counter.ex');
const prices = fixture('lsp/no-cluster/lib/prices.ex');
const application = {
  'mix.exs': 'defmodule A.MixProject do\n  use Mix.Project\n  def project, do: [app: :a]\n  def application, do: [mod: {A, []}]\nend\n',
  'lib/a.ex': 'defmodule A do\n  use Application\n  def start(_, _), do: Supervisor.start_link([], strategy: :one_for_one)\nend\n',
};

async function findingsIn(t: TestContext, files: Record<string, string>) {
  const { stdout } = await netsplit(['check', '--format', 'json'], { cwd: directory(t, { ...application, ...files }) });
  return JSON.parse(stdout).findings;
}

test('--fix never applies a template, and pretty output shows its caveat but no diff', async (t) => {
  const cwd = directory(t, { 'counter.ex': counter });
  const { status, stdout } = await netsplit(['check', '--fix', '--unsafe-fixes', '--format', 'pretty'], { cwd });
  assert.equal(status, 1);
  assert.equal(readFileSync(path.join(cwd, 'counter.ex'), 'utf8'), counter);
  assert.match(stdout, /= suggestion: Write with a compare-and-set.* \(fill in\)\n +The store must supply/);
  assert.doesNotMatch(stdout, /\+ .*compare_and_set/);
  assert.match(stdout, /1 has a suggestion/);
});

test('JSON has each suggestion with its tab stops, and no fix', async (t) => {
  const [{ fix, suggestions }] = await findingsIn(t, { 'lib/counter.ex': counter });
  assert.equal(fix, undefined);
  assert.equal(suggestions.length, 1);
  assert.equal(suggestions[0].class, 'template');
  const [{ path: file, newText, tabStops }] = suggestions[0].edits;
  assert.deepEqual([file, newText.slice(tabStops[0].start, tabStops[0].end)], ['lib/counter.ex', 'compare_and_set']);
});

test('a fix that would exceed the line length wraps the line', async (t) => {
  const line = `    length(${'v'.repeat(57)}) >= div(length(members), 2)`;
  const [{ fix }] = await findingsIn(t, { 'lib/b.ex': `defmodule B do\n  def won_vote?(members) do\n${line}\n  end\nend\n` });
  assert.equal(fix.class, 'fix');
  assert.equal(fix.edits[0].newText, `${line.replace('>= ', '>=\n      ')} + 1\n`);
});

const withCall = (call: string) => prices.replace(/end\n$/, `\n  def peers, do: ${call}\nend\n`);
const oneReplica = 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: a\nspec:\n  replicas: 1\n';

const circumstances: readonly (readonly [string, Record<string, string>, string])[] = [
  ['nothing shows a cluster', {}, 'info'],
  ['the configuration declares one', { '.netsplit.json': '{ "cluster": true }' }, 'error'],
  ...['Node.list()', ':global.registered_names()', ':pg.start_link(:kiosk)', ':ra.overview()', '{:global, __MODULE__}'].map(
    (call) => [`the file has ${call}`, { 'lib/prices.ex': withCall(call) }, 'error'] as const,
  ),
  ['the configuration denies one', { 'lib/prices.ex': withCall('Node.list()'), '.netsplit.json': '{ "cluster": false }' }, 'info'],
  ['one instance is deployed', { 'lib/prices.ex': withCall('Node.list()'), 'k8s/a.yaml': oneReplica }, 'info'],
  [
    'unconnected replicas have a global name',
    { 'lib/prices.ex': withCall('{:global, :a}'), 'k8s/a.yaml': oneReplica.replace('s: 1', 's: 3') },
    'info',
  ],
  ['one instance is deployed, but a cluster declared', { 'k8s/a.yaml': oneReplica, '.netsplit.json': '{ "cluster": true }' }, 'error'],
];

for (const [what, files, severity] of circumstances) {
  test(`a finding that needs a cluster is ${severity} where ${what}`, async (t) => {
    const [finding, ...others] = await findingsIn(t, { 'lib/prices.ex': prices, ...files });
    assert.deepEqual([finding.rule, finding.severity, others], ['pubsub-pool-size-varies', severity, []]);
  });
}

test('the four classic bugs are errors or warnings in an application that does not call them yet', async (t) => {
  const names = ['counter', 'election', 'lease', 'quorum'];
  const findings = await findingsIn(
    t,
    Object.fromEntries(names.map((name) => [`lib/${name}.ex`, fixture(`four-bugs/lib/depot/${name}.ex`)])),
  );
  assert.deepEqual(
    findings.map(({ severity }: { severity: string }) => severity),
    ['warning', 'warning', 'warning', 'error'],
  );
});

test('a non-boolean `cluster` setting is reported with its position', async (t) => {
  const cwd = directory(t, { ...application, '.netsplit.json': '{ "cluster": "yes" }' });
  const { status, stderr } = await netsplit(['check'], { cwd });
  assert.equal(status, 2);
  assert.match(stderr, /\.netsplit\.json:1:14.*`cluster` must be `true` or `false`, not a string/);
});

test('--apply-suggestion writes the suggestion, with the line ends of the file', async (t) => {
  const election = fixture('four-bugs/lib/depot/election.ex').replaceAll('\n', '\r\n');
  const cwd = directory(t, { ...application, 'lib/election.ex': election });
  const { status, stdout, stderr } = await netsplit(['check', '--apply-suggestion', 'lib/election.ex:3'], { cwd });
  assert.equal(status, 0, stderr);
  assert.ok(stdout.includes('+    if leader_dead?() and may_lead?() do\n'), stdout);
  assert.match(stderr, /set `CLUSTER_SIZE` on every node.*\n.*applied: Require a majority/);
  const text = readFileSync(path.join(cwd, 'lib/election.ex'), 'utf8');
  assert.ok(text.includes('    if leader_dead?() and may_lead?() do\r\n'), text);
  assert.doesNotMatch(text, /[^\r]\n|[\uFDD0-\uFDD2]/);
});

test('--choice picks among the suggestions', async (t) => {
  const clock = 'defmodule Clock do\n  def expiry, do: System.system_time() + 60\nend\n';
  const diffs = [];
  for (const choice of ['1', '2']) {
    const cwd = directory(t, { ...application, 'lib/clock.ex': clock });
    const { status, stdout, stderr } = await netsplit(['check', '--apply-suggestion', 'lib/clock.ex:2', '--choice', choice], { cwd });
    assert.equal(status, 0, stderr);
    diffs.push(/^\+.*system_time\(:(\w+)\)/m.exec(stdout)?.[1]);
  }
  assert.deepEqual(diffs.sort(), ['millisecond', 'second']);
});

test('--apply-suggestion writes nothing for an invalid location, choice or flag combination', async (t) => {
  const cwd = directory(t, { 'counter.ex': counter });
  const mistakes: readonly (readonly [string, RegExp])[] = [
    ['counter.ex:1', /no finding at counter\.ex:1 has a fix or a suggestion\. Lines of this file that have one: \d/],
    ['counter.ex', /`--apply-suggestion counter\.ex`: expected PATH:LINE/],
    ['counter.ex:6 --choice 3', /has only 2 suggestions/],
    ['counter.ex:6 --fix', /cannot be combined with `--fix`/],
    ['counter.ex:6 --output-file json:out.json', /cannot be combined with `--output-file`/],
    ['counter.ex:6 --write-baseline known.json', /cannot be combined with `--write-baseline`/],
  ];
  await Promise.all(
    mistakes.map(async ([args, message]) => {
      const { status, stderr } = await netsplit(['check', '--apply-suggestion', ...args.split(' ')], { cwd });
      assert.equal(status, 2);
      assert.match(stderr, message);
    }),
  );
  assert.equal(readFileSync(path.join(cwd, 'counter.ex'), 'utf8'), counter);
});

test('--apply-suggestion changes no file if one of them has invalid bytes', async (t) => {
  const files = {
    'mix.exs': 'defmodule A.MixProject do\n  use Mix.Project\n  def project, do: [app: :a, deps: [{:oban, "~> 2.19"}]]\nend\n',
    'config/config.exs': 'import Config\nconfig :a, Oban, queues: [default: 10], shutdown_grace_period: 60_000\n',
    'k8s/a.yaml':
      'kind: Deployment\nspec:\n  template:\n    spec:\n      terminationGracePeriodSeconds: 30\n      containers: [{ name: a, image: a }]\n',
    Dockerfile: Buffer.from('# café\nFROM elixir\nRUN mix release\nCMD bin/migrate && bin/a start\n', 'latin1'),
  };
  const cwd = directory(t, files);
  const { status, stderr } = await netsplit(['check', '--apply-suggestion', 'k8s/a.yaml:5'], { cwd });
  assert.equal(status, 2);
  assert.match(stderr, /nothing was changed: Dockerfile is not UTF-8 \(invalid byte on line 1\)/);
  for (const [file, content] of Object.entries(files)) assert.deepEqual(readFileSync(path.join(cwd, file)), Buffer.from(content), file);
});

test('--apply-suggestion gives advice for a finding without an edit', async (t) => {
  const cwd = directory(t, { 'a.ex': 'defmodule A do\n  def evict(node), do: Node.disconnect(node)\nend\n' });
  const { status, stderr } = await netsplit(['check', '--apply-suggestion', 'a.ex:2'], { cwd });
  assert.equal(status, 2);
  assert.match(stderr, /a\.ex:2 has no edit\. .+ run `netsplit explain node-disconnect-overlap`/);
});

const quorum =
  'defmodule Votes do\n  def reached?(acks, cluster_size) do\n    quorum = div(cluster_size, 2)\n    length(acks) >= quorum\n  end\nend\n';

test('--apply-suggestion applies the safe or unsafe fix of its line, and no other', async (t) => {
  for (const [line, expected, needsReview] of [
    [4, quorum.replace(', 2)', ', 2) + 1') + fixableSource, true],
    [9, quorum + fixedSource, false],
  ] as const) {
    const cwd = directory(t, { 'a.ex': quorum + fixableSource });
    const { status, stderr } = await netsplit(['check', '--apply-suggestion', `a.ex:${line}`], { cwd });
    assert.equal(status, 0, stderr);
    assert.equal(readFileSync(path.join(cwd, 'a.ex'), 'utf8'), expected);
    assert.equal(stderr.includes('Review this fix'), needsReview);
  }
});

test('--apply-suggestion with --diff prints the same change as a patch, and writes nothing', async (t) => {
  for (const [text, line] of [
    [quorum + elapsedSource, 4],
    [elapsedSource, 5],
    [counter, 6],
  ] as const) {
    const cwd = directory(t, { 'a.ex': text });
    const args = ['check', '--apply-suggestion', `a.ex:${line}`];
    const { stdout, stderr } = await netsplit([...args, '--diff'], { cwd });
    assert.match(stderr, /would apply: /);
    assert.equal(readFileSync(path.join(cwd, 'a.ex'), 'utf8'), text);
    assert.equal((await netsplit(args, { cwd })).status, 0);
    assert.equal(applyPatch(text, stdout), readFileSync(path.join(cwd, 'a.ex'), 'utf8'));
  }
});
