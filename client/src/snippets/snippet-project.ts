/** Finds and reads the Mix project of a document, quickly enough to do so while the user types. */
import { type TextDocument, Uri, workspace } from 'vscode';
import { decodeLossy } from '../../../core/text/encoding';
import { projectFacts } from '../../../design/code/project';
import type { ProjectFacts } from '../../../design/code/types';
import { mixFolder } from '../design/project';
import { readRegularFile } from '../workspace/files';
import { exists } from '../workspace/folders';

export function mixFolderOf({ isUntitled, uri }: TextDocument): Promise<Uri | undefined> {
  return (isUntitled ? mixFolder() : mixFolderAbove(uri)).catch(() => undefined);
}

async function mixFolderAbove(file: Uri): Promise<Uri | undefined> {
  const folder = Uri.joinPath(file, '..');
  if (folder.path === file.path) return undefined;
  return (await exists(Uri.joinPath(folder, 'mix.exs'))) ? folder : mixFolderAbove(folder);
}

export function readTextOrUndefined(file: Uri): Promise<string | undefined> {
  return readRegularFile(file).then(decodeLossy, () => undefined);
}

/** Reads the project with its unsaved changes, but not all of `lib`. It reads the migrations only if it is given a cache for their texts. */
export function projectIn(root: Uri, migrations?: Map<string, string | undefined>): Promise<ProjectFacts> {
  const unsaved = new Map(workspace.textDocuments.filter(({ isDirty }) => isDirty).map((document) => [`${document.uri}`, document]));
  return projectFacts({
    now: Date.now(),
    async read(path) {
      const file = Uri.joinPath(root, path);
      const text = unsaved.get(`${file}`)?.getText() ?? migrations?.get(`${file}`) ?? (await readTextOrUndefined(file));
      if (path.includes('/migrations/')) migrations?.set(`${file}`, text);
      return text;
    },
    async list(path) {
      if (!migrations || !path.endsWith('/migrations')) return [];
      const entries = await workspace.fs.readDirectory(Uri.joinPath(root, path)).then(undefined, () => []);
      return entries.map(([name]) => name);
    },
  });
}
