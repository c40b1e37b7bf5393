/** The status bar item of the local cluster, and its menu. */
import { commands, Disposable, env, type QuickPickItem, StatusBarAlignment, ThemeColor, Uri, window } from 'vscode';
import { joinWithAnd } from '../../../core/text/words';
import { type Cluster, names, nodeOf } from './cluster.node';

const menuCommand = 'netsplit.manageLocalCluster';

interface Action extends QuickPickItem {
  run(): unknown;
}

const sidesOf = (cutOff: string): string => `${cutOff} | ${names.filter((name) => name !== cutOff).join(' ')}`;

/** `start` starts the missing nodes, or offers to restart all. */
export function showClusterStatus(cluster: Cluster, start: () => void): Disposable {
  const item = window.createStatusBarItem('netsplit.localCluster', StatusBarAlignment.Left);
  item.name = 'Netsplit: Local Cluster';
  item.tooltip = 'Cut off a node, heal the cluster, or open a node in the browser';
  item.command = menuCommand;

  function update(): void {
    const problems = problemsOf(cluster);
    item.text = problems.length > 0 ? `$(debug-disconnect) Cluster: ${problems.join(', ')}` : '$(plug) Cluster: connected';
    item.backgroundColor = problems.length > 0 ? new ThemeColor('statusBarItem.warningBackground') : undefined;
    if (cluster.nodes.size > 0) item.show();
    else item.hide();
    void commands.executeCommand('setContext', 'netsplit.hasLocalCluster', cluster.nodes.size > 0);
  }

  cluster.on('change', update);
  return Disposable.from(
    item,
    new Disposable(() => cluster.off('change', update)),
    commands.registerCommand(menuCommand, () =>
      choose(actionsOf(cluster, start), 'Local cluster').catch((error: Error) => void window.showErrorMessage(error.message)),
    ),
  );
}

function problemsOf({ cutOff, down, isConnected }: Cluster): readonly string[] {
  const links = cutOff ? [`cut ${sidesOf(cutOff)}`] : isConnected ? [] : ['not connected'];
  return down.length > 0 ? [...links, `${joinWithAnd(down)} down`] : links;
}

async function choose(actions: readonly Action[], placeHolder: string): Promise<void> {
  await (await window.showQuickPick(actions, { placeHolder }))?.run();
}

function actionsOf(cluster: Cluster, start: () => void): readonly Action[] {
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
  return [...links, ...pages, { label: restart, run: start }];
}
