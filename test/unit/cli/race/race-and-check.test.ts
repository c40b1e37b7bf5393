/** Tests how `netsplit race` uses static analysis: to order scenarios, confirm `check` findings, and merge findings with one cause. */

import assert from 'node:assert/strict';
import path from 'node:path';
import test from 'node:test';
import { findingsFrom } from '../../../../cli/src/lab/findings';
import { openWorkspace } from '../../../../cli/src/lint/open-workspace';
import { baselineOfFlags, withoutKnownFindings, writeBaseline } from '../../../../cli/src/output/baseline';
import { findingsOf, type Report } from '../../../../cli/src/output/report';
import { mostSeriousFirst, occurrencesOf, type RaceFinding } from '../../../../cli/src/race/findings';
import { createFindingMerger } from '../../../../cli/src/race/fold';
import { openLintWarnings } from '../../../../cli/src/race/warnings';
import type { Run, Side, Step } from '../../../../lab/history/race';
import { conflictsOf } from '../../../../lab/race/conflicts';
import { sortByPriority } from '../../../../lab/race/from-tests/order';
import type { Pair } from '../../../../lab/race/from-tests/pairs';
import type { CallEvent } from '../../../../lab/race/from-tests/recording';
import type { RaceFailure, RaceReport } from '../../../../lab/race/result';
import type { Scenario } from '../../../../lab/race/scenario';
import { wordingOf } from '../../../../lab/race/wording';
import { mixExs, writeProject } from '../../../support/lab';

const files = {
  'mix.exs': mixExs('shop'),
  'lib/stock.ex': `defmodule Shop.Stock do
  alias Shop.{Item, Repo}

  def save(item, changes), do: Repo.update(Item.changeset(item, changes)) # save
  def empty?(item), do: item.left == 0
  def add(item, amount), do: adjust(item, amount)

  def adjust(item, change) do
    before = item.left # adjust
    save(item, %{left: clamp(before, change)})
  end

  def take(%Item{left: left} = item), do: save(item, %{left: clamp(left, -1)}) # take
end
`,
  'lib/orders.ex': `defmodule Shop.Orders do
  alias Shop.{Account, Item, Repo, Stock}

  def deliver(line) do
    case Repo.get(Item, line.item_id) do # deliver
      nil -> :error
      item -> with {:ok, saved} <- Stock.add(item, line.left), do: saved.left
    end
  end

  def cook(lines) do
    Enum.each(lines, fn line ->
      item = Repo.get(Item, line.item_id) # cook
      Stock.adjust(item, -line.left)
    end)
  end

  def double(id) do
    item = Repo.get(Item, id) # double
    Stock.save(item, %{left: twice(item.left)})
  end

  def refill(id) do
    item = Repo.get(Item, id) # refill
    if Stock.empty?(item), do: Stock.add(item, 9)
  end

  def sell(id), do: Stock.take(Repo.get(Item, id)) # sell
  def give(name), do: Stock.take(Repo.get_by(Item, name: name)) # give

  def pay(id, amount) do
    account = Repo.get!(Account, id) # pay
    book(account, amount)
  end

  defp book(account, amount) do
    limit = Repo.one(Limit) # limit
    changeset = Account.changeset(account, %{balance: account.balance - amount, limit: limit}) # book

    Ecto.Multi.new()
    |> Ecto.Multi.update(:account, changeset)
    |> Repo.transaction() # commit
  end
end
`,
};

function placeOf(name: string) {
  const [place] = Object.entries(files).flatMap(([file, text]) =>
    text.split('\n').flatMap((line, index) => (line.endsWith(` # ${name}`) ? { path: file, line: index + 1 } : [])),
  );
  return place ?? assert.fail(name);
}

function failure(name: string, more: Partial<RaceFailure> = {}): RaceFailure {
  const staleRow = { update: placeOf('save'), columns: ['left'], isArgument: name === 'adjust' };
  return {
    ...{ rule: 'race-not-serializable', severity: 'error', kind: 'state', nodes: 2, steps: [], differences: [], rank: 0 },
    ...{ ...wordingOf(name), place: placeOf(name), calls: { a: name, b: name }, conflicts: { bothWrite: [], staleRow }, ...more },
  };
}

const host = (cwd: string) => ({ cwd, note: assert.fail });

async function findingsForFailures(root: string, failures: readonly RaceFailure[]) {
  const race = { root, results: failures.map((each) => ({ failures: [each] })) } as unknown as RaceReport;
  const all = await findingsFrom(
    { root, occurrences: occurrencesOf(race) },
    await openWorkspace(root, [root]),
    { levels: new Map() },
    root,
  );
  return { all, fold: await createFindingMerger(race, openLintWarnings(undefined, host(root)), root) };
}

const messagesOf = (findings: Parameters<typeof findingsOf>[0]) => findingsOf(findings).map(({ finding }) => finding.message);
const at = (name: string) => `${placeOf(name).path}:${placeOf(name).line}`;
const root = writeProject(files);

test('callers that only pass a stale row on merge into one finding, and those that use it keep their own', async () => {
  const names = ['deliver', 'cook', 'adjust', 'double', 'refill', 'sell', 'give'];
  const { all, fold } = await findingsForFailures(
    root,
    names.map((name) => failure(name)),
  );
  assert.deepEqual(messagesOf(fold(all)), [
    'double.',
    'refill.',
    `sell. Also in 1 more place, all through ${at('take')}.`,
    'adjust. Also in 2 more places.',
  ]);
  const { occurrences, related = [] } = (findingsOf(fold(all)).at(-1) ?? assert.fail()).finding as RaceFinding;
  assert.deepEqual(
    [occurrences.map((each) => each.failure.message), related.map(({ message }) => message)],
    [
      ['adjust.', 'deliver.', 'cook.'],
      ['The same cause: deliver.', 'The same cause: cook.'],
    ],
  );
});

test('a merged finding is shown at its most severe location, and a suppression or baseline covers only its own location', async () => {
  const comment = '# netsplit:disable-for-this-line race-not-serializable -- one cook';
  const commented = writeProject({ ...files, 'lib/orders.ex': files['lib/orders.ex'].replace('# cook', comment) });
  const { all, fold } = await findingsForFailures(commented, [
    failure('deliver'),
    failure('cook'),
    failure('adjust', { severity: 'info' }),
  ]);
  assert.deepEqual(messagesOf(fold(all)), [`deliver. Also in 1 more place, all through ${at('adjust')}.`]);
  const known = (await findingsForFailures(commented, [failure('deliver')])).all;
  writeBaseline('baseline.json', commented, known, [], { command: 'race', covered: [commented] });
  const compared = withoutKnownFindings(
    all,
    new Map(),
    baselineOfFlags({ baseline: path.join(commented, 'baseline.json'), ignoresBaseline: false }, commented)!,
    [],
    commented,
  );
  assert.deepEqual([compared.known, messagesOf(fold(compared.findings))], [1, ['adjust.']]);
});

test('a race failure confirms only the `check` finding whose write both calls made', async () => {
  const lost = failure('pay', { conflicts: { bothWrite: [placeOf('commit')] } });
  const others = [
    failure('limit', { conflicts: { bothWrite: [] } }),
    { ...lost, rule: 'race-half-done', isRetry: true },
    { ...lost, rule: 'race-nodes-differ' },
    { ...lost, rule: 'race-ordering-tie', severity: 'info' },
  ] as const;
  const { all, fold } = await findingsForFailures(root, [lost, ...others]);
  assert.deepEqual(
    messagesOf(fold(all)).filter((message) => message.includes('confirms')),
    [`pay. This confirms \`repo-read-modify-write\` at ${at('book')}.`],
  );
  assert.ok((await openLintWarnings(undefined, host(root)).functionsIn(root)).includes('Shop.Orders.pay'));
});

test('two writes conflict only if each call read without a lock before the other committed', () => {
  const effects = { SELECT: 'read', LOCK: 'lock', UPDATE: 'write', COMMIT: 'message' } as const;
  const bothWrite = (schedule: string) => {
    const steps = schedule.split(', ').map((text) => {
      const [side, label] = text.split(' ') as [Side, keyof typeof effects];
      const stack = [{ ...placeOf('commit'), function: 'book', own: true }];
      return { side, label, effect: effects[label], store: 'sql', tables: ['accounts'], transaction: 1, stack } as unknown as Step;
    });
    return conflictsOf({ steps } as unknown as Run, undefined, []).bothWrite.length > 0;
  };
  const schedules = [
    'a SELECT, b SELECT, b UPDATE, b COMMIT, a UPDATE, a COMMIT',
    'a SELECT, a UPDATE, b SELECT, a COMMIT, b UPDATE, b COMMIT',
    'a SELECT, a UPDATE, a COMMIT, b SELECT, b UPDATE, b COMMIT',
    'a SELECT, b SELECT, b LOCK, b UPDATE, b COMMIT, a LOCK, a UPDATE, a COMMIT',
  ];
  assert.deepEqual(schedules.map(bothWrite), [true, true, false, false]);
});

test('functions that `check` warns about are raced first, then those that change a numeric non-key column', async () => {
  const sql = {
    rename: ['UPDATE "konten" SET "name" = $1, "owner_id" = $2 WHERE "stand" = $3'],
    open: ['INSERT INTO "konten" ("name","stand") VALUES ($1,$2)'],
    note: ['INSERT INTO "zeilen" ("wert") VALUES ($1)'],
    crashed: ['UPDATE konten SET name = $1'],
    charge: ['UPDATE "konten" AS k0 SET "name" = $1, "stand" = k0."stand" + $2'],
    spend: ['SELECT sum(wert) FROM zeilen', 'INSERT INTO "zeilen" ("wert") VALUES ($1)'],
    warned: ['UPDATE konten SET name = $1'],
  };
  const texts = Object.values(sql).flat();
  const pairs = Object.entries(sql).map(([key, own]): Pair => {
    const statements = own.map((text) => ({
      id: texts.indexOf(text),
      wrote: !text.startsWith('SELECT'),
      tables: [text.includes('konten') ? 'konten' : 'zeilen'],
    }));
    const call = { module: 'Bank', function: key, writers: [`Bank.inner_${key}`], statements } as unknown as CallEvent;
    return { key, kind: 'self', a: call, b: call };
  });
  const columnsOf = (types: Record<string, string>) => Object.entries(types).map(([name, type]) => ({ name, type }));
  const tables = {
    'public.konten': columnsOf({ id: 'bigint', name: 'text', owner_id: 'bigint', stand: 'numeric' }),
    'public.zeilen': columnsOf({ wert: 'integer' }),
  };
  const ordered = await sortByPriority(
    pairs.map(({ key }) => ({ id: key, ...(key === 'crashed' && { crashes: 'only' }) }) as Scenario),
    {
      pairs,
      events: texts.map((text, id) => ({ type: 'statement', id, sql: text })),
      columns: { Repo: tables },
      warned: new Set(['Bank.inner_warned', 'Bank.crashed']),
    },
  );
  assert.deepEqual(
    ordered.map(({ id }) => id),
    ['warned', 'charge', 'spend', 'open', 'rename', 'note', 'crashed'],
  );
});

test('an error in which an amount differs is listed first, and the other findings keep their order', async () => {
  const amount = { differsInAmount: true } as const;
  const failures = [failure('cook'), failure('take', amount), failure('pay', { ...amount, severity: 'info' }), failure('deliver')];
  const { all } = await findingsForFailures(writeProject(files), failures);
  assert.deepEqual(
    findingsOf(all).map(({ finding }) => finding.message),
    ['take.', 'deliver.', 'cook.', 'pay.'],
  );
});

test('a race of two different calls is listed after a differing amount, and before a double submit', async () => {
  const failures = [failure('cook', { callsDiffer: true }), failure('take', { differsInAmount: true }), failure('deliver')];
  const { all } = await findingsForFailures(writeProject(files), failures);
  assert.deepEqual(
    mostSeriousFirst(all as Report).map(({ finding }) => finding.message),
    ['take.', 'cook.', 'deliver.'],
  );
});
