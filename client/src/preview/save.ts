/** Saves applied changes as they were previewed. A formatter's edit would be an undo step of its own, and *Undo* would then revert only one file. */
import {
  commands,
  type Disposable,
  type TextDocument,
  TextDocumentChangeReason,
  type TextEditor,
  ViewColumn,
  window,
  workspace,
} from 'vscode';
import { type FileChange, type FileState, isSameText, namesOf, readFileStates } from './changes';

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

/** Saves a file again when its change is undone or redone. Undo deletes the new files at once, and the saved ones would still use them. */
export function saveOnUndo(files: readonly FileChange[]): Disposable {
  const changeOf = (document: TextDocument) => files.find(({ uri }) => `${uri}` === `${document.uri}`);
  let saving = Promise.resolve();
  return workspace.onDidChangeTextDocument(({ document, reason }) => {
    const file = reason && changeOf(document);
    if (!file || !isSameText(document.getText(), reason === TextDocumentChangeReason.Undo ? file.before : file.text)) return;
    const save = () => {
      const editor = window.activeTextEditor;
      const shown = editor && changeOf(editor.document);
      const isNewFile = shown && shown.before === undefined;
      return saveUnformatted([document], isNewFile ? undefined : editor);
    };
    saving = saving.then(save, save);
  });
}

const editingSettings = ['editor.formatOnSave', 'files.trimTrailingWhitespace', 'files.insertFinalNewline', 'files.trimFinalNewlines'];

function isEditedOnSave(document: TextDocument): boolean {
  const settings = workspace.getConfiguration(undefined, document);
  return (
    editingSettings.some((name) => settings.get(name)) || Object.keys(settings.get<object>('editor.codeActionsOnSave') ?? {}).length > 0
  );
}

/** VS Code can skip formatting only in the active editor. So this visits each document that needs it, and then returns to `origin`. */
async function saveUnformatted(documents: readonly TextDocument[], origin: TextEditor | undefined): Promise<void> {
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
