/** Tests that `leader-never-steps-down` is a warning if something runs the election, and else a hint. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Files, findingsOf, mixFile, moduleFile } from '../../../../support/variations';

const election = 'def elect do\n  if leader_dead?() and Cluster.quorum?(), do: become_leader()\nend';
const beside = (code: string): Files => moduleFile('Depot.Election', `${code}\n${election}`);
const elsewhere = (code: string): Files => ({ ...beside(''), ...moduleFile('Depot.Watch', `alias Depot.Election\n${code}`) });
const severitiesIn = (files: Files) => findingsOf('leader-never-steps-down', { ...mixFile(), ...files }).map(({ severity }) => severity);

const run: Readonly<Record<string, Files>> = {
  'a callback': beside('use GenServer\ndef handle_info(:tick, state) do\n  elect()\n  {:noreply, state}\nend'),
  'the start of a server': beside('use GenServer\ndef init(_), do: {:ok, elect()}'),
  'a repeating timer': beside('def start, do: :timer.apply_interval(1_000, __MODULE__, :elect, [])'),
  'a single timer': elsewhere('def start, do: :timer.apply_after(1_000, Election, :elect, [])'),
  'a task': beside('def start, do: Task.start_link(&elect/0)'),
  'a spawned function': elsewhere('def start, do: spawn(fn -> Election.elect() end)'),
  'a spawned function that is named': elsewhere('def start, do: spawn_link(Election, :elect, [])'),
  'a task around the election itself': moduleFile(
    'Depot.Election',
    'def start do\n  Task.start(fn -> if leader_dead?() and Cluster.quorum?(), do: become_leader() end)\nend',
  ),
  'a loop that sleeps': beside('def loop do\n  elect()\n  Process.sleep(1_000)\n  loop()\nend'),
  'a receive loop in another file': elsewhere('def loop do\n  receive do\n    :tick -> Election.elect()\n  end\n  loop()\nend'),
  'a callback in another file, through a helper': elsewhere(
    'use GenServer\ndef handle_cast(:check, state), do: {:noreply, check(state)}\ndefp check(_state), do: Election.elect()',
  ),
  'a supervised task': elsewhere(
    'use Application\ndef start(_, _), do: Supervisor.start_link([{Task, &Election.elect/0}], strategy: :one_for_one)',
  ),
  'a module that uses Task': elsewhere(
    'use Task\ndef start_link(_), do: Task.start_link(__MODULE__, :run, [])\ndef run, do: Election.elect()',
  ),
  'a job': elsewhere('use Oban.Worker\ndef perform(_job), do: Election.elect()'),
  'a process that a macro defines': beside('use Depot.Periodic, every: 1_000'),
  'a configured scheduler': {
    ...beside(''),
    'config/config.exs': 'import Config\nconfig :depot, Depot.Scheduler, jobs: [{"* * * * *", {Depot.Election, :elect, []}}]\n',
  },
};

const notRun: Readonly<Record<string, Files>> = {
  'nothing calls it': beside(''),
  'only a plain function calls it': elsewhere('def check, do: Election.elect()'),
  'only a test calls it': {
    ...beside(''),
    'test/election_test.exs':
      'defmodule Depot.ElectionTest do\n  use ExUnit.Case\n  test "elects", do: spawn(&Depot.Election.elect/0)\nend\n',
  },
  'a server does other work': elsewhere('use GenServer\ndef handle_info(:tick, state), do: {:noreply, Election.describe(state)}'),
};

for (const [runner, files] of Object.entries(run))
  test(`a warning if the election is run by ${runner}`, () => assert.deepEqual(severitiesIn(files), ['warning']));

for (const [reason, files] of Object.entries(notRun)) test(`a hint if ${reason}`, () => assert.deepEqual(severitiesIn(files), ['hint']));
