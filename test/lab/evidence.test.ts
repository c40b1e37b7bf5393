/** Verdicts that must show, and not override, what the calls returned: on real nodes, in one library. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { mixExs, writeProject } from '../support/lab';
import { startDrill, startRace, startVerify } from '../support/lab-cli';
import { commitAndTag } from '../support/lab-versions';

const board = (answer: string) => `defmodule Board do
  def join(nodes) do
    {:ok, _} = :mnesia.change_config(:extra_db_nodes, nodes)
    {:atomic, :ok} = :mnesia.create_table(:board, ram_copies: nodes)
    ${answer}
  end

  def size, do: :mnesia.table_info(:board, :size)
end
`;

const rooms = `defmodule Rooms do
  defmacro __using__(_) do
    quote do
      def start, do: Agent.start(fn -> :ets.new(__MODULE__, [:named_table, :public]) end)
      def guests, do: Enum.sort(:ets.tab2list(__MODULE__))
      def greet(guest), do: {:ok, guest}

      def enter(guest) do
        if :ets.member(__MODULE__, :open) or :ets.insert_new(__MODULE__, {:open}),
          do: {:ok, :ets.insert(__MODULE__, {guest})},
          else: {:error, :no_room}
      end
    end
  end
end
`;

const race = (a: string, b: string, prelude = 'defmodule Lobby, do: use(Rooms)') => `version 2
${prelude}
race "two guests" do
  nodes 1
  setup Lobby.start()
  a ${a}
  b ${b}
  observe Lobby.guests()
end
`;

const unrelated = `version 2
race "two inserts" do
  nodes 1
  setup Agent.start(fn -> :ets.new(:guests, [:named_table, :public]) end)
  a :ets.insert(:guests, {:ann})
  observe :ets.tab2list(:guests)
end
`;

const script = (answer: string, faults = '', more = '') => `version 6
drill "joins" do
  nodes 2
  ${more}
  steps do
    assert on(:a, Board.join([node() | Node.list()])) == ${answer}
    ${faults}
  end
end
`;

const root = commitAndTag('v1', {
  'mix.exs': mixExs('board', { project: 'elixirc_paths: ["lib", "test/support"]' }).replace('[:logger]', '[:logger, :mnesia]'),
  'test/support/hall.ex': 'defmodule Hall, do: use(Rooms)\n',
  'support.race.exs': race('Lobby.enter(:ann)', 'Lobby.enter(:bob)', '').replaceAll('Lobby', 'Hall'),
  'unrelated.race.exs': unrelated,
  'lib/board.ex': board(':ok'),
  'lib/rooms.ex': rooms,
  'refused.race.exs': race('Lobby.enter(:ann)', 'Lobby.enter(:bob)'),
  'matched.race.exs': race('{:ok, _} = Lobby.enter(:ann)', '{:ok, _} = Lobby.enter(:bob)'),
  'unshared.race.exs': race('Lobby.greet(:ann)', 'Lobby.greet(:bob)'),
  'joins.drill.exs': script(':ok'),
  'splits.drill.exs': script(':ok', 'cut(:a); heal()', 'settle "3s"\n  observe Board.size()'),
  'reshaped.drill.exs': script(':joined', 'cut(:a)'),
});

test('a race on code from `use` passes, and shows an answer that only the overlap gives', async () => {
  const { status, stdout, stderr } = await startRace(root, ['refused.race.exs', '--offline']).ended;
  assert.equal(status, 0, stdout + stderr);
  assert.match(stdout, /^two guests: When the calls overlapped, call [ab] returned `\{:error, :no_room\}`/m);
  assert.match(stdout, /No function of the project was seen to run/);
});

test('a race on a test-support module with that `use` passes, and one that has nothing to do with the macro does not', async () => {
  const support = await startRace(root, ['support.race.exs', '--offline']).ended;
  assert.equal(support.status, 0, support.stdout + support.stderr);
  const { status, stdout, stderr } = await startRace(root, ['unrelated.race.exs', '--offline']).ended;
  assert.equal(status, 2, stdout + stderr);
  assert.match(stdout, /none of the application's own code/);
});

test('a match on success fails that race, and calls that share nothing do not pass', async () => {
  const { stdout, stderr } = await startRace(root, ['matched.race.exs', 'unshared.race.exs', '--offline', '--format', 'json']).ended;
  const [matched, unshared] = JSON.parse(stdout).scenarios;
  assert.deepEqual([matched.status, unshared.status], ['failed', 'inconclusive'], stdout + stderr);
  assert.match(unshared.reason, /share no state/);
});

test('a script that joins Mnesia passes each run, and fails each run if it then splits it', async () => {
  const args = ['joins.drill.exs', 'splits.drill.exs', '--repeat', '2', '--serial', '--offline', '--format', 'json'];
  const { stdout, stderr } = await startDrill(root, args).ended;
  const [joins, splits] = JSON.parse(stdout).drills;
  assert.deepEqual([joins.status, joins.scenarios[0].runs], ['passed', { failed: 0, of: 2 }], stdout + stderr);
  const [{ rule, message, runs }] = splits.failures;
  assert.deepEqual([rule, runs], ['drill-mnesia-split', { failed: 2, of: 2 }]);
  assert.match(message, /after a partition heals/);
});

test('verify is inconclusive if the script stops at HEAD before its first fault, and prints that failure', async () => {
  writeProject({ 'lib/board.ex': board(':joined') }, root);
  const { status, stdout, stderr } = await startVerify(root, ['reshaped.drill.exs', '--offline']).ended;
  assert.equal(status, 2, stdout + stderr);
  assert.match(stdout, /^at HEAD: joins \(steps\): The steps fail before any fault.*\n(?: {2}.*\n)*? {2}.*:ok/m);
  assert.match(stdout, /^Inconclusive: joins \(steps\): it stopped at HEAD before its first fault/m);
});
