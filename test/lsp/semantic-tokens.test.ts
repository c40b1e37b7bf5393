/** Tests semantic tokens, which the server provides on request but does not advertise as a capability. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { SemanticTokens } from 'vscode-languageserver';
import { semanticTokenTypes } from '../../core/workspace/protocol';
import { type Editor, pullCapabilities, startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';
import { worker } from './transports';

/** Each token as `type text`. */
async function tokensOf(editor: Editor, uri: string): Promise<readonly string[]> {
  const { data } = await editor.connection.sendRequest<SemanticTokens>('textDocument/semanticTokens/full', { textDocument: { uri } });
  const tokens: string[] = [];
  for (let at = 0, line = 0, character = 0; at < data.length; at += 5) {
    const [down = 0, right = 0, length = 0, type = 0] = data.slice(at, at + 4);
    line += down;
    character = down > 0 ? right : character + right;
    tokens.push(
      `${semanticTokenTypes[type]} ${editor
        .textOf(uri)
        .split('\r\n')
        [line]?.slice(character, character + length)}`,
    );
  }
  return tokens;
}

for (const transport of [inMemory, worker]) {
  test(`tokens are split into lines, count in UTF-16 and follow edits (${transport.name})`, async (t) => {
    const editor = await startEditor(t, transport);
    const uri = uriOf(temporaryFolder(t), 'a.ex');
    assert.deepEqual(await tokensOf(editor, uri), []);
    await editor.open(uri, 'f("🙂", :a, """\r\n\r\nb\r\n""") # c');
    assert.deepEqual(await tokensOf(editor, uri), [
      'function f',
      'string "🙂"',
      'enumMember :a',
      'string """',
      'string b',
      'string """',
      'comment # c',
    ]);
    await editor.change(uri, 'alias A');
    assert.deepEqual(await tokensOf(editor, uri), ['keyword alias', 'class A']);
  });
}

test('the server does not advertise semantic tokens, even to a client that supports them', async (t) => {
  const semanticTokens = {
    dynamicRegistration: true,
    requests: { full: true },
    tokenTypes: [...semanticTokenTypes],
    tokenModifiers: [],
    formats: ['relative' as const],
  };
  const editor = await startEditor(t, inMemory, {
    capabilities: { ...pullCapabilities, textDocument: { ...pullCapabilities.textDocument, semanticTokens } },
  });
  await editor.registered('textDocument/diagnostic');
  assert.equal(editor.initialized.capabilities.semanticTokensProvider, undefined);
  assert.ok(!editor.registrations.some(({ method }) => method.includes('semanticTokens')));
});
