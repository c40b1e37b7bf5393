import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { NodePool } from '../../../../../lab/drill/planning/node-pool';
import { cgroupLimits } from '../../../../../lab/nodes/machine';
import { writeProject } from '../../../../support/lab';

function ask(pool: NodePool, sizes: readonly number[], signal = new AbortController().signal) {
  const started: { index: number; loaded(): void; end(): void; fail(error: Error): void }[] = [];
  const runs = sizes.map((nodes, index) =>
    pool.run(nodes, signal, (loaded) => new Promise((end, fail) => started.push({ index, loaded, end, fail }))),
  );
  const loadAll = async () => {
    await settled();
    for (const cluster of started) await settled(cluster.loaded());
    return started.map(({ index }) => index);
  };
  return { started, loadAll, ended: Promise.allSettled(runs) };
}

test('few clusters boot at once, more run at once, and a small one does not overtake', async () => {
  const { started, loadAll } = ask(new NodePool(() => ({ cores: 1, bytes: 64e9, freeBytes: 64e9 })), [5, 5, 5, 9, 1]);
  await settled();
  assert.equal(started.length, 1);
  assert.deepEqual(await loadAll(), [0, 1, 2]);
  started[1]?.fail(new Error('A failed cluster makes room too.'));
  assert.deepEqual(await loadAll(), [0, 1, 2, 3, 4]);
});

test('a cluster boots beside earlier ones only while they leave a core idle', async () => {
  const startedOn = async (cores: number) => {
    const { started } = ask(new NodePool(() => ({ cores, bytes: 64e9, freeBytes: 64e9 })), [5, 5, 5, 5]);
    await settled();
    return started.length;
  };
  assert.deepEqual([await startedOn(2), await startedOn(4), await startedOn(16)], [1, 2, 4]);
});

test('clusters run one at a time while memory is short', async () => {
  const machine = { cores: 64, bytes: 64e9, freeBytes: 64e9 };
  const pool = new NodePool(() => machine);
  machine.freeBytes = 1e8;
  const { started, loadAll } = ask(pool, [3, 3, 3, 3]);
  assert.deepEqual(await loadAll(), [0]);
  started[0]?.end();
  assert.deepEqual(await loadAll(), [0, 1]);
  machine.freeBytes = 64e9;
  assert.deepEqual(await loadAll(), [0, 1, 2, 3]);
});

test('an abort ends the wait for room, and frees the place in the queue', async () => {
  const pool = new NodePool(() => ({ cores: 1, bytes: 1e9, freeBytes: 0 }));
  const abort = new AbortController();
  const [first, aborted, last] = [ask(pool, [3]), ask(pool, [3], abort.signal), ask(pool, [3])];
  abort.abort('stop');
  assert.deepEqual(await aborted.ended, [{ status: 'rejected', reason: 'stop' }]);
  first.started[0]?.end();
  assert.deepEqual([await aborted.loadAll(), await last.loadAll()], [[], [0]]);
});

test("a container's limits count, and its file cache is free memory", () => {
  const version2 = writeProject({
    'proc/self/cgroup': '0::/pod/job\n',
    'sys/fs/cgroup/pod/job/memory.max': 'max\n',
    'sys/fs/cgroup/pod/job/cpu.max': '150000 100000\n',
    'sys/fs/cgroup/pod/cpu.max': 'max 100000\n',
    'sys/fs/cgroup/pod/memory.max': '4000\n',
    'sys/fs/cgroup/pod/memory.current': '3900\n',
    'sys/fs/cgroup/pod/memory.stat': 'anon 2400\ninactive_file 1000\nactive_file 500\n',
  });
  assert.deepEqual(cgroupLimits(version2), { cores: 2, freeBytes: 1600 });
  const version1 = writeProject({
    'proc/self/cgroup': '5:memory:/docker/1f\n4:cpu,cpuacct:/docker/1f\n',
    'sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us': '300000\n',
    'sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us': '100000\n',
    'sys/fs/cgroup/memory/memory.limit_in_bytes': '4000\n',
    'sys/fs/cgroup/memory/memory.usage_in_bytes': '3000\n',
    'sys/fs/cgroup/memory/memory.stat': 'inactive_file 50\ntotal_inactive_file 200\n',
  });
  assert.deepEqual(cgroupLimits(version1), { cores: 3, freeBytes: 1200 });
  assert.deepEqual(cgroupLimits(writeProject({})), { cores: Infinity, freeBytes: Infinity });
});
