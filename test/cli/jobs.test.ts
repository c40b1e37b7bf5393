import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { MessageChannel, Worker } from 'node:worker_threads';
import { createParserThreads } from '../../cli/src/lint/parser-threads';
import { type Batch, stateDone, type WorkerResult } from '../../cli/src/lint/thread-protocol';
import { emptySources } from '../../core/analysis/sources/project-sources';
import { summarise } from '../../core/analysis/summaries/summary';
import { createExtractor } from '../../core/elixir/extract';
import { loadParser } from '../../core/elixir/parser';
import { asProcess, directory, elapsedSource, mix, netsplit, write } from './netsplit';

const withZeroDuration = (json: string): string => json.replace(/"durationMs": \d+/, '"durationMs": 0');

test('the report and the notes are the same for every number of threads', async (t) => {
  const cwd = directory(t, { 'lone/a.ex': elapsedSource, 'lone/binary.ex': 'a\0b', 'other/mix.exs': mix, 'other/lib/a.ex': elapsedSource });
  for (const example of ['inventory', 'inventory-fixed'])
    cpSync(path.resolve('examples', example), path.join(cwd, example), { recursive: true });
  write(cwd, { 'other/.netsplit.json': '{ "rules": { "clock-wall-elapsed": "hint" } }' });
  const args = ['check', '--format', 'json', '--rule', 'kv-get-then-put=error'];
  const alone = await netsplit([...args, '--jobs', '1'], { cwd });
  assert.equal(alone.status, 1);
  assert.match(alone.stderr, /lone\/binary\.ex: not linted: binary/);
  const report = JSON.parse(alone.stdout);
  assert.equal(report.summary.skipped, 1);
  assert.ok(report.findings.length > 30);
  for (const jobs of ['2', '9']) {
    const together = await asProcess([...args, '--jobs', jobs], { cwd });
    assert.equal(withZeroDuration(together.stdout), withZeroDuration(alone.stdout), jobs);
    assert.deepEqual([together.status, together.stderr], [alone.status, alone.stderr], jobs);
  }
});

const web = (alias: string) => ({
  path: 'lib/web.ex',
  text: `defmodule Web do\n  defmacro __using__(_) do\n    quote do\n      alias ${alias}\n    end\n  end\nend\n`,
});
const page = { path: 'lib/page.ex', text: 'defmodule Page do\n  use Web\n  def show(id), do: Repo.get(Post, id)\nend\n' };

const program = path.resolve('dist/parser-thread.js');

// No other test would notice if the worker thread did nothing: runs would only be slower.
test('the parser thread produces the same trees as the main thread, returns summaries, and exits', async () => {
  const { port1, port2 } = new MessageChannel();
  const states = () => new Int32Array(new SharedArrayBuffer(12));
  const files = [web('Shop.Repo'), page, { path: 'lib/a.ex', text: elapsedSource }];
  const workerData: Batch = { files, parsing: states().fill(stateDone, 0, 1), summarising: states(), port: port2 };
  const worker = new Worker(program, { workerData, transferList: [port2], execArgv: [] });
  const results: WorkerResult[] = [];
  port1.on('message', (result) => results.push(result)).postMessage([0, 1]);
  assert.deepEqual((await Promise.all([once(worker, 'exit'), once(port1, 'close')]))[0], [0]);
  const { pack } = await loadParser();
  assert.deepEqual(
    results.map((result) => ('tree' in result ? result : result.index)),
    [{ index: 1, tree: pack(page.text) }, { index: 2, tree: pack(elapsedSource) }, 1],
  );
});

test("a worker's summary is reused only if each `use` expands the same way on the main thread", async (t) => {
  const extract = await createExtractor();
  for (const [alias, isTaken] of [
    ['Shop.Repo', true],
    ['Blog.Repo', false],
  ] as const) {
    const threads = createParserThreads(program, 2);
    t.after(threads.forget);
    const started = once(process, 'worker');
    threads.announce([web('Shop.Repo'), page]);
    threads.summarise([page]);
    const [worker] = await started;
    worker.ref();
    await once(worker, 'exit');

    const texts = new Map([web(alias), page].map((file) => [file.path, file.text]));
    const lowered: string[] = [];
    const counting: typeof extract = (...source) => {
      lowered.push(source[0]);
      return extract(...source);
    };
    const sources = emptySources(counting, undefined, threads).with(texts);
    const summary = sources.at(page.path)?.derived(summarise);
    assert.equal(summary?.functions[0]?.steps[0]?.calls, `${alias}.get`);
    assert.deepEqual(summary, emptySources(extract).with(texts).at(page.path)?.derived(summarise));
    assert.equal(lowered.includes(page.path), !isTaken);
    assert.deepEqual(sources.macros.uses(), [['Web', undefined]], 'the cache has to know of the `use`');
  }
});

test('--jobs rejects an invalid thread count', async (t) => {
  const cwd = directory(t, { 'a.ex': elapsedSource });
  for (const jobs of ['0', '1.5', 'all', '99999']) {
    const { status, stdout, stderr } = await netsplit(['check', '--jobs', jobs], { cwd });
    assert.deepEqual([status, stdout], [2, ''], jobs);
    assert.match(stderr, /`--jobs` must be a whole number from 1 to 9999; got/);
  }
});
