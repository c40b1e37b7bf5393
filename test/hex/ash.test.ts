/** `netsplit race` on the real Ash. Its resources compile slowly, so one project holds every style of call. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { copyLayers } from './project';
import { fromTests, isBefore, project, type Result, run, statuses, statusOf } from './run';

test('Ash actions are raced in every call style, and nothing is reported after the fixes', async (t) => {
  const root = project('ash-actions', 'ash-styles');
  const read = (file: string) => readFileSync(path.join(root, file), 'utf8');
  const linesOf = ({ findings }: Result) =>
    findings.map(({ severity, path: file, range }) => `${severity} ${file} ${read(file).split('\n')[range.start.line - 1]?.trim()}`).sort();
  const causes = [
    'error lib/account.ex balance = changeset.data.balance - changeset.arguments.amount',
    'error lib/counter.ex update :double do',
    'error lib/event.ex event = Ash.get!(__MODULE__, input.arguments.id, load: :taken)',
    'error lib/unused.ex taken? = Enum.any?(Ash.read!(Shop.Member), &(&1.email == email))',
    // Older versions do not record the line of a validation.
    `error lib/voucher.ex ${isBefore('spark', '2.3.0') ? 'update :redeem do' : 'validate attribute_equals(:state, :open)'}`,
  ];
  const found = await fromTests(root, 1, '--save');

  await t.test('findings point at the change, the validation or the action', () => {
    assert.deepEqual(linesOf(found), causes, found.text);
    assert.equal(statusOf(found, 'Shop.Account.withdraw with itself'), 'failed');
    assert.equal(statusOf(found, 'Shop.Stock.pay_fee/2 with itself'), 'failed');
    assert.equal(statusOf(found, 'Shop.Member.register with Shop.Member.register'), 'failed');
  });

  await t.test('atomic actions pass, and nothing is skipped', () => {
    assert.equal(statusOf(found, 'Shop.Counter.add with itself'), 'passed');
    assert.equal(statusOf(found, 'Shop.Stock.count_twice/1 with itself'), 'passed');
    assert.deepEqual([...new Set(statuses(found))].sort(), ['failed', 'passed'], found.text);
  });

  await t.test('the summary counts seeds as fixtures, and lists actions that were left out or never exercised', () => {
    assert.match(found.text, /2 left out, 5 in the tests and their fixtures/);
    assert.match(found.text, /through Ash: Shop\.Counter\.reset \(lib\/counter\.ex:\d+\)/);
    assert.match(found.text, /a Task or a job: Shop\.Counter\.add \(/);
    assert.match(found.text, /Never exercised: 1 function.*\n +Shop\.Counter\.destroy +lib\/counter\.ex/);
  });

  await t.test('the saved races fail at the same lines', async () => {
    const saved = found.saved.map(read).join('\n');
    assert.match(saved, /Ash\.get!\(Shop\.Member, "[\w-]+",\s+authorize\?: false,\s+load: \[:admin\?\]\s*\)/);
    assert.match(
      saved,
      /\|> Ash\.Changeset\.for_update\(:redeem\)\n +\|> Ash\.Changeset\.set_context\(%\{till: 1\}\)\n +\|> Ash\.update\(\)/,
    );
    const again = await run(root, ['race'], 1);
    assert.deepEqual(linesOf(again), causes, again.text);
  });

  await t.test('an optimistic lock, a row lock, a transaction, an identity and a filter fix the races', async () => {
    copyLayers(['ash-styles-fixed'], root);
    // `pay_fee` now raises on a stale record, and a saved race accepts only exceptions seen when it was recorded.
    const saved = await run(root, ['race', ...found.saved.filter((name) => !name.includes('pay_fee'))], 0);
    assert.deepEqual(new Set(statuses(saved)), new Set(['passed']), saved.text);
    assert.deepEqual(linesOf(await fromTests(root, 0)), []);
  });
});
