/** `netsplit drill --from` on the real Ecto and Oban. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { writeProject } from '../support/lab';
import { commitAndTag } from '../support/lab-versions';
import { findingSummaries, project, run } from './run';

const receipts = (inserts: string, ...accepts: string[]) => `defmodule Shop.Receipt do
  use Oban.Worker
  def order(user), do: %{${inserts}: user} |> new() |> Oban.insert()
${accepts.map((key) => `  def perform(%{args: %{"${key}" => _}}), do: :ok\n`).join('')}end
`;

const notes = (fields: string) => `defmodule Shop.Note do
  use Ecto.Schema
  schema "notes" do
    field :text, :string
    ${fields}
  end
  def add(text), do: Shop.Repo.insert!(%__MODULE__{text: text})
  def all, do: Shop.Repo.all(__MODULE__)
end
`;

const migration = (name: string, body: string) => `defmodule ${name} do\n  use Ecto.Migration\n  def change do\n${body}\n  end\nend\n`;

test('a deploy drill fails on a dropped column and changed job args, and passes for a backward-compatible release', async () => {
  const root = project('oban');
  commitAndTag(
    'v1',
    {
      '.gitignore': 'deps\n_build\n',
      'config/more.exs': readFileSync(path.join(root, 'config/more.exs'), 'utf8').replace('testing: :manual', 'queues: [default: 5]'),
      'lib/reminders.ex': '',
      'lib/receipt.ex': receipts('user', 'user'),
      'lib/note.ex': notes('field :colour, :string'),
      'priv/repo/migrations/2_notes.exs': migration('Notes', 'create table(:notes) do\nadd :text, :text\nadd :colour, :text\nend'),
    },
    root,
  );
  const args = ['drill', '--from', 'v1', '--explore', '--settle', '10s'];
  const change = 'priv/repo/migrations/3_change.exs';

  writeProject({ 'lib/receipt.ex': receipts('user', 'user', 'user_id'), 'lib/note.ex': notes('field :pinned, :boolean') }, root);
  writeProject({ [change]: migration('Change', 'alter table(:notes) do\nadd :pinned, :boolean\nend') }, root);
  assert.equal((await run(root, args, 0)).drills[0]?.status, 'passed');

  writeProject({ 'lib/receipt.ex': receipts('user_id', 'user_id') }, root);
  writeProject({ [change]: migration('Change', 'alter table(:notes) do\nadd :pinned, :boolean\nremove :colour\nend') }, root);
  const result = await run(root, args, 1);
  assert.deepEqual(
    findingSummaries(result).sort(),
    ['error drill-versions-clash lib/note.ex', 'error drill-versions-clash lib/receipt.ex'],
    result.text,
  );
  assert.match(
    result.text,
    /Shop\.Note\.all of the old version fails on the migrated database.*new version: priv\/repo\/migrations\/3_change\.exs:6/s,
  );
  assert.match(result.text, /Shop\.Receipt of the \w+ version fails on a job that the other version inserted/);
});
