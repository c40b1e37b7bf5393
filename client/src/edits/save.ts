/** Saves applied changes as they were previewed. A formatter's edit would be an undo step of its own, and *Undo* would then revert only one file. */
import { commands, type TextDocument, type TextEditor, type Uri, ViewColumn, window, workspace } from 'vscode';
import { type FileChange, type FileState, isSameText, namesOf, readFileStates } from './changes';
import { hasChange } from './save-plan';

export async function saveChanges(files: readonly FileState[]): Promise<void> {
  let unsaved = files;
  // An automatic save can cancel ours, and still be running when ours returns. A second save waits for it.
  for (let attempt = 0; attempt < 2 && unsaved.length > 0; attempt++) {
    await saveUnformatted(
      unsaved.flatMap(({ document }) => document ?? []),
      window.activeTextEditor,
    );
    // `isDirty` lags behind an automatic save, so the disk decides.
    const dirty = await readFileStates(unsaved.filter(({ document }) => document?.isDirty));
    unsaved = dirty.filter(({ document, onDisk }) => !isSameText(document?.getText(), onDisk));
  }
  if (unsaved.length > 0) throw new Error(`Applied the changes, but could not save ${namesOf(unsaved)}.`);
}

/** Returns the files of an applied edit that no longer have it, as after *Undo*. */
export const filesWithout = (edit: readonly FileState[]): readonly FileState[] =>
  edit.filter(({ before, text, document }) =>
    before === undefined ? !document : before !== text && !hasChange(before, text, document?.getText() ?? before),
  );

/** Says that these `files` of an `edit` are unsaved, with a button that saves them. The message can outlive the edit. */
export async function offerToSave(message: string, files: readonly FileChange[], edit: readonly FileChange[]): Promise<void> {
  if (!(await window.showWarningMessage(message, files.length === 1 ? 'Save It' : 'Save Them'))) return;
  try {
    const undone = filesWithout(await readFileStates(edit));
    if (undone.length > 0) void window.showWarningMessage(`Nothing was saved, because the edit is no longer in ${namesOf(undone)}.`);
    else await saveChanges(await readFileStates(files));
  } catch (error) {
    void window.showErrorMessage((error as Error).message);
  }
}

/** *Save All* saves its files one after the other. */
const saveAllDelayMs = 1000;

/**
 * For a change that the user saves. After the first save of one of its `files`, saves those of the `untyped` ones that still hold only the
 * change, and names the rest.
 */
export function saveTogether(files: readonly FileChange[], untyped: readonly FileChange[]): void {
  const listener = workspace.onDidSaveTextDocument(({ uri }) => {
    if (!files.some((file) => `${file.uri}` === `${uri}`)) return;
    listener.dispose();
    if (workspace.getConfiguration('files', uri).get('autoSave') !== 'afterDelay')
      setTimeout(() => saveRest(uri).catch(report), saveAllDelayMs);
  });
  const report = (error: Error) => window.showErrorMessage(error.message);

  async function saveRest(savedUri: Uri): Promise<void> {
    const states = await readFileStates(files);
    // The user has saved an undo of the fix, which may have reached only that file.
    if (filesWithout(states).some(({ uri }) => `${uri}` === `${savedUri}`)) return;
    const lacking = states.filter(
      ({ uri, document, before }) => document?.isDirty && `${uri}` !== `${savedUri}` && !isSameText(document.getText(), before),
    );
    const own = lacking.filter(
      ({ uri, text, document }) => untyped.some((file) => file.uri === uri) && isSameText(document?.getText(), text),
    );
    await saveChanges(own);
    const rest = lacking.filter((file) => !own.includes(file));
    if (rest.length > 0) await offerToSave(`Only part of the fix is saved. The rest is in ${namesOf(rest)}.`, rest, files);
  }
}

const editingSettings = ['editor.formatOnSave', 'files.trimTrailingWhitespace', 'files.insertFinalNewline', 'files.trimFinalNewlines'];

function isEditedOnSave(document: TextDocument): boolean {
  const settings = workspace.getConfiguration(undefined, document);
  return (
    editingSettings.some((name) => settings.get(name)) || Object.keys(settings.get<object>('editor.codeActionsOnSave') ?? {}).length > 0
  );
}

/** VS Code can skip formatting only in the active editor. So this visits each document that needs it, and then returns to `origin`. */
export async function saveUnformatted(documents: readonly TextDocument[], origin: TextEditor | undefined): Promise<void> {
  const viewColumn = origin?.viewColumn ?? ViewColumn.Active;
  const show = (document: TextDocument) => window.showTextDocument(document, { viewColumn, preview: false });
  for (const document of documents) {
    if (isEditedOnSave(document) && (await show(document)) === window.activeTextEditor)
      await commands.executeCommand('workbench.action.files.saveWithoutFormatting');
    else await document.save();
  }
  // The user may have opened another file or the palette meanwhile.
  if (origin && documents.some((document) => isEditedOnSave(document) && document === window.activeTextEditor?.document))
    await window.showTextDocument(origin.document, { viewColumn, preserveFocus: true });
}
