/** The record of a drill's actions and observations: plain data, and the input of the oracles, the reports and the picture. */
import type { Place } from './place';
import type { ScriptCall, ScriptEnd } from './script';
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
  /** Where the module starts the process or names it. Only for the user's own modules. */
  readonly place?: Place;
  /** Whether the module declares `restart: :temporary`, so that no restart is expected. */
  readonly temporary?: boolean;
  /** Whether the user's code started or named this holder, although its module belongs to a library. */
  readonly own?: boolean;
  /** Whether a distributed supervisor should restart the process if its node goes down. */
  readonly failsOver?: boolean;
  /** Sampled only in a drill with calls, and only for a limited number of the user's registered processes. */
  readonly state?: ProcessState;
  /** Set while the process is blocked in a call. `id` is unique per call; `on` is the callee, if known. */
  readonly waits?: { readonly id: string; readonly on?: Pid; readonly place?: Place };
}

export interface Holder {
  /** `role` is an `at_most_one` invariant, and `oban` and `ra` are leaders. A node lists those only while it holds them. */
  readonly registry: 'global' | 'horde' | 'syn' | 'swarm' | 'oban' | 'ra' | 'role';
  /** As `inspect` prints it. For Horde and syn it is `{registry or scope, key}`, as in a `:via` tuple. */
  readonly name: string;
  /** For a role, the node's label. */
  readonly pid: Pid;
}

/** A membership that all nodes must agree on: a `:pg` group, Horde's members, a tracker, Mnesia's running nodes, or a `:ra` cluster. */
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
  /** `lost` and `added` are the difference from the `expected` value. Set only if there is one. */
  readonly lost?: ElementSample;
  readonly added?: ElementSample;
  /** The elements that mention a node's name, keyed by that node. */
  readonly nodes?: Readonly<Record<Label, { readonly text: string; readonly digest: string }>>;
}

export type Observation =
  | ObservedValue
  /** In a drill with `write`: the stored counter values, including duplicates. */
  | { readonly values: readonly number[] }
  | { readonly error: string };

/** A snapshot of one node's view of the cluster. */
export interface Look {
  /** The nodes that this node is connected to. */
  readonly peers: readonly Label[];
  /** The registered names and roles. A holder may be dead: it is alive if its own node lists it in `processes`. */
  readonly names: readonly Holder[];
  readonly views: readonly MembershipView[];
  /** Local processes that run the user's modules, hold or held a name, or are blocked in a watched library. */
  readonly processes: Readonly<Record<Pid, Process>>;
  /** The names of the `always` invariants that returned `false` or `nil`. */
  readonly broken: readonly string[];
  /** Descriptions of failed reads, such as an invariant that raised or a registry that did not answer. */
  readonly unread: readonly string[];
  /** The `:global` names of development and test tools, which are not among `names`. */
  readonly tooling?: readonly string[];
  /** The result of `observe`. Evaluated while the drill waits for the cluster to settle, with the workload paused. */
  readonly observed?: Observation;
  /** The `eventually` invariants that are not true, each with its result or error. Evaluated at the same times as `observed`. */
  readonly unmet?: readonly { readonly name: string; readonly answer: string }[];
}

/** An event on a node, from OTP's log or a process monitor. */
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
  /** A process that held a name has ended. `reason` is `:normal` if it finished its work. */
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
  /** The VM exited by itself, or an application exited, which would stop a release. */
  | 'exited'
  | 'boot-failed'
  | 'boot-hung'
  | 'stop-hung';

/** `at` is in milliseconds since the cluster's start, on the driver's monotonic clock. Events are in the order of `at`. */
export type DrillEvent = { readonly at: number } & (
  | { readonly type: 'scenario'; readonly scenario: ScenarioName }
  | { readonly type: 'scenario-end'; readonly scenario: ScenarioName; readonly aborted?: string }
  /** A human-readable description of the drill's next action: `a is cut off from b and c`. */
  | { readonly type: 'step'; readonly text: string }
  /** `reason` and `place` say why a node exited or did not boot. In `deploy`, a node that is `booting` has a `version`. */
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
      /** The application's `net_ticktime`. Histories of earlier releases lack it. */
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
  | { readonly type: 'fence'; readonly node: Label; readonly target: string; readonly blocksCalls: boolean }
  /** The `setup` event marks the end of the setup. The later `expected` event holds the result of `observe` once the nodes agreed. */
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
      readonly place?: Place;
    }
  /** A batch of the drill's calls that began at `since`. Reads are recorded only when their outcomes change. */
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
);

/** The events of one cluster. Its boot counts as part of the first scenario, and further scenarios follow until it is damaged. */
export interface Timeline {
  /** Counts from 1, for `--repeat`. */
  readonly repetition: number;
  readonly events: readonly DrillEvent[];
}

export interface Invariant {
  /**
   * `at-most-one`: true on at most one node. `always`: true on each node. `eventually`: true on each node once the cluster has settled.
   * `unique-name`: this name has one holder even during a cut.
   */
  readonly kind: 'at-most-one' | 'always' | 'eventually' | 'unique-name';
  readonly name: string;
  readonly place?: Place;
  /** The user's function that the expression calls. */
  readonly target?: Place;
  /**
   * Whether the expression has no `target` but reaches the user's code through a helper or a name, as in `GenServer.call(Shop.Stock,
   * :count)`.
   */
  readonly own?: boolean;
}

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
  readonly expressions: Readonly<Partial<Record<'setup' | 'observe' | 'write', ExpressionOutline>>>;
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
  /** The longest wait for the cluster to settle, and the library or flag that it follows from. */
  readonly settle: { readonly ms: number; readonly because: string };
  /**
   * Fallback locations for failures with no process to blame: the application's `start/2`, and the user's first setup call for each
   * library.
   */
  readonly landmarks: { readonly application: Place } & Readonly<Partial<Record<MembershipView['kind'] | Holder['registry'], Place>>>;
  /** One node alone, without faults. */
  readonly control: Timeline;
  /** A sequentially booted cluster, added if the first scenario may not provide one. It only feeds the baseline, and is not judged. */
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
  /** The format version. 2 added calls and the scenarios `deploy` and `database-cut`, 3 added `remove` calls, and 4 added `steps`. */
  readonly version: 1 | 2 | 3 | 4;
  readonly drills: readonly DrillHistory[];
}

/** The node that runs no application. */
export const consoleLabel: Label = 'console';

/** The `answer` of a write whose node ended, or did not reply to the drill. */
export const noReplyAnswer = 'its node did not answer';

/** The text of the `step` event that precedes the `remove` calls. State lost after it is lost on purpose. */
export const removalStep = 'the removals are called, each for a key of its own';

export type EventOf<Type extends DrillEvent['type']> = Extract<DrillEvent, { type: Type }>;
