/** Each rule's page opens with the reason, the wrong code and the right code. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { explain, explainBriefly } from '../../../../../core/lint/explain';
import { labRules } from '../../../../../core/lint/lab-rules';
import { pageOf } from '../../../../../core/lint/pages/index';
import type { Rule } from '../../../../../core/lint/rule';
import { rules } from '../../../../../core/rules';

function assertEveryRule(holds: (rule: Rule) => boolean): void {
  const failing = [...rules, ...labRules].filter((rule) => !holds(rule)).map(({ id }) => `docs/rules/${id}.md`);
  assert.deepEqual(failing, []);
}

/** Each code block with the label above it. */
function codeBlocksOf(markdown: string): readonly { label: string; code: string }[] {
  return [...markdown.matchAll(/^(.+)\n\n```.*\n([\s\S]*?)\n```/gm)].map(({ 1: label = '', 2: code = '' }) => ({
    label,
    code,
  }));
}

test("a rule page's reason is one complete paragraph", () => {
  assertEveryRule((rule) => pageOf(rule).reason.endsWith('.') && !pageOf(rule).reason.includes('\n\n'));
});

test('a rule page shows the wrong code first, and then the right code', () => {
  assertEveryRule((rule) => {
    const [wrong, right] = codeBlocksOf(explain(rule));
    if (!wrong || !right) return false;
    return /^(?:Reported|Wrong)/.test(wrong.label) && /^(?:Fixed|Suggested|Not reported|Right)/.test(right.label);
  });
});

test('an excerpt quotes only lines of the tested examples', () => {
  const linesOf = ({ markdown }: { readonly markdown: string }): readonly string[] =>
    codeBlocksOf(markdown).flatMap(({ code }) => code.split('\n').map((line) => line.trim()));
  assertEveryRule((rule) => {
    const { sections, examples } = pageOf(rule);
    const tested = new Set(['', ...examples.flatMap(linesOf)]);
    return sections
      .filter(({ kind }) => kind === 'excerpt')
      .flatMap(linesOf)
      .every((line) => tested.has(line));
  });
});

test('the short page for assistants has the reason, the wrong code and the right code', () => {
  assertEveryRule((rule) => explainBriefly(rule).includes(pageOf(rule).reason) && codeBlocksOf(explainBriefly(rule)).length >= 2);
});
