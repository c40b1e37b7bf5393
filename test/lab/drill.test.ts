/** `netsplit drill` on real nodes: each oracle finds its fault in a small application, and is silent on the correct designs. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { locationOfText, shop } from '../support/drill-projects';
import { type Files, mixExs, writeProject } from '../support/lab';
import { netsplit } from '../support/race';

interface Finding {
  readonly rule: string;
  readonly path: string;
  readonly range: { readonly start: { readonly line: number } };
  readonly message: string;
}

/**
 * Runs a drill and asserts its findings. Planted bugs are permanent, so a short settle time is enough. Correct applications get a longer
 * one, for busy machines.
 */
async function drill(files: Files, scenarios: string, expected: readonly string[], ...flags: string[]) {
  const root = writeProject(files);
  const named = scenarios.split(' ').flatMap((name) => ['--scenario', name]);
  const settle = ['--settle', expected.length > 0 ? '5s' : '30s'];
  const { status, stdout, stderr } = await netsplit(root, [
    'drill',
    ...named,
    ...settle,
    ...flags,
    '--format',
    'events',
    '--history',
    'h.json',
  ]);
  assert.notEqual(stdout, '', stderr);
  const report = JSON.parse(stdout.trim().split('\n').at(-1) ?? '');
  const findings: readonly Finding[] = report.findings;
  const shown = JSON.stringify([findings, report.drills[0].scenarios]);
  const actual = findings.map(({ rule, path, range }) => `${rule} ${path}:${range.start.line}`);
  assert.deepEqual(actual.sort(), [...expected].sort(), `${actual.join(', ')}\n${shown}`);
  assert.deepEqual([status, report.drills[0].status], expected.length > 0 ? [1, 'failed'] : [0, 'passed'], shown);
  if (expected.some((each) => each.startsWith('drill-process-duplicated')))
    assert.match(stdout, /"waiting up to 5 s for the cluster to recover"/);
  return { root, report, messages: findings.map(({ message }) => message).join('\n') };
}

const orders = ['--write', 'Orders.add(i)', '--observe', 'Orders.all()'];
const twoNodes = ['--nodes', '2'];
const leader = ['--at-most-one', 'Lease.leader?()'];
const billing = locationOfText('names', '{:global, __MODULE__}');
const duplicateProcessFinding = `drill-process-duplicated ${locationOfText('names', ':global.register_name(__MODULE__')}`;
const twoLeaders = [`drill-invariant-broken ${locationOfText('lease', '# leads')}`];

describe('netsplit drill', { concurrency: 3 }, () => {
  test('correct designs pass the console, cut and kill scenarios, and a store that merges loses no acknowledged write', async () => {
    const children =
      'Keeper, {Scheduler, :stop}, Standby, Worker, LongPoll, {Peers, :careful}, {Stats, :all}, Mailer, {Tables, :rejoin}, Uploads, {Orders, :union}';
    const files = shop(['names', 'peers', 'stores', 'roster'], children);
    const setup = ['--setup', 'Session.start(1, :infinity); Session.start(2, 4_000)'];
    const { report } = await drill(files, 'console cut kill', [], ...setup, ...orders);
    assert.ok(report.drills[0].watched.names.includes('Billing'));
    assert.ok(report.drills[0].watched.views.includes("Mnesia's running nodes"));
    const { acknowledged, indeterminate, lost, duplicated } = report.drills[0].watched.writes;
    assert.deepEqual([acknowledged > 0, indeterminate > 0, lost, duplicated], [true, true, 0, 0]);
  });

  test('reports a shutdown that hangs', async () => {
    await drill(shop(['peers'], 'Handoff'), 'rolling', [`drill-stop-hangs ${locationOfText('peers', ':taken_over')}`], ...twoNodes);
  });

  test('correct designs keep their state in the meet and rolling scenarios', async () => {
    const files = shop(['names', 'stores'], 'Keeper, {Scheduler, :stop}, Standby, {Orders, :union}');
    await drill(files, 'meet rolling', [], ...twoNodes, '--setup', 'Orders.add(1)', '--observe', 'Orders.all()');
  });

  test('the invariants of a drill file apply during a cut', async () => {
    const invariants = 'drill "strict" do\n  unique_name Billing\n  always "has a peer", Node.list() != []\nend\n';
    const files = { ...shop(['names'], 'Keeper'), 'test/netsplit/strict.drill.exs': `version 1\n${invariants}` };
    await drill(
      files,
      'cut',
      [`drill-invariant-broken ${billing}`, 'drill-invariant-broken test/netsplit/strict.drill.exs:4'],
      ...twoNodes,
    );
  });

  test('a majority lease on the monotonic clock has one holder', async () => {
    await drill(shop(['lease'], 'Lease'), 'freeze clock', [], ...leader);
  });

  test('reports a duplicate singleton, a split Mnesia, a timeout crash and lost writes after a cut', async () => {
    const files = shop(['names', 'peers', 'stores'], '{Scheduler, :ignore}, {Tables, :stay}, Stats, Mailer, {Orders, :first_node_wins}');
    const expected = [
      duplicateProcessFinding,
      `drill-mnesia-split ${locationOfText('stores', ':mnesia.start()')}`,
      `drill-process-crashes ${locationOfText('peers', '# times out')}`,
      `drill-write-lost ${locationOfText('stores', '# adds an order')}`,
    ];
    const { root, report, messages } = await drill(files, 'cut', expected, ...orders);
    assert.match(messages, /acknowledged writes of Orders\.add\(i\) are lost after a partition heals/);
    assert.ok(report.drills[0].watched.writes.lost > 0);
    const rendered = await netsplit(root, ['drill', '--render', 'h.json', '--format', 'json'], { env: { PATH: '' } });
    assert.deepEqual(JSON.parse(rendered.stdout).findings, report.findings);
  });

  test('reports duplicated writes in a store that merges by appending', async () => {
    const expected = [`drill-write-duplicated ${locationOfText('stores', '# adds an order')}`];
    await drill(shop(['stores'], '{Orders, :append}'), 'kill', expected, ...orders);
  });

  test('a lease that never expires has two holders after a freeze', async () => {
    const { messages } = await drill(shop(['lease'], '{Lease, expires: false}'), 'freeze', twoLeaders, ...leader);
    assert.match(messages, /^Split brain after frozen node \w wakes up/);
  });

  test('a lease on the wall clock has two holders after a clock step', async () => {
    const { messages } = await drill(shop(['lease'], '{Lease, clock: :wall}'), 'clock', twoLeaders, ...leader);
    assert.match(messages, /^Split brain after the clock of node \w is stepped/);
  });

  test('reports a singleton that no node takes over, in an umbrella', async () => {
    const files = {
      'mix.exs': 'defmodule Umbrella.MixProject do\n  use Mix.Project\n  def project, do: [apps_path: "apps"]\nend\n',
      'apps/web/mix.exs': mixExs('web', { project: 'build_path: "../../_build", deps: [{:shop, in_umbrella: true}]' }),
      ...shop(['names'], '%{id: 1, start: {Billing, :start_or_ignore, []}}', 'apps/shop/'),
    };
    const { messages } = await drill(files, 'kill', [`drill-process-lost apps/shop/${billing}`], ...twoNodes);
    assert.equal(messages, 'Billing has no registered process after node a is killed: no node takes over, so calls to it fail.');
  });

  test('reports writes that fail on healthy nodes while another node drains', async () => {
    const flags = [...twoNodes, '--write', 'Drain.add(i)', '--observe', 'Orders.all()'];
    const files = shop(['roster', 'stores'], 'Drain, {Orders, :union}');
    const { report } = await drill(files, 'rolling', [`drill-calls-fail ${locationOfText('roster', '# needs every node')}`], ...flags);
    assert.match(report.findings[0].drill.details[1], /calls on node \w: \(exit\) .*no process/);
  });

  test('reports a killed node that stays listed, ignores a remote shell, and masks secrets', async () => {
    const expected = [`drill-dead-node-listed ${locationOfText('roster', '# lists the nodes')}`];
    const flags = [...twoNodes, '--observe', 'Directory.nodes()'];
    const { root, report } = await drill(shop(['roster'], 'Directory'), 'console kill', expected, ...flags);
    assert.equal(report.drills[0].scenarios[0].status, 'passed');
    assert.doesNotMatch(readFileSync(`${root}/h.json`, 'utf8'), /hunter2/);
  });

  test('an `eventually` invariant catches a custom-named console that stays listed', async () => {
    const lines = 'console_name "debug"\n  eventually "current", Enum.sort(Directory.nodes().members) == Enum.sort([node() | Node.list()])';
    const files = {
      ...shop(['roster'], 'Directory'),
      'test/netsplit/a.drill.exs': `version 1\ndrill "a" do\n  nodes 2\n  ${lines}\nend\n`,
    };
    const { messages } = await drill(files, 'console', [`drill-invariant-broken ${locationOfText('roster', '# lists the nodes')}`]);
    assert.equal(messages, 'Invariant "current" does not become true on nodes a and b when a node without the application leaves.');
  });

  test('reports a restarted node that cannot rejoin', async () => {
    await drill(shop(['peers'], 'Bouncer'), 'kill', ['drill-views-differ lib/shop.ex:2'], ...twoNodes);
  });

  test('reports a singleton that still runs twice after separate nodes connect', async () => {
    await drill(shop(['names'], '{Scheduler, :ignore}, Standby'), 'meet', [duplicateProcessFinding], ...twoNodes);
  });

  test('reports a deadlock when two nodes connect', async () => {
    await drill(shop(['peers'], 'Greeter'), 'meet', [`drill-deadlock ${locationOfText('peers', '# waits for its peer')}`], ...twoNodes);
  });

  test('reports state that is lost when a node restarts', async () => {
    const flags = [...twoNodes, '--setup', 'Flags.put_everywhere(:on)', '--observe', 'Flags.get()'];
    await drill(shop(['stores'], ''), 'kill', [`drill-state-lost ${locationOfText('stores', '# reads the flag')}`], ...flags);
  });

  test('reports state that exists on only one node', async () => {
    const flags = [...twoNodes, '--setup', 'Flags.put(:on)', '--observe', 'Flags.get()'];
    await drill(shop(['stores'], ''), 'boot', [`drill-state-differs ${locationOfText('stores', '# reads the flag')}`], ...flags);
  });

  test('reports an application exit caused by a remote console, with the crashes as its steps', async () => {
    const expected = [`drill-application-exits ${locationOfText('peers', '# asks a peer')}`];
    const { report } = await drill(shop(['peers'], '{Peers, :trusting}'), 'console', expected, ...twoNodes);
    assert.match(JSON.stringify(report.findings[0].drill.steps), /Peers crashes.*too many restarts of Peers/);
  });
});
