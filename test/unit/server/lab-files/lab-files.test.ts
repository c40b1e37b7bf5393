/** Tests how the language server drafts race and drill files for a finding, and lists the races and drills in a file. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { resultFor } from '../../../../client/src/lab/later-run';
import { tools } from '../../../../client/src/lab/tools';
import { draftDrillFile, drafters } from '../../../../core/drafts/drill-draft';
import { createExtractor } from '../../../../core/elixir/extract';
import { raceShapesByRule } from '../../../../core/lint/race-shapes';
import { rules } from '../../../../core/rules';
import { testIgnoreFiltersOption } from '../../../../core/text/ignore-filter';
import { drillMixEnv } from '../../../../lab/drill/drill';
import { draftRaceFile } from '../../../../server/src/lab-files/race-draft';
import { outlineOf } from '../../../../server/src/lab-files/script-outline';
import { drillsIn, racesIn } from '../../../../server/src/lab-files/test-items';
import { marksIn } from '../../../support/carets';
import { casesOf } from '../../../support/rule-cases';
import { declaredSettings } from '../../../support/settings';

const extract = await createExtractor();
const read = (text: string) => racesIn(extract('test/netsplit/a.race.exs', text));
const ruleOf = (id: string) => rules.find((rule) => rule.id === id) ?? assert.fail(id);

/** Drafts a race file for a finding of rule `id` located at `write(` in `body`. */
function draft(id: string, body: string) {
  const text = `defmodule MyApp.Shop do\n${body}\nend\n`;
  const start = text.indexOf('write(');
  return draftRaceFile(extract('lib/shop.ex', text), { rule: ruleOf(id), range: { start, end: start + 5 } });
}

const raceDraftLines = (id: string, body: string) =>
  draft(id, body)
    ?.text.split('\n')
    .map((line) => line.trim())
    .filter((line) => /^[^#]/.test(line))
    .slice(2, -2);

test('a race draft passes literals, omits default arguments, loads structs inside the call, and uses placeholders for the rest', () => {
  const body = 'alias MyApp.Item\ndef buy(%Item{} = item, {:card, 1}, _count, %{"id" => id}, opts \\\\ []), do: write(item)';
  assert.equal(draft('repo-read-modify-write', body)?.name, 'my_app_shop_buy.race.exs');
  assert.deepEqual(raceDraftLines('repo-read-modify-write', body), [
    'setup do',
    'raise("TODO: insert the rows that the call loads")',
    'count = raise("TODO: a value for count")',
    'argument4 = raise("TODO: a value that matches %{\\"id\\" => id}")',
    'end',
    'a do',
    'item = raise("TODO: load the %MyApp.Item{}")',
    'MyApp.Shop.buy(item, {:card, 1}, count, argument4)',
    'end',
  ]);
});

test('a race draft calls a private function through its public caller, and observes node-local state on one node', () => {
  const body = '@table :hits\ndef hit!, do: loop()\ndefp loop, do: bump()\ndefp bump, do: (loop(); :ets.insert(@table, write(1)))';
  assert.deepEqual(raceDraftLines('ets-read-modify-write', body), [
    'a MyApp.Shop.hit!()',
    'observe Enum.sort(:ets.tab2list(:hits))',
    'nodes 1',
  ]);
  assert.equal(raceDraftLines('kv-get-then-put', 'def hit(ref), do: :atomics.put(ref, 1, write(1))')?.at(-1), 'nodes 1');
});

test('a race draft uses placeholders for a GenServer callback and for the reading call', () => {
  assert.deepEqual(raceDraftLines('told-before-commit', 'use GenServer\ndef handle_call(:go, _from, state), do: write(state)'), [
    'a raise("TODO: the call that makes MyApp.Shop.handle_call/3 run")',
    'b raise("TODO: the call that reads this state")',
    'observe raise("TODO: read the state that the calls change")',
  ]);
});

test('there is no draft for other rules, or outside a function', () => {
  assert.equal(draft('rpc-infinite-timeout', 'def go, do: write(1)'), undefined);
  assert.equal(draft('kv-get-then-put', 'write(1)'), undefined);
});

test('the examples of each rule give a race file that parses and has one race', () => {
  for (const rule of Object.keys(raceShapesByRule).map(ruleOf)) {
    const drafts = casesOf(rule).flatMap(({ bad = '' }) => {
      const text = bad.includes('defmodule') ? bad : `defmodule A do\n${bad}\nend`;
      return marksIn(text).flatMap(({ range }) => draftRaceFile(extract('lib/a.ex', text), { rule, range }) ?? []);
    });
    assert.ok(drafts.length > 0, rule.id);
    for (const { text } of drafts) {
      assert.deepEqual([read(text).isBroken, read(text).races.length], [false, 1], text);
      assert.match(text, /^version 2\n.*^ {2}crashes false\nend\n$/ms);
    }
  }
});

test('races are found by parsing, not in comments, strings or helpers', () => {
  const text = `version 1
# race "comment" do
@note """
race "text" do
"""
defp helper(id), do: Shop.race("remote")
race "one" do
  a Shop.buy(1)
end
race("two", do: a(helper(2)))
`;
  const races = [
    { name: 'one', line: 6, endLine: 8 },
    { name: 'two', line: 9, endLine: 9 },
  ];
  assert.deepEqual(read(text), { races, isBroken: false });
  assert.deepEqual(read(text.replaceAll('\n', '\r\n')).races, races);
  assert.equal(read(`${text}race "three" do\n  a Shop.buy(`).isBroken, true);
});

const readDrills = (text: string) => drillsIn(extract('test/netsplit/a.drill.exs', text));

/** Drafts a drill file for a finding located at the text `found`, by default the start of `body`. */
function drillDraft(id: string, body: string, found = body.slice(0, 3)) {
  const text = `defmodule MyApp.Boss do\n${body}\nend\n`;
  const start = text.indexOf(found, text.indexOf('\n'));
  return draftDrillFile(extract('lib/boss.ex', text), { rule: ruleOf(id), range: { start, end: start + found.length } });
}

const drillCode = (...args: Parameters<typeof drillDraft>) =>
  drillDraft(...args)
    ?.text.split('\n')
    .flatMap((line) => /^ {2}([^#].*)/.exec(line)?.[1] ?? []);

const unknownLeader = 'at_most_one "leader", raise("TODO: a call that returns true only on the leader")';

test("an election drill draft uses five nodes split 3 | 2, and the module's own leader predicate", () => {
  assert.equal(drillDraft('election-without-quorum', 'def leader?, do: ask()')?.name, 'my_app_boss.drill.exs');
  assert.deepEqual(drillCode('election-without-quorum', 'def leader?, do: ask()'), [
    'nodes 5',
    'split [3, 2]',
    'scenarios [:cut, :kill_in_cut]',
    'at_most_one "leader", MyApp.Boss.leader?()',
  ]);
  for (const [body, call] of [
    ['def is_master, do: ask()', 'is_master()'],
    ['def leader_alive?, do: ask()\ndef am_i_leader?(server \\\\ __MODULE__), do: ask(server)', 'am_i_leader?()'],
    ['defdelegate primary?, to: Other', 'primary?()'],
    ['def leader?(node), do: ask(node)', 'leader?(node())'],
  ] as const)
    assert.equal(drillCode('election-without-quorum', body)?.at(-1), `at_most_one "leader", MyApp.Boss.${call}`);
});

test('a drill draft uses a placeholder if the leader predicate is private, needs an argument or is true on followers too', () => {
  for (const head of ['defp leader?', 'def leader?(state)', 'def has_leader?', 'def leader_dead?', 'def leader', 'def quorum?']) {
    assert.equal(drillCode('election-without-quorum', `${head}, do: ask()`)?.at(-1), unknownLeader, head);
    assert.match(drillDraft('election-without-quorum', `${head}, do: ask()`)?.text ?? '', /Replace each TODO/);
  }
});

test('a function that returns the flagged node choice is used as the leader predicate, whatever its name', () => {
  const first = 'Enum.min([node() | Node.list()])';
  const invariant = (body: string, found: string) => drillCode('election-by-node-order', body, found)?.at(-1);
  assert.equal(invariant(`def boss do\n${first}\nend`, first), 'at_most_one "leader", MyApp.Boss.boss() == node()');
  assert.equal(invariant(`def mine?, do: node() == ${first}`, `node() == ${first}`), 'at_most_one "leader", MyApp.Boss.mine?()');
  assert.equal(invariant(`def boss, do: {:ok, ${first}}`, first), unknownLeader);
});

test("a quorum drill draft uses the node count that exposes the bug, or the module's @cluster_size", () => {
  const shape = (id: string, body = '') => drillCode(id, `${body}\ndef leader?, do: ask()`, 'ask')?.slice(0, -1);
  assert.deepEqual(shape('quorum-half-is-not-majority'), ['nodes 4', 'split [2, 2]', 'scenarios [:cut]']);
  assert.deepEqual(shape('election-without-quorum', '@cluster_size 3'), ['nodes 3', 'split [2, 1]', 'scenarios [:cut]']);
  assert.deepEqual(shape('quorum-forgets-self'), ['nodes 3', 'scenarios [:kill]']);
  assert.equal(shape('quorum-forgets-self', '@cluster_size 5'), undefined);
  assert.deepEqual(shape('clock-wall-lease'), ['scenarios [:clock, :freeze]']);
  assert.equal(drillDraft('clock-wall-lease', 'def valid?(lease), do: lease'), undefined);
});

test('a drill draft has `unique_name` for a constant name, and a setup placeholder for a computed one', () => {
  const start = (name: string) => `@name :billing\ndef start_link(id), do: GenServer.start_link(__MODULE__, id, name: ${name})`;
  for (const [name, unique] of [
    ['{:global, __MODULE__}', 'MyApp.Boss'],
    ['{:global, @name}', ':billing'],
    ['{:global, {@name, "eu", 1}}', '{:billing, "eu", 1}'],
    ['{:via, Horde.Registry, {MyApp.Registry, @name, :value}}', '{MyApp.Registry, :billing}'],
  ] as const)
    assert.deepEqual(drillCode('global-singleton-no-takeover', start(name)), ['scenarios [:kill, :rolling]', `unique_name ${unique}`]);
  for (const name of ['{:global, {:room, id}}', '{:global, "room:#{id}"}'])
    assert.deepEqual(drillCode('global-name-already-started', start(name)), [
      'scenarios [:boot]',
      'setup raise("TODO: start MyApp.Boss under its cluster-wide name")',
    ]);
});

test('a drill of a name conflict allows two holders during the cut, so that it passes after the fix', () => {
  const body = 'def init(_), do: :global.register_name(:boss, self(), &:global.random_notify_name/3)';
  assert.deepEqual(drillCode('global-conflict-message-unhandled', body), ['scenarios [:cut, :meet]']);
  assert.deepEqual(drillCode('global-default-resolver-kills', body), ['scenarios [:cut, :meet]', 'unique_name :boss']);
  const scoped = drillDraft('syn-wall-clock-conflict', 'def init(_), do: :syn.register(:jobs, :boss, self())');
  assert.match(scoped?.text ?? '', /# .*unique_name \{:jobs, :boss\}/);
});

test('the examples of each rule give a drill file that parses and has one drill, and other rules give none', () => {
  // The drill of `state-on-one-node` needs the whole project: see test/unit/core/drafts.
  for (const rule of Object.keys(drafters)
    .filter((id) => id !== 'state-on-one-node')
    .map(ruleOf)) {
    const drafts = casesOf(rule).flatMap(({ bad = '' }) => {
      const whole = /^\s*def /.test(bad) ? `defmodule A do\n${bad}\nend` : bad;
      const text = whole.replace(/defmodule .* do\n/, '$&def leader?, do: ask()\n');
      return marksIn(text).flatMap(({ range }) => draftDrillFile(extract('lib/a.ex', text), { rule, range }) ?? []);
    });
    assert.ok(drafts.length > 0, rule.id);
    for (const { name, text } of drafts) {
      assert.match(name, /^\w+\.drill\.exs$/);
      assert.deepEqual([readDrills(text).isBroken, readDrills(text).drills.length], [false, 1], text);
    }
  }
  assert.equal(drillDraft('rpc-infinite-timeout', 'def leader?, do: ask()'), undefined);
});

test('racesIn lists only races, and drillsIn only drills', () => {
  const text = 'version 1\nrace "one", do: a(1)\n# drill "comment" do\ndrill "two" do\n  nodes 5\nend\n';
  assert.deepEqual(readDrills(text), { drills: [{ name: 'two', line: 3, endLine: 5 }], isBroken: false });
  assert.deepEqual(read(text).races, [{ name: 'one', line: 1, endLine: 1 }]);
});

test('test_ignore_filters is advised until mix.exs ignores that kind of file', () => {
  const outline = (options: string, rest = '') =>
    outlineOf(extract('mix.exs', `defmodule Shop.MixProject do\n  ${rest}\n  def project, do: [${options}\n]\nend\n`));
  const both = ['race', 'drill'];
  const cases: readonly (readonly [options: string, unignored: readonly string[], rest?: string])[] = [
    [testIgnoreFiltersOption, []],
    ['test_ignore_filters: [~r/\\.race\\.exs$/]', ['drill']],
    ['test_ignore_filters: @ignored', ['race'], '@ignored [~r/\\.drill\\.exs$/]'],
    ['test_ignore_filters: [&lab?/1]', ['drill'], 'defp lab?(path), do: path =~ ".race.exs"'],
    ['apps_path:\n  @apps', [], '@apps "apps"'],
    [`app: :shop # apps_path: "apps", ${testIgnoreFiltersOption}`, both],
    ['description: "apps_path: none", aliases: [race: "cmd netsplit race a.race.exs"]', both],
  ];
  for (const [options, unignored, rest] of cases) assert.deepEqual(outline(options, rest)?.unignored, unignored, options);
  assert.equal(outline('app: ('), null);
});

test('the drill confirmation prompt and the netsplit.drill.env description name the MIX_ENV that drills use', () => {
  assert.equal(tools.drill.mixEnv, drillMixEnv);
  assert.ok(declaredSettings['netsplit.drill.env']?.markdownDescription?.includes(`\`MIX_ENV\` is \`${drillMixEnv}\``));
});

test('a result page shows the result of its test item, or the worst result with the same name if that item was removed', () => {
  const ran = (item: string, name: string, status: 'passed' | 'skipped' | 'failed') => ({
    item,
    result: { id: item, name, status, failures: [] },
  });
  const all = [ran('1', 'buy', 'passed'), ran('2', 'buy', 'skipped'), ran('3', 'sell', 'failed')];
  const itemFor = (item: string, isGone: boolean) => resultFor({ item, name: 'buy', isGone }, all)?.item;
  assert.deepEqual([itemFor('1', false), itemFor('0', false), itemFor('0', true)], ['1', undefined, '2']);
});
