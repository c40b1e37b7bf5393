/** Tests that an umbrella's shared settings stop no release that lacks their application. test/hex/rollout boots such releases. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { codeForOption } from '../../../../design/code/code';
import { recipes } from '../../../../design/code/recipes';
import { applicationModule } from '../../../../design/code/supervision';
import type { OptionId } from '../../../../design/decide/ids';
import { type Files, factsOf, needsOf, withNeeds, withSnippet } from '../../../support/snippet-needs';

const runtime = '../../config/runtime.exs';
const member = (app: string, module: string, config = ', config_path: "../../config/config.exs"'): Files => ({
  'mix.exs': `defmodule ${module}.MixProject do
  use Mix.Project
  def project, do: [app: :${app}, deps: []${config}]
  def application, do: [mod: {${module}.Application, []}]
end
`,
  [`lib/${app}/application.ex`]: applicationModule(module),
});
const [shop, mailer] = [member('shop', 'Shop'), member('mailer', 'Mailer')];

async function generate(files: Files, option: OptionId, kind = 'other', name = 'orders'): Promise<Files> {
  const code = codeForOption(option, kind, name, await factsOf(files));
  return { ...files, ...Object.fromEntries(code.files.map(({ path, text }) => [path, text])) };
}

const guardOf = (module: string) => new RegExp(`^if Code\\.ensure_loaded\\?\\(${module}\\.Application\\) do\\n[\\s\\S]*?^end$`, 'gm');
const inside = (files: Files, module: string) => files[runtime]?.match(guardOf(module))?.join('\n') ?? '';
const needsVariable = /System\.fetch_env!|raise\(/;

test('in an umbrella, every setting that needs a variable is guarded, once', async () => {
  const guarded = new Set<string>();
  for (const option of Object.keys(recipes) as OptionId[])
    for (const kind of Object.keys(recipes[option])) {
      const files = await generate(shop, option, kind);
      assert.doesNotMatch(files[runtime]?.replace(guardOf('Shop'), '') ?? '', needsVariable, `${option} ${kind}`);
      if (!inside(files, 'Shop')) continue;
      guarded.add(option);
      assert.equal((await generate(files, option, kind))[runtime], files[runtime], `${option} ${kind}`);
    }
  for (const option of ['ra', 'raft-groups', 'followers', 'khepri', 'mnesia', 'redis', 'partisan', 'ids', 'postgres'])
    assert.ok(guarded.has(option), option);
});

test('a single application gets no guard', async () => {
  const { 'config/runtime.exs': text = '' } = await generate(member('shop', 'Shop', ''), 'ra');
  assert.match(text, /^ra_dir =/m);
  assert.doesNotMatch(text, /ensure_loaded/);
});

test('each application with a store has the directory, and a second store shares it', async () => {
  const first = await generate(await generate(shop, 'ra'), 'ra', 'other', 'carts');
  const both = await generate({ ...mailer, [runtime]: first[runtime] ?? '' }, 'ra');
  for (const module of ['Shop', 'Mailer']) assert.equal(inside(both, module).split('config :ra, data_dir').length, 2, module);
  assert.match(inside(both, 'Shop'), /Shop\.Orders\.Raft[\s\S]*Shop\.Carts\.Raft/);
});

test('the copy for development has no guard, because Mix reads it before it compiles', async () => {
  const files = await generate({ ...shop, '../../config/releases.exs': 'import Config\n' }, 'ra');
  assert.match(files['../../config/releases.exs'] ?? '', /ensure_loaded/);
  assert.match(files['../../config/dev_and_test.exs'] ?? '', /^ra_dir =/m);
  assert.doesNotMatch(files['../../config/dev_and_test.exs'] ?? '', /ensure_loaded/);
});

test('the settings that a snippet brings are guarded, and inserted settings get a step', async () => {
  const path = 'lib/shop/raft.ex';
  const files = await withNeeds(await withSnippet(shop, 'ra-cluster', path), path);
  assert.match(inside(files, 'Shop'), /RA_DATA_DIR[\s\S]*CLUSTER_NODES is empty/);
  assert.doesNotMatch(files[runtime]?.replace(guardOf('Shop'), '') ?? '', needsVariable);
  assert.deepEqual((await needsOf(files, path)).files, []);
  const { notes } = await needsOf(await withSnippet(shop, 'ra-config', runtime), runtime);
  assert.match(notes.join(), /inside `if Code\.ensure_loaded\?\(Shop\.Application\) do`/);
});
