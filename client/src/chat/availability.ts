/** Whether the editor has a chat. Some editors that run VS Code's extensions have none, and users can turn it off. */
import { commands, Disposable, EventEmitter, env, window, workspace } from 'vscode';

const openChatCommand = 'workbench.action.chat.open';
const disablingSetting = 'chat.disableAIFeatures';

let hasOpenChatCommand = false;
const chatChangeEmitter = new EventEmitter<void>();

export const onDidChangeChat = chatChangeEmitter.event;

export const hasChat = (): boolean => hasOpenChatCommand && workspace.getConfiguration().get(disablingSetting) !== true;

/** Fills in the chat without sending, or copies the prompt if there is no chat. */
export async function offerPrompt(query: string): Promise<void> {
  // Without `isPartialQuery`, VS Code would submit the prompt immediately.
  if (hasChat()) return commands.executeCommand(openChatCommand, { query, isPartialQuery: true });
  await env.clipboard.writeText(query);
  void window.showInformationMessage('Copied the prompt. Paste it into your assistant: this editor has no chat, or it is off.');
}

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
