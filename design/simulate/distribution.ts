/**
 * Simulates distributed Erlang's connections, with separate state at each end. Each end detects a silent link after 0.75 to 1.25 tick
 * times; until then messages are queued, and arrive if the link heals. A connection preserves message order.
 *
 * TCP needs both directions. After a one-way cut the other direction delivers only until the sender misses its acknowledgements; then it
 * stalls too, both ends time out, and neither can reconnect.
 */
import type { Network } from './types';

/** How long TCP goes on sending without acknowledgements: Linux's shortest retransmission timeout. */
const retransmissionTimeout = 200;

/** The settings and callbacks that the engine provides to the connection layer. */
export interface DistributionHost {
  readonly network: Network;
  readonly size: number;
  /** The number of nodes that `:global` keeps in a full mesh: all except a database. */
  readonly mesh: number;
  now(): number;
  schedule(delay: number, act: () => void): void;
  random(low: number, high: number): number;
  /** How long a message travels. */
  latency(): number;
  up(node: number): boolean;
  /** How fast the node's timers run. */
  clockRate(node: number): number;
  nodeUp(node: number, peer: number): void;
  nodeDown(node: number, peer: number): void;
  note(node: number, text: string): void;
  name(node: number): string;
}

export interface Distribution {
  /** Returns the peers that this node considers connected. */
  connected(node: number): readonly number[];
  send(from: number, to: number, deliver: () => void): void;
  /** Whether packets in this direction are dropped. */
  isBlocked(from: number, to: number): boolean;
  setLink(a: number, b: number, open: boolean): void;
  cutOneWay(from: number, to: number): void;
  /** A frozen node is silent on all its links. */
  setFrozen(node: number, frozen: boolean): void;
  crashed(node: number): void;
  started(node: number): void;
}

/** One direction of a connection between two nodes. */
interface ConnectionEnd {
  /** The id of the current connection, or 0 if disconnected. */
  connection: number;
  /** The peer's boot count when the connection was made. */
  peerStart: number;
  lastArrival: number;
  /** Messages queued until the link heals. */
  waiting: { readonly connection: number; readonly deliver: () => void }[];
  /** Incremented whenever `cut` changes, to invalidate a pending tick timeout. */
  silence: number;
  /** Packets in this direction are dropped. */
  blocked: boolean;
  /** The connection makes no progress: either direction is blocked, or either node is frozen. */
  cut: boolean;
  /** Until when this direction still delivers although the link is cut. */
  stallsAt: number;
}

/** Creates the connection layer, with all nodes initially connected. */
export function distribution(wires: DistributionHost): Distribution {
  const { size, mesh, schedule, now, up } = wires;
  const { tick, reconnect, preventOverlapping } = wires.network;
  const frozen = new Set<number>();
  const ends = Array.from(
    { length: size * size },
    (): ConnectionEnd => ({
      connection: 0,
      peerStart: 0,
      lastArrival: 0,
      waiting: [],
      silence: 0,
      blocked: false,
      cut: false,
      stallsAt: 0,
    }),
  );
  const starts: number[] = new Array(size).fill(0);
  let connections = 0;

  const end = (node: number, peer: number): ConnectionEnd => ends[node * size + peer] as ConnectionEnd;

  function connected(node: number): readonly number[] {
    const peers: number[] = [];
    for (let peer = 0; peer < size; peer++) if (end(node, peer).connection !== 0) peers.push(peer);
    return peers;
  }

  function join(a: number, b: number): void {
    connections++;
    for (const [node, peer] of bothWays(a, b)) {
      Object.assign(end(node, peer), { connection: connections, peerStart: starts[peer], lastArrival: 0, waiting: [] });
    }
  }

  /** Schedules a delivery after all earlier messages in this direction. */
  function travel(from: number, to: number, arrive: () => void): void {
    const direction = end(from, to);
    direction.lastArrival = Math.max(now() + wires.latency(), direction.lastArrival);
    schedule(direction.lastArrival - now(), arrive);
  }

  /** Closes the connection at `node`. The peer is notified only when the link carries packets. */
  function close(node: number, peer: number, connection: number): void {
    const own = end(node, peer);
    if (!up(node) || own.connection !== connection) return;
    own.connection = 0;
    wires.nodeDown(node, peer);
    if (!own.cut) closeLater(peer, node, connection);
    if (node < mesh && peer < mesh) report(node, peer, own.peerStart);
  }

  function closeLater(node: number, peer: number, connection: number): void {
    travel(peer, node, () => close(node, peer, connection));
  }

  /** Models OTP's `prevent_overlapping_partitions`: `node` reports a lost peer to the others, which disconnect from it too. */
  function report(node: number, gone: number, start: number): void {
    if (!preventOverlapping) return;
    for (const other of connected(node)) {
      if (other >= mesh) continue;
      send(node, other, () => {
        const { connection, peerStart, cut } = end(other, gone);
        if (connection === 0 || peerStart !== start) return;
        if (!cut) wires.note(other, `disconnects ${wires.name(gone)} too, which ${wires.name(node)} has lost`);
        close(other, gone, connection);
      });
    }
  }

  function connect(node: number, peer: number): void {
    if (end(node, peer).connection !== 0 || end(node, peer).cut) return;
    schedule(wires.latency(), () => {
      if (end(node, peer).cut || !up(node) || !up(peer) || end(node, peer).connection !== 0) return;
      const stale = end(peer, node).connection;
      if (stale !== 0) close(peer, node, stale);
      join(node, peer);
      wires.nodeUp(node, peer);
      wires.nodeUp(peer, node);
      if (node >= mesh || peer >= mesh) return;
      meetPeersOf(node, peer);
      meetPeersOf(peer, node);
    });
  }

  /** `:global` wants a full mesh: `node` connects with the peers of its new peer, and reports those that it cannot reach. */
  function meetPeersOf(node: number, peer: number): void {
    schedule(tick / 8, () => {
      if (!up(node) || end(node, peer).connection === 0) return;
      for (const third of connected(peer)) {
        if (third === node || third >= mesh || end(node, third).connection !== 0) continue;
        if (!end(node, third).cut && up(third)) connect(node, third);
        else report(node, third, end(peer, third).peerStart);
      }
    });
  }

  function keepConnecting(node: number, start: number): void {
    if (!up(node) || starts[node] !== start) return;
    for (let peer = 0; peer < size; peer++) if (peer !== node) connect(node, peer);
    if (reconnect > 0) schedule(reconnect, () => keepConnecting(node, start));
  }

  function send(from: number, to: number, deliver: () => void): void {
    const { connection } = end(from, to);
    if (connection === 0) return;
    travel(from, to, () => {
      const direction = end(from, to);
      const { cut, waiting } = direction;
      if (cut) direction.stallsAt = Math.min(direction.stallsAt, now() + retransmissionTimeout);
      if ((cut && now() >= direction.stallsAt) || waiting.length > 0) waiting.push({ connection, deliver });
      else if (end(to, from).connection === connection) deliver();
    });
  }

  function drain(from: number, to: number): void {
    const direction = end(from, to);
    if (direction.cut) return;
    const { waiting } = direction;
    direction.waiting = [];
    for (const { connection, deliver } of waiting) if (end(to, from).connection === connection) deliver();
  }

  /** Updates the connection between two nodes after a cut, heal, freeze or thaw. */
  function updateLink(a: number, b: number): void {
    const paused = frozen.has(a) || frozen.has(b);
    const cut = paused || end(a, b).blocked || end(b, a).blocked;
    for (const [node, peer] of bothWays(a, b)) {
      const own = end(node, peer);
      if (paused || own.blocked) own.stallsAt = 0;
      else if (!own.cut) own.stallsAt = Number.POSITIVE_INFINITY;
      if (own.cut === cut) continue;
      const { connection } = own;
      const silence = ++own.silence;
      own.cut = cut;
      if (!cut) {
        schedule(wires.latency(), () => drain(node, peer));
        if (connection !== 0 && end(peer, node).connection !== connection) closeLater(node, peer, connection);
      } else if (connection !== 0) {
        // The end that can still receive gets one more tick.
        const lastTick = paused || end(peer, node).blocked ? 0 : tick / 4;
        schedule(lastTick + wires.random(0.75 * tick, 1.25 * tick) / wires.clockRate(node), () => {
          if (own.silence === silence) close(node, peer, connection);
        });
      }
    }
  }

  for (let a = 0; a < size; a++) for (let b = a + 1; b < size; b++) join(a, b);

  return {
    connected,
    send,
    isBlocked: (from, to) => end(from, to).blocked,
    setLink(a, b, open) {
      for (const [from, to] of bothWays(a, b)) end(from, to).blocked = !open;
      updateLink(a, b);
    },
    cutOneWay(from, to) {
      end(from, to).blocked = true;
      updateLink(from, to);
    },
    setFrozen(node, isFrozen) {
      if (isFrozen) frozen.add(node);
      else frozen.delete(node);
      for (let peer = 0; peer < size; peer++) if (peer !== node) updateLink(node, peer);
    },
    crashed(node) {
      for (let peer = 0; peer < size; peer++) {
        end(node, peer).connection = 0;
        const { connection, cut } = end(peer, node);
        if (connection !== 0 && !cut) closeLater(peer, node, connection);
      }
    },
    started(node) {
      starts[node] = (starts[node] as number) + 1;
      keepConnecting(node, starts[node]);
    },
  };
}

function bothWays(a: number, b: number): readonly (readonly [number, number])[] {
  return [
    [a, b],
    [b, a],
  ];
}
