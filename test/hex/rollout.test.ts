/** Runs the command of the StatefulSet's probe on real releases. Kubernetes itself does not run. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import test from 'node:test';
import { parse } from 'yaml';
import { applicationModule } from '../../design/code/supervision';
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
  await generate(cwd, option, 'hosts');
  return cwd;
}

async function generate(cwd: string, option: string, platform: string, name = 'store'): Promise<void> {
  const flags = `--kind state --name ${name} --option ${option} --set nodes=3 --set platform=${platform} --code . --apply`;
  const { status, stderr } = await netsplit(['decide', ...flags.split(' ')], { cwd });
  assert.equal(status, 0, stderr);
}

/** Copies the probe's module from the same design on Kubernetes, and returns the manifest's command. */
async function addProbe(root: string, option: string): Promise<readonly string[]> {
  const other = mixNew();
  await generate(other, option, 'kubernetes');
  const read = (path: string) => readFileSync(`${other}/${path}`, 'utf8');
  writeProject({ 'lib/shop/startup_probe.ex': read('lib/shop/startup_probe.ex') }, root);
  return parse(read('k8s/shop.yaml')).spec.template.spec.containers[0].startupProbe.exec.command;
}

for (const [option, disk, form] of designs)
  test(`${option}: the probe passes before the group forms, and afterwards only for a member that is back`, withNamespaces, async (t) => {
    const root = await projectFor(option);
    const [, verb, PROBE = ''] = await addProbe(root, option);
    const release = buildRelease(root);
    const network = await startNetwork(t, { hostnames, dns });
    const disks = temporaryDirectory();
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

test('in an umbrella, only the release that has the stores needs their variables, and its probe covers both', async () => {
  const member = (app: string, module: string) => ({
    [`apps/${app}/mix.exs`]: `defmodule ${module}.MixProject do
  use Mix.Project

  def project do
    [app: :${app}, version: "1.0.0", build_path: "../../_build", config_path: "../../config/config.exs", deps: deps()]
  end

  def application, do: [extra_applications: [:logger], mod: {${module}.Application, []}]

  defp deps do
    []
  end
end
`,
    [`apps/${app}/lib/${app}/application.ex`]: applicationModule(module),
  });
  const releases = ['shop', 'mailer'].map((app) => `${app}: [include_erts: false, strip_beams: false, applications: [${app}: :permanent]]`);
  const cwd = writeProject({
    'mix.exs': `defmodule Both.MixProject do
  use Mix.Project
  def project, do: [apps_path: "apps", version: "1.0.0", consolidate_protocols: false, releases: [${releases.join(', ')}]]
end
`,
    'config/config.exs': 'import Config\n',
    ...member('shop', 'Shop'),
    ...member('mailer', 'Mailer'),
  });
  await generate(`${cwd}/apps/shop`, 'ra', 'kubernetes', 'ra_store');
  // The topology for hosts replaces that for Kubernetes, so the release asks no DNS server.
  await generate(`${cwd}/apps/shop`, 'mnesia', 'hosts', 'mnesia_store');
  // As in `buildRelease`, the compiled libraries stand in for the dependencies.
  const mix = readFileSync(`${cwd}/apps/shop/mix.exs`, 'utf8');
  writeProject(
    { 'apps/shop/mix.exs': mix.replace('deps: deps()', 'unused_deps: deps()').replace('[:logger', '$&, :ra, :libcluster') },
    cwd,
  );
  const run = (program: string, args: readonly string[], env = {}, input = '') =>
    spawnSync(program, args, { cwd, env: { ...labEnv, ...hexEnv, ...env }, encoding: 'utf8', input });
  const probe = 'apps/shop/lib/shop/startup_probe.ex';
  for (const args of [
    ['format', '--check-formatted', 'config/runtime.exs', probe],
    ['release', 'shop'],
    ['release', 'mailer'],
  ]) {
    const { status, stderr } = run('mix', args, { MIX_ENV: 'prod', ERL_LIBS: compiledLibraries() });
    assert.equal(status, 0, stderr);
    assert.ok(!stderr.includes('startup_probe.ex'), stderr);
  }

  const boot = (app: string, code: string, env = {}) => {
    const input = `IO.puts("booted: #{inspect(${code})}"); System.halt()\n`;
    const { stdout, stderr } = run(
      `${cwd}/_build/prod/rel/${app}/bin/${app}`,
      ['start_iex'],
      { RELEASE_DISTRIBUTION: 'none', ...env },
      input,
    );
    return stdout + stderr;
  };
  assert.match(boot('mailer', '{is_pid(Process.whereis(Mailer.Supervisor)), Application.get_all_env(:ra)}'), /booted: \{true, \[\]\}/);
  assert.match(boot('shop', ':ok'), /could not fetch environment variable "RA_DATA_DIR"/);
  const disks = temporaryDirectory();
  const env = { RA_DATA_DIR: `${disks}/ra`, MNESIA_DIR: `${disks}/mnesia`, CLUSTER_NODES: 'nonode@nohost' };
  assert.match(boot('shop', 'Shop.StartupProbe.check!()', env), /booted: :ok/);
  // `Heal` would start Mnesia again while the probe waits for Raft's election.
  assert.match(boot('shop', '{:sys.suspend(Shop.MnesiaStore.Heal), :mnesia.stop(), Shop.StartupProbe.check!()}', env), /check_mnesia!/);
  assert.match(boot('shop', '{:ra.stop_server(:default, {:ra_store, node()}), Shop.StartupProbe.check!()}', env), /check_raft!/);
});
