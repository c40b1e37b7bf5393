/** Whether the editor has a chat. Some editors that run VS Code's extensions have none, and users can turn it off. */
import { commands, Disposable, EventEmitter, env, window, workspace } from 'vscode';
import { editorPromptOf, type TaskName } from '../../../design/assistant/method';

const openChatCommand = 'workbench.action.chat.open';
const runPromptFileCommand = 'workbench.action.chat.run.prompt';
const disablingSetting = 'chat.disableAIFeatures';

let knownCommands = new Set<string>();
const chatChangeEmitter = new EventEmitter<void>();

export const onDidChangeChat = chatChangeEmitter.event;

export const hasChat = (): boolean => knownCommands.has(openChatCommand) && workspace.getConfiguration().get(disablingSetting) !== true;

/** VS Code 1.105 still has a setting that turns prompt files off. */
const hasPromptFiles = (): boolean =>
  knownCommands.has(runPromptFileCommand) && workspace.getConfiguration().get('chat.promptFiles') !== false;

/** Fills in the chat with the task's slash command and `facts`, without sending. Copies the whole prompt if there is no chat. */
export async function offerPrompt(task: TaskName, facts: string): Promise<void> {
  if (hasChat()) {
    const query = hasPromptFiles() ? `/netsplit-${task} ${facts}` : editorPromptOf(task, facts, true);
    // Without `isPartialQuery`, VS Code would submit the prompt immediately. Only agent mode has Netsplit's tools.
    return commands.executeCommand(openChatCommand, { query, isPartialQuery: true, mode: 'agent' });
  }
  await env.clipboard.writeText(editorPromptOf(task, facts, false));
  void window.showInformationMessage('Copied the prompt. Paste it into your assistant: this editor has no chat, or it is off.');
}

export function watchChat(): Disposable {
  async function refresh(): Promise<void> {
    knownCommands = new Set(await commands.getCommands(true));
    chatChangeEmitter.fire();
  }
  void refresh();
  return Disposable.from(
    chatChangeEmitter,
    workspace.onDidChangeConfiguration((change) => change.affectsConfiguration(disablingSetting) && refresh()),
  );
}
