/** Runs the CLI command behind the MCP tools `race`, `drill` and `verify` in a child process, and reads its events. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { statSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { FrontEnd } from '../../../core/lab/advice';
import type { LabTool } from '../../../core/lab/options';
import { positionText, type RunProgress } from '../../../core/lab/progress';
import { frontEndName, mcpVariablesName, withOwnNodeOptions } from '../../../core/lab/variables';
import type { RunView } from '../../../core/picture/view';
import { Failure } from '../failure';
import { paint } from '../lab/paint';
import { type LabRequest, toCommandLineFlags } from './arguments';
import { editorVariables, shellEnvironment } from './editor-variables';
import { openProject } from './project';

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
  | RunProgress
  | { readonly type: 'report'; readonly view: RunView }
  | { readonly type: 'error'; readonly message: string };

/**
 * How often to repeat the last progress message. Clients time out without progress, and compiling or recording can be silent for minutes.
 */
const heartbeatMs = 10_000;

/** The absolute paths of a request's `files`, without their line numbers. */
export const namedFiles = ({ files = [] }: LabRequest, directory: string): readonly string[] =>
  files.map((file) => path.resolve(directory, file.replace(/:\d{1,9}$/, '')));

/** Returns the directory that a request names. Throws a Failure if any of its paths leads out of the project. */
export async function checkedDirectory(request: LabRequest, cwd: string): Promise<string> {
  const { assertContains } = await openProject(cwd);
  const { path: given = '.', copy = [] } = request;
  const directory = path.resolve(cwd, given);
  assertContains(given);
  if (!statSync(directory, { throwIfNoEntry: false })?.isDirectory()) throw new Failure(`\`${given}\` is not a directory.`);
  for (const file of [...namedFiles(request, directory), ...copy]) assertContains(path.resolve(directory, file));
  return directory;
}

/** Runs the command, and returns its view as text, followed by its stderr. Throws a Failure if the run had an error or was inconclusive. */
export async function runLab(
  tool: LabTool,
  request: LabRequest,
  { directory, userFlags, signal, progress }: ToolCallContext,
): Promise<string> {
  const args = [tool, ...toCommandLineFlags(tool, request), ...userFlags, '--format=events', '--', ...(request.files ?? [])];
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
      [frontEndName]: 'assistant' satisfies FrontEnd,
      ELECTRON_RUN_AS_NODE: process.env.ELECTRON_RUN_AS_NODE,
    },
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
  });
  const stop = () => child.kill('SIGTERM');
  signal.addEventListener('abort', stop);
  let stage = 'Starting';
  const heartbeat = setInterval(() => progress(stage), heartbeatMs);
  const setStage = (message: string) => {
    stage = message;
    progress(stage);
  };
  try {
    const [last, stderr, [status]] = await Promise.all([
      readEvents(child.stdout as Readable, setStage),
      text(child.stderr as Readable),
      once(child, 'close'),
    ]);
    if (last?.type === 'error') throw new Failure(last.message);
    const notes = stderr.replace(/^netsplit: /gm, '').trim();
    if (last?.type !== 'report') throw new Failure(notes || 'The run ended without a report.');
    const answer = paint({ ...last.view, afterword: [...(last.view.afterword ?? []), ...notes.split('\n').filter(Boolean)] }).trimEnd();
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
    else if (last.type === 'progress') progress(`${positionText(last)}, ${last.test ?? last.text ?? `run ${last.schedules}`}`);
  }
  return last;
}
