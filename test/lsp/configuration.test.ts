/** Tests that severities come from `.netsplit.json`, else from the editor's settings, and update when either changes. */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { DiagnosticSeverity, FileChangeType } from 'vscode-languageserver/node';
import { type Editor, pullCapabilities, pushCapabilities, startEditor, temporaryFolder, textAt, uriOf } from './editor';
import { inMemory } from './in-memory';
import { election, fixedElection, quorum } from './texts';
import { worker } from './transports';

const configWithLevel = (level: string): string => JSON.stringify({ rules: { [quorum]: level } });
const severitiesOf = async (editor: Editor, uri: string) => [...new Set((await editor.diagnostics(uri)).map(({ severity }) => severity))];

async function notifyFileChange(editor: Editor, uri: string, type: FileChangeType): Promise<void> {
  const refreshed = editor.refresh();
  await editor.changeFiles([{ uri, type }]);
  await refreshed;
}

test('the server requests the settings at startup and after each change', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], settings: { rules: { [quorum]: 'hint' } } });
  const uri = uriOf(folder, 'lib/shop/election.ex');
  await editor.open(uri, election);
  assert.deepEqual(await severitiesOf(editor, uri), [DiagnosticSeverity.Hint]);
  await editor.registered('workspace/didChangeConfiguration');
  for (const [settings, severities] of [
    [{ rules: { [quorum]: 'off' } }, []],
    [{ rules: { [quorum]: 'info', 'no-such-rule': 'off' } }, [DiagnosticSeverity.Information]],
    [{ enable: false }, []],
    [null, [DiagnosticSeverity.Error]],
    [{ rules: 'nonsense', run: 7, enable: 'yes' }, [DiagnosticSeverity.Error]],
  ] as const) {
    editor.settings = settings;
    const refreshed = editor.refresh();
    await editor.connection.sendNotification('workspace/didChangeConfiguration', { settings: null });
    await refreshed;
    assert.deepEqual(await severitiesOf(editor, uri), severities, JSON.stringify(settings));
  }
  assert.equal(editor.log.filter(({ message }) => message.includes('There is no rule `no-such-rule`')).length, 1);
});

test('a client without workspace/configuration passes settings at initialization and in change notifications', async (t) => {
  const uri = uriOf(temporaryFolder(t), 'election.ex');
  const initializationOptions = { settings: { rules: { [quorum]: 'hint' } } };
  const editor = await startEditor(t, inMemory, { capabilities: pushCapabilities, initializationOptions });
  await editor.open(uri, election);
  await editor.published(uri, ({ diagnostics }) => diagnostics[0]?.severity === DiagnosticSeverity.Hint);
  await editor.connection.sendNotification('workspace/didChangeConfiguration', { settings: { netsplit: { rules: { [quorum]: 'off' } } } });
  await editor.published(uri, ({ diagnostics }) => diagnostics.length === 0);
});

for (const transport of [inMemory, worker]) {
  test(`the nearest .netsplit.json overrides the settings until it is deleted (${transport.name})`, async (t) => {
    const folder = temporaryFolder(t, 'shop');
    const file = path.join(folder, '.netsplit.json');
    const editor = await startEditor(t, transport, { folders: [uriOf(folder)], settings: { rules: { [quorum]: 'hint' } } });
    const uri = uriOf(folder, 'lib/shop/election.ex');
    await editor.open(uri, election);
    assert.deepEqual(await severitiesOf(editor, uri), [DiagnosticSeverity.Hint]);

    writeFileSync(file, configWithLevel('warning'));
    await notifyFileChange(editor, uriOf(file), FileChangeType.Created);
    assert.deepEqual(await severitiesOf(editor, uri), [DiagnosticSeverity.Warning]);

    writeFileSync(file, JSON.stringify({ exclude: ['lib/shop'] }));
    await notifyFileChange(editor, uriOf(file), FileChangeType.Changed);
    assert.deepEqual(await editor.diagnostics(uri), []);

    const nearer = path.join(folder, 'lib/.netsplit.json');
    writeFileSync(nearer, configWithLevel('info'));
    await notifyFileChange(editor, uriOf(nearer), FileChangeType.Created);
    assert.deepEqual(await severitiesOf(editor, uri), [DiagnosticSeverity.Information]);

    for (const gone of [nearer, file]) {
      rmSync(gone);
      await notifyFileChange(editor, uriOf(gone), FileChangeType.Deleted);
    }
    assert.deepEqual(await severitiesOf(editor, uri), [DiagnosticSeverity.Hint]);
  });
}

test('an invalid .netsplit.json gets a diagnostic, and the last valid configuration stays in effect', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  const file = path.join(folder, '.netsplit.json');
  const configuration = uriOf(file);
  writeFileSync(file, configWithLevel('info'));
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)] });
  const uri = uriOf(folder, 'lib/shop/election.ex');
  await editor.open(uri, election);
  assert.deepEqual(await severitiesOf(editor, uri), [DiagnosticSeverity.Information]);
  assert.deepEqual(editor.publications, []);

  const wrong = '{\n  // 👩‍🚀\n  "profile": "stric", "rules": { "quorum-half-is-not-majorty": "hint" }\n}\n';
  writeFileSync(file, wrong);
  await notifyFileChange(editor, configuration, FileChangeType.Changed);
  const { diagnostics } = await editor.published(configuration, () => true);
  assert.deepEqual(
    diagnostics.map(({ range, severity, source }) => [textAt(wrong, range), severity, source]),
    [
      ['"stric"', DiagnosticSeverity.Error, 'netsplit'],
      ['"quorum-half-is-not-majorty"', DiagnosticSeverity.Warning, 'netsplit'],
    ],
  );
  assert.match(String(diagnostics[1]?.message), /quorum-half-is-not-majority/);
  assert.deepEqual(await severitiesOf(editor, uri), [DiagnosticSeverity.Information]);

  // While the file is open, the editor's text overrides the one on disk.
  await editor.open(configuration, wrong, 'jsonc');
  await editor.change(configuration, configWithLevel('hint'));
  await editor.published(configuration, (params) => params.diagnostics.length === 0);
  assert.deepEqual(await severitiesOf(editor, uri), [DiagnosticSeverity.Hint]);
  assert.deepEqual(await editor.diagnostics(configuration), []);
  await editor.close(configuration);
  await editor.published(configuration, (params) => params.diagnostics.length === 2);

  rmSync(file);
  await notifyFileChange(editor, configuration, FileChangeType.Deleted);
  await editor.published(configuration, (params) => params.diagnostics.length === 0);
  assert.deepEqual(await severitiesOf(editor, uri), [DiagnosticSeverity.Error]);
});

test('an invalid root .netsplit.json is reported before any file is opened, but one in deps is not', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  writeFileSync(path.join(folder, '.netsplit.json'), '{ "rules": ');
  mkdirSync(path.join(folder, 'deps/ra'), { recursive: true });
  writeFileSync(path.join(folder, 'deps/ra/.netsplit.json'), '[]');
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)] });
  await editor.published(uriOf(folder, '.netsplit.json'), ({ diagnostics }) => diagnostics.length > 0);
  await editor.registered('workspace/didChangeWatchedFiles');
  await editor.changeFiles([
    { uri: uriOf(folder, 'deps/ra/.netsplit.json'), type: FileChangeType.Created },
    { uri: uriOf(folder, '.netsplit.json'), type: FileChangeType.Changed },
  ]);
  await editor.open(uriOf(folder, 'lib/shop/election.ex'), election);
  await editor.diagnostics(uriOf(folder, 'lib/shop/election.ex'));
  assert.deepEqual([...new Set(editor.publications.map(({ uri }) => uri))], [uriOf(folder, '.netsplit.json')]);
});

for (const capabilities of [pullCapabilities, pushCapabilities]) {
  test(`with run: onSave, findings update only on save (${capabilities === pullCapabilities ? 'pulled' : 'published'})`, async (t) => {
    const folder = temporaryFolder(t);
    const settings = { run: 'onSave' };
    const editor = await startEditor(t, inMemory, {
      capabilities,
      settings,
      initializationOptions: { settings },
      folders: [uriOf(folder)],
    });
    const uri = uriOf(folder, 'election.ex');
    await editor.open(uri, election);
    const count = async (): Promise<number> =>
      capabilities === pullCapabilities
        ? (await editor.diagnostics(uri)).length
        : (await editor.published(uri, () => true)).diagnostics.length;
    assert.equal(await count(), 2);
    await editor.change(uri, fixedElection);
    // A round trip, to make sure that the server has received the change.
    await editor.codeActions(uri, { start: { line: 0, character: 0 }, end: { line: 0, character: 0 } });
    assert.equal(await count(), 2);
    const refreshed = capabilities === pullCapabilities ? editor.refresh() : editor.published(uri, ({ version }) => version === 2);
    await editor.save(uri);
    await refreshed;
    assert.equal(await count(), 0);
  });
}

test('disabling a rule for the project also disables, and names, the rule that would take its place', async (t) => {
  const folder = temporaryFolder(t);
  cpSync('examples/inventory', folder, { recursive: true });
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)] });
  async function disableFirstIn(file: string, text = readFileSync(path.join(folder, file), 'utf8')) {
    const uri = uriOf(folder, file);
    await editor.open(uri, text);
    const [{ range } = assert.fail()] = await editor.diagnostics(uri);
    return { uri, action: (await editor.codeActions(uri, range)).at(-1) ?? assert.fail() };
  }
  const inCache = 'defmodule Hits do\n  def add(key), do: Cachex.put(:hits, key, Cachex.get!(:hits, key) + 1)\nend\n';
  assert.equal((await disableFirstIn('lib/hits.ex', inCache)).action.title, 'Disable kv-get-then-put for this project');
  const { uri, action } = await disableFirstIn('lib/inventory/stock.ex');
  assert.equal(action.title, 'Disable kv-get-then-put and mnesia-dirty-read-modify-write for this project');
  await editor.apply(action);
  assert.deepEqual(await editor.diagnostics(uri), []);
});
