/** Runs the CLI command behind the MCP tools `race`, `drill` and `verify` in a child process, and reads its events. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { statSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { mcpVariablesName, withOwnNodeOptions } from '../../../core/lab/variables';
import { Failure } from '../failure';
import { type LabTool, type ToolRequest, toCommandLineFlags } from './arguments';
import { editorVariables, shellEnvironment } from './editor-variables';
import { openProject } from './project';
import { rewordForTool, rewordReportAdvice } from './wording';

/** The context of one tool call. Aborting `signal` stops the nodes. */
export interface ToolCallContext {
  readonly cwd: string;
  /** Where the command runs; see `checkedDirectory`. */
  readonly directory: string;
  /** The flags that the user gave the server for every run. */
  readonly userFlags: readonly string[];
  readonly signal: AbortSignal;
  progress(message: string): void;
}

type CommandEvent =
  | { readonly type: 'message' | 'result'; readonly text: string }
  | { readonly type: 'blocked' | 'refused' | 'planned' | 'started' | 'finished' }
  | {
      readonly type: 'progress';
      readonly finished: number;
      readonly total: number;
      readonly schedules?: number;
      readonly text?: string;
      readonly test?: string;
    }
  | { readonly type: 'report' }
  | { readonly type: 'error'; readonly message: string };

/**
 * How often to repeat the last progress message. Clients time out without progress, and compiling or recording can be silent for minutes.
 */
const heartbeatMs = 10_000;

/** The absolute paths of a request's `files`, without their line numbers. */
export const namedFiles = ({ files = [] }: ToolRequest<LabTool>, directory: string): readonly string[] =>
  files.map((file) => path.resolve(directory, file.replace(/:\d{1,9}$/, '')));

/** Returns the directory that a request names. Throws a Failure if any of its paths leads out of the project. */
export async function checkedDirectory(request: ToolRequest<LabTool>, cwd: string): Promise<string> {
  const { assertContains } = await openProject(cwd);
  const { path: given = '.', copy = [] } = request;
  const directory = path.resolve(cwd, given);
  assertContains(given);
  if (!statSync(directory, { throwIfNoEntry: false })?.isDirectory()) throw new Failure(`\`${given}\` is not a directory.`);
  for (const file of [...namedFiles(request, directory), ...copy]) assertContains(path.resolve(directory, file));
  return directory;
}

/**
 * Runs the command and returns the tool's answer, which `answerOf` builds from the JSON report and stderr. Throws a Failure if the run had
 * an error or was inconclusive.
 */
export async function runLab<Json>(
  tool: LabTool,
  request: ToolRequest<LabTool>,
  { directory, userFlags, signal, progress }: ToolCallContext,
  answerOf: (report: Json, notes: string) => string,
): Promise<string> {
  const { path: _path, wait: _wait, files = [], ...settings } = request;
  const args = [tool, ...toCommandLineFlags(settings), ...userFlags, '--format=events', '--', ...files];
  const reword = (message: string) => rewordForTool(message, tool, request);
  const variables = editorVariables(tool, request, directory, namedFiles(request, directory));
  const waiting = setInterval(() => progress('Waiting for the prompt of the user’s shell. VS Code may ask them about it.'), heartbeatMs);
  const shell = await shellEnvironment(directory, signal).finally(() => clearInterval(waiting));
  signal.throwIfAborted();

  // Spawn this same bundle: it includes the command, and the extension ships no separate CLI. The child stops when the IPC channel closes,
  // even if this process is killed.
  const child = spawn(process.execPath, [__filename, ...args], {
    cwd: directory,
    env: {
      ...withOwnNodeOptions({ ...shell, ...variables }, process.env),
      [mcpVariablesName]: undefined,
      ELECTRON_RUN_AS_NODE: process.env.ELECTRON_RUN_AS_NODE,
    },
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
  });
  const stop = () => child.kill('SIGTERM');
  signal.addEventListener('abort', stop);
  let stage = 'Starting';
  const heartbeat = setInterval(() => progress(stage), heartbeatMs);
  const setStage = (message: string) => {
    stage = reword(message);
    progress(stage);
  };
  try {
    const [last, stderr, [status]] = await Promise.all([
      readEvents(child.stdout as Readable, setStage),
      text(child.stderr as Readable),
      once(child, 'close'),
    ]);
    if (last?.type === 'error') throw new Failure(reword(last.message));
    const notes = reword(stderr.replace(/^netsplit: /gm, '').trim());
    if (last?.type !== 'report') throw new Failure(notes || 'The run ended without a report.');
    const answer = answerOf(rewordReportAdvice(last, reword) as Json, notes);
    if (status !== 0 && status !== 1) throw new Failure(answer);
    return answer;
  } finally {
    clearInterval(heartbeat);
    signal.removeEventListener('abort', stop);
    stop();
  }
}

/** Reads the child's JSON events, forwards its progress, and returns the last event. */
async function readEvents(input: Readable, progress: (message: string) => void): Promise<CommandEvent | undefined> {
  let last: CommandEvent | undefined;
  for await (const line of createInterface({ input })) {
    last = JSON.parse(line) as CommandEvent;
    if (last.type === 'message' || last.type === 'result') progress(last.text);
    if (last.type === 'progress' && last.total === 0 && last.text) progress(last.text);
    else if (last.type === 'progress')
      progress(
        `${last.test ? 'Test' : 'Scenario'} ${Math.min(last.finished + 1, last.total)} of ${last.total}, ${last.test ?? last.text ?? `run ${last.schedules}`}`,
      );
  }
  return last;
}
