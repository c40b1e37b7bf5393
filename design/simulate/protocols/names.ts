/** Names for processes, as `:global` and `:syn` keep them: every node has the whole table, and removes the names of a node that it lost. */
import type { Protocol } from '../protocol';

interface Entry {
  /** Where the process runs. */
  readonly node: string;
  readonly time: number;
}

type Table = ReadonlyMap<string, Entry>;

/** The `keeps` option selects the survivor of a name conflict: `newest`, or by default the process whose node sorts first. */
export const nameRegistryProtocol: Protocol<Table> = {
  start(host, { keeps }) {
    const name = host.name(host.self);
    const table = new Map<string, Entry>();

    /** Whether `own` loses a name conflict. Both nodes compute the same winner. */
    function yields(own: Entry, theirs: Entry): boolean {
      return keeps === 'newest' ? own.time < theirs.time : own.node > theirs.node;
    }

    function runsHere(): readonly (readonly [string, Entry])[] {
      return [...table].filter(([, { node }]) => node === name);
    }

    return {
      receive(_from, theirs) {
        for (const [key, entry] of theirs) {
          const own = table.get(key);
          if (own !== undefined && (own.node === entry.node || !yields(own, entry))) continue;
          table.set(key, entry);
          if (own?.node !== name) continue;
          host.release(key);
          host.note(`kills its process: ${entry.node} has ${key} too`);
        }
      },
      request(request) {
        // Registration locks all visible nodes, starting with the first, so the model lets the first node decide.
        const first = Math.min(host.self, ...host.connected());
        if (first !== host.self) return host.forward(request, first);
        const { key, value } = request;
        const before = table.get(key);
        if (before !== undefined) return host.decline(request, `${before.node} has it`);
        const entry = { node: value, time: host.wall() };
        table.set(key, entry);
        for (const peer of host.connected()) host.send(peer, new Map([[key, entry]]));
        host.accept(request);
      },
      nodeUp: (peer) => host.send(peer, new Map(runsHere())),
      nodeDown(peer) {
        for (const [key, { node }] of table) if (node === host.name(peer)) table.delete(key);
      },
      view() {
        const active = runsHere().length > 0;
        return { role: active ? 'runs a process' : '', active, data: new Map([...table].map(([key, { node }]) => [key, node])) };
      },
    };
  },
};
