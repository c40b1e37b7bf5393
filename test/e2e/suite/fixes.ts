import assert from 'node:assert/strict';
import { setup, suite, teardown, test } from 'mocha';
import { ConfigurationTarget, commands, Position, type TextDocument, WorkspaceEdit, workspace } from 'vscode';
import { actionsAt, applyCodeAction, applyListedAction, closeAll, open, remove, until, untilFindings } from './editor';
import { fix, quorum, votes, votesFindings } from './texts';

const file = 'lib/votes.ex';

/** Code with a finding that has a safe fix. Tests append it to `votes`. */
const members = `defmodule Shop.Members do
  # netsplit:disable-for-next-line clock-wall-elapsed, drill-state-on-one-node -- a cache
  def start, do: :ets.new(:members, [])
end
`;
const fixedText = votes + members.replace('clock-wall-elapsed, ', '');

async function addMembers({ uri }: TextDocument): Promise<void> {
  const edit = new WorkspaceEdit();
  edit.insert(uri, new Position(4, 0), members);
  assert.ok(await workspace.applyEdit(edit));
  await untilFindings(uri, [...votesFindings, '6 unused-suppression']);
}

suite('Fixes', () => {
  let document: TextDocument;

  setup(async () => {
    ({ document } = await open(file, votes));
    await untilFindings(document.uri, votesFindings);
  });

  teardown(async () => {
    await closeAll();
    await remove(file);
  });

  test('a quick fix changes only its own finding', async () => {
    await applyCodeAction(document, 2, fix);
    assert.equal(document.getText(), votes.replace(', 2)', ', 2) + 1'));
    await untilFindings(document.uri, [`3 ${quorum}`]);
  });

  test('only a safe fix is marked as preferred', async () => {
    await addMembers(document);
    const actions = [...(await actionsAt(document, 2)), ...(await actionsAt(document, 6))];
    assert.deepEqual(
      actions.filter(({ isPreferred }) => isPreferred).map(({ title }) => title),
      ['Remove this rule from the suppression'],
    );
  });

  test('a rule is turned off for a line, and for a file', async () => {
    await applyListedAction(document, 3, `Disable ${quorum} for this line`);
    assert.match(document.lineAt(2).text, /^ {2}# netsplit:disable-for-next-line quorum-half-is-not-majority$/);
    await untilFindings(document.uri, [`2 ${quorum}`]);
    await applyListedAction(document, 2, `Disable ${quorum} for this file`);
    await untilFindings(document.uri, []);
  });

  test('a command applies all safe fixes', async () => {
    await addMembers(document);
    await commands.executeCommand('netsplit.fixAll');
    await until(
      () => document.getText(),
      (text) => text === fixedText,
      'the mended text',
    );
    await untilFindings(document.uri, votesFindings);
  });

  test('codeActionsOnSave applies all safe fixes', async () => {
    await addMembers(document);
    const settings = workspace.getConfiguration('editor', document);
    await settings.update('codeActionsOnSave', { 'source.fixAll.netsplit': 'explicit' }, ConfigurationTarget.Workspace);
    try {
      const edit = new WorkspaceEdit();
      edit.insert(document.uri, new Position(0, 0), '# Votes.\n');
      assert.ok(await workspace.applyEdit(edit));
      assert.ok(await document.save());
      assert.equal(document.getText(), `# Votes.\n${fixedText}`);
      assert.equal(document.isDirty, false);
      await untilFindings(document.uri, [`3 ${quorum}`, `4 ${quorum}`]);
    } finally {
      await settings.update('codeActionsOnSave', undefined, ConfigurationTarget.Workspace);
    }
  });
});
