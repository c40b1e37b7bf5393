/** The input and output types of a simulation, as plain data. Times are milliseconds since the start of the run. */

/** `n1` … `n9`, or `db` for an external database. */
export type NodeName = string;

/** The input of one run: a workload, the model of its implementation, and the faults and requests. */
export interface Scenario {
  /** The id of a workload, such as `cart`, or `fileKind` for a scenario file. */
  readonly kind: string;
  /** The id of a simulation model, such as `delta-crdt`, or the protocol of a scenario file. */
  readonly way: string;
  /** The number of nodes: 2 to 9, or 1 to 9 in a scenario file. */
  readonly nodes: number;
  /** Steps of the same instant happen in the order given. */
  readonly steps: readonly Step[];
  /** The id of the fault script that the steps were generated from. Absent for the model's default script. */
  readonly story?: string;
  /** The seed for random latencies and timeouts. */
  readonly seed?: number;
  /** When the run ends; by default three seconds after the last step. */
  readonly until?: number;
  readonly network?: Partial<Network>;
  /** Options of the protocol. */
  readonly options?: Readonly<Record<string, string>>;
  readonly name?: string;
  readonly description?: string;
}

export interface Network {
  /** Shortest and longest time that a message travels. */
  readonly latency: readonly [number, number];
  /** The share of the protocol's messages that is dropped. */
  readonly loss: number;
  /** The share of the protocol's messages that arrives twice. */
  readonly duplicate: number;
  /** Erlang's `net_ticktime`, in milliseconds. */
  readonly tick: number;
  /** How often a node tries to connect to lost peers, as libcluster's polling strategies do; 0: never. */
  readonly reconnect: number;
  /** OTP's `prevent_overlapping_partitions`. */
  readonly preventOverlapping: boolean;
  /** How long a client waits for an answer. */
  readonly timeout: number;
}

export type Step = Fault | Request;

export type Fault =
  /** Packets between two nodes vanish; with `oneWay`, only those from the first to the second. */
  | { readonly at: number; readonly do: 'cut'; readonly link: readonly [NodeName, NodeName]; readonly oneWay?: boolean }
  /** Nodes of different groups cannot reach each other any more. */
  | { readonly at: number; readonly do: 'split'; readonly groups: readonly (readonly NodeName[])[] }
  /** Heals one link or, without `link`, all of them. */
  | { readonly at: number; readonly do: 'heal'; readonly link?: readonly [NodeName, NodeName] }
  /** `crash` kills the VM, which loses all but the protocol's disk state. `restart` boots it again. */
  | { readonly at: number; readonly do: 'crash' | 'restart'; readonly node: NodeName }
  /** The VM is paused and resumed; its clocks keep running. */
  | { readonly at: number; readonly do: 'freeze' | 'thaw'; readonly node: NodeName }
  /** Both clocks and all timers run at this rate from now on: 1.1 gains 100 ms a second. */
  | { readonly at: number; readonly do: 'drift'; readonly node: NodeName; readonly rate: number }
  /** The wall clock jumps; the monotonic clock does not. */
  | { readonly at: number; readonly do: 'clock'; readonly node: NodeName; readonly jump: number };

/** A client operation on a key. `take` claims the key exclusively. */
export interface ClientCommand {
  readonly do: 'take' | 'put' | 'add' | 'remove' | 'read';
  readonly key: string;
  /** The holder for `take`, the value for `put`, or the amount for `add` (empty means 1). */
  readonly value: string;
  /** A description in domain terms, such as `Bob buys the last socks`. */
  readonly text: string;
}

/** A client operation, sent to one node at a given time. */
export interface Request extends ClientCommand {
  readonly at: number;
  readonly node: NodeName;
}

/** A request and its outcome. */
export interface Operation {
  /** Counts from 1. */
  readonly id: number;
  readonly request: Request;
  /** `no`: rejected because someone else holds the key. `failed`: an error or no response. */
  readonly outcome: 'yes' | 'no' | 'failed';
  readonly reason?: string;
  /** Set if the request got no response, and so may still have been applied. */
  readonly uncertain?: true;
  /** What a read returned, or what a remove removed; `nothing` if the key had no value. */
  readonly value?: string;
  readonly answeredAt: number;
}

/** A period in which one holder had a key. */
export interface Hold {
  readonly key: string;
  readonly holder: string;
  readonly from: number;
  readonly to: number;
}

/** A period in which an exclusive key had several holders. */
export interface Clash {
  readonly key: string;
  readonly holders: readonly string[];
  readonly from: number;
  readonly to: number;
}

/** A node at an instant. */
export interface NodeView {
  readonly name: NodeName;
  readonly up: boolean;
  /** A display label, such as `leader, term 2`. */
  readonly role: string;
  /** Whether the node leads, or runs a process that should be unique. */
  readonly active: boolean;
  /** Set if the node still considers itself leader, although a majority has elected another in a later term. */
  readonly deposed?: true;
  /** The node's replica of the data, if it has one. */
  readonly data?: Readonly<Record<string, string>>;
  readonly frozen?: true;
  /** Absent while the clock is right. `offset` is how far the wall clock is ahead. */
  readonly clock?: { readonly rate: number; readonly offset: number };
  /** Only in a detailed run. */
  readonly details?: NodeDetails;
}

export interface NodeDetails {
  readonly connected: readonly NodeName[];
  /** The node that this one considers the leader or holder. */
  readonly leader?: NodeName;
  readonly term?: number;
  readonly log?: readonly { readonly term: number; readonly text: string }[];
  /** How many entries of the log this node knows to be committed. */
  readonly committed?: number;
}

/** The cluster at an instant at which something changed. */
export interface Frame {
  readonly at: number;
  /** The events at this instant, as sentences. Empty if the nodes' state changed without a logged event. */
  readonly events: readonly string[];
  readonly nodes: readonly NodeView[];
  /** The links that are cut in at least one direction. */
  readonly cut: readonly (readonly [NodeName, NodeName])[];
  /** The subset of `cut` that is cut in one direction only, as `[from, to]`. */
  readonly oneWay: readonly (readonly [NodeName, NodeName])[];
}

/** The complete result of a run. */
export interface Trace {
  readonly until: number;
  readonly frames: readonly Frame[];
  readonly operations: readonly Operation[];
  readonly clashes: readonly Clash[];
  readonly holds: readonly Hold[];
  readonly messages: { readonly sent: number; readonly delivered: number };
}

/** The maximum duration of a run, and so the latest time of a step. */
export const maxRunMs = 120_000;

/** Returns the default end of a run: three seconds after the last step, so that the nodes can settle. */
export function endAfter(steps: readonly { readonly at: number }[]): number {
  return Math.max(0, ...steps.map(({ at }) => at)) + 3000;
}

export function isRequest(step: Step): step is Request {
  return 'text' in step;
}

export function nodeNames(nodes: number): readonly NodeName[] {
  return Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
}
