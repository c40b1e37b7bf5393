/** Models `Phoenix.Tracker`: each node tracks its own clients, and merges in the lists of the nodes that it can reach. */
import type { Protocol } from '../protocol';
import { keepSyncing, otherNodes } from './delta-crdt';

/** Milliseconds between broadcasts. The library's `broadcast_period` is longer: 1.5 seconds. */
const broadcastIntervalMs = 300;

export const tracker: Protocol<ReadonlyMap<string, string>> = {
  start(host) {
    const lists = new Map<number, ReadonlyMap<string, string>>();
    const own = new Map<string, string>();
    lists.set(host.self, own);
    keepSyncing(host, broadcastIntervalMs, otherNodes(host), () => new Map(own));
    return {
      receive: (from, list) => void lists.set(from, list),
      request(request) {
        own.set(request.key, request.value);
        host.accept(request);
      },
      nodeDown: (peer) => void lists.delete(peer),
      view: () => ({ role: '', data: new Map([...lists.values()].flatMap((list) => [...list])) }),
    };
  },
};
