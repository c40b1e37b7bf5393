/** The command line under `ulimit -v`. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import test from 'node:test';
import { directory, mix } from './netsplit';

const skip = process.platform !== 'linux';
const canRestart = process.allowedNodeEnvironmentFlags.has('--disable-wasm-trap-handler');
const limited = (...args: string[]) => ['-c', 'ulimit -v 4194304 && exec "$@"', 'sh', process.execPath, ...args];
const cli = path.resolve('dist/cli.js');
const files = { 'mix.exs': mix, 'lib/a.ex': 'defmodule A do\n  def run(node), do: :rpc.call(node, A, :run, [])\nend\n' };

test('commands that parse give what they give without a limit', { skip: skip || !canRestart }, (t) => {
  const options = { cwd: directory(t, files), encoding: 'utf8' } as const;
  for (const args of [['check', '--no-cache', '--fail-on', 'info', '--jobs', '2'], ['doctor'], ['check', '--unknown']]) {
    const [under, free] = [spawnSync('sh', limited(cli, ...args), options), spawnSync(process.execPath, [cli, ...args], options)];
    assert.deepEqual([under.status, under.stdout, under.stderr], [free.status, free.stdout, free.stderr]);
  }
});

test('no process outlives the one that was started', { skip: skip || !canRestart }, async (t) => {
  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    const server = spawn('sh', limited(cli, 'mcp'), { cwd: directory(t, files) });
    // Node closes the pipe to a child that has exited, which would end the server anyway.
    server.stdin.destroy = () => server.stdin;
    server.stdin.write('{"jsonrpc":"2.0","id":1,"method":"ping"}\n');
    await once(server.stdout, 'data');
    server.kill(signal);
    // The other process holds the same pipes.
    assert.deepEqual(await once(server, 'close'), [null, signal]);
    server.stdin.end();
  }
});

test('a Node without the flag gets one sentence', { skip }, (t) => {
  const cwd = directory(t, { ...files, 'old.cjs': 'process.allowedNodeEnvironmentFlags = new Set();' });
  const { status, stderr } = spawnSync('sh', limited('-r', './old.cjs', cli, 'check', '--no-cache'), { cwd, encoding: 'utf8' });
  assert.equal(status, 2);
  assert.match(stderr, /^netsplit: the limit on virtual memory \(`ulimit -v`, 4\.0 GB\)[^\n]*Node 20\.15 or later\.\n$/);
});
