/** Runs the examples from the pages of the crash rules: the bad ones must be reported and saved, and the good ones must pass. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { writeProject } from '../support/lab';
import { casesOf } from '../support/rule-cases';
import { fromTests, project, type Result, run, statuses } from './run';

/** Maps an example's title to the module to put it in and, if it is only a function body, the function head. */
const exampleModules: Readonly<Record<string, readonly [module: string, head?: string]>> = {
  'Two writes': ['Users', 'change_password(user, current, new)'],
  'A job after the commit': ['Orders', 'pay(id)'],
  'Marked as done before the work': ['Webhooks', 'handle(key, account, plan)'],
  'The work, then the record of it': ['Refunds', 'pay(refund)'],
  'A job that inserts a row': ['Invoicer'],
  'A customer at a payment provider': ['Billing', 'ensure_customer(account)'],
};

const rules = ['race-half-done', 'race-done-twice'];

const examples = rules.flatMap((id) =>
  casesOf({ id }).map(({ title, bad, good }) => {
    const [module, head] = exampleModules[title] ?? assert.fail(`give "${title}" a module and a test`);
    return { id, bad, good, module, head, path: `lib/${module.toLowerCase()}.ex` };
  }),
);

function sources(which: 'bad' | 'good'): Record<string, string> {
  const files = examples.map(({ path, module, head, [which]: code }) => [
    path,
    `defmodule Shop.${module} do
${['Ecto.Changeset', 'Ecto.Query', 'Shop.Helpers'].map((name) => `import ${name}, warn: false`).join('\n')}
alias Shop.{Event, Invoice, Order, Refund, Repo, ShipOrder, User}, warn: false
${head ? `def ${head} do\n${code}\nend` : `use Oban.Worker\n${code}`}
end
`,
  ]);
  return Object.fromEntries(files);
}

const uniqueIndex = `defmodule Shop.Repo.Migrations.OneInvoice do
  use Ecto.Migration
  def change, do: create(unique_index(:invoices, [:order_id]))
end
`;

const crashesIn = ({ findings }: Result) => findings.flatMap(({ rule, path }) => (rules.includes(rule) ? `${path} ${rule}` : [])).sort();

test('each crash example is reported, fails again from its race file, and passes when corrected', async () => {
  const root = writeProject(sources('bad'), project('crash-pages'));
  const expected = examples.map(({ path, id }) => `${path} ${id}`).sort();
  const found = await fromTests(root, 1, '--save');
  assert.deepEqual(crashesIn(found), expected, found.text);

  const saved = found.saved.filter((name) => name.endsWith('_crash.race.exs'));
  const again = await run(root, ['race', ...saved], 1);
  assert.deepEqual([crashesIn(again), again.findings.length], [expected, examples.length], again.text);

  writeProject({ ...sources('good'), 'priv/repo/migrations/2_one_invoice.exs': uniqueIndex }, root);
  const fixed = await run(root, ['race', ...saved], 0);
  assert.deepEqual(statuses(fixed), Array(examples.length).fill('passed'), fixed.text);
  const recorded = await fromTests(root, 0);
  assert.deepEqual(crashesIn(recorded), [], recorded.text);
});
