/** What the oracles know of a cluster at one moment. Types only. */
import type { EventOf, Holder, Label, Look, NodeState, Observation, Pid, Process, ScenarioName } from '../../history/drill';
import type { CallOutcome, ProcessState } from '../../history/traffic';
import type { Version } from '../../history/versions';

/** The state of a holder, from the look at `at` on. */
export interface Sample {
  readonly at: number;
  readonly pid: Pid;
  readonly module: string;
  readonly fields: ProcessState;
}

export interface NameRecord extends Pick<Holder, 'registry' | 'name'> {
  readonly firstSeenAt: number;
  lastSeenAt: number;
  /** Its holders at `lastSeenAt`. */
  last: readonly Pid[];
  /** All its holders. A role has no process. */
  readonly holders: Map<Pid, Process | undefined>;
  readonly exits: Map<Pid, { readonly reason: string; readonly finished: boolean; readonly withNode: boolean }>;
  /** Each state of its only holder, from the time when the cluster had formed. */
  readonly samples: Sample[];
  /** When each of its holders at `lastSeenAt` was first seen with it. */
  heldSince: ReadonlyMap<Pid, number>;
  /** A holder has kept it for about a second. The name of an upload or a request comes and goes sooner, and cannot be lost. */
  isLasting: boolean;
  /** Before any fault, it was given up by a process that lived on or finished: a lock, or a job. */
  releasedWithoutFault: boolean;
}

export interface CallRecord extends Pick<CallOutcome, 'call' | 'key'> {
  /** The node that made it first. */
  readonly firstOn: Label;
  /** The nodes that are up, and on which it was true when they last made it. */
  readonly trueOn: Set<Label>;
  /** The only node on which it was true after the setup, unless that has since changed without a fault. */
  onlyOn: Label | undefined;
}

export interface ClusterState {
  at: number;
  scenario: ScenarioName | undefined;
  readonly nodes: Map<Label, NodeState>;
  /** The version that each node last booted with. Empty outside a deploy. */
  readonly versions: Map<Label, Version>;
  links: Pick<EventOf<'links'>, 'state' | 'sides' | 'unaware' | 'tickMs'>;
  /** The offsets of the clocks that are stepped. */
  readonly clocks: Map<Label, number>;
  /** Each node's last answer, however old. */
  readonly lastLooks: Map<Label, Look>;
  /** Each node's answer before that. */
  readonly earlierLooks: Map<Label, Look>;
  /** The looks of the application's nodes that answered the last look and have been up since. */
  readonly looks: Map<Label, Look>;
  /** When the last look was asked for. */
  lookedSince: number;
  /** The last fault, or its end. */
  fault: EventOf<'node' | 'links' | 'clock' | 'database' | 'migrated'> | undefined;
  /** The times at which the drill stopped waiting for the cluster to settle. */
  readonly judgedAt: number[];
  /** When the last fault came that met a judged cluster. */
  unsettledAt: number;
  /** For each node that is up, the calls that failed when it last made them. */
  readonly failedCalls: Map<Label, readonly CallOutcome[]>;
  /** By call and key. */
  readonly calls: Map<string, CallRecord>;
  setupAt: number | undefined;
  expected: Observation | undefined;
  /** The expressions that a script has run on a node. */
  readonly scriptCalls: Set<string>;
  readonly writes: EventOf<'write'>[];
  /** Every name that has had a live holder, by `nameKey`. */
  readonly names: Map<string, NameRecord>;
  /** How each holder ended. That may be reported before the look that saw it is complete. */
  readonly exits: Map<Pid, { readonly reason: string; readonly withNode: boolean; readonly forced: boolean }>;
  /** For each node, what `observe` returned when the cluster was last judged with that node up. */
  readonly observedWith: Map<Label, Observation | undefined>;
  /** When a supervisor last gave up on each node. */
  readonly gaveUpAt: Map<Label, number>;
}
