import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import test from 'node:test';
import { temporaryDirectory } from '../support/lab';
import { raEnv, withRa } from '../support/ra';

test('the real :ra fails as the rules say', withRa, () => {
  const script = path.resolve('test/elixir/ra-mistakes.exs');
  const run = spawnSync('elixir', [script], { cwd: temporaryDirectory(), env: { ...process.env, ...raEnv }, encoding: 'utf8' });
  assert.match(run.stdout, /\b6 tests, 0 failures/, run.stdout + run.stderr);
});
