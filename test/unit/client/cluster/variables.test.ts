import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import test from 'node:test';
import { promisify } from 'node:util';
import { openPipe } from '../../../../client/src/cluster/pipe.node';

test('a variable of 40 kB with a line feed passes the pipe, whatever the PATH', { skip: process.platform === 'win32' }, async (t) => {
  const pipe = await openPipe();
  t.after(pipe.close);
  const LONG = `${'é'.repeat(10_000)}\n=${'x'.repeat(20_000)}`;
  const env = { LONG, NETSPLIT_PIPE: pipe.path, PATH: '/nowhere' };
  const [message] = await Promise.all([pipe.message(0), promisify(execFile)('/bin/sh', ['client/local-cluster/variables.sh'], { env })]);
  const entries = message.split('\0');
  assert.ok(entries.includes(`LONG=${LONG}`));
  assert.ok(entries.includes('PATH=/nowhere'));
});
