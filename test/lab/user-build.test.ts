/** Tests that the lab's first build reuses the user's `_build`. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import test from 'node:test';
import { labEnv, mixExs, openTestLab, writeProject } from '../support/lab';
import { recentPath, skipRecent } from '../support/recent-elixir';

/** Returns a module whose `by/0` shows whether the user or the lab compiled it. */
const source = (name: string, value: string) => `defmodule ${name} do
  @by to_string(:os.getenv(~c"COMPILED_BY"))
  def by, do: @by
  @value ${value}
  def value, do: @value
end`;

async function reusesBuild(PATH: string | undefined): Promise<void> {
  const root = writeProject({
    'mix.exs': mixExs('shop', { application: 'env: [home: __DIR__]' }),
    'config/config.exs': 'import Config\nconfig :shop, files: Path.expand("../files", __DIR__)',
    'lib/configured.ex': source('Configured', 'Application.compile_env(:shop, :files)'),
    'lib/kept.ex': source('Kept', 'Macro.Env.location(__ENV__)[:file]'),
    'lib/edited.ex': source('Edited', '1'),
    'lib/outside.ex': source('Outside', 'Path.dirname(to_string(elem(:file.get_cwd(), 1))) <> "/uploads"'),
    'lib/split.ex': source('Split', 'Path.split(__DIR__)'),
  });
  execFileSync('mix', ['compile'], { cwd: root, env: { ...labEnv, PATH, MIX_ENV: 'test', COMPILED_BY: 'user' } });
  writeProject({ 'lib/edited.ex': source('Edited', '22') }, root);
  const lab = await openTestLab(root, { env: { PATH, COMPILED_BY: 'lab' } });
  try {
    const [node] = await lab.boot(1);
    assert.equal(await node!.eval('Enum.map([Kept, Edited, Outside, Split], & &1.by())'), '["user", "lab", "lab", "lab"]');
    const paths =
      '[Configured.value(), Application.get_env(:shop, :home), Kept.value(), to_string(Kept.module_info(:compile)[:source]), Outside.value(), Path.join(Split.value())]';
    assert.equal(await node!.eval(`Enum.reject(${paths}, &String.starts_with?(&1, Netsplit.Files.layout().mirror))`), '[]');
  } finally {
    await lab.close();
  }
}

test('the lab recompiles only edited files and those that depend on the project location', () => reusesBuild(process.env.PATH));
test("the user's build is also reused on a recent Elixir", { skip: skipRecent }, () => reusesBuild(recentPath));
