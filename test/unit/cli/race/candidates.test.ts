/** Tests how the CLI finds candidates for a race in a project on disk, and its advice after they were tried. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'node:test';
import { openEditedProject, savedProjectAt } from '../../../../cli/src/race/candidates';
import { adviceForFailure, reviseAdvice } from '../../../../cli/src/race/failure-advice';
import { withCallers } from '../../../../cli/src/race/fix/callers';
import { transactionScopeOf } from '../../../../cli/src/race/fix/enclosure';
import { lintCandidatesAt } from '../../../../core/race-fixes/suggested';
import { withholdReasonOf } from '../../../../lab/race/proof/doubts';
import type { Fix } from '../../../../lab/race/proof/edit';
import type { RaceFailure } from '../../../../lab/race/result';
import { buildRaceFixture, candidatesIn, type Race } from '../../../support/race-fixes';

const counter = `defmodule Counts do
  def start, do: :ets.new(:counts, [:named_table, :public])

  def bump(key) do
    [{_, count}] = :ets.lookup(:counts, key)
    :ets.insert(:counts, {key, count + 1})
    :ok
  end
end
`;

test("a rule's edit becomes a candidate, also in a symlinked file", async (t) => {
  const root = mkdtempSync(path.join(tmpdir(), 'netsplit-linked-'));
  t.after(() => rmSync(root, { recursive: true }));
  for (const folder of ['lib', 'common']) mkdirSync(path.join(root, folder));
  writeFileSync(path.join(root, 'mix.exs'), 'defmodule Shop.MixProject do\n  def project, do: [app: :shop]\nend\n');
  writeFileSync(path.join(root, 'common/counts.ex'), counter);
  symlinkSync('../common/counts.ex', path.join(root, 'lib/counts.ex'));
  const opened = (await openEditedProject(savedProjectAt(root), new Map(), false, ['lib/counts.ex'])) ?? assert.fail('no project');
  const { linted, context } = await opened.lint('lib/counts.ex');
  const file = lintCandidatesAt(linted, [5, 6], context)[0]?.files[0];
  assert.equal(file?.path, 'lib/counts.ex');
  assert.match(file.after, /update_counter/);
});

test("a failure's advice omits candidates that the lab rejected", () => {
  const steps = [
    { does: 'read', at: ['Repo.get_by'], where: 't."user_id" = $1', isBlamed: true },
    { does: 'insert', at: ['Repo.insert'] },
  ] as const;
  const race: Race = {
    code: `
      def cart(id) do
        Repo.get_by(Order, user_id: id) ||
          Repo.insert!(%Order{user_id: id})
      end`,
    calls: [{ name: 'Shop.cart/1', steps }],
    orders: { twins: { columns: ['user_id'], earlier: [] } },
  };
  const built = candidatesIn(race);
  const remedies = [0, 1, 2].map((count) => {
    const failure = { rule: 'race-not-serializable', evidence: buildRaceFixture(race).failures[0] } as unknown as RaceFailure;
    reviseAdvice([failure], built, { status: 'unproven', tried: built.slice(0, count).map(({ title }) => ({ title, reason: '' })) });
    return adviceForFailure(failure)?.match(/unique index|FOR NO KEY UPDATE/g);
  });
  assert.deepEqual(remedies, [['unique index', 'FOR NO KEY UPDATE'], ['FOR NO KEY UPDATE'], null]);

  const tried = built.map(({ title }) => ({ title, reason: '' }));
  const adviceAfter = (fix: Fix) => reviseAdvice([{ evidence: buildRaceFixture(race).failures[0] } as unknown as RaceFailure], built, fix);
  const edit = { title: built[1]?.title ?? '', caveats: [], files: [] };
  const withheld = { edit, because: 'not-run', path: '', line: 1, reason: '' } as const;
  assert.match(adviceAfter({ status: 'unproven', tried }), /did not pass/);
  assert.match(adviceAfter({ status: 'unproven', tried, withheld }), /^Review the edit that ends the race/);
  assert.match(adviceAfter({ status: 'unproven', tried, withheld: { ...withheld, because: 'harm' } }), /is not recommended/);
  assert.match(adviceAfter({ status: 'unproven', tried, draft: { edit, turn: 0 } }), /^An edit ended the race in a short run/);
  assert.match(adviceAfter({ status: 'cured', tried, by: 0, proof: '' }), /^The edit for another finding/);
});

test('an edit is withheld until a race reaches the line of its conflict', async (t) => {
  const root = mkdtempSync(path.join(tmpdir(), 'netsplit-conflict-'));
  t.after(() => rmSync(root, { recursive: true }));
  mkdirSync(path.join(root, 'lib'));
  const files = {
    'mix.exs': 'defmodule Shop.MixProject do\n  def project, do: [app: :shop]\nend\n',
    'lib/counts.ex': counter,
    'lib/job.ex': 'defmodule Job do\n  def perform(%{args: key}) when key != nil do\n    Counts.bump(key)\n  end\nend\n',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(root, name), text);
  const saved = savedProjectAt(root);
  const { linted, context } = await ((await openEditedProject(saved, new Map())) ?? assert.fail('no project')).lint('lib/counts.ex');
  const [edit = assert.fail('no edit')] = await withCallers(lintCandidatesAt(linted, [6], context), saved, new Map());
  assert.match(edit.caveats[0] ?? '', /^Conflict at lib\/job\.ex:2: `perform` runs for a message or a job/);

  const scope = await transactionScopeOf(edit, saved, new Map());
  const id = scope.conflicts[0]?.id ?? assert.fail('no probe');
  assert.ok(scope.texts.get('lib/job.ex')?.includes(`do\n    (Elixir.Netsplit.Race.Covered.reach("${id}"); Counts.bump(key))\n`));
  assert.match(withholdReasonOf(scope, new Set())?.reason ?? '', /^no race reached its conflict at lib\/job\.ex:2\./);
  assert.equal(withholdReasonOf(scope, new Set([id])), undefined);
});
