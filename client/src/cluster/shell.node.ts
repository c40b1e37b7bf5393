/** Runs a script at the first prompt of the user's shell, and reads the variables that direnv, mise or Nix have set there. */
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { CancellationError, type CancellationToken, env, type Terminal, Uri, window, workspace } from 'vscode';
import type { Variables } from '../../../core/lab/variables';
import { type AnswerLink, askUntil } from '../ui/question';
import { knownShell } from './default-shell';
import { openPipe } from './pipe.node';
import { closing, firstOf } from './terminals';

/** The only text that is typed. It means the same in each of `shells`, and the space keeps it out of most histories. */
const typed = ' /bin/sh "$NETSPLIT_SCRIPT"';
const shells = ['bash', 'zsh', 'fish', 'sh', 'dash', 'ash', 'ksh'];

const promptWaitMs = 10_000;
const slowShellMs = 20_000;

export const withoutShell = 'Start Without My Shell';
export const consequence = 'Without it, the nodes get VS Code’s Elixir and variables, and none from direnv, mise or Nix.';
const atPrompt = 'It Shows Its Prompt';

/** Waits until VS Code knows the default shell. Throws a `CancellationError` if the user cancels. */
export async function isShellSupported(token: CancellationToken): Promise<boolean> {
  return shells.includes(path.basename(await firstOf(token, knownShell(env))));
}

/** Whether VS Code's shell integration can tell that the prompt is there. */
const reportsPrompt = (): boolean =>
  ['bash', 'zsh', 'fish'].includes(path.basename(env.shell)) &&
  workspace.getConfiguration('terminal.integrated').get('shellIntegration.enabled', true);
export const scriptsOf = (extensionUri: Uri): string => Uri.joinPath(extensionUri, 'client', 'local-cluster').fsPath;

export interface ShellJob {
  /** The terminal's name. */
  readonly name: string;
  /** It starts with `client/local-cluster/variables.sh`. */
  readonly script: string;
  /** The user's default terminal, or `/bin/sh` without any startup file. */
  readonly shell: 'default' | 'plain';
  /** Gets the script's second message, and throws if that is a failure. Without it, the terminal shows only if it needs the user. */
  readonly check?: (status: string) => void;
  /** Shows progress, such as `your shell’s prompt`. */
  readonly waitsFor?: (what: string) => void;
}

/**
 * Returns the shell's variables, or undefined if the user chooses to go on without it. They may hold secrets, so they must stay in memory.
 * After a failure the terminal is left to the user, who may run anything in it.
 */
export async function runInShell(
  root: Uri,
  token: CancellationToken,
  { name, script, shell, check, waitsFor }: ShellJob,
): Promise<Variables | undefined> {
  const pipe = await openPipe();
  const own = { NETSPLIT_SCRIPT: script, NETSPLIT_PIPE: pipe.path, NETSPLIT_PROJECT: root.fsPath };
  const plain = shell === 'plain' && { shellPath: '/bin/sh', shellArgs: ['-c', `${typed}; exec /bin/sh`] };
  const terminal = window.createTerminal({ name, cwd: root, env: own, isTransient: true, hideFromUser: !check, ...plain });
  const closed = closing(terminal);
  if (check) terminal.show();
  try {
    waitsFor?.('your shell’s prompt');
    const report = await (plain ? firstOf(token, pipe.message(0), closed) : typeCommand(terminal, pipe.message(0), closed, token));
    const variables = report === undefined ? undefined : parseVariables(report, Object.keys(own));
    if (variables && check) {
      waitsFor?.(name);
      const status = await firstOf(token, pipe.message(1), closed);
      if (status === undefined) throw new CancellationError();
      check(status);
    }
    terminal.dispose();
    return variables;
  } catch (error) {
    if (error instanceof CancellationError) terminal.dispose();
    else if (!terminal.exitStatus) terminal.show();
    throw error;
  } finally {
    await pipe.close();
  }
}

/**
 * Types only at a prompt that VS Code or the user has seen: a startup file that asks a question would take the text as its answer. Returns
 * the report, or undefined if the user chooses to go on without the shell.
 */
async function typeCommand(
  terminal: Terminal,
  report: Promise<string>,
  closed: Promise<undefined>,
  token: CancellationToken,
): Promise<string | undefined> {
  /** Keeps waiting while it asks, because a Nix shell can take minutes to build. */
  async function waitOrAsk(result: Promise<string>, ms: number, problem: (link: AnswerLink) => string): Promise<string | undefined> {
    const outcome = firstOf<string | undefined>(token, result, closed);
    if (await Promise.race([outcome.then(() => true), delay(ms, false)])) return outcome;
    terminal.show();
    return askUntil(outcome, (link) => `${problem(link)} Or choose ${link(withoutShell)}. ${consequence}`);
  }

  const waiting = (link: AnswerLink) =>
    `Netsplit needs your shell’s prompt, to read its variables. If its terminal asks a question, answer it there. When the prompt is there, choose ${link(atPrompt)}.`;
  let outcome = await waitOrAsk(firstPrompt(terminal, closed), reportsPrompt() ? promptWaitMs : 0, waiting);
  if (outcome === atPrompt) {
    terminal.sendText(typed);
    outcome = await waitOrAsk(report, slowShellMs, () => 'Your shell has not run the command yet. See its terminal.');
  }
  outcome ??= await firstOf(token, window.showErrorMessage(`Your shell exited before it ran the command. ${consequence}`, withoutShell));
  if (outcome === undefined) throw new CancellationError();
  return outcome === withoutShell ? undefined : outcome;
}

/** Shell integration starts before the prompt's hooks, such as direnv's, which may ask too. It reports the folder after them. */
function firstPrompt(terminal: Terminal, closed: Promise<undefined>): Promise<typeof atPrompt> {
  return new Promise((resolve) => {
    const listener = window.onDidChangeTerminalShellIntegration((change) => {
      if (change.terminal === terminal && change.shellIntegration.cwd) resolve(atPrompt);
    });
    void closed.then(() => listener.dispose());
  });
}

/** Parses the output of `env -0`. */
function parseVariables(report: string, omitted: readonly string[]): Variables {
  if (report === '') throw new Error('The terminal’s variables cannot be read, because “env -0” failed. The terminal shows why.');
  const entries = report.split('\0').map((entry) => [entry.slice(0, entry.indexOf('=')), entry.slice(entry.indexOf('=') + 1)] as const);
  return Object.fromEntries(entries.filter(([name]) => !omitted.includes(name)));
}
