/** The commands and fixes for a cluster that runs without epmd, where those of the catalogue would mislead. */
import type { Wording } from '../causes';
import { groupBy } from './clue';
import type { Cluster } from './cluster';

export const runsWithoutEpmd = ({ members }: Cluster): boolean =>
  members.some(({ epmd }) => epmd) && !members.some(({ epmd }) => epmd?.isUsed);

/** The port that most nodes dial, or else listen on. */
export function commonPort({ members }: Cluster): string | undefined {
  const ports = [...groupBy(members, ({ epmd }) => epmd?.dials ?? epmd?.listens)];
  return ports.sort((a, b) => b[1].length - a[1].length)[0]?.[0].toString();
}

export const causesInEpmd: ReadonlySet<string> = new Set(['peer-not-in-epmd', 'epmd-unreachable']);

const tcpConnectCommand = ':gen_tcp.connect(~c"HOST", PORT, [], 3_000)';

export const wordingWithoutEpmd: Readonly<Record<string, Wording>> = {
  'base-name-differs': {
    look: '{node(), Node.ping(:"PEER")}',
    shows: 'On the peer: a `node()` with another base name than the one that is dialled, and `:pang`.',
  },
  'port-blocked': {
    cause: 'The distribution port is closed, as by a firewall',
    why: 'These nodes dial the distribution port of a peer directly. A firewall, security group or network policy must allow it in both directions.',
    look: tcpConnectCommand,
    shows: 'On another node: a timeout if packets are dropped, or `:econnrefused` if they are rejected or nothing listens.',
    fix: 'Allow the distribution port between the nodes, and publish it if they run in containers.',
  },
  'node-cannot-be-dialled': {
    why: 'The peer is connected to other nodes, but this node cannot connect to it. Usually its distribution port cannot be reached at its address, and it has only the links that it dialled itself.',
    look: tcpConnectCommand,
    shows: 'An error on the node that logged the line.',
    fix: 'Make the node listen on the address in its name (`inet_dist_use_interface`), and allow its port in both directions.',
  },
  'cluster-partitioned': {
    look: `{Node.list(), ${tcpConnectCommand}}`,
    shows:
      'A list without the nodes of the other side. An error beside it points to the network, and a socket to the handshake or to discovery.',
  },
  'expected-node-absent': {
    look: tcpConnectCommand,
    shows: 'A socket if a node listens there, `:econnrefused` if none does, and a timeout if its host is unreachable.',
  },
};
