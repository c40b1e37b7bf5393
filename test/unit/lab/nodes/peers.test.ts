/** Tests how the lab ends a suite's peers. `lab/fence.test.ts` does so with real nodes. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import test from 'node:test';
import { hasExited } from '../../../../lab/nodes/directories';
import { endPeers } from '../../../../lab/nodes/peers';
import { directory } from '../../../cli/netsplit';

const onUnix = { skip: process.platform === 'win32' && 'The lab does not run on Windows.' };

test('a peer that no longer listens is awaited, and gets no signal', onUnix, async (t) => {
  const peer = spawn(process.execPath, ['-e', 'process.stdin.resume()']);
  t.after(() => peer.kill());
  const exited = once(peer, 'exit');
  const sockets = directory(t, { [peer.pid!]: '' });
  assert.equal(hasExited(peer.pid!), false);
  peer.stdin.end();
  await endPeers(sockets);
  assert.equal(hasExited(peer.pid!), true);
  assert.deepEqual(await exited, [0, null]);
});
