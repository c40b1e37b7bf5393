/** The user's consent that assistants run their code through the MCP server. */
import { ConfigurationTarget, lm, window, workspace } from 'vscode';

export const allowRunSetting = 'netsplit.mcp.allowRun';

/** Workspace settings are ignored. */
const userSetting = (): unknown => workspace.getConfiguration().inspect(allowRunSetting)?.globalValue;

export const mayAssistantsRun = (): boolean => workspace.isTrusted && userSetting() === true;

/** Returns whether the assistant has the tools that run code, or undefined if the user cancels. Offers them unless the settings decide. */
export async function offerRunTools(): Promise<boolean | undefined> {
  if (!workspace.isTrusted || typeof lm?.registerMcpServerDefinitionProvider !== 'function') return false;
  if (userSetting() !== undefined) return mayAssistantsRun();
  const detail = [
    'To reproduce a bug, the assistant runs your application, its tests and Elixir code that it writes, with your permissions. There is no sandbox.',
    `Allowing this turns on ${allowRunSetting} in your user settings. It holds for all trusted workspaces, until you turn it off.`,
    'Otherwise the assistant only writes a race or drill file, and you run it from the Testing view.',
  ].join('\n\n');
  // Enter chooses the first button, so that one allows nothing.
  const [refuse, allow] = ['Only Write the File', 'Allow Runs'];
  const choice = await window.showWarningMessage('Let the assistant run your code?', { modal: true, detail }, refuse, allow);
  if (choice === allow) await workspace.getConfiguration().update(allowRunSetting, true, ConfigurationTarget.Global);
  return choice === undefined ? undefined : choice === allow;
}
