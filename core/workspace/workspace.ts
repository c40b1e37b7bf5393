import { once } from '../incremental/reads';
import { type Configuration, emptyConfiguration, isExcluded, type Level } from '../lint/configuration';
import type { Rule } from '../lint/rule';
import { isConfigured, levelOf } from '../lint/severity';
import { isElixir, type LintFileType, lintFileTypeOf, manifestKindOf, releaseTemplates } from '../project/manifests';
import { isNotebook } from '../text/livebook';
import { type AncestorLookup, createAncestorLookup, innermostFolderOf } from './ancestor-lookup';
import { type ConfigurationFile, type Configurations, createConfigurations } from './configurations';
import type { FileSystem } from './files';
import { folderOf, nameOf, pathWithin } from './places';
import { createProjects, type Projects, type ProjectsOptions } from './projects';
import { isIgnoredBelow, type WalkOptions, type WalkResult, walk } from './walk';

export interface WorkspaceOptions extends Omit<ProjectsOptions, 'around'> {
  /** The folders that the user has opened or named. */
  folders(): readonly string[];
  /** All rules that a configuration may name. */
  readonly rules: readonly Rule[];
  /** The path of a configuration file for all files. By default, each file uses the nearest one. */
  readonly configuration?: string;
  /** Called with every configuration that is read, and with `undefined` when one has been deleted. */
  onConfiguration?(file: string, read: ConfigurationFile | undefined): void;
}

export interface Workspace {
  readonly files: FileSystem;
  readonly around: AncestorLookup;
  readonly projects: Projects;
  readonly configurations: Configurations;
  /** Lists the lintable files below a folder: Elixir, notebooks and project manifests. */
  filesBelow(folder: string, options?: Pick<WalkOptions, 'enter' | 'limit' | 'isCancelled'>): Promise<WalkResult>;
  /** Returns the settings for a file. `layered` applies the user's overrides on top of its configuration. */
  settingsOf(file: string, layered?: ConfigurationOverride): Promise<FileSettings>;
}

export type ConfigurationOverride = (configuration: Configuration) => Configuration;

/** The settings that apply to a file, independent of its text. */
export interface FileSettings {
  readonly file: string;
  /** The project root; undefined for a file outside any project. */
  readonly root?: string;
  /** Relative to the project, else to the folder that the user has opened or named. */
  readonly path: string;
  /** Whether the file is linted as Elixir or as a manifest; undefined if it is not linted. */
  readonly subject?: LintFileType;
  readonly configuration?: ConfigurationFile;
  /** Whether the configuration excludes the file. */
  readonly isExcluded: boolean;
  /** Set for a release template that git ignores. It is read for the release's settings, but not linted. */
  readonly isIgnored?: true;
  readonly rpcWrappers: readonly string[];
  /** Whether the strict profile is on. */
  readonly strict: boolean;
  /** The configuration's `cluster` setting: whether the project runs as a cluster. */
  readonly cluster: boolean | undefined;
  levelOf(rule: Rule): Level;
  isConfigured(rule: Rule): boolean;
  /** Returns a cache key that changes whenever the file's settings do. */
  identity(): string;
}

export function createWorkspace(options: WorkspaceOptions): Workspace {
  const { files, folders, rules, configuration: given, onConfiguration } = options;
  const around = createAncestorLookup(files, folders);
  const projects = createProjects({ ...options, around });
  const configurations = createConfigurations(files, around, rules, onConfiguration);

  const rootOf = (file: string): Promise<string | undefined> => projects.rootOf(folderOf(file) ?? file);

  async function isManifest(file: string): Promise<boolean> {
    const root = manifestKindOf(file) === undefined ? undefined : await rootOf(file);
    return root !== undefined && lintFileTypeOf(pathWithin(root, file) ?? '', true) === 'manifest';
  }

  return {
    files,
    around,
    projects,
    configurations,
    filesBelow: (folder, limits) =>
      walk(files, around, folder, { ...limits, wanted: (file) => isElixir(file) || isNotebook(file) || isManifest(file) }),
    async settingsOf(file, layered = (configuration) => configuration) {
      const folder = folderOf(file) ?? file;
      const enclosing = await projects.rootOf(folder);
      // A notebook has its own dependencies and runtime, so it is no part of the project around it.
      const root = isNotebook(file) ? undefined : enclosing;
      const read = await (given === undefined ? configurations.nearest(folder) : configurations.named(given));
      const configuration = layered(read?.configuration ?? emptyConfiguration);
      const path = pathWithin(root ?? innermostFolderOf(folders(), folder) ?? folder, file) ?? nameOf(file);
      // Globs are relative to the configuration file. Without one they are relative to the outermost project, so that a fixture project
      // counts as part of that project's tests.
      const base = read ? folderOf(read.file) : enclosing && (await projects.outermostOf(enclosing));
      const seen = (base && pathWithin(base, file)) ?? path;
      const isIgnored = root !== undefined && releaseTemplates.includes(path) && (await isIgnoredBelow(files, around, root, path));
      const subject = isIgnored ? undefined : lintFileTypeOf(path, root !== undefined);
      return {
        file,
        path,
        isExcluded: isExcluded(configuration, seen),
        rpcWrappers: configuration.rpcWrappers,
        strict: configuration.profile === 'strict',
        cluster: configuration.cluster,
        levelOf: (rule) => levelOf(configuration, rule, seen),
        isConfigured: (rule) => isConfigured(configuration, rule, seen),
        identity: once(() => JSON.stringify([path, seen, configuration], (_, value) => (value instanceof Map ? [...value] : value))),
        ...(root !== undefined && { root }),
        ...(subject && { subject }),
        ...(isIgnored && { isIgnored }),
        ...(read && { configuration: read }),
      };
    },
  };
}
