/** A map as `delta_crdt` keeps it: every node answers from its own copy, and the copies are joined every 200 ms. */
import { apply, type Host, type PendingRequest, type Protocol, sum } from '../protocol';
import { type AwLwwMap, emptyMap, join, put, read, remove, toMap } from './aw-lww-map';

const syncInterval = 200;

/** Separates a counter's name from the counting node's id. No key contains this character. */
const separator = '\u0000';

/** Sends `state()` to each of `nodes` every `interval` milliseconds. */
export function keepSyncing<Message>(host: Host<Message>, interval: number, nodes: readonly number[], state: () => Message): void {
  host.after(host.random(1, interval), function sync() {
    for (const node of nodes) host.send(node, state());
    host.after(interval, sync);
  });
}

export function otherNodes({ self, size }: Pick<Host<never>, 'self' | 'size'>): readonly number[] {
  return Array.from({ length: size }, (_, node) => node).filter((node) => node !== self);
}

/**
 * Options:
 * - `neighbours: one-way`: `set_neighbours/2` is called on one side only.
 * - `keys`: counters use `one` shared key (get, add, put), a key `per-node`, or a key `per-boot`.
 * - `clock: wall`: timestamps come from the wall clock, as in the generated `Type` and the library before 0.5.
 */
export const deltaCrdt: Protocol<AwLwwMap> = {
  start(host, { neighbours, keys = 'per-boot', clock }) {
    // Like the library, pick a new random replica id at each start.
    const replica = `${host.name(host.self)}/${host.random(1, 1_000_000_000)}`;
    const targets = otherNodes(host).filter((node) => neighbours !== 'one-way' || node > host.self);
    const counterSuffix = keys === 'one' ? '' : `${separator}${keys === 'per-node' ? host.name(host.self) : replica}`;
    let map = emptyMap;
    keepSyncing(host, syncInterval, targets, () => map);

    /** Returns the map's values, summing the per-node keys of each counter. */
    function values(): Map<string, string> {
      const sums = new Map<string, string>();
      for (const [key, value] of toMap(map)) {
        const [name = key, part] = key.split(separator);
        sums.set(name, part === undefined ? value : sum(sums.get(name) ?? '0', value));
      }
      return sums;
    }

    function request(request: PendingRequest): void {
      const key = request.do === 'add' ? request.key + counterSuffix : request.key;
      const own = new Map([[key, read(map, key)]].filter((entry): entry is [string, string] => entry[1] !== undefined));
      const refusal = apply(own, { ...request, key });
      if (refusal !== undefined) {
        host.decline(request, refusal);
        return;
      }
      const before = values().get(key);
      if (request.do === 'remove') map = remove(map, key);
      else if (request.do !== 'read') map = put(map, replica, key, own.get(key) ?? '', clock === 'wall' ? host.wall() : host.monotonic());
      host.accept(request, request.do === 'take' ? request.value : before);
    }

    return {
      receive(_from, theirs) {
        map = join(map, theirs);
      },
      request,
      view: () => ({ role: '', data: values() }),
    };
  },
};
