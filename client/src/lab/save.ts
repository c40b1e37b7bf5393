/** Writes a race file or a drill file to `test/netsplit` and opens it. It never replaces a file, and runs nothing. */

import { env, Range, Uri, type ViewColumn, window, workspace } from 'vscode';
import { ignoreFilterAdvice, testIgnoreFiltersOption } from '../../../core/text/ignore-filter';
import { capitalize } from '../../../core/text/words';
import type { LabFile, ReproduceArguments } from '../../../core/workspace/protocol';
import { createFile } from '../edits/apply';
import { exists, mixFolderAbove } from '../workspace/folders';
import { outlineAt } from '../workspace/scripts';
import type { ToolName } from './tools';

export interface SavedLabFile {
  readonly uri: Uri;
  readonly hasPlaceholder: boolean;
}

/** Returns the URI to save the file under. Adds a number to the name if it is taken by a file with different content. */
export async function labFileUri(root: Uri, { name, text }: LabFile): Promise<Uri> {
  if (!/^\w+\.(?:race|drill)\.exs$/.test(name)) throw new Error(`${name} is not the name of a race file or a drill file.`);
  const numbered = (n: number) => Uri.joinPath(root, 'test', 'netsplit', n === 1 ? name : name.replace('.', `_${n}.`));
  let n = 1;
  while ((await exists(numbered(n))) && (await textAt(numbered(n))) !== text) n++;
  return numbered(n);
}

/** Writes the file, unless an identical one exists, and opens it with the first TODO placeholder selected. */
export async function saveLabFile(root: Uri, { name, text }: LabFile, viewColumn?: ViewColumn): Promise<SavedLabFile> {
  const uri = await labFileUri(root, { name, text });
  if (await createFile(uri, text)) void adviseIgnoreFilter(root, name.endsWith('.race.exs') ? 'race' : 'drill');
  const document = await workspace.openTextDocument(uri);
  const { index = 0, 0: placeholder = '' } = /raise\("TODO.*/.exec(document.getText()) ?? ([''] as RegExpMatchArray);
  const selection = new Range(document.positionAt(index), document.positionAt(index + placeholder.length));
  await window.showTextDocument(document, { preview: false, selection, ...(viewColumn && { viewColumn }) });
  return { uri, hasPlaceholder: placeholder !== '' };
}

/** Advises adding the test ignore filter to `mix.exs` if it is missing, as the CLI's `--save` does. */
async function adviseIgnoreFilter(root: Uri, tool: ToolName): Promise<void> {
  const mixExs = Uri.joinPath(root, 'mix.exs');
  if (!(await exists(mixExs)) || !(await outlineAt(mixExs))?.unignored.includes(tool)) return;
  if (!(await window.showInformationMessage(capitalize(ignoreFilterAdvice), 'Copy the Line and Open mix.exs'))) return;
  await env.clipboard.writeText(testIgnoreFiltersOption);
  await window.showTextDocument(mixExs);
}

/** Saves a race or drill file in the Mix project that contains the finding. */
export async function saveForFinding({ uri, ...file }: ReproduceArguments): Promise<SavedLabFile | undefined> {
  const root = await mixFolderAbove(Uri.parse(uri, true));
  if (root) return saveLabFile(root, file);
  void window.showErrorMessage('Races and drills run in a Mix project, and there is no mix.exs above this file.');
  return undefined;
}

/** Returns the file's text, or undefined if it cannot be read. */
export function textAt(file: Uri): Thenable<string | undefined> {
  return workspace.fs.readFile(file).then(
    (bytes) => new TextDecoder().decode(bytes),
    () => undefined,
  );
}
