/** *Start a Local Cluster*: compiles a Mix project, and runs it on three nodes, each in a terminal. */
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import {
  CancellationError,
  type CancellationToken,
  type ExtensionContext,
  ProgressLocation,
  type Terminal,
  type TerminalOptions,
  Uri,
  window,
  workspace,
} from 'vscode';
import type { Variables } from '../../../core/lab/variables';
import { joinWithAnd } from '../../../core/text/words';
import { chooseAmong, labelOf, mixFileIn, workspaceProjects } from '../workspace/projects';
import { Cluster, names, nodeOf } from './cluster.node';
import { compile } from './compile.node';
import { OwnEpmd } from './epmd.node';
import { createOwner, type Owner } from './owner.node';
import { epmdPort, isPortFree, registeredNames } from './ports.node';
import { scriptsOf } from './shell.node';
import { findStartedNode, killStartedNode, markOf } from './started-nodes.node';
import { showClusterStatus } from './status.node';
import { closing, firstOf } from './terminals';

const firstPort = 4001;

const vmStartMs = 60_000;
/** After this time the next node starts anyway, because an application may wait for its peers while it boots. */
const bootMs = 30_000;

/**
 * Runs its arguments. After a failure it keeps the terminal open, but only as long as this process lives: after a reload nothing knows that
 * shell. The first trap leaves Ctrl+C to Erlang.
 */
const keepOpen = [
  'trap : INT; "$@" && exit',
  `printf '\\nThe node stopped. Press Enter to close this terminal.'`,
  `trap 'exit 0' USR1`,
  `{ while kill -0 ${process.pid} 2>/dev/null; do sleep 1; done; kill -USR1 $$; } & read -r line`,
  'kill $!',
].join('; ');

const envOf = ({ creationOptions }: Terminal): TerminalOptions['env'] => (creationOptions as TerminalOptions).env;
const nodeTerminals = (): Terminal[] => window.terminals.filter((one) => envOf(one)?.NETSPLIT_LOCAL_NODE && !one.exitStatus);
const terminalOf = (root: Uri, name: string): Terminal | undefined =>
  nodeTerminals().find((one) => envOf(one)?.NETSPLIT_LOCAL_NODE === `${name} ${root}`);

/** Returns the command, which takes a folder of the project. */
export function createLocalCluster({ extensionUri, subscriptions }: ExtensionContext): (folder: unknown) => Promise<void> {
  const scripts = scriptsOf(extensionUri);
  const epmd = new OwnEpmd();
  const cluster = new Cluster();
  let isStarting = false;
  /** The project of the latest start. */
  let project: Uri | undefined;
  subscriptions.push(
    showClusterStatus(cluster, {
      start: () => project && startAndReport(project),
      stop() {
        for (const terminal of nodeTerminals()) terminal.dispose();
      },
      showTerminal: (name) => project && terminalOf(project, name)?.show(),
    }),
  );
  const stopIdleEpmd = (): Promise<void> => epmd.stopWhile(() => !isStarting && nodeTerminals().length === 0);

  /** Asks before it stops any node. */
  async function start(root: Uri): Promise<void> {
    const running = await runningNames();
    const unseen = running.filter((name) => !terminalOf(root, name));
    const started = await Promise.all(unseen.map((name) => findStartedNode(nodeOf(name))));
    const foreign = unseen.filter((_name, index) => !started[index]);
    if (foreign.length > 0)
      throw new Error(
        `Another node on this machine has the name ${joinWithAnd(foreign)}. Stop it, and try again. “epmd -names” lists the nodes.`,
      );
    if (unseen.length > 0) {
      const message = `An earlier local cluster still runs ${joinWithAnd(unseen.map(nodeOf))}.`;
      if (await window.showWarningMessage(message, 'Stop and Start Again')) await run(root, unseen);
    } else if (running.length === names.length) {
      const message = 'All three nodes are running. A restart loads new code, packages and settings, and loses what is only in memory.';
      if (await window.showInformationMessage(message, 'Restart All')) await run(root, names);
    } else await run(root, []);
  }

  /** Compiles, then stops the nodes in `replaced`, and starts all that are missing. */
  async function run(root: Uri, replaced: readonly string[]): Promise<void> {
    if (isStarting) return;
    isStarting = true;
    try {
      const running = await runningNames();
      const missing = names.filter((name) => replaced.includes(name) || !running.includes(name));
      const title = `Starting ${missing.length === 1 ? 'node' : 'nodes'} ${joinWithAnd(missing)} with the development configuration, which may reach real services`;
      await window.withProgress({ location: ProgressLocation.Notification, title, cancellable: true }, async (progress, token) => {
        const waitsFor = (what: string) => progress.report({ message: `waiting for ${what}` });
        const variables = await compile(root, scripts, token, waitsFor);
        await cluster.inTurn(async () => {
          if (cluster.cutOff && missing.length === names.length) {
            cluster.cutOff = undefined;
            void window.showInformationMessage('The restart ends the cut.');
          }
          await stop(root, replaced);
          project = root;
          epmd.isOurs ||= (await registeredNames()) === undefined;
          const owners: Owner[] = [];
          try {
            for (const name of missing) {
              waitsFor(`node ${name}`);
              owners.push(await startNode(root, name, variables, token));
            }
          } finally {
            const own = missing.filter((name) => terminalOf(root, name));
            if (token.isCancellationRequested) await stop(root, own);
          }
          for (const owner of owners) owner.send('connect');
        });
        terminalOf(root, missing[0] ?? 'a')?.show();
      });
    } finally {
      isStarting = false;
      void stopIdleEpmd();
    }
  }

  async function stop(root: Uri, stopped: readonly string[]): Promise<void> {
    for (const name of stopped) {
      const terminal = terminalOf(root, name);
      const left = terminal ? undefined : await findStartedNode(nodeOf(name));
      epmd.isOurs ||= left?.ownsEpmd ?? false;
      terminal?.dispose();
      if (left) killStartedNode(left);
    }
    for (let tries = 0; (await runningNames()).some((name) => stopped.includes(name)); tries++) {
      if (tries === 300) throw new Error('A node did not stop. “epmd -names” lists the nodes.');
      await delay(100);
    }
  }

  /** Waits for the application, so that a failure shows once. On a new machine, the first node also creates the cookie file. */
  async function startNode(root: Uri, name: string, variables: Variables, token: CancellationToken): Promise<Owner> {
    terminalOf(root, name)?.dispose();
    const port = await portFor(name);
    const owner = await createOwner();
    const own = { ...cluster.add(name, owner), PORT: String(port) };
    const terminal = openTerminal(root, name, scripts, epmd.isOurs, { ...variables, ...own });
    const closed = closing(terminal);
    void closed.then(owner.close).then(stopIdleEpmd);
    void owner.binFolder.then((folder) => epmd.stopWithExtension(folder));
    terminal.show();
    const isUp = await firstOf(
      token,
      owner.binFolder.then(() => true),
      closed,
      delay(vmStartMs, undefined),
    );
    const boot = isUp && (await firstOf(token, owner.boot, delay(bootMs, undefined)));
    if (terminal.exitStatus) throw new CancellationError();
    if (!isUp) throw new Error(`${nodeOf(name)} did not start. Its terminal shows why.`);
    if (boot && !boot.isReady)
      throw new Error(
        `The application did not boot on ${nodeOf(name)}, so no further node was started. ${boot.cause ?? 'Its terminal shows why.'}`,
      );
    if (!boot)
      void owner.boot.then(({ isReady, cause = 'Its terminal shows why.' }) => {
        if (!isReady && terminalOf(root, name) === terminal)
          void window.showErrorMessage(`The application did not boot on ${nodeOf(name)}. ${cause}`);
      });
    return owner;
  }

  /** Does not wait, because a question may stay unanswered. */
  function startAndReport(root: Uri): void {
    if (isStarting) return;
    start(root).catch((error: Error) => {
      if (!(error instanceof CancellationError)) void window.showErrorMessage(error.message);
    });
  }

  return async (folder) => {
    // A project around the open folder is not covered by the user's trust in that folder.
    const all = (await workspaceProjects())
      .filter((root) => workspace.getWorkspaceFolder(root))
      .map((root) => ({ label: labelOf(root), root }));
    if (all.length === 0) void window.showErrorMessage('A local cluster needs a Mix project. Open a folder that has a mix.exs.');
    const chosen = await chooseAmong(all, folder instanceof Uri ? mixFileIn(folder) : undefined);
    if (chosen) startAndReport(chosen.root);
  };
}

async function runningNames(): Promise<readonly string[]> {
  const registered = await registeredNames();
  return names.filter((name) => registered?.includes(name));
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

function openTerminal(root: Uri, name: string, scripts: string, ownsEpmd: boolean, variables: Variables): Terminal {
  const iex = ['iex', '--name', nodeOf(name), '--erl', `${markOf(nodeOf(name), ownsEpmd)} -kernel inet_dist_use_interface {127,0,0,1}`];
  // `-r` would read the path as a glob.
  const owner = ['-e', 'Code.require_file(System.fetch_env!("NETSPLIT_OWNER_SCRIPT"))'];
  const mix = ['-S', 'mix', 'run', '--no-compile', '--no-start', path.join(scripts, 'node.exs')];
  return window.createTerminal({
    name: nodeOf(name),
    cwd: root,
    shellPath: '/bin/sh',
    shellArgs: ['-c', keepOpen, 'sh', ...iex, ...owner, ...mix],
    env: {
      CLUSTER_SIZE: String(names.length),
      ...variables,
      CLUSTER_NODES: names.map(nodeOf).join(','),
      ERL_EPMD_ADDRESS: '127.0.0.1',
      ERL_EPMD_PORT: String(epmdPort),
      MIX_ENV: 'dev',
      NETSPLIT_LOCAL_NODE: `${name} ${root}`,
      NETSPLIT_OWNER_SCRIPT: path.join(scripts, 'owner.exs'),
    },
    // A variable that the shell has unset must not come back.
    strictEnv: true,
    // VS Code would otherwise save the variables, and run the application again when it restores the window.
    isTransient: true,
  });
}
