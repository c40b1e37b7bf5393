/** Race files in the language server. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { rangeOf, startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';

const hits = `defmodule Hits do
  def hit do
    [{_, count}] = :ets.lookup(:hits, :all)
    :ets.insert(:hits, {:all, count + 1})
  end
end
`;

test('a race finding offers Write a race file for this only to a client with that command, and race files have no diagnostics', async (t) => {
  const folder = temporaryFolder(t);
  writeFileSync(path.join(folder, 'mix.exs'), 'defmodule A.MixProject do\n  use Mix.Project\nend\n');
  const uri = uriOf(folder, 'lib/hits.ex');
  for (const commands of [[], ['netsplit.reproduceRace']]) {
    const editor = await startEditor(t, inMemory, { initializationOptions: { commands }, settings: { profile: 'strict' } });
    await editor.open(uri, hits);
    const actions = (await editor.codeActions(uri, rangeOf(hits, ':ets.insert'))).filter(
      ({ title }) => title === 'Write a race file for this',
    );
    assert.deepEqual(
      actions.map(({ command }) => command?.command),
      commands,
    );
    const [draft] = actions[0]?.command?.arguments ?? [];
    if (!draft) continue;
    assert.equal(draft.uri, uri);
    const written = ['memory', 'shop'].map((name) => readFileSync(`test/lab/race/${name}.race.exs`, 'utf8'));
    const racy = `race "inline" do\n  a do\n${hits.split('\n').slice(2, 4).join('\n')}\n  end\nend\n`;
    for (const [index, text] of [draft.text, racy, ...written].entries()) {
      const file = uriOf(folder, `test/netsplit/${index}.race.exs`);
      await editor.open(file, text);
      assert.deepEqual(await editor.diagnostics(file), []);
    }
  }
});
