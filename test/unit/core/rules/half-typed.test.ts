/** Lints a sample of the half-typed variants of each rule's cases. `npm run cases -- RULE` lints all those of one rule. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { pageOf } from '../../../../core/lint/pages/index';
import { rules } from '../../../../core/rules';
import { defectsOf } from '../../../support/harness';
import { casesOf } from '../../../support/rule-cases';

const extract = await createExtractor();

for (const rule of rules) {
  test(rule.id, () => {
    const defects = defectsOf(rule, pageOf(rule), casesOf(rule), rules, extract, 'half-typed');
    assert.ok(defects.length === 0, `\n${defects.join('\n\n')}`);
  });
}
