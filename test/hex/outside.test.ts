/** Tests races of calls with external inputs and side effects: Mox, Req.Test, Swoosh, inline jobs and the process dictionary. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { copyLayers } from './project';
import { fromTests, project, type Result, run, statuses, statusOf } from './run';

const expectedFailures = {
  'Shop.Nudges.nudge/1': /^error .*differently on two nodes/,
  'Shop.Tills.add/1': /^error .*one of two updates of `orders.total` is lost/,
  'Shop.Twice.charge_in_task/1': /^error .*two calls of `Shop.BankMock.charge\/2` where any serial order makes one/,
  'Shop.Twice.customer/1': /^error .*two calls of `Shop.BankMock.create_customer\/1`/,
  'Shop.Twice.digest/1': /^error .*two `Shop.Digest` jobs where any serial order inserts one/,
  'Shop.Twice.find_or_create/1': /^error .*two calls of `Shop.BankMock.create_customer\/1`/,
  'Shop.Twice.refund_in_server/1': /^error .*two calls of `Shop.BankMock.refund\/1`/,
  'Shop.Twice.remind/1': /^warning .*two mails where any serial order sends one/,
  'Shop.Twice.ship/1': /^error .*two `POST carrier.test\/v1\/orders\/:id\/labels` requests/,
};
const correctFunctions = ['with_key', 'claim_first', 'unique_job', 'locked', 'harmless_then_index', 'buy', 'declined', 'takes_back'];

function assertBroken({ findings, text }: Result): void {
  const lines = findings.map(({ severity, message }) => `${severity} ${message}`);
  for (const [name, pattern] of Object.entries(expectedFailures)) assert.match(lines.find((line) => line.includes(name)) ?? text, pattern);
  assert.equal(lines.length, Object.keys(expectedFailures).length, text);
}

test('an effect that happens twice fails, and so does its saved race until the code is fixed', async () => {
  const root = project('outside');
  const found = await fromTests(root, 1, '--no-crashes', '--save');
  assertBroken(found);
  for (const name of correctFunctions) assert.equal(statusOf(found, `Shop.Sound.${name}/`), 'passed', name);
  assert.match(
    found.scenarios.find(({ name }) => name.includes('compensates'))?.reason ?? '',
    /uses the mock Shop.BankMock.refund\/1, for which its test gave no answer/,
  );
  assert.match(found.text, /mails \("Your code is \*\*\*" to ann@example.com\): 2; in a serial order: 1/);
  for (const file of found.saved) assert.doesNotMatch(readFileSync(path.join(root, file), 'utf8'), /Netsplit|request_id|logger/);

  // Skip the races of `Shop.Sound`: a correct call still fails when raced against a buggy one.
  const saved = found.saved.filter((file) => !file.includes('shop_sound'));
  assertBroken(await run(root, ['race', ...saved], 1));
  copyLayers(['outside-fixed'], root);
  const fixed = await run(root, ['race', ...saved], 0);
  assert.deepEqual(
    statuses(fixed),
    Object.keys(expectedFailures).map(() => 'passed'),
    fixed.text,
  );
});

test("a hand-written race can stub the test helper's mocks, and missing stubs are named", async () => {
  const setup = `%{id: id} = order = Shop.Repo.insert!(%Shop.Order{})
    Mox.stub(Shop.BankMock, :refund, fn _ -> :ok end)
    Mox.expect(Shop.BankMock, :create_customer, fn _ -> {:ok, "cus_1"} end)`;
  const calls = ['refund_in_server(id)', 'charge_in_task(id)', 'ship(id)', 'customer(order)'].flatMap((call) => [
    '--call',
    `Shop.Twice.${call}`,
  ]);
  const result = await run(project('outside'), ['race', '--no-crashes', '--setup', setup, ...calls], 1);
  assert.equal(statusOf(result, 'refund_in_server(id) with itself'), 'failed', result.text);
  const reasonOf = (call: string) => result.scenarios.find(({ name }) => name.endsWith(`${call} with itself`))?.reason ?? '';
  assert.match(reasonOf('charge_in_task(id)'), /Shop.BankMock.get_rate\/1, which has no stub. Add one to the setup with Mox.stub/);
  assert.match(reasonOf('customer(order)'), /Shop.BankMock.create_customer\/1, which has no stub/);
  assert.match(reasonOf('ship(id)'), /POST carrier.test\S+, which has no stub. Add one to the setup with Req.Test.stub/);
});
