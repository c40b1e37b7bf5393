/** The tutorial's last step: a snippet and what it needs run unedited, on a host of their own that has no epmd at first. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { before, beforeEach, describe, test } from 'node:test';
import { mixProjectAt } from '../../cli/src/design/mix-project';
import { codeForOption } from '../../design/code/code';
import { writeProject } from '../support/lab';
import { snippetNeeds } from '../support/snippet-needs';
import { expand, snippet } from '../support/snippets';
import { type Network, startNetwork, withNamespaces } from './namespaces/network';
import { mixNew } from './namespaces/release';
import type { Terminal } from './namespaces/terminal';
import { prepareLibraries } from './project';

const [clusterStep = ''] = /^## \d+\. Start three nodes.*?(?=^## )/ms.exec(readFileSync('docs/tutorial.md', 'utf8')) ?? [];
const [writes = [], reads = []] = [...clusterStep.matchAll(/^```\w+\n(.*?)\n```/gms)].map(([, text = '']) => text.split('\n'));

/** In place of ~/.erlang.cookie, which nodes that start at the same moment race to create. */
const cookie = { ERL_FLAGS: '-setcookie test' };

/** Stands for `mix deps.get`, with the libraries already compiled. */
function getDependencies(libraries: string, root: string): void {
  const copy = (from: string, to = from) =>
    cpSync(path.join(libraries, from), path.join(root, to), { recursive: true, preserveTimestamps: true, verbatimSymlinks: true });
  copy('mix.lock');
  for (const name of ['ra', 'aten', 'gen_batch_server', 'seshat', 'libcluster', 'jason', 'telemetry']) {
    copy(`deps/${name}`);
    for (const env of ['dev', 'test']) copy(`_build/test/lib/${name}`, `_build/${env}/lib/${name}`);
  }
}

describe('a cluster in development', withNamespaces, () => {
  let root = '';
  let libraries = '';
  const read = (file: string) => (existsSync(path.join(root, file)) ? readFileSync(path.join(root, file), 'utf8') : '');
  const iex = (network: Network, name: string, cwd: string, env = {}) =>
    network.start(1, `iex --name ${name}@127.0.0.1 -S mix`, cwd, { ...cookie, ...env });

  before(async () => {
    libraries = prepareLibraries();
    root = mixNew();
    const insertions = [...clusterStep.matchAll(/^\d\. .*`(\S+)`.* goes .*`(\S+)`/gm)];
    assert.equal(insertions.length, 1, 'The tutorial must name the snippet, and the file where it goes.');
    for (const [, prefix = '', file = ''] of insertions) {
      const text = `${read(file)}\n${expand(snippet(prefix), file, {}, '/src/shop/')}\n`.trimStart();
      writeProject({ [file]: text }, root);
      for (const added of snippetNeeds({ path: file, text }, await mixProjectAt(root)).files)
        writeProject({ [added.path]: added.text }, root);
    }
    getDependencies(libraries, root);
  });
  beforeEach(() => rmSync(path.join(root, '_build/ra'), { recursive: true, force: true }));

  test('mix test, mix run and iex work alone, even with CLUSTER_NODES exported', async (t) => {
    const network = await startNetwork(t);
    const env = { CLUSTER_NODES: 'a@127.0.0.1,b@127.0.0.1,c@127.0.0.1' };
    const write = '{:ok, [_], []} = Shop.Raft.form(); {:ok, :ok} = Shop.Raft.command(1, {:put, :seats, 3})';
    const output = await network.start(1, `mix test && mix run -e '${write}'`, root, env).succeeds();
    const alone = network.start(1, 'iex -S mix', root);
    await alone.until('Shop.Raft.get(:seats) == {:ok, 3}');
    assert.equal(await alone.evaluate(':erl_epmd.names()'), '{:error, :address}');
    assert.doesNotMatch(output + alone.output, /unable to connect/);
  });

  test("with the comment's commands, a write on one node survives its death", async (t) => {
    const commands = read('config/runtime.exs').match(/(?<=^# {3}).* -S mix$/gm) ?? [];
    assert.equal(commands.length, 3);
    const network = await startNetwork(t);
    await network.start(1, 'mix compile', root).succeeds();
    const nodes = commands.map((command) => network.start(1, command, root, cookie)) as [Terminal, Terminal];
    await Promise.all(nodes.map((node) => node.until('length(Node.list()) == 2')));
    const [a, b] = nodes;
    for (const line of writes) assert.match(await a.evaluate(line), /^\{:ok,/);
    await network.start(1, `kill -9 ${await a.evaluate('System.pid()')}`, root).succeeds();
    await b.until('length(Node.list()) == 1');
    await b.until(`match?(${reads.join().replace(' = ', ', ')})`);
  });

  test('beside a peer, form/0 makes a group of one only of a named member', async (t) => {
    const network = await startNetwork(t);
    const named = iex(network, 'a', root, { CLUSTER_NODES: 'a@127.0.0.1' });
    await named.evaluate('node()');
    assert.match(await iex(network, 'b', root).evaluate('Shop.Raft.form()'), /members_not_named.*CLUSTER_NODES/);
    assert.match(await named.evaluate('{Node.list(), Shop.Raft.form()}'), /^\{\[:"b@127.0.0.1"\], \{:ok,/);
  });

  test("without named members, the wizard's Raft forms neither by itself nor beside a peer", async (t) => {
    const wizard = mixNew();
    for (const [option, name] of [
      ['ra', 'one'],
      ['raft-groups', 'many'],
    ] as const)
      for (const file of codeForOption(option, 'other', name, await mixProjectAt(wizard)).files)
        writeProject({ [file.path]: file.text }, wizard);
    getDependencies(libraries, wizard);
    const network = await startNetwork(t);
    const a = iex(network, 'a', wizard);
    assert.equal(await a.evaluate(':ra_directory.list_registered(:default)'), '[]');
    await network.start(1, 'iex --name b@127.0.0.1', wizard, cookie).until('Node.connect(:"a@127.0.0.1")');
    await a.until('Node.list() != []');
    for (const name of ['One', 'Many']) assert.match(await a.evaluate(`Shop.${name}.Raft.form()`), /members_not_named/);
  });
});
