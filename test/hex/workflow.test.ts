import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { parse } from 'yaml';
import { defaultChains } from '../../lab/drill/scenarios/index';
import { mapValues, type Step } from '../action/definition';
import { createOrigin } from '../action/origin';
import { runAction } from '../action/runner';
import { copyLibraries } from './project';
import { env, libraries } from './run';

test("the manual's Phoenix workflow finds the race of a pull request in exactly one of its shards", async () => {
  const [, workflow = ''] =
    /## Phoenix and PostgreSQL on GitHub[\s\S]*?```yaml\n([\s\S]*?)```/.exec(readFileSync('docs/ci.md', 'utf8')) ?? [];
  const { steps, strategy } = parse(workflow).jobs.netsplit;
  const shards: readonly number[] = strategy.matrix.shard;
  const inputs = mapValues(steps.find(({ id }: Step) => id === 'netsplit').with, String);

  const origin = await createOrigin();
  const base = origin.commit();
  cpSync('examples/gifts', origin.root, { recursive: true });
  cpSync(path.join(libraries, 'mix.lock'), path.join(origin.root, 'mix.lock'));
  const head = origin.commit();
  const checkout = origin.checkOut(head);
  copyLibraries(libraries, checkout.workspace);
  const event = ['pull_request', { pull_request: { base: { sha: base }, head: { sha: head } } }] as const;

  const jobs = [];
  for (const shard of shards) {
    const job = await runAction({ ...checkout, event, env, inputs: { ...inputs, shard: `${shard}/${shards.length}` } });
    assert.notEqual(job.status, 2, job.log);
    for (const output of ['sarif', 'picture']) assert.ok(existsSync(job.outputs[output] ?? ''), job.log);
    jobs.push(job);
  }
  const logs = jobs.map(({ log }) => log).join('\n');
  const racing = jobs.filter(({ commands }) => /^::error file=lib\/gifts\/.*race-not-serializable/m.test(commands.join('\n')));
  assert.deepEqual(
    racing.map(({ status }) => status),
    [1],
    logs,
  );
  assert.equal(jobs.filter(({ summary }) => summary.includes('## Netsplit check: failed')).length, 1, logs);
  assert.deepEqual(logs.match(/(?<=^ +survived +)[a-z-]+/gm)?.sort(), defaultChains.flat().sort(), logs);
});
