/** Edits with conflicts, and findings without an edit, in editors with different abilities. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import type { ClientCapabilities, MarkupContent } from 'vscode-languageserver/node';
import { directory, mix } from '../cli/netsplit';
import { refillTitle, tides, tracker } from '../support/conflicting-code';
import { pullCapabilities, rangeOf, startEditor, textAt, uriOf } from './editor';
import { inMemory } from './in-memory';

const asking: ClientCapabilities = {
  ...pullCapabilities,
  workspace: { ...pullCapabilities.workspace, applyEdit: true },
  window: { showMessage: {}, showDocument: { support: true } },
};

async function open(t: TestContext, text: string, part: string, capabilities = pullCapabilities, initializationOptions = {}) {
  const folder = directory(t, { 'mix.exs': mix, 'lib/a.ex': text });
  const editor = await startEditor(t, inMemory, { capabilities, folders: [uriOf(folder)], initializationOptions });
  const [uri, range] = [uriOf(folder, 'lib/a.ex'), rangeOf(text, part)];
  await editor.open(uri, text);
  await editor.connection.sendRequest('workspace/diagnostic', { previousResultIds: [] });
  const actions = await editor.codeActions(uri, range);
  const hover = (((await editor.hover(uri, range.start)) ?? assert.fail()).contents as MarkupContent).value;
  return { editor, uri, hover, actions, action: (title: string) => actions.find((each) => each.title === title) };
}

const clear = ':ets.delete_all_objects(:tides)';
const why = 'Why is there no quick fix?';

test('an editor with the preview gets the edit with its conflicts, and a race file that can judge them', async (t) => {
  const options = { previewsConflicts: true, commands: ['netsplit.reproduceRace'] };
  const { uri, hover, action, actions } = await open(t, tides, clear, pullCapabilities, options);
  const { edit, data, isPreferred } = action(refillTitle) ?? assert.fail();
  const [{ place }] = data.conflicts;
  assert.deepEqual([place.uri, textAt(tides, place.range).startsWith(':ets.delete_all_objects')], [uri, true]);
  assert.match(data.race.name, /\.race\.exs$/);
  assert.ok(edit && !isPreferred);
  assert.ok(hover.includes(`${refillTitle} (1 conflict)`), hover);
  assert.ok(!actions.some(({ title, kind }) => title === why || kind?.startsWith('source.fixAll')));
});

test('another editor gets no edit until the user has accepted the conflicts', async (t) => {
  const { editor, action } = await open(t, tides, clear, asking);
  const { edit, command } = action(refillTitle) ?? assert.fail();
  assert.equal(edit, undefined);
  const applied: unknown[] = [];
  editor.connection.onRequest('workspace/applyEdit', async (request) => {
    applied.push(request);
    await editor.apply({ title: refillTitle, edit: request.edit });
    return { applied: true };
  });
  for (const answer of [null, { title: 'Cancel' }, { title: 'Apply Anyway' }]) {
    assert.equal(applied.length, 0);
    editor.connection.onRequest('window/showMessageRequest', ({ message }) => (/^lib\/a\.ex:\d+: Readers/m.test(message) ? answer : null));
    await editor.connection.sendRequest('workspace/executeCommand', command);
  }
  assert.equal(applied.length, 1);
});

test('an editor that cannot ask is not offered the edit, and says so', async (t) => {
  const { action, hover } = await open(t, tides, clear);
  assert.equal(action(refillTitle), undefined);
  assert.match(action(why)?.command?.arguments?.[0].message, /cannot ask you to accept .* --apply-suggestion/);
  assert.match(hover, /cannot ask you to accept/);
});

test('the light bulb says why there is no quick fix as the hover does, and goes to that line', async (t) => {
  const { editor, uri, action, hover } = await open(t, tracker, '[]}', asking);
  const sentence = 'lib/a.ex:10: The nodes that are already connected would miss this step.';
  assert.ok(hover.replaceAll('`', '').includes(sentence), hover);
  const message = new Promise<{ message: string }>((resolve) => editor.connection.onNotification('window/showMessage', resolve));
  const shown: string[] = [];
  editor.connection.onRequest('window/showDocument', (request) => {
    shown.push(request.uri, textAt(tracker, request.selection));
    return { success: true };
  });
  assert.equal(action(why)?.disabled, undefined);
  await editor.connection.sendRequest('workspace/executeCommand', action(why)?.command);
  assert.equal((await message).message, `There is no quick fix because of ${sentence}`);
  assert.deepEqual(shown, [uri, 'Stock.copy_to(node)']);
});
