/** Tests each kind of edit that the gate rejects, and similar edits that it must accept. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { refusalOf } from '../../../../../core/lint/gate/gate';
import type { EditClass } from '../../../../../core/lint/rule';
import { prepareSuggestion } from '../../../../../core/lint/suggestion';
import { suggestionContextOf } from '../../../../support/suggestions';
import { mixFile } from '../../../../support/variations';

interface Edit {
  /** Other files of the project, by path. `«old¦new»` marks what the edit changes. */
  readonly others?: Readonly<Record<string, string>>;
  readonly caveat?: string;
  readonly class?: EditClass;
}

/** Returns why the gate rejects the edit, or undefined if it passes. `code` is a module body with `«old¦new»` marks. */
function reasonFor(code: string, { others = {}, ...label }: Edit = {}): string | undefined {
  const path = 'lib/stock.ex';
  const files = Object.entries({ [path]: `defmodule Stock do\n${code}\nend\n`, ...mixFile(), ...others }).map(([name, text]) => {
    const [before = '', after = ''] = ['$1', '$2'].map((side) => text.replace(/«([^¦]*)¦([^»]*)»/g, side));
    return { path: name, isElixir: true, before, after };
  });
  const project = Object.fromEntries(files.map((file) => [file.path, file.before]));
  const edited = files.filter(({ before, after }) => before !== after);
  return refusalOf({ title: 'Edit', ...label }, edited, suggestionContextOf({ path, project }, project[path] ?? ''))?.reason;
}

const shelf = {
  'lib/shelf.ex': 'defmodule Shelf do\n  def count(sku, by \\\\ 1), do: hidden(sku) + by\n  defp hidden(sku), do: sku\nend\n',
};
const runtime = (added: string) => ({ 'config/runtime.exs': `import Config\n${added}` });
const readsSize = 'def size, do: «length([])¦Application.fetch_env!(:depot, :cluster_size)»';
const lease = (before: string, after: string) => `defstruct [:until]\ndef grant, do: %Stock{until: «${before}¦${after}»}`;
const remote = (timeout = ', 100') => `:rpc.call(peer, Shelf, :count, []${timeout})`;
const handled = `case ${remote()} do\n{:badrpc, _} -> 0\ncount -> count\nend`;
const counts = (before: string, after: string) => `def count(peer), do: («${before}¦${after}») + 1`;
const inTask = (code: string) => `hd(Task.await_many([Task.async(fn -> ${code} end)], 200))`;
const hidesBadrpc = /hides a finding of `rpc-badrpc-unhandled`/;

const refused: readonly (readonly [RegExp, string, Edit?])[] = [
  [/unbound variable `key`/, 'def get(id), do: {id«¦, key»}'],
  [/unbound variable `row`/, 'def get(id) do\nif id do\nrow = 1\nrow\nend\n«id¦row»\nend'],
  [/unbound variable `key`/, 'import Ecto.Query\ndef get, do: «all()¦from(s in Shelf, where: s.id == ^key)»'],
  [/unbound variable `repo`/, 'def get(«repo¦_repo»), do: repo.one(Shelf)', { caveat: 'Check that `repo` is an Ecto Repo.' }],
  [/unbound variable `repo`/, `import Ecto.Query\ndef get(«repo¦_repo»), do: Shelf |> repo.one() |> then(& &1) |> exclude(:select)`],
  [/unbound variable `repo`/, `import Ecto.Multi\ndef get, do: run(new(), :row, fn «repo¦_repo», _ -> repo.one(Shelf) end)`],
  [/unbound variable `id`/, `import Ecto.Multi\ndef get(«id¦_id»), do: run(new(), :row, fn _, _ -> {:ok, id} end)`],
  [/underscored variable `_id`/, 'def get(_id), do: «1¦_id»'],
  [/reads `@limit`/, 'def get, do: «1¦@limit»'],
  [/calls `retry\/1`/, 'use GenServer\ndef get(id), do: «id¦retry(id)»'],
  [/calls `load\/2`/, 'use Unknown\ndef get(id), do: load(id«¦, 1»)\ndef load(id), do: id'],
  [/calls `load\/1`/, 'def get(id), do: load(id)\n«defp load(id), do: id¦»'],
  [/calls `Shelf.count\/3`/, 'def get(id), do: Shelf.count(id«¦, 1, 2»)', { others: shelf }],
  [/calls `Shelf.hidden\/1`/, 'def get(id), do: Shelf.«count¦hidden»(id)', { others: shelf }],
  [/without `require Logger`/, 'def get(id), do: «IO.puts¦Logger.info»(id)'],
  [/variable `id` unused/, 'def get(id), do: «id¦1»'],
  [/variable `id` unused/, 'def get(id), do: «id¦1»\ndef put(id), do: 1'],
  [/function `load\/1` unused/, 'def get(id), do: «load(id)¦id»\ndefp load(id), do: load(id)'],
  [/`@limit` unused/, '@limit 5\ndef get, do: «@limit¦5»'],
  [/alias `Bin` unused/, 'alias Depot.{Bin, Box}\ndef get, do: {«Bin¦Box», Box}'],
  [/never match/, 'def get(id) do\ncase id do\n{:ok, row} -> row\n«¦{:ok, nil} -> id\n»end\nend'],
  [/never match/, 'def get(_), do: 1\n«¦def get(:all), do: 2»'],
  [/separates the clauses of `get\/1`/, 'def get(1), do: 1\ndef put, do: 1\n«¦def get(2), do: 2»'],
  [/`until` .* from a `DateTime` to/, lease('DateTime.utc_now()', 'System.monotonic_time()')],
  [/from a wall-clock integer to a monotonic integer/, lease('System.system_time()', 'System.monotonic_time()')],
  [/element 2 of the result of `get\/0`/, 'def get, do: {:ok, now()}\ndefp now, do: «DateTime.utc_now()¦System.monotonic_time()»'],
  [/result of `get\/1` from an atom to a tuple/, 'def get(_), do: «:ok¦{:ok, 1}»'],
  [/setting `cluster_size`/, readsSize],
  [/setting `cluster_size`/, readsSize, { others: runtime(''), caveat: 'Set `:cluster_size`.' }],
  [/setting `cluster_size`/, readsSize, { others: { 'config/test.exs': 'import Config\nconfig :depot, cluster_size: 1\n' } }],
  [/setting `PEER`/, 'def peer, do: «node()¦System.fetch_env!("PEER")»'],
  [/finding of `quorum-half-is-not-majority`/, 'def quorum?(votes, total), do: length(votes) «>¦>=» div(total, 2)'],
  [hidesBadrpc, counts(remote(), inTask(remote()))],
  [hidesBadrpc, counts(remote(''), inTask(remote()))],
  [hidesBadrpc, `def count(peer) do\nn = «${remote()}¦${inTask(remote())}»\nn + 1\nend`],
  [
    hidesBadrpc,
    'def sum(peers), do: peers |> Enum.map(&«¦Task.async(fn -> »:rpc.call(&1, Shelf, :count, [], 100)«¦ end)) |> Task.await_many(200») |> Enum.sum()',
  ],
  [/syntax error/, 'def get, do: «1¦(»'],
];

const passing: readonly (readonly [string, Edit?])[] = [
  ['def get(unused), do: {missing, gone()«¦, missing, gone()»}'],
  ['import Ecto.Query\ndef get(key), do: «all(key)¦from(s in Shelf, where: s.id == ^key)»'],
  ['import Ecto.Multi\ndef get, do: run(new(), :row, fn repo, _ -> «repo.one(Shelf)¦repo.one(from(s in Shelf, select: s.id))» end)'],
  ['def get(id), do: «id¦match?({:ok, _row}, id)»'],
  ['def get(id), do: «id¦retry(id)»', { caveat: 'Define `retry/1`.' }],
  ['use Unknown\ndef get(id), do: «id¦imported(id)»'],
  ['def get(id), do: Shelf.count(id«¦, 2»)', { others: shelf }],
  ['def get(id), do: Bin.«old¦new»(id)', { others: { 'lib/bin.ex': 'defmodule Bin do\n  def «old¦new»(id), do: id\nend\n' } }],
  ['alias Depot.Bin\n@spec get() :: Bin.t()\ndef get, do: «Bin¦Depot.Bin».new()'],
  ['«¦def same?(a, a), do: true\n»def same?(_, _), do: false'],
  ['«¦def get(id) when id > 0, do: :ok\n»def get(_), do: :ok'],
  ['def get(id), do: «:ok¦if(id, do: :ok, else: {:error, :none})»'],
  [`@opaque t :: %Stock{}\n${lease('System.system_time()', 'System.monotonic_time()')}`],
  ['use GenServer\ndef init(_), do: {:ok, %{since: «DateTime.utc_now()¦System.monotonic_time()»}}'],
  [readsSize, { others: runtime('«¦config :depot, cluster_size: 3\n»') }],
  [counts(remote(''), handled)],
  [counts(remote(''), inTask(handled))],
  [`def count(peer), do: «${remote('')}¦${inTask(remote())}»`],
  [readsSize, { others: runtime(''), caveat: 'Set `:cluster_size`.', class: 'template' }],
  [readsSize, { caveat: 'Set `:cluster_size`.' }],
  ['def size, do: «length([])¦Application.get_env(:depot, :cluster_size, 3)»'],
  ['def quorum?(votes, total), do: length(votes) «>¦>=» div(total, 2)', { caveat: '`quorum-half-is-not-majority` remains.' }],
  ['def quorum?(«votes¦acks», total), do: length(«votes¦acks») >= div(total, 2)'],
];

for (const [reason, code, edit] of refused)
  test(`the gate rejects: ${JSON.stringify(code)}`, () => assert.match(reasonFor(code, edit) ?? 'It passes.', reason));

for (const [code, edit] of passing) test(`the gate accepts: ${JSON.stringify(code)}`, () => assert.equal(reasonFor(code, edit), undefined));

test('previewing an edit does not modify the original project', () => {
  const { project } = suggestionContextOf({ project: shelf }, '').options.context;
  const supposed = project?.supposing(new Map([['lib/shelf.ex', 'defmodule Shelf do\n  def added, do: 1\nend\n']]));
  assert.deepEqual([supposed?.code.mentions('added'), project?.code.mentions('added')], [true, false]);
  assert.deepEqual([project?.code.mentions('hidden'), supposed?.code.mentions('hidden')], [true, false]);
});

test('an edit that replaces a mocked call gets a caveat naming the test file', () => {
  const [path, text] = ['lib/stock.ex', 'defmodule Stock do\n  def get(node), do: :rpc.call(node, Shelf, :get, [])\nend\n'];
  const at = text.indexOf('[])') + 2;
  const caveatBeside = (mock: string, newText = ', 5_000') => {
    const project = { [path]: text, ...mixFile(), 'test/stock_test.exs': mock };
    const offer = prepareSuggestion(
      { title: 'Edit', class: 'fix', edits: [{ range: { start: at, end: at }, newText }] },
      suggestionContextOf({ path, project }, text),
    );
    assert.ok('edits' in offer);
    return offer.caveat;
  };
  const mocks = [
    'with_mock :rpc, [:unstick], call: fake, do: 1',
    'with_mocks([{:rpc, [], call: fake}])',
    ':meck.expect(:rpc, :call, fake)',
  ];
  for (const mock of mocks) assert.equal(caveatBeside(mock), 'Update the mock of `:rpc.call/4` in `test/stock_test.exs`.', mock);
  for (const other of [':rpc.call(node, Shelf, :call, [])', ':meck.expect(:erpc, :call, fake)', ':meck.expect(:rpc, :cast, fake)'])
    assert.equal(caveatBeside(other), undefined, other);
  assert.equal(caveatBeside(':meck.expect(:rpc, :call, fake)', ' ++ [1]'), undefined);
});
