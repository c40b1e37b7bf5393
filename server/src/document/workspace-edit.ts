/** Converts edits to an LSP WorkspaceEdit, with tab stops if the client supports snippet edits. */
import type { CreateFile, SnippetTextEdit, TextDocumentEdit, TextEdit, WorkspaceEdit } from 'vscode-languageserver';
import type { PreparedEdit } from '../../../core/lint/suggestion';
import type { ClientSupport } from '../protocol/client-capabilities';
import type { Action } from './actions';
import { plainText } from './hover';
import { linesOf, toRange } from './to-protocol';

/** An action's edits to one file. */
export interface FileEdit {
  readonly uri: string;
  /** The open document's version, or null if the file is not open. */
  readonly version: number | null;
  /** Undefined for a file that has to be created. */
  readonly text: string | undefined;
  readonly edits: readonly PreparedEdit[];
}

const maxLinesWithoutPreview = 10;
const annotationId = 'preview';

/**
 * Whether a quick fix needs a preview, because it changes another file or many lines. Fix-all never does: it runs on save, and cannot
 * prompt.
 */
function needsPreview({ kind, edits = [] }: Action, text: string): boolean {
  const countLines = (code: string): number => code.trimEnd().split('\n').length;
  const sizes = edits.map(({ range, newText }) => Math.max(countLines(text.slice(range.start, range.end)), countLines(newText)));
  return (
    kind === 'fix' && (edits.some(({ path }) => path !== undefined) || sizes.reduce((sum, size) => sum + size, 0) > maxLinesWithoutPreview)
  );
}

/** Only the document with the URI `active` gets snippet edits, because the protocol allows them in just one document. */
export function toWorkspaceEdit(action: Action, files: readonly FileEdit[], active: string, support: ClientSupport): WorkspaceEdit {
  const plain = ({ text = '', edits }: FileEdit): TextEdit[] => {
    const lines = linesOf(text);
    return edits.map(({ range, newText }) => ({ range: toRange(lines, range), newText }));
  };
  if (!support.documentChanges) return { changes: Object.fromEntries(files.map((file) => [file.uri, plain(file)])) };
  const isPreviewed = support.changeAnnotations && needsPreview(action, files.find(({ uri }) => uri === active)?.text ?? '');
  const documentChanges = files.flatMap((file): readonly (CreateFile | TextDocumentEdit)[] => {
    const { uri, version, text } = file;
    const hasSnippets = support.snippetEdits && uri === active && file.edits.some(({ tabStops }) => tabStops);
    const edits = hasSnippets ? withSnippets(file.edits, plain(file)) : plain(file);
    const change = { textDocument: { uri, version }, edits: isPreviewed ? edits.map((edit) => ({ ...edit, annotationId })) : edits };
    return text === undefined ? [{ kind: 'create', uri }, change] : [change];
  });
  const annotation = { label: action.title, needsConfirmation: true, ...(action.caveat && { description: plainText(action.caveat) }) };
  return { documentChanges, ...(isPreviewed && { changeAnnotations: { [annotationId]: annotation } }) };
}

/**
 * Converts edits to snippet edits. Tab stops with the same text share a number, so they are edited together.
 * Edits without tab stops are converted too. Next to a snippet, VS Code would minimise a plain edit to start mid-line, and then re-indent
 * its lines.
 */
function withSnippets(offered: readonly PreparedEdit[], edits: readonly TextEdit[]): SnippetTextEdit[] {
  const numbers = new Map<string, number>();
  return edits.map((edit, index) => {
    let [value, at] = ['', 0];
    for (const { start, end } of offered[index]?.tabStops ?? []) {
      const text = edit.newText.slice(start, end);
      numbers.set(text, numbers.get(text) ?? numbers.size + 1);
      value += `${escapeSnippetText(edit.newText.slice(at, start))}\${${numbers.get(text)}:${escapeSnippetText(text)}}`;
      at = end;
    }
    return { range: edit.range, snippet: { kind: 'snippet', value: value + escapeSnippetText(edit.newText.slice(at)) } };
  });
}

const escapeSnippetText = (text: string): string => text.replace(/[$}\\]/g, '\\$&');
