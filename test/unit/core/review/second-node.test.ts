/** The review of a project that may run alone. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { documentOf } from '../../../../core/review/document';
import { answersMarkdown, reviewMarkdown } from '../../../../core/review/markdown';
import { type ProjectFinding, type Review, reviewProject } from '../../../../core/review/review';
import { stateOnOneNode } from '../../../../core/rules/list';
import { parsedProject } from '../../../support/project';

type Files = Readonly<Record<string, string>>;

const extract = await createExtractor();

const application = (deps: string, children: string): Files => ({
  'mix.exs': `defmodule App.MixProject do
  use Mix.Project
  def project, do: [app: :app, deps: [${deps}]]
  def application, do: [mod: {App.Application, []}]
end`,
  'lib/application.ex': `defmodule App.Application do
  use Application
  def start(_, _), do: Supervisor.start_link([${children}], strategy: :one_for_one)
end`,
});

const phoenix = (...children: readonly string[]): Files =>
  application(
    '{:dns_cluster, "~> 0.2"}, {:phoenix, "~> 1.7"}',
    ['{DNSCluster, query: System.get_env("QUERY") || :ignore}', '{Phoenix.PubSub, name: App.PubSub}', ...children].join(', '),
  );

function review(files: Files, findings: readonly ProjectFinding[] = [], cluster?: boolean): Review {
  const texts = new Map(Object.entries(files).filter(([path]) => !/\.exs?$/.test(path)));
  const facts = Object.entries(files).flatMap(([path, text]) => (/\.exs?$/.test(path) ? [extract(path, text)] : []));
  return reviewProject({ project: parsedProject({ texts, facts }), name: 'app', findings, cluster, textOf: (path) => files[path] });
}

const textsOf = (files: Files, kind: string): readonly string[] =>
  (review(files).secondNode?.points ?? []).filter((point) => point.kind === kind).map(({ text }) => text);

const finding = (severity: 'info' | 'warning'): ProjectFinding => ({
  rule: stateOnOneNode,
  severity,
  ...(severity === 'info' && { loweredFrom: 'warning' }),
  message: 'Node-local state: another node starts a second copy. Register it cluster-wide.',
  path: 'lib/application.ex',
  range: { start: 0, end: 1 },
});

const repo = (adapter: string): Files => ({
  'lib/repo.ex': `defmodule App.Repo do\n  use Ecto.Repo, otp_app: :app, adapter: Ecto.Adapters.${adapter}\nend`,
});

const replicas = (count: number): Files => ({
  'k8s/app.yaml': `apiVersion: apps/v1
kind: Deployment
metadata: {name: app}
spec:
  replicas: ${count}
  template: {spec: {containers: [{name: app, image: app}]}}`,
});

const server = (module: string, name = '__MODULE__'): Files => ({
  [`lib/${module.toLowerCase()}.ex`]: `defmodule ${module} do
  use GenServer
  def start_link(_), do: GenServer.start_link(__MODULE__, [], name: ${name})
  def add(item), do: GenServer.call(${name}, {:add, item})
  def all, do: GenServer.call(${name}, :all)
  def handle_call({:add, item}, _from, items), do: {:reply, :ok, [item | items]}
  def handle_call(:all, _from, items), do: {:reply, items, items}
end`,
});

const table: Files = {
  'lib/votes.ex': `defmodule Votes do
  use GenServer
  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def init(nil), do: {:ok, :ets.new(:votes, [:named_table])}
  def add(vote), do: GenServer.cast(__MODULE__, {:add, vote})
  def all, do: :ets.tab2list(:votes)
  def handle_cast({:add, vote}, state) do
    :ets.insert(:votes, {vote})
    {:noreply, state}
  end
end`,
};

const timer: Files = {
  'lib/poller.ex': `defmodule Poller do
  use GenServer
  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def init(nil), do: :timer.send_interval(1000, :poll)
  def handle_info(:poll, state) do
    App.Repo.insert!(%App.Sample{})
    {:noreply, state}
  end
end`,
};

const page = (...calls: readonly string[]): Files => ({
  'lib/page.ex': `defmodule App.Page do
  use Phoenix.LiveView
  def handle_event("add", item, socket) do
    ${calls.join('\n    ')}
    {:noreply, socket}
  end
end`,
});

test('the section lists findings, SQLite, what the nodes lack, and then what to check; the verdict points to it', () => {
  const files = { ...phoenix('App.Repo', 'Cart', 'Votes', 'Poller'), ...repo('SQLite3'), ...server('Cart'), ...table, ...timer };
  const reviewed = review({ ...files, ...page('Cart.add(item)', 'Votes.add(item)') }, [finding('info')]);
  const kinds = reviewed.secondNode?.points.map(({ kind }) => kind);
  assert.deepEqual(kinds, ['finding', 'sqlite', 'formation', 'formation', 'formation', 'server', 'table', 'timer']);
  assert.match(reviewed.verdict.text, /see “Before a second node”/);
  assert.equal(reviewed.verdict.tone, 'neutral');
  assert.equal(reviewed.answers.length, 5);
  for (const text of [reviewMarkdown(documentOf(reviewed), false), answersMarkdown(documentOf(reviewed))])
    assert.match(
      text,
      /## Before a second node\n[^#]*- Check: each node has its own process `Cart`, and a request writes to it\. \(`lib\/cart.ex:3`, `lib\/page.ex:4`\)/,
    );
});

test('a server or table that requests only read, and a server with a cluster-wide name, are not listed', () => {
  const files = { ...phoenix('Cart', 'Votes', 'Stock'), ...server('Cart'), ...server('Stock', '{:global, :stock}'), ...table };
  const reading = { ...files, ...page('Cart.all()', 'Votes.all()', 'Stock.add(item)') };
  const { secondNode } = review(reading, [], false);
  assert.deepEqual(new Set(secondNode?.points.map(({ kind }) => kind)), new Set(['formation']));
});

test('at most five servers and tables are listed, and the rest are counted', () => {
  const names = [...'ABCDEFG'].map((letter) => `Cart${letter}`);
  const files = Object.assign(phoenix(...names), ...names.map((name) => server(name)), page(...names.map((name) => `${name}.add(item)`)));
  assert.equal(textsOf(files, 'server').length, 5);
  assert.match(review(files).secondNode?.summary ?? '', /leaves out 2 of/);
});

test('a setting that the files have is not listed as lacking', () => {
  const labelsOf = (files: Files) => textsOf(files, 'formation').map((text) => text.split(':')[0]);
  assert.deepEqual(labelsOf(application('', '')), ['Discovery', 'Node names', 'Cookie']);
  assert.deepEqual(labelsOf({ ...application('', ''), 'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\nexport RELEASE_COOKIE=a' }), [
    'Discovery',
  ]);
});

test('with nothing to list, the section is one line and no all-clear', () => {
  const mix = 'defmodule Lib.MixProject do\n  use Mix.Project\n  def project, do: [app: :lib, package: [licenses: ["MIT"]]]\nend';
  const reviewed = review({ 'mix.exs': mix });
  assert.match(reviewMarkdown(documentOf(reviewed), false), /## Before a second node\n\n.*does not see every kind of state.*\n\n## /);
  assert.doesNotMatch(reviewed.verdict.text, /second node/);
});

test('a declared cluster has no such section', () => {
  assert.equal(review(phoenix(), [], true).secondNode, undefined);
});

test('as a warning, state on one node is a split brain and comes first, also if the replicas do not connect', () => {
  const files = { ...application('', 'App.Repo'), ...repo('SQLite3'), ...replicas(3) };
  for (const cluster of [undefined, true]) {
    const { verdict, actions, answers } = review(files, [finding('warning')], cluster);
    assert.match(verdict.text, /^Split brain: each node has its own/);
    assert.deepEqual(
      actions.slice(0, 2).map(({ title }) => title),
      ['Node-local state', 'Give the replicas one database'],
    );
    assert.match(answers.find(({ id }) => id === 'split-brain-risk')?.summary ?? '', /^High/);
  }
});

test('SQLite is an action in a cluster, also without a number of replicas', () => {
  const { verdict, actions } = review({ ...application('', 'App.Repo'), ...repo('SQLite3') }, [], true);
  assert.match(verdict.text, /^The nodes use SQLite/);
  assert.deepEqual(
    actions.map(({ title }) => title),
    ['Give the nodes one database'],
  );
});

test('without a cluster, SQLite is an action only with several replicas, and only if production starts the Repo', () => {
  const titlesOf = (children: string, adapter: string, count: number) =>
    review({ ...application('', children), ...repo(adapter), ...replicas(count) }).actions.map(({ title }) => title);
  assert.deepEqual(titlesOf('App.Repo', 'SQLite3', 2), ['Give the replicas one database']);
  assert.deepEqual(titlesOf('App.Repo', 'SQLite3', 1), []);
  assert.deepEqual(titlesOf('App.Repo', 'Postgres', 2), []);
  assert.deepEqual(titlesOf('', 'SQLite3', 2), []);
});

test('the partition table needs a distributed component, several replicas, or a request for the evidence', () => {
  const hasTable = (files: Files, evidence = false) => reviewMarkdown(documentOf(review(files)), evidence).includes('## In a partition');
  assert.equal(hasTable(phoenix()), false);
  assert.equal(hasTable(phoenix(), true), true);
  assert.equal(hasTable({ ...phoenix(), ...replicas(3) }), true);
  assert.equal(hasTable({ ...phoenix('Stock'), ...server('Stock', '{:global, :stock}') }), true);
});
