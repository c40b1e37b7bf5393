/**
 * Types for the `--format events` output common to `netsplit race` and `netsplit drill`, and the interface for running the CLI. See
 * docs/lab/json.md.
 */
import type { CancellationToken, Uri } from 'vscode';
import type { Variables } from '../../../core/lab/variables';
import type { Place } from '../../../core/picture/types';
import type { ExploreList } from '../drill/survey';
import type { ToolName } from './tools';

/** The unit that a run reports on: one pair of calls in a race, or one drill. */
export interface Scenario extends Partial<Place> {
  readonly id: string;
  readonly name: string;
}

export interface Failure extends Place {
  readonly rule: string;
  /** A failure of severity `info` does not fail its scenario. */
  readonly severity?: string;
  readonly message: string;
}

export interface ScenarioResult extends Scenario {
  /** `info`: a race reproduced a failure, but only of that severity. */
  readonly status: 'passed' | 'survived' | 'info' | 'failed' | 'skipped' | 'inconclusive' | 'not-run';
  readonly failures: readonly Failure[];
}

/** Lines and columns count from 1. */
export type Region = Readonly<Record<'start' | 'end', { readonly line: number; readonly column: number }>>;

export interface Finding {
  readonly rule: string;
  readonly severity: 'error' | 'warning' | 'info' | 'hint';
  readonly message: string;
  readonly path: string;
  readonly range: Region;
  readonly related: readonly { readonly message: string; readonly path: string; readonly range: Region }[];
}

export interface Report {
  readonly findings: readonly Finding[];
  readonly stopped?: string;
  /** Set if the time budget ended the run: how far it got, and how to run the rest. */
  readonly unfinished?: { readonly coverage: string; readonly next: string };
  /** The reasons why the run is inconclusive. */
  readonly problems?: readonly string[];
}

export interface Progress extends Readonly<Record<'finished' | 'total' | 'remainingMs', number>> {
  /** The drill's current activity. */
  readonly text?: string;
  /** The current test, when the tests run on two nodes. */
  readonly test?: string;
}

/** An access that the fence blocked, with the value of the flag that would allow it. `from` is the line that made it. */
export interface Blocked {
  readonly host?: string;
  readonly program?: string;
  readonly folder?: string;
  readonly from?: string;
}

export type LabEvent<Result extends ScenarioResult, Whole extends Report> =
  | { readonly type: 'message'; readonly text: string }
  | ({ readonly type: 'blocked' | 'refused' } & Blocked)
  | { readonly type: 'planned'; readonly scenarios: readonly Scenario[] }
  | { readonly type: 'started'; readonly id: string }
  | ({ readonly type: 'progress' } & Progress)
  /** One scenario of a drill that goes on. */
  | { readonly type: 'result'; readonly id: string; readonly status: string; readonly text: string; readonly notes: readonly string[] }
  | { readonly type: 'finished'; readonly scenario: Result }
  | ({ readonly type: 'report' } & Whole)
  | { readonly type: 'error'; readonly message: string };

export interface Invocation {
  readonly tool: ToolName | 'verify';
  readonly cwd: string;
  readonly args: readonly string[];
  /** Added to `shell`, or else to the editor's environment. */
  readonly env: Variables;
  /** It may hold secrets, so it must stay in memory. */
  readonly shell?: Variables;
}

/** Runs the bundled CLI. Not available in the browser. */
export interface LabCli {
  /** On Windows, races and drills cannot run, but saved histories can be rendered. */
  readonly isOnWindows: boolean;
  /** `MIX_ENV` in the editor's environment. */
  readonly mixEnv: string | undefined;
  /** The environment of the user's shell in `root`. Throws a `CancellationError` if the user cancels. */
  environment(root: Uri, token: CancellationToken): Promise<Variables>;
  /** Resolves when the process has ended. The last event is always a `report` or an `error`. */
  run<Result extends ScenarioResult, Whole extends Report>(
    invocation: Invocation,
    onEvent: (event: LabEvent<Result, Whole>) => void,
    token: CancellationToken,
  ): Promise<void>;
  /** Lists the functions that an exploring drill would call. Compiles the project, but calls none of them. */
  survey(invocation: Invocation, token: CancellationToken): Promise<ExploreList | { readonly error: string }>;
  /** Writes the findings of `check` in `cwd` to the baseline `file`. `text` is a message with their count, or the error. */
  writeBaseline(cwd: string, file: string, token: CancellationToken): Promise<{ readonly done: boolean; readonly text: string }>;
  /** Lists up to 500 branches and tags of the repository that contains the folder, newest first. */
  refsIn(folder: string): Promise<readonly { readonly name: string; readonly subject: string }[]>;
}
