import assert from 'node:assert/strict';
import path from 'node:path';
import test from 'node:test';
import { lexer, walkTokens } from 'marked';
import { reviewOf } from '../../cli/src/commands/review';
import { openWorkspace } from '../../cli/src/lint/open-workspace';
import { documentOf } from '../../core/review/document';
import type { Review } from '../../core/review/review';
import { reviewHtml } from '../page/samples';
import { assertBrief } from '../support/brief';
import { cleanSource, directory, mix, netsplit } from './netsplit';

const repository = path.resolve('.');

async function review(cwd: string, ...args: readonly string[]): Promise<string> {
  const { status, stdout, stderr } = await netsplit(['review', ...args], { cwd });
  assert.equal(status, 0, stderr);
  return stdout;
}

async function reviewJson(cwd: string, ...args: readonly string[]): Promise<Review> {
  return JSON.parse(await review(cwd, '--format', 'json', ...args));
}

test('review of examples/inventory finds the cluster, and the distributed components with their locations and findings', async () => {
  const { project, cluster, parts, clusterFindings } = await reviewJson(repository, 'examples/inventory');
  assert.equal(project.name, 'inventory');
  assert.equal(cluster.evidence, 'signs');
  assert.equal(cluster.otp?.major, 26);
  assert.deepEqual(
    cluster.topologies.map(({ name, strategy, environment }) => [name, strategy, environment]),
    [
      ['dev', 'Cluster.Strategy.LocalEpmd', 'dev'],
      ['floor', 'Cluster.Strategy.Epmd', 'prod'],
      ['stock', 'Cluster.Strategy.KubernetesDNSSRV', 'prod'],
      ['reports', 'Cluster.Strategy.DNSPoll', 'prod'],
    ],
  );
  assert.ok(clusterFindings.some(({ rule }) => rule === 'libcluster-unknown-strategy'));
  assert.equal(cluster.tickSeconds, 15);
  const machine = parts.find(({ kind }) => kind === 'ra');
  assert.ok(
    machine?.items.some(
      ({ name, places }) => name.includes('Inventory.StockMachine') && places[0]?.path === 'lib/inventory/stock_machine.ex',
    ),
  );
  assert.ok(
    machine?.findings.some(({ rule, path: file }) => rule === 'ra-machine-side-effect' && file === 'lib/inventory/stock_machine.ex'),
  );
  assert.deepEqual(machine?.glance, ['Available with a quorum', 'Unavailable without a quorum', 'Catches up']);
  const kinds = parts.map(({ kind }) => kind);
  for (const kind of ['decision', 'global-lock', 'mnesia', 'delta-crdt', 'pubsub', 'remote-call', 'node-events', 'ets'] as const)
    assert.ok(kinds.includes(kind), kind);
});

test('a review has a verdict, three first actions, a partition table and five brief answers, and then the files to read', async () => {
  const markdown = await review(repository, 'examples/inventory');
  assert.deepEqual(
    [...markdown.matchAll(/^## (.*)$/gm)].map(([, title]) => title),
    [
      'Do first',
      'In a partition: 5 nodes, cut 3 | 2',
      'Consistency model',
      'Clustering strategy',
      'Failure modes',
      'Split-brain risk',
      'Recommendations',
      'Scope',
      'Files to read first',
    ],
  );
  assert.match(markdown, /^# Cluster review: `inventory`\n\n\*\*Split brain/);
  assert.match(markdown, /1\. \*\*Quorum too small\*\* \(`lib\/inventory\/quorum\.ex:9`\).*\n.*\n {3}Require `div\(n, 2\) \+ 1`/);
  assert.match(markdown, /2\. \*\*Unknown libcluster strategy/);
  assert.equal(markdown.match(/^\d\. /gm)?.length, 3);
  assert.match(
    markdown,
    /\| `:ra` state machines \(`lib\S+`\) \| Available with a quorum \| Unavailable without a quorum \| Catches up \|/,
  );
  assert.match(markdown, /after 11 to 19 s/);
  assert.match(markdown, /\n\n- `lib\/inventory\/quorum\.ex`: .*\n- `config\/runtime\.exs`: /);
  assertBrief(markdown);
});

test('review --evidence lists every finding that check reports', async () => {
  const markdown = await review(repository, '--evidence', 'examples/inventory');
  assert.match(markdown, /### `:ra` state machines\n\n.*- Minority side: Commands time out \(`\{:timeout, server_id\}`/s);
  const check = await netsplit(['check', '--format', 'json', '--fail-on', 'never', 'examples/inventory'], { cwd: repository });
  const evidence = markdown.slice(markdown.indexOf('## Evidence')).split('\n');
  for (const { rule, path: file, range } of JSON.parse(check.stdout).findings) {
    const place = `${path.relative('examples/inventory', file).split(path.sep).join('/')}:${range.start.line}`;
    assert.ok(
      evidence.some((line) => line.endsWith(`(\`${place}\`) \`${rule}\``)),
      `${rule} ${place}`,
    );
  }
});

test('review of examples/inventory-fixed finds the cluster size, and components without findings', async () => {
  const markdown = await review(repository, '--evidence', 'examples/inventory-fixed');
  assert.match(markdown, /5 nodes: if all vote, a majority is 3, and 2 can fail/);
  assert.match(markdown, /## Split-brain risk\n\nModerate: .*\n\n- Allows a holder on each side/);
  assert.match(markdown, /Topology `stock`: `Cluster\.Strategy\.Kubernetes\.DNSSRV`/);
  const { parts } = await reviewJson(repository, 'examples/inventory-fixed');
  assert.ok(parts.some(({ kind }) => kind === 'ra'));
  assert.deepEqual(
    parts.flatMap(({ findings }) => findings),
    [],
  );
});

test('review escapes Markdown, HTML and control characters in project names', async (t) => {
  const name = '</code><img src=x> [a](https://b.c) `*d*` | \u001b[31m';
  const cwd = directory(t, {
    'mix.exs': mix.replace('deps: []', 'deps: [{:libcluster, "~> 3.3"}]'),
    'lib/[a](https:b)*c*.ex': `defmodule Names do
  def register, do: :global.register_name(${JSON.stringify(name)}, self())
  def lock, do: :global.trans({"${'`'}<b>${'`'}", self()}, fn -> :ok end)
end
`,
    'fly.toml': 'app = "<img src=x>"\n',
  });
  const markdown = await review(cwd, '--evidence');
  assert.ok(markdown.includes('img src=x'));
  // biome-ignore lint/suspicious/noControlCharactersInRegex: this is what must not be there
  assert.doesNotMatch(markdown, /[\u0000-\u0008\u000b-\u001f\u007f-\u009f]/);
  const kinds = new Set<string>();
  walkTokens(lexer(markdown), ({ type }) => void kinds.add(type));
  for (const kind of ['html', 'link', 'image', 'em']) assert.ok(!kinds.has(kind), `${kind}: ${markdown}`);
});

test('review of a project without a cluster lists the signs it looked for', async (t) => {
  const markdown = await review(directory(t, { 'mix.exs': mix, 'lib/clean.ex': cleanSource }), '--evidence');
  assert.match(
    markdown,
    /^# Cluster review: `app`\n\n\*\*The rules found nothing to fix first\. No sign of a cluster.*\n\n## Before a second node\n[^#]*## Clustering strategy\n\nNo cluster found/,
  );
  assert.match(markdown, /## Recommendations\n\nThe enabled rules report no error or warning\./);
  assert.match(markdown, /Any of these would be a sign of a cluster:\n\n- a dependency.*libcluster/s);
  assert.match(markdown, /To go from one node to two, .*`netsplit decide --kind cluster`/);
  assert.doesNotMatch(markdown, /In a partition|Do first/);
});

test('review identifies a package meant for clustered applications', async (t) => {
  const cwd = directory(t, {
    'mix.exs': mix.replace('deps: []', 'deps: [], package: []'),
    'lib/watch.ex': 'defmodule Watch do\n  def watch, do: :net_kernel.monitor_nodes(true)\nend\n',
  });
  const markdown = await review(cwd, '--evidence');
  assert.match(markdown, /A package with code for clustered applications\. No known discovery library was found/);
  assert.doesNotMatch(markdown, /from one node to two/);
});

/** Singletons and stores of every kind, in a cluster of four. */
const distributedProject = {
  'mix.exs': mix.replace('deps: []', 'deps: [{:libcluster, "~> 3.3"}, {:horde, "~> 0.9"}, {:syn, "~> 3.3"}, {:raft_fleet, "~> 0.10"}]'),
  'deploy/app.yaml': 'kind: StatefulSet\nmetadata:\n  name: app\nspec:\n  replicas: 4\n',
  'rel/vm.args.eex': '-setcookie very-secret\n-name app@10.0.0.1\n',
  'lib/app/application.ex': `defmodule App.Application do
  use Application

  def start(_type, _args) do
    children = [
      {Phoenix.PubSub, name: App.PubSub, adapter: Phoenix.PubSub.Redis, url: "redis://cache"},
      {Horde.Registry, name: App.Names, keys: :unique, members: :auto},
      {Horde.DynamicSupervisor,
       name: App.Sup, strategy: :one_for_one, members: [App.Sup], distribution_strategy: Horde.UniformQuorumDistribution},
      {Highlander, App.Nightly},
      {Oban, Application.fetch_env!(:app, Oban)},
      {Cachex, name: :prices}
    ]

    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
`,
  'config/config.exs': 'import Config\n\nconfig :app, Oban, peer: Oban.Peers.Global, repo: App.Repo\n',
  'lib/app/repo.ex': 'defmodule App.Repo do\n  use Ecto.Repo, otp_app: :app, adapter: Ecto.Adapters.Postgres\nend\n',
  'lib/app/presence.ex': 'defmodule App.Presence do\n  use Phoenix.Presence, otp_app: :app, pubsub_server: App.PubSub\nend\n',
  'lib/app/leader.ex': `defmodule App.Leader do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__})
  def init(state), do: {:ok, state}
  def lead(pid), do: :global.register_name(:chief, pid, &__MODULE__.resolve/3)
  def resolve(_name, _one, two), do: two
  def group, do: :pg.join(:workers, self())
  def room(id, options), do: GenServer.start_link(App.Room, id, Keyword.put(options, :name, {:via, :syn, {:rooms, id}}))
end
`,
  'test/leader_test.exs':
    'defmodule LeaderTest do\n  def name, do: GenServer.start_link(__MODULE__, [], name: {:global, :only_in_tests})\nend\n',
};

test('review locates each kind of component, and describes it according to its options', async (t) => {
  const cwd = directory(t, distributedProject);
  const { cluster, parts } = await reviewJson(cwd);
  const found = Object.fromEntries(
    parts.map(({ kind, items }) => [kind, items.map(({ name, places }) => `${name} ${places[0]?.path}:${places[0]?.line}`)]),
  );
  assert.deepEqual(found, {
    'global-name': ['`App.Leader` lib/app/leader.ex:4', '`:chief` lib/app/leader.ex:6'],
    highlander: ['`App.Nightly` lib/app/application.ex:10'],
    'horde-quorum': ['`App.Sup` lib/app/application.ex:8'],
    'horde-registry': ['`App.Names` lib/app/application.ex:7'],
    syn: ['`{:rooms, id}` lib/app/leader.ex:9'],
    oban: ['Oban, started with `Application.fetch_env!(:app, Oban)` lib/app/application.ex:11'],
    tracker: ['`App.Presence` lib/app/presence.ex:1'],
    'pubsub-adapter': ['`App.PubSub` lib/app/application.ex:6'],
    pg: ['default scope lib/app/leader.ex:8'],
    repo: ['`App.Repo` lib/app/repo.ex:1'],
    'local-cache': ['`:prices` lib/app/application.ex:12'],
  });
  const part = (kind: string) => parts.find((each) => each.kind === kind)!;
  assert.match(part('oban').items[0]?.note ?? '', /Oban\.Peers\.Global/);
  assert.match(part('global-name').partition.heal, /resolver above decides which process keeps the name\. For the others: /);
  assert.match(part('syn').partition.heal, /later registration wins/);
  assert.deepEqual([cluster.size?.nodes, cluster.size?.majority, cluster.size?.split], [4, 3, [2, 2]]);
  assert.deepEqual(
    cluster.libraries.map(({ name, modelled }) => [name, modelled]),
    [
      ['libcluster', true],
      ['horde', true],
      ['syn', true],
      ['raft_fleet', false],
    ],
  );
});

test('review never prints the cookie', async (t) => {
  const cwd = directory(t, distributedProject);
  for (const format of ['markdown', 'json', 'mermaid']) assert.doesNotMatch(await review(cwd, '--format', format), /very-secret/);
  assert.match(await review(cwd, '--evidence'), /`-setcookie` \(`rel\/vm\.args\.eex:1`\)/);
});

test('the Mermaid diagram shows both sides of a partition, with no majority in an even split', async (t) => {
  const drawing = await review(directory(t, distributedProject), '--format', 'mermaid');
  assert.match(drawing, /^flowchart LR\n {2}subgraph majority\["app, 2 of 4 nodes, no majority"\]\n/);
  assert.match(drawing, /a\d+\["Horde supervisors with a quorum: keeps its children, starts none"\]/);
  assert.match(drawing, /majority x--x\|partition\| minority/);
  const odd = await review(repository, '--format', 'mermaid', 'examples/inventory');
  assert.match(odd, /subgraph majority\["inventory, majority: 3 of 5 nodes"\]/);
  assert.match(odd, /a\d+\[":ra state machines: available with [^"]+"\].*b\d+\[":ra state machines: unavailable without [^"]+"\]/s);
});

test('review covers the whole project when given a file or run in a subdirectory', async (t) => {
  const cwd = directory(t, distributedProject);
  const whole = await review(cwd);
  assert.equal(await review(path.join(cwd, 'lib')), whole);
  assert.equal(await review(cwd, 'lib/app/leader.ex'), whole);
});

test('review exits with 2 and an explanation for invalid paths or flags', async (t) => {
  const cwd = directory(t, { 'lib/a.ex': cleanSource });
  const wrong: readonly (readonly [readonly string[], RegExp])[] = [
    [[], /no Mix project at the working directory: no `mix\.exs` in it or in a parent directory/],
    [['lib'], /no Mix project at `lib`/],
    [['nowhere'], /`nowhere`: does not exist/],
    [['lib', 'test'], /takes one path, got the extra argument `test`/],
    [['--format', 'html'], /`--format` must be one of markdown, json, mermaid/],
  ];
  for (const [args, message] of wrong) {
    const { status, stdout, stderr } = await netsplit(['review', ...args], { cwd });
    assert.deepEqual([status, stdout], [2, ''], args.join(' '));
    assert.match(stderr, message);
  }
});

const summaryOf = ({ answers }: Review, id: string): string => answers.find((answer) => answer.id === id)?.summary ?? '';

test('the `cluster` setting decides whether a project is reviewed as a cluster', async (t) => {
  const declared = (cluster: boolean, files: Readonly<Record<string, string>>) =>
    reviewJson(directory(t, { ...files, '.netsplit.json': JSON.stringify({ cluster }) }));
  const yes = await declared(true, { 'mix.exs': mix, 'lib/clean.ex': cleanSource });
  assert.deepEqual([yes.cluster.evidence, yes.cluster.signs[0]?.what, yes.answers.length], ['signs', '"cluster": true', 5]);
  assert.match(
    summaryOf(await declared(false, distributedProject), 'clustering-strategy'),
    /^Not reviewed as a cluster: .*"cluster": false/,
  );
});

test('`dns_cluster` is listed, but not counted as running discovery if nothing starts it', async () => {
  const board = await reviewJson(repository, 'examples/board');
  assert.deepEqual(
    [board.cluster.signs.map(({ what }) => what), board.cluster.libraries.map(({ name }) => name)],
    [['dns_cluster'], ['dns_cluster']],
  );
  assert.match(summaryOf(board, 'clustering-strategy'), /^Possibly a cluster.*No running discovery was found/);
});

test('path dependencies: transitive and computed paths are read, and missing ones are flagged', async (t) => {
  const project = (app: string, deps: string) => mix.replace('app: :app', `app: :${app}`).replace('deps: []', `deps: [${deps}]`);
  const cwd = directory(t, {
    'apps/shop/mix.exs': project(
      'shop',
      '{:base, path: Path.join(System.get_env("LIBS", "../../libs"), "base")}, {:gone, path: "../gone"}',
    ),
    'libs/base/mix.exs': project('base', '{:peers, path: "../peers"}, {:tools, path: "../tools", only: :test}'),
    'libs/peers/mix.exs': project('peers', '{:libcluster, "~> 3.4"}'),
    'libs/peers/lib/peers.ex': 'defmodule Peers do\n  def start(all), do: Supervisor.start_link([{Cluster.Supervisor, [all]}], [])\nend\n',
  });
  const result = await reviewJson(cwd, 'apps/shop');
  assert.deepEqual(
    result.cluster.discovery.map(({ library, dependency, path: file, line }) => [library, dependency, file, line]),
    [['libcluster', 'peers', '../../libs/peers/lib/peers.ex', 2]],
  );
  assert.deepEqual(Object.fromEntries(result.scope.pathDependencies.map(({ name, isRead }) => [name, isRead])), {
    base: true,
    gone: false,
    peers: true,
  });
  assert.match(summaryOf(result, 'split-brain-risk'), /^Unknown for `gone`/);
});

test('a conditional path dependency with a Git or Hex fallback is not reported as missing', async (t) => {
  const options = (other: string) => `if(path = System.get_env("DIR"), do: [path: path], else: ${other})`;
  const deps = `{:git, "~> 1.0", ${options('[github: "a/git"]')}}, {:hex, "~> 1.0", ${options('[]')}}, {:gone, ${options('[path: "../gone"]')}}`;
  const { scope } = await reviewJson(directory(t, { 'mix.exs': mix.replace('deps: []', `deps: [${deps}]`) }), '.');
  assert.deepEqual(
    scope.pathDependencies.map(({ name }) => name),
    ['gone'],
  );
});

test('review --evidence lists all locations and findings instead of abbreviating them', async () => {
  const markdown = await review(repository, '--evidence', 'examples/inventory');
  assert.doesNotMatch(markdown, /, \d+ more\)/);
  const counts = [...markdown.matchAll(/^- (\d+) (?:more|informational) findings?\.\n((?: {2}- .*\n)*)/gm)];
  assert.ok(counts.length > 1);
  for (const [, count, items = ''] of counts) assert.equal(items.trimEnd().split('\n').length, Number(count));
});

test('from a parent directory, review picks the only project, or lists several', async (t) => {
  const one = { 'backend/mix.exs': mix, 'backend/test/fixtures/app/mix.exs': mix, 'deps/other/mix.exs': mix };
  const cwd = directory(t, one);
  const { status, stdout, stderr } = await netsplit(['review'], { cwd });
  assert.deepEqual([status, stdout], [0, await review(cwd, 'backend')]);
  assert.match(stderr, /reviewing the Mix project in `backend`/);
  const several = await netsplit(['review'], { cwd: directory(t, { ...one, 'services/mail/mix.exs': mix }) });
  assert.deepEqual([several.status, several.stdout], [2, '']);
  assert.match(several.stderr, /Pass one of them:\n {2}backend\n {2}services\/mail\n/);
});

test('a wall-clock duration that is only logged is not listed as a failure mode', async (t) => {
  const timed = (use: string) =>
    `defmodule A do\n  def f do\n    start = Time.utc_now()\n    Node.connect(:a@b)\n    took = Time.diff(Time.utc_now(), start)\n    ${use}\n  end\nend\n`;
  const said = (use: string) => review(directory(t, { 'mix.exs': mix, 'lib/a.ex': timed(use) }), '--evidence');
  const [logged, used] = await Promise.all([said('Logger.info("took #{took}")'), said('if took > 5, do: exit(:slow)')]);
  assert.match(logged, /clock-wall-elapsed/);
  assert.doesNotMatch(logged, /Clock jump/);
  assert.match(used, /Clock jump/);
});

const libclusterProject = (deps = '') => ({
  'mix.exs': mix.replace('deps: []', `deps: [{:libcluster, "~> 3.3"}${deps}]`),
  'lib/a.ex': 'defmodule A do\n  def start, do: Cluster.Supervisor.start_link([Application.get_env(:libcluster, :topologies)])\nend\n',
});
const gossip = 'import Config\nconfig :libcluster, topologies: [a: [strategy: Cluster.Strategy.Gossip]]\n';

test('Distillery: review reads config provider files, and does not assume a generated cookie', async (t) => {
  const files = {
    ...libclusterProject(', {:distillery, "~> 2.0"}'),
    'rel/config.exs': 'set config_providers: providers()\n',
    'rel/config/app.exs': gossip,
  };
  const text = await review(directory(t, files), '--evidence');
  assert.match(text, /\| Discovery \| `Cluster\.Strategy\.Gossip`/);
  assert.doesNotMatch(text, /each build generates/);
});

test('review reads an ECS task definition written as a jq template', async (t) => {
  const task =
    '{"family": "app", "containerDefinitions": [{"name": "app", "secrets": [{"name": "RELEASE_COOKIE", "valueFrom": env.ARN}]}]}';
  assert.match(await review(directory(t, { ...libclusterProject(), 'ecs/app.json.jq': task }), '--evidence'), /\| Cookie \| from a secret/);
});

test('review asks how nodes connect in production if only dev has a topology', async (t) => {
  const first = async (file: string) =>
    (await reviewJson(directory(t, { ...libclusterProject(), [file]: gossip }))).actions[0]?.title ?? '';
  assert.match(await first('config/dev.exs'), /connect in production/);
  assert.doesNotMatch(await first('config/config.exs'), /connect in production/);
});

test('review asks about a missing RBAC role only if the project has Kubernetes manifests', async (t) => {
  const topology = 'strategy: Cluster.Strategy.Kubernetes, config: [kubernetes_selector: "app=app", kubernetes_node_basename: "app"]';
  const files = {
    ...libclusterProject(),
    'config/config.exs': `import Config\nconfig :libcluster, topologies: [k8s: [${topology}]]\n`,
    'lib/repo.ex': 'defmodule App.Repo do\n  use Ecto.Repo, otp_app: :app, adapter: Ecto.Adapters.Postgres\nend\n',
  };
  const pod = '{metadata: {labels: {app: app}}, spec: {containers: [{name: app, image: app}]}}';
  const manifest = `apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: app}\nspec: {replicas: 2, template: ${pod}}\n`;
  const without = await review(directory(t, files));
  assert.doesNotMatch(without, /RBAC/);
  assert.match(without, /What the nodes send each other was not recognised/);
  assert.match(await review(directory(t, { ...files, 'k8s/app.yaml': manifest })), /Confirm that an RBAC role/);
});

test('review prioritises explicit Node.connect and RPC code over boilerplate DNSCluster and PubSub', async (t) => {
  const children = '[{DNSCluster, query: System.get_env("QUERY") || :ignore}, {Phoenix.PubSub, name: App.PubSub}]';
  const text = await review(
    directory(t, {
      'mix.exs': mix.replace('deps: []', 'deps: [{:dns_cluster, "~> 0.2"}, {:phoenix_pubsub, "~> 2.1"}]'),
      'lib/a.ex': `defmodule A do
  def start, do: Supervisor.start_link(${children}, strategy: :one_for_one)
  def ask(peer), do: Node.connect(peer) == true and :erpc.call(peer, Device, :state, [], 1000)
end\n`,
    }),
  );
  assert.match(text, /In a partition, calls to the other side fail.*connects to or pings nodes itself/s);
  assert.doesNotMatch(text, /confirm that discovery is on|Do first/);
});

test('review ignores a missing option in a topology that no code reads', async (t) => {
  const files = { ...libclusterProject(), 'config/config.exs': gossip.replace('Gossip', 'Epmd') };
  const own = files['lib/a.ex'].replace('Application.get_env(:libcluster, :topologies)', 'A.Peers.topologies()');
  assert.match(await review(directory(t, files)), /Missing libcluster option/);
  assert.doesNotMatch(await review(directory(t, { ...files, 'lib/a.ex': own })), /Missing libcluster option/);
});

test('review does not list an election as quorum-guarded if it has an election finding', async (t) => {
  const leader = `defmodule B do
  def ready?, do: length(Node.list()) + 1 > div(5, 2)
  def leader?, do: node() == Enum.min([node() | Node.list()])
end\n`;
  const text = await review(directory(t, { ...libclusterProject(), 'config/config.exs': gossip, 'lib/b.ex': leader }));
  assert.match(text, /election-by-node-order/);
  assert.doesNotMatch(text, /beside a quorum check/);
});

test('a path dependency that a function of mix.exs builds is read', async (t) => {
  const helper = '  defp own(app, dir), do: if(File.dir?(dir), do: {app, path: dir}, else: {app, github: "a/b"})\nend\n';
  const cwd = directory(t, {
    'mix.exs': mix.replace('deps: []', 'deps: [own(:core, "parts/core")]').replace(/end\s*$/, helper),
    'parts/core/mix.exs': mix.replace('app: :app', 'app: :core'),
  });
  const { scope } = await reviewJson(cwd, '.');
  assert.deepEqual(
    scope.pathDependencies.map(({ name, isRead }) => [name, isRead]),
    [['core', true]],
  );
});

test('the drill of a copy is a command in JSON, and a file on the page', async () => {
  const root = path.resolve('test/fixtures/projects/state-by-broadcast');
  const json = await review(root, '--format', 'json');
  assert.match(json, /"command": "netsplit drill --write 'Depot.Recalls.recall\(i\)'/);
  assert.doesNotMatch(json, /drillFile|no write is lost/);
  const reviewed = await reviewOf(root, { cwd: root, note: assert.fail }, await openWorkspace(root, [root]));
  assert.match(reviewHtml(documentOf(reviewed)), /scenarios \[:cut\]\n {2}write Depot.Recalls.recall\(i\)\n/);
});
