/** The built server and command line on the Node.js of the oldest supported VS Code. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import path from 'node:path';
import test from 'node:test';
import { bundle, directory, elapsedSource, fixedElapsedSource, mix } from '../cli/netsplit';
import { startEditor, uriOf } from '../lsp/editor';
import { stdioWith } from '../lsp/transports';
import { editorNode, editorNodeMissing } from '../support/machine/editor-node';

const skip = (process.env.CI !== 'true' && editorNodeMissing()) || false;

test('on Node 22, the language server fixes a finding, and check reports what it does on this Node', { skip }, async (t) => {
  assert.match(execFileSync(editorNode, ['--version'], { encoding: 'utf8' }), /^v22\./);

  const folder = directory(t, { 'mix.exs': mix, 'lib/elapsed.ex': elapsedSource });
  const editor = await startEditor(t, stdioWith([path.resolve('dist/server.js')], editorNode), { folders: [uriOf(folder)] });
  const uri = uriOf(folder, 'lib/elapsed.ex');
  await editor.open(uri, elapsedSource);
  const [{ range }] = await editor.diagnostics(uri);
  const [action] = await editor.codeActions(uri, range);
  await editor.apply(action);
  assert.equal(editor.textOf(uri), fixedElapsedSource);

  const check = (node) => {
    const args = [bundle, 'check', '--no-cache', '--format', 'pretty', 'examples/inventory'];
    const { status, stdout, stderr } = spawnSync(node, args, { encoding: 'utf8', env: { ...process.env, FORCE_COLOR: '1' } });
    return { status, stdout, stderr };
  };
  const expected = check(process.execPath);
  assert.equal(expected.status, 1, expected.stderr);
  assert.deepEqual(check(editorNode), expected);
});

test('Node 22 finds no room for WebAssembly under `ulimit -v`, and check says so in one line', { skip }, () => {
  const args = ['-c', 'ulimit -v 4194304 && exec "$@"', 'sh', editorNode, bundle, 'check', '--no-cache', 'examples/inventory'];
  const { status, stderr } = spawnSync('sh', args, { encoding: 'utf8' });
  assert.equal(status, 2);
  assert.match(stderr, /^netsplit: the limit on virtual memory \(`ulimit -v`, 4\.0 GB\)[^\n]*`ulimit -v unlimited`\.\n$/);
});
