/**
 * Fetches the server's code actions, adds the client's own, and converts them for VS Code. The language client's default conversion would
 * let VS Code re-indent snippet edits.
 */
import {
  type CodeAction,
  commands,
  type Diagnostic,
  type Disposable,
  CodeActionKind as EditorKind,
  type Range,
  SnippetString,
  SnippetTextEdit,
  type TextDocument,
  TextEdit,
  window,
  workspace,
} from 'vscode';
import {
  type BaseLanguageClient,
  type CodeActionContext,
  CodeActionKind,
  type CodeActionParams,
  CodeActionRequest,
  Command,
  CreateFile,
  type Middleware,
  type CodeAction as SentAction,
  SnippetTextEdit as SentSnippet,
  TextDocumentEdit,
} from 'vscode-languageclient';
import { applyEdits } from '../../../core/text/positions';
import { type BaselineParams, type ConflictData, caveatCommand, designCommand, reproduceCommand } from '../../../core/workspace/protocol';
import { connectTitle } from '../../webview/preview/page';
import { investigateActions } from '../chat/investigate';
import { ruleOf } from '../chat/subjects';
import type { FileChange } from '../edits/changes';
import { showPreview } from '../preview/preview';
import { mixFolderAbove } from '../workspace/folders';
import type { ConfirmedFinding, ConfirmedFindingFilter } from './confirmed';
import { isDisabling, lightBulbEntries } from './light-bulb';

export const createCodeActionMiddleware =
  (clientOf: () => BaseLanguageClient, confirmed: ConfirmedFindingFilter): NonNullable<Middleware['provideCodeActions']> =>
  async (document, range, context, token) => {
    const client = clientOf();
    const convert = client.code2ProtocolConverter;
    const ask = async (asked: TextDocument, within: Range, about: CodeActionContext, scope?: BaselineParams) => {
      const params = { textDocument: convert.asTextDocumentIdentifier(asked), range: convert.asRange(within), context: about, ...scope };
      const sent = await client
        .sendRequest(CodeActionRequest.type, params, token)
        .catch((error: unknown) => client.handleFailedRequest(CodeActionRequest.type, token, error, null));
      return actionsAmong(sent, params);
    };
    /**
     * Fetches the quick fixes of a lint finding that a race confirmed. The race's diagnostic replaces that finding, so it must offer them.
     */
    const fixesOf = async ({ rule, uri, line }: ConfirmedFinding) => {
      const home = await workspace.openTextDocument(uri).then(undefined, () => undefined);
      if (!home || line >= home.lineCount) return [];
      const actions = await ask(
        home,
        home.lineAt(line).range,
        { diagnostics: [], only: [CodeActionKind.QuickFix] },
        { includeBaseline: true },
      );
      return actions.filter((action) => isFixOf(rule, action));
    };
    const wantsFixes = context.only?.contains(EditorKind.QuickFix) ?? true;
    const hidden = wantsFixes ? confirmed.behind(document.uri, range) : [];
    const [own, ...behind] = await Promise.all([ask(document, range, convert.asCodeActionContextSync(context)), ...hidden.map(fixesOf)]);
    const keyOf = ({ title, edit }: SentAction) => JSON.stringify([title, edit]);
    const more = new Map(behind.flat().map((action) => [keyOf(action), action]));
    for (const action of more.size > 0 ? own : []) more.delete(keyOf(action));
    const hasFix = (diagnostic: Diagnostic): boolean =>
      (diagnostic.source === 'netsplit race' ? behind.flat() : own.filter((action) => isFixForDiagnostic(diagnostic, action))).some(
        isCompleteEdit,
      );
    const unfixed = wantsFixes ? context.diagnostics.filter((diagnostic) => !hasFix(diagnostic)) : [];
    const investigating = investigateActions(document.uri, unfixed).map(({ title, command, diagnostics = [] }) => ({
      title,
      kind: CodeActionKind.QuickFix,
      diagnostics: diagnostics.map((each) => convert.asDiagnostic(each)),
      ...(command && { command }),
    }));
    const entries = lightBulbEntries(
      [...more.values(), ...own, ...investigating],
      ({ source, code }) => source === 'netsplit race' || hidden.some(({ rule }) => rule === code),
    );
    return Promise.all(entries.map((action) => asCodeAction(client, action)));
  };

const isFixForDiagnostic = (diagnostic: Diagnostic, action: SentAction): boolean =>
  isFixOf(ruleOf(diagnostic), action) && (action.diagnostics ?? []).some(({ range }) => range.start.line === diagnostic.range.start.line);

/** False for an edit with placeholders that the user must fill in. */
const isCompleteEdit = ({ title }: SentAction): boolean => !title.includes('(fill in)');

type ActionRequest = CodeActionParams & BaselineParams;

/** An action with its request, which a preview repeats to learn whether the action is still the same. */
interface AskedAction extends SentAction {
  readonly request?: ActionRequest;
}

export const actionsAmong = (answer: readonly (SentAction | Command)[] | null, request: ActionRequest): readonly AskedAction[] =>
  (answer ?? []).flatMap((sent) => (Command.is(sent) ? [] : { ...sent, request }));

export const isFixOf = (rule: string, action: SentAction): boolean =>
  action.edit !== undefined && !isDisabling(action) && (action.diagnostics ?? []).some(({ code }) => code === rule);

export const caveatOf = ({ command }: SentAction): string | undefined =>
  command?.command === caveatCommand ? command.arguments?.[0] : undefined;

const conflictDataOf = ({ data }: SentAction): ConflictData | undefined => data;

export const notRunningMessage = 'The Netsplit server is not running. Restart it with “Netsplit: Troubleshoot the Extension”.';

const previewCommand = '_netsplit.previewEdit';

/** Converts a code action. One that needs confirmation becomes a command that opens the preview. */
export function asCodeAction(client: BaseLanguageClient, sent: SentAction): Promise<CodeAction> {
  const { edit, ...rest } = sent;
  if (!edit?.changeAnnotations && !conflictDataOf(sent)) return convertActionWithEdit(client, sent);
  return client.protocol2CodeConverter.asCodeAction({ ...rest, command: Command.create(sent.title, previewCommand, sent) });
}

export function registerActionPreview(client: BaseLanguageClient): Disposable {
  return commands.registerCommand(previewCommand, async (sent: AskedAction) => {
    const documentChanges = (sent.edit?.documentChanges ?? []).filter(TextDocumentEdit.is);
    const created = (sent.edit?.documentChanges ?? []).filter(CreateFile.is).map(({ uri }) => uri);
    const files = await Promise.all(
      documentChanges.map((change) => (created.includes(change.textDocument.uri) ? newFileOf : fileChangeOf)(client, change)),
    );
    if (!client.validateWorkspaceEdit({ documentChanges }))
      return void window.showErrorMessage('The fix was not applied: the file has changed.');
    const rank = ({ uri, edits }: FileChange) =>
      edits?.[0] instanceof SnippetTextEdit ? 0 : `${uri}` === `${window.activeTextEditor?.document.uri}` ? 1 : 2;
    let latest = sent;
    const { conflicts = [], race } = conflictDataOf(sent) ?? {};
    const convert = client.protocol2CodeConverter;
    const project = files[0] && (await mixFolderAbove(files[0].uri).catch(() => undefined))?.toString();
    await showPreview({
      project,
      title: sent.title,
      conflicts: conflicts.map(({ message, place }) => ({ message, uri: convert.asUri(place.uri), range: convert.asRange(place.range) })),
      ...(race && { writeRace: () => commands.executeCommand(reproduceCommand, race) }),
      caveats: caveatsOf(sent),
      files: files.sort((a, b) => rank(a) - rank(b)),
      // A later save of only one file would leave half of the edit on disk. Tab stops must be filled in first.
      saving: files.length > 1 && !documentChanges.some(hasSnippets) ? 'now' : 'later',
      again: `“${sent.title}”`,
      async recheck() {
        const same = await askAgain(client, sent);
        latest = same ?? latest;
        return same && caveatsOf(same);
      },
      onApplied: async () => void (latest.command?.arguments?.[1]?.needsDiscovery && offerDiscovery(project)),
    });
  });
}

const caveatsOf = (action: SentAction): readonly string[] => [caveatOf(action) ?? []].flat();

/** Returns the action as the server offers it now, if it has the same edits and conflicts. Throws if the server does not answer. */
async function askAgain(client: BaseLanguageClient, action: AskedAction): Promise<SentAction | undefined> {
  const { request } = action;
  if (!request) return action;
  // The server answers only for an open document, and the user may have closed its tab.
  await workspace.openTextDocument(client.protocol2CodeConverter.asUri(request.textDocument.uri));
  const again: ActionRequest = { ...request, waitsForProject: true };
  const answer = await client.sendRequest(CodeActionRequest.type, again).catch(() => {
    throw new Error(`Nothing was applied. ${notRunningMessage}`);
  });
  // A document has another version after it was closed.
  const keyOf = (one: SentAction) =>
    JSON.stringify([one.title, one.edit?.documentChanges, conflictDataOf(one)?.conflicts], (key, value) => (key === 'version' ? 0 : value));
  return actionsAmong(answer, request).find((one) => keyOf(one) === keyOf(action));
}

/** The preview closes with its link to this step. */
async function offerDiscovery(project: string | undefined): Promise<void> {
  if (await window.showInformationMessage('Nothing connects the nodes yet, so each still runs alone.', connectTitle))
    await commands.executeCommand(designCommand, { answers: { kind: 'cluster' }, project });
}

async function newFileOf(client: BaseLanguageClient, { textDocument, edits }: TextDocumentEdit): Promise<FileChange> {
  const text = edits.map((edit) => ('newText' in edit ? edit.newText : '')).join('');
  return { uri: client.protocol2CodeConverter.asUri(textDocument.uri), before: undefined, text };
}

async function fileChangeOf(client: BaseLanguageClient, change: TextDocumentEdit): Promise<FileChange> {
  const convert = client.protocol2CodeConverter;
  const document = await workspace.openTextDocument(convert.asUri(change.textDocument.uri));
  const plain = change.edits.map(
    (edit) => new TextEdit(convert.asRange(edit.range), 'snippet' in edit ? insertedText(edit.snippet.value) : edit.newText),
  );
  const before = document.getText();
  const text = applyEdits(
    before,
    plain.map(({ range, newText }) => ({ range: { start: document.offsetAt(range.start), end: document.offsetAt(range.end) }, newText })),
  );
  return { uri: document.uri, before, text, edits: hasSnippets(change) ? snippetEditsOf(client, change) : plain };
}

/** Converts a snippet to plain text. Handles only escapes and tab stops, which is all that the server uses. */
const insertedText = (snippet: string): string => snippet.replace(/\\(.)|\$\{\d+:|\}/g, '$1');

async function convertActionWithEdit(client: BaseLanguageClient, given: SentAction): Promise<CodeAction> {
  const convert = client.protocol2CodeConverter;
  const sent = given.edit && given.command ? { ...given, command: withoutArguments(withRuleIdArgument(given.command, given)) } : given;
  const changes = sent.edit?.documentChanges ?? [];
  // At most one document has snippet edits, and all of its edits are snippets.
  const snippets = changes.filter(TextDocumentEdit.is).find(hasSnippets);
  if (!snippets) return convert.asCodeAction(sent);
  const action = await convert.asCodeAction({ ...sent, edit: { documentChanges: changes.filter((change) => change !== snippets) } });
  action.edit?.set(convert.asUri(snippets.textDocument.uri), snippetEditsOf(client, snippets));
  return action;
}

const hasSnippets = ({ edits }: TextDocumentEdit): boolean => edits.some(SentSnippet.is);

function snippetEditsOf({ protocol2CodeConverter: convert }: BaseLanguageClient, { edits }: TextDocumentEdit): SnippetTextEdit[] {
  return edits
    .filter(SentSnippet.is)
    .map(({ range, snippet }) =>
      Object.assign(new SnippetTextEdit(convert.asRange(range), new SnippetString(snippet.value)), { keepWhitespace: true }),
    );
}

/** Adds the action's rule id to the arguments of a caveat command, for the notification's "Explain the Rule" button. */
function withRuleIdArgument(command: Command, { diagnostics }: SentAction): Command {
  return command.command === caveatCommand ? { ...command, arguments: [command.arguments?.[0], diagnostics?.[0]?.code] } : command;
}

/** The ids that `withoutArguments` has registered, keyed by command and arguments: one per distinct caveat. */
const boundCommands = new Map<string, string>();

/**
 * Returns an equivalent command with the arguments bound. VS Code drops the arguments of an action's command when the document changes, and
 * the action's own edit changes it first.
 */
function withoutArguments({ title, command, arguments: given = [] }: Command): Command {
  const key = JSON.stringify([command, given]);
  const id = boundCommands.get(key) ?? `_${command}.${boundCommands.size}`;
  if (!boundCommands.has(key)) commands.registerCommand(id, () => commands.executeCommand(command, ...given));
  boundCommands.set(key, id);
  return { title, command: id };
}
