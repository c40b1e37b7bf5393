/**
 * Models `Horde.DynamicSupervisor` and `Horde.Registry` as of Horde 0.8.4 to 0.10.0: both are a replicated AWLWWMap. When a node
 * disconnects, the remaining nodes restart its processes.
 */
import { hasQuorum } from '../../../core/libraries/quorum';
import type { Protocol } from '../protocol';
import { type AwLwwMap, emptyMap, join, put, read, remove, toMap } from './aw-lww-map';
import { keepSyncing, otherNodes } from './delta-crdt';

const syncInterval = 300;

/**
 * Options:
 * - `distribution: quorum`: use UniformQuorumDistribution.
 * - `members: auto`: the member list shrinks to the visible nodes.
 * - `conflict: swallowed`: a process traps and ignores the exit signal of a name conflict.
 */
export const horde: Protocol<AwLwwMap> = {
  start(host, { distribution, members, conflict }) {
    const { self } = host;
    const name = host.name(self);
    const replica = `${name}/${host.random(1, 1_000_000_000)}`;
    const running = new Set<string>();
    const unregistered = new Set<string>();
    let registry = emptyMap;
    keepSyncing(host, syncInterval, otherNodes(host), () => registry);

    const alive = (): readonly number[] => [self, ...host.connected()].sort((a, b) => a - b);

    function mayStart(): boolean {
      return distribution !== 'quorum' || hordeHasQuorum(alive(), members === 'auto' ? alive() : [self, ...otherNodes(host)]);
    }

    /** Starts and registers a process. The timestamp models which of two pids is newer. */
    function start(key: string): void {
      running.add(key);
      host.hold(key);
      registry = put(registry, replica, key, name, host.monotonic());
    }

    return {
      receive(_from, theirs) {
        registry = join(registry, theirs);
        for (const key of running) {
          const owner = read(registry, key);
          if (owner === undefined || owner === name || unregistered.has(key)) continue;
          if (conflict === 'swallowed') {
            unregistered.add(key);
            host.note(`has lost the name ${key}, but its process traps exits and goes on`);
          } else {
            running.delete(key);
            host.release(key);
            host.note(`stops its process: ${owner} has ${key} too`);
          }
        }
      },
      request(request) {
        const { key } = request;
        const owner = read(registry, key);
        if (owner !== undefined) return host.decline(request, `${owner} has it`);
        if (!mayStart()) return host.fail(request, '{:error, :quorum_not_met}');
        start(key);
        host.accept(request, name);
      },
      nodeDown(peer) {
        for (const [key, owner] of toMap(registry)) {
          // Register local processes again, so that their entries survive the other side's removal when the maps merge.
          if (owner === name && running.has(key)) registry = put(registry, replica, key, name, host.monotonic());
          if (owner !== host.name(peer)) continue;
          registry = remove(registry, key);
          // The strategies hash over the living members; here the first one is chosen.
          if (alive()[0] !== self) continue;
          if (mayStart()) {
            start(key);
            host.note(`starts the process of ${key}, which it lost with ${host.name(peer)}`);
          } else host.note(`does not start the process of ${key}: quorum_not_met`);
        }
      },
      view: () => ({ role: running.size > 0 ? 'runs a process' : '', active: running.size > 0, data: toMap(registry) }),
    };
  },
};

/** With an even number of members Horde leaves the first one out of the count, so that one half of an even split has a quorum. */
export function hordeHasQuorum(alive: readonly number[], members: readonly number[]): boolean {
  const sorted = [...members].sort((a, b) => a - b);
  const counted = sorted.length % 2 === 0 ? sorted.slice(1) : sorted;
  return hasQuorum(alive.filter((node) => counted.includes(node)).length, counted.length);
}
