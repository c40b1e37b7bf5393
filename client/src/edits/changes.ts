/** Applies changes to several files as one undo step, unless one of the files has changed since they were computed. */
import { Range, type SnippetTextEdit, type TextDocument, TextEdit, type Uri, WorkspaceEdit, workspace } from 'vscode';
import { decodeLossy } from '../../../core/text/encoding';
import { lineEnding, minimalEditBetween } from '../../../core/text/positions';
import { checkDecoded } from '../workspace/files';
import { exists } from '../workspace/folders';

export interface FileChange {
  readonly uri: Uri;
  /** The file's text when the change was computed; undefined for a new file. */
  readonly before: string | undefined;
  readonly text: string;
  /** The edits that turn `before` into `text`, if their places or tab stops matter. */
  readonly edits?: readonly (TextEdit | SnippetTextEdit)[];
  /** The lines of the snippets that were inserted in the file. They are not the user's typing, so they may be saved. */
  readonly snippetLines?: readonly RegExp[];
}

export interface FileState extends FileChange {
  /** Undefined if the file does not exist. */
  readonly document: TextDocument | undefined;
  readonly onDisk: string | undefined;
}

/** Throws if a file has invalid bytes. */
export function readFileStates(changes: readonly FileChange[]): Promise<readonly FileState[]> {
  return Promise.all(
    changes.map(async (change) => {
      const { uri } = change;
      const open = workspace.textDocuments.find((each) => `${each.uri}` === `${uri}`);
      // An untitled document or a notebook cell has no file.
      if (workspace.fs.isWritableFileSystem(uri.scheme) === undefined) return { ...change, document: open, onDisk: undefined };
      // The tab of a deleted file can still hold unsaved text.
      if (!(await exists(uri))) return { ...change, document: open?.isDirty ? open : undefined, onDisk: undefined };
      const document = await workspace.openTextDocument(uri);
      await checkDecoded(document);
      return { ...change, document, onDisk: decodeLossy(await workspace.fs.readFile(uri)) };
    }),
  );
}

/** Ignores a byte order mark and the kind of line ending, which VS Code changes when it opens a file. */
const normalized = (text: string | undefined): string | undefined => text?.replace(/^\uFEFF/, '').replaceAll('\r\n', '\n');

export const isSameText = (a: string | undefined, b: string | undefined): boolean => normalized(a) === normalized(b);

/** Returns the files that someone else has changed. The disk is compared with `earlier` too, because a document follows it with a delay. */
export function staleFiles(files: readonly FileState[], earlier = files): readonly FileState[] {
  return files.filter(({ before, text, document, onDisk }, index) => {
    const isExpected = (now: string | undefined) => isSameText(now, before) || isSameText(now, text);
    return !isExpected(document?.getText()) || (onDisk !== earlier[index]?.onDisk && !isExpected(onDisk));
  });
}

export async function applyChanges(files: readonly FileState[]): Promise<void> {
  // VS Code reports an empty edit as a failure.
  if (files.every(({ document, text }) => document && isSameText(document.getText(), text))) return;
  const edit = new WorkspaceEdit();
  // Creating comes first: if it fails, no existing file has been edited.
  for (const { uri, text, document } of files) if (!document) edit.createFile(uri, { contents: new TextEncoder().encode(text) });
  for (const { uri, text, document, edits } of files)
    if (document && !isSameText(document.getText(), text)) edit.set(uri, edits ?? [editTo(document, text)]);
  if (!(await workspace.applyEdit(edit))) throw new Error('Could not apply the changes. Check that the files can be written.');
}

function editTo(document: TextDocument, text: string): TextEdit {
  const now = document.getText();
  const { range, newText } = minimalEditBetween(now, text.replace(/\r?\n/g, lineEnding(now)));
  return new TextEdit(new Range(document.positionAt(range.start), document.positionAt(range.end)), newText);
}

export const namesOf = (files: readonly { readonly uri: Uri }[]): string =>
  files.map(({ uri }) => workspace.asRelativePath(uri)).join(', ');
