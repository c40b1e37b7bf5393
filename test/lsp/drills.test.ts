/** Drill files in the language server. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { rangeOf, startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';

const scheduler = `defmodule Shop.Scheduler do
  def leader?, do: node() == Enum.min([node() | Node.list()])
end
`;

test('an election offers Run this on real nodes only to a client with that command, and drill files are listed without being run', async (t) => {
  const folder = temporaryFolder(t);
  writeFileSync(path.join(folder, 'mix.exs'), 'defmodule A.MixProject do\n  use Mix.Project\nend\n');
  const uri = uriOf(folder, 'lib/scheduler.ex');
  for (const commands of [['netsplit.reproduceRace'], ['netsplit.runOnRealNodes']]) {
    const editor = await startEditor(t, inMemory, { initializationOptions: { commands }, settings: { profile: 'strict' } });
    await editor.open(uri, scheduler);
    const actions = await editor.codeActions(uri, rangeOf(scheduler, 'Enum.min'));
    const offered = actions.flatMap(({ title, command }) => (title.startsWith('Run this on real nodes') && command) || []);
    assert.deepEqual(
      offered.map(({ command }) => command),
      commands.filter((command) => command === 'netsplit.runOnRealNodes'),
    );
    const [draft] = offered[0]?.arguments ?? [];
    if (!draft) continue;
    assert.deepEqual([draft.uri, draft.name], [uri, 'shop_scheduler.drill.exs']);
    assert.match(draft.text, /at_most_one "leader", Shop\.Scheduler\.leader\?\(\)/);

    const examples = ['election', 'failover'].map((name) => readFileSync(`examples/election/test/netsplit/${name}.drill.exs`, 'utf8'));
    for (const [index, text] of [draft.text, ...examples].entries()) {
      const file = uriOf(folder, `test/netsplit/${index}.drill.exs`);
      await editor.open(file, text);
      assert.deepEqual(await editor.diagnostics(file), []);
    }
    const ran = path.join(folder, 'ran');
    assert.deepEqual(await editor.connection.sendRequest('netsplit/drillsInFile', { text: `File.touch!("${ran}")\n${draft.text}` }), {
      drills: [{ name: 'Shop.Scheduler has one leader in a 3 | 2 split', line: 5, endLine: 11 }],
      isBroken: false,
    });
    assert.equal(existsSync(ran), false);
  }
});

test("an election's drill calls leader? on the public interface module", async (t) => {
  const folder = temporaryFolder(t);
  cpSync('examples/election/lib', path.join(folder, 'lib'), { recursive: true });
  cpSync('examples/election/mix.exs', path.join(folder, 'mix.exs'));
  writeFileSync(path.join(folder, 'lib/other.ex'), 'defmodule Other.Leader do\n  def leader?, do: true\nend\n');
  const [uri, text] = [uriOf(folder, 'lib/election/leader.ex'), readFileSync('examples/election/lib/election/leader.ex', 'utf8')];
  const editor = await startEditor(t, inMemory, { folders: [folder], initializationOptions: { commands: ['netsplit.runOnRealNodes'] } });
  await editor.open(uri, text);
  const actions = await editor.codeActions(uri, rangeOf(text, 'leader_dead?(state)'));
  const [draft] = actions.find(({ title }) => title === 'Run this on real nodes (saves a drill)')?.command?.arguments ?? [];
  assert.match(draft.text, /at_most_one "leader", Election\.leader\?\(\)/);
});

test('the action for a drill with a TODO says that it writes the file, and not that it runs', async (t) => {
  const folder = temporaryFolder(t);
  writeFileSync(path.join(folder, 'mix.exs'), 'defmodule A.MixProject do\n  use Mix.Project\nend\n');
  const uri = uriOf(folder, 'lib/standby.ex');
  const text = `defmodule Shop.Standby do
  def check(state) do
    if Node.ping(state.leader) == :pang, do: become_leader(state), else: state
  end

  defp become_leader(state), do: %{state | leader: node()}
end
`;
  const editor = await startEditor(t, inMemory, { initializationOptions: { commands: ['netsplit.runOnRealNodes'] } });
  await editor.open(uri, text);
  const actions = await editor.codeActions(uri, rangeOf(text, 'Node.ping(state.leader) == :pang, do: become_leader(state)'));
  const action = actions.find(({ command }) => command?.command === 'netsplit.runOnRealNodes');
  assert.match(action?.command?.arguments?.[0].text, /raise\("TODO/);
  assert.equal(action?.title, 'Write a drill for this');
});
