import assert from 'node:assert/strict';
import path from 'node:path';
import test from 'node:test';
import { directory, mix, netsplit } from './netsplit';

/** A PubSub pool size that depends on the machine, which is a bug only in a cluster. */
const varyingPoolSource = `defmodule App.Leader do
  def children, do: [{Phoenix.PubSub, name: App.PubSub, pool_size: System.schedulers_online()}]
end
`;

const packageMixFile = mix.replace('deps: []', 'deps: [], package: [licenses: ["Apache-2.0"]]');
const libclusterMixFile = mix.replace('deps: []', 'deps: [{:libcluster, "~> 3.3"}]');

async function check(cwd: string, ...args: readonly string[]) {
  const { status, stdout, stderr } = await netsplit(['check', '--format', 'concise', ...args], { cwd });
  return { status, severity: /(\w+)\[pubsub-pool-size-varies\]/.exec(stdout)?.[1], stdout, stderr };
}

test('a cluster-only rule reports `info` without signs of a cluster, and notes its severity in a cluster', async (t) => {
  const cwd = directory(t, { 'mix.exs': mix, 'lib/leader.ex': varyingPoolSource });
  const none = await check(cwd);
  assert.deepEqual([none.severity, none.status], ['info', 0]);
  assert.match((await netsplit(['check', '--format', 'pretty', '--verbose'], { cwd })).stdout, /In a cluster this is an error\./);
  for (const files of [
    { 'mix.exs': libclusterMixFile, 'lib/leader.ex': varyingPoolSource },
    { 'mix.exs': packageMixFile, 'lib/leader.ex': varyingPoolSource },
    { 'leader.ex': varyingPoolSource },
  ]) {
    const other = directory(t, files as Record<string, string>);
    const { severity, status } = await check(other);
    assert.deepEqual([severity, status], ['error', 1], Object.keys(files).join());
    assert.doesNotMatch((await netsplit(['check', '--format', 'pretty'], { cwd: other })).stdout, /In a cluster this is/);
  }
});

test('a configured severity is not lowered in a project without a cluster', async (t) => {
  const configured = directory(t, {
    'mix.exs': mix,
    'lib/leader.ex': varyingPoolSource,
    '.netsplit.json': '{ "rules": { "pubsub-pool-size-varies": "error" } }',
  });
  assert.equal((await check(configured)).severity, 'error');
  const plain = directory(t, { 'mix.exs': mix, 'lib/leader.ex': varyingPoolSource });
  assert.equal((await check(plain, '--rule', 'pubsub-pool-size-varies=warning')).severity, 'warning');
});

test('--explain-project lists each sign of a cluster with its location', async (t) => {
  const cwd = directory(t, {
    'app/mix.exs': libclusterMixFile,
    'app/lib/watch.ex': 'defmodule App.Watch do\n  def watch, do: :net_kernel.monitor_nodes(true)\nend\n',
    'app/rel/vm.args.eex': '-name app@10.0.0.1\n',
    'app/k8s/app.yaml': 'kind: StatefulSet\nmetadata:\n  name: app\nspec:\n  replicas: 3\n',
  });
  const { stderr } = await check(cwd, '--explain-project');
  assert.match(stderr, /the project `app` is clustered/);
  for (const sign of [
    'app/mix.exs:4:76: libcluster',
    'app/lib/watch.ex:2:18: :net_kernel.monitor_nodes',
    'app/rel/vm.args.eex:1:1: -name',
    'app/k8s/app.yaml:5:13: 3 replicas',
    '3 nodes or voting members:\n  app/k8s/app.yaml:5:13',
  ])
    assert.ok(stderr.includes(sign), `${sign}\n${stderr}`);
});

test('--explain-project explains a project without cluster signs, a package, and a file outside any project', async (t) => {
  const none = await check(directory(t, { 'mix.exs': mix, 'lib/leader.ex': varyingPoolSource }), '--explain-project');
  assert.match(none.stderr, /shows no sign of a cluster, so these rules report `info`.*\n.* {2}pubsub-pool-size-varies\n/s);
  assert.match(none.stderr, /Signs of a cluster are:\n.*libcluster.*`Node\.connect\/1`.*`-name` in `vm\.args`/s);
  const library = await check(directory(t, { 'mix.exs': packageMixFile, 'lib/leader.ex': varyingPoolSource }), '--explain-project');
  assert.match(library.stderr, /is a package that others may run.*\n {2}mix\.exs:4:\d+: `package`/);
  const lone = await check(directory(t, { 'leader.ex': varyingPoolSource }), '--explain-project');
  assert.match(lone.stderr, /1 file outside any Mix project/);
});

test('--explain-project identifies examples/inventory as clustered by libcluster', async () => {
  const { stderr } = await netsplit(['check', '--explain-project', '--format', 'json', 'examples/inventory'], { cwd: path.resolve('.') });
  assert.match(stderr, /the project `examples\/inventory` is clustered/);
  assert.match(stderr, /examples\/inventory\/mix\.exs:\d+:\d+: libcluster/);
});
