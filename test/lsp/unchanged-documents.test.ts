/** An unchanged document is linted once, yet its hovers and code actions follow every other change. */
import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { FileChangeType } from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { createExtractor } from '../../core/elixir/extract';
import { rules } from '../../core/rules';
import { createWorkspace } from '../../core/workspace/workspace';
import { disk } from '../../host/disk';
import { createLintOnce } from '../../server/src/document/last-lint';
import { createLintService } from '../../server/src/document/linting';
import { parseSettings } from '../../server/src/protocol/settings';
import { files, names } from '../support/cross-file';
import { startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';

const [leader, rule] = ['lib/shop/leader.ex', 'global-name-already-started'] as const;
const perNodeNames = names.replace('name}}', '{name, node()}}}');

function write(folder: string, file: string, text: string): void {
  mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
  writeFileSync(path.join(folder, file), text);
}

function projectFolder(t: TestContext): string {
  const folder = temporaryFolder(t);
  for (const [file, text] of Object.entries(files)) write(folder, file, text);
  return folder;
}

for (const file of [leader, '../alone.ex']) {
  test(`${file} is linted again only after an edit`, async (t) => {
    const folder = path.join(temporaryFolder(t), 'shop');
    write(folder, 'mix.exs', files['mix.exs']);
    const folders = () => [path.dirname(folder)];
    const { linterFor, documentSettingsOf } = createLintService({
      rules,
      workspace: createWorkspace({ files: disk, folders, extract: await createExtractor(), rules }),
      settingsOf: async () => parseSettings(undefined),
      onLate: () => {},
      folders,
      log: assert.fail,
    });
    const document = TextDocument.create(uriOf(folder, file), 'elixir', 1, files[leader]);
    const lintOnce = createLintOnce();
    const lint = async () => lintOnce(document, (await linterFor(await documentSettingsOf(document.uri), true)) ?? assert.fail()).linted;
    const first = await lint();
    assert.equal(first.project !== undefined, file === leader);
    assert.equal(await lint(), first);
    TextDocument.update(document, [{ text: names }], 2);
    assert.equal((await lint()).text, names);
  });
}

test('hovers and code actions in an unchanged file follow other files, the settings and the project', async (t) => {
  const folder = projectFolder(t);
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)] });
  const uri = uriOf(folder, leader);
  await editor.open(uri, files[leader]);
  const [{ range } = assert.fail('no finding')] = await editor.diagnostics(uri);
  async function expectFinding(isShown: boolean, after: string): Promise<void> {
    const answers = [await editor.hover(uri, range.start), await editor.codeActions(uri, range)];
    assert.deepEqual(
      answers.map((answer) => JSON.stringify(answer).includes(rule)),
      [isShown, isShown],
      after,
    );
  }
  async function changeOnDisk(file: string, text: string | undefined): Promise<void> {
    if (text === undefined) rmSync(path.join(folder, file));
    else write(folder, file, text);
    await editor.changeFiles([{ uri: uriOf(folder, file), type: text === undefined ? FileChangeType.Deleted : FileChangeType.Changed }]);
  }
  async function changeSettings(settings: unknown): Promise<void> {
    editor.settings = settings;
    await editor.connection.sendNotification('workspace/didChangeConfiguration', { settings: null });
  }
  const helper = 'lib/shop/names.ex';
  const changes: readonly (readonly [what: string, change: () => Promise<void>, undo: () => Promise<void>])[] = [
    ['an unsaved edit', () => editor.open(uriOf(folder, helper), perNodeNames), () => editor.close(uriOf(folder, helper))],
    ['a change on disk', () => changeOnDisk(helper, perNodeNames), () => changeOnDisk(helper, names)],
    ['a deleted mix.exs', () => changeOnDisk('mix.exs', undefined), () => changeOnDisk('mix.exs', files['mix.exs'])],
    ['the settings', () => changeSettings({ rules: { [rule]: 'off' } }), () => changeSettings({})],
    [
      '.netsplit.json',
      () => changeOnDisk('.netsplit.json', JSON.stringify({ rules: { [rule]: 'off' } })),
      () => changeOnDisk('.netsplit.json', undefined),
    ],
  ];
  await expectFinding(true, 'at first');
  for (const [what, change, undo] of changes) {
    await change();
    await expectFinding(false, what);
    await undo();
    await expectFinding(true, `${what}, undone`);
  }
});
