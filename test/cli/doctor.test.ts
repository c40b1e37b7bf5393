/** `netsplit doctor` on logs and projects. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { doctor } from '../../cli/src/commands/doctor';
import type { Cause } from '../../doctor/diagnosis';
import { failingLogs, healthyLog } from '../support/logs';
import { directory, inProcess, mix, netsplit } from './netsplit';

const shortNames = failingLogs['short names']![0];
const connectionFailureLog = failingLogs['a failed connection alone']![0];

const misnamedRelease = {
  'mix.exs': mix.replace('deps: []', 'deps: [{:dns_cluster, "~> 0.1"}]'),
  Dockerfile: 'FROM elixir:1.17\nCOPY . .\nRUN mix release\nCMD ["/app/bin/app", "start"]\n',
  'lib/shop/application.ex': `defmodule Shop.Application do
  use Application
  def start(_type, _args), do: Supervisor.start_link([{DNSCluster, query: "shop.internal"}], strategy: :one_for_one)
end
`,
  'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=sname\n',
};

test("doctor prints a log's causes as plain text, and in colour with FORCE_COLOR", async (t) => {
  const cwd = directory(t, { 'app.log': `${shortNames}\n${connectionFailureLog.replace('10.0.1.5', '10.0.1.6')}` });
  const { status, stdout } = await netsplit(['doctor', 'app.log'], { cwd });
  assert.equal(status, 1);
  assert.match(stdout, /^1\. certain\[short-name-dials-long\]: A node with a short name/);
  assert.match(stdout, /--> app\.log:2: Hostname 10\.0\.1\.5 is illegal\n/);
  assert.match(stdout, /= confirm: in IEx on a node, run\n +\{node\(\), :net_kernel\.longnames\(\)\}\n.*\n += fix: Export/);
  assert.match(stdout, /Also possible.*\n +- epmd or the distribution port is closed/);
  assert.ok(!stdout.includes('\x1b'));
  const all = await netsplit(['doctor', 'app.log', '--all'], { cwd, env: { FORCE_COLOR: '1' } });
  assert.ok(all.stdout.includes('\x1b[1mpossible[port-blocked]'));
});

test("doctor's advice uses the project's node name, or a placeholder without a project", async (t) => {
  const asShop = (mixExs: string) => mixExs.replace(':app', ':shop');
  const dialsWeb = `import Config
config :libcluster, topologies: [dns: [strategy: Cluster.Strategy.DNSPoll, config: [query: "shop.internal", node_basename: "web"]]]
`;
  const startsIt = misnamedRelease['lib/shop/application.ex'].replace(
    /\{DNSCluster.*?\}/,
    '{Cluster.Supervisor, [Application.get_env(:libcluster, :topologies)]}',
  );
  for (const [files, name] of [
    [{}, 'YOUR_APP'],
    [{ 'mix.exs': asShop(mix) }, 'shop'],
    [
      { ...misnamedRelease, 'mix.exs': asShop(misnamedRelease['mix.exs']), Dockerfile: 'FROM elixir:1.17\nCOPY . .\nRUN mix release\n' },
      'shop',
    ],
    [
      {
        'mix.exs': mix.replace('deps: []', 'deps: [{:libcluster, "~> 3.3"}]'),
        'config/runtime.exs': dialsWeb,
        'lib/application.ex': startsIt,
      },
      'web',
    ],
  ] as const) {
    const { stdout } = await netsplit(['doctor', 'app.log'], { cwd: directory(t, { ...files, 'app.log': shortNames }) });
    assert.equal(/= fix: .*RELEASE_NODE=(\w+)@/.exec(stdout)?.[1], name, stdout);
  }
});

test('doctor reads logs with gzip, UTF-16 or invalid bytes', async (t) => {
  const line = '** Hostname 10.0.1.5 is illegal **';
  const utf16 = Buffer.from(`\uFEFF${line}`, 'utf16le');
  const files = {
    'a.log.gz': gzipSync(line),
    'be.log': Buffer.from(utf16).swap16(),
    'le.log': utf16,
    'no-bom.log.gz': gzipSync(utf16.subarray(2)),
    'truncated.log': Buffer.concat([Buffer.alloc(5000), Buffer.from([0xff]), Buffer.from(line)]),
  };
  const { status, stdout, stderr } = await netsplit(['doctor', ...Object.keys(files), '-', '--format', 'json'], {
    cwd: directory(t, files),
  });
  const { version, source, causes } = JSON.parse(stdout);
  assert.deepEqual([status, version, source, stderr], [1, 1, 'log', 'netsplit: standard input is empty.\nnetsplit: 1 error. 1 cause.\n']);
  assert.deepEqual(
    causes[0].evidence.map(({ log }: { log: { file: string } }) => log.file),
    Object.keys(files),
  );
});

test('doctor reports no cause for a healthy log', async (t) => {
  const outcome = await netsplit(['doctor', '-'], { cwd: directory(t, {}), input: healthyLog });
  assert.deepEqual([outcome.status, outcome.stderr], [0, '']);
  assert.match(outcome.stdout, /^No known cause in this log\. Read \d+ log lines, and recognised \d+ /);
});

test('doctor does not print a green result if nothing was checked', async (t) => {
  const options = { cwd: directory(t, { 'mix.exs': mix, 'app.log': 'GET /\n\nSent 200\n' }), env: { FORCE_COLOR: '1' } };
  const [log, project, json] = await Promise.all([
    netsplit(['doctor', 'app.log'], options),
    netsplit(['doctor'], options),
    netsplit(['doctor', 'app.log', '--format', 'json'], options),
  ]);
  assert.match(log.stdout, /but nothing was checked\. Read 2 log lines, and recognised none/);
  assert.match(
    project.stdout,
    /The files do not show whether .*Nothing was checked\..*The node's name: .* rpc "\$\(netsplit doctor --probe\)" \| netsplit doctor -/s,
  );
  for (const { status, stdout } of [log, project]) assert.deepEqual([status, stdout.includes('\x1b[32m')], [0, false]);
  const { text: _, ...checked } = JSON.parse(json.stdout).checked;
  assert.deepEqual(checked, { isNothing: true, lines: 2, knownLines: 0 });
});

test('doctor reports discovery with distribution turned off, with both locations and advice', async (t) => {
  const cwd = directory(t, { ...misnamedRelease, 'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=none\n' });
  const { status, stdout } = await netsplit(['doctor'], { cwd });
  assert.equal(status, 1);
  assert.match(
    stdout,
    /\[node-not-distributed\][\s\S]*--> rel\/env\.sh\.eex:1: .*Set it to `name`.*\n.*--> lib\/shop\/application\.ex:3: /,
  );
});

test('doctor exits with 2 and an explanation for unusable input', async (t) => {
  const noise = Buffer.concat(Array.from({ length: 64 }, (_, index) => createHash('sha512').update(String(index)).digest()));
  const cwd = directory(t, { 'core.bin': noise, 'cut.gz': gzipSync(healthyLog).subarray(0, 90), 'logs/a.zip': 'PK\x03\x04' });
  const cases: readonly (readonly [readonly string[], RegExp])[] = [
    [[], /no Mix project.*pass a file, or `-`/],
    [['-'], /standard input is empty/],
    [['none.log'], /`none\.log`: does not exist/],
    [['logs'], /no Mix project at `logs`.*pass a file, or `-`/],
    [['logs', 'core.bin'], /`logs`: is a directory/],
    [['core.bin'], /`core\.bin` is binary/],
    [['cut.gz'], /gzip data is damaged/],
    [['logs/a.zip'], /zip archive.*`unzip -p`/],
  ];
  await Promise.all(
    cases.map(async ([args, message]) => {
      const { status, stdout, stderr } = await netsplit(['doctor', ...args], { cwd });
      assert.deepEqual([status, stdout], [2, ''], stderr);
      assert.match(stderr, message);
    }),
  );
});

test('doctor prints no control characters from a log or its file name', async (t) => {
  const name = 'a\u202e\x9b.log';
  const cwd = directory(t, { [name]: '[libcluster:x] unable to connect to :"a\x07\x9b\u202e\\u001b]0;b\x07@\x1b[2Jhost"' });
  for (const format of ['text', 'json']) {
    const { status, stdout } = await netsplit(['doctor', name, '--format', format], { cwd });
    assert.equal(status, 1);
    assert.doesNotMatch(stdout.replaceAll('\n', ''), /[\p{Cc}\p{Cf}]/u);
  }
});

test('doctor diagnoses a project without a log, and uses the project to explain a log', async (t) => {
  const cwd = directory(t, misnamedRelease);
  const [alone, log, without] = await Promise.all([
    netsplit(['doctor'], { cwd }),
    netsplit(['doctor', '-', '--format', 'json'], { cwd, input: connectionFailureLog }),
    netsplit(['doctor', '-', '--format', 'json', '--no-project'], { cwd, input: connectionFailureLog }),
  ]);
  assert.equal(alone.status, 1);
  assert.match(
    alone.stdout,
    /^1\. \w+\[short-name-dials-long\][\s\S]*--> (?:rel\/env\.sh\.eex:1|lib\/shop\/application\.ex:3): [\s\S]*\nHow the nodes meet: /,
  );
  const [first] = JSON.parse(log.stdout).causes;
  assert.equal(first.id, 'short-name-dials-long');
  assert.ok(first.evidence[0].place.path in misnamedRelease);
  assert.equal(JSON.parse(without.stdout).causes[0].id, 'base-name-differs');
});

test('doctor shows a cause that the files prove beside those of any log', async (t) => {
  const logs = { 'quiet.log': 'GET /\n', 'oom.log': 'Reason: OOMKilled\n' };
  const causesIn = async (files: Record<string, string>, log: string) => {
    const { stdout } = await inProcess(doctor, [log, '--format', 'json'], directory(t, { ...files, ...logs }));
    return JSON.parse(stdout).causes.flatMap(({ id, likelihood }: Cause) => (likelihood === 'possible' ? [] : `${likelihood} ${id}`));
  };
  assert.deepEqual(await causesIn(misnamedRelease, 'quiet.log'), ['certain short-name-dials-long']);
  assert.deepEqual(await causesIn(misnamedRelease, 'oom.log'), ['likely node-out-of-memory', 'certain short-name-dials-long']);
  assert.deepEqual(await causesIn({ 'mix.exs': mix }, 'quiet.log'), []);
});

test('doctor says how to get a second node only to a project without discovery', async (t) => {
  const advice = /from one node to two.*`netsplit decide --kind cluster`/;
  assert.match((await inProcess(doctor, [], directory(t, { 'mix.exs': mix }))).stdout, advice);
  assert.doesNotMatch((await inProcess(doctor, [], directory(t, misnamedRelease))).stdout, advice);
  for (const connect of ['Node.connect(hd(peers))', 'Enum.each(peers, &Node.connect/1)']) {
    const files = { 'mix.exs': mix, 'lib/peers.ex': `defmodule Peers do\n  def join(peers), do: ${connect}\nend\n` };
    assert.doesNotMatch((await inProcess(doctor, [], directory(t, files))).stdout, advice, connect);
  }
});

test("doctor's Markdown keeps a path as text", async (t) => {
  const cwd = directory(t, { 'mix.exs': mix, '[a](b)/fly.toml': 'app = "app"\n' });
  assert.match((await inProcess(doctor, ['--format', 'markdown'], cwd)).stdout, /\(\\\[a\\\]\(b\)\/fly\.toml\)/);
});

test('doctor rejects a project file given as a log, and diagnoses the whole project for a subdirectory', async (t) => {
  const files = { ...misnamedRelease, 'deploy/app.yaml': 'kind: Service\n', 'rel/app.log': healthyLog, 'deploy/log.yaml': shortNames };
  const cwd = directory(t, Object.fromEntries(Object.entries(files).map(([file, text]) => [`shop/${file}`, text])));
  const inShop = (...args: string[]) => inProcess(doctor, args, path.join(cwd, 'shop'));
  for (const file of ['deploy/app.yaml', 'lib/shop/application.ex', 'Dockerfile', 'rel/env.sh.eex']) {
    const stderr = `\`${file}\` is a file of a project, not a log. To diagnose the project, run \`netsplit doctor\`.\n`;
    assert.deepEqual(await inShop(file), { status: 2, stdout: '', stderr });
  }
  assert.match((await inProcess(doctor, ['shop/mix.exs'], cwd)).stderr, /run `netsplit doctor shop`/);
  assert.deepEqual([(await inShop('rel/app.log')).status, (await inShop('deploy/log.yaml')).status], [1, 1]);
  const below = await inShop('lib');
  assert.deepEqual([below.status, below.stdout], [1, (await inShop()).stdout]);
  assert.match(below.stderr, /^diagnosing the whole Mix project that `lib` is in/);
});

test('a fault in the configuration is a cause only if production reads it', async (t) => {
  const topology = 'import Config\nconfig :libcluster, topologies: [lan: [strategy: Cluster.Strategy.Gosip]]\n';
  const diagnosed = async (file: string) => {
    const files = {
      'mix.exs': mix.replace('deps: []', 'deps: [{:libcluster, "~> 3.5"}]'),
      'lib/a.ex': 'defmodule A do\n  def start, do: Cluster.Supervisor.start_link([Application.get_env(:libcluster, :topologies)])\nend\n',
      [file]: topology,
    };
    return (await netsplit(['doctor'], { cwd: directory(t, files) })).stdout;
  };
  assert.match(await diagnosed('config/prod.exs'), /likely\[topology-misconfigured/);
  assert.doesNotMatch(await diagnosed('config/dev.exs'), /topology-misconfigured/);
});

async function causesOf(t: TestContext, files: Record<string, string>, log?: string): Promise<readonly Cause[]> {
  const cwd = directory(t, { ...files, 'app.log': log ?? '' });
  return JSON.parse((await netsplit(['doctor', ...(log ? ['app.log'] : []), '--format', 'json'], { cwd })).stdout).causes;
}

test('an ignored key of a topology is no cause, and a misspelt required key is a likely one', async (t) => {
  const causesWith = async (config: string) => {
    const causes = await causesOf(t, {
      'mix.exs': mix.replace('deps: []', 'deps: [{:libcluster, "~> 3.5"}]'),
      'lib/a.ex': 'defmodule A do\n  def start, do: Cluster.Supervisor.start_link([Application.get_env(:libcluster, :topologies)])\nend\n',
      'config/prod.exs': `import Config\nconfig :libcluster, topologies: [k8s: [strategy: Cluster.Strategy.Kubernetes.DNS, config: [${config}]]]\n`,
    });
    return causes.filter(({ id }) => id === 'topology-misconfigured').map(({ likelihood, evidence }) => [likelihood, evidence.length]);
  };
  assert.deepEqual(await causesWith('service: "shop", application_name: "shop", namespace: "prod"'), []);
  assert.deepEqual(await causesWith('servce: "shop", application_name: "shop", namespace: "prod"'), [['likely', 1]]);
});

const topOf = ([first]: readonly Cause[]): string => `${first?.likelihood} ${first?.id}`;

test("doctor's fix names the file to edit, which need not have the finding", async (t) => {
  const { 'rel/env.sh.eex': _, ...withoutScript } = misnamedRelease;
  const Dockerfile = misnamedRelease.Dockerfile.replace('COPY . .', 'COPY mix.exs .\nCOPY lib lib');
  const longNames = 'export RELEASE_DISTRIBUTION=name\nexport RELEASE_NODE=app@$(hostname -f)\n';
  for (const [files, lead] of [
    [misnamedRelease, 'In `rel/env.sh.eex`'],
    [withoutScript, 'In `rel/env.sh.eex`'],
    [{ ...withoutScript, 'rel/env.sh.eex': longNames }, 'In `rel/env.sh.eex`'],
    [{ ...withoutScript, Dockerfile, 'rel/env.sh.eex': longNames }, 'In `Dockerfile`'],
    [{ ...withoutScript, Dockerfile }, 'For the finding in `lib/shop/application.ex`'],
  ] as const)
    assert.equal((await causesOf(t, files))[0]?.fix.split(':')[0], lead, JSON.stringify(files));
});

test('doctor tells a shell without IPv6 from servers without it', async (t) => {
  const neither = {
    ...misnamedRelease,
    'fly.toml': 'app = "shop"\n',
    'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\nexport RELEASE_NODE=app@$FLY_PRIVATE_IP\n',
  };
  const onlyServers = { ...neither, 'rel/vm.args.eex': '-proto_dist inet6_tcp\n' };
  const shellLog = failingLogs['a shell and IPv6']![0];
  assert.equal(topOf(await causesOf(t, neither)), 'certain ipv6-without-inet6');
  assert.equal(topOf(await causesOf(t, neither, shellLog)), 'likely ipv6-without-inet6');
  assert.equal(topOf(await causesOf(t, onlyServers)), 'certain shell-without-inet6');
  assert.equal(topOf(await causesOf(t, onlyServers, shellLog)), 'likely shell-without-inet6');
  // The files prove the shell's fault, so it comes before the guesses from a log that says nothing of it.
  const [ofFiles, ...ofLog] = await causesOf(t, onlyServers, failingLogs['an IPv6 peer']![0]);
  assert.deepEqual([topOf([ofFiles!]), ofFiles?.evidence.some(({ log }) => log)], ['certain shell-without-inet6', false]);
  assert.match(topOf(ofLog), /^possible (?!.*inet6)/);
  const illegalHost = `${failingLogs['an illegal IPv6 host']![0]}\n${shellLog}`;
  assert.equal(topOf(await causesOf(t, onlyServers, illegalHost)), 'certain shell-without-inet6');
  assert.ok((await causesOf(t, neither, illegalHost)).some(({ id, likelihood }) => id === 'ipv6-without-inet6' && likelihood === 'likely'));
});

test('doctor does not blame discovery for `disconnected from` if the topology has a no-op', async (t) => {
  const log = `[libcluster:dns] disconnected from :"app@10.0.0.2"\n${failingLogs['overlapping partitions']![0]}`;
  const projectWith = (option: string) => ({
    'mix.exs': mix.replace('deps: []', 'deps: [{:libcluster, "~> 3.3"}]'),
    'lib/shop/application.ex': misnamedRelease['lib/shop/application.ex'].replace(
      /\{DNSCluster.*?\}/,
      `{Cluster.Supervisor, [[dns: [strategy: Cluster.Strategy.DNSPoll, ${option}config: [query: "shop.internal", node_basename: "app"]]]]}`,
    ),
  });
  assert.equal(topOf(await causesOf(t, projectWith(''), log)), 'likely discovery-answer-partial');
  assert.equal(topOf(await causesOf(t, projectWith('disconnect: {:erlang, :is_atom, []}, '), log)), 'likely overlapping-partitions');
});
