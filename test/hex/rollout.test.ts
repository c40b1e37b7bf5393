/** Runs the command of the StatefulSet's probe on real releases. Kubernetes itself does not run. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import test from 'node:test';
import { parse } from 'yaml';
import { probeFor } from '../../design/code/ra/probe';
import { netsplit } from '../cli/netsplit';
import { labEnv, temporaryDirectory, writeProject } from '../support/lab';
import { ipv4, startNetwork, withNamespaces } from './namespaces/network';
import { buildRelease, compiledLibraries, mixNew } from './namespaces/release';
import { hexEnv } from './project';

const hostnames = [1, 2, 3].map((host) => `app${host}.shop.test`);
const dns = Object.fromEntries(hostnames.map((name, index) => [name, [ipv4(index + 1)]]));
const join = '[ok: :ok] = :erpc.multicall([peer], Shop.Store, :join, [node()])';
const designs = [
  ['ra', 'RA_DATA_DIR', '{:ok, _, []} = Shop.Store.Raft.form()'],
  ['raft-groups', 'RA_DATA_DIR', '[] = Shop.Store.Raft.form()'],
  ['khepri', 'KHEPRI_DATA_DIR', `:ok = Shop.Store.form(); for(peer <- Node.list(), do: ${join})`],
  ['mnesia', 'MNESIA_DIR', ':ok = Shop.Store.form()'],
] as const;

async function projectFor(option: string, files: Readonly<Record<string, string>> = {}): Promise<string> {
  const cwd = writeProject(files, mixNew());
  const flags = `--kind state --name store --option ${option} --set nodes=3 --set platform=hosts --code . --apply`;
  const { status, stderr } = await netsplit(['decide', ...flags.split(' ')], { cwd });
  assert.equal(status, 0, stderr);
  return cwd;
}

for (const [option, disk, form] of designs)
  test(`${option}: the probe passes before the group forms, and afterwards only for a member that is back`, withNamespaces, async (t) => {
    const root = await projectFor(option);
    const release = buildRelease(root);
    const network = await startNetwork(t, { hostnames, dns });
    const disks = temporaryDirectory();
    const [, verb, PROBE] = parse(probeFor('shop', 'shop', [disk])).startupProbe.exec.command;
    const env = { PROBE, RELEASE_COOKIE: 'only-for-this-test', CLUSTER_NODES: hostnames.map((name) => `shop@${name}`).join() };
    const run = (host: number, command: string) => network.start(host, command, root, { ...env, [disk]: `${disks}/${host}` });
    const start = async (host: number, peers: number) => {
      const node = run(host, `${release} start_iex`);
      await node.until(`length(Node.list()) >= ${peers} and List.keymember?(Application.started_applications(), :shop, 0)`);
      return node;
    };
    const probe = `${release} ${verb} "$PROBE"`;
    const passes = (host: number) => run(host, `until ${probe}; do :; done`).succeeds();
    const fails = async (host: number) => assert.match(await run(host, `! ${probe}`).succeeds(), /MatchError|\(exit\)/);

    const task = `${release} eval '{:ok, _} = Application.ensure_all_started(:shop)'`;
    await network.start(1, task, root).succeeds();
    await network.start(1, task, root, { [disk]: `${disks}/task` }).succeeds();
    assert.ok(!existsSync(`${disks}/task`), 'The task started a store of its own.');
    const first = await start(1, 0);
    await run(1, probe).succeeds();
    await Promise.all([start(2, 2), start(3, 2)]);
    assert.equal(await first.evaluate(`${form}; :formed`), ':formed');
    await passes(3);

    await network.kill(3);
    await start(3, 2);
    await passes(3);

    for (const host of [3, 2, 1]) await network.kill(host);
    await start(3, 0);
    await fails(3);
    await Promise.all([start(1, 2), start(2, 2)]);
    await Promise.all([1, 2, 3].map(passes));

    await network.kill(3);
    rmSync(`${disks}/3`, { recursive: true });
    await start(3, 2);
    await fails(3);
  });

test('with releases.exs, the release has the old and the new settings, and development and tests start', async () => {
  const cwd = await projectFor('ra', { 'config/releases.exs': 'import Config\n\nconfig :shop, own: :kept\n' });
  const run = (program: string, args: readonly string[], env = {}) =>
    execFileSync(program, args, { cwd, env: { ...labEnv, ...hexEnv, ...env }, encoding: 'utf8', stdio: 'pipe' });
  run('mix', ['format', '--check-formatted']);
  const settings = 'IO.write([inspect(Application.get_env(:shop, :own)), Application.get_env(:ra, :data_dir)])';
  assert.equal(run(buildRelease(cwd), ['eval', settings], { RA_DATA_DIR: '/data' }), ':kept/data');
  for (const MIX_ENV of ['dev', 'test'])
    run('mix', ['run', '-e', '{:ok, _, _} = :ra.members({:store, node()})'], { MIX_ENV, ERL_LIBS: compiledLibraries() });
});
