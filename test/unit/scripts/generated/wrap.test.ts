/** Tests the line wrapping of generated Markdown pages. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { marked } from 'marked';
import { wrapMarkdown } from '../../../../scripts/generated/wrap';

const rendered = (page: string) => marked(page, { async: false }).replace(/\s+/g, ' ');

test('a wrapped page fits 120 columns and renders the same, wherever a line ends', () => {
  for (const piece of ['`a b c`', '``a `b` c``', '[a b](c.md)', '-', '+', '1.', '#', '>', '<div>', '===']) {
    for (let length = 100; length <= 120; length++) {
      const text = `${'x'.repeat(length - 10)} and then ${piece} ${'more '.repeat(30)}words`;
      const page = `${text}\n\n- ${text}\n  - ${text}\n\n10. ${text}\n`;
      const result = wrapMarkdown(page);
      assert.equal(rendered(result), rendered(page));
      assert.doesNotMatch(result, /.{121}/);
      assert.equal(result.split(piece).length, page.split(piece).length);
      assert.equal(wrapMarkdown(result), result);
    }
  }
});

test('wrapping leaves code, tables, headings and hard line breaks unchanged', () => {
  const long = 'word '.repeat(40).trim();
  const page = `# ${long}\n\n| a |\n| --- |\n| ${long} |\n\n\`\`\`\n${long}\n\`\`\`\n\na  \nb\n\n- a\n  \`\`\`\n  ${long}\n  \`\`\`\n`;
  assert.equal(wrapMarkdown(page), page);
});
