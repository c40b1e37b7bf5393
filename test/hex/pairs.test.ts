/**
 * Tests derived scenarios on the real Ecto: similar rows, copied rows, conflicting calls, limits, leaked locks and reloads before commit.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { fromTests, project, run, statuses } from './run';

test('derived call pairs that no test makes fail, also when saved, and their fixed versions pass', async () => {
  const root = project('pairs');
  const { scenarios, saved, text } = await fromTests(root, 1, '--save');
  const having = (wanted: string) => scenarios.flatMap(({ name, status }) => (status === wanted ? [name.replaceAll('Shop.', '')] : []));
  const missing = (status: string, names: readonly string[]) => names.filter((name) => !having(status).includes(name));
  const failing = [
    'Owners.leave/2 with itself on a similar row',
    'Owners.demote/2 with itself on a similar row',
    'Owners.suspend/1 with itself on a similar row',
    'Owners.expel/1 with itself on a similar row',
    'Offers.approve/1 with Offers.withdraw/2',
    'Offers.confirm/1 with Offers.decline/1',
    'Offers.decide/2 with itself with other arguments',
    'Limits.add_room/1 with itself, one below a limit',
    'Limits.seat/2 with itself, one below a limit',
    'Limits.add_page/1 with itself',
    'Copies.pack/1 with itself on a copy of a row',
    'Copies.redeem/2 with itself on a copy of a row',
    'Turns.waiting/0 with itself',
    'Turns.trying/0 with itself',
    'Notices.to_state/0 with itself',
    'Notices.to_table/0 with itself',
  ];
  assert.deepEqual(missing('failed', failing), [], text);
  const fixed = [
    'Fixed.leave/2 with itself on a similar row',
    'Fixed.seat/2 with itself, one below a limit',
    'Fixed.sign/1 with Fixed.void/1',
    'Fixed.pay/1 with Fixed.waive/1',
    'Copies.pack_locked/1 with itself on a copy of a row',
    'Turns.checked_out/0 with itself',
    'Notices.counted/0 with itself',
    'Notices.reloaded/0 with itself',
    'Notices.committed/0 with itself',
    'Fixed.bump/1 with itself',
    'Fixed.ensure_page/1 with itself',
  ];
  assert.deepEqual(missing('passed', fixed), [], text);
  assert.deepEqual(having('skipped'), []);

  const again = await run(root, ['race', ...saved], 1);
  assert.deepEqual(new Set(statuses(again)), new Set(['failed']), again.text);
});
