/** Types for race scenarios: two calls, their initial state, and what to observe afterwards. */

import type { Snapshot } from '../database/database';
import type { Place } from '../history/place';
import type { FailureKind } from '../oracles/race/verdict';

/** Elixir source for one part of a scenario. Calls and `observe` can use the variables that the setup binds. */
export interface Source {
  readonly kind: 'source';
  readonly text: string;
  /** From a race file: the AST in the external term format, as base64. It has the file's line numbers, which `text` has lost. */
  readonly quoted?: string;
  /** The location in the race file. Absent for source from the command line. */
  readonly place?: Place;
}

/** A call that a test made. The agent runs it with `Netsplit.Replay.call(module, function, arguments)`. */
export interface RecordedCall {
  readonly kind: 'recorded';
  /** The module name as Elixir prints it: `Shop.Orders`. */
  readonly module: string;
  readonly function: string;
  /** `null` for an Ash action. Then `module` is the resource and `function` is the action. */
  readonly arity: number | null;
  /**
   * The lookup, such as `Shop.get/1`, whose result led the caller to make this call, as in a get-or-create. It is replayed before the call.
   */
  readonly after?: string;
  /** For a web request: its parameters and assigns as source, without the path and headers. `function` is then the action. */
  readonly parameters?: string;
  /** Absolute path of a file with the list of arguments, in the external term format. */
  readonly argumentsFile: string;
  /** Absolute path of a file with the recorded mock responses. The file exists only if the call used a mock. */
  readonly answersFile?: string;
  /** The call as Elixir source, which a saved race file needs. Absent if the arguments have no source form. */
  readonly text?: string;
  /** Where the function is defined. */
  readonly place?: Place;
}

export type Call = Source | RecordedCall;

/** The state that a test had reached. It is in files, so that memory does not grow with the number of scenarios. */
export interface RecordedState {
  readonly kind: 'recorded';
  /** Absolute path of a JSON file with a snapshot of the database, in the format of `lab/database`. */
  readonly snapshotFile?: string;
  /** Whether the snapshot's sequences are still below `idRange`. */
  readonly hasSmallIds?: boolean;
  /** Absolute path of a file with `[{application, [{key, value}]}]` in the external term format, for `Netsplit.Replay.put_environment/1`. */
  readonly environmentFile?: string;
  /** Absolute path of a directory with the .beam files of test modules, which closures and stubs among the arguments need. */
  readonly codeDirectory?: string;
  /**
   * Returns Elixir source that recreates this state, for a saved race file, or undefined if a stub cannot be printed. `effects` are the
   * failing run's table names, in which `provider:…` entries show which fakes need a stub.
   */
  source?(effects?: readonly string[]): string | undefined;
  /** Returns the functions that move this state's times to `now`, in epoch milliseconds. */
  movedTo?(now: number): MovedTimes;
  /** Returns a copy of this state with another database snapshot, which was just read in a run whose times were moved to `movedTo`. */
  withRows?(snapshot: Snapshot, movedTo: number): RecordedState;
}

export interface MovedTimes {
  rows(recorded: Snapshot): Snapshot;
  /** Moves a time of the arguments, settings or mock responses. `kind` and `text` are as in a marker of `from-tests/times.ts`. */
  time(kind: string, text: string): string;
}

export type { FailureKind };

export interface Limits {
  /** The maximum number of steps in one schedule. */
  readonly steps: number;
  /** The maximum number of schedules for one scenario. */
  readonly schedules: number;
  /** The maximum number of rows in the database. */
  readonly rows: number;
  /** How long a run may go without progress before an unfinished call counts as hanging. */
  readonly callMs: number;
  /** The time limit for the whole scenario. Unlimited if absent. */
  readonly scenarioMs?: number;
}

/**
 * How a pair of calls that no test makes was built from recorded calls:
 * - `sibling`: a call, and the same call on a similar row.
 * - `copy`: a call, and the same call on a copy of a row that its arguments refer to.
 * - `rival`: two operations that may exclude each other, such as accept and decline, on the same rows.
 * - `edit`: two different updates of one row.
 * - `limit`: two calls that start one row or one call below a limit.
 */
export type Derivation = 'sibling' | 'copy' | 'rival' | 'edit' | 'limit';

export interface Scenario {
  /** Unique within a run and stable across runs, because `--shard` partitions by it. */
  readonly id: string;
  readonly name: string;
  /** The location of the `race` block in a race file, or of the test that made the calls. */
  readonly place?: Place;
  /** The starting state of each schedule: source that runs on the first node, or a recorded state that is restored. */
  readonly setup?: Source | RecordedState;
  readonly a: Call;
  readonly b: Call;
  /** An expression that is evaluated on each node after each schedule. Its result is compared along with the rows. */
  readonly observe?: Source;
  /** The `alias`, `import` and `require` lines that the source needs. */
  readonly prelude?: Source;
  /** Tables (`audit_logs`) and columns (`users.seen_at`) that are not compared. */
  readonly ignore?: readonly string[];
  /** Kinds of failure that are counted but not reported. `accepted.ts` has the default. */
  readonly accept?: readonly FailureKind[];
  /**
   * The reason given with `accept_unavailable` in the race file. If set, `netsplit verify` allows a change to reject a call that used to
   * succeed.
   */
  readonly acceptUnavailable?: string;
  /** The numbers of nodes to try; default: `[2, 1]`. */
  readonly nodes?: readonly (1 | 2)[];
  /** The maximum number of forced context switches in one schedule. Defaults to 1, or 2 for a short user-written scenario. */
  readonly switches?: number;
  /**
   * Whether to restart the application before each schedule. By default, restarts depend mainly on whether the project lacks a database or
   * the calls write to in-memory state.
   */
  readonly restart?: boolean;
  /** The application names of dependencies to instrument with pause points too. Once loaded, the pauses apply to all scenarios. */
  readonly pauseIn?: readonly string[];
  /**
   * Whether to kill each call between its commits, writes and external effects, and retry it: in addition to interleaving the calls
   * (`also`), or instead (`only`). If absent, no crashes are tried.
   */
  readonly crashes?: 'also' | 'only';
  /** Whether sent mail, calls to mocks and inline jobs are scheduled as steps and compared like rows. Off for race files of version 1. */
  readonly hasEffects?: boolean;
  readonly limits?: Partial<Limits>;
  /**
   * True for a scenario generated from tests. If it cannot run, shares no state or exceeds a limit, it is reported as skipped instead of
   * inconclusive.
   */
  readonly optional?: boolean;
  /** Set if no test makes this pair of calls. `screen.ts` drops the scenario unless serial runs show that one call affects the other. */
  readonly derived?: Derivation;
  /** For a `limit` scenario whose limit is not yet known: the maximum number of times to repeat `a` to find it. */
  readonly repeats?: number;
  /** For an `edit` pair: whether the two operations are also paired as rivals. */
  readonly hasRival?: boolean;
  /** A sentence on why production is unlikely to make these calls. If set, failures are downgraded to `info`. */
  readonly unlikely?: string;
  /** Whether the scenario comes from pairing up a list of calls. If so, it is skipped when its two calls share no state. */
  readonly isOfList?: boolean;
  /** Skip the scenario if `b`, run alone, changes no row. */
  readonly requiresWrite?: boolean;
  /** Whether reports may carry a race file that holds secrets. */
  readonly revealsRaceFile?: boolean;
  /** For recorded calls: the public functions that were running when a row changed in the test, plus the function of `b`. */
  readonly functions?: readonly string[];
  /** For recorded calls: the functions or routes that `a` and `b` call. */
  readonly subjects?: readonly string[];
}

/** The application's own code, without its tests and Repos. */
export interface ApplicationCode {
  readonly modules?: readonly string[];
  /** Its modules that export a macro, and the fixtures that those generate. Such code runs outside `modules`. */
  readonly macroModules?: readonly string[];
  /** The public functions that write: to the database, or in a project without one to shared memory. */
  readonly writers: readonly (Place & { readonly name: string })[];
}

/** Why a recorded call cannot be replayed. */
export type SkipReason =
  'process-argument' | 'closure-argument' | 'too-many-rows' | 'too-many-statements' | 'unreadable-state' | 'live-event';

/** Why a write was not raced. docs/lab/race-reference.md explains each reason. */
export type LeftOutReason =
  | ('fixture' | 'library' | 'web' | 'process' | 'startup' | 'unrecorded' | 'raised' | 'refused')
  | SkipReason
  | ('skipped' | 'not-run' | 'other-shard' | 'unchanged');

/**
 * A group of SQL statements that changed rows while the tests ran, for the coverage report. Each such statement is counted in one group.
 */
export interface WriteGroup {
  readonly statements: number;
  /** The ids of the scenarios that race these writes. The writes count as raced only once one of those has a verdict. */
  readonly scenarios?: readonly string[];
  readonly reason: LeftOutReason;
  /** The dependency that made these writes on the application's behalf, such as `Ash`. */
  readonly library?: string;
  /** Whether the library wrote to a table of one of the application's schemas, rather than to its own. */
  readonly isOwnTable?: boolean;
  /** The library that invoked the application's function as a callback, if any. */
  readonly caller?: string;
  /** If `reason` is `skipped`: the first line of the reason that the scenario was skipped. */
  readonly detail?: string;
  /** `detail` without the name of the function that it begins with. Not included in reports. */
  readonly detailForAnyCall?: string;
  /** The name of a LiveView event that writes on the strength of what its page read earlier. */
  readonly event?: string;
  /** The application's function: `Shop.buy/2`. */
  readonly name?: string;
  readonly place?: Place;
  readonly tables: readonly string[];
}

/** The tests and scenarios that `--changed-since` selected or left out. Paths are relative to the project root. */
export interface ChangedSinceSummary {
  readonly since: string;
  /** The merge base. */
  readonly commit: string;
  readonly files: readonly string[];
  /** The names of the changed functions and attributes. A change to a test or to other module-level code is listed as the module's name. */
  readonly code: readonly string[];
  /** Set if a change can affect any call, so that everything is selected: the changed file or function. */
  readonly selectsAll?: string;
  /** The test files that were and were not recorded. Absent if only docs or assets changed, so that the project was not compiled. */
  readonly tests?: { readonly recorded: readonly string[]; readonly leftOut: readonly string[] };
  /** The scenarios from the recorded tests that cannot reach the change. */
  readonly scenariosLeftOut: readonly Pick<Scenario, 'id' | 'name'>[];
}

/** The scenarios for `netsplit race`, from the command line, race files or a recording of the tests. */
export interface Plan {
  readonly scenarios: readonly Scenario[];
  /** `code` and `writes` are set only for a plan from recorded tests. */
  readonly code?: ApplicationCode;
  readonly writes?: readonly WriteGroup[];
  /** Functions that can write but changed no row in the tests, for the summary. */
  readonly unexercised?: readonly (Place & { readonly name: string })[];
  readonly change?: ChangedSinceSummary;
  /** More sentences for the summary, on what was and was not covered. */
  readonly notes?: readonly string[];
  /** The `notes` that are only statistics. */
  readonly statistics?: readonly string[];
}
