/** Editing one file updates the findings of the others. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import {
  application,
  clusteredApplication,
  files,
  names,
  rpcWrapperSource,
  stockWithDirectRpc,
  wrapperWithoutTimeout,
} from '../support/cross-file';
import { type Editor, pushCapabilities, startEditor, temporaryFolder, textAt, uriOf } from './editor';
import { inMemory } from './in-memory';
import { type Transport, worker } from './transports';

type File = keyof typeof files;

interface OpenProject {
  readonly editor: Editor;
  uri(file: string): string;
  /** Returns the rule ids of the file's diagnostics. */
  rulesOf(file: File): Promise<readonly unknown[]>;
}

/** Writes the application to disk, starts an editor, and opens the files in `open`. */
async function openProject(
  t: TestContext,
  transport: Transport,
  open: readonly File[],
  options: Parameters<typeof startEditor>[2] = {},
  more: Readonly<Record<string, string>> = {},
): Promise<OpenProject> {
  const folder = temporaryFolder(t);
  for (const [file, text] of Object.entries({ ...files, ...more })) {
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), text);
  }
  const editor = await startEditor(t, transport, { folders: [uriOf(folder)], ...options });
  const uri = (file: string): string => uriOf(folder, file);
  for (const file of open) await editor.open(uri(file), files[file]);
  return { editor, uri, rulesOf: async (file) => (await editor.diagnostics(uri(file))).map(({ code }) => code) };
}

const alreadyStartedRules = ['global-name-already-started'];
const wiringRules = ['libcluster-supervisor-wiring'];

for (const transport of [inMemory, worker]) {
  test(`editing a supervisor or a name helper updates findings in other files (${transport.name})`, async (t) => {
    const [app, leader, helper, config] = [
      'lib/shop/application.ex',
      'lib/shop/leader.ex',
      'lib/shop/names.ex',
      'config/prod.exs',
    ] as const;
    const { editor, uri, rulesOf } = await openProject(t, transport, [app, leader, helper, config]);
    assert.deepEqual(await rulesOf(leader), alreadyStartedRules);
    assert.deepEqual(await rulesOf(config), wiringRules);
    const [finding] = await editor.diagnostics(uri(leader));
    const related = finding?.relatedInformation?.map(({ location }) => [location.uri, textAt(editor.textOf(location.uri), location.range)]);
    assert.deepEqual(related, [
      [uri(helper), '{:via, Horde.Registry, {Shop.Registry, name}}'],
      [uri(app), 'Shop.Leader'],
    ]);

    await editor.change(uri(app), clusteredApplication);
    assert.deepEqual(await rulesOf(config), []);
    assert.deepEqual(await rulesOf(leader), alreadyStartedRules);
    await editor.change(uri(app), clusteredApplication.replace(', Shop.Leader', ''));
    assert.deepEqual(await rulesOf(leader), ['global-name-already-started'], 'nothing starts it, and nothing handles what it answers');
    assert.equal((await editor.diagnostics(uri(leader)))[0]?.relatedInformation?.length, 1);
    await editor.change(uri(app), application);
    assert.deepEqual(await rulesOf(leader), alreadyStartedRules);
    assert.deepEqual(await rulesOf(config), wiringRules);

    await editor.change(uri(helper), names.replace('name}}', '{name, node()}}}'));
    assert.deepEqual(await rulesOf(leader), []);
    await editor.close(uri(helper));
    assert.deepEqual(await rulesOf(leader), alreadyStartedRules, 'the helper is again what stands on disk');
  });
}

test('findings update when an RPC wrapper, its caller or rpcWrappers changes', async (t) => {
  const [wrapper, caller] = ['lib/shop/remote.ex', 'lib/shop/stock.ex'] as const;
  const { editor, uri, rulesOf } = await openProject(t, inMemory, [wrapper, caller]);
  assert.deepEqual(await rulesOf(caller), []);
  await editor.change(uri(caller), stockWithDirectRpc);
  assert.deepEqual(await rulesOf(caller), ['rpc-in-loop', 'rpc-badrpc-unhandled', 'rpc-badrpc-unhandled']);
  await editor.change(uri(caller), files[caller]);
  await editor.change(uri(wrapper), wrapperWithoutTimeout);
  assert.deepEqual(await rulesOf(caller), []);
  assert.deepEqual(await rulesOf(wrapper), ['rpc-infinite-timeout']);

  const refreshed = editor.refresh();
  await editor.open(uri('.netsplit.json'), '{ "rpcWrappers": ["Shop.Remote.call"] }', 'jsonc');
  await refreshed;
  assert.deepEqual(await rulesOf(wrapper), []);
  await editor.change(uri(wrapper), rpcWrapperSource);
  assert.deepEqual(await rulesOf(wrapper), []);
});

test('in a long file, a finding through a wrapper appears after a typing pause and survives further edits', async (t) => {
  const store =
    'defmodule Shop.Store do\n  def look(key), do: :mnesia.dirty_read(:stock, key)\n  def keep(row), do: :mnesia.dirty_write(row)\nend\n';
  const { editor, uri } = await openProject(t, inMemory, [], {}, { 'lib/shop/store.ex': store, 'lib/shop/long.ex': '' });
  const filler = Array.from({ length: 1_000 }, (_, n) => `  def label_${n}, do: "label number ${n}"\n`).join('');
  const long = (body: string) => `defmodule Shop.Long do\n${filler}  def add(key) do\n    ${body}\n  end\nend\n`;
  const racy = '[{:stock, _, count}] = Shop.Store.look(key)\n    Shop.Store.keep({:stock, key, count + 1})';
  const file = uri('lib/shop/long.ex');
  const found = async () => (await editor.diagnostics(file)).map(({ code }) => code);
  await editor.open(file, long('key'));
  assert.deepEqual(await found(), []);

  await editor.change(file, long(racy));
  for (let refreshed = editor.refresh(); (await found()).length === 0; refreshed = editor.refresh()) await refreshed;
  assert.deepEqual(await found(), ['mnesia-dirty-read-modify-write']);
  await editor.change(file, long(`${racy}\n    :ok`));
  assert.deepEqual(await found(), ['mnesia-dirty-read-modify-write']);
  await editor.change(file, long(':ok'));
  assert.deepEqual(await found(), []);
});

test('in a long file, a rule that follows calls reports after a typing pause, and keeps its finding', async (t) => {
  const { editor, uri } = await openProject(t, inMemory, [], {}, { 'lib/shop/long.ex': '' });
  const filler = Array.from({ length: 1_000 }, (_, n) => `  def label_${n}, do: "label number ${n}"\n`).join('');
  const reader = '  def banned?(id), do: :ets.member(:bans, id)\n  def setup, do: :ets.new(:bans, [:named_table, :public])\n';
  const long = (body: string) => `defmodule Shop.Long do\n${filler}${reader}  def ban(id), do: ${body}\nend\n`;
  const sent = ':erpc.multicast([node() | Node.list()], :ets, :insert, [:bans, {id}])';
  const file = uri('lib/shop/long.ex');
  const isFound = async () => (await editor.diagnostics(file)).some(({ code }) => code === 'replica-never-repaired');
  await editor.open(file, long('id'));
  assert.equal(await isFound(), false);

  await editor.change(file, long(sent));
  for (let refreshed = editor.refresh(); !(await isFound()); refreshed = editor.refresh()) await refreshed;
  await editor.change(file, long(`${sent}\n`));
  assert.equal(await isFound(), true);
});

test('a push client gets updated diagnostics for other files without a save', async (t) => {
  const [app, leader] = ['lib/shop/application.ex', 'lib/shop/leader.ex'] as const;
  const { editor, uri } = await openProject(t, inMemory, [app, leader], { capabilities: pushCapabilities });
  await editor.published(uri(leader), ({ diagnostics }) => diagnostics[0]?.code === 'global-name-already-started');
  await editor.change(uri(app), application.replace('[Shop.Leader]', '[{Highlander, Shop.Leader}]'));
  await editor.published(uri(leader), ({ diagnostics }) => diagnostics.length === 0);
});

test("after Don't Save, a push client gets updated diagnostics for other files", async (t) => {
  const [app, leader] = ['lib/shop/application.ex', 'lib/shop/leader.ex'] as const;
  const { editor, uri } = await openProject(t, inMemory, [app, leader], { capabilities: pushCapabilities });
  await editor.published(uri(leader), ({ diagnostics }) => diagnostics.length > 0);
  await editor.change(uri(app), application.replace('[Shop.Leader]', '[{Highlander, Shop.Leader}]'));
  await editor.published(uri(leader), ({ diagnostics }) => diagnostics.length === 0);
  const earlier = new Set(editor.publications);
  await editor.close(uri(app));
  const { diagnostics } = await editor.published(uri(leader), (params) => !earlier.has(params));
  assert.equal(diagnostics[0]?.code, 'global-name-already-started');
});

test("after Don't Save of a file that was opened with unsaved text, a pull client is asked to refresh", async (t) => {
  const [leader, helper] = ['lib/shop/leader.ex', 'lib/shop/names.ex'] as const;
  const { editor, uri, rulesOf } = await openProject(t, inMemory, [leader]);
  await editor.open(uri(helper), names.replace('name}}', '{name, node()}}}'));
  assert.deepEqual(await rulesOf(leader), []);
  await Promise.all([editor.refresh(), editor.close(uri(helper))]);
  assert.deepEqual(await rulesOf(leader), alreadyStartedRules);
});
