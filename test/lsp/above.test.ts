import assert from 'node:assert/strict';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { FileChangeType } from 'vscode-languageserver/node';
import { startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';

test('diagnostics update when deployment files above the Mix project change', async (t) => {
  const root = temporaryFolder(t);
  cpSync('test/fixtures/projects/monorepo', root, { recursive: true });
  const editor = await startEditor(t, inMemory, { folders: [uriOf(root)] });
  const uri = uriOf(root, 'backend/config/runtime.exs');
  await editor.open(uri, readFileSync(path.join(root, 'backend/config/runtime.exs'), 'utf8'));
  const rules = async () => (await editor.diagnostics(uri)).map(({ code }) => code);
  assert.deepEqual(await rules(), ['release-with-short-names']);

  writeFileSync(path.join(root, 'deploy/start.sh'), 'export RELEASE_DISTRIBUTION=name\n');
  await editor.changeFiles([{ uri: uriOf(root, 'deploy/start.sh'), type: FileChangeType.Created }]);
  assert.deepEqual(await rules(), []);

  rmSync(path.join(root, 'deploy/start.sh'));
  await editor.changeFiles([{ uri: uriOf(root, 'deploy/start.sh'), type: FileChangeType.Deleted }]);
  assert.deepEqual(await rules(), ['release-with-short-names']);

  cpSync('test/fixtures/projects/monorepo-fixed/deploy', path.join(root, 'deploy'), { recursive: true });
  await editor.changeFiles([{ uri: uriOf(root, 'deploy/deployment.yaml'), type: FileChangeType.Changed }]);
  assert.deepEqual(await rules(), []);
});
