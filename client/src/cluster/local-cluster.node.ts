/** *Start a Local Cluster*: compiles a Mix project, and runs it on three nodes, each in a terminal. */
import { setTimeout as delay } from 'node:timers/promises';
import {
  Disposable,
  type ExtensionContext,
  ProcessExecution,
  ProgressLocation,
  Task,
  TaskScope,
  type Terminal,
  type TerminalOptions,
  tasks,
  Uri,
  window,
  workspace,
} from 'vscode';
import { joinWithAnd } from '../../../core/text/words';
import { excludedFoldersGlob, projectsAmong } from '../lab/projects';
import { pathWithin } from '../workspace/folders';
import { epmdPort, isPortFree, registeredNames, stopEpmd } from './ports.node';

/** The names in the comments of generated code, so that nodes which are started by hand have the same data. */
const names = ['a', 'b', 'c'];
const nodeOf = (name: string): string => `${name}@127.0.0.1`;
const firstPort = 4001;

/** Runs its arguments, and keeps the terminal open after a failure. The trap leaves Ctrl+C to Erlang. */
const keepOpen = `trap : INT; "$@" || { printf '\\nThe node stopped. Press Enter to close this terminal.'; read -r line; }`;

const envOf = ({ creationOptions }: Terminal): TerminalOptions['env'] => (creationOptions as TerminalOptions).env;
const nodeTerminals = (): Terminal[] => window.terminals.filter((one) => envOf(one)?.NETSPLIT_LOCAL_NODE && !one.exitStatus);
const terminalOf = (root: Uri, name: string): Terminal | undefined =>
  nodeTerminals().find((one) => envOf(one)?.NETSPLIT_LOCAL_NODE === `${name} ${root}`);

/** Returns the command, which takes a folder of the project. */
export function createLocalCluster({ extensionUri, subscriptions }: ExtensionContext): (folder: unknown) => Promise<void> {
  const script = Uri.joinPath(extensionUri, 'client', 'local-node.exs').fsPath;
  let isStarting = false;
  let startedEpmd = false;

  // An epmd that stayed on loopback would keep the user's later nodes from finding each other by host name.
  subscriptions.push(
    window.onDidCloseTerminal(async (closed) => {
      if (!envOf(closed)?.NETSPLIT_LOCAL_NODE) return;
      for (let tries = 0; tries < 20 && startedEpmd && !isStarting && nodeTerminals().length === 0; tries++)
        if (await stopEpmd()) startedEpmd = false;
        else await delay(250);
    }),
  );

  async function start(root: Uri): Promise<void> {
    const registered = await registeredNames();
    startedEpmd ||= registered === undefined;
    const missing = names.filter((name) => !registered?.includes(name));
    const taken = names.filter((name) => !missing.includes(name) && !terminalOf(root, name));
    if (taken.length > 0)
      throw new Error(
        `Another node on this machine has the name ${joinWithAnd(taken)}. Stop it, and try again. “epmd -names” lists the nodes.`,
      );
    if (missing.length === 0) return void offerRestart(root);
    const title = `Starting ${joinWithAnd(missing)} with the development configuration, which may reach real services`;
    await window.withProgress({ location: ProgressLocation.Notification, title }, async () => {
      await compile(root);
      for (const name of missing) {
        terminalOf(root, name)?.dispose();
        const terminal = openTerminal(root, name, await portFor(name), script);
        terminal.show();
        // One at a time: on a new machine, the first node creates the cookie file.
        if (!(await waitForNames((running) => running.includes(name), terminal)))
          throw new Error(`${nodeOf(name)} did not start. Its terminal shows why.`);
      }
    });
    terminalOf(root, missing[0] ?? 'a')?.show();
  }

  async function offerRestart(root: Uri): Promise<void> {
    const message = 'All three nodes run, with the code that they started with. A restart of all loses what is only in memory.';
    if (await window.showInformationMessage(message, 'Restart All')) await run(root, names);
  }

  /** Stops the nodes in `stopped`, and starts all that are missing. */
  async function run(root: Uri | undefined, stopped: readonly string[] = []): Promise<void> {
    if (!root || isStarting) return;
    isStarting = true;
    const own = stopped.filter((name) => terminalOf(root, name));
    for (const name of own) terminalOf(root, name)?.dispose();
    await waitForNames((running) => !own.some((name) => running.includes(name)));
    await start(root).catch((error: Error) => void window.showErrorMessage(error.message));
    isStarting = false;
  }

  return async (folder) => run(await chooseProject(folder));
}

/** Returns false after a minute, or when the terminal closes. */
async function waitForNames(fits: (running: readonly string[]) => boolean, terminal?: Terminal): Promise<boolean> {
  for (let tries = 0; tries < 600 && !terminal?.exitStatus; tries++) {
    if (fits((await registeredNames()) ?? [])) return true;
    await delay(100);
  }
  return false;
}

/** An application of an umbrella starts from the umbrella's root. */
async function chooseProject(folder: unknown): Promise<Uri | undefined> {
  const all = await projectsAmong(await workspace.findFiles('**/mix.exs', excludedFoldersGlob));
  const around = all.filter(({ root }) => folder instanceof Uri && pathWithin(root, Uri.joinPath(folder, 'mix.exs')));
  const [innermost] = around.sort((a, b) => b.root.path.length - a.root.path.length);
  if (all.length === 0) void window.showErrorMessage('A local cluster needs a Mix project. Open a folder that has a mix.exs.');
  return (innermost ?? (all.length > 1 ? await window.showQuickPick(all, { placeHolder: 'Which project should start?' }) : all[0]))?.root;
}

/** Runs as a task, which saves the open files, and whose terminal stays open after a failure. */
async function compile(root: Uri): Promise<void> {
  // `env` exits with 127 if the terminal's PATH lacks the program.
  const command = ['MIX_ENV=dev', 'mix', 'do', 'deps.get', '+', 'compile'];
  const execution = new ProcessExecution('/usr/bin/env', command, { cwd: root.fsPath });
  const task = new Task({ type: 'process' }, workspace.getWorkspaceFolder(root) ?? TaskScope.Workspace, 'compile', 'Netsplit', execution);
  task.presentationOptions = { clear: true, focus: true, showReuseMessage: false };
  const isOwn = ({ source, name }: Task): boolean => source === task.source && name === task.name;
  const listeners: Disposable[] = [];
  const status = await new Promise<number | undefined>((resolve, reject) => {
    tasks.onDidEndTaskProcess((end) => isOwn(end.execution.task) && resolve(end.exitCode), undefined, listeners);
    // A task also ends without a process, if its terminal cannot start.
    tasks.onDidEndTask((end) => isOwn(end.execution.task) && resolve(undefined), undefined, listeners);
    tasks.executeTask(task).then(undefined, reject);
  }).finally(() => Disposable.from(...listeners).dispose());
  if (status === 127)
    throw new Error('Elixir is not on the terminal’s PATH. Install it from https://elixir-lang.org/install.html, and restart VS Code.');
  if (status !== 0) throw new Error('No node was started, because “mix deps.get” or “mix compile” failed. The terminal shows why.');
}

/** Each node has every third port, so that no two choose the same one. */
async function portFor(name: string): Promise<number> {
  const usual = firstPort + names.indexOf(name);
  for (let port = usual; port < usual + 100; port += names.length) {
    if (!(await isPortFree(port))) continue;
    if (port !== usual) void window.showWarningMessage(`Another program uses port ${usual}, so ${nodeOf(name)} gets PORT=${port}.`);
    return port;
  }
  throw new Error(`${nodeOf(name)} has no free port: other programs use those from ${usual} on.`);
}

function openTerminal(root: Uri, name: string, port: number, script: string): Terminal {
  const iex = ['iex', '--name', nodeOf(name), '--erl', '-kernel inet_dist_use_interface {127,0,0,1}'];
  return window.createTerminal({
    name: nodeOf(name),
    cwd: root,
    shellPath: '/bin/sh',
    shellArgs: ['-c', keepOpen, 'sh', ...iex, '-S', 'mix', 'run', '--no-compile', '--no-start', script],
    env: {
      CLUSTER_NODES: names.map(nodeOf).join(','),
      ERL_EPMD_ADDRESS: '127.0.0.1',
      ERL_EPMD_PORT: String(epmdPort),
      MIX_ENV: 'dev',
      NETSPLIT_LOCAL_NODE: `${name} ${root}`,
      PORT: String(port),
    },
    // VS Code would otherwise run the application again when it restores the window.
    isTransient: true,
  });
}
