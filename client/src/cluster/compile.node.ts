/** Compiles a project at the first prompt of the user's shell, where direnv, mise and Nix have set their variables. */
import path from 'node:path';
import { CancellationError, type CancellationToken, env, type Terminal, type Uri, window, workspace } from 'vscode';
import { openPipe } from './pipe.node';
import { closing, firstOf } from './terminals';

export type Variables = Readonly<Record<string, string>>;

/** The only text that is typed. It means the same in each of `shells`, and the space keeps it out of most histories. */
const typed = ' /bin/sh "$NETSPLIT_COMPILE"';
const shells = ['bash', 'zsh', 'fish', 'sh', 'dash', 'ash', 'ksh'];

const promptWaitMs = 3_000;
const slowShellMs = 20_000;

const withoutShell = 'Start Without My Shell';
const consequence = 'Without it, the nodes get VS Code’s Elixir and variables, and none from direnv, mise or Nix.';

/** Returns the variables that the compiler had. They may hold secrets, so they must stay in memory. */
export async function compile(root: Uri, script: string, token: CancellationToken): Promise<Variables> {
  if (await shouldSave(token)) await workspace.saveAll();
  const shell = path.basename(env.shell);
  if (!shells.includes(shell)) {
    const message = `A local cluster supports bash, zsh and fish, but your default terminal runs ${shell}. ${consequence}`;
    if (!(await firstOf(token, window.showWarningMessage(message, withoutShell)))) throw new CancellationError();
  }
  const variables = (shells.includes(shell) && (await compileIn(root, script, token))) || (await compileIn(root, script, token, '/bin/sh'));
  if (!variables) throw new CancellationError();
  return variables;
}

/** Follows the setting for tasks. */
async function shouldSave(token: CancellationToken): Promise<boolean> {
  const when = workspace.getConfiguration('task').get('saveBeforeRun');
  if (when !== 'prompt') return when !== 'never';
  if (!workspace.textDocuments.some(({ isDirty, isUntitled }) => isDirty && !isUntitled)) return false;
  const choice = await firstOf(token, window.showInformationMessage('Save all files before compiling?', 'Save', 'Don’t Save'));
  if (!choice) throw new CancellationError();
  return choice === 'Save';
}

/**
 * Without `shellPath`, uses the default profile. Returns undefined if the user chooses to go on without it. After a failure the terminal
 * is left to the user, who may run anything in it.
 */
async function compileIn(root: Uri, script: string, token: CancellationToken, shellPath?: string): Promise<Variables | undefined> {
  const pipe = await openPipe();
  const own = { NETSPLIT_COMPILE: script, NETSPLIT_PIPE: pipe.path, NETSPLIT_PROJECT: root.fsPath };
  const terminal = window.createTerminal({ name: 'mix compile', cwd: root, env: own, isTransient: true, ...(shellPath && { shellPath }) });
  const closed = closing(terminal);
  terminal.show();
  try {
    if (!shellPath) await firstOf(token, firstPrompt(terminal), closed);
    if (!terminal.exitStatus) terminal.sendText(typed);
    const report = await reportOf(pipe.message(0), closed, token, shellPath === undefined);
    if (report === undefined) return void terminal.dispose();
    const variables = parseVariables(report, Object.keys(own));
    const status = await firstOf(token, pipe.message(1), closed);
    if (status === undefined) throw new CancellationError();
    if (status === '127')
      throw new Error(
        shellPath
          ? 'Elixir is not on VS Code’s own PATH. Start VS Code from a shell that has it, or make bash, zsh or fish your default terminal.'
          : 'Elixir is not on the terminal’s PATH in this folder. Activate it there, or install it from https://elixir-lang.org/install.html.',
      );
    if (status !== '0')
      throw new Error('No node was started or stopped, because “mix deps.get” or “mix compile” failed. The terminal shows why.');
    terminal.dispose();
    return variables;
  } catch (error) {
    if (error instanceof CancellationError) terminal.dispose();
    throw error;
  } finally {
    await pipe.close();
  }
}

/** A startup file that asks a question would take earlier text as its answer. Without shell integration, nothing reports the prompt. */
function firstPrompt(terminal: Terminal): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      clearTimeout(timer);
      listener.dispose();
      resolve();
    };
    const timer = setTimeout(done, promptWaitMs);
    const listener = window.onDidChangeTerminalShellIntegration((change) => change.terminal === terminal && done());
  });
}

/** Keeps waiting while it offers to go on, because a Nix shell can take minutes to build. */
async function reportOf(
  report: Promise<string>,
  closed: Promise<undefined>,
  token: CancellationToken,
  canGoOn: boolean,
): Promise<string | undefined> {
  const offer = async (problem: string): Promise<boolean> =>
    canGoOn && (await window.showWarningMessage(`${problem} ${consequence}`, withoutShell)) !== undefined;
  let timer: NodeJS.Timeout | undefined;
  const skipped = new Promise<'skipped'>((resolve) => {
    const problem = 'Your shell has not run the command yet. See its terminal. If it asked a question, cancel and start again.';
    timer = setTimeout(async () => (await offer(problem)) && resolve('skipped'), slowShellMs);
  });
  const first = await firstOf<string | undefined>(token, report, closed, skipped).finally(() => clearTimeout(timer));
  if (first === 'skipped') return undefined;
  if (first !== undefined) return first;
  if (await firstOf(token, offer('Your shell exited before it ran the command.'))) return undefined;
  throw new CancellationError();
}

/** Parses the output of `env -0`. */
function parseVariables(report: string, omitted: readonly string[]): Variables {
  if (report === '') throw new Error('The terminal’s variables cannot be read, because “env -0” failed. The terminal shows why.');
  const entries = report.split('\0').map((entry) => [entry.slice(0, entry.indexOf('=')), entry.slice(entry.indexOf('=') + 1)] as const);
  return Object.fromEntries(entries.filter(([name]) => !omitted.includes(name)));
}
