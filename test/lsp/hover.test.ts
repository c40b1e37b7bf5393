/** Tests hovers on findings, on quorum checks and on calls to other nodes. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import type { MarkupContent } from 'vscode-languageserver/node';
import { directory, mix } from '../cli/netsplit';
import { type Editor, pullCapabilities, pushCapabilities, rangeOf, startEditor, temporaryFolder, textAt, uriOf } from './editor';
import { inMemory } from './in-memory';
import { fixedElection, wonByHalf } from './texts';
import { type Transport, worker } from './transports';

const pages = { initializationOptions: { pages: 'file:///extension/docs/rules/' } };

/** Hovers over the first occurrence of `part`. Returns the text of the hover's range (`on`) and its content (`value`). */
async function hoverOn(editor: Editor, uri: string, part: string): Promise<{ readonly on: string; readonly value: string } | undefined> {
  const text = editor.textOf(uri);
  const hover = await editor.hover(uri, rangeOf(text, part).start);
  if (!hover) return undefined;
  return { on: textAt(text, hover.range ?? assert.fail('no range')), value: (hover.contents as MarkupContent).value };
}

/** Starts an editor on a copy of `examples/inventory`, opens `file`, and waits until the project has loaded. */
async function inventory(t: TestContext, transport: Transport, file: string): Promise<{ readonly editor: Editor; readonly uri: string }> {
  const folder = temporaryFolder(t, path.resolve('examples/inventory'));
  const editor = await startEditor(t, transport, { folders: [uriOf(folder)], settings: { workspaceDiagnostics: 'open' }, ...pages });
  const uri = uriOf(folder, file);
  await editor.open(uri, readFileSync(path.join(folder, file), 'utf8'));
  // A workspace pull blocks until the project has loaded, but a hover request does not.
  await editor.connection.sendRequest('workspace/diagnostic', { previousResultIds: [] });
  return { editor, uri };
}

for (const transport of [inMemory, worker]) {
  test(`a finding's hover has its reason, fix and rule link, and a quorum table once it is fixed (${transport.name})`, async (t) => {
    const { editor, uri } = await inventory(t, transport, 'lib/inventory/quorum.ex');
    const hover = (await hoverOn(editor, uri, '>= quorum')) ?? assert.fail('no hover');
    assert.equal(hover.on, 'length(acks) >= quorum');
    const page = 'file:///extension/docs/rules/quorum-half-is-not-majority.md';
    const [reason, ...rest] = hover.value.split('\n\n');
    assert.match(reason ?? '', /^Two majorities always share a member[^\n]*\.$/);
    assert.deepEqual(rest, ['- Fix: Require one more than half', `[Explain quorum-half-is-not-majority](${page})`]);

    await editor.change(uri, editor.textOf(uri).replace('div(cluster_size, 2)', 'div(cluster_size, 2) + 1'));
    const lesson = (await hoverOn(editor, uri, '>= quorum')) ?? assert.fail('no hover');
    assert.match(lesson.value, /^\*\*Quorum\*\* of `cluster_size`: this requires a majority/);
    assert.match(lesson.value, /\n\| \*\*5\*\* \| \*\*3\*\* \| \*\*2\*\* \| ← this project: `deploy\/stock\.yaml` \|\n/);
  });
}

test("a distributed call's hover explains its partition behaviour, and other code has no hover", async (t) => {
  const { editor, uri } = await inventory(t, inMemory, 'lib/inventory/leader.ex');
  const hover = (await hoverOn(editor, uri, 'PubSub.broadcast')) ?? assert.fail('no hover');
  assert.equal(hover.on, 'PubSub.broadcast(Inventory.PubSub, @topic, {:leader, node(), term})');
  assert.equal(
    hover.value,
    [
      '`Phoenix.PubSub.broadcast` in a partition',
      '',
      '- **During a partition:** Delivers on its own side.',
      '- **Afterwards:** Messages sent during the partition do not reach the other side.',
      '',
      'More: [pubsub-pool-size-varies](file:///extension/docs/rules/pubsub-pool-size-varies.md)',
    ].join('\n'),
  );
  for (const part of ['defmodule', 'GenServer', 'Logger.info', 'Inventory.PubSub, @topic', 'max(term', '@doc'])
    assert.equal(await hoverOn(editor, uri, part), undefined, part);
});

test('a plain-text client gets no Markdown, and a standalone file has no cluster size marked', async (t) => {
  const editor = await startEditor(t, inMemory, { capabilities: pushCapabilities });
  await editor.open('untitled:Untitled-1', `${fixedElection}:ra.local_query(id, fun)\n`);
  const quorum = (await hoverOn(editor, 'untitled:Untitled-1', wonByHalf)) ?? assert.fail('no hover');
  assert.match(quorum.value, /^Quorum of length\(members\): /);
  assert.match(quorum.value, /\n\| 5 \| 3 \| 2 \| \|\n/);
  assert.doesNotMatch(quorum.value, /[`*←]/);
  const query = (await hoverOn(editor, 'untitled:Untitled-1', ':ra.local_query')) ?? assert.fail('no hover');
  assert.match(query.value, /^:ra\.local_query in a partition\n\n- During a partition: Returns this node’s data on both sides/);
  assert.match(query.value, /\nMore: ra-stale-read: file:.+\/docs\/rules\/ra-stale-read\.md$/);
});

test('files in deps have no hovers', async (t) => {
  const folder = temporaryFolder(t);
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)] });
  const foreign = uriOf(folder, 'deps/ra/lib/a.ex');
  await editor.open(foreign, ':rpc.call(node, M, :f, [])\n');
  assert.equal(await hoverOn(editor, foreign, ':rpc'), undefined);
});

test('names from the code cannot inject markup into a hover', async (t) => {
  const editor = await startEditor(t, inMemory);
  await editor.open('untitled:Untitled-1', 'def won?(votes, s), do: length(votes) >= div(length(s."a`<img>[b](c:d)"), 2) + 1\n');
  const quorum = (await hoverOn(editor, 'untitled:Untitled-1', '>= div')) ?? assert.fail('no hover');
  assert.match(quorum.value, /Quorum/);
  assert.doesNotMatch(quorum.value, /<img>/);
});

test('a column past the end of a line means the end of that line, in hovers and code actions', async (t) => {
  const editor = await startEditor(t, inMemory);
  const pastEnd = (line: number) => ({ line, character: 999 });
  for (const [index, lineBreak] of ['\n', '\r\n'].entries()) {
    const uri = `untitled:Untitled-${index}`;
    await editor.open(
      uri,
      ['x = 1', ':pg2.create(:a)', `def won?(votes, members), do: length(votes) >= div(length(members), 2)`, ''].join(lineBreak),
    );
    const actionsAfter = (line: number) => editor.codeActions(uri, { start: pastEnd(line), end: pastEnd(line) }, { only: ['quickfix'] });
    assert.ok(await editor.hover(uri, { line: 1, character: 0 }));
    assert.equal(await editor.hover(uri, pastEnd(0)), null);
    assert.deepEqual(await actionsAfter(0), []);
    assert.equal((await editor.hover(uri, pastEnd(2)))?.range?.end.line, 2);
    assert.notDeepEqual(await actionsAfter(2), []);
  }
});

test('a hover says why the gate refuses a fix', async (t) => {
  // The edit would change a line that a comment keeps as it is.
  const comment = '# netsplit:disable-for-next-line registry-check-then-act -- rare\n    ';
  const rooms = readFileSync('test/elixir/rooms/rooms.ex', 'utf8').replace('case Registry.lookup', `${comment}$&`);
  const folder = directory(t, { 'mix.exs': mix, 'lib/rooms.ex': rooms });
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], settings: { workspaceDiagnostics: 'open' } });
  const uri = uriOf(folder, 'lib/rooms.ex');
  await editor.open(uri, rooms);
  await editor.connection.sendRequest('workspace/diagnostic', { previousResultIds: [] });
  assert.match(
    (await hoverOn(editor, uri, 'via(id))'))?.value ?? '',
    /"Register it once in the cluster" is not offered: it .*`unused-suppression`/,
  );
});

test('a hover names the line that prevents a fix, and offers the fix once that line is gone', async (t) => {
  const rooms = readFileSync('test/elixir/rooms/rooms.ex', 'utf8');
  const stats = 'defmodule Stats do\n  def lobby, do: Supervisor.start_link([{Rooms.Room, :lobby}], strategy: :one_for_one)\nend\n';
  const folder = directory(t, { 'mix.exs': mix, 'lib/rooms.ex': rooms, 'lib/stats.ex': stats });
  const workspaceEdit = { documentChanges: true, resourceOperations: ['create' as const] };
  const capabilities = { ...pullCapabilities, workspace: { ...pullCapabilities.workspace, workspaceEdit } };
  const editor = await startEditor(t, inMemory, {
    capabilities,
    initializationOptions: { previewsConflicts: true },
    folders: [uriOf(folder)],
    settings: { workspaceDiagnostics: 'open' },
  });
  const uri = uriOf(folder, 'lib/rooms.ex');
  await editor.open(uri, rooms);
  await editor.connection.sendRequest('workspace/diagnostic', { previousResultIds: [] });
  assert.match((await hoverOn(editor, uri, 'via(id))'))?.value ?? '', /no quick fix because of `lib\/stats\.ex:2`: A plain `Supervisor`/);
  await editor.open(uriOf(folder, 'lib/stats.ex'), '');
  await editor.connection.sendRequest('workspace/diagnostic', { previousResultIds: [] });
  assert.match((await hoverOn(editor, uri, 'via(id))'))?.value ?? '', /Fix: Register it once in the cluster/);
});
