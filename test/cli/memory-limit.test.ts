/** The command line under `ulimit -v`. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import test from 'node:test';
import { directory, mix } from './netsplit';

const skip = process.platform !== 'linux';
const canRestart = process.allowedNodeEnvironmentFlags.has('--disable-wasm-trap-handler');
const argsWithMemoryLimit = (...args: string[]) => ['-c', 'ulimit -v 4194304 && exec "$@"', 'sh', process.execPath, ...args];
const cli = path.resolve('dist/cli.js');
const files = { 'mix.exs': mix, 'lib/a.ex': 'defmodule A do\n  def run(node), do: :rpc.call(node, A, :run, [])\nend\n' };

test('check and doctor give the same output under a virtual memory limit', { skip: skip || !canRestart }, (t) => {
  const options = { cwd: directory(t, files), encoding: 'utf8' } as const;
  for (const args of [['check', '--no-cache', '--fail-on', 'info', '--jobs', '2'], ['doctor'], ['check', '--unknown']]) {
    const [under, free] = [
      spawnSync('sh', argsWithMemoryLimit(cli, ...args), options),
      spawnSync(process.execPath, [cli, ...args], options),
    ];
    assert.deepEqual([under.status, under.stdout, under.stderr], [free.status, free.stdout, free.stderr]);
  }
});

test('killing the CLI also ends the process that it restarted itself as', { skip: skip || !canRestart }, async (t) => {
  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    const server = spawn('sh', argsWithMemoryLimit(cli, 'mcp'), { cwd: directory(t, files) });
    // Keep stdin open. Node closes it when the child exits, which would end the server regardless of the signal.
    server.stdin.destroy = () => server.stdin;
    server.stdin.write('{"jsonrpc":"2.0","id":1,"method":"ping"}\n');
    await once(server.stdout, 'data');
    server.kill(signal);
    // `close` fires only after the restarted process has exited too, because it shares the pipes.
    assert.deepEqual(await once(server, 'close'), [null, signal]);
    server.stdin.end();
  }
});

test('a Node without --disable-wasm-trap-handler gets a one-line error under a memory limit', { skip }, (t) => {
  const cwd = directory(t, { ...files, 'old.cjs': 'process.allowedNodeEnvironmentFlags = new Set();' });
  const { status, stderr } = spawnSync('sh', argsWithMemoryLimit('-r', './old.cjs', cli, 'check', '--no-cache'), { cwd, encoding: 'utf8' });
  assert.equal(status, 2);
  assert.match(stderr, /^netsplit: the limit on virtual memory \(`ulimit -v`, 4\.0 GB\)[^\n]*Node 20\.15 or later\.\n$/);
});
