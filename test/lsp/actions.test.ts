/** Tests the code actions of findings, and the text that they produce. */

import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { type CodeAction, type CodeActionContext, CodeActionTriggerKind, type MarkupContent } from 'vscode-languageserver/node';
import { type Editor, pushCapabilities, rangeOf, startEditor, temporaryFolder, textAt, uriOf } from './editor';
import { inMemory } from './in-memory';
import { elapsed, election, fixedElection, members, quorum, timing, wonByHalf } from './texts';

interface OpenDocument {
  readonly editor: Editor;
  readonly uri: string;
  /** The code actions on the first occurrence of a part of the text. */
  actionsOn(part: string, context?: Partial<CodeActionContext>): Promise<readonly CodeAction[]>;
}

async function openDocument(t: TestContext, text: string, options: Parameters<typeof startEditor>[2] = {}): Promise<OpenDocument> {
  const editor = await startEditor(t, inMemory, options);
  const uri = uriOf(temporaryFolder(t), 'a.ex');
  await editor.open(uri, text);
  return { editor, uri, actionsOn: (part, context) => editor.codeActions(uri, rangeOf(editor.textOf(uri), part), context) };
}

async function applyAction({ editor, uri, actionsOn }: OpenDocument, part: string, title: string): Promise<string> {
  const actions = await actionsOn(part);
  const action = actions.find((candidate) => candidate.title === title);
  assert.ok(action, `no "${title}" among ${actions.map((candidate) => candidate.title).join(', ')}`);
  await editor.apply(action);
  return editor.textOf(uri);
}

const disableLine = `Disable ${quorum} for this line`;
const disableFile = `Disable ${quorum} for this file`;

test('all findings of a rule are fixed at once', async (t) => {
  const document = await openDocument(t, election);
  assert.equal(await applyAction(document, wonByHalf, `Fix all ${quorum} findings`), fixedElection);
});

test('an unsafe fix is not preferred', async (t) => {
  const { actionsOn } = await openDocument(
    t,
    `defmodule A do\n  def f(table) do\n    :global.trans({A, table}, fn -> pop(table) end)\n  end\nend\n`,
  );
  const [fix] = await actionsOn('table}');
  assert.ok(fix?.edit !== undefined && fix.isPreferred !== true);
});

test('disabling a rule for a line inserts a suppression comment above it', async (t) => {
  const document = await openDocument(t, election);
  const text = await applyAction(document, wonByHalf, disableLine);
  assert.equal(text, election.replace(`    ${wonByHalf}`, `    # netsplit:disable-for-next-line ${quorum}\n    ${wonByHalf}`));
  assert.equal((await document.editor.diagnostics(document.uri)).length, 1);
});

test('disabling a rule extends an existing suppression comment', async (t) => {
  const above = '# netsplit:disable-for-next-line clock-wall-elapsed -- measured by hand';
  const document = await openDocument(t, election.replace(`    ${wonByHalf}`, `    ${above}\n    ${wonByHalf}`));
  const text = await applyAction(document, wonByHalf, disableLine);
  assert.ok(
    text.includes(`    # netsplit:disable-for-next-line clock-wall-elapsed, ${quorum} -- measured by hand\n    ${wonByHalf}`),
    text,
  );
});

test('a suppression comment keeps CRLF line endings and tab indentation', async (t) => {
  const text = election.replaceAll('\n', '\r\n').replaceAll('  ', '\t');
  const document = await openDocument(t, text);
  const disabled = await applyAction(document, wonByHalf, disableLine);
  assert.equal(disabled, text.replace(`\t\t${wonByHalf}`, `\t\t# netsplit:disable-for-next-line ${quorum}\r\n\t\t${wonByHalf}`));
});

test('line suppression is not offered inside a heredoc, and uses a trailing comment on its closing line', async (t) => {
  const inHeredoc = `defmodule A do\n  def f(votes, members) do\n    """\n    won: #{length(votes) >= div(length(members), 2)}\n    """\n  end\nend\n`;
  const document = await openDocument(t, inHeredoc);
  const titles = (await document.actionsOn(wonByHalf)).map(({ title }) => title);
  assert.ok(!titles.includes(disableLine), titles.join());
  assert.ok(titles.includes(disableFile), titles.join());

  const afterHeredoc = `defmodule A do\n  def f(votes, members) do\n    {"""\n    text\n    """, length(votes) >= div(length(members), 2)}\n  end\nend\n`;
  await document.editor.change(document.uri, afterHeredoc);
  const text = await applyAction(document, wonByHalf, disableLine);
  assert.equal(text, afterHeredoc.replace(', 2)}', `, 2)} # netsplit:disable-for-this-line ${quorum}`));
});

test('file suppression goes below a shebang, and further rules extend the same comment', async (t) => {
  const script = `#!/usr/bin/env elixir\n${election}${timing}`;
  const document = await openDocument(t, script);
  const once = await applyAction(document, wonByHalf, disableFile);
  assert.equal(once, script.replace('\n', `\n# netsplit:disable-for-this-file ${quorum}\n`));
  const twice = await applyAction(document, 'System.os_time(:millisecond) - started', `Disable ${elapsed} for this file`);
  assert.equal(twice, script.replace('\n', `\n# netsplit:disable-for-this-file ${quorum}, ${elapsed}\n`));
  assert.deepEqual(await document.editor.diagnostics(document.uri), []);
});

test('an unused suppression is tagged as unnecessary, and its fix removes it', async (t) => {
  const comment = `# netsplit:disable-for-next-line ${quorum} -- no longer`;
  const document = await openDocument(t, fixedElection.replace('    length(votes)', `    ${comment}\n    length(votes)`));
  const [unused, ...others] = await document.editor.diagnostics(document.uri);
  assert.equal(others.length, 0);
  assert.equal(unused?.code, 'unused-suppression');
  assert.deepEqual(unused?.tags, [1]);
  const [remove] = await document.actionsOn(quorum, { only: ['quickfix'] });
  await document.editor.apply(remove ?? assert.fail('no fix'));
  assert.equal(document.editor.textOf(document.uri), fixedElection);
});

test('code actions are filtered by the requested kinds, trigger and diagnostics', async (t) => {
  const { editor, uri, actionsOn } = await openDocument(t, `${election}${members}`);
  const kinds = async (context: Partial<CodeActionContext>) => [...new Set((await actionsOn(wonByHalf, context)).map(({ kind }) => kind))];
  assert.deepEqual(await kinds({ only: ['quickfix'] }), ['quickfix']);
  assert.deepEqual(await kinds({ only: ['source'] }), ['source.fixAll.netsplit']);
  assert.deepEqual(await kinds({ only: ['source.fixAll.netsplit'] }), ['source.fixAll.netsplit']);
  assert.deepEqual(await kinds({ only: ['refactor'] }), []);
  assert.deepEqual(await kinds({ only: ['source.fixAll.eslint'] }), []);
  assert.deepEqual(await kinds({ triggerKind: CodeActionTriggerKind.Automatic }), ['quickfix']);

  const [first, second] = await editor.diagnostics(uri);
  const everything = { start: { line: 0, character: 0 }, end: { line: 99, character: 0 } };
  const fixed = async (diagnostics: CodeActionContext['diagnostics']) =>
    (await editor.codeActions(uri, everything, { only: ['quickfix'], diagnostics }))
      .filter(({ title }) => /^(?:Require|Remove) /.test(title))
      .flatMap((action) => action.diagnostics ?? [])
      .map(({ code }) => code);
  assert.deepEqual(await fixed([]), [quorum, quorum, 'unused-suppression']);
  assert.deepEqual(await fixed([{ ...(first ?? assert.fail()), source: 'credo' }]), [quorum, quorum, 'unused-suppression']);
  assert.deepEqual(await fixed([second ?? assert.fail()]), [quorum, quorum]);
});

test('code without findings has no code actions', async (t) => {
  const { actionsOn } = await openDocument(t, fixedElection);
  assert.deepEqual(await actionsOn('defmodule'), []);
});

const withSimulator = { initializationOptions: { commands: ['netsplit.simulate'] } };
const simulationsOf = (actions: readonly CodeAction[]) =>
  actions.filter(({ command }) => command?.command === 'netsplit.simulate').map(({ title, command }) => [title, command?.arguments]);

test('the simulator action is offered only if the rule has a scenario and the client has the command', async (t) => {
  const both = `${election}defmodule Shop.Leader do
  def quorum?(voters) do
    nodes = [node() | Node.list()]
    Enum.count(nodes, &(&1 in voters)) >= div(length(nodes), 2) + 1
  end
end
`;
  const { editor, uri, actionsOn } = await openDocument(t, both, withSimulator);
  assert.deepEqual(simulationsOf(await actionsOn(wonByHalf)), [['Show what happens in a partition', [{ preset: 'half-is-a-quorum' }]]]);
  const everything = { start: { line: 0, character: 0 }, end: { line: 99, character: 0 } };
  assert.deepEqual(simulationsOf(await editor.codeActions(uri, everything)), [
    ['Simulate a partition: quorum-half-is-not-majority', [{ preset: 'half-is-a-quorum' }]],
    ['Simulate a partition: quorum-from-visible-nodes', [{ preset: 'quorum-of-visible-nodes' }]],
  ]);

  const withoutScenario = await openDocument(t, timing, withSimulator);
  assert.deepEqual(simulationsOf(await withoutScenario.actionsOn('System.os_time(:millisecond) - started')), []);
  const withoutCommand = await openDocument(t, election);
  assert.deepEqual(simulationsOf(await withoutCommand.actionsOn(wonByHalf)), []);
});

test('a minimal client gets unversioned edits and no commands', async (t) => {
  const { editor, uri, actionsOn } = await openDocument(t, election, { capabilities: pushCapabilities });
  const actions = await actionsOn(wonByHalf);
  assert.ok(actions.every((action) => action.command === undefined && action.edit?.documentChanges === undefined));
  await editor.apply(actions[0] ?? assert.fail());
  assert.notEqual(editor.textOf(uri), election);
});

test('hover: a client without Markdown gets plain text, also on a rule id in a suppression comment', async (t) => {
  const comment = `# netsplit:disable-for-next-line ${quorum} -- two sides by design`;
  const text = election.replace(`    ${wonByHalf}`, `    ${comment}\n    ${wonByHalf}`);
  const { editor, uri } = await openDocument(t, text, { capabilities: pushCapabilities });
  const hoverOn = async (part: string) => editor.hover(uri, rangeOf(text, part).start);
  const hover = (await hoverOn(quorum)) ?? assert.fail('no hover');
  assert.equal(textAt(text, hover.range ?? assert.fail()), quorum);
  const { kind, value } = hover.contents as MarkupContent;
  assert.equal(kind, 'plaintext');
  assert.match(value, /^quorum-half-is-not-majority: /);
  assert.doesNotMatch(value, /[`*]/);
  assert.match(value, /docs\/rules\/quorum-half-is-not-majority\.md$/);
  assert.equal(await hoverOn('defmodule'), null);
  // The finding is suppressed on this line, but the hover still explains the quorum.
  const suppressed = (await hoverOn(wonByHalf))?.contents as MarkupContent | undefined;
  assert.match(suppressed?.value ?? '', /^Quorum of length\(members\)/);
  const found = (await hoverOn('length(acks)'))?.contents as MarkupContent | undefined;
  assert.match(found?.value ?? '', /^Two majorities always share a member/);
});
