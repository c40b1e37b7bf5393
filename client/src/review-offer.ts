/** Offers *Review the Cluster* once in a workspace whose project has discovery. Its open files alone often have no finding. */
import { ConfigurationTarget, commands, Disposable, type Event, type Memento, window, workspace } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { type ClusterFacts, type ClusterFactsParams, clusterFactsRequest } from '../../core/workspace/protocol';
import { hasDiscovery } from './cluster/discovery';

const setting = 'netsplit.offerReview';
const offeredKey = 'netsplit.reviewOffered';
const buttons = { review: 'Review the Cluster', never: 'Don’t Ask in Any Project' };

/** Waits for a lint, so that the project is loaded and the first squiggles are not delayed. */
export function offerReview(state: Memento, client: BaseLanguageClient, onDidLint: Event<void>): Disposable {
  const askedFolders = new Set<string>();
  const isDue = (): boolean => !state.get(offeredKey) && workspace.getConfiguration().get(setting) !== false;

  async function consider(): Promise<void> {
    const document = window.activeTextEditor?.document;
    const folder = document?.languageId === 'elixir' && workspace.getWorkspaceFolder(document.uri)?.uri.toString();
    if (!folder || askedFolders.has(folder) || !isDue()) return;
    askedFolders.add(folder);
    const params: ClusterFactsParams = { uri: document.uri.toString(), rules: [] };
    const facts = await client.sendRequest<ClusterFacts>(clusterFactsRequest, params).catch(() => undefined);
    if (!facts || !hasDiscovery(facts) || !isDue()) return;
    await state.update(offeredKey, true);
    const message = 'This project has node discovery. Netsplit can read all of its files, and say what a partition or a deploy does to it.';
    const choice = await window.showInformationMessage(message, buttons.review, buttons.never);
    if (choice === buttons.review) await commands.executeCommand('netsplit.review');
    if (choice === buttons.never) await workspace.getConfiguration().update(setting, false, ConfigurationTarget.Global);
  }

  // A file can be linted before its editor is active.
  let hasLinted = false;
  return Disposable.from(
    onDidLint(() => {
      hasLinted = true;
      void consider();
    }),
    window.onDidChangeActiveTextEditor(() => hasLinted && consider()),
  );
}
