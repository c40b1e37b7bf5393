/** The server's code actions as VS Code has them. The language client would let VS Code change the indentation of snippet edits. */
import { type CodeAction, commands, SnippetString, SnippetTextEdit, window } from 'vscode';
import {
  type BaseLanguageClient,
  CodeActionRequest,
  Command,
  type Middleware,
  type CodeAction as SentAction,
  SnippetTextEdit as SentSnippet,
  TextDocumentEdit,
} from 'vscode-languageclient';
import { caveatCommand } from '../../core/workspace/protocol';

export const codeActionsOf =
  (clientOf: () => BaseLanguageClient): NonNullable<Middleware['provideCodeActions']> =>
  async (document, range, context, token) => {
    const client = clientOf();
    const convert = client.code2ProtocolConverter;
    const params = {
      textDocument: convert.asTextDocumentIdentifier(document),
      range: convert.asRange(range),
      context: convert.asCodeActionContextSync(context),
    };
    const sent = await client
      .sendRequest(CodeActionRequest.type, params, token)
      .catch((error: unknown) => client.handleFailedRequest(CodeActionRequest.type, token, error, null));
    return Promise.all((sent ?? []).filter(isAction).map((action) => asCodeAction(client, action)));
  };

export const isAction = (sent: SentAction | Command): sent is SentAction => !Command.is(sent);

export async function asCodeAction({ protocol2CodeConverter: convert }: BaseLanguageClient, given: SentAction): Promise<CodeAction> {
  const sent = given.edit && given.command ? { ...given, command: withoutArguments(given.command) } : given;
  const changes = sent.edit?.documentChanges ?? [];
  // Only one document has snippet edits, and it has no others.
  const snippets = changes.filter(TextDocumentEdit.is).find(({ edits }) => edits.some(SentSnippet.is));
  if (!snippets) return convert.asCodeAction(sent);
  const action = await convert.asCodeAction({ ...sent, edit: { documentChanges: changes.filter((change) => change !== snippets) } });
  const edits = snippets.edits
    .filter(SentSnippet.is)
    .map(({ range, snippet }) =>
      Object.assign(new SnippetTextEdit(convert.asRange(range), new SnippetString(snippet.value)), { keepWhitespace: true }),
    );
  action.edit?.set(convert.asUri(snippets.textDocument.uri), edits);
  return action;
}

/** VS Code cuts a message off after one line, unless it has a button. */
export const showCaveatWhole: NonNullable<Middleware['executeCommand']> = (command, given, next) =>
  command === caveatCommand && typeof given[0] === 'string' ? void window.showInformationMessage(given[0], 'OK') : next(command, given);

/** By command and arguments. There is one for each caveat that was offered. */
const boundCommands = new Map<string, string>();

/** VS Code drops the arguments of an action's command when the document changes, which the action's own edit does before the command runs. */
function withoutArguments({ title, command, arguments: given = [] }: Command): Command {
  const key = JSON.stringify([command, given]);
  const id = boundCommands.get(key) ?? `_${command}.${boundCommands.size}`;
  if (!boundCommands.has(key)) commands.registerCommand(id, () => commands.executeCommand(command, ...given));
  boundCommands.set(key, id);
  return { title, command: id };
}
