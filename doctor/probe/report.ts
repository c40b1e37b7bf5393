/** Types for the parsed output of one `probe.exs` run. A missing or malformed part is undefined. */

export interface Report {
  /** The node that ran the probe. */
  readonly node: string;
  /** Unix time in seconds, by that node's clock. */
  readonly time: number;
  /** The probe's timeout for each node, in milliseconds. */
  readonly timeout: number;
  /** The peers for which the probing node has set a different cookie. */
  readonly otherCookieFor: readonly string[];
  /** The responses of the probing node and of each node connected to it. */
  readonly answers: readonly NodeResponse[];
}

export interface NodeResponse {
  readonly node: string;
  /** The requested parts that failed or timed out. */
  readonly unread: readonly { readonly part: string; readonly timedOut: boolean }[];
  /** Whether the node could not spawn a process for a probe call. */
  readonly isAtProcessLimit: boolean;
  readonly distribution?: Distribution;
  readonly epmd?: Epmd;
  /** The kernel settings and flags of distribution that are set. A flag begins with `-` or `+`. */
  readonly settings?: ReadonlyMap<string, string>;
  /** Counts and limits by their keys in `:erlang.system_info/1`, `max_fds`, and on Linux `fd_count`. */
  readonly limits?: ReadonlyMap<string, number>;
  /** Several samples, taken within one second. */
  readonly load?: readonly Load[];
  /** Samples within one second, of the registered processes that are suspended or have messages waiting. */
  readonly processes?: readonly (readonly ProcessState[])[];
  /** Versions of the running applications. */
  readonly applications?: ReadonlyMap<string, string>;
  /** Clock offsets relative to the node that ran the probe. */
  readonly clock?: Readonly<Record<'os' | 'erlang', ClockSample>>;
  readonly global?: { readonly count: number; readonly names: readonly GlobalName[] };
  readonly mnesia?: Mnesia;
  readonly ra?: readonly RaServer[];
  /** If `complete` is false, the probe searched only registered processes for discovery strategies. */
  readonly discovery?: { readonly complete: boolean; readonly topologies: readonly Topology[] };
  readonly reach?: readonly DialResult[];
}

export interface Load {
  /** Processes and ports that wait for a scheduler. */
  readonly runQueue: number;
  readonly schedulers: number;
  /** By peer: `bytes` is the backlog waiting for the socket, and `sent` the total sent so far. */
  readonly unsent: ReadonlyMap<string, { readonly bytes: number; readonly sent: number }>;
  /** The lock that `:global` takes to register a name or to sync with a node. `id` differs each time that it is taken. */
  readonly lock: { readonly holder: string; readonly id: number } | undefined;
}

export interface ProcessState {
  readonly name: string;
  readonly status: string;
  /** The current function, such as `:sys.suspend_loop/6`. */
  readonly at: string;
  readonly queue: number;
}

/** The result of dialling a peer, stopping before the handshake. */
export interface DialResult {
  readonly peer: string;
  /** The step that failed: resolving the host, asking its epmd, finding the name there, or connecting to its port. */
  readonly failed: 'dns' | 'epmd' | 'name' | 'port' | undefined;
  readonly reason: string | undefined;
  readonly port: number | undefined;
  /** The names and ports in the peer's epmd. Filled only if the peer's own name is missing there. */
  readonly names: ReadonlyMap<string, number>;
}

export interface Distribution {
  readonly visible: readonly string[];
  readonly hidden: readonly string[];
  readonly isHidden: boolean;
  readonly isShell: boolean;
  readonly longNames: boolean | undefined;
  /** The value of `-proto_dist`, such as `inet_tcp`. */
  readonly protocol: string;
  /** The interface address that the node listens on, if configured. */
  readonly listensOn: string | undefined;
  /** The list of `:net_kernel.allow/1`; empty if all nodes are allowed. */
  readonly allowed: readonly string[];
  readonly tickTime: number | undefined;
  readonly preventsOverlap: boolean;
  /** False if `connect_all` is off or global groups are used, so that no full mesh is expected. */
  readonly connectsAll: boolean;
  /** `dist_auto_connect`, if it is set. */
  readonly autoConnect: string | undefined;
  readonly otp: string | undefined;
  readonly release: string | undefined;
  /** Tells two VMs with one name apart. */
  readonly creation: number | undefined;
  /** In seconds. */
  readonly uptime: number;
}

export interface Epmd {
  readonly isUsed: boolean;
  readonly port: string;
  /** The node's own distribution port. */
  readonly listens: number | undefined;
  /** The port that it dials on every peer instead of asking epmd. */
  readonly dials: number | undefined;
  /** Distribution ports by the part of the name before the `@`; undefined if epmd did not answer. */
  readonly names: ReadonlyMap<string, number> | undefined;
}

/** In milliseconds: the true offset is within `error` of `offset`. */
export interface ClockSample {
  readonly offset: number;
  readonly error: number;
}

export interface GlobalName {
  /** The registered name, with any strings in it redacted. */
  readonly name: string;
  readonly hash: number;
  readonly holder: string;
}

export interface Mnesia {
  readonly status: string;
  readonly members: readonly string[];
  readonly running: readonly string[];
  readonly tables: readonly string[];
  /** Tables without a loaded copy on any running node. */
  readonly unreadable: readonly string[];
}

export interface RaMember {
  readonly name: string;
  readonly node: string;
}

export interface RaServer {
  readonly name: string;
  readonly state: string;
  readonly isVoter: boolean;
  /** Undefined if the server did not answer. */
  readonly members: readonly RaMember[] | undefined;
  readonly term: number | undefined;
}

export interface Topology {
  readonly strategy: string;
  /** The DNS name that it looks up. */
  readonly query: string | undefined;
  /** The nodes that the strategy dials. Undefined if the probe cannot query this strategy. */
  readonly nodes: readonly string[] | undefined;
  /** Whether it dials again after a failure. */
  readonly retries: boolean;
  /** Whether the strategy's process was suspended with `:sys.suspend/1`. */
  readonly isSuspended: boolean;
}
