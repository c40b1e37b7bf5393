/** `drill --from-tests` on tests whose steps meet in a cluster-wide process, and `verify --from-tests`. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { mixExs, writeProject } from '../support/lab';
import { commitAndTag } from '../support/lab-versions';
import { netsplit } from '../support/race';

const club = writeProject({
  'mix.exs': mixExs('club', { application: 'mod: {Club, []}, extra_applications: [:logger]' }),
  'lib/club.ex': readFileSync('test/lab/two-nodes/club.ex', 'utf8'),
  'lib/cluster_registry.ex': readFileSync('core/rules/configuration/edits/cluster-registry/cluster_registry.ex', 'utf8'),
  'test/test_helper.exs': 'ExUnit.start()',
  'test/club_test.exs': readFileSync('test/lab/two-nodes/club_test.exs', 'utf8'),
  'test/unseen_test.exs': `defmodule UnseenTest do
    use ExUnit.Case
    test "a theme", do: assert(Club.set_theme(~c"dark") && Club.theme() == ~c"dark")
    test "a bell" do
      Club.listen()
      Club.ring()
      assert_receive :ring
    end
    test "broken", do: assert(Club.names(:none) == [])
  end`,
});

interface Failure {
  readonly test: { readonly name: string };
  readonly blame?: string;
  readonly store?: { readonly name: string };
  readonly stack?: readonly string[];
}

test('the cause of a failure on two nodes is a store, a crash of the application, or the test itself', async () => {
  const { status, stdout, stderr } = await netsplit(club, ['drill', '--from-tests', '--format', 'json']);
  assert.equal(status, 1, stdout + stderr);
  const { findings, stores, tests } = JSON.parse(stdout);
  const failures: readonly Failure[] = [...findings.map(({ twoNodes }: { twoNodes: Failure }) => twoNodes), ...tests.unexplained];
  assert.deepEqual(Object.fromEntries(failures.map(({ test, store, blame }) => [test.name, store?.name ?? blame])), {
    'a shared process reads a table': 'the ETS table :members',
    'children are counted': 'the child list of Club.Boards',
    'a step raises': 'application',
    'a process crashes': 'application',
    'a cluster registry returns a remote pid': 'application',
    'the test reads a table': 'test',
    'a crash beside a table that is not its cause': 'application',
    'a stale answer beside a process that cannot be shared': 'the ETS table :online',
    'a crash that the test does not notice': 'application',
    'a table that the first call creates': 'the ETS table :tips',
    'a table beside listings of all nodes': 'the ETS table :labels',
  });
  assert.match(failures.find(({ test }) => test.name === 'a process crashes')?.stack?.join() ?? '', /Club\.Table\.handle_cast/);
  assert.deepEqual([tests.onTwoNodes, tests.passed, tests.tagged], [12, 1, 1]);
  const statusOf = (name: string) => stores.find((store: { name: string }) => store.name.endsWith(name))?.status;
  assert.deepEqual(['Club.Signs', 'Club.SignNames'].map(statusOf), ['passed', 'passed']);
});

test('a named file is spread: a failure that nothing explains is inconclusive, and assert_receive is not', async () => {
  const { status, stdout, stderr } = await netsplit(club, ['drill', '--from-tests', '--verbose', 'test/unseen_test.exs']);
  assert.equal(status, 2, stdout + stderr);
  assert.match(
    stdout,
    /No store explains 1 failure.*\n +a theme .*\n +1\. node a: Club.set_theme.*\n +2\. node b: Club.theme.*\n +at test/,
  );
  assert.match(stdout, /depends on one node\.\n.*a bell/);
  assert.match(stdout, /already fails on one node\.\n.*\n +at .*GenServer\.call/);
  assert.match(stdout, /\n2 of 3 tests ran on two nodes\. [^\n]*\n$/);
});

test('a failure that comes and goes is not taken for a delay of replication', async () => {
  const root = writeProject({
    'mix.exs': mixExs('dice', { application: 'mod: {Dice, []}' }),
    'lib/dice.ex': `defmodule Dice do
      def start(_, _) do
        :ets.new(:throws, [:named_table, :public])
        Supervisor.start_link([], strategy: :one_for_one)
      end

      def roll(id) do
        :timer.apply_after(500, :erpc, :multicast, [Node.list(), :ets, :insert, [:throws, {id}]])
        :ets.insert(:throws, {id})
      end

      def rolled?(id), do: :ets.member(:throws, id)
      def shake, do: node()
      def lucky?(from), do: from == node() or every_other?()

      defp every_other? do
        lucky? = System.get_env("LUCKY") == "true"
        System.put_env("LUCKY", "#{not lucky?}")
        lucky?
      end
    end`,
    'test/test_helper.exs': 'ExUnit.start()',
    'test/dice_test.exs': `defmodule DiceTest do
      use ExUnit.Case
      test "a delay", do: assert(Dice.roll(1) && Dice.rolled?(1))
      test "chance", do: assert(Dice.lucky?(Dice.shake()))
    end`,
  });
  const { stdout, stderr } = await netsplit(root, ['drill', '--from-tests', '--format', 'json', 'test/dice_test.exs']);
  const { tests } = JSON.parse(stdout);
  assert.equal(tests.passed, 1, stdout + stderr);
  assert.deepEqual(
    tests.inconclusive.map(({ name, reason }: { name: string; reason: string }) => `${name}: ${reason}`),
    ['chance: it passes and fails at random'],
  );
});

const darts = (name: string, player: string) => `defmodule Darts do
  def start(_, _) do
    :ets.new(:players, [:named_table, :public])
    Supervisor.start_link([{Registry, keys: :unique, name: Darts.Registry}], strategy: :one_for_one)
  end

  def open(id), do: Agent.start(fn -> [] end, name: via(id))
  def names(id), do: Agent.get(via(id), & &1)

  def join(id, name) do
    :ets.insert(:players, {name, name})
    Agent.update(via(id), &(&1 ++ ${player}))
  end

  defp via(id), do: ${name}
end
`;
const [local, global] = ['{:via, Registry, {Darts.Registry, id}}', '{:global, {:match, id}}'];
const [fromTable, fromCall] = ['for({_, name} <- :ets.lookup(:players, name), do: name)', '[name]'];

test('a new test shows that half a fix is none, and the whole fix says what is still open', async () => {
  const root = commitAndTag('bug', {
    'mix.exs': mixExs('darts', { application: 'mod: {Darts, []}' }),
    'lib/darts.ex': darts(local, fromTable),
    'test/test_helper.exs': 'ExUnit.start()',
  });
  const verify = async (expected: number, files: Readonly<Record<string, string>>, ...flags: readonly string[]) => {
    const { status, stdout, stderr } = await netsplit(writeProject(files, root), ['verify', '--from-tests', ...flags]);
    assert.equal(status, expected, stdout + stderr);
    return stdout;
  };
  const half = await verify(1, {
    'lib/darts.ex': darts(global, fromTable),
    'test/darts_test.exs': `defmodule DartsTest do
      use ExUnit.Case
      test "joins" do
        Darts.open(1)
        Darts.join(1, "red")
        assert Darts.names(1) == ["red"]
      end
    end`,
  });
  assert.match(half, /not fixed: joins: .*:players is local to each node/);

  const needsFix = {
    'lib/score.ex': 'defmodule Darts.Score, do: defstruct([:points])',
    'test/score_test.exs': 'defmodule ScoreTest do\n use ExUnit.Case\n test "a score", do: assert(%Darts.Score{})\nend',
  };
  const whole = await verify(0, { 'lib/darts.ex': darts(global, fromCall), ...needsFix }, '--write');
  assert.match(whole, /^Fixed: .* Still open: the ETS table :players/m);
  assert.match(readFileSync(path.join(root, 'project-learnings.md'), 'utf8'), /joins.*Darts\.Registry.*test\/darts_test\.exs/s);
});
