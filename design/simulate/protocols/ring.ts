/** Models a hash ring: each node derives a key's owner from the nodes that it sees, and stops processes that it no longer owns. */
import type { Protocol } from '../protocol';

export const ring: Protocol<never> = {
  start(host) {
    const { self } = host;
    const running = new Set<string>();

    function ownerOf(key: string): number {
      const visible = [self, ...host.connected()].sort((a, b) => a - b);
      const hash = [...key].reduce((sum, letter) => (31 * sum + letter.charCodeAt(0)) % 9973, 0);
      return visible[hash % visible.length] ?? self;
    }

    return {
      receive() {},
      request(request) {
        const { key } = request;
        const owner = ownerOf(key);
        if (owner !== self) return host.forward(request, owner);
        if (!running.has(key)) host.note(`runs the process of ${key}`);
        running.add(key);
        host.accept(request, host.name(self));
      },
      nodeUp() {
        for (const key of running) {
          if (ownerOf(key) === self) continue;
          running.delete(key);
          host.release(key);
          host.note(`stops its process of ${key}, which belongs to ${host.name(ownerOf(key))}`);
        }
      },
      view: () => ({
        role: running.size > 0 ? 'runs a process' : '',
        active: running.size > 0,
        data: new Map([...running].map((key) => [key, host.name(self)])),
      }),
    };
  },
};
