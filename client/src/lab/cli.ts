/** `--format events` of `netsplit race` and `netsplit drill`, as far as the editor reads both alike. See docs/formats.md. */
import type { CancellationToken } from 'vscode';
import type { Place } from '../../../core/picture/types';
import type { Survey } from '../drill/survey';
import type { ToolName } from './tools';

/** A pair of calls, or a drill. */
export interface Scenario extends Partial<Place> {
  readonly id: string;
  readonly name: string;
}

export interface Failure extends Place {
  readonly rule: string;
  /** With `info`, it does not fail its scenario. */
  readonly severity?: string;
  readonly message: string;
}

export interface ScenarioResult extends Scenario {
  readonly status: 'passed' | 'survived' | 'failed' | 'skipped' | 'inconclusive' | 'not-run';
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
  /** Why the run cannot say that nothing was found. */
  readonly problems?: readonly string[];
}

export interface Progress extends Readonly<Record<'finished' | 'total' | 'remainingMs', number>> {
  /** What a drill is doing. */
  readonly text?: string;
  /** The test that runs on two nodes. */
  readonly test?: string;
}

export type LabEvent<Result extends ScenarioResult, Whole extends Report> =
  | { readonly type: 'message'; readonly text: string }
  | { readonly type: 'planned'; readonly scenarios: readonly Scenario[] }
  | { readonly type: 'started'; readonly id: string }
  | ({ readonly type: 'progress' } & Progress)
  | { readonly type: 'finished'; readonly scenario: Result }
  | ({ readonly type: 'report' } & Whole)
  | { readonly type: 'error'; readonly message: string };

export interface Invocation {
  readonly tool: ToolName | 'verify';
  readonly cwd: string;
  readonly args: readonly string[];
  /** Added to the editor's environment. */
  readonly env: Readonly<Record<string, string>>;
}

/** Absent in a browser. */
export interface LabCli {
  /** There it only draws histories. */
  readonly isOnWindows: boolean;
  /** `MIX_ENV` in the editor's environment. */
  readonly mixEnv: string | undefined;
  /** Resolves when the process has ended. The last event is always a `report` or an `error`. */
  run<Result extends ScenarioResult, Whole extends Report>(
    invocation: Invocation,
    onEvent: (event: LabEvent<Result, Whole>) => void,
    token: CancellationToken,
  ): Promise<void>;
  /** What a drill that explores would call. It compiles the project, and calls nothing. */
  survey(invocation: Invocation, token: CancellationToken): Promise<Survey | { readonly error: string }>;
  /** Records the findings of `check` in `cwd`. `text` says how many were written, or why none were. */
  writeBaseline(cwd: string, file: string, token: CancellationToken): Promise<{ readonly done: boolean; readonly text: string }>;
  /** The branches and tags of the repository around a folder, the newest first. */
  refsIn(folder: string): Promise<readonly { readonly name: string; readonly subject: string }[]>;
}
