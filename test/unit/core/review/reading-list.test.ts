import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { documentOf } from '../../../../core/review/document';
import { answersMarkdown, reviewMarkdown } from '../../../../core/review/markdown';
import { withActionsFirst } from '../../../../core/review/reading-list';
import { type Review, reviewProject } from '../../../../core/review/review';
import { parsedProject } from '../../../support/project';

const extract = await createExtractor();

const mix = 'defmodule App.MixProject do\n  use Mix.Project\n  def project, do: [app: :app, deps: [{:libcluster, "~> 3.3"}]]\nend\n';

function review(own: Readonly<Record<string, string>>): Review {
  const files: Readonly<Record<string, string>> = { 'mix.exs': mix, ...own };
  const facts = Object.entries(files).map(([path, text]) => extract(path, text));
  return reviewProject({ project: parsedProject({ texts: new Map(), facts }), name: 'app', findings: [], textOf: (path) => files[path] });
}

const moduleWith = (body: string, name = 'App.Subject'): string => `defmodule ${name} do\n  ${body}\nend\n`;
const reasonFor = (body: string): string | undefined => review({ 'lib/a.ex': moduleWith(body) }).readingList[0]?.reason;
const remoteCall = 'def ask(node), do: :erpc.call(node, Kernel, :node, [], 100)';
const update = 'def rename(id), do: App.Repo.update(App.Repo.get(App.User, id))';

test('each kind of code puts its file on the reading list, with a reason', () => {
  for (const [body, reason] of [
    [remoteCall, /^Calls to other nodes$/],
    ['def start, do: GenServer.start_link(__MODULE__, [], name: {:global, :one})', /^Cluster-wide names$/],
    ['def leader?, do: node() == Enum.min([node() | Node.list()])', /^Coordination between nodes/],
    ['def once(fun), do: :global.trans({:once, self()}, fun)', /^Coordination between nodes/],
    ['use GenServer', /^A process with state$/],
    ['use Oban.Worker', /^Jobs or timers$/],
    ['use Cluster.Strategy', /^Callbacks of a cluster library/],
    ['@behaviour :syn_event_handler', /^Callbacks of a cluster library$/],
    ['def put(key), do: :ets.insert(:rows, {key, 1})', /^Writes to a cache or table$/],
    ['def create, do: :ets.new(:rows, [:named_table])', /^A table on each node$/],
    [update, /^Rows read and written$/],
  ] as const)
    assert.match(reasonFor(body) ?? '', reason, body);
});

test('words in comments, strings and attributes, and rows that are only read or only written, do not count', () => {
  for (const body of [
    '# :erpc.call(node, M, :f, []) on the leader\n  def text, do: "Node.list() and :global.trans(id, fun)"',
    'attr :rest, :global',
    'def user(token), do: Phoenix.Token.verify(App.Endpoint, "user", token)',
    'def get(id), do: App.Repo.get(App.User, id)',
    'def add(user), do: App.Repo.insert(user)',
  ])
    assert.equal(reasonFor(body), undefined, body);
});

test('the settings of discovery and remote calls rank above rows, and tests and scripts are not listed', () => {
  const { readingList } = review({
    'lib/a.ex': moduleWith(update, 'App.A'),
    'lib/b.ex': moduleWith(remoteCall, 'App.B'),
    'config/config.exs': 'import Config\nconfig :libcluster, topologies: [app: [strategy: Cluster.Strategy.Gossip]]\n',
    'test/support/c.ex': moduleWith(remoteCall, 'App.C'),
    'lib/mix/tasks/d.ex': moduleWith(remoteCall, 'Mix.Tasks.D'),
  });
  assert.deepEqual(
    readingList.map(({ path }) => path),
    ['config/config.exs', 'lib/b.ex', 'lib/a.ex'],
  );
});

test('the files of the actions come first, also one that the ranking lacks', () => {
  const ranked = ['a', 'b', 'c'].map((path) => ({ path, reason: 'Ranked' }));
  const actions = ['z', 'c', 'z'].map((path, index) => ({ title: `Action ${index}`, fix: 'Fix.', at: { path, line: 1 } }));
  assert.deepEqual(
    withActionsFirst(ranked, actions).map(({ path, reason }) => `${path}: ${reason}`),
    ['z: Action 0', 'c: Ranked', 'a: Ranked', 'b: Ranked'],
  );
});

test('the data has thirty files, the text ends with ten, and a verdict without findings leads to them', () => {
  const reviewed = review(Object.fromEntries(Array.from({ length: 31 }, (_, at) => [`lib/m${at}.ex`, moduleWith(update, `App.M${at}`)])));
  assert.equal(reviewed.readingList.length, 30);
  const document = documentOf(reviewed);
  for (const text of [reviewMarkdown(document, false), reviewMarkdown(document, true, undefined, () => []), answersMarkdown(document)])
    assert.match(text, /## Files to read first\n\nA place to start.*\n\n(?:- `lib\/m\d+\.ex`: Rows read and written\n){10}$/);
  const alone = { 'mix.exs': mix.replace('{:libcluster, "~> 3.3"}', '') };
  assert.match(review({ ...alone, 'lib/a.ex': moduleWith(update) }).verdict.text, /^The rules found nothing.*files to read first\.$/);
  assert.doesNotMatch(reviewMarkdown(documentOf(review(alone)), false), /to read first/);
});
