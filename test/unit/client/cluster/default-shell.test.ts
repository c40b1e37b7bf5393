import assert from 'node:assert/strict';
import test from 'node:test';
import { Emitter } from 'vscode-languageserver';
import { knownShell } from '../../../../client/src/cluster/default-shell';

test('the shell is awaited while VS Code does not know it, and only then', async () => {
  const changes = new Emitter<string>();
  assert.equal(await knownShell({ shell: '/bin/bash', onDidChangeShell: changes.event }), '/bin/bash');
  const shell = knownShell({ shell: '', onDidChangeShell: changes.event });
  for (const path of ['', '/bin/zsh']) changes.fire(path);
  assert.equal(await shell, '/bin/zsh');
});
