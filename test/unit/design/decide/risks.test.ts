/** Tests which assumptions are asked about before code is generated. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { decide } from '../../../../design/decide/decide';
import { riskyQuestionsOf } from '../../../../design/decide/risks';
import type { Situation } from '../../../../design/decide/types';

const risky = (situation: Situation) => riskyQuestionsOf(decide({ network: 'private', ...situation })).map(({ id }) => id);

test('an assumption that risks data is asked about, until it is answered or skipped', () => {
  const stock = { kind: 'inventory', runs: ['none'] };
  assert.deepEqual(risky(stock), ['disks']);
  for (const disks of [true, 'unknown']) assert.deepEqual(risky({ ...stock, disks }), []);
  assert.ok(risky({ kind: 'counter', runs: ['none'] }).includes('survives'));
});

test('the cautious answer to the same question is not asked about', () => {
  const counter = { kind: 'counter', runs: ['postgres'] };
  assert.ok(decide(counter).assumed.some(({ question }) => question === 'survives'));
  assert.ok(!risky(counter).includes('survives'));
});
