/** Tests the request by which the editor gets a project's cluster review. */
import assert from 'node:assert/strict';
import { cpSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { type ProjectReview, reviewOfProject } from '../../core/workspace/protocol';
import { type Editor, startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';
import { worker } from './transports';

const reviewOf = (editor: Editor, uri: string) => editor.connection.sendRequest(reviewOfProject, { uri }) as Promise<ProjectReview>;

function inventory(t: TestContext): string {
  const folder = path.join(temporaryFolder(t), 'inventory');
  cpSync('examples/inventory', folder, { recursive: true });
  return folder;
}

for (const transport of [inMemory, worker]) {
  test(`a review requested for one file covers its project, with locations (${transport.name})`, async (t) => {
    const folder = inventory(t);
    const editor = await startEditor(t, transport, { folders: [uriOf(folder)] });
    const review = await reviewOf(editor, uriOf(folder, 'lib/inventory/leader.ex'));
    assert.ok('review' in review);
    assert.equal(review.root, uriOf(folder));
    assert.equal(review.review.title, 'Cluster review: `inventory`');
    const points = review.review.evidence.flatMap(({ blocks }) => blocks.flatMap((block) => (typeof block === 'string' ? [] : block)));
    const strategy = points.find(({ rule }) => rule === 'libcluster-unknown-strategy');
    assert.deepEqual([strategy?.severity, strategy?.at?.map(({ path: file }) => file)], ['error', ['config/runtime.exs']]);
  });
}

test('the review includes unsaved documents', async (t) => {
  const folder = inventory(t);
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)] });
  const uri = uriOf(folder, 'lib/inventory/gateways.ex');
  await editor.open(uri, 'defmodule Inventory.Gateways do\n  def own, do: :global.register_name(:gateways, self())\nend\n');
  const review = await reviewOf(editor, uri);
  assert.ok('review' in review);
  const names = review.review.evidence.find(({ title }) => title === '`:global` names');
  assert.deepEqual(names?.blocks[3], [
    { text: '`:gateways`. No other code names its module', at: [{ path: 'lib/inventory/gateways.ex', line: 2 }] },
  ]);
});

test('the review request reports tooLarge or noProject when it cannot review', async (t) => {
  const folder = inventory(t);
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], settings: { maxFiles: 3 } });
  assert.deepEqual(await reviewOf(editor, uriOf(folder, 'mix.exs')), { none: 'tooLarge' });
  assert.deepEqual(await reviewOf(editor, uriOf(temporaryFolder(t), 'a.ex')), { none: 'noProject' });
});

test('the review lists a file that is too large to read, and respects the configuration', async (t) => {
  const folder = temporaryFolder(t);
  writeFileSync(path.join(folder, 'mix.exs'), 'defmodule App.MixProject do\n  use Mix.Project\n  def project, do: [app: :app]\nend\n');
  writeFileSync(path.join(folder, '.netsplit.json'), '{ "cluster": true }');
  writeFileSync(path.join(folder, 'large.ex'), '# generated\n'.repeat(200_000));
  const review = await reviewOf(await startEditor(t, inMemory, { folders: [uriOf(folder)] }), uriOf(folder, 'mix.exs'));
  assert.ok('review' in review);
  const answer = (id: string) => review.review.answers.find((each) => each.id === id);
  assert.deepEqual(
    answer('unchecked')?.points.map(({ at }) => at),
    [[{ path: 'large.ex', line: 1 }]],
  );
  assert.match(answer('split-brain-risk')?.summary ?? '', /^Unknown for the code that was not fully checked/);
});

test('the review has one finding for a start script that several Dockerfiles run', async (t) => {
  const folder = inventory(t);
  writeFileSync(path.join(folder, 'run.sh'), '#!/bin/sh\n/app/bin/inventory start\n');
  for (const name of ['Dockerfile', 'Dockerfile.arm']) writeFileSync(path.join(folder, name), 'FROM debian\nCMD ["sh", "run.sh"]\n');
  const review = await reviewOf(await startEditor(t, inMemory, { folders: [uriOf(folder)] }), uriOf(folder, 'mix.exs'));
  assert.ok('review' in review);
  const points = review.review.evidence.flatMap(({ blocks }) => blocks.flatMap((block) => (typeof block === 'string' ? [] : block)));
  assert.deepEqual(
    points.filter(({ rule }) => rule === 'shutdown-signal-lost').flatMap(({ at = [] }) => at.map(({ path: file }) => file)),
    ['Dockerfile'],
  );
});
