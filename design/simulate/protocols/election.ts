/** A naive election: the first visible node leads if it sees enough nodes. It responds to clients before it replicates. */
import { hasQuorum } from '../../../core/libraries/quorum';
import { type Protocol, serve } from '../protocol';

const quorumRules: Readonly<Record<string, (visible: number, size: number) => boolean>> = {
  none: () => true,
  half: (visible, size) => visible >= Math.floor(size / 2),
  configured: hasQuorum,
  visible: (visible) => hasQuorum(visible, visible),
};

/** The `quorum` option selects how many nodes a leader must see. */
export const election: Protocol<ReadonlyMap<string, string>> = {
  start(host, { quorum = 'none' }) {
    const { self, size } = host;
    let values = new Map<string, string>();

    function leader(): number | undefined {
      const visible = [self, ...host.connected()];
      return quorumRules[quorum]?.(visible.length, size) ? Math.min(...visible) : undefined;
    }

    let leads = leader() === self;
    function noteRole(): void {
      if (leads === (leader() === self)) return;
      leads = !leads;
      host.note(leads ? 'is the first node that it sees, so it leads' : 'is no longer the leader');
    }

    function tell(): void {
      if (leader() === self) for (const peer of host.connected()) host.send(peer, new Map(values));
    }

    return {
      receive(from, theirs) {
        // When two leaders reconnect, the first one's state overwrites the other's.
        if (from === leader()) values = new Map(theirs);
      },
      request(request) {
        const one = leader();
        if (one === undefined) return host.fail(request, 'there is no leader');
        if (one !== self) return host.forward(request, one);
        serve(host, values, request);
        tell();
      },
      nodeUp() {
        noteRole();
        tell();
      },
      nodeDown: noteRole,
      view: () => ({ role: leader() === self ? 'leader' : 'follower', active: leader() === self, data: values, leader: leader() }),
    };
  },
};
