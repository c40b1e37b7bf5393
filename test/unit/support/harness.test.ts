/** Tests that the rule test harness detects each kind of defect in a rule. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../core/elixir/extract';
import { callsTo } from '../../../core/elixir/facts';
import { withConflicts } from '../../../core/lint/conflicts';
import { suggestFix } from '../../../core/lint/edits/code';
import type { Example, RuleTestCase } from '../../../core/lint/pages/page';
import { defaultExamplePath, readCases } from '../../../core/lint/pages/read';
import type { Finding, Rule } from '../../../core/lint/rule';
import { tabStop } from '../../../core/lint/suggestion';
import { dedent } from '../../../core/text/positions';
import { defectsOf, editsOf } from '../../support/harness';
import { withEdits } from '../../support/rule-cases';

const extract = await createExtractor();

type ExampleSource = Pick<Example, 'title' | 'bad' | 'good' | 'conflicts' | 'whyNoEdit'>;
type Sample = Rule & { readonly rationale: string; readonly references: readonly string[]; readonly examples: readonly ExampleSource[] };

function defectsIn(rule: Sample, others: readonly Rule[] = []): readonly string[] {
  const place = { file: 'sample.md', line: 3, path: defaultExamplePath, ranges: { body: { start: 0, end: 0 } } };
  const cases = rule.examples.map(
    ({ bad, good, ...rest }): RuleTestCase => ({
      ...place,
      ...rest,
      ...(bad && { bad: dedent(bad) }),
      ...(good && { good: dedent(good) }),
    }),
  );
  const examples = cases.map((one) => ({ ...one, markdown: '' }));
  return defectsOf(rule, { ...rule, reason: rule.rationale, sections: [], examples }, cases, others, extract);
}

/** A rule that passes every check of the harness. */
const sample: Sample = {
  id: 'sample-rule',
  summary: 'Remote call without a timeout.',
  category: 'availability',
  severity: 'warning',
  fixable: 'safe',
  whyNoEdit: 'Only you know the timeout.',
  rationale: 'It waits.',
  references: ['https://www.erlang.org/doc/apps/kernel/rpc.html'],
  examples: [
    {
      title: 'Bounded',
      bad: `
        def stock(node, sku) do
          :rpc.call(node, Stock, :count, [sku])
        # ^^^^^^^^^
        end`,
      good: `
        def stock(node, sku) do
          :rpc.call(node, Stock, :count, [sku], 5_000)
        end`,
    },
  ],
  triggers: { calls: [':rpc.call/4'] },
  *check(file) {
    for (const call of callsTo(file, [':rpc.call/4'])) {
      const end = (call.parens ?? call.range).end;
      yield {
        range: call.callee,
        message: 'This waits forever. Pass a timeout.',
        fix: { title: 'Pass a timeout', edits: [{ range: { start: end, end }, newText: ', 5_000' }] },
      };
    }
  },
};

const [example] = sample.examples as [ExampleSource];
const withExample = (changed: ExampleSource): Sample => ({ ...sample, examples: [changed] });

/** The sample with each of its findings changed. */
function withFindings(change: (finding: Finding, text: string) => readonly Finding[], rule = sample): Sample {
  return {
    ...rule,
    *check(file, context) {
      for (const finding of rule.check(file, context)) yield* change(finding, file.text);
    },
  };
}

/** Returns the sample rule with a different title on its fix. */
const withTitle = (title: string): Sample => withFindings(({ fix, ...f }) => [{ ...f, ...(fix && { fix: { ...fix, title } }) }]);

function withFix(text: string): Sample {
  return withFindings(({ fix, ...finding }) => [
    { ...finding, ...(fix && { fix: { ...fix, edits: fix.edits.map((edit) => ({ ...edit, newText: text })) } }) },
  ]);
}

test('the harness reports no defects for a valid rule', () => {
  assert.deepEqual(defectsIn(sample), []);
});

const other: Sample = {
  ...sample,
  id: 'other-rule',
  triggers: { words: ['rpc'] },
  *check(file) {
    for (const call of callsTo(file, [':rpc.call/5'])) yield { range: call.callee, message: 'It is bounded. Wait forever.' };
  },
};

const { whyNoEdit: _, ...withoutReason } = sample;
const remarkAt = (code: string) => ({ code, message: 'Check this', path: undefined });
const withConflictStatedAt = (code: string): Sample =>
  withFindings(
    (f) => [
      { ...f, suggestions: () => withConflicts([{ range: f.range, message: 'Check this.' }], suggestFix('Wait', ...(f.fix?.edits ?? []))) },
    ],
    withExample({ ...example, conflicts: [remarkAt(code)] }),
  );

test('the harness accepts a conflict that the case states', () => {
  assert.deepEqual(defectsIn(withConflictStatedAt(':rpc.call')), []);
});

/** Rules with one defect each, and the message expected from the harness. */
const wrong: readonly { readonly what: string; readonly rule: Sample; readonly defect: RegExp; readonly rules?: readonly Rule[] }[] = [
  { what: 'an id that is one word', rule: { ...sample, id: 'sample' }, defect: /The id `sample`/ },
  { what: 'a summary without a full stop', rule: { ...sample, summary: 'Remote call' }, defect: /summary/ },
  { what: 'no reason for having no edit', rule: withoutReason, defect: /no `whyNoEdit`/ },
  {
    what: 'a reason that is no sentence',
    rule: withFindings(({ fix: _, ...f }) => [{ ...f, whyNoEdit: () => ({ message: 'too hard' }) }]),
    defect: /“too hard” is not a sentence/,
  },
  {
    what: 'another reason than the case states',
    rule: withFindings(({ fix: _, ...f }) => [f], withExample({ ...example, whyNoEdit: remarkAt(':rpc.call') })),
    defect: /does not state the reason[\s\S]*Only you know/,
  },
  {
    what: 'a conflict at another line than the case states',
    rule: withConflictStatedAt('def stock'),
    defect: /does not state the conflicts/,
  },
  {
    what: 'a stated conflict that the edit lacks',
    rule: withExample({ ...example, conflicts: [remarkAt(':rpc.call')] }),
    defect: /Got: nothing/,
  },
  { what: 'no rationale', rule: { ...sample, rationale: '' }, defect: /rationale/ },
  { what: 'a reference that is no address', rule: { ...sample, references: ['the docs'] }, defect: /reference `the docs`/ },
  { what: 'no example', rule: { ...sample, examples: [] }, defect: /No example on the page is reported/ },
  {
    what: 'no good example',
    rule: withExample({ title: 'Bad', bad: `${example.bad}` }),
    defect: /No example on the page is “Not reported”/,
  },
  { what: 'two examples of one title', rule: { ...sample, examples: [example, example] }, defect: /same title/ },
  {
    what: 'a page with four examples',
    rule: { ...sample, examples: [...'abcd'].map((title) => ({ ...example, title })) },
    defect: /at most three/,
  },
  { what: 'no triggers', rule: { ...sample, triggers: {} }, defect: /never runs/ },
  { what: 'a trigger that is no function', rule: { ...sample, triggers: { calls: ['rpc'] } }, defect: /trigger `rpc`/ },
  { what: 'a trigger of two words', rule: { ...sample, triggers: { words: ['rpc', 'a b'] } }, defect: /trigger `a b`/ },
  {
    what: 'triggers that its example does not have',
    rule: { ...sample, triggers: { words: ['erpc'] } },
    defect: /exactly at the carets[\s\S]*nothing/,
  },
  { what: 'no title', rule: withExample({ ...example, title: '' }), defect: /no title/ },
  { what: 'an example of nothing', rule: { ...sample, examples: [example, { title: 'Nothing' }] }, defect: /neither/ },
  {
    what: 'an example that cannot be parsed',
    rule: { ...sample, examples: [example, { title: 'Broken', good: 'def f(' }] },
    defect: /cannot be|parsed in full/,
  },
  { what: 'no carets', rule: withExample({ ...example, bad: `${example.good}` }), defect: /no carets/ },
  { what: 'carets in good code', rule: withExample({ ...example, good: `${example.bad}` }), defect: /right code has carets/ },
  {
    what: 'a range beside the carets',
    rule: withFindings((f) => [{ ...f, range: { ...f.range, end: f.range.end + 1 } }]),
    defect: /exactly at the carets/,
  },
  { what: 'no finding', rule: withFindings(() => []), defect: /exactly at the carets/ },
  { what: 'a severity that is not stated', rule: withFindings((f) => [{ ...f, severity: 'info' }]), defect: /severity info, not warning/ },
  { what: 'silence for CRLF', rule: withFindings((f, text) => (text.includes('\r') ? [] : [f])), defect: /with CRLF/ },
  {
    what: 'ranges that count characters',
    rule: withFindings((f, text) => [{ ...f, range: { start: [...text.slice(0, f.range.start)].length, end: f.range.end } }]),
    defect: /emoji/,
  },
  { what: 'a message without a full stop', rule: withFindings((f) => [{ ...f, message: 'It waits' }]), defect: /“It waits” does not end/ },
  { what: 'a message that lectures', rule: withFindings((f) => [{ ...f, message: 'You should not.' }]), defect: /lectures/ },
  {
    what: 'good code reported',
    rule: {
      ...sample,
      *check(file) {
        for (const call of callsTo(file, [':rpc.call'])) yield { range: call.callee, message: 'It waits.' };
      },
    },
    defect: /right code is reported/,
  },
  {
    what: 'findings in text',
    rule: {
      ...sample,
      triggers: { words: ['rpc'] },
      *check({ text }) {
        for (const match of text.matchAll(/:rpc.call(?=.*sku]\))/g))
          yield { range: { start: match.index, end: match.index + 9 }, message: 'It waits.' };
      },
    },
    defect: /inside a heredoc is reported[\s\S]*inside comments is reported/,
  },
  {
    what: 'findings that no comment turns off',
    rule: withFindings((f, text) => [f, ...(text.includes('disable') ? [{ ...f, range: { start: 0, end: 1 } }] : [])]),
    defect: /in spite of `disable-for-next-line`/,
  },
  { what: 'a fix without `fixable`', rule: (({ fixable, ...rest }) => rest)(sample), defect: /does not say `fixable`/ },
  {
    what: 'a fix that no example shows',
    rule: {
      ...sample,
      examples: [
        { title: 'Bad', bad: `${example.bad}` },
        { title: 'Good', good: `${example.good}` },
      ],
    },
    defect: /No example shows the fix/,
  },
  { what: 'a fix that breaks the text', rule: withFix(', ('), defect: /cannot be parsed/ },
  { what: 'a fix that does not clear its finding', rule: withFix(''), defect: /does not clear its finding/ },
  { what: 'another fix than the example', rule: withFix(', 1_000'), defect: /sample.md:3: Bounded: the fix does not give “Fixed”/ },
  { what: 'a fix that another rule reports', rule: sample, rules: [other], defect: /brings findings of other-rule/ },
  { what: 'an example without its fix', rule: withFindings(({ fix: _, ...finding }) => [finding]), defect: /has no fix/ },
  { what: 'a fix titled as a sentence', rule: withTitle('pass it.'), defect: /menu entry/ },
  { what: 'a title with backticks', rule: withTitle('Pass `5_000`'), defect: /has backticks/ },
  { what: 'a title that the menu cuts', rule: withTitle(`Pass ${'a'.repeat(56)}`), defect: /has 61 characters/ },
  {
    what: 'a fix with a tab stop',
    rule: withFindings((f) => [{ ...f, suggestions: () => suggestFix('Wait', { range: f.range, newText: tabStop('wait') }) }]),
    defect: /has a tab stop/,
  },
  {
    what: 'two edits with one title',
    rule: withFindings((f) => [{ ...f, suggestions: () => (f.fix ? [{ ...f.fix, class: 'fix' }] : []) }]),
    defect: /two edits of one finding/,
  },
  {
    what: 'a caveat that is no sentence',
    rule: withFindings((f) => [{ ...f, suggestions: () => [{ title: 'Wait', class: 'fix', caveat: 'for long', edits: [] }] }]),
    defect: /the caveat “for long”/,
  },
  {
    what: 'an exception for half-typed code',
    rule: {
      ...sample,
      triggers: { words: ['rpc'] },
      check(file, context) {
        if (file.broken) throw new Error('half-typed');
        return sample.check(file, context);
      },
    },
    defect: /throws Error: half-typed/,
  },
  {
    what: 'an exception for code that is right',
    rule: {
      ...sample,
      check(file, context) {
        if (file.text.includes('5_000')) throw new Error('bounded');
        return sample.check(file, context);
      },
    },
    defect: /throws Error: bounded on the right code/,
  },
  {
    what: 'a range out of the text',
    rule: {
      ...sample,
      triggers: { words: ['rpc'] },
      *check(file, context) {
        yield* sample.check(file, context);
        if (file.broken) yield { range: { start: 0, end: 10_000 }, message: 'It waits.' };
      },
    },
    defect: /points out of the text/,
  },
];

for (const { what, rule, defect, rules: others = [] } of wrong) {
  test(`the harness notices ${what}`, () => {
    assert.match(defectsIn(rule, others).join('\n'), defect);
  });
}

test('updating a case file rewrites only the expected edits that differ', () => {
  const suggesting = withFindings(({ fix, ...finding }) => [
    {
      ...finding,
      ...(fix && {
        fix,
        suggestions: () => [{ title: 'Wait less', class: 'fix' as const, edits: fix.edits.map((edit) => ({ ...edit, newText: ', 1' })) }],
      }),
    },
  ]);
  const code = (label: string, text: string) => `${label}:\n\n\`\`\`elixir\n${text}\n\`\`\`\n\n`;
  const call = (timeout: string) => `:rpc.call(node, Stock, :count, []${timeout})`;
  const wrong = `## One\n\nA remark.\n\n${code('Reported', `${call('')}\n#^^^^^^^^`)}`;
  const rest = `## Two\n\n${code('Not reported', call(', 7'))}`;
  const updated = (text: string) => withEdits(text, readCases('sample.md', text), (one) => editsOf(suggesting, one, [], extract));
  const right = `${wrong}${code('Suggested', call(', 1'))}${code('Fixed', call(', 5_000'))}${rest}`;
  assert.equal(updated(`${wrong}${code('Suggested', 'old')}${code('Or', 'gone')}${code('Fixed', 'old')}${rest}`), right);
  assert.equal(updated(`${wrong}No edit is suggested.\n\n${code('Fixed', '')}${rest}`.replaceAll('\n', '\r\n')), right);
  assert.equal(updated(right), right);
  assert.equal(updated(`${wrong}${rest}`), `${wrong}${rest}`);
});
