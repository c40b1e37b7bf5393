import assert from 'node:assert/strict';
import test from 'node:test';
import { formatTable } from '../../../../cli/src/terminal/columns';
import { createExtractor } from '../../../../core/elixir/extract';
import { partKinds } from '../../../../core/libraries/kinds';
import { splitBrainRules } from '../../../../core/review/answers/split-brain';
import { documentOf } from '../../../../core/review/document';
import { reviewMarkdown } from '../../../../core/review/markdown';
import { reviewMermaid } from '../../../../core/review/mermaid';
import { type ProjectFinding, type Review, reviewProject } from '../../../../core/review/review';
import { rules } from '../../../../core/rules';
import { lineAt, lineStarts } from '../../../../core/text/positions';
import { parsedProject } from '../../../support/project';

const extract = await createExtractor();

function review(files: Readonly<Record<string, string>>, findings: readonly ProjectFinding[] = []): Review {
  const texts = new Map(Object.entries(files).filter(([path]) => !/\.exs?$/.test(path)));
  const facts = Object.entries(files).flatMap(([path, text]) => (/\.exs?$/.test(path) ? [extract(path, text)] : []));
  return reviewProject({ project: parsedProject({ texts, facts }), name: 'app', findings, textOf: (path) => files[path] });
}

const mix = (deps: string) => `defmodule App.MixProject do
  use Mix.Project
  def project, do: [app: :app, deps: [${deps}]]
end
`;

const itemsOf = (files: Readonly<Record<string, string>>, kind: string): readonly string[] =>
  review(files)
    .parts.filter((part) => part.kind === kind)
    .flatMap(({ items }) => items.map(({ name }) => name));

test('a rule belongs to at most one kind of review component', () => {
  for (const { id } of rules) {
    const kinds = partKinds.filter((kind) => kind.rules?.test(id)).map((kind) => kind.id);
    assert.ok(kinds.length <= 1, `${id}: ${kinds}`);
  }
});

test('every rule that counts as a cause of split-brain exists', () => {
  const ids = new Set(rules.map(({ id }) => id));
  assert.deepEqual(
    splitBrainRules.filter((id) => !ids.has(id)),
    [],
  );
});

test('ETS tables are listed by their resolved name, not by their source expression', () => {
  const module = (name: string) => `defmodule ${name} do\n  @table :rows\n  def start, do: :ets.new(@table, [:named_table])\nend\n`;
  const files = {
    'mix.exs': mix('{:libcluster, "~> 3.3"}'),
    'lib/a.ex': module('A'),
    'lib/b.ex': module('B').replace(':rows', ':columns'),
    'lib/c.ex': 'defmodule C do\n  def start(name), do: :ets.new(name, [:named_table])\nend\n',
    'lib/d.ex': 'defmodule D do\n  def start, do: :ets.new(__MODULE__, [:named_table])\n  def own, do: :ets.new(:private, [])\nend\n',
  };
  assert.deepEqual(itemsOf(files, 'ets'), ['`:rows`', '`:columns`', '`name` in `C`', '`D`']);
});

test('node-local state is not a component in a single-node project', () => {
  const files = { 'mix.exs': mix(''), 'lib/a.ex': 'defmodule A do\n  def start, do: :ets.new(:rows, [:named_table])\nend\n' };
  assert.deepEqual(review(files).parts, []);
});

test('code in tests, Mix tasks and scripts is left out of the review', () => {
  const call = 'defmodule A do\n  def run(node), do: :erpc.call(node, fn -> :ok end)\nend\n';
  const at = (path: string) => itemsOf({ 'mix.exs': mix('{:libcluster, "~> 3.3"}'), [path]: call }, 'remote-call');
  assert.deepEqual(at('lib/a.ex'), ['`A`']);
  for (const path of ['test/a.exs', 'lib/mix/tasks/a.ex', 'priv/repo/a.exs', 'bench/a.exs']) assert.deepEqual(at(path), [], path);
});

test('Mnesia: the partition description follows the table options and the inconsistency handler', () => {
  const table = (options: string) => `defmodule Tables do\n  def create, do: :mnesia.create_table(:rows, ${options})\nend\n`;
  const partOf = (options: string, more: Readonly<Record<string, string>> = {}) =>
    review({ 'mix.exs': mix(''), 'lib/tables.ex': table(options), ...more }).parts.find(({ kind }) => kind.startsWith('mnesia'));
  assert.equal(partOf('disc_copies: [node()]')?.kind, 'mnesia-local');
  assert.equal(partOf('disc_copies: [node() | Node.list()], majority: true')?.kind, 'mnesia-majority');
  const unhandled = partOf('disc_copies: [node() | Node.list()]');
  assert.equal(unhandled?.kind, 'mnesia');
  assert.match(unhandled?.partition.heal ?? '', /no code that names `:inconsistent_database` was found/);
  const handler = 'defmodule Heal do\n  def handle_info({:mnesia_system_event, {:inconsistent_database, _, n}}, s), do: {n, s}\nend\n';
  const handled = partOf('disc_copies: [node() | Node.list()]', { 'lib/heal.ex': handler });
  assert.match(handled?.partition.heal ?? '', /The handler decides/);
  const joins = 'defmodule Join do\n  def join(nodes), do: :mnesia.change_config(:extra_db_nodes, nodes)\nend\n';
  assert.equal(partOf('disc_copies: [node()]', { 'lib/join.ex': joins })?.kind, 'mnesia-local');
  const copying = (name: string) => ({
    'lib/join.ex': `defmodule Join do\n  def f, do: :mnesia.add_table_copy(${name}, node(), :ram_copies)\nend\n`,
  });
  assert.equal(partOf('[]', copying(':schema'))?.kind, 'mnesia-local');
  assert.equal(partOf('[]', copying(':rows'))?.kind, 'mnesia');
});

test('a :global lock restricted to the local node is not listed', () => {
  const locks =
    'defmodule Locks do\n  def one, do: :global.trans({:a, self()}, fn -> :ok end, [node()])\n  def all, do: :global.trans({:b, self()}, fn -> :ok end)\nend\n';
  assert.deepEqual(itemsOf({ 'mix.exs': mix(''), 'lib/locks.ex': locks }, 'global-lock'), ['`{:b, self()}`']);
});

test('a custom `:syn` conflict resolver replaces the default description of healing', () => {
  const files = {
    'mix.exs': mix('{:syn, "~> 3.3"}'),
    'lib/scopes.ex': 'defmodule Scopes do\n  def add, do: :syn.add_node_to_scopes([:rooms])\nend\n',
  };
  const heal = (more: Readonly<Record<string, string>>) =>
    review({ ...files, ...more }).parts.find(({ kind }) => kind === 'syn')?.partition.heal ?? '';
  assert.match(heal({}), /later registration wins/);
  const handler =
    'defmodule Handler do\n  @behaviour :syn_event_handler\n  def resolve_registry_conflict(_scope, _name, {a, _, _}, _), do: a\nend\n';
  assert.match(heal({ 'lib/handler.ex': handler }), /`Handler\.resolve_registry_conflict\/4` chooses the process that keeps the name/);
});

test('sizes: the majority, tolerated failures and most even split follow from the replica count', () => {
  const sizeOf = (replicas: number) =>
    review({
      'mix.exs': mix('{:libcluster, "~> 3.3"}'),
      'k8s/app.yaml': `kind: StatefulSet\nmetadata:\n  name: app\nspec:\n  replicas: ${replicas}\n`,
    }).cluster.size;
  const told = [1, 2, 3, 4, 5, 60].map((replicas) => {
    const size = sizeOf(replicas)!;
    return [size.nodes, size.majority, size.tolerated, size.split, size.large];
  });
  assert.deepEqual(told, [
    [1, 1, 0, [1, 0], false],
    [2, 2, 0, [1, 1], false],
    [3, 2, 1, [2, 1], false],
    [4, 3, 1, [2, 2], false],
    [5, 3, 2, [3, 2], false],
    [60, 31, 29, [30, 30], true],
  ]);
});

test('truncated source files still give a review and a diagram', () => {
  const whole = `defmodule A do\n  use GenServer\n  def start_link(_), do: GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__})\n  def call(n), do: :rpc.call(n, A, :b, [])\nend\n`;
  for (let length = 0; length <= whole.length; length += 7) {
    const made = review({ 'mix.exs': mix('{:libcluster, "~> 3.3"}').slice(0, 40 + length), 'lib/a.ex': whole.slice(0, length) });
    assert.match(reviewMarkdown(documentOf(made), true), /^# Cluster review: `app`\n/);
    assert.match(reviewMermaid(made), /^flowchart LR\n/);
  }
});

test('review line numbers are correct with CRLF and multi-byte characters', () => {
  const text = '# é 👩‍👩‍👧‍👦\r\ndefmodule A do\r\n  def call(n), do: :rpc.call(n, A, :b, [], 100)\r\nend\r\n';
  const [place] = review({ 'mix.exs': mix(''), 'lib/a.ex': text }).parts.flatMap(({ items }) => items.flatMap(({ places }) => places));
  assert.deepEqual(place, { path: 'lib/a.ex', line: lineAt(lineStarts(text), text.indexOf(':rpc')) + 1 });
});

test('an autoscaler gives a size range without a quorum, and its maximum determines the full-mesh advice', () => {
  const said = (most: number) =>
    reviewMarkdown(
      documentOf(
        review({
          'mix.exs': mix('{:libcluster, "~> 3.3"}'),
          'k8s/app.yaml': `apiVersion: apps/v1
kind: Deployment
metadata: { name: app }
spec:
  template:
    spec:
      containers: [{ name: app, image: app }]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: app }
spec:
  scaleTargetRef: { kind: Deployment, name: app }
  minReplicas: 3
  maxReplicas: ${most}
`,
        }),
      ),
      true,
    );
  assert.match(said(80), /3 to 80 nodes, with up to 3160 connections.*no quorum was computed.*Reconsider the full mesh/s);
  assert.match(said(10), /3 to 10 nodes\. A full mesh suits up to 50\./);
  assert.doesNotMatch(said(10), /Partisan/);
});

const textOf = (files: Readonly<Record<string, string>>): string =>
  reviewMarkdown(documentOf(review({ 'mix.exs': mix('{:libcluster, "~> 3.3"}'), ...files })), true);

test('Mnesia tables are said to be on several nodes only if they are created there', () => {
  const said = (nodes: string) =>
    textOf({
      'lib/a.ex': `defmodule A do\n  def create, do: :mnesia.create_table(:rows, disc_copies: ${nodes})\n  def add(n), do: :mnesia.add_table_copy(:rows, n, :disc_copies)\nend\n`,
    });
  assert.match(said('[node()]'), /tables with copies added at run time.*adds copies of tables/s);
  assert.doesNotMatch(said('[node()]'), /tables on several nodes/);
  assert.match(said('[node() | Node.list()]'), /tables on several nodes/);
});

test('a topology in a configuration module for development is not shown for production', () => {
  const module = (name: string, strategy: string) =>
    `defmodule ${name} do\n  import Config\n  def load, do: config(:libcluster, topologies: [main: [strategy: Cluster.Strategy.${strategy}]])\nend\n`;
  const said = textOf({ 'lib/app/runtime/dev.ex': module('Dev', 'LocalEpmd'), 'lib/app/runtime/prod.ex': module('Prod', 'Gossip') });
  assert.match(said, /Gossip/);
  assert.doesNotMatch(said, /LocalEpmd(?!`, not in production)/);
});

test('the review warns that a sole Compose file may not be the production deployment', () => {
  const Dockerfile = 'FROM elixir:1.18\nCOPY . .\nRUN mix release\nCMD ["/app/bin/app", "start"]\n';
  const compose = { Dockerfile, 'docker-compose.yml': 'services:\n  app:\n    build: .\n    deploy:\n      replicas: 2\n' };
  assert.match(textOf(compose), /Docker Compose.*production may be deployed otherwise/);
  assert.doesNotMatch(textOf({ ...compose, 'fly.toml': 'app = "app"\n' }), /deployed otherwise/);
});

test('a CRDT is said to merge only if its neighbours are set', () => {
  const said = (more: string) =>
    textOf({ 'lib/a.ex': `defmodule A do\n  def start, do: DeltaCrdt.start_link(DeltaCrdt.AWLWWMap, name: A)\n${more}end\n` });
  assert.match(said(''), /Delta CRDTs, if something sets their neighbours/);
  assert.doesNotMatch(said('  def join(peers), do: DeltaCrdt.set_neighbours(A, peers)\n'), /if something sets/);
});

test('the review proposes a drill only if it found a component to test', () => {
  const actions = (body: string) =>
    review({ 'mix.exs': mix('{:libcluster, "~> 3.3"}'), 'lib/a.ex': `defmodule A do\n${body}\nend\n` }).actions.map(
      ({ at, fix, command }) => [at.line, command ?? /`netsplit drill[^`]*` and `steps`/.exec(fix)?.[0]],
    );
  assert.deepEqual(actions(''), []);
  assert.deepEqual(actions('def f, do: :global.register_name(:a, self())'), [[2, '`netsplit drill` and `steps`']]);
  assert.doesNotMatch(textOf({}), /Partisan/);
});

test('of two nodes, neither side has a majority', () => {
  const { cut } = documentOf(
    review({
      'mix.exs': mix('{:libcluster, "~> 3.3"}'),
      'deploy/app.yaml': 'kind: StatefulSet\nmetadata:\n  name: app\nspec:\n  replicas: 2\n',
      'lib/a.ex': 'defmodule A do\n  @behaviour :ra_machine\nend\n',
    }),
  );
  assert.doesNotMatch(cut.head.join(), /Majority/);
  assert.match(cut.rows[0]?.cells[0]?.text ?? '', /^Unavailable/);
});

test('a terminal table wraps its cells, and becomes a list when narrow', () => {
  const laidOut = (width: number) => formatTable(['Part', 'Side'], [['Locks\na.ex:1', 'Grants the very same lock']], width);
  assert.deepEqual(laidOut(42).slice(2), [`${'Locks'.padEnd(26)}Grants the very`, `${'a.ex:1'.padEnd(26)}same lock`, '']);
  assert.deepEqual(laidOut(36), ['Locks', 'a.ex:1', '  Side: Grants the very same lock', '']);
});

test('a component with an open finding is not marked as good', () => {
  const sound = review({
    'mix.exs': mix('{:delta_crdt, "~> 0.6"}, {:libcluster, "~> 3.0"}'),
    'lib/a.ex':
      'defmodule A do\n  def start, do: DeltaCrdt.start_link(DeltaCrdt.AWLWWMap, name: :a)\n  def join(all), do: DeltaCrdt.set_neighbours(:a, all)\nend\n',
  });
  const finding = { rule: 'crdt-read-modify-write', severity: 'warning', message: 'Lost.', path: 'lib/a.ex', line: 2, column: 1 } as const;
  const [before] = documentOf(sound).cut.rows;
  const [after] = documentOf({ ...sound, parts: sound.parts.map((part) => ({ ...part, findings: [finding] })) }).cut.rows;
  assert.deepEqual(
    [before, after].map((row) => row?.cells[2]?.tone),
    ['good', 'neutral'],
  );
  assert.match(after?.caveats[0] ?? '', /crdt-read-modify-write/);
});

const withBody = (body: string) => ({ 'mix.exs': mix('{:libcluster, "~> 3.3"}'), 'lib/a.ex': `defmodule A do\n${body}\nend\n` });

test('the first action explains the verdict, and an informational finding is neither an action nor a rating', () => {
  const findingOf = (rule: ProjectFinding['rule'], severity: ProjectFinding['severity']) => ({
    rule,
    severity,
    message: 'Defect: harm. Remedy.',
    path: 'lib/a.ex',
    range: { start: 0, end: 1 },
  });
  const noted = review(
    withBody(''),
    rules.filter(({ id }) => !id.startsWith('election-')).map((rule) => findingOf(rule, 'info')),
  );
  assert.deepEqual(noted.actions, []);
  assert.match(noted.answers.find(({ id }) => id === 'split-brain-risk')?.brief?.text ?? '', /^Unknown/);

  const rpc = rules.find(({ id }) => id === 'rpc-in-loop')!;
  const first = (body: string, ...findings: readonly ProjectFinding[]) => {
    const { verdict, actions } = review(withBody(body), findings);
    return `${verdict.text} | ${actions[0]?.title}`;
  };
  const named = 'def f, do: :global.register_name(:a, self())';
  assert.match(first(named, findingOf(rpc, 'warning')), /^If clustered.*run on both sides\. .* \| Test what happens when two nodes/);
  assert.match(first(named, findingOf(rpc, 'error')), /^Fix first: Defect\..* \| Defect$/);
  assert.match(
    first('def f(row), do: :mnesia.dirty_write(row)'),
    /nothing to fix first.*do not show what a partition would do\. .* \| undefined/,
  );
  assert.match(review(withBody(named)).actions[0]?.why ?? '', /\(`:a`\): the same process/);
  assert.match(first('def f(n, s), do: :erpc.call(n, A, :request_vote, [s.term, s.leader])'), /own consensus code.* \| Test the consensus/);
});

test('checking only that topologies are configured does not make discovery conditional', () => {
  const config = { 'config/config.exs': 'import Config\nconfig :libcluster, topologies: [lan: [strategy: Cluster.Strategy.Gossip]]\n' };
  const child = '[{Cluster.Supervisor, [all]}]';
  const stateOf = (code: string) =>
    review({ ...config, ...withBody(`def children do\nall = Application.get_env(:libcluster, :topologies, [])\n${code}\nend`) }).cluster
      .discovery[0]?.state;
  for (const code of [
    `if all && Code.ensure_loaded?(Cluster.Supervisor), do: ${child}`,
    `if all == [], do: [], else: ${child}`,
    `if length(all) > 0, do: ${child}`,
    `unless Enum.empty?(all), do: ${child}`,
    `case all do\n[] -> []\n_ -> ${child}\nend`,
  ])
    assert.equal(stateOf(code), 'started', code);
  for (const code of [`if all != [] and Flags.on?(), do: ${child}`, `all = Flags.pick(all)\nif all, do: ${child}`])
    assert.equal(stateOf(code), 'conditional', code);
});

test('the cookie counts as known if the code sets it unconditionally for its own node', () => {
  const kindOf = (call: string) =>
    review(withBody(`def f(x), do: ${call}`)).deployments[0]?.rows.find(({ label }) => label === 'Cookie')?.kind;
  for (const call of [
    'Node.set_cookie(:abc)',
    ':erlang.set_cookie(node(), :abc)',
    'Node.set_cookie(String.to_atom(System.fetch_env!("C")))',
  ])
    assert.equal(kindOf(call), 'known', call);
  for (const call of ['Node.set_cookie(x)', ':erlang.set_cookie(x, :abc)', 'x && Node.set_cookie(:abc)'])
    assert.equal(kindOf(call), 'unknown', call);
});

test('a pair in the place of a process is a remote call, whatever its variables are called', () => {
  for (const body of [
    'def f(crane), do: {Tasks, crane} |> Task.Supervisor.async_nolink(B, :lift, [])',
    'def f(peer), do: GenServer.call(server(peer), :get)\ndefp server(at), do: {:store, at}',
    'def f(state), do: send({A, state.owner}, :hello)',
    'def f(host), do: DynamicSupervisor.start_child({Workers, host}, B)',
  ])
    assert.deepEqual(itemsOf(withBody(body), 'remote-call'), ['`A`'], body);
  for (const body of [
    'def f, do: Task.Supervisor.async({Tasks, node()}, B, :lift, [])',
    'def f(key), do: Task.Supervisor.async({:via, PartitionSupervisor, {Tasks, key}}, B, :lift, [])',
    'def f(pid, crane), do: send(pid, {Tasks, crane})',
    'def f(id), do: GenServer.call(find(id), :get)\ndefp find(id), do: Process.whereis(id) || {:error, id}',
  ])
    assert.deepEqual(itemsOf(withBody(body), 'remote-call'), [], body);
});

test('Horde members that are taken from the visible nodes only at boot are an action', () => {
  const isTold = (options: string, start: string, more = '') =>
    review(
      withBody(`use Application
def start(_, _) do
  Supervisor.start_link([{Horde.Registry, name: Names, keys: :unique${options}}, {Task, fn -> ${start} end}], strategy: :one_for_one)
end
def find(key), do: Horde.Registry.lookup(Names, key)
defp all, do: Enum.map([node() | Node.list()], &{Names, &1})
${more}`),
    ).actions.some(({ title }) => title === 'Keep the members of Horde up to date');
  const join = 'def join, do: Horde.Cluster.set_members(Names, all())';
  assert.equal(isTold('', 'join()', join), true);
  assert.equal(isTold(', members: all()', ':ok'), true);
  assert.equal(isTold('', 'join()', `${join}\ndef other(list), do: Horde.Cluster.set_members(Others, list)`), true);
  assert.equal(isTold(', members: :auto', 'join()', join), false);
  assert.equal(isTold('', 'join()', `${join}\ndef handle_info({:nodeup, _}, state), do: {join(), state}`), false);
  assert.equal(isTold('', 'poll()', `${join}\ndef poll do\njoin()\nProcess.sleep(1000)\npoll()\nend`), false);
  assert.equal(isTold('', 'Horde.Cluster.set_members(Names, [{Names, :a@one}, {Names, :a@two}])'), false);
});

test('a Compose service of a stage without the release is no node of production, and gets no command', () => {
  const said = (services: Readonly<Record<string, string>>) =>
    textOf({
      Dockerfile:
        'FROM elixir:1.18 AS base\nCOPY . .\nFROM base AS build\nRUN mix release\nFROM debian AS run\nCOPY --from=build /app /app\nCMD ["/app/bin/app", "start"]\n',
      'lib/a.ex': 'defmodule A do\n  def children, do: [{Cluster.Supervisor, [[lan: [strategy: Cluster.Strategy.Gossip]]]}]\nend\n',
      'compose.yml': `services:\n${Object.entries(services)
        .map(([name, target]) => `  ${name}:\n    build: { context: ., target: ${target} }\n`)
        .join('')}`,
    });
  const mixed = said({ one: 'base', two: 'run' });
  assert.match(mixed, /compose exec two/);
  assert.doesNotMatch(mixed, /compose exec one|2 nodes in Docker Compose/);
  assert.doesNotMatch(said({ one: 'base' }), /compose exec one/);
  assert.match(said({ one: 'run', two: 'run' }), /compose exec one.*2 nodes in Docker Compose/s);
});
