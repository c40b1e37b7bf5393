/** Finds and reads the Mix project of a document, quickly enough to do so while the user types. */
import { RelativePattern, type TextDocument, Uri, window, workspace } from 'vscode';
import { decodeLossy } from '../../../core/text/encoding';
import { type Application, type SnippetDocument, type SnippetOffer, snippetsInDocument } from '../../../design/code/snippet-needs';
import { isConfiguration, likelySources, type Snippet } from '../../../design/code/snippets';
import type { ProjectFacts } from '../../../design/code/types';
import type { ProjectQuery } from '../../../design/show/planner';
import { plan } from '../design/analysis';
import { projectOf } from '../design/project';
import { readRegularFile } from '../workspace/files';
import { mixFolderAbove, pathWithin } from '../workspace/folders';
import { onlyProject } from '../workspace/projects';

export function mixFolderOf({ isUntitled, uri }: TextDocument): Promise<Uri | undefined> {
  return (isUntitled ? onlyProject() : mixFolderAbove(uri)).catch(() => undefined);
}

function readTextOrUndefined(file: Uri): Promise<string | undefined> {
  return readRegularFile(file).then(decodeLossy, () => undefined);
}

/** Asks the server what the snippets of a document need. Undefined if it has not read the project. */
export async function offersIn(
  snippets: readonly Snippet[],
  document: SnippetDocument,
  project: ProjectFacts,
  applications: readonly Application[],
): Promise<readonly PlannedOffer[] | undefined> {
  if ([project, ...applications.map((one) => one.project)].some(({ isUnread }) => isUnread)) return undefined;
  const offers = await plan(
    'offers',
    snippetsInDocument(snippets, document),
    snippets.filter(isConfiguration),
    document,
    project,
    applications,
  );
  return offers?.map((offer) => {
    const { files } = applications.find(({ folder }) => folder === offer.folder)?.project ?? project;
    return { ...offer, read: files };
  });
}

export interface PlannedOffer extends SnippetOffer {
  /** The texts that the edits are based on. */
  readonly read?: ReadonlyMap<string, string>;
}

async function namesIn(folder: Uri): Promise<readonly string[]> {
  return (await workspace.fs.readDirectory(folder).then(undefined, () => [])).map(([name]) => name);
}

/** Reads the applications of an umbrella. Any other project has none. */
export async function applicationsIn(
  root: Uri,
  { appsPath }: ProjectFacts,
  scope: ProjectQuery['scope'] = 'settings',
): Promise<Application[]> {
  const folders = appsPath === undefined ? [] : (await namesIn(Uri.joinPath(root, appsPath))).map((name) => `${appsPath}/${name}`);
  const read = async (folder: string) => ({ folder, project: await projectOf(Uri.joinPath(root, folder), scope) });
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
