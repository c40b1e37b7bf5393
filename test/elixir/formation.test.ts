/**
 * Boots misconfigured projects as real releases on loopback, before and after the change that the finding advises. `dns_cluster` and
 * libcluster are not installed, so a second instance of the release stands in for them: it connects to the name that the formation model
 * predicts, with the loopback address in place of a DNS result.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { after, before, type TestContext } from 'node:test';
import { type Files, formationIn } from '../support/formation';
import { freePort } from '../support/free-port';
import { writeProject } from '../support/lab';
import { beamEnv, run } from './beam';

const root = mkdtempSync(path.join(tmpdir(), 'netsplit-formation-'));
after(() => rmSync(root, { recursive: true, force: true }));

const project: Files = {
  'mix.exs': `defmodule Shop.MixProject do
  use Mix.Project
  def project, do: [app: :shop, version: "1.0.0", consolidate_protocols: false, releases: [shop: [include_erts: false, strip_beams: false]]]
  def application, do: [mod: {Shop.Application, []}]
end`,
  'lib/shop/application.ex': `defmodule Shop.Application do
  use Application

  def start(_type, _args) do
    if name = System.get_env("DIAL") do
      IO.puts("connected: #{Node.connect(String.to_atom(name))}")
      System.halt()
    end

    IO.puts("booted")
    Supervisor.start_link([], strategy: :one_for_one)
  end

  def discovery do
    children = [{Cluster.Supervisor, [[main: [strategy: Cluster.Strategy.DNSPoll, config: [query: "nodes.example", node_basename: "shop"]]]]}]
    Supervisor.start_link(children, strategy: :one_for_one)
  end
end`,
  Dockerfile: 'FROM elixir\nCOPY . .\nRUN mix release\n',
};

const kubernetes = {
  'app.yaml': `kind: Deployment
metadata: {name: shop}
spec:
  replicas: 2
  template:
    spec:
      containers:
        - {name: shop, image: shop, env: [{name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]}`,
};

const script = (distribution: string, name: string, more = '') => ({
  'rel/env.sh.eex': `export RELEASE_DISTRIBUTION=${distribution}\nexport RELEASE_NODE="${name}"\n${more}`,
});

/** Starts a process, and returns its output once that matches or the process has ended. */
function outputOf(t: TestContext, command: string, args: readonly string[], env: NodeJS.ProcessEnv, until: RegExp): Promise<string> {
  const child = spawn(command, args, { env, cwd: root, stdio: ['ignore', 'pipe', 'pipe'] });
  const closed = once(child, 'exit');
  t.after(() => (child.kill('SIGKILL') ? closed : undefined));
  return new Promise((resolve) => {
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => until.test((output += chunk)) && resolve(output));
    child.on('close', () => resolve(output));
  });
}

const cases = [
  ['short-names', { ...kubernetes, ...script('sname', '$RELEASE_NAME@$POD_IP') }, '127.0.0.1', /Can't set short node name/],
  [
    'short-names',
    { ...kubernetes, ...script('name', '$RELEASE_NAME@$POD_IP'), 'rel/vm.args.eex': '-sname shop@localhost\n' },
    '127.0.0.1',
    /seems to be in use/,
  ],
  ['basename-differs', { ...kubernetes, ...script('name', `\${RELEASE_NAME}_web@$POD_IP`) }, '127.0.0.1', /connected: false/],
  ['host-differs', { ...kubernetes, ...script('name', '$RELEASE_NAME@shop.example') }, '127.0.0.1', /connected: false/],
  [
    'cookie-read-as-flag',
    { ...kubernetes, ...script('name', '$RELEASE_NAME@$POD_IP', 'export RELEASE_COOKIE=-abc') },
    '127.0.0.1',
    /connected: false/,
  ],
  [
    'ipv6-without-proto-dist',
    { 'fly.toml': 'app = "shop"', ...script('name', '$RELEASE_NAME@$FLY_PRIVATE_IP') },
    '::1',
    /connected: false/,
  ],
] as const;

const correctedFiles = {
  '127.0.0.1': { ...kubernetes, ...script('name', '$RELEASE_NAME@$POD_IP') },
  '::1': { 'fly.toml': 'app = "shop"', ...script('name', '$RELEASE_NAME@$FLY_PRIVATE_IP', 'export ERL_AFLAGS="-proto_dist inet6_tcp"') },
};

/** Builds one release for each `rel` folder in its arguments, beside that folder. */
const buildReleases = `for rel <- System.argv() do
  File.rm_rf!("rel")
  File.cp_r!(rel, "rel")
  Mix.Task.rerun("release", ["--quiet", "--path", Path.join(Path.dirname(rel), "release")])
end`;

/** The folders of the project's variants, by the files that they add. */
const folders = new Map<Files, string>();

before(() => {
  for (const given of [...cases.map(([, faulty]) => faulty), ...Object.values(correctedFiles)])
    folders.set(given, writeProject(given, mkdtempSync(path.join(root, 'variant-'))));
  const rels = [...folders.values()].map((folder) => path.join(folder, 'rel'));
  run('mix', ['run', '--no-start', '-e', buildReleases, '--', ...rels], writeProject(project, path.join(root, 'source')), {
    MIX_ENV: 'prod',
  });
});

/** Boots the release and connects a second node to it. Returns the second node's output, or the first's if it fails to boot. */
async function bootAndConnect(t: TestContext, given: Files, address: string): Promise<string> {
  const release = path.join(folders.get(given)!, 'release');
  const [deployment] = formationIn({ ...project, ...given }).deployments;
  const dials = deployment?.discovery[0]?.dials;
  assert.ok(dials?.kind === 'known' && deployment?.addressFamily.kind !== 'unknown');
  const loopback = deployment?.addressFamily.value === 'ipv6' ? '{0,0,0,0,0,0,0,1}' : '{127,0,0,1}';
  writeFileSync(path.join(root, 'inetrc'), '{lookup, [file]}.\n');
  const env = (name: string) => ({
    ...beamEnv,
    RELEASE_NAME: name,
    // Loads only the modules that run.
    RELEASE_MODE: 'interactive',
    // A separate home per node, as in containers, so that the nodes do not share a cookie file.
    HOME: mkdtempSync(path.join(root, 'home-')),
    XDG_CONFIG_HOME: '',
    POD_IP: address,
    FLY_PRIVATE_IP: address,
    ERL_EPMD_PORT: port,
    ERL_INETRC: path.join(root, 'inetrc'),
    ERL_CRASH_DUMP_SECONDS: '0',
    ERL_ZFLAGS: `-start_epmd false -kernel inet_dist_use_interface ${loopback}`,
  });
  const port = String(await freePort());
  await outputOf(t, 'epmd', ['-d', '-port', port, '-address', '127.0.0.1,::1'], process.env, /epmd running/);
  const start = (variables: NodeJS.ProcessEnv, until: RegExp) => outputOf(t, path.join(release, 'bin/shop'), ['start'], variables, until);
  const booted = await start(env('shop'), /booted/);
  return booted.includes('booted') ? start({ ...env('peer'), DIAL: `${dials.value.basename}@${address}` }, /connected: \w+\n/) : booted;
}

for (const [id, given, address, failure] of cases) {
  test(`${id}${'rel/vm.args.eex' in given ? ' in vm.args' : ''}: the release does not connect`, { timeout: 240_000 }, async (t) => {
    assert.deepEqual(
      formationIn({ ...project, ...given }).contradictions.map((each) => each.id),
      [id],
    );
    assert.match(await bootAndConnect(t, given, address), failure);
  });
}

for (const [address, given] of Object.entries(correctedFiles)) {
  test(`after the advised changes, the release connects on ${address}`, { timeout: 240_000 }, async (t) => {
    assert.deepEqual(formationIn({ ...project, ...given }).contradictions, []);
    assert.match(await bootAndConnect(t, given, address), /connected: true/);
  });
}

test('a long name without a dot boots and no node can connect to it; a short name works', { timeout: 120_000 }, async (t) => {
  const port = String(await freePort());
  const inetrc = path.join(root, 'hosts.inetrc');
  writeFileSync(inetrc, '{lookup, [file]}.\n{host, {127,0,0,1}, ["hub1", "hub2"]}.\n');
  await outputOf(t, 'epmd', ['-d', '-port', port, '-address', '127.0.0.1'], process.env, /epmd running/);
  const env = { ...beamEnv, ERL_EPMD_PORT: port, ERL_INETRC: inetrc };
  const flags = '-noshell -setcookie test -start_epmd false -kernel inet_dist_use_interface {127,0,0,1}'.split(' ');
  for (const [mode, expected] of [
    ['name', /Hostname hub1 is illegal/],
    ['sname', /connected: true/],
  ] as const) {
    await outputOf(t, 'erl', [...flags, `-${mode}`, `${mode}@hub1`, '-eval', 'io:format("booted~n")'], env, /booted/);
    const dial = `io:format("connected: ~p~n", [net_kernel:connect_node(${mode}@hub1)]), logger_std_h:filesync(default), halt()`;
    assert.match(await outputOf(t, 'erl', [...flags, `-${mode}`, `peer_${mode}@hub2`, '-eval', dial], env, expected), expected);
  }
});
