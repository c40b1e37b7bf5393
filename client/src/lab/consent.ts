/** Whether the editor may run a project: only on a disk, in a trusted workspace, and after one confirmation there. */
import { commands, type ExtensionContext, type Uri, window, workspace } from 'vscode';
import type { Invocation, LabCli } from './cli';
import { settingsOf } from './settings';
import { type RunKind, tools } from './tools';

/** Whether the tool, or else both, can run in this window. If not, a message says why. */
export function canRun(cli: LabCli | undefined, tool?: RunKind): boolean {
  const subject = tool ? tools[tool].plural : 'Races and drills';
  const folders = workspace.workspaceFolders ?? [];
  const refuse = (why: string): false => {
    void window.showErrorMessage(`${subject} run your application with Elixir, ${why}`);
    return false;
  };
  if (!cli) return refuse('which a browser cannot start. Open the project on a desktop or in a codespace.');
  if (cli.isOnWindows) return refuse('and do not support Windows. Open the project in WSL.');
  if (folders.length === 0) return refuse('so they need a Mix project. Open its folder.');
  if (folders.every(({ uri }) => uri.scheme !== 'file'))
    return refuse('which cannot read a virtual workspace. Clone the project, and open its folder.');
  if (workspace.isTrusted) return true;
  void window
    .showErrorMessage(`${subject} run your application, so they need a trusted workspace.`, 'Manage Workspace Trust')
    .then((choice) => choice && commands.executeCommand('workbench.trust.manage'));
  return false;
}

/** How to start the CLI in the project, or undefined if the user declines. It asks again when the environment or the settings differ. */
export async function confirm(
  { workspaceState }: ExtensionContext,
  cli: LabCli,
  tool: RunKind,
  root: Uri,
): Promise<Invocation | undefined> {
  const settings = workspace.getConfiguration('netsplit', root);
  const { args, described } = settingsOf(tool, (setting) => settings.get(setting));
  // The tests need the same variables as in a race.
  const env = Object.fromEntries(
    Object.entries(settings.get<object>(tool === 'drill' ? 'drill.env' : 'race.env') ?? {}).map(([name, value]) => [name, String(value)]),
  );
  const mixEnv = (env.MIX_ENV ?? cli.mixEnv) || tools[tool].mixEnv;
  const key = `${tool}.confirmed:${root}`;
  // The values may be secrets, so only their hash is stored.
  const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(JSON.stringify([mixEnv, args, env])));
  const terms = new Uint32Array(hash).join();
  if (workspaceState.get(key) !== terms) {
    const detail = [
      `Netsplit will compile the Mix project in ${root.fsPath} with MIX_ENV=${mixEnv}, ${tools[tool].effect}`,
      args.includes('--offline')
        ? 'Ecto Repos use a scratch database. After its boot, a node opens no connection, starts no program and writes only in its copy. NIFs, open connections and recorded tests are not fenced.'
        : 'Ecto Repos use a scratch database. Mail, HTTP calls and other stores, such as Redis, are real. The setting netsplit.lab.offline stops new connections.',
      ...described,
      ...(Object.keys(env).length > 0 ? [`Variables from the settings: ${Object.keys(env).join(', ')}`] : []),
      'You are asked once for this project and these settings.',
    ].join('\n\n');
    if (!(await window.showWarningMessage(tools[tool].question, { modal: true, detail }, 'Run'))) return undefined;
    await workspaceState.update(key, terms);
  }
  return { tool: tool === 'race' ? tool : 'drill', cwd: root.fsPath, args, env };
}
