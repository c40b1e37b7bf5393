/** Shows the messages of the server's commands in a notification with a button. Without a button, VS Code truncates them to one line. */
import { commands, Range, Uri, window } from 'vscode';
import type { Middleware } from 'vscode-languageclient';
import { describeNoEdit } from '../../../core/text/labels';
import { caveatCommand, explainCommand, type Remark, whyNoEditCommand } from '../../../core/workspace/protocol';

export const showFullMessage: NonNullable<Middleware['executeCommand']> = async (command, given, next) => {
  const [subject, rule] = given;
  if (command === caveatCommand && typeof subject === 'string') return void show(subject, rule);
  if (command !== whyNoEditCommand || typeof subject?.message !== 'string') return next(command, given);
  const { message, place }: Remark = subject;
  void show(describeNoEdit(message, place?.label).replaceAll('`', ''), rule);
  if (!place) return;
  const { line, character } = place.range.start;
  await window.showTextDocument(Uri.parse(place.uri, true), { selection: new Range(line, character, line, character) });
};

async function show(message: string, rule: unknown): Promise<void> {
  if (await window.showInformationMessage(message, 'Explain the Rule')) await commands.executeCommand(explainCommand, rule);
}
