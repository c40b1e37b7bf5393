import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { suite, teardown, test } from 'mocha';
import { commands, EndOfLine, Range, type Uri, WorkspaceEdit, window, workspace } from 'vscode';
import { applyCodeAction, applyListedAction, closeAll, fileAt, open, remove, untilFindings } from './editor';
import { fix, fixedVotes, quorum, votes, votesFindings } from './texts';

suite('Documents', () => {
  teardown(closeAll);

  test('an untitled document gets findings and quick fixes', async () => {
    const document = await workspace.openTextDocument({ language: 'elixir', content: votes });
    await window.showTextDocument(document);
    await untilFindings(document.uri, votesFindings);
    await applyCodeAction(document, 3, fix);
    await untilFindings(document.uri, [`2 ${quorum}`]);
  });

  test('a file outside the workspace gets findings, until its tab closes', async () => {
    const outside = mkdtempSync(path.join(tmpdir(), 'netsplit-outside-'));
    try {
      const { document } = await open(path.join(outside, 'votes.ex'), votes);
      await untilFindings(document.uri, votesFindings);
      // Like another extension, this keeps the document open without a tab.
      await workspace.openTextDocument(document.uri);
      await closeAll();
      await untilFindings(document.uri, []);
    } finally {
      rmSync(outside, { recursive: true });
    }
  });

  test('quick fixes preserve CRLF line endings', async () => {
    const { document } = await open('lib/windows.ex', votes.replaceAll('\n', '\r\n'));
    assert.equal(document.eol, EndOfLine.CRLF);
    await untilFindings(document.uri, votesFindings);
    await applyListedAction(document, 3, `Disable ${quorum} for this line`);
    await applyCodeAction(document, 2, fix);
    await untilFindings(document.uri, []);
    assert.doesNotMatch(document.getText(), /[^\r]\n/);
    await closeAll();
    await remove('lib/windows.ex');
  });

  for (const encoding of ['utf8', 'latin1'] as const) {
    const isValid = encoding === 'utf8';
    const outcome = isValid ? 'changes a file in UTF-8' : 'leaves a file with invalid bytes alone';

    test(`a preview ${outcome}`, async () => {
      const uri = fileAt(`${encoding}.txt`);
      await workspace.fs.writeFile(uri, Buffer.from('# café\n', encoding));
      const start = { line: 0, character: 0 };
      const change = { textDocument: { uri: `${uri}`, version: null }, edits: [{ range: { start, end: start }, newText: 'new\n' }] };
      await commands.executeCommand('_netsplit.previewEdit', { title: 'Add a line', edit: { documentChanges: [change] } });
      await commands.executeCommand('netsplit.applyProposedChanges');
      const text = (await workspace.openTextDocument(uri)).getText();
      await closeAll();
      await workspace.fs.delete(uri);
      assert.equal(text.startsWith('new\n'), isValid);
    });

    test(`netsplit.configure ${outcome}`, async () => {
      const [uri, before] = [fileAt(`${encoding}/.netsplit.json`), Buffer.from('// café\n{}\n', encoding)];
      await workspace.fs.writeFile(uri, before);
      await commands.executeCommand('netsplit.configure', { uri: `${uri}`, change: { cluster: true } });
      const after = await workspace.fs.readFile(uri);
      await workspace.fs.delete(fileAt(encoding), { recursive: true });
      assert.equal(before.equals(after), !isValid);
    });
  }

  test('rapid edits leave no stale findings', async () => {
    const { document } = await open('lib/burst.ex', votes);
    await untilFindings(document.uri, votesFindings);
    for (let round = 0; round < 20; round++) {
      for (const text of [fixedVotes, votes]) await replace(document.uri, text);
    }
    await replace(document.uri, `\n\n${votes}`);
    await untilFindings(document.uri, [`4 ${quorum}`, `5 ${quorum}`]);
    await replace(document.uri, fixedVotes);
    await untilFindings(document.uri, []);
    await closeAll();
    await remove('lib/burst.ex');
  });
});

async function replace(uri: Uri, text: string): Promise<void> {
  const edit = new WorkspaceEdit();
  edit.replace(uri, new Range(0, 0, 1_000_000, 0), text);
  assert.ok(await workspace.applyEdit(edit));
}
