/** *Design this…* in the light bulb. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { write } from '../cli/netsplit';
import { electionFile, electionIn, umbrella } from '../support/design-project';
import { rangeOf, startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';

async function openElection(t: TestContext, commands: readonly string[], text = umbrella[electionFile]) {
  const folder = temporaryFolder(t);
  write(folder, umbrella);
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], initializationOptions: { commands } });
  const uri = uriOf(folder, electionFile);
  await editor.open(uri, text);
  // Wait for the project to load: a workspace pull blocks on that, but a code action request does not.
  await editor.connection.sendRequest('workspace/diagnostic', { previousResultIds: [] });
  async function designsOn(part: string) {
    const actions = await editor.codeActions(uri, rangeOf(text, part));
    assert.notEqual(actions.length, 0, `no finding at ${part}`);
    return actions
      .filter(({ title }) => title.startsWith('Design'))
      .map(({ title, command }) => [title, command?.command, command?.arguments]);
  }
  return { designsOn, project: uriOf(folder, 'apps/shop') };
}

test("Design this… passes an election's module and project to the wizard, and is not offered for a wrong quorum", async (t) => {
  const { designsOn, project } = await openElection(t, ['netsplit.design']);
  assert.deepEqual(await designsOn('leader_dead?()'), [
    ['Design this…', 'netsplit.design', [{ answers: { kind: 'leader', name: 'Shop.Leader' }, project }]],
  ]);
  assert.deepEqual(await designsOn('>= div'), []);
});

test('Design this… names the innermost module', async (t) => {
  const { designsOn } = await openElection(t, ['netsplit.design'], `defmodule Shop.Jobs do\n${electionIn('Runner')}end\n`);
  assert.match(JSON.stringify(await designsOn('leader_dead?()')), /"name":"Shop\.Jobs\.Runner"/);
});

test('Design this… is not offered to a client without the wizard', async (t) => {
  const { designsOn } = await openElection(t, ['netsplit.explainRule', 'netsplit.simulate']);
  assert.deepEqual(await designsOn('leader_dead?()'), []);
});
