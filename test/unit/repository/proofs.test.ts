/** Which rules need a proof in test/proofs. The proofs themselves run in test/lab and test/hex. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { possibleCauseRules } from '../../../cli/src/drill/explaining-rules';
import { drafters } from '../../../core/drafts/drill-draft';
import { editKindsOf, explain } from '../../../core/lint/explain';
import { proofOpening } from '../../../core/lint/pages/read';
import { raceShapesByRule } from '../../../core/lint/race-shapes';
import { rules } from '../../../core/rules/index';
import { provingCommands } from '../../proofs/list';
import { unproven } from '../../proofs/unproven';

const proven = provingCommands();

test('a lab-related rule with an edit has a proof, or a reason in unproven.ts', () => {
  const named = new Set([...Object.values(possibleCauseRules).flat(), ...Object.keys(raceShapesByRule), ...Object.keys(drafters)]);
  const open = rules.filter((rule) => named.has(rule.id) && editKindsOf(rule).length > 0 && !proven.has(rule.id)).map(({ id }) => id);
  assert.deepEqual(Object.keys(unproven).sort(), open.sort(), 'Add a proof to test/proofs, or a reason to test/proofs/unproven.ts.');
});

test('a page says that its fix is proven exactly if the rule has a proof and offers an edit', () => {
  const claiming = rules.filter((rule) => explain(rule).includes(proofOpening)).map(({ id }) => id);
  const expected = rules.filter((rule) => proven.has(rule.id) && editKindsOf(rule).length > 0).map(({ id }) => id);
  assert.deepEqual(claiming, expected);
});
