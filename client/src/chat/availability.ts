/** Whether the editor has a chat. Some editors that run VS Code's extensions have none, and users can turn it off. */
import { commands, Disposable, EventEmitter, workspace } from 'vscode';

export const openChatCommand = 'workbench.action.chat.open';
const disablingSetting = 'chat.disableAIFeatures';

let hasOpenChatCommand = false;
const chatChangeEmitter = new EventEmitter<void>();

export const onDidChangeChat = chatChangeEmitter.event;

export const hasChat = (): boolean => hasOpenChatCommand && workspace.getConfiguration().get(disablingSetting) !== true;

export function watchChat(): Disposable {
  async function refresh(): Promise<void> {
    hasOpenChatCommand = (await commands.getCommands(true)).includes(openChatCommand);
    chatChangeEmitter.fire();
  }
  void refresh();
  return Disposable.from(
    chatChangeEmitter,
    workspace.onDidChangeConfiguration((change) => change.affectsConfiguration(disablingSetting) && refresh()),
  );
}
