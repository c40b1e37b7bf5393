import { commands, type Uri } from 'vscode';

export const localClusterCommand = 'netsplit.startLocalCluster';

/** The button of a notification that starts the project which contains `folder`. */
export function localClusterButton(folder: Uri): { readonly title: string; run(): Thenable<unknown> } {
  return { title: 'Start a Local Cluster', run: () => commands.executeCommand(localClusterCommand, folder) };
}
