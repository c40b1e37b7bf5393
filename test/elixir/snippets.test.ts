/** Compiles each expanded snippet on its own, and runs them together as a `:ra` cluster on real nodes. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { after, describe } from 'node:test';
import { withRa } from '../support/ra';
import { expand, filesOf, indent, snippet, snippets } from '../support/snippets';
import { assertPasses, assertPassesOnRa, elixir } from './beam';

const folder = mkdtempSync(path.join(tmpdir(), 'netsplit-snippets-'));
after(() => rmSync(folder, { recursive: true, force: true }));

const supportFile = (file: string) => path.resolve('test/elixir', file);

function write(file: string, text: string): string {
  const absolute = path.join(folder, file);
  mkdirSync(path.dirname(absolute), { recursive: true });
  writeFileSync(absolute, text);
  return absolute;
}

/** Returns the folder of the compiled modules. */
function compile(stubs: readonly string[], files: readonly string[]): string {
  const ebin = mkdtempSync(path.join(folder, 'ebin-'));
  elixir(folder, supportFile('snippets/compile.exs'), ebin, ...[...stubs, 'stubs/ra.ex'].map(supportFile), '--', ...files);
  return ebin;
}

// Every snippet gets module names of its own, so a call into another snippet is an undefined function. Only libraries and `MyApp.Repo` exist.
test('every snippet is formatted, and compiles alone without a warning', () => {
  const stubs = ['stubs', 'code/stubs'].flatMap((name) => readdirSync(supportFile(name)).map((file) => `${name}/${file}`));
  const files = snippets.flatMap((one) =>
    filesOf(one).map(({ path: file, text }, option) => write(`${one.prefix}/${option}/${file}`, text)),
  );
  compile(
    stubs.filter((stub) => stub !== 'stubs/ra.ex'),
    files,
  );
});

const tabStopValues = {
  my_app: 'shop',
  'MyApp.Machine': 'Shop.Machine',
};

function moduleFile(file: string, prefix: string, more = {}): string {
  return write(file, `${expand(snippet(prefix), file, { ...tabStopValues, ...more })}\n`);
}

function functions(prefixes: readonly string[], more = {}): string {
  return prefixes.map((prefix) => indent(expand(snippet(prefix), '', { ...tabStopValues, ...more }), 2)).join('\n\n');
}

let application: string | undefined;

/** Compiles an application made of snippets, wrapping function snippets in a `defmodule`. Returns its ebin folder, cached. */
function compileShop(): string {
  if (application) return application;
  const membership = ['ra-add-member', 'ra-remove-member', 'ra-query-stale'];
  const raft = expand(snippet('ra-cluster'), 'lib/shop/raft.ex', { ...tabStopValues, my_cluster: 'orders' });
  const configs = ['Raft', 'Store', 'Leases'].map((name) =>
    expand(snippet('ra-config'), '', { ...tabStopValues, 'MyApp.Raft': `Shop.${name}` }),
  );
  const around = (name: string, code: string) => write(`lib/shop/${name.toLowerCase()}.ex`, `defmodule Shop.${name} do\n${code}\nend\n`);
  write('config/runtime.exs', `import Config\n\n${configs.join('\n\n')}\n`);
  application = compile(
    [],
    [
      write('lib/shop/raft.ex', `${raft.replace(/^end$/m, () => `\n${functions(membership, { 'MyApp.Machine': 'Machine' })}\nend`)}\n`),
      moduleFile('lib/shop/machine.ex', 'ra-machine'),
      around('Store', functions(['ra-start-cluster', 'ra-restart', 'ra-command', 'ra-query', ...membership])),
      moduleFile('lib/shop/lease_machine.ex', 'lease-machine', { '10_000': '500' }),
      around('Leases', functions(['ra-start-cluster'], { 'MyApp.Machine': 'Shop.LeaseMachine' })),
      moduleFile('lib/shop/lease.ex', 'lease-holder'),
      around('Rows', functions(['mnesia-transaction'])),
      moduleFile('lib/shop/stock.ex', 'ra-stock'),
      moduleFile('lib/shop/g_counter.ex', 'crdt-g-counter'),
      moduleFile('lib/shop/p_n_counter.ex', 'crdt-pn-counter'),
      moduleFile('lib/shop/o_r_set.ex', 'crdt-or-set'),
      moduleFile('lib/shop/causal.ex', 'causal-delivery'),
      moduleFile('lib/shop/read_repair.ex', 'read-repair'),
      moduleFile('lib/shop/trace.ex', 'trace-correlation'),
      supportFile('snippets/replica.ex'),
      moduleFile('test/support/shop/peer_cluster.exs', 'partition-cluster'),
    ],
  );
  return application;
}

const passes = (count: number, ...files: readonly string[]) => assertPasses(count, files, folder, compileShop());
const passesOnRa = (count: number, ...files: readonly string[]) => assertPassesOnRa(count, files, folder, compileShop());

// These run concurrently because they mostly wait for elections and timeouts.
describe('snippets at runtime', { concurrency: 2 }, () => {
  test('the snippets alone run a :ra cluster on three real nodes', withRa, () => passesOnRa(3, supportFile('snippets/ra_test.exs')));

  test('leases, request ids and transactions behave as described', () => passes(4, supportFile('snippets/local_test.exs')));

  test('CRDTs, causal delivery, read repair and trace correlation behave as described', () =>
    passes(7, supportFile('snippets/replication_test.exs')));

  test('partition-test passes as it is inserted', () => passes(1, moduleFile('test/shop/netsplit_test.exs', 'partition-test')));

  test('ra-stock needs no other snippet to pass ra-stock-test', withRa, () =>
    passesOnRa(1, moduleFile('test/shop/stock_test.exs', 'ra-stock-test', { 'MyApp.Thing': 'Shop.Stock' })),
  );
});
