/** Shows an assistant's suspicions as warnings. They live only in this window, and each goes when its line changes. */
import {
  CodeAction,
  CodeActionKind,
  commands,
  Diagnostic,
  DiagnosticSeverity,
  Disposable,
  Hover,
  languages,
  MarkdownString,
  Range,
  type TextDocument,
  type TextDocumentChangeEvent,
  type Uri,
  workspace,
} from 'vscode';
import { hasChat } from '../chat/availability';
import { investigateCommand } from '../chat/investigate';
import { subjectOfSuspicion } from '../chat/subjects';
import { movedLine } from '../ui/moved-line';
import { suspicionMarkdown } from './hover';
import type { Suspicion } from './input';

const dismissCommand = '_netsplit.dismissSuspicion';
const reproduceCommand = '_netsplit.reproduceSuspicion';
const reproduceTitle = 'Reproduce with the assistant';

interface Mark {
  readonly id: number;
  readonly suspicion: Suspicion;
  /** The text of the suspected line, without its indentation. */
  readonly text: string;
  readonly range: Range;
}

export interface SuspicionSquiggles extends Disposable {
  /** Replaces all suspicions of the document. */
  replace(document: TextDocument, suspicions: readonly Suspicion[]): void;
}

export function createSuspicionSquiggles(): SuspicionSquiggles {
  const collection = languages.createDiagnosticCollection('netsplit assistant');
  const marksByFile = new Map<string, readonly Mark[]>();
  let lastId = 0;

  const marksOf = (uri: Uri): readonly Mark[] => marksByFile.get(uri.toString()) ?? [];

  function publish(uri: Uri, marks: readonly Mark[]): void {
    if (marks.length > 0) marksByFile.set(uri.toString(), marks);
    else if (!marksByFile.delete(uri.toString())) return;
    collection.set(uri, marks.map(diagnosticOf));
  }

  /** Moves each mark to the first of its candidate lines that still has its text, or drops it. */
  function relocate(document: TextDocument, candidatesOf: (mark: Mark) => readonly number[]): void {
    const kept = marksOf(document.uri).flatMap((mark) => {
      const line = candidatesOf(mark).find((each) => each < document.lineCount && document.lineAt(each).text.trim() === mark.text);
      return line === undefined ? [] : { ...mark, range: codeRangeAt(document, line) };
    });
    publish(document.uri, kept);
  }

  function clearBelow(gone: Uri): void {
    for (const [uri] of [...collection]) if (`${uri}/`.startsWith(`${gone}/`)) publish(uri, []);
  }

  // A closed file sends no edits. Opening it compares its lines with the marks.
  const watcher = workspace.createFileSystemWatcher('**/*');
  const reopen = (uri: Uri): unknown => marksOf(uri).length > 0 && workspace.openTextDocument(uri).then(undefined, () => clearBelow(uri));

  const parts = Disposable.from(
    collection,
    watcher,
    watcher.onDidCreate(reopen),
    watcher.onDidChange(reopen),
    watcher.onDidDelete(clearBelow),
    workspace.onDidOpenTextDocument((document) =>
      relocate(document, (mark) => [mark.range.start.line, ...onlyLineWith(mark.text, document.getText())]),
    ),
    workspace.onDidChangeTextDocument((event) => relocate(event.document, (mark) => linesAfter(event, mark))),
    commands.registerCommand(dismissCommand, (uri: Uri, id: number) =>
      publish(
        uri,
        marksOf(uri).filter((mark) => mark.id !== id),
      ),
    ),
    commands.registerCommand(reproduceCommand, (id: number) => {
      const subjects = [...marksByFile].flatMap(([uri, marks]) =>
        marks.flatMap((mark) => (mark.id === id ? subjectOfSuspicion(uri, { ...mark.suspicion, line: mark.range.start.line + 1 }) : [])),
      );
      return subjects.length > 0 && commands.executeCommand(investigateCommand, subjects);
    }),
    languages.registerHoverProvider(
      { pattern: '**' },
      {
        provideHover({ uri }, position) {
          const marks = marksOf(uri).filter(({ range }) => range.contains(position));
          return marks[0] && new Hover(marks.flatMap(hoverPartsOf), marks[0].range);
        },
      },
    ),
    languages.registerCodeActionsProvider(
      { pattern: '**' },
      {
        provideCodeActions: ({ uri }, range) =>
          marksOf(uri).flatMap((mark) => (mark.range.intersection(range) ? actionsOf(uri, mark) : [])),
      },
      { providedCodeActionKinds: [CodeActionKind.QuickFix] },
    ),
  );

  return {
    dispose: () => parts.dispose(),
    replace(document, suspicions) {
      const marks = suspicions.map((suspicion) => {
        const range = codeRangeAt(document, suspicion.line - 1);
        return { id: ++lastId, suspicion, range, text: document.getText(range) };
      });
      publish(document.uri, marks);
    },
  };
}

/** Returns the lines where a mark may be after an edit. A reload from disk replaces many lines at once, and may keep the marked one. */
function linesAfter(event: TextDocumentChangeEvent, { range, text }: Mark): readonly number[] {
  const line = movedLine(event, range.start);
  const replacement = event.contentChanges.find((change) => change.range.contains(range));
  return replacement ? onlyLineWith(text, replacement.text).map((index) => line + index) : [line];
}

/** Returns the zero-based line of `source` that has this text, or none if there are several. */
function onlyLineWith(text: string, source: string): readonly number[] {
  const lines = source.split('\n').flatMap((each, index) => (each.trim() === text ? index : []));
  return lines.length === 1 ? lines : [];
}

function codeRangeAt(document: TextDocument, line: number): Range {
  const { text } = document.lineAt(line);
  return new Range(line, text.length - text.trimStart().length, line, text.trimEnd().length);
}

/** VS Code shows a message as plain text. */
function diagnosticOf({ suspicion: { title }, range }: Mark): Diagnostic {
  const message = `Suspected, not reproduced: ${title}`;
  return Object.assign(new Diagnostic(range, message, DiagnosticSeverity.Warning), { source: 'netsplit assistant' });
}

/** Only the link's part is trusted, and it has none of the assistant's words. */
function hoverPartsOf({ id, suspicion }: Mark): MarkdownString[] {
  const link = new MarkdownString(`[${reproduceTitle}](command:${reproduceCommand}?${encodeURIComponent(`[${id}]`)})`);
  link.isTrusted = { enabledCommands: [reproduceCommand] };
  return [new MarkdownString(suspicionMarkdown(suspicion)), ...(hasChat() ? [link] : [])];
}

function actionsOf(uri: Uri, mark: Mark): readonly CodeAction[] {
  const actionOf = (title: string, command: string, ...given: unknown[]): CodeAction =>
    Object.assign(new CodeAction(title, CodeActionKind.QuickFix), {
      diagnostics: [diagnosticOf(mark)],
      command: { title, command, arguments: given },
    });
  return [...(hasChat() ? [actionOf(reproduceTitle, reproduceCommand, mark.id)] : []), actionOf('Dismiss', dismissCommand, uri, mark.id)];
}
