import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { directory, netsplit, read } from './netsplit';

const shop = `version: 1
name: Shop
app: shop
cluster: { size: 5, platform: fly, present: [postgres] }
classes:
  - { name: stock ledger, kind: inventory, invariants: [never-negative] }
  - { name: payments, kind: money }
`;

test('decide prints every class of a version 1 answers file in each output format, with its kept answers', async (t) => {
  const cwd = directory(t, { 'a.yaml': shop });
  const printed = async (...args: string[]) => (await netsplit(['decide', '--answers', 'a.yaml', ...args], { cwd })).stdout;
  assert.match(await printed(), /^# Distributed design: Shop\n\n## Stock ledger\n[\s\S]*`cluster\.platform: fly`[\s\S]*\n## Payments\n/);
  assert.match(await printed('--format', 'text'), /^Shop: Stock ledger\n[\s\S]*`invariants: never-negative`[\s\S]*\nShop: Payments\n/);
  assert.match(await printed('--format', 'madr'), /^<!-- stock-ledger\.md -->\n---[\s\S]*\n<!-- payments\.md -->\n---/);
  const { answers, cluster, classes, decisions } = JSON.parse(await printed('--format', 'json'));
  assert.deepEqual(answers.cluster, { size: 5, platform: 'fly', present: ['postgres'] });
  assert.deepEqual([cluster.topology, cluster.meshConnections], ['full-mesh', 10]);
  assert.deepEqual([classes[1].name, classes[1].recommended.option, classes[1].kept], ['payments', 'postgres', ['cluster.platform: fly']]);
  assert.equal(decisions[0].situation.kind, 'inventory');
  const { stderr } = await netsplit(['decide', '--answers', 'a.yaml', '--option', 'ra'], { cwd });
  assert.match(stderr, /`--option` applies to one decision, and `a\.yaml` holds 2/);
});

test('a multi-class design is saved as one section that can be reloaded, and code is written for each class', async (t) => {
  const cwd = directory(t, { 'a.yaml': shop, 'b.yaml': 'kind: cart\nname: carts\n' });
  const decide = (...args: string[]) => netsplit(['decide', '--answers', ...args], { cwd });
  assert.equal((await decide('a.yaml', '--write', '--code', 'made')).status, 0);
  const migrations = readdirSync(path.join(cwd, 'made/priv/repo/migrations'));
  assert.equal(new Set(migrations.map((name) => name.split('_')[0])).size, 2);
  assert.deepEqual(readdirSync(path.join(cwd, 'made/lib/shop')).sort(), ['payments.ex', 'stock_ledger.ex']);
  const json = async (file: string) => JSON.parse((await decide(file, '--format', 'json')).stdout);
  assert.deepEqual((await json('project-learnings.md')).answers, (await json('a.yaml')).answers);
  await decide('project-learnings.md#decision/shop', '--write');
  await decide('b.yaml', '--write');
  assert.deepEqual(read(cwd, 'project-learnings.md').match(/(?<=netsplit:begin )\S+/g), ['decision/shop', 'decision/carts']);
  assert.equal((await json('project-learnings.md#decision/carts')).situation.kind, 'cart');
  assert.match((await decide('project-learnings.md')).stderr, /several decisions: decision\/shop, decision\/carts/);
  assert.match((await decide('project-learnings.md#decision/x')).stderr, /no decision `decision\/x`/);
});

test('answers files may have CRLF, a BOM or UTF-16; ambiguous numbers and multiple documents are errors', async (t) => {
  const text = '---\nKind: Cart\noffline: yes\nruns: PostgreSQL, redis\ncount: 1,200\nnodes:\ngigabytes: 1.125\n---\n';
  const cwd = directory(t, {
    'plain.yaml': text,
    'windows.yaml': `\uFEFF${text.replaceAll('\n', '\r\n')}`,
    'utf16.yaml': Buffer.from(`\uFEFF${text}`, 'utf16le'),
    'pasted.yaml': text.replaceAll('\n', '\r').replaceAll(': ', ':\u00a0'),
    'dot.yaml': 'kind: cart\ncount: 1.200\n',
    'old-dot.yaml': 'classes:\n  - { kind: cart, items: 1.200 }\n',
    'two.yaml': 'kind: cart\n---\nkind: job\n',
  });
  const decide = (file: string) => netsplit(['decide', '--answers', file, '--format', 'json'], { cwd });
  for (const file of ['plain.yaml', 'windows.yaml', 'utf16.yaml', 'pasted.yaml']) {
    const { stdout, stderr, status } = await decide(file);
    assert.equal(status, 0, stderr);
    assert.deepEqual(JSON.parse(stdout).situation, {
      kind: 'cart',
      offline: true,
      runs: ['postgres', 'redis'],
      count: 1200,
      gigabytes: 1.125,
    });
  }
  assert.match((await decide('dot.yaml')).stderr, /^dot\.yaml:2:1: count: Found 1\.200; expected 1200 or 1\.2/m);
  assert.match((await decide('old-dot.yaml')).stderr, /^old-dot\.yaml:2:19: classes\[0\]\.items: Found 1\.200/m);
  assert.match((await decide('two.yaml')).stderr, /^two\.yaml:2:1: .*document/m);
});

test('several classes add their code to the same new file', async (t) => {
  const cwd = directory(t, {
    'a.yaml': 'cluster: { present: [none] }\nclasses: [{ kind: inventory }, { kind: configuration }, { kind: lock }]\n',
  });
  const { status, stderr } = await netsplit(['decide', '--answers', 'a.yaml', '--code', 'made'], { cwd });
  assert.equal(status, 0, stderr);
  assert.match(read(cwd, 'made/config/runtime.exs'), /Inventory\.Raft[\s\S]*Lock\.Raft/);
});
