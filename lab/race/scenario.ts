/** What is raced: two calls, the state that they start from, and what is read afterwards. Types only. */

import type { Snapshot } from '../database/database';
import type { Place } from '../history/place';
import type { FailureKind } from '../oracles/race/verdict';

/** Elixir source. It sees the variables of the setup. */
export interface Source {
  readonly kind: 'source';
  readonly text: string;
  /** From a race file: the AST in the external term format, as base64. It has the file's line numbers, which `text` has lost. */
  readonly quoted?: string;
  /** Where the text stands in a race file; absent for the command line. */
  readonly place?: Place;
}

/** A call that a test made. The agent runs it with `Netsplit.Replay.call(module, function, arguments)`. */
export interface RecordedCall {
  readonly kind: 'recorded';
  /** As Elixir prints it: `Shop.Orders`. */
  readonly module: string;
  readonly function: string;
  /** Null for an action of Ash: `module` is its resource, and `function` its name. */
  readonly arity: number | null;
  /** Of a get-or-create: the call that found nothing, as `Shop.get/1`. */
  readonly after?: string;
  /** Set for a request, whose action is `function`: its parameters and assigns as source, without its path and headers. */
  readonly parameters?: string;
  /** Absolute path of a file with the list of arguments, in the external term format. */
  readonly argumentsFile: string;
  /** Absolute path of a file with what its mocks answered. It exists only if any did. */
  readonly answersFile?: string;
  /** The call as Elixir source, where its arguments can be written down. A saved race file needs it. */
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
  /** Elixir source that creates the same state. A saved race file needs it. `effects` are the tables of those that the failure had. */
  source?(effects?: readonly string[]): string | undefined;
  /** The same state with other rows. */
  withRows?(snapshot: Snapshot): RecordedState;
}

export type { FailureKind };

export interface Limits {
  /** Steps of one schedule. */
  readonly steps: number;
  /** Schedules of one scenario. */
  readonly schedules: number;
  /** Rows in the database after a schedule. */
  readonly rows: number;
  /** How long one call may go without a step. */
  readonly callMs: number;
  /** Time for the whole scenario; absent: no limit. */
  readonly scenarioMs?: number;
}

/**
 * - `sibling`: a call, and the same call on a similar row.
 * - `copy`: a call, and the same call on a copy of a row that it names.
 * - `rival`: two requests of different tests, on one row.
 * - `limit`: two calls that start one row or one call below a limit.
 */
export type Derivation = 'sibling' | 'copy' | 'rival' | 'limit';

export interface Scenario {
  /** Unique in a run and the same in every run: `--shard` divides by it. */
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
  /** Why a fix may refuse a call that used to succeed. */
  readonly acceptUnavailable?: string;
  /** The numbers of nodes to try; default: `[2, 1]`. */
  readonly nodes?: readonly (1 | 2)[];
  /** Forced switches in one schedule; default: 1, and for a short written scenario also 2. */
  readonly switches?: number;
  /** Whether the application restarts before each schedule; default: only if the calls write to state in memory. */
  readonly restart?: boolean;
  /** Dependencies that get pauses too, by application name. Once loaded, they have them in all scenarios. */
  readonly pauseIn?: readonly string[];
  /** Whether each call is also, or only, killed after each durable step and run again. Absent: the calls are only interleaved. */
  readonly crashes?: 'also' | 'only';
  /** Whether mail, calls of mocks and inline jobs are steps and are compared. A race file of version 1 has it off. */
  readonly hasEffects?: boolean;
  readonly limits?: Partial<Limits>;
  /** Nobody wrote this pair down: if it cannot run, shares no state or exceeds a limit, it is skipped and counted. */
  readonly optional?: boolean;
  /** No test makes this pair. It is dropped without a result, unless its answers depend on the serial order. */
  readonly derived?: Derivation;
  /** Of a `limit` that is still to be found: how often `a` may be repeated to reach it. */
  readonly repeats?: number;
  /** Why production does not make these calls, as a sentence. Its failures are information. */
  readonly unlikely?: string;
  /** One of all pairs of a list of calls: it is skipped if its two calls share no state. */
  readonly isOfList?: boolean;
  /** Skip the scenario if `b`, run alone, changes no row. */
  readonly requiresWrite?: boolean;
  /** Whether reports may carry a race file that holds secrets. */
  readonly revealsRaceFile?: boolean;
  /** Of recorded calls: the public functions that were running when a row changed. */
  readonly functions?: readonly string[];
}

/** The application's own code, without its tests and Repos. */
export interface Code {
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

/** Why a write is in no raced call. docs/race-reference.md explains each. */
export type LeftOutReason =
  | ('fixture' | 'library' | 'web' | 'process' | 'startup' | 'unrecorded' | 'raised' | 'refused')
  | SkipReason
  | ('skipped' | 'not-run' | 'other-shard' | 'unchanged');

/** Statements that changed rows while the tests ran. Each such statement is in one group. */
export interface WriteGroup {
  readonly statements: number;
  /** The scenarios that race these calls. Until one of them is judged, the writes are left out. */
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

/** What `--changed-since` selected, and what it left out. Paths are relative to the project's root. */
export interface Change {
  readonly since: string;
  /** The merge base. */
  readonly commit: string;
  readonly files: readonly string[];
  /** The changed functions and attributes, and the modules that changed otherwise. */
  readonly code: readonly string[];
  /** The file or the function whose change can affect any call. */
  readonly selectsAll?: string;
  /** Test files. Absent if no file changed that code can notice. */
  readonly tests?: { readonly recorded: readonly string[]; readonly leftOut: readonly string[] };
  /** Of the recorded tests. */
  readonly scenariosLeftOut: readonly Pick<Scenario, 'id' | 'name'>[];
}

/** Where `netsplit race` gets its scenarios: the command line, race files or a recording of the tests. */
export interface Plan {
  readonly scenarios: readonly Scenario[];
  /** Both from a recording. */
  readonly code?: Code;
  readonly writes?: readonly WriteGroup[];
  /** Functions that can write but changed no row in the tests, for the summary. */
  readonly unexercised?: readonly (Place & { readonly name: string })[];
  readonly change?: Change;
  /** More sentences for the summary, on what was and was not covered. */
  readonly notes?: readonly string[];
}
