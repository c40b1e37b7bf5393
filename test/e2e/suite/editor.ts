/** Helpers that drive VS Code from inside the extension host. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import {
  type CodeAction,
  CodeActionKind,
  commands,
  type Diagnostic,
  languages,
  type TextDocument,
  type TextEditor,
  Uri,
  window,
  workspace,
} from 'vscode';

const timeoutMs = 120_000;

/** Returns the first workspace folder. */
export function folder(): Uri {
  const uri = workspace.workspaceFolders?.[0]?.uri;
  assert.ok(uri, 'No folder is open.');
  return uri;
}

/** Returns the URI of a path that is absolute or relative to the workspace folder. */
export function fileAt(file: string): Uri {
  return path.isAbsolute(file)
    ? Uri.file(file).with({ scheme: folder().scheme, authority: folder().authority })
    : Uri.joinPath(folder(), file);
}

export async function write(file: string, text: string): Promise<Uri> {
  const uri = fileAt(file);
  await workspace.fs.writeFile(uri, new TextEncoder().encode(text));
  return uri;
}

export async function remove(file: string): Promise<void> {
  await workspace.fs.delete(fileAt(file));
}

/** Opens a file, first writing `text` to it if given. */
export async function open(file: string, text?: string): Promise<TextEditor> {
  if (text !== undefined) await write(file, text);
  return window.showTextDocument(fileAt(file), { preview: false });
}

export async function closeAll(): Promise<void> {
  for (const document of workspace.textDocuments) {
    if (document.isDirty)
      await window.showTextDocument(document).then(() => commands.executeCommand('workbench.action.revertAndCloseActiveEditor'));
  }
  await commands.executeCommand('workbench.action.closeAllEditors');
}

/** The rule of a finding. */
export function ruleOf({ code }: Diagnostic): string {
  return String(typeof code === 'object' ? code.value : code);
}

/** Returns the document's findings as sorted "LINE RULE" strings, with 1-based lines. */
export function findings(uri: Uri): readonly string[] {
  const own = languages.getDiagnostics(uri).filter(({ source }) => source === 'netsplit');
  return own.map((diagnostic) => `${diagnostic.range.start.line + 1} ${ruleOf(diagnostic)}`).sort();
}

/** Waits until a document has exactly these findings. */
export function untilFindings(uri: Uri, expected: readonly string[]): Promise<readonly string[]> {
  const wanted = [...expected].sort();
  return until(
    () => findings(uri),
    (found) => found.join('\n') === wanted.join('\n'),
    `findings of ${uri.path} to be ${JSON.stringify(wanted)}`,
  );
}

/** Polls `read` until `accept` passes. On timeout, throws an error that includes the last value. */
export async function until<T>(read: () => T | PromiseLike<T>, accept: (value: T) => boolean, what: string): Promise<T> {
  const end = Date.now() + timeoutMs;
  for (;;) {
    const value = await read();
    if (accept(value)) return value;
    if (Date.now() > end) throw new Error(`Waited ${timeoutMs} ms for ${what}; last: ${JSON.stringify(value)}`);
    await delay(50);
  }
}

/** Returns the quick fixes at a 1-based line. */
export async function actionsAt({ uri, lineAt }: TextDocument, line: number): Promise<readonly CodeAction[]> {
  return commands.executeCommand('vscode.executeCodeActionProvider', uri, lineAt(line - 1).range, CodeActionKind.QuickFix.value);
}

/** Waits for the code action with this title at a 1-based line, and applies its edit. */
export async function applyCodeAction(document: TextDocument, line: number, title: string): Promise<void> {
  const actions = await until(
    () => actionsAt(document, line),
    (offered) => offered.some((action) => action.title === title),
    `“${title}” at line ${line}`,
  );
  const action = actions.find((offered) => offered.title === title);
  assert.ok(action?.edit, `“${title}” has no edit.`);
  assert.ok(await workspace.applyEdit(action.edit));
}

/** Waits for a list in the light bulb that has this action, narrows the list to it, and accepts it. */
export async function applyListedAction(document: TextDocument, line: number, title: string): Promise<void> {
  const isWanted = (action: CodeAction) => action.title === title;
  const list = await until(
    async () => (await actionsAt(document, line)).find(({ command }) => command?.arguments?.some(isWanted))?.command,
    (found) => found !== undefined,
    `“${title}” at line ${line}`,
  );
  assert.ok(list);
  const { version } = document;
  const chosen = commands.executeCommand(list.command, list.arguments?.find(isWanted));
  await until(
    async () => commands.executeCommand('workbench.action.acceptSelectedQuickOpenItem'),
    () => document.version > version,
    'the edit',
  );
  await chosen;
}
