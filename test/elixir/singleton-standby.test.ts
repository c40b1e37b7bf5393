import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import test from 'node:test';
import rule from '../../core/rules/registry/global-name-already-started';
import { casesOf } from '../support/rule-cases';

/** Two supervisors of one node compete for a name of `:global` as those of two nodes do. */
const scenario = `
  Process.register(self(), :test)
  started = fn -> receive do: ({:started, pid} -> pid) end
  {:ok, first} = Supervisor.start_link([MyApp.Leader], strategy: :one_for_one)
  owner = started.()
  {:ok, second} = Supervisor.start_link([MyApp.Leader], strategy: :one_for_one)
  ^owner = :global.whereis_name(MyApp.Leader)

  :ok = Supervisor.stop(first)
  successor = started.()
  [{MyApp.Leader, ^successor, :worker, _}] = Supervisor.which_children(second)
  ^successor = :global.whereis_name(MyApp.Leader)
  IO.puts("taken over")`;

test('with the suggested standby a second supervisor starts, and takes over when the first one stops', () => {
  const suggested = casesOf(rule).find(({ title }) => title === 'A singleton started on every node')?.suggested?.[0]?.[
    'lib/my_app/leader.ex'
  ];
  assert.equal(typeof suggested, 'string');
  const module = String(suggested).replace(/end$/, 'def init(_), do: {:ok, send(:test, {:started, self()})}\nend');
  const { stdout, stderr } = spawnSync('elixir', ['-e', `${module}\n${scenario}`], { encoding: 'utf8', timeout: 120_000 });
  assert.equal(stdout, 'taken over\n', stderr);
});
