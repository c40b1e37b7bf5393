import assert from 'node:assert/strict';
import test from 'node:test';
import { run } from '../../../../../design/simulate/engine';
import type { Options, Protocol } from '../../../../../design/simulate/protocol';
import { type Entry, type RaftDisk, type RaftMessage, type RaftState, startRaft } from '../../../../../design/simulate/protocols/raft';
import { randomFrom } from '../../../../../design/simulate/random';
import { nodeNames, type Step } from '../../../../../design/simulate/types';

type Raft = Protocol<RaftMessage, RaftDisk>;

/** Wraps the Raft protocol to check its safety properties (figure 3 of the Raft paper) after every event, and collects violations. */
function raftWithSafetyChecks(options: Options = {}, onDisk = (disk: RaftDisk): RaftDisk => disk) {
  const breaches = new Set<string>();
  const leaders = new Map<number, number>();
  const committed: Entry[] = [];

  function check(node: number, { role, term, log, commit }: RaftState): void {
    if (role === 'leader' && !leaders.has(term)) {
      leaders.set(term, node);
      if (committed.some((entry, index) => log[index] !== entry)) breaches.add('Leader completeness');
    }
    if (role === 'leader' && leaders.get(term) !== node) breaches.add('Election safety');
    for (let index = committed.length; index < commit; index++) committed.push(log[index] as Entry);
    if (log[commit - 1] !== committed[commit - 1]) breaches.add('State machine safety');
  }

  const protocol: Raft = {
    start(host, _, disk) {
      let replica: ReturnType<typeof startRaft> | undefined;
      const look = () => replica && check(host.self, replica.state());
      const after: typeof host.after = (delay, act) =>
        host.after(delay, () => {
          act();
          look();
        });
      replica = startRaft({ ...host, after }, options, disk && onDisk(disk));
      const { receive, request } = replica;
      look();
      return {
        ...replica,
        receive(from, message) {
          receive(from, message);
          look();
        },
        request(pending) {
          request(pending);
          look();
        },
      };
    },
  };
  return { protocol, breaches };
}

/** Returns a random schedule of client writes, link and node failures, and clock drift. */
function schedule(seed: number) {
  const next = randomFrom(seed ^ 0x5bd1e995);
  const between = (low: number, high: number) => low + Math.floor(next() * (high - low + 1));
  const names = nodeNames(between(2, 5));
  const anyone = () => names[between(0, names.length - 1)] as string;
  const steps = Array.from({ length: between(10, 40) }, (_, index): readonly Step[] => {
    const at = between(0, 8000);
    const node = anyone();
    const until = at + between(20, 3000);
    switch (between(0, 7)) {
      case 0:
        return [
          { at, do: 'split', groups: [[node], names.filter((name) => name !== node)] },
          { at: until, do: 'heal' },
        ];
      case 1:
        return [
          { at, do: 'crash', node },
          { at: between(0, 1) === 0 ? at + between(1, 50) : until, do: 'restart', node },
        ];
      case 2:
        return [
          { at, do: 'split', groups: [names.filter(() => next() < 0.5)] },
          { at: until, do: 'heal' },
        ];
      case 3:
        return [
          ...names
            .filter((name) => name !== node && next() < 0.7)
            .map((name): Step => ({ at, do: 'cut', link: at % 2 === 0 ? [name, node] : [node, name], oneWay: true })),
          { at: until, do: 'heal' },
        ];
      case 4:
        return [{ at, do: 'drift', node, rate: between(2, 40) / 10 }];
      default:
        return [{ at, do: 'take', node, key: `seat ${between(1, 5)}`, value: String(index), text: '' }];
    }
  }).flat();
  const ending: readonly Step[] = [{ at: 10_000, do: 'heal' }, ...names.map((node): Step => ({ at: 10_000, do: 'restart', node }))];
  const latency: readonly [number, number] = between(0, 1) === 0 ? [1, 10] : [1, 400];
  return {
    nodes: names.length,
    steps: [...steps.sort((a, b) => a.at - b.at), ...ending],
    until: 18_000,
    seed,
    network: { latency },
    silent: true,
  } as const;
}

test('Raft is safe over 1,000 random schedules: one leader a term, no committed entry is lost, no seat is sold twice', () => {
  let accepted = 0;
  for (let seed = 1; seed <= 1000; seed++) {
    const { protocol, breaches } = raftWithSafetyChecks();
    const { operations, clashes } = run(protocol, schedule(seed));
    assert.deepEqual([[...breaches], clashes], [[], []], `seed ${seed}`);
    accepted += operations.filter(({ outcome }) => outcome === 'yes').length;
  }
  assert.ok(accepted > 2000, `only ${accepted} requests were accepted: they prove nothing`);
});

for (const [what, onDisk] of [
  ['forgets its term and its vote in a crash', (disk: RaftDisk) => ({ ...disk, term: 0, votedFor: undefined })],
  ['loses the last entry of its log in a crash', (disk: RaftDisk) => ({ ...disk, log: disk.log.slice(0, -1) })],
] as const) {
  test(`The random schedules catch a faulty Raft that ${what}`, () => {
    const found = Array.from({ length: 1000 }, (_, seed) => seed + 1).find((seed) => {
      const { protocol, breaches } = raftWithSafetyChecks({}, onDisk);
      run(protocol, schedule(seed));
      return breaches.size > 0;
    });
    assert.ok(found, 'not found: the schedules or the checks are blind to it');
  });
}

/** Returns the final leader's role and term after a follower was isolated and then rejoined. */
function leaderAfterIsolation(seed: number, writes: boolean): string | undefined {
  const away = (node: string, from: number, to: number): readonly Step[] => [
    { at: from, do: 'split', groups: [nodeNames(5).filter((name) => name !== node), [node]] },
    { at: to, do: 'heal' },
  ];
  const write: Step = { at: 11_000, do: 'put', node: 'n3', key: 'x', value: '1', text: '' };
  const { frames } = run(raftWithSafetyChecks({}).protocol, {
    nodes: 5,
    seed,
    until: 20_000,
    ...(writes && { network: { latency: [1, 10] } }),
    // Isolate the initial leader n1 first, so that it is a follower during its second isolation.
    steps: [...away('n1', 1000, 4000), ...away('n1', 8000, 14_000), ...(writes ? [write] : [])],
  });
  return frames.at(-1)?.nodes.find(({ active }) => active)?.role;
}

test('An isolated follower does not take the lead when it comes back', () => {
  for (let seed = 1; seed <= 20; seed++) {
    for (const writes of [false, true]) {
      assert.equal(leaderAfterIsolation(seed, writes), 'leader, term 2', `seed ${seed}`);
    }
  }
});
