import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { textOf } from '../../../../core/elixir/facts';
import { deltaCrdt } from '../../../../core/libraries/delta-crdt';
import { global } from '../../../../core/libraries/global';
import { highlander } from '../../../../core/libraries/highlander';
import { horde } from '../../../../core/libraries/horde';
import { libraries } from '../../../../core/libraries/index';
import type { Library } from '../../../../core/libraries/library';
import { mnesia } from '../../../../core/libraries/mnesia';
import { pubsub, tracker } from '../../../../core/libraries/phoenix-pubsub';
import { visibleNodesCaveat } from '../../../../core/libraries/quorum';
import { ra } from '../../../../core/libraries/ra';
import { remoteCall, remoteSend } from '../../../../core/libraries/rpc';
import { swarm } from '../../../../core/libraries/swarm';
import { syn } from '../../../../core/libraries/syn';
import { isProjectFile } from '../../../../core/project/manifests';
import { rules } from '../../../../core/rules';
import { lessonAt } from '../../../../core/teach/teach';
import { dedent } from '../../../../core/text/positions';
import { parsedProject } from '../../../support/project';

const primitives = libraries.flatMap(({ hovers = [] }) => hovers);
const extract = await createExtractor();

interface HoverLesson {
  readonly on: string;
  readonly text: string;
  readonly rules: readonly string[];
  readonly reference: string | undefined;
}

/** Returns the hover lesson at the `‸` in `marked`, or undefined if there is none. `others` are further project files. */
function lessonAtCursor(marked: string, others?: Readonly<Record<string, string>>): HoverLesson | undefined {
  const offset = marked.indexOf('‸');
  assert.ok(offset >= 0, 'no ‸ in the text');
  const file = extract('lib/example.ex', marked.replace('‸', ''));
  const texts = Object.entries(others ?? {}).map(([path, text]) => [path, dedent(text)] as const);
  const facts = texts.flatMap(([path, text]) => (/\.exs?$/.test(path) ? [extract(path, text)] : []));
  const project = others && parsedProject({ texts: new Map(texts.filter(([path]) => isProjectFile(path))), facts: [file, ...facts] });
  const lesson = lessonAt(file, offset, project);
  return lesson && { on: textOf(file, lesson.range), text: lesson.text, rules: lesson.rules, reference: lesson.reference };
}

const inModule = (body: string): string => `defmodule Example do\n  def f(votes, cluster_size, node, x) do\n    ${body}\n  end\nend\n`;
const lesson = (body: string, others?: Readonly<Record<string, string>>): HoverLesson =>
  lessonAtCursor(inModule(body), others) ?? assert.fail(body);

const fiveNodeProject = {
  'mix.exs': `
    defmodule Shop.MixProject do
      use Mix.Project
      def project, do: [app: :shop, version: "1.0.0"]
    end`,
  'k8s/shop.yaml': `
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: shop
    spec:
      serviceName: shop
      replicas: 5`,
};

test("the quorum hover shows a table of cluster sizes, with the project's size marked", () => {
  const { on, text, rules: pages } = lesson('length(votes) ‸>= div(cluster_size, 2) + 1', fiveNodeProject);
  assert.equal(on, 'length(votes) >= div(cluster_size, 2) + 1');
  assert.equal(
    text,
    [
      '**Quorum** of `cluster_size`: this requires a majority, so at most one side of a partition has a quorum.',
      '',
      '| Members | Majority | Tolerated failures | |',
      '| ---: | ---: | ---: | --- |',
      '| 2 | 2 | 0 | |',
      '| 3 | 2 | 1 | |',
      '| 4 | 3 | 1 | |',
      '| **5** | **3** | **2** | ← this project: `k8s/shop.yaml` |',
      '| 6 | 4 | 2 | |',
      '| 7 | 4 | 3 | |',
      '',
      visibleNodesCaveat,
    ].join('\n'),
  );
  assert.deepEqual(pages, ['quorum-from-visible-nodes']);
});

test('the quorum hover describes the threshold, at its definition or its comparison', () => {
  const half = lesson('‸quorum = div(cluster_size, 2)\n    length(votes) >= quorum');
  assert.equal(half.on, 'quorum = div(cluster_size, 2)');
  // Whether half is wrong depends on what is counted, so the hover leaves that verdict to the rule.
  assert.match(half.text, /^\*\*Quorum\*\* of `cluster_size`\n/);
  assert.deepEqual(half.rules, ['quorum-half-is-not-majority']);
  assert.equal(lesson('quorum = div(cluster_size, 2)\n    length(votes) >= quo‸rum').on, 'length(votes) >= quorum');
  const bound = lesson('quorum = div‸(cluster_size, 2)\n    length(votes) >= quorum');
  assert.equal(bound.on, 'quorum = div(cluster_size, 2)');
  assert.deepEqual(lesson('length(votes) >‸ div(cluster_size, 2) + 1').rules, ['quorum-over-strict']);
  const visible = lesson('nodes = [node() | Node.list()]\n    length(votes) ‸>= div(length(nodes), 2) + 1');
  assert.match(visible.text, /^\*\*Quorum\*\* of `length\(nodes\)`: this counts the visible nodes, so each side/);
  assert.equal(lessonAtCursor('defmodule A do\n  @quorum di‸v(5, 2) + 1\nend\n')?.on, '@quorum div(5, 2) + 1');
  // Half of the members failing is enough to block, so this is correct and the hover adds no verdict.
  assert.match(lesson('failed_votes ‸>= div(cluster_size, 2)').text, /^\*\*Quorum\*\* of `cluster_size`\n/);
});

test('the quorum hover marks a literal cluster size, even beyond the usual rows', () => {
  assert.match(lesson('majority = ‸div(5, 2) + 1', fiveNodeProject).text, /\| \*\*5\*\* \| \*\*3\*\* \| \*\*2\*\* \| ← written here \|/);
  assert.match(
    lesson('quorum = ‸div(9, 2) + 1').text,
    /\| 7 \| 4 \| 3 \| \|\n\| \*\*9\*\* \| \*\*5\*\* \| \*\*4\*\* \| ← written here \|\n/,
  );
  assert.match(
    lesson('quorum = ‸div(4, 2) + 1').text,
    /\n4: Tolerates no more failures than 3 voters, and each write waits for one more\.\n/,
  );
  assert.doesNotMatch(lesson('length(votes) >= ‸div(cluster_size, 2) + 1').text, /←/);
});

test('without a known cluster size, the quorum hover marks the sizes of the deployments', () => {
  const deployment = (name: string, replicas: number) => `
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: ${name}
    spec:
      replicas: ${replicas}`;
  const { text } = lesson('length(votes) ‸>= div(cluster_size, 2) + 1', {
    'mix.exs': fiveNodeProject['mix.exs'],
    'k8s/a.yaml': deployment('shop', 3),
    'k8s/b.yaml': deployment('shop-jobs', 8),
    'k8s/c.yaml': deployment('shop-admin', 1),
  });
  assert.match(text, /\n\| \*\*3\*\* \| \*\*2\*\* \| \*\*1\*\* \| ← this project: `k8s\/a\.yaml` \|\n/);
  assert.match(
    text,
    /\n\| \*\*8\*\* \| \*\*5\*\* \| \*\*3\*\* \| ← this project: `k8s\/b\.yaml` \|\n\n8: Tolerates no more failures than 7/,
  );
  assert.equal(text.split('←').length, 3);
});

/** Returns the hover's "During a partition" and "Afterwards" lines, without their labels. */
function linesOf({ text }: HoverLesson): readonly string[] {
  const found = /^.+ in a partition\n\n- \*\*During a partition:\*\* (.+)\n- \*\*Afterwards:\*\* (.+)(?:\n|$)/.exec(text);
  assert.ok(found, text);
  return found.slice(1);
}

test('every partition hover has two short sentences and a link to a rule or reference', () => {
  const ids = new Set(rules.map(({ id }) => id));
  for (const primitive of [...primitives, remoteCall, remoteSend]) {
    const { functions, split, heal, rules: pages, reference } = primitive;
    assert.ok(pages.length > 0 || reference?.startsWith('https://'), functions[0]);
    for (const id of pages) assert.ok(ids.has(id), `${functions[0]}: there is no rule ${id}`);
    for (const line of [split, heal]) {
      assert.match(line, /^[^a-z\n].*[^.]\.$/, functions[0]);
      assert.ok(line.length < 300, `${functions[0]}: ${line.length} characters`);
    }
  }
  const named = primitives.flatMap(({ functions, when, part }) => functions.map((name) => JSON.stringify([name, when, part])));
  assert.equal(new Set(named).size, named.length, 'a function is told about twice');
});

test('every function of a known library that has a hover exists', () => {
  const rows = readFileSync('core/libraries/exports.tsv', 'utf8').trimEnd().split('\n').slice(1);
  const known = new Map<string, Set<string>>();
  for (const row of rows) {
    const [, , module = '', name = ''] = row.split('\t');
    known.set(module, (known.get(module) ?? new Set()).add(name));
  }
  let checked = 0;
  for (const name of primitives.flatMap(({ functions }) => functions)) {
    const [module, called] = [name.slice(0, name.lastIndexOf('.')), name.slice(name.lastIndexOf('.') + 1)];
    if (!known.has(module)) continue;
    assert.ok(known.get(module)?.has(called), `${module} has no ${called}`);
    checked++;
  }
  assert.ok(checked > 80, `${checked}`);
});

/** Each row: code with a cursor, the text that the hover covers, and the library whose partition text it must use. */
const calls: readonly (readonly [body: string, on: string, library: Library])[] = [
  [':global.reg‸ister_name(:x, self())', ':global.register_name(:x, self())', global],
  [':global.whereis_name‸(:x)', ':global.whereis_name(:x)', global],
  ['Horde.DynamicSupervisor.start_ch‸ild(Jobs, x)', 'Horde.DynamicSupervisor.start_child(Jobs, x)', horde],
  [':ra.process_comm‸and(x, :add)', ':ra.process_command(x, :add)', ra],
  ['x |> ‸:ra.process_command(:add)', ':ra.process_command(:add)', ra],
  ['DeltaCrdt.p‸ut(x, :a, 1)', 'DeltaCrdt.put(x, :a, 1)', deltaCrdt],
  [':mnesia.transac‸tion(x)', ':mnesia.transaction(x)', mnesia],
  ['Phoenix.PubSub.broad‸cast(Shop.PubSub, "a", x)', 'Phoenix.PubSub.broadcast(Shop.PubSub, "a", x)', pubsub],
  ['Phoenix.Tracker.tr‸ack(T, self(), "a", 1, %{})', 'Phoenix.Tracker.track(T, self(), "a", 1, %{})', tracker],
  [':syn.regis‸ter(:shop, x, self())', ':syn.register(:shop, x, self())', syn],
  ['Swarm.regis‸ter_name(x, M, :f, [])', 'Swarm.register_name(x, M, :f, [])', swarm],
  ['children = [{Phoenix.Pub‸Sub, name: Shop.PubSub}]', 'Phoenix.PubSub', pubsub],
  ['children = [{Highlan‸der, Shop.Job}]', 'Highlander', highlander],
  ['GenServer.start_link(M, x, name: {:glo‸bal, M})', '{:global, M}', global],
  ['GenServer.call({:via, :s‸yn, {:shop, x}}, :a)', '{:via, :syn, {:shop, x}}', syn],
];

for (const [body, on, { partition }] of calls) {
  test(`the hover uses its library's partition text: ${on}`, () => {
    const found = lesson(body);
    assert.equal(found.on, on);
    const [split, heal] = linesOf(found);
    for (const part of [partition.majority, partition.minority]) assert.ok(split?.includes(part), split);
    assert.equal(heal?.slice(0, partition.heal.length), partition.heal);
    assert.ok(found.rules.length > 0);
  });
}

/** Calls with their own hover text, each with a pattern for its "During a partition" line. */
const others: readonly (readonly [body: string, split: RegExp])[] = [
  [':rpc.c‸all(node, M, :f, [])', /returns `\{:badrpc, reason\}`/],
  [':erpc.c‸all(node, M, :f, [])', /raises `\{:erpc, :timeout\}` or `\{:erpc, :noconnection\}`/],
  ['GenServer.multi_c‸all([node], M, :a)', /in the second element/],
  ['Node.mon‸itor(node, true)', /`\{:nodedown, node\}` arrives immediately .* after 45 to 75 s/],
  [':net_kernel.monitor_‸nodes(true)', /`:nodedown` arrives immediately/],
  ['Node.li‸st()', /Each side lists only its own nodes/],
  ['Enum.map(x, &Node.con‸nect/1)', /returns `false`/],
  ['Node.sp‸awn(node, x)', /Always returns a pid/],
  [':pg.get_mem‸bers(:shop)', /only the members on this side/],
  [':global.tr‸ans({:x, self()}, x)', /both sides can acquire it/],
  [':ra.local_qu‸ery(x, {M, :f, []})', /data on both sides/],
  [':ra.consistent_que‸ry(x, {M, :f, []})', /returns `\{:timeout, server_id\}`/],
  [':mnesia.dirty_wr‸ite({:x, 1})', /dirty operations skip the check/],
  ['GenServer.ca‸ll({Shop, node}, :a)', /then exits/],
  ['GenServer.ca‸st({Shop, node}, :a)', /silently lost/],
  ['se‸nd({Shop, node}, :a)', /silently lost/],
  ['Horde.Registry.look‸up(R, x)', /one name may have a process on each side/],
];

for (const [body, split] of others) {
  test(`the hover has a function-specific partition text: ${body.replace('‸', '')}`, () =>
    assert.match(linesOf(lesson(body))[0] ?? '', split));
}

test('hovers resolve aliases and captures, and cover only the name of a multi-line call', () => {
  assert.equal(
    lessonAtCursor('defmodule A do\n  alias Phoenix.PubSub\n  def f(x), do: PubSub.br‸oadcast(A, "a", x)\nend\n')?.on,
    'PubSub.broadcast(A, "a", x)',
  );
  assert.equal(lesson('Enum.each(x, &:rpc.c‸all/4)').on, '&:rpc.call/4');
  assert.equal(lesson(':global.tr‸ans({:x, self()}, fn ->\n      x\n    end)').on, ':global.trans');
});

test('a hover reflects how the project sets up Horde, Mnesia and Presence', () => {
  const quorum = `
    defmodule Shop.Jobs do
      use Horde.DynamicSupervisor
      def start_link(_), do: Horde.DynamicSupervisor.start_link(__MODULE__, [], name: __MODULE__)
      def init(_), do: Horde.DynamicSupervisor.init(strategy: :one_for_one, distribution_strategy: Horde.UniformQuorumDistribution)
    end`;
  const start = 'Horde.DynamicSupervisor.start_ch‸ild(Shop.Jobs, x)';
  assert.match(linesOf(lesson(start, { ...fiveNodeProject, 'lib/jobs.ex': quorum }))[0] ?? '', /Refuses new children/);
  assert.match(linesOf(lesson(start, fiveNodeProject))[0] ?? '', /every child runs on both sides/);

  const table = (majority: string) => `
    defmodule Shop.Tables do
      def install, do: :mnesia.create_table(:stock, disc_copies: [:a@h, :b@h, :c@h]${majority})
    end`;
  const write = ':mnesia.wr‸ite({:stock, 1})';
  assert.match(
    linesOf(lesson(write, { ...fiveNodeProject, 'lib/tables.ex': table(', majority: true') }))[0] ?? '',
    /`\{:no_majority, table\}`/,
  );
  assert.match(linesOf(lesson(write, { ...fiveNodeProject, 'lib/tables.ex': table('') }))[0] ?? '', /Accepts writes to its own copy/);
  const local = 'defmodule Shop.Tables do\n  def install, do: :mnesia.create_table(:stock, attributes: [:key])\nend\n';
  assert.equal(lessonAtCursor(inModule(write), { ...fiveNodeProject, 'lib/tables.ex': local }), undefined);

  const presence = 'defmodule Shop.Presence do\n  use Phoenix.Presence, otp_app: :shop, pubsub_server: Shop.PubSub\nend\n';
  const track = 'Shop.Presence.tr‸ack(self(), "a", 1, %{})';
  assert.match(linesOf(lesson(track, { ...fiveNodeProject, 'lib/presence.ex': presence }))[0] ?? '', /`down_period`/);
  assert.equal(lessonAtCursor(inModule(track), fiveNodeProject), undefined);
});

test('the :global.register_name hover describes the given conflict resolver', () => {
  const heal = (resolver: string) => linesOf(lesson(`:global.register_n‸ame(:x, self()${resolver})`))[1] ?? '';
  assert.match(heal(', &:global.random_exit_name/3'), /`random_exit_name`, kills/);
  assert.match(heal(', &:global.random_notify_name/3'), /`\{:global_name_conflict, name\}`/);
  assert.match(heal(', &:global.notify_all_name/3'), /The name is unregistered/);
  assert.match(heal(', &Example.resolve/3'), /The resolver that is passed here decides/);
});

test('the :ra.start_cluster hover counts a literal member list', () => {
  const { text } = lesson(':ra.start_clus‸ter(:default, :shop, {:module, M, %{}}, [{:shop, :a@h}, {:shop, :b@h}, {:shop, :c@h}])');
  assert.match(text, /\n- \*\*3 members:\*\* a majority is 2, so 1 can fail\.$/);
  assert.doesNotMatch(lesson(':ra.start_clus‸ter(:default, :shop, {:module, M, %{}}, x)').text, /members:/);
});

const codeWithoutHover: readonly string[] = [
  'Enum.ma‸p(x, node)',
  ':rpc.call(no‸de, M, :f, [])',
  'length(votes) >= div(‸length(x), 10)',
  'batch_done >= div(‸batch_total, 2)',
  'page = div(‸x, 2) + 1',
  'GenServer.ca‸ll(Shop, :a)',
  'GenServer.ca‸ll({Shop, node()}, :a)',
  'GenServer.ca‸ll({:via, Registry, {R, x}}, :a)',
  'se‸nd(x, :a)',
  'x = {:glo‸bal, 1}',
  'Phoenix.PubSub.local_broad‸cast(P, "a", x)',
  'Shop.Node.li‸st()',
  '":global.regis‸ter_name"',
  '# :global.regis‸ter_name(x, self())',
];

test('local calls, unrelated arithmetic, strings and comments get no hover', () => {
  for (const body of codeWithoutHover) assert.equal(lessonAtCursor(inModule(body)), undefined, body);
  assert.equal(lessonAtCursor('defmodule Shop do\n  defp list, do: []\n  def f, do: li‸st()\nend\n'), undefined);
  assert.equal(lessonAtCursor('‸'), undefined);
});
