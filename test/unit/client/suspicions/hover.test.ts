/** The assistant's words in the hover of a suspicion. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { marked } from 'marked';
import { suspicionMarkdown } from '../../../../client/src/suspicions/hover';

test('no text of the assistant becomes a link, a picture or other markup', () => {
  const links = '[a](command:b) ![a](https://b.example/c) <https://b.example> https://b.example www.b.example a@b.example \\[a](b)';
  const text = `${links}\n\n    code\n# a\n===\n1. a\n| a |\n| - |\n\`\`\`\n<a href="b">c</a> **a** ~a~\n\n[a]: command:b`;
  const html = marked.parse(suspicionMarkdown({ steps: text, fix: text }), { async: false });
  assert.deepEqual([...new Set(html.match(/(?<=<)\w+/g))], ['p', 'strong', 'br']);
  assert.equal(html.match(/<strong>/g)?.length, 2);
  assert.ok(html.includes('[a](command:b) ![a](https://b.example/c)'));
});
