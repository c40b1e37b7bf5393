/** What a drill did and saw: plain data, from which the oracles, the reports and the picture are computed. */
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

/** A process, the same on every node that sees it and never reused: `LABEL/…`. */
export type Pid = string;

export interface Process {
  readonly module: string;
  /** Where the module starts the process or names it. Only for the user's own modules. */
  readonly place?: Place;
  /** Its module declares `restart: :temporary`, so nothing is meant to start it again. */
  readonly temporary?: boolean;
  /** A holder whose module is a library's, but which the user's code started or named. */
  readonly own?: boolean;
  /** A distributed supervisor is to start it again if its node ends. */
  readonly failsOver?: boolean;
  /** Only in a drill with calls, for a limited number of the user's holders. */
  readonly state?: ProcessState;
  /** Set while it is in a call. `id` differs from call to call; `on` is the callee, if that is known. */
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

/** What all nodes must agree on: a `:pg` group, Horde's members, a tracker, Mnesia's running nodes, a `:ra` cluster's members. */
export interface View {
  readonly kind: 'pg' | 'horde' | 'tracker' | 'mnesia' | 'ra';
  readonly name: string;
  /** Sorted. */
  readonly members: readonly string[];
}

/** Items of a value's lists and sets, or its plain fields, each after the keys that lead to it. `some` has the first few, shortened. */
export interface Elements {
  readonly count: number;
  readonly some: readonly string[];
}

/** What `observe` returned without a workload. */
export interface ObservedValue {
  /** It is shortened, and `digest` covers the whole value. */
  readonly text: string;
  readonly digest: string;
  /** If the nodes differ at this look: what this node has and another lacks. */
  readonly unshared?: Elements;
  /** If it is not the `expected` value: how it differs from that. */
  readonly lost?: Elements;
  readonly added?: Elements;
  /** For each node whose name is in the value, the elements that have it. */
  readonly nodes?: Readonly<Record<Label, { readonly text: string; readonly digest: string }>>;
}

export type Observation =
  | ObservedValue
  /** With a workload: the stored counters, with their repeats. */
  | { readonly values: readonly number[] }
  | { readonly error: string };

/** What one node sees at one moment. */
export interface Look {
  /** The nodes that it is connected to. */
  readonly peers: readonly Label[];
  /** A holder may be dead: it is alive if its own node lists it in `processes`. */
  readonly names: readonly Holder[];
  readonly views: readonly View[];
  /** The local processes of the user's modules, and those that hold or held a name, or wait in a library that is watched. */
  readonly processes: Readonly<Record<Pid, Process>>;
  /** The names of the `always` invariants that returned `false` or `nil`. */
  readonly broken: readonly string[];
  /** What could not be read, such as an invariant that raised or a registry that did not answer. */
  readonly unread: readonly string[];
  /** The `:global` names of development and test tools, which are not among `names`. */
  readonly tooling?: readonly string[];
  /** Only while the drill waits for the cluster to settle. The workload is paused then. */
  readonly observed?: Observation;
  /** Likewise: the `eventually` invariants that are not true, with what each returned or raised. */
  readonly unmet?: readonly { readonly name: string; readonly answer: string }[];
}

/** What OTP logged or a monitor saw on a node. */
export type Report =
  /** `place` is the innermost frame in the user's code, or else the place of the user's module that crashed. Only in a deploy, jobs count, and `message` is one that no clause matched. */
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
  /** `module` and `place` are those of the child whose restarts exhausted the supervisor. If that is a supervisor, it is `child`, and they are of the process below it. */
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
  /** Gracefully, by the drill. */
  | 'stopped'
  /** By the drill, as a fault. */
  | 'killed'
  /** By itself, or because an application exited, which ends a release. */
  | 'exited'
  | 'boot-failed'
  | 'boot-hung'
  | 'stop-hung';

/** `at` is in milliseconds since the cluster's start, on the driver's monotonic clock. Events are in the order of `at`. */
export type DrillEvent = { readonly at: number } & (
  | { readonly type: 'scenario'; readonly scenario: ScenarioName }
  | { readonly type: 'scenario-end'; readonly scenario: ScenarioName; readonly aborted?: string }
  /** What the drill does next, for people: `a is cut off from b and c`. */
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
  /** The node's connections to the database hold their bytes, are closed on the server's side, or work again. */
  | { readonly type: 'database'; readonly node: Label; readonly state: 'silent' | 'closed' | 'open' }
  /** The migrations of the new version have ended, or failed with `error`. */
  | { readonly type: 'migrated'; readonly error?: string }
  /** Links between `sides` hold their bytes, or are closed. `open` has no sides. */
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
  | { readonly type: 'report'; readonly node: Label; readonly report: Report }
  /** The fence has stopped something, such as `run git`. With `blocksCalls`, that may have been a written call. */
  | { readonly type: 'fence'; readonly node: Label; readonly target: string; readonly blocksCalls: boolean }
  /** `setup` has returned. `expected` is what `observe` returned once the nodes agreed; it comes later. */
  | { readonly type: 'setup'; readonly node: Label }
  | { readonly type: 'expected'; readonly observed: Observation }
  /** A write began at `since`. Only `acknowledged` promises anything; `answer` is set for the others, and `place` if one raised in the user's code. */
  | {
      readonly type: 'write';
      readonly since: number;
      readonly node: Label;
      readonly value: number;
      readonly outcome: 'acknowledged' | 'indeterminate';
      readonly answer?: string;
      readonly place?: Place;
    }
  /** Calls of the traffic began at `since`. Reads are recorded only when their outcomes change. */
  | { readonly type: 'calls'; readonly since: number; readonly node: Label; readonly outcomes: readonly CallOutcome[] }
  /** In a settled cluster, the nodes gave different answers to this read. */
  | { readonly type: 'disagreement'; readonly call: number }
  /** After a `change` on the node `from`, the answer to the read `call` is new on the nodes `seen`, and not on those `unseen`. */
  | {
      readonly type: 'spread';
      readonly change: number;
      readonly call: number;
      readonly from: Label;
      readonly seen: readonly Label[];
      readonly unseen: readonly Label[];
    }
  /** The drill waited from `since` for a connected cluster to settle. If it did not, what was wrong throughout the second half lasts. */
  | { readonly type: 'judged'; readonly since: number; readonly settled: boolean }
  | ScriptCall
  | ScriptEnd
);

/**
 * The life of one cluster. It forms, which counts as part of its first scenario, and goes through scenarios one after the other until it
 * is damaged.
 */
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
  /** The user's function that it calls. */
  readonly target?: Place;
  /** It has no target, but reaches the user's code through a helper function, or by a name, as in `GenServer.call(Shop.Stock, :count)`. */
  readonly own?: boolean;
}

export interface ExpressionOutline extends Pick<Invariant, 'target' | 'own'> {
  readonly text: string;
}

/** A drill without its code. */
export interface Outline {
  readonly id: string;
  readonly name: string;
  /** In its drill file. */
  readonly place?: Place;
  readonly nodes: number;
  readonly split: readonly number[];
  readonly scenarios: readonly ScenarioName[];
  readonly repeat: number;
  readonly invariants: readonly Invariant[];
  /** Which expressions it has, as source text, each with the user's function that it calls. */
  readonly expressions: Readonly<Partial<Record<'setup' | 'observe' | 'write', ExpressionOutline>>>;
  /** Its traffic, which was written or explored. */
  readonly calls?: readonly CallOutline[];
  /** The git ref of the old version. */
  readonly from?: string;
  /** Its `steps`, and how long they may take. */
  readonly script?: { readonly place: Place; readonly timeoutMs: number };
  /** Why a loss of availability is meant, for `netsplit verify`. */
  readonly acceptUnavailable?: string;
}

export interface DrillHistory {
  readonly drill: Outline;
  /** The longest wait for the cluster to settle, and the library or flag that it follows from. */
  readonly settle: { readonly ms: number; readonly because: string };
  /** Where to point when no process is to blame: the application's `start/2`, and the user's first call that sets up each library. */
  readonly landmarks: { readonly application: Place } & Readonly<Partial<Record<View['kind'] | Holder['registry'], Place>>>;
  /** One node alone, without faults. */
  readonly control: Timeline;
  /** A cluster whose nodes booted one after another, if no scenario has one. It is not judged: it shows what is by design. */
  readonly reference?: Timeline;
  readonly clusters: readonly Timeline[];
  readonly explored?: Exploration;
  /** `alone` has the same deploy with one version only. What goes wrong there too is not the mixture's doing. */
  readonly deploy?: Deploy & { readonly alone: Readonly<Partial<Record<Version, Timeline>>> };
  /** Scenarios that cannot apply to this application. They are `not-run`, and the drill can still pass. */
  readonly skipped?: readonly { readonly scenario: ScenarioName; readonly reason: string }[];
  /** What qualifies the result, such as a library whose clock could not be stepped. */
  readonly notes: readonly string[];
  /** Why the drill ended before all its scenarios had run. */
  readonly stopped?: { readonly why: 'interrupted' | 'time-budget' | 'error'; readonly message: string };
}

/** The file that `--history` writes and `--render` reads. Places are relative to the root of the Mix project. */
export interface HistoryFile {
  readonly format: 'netsplit-drill-history';
  /** 2 if it has traffic, or the scenario `deploy` or `database-cut`; 3 if it has a `remove` call; 4 if it has `steps`. */
  readonly version: 1 | 2 | 3 | 4;
  readonly drills: readonly DrillHistory[];
}

/** The node that runs no application. */
export const consoleLabel: Label = 'console';

/** The `answer` of a write whose node ended, or did not reply to the drill. */
export const nodeIsSilent = 'its node did not answer';

/** The `step` after which processes lose their state on purpose. */
export const removalStep = 'the removals are called, each for a key of its own';

export type EventOf<Type extends DrillEvent['type']> = Extract<DrillEvent, { type: Type }>;
