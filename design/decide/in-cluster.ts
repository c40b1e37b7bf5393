/** Facts that the options built on distributed Erlang have in common. */
import type { Assessment } from './assessment';
import type { Option } from './option';
import type { Answers } from './questions';
import type { Guarantee } from './types';

type Sides = NonNullable<Guarantee['sides']>;

/** Both sides of a partition continue from their own state. */
export const bothSidesWrite: Sides = {
  majority: { reads: 'stale', writes: 'accepted' },
  minority: { reads: 'stale', writes: 'accepted' },
};

/** Reads and writes both need a quorum. */
export const majorityOnly: Sides = {
  majority: { reads: 'current', writes: 'accepted' },
  minority: { reads: 'fail', writes: 'fail' },
};

/** How long distributed Erlang takes to notice a connection that drops packets. */
export const nodedownDelay = 'A silent network failure raises `:nodedown` after 45 to 75 seconds with the default `net_ticktime`.';

/** The signal that shows a partition where the library reports none. */
export const connectedNodes: Assessment['monitoring'][number] = {
  signal: 'Connected nodes: `length(Node.list()) + 1` on each node',
  alert: 'Below the deployed number for a minute, outside a deploy.',
};

/** The mailbox of a process that all work passes through. */
export function mailboxOf(process: string): Assessment['monitoring'][number] {
  return { signal: `Mailbox of ${process}: \`Process.info(pid, :message_queue_len)\``, alert: 'Above 1,000 messages for a minute.' };
}

/** The position of an in-memory option that runs on a single node. */
export function onOneNode(latency: string): Guarantee {
  return {
    cap: 'neither',
    consistency: 'none',
    scope: 'With one node nothing is replicated, so CAP does not apply until a second node joins.',
    partitionCost: 'One node cannot be partitioned, but nothing takes over while it is down.',
    latency,
  };
}

/** What a Raft group or a Mnesia table gives up in a partition; `refused` is what happens without a quorum. */
export function quorumCost(voters: number, refused: string): string {
  if (voters === 1) return `There is only one voter: while it is down or unreachable, ${refused}.`;
  if (voters === 2) return `Two voters need each other: on both sides of a partition, ${refused}.`;
  return `On a side without a majority of the ${voters} voters, ${refused}.`;
}

/** Whether an option could only be split between its own nodes, and has just one. */
export function isUnsplittable({ connected, decides }: Option, { service, sides }: Guarantee, { nodes }: Answers): boolean {
  return nodes === 1 && connected !== undefined && service === undefined && (sides === undefined || decides === 'majority');
}

/** What each side has at this cluster size: one node has no sides, and two voters have no majority side. */
export function partitionOf(option: Option, guarantee: Guarantee, answers: Answers): Option['partition'] {
  if (isUnsplittable(option, guarantee, answers))
    return { majority: 'One node cannot be partitioned.', minority: 'There is no other side.', heal: 'Nothing to do.' };
  return option.decides === 'majority' && answers.nodes === 2
    ? { ...option.partition, majority: 'There is none: each of the two voters is a minority.' }
    : option.partition;
}

/** What applies only with a second node. */
export function withPeers<T>({ nodes }: Answers, ...items: readonly T[]): readonly T[] {
  return nodes === 1 ? [] : items;
}
