/**
 * Models one stateful process for the whole cluster, registered with `:global` or Horde. A side of a partition that cannot see the process
 * starts another with empty state.
 */
import { type Protocol, serve } from '../protocol';
import { otherNodes } from './delta-crdt';
import { hordeHasQuorum } from './horde';

type SingletonMessage =
  | { readonly type: 'registered'; readonly uptime: number }
  | { readonly type: 'unregistered' }
  | { readonly type: 'handover'; readonly state: ReadonlyMap<string, string> };

/** How often a node without the process checks whether it should start one. */
const retryInterval = 300;

/**
 * In a name conflict `:global` keeps the process on the node that sorts first, and Horde the one on the VM that has been up longest. With
 * `resolver: notify` the loser hands its state over; the other options are those of `horde`.
 */
export function singleton(registry: 'global' | 'horde'): Protocol<SingletonMessage> {
  return {
    start(host, { resolver, distribution, members, conflict }) {
      const { self } = host;
      /** The other nodes that have registered the process. */
      const holders = new Set<number>(host.first && self !== 0 ? [0] : []);
      let state = host.first && self === 0 ? new Map<string, string>() : undefined;
      let registered = state !== undefined;
      let uptime = host.monotonic();

      function startIfMissing(): void {
        const alive = [self, ...host.connected()];
        if (state !== undefined || holders.size > 0 || Math.min(...alive) !== self) return;
        if (distribution === 'quorum' && !hordeHasQuorum(alive, members === 'auto' ? alive : [self, ...otherNodes(host)])) return;
        state = new Map();
        registered = true;
        uptime = host.monotonic();
        host.note('starts the process');
        for (const peer of host.connected()) host.send(peer, { type: 'registered', uptime });
      }

      function resolveConflict(other: number, theirUptime: number): void {
        const loses = registry === 'horde' && theirUptime !== uptime ? uptime < theirUptime : self > other;
        if (state === undefined || !registered || !loses) return;
        registered = false;
        for (const peer of host.connected()) host.send(peer, { type: 'unregistered' });
        if (conflict === 'swallowed') {
          host.note(`loses the name to ${host.name(other)}, but its process traps exits and keeps running`);
          return;
        }
        if (resolver === 'notify') host.send(other, { type: 'handover', state });
        host.note(
          `loses the name to ${host.name(other)}: its process ${resolver === 'notify' ? 'hands its state over' : 'exits with its state'}`,
        );
        state = undefined;
      }

      host.after(retryInterval, function retry() {
        startIfMissing();
        host.after(retryInterval, retry);
      });

      return {
        receive(from, message) {
          if (message.type === 'unregistered') holders.delete(from);
          else if (message.type === 'registered') {
            holders.add(from);
            resolveConflict(from, message.uptime);
          } else for (const [key, value] of message.state) if (state && !state.has(key)) state.set(key, value);
        },
        request(request) {
          const [holder] = holders;
          if (state !== undefined && registered) serve(host, state, request);
          else if (holder === undefined) host.fail(request, 'the process is not running');
          else host.forward(request, holder);
        },
        nodeUp(peer) {
          if (registered) host.send(peer, { type: 'registered', uptime });
        },
        nodeDown: (peer) => void holders.delete(peer),
        view() {
          const [leader] = registered ? [self] : holders;
          return { role: state ? 'runs the process' : '', active: state !== undefined, ...(state && { data: state }), leader };
        },
      };
    },
  };
}
