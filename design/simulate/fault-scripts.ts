/** Fault scripts: timed sequences of faults and client requests. */
import type { Fault, NodeName } from './types';

/** A placeholder for a client request to `node`. The kind's workload supplies the content. */
export interface RequestSlot {
  readonly at: number;
  readonly do: 'ask';
  readonly node: NodeName;
}

/** Builds the timed steps for a cluster. `all` is `nodes` followed by the database, if there is one. */
export type FaultScript = (nodes: readonly NodeName[], all: readonly NodeName[]) => readonly (Fault | RequestSlot)[];

/** Splits the network, sends requests to both sides, then heals it. */
export function splitAndHealScript({ inTheMiddle = false, startsOnLarger = false, restarts = false } = {}): FaultScript {
  return (nodes, all) => {
    const smaller = nodes.slice(0, Math.max(1, Math.floor((nodes.length - (inTheMiddle ? 0 : 1)) / 2)));
    const larger = all.slice(smaller.length);
    const here = smaller.at(-1) as NodeName;
    const there = nodes.at(-1) as NodeName;
    return [
      { at: 600, do: 'ask', node: startsOnLarger ? there : 'n1' },
      { at: 1500, do: 'split', groups: [smaller, larger] },
      // By now every node has detected the partition.
      { at: 4500, do: 'ask', node: there },
      { at: 4700, do: 'ask', node: here },
      { at: 6000, do: 'heal' },
      // Restart the minority all at once: in a rolling restart its nodes would load the old table from each other.
      ...(restarts ? smaller.map((node): Fault => ({ at: 7000, do: 'crash', node })) : []),
      ...(restarts ? smaller.map((node): Fault => ({ at: 7500, do: 'restart', node })) : []),
      { at: 9000, do: 'ask', node: there },
    ];
  };
}

/** Loses a response: the leader is cut off just after its entry has reached the followers. */
export const lostAnswer: FaultScript = (nodes) => [
  { at: 1500, do: 'ask', node: 'n1' },
  { at: 1507, do: 'split', groups: [['n1'], nodes.slice(1)] },
  { at: 4500, do: 'ask', node: nodes.at(-1) as NodeName },
  { at: 6000, do: 'heal' },
];

/** Moves the last node's wall clock by `jump` ms, then sends a request to n1 and one to the last node. */
export function wrongClock(jump: number): FaultScript {
  return (nodes) => [
    { at: 600, do: 'ask', node: 'n1' },
    { at: 1500, do: 'clock', node: nodes.at(-1) as NodeName, jump },
    { at: 2500, do: 'ask', node: 'n1' },
    { at: 4500, do: 'ask', node: nodes.at(-1) as NodeName },
  ];
}

/** Makes the last node's clock run at `rate`, and sends it a request half a second after one to n1. */
export function clockDrift(rate: number): FaultScript {
  return (nodes) => [
    { at: 300, do: 'drift', node: nodes.at(-1) as NodeName, rate },
    { at: 600, do: 'ask', node: 'n1' },
    { at: 5000, do: 'ask', node: 'n1' },
    { at: 5500, do: 'ask', node: nodes.at(-1) as NodeName },
  ];
}

/** Lets n1 send but not receive, as with a wrong firewall rule. Sends a request to n1 immediately, and one to the last node later. */
export const oneWayCut: FaultScript = (nodes, all) => [
  { at: 600, do: 'ask', node: 'n1' },
  ...all.slice(1).map((node): Fault => ({ at: 1500, do: 'cut', link: [node, 'n1'], oneWay: true })),
  { at: 1500, do: 'ask', node: 'n1' },
  { at: 4500, do: 'ask', node: nodes.at(-1) as NodeName },
  { at: 6000, do: 'heal' },
];

/** Slows the leader's clock and cuts it off, then sends it a request after a new leader has accepted a write. */
export const slowLeader: FaultScript = (nodes) => [
  { at: 600, do: 'ask', node: 'n1' },
  { at: 1400, do: 'drift', node: 'n1', rate: 0.2 },
  { at: 1500, do: 'split', groups: [['n1'], nodes.slice(1)] },
  { at: 4500, do: 'ask', node: nodes.at(-1) as NodeName },
  { at: 4700, do: 'ask', node: 'n1' },
  { at: 6000, do: 'heal' },
];

interface NamedFaultScript {
  readonly title: string;
  readonly about: string;
  readonly story: FaultScript;
}

/** Fault scripts that can replace any model's default script. */
export const faultScripts: Readonly<Record<string, NamedFaultScript>> = {
  'one-way-cut': {
    title: 'One-way cut',
    about: 'n1 can send but not receive. Its first messages still arrive, unanswered; then TCP stalls and both ends drop the connection.',
    story: oneWayCut,
  },
  'fast-clock': {
    title: 'Clock drift: fast',
    about: 'The clock of the last node runs 50% fast: its timers fire early, and leases look expired to it too soon.',
    story: clockDrift(1.5),
  },
  'slow-clock': {
    title: 'Clock drift: slow',
    about: 'The clock of the last node runs 50% slow: its timers fire late, and its timestamps are older than those of earlier writes.',
    story: clockDrift(0.5),
  },
};
