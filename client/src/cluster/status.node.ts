/** The status bar item of the local cluster, and its menu. */
import { commands, Disposable, env, type QuickPickItem, StatusBarAlignment, ThemeColor, Uri, window } from 'vscode';
import { joinWithAnd, truncateLine } from '../../../core/text/words';
import { type Cluster, names, nodeOf } from './cluster.node';
import { showHealReport } from './heal-report.node';

const menuCommand = 'netsplit.manageLocalCluster';

interface Action extends QuickPickItem {
  run(): unknown;
}

export interface ClusterControls {
  /** Starts the missing nodes, or offers to restart all. */
  start(): void;
  stop(): void;
  showTerminal(name: string): void;
}

/** A status bar item and a menu would draw `$(name)` as an icon. */
const withoutIcons = (text: string): string => text.replaceAll('$(', '\\$(');

const exitsOf = ({ nodes }: Cluster) =>
  names.flatMap((name) => [...(nodes.get(name)?.exits ?? [])].map(([app, reason]) => ({ name, app, reason: withoutIcons(reason) })));

const sidesOf = (cutOff: string): string => `${cutOff} | ${names.filter((name) => name !== cutOff).join(' ')}`;

export function showClusterStatus(cluster: Cluster, controls: ClusterControls): Disposable {
  const item = window.createStatusBarItem('netsplit.localCluster', StatusBarAlignment.Left);
  item.name = 'Netsplit: Local Cluster';
  item.command = menuCommand;

  function update(): void {
    const problems = problemsOf(cluster);
    item.text = problems.length > 0 ? `$(debug-disconnect) Cluster: ${problems.join(', ')}` : '$(plug) Cluster: connected';
    const exits = exitsOf(cluster).map(({ name, app, reason }) => `${app} exited on ${name}: ${reason}`);
    item.tooltip = exits.join('\n') || 'Cut off a node, heal or stop the cluster, or open a node in the browser';
    item.backgroundColor = problems.length > 0 ? new ThemeColor('statusBarItem.warningBackground') : undefined;
    if (cluster.nodes.size > 0) item.show();
    else item.hide();
    void commands.executeCommand('setContext', 'netsplit.hasLocalCluster', cluster.nodes.size > 0);
  }

  cluster.on('change', update).on('healed', showHealReport);
  return Disposable.from(
    item,
    new Disposable(() => cluster.off('change', update).off('healed', showHealReport)),
    commands.registerCommand(menuCommand, () =>
      choose(actionsOf(cluster, controls), 'Local cluster').catch((error: Error) => void window.showErrorMessage(error.message)),
    ),
  );
}

function problemsOf(cluster: Cluster): readonly string[] {
  const { cutOff, down, isConnected } = cluster;
  const problems = cutOff ? [`cut ${sidesOf(cutOff)}`] : isConnected ? [] : ['not connected'];
  if (down.length > 0) problems.push(`${joinWithAnd(down)} down`);
  const exits = exitsOf(cluster);
  for (const app of new Set(exits.map((exit) => exit.app))) {
    const own = exits.filter((exit) => exit.app === app);
    problems.push(`${app} exited on ${joinWithAnd(own.map(({ name }) => name))} (${truncateLine(own[0]?.reason ?? '', 50)})`);
  }
  return problems;
}

async function choose(actions: readonly Action[], placeHolder: string): Promise<void> {
  await (await window.showQuickPick(actions, { placeHolder }))?.run();
}

function actionsOf(cluster: Cluster, { start, stop, showTerminal }: ClusterControls): readonly Action[] {
  const exits = exitsOf(cluster).map(({ name, app, reason }) => ({
    label: `$(error) ${app} exited on ${name}`,
    description: 'Shows its terminal',
    detail: reason,
    run: () => showTerminal(name),
  }));
  const cuts = names.map((name) => ({ label: nodeOf(name), description: sidesOf(name), run: () => cluster.cut(name) }));
  const cut = { label: '$(debug-disconnect) Cut Off a Node…', run: () => choose(cuts, 'Which node loses the other two?') };
  const heal = { label: '$(plug) Heal', description: 'Reconnects the nodes', run: () => cluster.heal() };
  const pages = names.flatMap((name) =>
    (cluster.nodes.get(name)?.pages ?? []).map((url) => ({
      label: `$(globe) Open ${name} in Browser`,
      description: url,
      run: () => env.openExternal(Uri.parse(url)),
    })),
  );
  const restart = cluster.down.length > 0 ? `$(play) Start ${joinWithAnd(cluster.down)}` : '$(debug-restart) Restart All…';
  const links = cluster.canCut ? [cut] : cluster.cutOff || !cluster.isConnected ? [heal] : [];
  const end = { label: '$(debug-stop) Stop', description: 'Closes the terminals of all nodes', run: stop };
  return [...exits, ...links, ...pages, { label: restart, run: start }, end];
}
