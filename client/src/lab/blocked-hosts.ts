/** Offers to allow or ignore the hosts that the fence blocked in a run, and to run it again. */
import { ConfigurationTarget, type Uri, window, workspace } from 'vscode';
import { joinWithAnd } from '../../../core/text/words';
import type { BlockedHost } from './cli';
import { listOf } from './settings';

const settingOfButton: Readonly<Record<string, string>> = {
  'Allow and Run Again': 'lab.allowHosts',
  'Ignore and Run Again': 'lab.ignoreHosts',
};

export async function offerHosts(root: Uri, events: readonly BlockedHost[], runAgain: () => Promise<void>): Promise<void> {
  const blocked = [...new Map(events.map((each) => [each.host, each])).values()];
  if (blocked.length === 0) return;
  const list = joinWithAnd(blocked.map(({ host, from }) => (from ? `${host} (from ${from})` : host)));
  // A notification turns `[text](command:…)` into a link, and the application chooses these names.
  const button = await window.showWarningMessage(
    `The lab blocked connections to ${list.replaceAll('](', '] (')}. Allow a host if the lab may really use it, many times. Ignore it if it does not matter.`,
    ...Object.keys(settingOfButton),
  );
  const setting = button && settingOfButton[button];
  if (!setting) return;
  const hosts = blocked.map(({ host }) => host);
  const chosen = hosts.length === 1 ? hosts : await window.showQuickPick(hosts, { title: button, canPickMany: true });
  if (!chosen?.length) return;
  const settings = workspace.getConfiguration('netsplit', root);
  // The folder's settings may be committed, so the hosts of the user settings stay out of them.
  const present = settings.inspect(setting);
  const all = [...listOf(present?.workspaceFolderValue ?? present?.workspaceValue), ...chosen];
  await settings.update(setting, [...new Set(all)], ConfigurationTarget.WorkspaceFolder);
  await runAgain();
}
