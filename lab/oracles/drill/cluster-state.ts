/** The oracles' model of a cluster at one moment. Types only. */
import type { EventOf, Holder, Label, Look, NodeState, Observation, Pid, Process, ScenarioName } from '../../history/drill';
import type { CallOutcome, ProcessState } from '../../history/traffic';
import type { Version } from '../../history/versions';

/** The state of a name's holder, as first seen at time `at`. */
export interface HolderStateSample {
  readonly at: number;
  readonly pid: Pid;
  readonly module: string;
  readonly fields: ProcessState;
}

export interface NameRecord extends Pick<Holder, 'registry' | 'name'> {
  readonly firstSeenAt: number;
  /** The name's holders when it was last seen. */
  last: readonly Pid[];
  /** Every holder that the name has had. The process is undefined for an `at_most_one` role, whose holder is a node. */
  readonly holders: Map<Pid, Process | undefined>;
  readonly exits: Map<Pid, { readonly reason: string; readonly finished: boolean; readonly withNode: boolean }>;
  /** The holder's successive states since the cluster formed, sampled while the name had exactly one holder. */
  readonly samples: HolderStateSample[];
  /** Since when each current holder has held the name. Emptied once the name is seen to have no holder. */
  heldSince: ReadonlyMap<Pid, number>;
  /**
   * Whether a holder has kept the name for about a second. A shorter-lived name, such as an upload's, is not reported as lost unless it is
   * a role or is permanent on the control node.
   */
  isLasting: boolean;
  /** Whether, before any fault, a holder released the name and stayed alive or finished normally, as with a lock or a job. */
  releasedWithoutFault: boolean;
}

export interface CallRecord extends Pick<CallOutcome, 'call' | 'key'> {
  /** The first node to make the call. */
  readonly firstOn: Label;
  /** The nodes that are up and whose last outcome of this call had `isTrue`. */
  readonly trueOn: Set<Label>;
  /**
   * The only node on which the read was true after the setup. Undefined if there was no such node, or a result later changed without a
   * fault.
   */
  onlyOn: Label | undefined;
}

export interface ClusterState {
  at: number;
  scenario: ScenarioName | undefined;
  readonly nodes: Map<Label, NodeState>;
  /** The version that each node last booted with. Empty outside a deploy. */
  readonly versions: Map<Label, Version>;
  links: Pick<EventOf<'links'>, 'state' | 'sides' | 'unaware' | 'silentLinks' | 'tickMs'>;
  /** The wall-clock offset in milliseconds, for each node whose clock is currently shifted. */
  readonly clocks: Map<Label, number>;
  /** Each node's last answer, however old. */
  readonly lastLooks: Map<Label, Look>;
  /** Each node's answer to the poll before the one in `lastLooks`. It is the same object if nothing changed. */
  readonly earlierLooks: Map<Label, Look>;
  /** The current looks: only from application nodes that answered the latest poll and are still up. */
  readonly looks: Map<Label, Look>;
  /** When the latest poll began. */
  lookedSince: number;
  /** The latest event that injected or ended a fault. */
  fault: EventOf<'node' | 'links' | 'clock' | 'database' | 'migrated'> | undefined;
  /** The times at which the drill stopped waiting for the cluster to settle. */
  readonly judgedAt: number[];
  /** When the latest sequence of faults began. A `judged` event ends a sequence. */
  unsettledAt: number;
  /** For each node that is up or frozen, the calls that failed when it last made them. */
  readonly failedCalls: Map<Label, readonly CallOutcome[]>;
  /** Keyed by call index and key. */
  readonly calls: Map<string, CallRecord>;
  setupAt: number | undefined;
  expected: Observation | undefined;
  hasScriptBegun: boolean;
  /** The expressions that a script has run on a node. */
  readonly scriptCalls: Set<string>;
  readonly writes: EventOf<'write'>[];
  /** Every name that has had a live holder, by `nameKey`. */
  readonly names: Map<string, NameRecord>;
  /**
   * How each holder exited. Kept apart from `names`, since an exit may arrive before the look that saw the holder. `withNode`: its node was
   * not up. `forced`: either that, or a supervisor there had just exceeded its restart limit.
   */
  readonly exits: Map<Pid, { readonly reason: string; readonly withNode: boolean; readonly forced: boolean }>;
  /**
   * For each node, the result of `observe` at the last `judged` event for which it was up. The result is that of the first node with a
   * look, not necessarily its own.
   */
  readonly observedWith: Map<Label, Observation | undefined>;
  /** For each node, when a supervisor last exceeded its restart limit. */
  readonly gaveUpAt: Map<Label, number>;
}
