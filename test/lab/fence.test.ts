/** The fence of `--explore` and `--offline`, against listeners and a folder that each test sets up. */
import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { shop } from '../support/drill-projects';
import { directorySnapshot, writeProject } from '../support/lab';
import { netsplit } from '../support/race';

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
  const run = async (...args: string[]) => {
    const { status, stdout, stderr } = await netsplit(root, [...args, '--format', 'json'], { env });
    assert.notEqual(stdout, '', stderr);
    return {
      status,
      report: JSON.parse(stdout),
      effects: [...arrived, ...directorySnapshot(outside).filter((file) => !before.includes(file))],
    };
  };
  return { env, run };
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
