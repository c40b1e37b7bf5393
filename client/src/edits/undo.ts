/**
 * Saves the undo or redo of a saved edit. Undo deletes the new files at once, and the saved ones would still use them. VS Code undoes only
 * some files if the user has typed in another one since, and that is not saved.
 */
import { Disposable, type TextDocument, TextDocumentChangeReason, type Uri, window, workspace } from 'vscode';
import { type FileChange, type FileState, isSameText, namesOf, readFileStates } from './changes';
import { offerToSave, saveUnformatted } from './save';
import { planUndo, type UndoneFile, type Version } from './save-plan';

/** How long VS Code may take to reach the other files, before an undo is reported as partial. */
const partialDelayMs = 2000;

/** By edit, so that one which is applied again is followed once. */
const listeners = new Map<string, Disposable>();

export function saveOnUndo(edit: readonly FileChange[]): void {
  const files = edit.filter(({ before, text }) => !isSameText(before, text));
  const changeOf = (file: Uri) => files.find(({ uri }) => `${uri}` === `${file}`);
  /** Set from an undo or redo until it has reached all files. */
  let target: 'before' | 'after' | undefined;
  let queue: Promise<unknown> = Promise.resolve();
  let timer: ReturnType<typeof setTimeout> | undefined;

  async function save(isLate: boolean): Promise<void> {
    const to = target;
    if (!to) return;
    const { saved, unsaved, left } = planUndo((await readFileStates(files)).map(withVersions), to);
    if (to !== target) return;
    if (left.length > 0) {
      const what = to === 'before' ? 'undone' : 'redone';
      const message = `The edit was not ${what} in ${namesOf(left)}, so Netsplit did not save ${namesOf(unsaved)}.`;
      if (isLate && unsaved.length > 0) void window.showWarningMessage(message);
      return;
    }
    target = undefined;
    const editor = window.activeTextEditor;
    const shown = editor && changeOf(editor.document.uri);
    const documents = saved.flatMap(({ document }) => document ?? []);
    await saveUnformatted(documents, shown && shown.before === undefined ? undefined : editor);
    if (to === 'after' && unsaved.length > 0)
      void offerToSave(`The edit is redone, but not complete on disk until you save ${namesOf(unsaved)}.`, unsaved, files);
  }

  function enqueue(isLate: boolean): void {
    queue = queue.then(() => save(isLate)).catch(() => undefined);
  }

  function onUndo(document: TextDocument, to: 'before' | 'after'): void {
    const file = changeOf(document.uri);
    if (file?.before === undefined || versionOf(file, document.getText()) !== to) return;
    target = to;
    enqueue(false);
    clearTimeout(timer);
    timer = setTimeout(enqueue, partialDelayMs, true);
  }

  const key = JSON.stringify(files.map(({ uri, before, text }) => [`${uri}`, before, text]));
  listeners.get(key)?.dispose();
  listeners.set(
    key,
    Disposable.from(
      workspace.onDidChangeTextDocument(
        ({ document, reason }) => reason && onUndo(document, reason === TextDocumentChangeReason.Undo ? 'before' : 'after'),
      ),
      ...[workspace.onDidCreateFiles, workspace.onDidDeleteFiles].map((event) =>
        event(({ files }) => files.some(changeOf) && enqueue(false)),
      ),
    ),
  );
}

function versionOf({ before, text }: FileChange, now: string | undefined): Version {
  if (isSameText(now, before)) return 'before';
  return isSameText(now, text) ? 'after' : 'other';
}

function withVersions(file: FileState): FileState & UndoneFile {
  // The undo of a new file changes the disk itself.
  const created = file.onDisk === undefined ? 'before' : 'after';
  if (file.before === undefined) return { ...file, inEditor: created, onDisk: created };
  return { ...file, inEditor: versionOf(file, file.document?.getText()), onDisk: versionOf(file, file.onDisk) };
}
