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
  /** For a get-or-create: the preceding lookup that found nothing, such as `Shop.get/1`. */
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
  /** Absolute path of a file with `[{application, [{key, value}]}]` in the external term format, for `Netsplit.Replay.put_environment/1`. */
  readonly environmentFile?: string;
  /** Absolute path of a directory with the .beam files of test modules, which closures and stubs among the arguments need. */
  readonly codeDirectory?: string;
  /**
   * Returns Elixir source that recreates this state, for a saved race file. `effects` includes the pseudo-tables of the failing run's
   * external effects.
   */
  source?(effects?: readonly string[]): string | undefined;
  /** Returns a copy of this state with another database snapshot. */
  withRows?(snapshot: Snapshot): RecordedState;
}

export type { FailureKind };

export interface Limits {
  /** The maximum number of steps in one schedule. */
  readonly steps: number;
  /** The maximum number of schedules for one scenario. */
  readonly schedules: number;
  /** The maximum number of rows in the database. */
  readonly rows: number;
  /** How long one call may go without a step. */
  readonly callMs: number;
  /** Time for the whole scenario; absent: no limit. */
  readonly scenarioMs?: number;
}

/**
 * How a pair that no test makes was derived:
 * - `sibling`: a call, and the same call on a similar row.
 * - `copy`: a call, and the same call on a copy of a row that its arguments refer to.
 * - `rival`: two competing operations from different tests, on one row.
 * - `limit`: two calls that start one row or one call below a limit.
 */
export type Derivation = 'sibling' | 'copy' | 'rival' | 'limit';

export interface Scenario {
  /** Unique within a run and stable across runs, because `--shard` partitions by it. */
  readonly id: string;
  readonly name: string;
  /** The `race` in a race file, or the test that made the calls. */
  readonly place?: Place;
  /** Runs on the first node before each schedule. */
  readonly setup?: Source | RecordedState;
  readonly a: Call;
  readonly b: Call;
  /** Runs on each node after each schedule. */
  readonly observe?: Source;
  /** The `alias`, `import` and `require` lines that the source needs. */
  readonly prelude?: Source;
  /** Tables (`audit_logs`) and columns (`users.seen_at`) that are not compared. */
  readonly ignore?: readonly string[];
  /** Kinds of failure that are counted but not reported. `accepted.ts` has the default. */
  readonly accept?: readonly FailureKind[];
  /** The user's reason for allowing a fix to reject a call that used to succeed. */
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
  /** Whether each call is also, or only, killed after each durable step and run again. Absent: the calls are only interleaved. */
  readonly crashes?: 'also' | 'only';
  /** Whether mail, calls of mocks and inline jobs are steps and are compared. A race file of version 1 has it off. */
  readonly hasEffects?: boolean;
  readonly limits?: Partial<Limits>;
  /**
   * True for a generated pair rather than a user-written one. It is skipped and counted if it cannot run, shares no state or exceeds a
   * limit.
   */
  readonly optional?: boolean;
  /** Set if no test makes this pair. It is dropped without a result unless screening shows that one call affects the other. */
  readonly derived?: Derivation;
  /** For a `limit` scenario whose limit is not yet known: the maximum number of times to repeat `a` to find it. */
  readonly repeats?: number;
  /** A sentence on why production is unlikely to make these calls. If set, failures are downgraded to `info`. */
  readonly unlikely?: string;
  /** Whether the scenario comes from pairing up a list of calls. If so, it is skipped when its two calls share no state. */
  readonly isOfList?: boolean;
  /** Skip the scenario if `b`, run alone, changes no row. */
  readonly requiresWrite?: boolean;
  /** Whether reports may carry a race file that holds secrets. */
  readonly revealsRaceFile?: boolean;
  /** For recorded calls: the public functions that were running when a row changed. */
  readonly functions?: readonly string[];
}

/** The application's own code, without its tests and Repos. */
export interface ApplicationCode {
  readonly modules?: readonly string[];
  /** The public functions that write: to the database, or in a project without one to shared memory. */
  readonly writers: readonly (Place & { readonly name: string })[];
}

/** Why a recorded call cannot be replayed. */
export type SkipReason =
  | 'process-argument'
  | 'closure-argument'
  | 'too-many-rows'
  | 'too-many-statements'
  | 'unreadable-state'
  | 'live-event';

/** Why a write was not raced. docs/race-reference.md explains each reason. */
export type LeftOutReason =
  | ('fixture' | 'library' | 'web' | 'process' | 'startup' | 'unrecorded' | 'raised' | 'refused')
  | SkipReason
  | ('skipped' | 'not-run' | 'other-shard' | 'unchanged');

/** Statements that changed rows while the tests ran. Each such statement is in one group. */
export interface WriteGroup {
  readonly statements: number;
  /** The ids of the scenarios that race these writes. The writes count as raced only once one of those has a verdict. */
  readonly scenarios?: readonly string[];
  readonly reason: LeftOutReason;
  /** The dependency that writes for the user's code: `Ash`. */
  readonly library?: string;
  /** Whether the library wrote to a table of one of the application's schemas, rather than to its own. */
  readonly isOwnTable?: boolean;
  /** The library that made the calls. */
  readonly caller?: string;
  /** Why the scenario was skipped. */
  readonly detail?: string;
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
  /** The changed functions and attributes, and the modules that changed otherwise. */
  readonly code: readonly string[];
  /** The file or the function whose change can affect any call. */
  readonly selectsAll?: string;
  /** The test files that were and were not recorded. Absent if no changed file can affect code. */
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
}
