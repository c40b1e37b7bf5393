/** The commands that apply all safe fixes in a file, or the fix of one finding. */
import { commands, type Disposable, type TextDocument, type Uri, type ViewColumn, window } from 'vscode';
import {
  type BaseLanguageClient,
  type CodeAction,
  CodeActionKind,
  CodeActionRequest,
  type Diagnostic,
  DocumentDiagnosticRequest,
  Range,
} from 'vscode-languageclient';
import type { BaselineParams, FixArguments } from '../../../core/workspace/protocol';
import { applyUnsaved } from '../edits/apply';
import { actionsAmong, asCodeAction, caveatOf, isFixOf, notRunningMessage } from './code-actions';

const fixAllKind = `${CodeActionKind.SourceFixAll}.netsplit`;

/** Registers *Apply All Safe Fixes*. It always shows a notification, because the fixes may be off screen. */
export function registerFixAll(client: BaseLanguageClient): Disposable {
  return commands.registerCommand('netsplit.fixAll', async () => {
    const message = await fixAll(client).catch((error: Error) => `Netsplit could not apply the fixes: ${error.message}`);
    void window.showInformationMessage(message);
  });
}

/** Applies the safe fixes in the active editor, and returns a message for the user. */
async function fixAll(client: BaseLanguageClient): Promise<string> {
  const document = window.activeTextEditor?.document;
  if (!document || (document.languageId !== 'elixir' && !client.getFeature(CodeActionRequest.method).getProvider(document)))
    return 'Open an Elixir file first, then apply its safe fixes.';
  if (!client.isRunning()) return notRunningMessage;
  const name = document.uri.path.split('/').at(-1);
  const uri = client.code2ProtocolConverter.asUri(document.uri);
  const [action] = await actionsAt(client, uri, Range.create(0, 0, document.lineCount, 0), fixAllKind);
  if (!action) return `No safe fixes in ${name}. Fixes that change code are in the light bulb menu of each finding.`;
  const before = await findingsIn(client, uri);
  if (!(await applyCodeAction(client, action))) return `The fixes were not applied: ${name} is read-only or has changed.`;
  // The action merges all passes into one edit, so count the fixes by comparing the findings before and after.
  const count = before.length - (await findingsIn(client, uri)).length;
  return count > 0 ? `Fixed ${count} ${count === 1 ? 'finding' : 'findings'} in ${name}.` : `Applied the safe fixes in ${name}.`;
}

/**
 * Fetches the findings from the server, because the editor's diagnostics lag. If `netsplit.run` is `onSave`, they are those of the saved
 * text.
 */
async function findingsIn(client: BaseLanguageClient, uri: string, scope?: BaselineParams): Promise<readonly Diagnostic[]> {
  const report = await client.sendRequest(DocumentDiagnosticRequest.type, { textDocument: { uri }, ...scope });
  return report.kind === 'full' ? report.items : [];
}

/** Applies the quick fix with this title at this position, as the light bulb menu would. */
export async function applyFix(client: BaseLanguageClient, { uri, line, character, title }: FixArguments): Promise<void> {
  const actions = await actionsAt(client, uri, Range.create(line, character, line, character), CodeActionKind.QuickFix);
  const action = actions.find((each) => each.title === title);
  if (action) await applyCodeAction(client, action);
}

/** Applies the first fix that the light bulb offers for a rule in the document. Returns what to tell the user. */
export async function applyFirstFix(client: BaseLanguageClient, document: TextDocument, rule: string): Promise<string> {
  if (!client.isRunning()) return notRunningMessage;
  const uri = client.code2ProtocolConverter.asUri(document.uri);
  const actions = await actionsAt(client, uri, Range.create(0, 0, document.lineCount, 0), CodeActionKind.QuickFix);
  const fix = actions.find((action) => isFixOf(rule, action));
  if (!fix) return 'Nothing to fix: the bug is gone, or its rule is off.';
  return (await applyCodeAction(client, fix)) ? `Applied “${fix.title}”.` : 'The fix was not applied: the file has changed.';
}

/**
 * Offers the edits of the rule's finding that is nearest to a line, and applies the chosen one. The light bulb cannot do this: VS Code drops
 * the request for its menu when the diagnostics of the opened file arrive.
 */
export async function chooseFix(
  client: BaseLanguageClient,
  file: Uri,
  { rule, line }: { readonly rule: string; readonly line: number },
  viewColumn: ViewColumn,
): Promise<void> {
  if (!client.isRunning()) return void window.showErrorMessage(notRunningMessage);
  const editor = await window.showTextDocument(file, { viewColumn });
  const uri = client.code2ProtocolConverter.asUri(file);
  const distance = ({ range }: Diagnostic) => Math.abs(range.start.line + 1 - line);
  const scope = { includeBaseline: true };
  const [finding] = (await findingsIn(client, uri, scope)).filter(({ code }) => code === rule).sort((a, b) => distance(a) - distance(b));
  const fixes = (finding ? await actionsAt(client, uri, finding.range, CodeActionKind.QuickFix, scope) : []).filter((each) =>
    isFixOf(rule, each),
  );
  if (!finding || fixes.length === 0)
    return void window.showInformationMessage(`This file has no fix for ${rule} now. Run the drill again.`);
  const selection = client.protocol2CodeConverter.asRange(finding.range);
  await window.showTextDocument(file, { viewColumn: editor.viewColumn ?? viewColumn, selection });
  await chooseAction(client, fixes, `Fix ${rule}`);
}

/** Lists the actions with their caveats, and runs the chosen one. */
export async function chooseAction(client: BaseLanguageClient, actions: readonly CodeAction[], title = 'Netsplit'): Promise<void> {
  const choices = actions.map((action) => ({ label: action.title, detail: caveatOf(action) ?? '', action }));
  const chosen = await window.showQuickPick(choices, { title, placeHolder: 'Choose an action', ignoreFocusOut: true });
  if (chosen && !(await applyCodeAction(client, chosen.action)))
    void window.showErrorMessage('The fix was not applied: the file is read-only or has changed.');
}

/** Requests code actions from the server directly, so that edits keep their tab stops and document versions. */
async function actionsAt(
  client: BaseLanguageClient,
  uri: string,
  range: Range,
  kind: string,
  scope?: BaselineParams,
): Promise<readonly CodeAction[]> {
  const request = { textDocument: { uri }, range, context: { diagnostics: [], only: [kind] }, ...scope };
  return actionsAmong(await client.sendRequest(CodeActionRequest.type, request), request);
}

/** Returns false if the action has an edit that was neither made nor previewed. */
async function applyCodeAction(client: BaseLanguageClient, action: CodeAction): Promise<boolean> {
  if (action.edit && !client.validateWorkspaceEdit(action.edit)) return false;
  const { edit, command } = await asCodeAction(client, action);
  if (edit && !(await applyUnsaved(edit))) return false;
  if (command) await commands.executeCommand(command.command, ...(command.arguments ?? []));
  return true;
}
