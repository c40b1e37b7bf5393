/** Scans of the workspace lint only what a change can affect, and report the same as a server without a cache. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { CancellationTokenSource, FileChangeType, WorkDoneProgress } from 'vscode-languageserver/node';
import { createExtractor } from '../../core/elixir/extract';
import { lintWorkspace, reviewOfProject } from '../../core/workspace/protocol';
import { write } from '../cli/netsplit';
import { cacheClearingSource, files, inTransaction } from '../support/cross-file';
import { changingProject, randomFrom } from '../support/random-changes';
import { watchRules } from '../support/watch-rules';
import { startEditor, temporaryFolder, uriOf } from './editor';
import { inMemory, inMemoryWithoutCache } from './in-memory';
import { problemsOf } from './problems';
import { election } from './texts';

const shop = {
  ...files,
  '.netsplit.json': '{ "rules": { "told-before-commit": "warning" } }',
  'lib/base.ex':
    'defmodule Shop.Base do\n  defmacro __using__(_) do\n    quote do\n      def expire(id), do: Cachex.del(:prices, id)\n    end\n  end\nend\n',
  'lib/prices.ex': cacheClearingSource,
  'lib/updates.ex': inTransaction,
  'lib/items.ex': inTransaction.replace('Updates do', 'Items do\n  use Shop.Base').replace('Shop.Prices.changed', 'expire'),
  'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=none\nexport RELEASE_COOKIE=secret\n',
};

async function startOn(t: TestContext, folder: string, transport = inMemory, workspaceDiagnostics = 'all') {
  const editor = await startEditor(t, transport, { folders: [uriOf(folder)], settings: { workspaceDiagnostics, profile: 'strict' } });
  const problems = problemsOf(editor);
  /** Unlike a save, this does not wait for further changes. */
  async function scan() {
    await Promise.all([editor.connection.sendRequest(lintWorkspace, {}), problems.pull()]);
    return problems.all();
  }
  return { editor, problems, scan };
}

async function checkedShop(t: TestContext, opened: keyof typeof shop, scope?: string) {
  const folder = temporaryFolder(t);
  write(folder, { ...shop, 'lib/election.ex': election, 'notes.livemd': `\`\`\`elixir\n${election}\`\`\`\n` });
  const server = await startOn(t, folder, inMemory, scope);
  const uri = uriOf(folder, opened);
  await server.editor.open(uri, shop[opened]);
  await server.problems.pull();
  const isReported = () =>
    server.problems.all()[uriOf(folder, 'lib/updates.ex')]?.some(({ code }) => code === 'told-before-commit') ?? false;
  assert.ok(isReported());
  return { ...server, uri, isReported };
}

test('a save lints the callers of what changed, and no unrelated file', async (t) => {
  const { editor, problems, uri, isReported } = await checkedShop(t, 'lib/prices.ex');
  const linted = watchRules(t);
  await editor.change(uri, `# Moves the related place.\n${cacheClearingSource}`);
  await Promise.all([editor.save(uri), problems.pull()]);
  assert.deepEqual(
    linted().filter((file) => /updates|election|stock|notes/.test(file)),
    ['lib/updates.ex'],
  );
  assert.ok(isReported());
});

test('closing an unchanged tab lints nothing, and keeps its findings', async (t) => {
  const { editor, problems, uri } = await checkedShop(t, 'lib/updates.ex');
  const [before, linted, pending] = [problems.all(), watchRules(t), problems.pull()];
  await editor.close(uri);
  // VS Code pulls a document once more after closing it.
  assert.deepEqual(await editor.diagnostics(uri), before[uri]);
  assert.deepEqual(await pending, [uri]);
  assert.deepEqual([problems.all(), linted()], [before, []]);
});

test('closing the last tab of a project clears its findings in the scope `open`', async (t) => {
  const { editor, problems, uri } = await checkedShop(t, 'lib/prices.ex', 'open');
  await Promise.all([problems.pull(), editor.close(uri)]);
  assert.deepEqual(problems.all(), {});
});

test('closing a tab restores the findings that an undone edit had removed', async (t) => {
  const { editor, problems, uri, scan, isReported } = await checkedShop(t, 'lib/prices.ex');
  await editor.change(uri, cacheClearingSource.replace('del', 'get'));
  await scan();
  assert.ok(!isReported());
  await editor.change(uri, cacheClearingSource);
  await Promise.all([problems.pull(), editor.close(uri)]);
  assert.ok(isReported());
});

test('closed files see the last good version of a file with a syntax error', async (t) => {
  const { editor, uri, scan, isReported } = await checkedShop(t, 'lib/prices.ex');
  const source = 'defmodule Shop.Prices do\n  def changed(id) do\n    inspect(id)\n    Cachex.del(:prices, id)\n  end\nend\n';
  for (const call of ['del', 'get', 'del']) {
    await editor.change(uri, source.replace('del', call));
    await editor.pull(uri);
    await editor.change(uri, source.replace('inspect(id)', 'id <> "'));
    await scan();
    assert.equal(isReported(), call === 'del');
  }
});

function textsIn(folder: string): Map<string, string> {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => statSync(path.join(folder, file)).isFile());
  return new Map(paths.sort().map((file) => [file, readFileSync(path.join(folder, file), 'utf8')]));
}

/** Each replacement changes a finding in another file. Few arbitrary edits do. */
const crossFileEdits = [
  ['lib/prices.ex', 'del', 'get'],
  ['lib/base.ex', 'del', 'get'],
  ['lib/shop/names.ex', 'Horde.Registry', 'Registry'],
  ['lib/shop/application.ex', '[Shop.Leader]', '[]'],
  ['.netsplit.json', 'warning', 'error'],
] as const;

test('cached diagnostics equal fresh ones after random changes', async (t) => {
  // Changes are made in `draft`, and reach the servers either through the disk or as unsaved edits.
  const [draft, folder, random, extract] = [temporaryFolder(t), temporaryFolder(t), randomFrom(1), await createExtractor()];
  const change = changingProject(draft, shop, random);
  write(folder, shop);
  const [cached, uncached] = [await startOn(t, folder), await startOn(t, folder, inMemoryWithoutCache)];
  const unsaved = new Map<string, string>();
  const done: string[] = [];

  async function apply(file: string, text: string | undefined, isSaved: boolean) {
    const uri = uriOf(folder, file);
    if (text === undefined) rmSync(path.join(folder, file));
    else if (isSaved) write(folder, { [file]: text });
    for (const { editor } of [cached, uncached]) {
      if (text !== undefined && !isSaved) await (unsaved.has(uri) ? editor.change(uri, text) : editor.open(uri, text, ''));
      else if (unsaved.has(uri)) await editor.close(uri);
      if (isSaved) await editor.changeFiles([{ uri, type: text === undefined ? FileChangeType.Deleted : FileChangeType.Changed }]);
    }
    if (text === undefined || isSaved) unsaved.delete(uri);
    else unsaved.set(uri, text);
    done.push(`  ${file}: ${isSaved ? 'on disk' : 'unsaved'}`);
  }

  const linted = watchRules(t);
  const count = { cached: 0, uncached: 0, restarts: 0, crossFile: 0 };
  let [texts, shown] = [textsIn(draft), await cached.scan()];
  await uncached.scan();
  for (let round = 0; round < 60; round++) {
    if (random(3) === 0) {
      const [file, from, to] = crossFileEdits[random(crossFileEdits.length)]!;
      write(draft, { [file]: texts.get(file) === shop[file] ? shop[file].replace(from, to) : shop[file] });
      done.push(`toggle ${from} (${file})`);
    } else done.push(change());
    const next = textsIn(draft);
    const changed = [...new Set([...texts.keys(), ...next.keys()])].filter((file) => texts.get(file) !== next.get(file));
    for (const file of changed) await apply(file, next.get(file), !texts.has(file) || !next.has(file) || random(2) === 0);
    linted();
    const found = await cached.scan();
    count.cached += linted().length;
    assert.deepEqual(found, await uncached.scan(), done.join('\n'));
    count.uncached += linted().length;
    // A new server cannot know the last good version of a broken file.
    if (round % 5 === 0 && ![...next].some(([file, text]) => /\.exs?$/.test(file) && extract(file, text).broken)) {
      const fresh = await startOn(t, folder, inMemoryWithoutCache);
      for (const [uri, text] of unsaved) await fresh.editor.open(uri, text, '');
      assert.deepEqual(found, await fresh.scan(), done.join('\n'));
      count.restarts++;
    }
    const others = [...next.keys()].filter((file) => !changed.includes(file)).map((file) => uriOf(folder, file));
    if (changed.every((file) => file.endsWith('.ex')) && others.some((uri) => found[uri]?.length !== shown[uri]?.length)) count.crossFile++;
    [texts, shown] = [next, found];
  }
  for (const kind of ['rename the file', 'delete the file', '.netsplit.json', 'unsaved']) assert.ok(done.join().includes(kind), kind);
  assert.ok(count.crossFile >= 3 && count.restarts >= 3 && count.cached < 0.8 * count.uncached, JSON.stringify(count));
});

test('a review after a scan lints no closed file again, and equals that of a server without a cache', async (t) => {
  const [folder, random] = [temporaryFolder(t), randomFrom(7)];
  const change = changingProject(folder, shop, random);
  const [cached, plain] = [await startOn(t, folder), await startOn(t, folder, inMemoryWithoutCache)];
  const reviewOn = ({ editor }: typeof cached) => editor.connection.sendRequest(reviewOfProject, { uri: uriOf(folder, 'mix.exs') });
  await cached.scan();
  const linted = watchRules(t);
  await reviewOn(cached);
  assert.deepEqual(linted(), []);
  const [reviews, paths] = [new Set<string>(), new Set(Object.keys(shop))];
  for (let round = 0; round < 12; round++) {
    const done = change();
    for (const file of readdirSync(folder, { recursive: true, encoding: 'utf8' })) paths.add(file);
    const changes = [...paths].map((file) => ({ uri: uriOf(folder, file), type: FileChangeType.Changed }));
    for (const { editor } of [cached, plain]) await editor.connection.sendNotification('workspace/didChangeWatchedFiles', { changes });
    const review = await reviewOn(plain);
    assert.deepEqual([await reviewOn(cached), await reviewOn(cached)], [review, review], done);
    reviews.add(JSON.stringify(review));
  }
  assert.ok(reviews.size > 3, 'The changes change the review.');
});

test('a review reports its progress, and stops when it is cancelled', async (t) => {
  const folder = temporaryFolder(t);
  write(folder, shop);
  const { connection } = (await startOn(t, folder)).editor;
  const cancellation = new CancellationTokenSource();
  const kinds: string[] = [];
  connection.onProgress(WorkDoneProgress.type, 'review', ({ kind }) => void kinds.push(kind));
  const request = { uri: uriOf(folder, 'mix.exs'), workDoneToken: 'review' };
  await connection.sendRequest(reviewOfProject, request);
  assert.deepEqual([...new Set(kinds)], ['begin', 'report', 'end']);
  cancellation.cancel();
  await assert.rejects(connection.sendRequest(reviewOfProject, request, cancellation.token), /Cancelled/);
});
