/** Tests how calls with `wait` share a run. test/lab/mcp.test.ts does so with real nodes. */
import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { toolInputSchemas } from '../../cli/src/assistant/arguments';
import { PendingRuns } from '../../cli/src/assistant/pending-runs';
import { directory, git, write } from './netsplit';

function open(t: TestContext, hasGit = true) {
  const cwd = directory(t, { 'app/lib/a.ex': '1', 'shared/b.ex': '1', '.gitignore': '*.log\nlocal.exs\n' });
  if (hasGit) git(cwd, 'init', '-q');
  const runs = new PendingRuns(new AbortController().signal);
  const started: { signal: AbortSignal; finish(text: string): void }[] = [];
  const call = (request: object = {}, signal = new AbortController().signal) =>
    runs.answer(
      'race',
      toolInputSchemas.race.parse({ wait: 0, ...request }),
      { cwd, userFlags: [], directory: path.join(cwd, 'app'), signal, progress() {} },
      ({ signal, progress }) =>
        new Promise((finish, reject) => {
          progress('Compiling');
          signal.addEventListener('abort', reject);
          started.push({ signal, finish });
        }),
    );
  return { cwd, call, started };
}

test('later calls wait for the same run, whose result is given once', async (t) => {
  const { call, started } = open(t);
  assert.match(await call(), /^Still running, after \d+ s: Compiling/);
  const [, advice = assert.fail()] = (await call()).split('\n');
  assert.ok(readFileSync('docs/assistant.md', 'utf8').includes(advice), advice);
  started[0]?.finish('first');
  assert.equal(await call({ wait: undefined }), 'first');
  assert.match(await call(), /^Still running/);
  assert.equal(started.length, 2);
});

for (const hasGit of [true, false])
  test(`edited code never gets an earlier result, ${hasGit ? 'with' : 'without'} git`, async (t) => {
    const { cwd, call, started } = open(t, hasGit);
    await call();
    for (const file of ['lib/a.ex', '../shared/b.ex', 'config/local.exs', 'test/netsplit/a.race.exs']) {
      started.at(-1)?.finish('stale');
      write(path.join(cwd, 'app'), { [file]: 'edited' });
      assert.ok((await call()).includes(`started again, because ${path.normalize(file)} changed`), file);
    }
    rmSync(path.join(cwd, 'app/lib/a.ex'));
    await call();
    assert.deepEqual(
      started.slice(-2).map(({ signal }) => signal.aborted),
      [true, false],
    );
    const last = call({ wait: 500 });
    write(cwd, { 'app/lib/c.ex': '1' });
    started.at(-1)?.finish('stale');
    await assert.rejects(last, /Outdated: lib.c\.ex changed/);
  });

test('what a run saves keeps its result, and changed data is named', async (t) => {
  const { cwd, call, started } = open(t);
  await call({ save: true });
  write(path.join(cwd, 'app'), {
    'test/netsplit/a.race.exs': '',
    'project-learnings.md': '',
    'a.log': '',
    '_build/a.ex': '',
    'prices.csv': '',
  });
  started[0]?.finish('result');
  assert.match(await call({ save: true }), /^This run started before prices\.csv changed\..+\nresult$/);
});

test('a run stops when its last call is cancelled, which makes room for another', async (t) => {
  const { call, started } = open(t);
  for (const setup of ['1', '2', '3']) await call({ setup });
  await assert.rejects(call(), /Not started: 3 runs.+"setup":"1"/s);
  const controllers = [new AbortController(), new AbortController()];
  for (const [controller, answer] of controllers.map((each) => [each, call({ setup: '1', wait: 500 }, each.signal)] as const)) {
    assert.equal(started[0]?.signal.aborted, false);
    controller.abort();
    await assert.rejects(answer);
  }
  assert.match(await call(), /^Still running/);
  assert.deepEqual(
    started.map(({ signal }) => signal.aborted),
    [true, false, false, false],
  );
});
