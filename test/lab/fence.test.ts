/** The fence of `--explore` and `--offline`, against listeners and a folder that each test sets up. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import path from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { type Child, startChild } from '../../lab/nodes/child';
import { event } from '../../lab/nodes/protocol';
import { encloseSuite, fenceArguments } from '../../lab/race/test-fence';
import { shop } from '../support/drill-projects';
import { directorySnapshot, labEnv, openTestLab, temporaryDirectory, writeProject } from '../support/lab';
import { netsplit } from '../support/race';
import { recentPath, skipRecent } from '../support/recent-elixir';

const root = writeProject(shop(['routes'], 'Depot'));

/**
 * Sets up local listeners and a folder outside the project. `run` reports all traffic and file changes as `effects`, except connections to
 * the store, which every boot opens.
 */
async function setUpExternalServices(t: TestContext, more = {}) {
  const arrived: string[] = [];
  const outside = writeProject({ kept: 'mine', other: 'mine' });
  const listener = (name: string) => createServer(() => arrived.push(name));
  const hook = listener('hook').listen(0, '127.0.0.1');
  const local = listener('socket').listen(path.join(outside, 'socket'));
  const store = createServer((client) => client.on('data', () => arrived.push('store')).on('error', () => {})).listen(0, '127.0.0.1');
  const metrics = createSocket('udp4', () => arrived.push('metrics')).bind(0, '127.0.0.1');
  const servers = [hook, local, store, metrics];
  await Promise.all(servers.map((server) => once(server, 'listening')));
  t.after(() => servers.map((server) => server.close()));
  const [HOOK, STORE, METRICS] = [hook, store, metrics].map((server) => String((server.address() as AddressInfo).port));
  const env = { HOOK, STORE, METRICS, OUTSIDE: outside, ...more };
  const before = directorySnapshot(outside);
  const effects = () => [...arrived, ...directorySnapshot(outside).filter((file) => !before.includes(file))];
  const run = async (...args: string[]) => {
    const { status, stdout, stderr } = await netsplit(root, [...args, '--format', 'json'], { env });
    assert.notEqual(stdout, '', stderr);
    return {
      status,
      report: JSON.parse(stdout),
      effects: effects(),
    };
  };
  return { env, run, effects, listener };
}

describe('the fence', () => {
  test('an explored call that the fence blocks is dropped and listed, unless --explore-with allows it', async (t) => {
    const { env, run } = await setUpExternalServices(t, { TELL_NODEDOWN: '1' });
    const flags = '--explore --explore-without Routes --explore-with Depot.note --scenario kill --nodes 2';
    const { status, report, effects } = await run('drill', ...flags.split(' '));
    const [{ explored, calls, scenarios }] = report.drills;
    assert.deepEqual(
      explored.dropped.map(({ name, reason }: { name: string; reason: string }) => `${name}: ${reason}`),
      [
        `Depot.export/1: it meets the fence: it tries to write in ${env.OUTSIDE}`,
        `Depot.mirror/1: it meets the fence: it tries to send to 127.0.0.1:${env.STORE}`,
        `Depot.post/1: it meets the fence: it tries to connect to 127.0.0.1:${env.HOOK}`,
        `Depot.queue/1: it meets the fence: it tries to connect to 127.0.0.1:${env.HOOK}`,
      ],
    );
    assert.deepEqual(
      [status, effects.map((effect) => effect.split(' ')[0]), calls.length, scenarios[0].notes],
      [0, ['note'], 2, [`The application tried to send to 127.0.0.1:${env.STORE}, and the fence stopped it.`]],
    );
  });

  test('--offline blocks sockets, programs and file writes, and makes the drill inconclusive', async (t) => {
    const { run } = await setUpExternalServices(t);
    const setup = 'true = Enum.all?(Routes.sockets(), &match?({:error, _}, &1)); Routes.programs(); Routes.files()';
    const { status, report, effects } = await run('drill', '--offline', '--scenario', 'boot', '--nodes', '2', '--setup', setup);
    const [scenario] = report.drills[0].scenarios;
    assert.deepEqual([status, effects, report.findings, scenario.status], [2, [], [], 'inconclusive']);
    assert.match(scenario.reason, /^The application tried to connect to 127\.0\.0\.1:\d+, .* the fence stopped it\. Stub .*--offline\.$/);
  });

  test('with --offline, races with blocked calls are inconclusive, and other races pass', async (t) => {
    const { run } = await setUpExternalServices(t);
    const race = (name: string) => `race "${name}" do\n  a Depot.${name}(1)\n  b Depot.${name}(1)\nend\n`;
    // Simulates a client that keeps retrying after its race has ended.
    const retrying =
      'race "retry" do\n  a {Routes.connect(), :timer.send_interval(2, Process.whereis(Depot), :flush)}\n  b Depot.keep(1)\nend\n';
    writeProject({ 'test/netsplit/depot.race.exs': race('post') + retrying + race('keep') }, root);
    const { report, effects } = await run('race', '--offline');
    const statuses = report.scenarios.map(({ status }: { status: string }) => status);
    assert.deepEqual(
      [effects, report.findings, statuses],
      [[], [], ['inconclusive', 'inconclusive', 'passed']],
      JSON.stringify(report.scenarios),
    );
  });
});

/** Starts an epmd and a node that stand for the user's own. `visitors` lists the nodes that have connected. */
async function startOtherNode(t: TestContext) {
  const placeholder = createServer().listen(0, '127.0.0.1');
  await once(placeholder, 'listening');
  const port = String((placeholder.address() as AddressInfo).port);
  await once(placeholder.close(), 'close');
  const env = { ERL_EPMD_PORT: port, OTHER_EPMD: port, OTHER_COOKIE: randomUUID() };
  const start = (program: string, args: string[], ready: RegExp) =>
    new Promise<Child>((resolve, reject) => {
      const onOutput = () => ready.test(child.output()) && resolve(child);
      const child: Child = startChild({ program, args, cwd: temporaryDirectory(), env: { ...labEnv, ...env }, onOutput });
      void child.exited.then(() => reject(new Error(child.output())));
      t.after(child.kill);
    });
  await start('epmd', ['-address', '127.0.0.1', '-d', '-d'], /entering the main/);
  const flags = `-noinput -name other@127.0.0.1 -setcookie ${env.OTHER_COOKIE} -start_epmd false -kernel inet_dist_use_interface {127,0,0,1}`;
  const watch = 'net_kernel:monitor_nodes(true), erlang:display(ready), receive Up -> erlang:display(Up) end';
  const node = await start('erl', [...flags.split(' '), '-eval', watch], /ready/);
  return { env, visitors: () => node.output().match(/nodeup.*/g) ?? [] };
}

const stateOf = (pid: number) => spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).stdout.trim();

/** A process that has exited is listed as `Z` until it is reaped, and as `X` while that happens. */
const isRunning = (pid: number) => /^[^XZ]/.test(stateOf(pid));

/** Polls until the signal has taken effect. A peer that ran on could begin to halt, and be suspended after it has closed its socket. */
async function suspend(pid: number): Promise<void> {
  process.kill(pid, 'SIGSTOP');
  while (/^[^TXZ]/.test(stateOf(pid))) await delay(10);
}

async function checkSuite(t: TestContext, PATH: string | undefined) {
  const files = ['lib/probe.ex', 'test/test_helper.exs', 'test/suite_test.exs'];
  const project = writeProject({
    ...shop(['routes'], 'Probe'),
    ...Object.fromEntries(files.map((file) => [file, readFileSync(`test/lab/fence/${path.basename(file)}`, 'utf8')])),
  });
  const [other, HOME, before] = [await startOtherNode(t), temporaryDirectory(), directorySnapshot(project)];
  const { env, effects, listener } = await setUpExternalServices(t, { ...other.env, PATH, HOME, PROJECT: project });
  const lab = await openTestLab(project, { env, offline: true });
  t.after(() => lab.close());
  const met = new Set<string>();
  lab.fence!.onMet = (_node, target, isBoot) => met.add(isBoot ? `at boot: ${target}` : target);
  const peers: number[] = [];
  let taken = 0;
  const run = async (...args: string[]) => {
    const { output } = await lab.mixTest({
      args: [...fenceArguments, '--formatter', 'ExUnit.CLIFormatter', ...args],
      beforeGuard: (vm) => {
        vm.on(event<number>('peer_started'), (pid) => peers.push(pid));
        vm.on(event<[number, number]>('take_over'), ([port, signal]) => {
          taken = port;
          const server = listener('taken').listen(port, '127.0.0.1', () => connect(signal, '127.0.0.1').on('error', () => {}));
          t.after(() => server.close());
        });
        return encloseSuite(lab, vm);
      },
      // A suspended peer cannot halt by itself.
      afterTests: () => Promise.all(peers.filter(isRunning).map(suspend)),
    });
    assert.ok(/ tests?, 0 failures/.test(output), output);
  };

  await run();
  assert.deepEqual([peers.length, peers.filter(isRunning)], [5, []]);
  assert.deepEqual(
    new Set([...met].map((target) => target.replace(/^run .*\//, 'run '))),
    new Set([
      ...[env.HOOK, env.STORE, env.METRICS, other.env.OTHER_EPMD, taken].map((port) => `connect to 127.0.0.1:${port}`),
      `connect to "${env.OUTSIDE}/socket"`,
      'connect to the node other@127.0.0.1',
      `send to 127.0.0.1:${env.METRICS}`,
      ...['touch', 'sh', 'erl', 'epmd'].map((program) => `run ${program}`),
      'start a peer node with -boot',
      ...['tests', 'early', 'stdio', 'tcp', 'slave', 'nested'].map((vm) => `write in ${env.OUTSIDE}/${vm}`),
    ]),
  );

  met.clear();
  peers.length = 0;
  await run('--only', 'test:test the VM of the tests');
  assert.ok(met.has(`write in ${env.OUTSIDE}/tests`), 'the fence closes in a second run too');
  assert.deepEqual([effects(), other.visitors(), directorySnapshot(HOME), directorySnapshot(project)], [[], [], [], before]);
}

describe("the fence around verify's tests", () => {
  test('a suite reaches its own ports and peers, and nothing else', (t) => checkSuite(t, labEnv.PATH));
  test('so does a suite on a recent Elixir', { skip: skipRecent }, (t) => checkSuite(t, recentPath));
});
