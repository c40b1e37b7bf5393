/** Tests that diagnostics follow a folder or a branch, for which a watcher reports no single files. */
import assert from 'node:assert/strict';
import { renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { FileChangeType } from 'vscode-languageserver/node';
import { write } from '../cli/netsplit';
import { cacheClearingSource, inTransaction } from '../support/cross-file';
import { startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';
import { problemsOf } from './problems';
import { election } from './texts';

const { Created, Changed, Deleted } = FileChangeType;
const project = { 'mix.exs': 'defmodule Shop.MixProject do\n  def project, do: [app: :shop]\nend\n' };

async function checked(t: TestContext, files: Record<string, string>, example?: 'shop') {
  const folder = temporaryFolder(t, example);
  if (example) rmSync(path.join(folder, 'lib'), { recursive: true });
  write(folder, files);
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], settings: { workspaceDiagnostics: 'all', profile: 'strict' } });
  const problems = problemsOf(editor);
  await problems.pull();
  /** Sends the events, and returns the files that then have problems. */
  async function after(events: Record<string, FileChangeType>): Promise<readonly string[]> {
    await editor.changeFiles(Object.entries(events).map(([name, type]) => ({ uri: uriOf(folder, name), type })));
    await problems.pull();
    return Object.keys(problems.all()).map((uri) => uri.replace(`${uriOf(folder)}/`, ''));
  }
  return { folder, editor, after };
}

for (const [where, files] of Object.entries({ 'in a project': project, 'outside a project': {} })) {
  test(`findings follow a renamed and a deleted folder ${where}`, async (t) => {
    const { folder, after } = await checked(t, { ...files, 'lib/old/deep/election.ex': election });
    renameSync(path.join(folder, 'lib/old'), path.join(folder, 'lib/v1.2'));
    assert.deepEqual(await after({ 'lib/old': Deleted, 'lib/v1.2': Created }), ['lib/v1.2/deep/election.ex']);
    rmSync(path.join(folder, 'lib'), { recursive: true });
    assert.deepEqual(await after({ lib: Deleted }), []);
  });
}

test('a finding in another file comes and goes with the folder that causes it', async (t) => {
  const { folder, after } = await checked(t, { 'lib/updates.ex': inTransaction }, 'shop');
  write(folder, { 'lib/cache/prices.ex': cacheClearingSource });
  assert.ok((await after({ 'lib/cache': Created })).includes('lib/updates.ex'));
  rmSync(path.join(folder, 'lib/cache'), { recursive: true });
  assert.deepEqual(await after({ 'lib/cache': Deleted }), []);
});

test('a change of branch rereads the files and the configuration', async (t) => {
  const { folder, after } = await checked(t, { ...project, 'lib/a/election.ex': election });
  write(folder, { 'lib/b/vote.ex': election.replace('Election', 'Vote'), '.netsplit.json': '{ "exclude": ["lib/a/**"] }' });
  assert.deepEqual(await after({ '.git/HEAD': Changed }), ['lib/b/vote.ex']);
});

test("the errors of a deleted folder's configuration are cleared", async (t) => {
  const { folder, editor, after } = await checked(t, { 'old/election.ex': election, 'old/.netsplit.json': '[]' });
  const uri = uriOf(folder, 'old/.netsplit.json');
  await editor.published(uri, ({ diagnostics }) => diagnostics.length > 0);
  rmSync(path.join(folder, 'old'), { recursive: true });
  await Promise.all([editor.published(uri, ({ diagnostics }) => diagnostics.length === 0), after({ old: Deleted })]);
});
