/** The command line under `ulimit -v`. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import test from 'node:test';
import { directory, mix } from './netsplit';

const skip = process.platform !== 'linux';
const argsWithMemoryLimit = (...args: string[]) => ['-c', 'ulimit -v 4194304 && exec "$@"', 'sh', process.execPath, ...args];
const cli = path.resolve('dist/cli.js');
const files = { 'mix.exs': mix, 'lib/a.ex': 'defmodule A do\n  def run(node), do: :rpc.call(node, A, :run, [])\nend\n' };

test('check and doctor give the same output under a virtual memory limit', { skip }, (t) => {
  const options = { cwd: directory(t, files), encoding: 'utf8' } as const;
  for (const args of [['check', '--no-cache', '--fail-on', 'info', '--jobs', '2'], ['doctor'], ['check', '--unknown']]) {
    const [under, free] = [
      spawnSync('sh', argsWithMemoryLimit(cli, ...args), options),
      spawnSync(process.execPath, [cli, ...args], options),
    ];
    assert.deepEqual([under.status, under.stdout, under.stderr], [free.status, free.stdout, free.stderr]);
  }
});
