import { once } from '../incremental/reads';
import { type Configuration, emptyConfiguration, isExcluded, type Level } from '../lint/configuration';
import type { Rule } from '../lint/rule';
import { isConfigured, levelOf } from '../lint/severity';
import { isElixir, kindOf, type Subject, subjectOf } from '../project/manifests';
import { isNotebook } from '../text/livebook';
import { type Around, createAround, innermost } from './around';
import { type ConfigurationFile, type Configurations, createConfigurations } from './configurations';
import type { FileSystem } from './files';
import { folderOf, nameOf, pathWithin } from './places';
import { createProjects, type Projects, type ProjectsOptions } from './projects';
import { type Walk, type WalkOptions, walk } from './walk';

export interface WorkspaceOptions extends Omit<ProjectsOptions, 'around'> {
  /** The folders that the user has opened or named. */
  folders(): readonly string[];
  /** All rules that a configuration may name. */
  readonly rules: readonly Rule[];
  /** A configuration that holds for all files; absent: for each the nearest one. */
  readonly configuration?: string;
  /** Is told of every configuration that was read, and of `undefined` when one is gone. */
  onConfiguration?(file: string, read: ConfigurationFile | undefined): void;
}

export interface Workspace {
  readonly files: FileSystem;
  readonly around: Around;
  readonly projects: Projects;
  readonly configurations: Configurations;
  /** The files below a folder in which findings may stand: Elixir, notebooks, and the manifests of projects. */
  filesBelow(folder: string, options?: Pick<WalkOptions, 'limit' | 'isCancelled'>): Promise<Walk>;
  /** What holds for a file; `layered` says what the user asks for beside its configuration. */
  settingsOf(file: string, layered?: Layered): Promise<FileSettings>;
}

export type Layered = (configuration: Configuration) => Configuration;

/** What holds for a file, whatever its text. */
export interface FileSettings {
  readonly file: string;
  /** Of its project; absent for a lone file. */
  readonly root?: string;
  /** Relative to the project, else to the folder that the user has opened or named. */
  readonly path: string;
  /** What it is linted as; absent: it is not. */
  readonly subject?: Subject;
  readonly configuration?: ConfigurationFile;
  /** The configuration leaves it out. */
  readonly isExcluded: boolean;
  readonly rpcWrappers: readonly string[];
  /** Findings that only the strict profile has are wanted. */
  readonly strict: boolean;
  /** Whether the configuration says that the project runs as a cluster. */
  readonly cluster: boolean | undefined;
  levelOf(rule: Rule): Level;
  isConfigured(rule: Rule): boolean;
  /** Differs for two files of one path wherever their settings do. */
  identity(): string;
}

export function createWorkspace(options: WorkspaceOptions): Workspace {
  const { files, folders, rules, configuration: given, onConfiguration } = options;
  const around = createAround(files, folders);
  const projects = createProjects({ ...options, around });
  const configurations = createConfigurations(files, around, rules, onConfiguration);

  const rootOf = (file: string): Promise<string | undefined> => projects.rootOf(folderOf(file) ?? file);

  async function isManifest(file: string): Promise<boolean> {
    const root = kindOf(file) === undefined ? undefined : await rootOf(file);
    return root !== undefined && subjectOf(pathWithin(root, file) ?? '', true) === 'manifest';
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
      const path = pathWithin(root ?? innermost(folders(), folder) ?? folder, file) ?? nameOf(file);
      // Globs are relative to their file; without one a project is seen from the outermost one around it, as a fixture in its tests is.
      const base = read ? folderOf(read.file) : enclosing && (await projects.outermostOf(enclosing));
      const seen = (base && pathWithin(base, file)) ?? path;
      const subject = subjectOf(path, root !== undefined);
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
        ...(read && { configuration: read }),
      };
    },
  };
}
