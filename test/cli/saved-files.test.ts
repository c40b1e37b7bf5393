import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { directory, elapsedSource, fixedElapsedSource, mix, netsplit } from './netsplit';

const windows = (text: string) => `\uFEFF${text.replaceAll('\n', '\r\n')}`;
const encodings: Record<string, (text: string) => Buffer> = {
  'UTF-8 with a byte order mark': (text) => Buffer.from(windows(text)),
  'UTF-16 LE': (text) => Buffer.from(windows(text), 'utf16le'),
  'UTF-16 BE': (text) => Buffer.from(windows(text), 'utf16le').swap16(),
};
const isElixir = (file: string) => /\.exs?$/.test(file);
const flags = '-kernel prevent_overlapping_partitions false';

for (const [name, encode] of Object.entries(encodings)) {
  test(`${name}: every kind of file is read, and --fix changes no other byte`, async (t) => {
    const files = {
      'mix.exs': mix,
      'mix.lock': '%{\n  ra:\n    {:hex, :ra, "1.1.9", "", [:rebar3], [], "hexpm", ""}\n}\n',
      'lib/group.ex': 'defmodule Group do\n  def form(ids), do: :ra.start_cluster(:stock, {:module, Stock, %{}}, ids)\nend\n',
      'lib/elapsed.ex': `# café 😀\n${elapsedSource}`,
      'compose.YML': `services:\n  a:\n    environment:\n      ERL_FLAGS: ${flags}\n`,
      'fly-production.toml': `env.ERL_FLAGS = "${flags}"\n`,
      dockerfile: `FROM elixir\nENV ERL_FLAGS="${flags}"\n`,
      'rel/vm.args.eex': `${flags}\n`,
      '.netsplit.json': '{ "cluster": true, "rules": { "overlapping-partitions-disabled": "error" } }\n',
      'known.json': '{ "version": 1, "findings": [] }\n',
    };
    const cwd = directory(
      t,
      Object.fromEntries(Object.entries(files).map(([file, text]) => [file, isElixir(file) ? windows(text) : encode(text)])),
    );
    const { stdout } = await netsplit(['check', '--strict', '--fix', '--unsafe-fixes', '--baseline', 'known.json'], { cwd });
    assert.deepEqual(stdout.match(/^\S+(?=: error\[overlapping)/gm), [
      'compose.YML:4:18',
      'dockerfile:2:16',
      'fly-production.toml:1:18',
      'rel/vm.args.eex:1:1',
    ]);
    assert.doesNotMatch(stdout, /ra-start-cluster-signature/);
    assert.deepEqual(readFileSync(path.join(cwd, 'lib/elapsed.ex')), Buffer.from(windows(`# café 😀\n${fixedElapsedSource}`)));
  });
}

const dockerfile = '# café\nFROM debian\nCMD /app/bin/shop start\n';
const clustered = { 'mix.exs': mix, '.netsplit.json': '{ "cluster": true }' };
const applying = ['check', '--apply-suggestion', 'Dockerfile:3'];

test('a deployment file in UTF-16 is left out of a patch, and is saved as UTF-8', async (t) => {
  const cwd = directory(t, { ...clustered, Dockerfile: Buffer.from(windows(dockerfile), 'utf16le') });
  const { stdout, stderr } = await netsplit([...applying, '--diff'], { cwd });
  assert.equal(stdout, '');
  assert.match(stderr, /Dockerfile: left out of the patch, because a patch cannot be applied to a UTF-16 file/);
  await netsplit(applying, { cwd });
  assert.equal(readFileSync(path.join(cwd, 'Dockerfile'), 'utf8'), '# café\r\nFROM debian\r\nCMD exec /app/bin/shop start\r\n');
});

test('a deployment file with invalid bytes is checked, but never changed', async (t) => {
  const bytes = Buffer.from(dockerfile, 'latin1');
  const cwd = directory(t, { ...clustered, Dockerfile: bytes });
  assert.match((await netsplit(['check'], { cwd })).stdout, /^Dockerfile:3:5: \w+\[shutdown-signal-lost/m);
  const { status, stderr } = await netsplit(applying, { cwd });
  assert.match(stderr, /nothing was changed: Dockerfile is not UTF-8 \(invalid byte on line 1\)/);
  assert.deepEqual([status, readFileSync(path.join(cwd, 'Dockerfile'))], [2, bytes]);
});

test('syntax errors in manifests and mix.lock are reported with their position', async (t) => {
  const cwd = directory(t, {
    'mix.exs': mix,
    'mix.lock': '%{\n<<<<<<< HEAD\n}\n',
    'compose.yaml': 'services:\n  a:\n\tscale: 3\n',
    'fly.toml': 'app = shop\n',
    Dockerfile: 'FROM a\nENVV A=1\n',
  });
  const { stderr } = await netsplit(['check'], { cwd });
  for (const place of ['mix.lock:2:1', 'compose.yaml:3:1', 'fly.toml:1:7', 'Dockerfile:2:1'])
    assert.ok(stderr.includes(`${place}: not fully checked: syntax error: `), `${place} in ${stderr}`);
});

test('a mix.lock that cannot be decoded is reported', async (t) => {
  const cwd = directory(t, { 'mix.exs': mix, 'mix.lock': Buffer.from('%{}\n', 'utf16le') });
  assert.match((await netsplit(['check'], { cwd })).stderr, /mix\.lock: not read: .*UTF-16 without a byte order mark/);
});

test('release-with-short-names respects RELEASE_DISTRIBUTION from scripts and deployment manifests', async (t) => {
  const start = (child: string) =>
    `defmodule App.Application do\n  def start(_, _), do: Supervisor.start_link([${child}], strategy: :one_for_one)\nend\n`;
  const topology = start(
    '{Cluster.Supervisor, [[dns: [strategy: Cluster.Strategy.DNSPoll, config: [query: "app", node_basename: "app"]]]]}',
  );
  const phoenix = start('{DNSCluster, query: Application.get_env(:app, :dns_cluster_query) || :ignore}');
  const pod = (kind: string, container: string) => `kind: ${kind}\nspec: {replicas: 3, template: {spec: {containers: [{${container}}]}}}\n`;
  const cases: Record<string, [boolean, string, Record<string, string>]> = {
    default: [true, topology, {}],
    'only-node': [true, topology, { 'rel/env.sh.eex': '# RELEASE_DISTRIBUTION=name\nexport RELEASE_NODE=app@$POD_IP\n' }],
    sname: [true, topology, { 'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=sname\n' }],
    'config-map': [
      false,
      topology,
      {
        'a.yaml': pod('Deployment', 'envFrom: [{configMapRef: {name: env}}]'),
        'b.yaml': 'kind: ConfigMap\nmetadata: {name: env}\ndata: {RELEASE_DISTRIBUTION: name}\n',
      },
    ],
    'daemon-set': [false, topology, { 'a.yaml': pod('DaemonSet', 'env: [{name: RELEASE_DISTRIBUTION, value: name}]') }],
    merged: [false, topology, { 'compose.yaml': 'x: &x {RELEASE_DISTRIBUTION: name}\nservices: {a: {environment: {<<: *x}}}\n' }],
    'value-from': [false, topology, { 'a.yaml': pod('Deployment', 'env: [{name: RELEASE_DISTRIBUTION, valueFrom: {}}]') }],
    'helm-values': [false, topology, { 'chart/values.yaml': 'env:\n  RELEASE_DISTRIBUTION: name\n' }],
    'start-script': [false, topology, { 'start.sh': 'export RELEASE_DISTRIBUTION=name\n' }],
    'dns-cluster': [true, start('{DNSCluster, query: "app-headless"}'), { 'a.yaml': pod('Deployment', 'name: app') }],
    'dns-cluster-ignored': [false, start('{DNSCluster, query: :ignore}'), {}],
    'phoenix-off': [false, phoenix, {}],
    'phoenix-on': [true, phoenix, { 'a.yaml': pod('Deployment', 'env: [{name: DNS_CLUSTER_QUERY, value: app}]') }],
  };
  const files = Object.entries(cases).flatMap(([name, [, application, others]]) =>
    Object.entries({ 'mix.exs': mix, Dockerfile: 'FROM elixir\nRUN mix release\n', 'lib/app.ex': application, ...others }).map(
      ([file, text]) => [`${name}/${file}`, text],
    ),
  );
  const { stdout } = await netsplit(['check'], { cwd: directory(t, Object.fromEntries(files)) });
  const expected = Object.keys(cases).filter((name) => cases[name]?.[0]);
  assert.deepEqual(stdout.match(/^[\w-]+(?=\S+ warning\[release-with-short-names)/gm)?.sort(), expected.sort());
});
