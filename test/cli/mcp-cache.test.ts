/** The MCP server reuses its analysis from one call to the next, which never changes an answer. */
import assert from 'node:assert/strict';
import { rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { decide } from '../../cli/src/assistant/tools';
import type { CacheStore } from '../../host/cache-files';
import { createMemoryCacheStore } from '../../host/memory-cache';
import { cacheClearingSource, clusteredApplication, files, inTransaction } from '../support/cross-file';
import { changingProject, randomFrom } from '../support/random-changes';
import { watchRules } from '../support/watch-rules';
import { connect } from './mcp-client';
import { cleanSource, directory, elapsedSource, mix, repository, write } from './netsplit';

const shop = {
  ...files,
  'lib/shop/application.ex': clusteredApplication,
  'lib/prices.ex': cacheClearingSource,
  'lib/updates.ex': inTransaction,
  'lib/elapsed.ex': elapsedSource,
  'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=none\nexport RELEASE_COOKIE=secret\n',
};

const requests = [
  ['check', {}],
  ['check', { paths: ['lib/elapsed.ex'] }],
  ['check', { since: 'main' }],
  ['review_cluster', { evidence: true }],
  ['doctor', {}],
  ['decide', { kind: 'leader', full: true }],
] as const;

test('a later call lints only what has changed', async (t) => {
  const cwd = directory(t, shop);
  const { call } = await connect(t, cwd);
  const linted = watchRules(t);
  await call('check');
  await call('doctor');
  assert.ok(linted().includes('lib/prices.ex'));
  for (const tool of ['check', 'review_cluster', 'doctor']) assert.equal((await call(tool)).failed, false);
  assert.deepEqual(linted(), []);
  write(cwd, { 'lib/elapsed.ex': `# Moves the finding.\n${elapsedSource}` });
  assert.match((await call('check')).text, /^lib\/elapsed\.ex:6: /m);
  assert.deepEqual(linted(), ['lib/elapsed.ex']);
});

test('a repeated decide computes nothing, and so stores nothing', async (t) => {
  const [cwd, memory] = [directory(t, shop), createMemoryCacheStore()];
  let writes = 0;
  const store: CacheStore = <Stored>(prefix?: string) => ({
    ...memory<Stored>(prefix),
    write(key: string, stored: Stored) {
      writes++;
      memory<Stored>(prefix).write(key, stored);
    },
  });
  const first = await decide(cwd, { kind: 'leader' }, {}, store);
  assert.notEqual(writes, 0);
  writes = 0;
  assert.deepEqual([await decide(cwd, { kind: 'leader' }, {}, store), writes], [first, 0]);
});

test('after random changes, simultaneous calls get the answers of a new server', async (t) => {
  const [cwd, random] = [repository(t, shop), randomFrom(5)];
  const change = changingProject(cwd, shop, random);
  const { call } = await connect(t, cwd);
  const seen = requests.map(() => new Set<string>());
  const done: string[] = [];
  for (let round = 0; round < 12; round++) {
    const right = [];
    for (const [tool, args] of requests) right.push(await (await connect(t, cwd)).call(tool, args));
    assert.deepEqual(await Promise.all(requests.map(([tool, args]) => call(tool, args))), right, done.join('\n'));
    for (const [at, { failed, text }] of right.entries()) if (!failed) seen[at]?.add(text);
    done.push(change(), change(), change());
  }
  assert.ok(
    seen.every(({ size }) => size > 1),
    `The changes change each answer: ${seen.map(({ size }) => size)}`,
  );
});

test('an earlier finding is not reported for a file that now links out of the project', async (t) => {
  const cwd = directory(t, { 'mix.exs': mix, 'lib/a.ex': elapsedSource, 'lib/b.ex': cleanSource });
  const { call } = await connect(t, cwd);
  assert.match((await call('check')).text, /clock-wall-elapsed/);
  rmSync(path.join(cwd, 'lib/a.ex'));
  symlinkSync(path.join(directory(t, { 'a.ex': elapsedSource }), 'a.ex'), path.join(cwd, 'lib/a.ex'));
  assert.match((await call('check')).text, /^No findings/);
});
