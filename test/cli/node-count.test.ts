/** Tests that `decide` takes the number of nodes from the project's files, and says from which. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { decide as decideTool } from '../../cli/src/assistant/tools';
import { mixProjectAt } from '../../cli/src/design/mix-project';
import { directory, netsplit, read } from './netsplit';

const fresh = {
  'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: []]\n  def application, do: []\nend\n',
};
const workload = (name: string, replicas: number | string) =>
  `kind: Deployment\nmetadata: {name: ${name}}\nspec:\n  replicas: ${replicas}\n  template:\n    spec:\n      containers: [{name: shop, image: shop}]\n`;
const withoutDistribution = (text: string) => text.replace('image: shop', '$&, env: [{name: RELEASE_DISTRIBUTION, value: none}]');
const autoscaler = 'kind: HorizontalPodAutoscaler\nspec: {scaleTargetRef: {name: shop}, minReplicas: 2, maxReplicas: 12}\n';
const keda = (counts: string): string => `kind: ScaledObject\nspec: {scaleTargetRef: {name: shop}, ${counts}}\n`;
const compose = `services:\n  db: {image: postgres}\n${['a', 'b', 'c', 'd'].map((name) => `  ${name}: {build: .}\n`).join('')}`;
const hostList = (host: string) =>
  `import Config\nconfig :libcluster, topologies: [shop: [strategy: Cluster.Strategy.Epmd, config: [hosts: [${['a', 'b', 'c', 'd'].map((name) => `:"${name}@${host}"`).join(', ')}]]]]\n`;

async function decide(cwd: string, flags: string) {
  const result = await netsplit(['decide', ...flags.split(' ')], { cwd });
  assert.equal(result.status, 0, result.stderr);
  return result;
}

test('the manifests give the number, unless they leave it open', async (t) => {
  const cases: readonly (readonly [Readonly<Record<string, string>>, number | undefined])[] = [
    [{ 'k8s/app.yaml': workload('shop', 8) }, 8],
    [{ 'k8s/app.yaml': workload('shop', 3), 'k8s/worker.yaml': workload('shop-worker', 2) }, 5],
    // Alternatives, other namespaces and workloads without distribution are not added.
    [{ 'k8s/aws/app.yaml': workload('shop', 3), 'k8s/gcp/app.yaml': workload('shop', 4) }, 4],
    [{ 'k8s/app.yaml': workload('shop, namespace: us', 3), 'k8s/eu.yaml': workload('shop-eu, namespace: eu', 2) }, 3],
    [{ 'k8s/app.yaml': workload('shop', 3), 'k8s/worker.yaml': withoutDistribution(workload('shop-worker', 2)) }, 3],
    // As in the review, the largest environment counts.
    [{ 'k8s/prod/app.yaml': workload('shop', 4), 'k8s/staging/app.yaml': workload('shop', 6) }, 6],
    [{ 'k8s/app.yaml': workload('shop', 3), 'k8s/scale.yaml': autoscaler }, 12],
    [{ 'k8s/app.yaml': workload('shop', 3), 'k8s/scale.yaml': keda('maxReplicaCount: 12') }, 12],
    [{ 'k8s/app.yaml': workload('shop', 3), 'k8s/scale.yaml': keda('minReplicaCount: 3') }, undefined],
    [{ 'compose.yaml': compose, Dockerfile: 'FROM elixir\nCOPY . .\nRUN mix release\nCMD ["bin/shop", "start"]\n' }, 4],
    [{ 'k8s/app.yaml': workload('shop', '$REPLICAS') }, undefined],
    [{ 'k8s/app.yaml': workload('shop', 1) }, undefined],
    [{ 'config/runtime.exs': hostList('shop.internal') }, 4],
    [{ 'config/runtime.exs': hostList('127.0.0.1') }, undefined],
    [{}, undefined],
  ];
  for (const [files, nodes] of cases)
    assert.equal((await mixProjectAt(directory(t, { ...fresh, ...files }))).nodes, nodes, JSON.stringify(files));
});

test('the answer names its source, and a given number wins', async (t) => {
  const cwd = directory(t, { ...fresh, 'k8s/app.yaml': workload('shop', 8) });
  const { stdout, stderr } = await decide(cwd, '--kind cart --format markdown');
  assert.match(stdout, /there are 8 nodes \(from the replicas in `k8s\/app\.yaml`\)/i);
  assert.match(stderr, /the number of nodes, 8, comes from the replicas in `k8s\/app\.yaml`/);
  const given = await decide(cwd, '--kind cart --format markdown --set nodes=4');
  assert.match(given.stdout, /Up to 4 nodes/);
  assert.doesNotMatch(given.stdout + given.stderr, /the replicas in/);
});

test('with two nodes, the answer gives that number, and says that it is for three', async (t) => {
  const cwd = directory(t, { ...fresh, 'k8s/app.yaml': workload('shop', 2) });
  const note = /has 2 nodes \(from the replicas in `?k8s\/app\.yaml`?\)\. This design is for 3,/;
  for (const format of ['text', 'json'])
    assert.match((await decide(cwd, `--kind inventory --format ${format}`)).stdout.replace(/\s+/g, ' '), note);
  assert.match(await decideTool(cwd, { kind: 'inventory' }), note);
  assert.doesNotMatch(await decideTool(cwd, { kind: 'inventory', nodes: 2 }, { full: true }), /This design is for/);
});

test('a second design has the number of the first', async (t) => {
  for (const [flags, source] of [
    ['--set platform=kubernetes --code . --apply', 'the replicas in `k8s/shop.yaml`'],
    ['--set platform=hosts --code . --apply', 'the members in `config/runtime.exs`'],
  ] as const) {
    const cwd = directory(t, fresh);
    await decide(cwd, `--kind state --name first --option ra --set nodes=5 ${flags}`);
    const { stderr } = await decide(cwd, '--kind state --name second --option mnesia --code . --apply');
    assert.ok(stderr.includes(`the number of nodes, 5, comes from ${source}`), stderr);
    assert.match(read(cwd, 'config/runtime.exs'), /the 5 members"\)\s+config :shop, mnesia_nodes/);
  }
});
