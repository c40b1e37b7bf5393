/** Offers to allow or ignore what the fence blocked in a run, and to run it again. */
import { ConfigurationTarget, commands, type Uri, window, workspace } from 'vscode';
import { offerNextStep, type StepHost } from '../ui/next-step';
import { type Addition, offerFor } from './blocked-offer';
import type { Blocked } from './cli';
import { listOf } from './settings';

/** Values to add to a folder's lists, by setting. They are saved only after a run with them that the user did not cancel. */
export type Proposal = ReadonlyMap<string, readonly string[]>;

/** Returns the folder's list as it is now, plus `added`. The user settings stay out of it, because the folder's may be committed. */
export function listWith(root: Uri, setting: string, added: readonly string[]): readonly string[] {
  const present = workspace.getConfiguration('netsplit', root).inspect(setting);
  return [...new Set([...listOf(present?.workspaceFolderValue ?? present?.workspaceValue), ...added])];
}

export const describeProposal = (root: Uri): string =>
  `Unless you cancel the run, what you allow is saved in the settings of the whole folder ${workspace.getWorkspaceFolder(root)?.name}.`;

export async function saveProposal(root: Uri, proposal: Proposal | undefined): Promise<void> {
  try {
    for (const [setting, values] of proposal ?? [])
      await workspace
        .getConfiguration('netsplit', root)
        .update(setting, listWith(root, setting, values), ConfigurationTarget.WorkspaceFolder);
  } catch (error) {
    void window.showErrorMessage(`What you allowed held for this run only. ${(error as Error).message}`);
  }
}

type RunAgain = (proposal: Proposal) => Promise<void>;

export async function offerToAllow(blocked: readonly Blocked[], page: StepHost | undefined, runAgain: RunAgain): Promise<void> {
  const offer = offerFor(blocked);
  if (!offer) return;
  const { message, buttons } = offer;
  const choose = async (button: string): Promise<void> => {
    const additions = buttons.get(button);
    if (additions) await propose(button, additions, runAgain);
    else await commands.executeCommand('workbench.action.openSettings', 'netsplit.lab.allow');
  };
  await offerNextStep({ message, buttons: buttons.size > 0 ? [...buttons.keys()] : ['Open Settings'], choose }, page);
}

async function propose(button: string, additions: readonly Addition[], runAgain: RunAgain): Promise<void> {
  const items = additions.map((addition) => ({ ...addition, label: addition.value }));
  const chosen = items.length === 1 ? items : await window.showQuickPick(items, { title: button, canPickMany: true });
  if (!chosen?.length) return;
  const lists = [...Map.groupBy(chosen, ({ setting }) => setting)].map(
    ([setting, own]) => [setting, own.map(({ value }) => value)] as const,
  );
  await runAgain(new Map(lists));
}
