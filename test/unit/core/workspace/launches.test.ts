/** Launches outlive an edit of an Elixir file, but no change of what they are computed from. */
import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { launchesOf } from '../../../../core/project/formation/launch';
import { displayText } from '../../../../core/project/platforms/values';
import { createWorkspace } from '../../../../core/workspace/workspace';
import { disk } from '../../../../host/disk';
import { temporaryFolder } from '../../../lsp/editor';

const mixOf = (app: string) => `defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :${app}]\nend\n`;
const imageWith = (name: string) => `FROM elixir\nCOPY . .\nRUN mix release\nENV RELEASE_NODE=${name}\n`;

test('launches are reused after an edit of code, and follow mix.exs and the deployment files', async (t) => {
  const root = temporaryFolder(t);
  const { projects } = createWorkspace({ files: disk, folders: () => [root], extract: await createExtractor(), rules: [] });
  async function launchAfter(name: string, text: string | undefined) {
    const file = path.join(root, name);
    if (text === undefined) rmSync(file);
    else writeFileSync(file, text);
    projects.changed(file);
    return launchesOf((await projects.factsOf(root)) ?? assert.fail())[0] ?? assert.fail();
  }
  await launchAfter('mix.exs', mixOf('shop'));
  const first = await launchAfter('Dockerfile', imageWith('shop@one'));
  assert.equal(displayText(first.start.lookUp('RELEASE_NODE')), 'shop@one');
  assert.equal(await launchAfter('shop.ex', 'defmodule Shop do\nend\n'), first);
  assert.equal((await launchAfter('mix.exs', mixOf('store'))).release?.name, 'store');
  assert.equal(displayText((await launchAfter('Dockerfile', imageWith('shop@two'))).start.lookUp('RELEASE_NODE')), 'shop@two');
  assert.equal((await launchAfter('Dockerfile', undefined)).image, undefined);
});
