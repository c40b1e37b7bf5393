/** Tests the file status request, which feeds the editor's status bar. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { type FileStatus, fileStatus } from '../../core/workspace/protocol';
import { type Editor, startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';
import { election, quorum } from './texts';
import { worker } from './transports';

const statusOf = (editor: Editor, uri: string) => editor.connection.sendRequest(fileStatus, { uri }) as Promise<FileStatus>;

for (const transport of [inMemory, worker]) {
  test(`the file status has the active configuration, its error count and the lint duration (${transport.name})`, async (t) => {
    const folder = temporaryFolder(t, 'shop');
    const editor = await startEditor(t, transport, { folders: [uriOf(folder)] });
    const uri = uriOf(folder, 'lib/shop/election.ex');
    await editor.open(uri, election);
    assert.deepEqual(await statusOf(editor, uri), { pending: true });
    await editor.diagnostics(uri);
    const { took, ...alone } = await statusOf(editor, uri);
    assert.ok(took !== undefined && took > 0);
    assert.deepEqual(alone, {});

    const configuration = uriOf(folder, 'lib/.netsplit.json');
    mkdirSync(path.join(folder, 'lib'), { recursive: true });
    writeFileSync(path.join(folder, 'lib/.netsplit.json'), `{ "rules": { "${quorum}": "off" } }`);
    await editor.changeFiles([{ uri: configuration, type: 1 }]);
    assert.deepEqual(await statusOf(editor, uri), { configuration, configurationErrors: 0, took });

    writeFileSync(path.join(folder, 'lib/.netsplit.json'), `{ "rules": { "${quorum}": "loud", "no-such-rule": "off" }, "profile": 1 }`);
    await editor.changeFiles([{ uri: configuration, type: 2 }]);
    assert.deepEqual(await statusOf(editor, uri), { configuration, configurationErrors: 2, took });

    await editor.change(uri, `${election}\n`);
    assert.equal((await statusOf(editor, uri)).pending, true);
  });
}

test('the file status gives the reason why a file is not linted', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], settings: {} });
  writeFileSync(path.join(folder, '.netsplit.json'), '{ "exclude": ["lib/old/**"] }');
  const notLinted = async (file: string) => (await statusOf(editor, uriOf(folder, file))).notLinted;
  assert.equal(await notLinted('lib/a.ex'), undefined);
  assert.equal(await notLinted('lib/old/a.ex'), 'excluded');
  assert.equal(await notLinted('deps/ra/src/a.ex'), 'foreign');
  await editor.open(uriOf(folder, 'lib/huge.ex'), '#'.repeat(2 * 1024 * 1024 + 1));
  assert.equal(await notLinted('lib/huge.ex'), 'tooLarge');

  editor.settings = { enable: false };
  await editor.connection.sendNotification('workspace/didChangeConfiguration', { settings: null });
  assert.equal(await notLinted('lib/a.ex'), 'off');
});

test('the file status flags a project that exceeds maxFiles', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], settings: { maxFiles: 2 } });
  const uri = uriOf(folder, 'lib/shop/election.ex');
  await editor.open(uri, election);
  await editor.diagnostics(uri);
  assert.equal((await statusOf(editor, uri)).projectTooLarge, true);
});

test('a syntax error appears in the file status, not as a diagnostic', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)] });
  const uri = uriOf(folder, 'lib/vote.ex');
  await editor.open(uri, 'a = 1\nb = "open\n');
  assert.deepEqual(await editor.diagnostics(uri), []);
  assert.deepEqual((await statusOf(editor, uri)).problem, { line: 2, column: 5, cause: 'syntax error: `"` has no closing `"`' });
  await editor.change(uri, 'a = 1\nb = "closed"\n');
  await editor.diagnostics(uri);
  assert.equal((await statusOf(editor, uri)).problem, undefined);
});
