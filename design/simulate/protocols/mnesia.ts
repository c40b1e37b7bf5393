/**
 * A Mnesia table with a disc copy on every node. A transaction commits on all copies that are reachable. Nodes that lost each other stay apart
 * after a partition until one of them is restarted, and loads the table of the others.
 */
import { hasQuorum } from '../../../core/libraries/quorum';
import { type PendingRequest, type Protocol, serve } from '../protocol';

type Values = ReadonlyMap<string, string>;

export type MnesiaMessage =
  | { readonly type: 'prepare' | 'prepared'; readonly id: number }
  | { readonly type: 'commit'; readonly key: string; readonly value: string }
  /** Sent when two nodes connect. */
  | { readonly type: 'hello'; readonly loaded: boolean }
  | { readonly type: 'table'; readonly values: Values; readonly together: readonly number[] }
  | { readonly type: 'joined'; readonly node: number };

interface MnesiaDisk {
  readonly values: Values;
  /** The nodes that this one saw go down. If that is all the others, its copy is the newest. */
  readonly downs: readonly number[];
}

/** How long a starting node looks for running ones before it loads its own copy. */
const peerWaitMs = 300;

/** The option `majority: true` models Mnesia's table property: a transaction aborts unless a majority of the copies is reachable. */
export const mnesia: Protocol<MnesiaMessage, MnesiaDisk> = {
  start(host, { majority }, disk) {
    const { self, size } = host;
    const values = new Map(disk?.values);
    const downs = new Set(disk?.downs);
    /** The nodes that share this table; empty until it is loaded. */
    const together = new Set(host.first ? [self, ...host.connected()] : []);
    const queue: PendingRequest[] = [];
    const awaited = new Set<number>();
    let reported = false;

    if (!host.first) {
      host.after(peerWaitMs, () => {
        if (together.size > 0 || downs.size < size - 1) return;
        together.add(self);
        host.note('loads its own copy of the table');
      });
    }

    /**
     * Starts the next queued transaction. Mnesia serializes them with locks; this model queues them on the first node that shares the
     * table.
     */
    function begin(): void {
      const [request] = queue;
      if (request === undefined || awaited.size > 0) return;
      for (const node of together) if (node !== self) awaited.add(node);
      for (const node of awaited) host.send(node, { type: 'prepare', id: request.id });
      commit();
    }

    function commit(): void {
      const [request] = queue;
      if (request === undefined || awaited.size > 0) return;
      queue.shift();
      if (majority === 'true' && !hasQuorum(together.size, size)) host.fail(request, '{:aborted, {:no_majority, table}}');
      else {
        serve(host, values, request);
        const value = values.get(request.key) ?? '';
        for (const node of together) if (node !== self) host.send(node, { type: 'commit', key: request.key, value });
      }
      begin();
    }

    return {
      receive(from, message) {
        switch (message.type) {
          case 'prepare':
            return host.send(from, { type: 'prepared', id: message.id });
          case 'prepared':
            awaited.delete(from);
            return commit();
          case 'commit':
            return void values.set(message.key, message.value);
          case 'hello':
            if (together.size === 0 || together.has(from)) return;
            if (message.loaded) {
              if (!reported) host.note('reports inconsistent_database: its table and that of others have gone apart');
              reported = true;
              return;
            }
            for (const node of together) if (node !== self) host.send(node, { type: 'joined', node: from });
            together.add(from);
            downs.delete(from);
            return host.send(from, { type: 'table', values: new Map(values), together: [...together] });
          case 'table':
            if (together.size > 0) return;
            values.clear();
            for (const [key, value] of message.values) values.set(key, value);
            for (const node of message.together) together.add(node);
            downs.clear();
            return host.note(`loads the table from ${host.name(from)}, in place of its own copy`);
          case 'joined':
            together.add(message.node);
            downs.delete(message.node);
        }
      },
      request(request) {
        if (together.size === 0) return host.fail(request, 'the table is not loaded');
        if (request.do === 'read') return host.accept(request, values.get(request.key));
        const first = Math.min(...together);
        if (first !== self) return host.forward(request, first);
        queue.push(request);
        begin();
      },
      nodeUp: (peer) => host.send(peer, { type: 'hello', loaded: together.size > 0 }),
      nodeDown(peer) {
        downs.add(peer);
        together.delete(peer);
        if (awaited.delete(peer)) commit();
      },
      disk: () => ({ values: new Map(values), downs: [...downs] }),
      view: () => ({ role: together.size > 0 ? '' : 'waits for the table', data: values }),
    };
  },
};
