/** The only way in which the client changes the user's files. See "Three rules" in docs/contributing/front-ends.md. */
import { type Uri, type WorkspaceEdit, workspace } from 'vscode';
import { exists } from '../workspace/folders';
import { applyChanges, type FileChange, type FileState, isSameText, namesOf, readFileStates, staleFiles } from './changes';
import { offerToSave, saveChanges, saveTogether } from './save';
import { hasOnlyInserted, type PlannedFile, planSaves, type SavePlan, type Saving } from './save-plan';
import { saveOnUndo } from './undo';

export interface EditOptions {
  readonly saving: Saving;
  /** What follows from a file that stays unsaved. */
  readonly untilSaved?: string;
  /** Runs between the edit and the saves. */
  afterEdit?(): Thenable<unknown> | undefined;
}

const savesRefactorings = (): boolean => workspace.getConfiguration('files').get('refactoring.autoSave', true);

function stateOf({ document, onDisk, snippetLines }: FileState): PlannedFile['state'] {
  if (!document) return 'new';
  if (workspace.fs.isWritableFileSystem(document.uri.scheme) === undefined || document.isUntitled) return 'untitled';
  // `isDirty` lags behind an automatic save, so the disk decides.
  if (!document.isDirty || isSameText(document.getText(), onDisk)) return 'saved';
  return snippetLines && onDisk !== undefined && hasOnlyInserted(onDisk, document.getText(), snippetLines) ? 'saved' : 'typed';
}

export function savePlanFor(files: readonly FileState[], saving: Saving): SavePlan<FileState & PlannedFile> {
  const planned = files.map((file) => ({ ...file, name: namesOf([file]), state: stateOf(file) }));
  return planSaves(planned, saving, savesRefactorings());
}

/** Applies changes that were just checked, saves what may be saved, and names the rest. Returns whether all of it is saved. */
export async function applyAndSave(files: readonly FileState[], options: EditOptions): Promise<boolean> {
  const { saving, untilSaved = 'The change is not complete on disk until you save.', afterEdit } = options;
  const { saved, unsaved, reason } = savePlanFor(files, saving);
  await applyChanges(files);
  await afterEdit?.();
  await saveChanges(saved);
  if (savesRefactorings() && saving === 'now') saveOnUndo(files);
  if (saving === 'later' && unsaved.length > 1)
    saveTogether(unsaved, savesRefactorings() ? unsaved.filter(({ state }) => state === 'saved') : []);
  if (reason) void offerToSave(`${reason} ${untilSaved}`, unsaved, files);
  return unsaved.length === 0;
}

/** Like `applyAndSave`, for changes without a preview. Throws if a file no longer has the text that they were computed from. */
export async function changeFiles(changes: readonly FileChange[], options: EditOptions): Promise<boolean> {
  const files = await readFileStates(changes);
  const stale = staleFiles(files);
  if (stale.length > 0) throw new Error(`Nothing was changed, because ${namesOf(stale)} changed in the meantime.`);
  return applyAndSave(files, options);
}

/** Applies a quick fix that needs no preview, and saves nothing. */
export const applyUnsaved = (edit: WorkspaceEdit): Thenable<boolean> => workspace.applyEdit(edit);

/** Creates a file, unless it exists. Returns whether it did. */
export async function createFile(uri: Uri, text: string): Promise<boolean> {
  if (await exists(uri)) return false;
  await workspace.fs.writeFile(uri, new TextEncoder().encode(text));
  return true;
}
