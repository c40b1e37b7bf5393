/** Finds and reads the Mix project of a document, quickly enough to do so while the user types. */
import { RelativePattern, type TextDocument, Uri, window, workspace } from 'vscode';
import { decodeLossy } from '../../../core/text/encoding';
import { unread } from '../../../design/code/deployment/existing';
import { projectFacts } from '../../../design/code/project';
import type { Application } from '../../../design/code/snippet-needs';
import { likelySources } from '../../../design/code/snippets';
import type { ProjectFacts } from '../../../design/code/types';
import { releaseSetupIn } from '../design/analysis';
import { readRegularFile } from '../workspace/files';
import { mixFolderAbove, pathWithin } from '../workspace/folders';
import { onlyProject } from '../workspace/projects';

/** A cache for the texts of the migrations. They are read only with one. */
type Migrations = Map<string, string | undefined>;

export function mixFolderOf({ isUntitled, uri }: TextDocument): Promise<Uri | undefined> {
  return (isUntitled ? onlyProject() : mixFolderAbove(uri)).catch(() => undefined);
}

export function readTextOrUndefined(file: Uri): Promise<string | undefined> {
  return readRegularFile(file).then(decodeLossy, () => undefined);
}

/** Reads the project with its unsaved changes, but not all of `lib`. The server supplies its dependencies and supervisors. */
export function projectIn(root: Uri, migrations?: Migrations): Promise<ProjectFacts> {
  const unsaved = new Map(workspace.textDocuments.filter(({ isDirty }) => isDirty).map((document) => [`${document.uri}`, document]));
  return projectFacts({
    now: Date.now(),
    setup: async () => ({ ...unread, application: (await releaseSetupIn(root))?.application }),
    async read(path) {
      const file = Uri.joinPath(root, path);
      const text = unsaved.get(`${file}`)?.getText() ?? migrations?.get(`${file}`) ?? (await readTextOrUndefined(file));
      if (path.includes('/migrations/')) migrations?.set(`${file}`, text);
      return text;
    },
    list: async (path) => (migrations && path.endsWith('/migrations') ? namesIn(Uri.joinPath(root, path)) : []),
  });
}

async function namesIn(folder: Uri): Promise<readonly string[]> {
  return (await workspace.fs.readDirectory(folder).then(undefined, () => [])).map(([name]) => name);
}

/** Reads the applications of an umbrella. Any other project has none. */
export async function applicationsIn(root: Uri, { appsPath }: ProjectFacts, migrations?: Migrations): Promise<Application[]> {
  const folders = appsPath === undefined ? [] : (await namesIn(Uri.joinPath(root, appsPath))).map((name) => `${appsPath}/${name}`);
  const read = async (folder: string) => ({ folder, project: await projectIn(Uri.joinPath(root, folder), migrations) });
  return (await Promise.all(folders.sort().map(read))).filter(({ project }) => project.app !== undefined);
}

/** The project, followed by its applications if it is an umbrella. */
export async function withApplications(root: Uri, project: ProjectFacts): Promise<readonly ProjectFacts[]> {
  return [project, ...(await applicationsIn(root, project)).map((each) => each.project)];
}

export async function chooseApplication<Choice extends { readonly folder: string }>(all: readonly Choice[]): Promise<Choice | undefined> {
  const items = all.map((choice) => ({ label: choice.folder, choice }));
  return all.length > 1 ? (await window.showQuickPick(items, { placeHolder: 'Which application starts it?' }))?.choice : all[0];
}

/**
 * Returns the texts of the project's `lib` sources: the open documents, newest first, and then the likely files. Does not search a virtual
 * file system, which is too slow while typing.
 */
export async function sourcesIn(root: Uri | undefined, project: ProjectFacts | Promise<ProjectFacts> | undefined): Promise<string[]> {
  if (!root) return [];
  const open = workspace.textDocuments.filter(({ uri }) => /^(?:apps\/[^/]+\/)?lib\/.*\.ex$/.test(pathWithin(root, uri) ?? ''));
  const pattern = new RelativePattern(root, '{lib,apps/*/lib}/**/*.ex');
  const files = root.scheme === 'file' ? await workspace.findFiles(pattern) : [];
  const paths = files.flatMap((file) => pathWithin(root, file) ?? []);
  const stored = await Promise.all(likelySources(paths, await project).map((path) => readTextOrUndefined(Uri.joinPath(root, path))));
  return [...open.reverse().map((document) => document.getText()), ...stored.filter((text) => text !== undefined)];
}
