/** Modules that race and drill files define, on real nodes. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { shop } from '../support/drill-projects';
import { temporaryDirectory } from '../support/lab';
import { netsplit } from '../support/race';

const drill = `version 4
defmodule Ballot do
  defstruct [:for]
  def cast, do: %Ballot{for: Shop.Votes.leader()}
  defimpl String.Chars, do: def(to_string(ballot), do: "for #{ballot.for}")
end
drill "ballots" do
  nodes 2
  steps do
    kill :b
    restart :b
    wait_until on(nodes(), to_string(Ballot.cast()) == "for #{node_name(:a)}")
    assert Shop.Votes.now() >= on(:a, 0)
    refute Ballot.cast().for == node_name(:a)
  end
end
`;

const race = (name: string, add: string) => `defmodule Tally do
  def read(pid), do: Agent.get(pid, & &1)
  def add(pid), do: ${add}
end
race "${name}" do
  nodes 2
  setup {:ok, pid} = Agent.start(fn -> 0 end)
  a Tally.add(pid)
  observe Tally.read(pid)
end
`;

const root = temporaryDirectory();
mkdirSync(path.join(root, 'lib'));
for (const [file, text] of Object.entries({
  ...shop(['votes'], 'Shop.Votes'),
  'ballots.drill.exs': drill,
  'atomic.race.exs': race('atomic', 'Agent.update(pid, &(&1 + 1))'),
  'stale.race.exs': race('stale', 'with(n <- read(pid), do: Agent.update(pid, fn _ -> n + 1 end))'),
}))
  writeFileSync(path.join(root, file), text);

test("a drill file's module runs on a restarted node, and is refused where it needs a node and has none", async () => {
  const { status, stdout, stderr } = await netsplit(root, ['drill', 'ballots.drill.exs', '--offline', '--format', 'json']);
  assert.equal(status, 2, stdout + stderr);
  const [{ reason }] = JSON.parse(stdout).drills[0].scenarios;
  assert.match(reason, /ballots\.drill\.exs:14\b.*`Shop\.Votes\.leader\(\)` in line 4 runs on no node/);
});

test('two race files define a module of the same name, and each is paused in its own', async () => {
  const { stdout, stderr } = await netsplit(root, ['race', 'atomic.race.exs', 'stale.race.exs', '--format', 'json']);
  const outcomes = JSON.parse(stdout).scenarios.map(({ name, status }: { name: string; status: string }) => `${name} ${status}`);
  assert.deepEqual(outcomes.sort(), ['atomic passed', 'stale failed'], stdout + stderr);
});
