/** Runs the examples on each rule's page and its cases in test/rules. `npm run cases -- RULE` runs one rule. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { labRules } from '../../../../core/lint/lab-rules';
import { pageOf } from '../../../../core/lint/pages/index';
import { rules } from '../../../../core/rules';
import { defectsOf } from '../../../support/harness';
import { casesOf, isElixir, nameOf } from '../../../support/rule-cases';

const extract = await createExtractor();

for (const rule of rules) {
  test(rule.id, () => {
    const defects = defectsOf(rule, pageOf(rule), casesOf(rule), rules, extract, 'written');
    assert.ok(defects.length === 0, `\n${defects.join('\n\n')}`);
  });
}

test("each race or drill rule's page has a rationale, and wrong and right code that parses", () => {
  for (const rule of labRules) {
    const cases = casesOf(rule);
    assert.ok(pageOf(rule).rationale !== '' && cases.some(({ bad }) => bad) && cases.some(({ good }) => good), `docs/rules/${rule.id}.md`);
    for (const one of cases.filter(isElixir))
      for (const text of [one.bad ?? '', one.good ?? '']) assert.ok(!extract(one.path, text).broken, nameOf(one));
  }
});
