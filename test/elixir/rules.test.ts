/**
 * Checks the edits of all rules, on their test cases and on rewritten variants: each must pass the gate, add no compiler error or warning,
 * and be formatted. Only a fixed sample of the variants is compiled and formatted, unless `REWRITES=all` is set.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import test, { after } from 'node:test';
import { lint } from '../../core/lint/linter';
import type { Example } from '../../core/lint/pages/page';
import { applicableRulesIn, createPrefilter } from '../../core/lint/prefilter';
import type { Rule } from '../../core/lint/rule';
import { rules } from '../../core/rules';
import { applyEdits } from '../../core/text/positions';
import { withoutCarets } from '../support/carets';
import { rewrites, targetsOf } from '../support/rewrites';
import { casesOf, isElixir, nameOf } from '../support/rule-cases';
import { outcomeOfFix, outcomeOfSuggestion, refusalText, suggestionContextOf } from '../support/suggestions';
import { newCompilerErrors } from './compiler-errors';
import { startOracle } from './oracle';

const oracle = await startOracle();
after(() => oracle.stop());

const isSampled = (name: string): boolean => process.env.REWRITES === 'all' || createHash('sha1').update(name).digest().readUInt8() < 12;
const counts = { gated: 0, formatted: 0, compiled: 0 };

for (const rule of rules) {
  test(`The examples of ${rule.id} parse, and their edits pass the gate, the formatter and the compiler`, async () => {
    const defects: string[] = [];
    for (const example of casesOf(rule)) {
      for (const [name, text] of textsOf(example)) {
        const fault = await oracle.parse(text);
        assert.equal(fault, undefined, `${nameOf(example)}, ${name}: ${fault?.message} at ${fault?.line}:${fault?.column}\n${text}`);
      }
      if (example.bad === undefined || !isElixir(example) || !(rule.fixable || rule.hasSuggestions)) continue;

      const bad = withoutCarets(example.bad);
      const { file, findings } = lintExample(rule, example, bad);
      for await (const defect of defectsOfEdits(rule, example, bad, true)) defects.push(`${nameOf(example)}: ${defect}`);
      const targets = rule.last ? [] : targetsOf(rule, file, findings);
      for (const [kind, spellings] of Object.entries(rewrites)) {
        for (const [spelling, rewrite] of spellings.entries()) {
          const target = targets.find(rewrite);
          const made = target && rewrite(target);
          if (!made) continue;
          const variant = `${kind} (${spelling})`;
          const place = { path: example.path, project: { ...example.project, ...made.added } };
          const [text, asksElixir] = [applyEdits(bad, made.edits), isSampled(example.title + variant)];
          for await (const defect of defectsOfEdits(rule, place, asksElixir ? await oracle.format(text) : text, asksElixir))
            defects.push(`${nameOf(example)}, with ${variant}: ${defect}`);
        }
      }
    }
    assert.equal(defects.length, 0, defects.join('\n\n'));
  });
}

test('More than 1000 edits of cases and their variants were checked', (t) => {
  t.diagnostic(JSON.stringify(counts));
  assert.ok(counts.gated > 1000);
});

function textsOf(example: Example): readonly (readonly [string, string])[] {
  const others = Object.entries(example.project ?? {}).filter(([path]) => isElixir({ path }));
  const own = isElixir(example) ? [['bad', example.bad] as const, ['good', example.good] as const] : [];
  const named = [...own, ...others];
  return named.flatMap(([name, text]) => (text === undefined ? [] : [[name, text] as const]));
}

type ExampleLocation = Pick<Example, 'path' | 'project'>;

function lintExample(rule: Rule, place: ExampleLocation, text: string) {
  const context = suggestionContextOf(place, text);
  const source = context.sources.of(place.path, text);
  const candidates = applicableRulesIn(context.options.context.project, source, createPrefilter([rule])(text));
  const options = { ...context.options, rules: [rule], candidates, levelOf: () => rule.severity, strict: true };
  return { context, file: source.facts(), findings: lint(source.facts(), options).findings };
}

async function* defectsOfEdits(rule: Rule, place: ExampleLocation, text: string, asksElixir: boolean): AsyncIterable<string> {
  const { context, findings } = lintExample(rule, place, text);
  const outcomes = findings.flatMap(({ fix, suggestions }) => [
    ...(fix ? [outcomeOfFix(fix, context)] : []),
    ...(suggestions?.() ?? []).map((suggestion) => outcomeOfSuggestion(suggestion, { ...context, targetRules: [rule] })),
  ]);
  for (const outcome of outcomes) {
    counts.gated++;
    if ('reason' in outcome) {
      yield `${refusalText(outcome)}\n${text}`;
      continue;
    }
    for (const [path, edited] of Object.entries(outcome.files).filter(([path]) => asksElixir && isElixir({ path }))) {
      const before = context.textOf(path) ?? '';
      const formatted = await oracle.format(edited);
      if (await isFormatted(before)) {
        counts.formatted++;
        if (formatted.trimEnd() !== edited.trimEnd()) yield `“${outcome.title}” is not formatted:\n${edited}\nExpected:\n${formatted}`;
      }
      if (path !== place.path) continue;
      counts.compiled++;
      for (const message of await newCompilerErrors(oracle, before, edited)) yield `after “${outcome.title}”: ${message}\n${edited}`;
    }
  }
}

async function isFormatted(text: string): Promise<boolean> {
  return (await oracle.format(text)).trimEnd() === text.trimEnd();
}
