/** Compiles a project in the user's shell, where direnv, mise and Nix have set their variables. */
import path from 'node:path';
import { CancellationError, type CancellationToken, env, type Uri, window } from 'vscode';
import type { Variables } from '../../../core/lab/variables';
import { saveBeforeTask } from '../edits/before-reading';
import { consequence, isShellSupported, runInShell, type ShellJob, withoutShell } from './shell.node';
import { firstOf } from './terminals';

/** Returns the variables that the compiler had. They may hold secrets, so they must stay in memory. */
export async function compile(root: Uri, scripts: string, token: CancellationToken, waitsFor: (what: string) => void): Promise<Variables> {
  if (!(await firstOf(token, saveBeforeTask('Save all files before compiling?')))) throw new CancellationError();
  waitsFor('your shell');
  const isSupported = await isShellSupported(token);
  if (!isSupported) {
    const message = `A local cluster supports bash, zsh and fish, but your default terminal runs ${path.basename(env.shell)}. ${consequence}`;
    if (!(await firstOf(token, window.showErrorMessage(message, withoutShell)))) throw new CancellationError();
  }
  const job = { name: 'mix compile', script: path.join(scripts, 'compile.sh'), waitsFor };
  const compileIn = (shell: ShellJob['shell']) => runInShell(root, token, { ...job, shell, check: (status) => check(status, shell) });
  const variables = (isSupported && (await compileIn('default'))) || (await compileIn('plain'));
  if (!variables) throw new CancellationError();
  return variables;
}

function check(status: string, shell: ShellJob['shell']): void {
  if (status === '127')
    throw new Error(
      shell === 'plain'
        ? 'Elixir is not on VS Code’s own PATH. Start VS Code from a shell that has it, or make bash, zsh or fish your default terminal.'
        : 'Elixir is not on the terminal’s PATH in this folder. Activate it there, or install it from https://elixir-lang.org/install.html.',
    );
  if (status !== '0')
    throw new Error('No node was started or stopped, because “mix deps.get” or “mix compile” failed. The terminal shows why.');
}
