/** Tests workspace diagnostics, which cover files that are not open. */

import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import {
  CancellationToken,
  CancellationTokenSource,
  FileChangeType,
  LSPErrorCodes,
  type PreviousResultId,
  type ProgressToken,
  type ResponseError,
  WorkDoneProgress,
  WorkDoneProgressCancelNotification,
  WorkDoneProgressCreateRequest,
  type WorkspaceDiagnosticReport,
  WorkspaceDiagnosticRequest,
} from 'vscode-languageserver/node';
import { lintWorkspace, type WorkspaceSummary } from '../../core/workspace/protocol';
import { cacheClearingSource, inTransaction } from '../support/cross-file';
import { type Editor, pullCapabilities, startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';
import { election, fixedElection } from './texts';
import { stdio, worker } from './transports';

const pullWorkspace = (editor: Editor, previousResultIds: PreviousResultId[] = [], token: CancellationToken = CancellationToken.None) =>
  editor.connection.sendRequest('workspace/diagnostic', { previousResultIds }, token) as Promise<WorkspaceDiagnosticReport>;

/** Returns sorted pairs of a file and its number of findings, or 'unchanged'. */
const summaryOf = (folder: string, { items }: WorkspaceDiagnosticReport) =>
  items.map((report) => [report.uri.replace(`${uriOf(folder)}/`, ''), report.kind === 'full' ? report.items.length : report.kind]).sort();

const resultIdsOf = ({ items }: WorkspaceDiagnosticReport): PreviousResultId[] =>
  items.map(({ uri, resultId }) => ({ uri, value: resultId ?? assert.fail() }));

test('workspace diagnostics are registered only when the setting enables them', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], settings: { workspaceDiagnostics: 'off' } });
  const offered = await editor.registered('textDocument/diagnostic');
  assert.equal(offered.registerOptions.workspaceDiagnostics, false);
  assert.deepEqual(await pullWorkspace(editor), { items: [] });
  editor.settings = { workspaceDiagnostics: 'all' };
  await editor.connection.sendNotification('workspace/didChangeConfiguration', { settings: null });
  while (!editor.registrations.some(({ registerOptions }) => registerOptions?.workspaceDiagnostics === true)) await editor.registeredNext();
  assert.equal(editor.registrations.filter(({ method }) => method === 'textDocument/diagnostic').length, 1);
});

for (const transport of [inMemory, worker]) {
  test(`a workspace pull covers every file, using the editor's text for open ones (${transport.name})`, async (t) => {
    const folder = temporaryFolder(t, 'shop');
    const editor = await startEditor(t, transport, { folders: [uriOf(folder)], settings: { workspaceDiagnostics: 'all' } });
    await editor.open(uriOf(folder, 'lib/shop/election.ex'), fixedElection);
    const report = await pullWorkspace(editor);
    assert.deepEqual(summaryOf(folder, report), [
      ['lib/shop/checkout.ex', 1],
      ['lib/shop/clock.ex', 1],
      ['lib/shop/election.ex', 0],
      ['lib/shop/report.ex', 0],
      ['mix.exs', 0],
    ]);

    // With nothing changed, the server holds the request until the next change.
    const pending = pullWorkspace(editor, resultIdsOf(report));
    await editor.change(uriOf(folder, 'lib/shop/election.ex'), election);
    await editor.save(uriOf(folder, 'lib/shop/election.ex'));
    assert.deepEqual(summaryOf(folder, await pending), [
      ['lib/shop/checkout.ex', 'unchanged'],
      ['lib/shop/clock.ex', 'unchanged'],
      ['lib/shop/election.ex', 2],
      ['lib/shop/report.ex', 'unchanged'],
      ['mix.exs', 'unchanged'],
    ]);
  });
}

test('closed files are checked again on save and not while typing, those with findings first', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  writeFileSync(path.join(folder, 'lib/prices.ex'), cacheClearingSource);
  writeFileSync(path.join(folder, 'lib/updates.ex'), inTransaction);
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], settings: { workspaceDiagnostics: 'all', profile: 'strict' } });
  await editor.open(uriOf(folder, 'lib/prices.ex'), cacheClearingSource);
  await editor.open(uriOf(folder, 'lib/shop/election.ex'), election);
  const before = await pullWorkspace(editor);
  assert.equal(Object.fromEntries(summaryOf(folder, before))['lib/updates.ex'], 1);
  const pending = pullWorkspace(editor, resultIdsOf(before));
  // A scan after either edit would answer the pull while `updates.ex` still has its finding.
  for (const name of ['one', 'two']) {
    const paused = editor.refresh();
    await editor.change(uriOf(folder, 'lib/prices.ex'), cacheClearingSource.replace(/end\s*$/, `  def ${name}, do: Node.list()\nend\n`));
    await paused;
  }
  await editor.change(uriOf(folder, 'lib/prices.ex'), cacheClearingSource.replace('del', 'get'));
  await editor.save(uriOf(folder, 'lib/prices.ex'));
  const after = await pending;
  assert.equal(Object.fromEntries(summaryOf(folder, after))['lib/updates.ex'], 0);
  assert.match(after.items.map(({ uri }) => uri).join(), /updates\.ex.*prices\.ex/);
});

test('workspace reports are streamed to a client that accepts partial results, and its response is then empty', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  for (let i = 0; i < 50; i++) writeFileSync(path.join(folder, `lib/copy_${i}.ex`), election.replace('Election', `Election${i}`));
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], settings: { workspaceDiagnostics: 'all' } });
  const parts: number[] = [];
  editor.connection.onProgress(WorkspaceDiagnosticRequest.partialResult, 'parts', ({ items }) => void parts.push(items.length));
  const last: WorkspaceDiagnosticReport = await editor.connection.sendRequest('workspace/diagnostic', {
    previousResultIds: [],
    partialResultToken: 'parts',
  });
  assert.deepEqual([...parts, last.items.length], [20, 20, 15, 0]);
});

test('the open scope covers only projects with an open file, and maxFiles limits the pull', async (t) => {
  const [first, second] = [temporaryFolder(t, 'shop'), temporaryFolder(t, 'shop')];
  const editor = await startEditor(t, inMemory, { folders: [uriOf(first), uriOf(second)], settings: { workspaceDiagnostics: 'open' } });
  await editor.open(uriOf(second, 'lib/shop/election.ex'), election);
  const uris = (await pullWorkspace(editor)).items.map(({ uri }) => uri);
  assert.equal(uris.length, 5);
  assert.ok(uris.every((uri) => uri.startsWith(uriOf(second))));

  editor.settings = { workspaceDiagnostics: 'all', maxFiles: 3 };
  const refreshed = editor.refresh();
  await editor.connection.sendNotification('workspace/didChangeConfiguration', { settings: null });
  await refreshed;
  assert.equal((await pullWorkspace(editor)).items.length, 3);
  await editor.logged(/netsplit\.maxFiles/);
});

test('a deleted file gets an empty report', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], settings: { workspaceDiagnostics: 'all' } });
  const report = await pullWorkspace(editor);
  const gone = { uri: uriOf(folder, 'lib/gone.ex'), value: 'of another time' };
  writeFileSync(path.join(folder, 'lib/shop/election.ex'), fixedElection);
  await editor.changeFiles([{ uri: uriOf(folder, 'lib/shop/election.ex'), type: FileChangeType.Changed }]);
  const next = await pullWorkspace(editor, [...resultIdsOf(report), gone]);
  assert.deepEqual(
    summaryOf(folder, next).filter(([, state]) => state === 0),
    [
      ['lib/gone.ex', 0],
      ['lib/shop/election.ex', 0],
    ],
  );
});

test('a pending workspace pull can be cancelled, and does not block shutdown', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  const editor = await startEditor(t, stdio, { folders: [uriOf(folder)], settings: { workspaceDiagnostics: 'all' } });
  const report = await pullWorkspace(editor);
  const cancellation = new CancellationTokenSource();
  const cancelled = pullWorkspace(editor, resultIdsOf(report), cancellation.token);
  cancellation.cancel();
  await assert.rejects(cancelled, (error: ResponseError<unknown>) => error.code === LSPErrorCodes.RequestCancelled);
  const waiting = pullWorkspace(editor, resultIdsOf(report));
  const ended = editor.shutdown();
  assert.deepEqual(await waiting, { items: [] });
  assert.equal(await ended, 0);
});

test('a client that kept only part of a cancelled pull gets the rest without a change', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], settings: { workspaceDiagnostics: 'all' } });
  const kept = resultIdsOf(await pullWorkspace(editor)).filter(({ uri }) => !uri.endsWith('/election.ex'));
  assert.deepEqual(summaryOf(folder, await pullWorkspace(editor, kept)), [['lib/shop/election.ex', 2]]);

  // Repeating the same pull waits for a change, so a client that never stores this result id does not cause a busy loop.
  const pending = pullWorkspace(editor, kept);
  await editor.changeFiles([{ uri: uriOf(folder, 'lib/shop/clock.ex'), type: FileChangeType.Changed }]);
  assert.equal((await pending).items.length, 5);
});

test('a client that lost the empty report of a deleted file gets it again', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], settings: { workspaceDiagnostics: 'all' } });
  const first = resultIdsOf(await pullWorkspace(editor));
  const pending = pullWorkspace(editor, first);
  rmSync(path.join(folder, 'lib/shop/election.ex'));
  await editor.changeFiles([{ uri: uriOf(folder, 'lib/shop/election.ex'), type: FileChangeType.Deleted }]);
  const lost = summaryOf(folder, await pending).filter(([, state]) => state !== 'unchanged');
  assert.deepEqual(lost, [['lib/shop/election.ex', 0]]);
  assert.deepEqual(summaryOf(folder, await pullWorkspace(editor, first)), lost);
});

/** Starts an editor that supports progress, and records the progress notifications in `told`. */
async function startEditorWithProgress(t: TestContext, folder: string, settings: unknown) {
  const capabilities = { ...pullCapabilities, window: { workDoneProgress: true } };
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], settings, capabilities });
  const told: { readonly kind: string; readonly title?: string }[] = [];
  const begun = new Promise<ProgressToken>((resolve) => {
    editor.connection.onRequest(WorkDoneProgressCreateRequest.type, ({ token }) => {
      editor.connection.onProgress(WorkDoneProgress.type, token, (value) => {
        told.push(value);
        if (value.kind === 'begin') resolve(token);
      });
    });
  });
  const lint = () => editor.connection.sendRequest(lintWorkspace, {}) as Promise<WorkspaceSummary>;
  return { editor, told, begun, lint };
}

/** Waits until the server registers workspace diagnostics and then pulls, as VS Code does. */
async function pullWhenOffered(editor: Editor): Promise<WorkspaceDiagnosticReport> {
  while (!editor.registrations.some(({ registerOptions }) => registerOptions?.workspaceDiagnostics === true)) await editor.registeredNext();
  return pullWorkspace(editor);
}

test('lintWorkspace lints every file with progress, even if workspace diagnostics are off', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  for (let i = 0; i < 300; i++) writeFileSync(path.join(folder, `lib/copy_${i}.ex`), election.replace('Election', `Election${i}`));
  const { editor, told, begun, lint } = await startEditorWithProgress(t, folder, { workspaceDiagnostics: 'off' });
  const [summary, report] = await Promise.all([lint(), pullWhenOffered(editor), begun]);
  assert.deepEqual(summary, { files: 305, findings: 604, ended: 'complete' });
  assert.equal(report.items.length, 305);
  assert.equal(told[0]?.title, 'Netsplit: linting the workspace');
});

test('lintWorkspace can be cancelled, and the next change resumes linting', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  for (let i = 0; i < 600; i++) writeFileSync(path.join(folder, `lib/copy_${i}.ex`), election.replace('Election', `Election${i}`));
  const { editor, begun, lint } = await startEditorWithProgress(t, folder, { workspaceDiagnostics: 'off' });
  const ending = begun.then((token) => editor.connection.sendNotification(WorkDoneProgressCancelNotification.type, { token }));
  const [summary, report] = await Promise.all([lint(), pullWhenOffered(editor), ending]);
  assert.equal(summary.ended, 'cancelled');
  assert.ok(summary.files < 605);
  assert.equal(report.items.length, summary.files);

  const pending = pullWorkspace(editor, resultIdsOf(report));
  writeFileSync(path.join(folder, 'lib/shop/election.ex'), fixedElection);
  await editor.changeFiles([{ uri: uriOf(folder, 'lib/shop/election.ex'), type: FileChangeType.Changed }]);
  assert.equal((await pending).items.length, 605);
});

test("lintWorkspace reports to the request's progress token, and cancelling the request stops the scan", async (t) => {
  const folder = temporaryFolder(t, 'shop');
  for (let i = 0; i < 600; i++) writeFileSync(path.join(folder, `lib/copy_${i}.ex`), election.replace('Election', `Election${i}`));
  const { editor, told } = await startEditorWithProgress(t, folder, { workspaceDiagnostics: 'off' });
  const cancellation = new CancellationTokenSource();
  editor.connection.onProgress(WorkDoneProgress.type, 'mine', ({ message }) => {
    if (message?.endsWith(' of 605 files')) cancellation.cancel();
  });
  const asked = editor.connection.sendRequest<WorkspaceSummary>(lintWorkspace, { workDoneToken: 'mine' }, cancellation.token);
  const [summary, report] = await Promise.all([asked, pullWhenOffered(editor)]);
  assert.equal(summary.ended, 'cancelled');
  assert.ok(summary.files > 0 && report.items.length < 605);
  assert.deepEqual(told, []);
});

test('lintWorkspace can be cancelled before it starts', async (t) => {
  const { editor } = await startEditorWithProgress(t, temporaryFolder(t, 'shop'), { workspaceDiagnostics: 'off' });
  const cancellation = new CancellationTokenSource();
  const asked = editor.connection.sendRequest<WorkspaceSummary>(lintWorkspace, {}, cancellation.token);
  cancellation.cancel();
  assert.deepEqual(await asked, { files: 0, findings: 0, ended: 'cancelled' });
});

test('lintWorkspace stops at maxFiles', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  const { editor, lint } = await startEditorWithProgress(t, folder, { workspaceDiagnostics: 'off', maxFiles: 3 });
  const [summary] = await Promise.all([lint(), pullWhenOffered(editor)]);
  assert.deepEqual([summary.files, summary.ended], [3, 'maxFiles']);
});
