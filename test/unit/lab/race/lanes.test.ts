/** Tests how many parallel lanes (workers) a race run gets, and how they share its scenarios. */
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { Lanes, laneCount } from '../../../../lab/race/lanes';

test('the lanes are limited by scenarios, cores, memory and connections', () => {
  const large = { cores: 16, bytes: 32e9 };
  assert.deepEqual(
    [0, 39, 40, 60, 900].map((scenarios) => laneCount(scenarios, large)),
    [1, 1, 2, 3, 4],
  );
  assert.equal(laneCount(900, { ...large, cores: 2 }), 2);
  assert.equal(laneCount(900, { ...large, bytes: 1.5e9 }), 1);
  assert.deepEqual(
    [-2, 43, 75, 275].map((free) => laneCount(900, large, { own: 22, free })),
    [1, 1, 2, 4],
  );
});

test('with lanes added at any time, each item runs once, one per lane, and none runs on after an error is returned', async () => {
  const property = fc.property(fc.scheduler(), fc.nat(8), fc.nat(16), async (scheduler, count, failing) => {
    const lanes = new Lanes('a');
    for (const lane of 'bc') void scheduler.schedule(Promise.resolve()).then(() => lanes.add(lane));
    const items = Array.from({ length: count }, (_, index) => index);
    const [busy, started] = [new Set<string>(), [] as number[]];
    const work = async (item: number, lane: string) => {
      assert.ok(!busy.has(lane));
      busy.add(lane);
      started.push(item);
      await scheduler.schedule(Promise.resolve());
      busy.delete(lane);
      if (item === failing) throw new Error('failed');
      return item;
    };
    const outcome = await scheduler.waitFor(lanes.map(items, work).catch(({ message }) => message));
    assert.deepEqual(outcome, failing < count ? 'failed' : items);
    assert.equal(busy.size, 0);
    const { length } = started;
    await scheduler.waitIdle();
    assert.deepEqual(started, items.slice(0, length));
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});

test('once the lanes share a store, every result comes from a run that overlapped no other', async () => {
  const property = fc.property(fc.scheduler(), fc.nat(5), async (scheduler, finder) => {
    let isShared = false;
    const lanes = new Lanes('a', () => isShared);
    for (const lane of 'bc') lanes.add(lane);
    const running = new Set<{ item: number; isDisturbed: boolean }>();
    const work = async (item: number) => {
      const run = { item, isDisturbed: false };
      running.add(run);
      await scheduler.schedule(Promise.resolve());
      if (item >= finder) isShared = true;
      if (isShared && running.size > 1) for (const each of running) each.isDisturbed = true;
      running.delete(run);
      return run;
    };
    const items = [0, 1, 2, 3, 4, 5];
    const results = await scheduler.waitFor(lanes.map(items, (item) => lanes.undisturbed(() => work(item))));
    assert.deepEqual([results, lanes.all], [items.map((item) => ({ item, isDisturbed: false })), ['a']]);
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
