/** Livebook notebooks in an editor. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { CodeAction } from 'vscode-languageserver';
import { elapsedSource } from '../cli/netsplit';
import { startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';

test('a notebook has diagnostics on its lines, and edits stay in its cells', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)] });
  const uri = uriOf(folder, 'lab.livemd');
  await editor.open(uri, `# Lab\n\n\`\`\`elixir\n${elapsedSource}\`\`\`\n`, 'markdown');
  const diagnostics = await editor.diagnostics(uri);
  assert.deepEqual(
    diagnostics.map(({ code, range }) => [code, range.start.line]),
    [['clock-wall-elapsed', 7]],
  );
  const actions: CodeAction[] = await editor.connection.sendRequest('textDocument/codeAction', {
    textDocument: { uri },
    range: diagnostics[0]!.range,
    context: { diagnostics },
  });
  const linesOf = (title: RegExp) => [
    ...new Set(JSON.stringify(actions.find((action) => title.test(action.title))?.edit).match(/(?<="line":)\d+/g)),
  ];
  assert.deepEqual(linesOf(/for this line/), ['7']);
  assert.deepEqual(linesOf(/for this file/), ['3']);
});
