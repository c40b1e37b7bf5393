/** Offers to allow or ignore what the fence blocked in a run, and to run it again. */
import { type Uri, window, workspace } from 'vscode';
import { offerFor } from './blocked-offer';
import type { Blocked } from './cli';
import { listOf } from './settings';

/** New values of a folder's lists, by setting. They are saved only once the user has confirmed a run with them. */
export type Proposal = ReadonlyMap<string, readonly string[]>;

export async function offerToAllow(root: Uri, blocked: readonly Blocked[], runAgain: (proposal: Proposal) => Promise<void>): Promise<void> {
  const offer = offerFor(blocked);
  const button = offer && (await window.showWarningMessage(offer.message, ...offer.buttons.keys()));
  if (!offer || !button) return;
  const items = (offer.buttons.get(button) ?? []).map((addition) => ({ ...addition, label: addition.value }));
  const chosen = items.length === 1 ? items : await window.showQuickPick(items, { title: button, canPickMany: true });
  if (!chosen?.length) return;
  const settings = workspace.getConfiguration('netsplit', root);
  const lists = [...Map.groupBy(chosen, ({ setting }) => setting)].map(([setting, additions]) => {
    // The folder's settings may be committed, so the values of the user settings stay out of them.
    const present = settings.inspect(setting);
    const all = [...listOf(present?.workspaceFolderValue ?? present?.workspaceValue), ...additions.map(({ value }) => value)];
    return [setting, [...new Set(all)]] as const;
  });
  await runAgain(new Map(lists));
}
