/** Shows an assistant's suspicions and their outcomes. They live only in this window, and each goes when its line changes. */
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
import { runFileCommand } from '../lab/tools';
import { movedLine } from '../ui/moved-line';
import { suspicionMarkdown } from './hover';
import type { Suspicion } from './input';
import { indexOfReported, type Outcome, type ReportedOutcome, suspicionMessage } from './outcome';

const dismissCommand = '_netsplit.dismissSuspicion';
const reproduceCommand = '_netsplit.reproduceSuspicion';
const runCommand = '_netsplit.runSuspicionFile';

interface Mark {
  readonly id: number;
  readonly suspicion: Suspicion;
  /** The text of the suspected line, without its indentation. */
  readonly text: string;
  readonly range: Range;
  /** `uri` is that of the race or drill file. */
  readonly outcome?: Outcome & { readonly uri: Uri };
}

export interface SuspicionSquiggles extends Disposable {
  /** Replaces all suspicions of the document. */
  replace(document: TextDocument, suspicions: readonly Suspicion[]): void;
  /** Sets the outcome of one suspicion, which ran the file `ran`. Returns what to correct if that suspicion is not found. */
  conclude(document: TextDocument, outcome: ReportedOutcome, ran: Uri): string | undefined;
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
    commands.registerCommand(runCommand, (id: number) => {
      const file = [...marksByFile.values()].flat().find((mark) => mark.id === id)?.outcome?.uri;
      return file && commands.executeCommand(runFileCommand, file);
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
    conclude({ uri }, reported, ran) {
      const marks = marksOf(uri);
      const index = indexOfReported(
        reported,
        marks.map(({ suspicion: { title }, range }) => ({ title, line: range.start.line + 1 })),
      );
      if (typeof index === 'string') return index;
      const outcome = { isReproduced: reported.isReproduced, file: workspace.asRelativePath(ran), uri: ran };
      publish(
        uri,
        marks.map((mark, each) => (each === index ? { ...mark, outcome } : mark)),
      );
      return undefined;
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
function diagnosticOf({ suspicion: { title }, range, outcome }: Mark): Diagnostic {
  const severity = outcome?.isReproduced === false ? DiagnosticSeverity.Information : DiagnosticSeverity.Warning;
  return Object.assign(new Diagnostic(range, suspicionMessage(title, outcome), severity), { source: 'netsplit assistant' });
}

/** What the user can do next. Each command takes the mark's id. */
function nextStepsOf({ outcome }: Mark): readonly (readonly [title: string, command: string])[] {
  return [
    ...(outcome ? [['Run that file in the Testing view', runCommand] as const] : []),
    ...(hasChat() && !outcome?.isReproduced ? [['Reproduce with the assistant', reproduceCommand] as const] : []),
  ];
}

/** Only the links' parts are trusted, and they have none of the assistant's words. */
function hoverPartsOf(mark: Mark): MarkdownString[] {
  const links = nextStepsOf(mark).map(([title, command]) => {
    const link = new MarkdownString(`[${title}](command:${command}?${encodeURIComponent(`[${mark.id}]`)})`);
    return Object.assign(link, { isTrusted: { enabledCommands: [command] } });
  });
  return [new MarkdownString(suspicionMarkdown(mark.suspicion)), ...links];
}

function actionsOf(uri: Uri, mark: Mark): readonly CodeAction[] {
  const actionOf = (title: string, command: string, ...given: unknown[]): CodeAction =>
    Object.assign(new CodeAction(title, CodeActionKind.QuickFix), {
      diagnostics: [diagnosticOf(mark)],
      command: { title, command, arguments: given },
    });
  return [
    ...nextStepsOf(mark).map(([title, command]) => actionOf(title, command, mark.id)),
    actionOf('Dismiss', dismissCommand, uri, mark.id),
  ];
}
