/** The server's commands, which code actions run. VS Code shows the same things with its own interface. */
import {
  ApplyWorkspaceEditRequest,
  type Connection,
  ErrorCodes,
  type ExecuteCommandParams,
  MessageType,
  ResponseError,
  ShowDocumentRequest,
  ShowMessageNotification,
  ShowMessageRequest,
  WorkspaceEdit,
} from 'vscode-languageserver';
import { describeNoEdit } from '../../../core/text/labels';
import { countWithNoun } from '../../../core/text/words';
import { applyAnywayTitle, caveatCommand, type Remark, whyNoEditCommand } from '../../../core/workspace/protocol';
import { plainText } from '../document/hover';
import type { ClientSupport } from './client-capabilities';

/** Asks the user to accept an edit's conflicts, and then applies it. Its argument is `ConflictingEdit`. */
export const confirmEditCommand = 'netsplit.confirmEdit';

export interface ConflictingEdit {
  readonly title: string;
  readonly caveat: string | undefined;
  readonly conflicts: readonly Required<Remark>[];
  readonly edit: WorkspaceEdit;
}

export const serverCommands = [caveatCommand, whyNoEditCommand, confirmEditCommand];

export async function executeCommand(
  connection: Connection,
  support: ClientSupport,
  { command, arguments: [given] = [] }: ExecuteCommandParams,
): Promise<ResponseError | null> {
  const show = (message: string) => connection.sendNotification(ShowMessageNotification.type, { type: MessageType.Info, message });
  if (command === caveatCommand && typeof given === 'string') await show(given);
  else if (command === whyNoEditCommand && typeof given?.message === 'string') {
    const { message, place }: Remark = given;
    await show(plainText(describeNoEdit(message, place?.label)));
    if (place && support.showsDocuments)
      await connection.sendRequest(ShowDocumentRequest.type, { uri: place.uri, selection: place.range, takeFocus: true });
  } else if (command === confirmEditCommand && WorkspaceEdit.is(given?.edit) && Array.isArray(given.conflicts)) {
    if (!(await isAccepted(connection, given))) return null;
    const { applied } = await connection.sendRequest(ApplyWorkspaceEditRequest.type, { label: given.title, edit: given.edit });
    if (!applied) await show('The fix was not applied: a file is read-only or has changed.');
  } else return new ResponseError(ErrorCodes.InvalidParams, `Netsplit runs only the commands of its code actions, with their arguments.`);
  return null;
}

async function isAccepted(connection: Connection, { title, caveat, conflicts }: ConflictingEdit): Promise<boolean> {
  const lines = [
    `"${title}" has ${countWithNoun(conflicts.length, 'conflict')}:`,
    ...conflicts.map(({ place, message }) => `${place.label}: ${message}`),
    ...(caveat ? [caveat] : []),
  ];
  // Cancel is first, because some editors choose the first entry on Enter.
  const actions = [{ title: 'Cancel' }, { title: applyAnywayTitle }];
  const message = plainText(lines.join('\n'));
  const choice = await connection.sendRequest(ShowMessageRequest.type, { type: MessageType.Warning, message, actions });
  return choice?.title === applyAnywayTitle;
}
