/** The deployment files of a repository that are outside of its Mix project, such as `deploy/` beside `backend/`, and its other Mix projects. */
import { isProjectFile, isSiblingMixFile, manifestKindOf } from '../project/manifests';
import type { AncestorLookup } from './ancestor-lookup';
import type { FileSystem } from './files';
import { folderOf, nameOf, pathWithin, placeIn } from './places';
import { walk } from './walk';

export interface OuterFiles {
  /** Relative to the project, starting with `../`. */
  readonly paths: readonly string[];
  /** Returns the project-relative path of a file that belongs in `paths`, even one created later. Otherwise undefined. */
  pathOf(file: string): string | undefined;
}

/** A folder that contains one of these is another project, so its deployment files are skipped. */
const projectMarkerFile = /^(?:mix\.exs|rebar\.config|package\.json|go\.mod|Cargo\.toml|pyproject\.toml|Gemfile|pom\.xml|\.git)$/;
export const nonDeploymentFolder = /(?:^|\/)(?:tests?|spec|fixtures|examples?|samples?|docs?|node_modules)(?:\/|$)/;

/** Limits on the search, so that a small project in a huge repository stays fast. */
const folderLimit = 2000;
const fileLimit = 2000;

/** Entries that mark the root of a repository, even in a copy without `.git`. */
const rootMarks = ['.git', '.github', '.gitlab-ci.yml', '.circleci', '.gitattributes', '.hg', '.jj'];
const deploymentMarks = [
  ...['deploy', 'deployment', 'deployments', 'k8s', 'kubernetes', 'helm', 'chart', 'charts', 'manifests', 'infra', 'ops'],
  ...['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml'],
];
const homeMarks = ['.profile', '.bashrc', '.zshrc', '.gitconfig', 'Library', 'AppData'];
const maxAncestorLevels = 3;

/**
 * For a project outside any repository, such as an unpacked archive, extends `folders` up to the nearest ancestor that looks like a
 * repository root, or else has deployment files. Never reaches a home directory, or a top-level folder such as `/tmp`.
 */
async function extendToLikelyRoot(files: FileSystem, folders: readonly string[]): Promise<readonly string[]> {
  const has = async (folder: string, names: readonly string[]): Promise<boolean> =>
    (await Promise.all(names.map((name) => files.stat(placeIn(folder, name))))).some(Boolean);
  const top = folders.at(-1);
  if (top === undefined || top.includes('://') || (await has(top, rootMarks))) return folders;
  const outer: string[] = [];
  for (let folder = folderOf(top); folder !== undefined && folders.length + outer.length <= maxAncestorLevels; folder = folderOf(folder)) {
    if (folderOf(folderOf(folder) ?? folder) === undefined || /^(?:home|Users)$/.test(nameOf(folderOf(folder) ?? ''))) break;
    if (await has(folder, homeMarks)) break;
    outer.push(folder);
  }
  for (const marks of [rootMarks, deploymentMarks]) {
    for (const [index, folder] of outer.entries()) if (await has(folder, marks)) return [...folders, ...outer.slice(0, index + 1)];
  }
  return folders;
}

export async function findOuterFiles(files: FileSystem, around: AncestorLookup, root: string): Promise<OuterFiles> {
  const folders = await extendToLikelyRoot(files, await around(root));
  const top = folders.at(-1) ?? root;
  if (top === root || nonDeploymentFolder.test(pathWithin(top, root) ?? '')) return { paths: [], pathOf: () => undefined };
  const relative = (file: string): string | undefined => {
    const level = folders.findIndex((folder) => pathWithin(folder, file) !== undefined);
    return level > 0 ? '../'.repeat(level) + pathWithin(folders[level] ?? top, file) : undefined;
  };
  const wanted = (file: string): boolean => {
    const path = relative(file) ?? '';
    return (isSiblingMixFile(path) || !/^(?:lock|tools|flags|shell|undefined)$/.test(String(manifestKindOf(path)))) && isProjectFile(path);
  };
  let entered = 0;
  const neighbours: string[] = [];
  const found = await walk(files, around, top, {
    wanted,
    enter(folder, entries) {
      if (folders.includes(folder)) return folder !== root;
      if (nonDeploymentFolder.test(nameOf(folder))) return false;
      if (entries.some(({ name }) => name === 'mix.exs')) neighbours.push(placeIn(folder, 'mix.exs'));
      // Deployment tools such as CDK and Pulumi have a `package.json` or the like of their own.
      const marks = deploymentMarks.includes(nameOf(folder)) ? /^(?:mix\.exs|\.git)$/ : projectMarkerFile;
      return !entries.some(({ name }) => marks.test(name)) && entered++ < folderLimit;
    },
    limit: fileLimit,
  });
  return {
    paths: [...found.files.map(({ file }) => file), ...neighbours].flatMap((file) => relative(file) ?? []),
    pathOf: (file) => (neighbours.includes(file) || (wanted(file) && !found.leavesOut(file)) ? relative(file) : undefined),
  };
}
