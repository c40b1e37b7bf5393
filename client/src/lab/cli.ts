/**
 * The events of a lab command, and the interface for running it. They are those of docs/lab/json.md, but for VS Code the results and the
 * report come as views.
 */

import type { CancellationToken, Uri } from 'vscode';
import type { RunProgress } from '../../../core/lab/progress';
import type { Variables } from '../../../core/lab/variables';
import type { Place } from '../../../core/picture/types';
import type { ResultView, RunView } from '../../../core/picture/view';
import type { LabFile } from '../../../core/workspace/protocol';
import type { Fix } from '../../webview/race/messages';
import type { ExploreList } from '../drill/survey';
import type { ToolName } from './tools';

/** The unit that a run reports on: one pair of calls in a race, or one drill. */
export interface Scenario extends Partial<Place> {
  readonly id: string;
  readonly name: string;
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
  readonly view: RunView;
  /** With `--diff`, a finding that was tried has its fix. */
  readonly findings: readonly (Finding & Partial<Record<'race' | 'twoNodes', { readonly fix?: Fix }>>)[];
  readonly stopped?: string;
  /** Set if the time budget ended the run: how far it got, and how to run the rest. */
  readonly unfinished?: { readonly coverage: string; readonly next: string };
  /** The reasons why the run is inconclusive. */
  readonly problems?: readonly string[];
  /** The file that would keep a drill that has none. */
  readonly drillFile?: LabFile;
}

/** An access that the fence blocked, with the value of the flag that would allow it. `from` is the line that made it. */
export interface Blocked {
  readonly host?: string;
  readonly program?: string;
  readonly folder?: string;
  readonly from?: string;
}

export type LabEvent =
  /** The first message announces what will run. */
  | { readonly type: 'message'; readonly text: string; readonly isAnnouncement?: true }
  | ({ readonly type: 'blocked' | 'refused' } & Blocked)
  | { readonly type: 'planned'; readonly scenarios: readonly Scenario[] }
  | { readonly type: 'started'; readonly id: string }
  | RunProgress
  /** One scenario of a drill that goes on. */
  | { readonly type: 'result'; readonly id: string; readonly status: string; readonly text: string; readonly notes: readonly string[] }
  | { readonly type: 'finished'; readonly scenario: ResultView }
  | ({ readonly type: 'report' } & Report)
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
  run(invocation: Invocation, onEvent: (event: LabEvent) => void, token: CancellationToken): Promise<void>;
  /** Lists the functions that an exploring drill would call. Compiles the project, but calls none of them. */
  survey(invocation: Invocation, token: CancellationToken): Promise<ExploreList | { readonly error: string }>;
  /** Writes the findings of `check` in `folder` to the baseline `file`, and keeps its other entries. Both are relative to `cwd`. `text` is a message with their count, or the error. */
  writeBaseline(
    cwd: string,
    folder: string,
    file: string,
    token: CancellationToken,
  ): Promise<{ readonly done: boolean; readonly text: string }>;
  /** Lists up to 500 branches and tags of the repository that contains the folder, newest first. */
  refsIn(folder: string): Promise<readonly { readonly name: string; readonly subject: string }[]>;
}
