import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { deflateRawSync } from 'node:zlib';
import { parseSnippets } from '../../../../design/code/snippets';
import { compactSnippets } from '../../../../scripts/bundling/compact-snippets';

test('the compact snippets compress better than minified ones, and are read back in the same order', () => {
  const json = readFileSync('snippets/elixir.code-snippets', 'utf8');
  const compact = compactSnippets(json);
  assert.deepEqual(parseSnippets(compact), parseSnippets(json));
  assert.ok(deflateRawSync(compact).length < deflateRawSync(JSON.stringify(JSON.parse(json))).length);
});
