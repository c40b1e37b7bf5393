/** The record of a drill's actions and observations: plain data, and the input of the oracles, the reports and the picture. */
import type { BlockedAccess } from './fence';
import type { Link } from './links';
import type { Place } from './place';
import type { ResultClass } from './result';
import type { ScriptCall, ScriptEnd } from './script';
import type { ConsistencyLevel, StoreEvent } from './store';
import type { CallOutcome, CallOutline, Exploration, ProcessState } from './traffic';
import type { Deploy, Version } from './versions';

export type ScenarioName =
  | 'boot'
  | 'boot-together'
  | 'meet'
  | 'console'
  | 'cut'
  | 'kill'
  | 'kill-in-cut'
  | 'kill-all'
  | 'freeze'
  | 'clock'
  | 'rolling'
  | 'replace'
  | 'database-cut'
  | 'deploy'
  | 'steps';

/** `a`, `b`, …, or `console`. A restarted node keeps its label and its name. */
export type Label = string;

/** A process id of the form `LABEL/…`. It is identical on all nodes and never reused. */
export type Pid = string;

export interface Process {
  readonly module: string;
  /** Where the module registers or starts its process, or else its `defmodule`. Set only for the user's own modules. */
  readonly place?: Place;
  /** Whether the module declares `restart: :temporary`, so that no restart is expected. Set only for name holders in the user's modules. */
  readonly temporary?: boolean;
  /** Whether this is a name holder that runs a library's module, but that the user's code appears to have started or named. */
  readonly own?: boolean;
  /** Whether Horde or Swarm should restart the process if its node goes down. Set only for registered processes, in a drill with calls. */
  readonly failsOver?: boolean;
  /** Sampled only in a drill with calls, and only for a limited number of the user's registered processes. */
  readonly state?: ProcessState;
  /** Set while the process is blocked in a call. `id` is unique per call; `on` is the callee, if known. */
  readonly waits?: { readonly id: string; readonly on?: Pid; readonly place?: Place };
}

export interface Holder {
  /**
   * `role` means that an `at_most_one` invariant is true on the node, and `oban` and `ra` that it is that library's leader. Only the
   * holding node lists these three. The others are process registries.
   */
  readonly registry: 'global' | 'horde' | 'syn' | 'swarm' | 'oban' | 'ra' | 'role';
  /**
   * The name as `inspect` prints it, shortened if long. For Horde and syn it is `{registry or scope, key}`, and for `role` the invariant's
   * name.
   */
  readonly name: string;
  /** The holding process, or the node's label if `registry` is `role`. */
  readonly pid: Pid;
}

/**
 * A membership that nodes should agree on: a `:pg` or syn group, Horde's members, a Phoenix tracker, Mnesia's running nodes, or a `:ra`
 * cluster.
 */
export interface MembershipView {
  readonly kind: 'pg' | 'horde' | 'tracker' | 'mnesia' | 'ra';
  readonly name: string;
  /** The members, in sorted order. */
  readonly members: readonly string[];
}

/** Parts of a value (list and set items, or scalar fields), each prefixed with its key path. `some` has the first few, shortened. */
export interface ElementSample {
  readonly count: number;
  readonly some: readonly string[];
}

/** The result of `observe` in a drill without `write`. */
export interface ObservedValue {
  /** The printed value, shortened. `digest` covers the whole value. */
  readonly text: string;
  readonly digest: string;
  /** The elements that this node has and another lacks. Set only if the nodes disagree at this look. */
  readonly unshared?: ElementSample;
  /**
   * The elements of the value after the setup that are now missing; `added` has the new ones. Both are set only if the value has changed.
   */
  readonly lost?: ElementSample;
  readonly added?: ElementSample;
  /** Whether the lost and the added elements are equal apart from node names, as when a takeover changes an owner. */
  readonly differsOnlyInNodes?: boolean;
  /** The elements that mention a node's name, keyed by that node. */
  readonly nodes?: Readonly<Record<Label, { readonly text: string; readonly digest: string }>>;
}

export type Observation =
  | ObservedValue
  /** In a drill with `write`: the values of its counter `i` that `observe` read back, including duplicates. */
  | { readonly values: readonly number[] }
  | { readonly error: string };

/** A snapshot of one node's view of the cluster. */
export interface Look {
  /** The nodes that this node is connected to. */
  readonly peers: readonly Label[];
  /** The registered names and roles. A holder may be dead: it is alive if its own node lists it in `processes`. */
  readonly names: readonly Holder[];
  readonly views: readonly MembershipView[];
  /**
   * Local processes that run the user's modules, hold or held a name, are core servers of Horde, Swarm, DeltaCrdt or Phoenix.Tracker, or
   * are blocked while serving an `:erpc` call.
   */
  readonly processes: Readonly<Record<Pid, Process>>;
  /** The names of the `always` invariants that returned `false`, `nil` or an error. */
  readonly broken: readonly string[];
  /** Descriptions of failed reads, such as an invariant that raised or a registry that did not answer. */
  readonly unread: readonly string[];
  /** The `:global` names of development and test tools, which are not among `names`. */
  readonly tooling?: readonly string[];
  /**
   * The result of `observe`. Evaluated only after the setup: in a first trial, during waits for the cluster to settle, and on the control
   * node while it checks whether the value changes by itself.
   */
  readonly observed?: Observation;
  /** The `eventually` invariants that are not true, each with its result or error. Evaluated at the same times as `observed`. */
  readonly unmet?: readonly { readonly name: string; readonly answer: string; readonly class?: ResultClass }[];
}

/** An event on a node, from OTP's log, a process monitor or, in a deploy, a hook for failed jobs and remote calls. */
export type NodeReport =
  /**
   * `place` is the innermost frame in the user's code, or else the location of the user's module that crashed. Only a deploy reports failed
   * jobs (`inJob`) and the `message` that no clause matched.
   */
  | {
      readonly kind: 'crash';
      readonly module: string;
      readonly reason: string;
      readonly place?: Place;
      readonly inJob?: boolean;
      readonly message?: string;
    }
  /** A supervised process ended without a crash of its own: through a link, by a kill, or because it stopped. */
  | { readonly kind: 'child-exit'; readonly module: string; readonly reason: string; readonly place?: Place }
  /**
   * A supervisor exceeded its restart limit. `module` and `place` identify the failing child. If that child is itself a supervisor, `child`
   * names it and they identify the process below it.
   */
  | {
      readonly kind: 'supervisor-gave-up';
      readonly supervisor: string;
      readonly child?: string;
      readonly module: string;
      readonly place?: Place;
    }
  | { readonly kind: 'application-exit'; readonly application: string; readonly reason: string; readonly place?: Place }
  | { readonly kind: 'mnesia-inconsistent' }
  /** A process that held a name has exited. `reason` is its printed exit reason, such as `:normal`. */
  | { readonly kind: 'holder-down'; readonly pid: Pid; readonly reason: string };

export type NodeState =
  | 'booting'
  | 'up'
  | 'frozen'
  | 'stopping'
  /** Shut down gracefully by the drill. */
  | 'stopped'
  /** Killed by the drill, as a fault. */
  | 'killed'
  /** The VM exited by itself, or a permanent application exited, which would stop a release. */
  | 'exited'
  | 'boot-failed'
  | 'boot-hung'
  | 'stop-hung';

/** `at` is in milliseconds since the cluster's start, on the CLI's monotonic clock. Events are in the order of `at`. */
export type DrillEvent = { readonly at: number } & (
  | { readonly type: 'scenario'; readonly scenario: ScenarioName }
  | { readonly type: 'scenario-end'; readonly scenario: ScenarioName; readonly aborted?: string }
  /** A human-readable description of the drill's next action: `a is cut off from b and c`. */
  | { readonly type: 'step'; readonly text: string }
  /** `reason` and `place` explain an exit, a failed boot or a hung stop. In `deploy`, a node that is `booting` has a `version`. */
  | {
      readonly type: 'node';
      readonly node: Label;
      readonly state: NodeState;
      readonly reason?: string;
      readonly place?: Place;
      readonly version?: Version;
    }
  /** The node's database connections stop delivering data (`silent`), are closed on the server's side, or work again. */
  | { readonly type: 'database'; readonly node: Label; readonly state: 'silent' | 'closed' | 'open' }
  /** The migrations of the new version have ended, or failed with `error`. */
  | { readonly type: 'migrated'; readonly error?: string }
  /** The links between `sides` stop delivering data (`silent`) or are closed. With `open`, `sides` is empty. */
  | {
      readonly type: 'links';
      readonly state: 'silent' | 'closed' | 'open';
      readonly sides: readonly (readonly Label[])[];
      /** The nodes that have not noticed yet that the links are `closed`: their ends stay silent. */
      readonly unaware?: readonly Label[];
      /** The links that are silent even within a side. Without another cut, `state` is `silent` and all nodes are on one side. */
      readonly silentLinks?: readonly Link[];
      /** The application's `net_ticktime`. Absent if the links are `open`, and in histories from older releases. */
      readonly tickMs?: number;
    }
  | { readonly type: 'clock'; readonly node: Label; readonly offsetMs: number }
  /**
   * The nodes that are up were asked at `since`, and had answered at `at`. `changed` has only the looks that differ from that node's
   * previous one. `answered` lists all nodes that answered.
   */
  | {
      readonly type: 'look';
      readonly since: number;
      readonly answered: readonly Label[];
      readonly changed: Readonly<Record<Label, Look>>;
    }
  | { readonly type: 'report'; readonly node: Label; readonly report: NodeReport }
  /** The fence blocked an access, such as `run git`. `blocksCalls` means that it may have come from a user-written call. */
  | ({ readonly type: 'fence'; readonly node: Label; readonly blocksCalls: boolean } & BlockedAccess)
  /**
   * The `setup` event marks the end of the setup and the initial calls. The later `expected` event holds the first node's result of
   * `observe` after the wait to settle. A drill with `write` or `change` calls has no `expected` event.
   */
  | { readonly type: 'setup'; readonly node: Label }
  | { readonly type: 'expected'; readonly observed: Observation }
  /**
   * A write that began at `since`. Only an `acknowledged` write must persist. The others have an `answer`, and a `place` if the user's code
   * raised.
   */
  | {
      readonly type: 'write';
      readonly since: number;
      readonly node: Label;
      readonly value: number;
      readonly outcome: 'acknowledged' | 'indeterminate';
      readonly answer?: string;
      /** The class of `answer`, unless that is `noReplyAnswer`. */
      readonly class?: ResultClass;
      readonly place?: Place;
    }
  /**
   * A batch of the drill's calls that began at `since`. A batch of only reads is omitted if its outcomes equal those of the node's previous
   * batch.
   */
  | { readonly type: 'calls'; readonly since: number; readonly node: Label; readonly outcomes: readonly CallOutcome[] }
  /** In a settled cluster, the nodes gave different answers to this read. */
  | { readonly type: 'disagreement'; readonly call: number }
  /** After the call `change` on node `from`, the result of the read `call` changed on the `seen` nodes, but not on the `unseen` ones. */
  | {
      readonly type: 'spread';
      readonly change: number;
      readonly call: number;
      readonly from: Label;
      readonly seen: readonly Label[];
      readonly unseen: readonly Label[];
    }
  /**
   * The end of a wait, begun at `since`, for the cluster to settle. If it did not, problems present throughout the second half count as
   * lasting.
   */
  | { readonly type: 'judged'; readonly since: number; readonly settled: boolean }
  | ScriptCall
  | ScriptEnd
  | StoreEvent
);

/** The events of one cluster. Its boot counts as part of the first scenario, and further scenarios follow until it is damaged. */
export interface Timeline {
  /** The `--repeat` iteration, counted from 1. It is 0 for a deploy's single-version control runs. */
  readonly repetition: number;
  readonly events: readonly DrillEvent[];
}

export interface Invariant {
  /**
   * `at-most-one`: true on at most one node. `always`: true on each node. `eventually`: true on each node once the cluster has settled.
   * `unique-name`: this name has at most one holder, even during a cut.
   */
  readonly kind: 'at-most-one' | 'always' | 'eventually' | 'unique-name';
  readonly name: string;
  readonly place?: Place;
  /** The definition of the first of the user's functions that the expression calls directly. */
  readonly target?: Place;
  /**
   * Whether the expression has no `target` but reaches the user's code through a helper or a name, as in `GenServer.call(Shop.Stock,
   * :count)`.
   */
  readonly own?: boolean;
}

export const expressionNames = ['setup', 'observe', 'write', 'put', 'get'] as const;
export type ExpressionName = (typeof expressionNames)[number];

export interface ExpressionOutline extends Pick<Invariant, 'target' | 'own'> {
  readonly text: string;
}

/** A drill's resolved settings, without its executable code. */
export interface DrillOutline {
  readonly id: string;
  readonly name: string;
  /** The drill's location in its file. Absent for a command-line drill. */
  readonly place?: Place;
  readonly nodes: number;
  readonly split: readonly number[];
  readonly scenarios: readonly ScenarioName[];
  readonly repeat: number;
  readonly invariants: readonly Invariant[];
  /** The source text of each expression, with the user's function that it calls. */
  readonly expressions: Readonly<Partial<Record<ExpressionName, ExpressionOutline>>>;
  /** Set if the drill has `put` and `get`. */
  readonly consistency?: ConsistencyLevel;
  /** The drill's calls, written by the user or found by `--explore`. */
  readonly calls?: readonly CallOutline[];
  /** The git ref of the old version. */
  readonly from?: string;
  /** The location and time limit of the `steps` block. */
  readonly script?: { readonly place: Place; readonly timeoutMs: number };
  /** The user's reason why unavailability is acceptable. Used by `netsplit verify`. */
  readonly acceptUnavailable?: string;
}

export interface DrillHistory {
  readonly drill: DrillOutline;
  /**
   * The time limit for the cluster to settle, which is extended on a slow machine. `because` names its source: a library, `settle` or the
   * default.
   */
  readonly settle: { readonly ms: number; readonly because: string };
  /**
   * Fallback locations for failures with no process to blame: the application's `start/2` and, for each library, a line where the user's
   * code sets it up or else uses it.
   */
  readonly landmarks: { readonly application: Place } & Readonly<Partial<Record<MembershipView['kind'] | Holder['registry'], Place>>>;
  /** One node alone, without faults. */
  readonly control: Timeline;
  /**
   * An extra, sequentially booted cluster, added if the first scenario may not boot one. The oracles learn normal behaviour from it, and
   * report none of its problems.
   */
  readonly reference?: Timeline;
  readonly clusters: readonly Timeline[];
  readonly explored?: Exploration;
  /** `alone` holds the single-version control runs. Problems that also occur there are not version clashes. */
  readonly deploy?: Deploy & { readonly alone: Readonly<Partial<Record<Version, Timeline>>> };
  /** Scenarios that cannot apply to this application. They are `not-run`, and the drill can still pass. */
  readonly skipped?: readonly { readonly scenario: ScenarioName; readonly reason: string }[];
  /** Caveats on the result, such as a library whose clock could not be shifted. */
  readonly notes: readonly string[];
  /** Why the drill ended before all its scenarios had run. */
  readonly stopped?: { readonly why: 'interrupted' | 'time-budget' | 'error'; readonly message: string };
}

/** The file that `--history` writes and `--render` reads. Places are relative to the root of the Mix project. */
export interface HistoryFile {
  readonly format: 'netsplit-drill-history';
  /** Each version only adds events and optional fields to the one before, so all are read alike. */
  readonly version: 1 | 2 | 3 | 4 | 5 | 6;
  readonly drills: readonly DrillHistory[];
}

/** The node that runs no application. */
export const consoleLabel: Label = 'console';

/** The `answer` of a write whose node ended, or did not reply to the drill. */
export const noReplyAnswer = 'its node did not answer';

/** The text of the `step` event that precedes the `remove` calls. State lost after it is lost on purpose. */
export const removalStep = 'the removals are called, each for a key of its own';

export type EventOf<Type extends DrillEvent['type']> = Extract<DrillEvent, { type: Type }>;
