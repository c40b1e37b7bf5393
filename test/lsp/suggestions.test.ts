/** Suggestions in the light bulb, and the action that declares a cluster. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import {
  type CodeAction,
  DiagnosticSeverity,
  FileChangeType,
  type MarkupContent,
  MessageType,
  type SnippetTextEdit,
} from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { SnippetParser } from 'vscode-snippet-parser';
import { shapesProject } from '../support/edit-shapes';
import { oneCause, zones } from '../support/one-cause';
import { pullCapabilities, rangeOf, startEditor, temporaryFolder, textAt, uriOf } from './editor';
import { inMemory } from './in-memory';

const snippetCapabilities = {
  ...pullCapabilities,
  workspace: {
    ...pullCapabilities.workspace,
    workspaceEdit: { documentChanges: true, snippetEditSupport: true, resourceOperations: ['create' as const] },
  },
};

/** Opens `lib/prices.ex`, with `text` if given, in a project that shows no sign of a cluster. */
async function openDocument(t: TestContext, text: string | undefined, capabilities = pullCapabilities, files: Record<string, string> = {}) {
  const folder = temporaryFolder(t, 'no-cluster');
  for (const [name, content] of Object.entries(files)) writeFileSync(path.join(folder, name), content);
  const commands = ['netsplit.explainRule', 'netsplit.simulate', 'netsplit.design'];
  const editor = await startEditor(t, inMemory, { capabilities, folders: [uriOf(folder)], initializationOptions: { commands } });
  const uri = uriOf(folder, 'lib/prices.ex');
  await editor.open(uri, text ?? readFileSync(path.join(folder, 'lib/prices.ex'), 'utf8'));
  const actionsOn = (part: string) => editor.codeActions(uri, rangeOf(editor.textOf(uri), part), { only: ['quickfix'] });
  return { editor, folder, uri, actionsOn };
}

const changesOf = (action: CodeAction | undefined) => JSON.parse(JSON.stringify(action?.edit?.documentChanges));
const applyTextEdits = (text: string, edits: never[]) => TextDocument.applyEdits(TextDocument.create('', '', 0, text), edits);

/** The key contains text that snippet syntax would read as a variable, a tab stop and an escape. */
const counter = `defmodule Counter do
  def decrement(id) do
    value = Storage.get("$HOME \${1} \\\\ #{id}")
    Storage.put("$HOME \${1} \\\\ #{id}", value - 1)
  end
end
`;

test('edits come first and Disable last; no suggestion is preferred or part of fixing all', async (t) => {
  const { editor, uri, actionsOn } = await openDocument(t, counter);
  const actions = await actionsOn('Storage.put');
  assert.deepEqual(
    actions.map(({ title }) => title.split(' ')[0]).filter((word) => word !== 'Show' && word !== 'Design'),
    ['Write', 'Explain', 'Disable', 'Disable'],
  );
  assert.ok(actions.every(({ isPreferred }) => !isPreferred));
  assert.deepEqual(await editor.codeActions(uri, rangeOf(counter, 'Storage.put'), { only: ['source.fixAll'] }), []);
  const hover = await editor.hover(uri, rangeOf(counter, 'Storage.put').start);
  assert.match((hover!.contents as MarkupContent).value, /- Fix: Write with a compare-and-set.* \(fill in\)/);
});

test('a snippet edit has a tab stop, and expands to the text that other clients get', async (t) => {
  const [plain, snippets] = await Promise.all([openDocument(t, counter), openDocument(t, counter, snippetCapabilities)]);
  await plain.editor.apply((await plain.actionsOn('Storage.put'))[0]!);
  assert.deepEqual(await plain.editor.diagnostics(plain.uri), []);

  const [{ edits }] = changesOf((await snippets.actionsOn('Storage.put'))[0]);
  assert.match(edits[0].snippet.value, /Storage\.\$\{1:compare_and_set\}\(/);
  for (const edit of edits) if (edit.snippet) edit.newText = new SnippetParser().parse(edit.snippet.value).toString();
  assert.equal(applyTextEdits(counter, edits), plain.editor.textOf(plain.uri));
});

test('different tab stops of an edit are numbered in the order of the code', async (t) => {
  const storage = `defmodule Storage do
  def get(key), do: Backend.get(key)
  def put(key, value), do: Backend.put(key, value)
  def compare_and_set(key, old, new), do: Backend.swap(key, old, new)
end
`;
  const { actionsOn } = await openDocument(t, counter + storage, snippetCapabilities);
  const [{ edits }] = changesOf((await actionsOn('Storage.put'))[0]);
  const text = edits.map(({ snippet }: SnippetTextEdit) => snippet.value).join('');
  assert.match(text, /Storage\.\$\{1:compare_and_set\}\(.*\$\{2:\{:error, :conflict\\\}\}/s);
});

test('if one edit has a tab stop, all edits of the document are snippets that start at column 0', async (t) => {
  const { actionsOn } = await openDocument(t, shapesProject['lib/peers.ex'], snippetCapabilities);
  const [{ edits }] = changesOf((await actionsOn('Process.alive?'))[0]);
  assert.deepEqual(
    edits.map(({ range, snippet }: SnippetTextEdit) => [range.start.character, snippet.value.includes('${1:')]),
    [
      [0, false],
      [0, true],
    ],
  );
});

test('a small edit’s caveat is a message after the edit, and is not in the hover', async (t) => {
  const text = shapesProject['lib/events.ex'] ?? '';
  const { editor, uri, actionsOn } = await openDocument(t, text);
  const caveat = 'Its default scope has to be running.';
  const hover = await editor.hover(uri, rangeOf(text, ':pg2').start);
  assert.ok((hover!.contents as MarkupContent).value.includes('\n- Fix: Use :pg\n\n[Explain '));
  const [action] = await actionsOn(':pg2');
  const shown = new Promise((resolve) => editor.connection.onNotification('window/showMessage', resolve));
  await editor.connection.sendRequest('workspace/executeCommand', action?.command);
  assert.deepEqual(await shown, { type: MessageType.Info, message: caveat });
  await assert.rejects(
    editor.connection.sendRequest('workspace/executeCommand', { command: action?.command?.command }),
    /with their arguments/,
  );
});

test('each suggestion link in a hover has its own line and matches a code action', async (t) => {
  const editor = await startEditor(t, inMemory, { initializationOptions: { commandLinks: true } });
  const uri = uriOf(temporaryFolder(t), 'counter.ex');
  await editor.open(uri, counter);
  const range = rangeOf(counter, 'Storage.put');
  const { value } = (await editor.hover(uri, range.start))!.contents as MarkupContent;
  const links = [...value.matchAll(/^- Fix: \[(.+)\]\(command:netsplit\.applyFix\?(\S+)\) *$/gm)];
  const titles = (await editor.codeActions(uri, range)).slice(0, 1).map(({ title }) => title);
  assert.deepEqual(
    links.map(([, text, query = '']) => [text, JSON.parse(decodeURIComponent(query))[0].title]),
    titles.map((title) => [title, title]),
  );
});

test('an election’s hover has the reason and the fix, and its preview has the caveat', async (t) => {
  const workspaceEdit = { documentChanges: true, changeAnnotationSupport: {} };
  const capabilities = { ...pullCapabilities, workspace: { ...pullCapabilities.workspace, workspaceEdit } };
  const { editor, uri, actionsOn } = await openDocument(t, standby, capabilities);
  const [{ range } = assert.fail('no finding')] = await editor.diagnostics(uri);
  const { value } = (await editor.hover(uri, range.start))!.contents as MarkupContent;
  assert.match(value, /^.+\.\n\n(?:- Fix: .+\n)+\n\[Explain .+$/);
  const [action] = await actionsOn(textAt(editor.textOf(uri), range));
  const caveat = action?.command?.arguments?.[0] ?? assert.fail('no caveat');
  assert.equal(action?.edit?.changeAnnotations?.preview?.description, caveat);
});

test('a suggestion is formatted for the line length in .formatter.exs', async (t) => {
  const { editor, folder, uri, actionsOn } = await openDocument(t, counter, pullCapabilities, {
    '.formatter.exs': '[\n  # line_length: 200,\n  line_length: 60\n]\n',
  });
  const editsNow = async () => JSON.stringify((await actionsOn('Storage.put'))[0]?.edit);
  const wrapped = await editsNow();
  const formatter = uriOf(folder, '.formatter.exs');
  await editor.open(formatter, '[line_length: 200]\n');
  assert.notEqual(await editsNow(), wrapped);
  await editor.close(formatter);
  await editor.apply((await actionsOn('Storage.put'))[0]!);
  assert.match(editor.textOf(uri), /case Storage\.compare_and_set\(\n/);
});

const standby = readFileSync('test/fixtures/four-bugs/lib/depot/standby.ex', 'utf8');

async function firstAction(...given: Parameters<typeof openDocument>): Promise<CodeAction> {
  const { editor, uri } = await openDocument(...given);
  const [{ range } = assert.fail('no finding')] = await editor.diagnostics(uri);
  return (await editor.codeActions(uri, range))[0] ?? assert.fail('no action');
}

test('a long edit asks for confirmation where the client can preview it, and a short one does not', async (t) => {
  const previewing = {
    ...pullCapabilities,
    workspace: { ...pullCapabilities.workspace, workspaceEdit: { documentChanges: true, changeAnnotationSupport: {} } },
  };
  const [long, plain] = [await firstAction(t, standby, previewing), await firstAction(t, standby)];
  const annotation = { label: long.title, needsConfirmation: true, description: long.command?.arguments?.[0] };
  assert.deepEqual([long.edit?.changeAnnotations, plain.edit?.changeAnnotations], [{ preview: annotation }, undefined]);
  assert.deepEqual(
    changesOf(long)[0].edits,
    changesOf(plain)[0].edits.map((edit: object) => ({ ...edit, annotationId: 'preview' })),
  );
  assert.deepEqual(Object.keys((await firstAction(t, counter, previewing)).edit ?? {}), ['documentChanges']);
});

test('with PostgreSQL, the wizard comes before the template of an election', async (t) => {
  const mix = 'defmodule A.MixProject do\n  use Mix.Project\n  def project, do: [app: :a, deps: [{:postgrex, "~> 0.19"}]]\nend\n';
  assert.equal((await firstAction(t, standby, pullCapabilities, { 'mix.exs': mix })).title, 'Design this…');
});

test('the first action of a finding without an edit opens the corrected example', async (t) => {
  const { title, command } = await firstAction(t, 'defmodule A do\n  def evict(node), do: Node.disconnect(node)\nend\n');
  assert.deepEqual([title, command?.arguments], ['Show how to fix this', ['node-disconnect-overlap', 'Evicting one node']]);
});

const declareClusterAction = async ({ actionsOn }: Awaited<ReturnType<typeof openDocument>>) =>
  (await actionsOn('System.schedulers_online')).find(({ title }) => title.startsWith('Declare a cluster'));

test("declaring a cluster creates .netsplit.json and raises the finding's severity", async (t) => {
  const project = await openDocument(t, undefined, snippetCapabilities);
  const { editor, folder, uri } = project;
  const severities = async () => (await editor.diagnostics(uri)).map(({ severity }) => severity);
  assert.deepEqual(await severities(), [DiagnosticSeverity.Information]);
  const [created, { edits }] = changesOf(await declareClusterAction(project));
  assert.deepEqual(created, { kind: 'create', uri: uriOf(folder, '.netsplit.json') });
  writeFileSync(path.join(folder, '.netsplit.json'), applyTextEdits('', edits));
  await editor.changeFiles([{ uri: created.uri, type: FileChangeType.Created }]);
  assert.deepEqual(await severities(), [DiagnosticSeverity.Error]);
  assert.equal(await declareClusterAction(project), undefined);
});

test('declaring a cluster keeps the comments and line ends of a configuration', async (t) => {
  const configuration = '{\r\n\t// Why.\r\n\t"profile": "default"\r\n}\r\n';
  const [{ edits }] = changesOf(
    await declareClusterAction(await openDocument(t, undefined, snippetCapabilities, { '.netsplit.json': configuration })),
  );
  const result = applyTextEdits(configuration, edits);
  assert.equal(result.replace('\t"cluster": true,\r\n', ''), configuration);
  assert.notEqual(result, configuration);
});

test('the last action turns the rule off for the project, before the configuration is saved', async (t) => {
  const { editor, uri, actionsOn } = await openDocument(t, undefined, snippetCapabilities, { '.netsplit.json': '{}' });
  const action = (await actionsOn('System.schedulers_online')).at(-1)!;
  assert.equal(action.title, 'Disable pubsub-pool-size-varies for this project');
  await editor.apply(action);
  assert.deepEqual(await editor.diagnostics(uri), []);
});

test('for a client that cannot create files, the Declare a cluster title names the setting to add', async (t) => {
  const action = await declareClusterAction(await openDocument(t, undefined));
  assert.match(action?.title ?? '', /set "cluster": true in \.netsplit\.json/);
  assert.deepEqual(changesOf(action), []);
});

test('findings with one cause form one diagnostic, and each related location has its own edit', async (t) => {
  const folder = temporaryFolder(t, 'no-cluster');
  for (const [name, content] of Object.entries(oneCause)) writeFileSync(path.join(folder, name), content);
  const editor = await startEditor(t, inMemory, { capabilities: snippetCapabilities, folders: [uriOf(folder)] });
  const uri = uriOf(folder, 'lib/zones.ex');
  await editor.open(uri, zones);
  const [diagnostic, ...more] = await editor.diagnostics(uri);
  assert.deepEqual([diagnostic?.relatedInformation?.slice(1).map(({ location }) => location.range.start.line), more], [[7, 8], []]);
  const [action] = await editor.codeActions(uri, rangeOf(zones, 'South'), { only: ['quickfix'] });
  assert.deepEqual(action?.diagnostics, [diagnostic]);
  assert.match(applyTextEdits(zones, changesOf(action)[0].edits), /Ledger,\n {6}\{South/);

  // Suppression must work although its comment shifts the positions by which the rule looks up the children.
  const actions = await editor.codeActions(uri, rangeOf(zones, 'South'), { only: ['quickfix'] });
  const [line, file] = actions.filter(({ title }) => title.startsWith('Disable'));
  assert.match(applyTextEdits(zones, changesOf(line)[0].edits), /disable-for-next-line child-uses-later-sibling\n {6}\{South/);
  await editor.apply(file!);
  assert.deepEqual(await editor.diagnostics(uri), []);
});

test('an edit to a closed file is made for its text on disk, although no event has reported the change', async (t) => {
  const application =
    'defmodule App do\n  use Application\n  def start(_, _), do: Supervisor.start_link([Repo], strategy: :one_for_one)\nend\n';
  const text = 'defmodule Workers do\n  def all, do: :pg.get_members(:workers)\nend\n';
  const before = { 'lib/application.ex': application, '.netsplit.json': '{}' };
  const { editor, folder, uri, actionsOn } = await openDocument(t, text, snippetCapabilities, before);
  await editor.diagnostics(uri);
  const after = { 'lib/application.ex': `# Starts the shop.\n${application}`, '.netsplit.json': '// Why.\n{}' };
  for (const [name, content] of Object.entries(after)) writeFileSync(path.join(folder, name), content);
  const changes = (await actionsOn(':pg.get_members')).flatMap((action) => (action.edit ? changesOf(action) : []));
  const edited = (name: keyof typeof after) =>
    applyTextEdits(after[name], changes.find((change) => change.textDocument.uri === uriOf(folder, name)).edits);
  assert.match(edited('lib/application.ex'), /^# Starts the shop\.\ndefmodule App do\n.*start_link\(\s*\[[^R]*:pg.*Repo\s*\]/s);
  assert.match(edited('.netsplit.json'), /^\/\/ Why\.\n\{.*"cluster"|^\/\/ Why\.\n\{.*"off"/s);
});
