/** Loads the inputs of a review other than facts and findings: the `cluster` setting and the path dependencies. */

import type { FileFacts } from '../elixir/facts';
import { stringValue } from '../elixir/ir';
import { isProductionDependency } from '../project/environment';
import { readMix } from '../project/mix';
import type { ProjectFacts } from '../project/project';
import { createLineLocator } from '../review/analysed-project';
import type { PathDependency, ReviewInput } from '../review/review';
import { folderOf, pathWithin, placeIn } from './places';
import type { Workspace } from './workspace';

export async function reviewContextOf(
  workspace: Workspace,
  project: ProjectFacts,
): Promise<Pick<ReviewInput, 'cluster' | 'pathDependencies'>> {
  const { cluster } = await workspace.settingsOf(placeIn(project.root, 'mix.exs'));
  return { cluster, pathDependencies: await pathDependenciesOf(workspace, project) };
}

/** Returns the project's path dependencies, transitively. Only folders within the repository are read. */
async function pathDependenciesOf({ projects, around }: Workspace, own: ProjectFacts): Promise<readonly PathDependency[]> {
  const top = (await around(own.root)).at(-1) ?? own.root;
  const read = async (name: string, candidates: readonly string[]): Promise<ProjectFacts | undefined> => {
    for (const folder of candidates) {
      if (pathWithin(top, folder) === undefined || (await projects.rootOf(folder)) !== folder) continue;
      const project = await projects.factsOf(folder);
      if (project?.apps.some((app) => app.name === name)) return project;
    }
    return undefined;
  };
  const seen = new Set(own.apps.map(({ name }) => name));
  const dependencies: PathDependency[] = [];
  const pending = [own];
  for (const project of pending) {
    const spotOf = createLineLocator(project.textOf, relativePath(own.root, project.root));
    for (const { root } of project.apps) {
      const path = root === '' ? 'mix.exs' : `${root}/mix.exs`;
      for (const { name, range, folders, isOptional } of project.code.gatherIn(path, pathDependencyDeclarationsIn)) {
        if (seen.has(name)) continue;
        const base = placeIn(project.root, root);
        const found = await read(
          name,
          folders.flatMap((folder) => resolveRelativeFolder(base, folder) ?? []),
        );
        if (!found && isOptional) continue;
        seen.add(name);
        if (found) pending.push(found);
        const folder = found && relativePath(own.root, found.root);
        dependencies.push({ name, declared: spotOf({ path, range }), ...(found && folder && { found: { folder, project: found } }) });
      }
    }
  }
  return dependencies;
}

/**
 * Returns the path dependencies in a `mix.exs`. For a computed path, the candidates are each path-like string in the file, with and without
 * the dependency's name appended.
 */
function pathDependencyDeclarationsIn(file: FileFacts) {
  const all = readMix(file)?.dependencies ?? [];
  const written = [...new Set(file.exprs.flatMap((e) => (e.kind === 'string' ? (stringValue(e) ?? e.parts[0]) : undefined) ?? []))];
  const named = written.filter((text): text is string => typeof text === 'string' && /^[\w./-]+$/.test(text));
  return all.flatMap(({ name, folder, isFolderOptional, only, range }) => {
    if (folder === undefined || !isProductionDependency(only)) return [];
    const folders = folder === '' ? named.flatMap((each) => [each, `${each}/${name}`]) : [folder];
    // The folder is optional if another branch takes the dependency from Hex or Git.
    return { name, range, folders, isOptional: isFolderOptional || all.some((other) => other.name === name && other.folder === undefined) };
  });
}

function resolveRelativeFolder(base: string, path: string): string | undefined {
  if (path.startsWith('/')) return undefined;
  const step = (at: string | undefined, part: string) => at && (part === '..' ? folderOf(at) : placeIn(at, part === '.' ? '' : part));
  return path.split('/').reduce(step, base);
}

function relativePath(from: string, to: string): string {
  const parent = folderOf(from);
  return pathWithin(from, to) ?? (parent === undefined ? to : `../${relativePath(parent, to)}`.replace(/\/$/, ''));
}
