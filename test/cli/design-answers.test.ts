/** Tests that `netsplit decide` and its MCP tool keep answers, assumptions and the project's own code apart. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { decide as decideTool } from '../../cli/src/assistant/tools';
import { directory, netsplit, read, write } from './netsplit';
import { base as shop } from './requirements-files';

const workload = (kind: string, name = 'shop') => `apiVersion: apps/v1
kind: ${kind}
metadata:
  name: ${name}
spec:
  replicas: 3
  template:
    spec:
      containers:
        - name: ${name}
          image: ${name}:1
          command: ["/app/bin/${name}", "start"]
`;

const decide = (cwd: string, ...args: readonly string[]) => netsplit(['decide', ...args], { cwd });

test('--kind keeps only the answers about the cluster from a file or a saved decision for another use case', async (t) => {
  const cwd = directory(t, { 'cart.yaml': 'kind: cart\nname: baskets\nruns: postgres\nnodes: 5\noffline: true\noption: delta-crdt\n' });
  await decide(cwd, '--answers', 'cart.yaml', '--write', 'saved.md');
  const counter = ['--kind', 'counter', '--format', 'json'];
  const fresh = await decide(cwd, ...counter, '--set', 'runs=postgres', '--set', 'nodes=5');
  for (const file of ['cart.yaml', 'saved.md']) {
    const { stdout, stderr } = await decide(cwd, '--answers', file, ...counter);
    assert.deepEqual(JSON.parse(stdout), JSON.parse(fresh.stdout));
    assert.match(stderr, /for `kind: cart`, and are left out: .*`offline`/);
  }
  const same = await decide(cwd, '--answers', 'cart.yaml', '--kind', 'cart', '--format', 'json');
  assert.equal(JSON.parse(same.stdout).situation.offline, true);
});

test('a fraction of a node is refused as an answer, and rounded up in a stored file', async (t) => {
  const cwd = directory(t, { 'a.yaml': 'kind: inventory\nnodes: 2.5\n' });
  assert.match((await decide(cwd, '--kind', 'inventory', '--set', 'nodes=2.5')).stderr, /expected a whole number of nodes/);
  assert.equal((await decide(cwd, '--kind', 'cache', '--set', 'gigabytes=2.5')).status, 0);
  assert.equal(JSON.parse((await decide(cwd, '--answers', 'a.yaml', '--format', 'json')).stdout).situation.nodes, 3);
});

test('beside a Deployment, stable names and disks are asked and assumed as a move to a StatefulSet', async (t) => {
  const cwd = directory(t, { ...shop, 'k8s/app.yaml': workload('Deployment') });
  const question = /Deployment runs this application \(`k8s\/app\.yaml`\), so today they do not\. Yes means .* StatefulSet/;
  const { stdout, stderr } = await decide(cwd, '--kind', 'inventory', '--format', 'markdown');
  assert.match(stderr, question);
  assert.match(await decideTool(cwd, { kind: 'inventory' }), question);
  assert.match(stdout, /Assumed\*\*: You move the application to a StatefulSet/);
  assert.doesNotMatch(stdout, /Nodes keep their names and disks/);
  assert.match((await decide(cwd, '--kind', 'inventory')).stdout, /Raft with :ra, 9[\s\S]*assumes that you move it to a StatefulSet/);
  assert.doesNotMatch(await decideTool(cwd, { kind: 'inventory', disks: true }), /assumes that you move/);
  for (const manifests of [
    [workload('StatefulSet')],
    [workload('StatefulSet'), workload('Deployment')],
    [workload('Deployment', 'redis')],
  ]) {
    write(cwd, { 'k8s/app.yaml': manifests.join('---\n') });
    assert.doesNotMatch(await decideTool(cwd, { kind: 'inventory' }), /runs this application/);
  }
});

test('a module of the project is not converted, and a name that collides gets a free one', async (t) => {
  const module = (name: string) => `defmodule Shop.${name} do\nend\n`;
  const cwd = directory(t, {
    ...shop,
    'lib/shop/stock.ex': module('Stock'),
    'lib/shop/old.ex': module('StockV2.Item'),
    'lib/shop/sales/seats.ex': module('Sales.Seats'),
  });
  for (const [name, said] of [
    ['Shop.Stock', /does not convert `Shop\.Stock`\. It generates `Shop\.StockInventory` beside it/],
    ['Seats', /does not convert `Shop\.Sales\.Seats`\. It generates `Shop\.Seats` beside it/],
    ['stock', /`Shop\.Stock` is already defined .* does not convert .* such as `stock_v3`/],
  ] as const) {
    assert.match((await decide(cwd, '--kind', 'inventory', '--name', name)).stdout, said);
    for (const code of [false, true]) assert.match(await decideTool(cwd, { kind: 'inventory', name }, { code }), said);
  }
  const apply = (name: string) => decide(cwd, '--kind', 'inventory', '--name', name, '--code', '.', '--apply');
  assert.match((await apply('stock')).stderr, /nothing was written: .* such as stock_v3/);
  assert.equal((await apply('stock_v3')).status, 0);
  assert.equal(read(cwd, 'lib/shop/stock.ex'), module('Stock'));
  assert.doesNotMatch(await decideTool(cwd, { kind: 'inventory', name: 'StockV3' }), /does not convert/);
});

test('after the answers change, the files and the members for the old ones are named and kept', async (t) => {
  const cwd = directory(t, shop);
  const apply = async (nodes: number) =>
    (await decide(cwd, '--kind', 'inventory', '--set', `nodes=${nodes}`, '--code', '.', '--apply')).stderr;
  await apply(3);
  assert.doesNotMatch(await apply(3), /differs from|These answers ask for/);
  const drill = 'test/netsplit/inventory.drill.exs';
  write(cwd, { [drill]: '# mine\n' });
  const said = await apply(5);
  assert.match(said, /inventory\.drill\.exs differs from the code for these answers.*To see the diff/);
  assert.match(said, /ask for 5 members, but the project’s list has 3/);
  assert.equal(read(cwd, drill), '# mine\n');
});

test('--write names the saved answers that it replaces', async (t) => {
  const cwd = directory(t, {});
  const save = async (nodes: number) => (await decide(cwd, '--kind', 'cart', '--set', `nodes=${nodes}`, '--write')).stderr;
  await save(3);
  assert.doesNotMatch(await save(3), /replaced/);
  assert.match(await save(5), /the saved answers were replaced\. How many nodes will there be\? 3 nodes → 5 nodes/);
});
