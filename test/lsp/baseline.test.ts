/** Tests that the server hides findings that the CLI wrote to the baseline named in `.netsplit.json`. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { type CodeAction, FileChangeType, type FullDocumentDiagnosticReport } from 'vscode-languageserver/node';
import { netsplit, write } from '../cli/netsplit';
import { rangeOf, startEditor, temporaryFolder, textAt, uriOf } from './editor';
import { inMemory } from './in-memory';
import { election, wonByHalf } from './texts';
import { type Transport, worker } from './transports';

const configuration = '{ "baseline": "known.json" }';

async function openWithBaseline(t: TestContext, transport: Transport, text: string) {
  const cwd = temporaryFolder(t);
  write(cwd, { '.netsplit.json': configuration, 'lib/a.ex': text });
  const editor = await startEditor(t, transport, { folders: [uriOf(cwd)] });
  const uri = uriOf(cwd, 'lib/a.ex');
  await editor.open(uri, text);
  const lines = async () => (await editor.diagnostics(uri)).map(({ range }) => range.start.line);
  const record = async () => {
    await netsplit(['check', '--write-baseline', 'known.json'], { cwd });
    const refreshed = editor.refresh();
    await editor.changeFiles([{ uri: uriOf(cwd, 'known.json'), type: FileChangeType.Created }]);
    await refreshed;
  };
  return { cwd, editor, uri, lines, record };
}

test('in a browser, a baseline hides squiggles, hovers and fixes as soon as it is written', async (t) => {
  const { cwd, editor, uri, lines, record } = await openWithBaseline(t, worker, election);
  const range = rangeOf(election, wonByHalf);
  const missing = await editor.published(uriOf(cwd, '.netsplit.json'), ({ diagnostics }) => diagnostics.length > 0);
  assert.equal(textAt(configuration, missing.diagnostics[0]!.range), '"known.json"');
  assert.deepEqual(await lines(), [2, 6]);
  assert.match(JSON.stringify(await editor.hover(uri, range.start)), /- Fix: /);

  await record();
  await editor.published(uriOf(cwd, '.netsplit.json'), ({ diagnostics }) => diagnostics.length === 0);
  assert.deepEqual(await lines(), []);
  assert.deepEqual(await editor.codeActions(uri, range), []);
  assert.doesNotMatch(JSON.stringify(await editor.hover(uri, range.start)), /- Fix: /);

  const params = { textDocument: { uri }, range, context: { diagnostics: [] }, includeBaseline: true };
  assert.equal((await editor.connection.sendRequest<FullDocumentDiagnosticReport>('textDocument/diagnostic', params)).items.length, 2);
  assert.ok((await editor.connection.sendRequest<CodeAction[]>('textDocument/codeAction', params))[0]?.edit);

  editor.settings = { showBaseline: true };
  await editor.connection.sendNotification('workspace/didChangeConfiguration', { settings: null });
  assert.deepEqual(await lines(), [2, 6]);
});

test('when a baselined mistake is repeated above it, only the new one is reported and fixed', async (t) => {
  const mistake = (name: string) =>
    `  def ${name}, do: :ets.new(:${name}, []) # netsplit:disable-for-this-line clock-wall-elapsed, drill-state-on-one-node -- a cache\n`;
  const moduleOf = (...functions: string[]) => `defmodule A do\n${functions.join('')}end\n`;
  const { editor, uri, lines, record } = await openWithBaseline(t, inMemory, moduleOf(mistake('old'), mistake('older')));
  assert.deepEqual(await lines(), [1, 2]);
  await record();
  await editor.change(uri, moduleOf(mistake('new'), mistake('old'), mistake('older')));
  assert.deepEqual(await lines(), [1]);
  const [fixAll] = await editor.codeActions(uri, rangeOf(editor.textOf(uri), 'A'), { only: ['source.fixAll'] });
  await editor.apply(fixAll!);
  assert.deepEqual(
    ['new', 'old', 'older'].map((name) => editor.textOf(uri).includes(mistake(name))),
    [false, true, true],
  );
});

test('with one more identical line, the diagnostic names both, and keeps its fix', async (t) => {
  const check = '    length(acks) >= div(length(members), 2)\n';
  const moduleOf = (...names: string[]) =>
    `defmodule A do\n${names.map((name) => `  def ${name}?(acks, members) do\n${check}  end\n`).join('')}end\n`;
  const { editor, uri, lines, record } = await openWithBaseline(t, inMemory, moduleOf('won'));
  assert.deepEqual(await lines(), [2]);
  await record();
  await editor.change(uri, moduleOf('stored', 'won'));
  const [finding = assert.fail(), ...others] = await editor.diagnostics(uri);
  assert.deepEqual(others, []);
  assert.match(String(finding.message), /One of the identical lines 3 and 6 is new/);
  assert.ok((await editor.codeActions(uri, finding.range)).some(({ title }) => title === 'Require one more than half'));
});
