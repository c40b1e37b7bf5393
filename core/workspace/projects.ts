/** The Mix projects of the workspace: found from a file upwards, read once, and kept up to date file by file. */

import { isFetchedOrBuilt } from '../analysis/sources/file-role';
import { emptySources, type PerformanceOptions, type SourceFile, type Sources } from '../analysis/sources/project-sources';
import type { Recorder } from '../analysis/sources/source-file';
import type { Extract } from '../elixir/extract';
import { buildProject } from '../project/build';
import {
  isElixir,
  isProjectFile,
  isSiblingMixFile,
  isTemplate,
  manifestKindOf,
  nodeLocalCallPattern,
  releaseTemplates,
} from '../project/manifests';
import type { ProjectFacts } from '../project/project';
import { getOrCreate } from '../text/collections';
import { withSecretsHidden } from '../text/source-secrets';
import type { AncestorLookup } from './ancestor-lookup';
import { type FileSystem, textOf } from './files';
import { findOuterFiles, nonDeploymentFolder, type OuterFiles } from './outer-files';
import { folderOf, nameOf, pathWithin, placeIn, resolvePlace } from './places';
import { createAppsPathReader } from './umbrella';
import { isIgnoredBelow, type WalkResult, walk } from './walk';

const maxConcurrentReads = 16;

interface Project {
  readonly root: string;
  readonly recorder: Recorder | undefined;
  /** The texts of all its files, by path relative to the root. */
  readonly files: Map<string, string>;
  /** The Elixir files among `files`; `manifests` has the rest. */
  sources: Sources;
  manifests: ReadonlyMap<string, string>;
  /** The release templates that git ignores, whether or not they exist. `files` has their texts with the secrets hidden. */
  ignored: ReadonlySet<string>;
  /** Paths whose text may have changed. */
  readonly stale: Set<string>;
  /** The last directory scan. Undefined before the first, and whenever the set of files may have changed. */
  walk?: WalkResult;
  /** The repository's deployment files outside the project, refreshed together with `walk`. */
  above?: OuterFiles;
  /** The cached project facts, reset on every change. */
  whole?: ProjectFacts | undefined;
  /** The last queued update, so that updates run one at a time. */
  updating: Promise<unknown>;
}

/** What a linter reads of the projects. */
export type ProjectTexts = Pick<Projects, 'sourceOf' | 'textOf' | 'withText'>;

/** One state of one project, which later edits do not change. */
export interface FrozenProject extends ProjectTexts {
  readonly facts: ProjectFacts;
}

export interface Projects {
  /** The root of the project that the files of a folder belong to: where its `mix.exs` is, or that of the umbrella that it is part of. */
  rootOf(folder: string): Promise<string | undefined>;
  /** Returns the root of the outermost project that contains this one, which differs for a fixture inside another project's tests. */
  outermostOf(root: string): Promise<string>;
  /**
   * Returns the project's up-to-date facts, or undefined if it has too many files. The files in `asking` are included even if git ignores
   * them.
   */
  factsOf(root: string, asking?: readonly string[]): Promise<ProjectFacts | undefined>;
  /** Copies the project as `factsOf` last read it. The copy shares no analysis with it, so `recorder` sees every read. */
  freeze(root: string, recorder: Recorder): FrozenProject;
  /** Whether the last scan of the project exceeded the file limit. */
  isTooLarge(root: string): boolean;
  /** Returns a `SourceFile` with this text, in the project at `root` or standalone. */
  sourceOf(root: string | undefined, path: string, text: string): SourceFile;
  /** Returns the project's facts as if a non-Elixir file had this text. Undefined until the project has been fully scanned. */
  withText(root: string, path: string, text: string): ProjectFacts | undefined;
  /** The files of the project, by path, as last read. Omits the ignored release templates. */
  pathsOf(root: string): readonly string[];
  /** The files of all projects, as last read. */
  files(): readonly string[];
  /** The texts of the project's files by path, as last read. Includes the repository's files outside the project, but no ignored template. */
  textsOf(root: string): ReadonlyMap<string, string>;
  /** Text of a file of the project, by its path, as last read. */
  textOf(root: string, path: string): string | undefined;
  /** Call this when a file is edited, created or deleted. Returns whether a project may depend on it. */
  changed(file: string): boolean;
  /** Invalidates all projects, so that they are scanned again. */
  forget(): void;
  /** Frees the projects in a folder. */
  drop(folder: string): void;
}

export interface ProjectsOptions {
  readonly files: FileSystem;
  readonly around: AncestorLookup;
  readonly extract: Extract;
  /** The cache of a project, where the host has one. */
  readonly recorderOf?: ((root: string) => Recorder) | undefined;
  readonly tuning?: PerformanceOptions;
  /** Returns the file count above which a project is not read. No limit by default. */
  maxFiles?(root: string): Promise<number>;
  /** Called when a project exceeds `maxFiles`. */
  onTooLarge?(root: string, limit: number): void;
}

export function createProjects({ files, around, extract, recorderOf, tuning, maxFiles, onTooLarge }: ProjectsOptions): Projects {
  const loneFiles = emptySources(extract);
  const appsPathOf = createAppsPathReader(extract);
  const projects = new Map<string, Project>();
  /** Text of `mix.exs` by folder. */
  const mixFiles = new Map<string, Promise<string | undefined>>();
  const roots = new Map<string, Promise<string | undefined>>();
  /** Counts the calls of `forget`, which also outdate a scan that is under way. */
  let generation = 0;

  function mixOf(folder: string): Promise<string | undefined> {
    return getOrCreate(mixFiles, folder, () => textOf(files, placeIn(folder, 'mix.exs')));
  }

  async function findRoot(folder: string): Promise<string | undefined> {
    let root: string | undefined;
    for (const each of await around(folder)) {
      const mix = await mixOf(each);
      if (mix !== undefined && (root === undefined || isAppOf(appsPathOf(each, mix), pathWithin(each, root)))) root = each;
    }
    return root;
  }

  function rootOf(folder: string): Promise<string | undefined> {
    return getOrCreate(roots, folder, () => findRoot(folder));
  }

  function projectAt(root: string): Project {
    const recorder = recorderOf?.(root);
    return getOrCreate(projects, root, () => ({
      root,
      recorder,
      files: new Map(),
      sources: emptySources(extract, recorder, tuning),
      manifests: new Map(),
      ignored: new Set(),
      stale: new Set(),
      updating: Promise.resolve(),
    }));
  }

  const isKept = (project: Project): boolean => projects.get(project.root) === project;

  async function scan(project: Project): Promise<WalkResult> {
    const { root } = project;
    const limit = await maxFiles?.(root);
    const mix = await mixOf(root);
    const nested: string[] = [];
    const found = await walk(files, around, root, {
      wanted: (file) => isSourceOrManifest(pathWithin(root, file) ?? ''),
      // Skip a nested Mix project, unless it is an app of this umbrella.
      enter(folder, entries) {
        const path = pathWithin(root, folder);
        const isOwn = !entries.some(({ name }) => name === 'mix.exs') || isAppOf(appsPathOf(root, mix), path);
        // Keep its `mix.exs` under a `../` path, which marks files that are not the project's own.
        if (!isOwn && path && !nonDeploymentFolder.test(path)) nested.push(`../${nameOf(root)}/${path}/mix.exs`);
        return isOwn;
      },
      isCancelled: () => !isKept(project),
      ...(limit !== undefined && { limit }),
    });
    const paths = new Set(found.complete ? found.files.flatMap(({ file }) => pathWithin(root, file) ?? []) : []);
    project.above = await findOuterFiles(files, around, root);
    const areIgnored = await Promise.all(releaseTemplates.map((path) => isIgnoredBelow(files, around, root, path)));
    project.ignored = new Set(releaseTemplates.filter((_, at) => areIgnored[at]));
    for (const path of found.complete ? [...project.above.paths, ...nested, ...project.ignored] : []) paths.add(path);
    applyFileChanges(project, new Map([...project.files.keys()].filter((path) => !paths.has(path)).map((path) => [path, undefined])));
    for (const path of paths) project.stale.add(path);
    if (!found.complete && limit !== undefined && isKept(project)) onTooLarge?.(root, limit);
    return found;
  }

  /** Rereads the stale files. Returns false if the project has too many files. */
  async function update(project: Project): Promise<boolean> {
    while (!project.walk) {
      const started = generation;
      const found = await scan(project);
      if (started === generation) project.walk = found;
      project.whole = undefined;
    }
    if (!project.walk.complete) return false;
    const pending = [...project.stale];
    project.stale.clear();
    const changes = new Map<string, string | undefined>();
    for (let i = 0; i < pending.length && isKept(project); i += maxConcurrentReads) {
      const batch = pending.slice(i, i + maxConcurrentReads);
      const texts = await Promise.all(batch.map((path) => textOf(files, placeIn(project.root, path))));
      batch.forEach((path, at) => {
        const [text, before] = [keptTextOf(project, path, texts[at]), project.files.get(path)];
        if (text === before) return;
        changes.set(path, text);
        // A changed `apps_path` changes which folders belong to the project, so scan again.
        if (path === 'mix.exs' && before !== undefined && appsPathOf(project.root, before) !== appsPathOf(project.root, text))
          delete project.walk;
      });
    }
    applyFileChanges(project, changes);
    return project.walk ? true : update(project);
  }

  return {
    rootOf,
    async outermostOf(root) {
      let outermost = root;
      for (const folder of await around(root)) if ((await mixOf(folder)) !== undefined) outermost = folder;
      return outermost;
    },
    factsOf(root, asking) {
      const project = projectAt(root);
      const updated = project.updating.then(async () => {
        const paths = asking?.flatMap((file) => pathWithin(root, file) ?? []);
        for (const path of paths ?? []) if (!project.files.has(path)) project.stale.add(path);
        if (!(await update(project))) return undefined;
        if (!project.whole) project.recorder?.attach(project.sources, recordedTextsOf(project));
        project.whole ??= buildProjectFacts(project);
        return project.whole;
      });
      project.updating = updated.catch(() => undefined);
      return updated;
    },
    freeze: (root, recorder) => frozenCopyOf(projectAt(root), emptySources(extract, recorder, tuning), recorder),
    isTooLarge: (root) => projects.get(root)?.walk?.complete === false,
    sourceOf: (root, path, text) => ((root === undefined ? undefined : projects.get(root)?.sources) ?? loneFiles).of(path, text),
    withText(root, path, text) {
      const project = projects.get(root);
      if (!project?.walk?.complete) return undefined;
      if (project.whole && project.files.get(path) === text) return project.whole;
      return buildProjectFacts({ ...project, manifests: new Map(project.manifests).set(path, text) });
    },
    pathsOf: (root) => [...unignoredTextsOf(projects.get(root)).keys()].filter((path) => !path.startsWith('../')).sort(),
    files: () => [...projects.values()].flatMap(({ root, files }) => [...files.keys()].map((path) => resolvePlace(root, path))),
    textsOf: (root) => unignoredTextsOf(projects.get(root)),
    textOf: (root, path) => projects.get(root)?.files.get(path),
    changed(file) {
      const isMix = nameOf(file) === 'mix.exs';
      let concerned = isMix && mixFiles.delete(folderOf(file) ?? '');
      if (concerned) roots.clear();
      for (const project of projects.values()) {
        const path = pathWithin(project.root, file) ?? project.above?.pathOf(file);
        if (!path || isFetchedOrBuilt(path)) continue;
        const isKnown = project.files.has(path) || project.ignored.has(path);
        // The set of project files may have changed, so scan again.
        if (nameOf(file) === '.gitignore' || ((isMix || path.startsWith('../')) && !isKnown)) delete project.walk;
        else if (isKnown || (isSourceOrManifest(path) && project.walk?.complete && !project.walk.leavesOut(file))) project.stale.add(path);
        else continue;
        concerned = true;
      }
      return concerned;
    },
    forget() {
      generation++;
      mixFiles.clear();
      roots.clear();
      for (const project of projects.values()) delete project.walk;
    },
    drop(folder) {
      for (const root of projects.keys()) if (pathWithin(folder, root) !== undefined) projects.delete(root);
    },
  };
}

const isSourceOrManifest = (path: string): boolean => isElixir(path) || isProjectFile(path) || isTemplate(path);

/** Whether a file of a project belongs to its `sources`. */
const isSource = (path: string): boolean => manifestKindOf(path) === undefined && !isSiblingMixFile(path) && !isTemplate(path);

/** Returns what the project keeps of a file's text. No analysis, report or cache gets the secrets of an ignored template. */
function keptTextOf({ ignored }: Project, path: string, text: string | undefined): string | undefined {
  if (text === undefined || (isTemplate(path) && !nodeLocalCallPattern.test(text))) return undefined;
  return ignored.has(path) ? withSecretsHidden(text, path) : text;
}

function unignoredTextsOf(project: Project | undefined): ReadonlyMap<string, string> {
  if (!project?.ignored.size) return project?.files ?? new Map();
  return new Map([...project.files].filter(([path]) => !project.ignored.has(path)));
}

/** Returns the texts that cached results depend on. Which templates are ignored decides which edits are offered, so that is one too. */
const recordedTextsOf = ({ files, ignored }: Pick<Project, 'files' | 'ignored'>): ReadonlyMap<string, string> =>
  ignored.size === 0 ? files : new Map(files).set('.gitignore', [...ignored].join('\n'));

/** Updates the project's texts. An undefined text removes the file. */
function applyFileChanges(project: Project, changes: ReadonlyMap<string, string | undefined>): void {
  if (changes.size === 0) return;
  const elixir = new Map([...changes].filter(([path]) => isSource(path)));
  for (const [path, text] of changes) {
    if (text === undefined) project.files.delete(path);
    else project.files.set(path, text);
  }
  if (elixir.size < changes.size) project.manifests = new Map([...project.files].filter(([path]) => !isSource(path)));
  project.sources = project.sources.with(elixir);
  project.whole = undefined;
}

const buildProjectFacts = ({ root, manifests, sources, ignored }: Project): ProjectFacts =>
  buildProject({ root, texts: manifests, sources, ignored });

function frozenCopyOf(project: Project, empty: Sources, recorder: Recorder): FrozenProject {
  const [files, manifests] = [new Map(project.files), new Map(project.manifests)];
  const elixir = [...files.keys()].flatMap((path) => project.sources.at(path) ?? []);
  const edited = elixir.filter(({ text, earlier }) => earlier && earlier.text !== text);
  // Replay each file's last edit, so that one with a syntax error keeps its last good version. The empty change ends the edit run.
  const sources = empty
    .with(new Map(elixir.map(({ path, text, earlier }) => [path, earlier?.text ?? text])))
    .with(new Map(edited.map(({ path, text }) => [path, text])))
    .with(new Map());
  const { ignored } = project;
  recorder.attach(sources, recordedTextsOf({ files, ignored }));
  const facts = buildProject({ root: project.root, texts: manifests, sources, ignored });
  return {
    facts,
    sourceOf: (_root, path, text) => sources.of(path, text),
    textOf: (_root, path) => files.get(path),
    withText: (root, path, text) => buildProject({ root, texts: new Map(manifests).set(path, text), sources, ignored }),
  };
}

/** Whether an umbrella with this `apps_path` has an app at the relative `path`. */
function isAppOf(apps: string | undefined, path: string | undefined): boolean {
  const inside = apps === undefined ? undefined : pathWithin(apps, path ?? '');
  return !!inside && !inside.includes('/');
}
