/** Saves the user's files for something that reads them from the disk. Only a setting of VS Code, or the user's answer, allows that. */
import { type TextDocument, type Uri, window, workspace } from 'vscode';
import { pathWithin } from '../workspace/folders';
import { namesOf } from './changes';

export const unsavedDocuments = (isWanted: (uri: Uri) => boolean): readonly TextDocument[] =>
  workspace.textDocuments.filter(({ isDirty, isUntitled, uri }) => isDirty && !isUntitled && isWanted(uri));

const savesBeforeTest = (): boolean => workspace.getConfiguration('testing').get('saveBeforeTest', true);

/** Does what the Testing view does before a run. */
export async function saveBeforeTest(): Promise<void> {
  if (savesBeforeTest()) await workspace.saveAll();
}

/** Does what VS Code does before a task. Returns false if the user cancels. */
export async function saveBeforeTask(question: string): Promise<boolean> {
  const when = workspace.getConfiguration('task').get('saveBeforeRun');
  if (when === 'never' || unsavedDocuments(() => true).length === 0) return true;
  const choice = when === 'prompt' ? await window.showInformationMessage(question, { modal: true }, 'Save', 'Don’t Save') : 'Save';
  if (choice === 'Save') await workspace.saveAll();
  return choice !== undefined;
}

/** A proof holds only for saved files, so this asks if `testing.saveBeforeTest` is off. Returns false if any stay unsaved. */
export function saveBeforeProof(root: Uri): Promise<boolean> {
  const unsaved = unsavedDocuments((uri) => pathWithin(root, uri) !== undefined);
  return savesBeforeTest() ? saveAll(unsaved) : askToSave('Edits are tried on the saved files.', unsaved);
}

/** Returns false if any stay unsaved. */
export async function askToSave(why: string, unsaved: readonly TextDocument[]): Promise<boolean> {
  if (unsaved.length === 0) return true;
  const agrees = await window.showWarningMessage(why, { modal: true, detail: `Unsaved: ${namesOf(unsaved)}` }, 'Save and Continue');
  return agrees !== undefined && saveAll(unsaved);
}

async function saveAll(unsaved: readonly TextDocument[]): Promise<boolean> {
  if ((await Promise.all(unsaved.map((document) => document.save()))).every(Boolean)) return true;
  void window.showErrorMessage(`Could not save ${namesOf(unsaved)}, so nothing was started.`);
  return false;
}
