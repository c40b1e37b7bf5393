/** By default, the list of problems has the errors and warnings of every project in which a file was opened. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { FileChangeType, WorkDoneProgressCreateRequest, WorkspaceDiagnosticRequest } from 'vscode-languageserver/node';
import { URI } from 'vscode-uri';
import { rules } from '../../core/rules/index';
import { type FileStatus, fileStatus, lintWorkspace, tabClosed, tabsChanged, type WorkspaceSummary } from '../../core/workspace/protocol';
import { mix, netsplit, write } from '../cli/netsplit';
import { files as crossFile, names as viaHelper } from '../support/cross-file';
import { watchRules } from '../support/watch-rules';
import { type EditorOptions, pullCapabilities, startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory } from './in-memory';
import { problemsOf } from './problems';
import { election, fixedElection, quorum } from './texts';
import { worker } from './transports';

const asInfo = JSON.stringify({ rules: { [quorum]: 'info' } });
const plain = 'defmodule Shop.Plain do\nend\n';
const shop = {
  'mix.exs': mix,
  'lib/plain.ex': plain,
  'lib/vote.ex': election,
  'lib/minor/vote.ex': election,
  'lib/minor/.netsplit.json': asInfo,
};

async function windowOn(t: TestContext, folder: string, options: EditorOptions = {}) {
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], ...options });
  const problems = problemsOf(editor);
  const nameOf = (uri: string): string => path.relative(folder, fileURLToPath(uri)).replaceAll(path.sep, '/');
  return {
    editor,
    problems,
    open: (file: string) => editor.open(uriOf(folder, file), readFileSync(path.join(folder, file), 'utf8'), ''),
    listed: () => Object.keys(problems.all()).map(nameOf).sort(),
    rows: () =>
      Object.entries(problems.all())
        .flatMap(([uri, items]) => items.map(({ range, code, message }) => `${nameOf(uri)}:${range.start.line + 1} ${code} ${message}`))
        .sort(),
    status: async (file: string) => (await editor.connection.sendRequest<FileStatus>(fileStatus, { uri: uriOf(folder, file) })).project,
  };
}

function folderWith(t: TestContext, files: Readonly<Record<string, string>>): string {
  const folder = temporaryFolder(t);
  write(folder, files);
  return folder;
}

async function scanned(t: TestContext, folder: string, file = 'lib/plain.ex', options: EditorOptions = {}) {
  const window = await windowOn(t, folder, options);
  await window.open(file);
  await window.problems.pull();
  return window;
}

async function rowsOfCheck(cwd: string): Promise<readonly string[]> {
  const { stdout } = await netsplit(['check', '--format', 'jsonl', '--no-cache'], { cwd });
  const findings = stdout.split('\n').flatMap((line) => (line ? JSON.parse(line) : []));
  return findings
    .filter(({ severity }) => severity === 'error' || severity === 'warning')
    .map(({ path: file, range, rule, message }) => `${file}:${range.start.line} ${rule} ${message}`)
    .sort();
}

test('the list equals the errors and warnings of `check`, also with a baseline, a comment and a configuration', async (t) => {
  const folder = temporaryFolder(t);
  cpSync('examples/tickets', folder, { recursive: true });
  const all = await rowsOfCheck(folder);
  const window = await scanned(t, folder, 'mix.exs');
  assert.deepEqual(window.rows(), all);
  assert.ok(window.listed().includes('Dockerfile') && window.listed().includes('config/config.exs'));
  const { files, errors, warnings, ...status } = (await window.status('mix.exs')) ?? assert.fail();
  assert.deepEqual([status, errors + warnings], [{ state: 'checked', unchecked: [] }, all.length]);
  assert.ok(errors > 0 && warnings > errors && files > window.listed().length);

  await netsplit(['check', 'config', '--write-baseline', 'known.json'], { cwd: folder });
  write(folder, {
    '.netsplit.json': JSON.stringify({ baseline: 'known.json', exclude: ['lib/tickets_web/**'], rules: { 'clock-unit-missing': 'info' } }),
    'lib/vote.ex': `# netsplit:disable-for-this-file ${quorum}\n${election}`,
  });
  const fewer = await rowsOfCheck(folder);
  assert.ok(!fewer.some((row) => /^config|_web|clock-unit-missing|^lib\/vote/.test(row)), fewer.join('\n'));
  assert.deepEqual((await scanned(t, folder, 'mix.exs')).rows(), fewer);
});

test('a fault that two Dockerfiles share is listed once, and a baseline entry covers both', async (t) => {
  const image = 'FROM elixir:1.17\nRUN mix release\nCOPY start.sh /app/start.sh\nCMD ["/app/start.sh"]\n';
  const folder = folderWith(t, {
    'mix.exs': mix,
    Dockerfile: image,
    'Dockerfile.arm': image,
    'start.sh': '#!/bin/sh\nbin/shop eval Shop.migrate\nbin/shop start\n',
  });
  const window = await scanned(t, folder, 'mix.exs');
  assert.deepEqual([window.listed(), window.rows()], [['Dockerfile'], await rowsOfCheck(folder)]);
  await window.open('Dockerfile.arm');
  assert.equal((await window.editor.diagnostics(uriOf(folder, 'Dockerfile.arm'))).length, 1);

  await netsplit(['check', 'Dockerfile', '--write-baseline', 'known.json'], { cwd: folder });
  write(folder, { '.netsplit.json': '{ "baseline": "known.json" }' });
  assert.deepEqual([(await scanned(t, folder, 'mix.exs')).rows(), await rowsOfCheck(folder)], [[], []]);
});

test('an info shows only while its file is open, and the project stays listed after its last tab has closed', async (t) => {
  const folder = folderWith(t, shop);
  const { editor, problems, listed } = await scanned(t, folder, 'lib/minor/vote.ex');
  const uri = uriOf(folder, 'lib/minor/vote.ex');
  assert.deepEqual(listed(), ['lib/minor/vote.ex', 'lib/vote.ex']);
  const linted = watchRules(t);
  await Promise.all([problems.pull(), editor.close(uri)]);
  assert.deepEqual([listed(), await editor.diagnostics(uri), linted()], [['lib/vote.ex'], [], []]);
});

test('a document without a tab counts as closed, and one outside any project loses its findings', async (t) => {
  const folder = folderWith(t, {
    ...Object.fromEntries(Object.entries(shop).map(([file, text]) => [`app/${file}`, text])),
    'lone.ex': election,
  });
  const { editor, problems, listed, open } = await scanned(t, folder, 'app/lib/minor/vote.ex');
  await editor.connection.sendNotification(tabClosed, { uri: uriOf(folder, 'app/lib/minor/vote.ex') });
  await problems.pull();
  assert.deepEqual(listed(), ['app/lib/vote.ex']);

  await open('lone.ex');
  assert.equal((await editor.diagnostics(uriOf(folder, 'lone.ex'))).length, 2);
  await editor.close(uriOf(folder, 'lone.ex'));
  assert.deepEqual([await problems.pull(), listed()], [[uriOf(folder, 'lone.ex')], ['app/lib/vote.ex']]);
});

test('a tab that is closed without saving leaves no row of the discarded text', async (t) => {
  const folder = folderWith(t, shop);
  const { editor, problems, listed, open } = await windowOn(t, folder);
  const uri = uriOf(folder, 'lib/plain.ex');
  await open('lib/plain.ex');
  await editor.change(uri, election);
  await problems.pull();
  assert.deepEqual(listed(), ['lib/plain.ex', 'lib/vote.ex']);
  // VS Code reverts the document, and may keep it open.
  await editor.change(uri, plain);
  await editor.connection.sendNotification(tabClosed, { uri });
  await problems.pull();
  assert.deepEqual(listed(), ['lib/vote.ex']);
});

test('any tab in a project lists it, without an open document and in any language', async (t) => {
  for (const [file, workspaceDiagnostics] of [
    ['lib/plain.ex', 'project'],
    ['lib/page.html.heex', 'project'],
    ['guide.livemd', 'project'],
    ['README.md', 'open'],
  ] as const) {
    const folder = folderWith(t, {
      'shop/mix.exs': mix,
      'shop/lib/vote.ex': election,
      'other/mix.exs': mix,
      'other/lib/vote.ex': election,
    });
    const { editor, problems, listed } = await windowOn(t, folder, { settings: { workspaceDiagnostics } });
    const showTabs = (...files: string[]) =>
      editor.connection.sendNotification(tabsChanged, { uris: files.map((each) => uriOf(folder, each)) });
    await showTabs('README.md');
    assert.deepEqual(await problems.pull(), []);
    await Promise.all([problems.pull(), showTabs('README.md', `shop/${file}`)]);
    assert.deepEqual(listed(), ['shop/lib/vote.ex'], file);
  }
});

test('reverting a helper brings back the row of a closed caller, which a scan of its unsaved text had removed', async (t) => {
  const folder = folderWith(t, { ...crossFile, '.netsplit.json': '{ "rules": { "global-name-already-started": "error" } }' });
  const { editor, problems, listed, open } = await scanned(t, folder, 'lib/shop/names.ex');
  const helper = uriOf(folder, 'lib/shop/names.ex');
  const before = listed();
  await open('mix.exs');
  await editor.change(helper, viaHelper.replace(/\{:via.*/, 'name'));
  await Promise.all([problems.pull(), editor.save(uriOf(folder, 'mix.exs'))]);
  assert.deepEqual([before, listed()], [['config/prod.exs', 'lib/shop/leader.ex'], ['config/prod.exs']]);
  await Promise.all([problems.pull(), editor.change(helper, viaHelper)]);
  assert.deepEqual(listed(), before);
});

test('the status and Check All Files list the closed files that were not fully checked, unless they are excluded', async (t) => {
  const folder = folderWith(t, {
    ...shop,
    '.netsplit.json': '{ "exclude": ["lib/old/**"] }',
    'lib/broken.ex': 'defmodule Shop.Broken do\n  def total, do: 1 + * 2\nend\n',
    'lib/large.ex': `#${' '.repeat(2 ** 21)}\n`,
    'lib/old/broken.ex': 'defmodule Shop.Old do\n',
  });
  for (const file of ['lib/latin.ex', 'lib/old/latin.ex']) writeFileSync(path.join(folder, file), `# café\n${election}`, 'latin1');
  const { editor, problems, status } = await scanned(t, folder);
  const { unchecked } = (await status('mix.exs')) ?? assert.fail();
  assert.deepEqual(unchecked.map(({ uri, line }) => `${path.basename(uri)}:${line}`).sort(), ['broken.ex:2', 'large.ex:1', 'latin.ex:1']);
  assert.equal(new Set(unchecked.map(({ cause }) => cause)).size, 3);
  const [summary] = await Promise.all([editor.connection.sendRequest<WorkspaceSummary>(lintWorkspace, {}), problems.pull()]);
  assert.deepEqual(summary.unchecked, unchecked);
});

test('dependencies and build output start no scan, and a pull waits until a project is opened', async (t) => {
  const library = { 'deps/lib/mix.exs': mix, 'deps/lib/lib/vote.ex': election };
  const [folder, elsewhere] = [folderWith(t, { ...shop, ...library, '_build/dev/a.ex': election }), folderWith(t, library)];
  const { editor, problems, listed, open, status } = await windowOn(t, folder);
  await open('deps/lib/lib/vote.ex');
  await open('_build/dev/a.ex');
  await editor.open(uriOf(elsewhere, 'deps/lib/lib/vote.ex'), election);
  assert.deepEqual([await problems.pull(), await status('mix.exs')], [[], undefined]);
  const pending = problems.pull();
  await status('mix.exs');
  await open('lib/plain.ex');
  await pending;
  assert.deepEqual(listed(), ['lib/vote.ex']);
});

test('only opened projects are listed, and one outside the folders only while its file is open', async (t) => {
  const [folder, unopened, outside] = [folderWith(t, shop), folderWith(t, shop), folderWith(t, shop)];
  const { editor, problems } = await scanned(t, folder, 'lib/plain.ex', { folders: [uriOf(folder), uriOf(unopened)] });
  await Promise.all([problems.pull(), editor.open(uriOf(outside, 'lib/plain.ex'), plain)]);
  assert.deepEqual(Object.keys(problems.all()), [uriOf(folder, 'lib/vote.ex'), uriOf(outside, 'lib/vote.ex')]);
  await editor.close(uriOf(outside, 'lib/plain.ex'));
  while (uriOf(outside, 'lib/vote.ex') in problems.all()) await problems.pull();
  assert.deepEqual(Object.keys(problems.all()), [uriOf(folder, 'lib/vote.ex')]);
});

test('opening a file costs no more after many others, as in a replacement across the project', async (t) => {
  const names = Array.from({ length: 60 }, (_, at) => `lib/part_${at}/plain.ex`);
  const folder = folderWith(t, { ...shop, ...Object.fromEntries(names.map((name) => [name, plain])) });
  const { editor, problems, listed, open, status } = await windowOn(t, folder);
  const { mock } = t.mock.method(URI, 'parse');
  const lookups: number[] = [];
  for (const name of names) {
    mock.resetCalls();
    await open(name);
    await editor.close(uriOf(folder, name));
    await status(name);
    lookups.push(mock.callCount());
  }
  assert.ok(Math.min(...lookups.slice(-10)) < 2 * Math.max(...lookups.slice(0, 10)), lookups.join());
  await problems.pull();
  assert.deepEqual(listed(), ['lib/vote.ex']);
});

test('saves in quick succession cause one rescan', async (t) => {
  const folder = folderWith(t, shop);
  const { editor, problems, listed } = await scanned(t, folder);
  const pending = problems.pull();
  // A scan after any but the last change would answer the pull while the file still has its findings.
  for (const text of [`\n${election}`, `\n\n${election}`, fixedElection]) {
    write(folder, { 'lib/vote.ex': text });
    await Promise.all([editor.refresh(), editor.changeFiles([{ uri: uriOf(folder, 'lib/vote.ex'), type: FileChangeType.Changed }])]);
    await editor.pull(uriOf(folder, 'lib/plain.ex'));
  }
  await pending;
  assert.deepEqual(listed(), []);
});

test('a client that pulls after each save, and cancels no pull, also gets one rescan', async (t) => {
  const folder = folderWith(t, shop);
  const { editor, problems } = await scanned(t, folder);
  const pulls = [problems.pull(), problems.pull(), problems.pull()];
  await editor.save(uriOf(folder, 'lib/plain.ex'));
  assert.deepEqual(
    (await Promise.all(pulls)).map((uris) => uris.length > 0),
    [false, false, true],
  );
});

test('a scan lints no closed file while the user types, goes on afterwards, and shows no progress', async (t) => {
  const copies = Array.from({ length: 300 }, (_, at) => [`lib/copy_${at}.ex`, election.replace('Election', `Election${at}`)]);
  const folder = folderWith(t, { ...shop, ...Object.fromEntries(copies) });
  const { editor, open, status } = await windowOn(t, folder, { capabilities: { ...pullCapabilities, window: { workDoneProgress: true } } });
  let progresses = 0;
  editor.connection.onRequest(WorkDoneProgressCreateRequest.type, () => void progresses++);
  const [uri, linted] = [uriOf(folder, 'lib/vote.ex'), watchRules(t)];
  await open('lib/vote.ex');
  const begun = new Promise((resolve) => editor.connection.onProgress(WorkspaceDiagnosticRequest.partialResult, 'parts', resolve));
  const scan = editor.connection.sendRequest('workspace/diagnostic', { previousResultIds: [], partialResultToken: 'parts' });
  await begun;
  for (let key = 0; key < 10; key++) {
    await editor.change(uri, `${election}# ${key}\n`);
    await editor.pull(uri);
    if (key > 0) assert.deepEqual(linted(), ['lib/vote.ex']);
    linted();
  }
  assert.equal((await status('lib/vote.ex'))?.state, 'checking');
  await scan;
  assert.deepEqual([(await status('lib/vote.ex'))?.state, linted().length > 0, progresses], ['checked', true, 0]);
});

test('the status says when maxFiles or a failed rule cut the scan short', async (t) => {
  const folder = folderWith(t, shop);
  assert.equal((await (await scanned(t, folder, 'mix.exs', { settings: { maxFiles: 2 } })).status('mix.exs'))?.state, 'maxFiles');
  t.mock.method(rules.find(({ id }) => id === quorum) ?? assert.fail(), 'check', () => assert.fail('a bug in the rule'));
  const { editor, status } = await scanned(t, folder);
  assert.deepEqual(
    (await status('mix.exs'))?.unchecked.map(({ cause }) => cause),
    Array(2).fill(`the rule \`${quorum}\` did not finish`),
  );
  await editor.logged(/failed on .*vote\.ex.*a bug in the rule/);
});

test('turning the check off withdraws the offer of workspace diagnostics and the status', async (t) => {
  const { editor, status } = await scanned(t, folderWith(t, shop));
  editor.settings = { workspaceDiagnostics: 'off' };
  await editor.connection.sendNotification('workspace/didChangeConfiguration', { settings: null });
  while (!editor.registrations.some(({ registerOptions }) => registerOptions?.workspaceDiagnostics === false))
    await editor.registeredNext();
  assert.equal(await status('mix.exs'), undefined);
});

test('Check All Files adds the infos of closed files', async (t) => {
  const { editor, problems, listed, status } = await scanned(t, folderWith(t, shop));
  await Promise.all([editor.connection.sendRequest(lintWorkspace, {}), problems.pull()]);
  assert.deepEqual([listed(), await status('mix.exs')], [['lib/minor/vote.ex', 'lib/vote.ex'], undefined]);
});

test('after Check All Files, the status still lists a closed file that gets a syntax error', async (t) => {
  const folder = folderWith(t, shop);
  const { editor, problems, status } = await scanned(t, folder);
  await Promise.all([editor.connection.sendRequest(lintWorkspace, {}), problems.pull()]);
  const uri = uriOf(folder, 'lib/vote.ex');
  const uncheckedWith = async (text: string) => {
    write(folder, { 'lib/vote.ex': text });
    await Promise.all([problems.pull(), editor.changeFiles([{ uri, type: FileChangeType.Changed }])]);
    return (await status('mix.exs'))?.unchecked.map((file) => file.uri);
  };
  assert.deepEqual(await uncheckedWith('defmodule Shop.Vote do\n'), [uri]);
  assert.equal(await uncheckedWith(election), undefined);
});

test('a browser and a virtual workspace are not offered workspace diagnostics', async (t) => {
  const folder = uriOf(folderWith(t, shop));
  for (const [transport, uri, isOffered] of [
    [inMemory, folder, true],
    [worker, folder, false],
    [inMemory, 'vscode-vfs://github/a/shop', false],
  ] as const) {
    const editor = await startEditor(t, transport, { folders: [uri] });
    assert.equal((await editor.registered('textDocument/diagnostic')).registerOptions.workspaceDiagnostics, isOffered);
  }
});
