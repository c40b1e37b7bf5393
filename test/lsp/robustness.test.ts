/** Tests that diagnostics converge to the final state under heavy load and concurrent changes. */
import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { FileChangeType, type WorkspaceDiagnosticReport } from 'vscode-languageserver/node';
import { pullCapabilities, pushCapabilities, rangeOf, startEditor, temporaryFolder, textAt, uriOf } from './editor';
import { inMemory } from './in-memory';
import { problemsOf } from './problems';
import { election, fixedElection, quorum, wonByHalf, writtenByHalf } from './texts';
import { stdio, worker } from './transports';

const top = { start: { line: 0, character: 0 }, end: { line: 0, character: 0 } };
const isError = ({ type }: { readonly type: number }): boolean => type === 1;

/** Makes the module name unique by appending `i`. */
const withUniqueModule = (text: string, i: number): string => text.replace('Shop.Election', `Shop.Election${i}`);

for (const [name, transport, capabilities] of [
  ['pulled', inMemory, pullCapabilities],
  ['pulled from a worker', worker, pullCapabilities],
  ['published', stdio, pushCapabilities],
] as const) {
  test(`200 files opened and changed at once get the diagnostics of their latest text (${name})`, async (t) => {
    const folder = temporaryFolder(t, 'shop');
    const editor = await startEditor(t, transport, { capabilities, folders: [uriOf(folder)] });
    const files = Array.from({ length: 200 }, (_, i) => ({ i, uri: uriOf(folder, `lib/shop/election_${i}.ex`) }));
    const earlier: Promise<unknown>[] = [];
    for (const { i, uri } of files) {
      await editor.open(uri, withUniqueModule(i % 2 === 0 ? election : fixedElection, i));
      if (capabilities === pullCapabilities) earlier.push(editor.pull(uri));
    }
    // Swap the texts: faulty files become correct, and correct ones faulty.
    for (const { i, uri } of files) await editor.change(uri, withUniqueModule(i % 2 === 0 ? fixedElection : election, i));
    for (const { i, uri } of files) {
      const diagnostics =
        capabilities === pullCapabilities
          ? await editor.diagnostics(uri)
          : (await editor.published(uri, ({ version }) => version === 2)).diagnostics.filter(({ code }) => code === quorum);
      assert.deepEqual(
        diagnostics.map(({ range }) => textAt(editor.textOf(uri), range)),
        i % 2 === 0 ? [] : [wonByHalf, writtenByHalf],
        uri,
      );
    }
    await Promise.all(earlier);
    assert.deepEqual(editor.log.filter(isError), []);
  });
}

test('typing in several files at once: published versions never go backwards, and the last is correct', async (t) => {
  const folder = temporaryFolder(t);
  const editor = await startEditor(t, stdio, { capabilities: pushCapabilities, folders: [uriOf(folder)] });
  const uris = Array.from({ length: 5 }, (_, i) => uriOf(folder, `election_${i}.ex`));
  for (const uri of uris) await editor.open(uri, election);
  for (let round = 0; round < 30; round++) {
    for (const uri of uris) await editor.change(uri, round % 2 === 0 ? '#' : '\n', top);
    // A round trip gives the server time to lint between bursts.
    if (round % 10 === 9) await editor.codeActions(uris[0] ?? '', top);
  }
  for (const uri of uris) await editor.change(uri, fixedElection);
  for (const uri of uris) {
    const last = await editor.published(uri, ({ version }) => version === 32);
    assert.deepEqual(last.diagnostics, []);
    const versions = editor.publications.filter((published) => published.uri === uri).map(({ version }) => version ?? 0);
    assert.deepEqual(
      versions,
      [...versions].sort((a, b) => a - b),
    );
  }
  assert.equal(await editor.shutdown(), 0);
});

test('a 2 MiB file is linted in full, loses its findings above the limit, and regains them below it', async (t) => {
  const editor = await startEditor(t, inMemory, { capabilities: pushCapabilities });
  const uri = uriOf(temporaryFolder(t), 'data.ex');
  const line = `# ${'x'.repeat(125)}\n`;
  const filled = line.repeat(Math.floor((2 * 1024 * 1024 - election.length) / line.length));
  await editor.open(uri, filled + election);
  const opened = await editor.published(uri, ({ version }) => version === 1);
  assert.deepEqual(
    opened.diagnostics.map(({ range }) => textAt(editor.textOf(uri), range)),
    [wonByHalf, writtenByHalf],
  );
  await editor.change(uri, line.repeat(20), top);
  assert.deepEqual((await editor.published(uri, ({ version }) => version === 2)).diagnostics, []);
  await editor.logged(/data\.ex is larger than 2 MiB/);
  assert.equal(await editor.hover(uri, top.start), null);
  await editor.change(uri, '', { start: top.start, end: { line: 20, character: 0 } });
  assert.equal((await editor.published(uri, ({ version }) => version === 3)).diagnostics.length, 2);
});

test('deleting a folder during linting leaves no request unanswered, and open documents keep working', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  for (let i = 0; i < 300; i++) writeFileSync(path.join(folder, `lib/copy_${i}.ex`), withUniqueModule(election, i));
  const editor = await startEditor(t, stdio, { folders: [uriOf(folder)], settings: { workspaceDiagnostics: 'all' } });
  const uri = uriOf(folder, 'lib/shop/election.ex');
  await editor.open(uri, election);
  const problems = problemsOf(editor);
  const scan = problems.pullInParts();
  await scan.begun;
  const pending = [
    scan.ended,
    editor.pull(uri),
    editor.hover(uri, rangeOf(election, wonByHalf).start),
    editor.codeActions(uri, rangeOf(election, wonByHalf)),
  ];
  rmSync(folder, { recursive: true });
  await editor.changeFiles([
    { uri: uriOf(folder), type: FileChangeType.Deleted },
    { uri: uriOf(folder, 'mix.exs'), type: FileChangeType.Deleted },
    { uri: uriOf(folder, 'lib/copy_1.ex'), type: FileChangeType.Deleted },
  ]);
  await Promise.all(pending);
  await editor.change(uri, fixedElection);
  assert.deepEqual(await editor.diagnostics(uri), []);
  await editor.change(uri, election);
  assert.equal((await editor.diagnostics(uri)).length, 2);
  await editor.save(uri);
  await editor.close(uri);
  assert.notDeepEqual(problems.all(), {});
  // The first answer may hold only the closed document, because the rescan after the save is debounced.
  while (Object.keys(problems.all()).length > 0) await problems.pull();
  assert.deepEqual(editor.log.filter(isError), []);
  assert.equal(await editor.shutdown(), 0);
});

test("removing a workspace folder during linting clears only that folder's findings", async (t) => {
  const [leaving, staying] = [temporaryFolder(t, 'shop'), temporaryFolder(t, 'shop')];
  for (let i = 0; i < 100; i++) writeFileSync(path.join(leaving, `lib/copy_${i}.ex`), withUniqueModule(election, i));
  const folders = [uriOf(leaving), uriOf(staying)];
  const editor = await startEditor(t, inMemory, { folders, settings: { workspaceDiagnostics: 'all' } });
  await editor.registered('workspace/didChangeWatchedFiles');
  const pull = (previousResultIds: readonly unknown[] = []) =>
    editor.connection.sendRequest('workspace/diagnostic', { previousResultIds }) as Promise<WorkspaceDiagnosticReport>;
  const pending = pull();
  await editor.connection.sendNotification('workspace/didChangeWorkspaceFolders', {
    event: { added: [], removed: [{ uri: uriOf(leaving), name: 'leaving' }] },
  });
  const previous = (await pending).items.map(({ uri, resultId }) => ({ uri, value: resultId }));
  const { items } = await pull(previous);
  const left = items.filter((item) => item.kind === 'unchanged' || item.items.length > 0).map(({ uri }) => uri);
  assert.ok(left.length > 0);
  assert.deepEqual(
    left.filter((uri) => !uri.startsWith(uriOf(staying))),
    [],
  );
  assert.deepEqual(editor.log.filter(isError), []);
});

test('an untitled document gets diagnostics, hovers and fixes', async (t) => {
  const editor = await startEditor(t, inMemory);
  const uri = 'untitled:Untitled-1';
  await editor.open(uri, election);
  assert.equal((await editor.diagnostics(uri)).length, 2);
  assert.ok(await editor.hover(uri, rangeOf(election, wonByHalf).start));
  const [, fixAll] = await editor.codeActions(uri, rangeOf(election, wonByHalf));
  await editor.apply(fixAll ?? assert.fail('nothing to fix'));
  assert.equal(editor.textOf(uri), fixedElection);
  assert.deepEqual(await editor.diagnostics(uri), []);
});

test('a malformed configuration is reported, and the last valid one stays in effect', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  const file = path.join(folder, '.netsplit.json');
  writeFileSync(file, JSON.stringify({ rules: { [quorum]: 'hint' } }));
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)] });
  const uri = uriOf(folder, 'lib/shop/election.ex');
  await editor.open(uri, election);
  const severities = async () => [...new Set((await editor.diagnostics(uri)).map(({ severity }) => severity))];
  assert.deepEqual(await severities(), [4]);
  await editor.open(uriOf(file), '{}', 'jsonc');
  for (const text of [
    '',
    '[]',
    'null',
    '{"rules"',
    '\u0000',
    '['.repeat(100_000),
    '{ "exclude": ["../.."] }',
    `{ "rules": { "${quorum}": 4 } }`,
  ]) {
    await editor.change(uriOf(file), JSON.stringify({ rules: { [quorum]: 'hint' } }));
    await editor.change(uriOf(file), text);
    assert.deepEqual(await severities(), [4], text.slice(0, 40));
    const { diagnostics } = await editor.published(uriOf(file), (params) => params.diagnostics.length > 0);
    assert.ok(diagnostics.every(({ source, severity }) => source === 'netsplit' && severity === 1));
  }
  assert.deepEqual(editor.log.filter(isError), []);
});

test('malformed project files cause no errors and do not block linting', async (t) => {
  const folder = temporaryFolder(t, 'shop');
  const write = (name: string, text: string | Buffer): void => {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  };
  write('k8s/deep.yaml', `${'['.repeat(50_000)}`);
  write('k8s/deeper.yaml', Array.from({ length: 3000 }, (_, i) => `${' '.repeat(i)}a:`).join('\n'));
  write('k8s/bytes.yaml', Buffer.from([0xff, 0xfe, 0x00]));
  write('k8s/aliases.yaml', `a: &a [x]\n${Array.from({ length: 30 }, (_, i) => `b${i}: &b${i} [*a, *a]\n`).join('')}kind: StatefulSet\n`);
  write('fly.toml', '[[[[');
  write('Dockerfile', 'FROM');
  write('mix.lock', '%{');
  write('config/config.exs', `import Config\nconfig :kernel, ${'['.repeat(20_000)}`);
  write('rel/vm.args.eex', '-setcookie');
  write('.tool-versions', 'erlang ref:master\nelixir');
  write('.gitignore', '[\n\\\n!\n/[z-a]\n');
  const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], settings: { workspaceDiagnostics: 'all' } });
  // Waits until the whole project has been read.
  await editor.connection.sendRequest('workspace/diagnostic', { previousResultIds: [] });
  const uri = uriOf(folder, 'lib/shop/election.ex');
  await editor.open(uri, election);
  assert.equal((await editor.diagnostics(uri)).length, 2);
  assert.deepEqual(editor.log.filter(isError), []);
});
