/** What is known of a project beyond one file: types. Built by `build.ts` from texts and facts. */

import type { Sources } from '../analysis/sources/source-file';
import type { Code } from '../analysis/summaries/project-code';
import { reachedFrom } from '../analysis/values/data-flow';
import type { Value } from '../analysis/values/evaluation/value';
import type { Expr } from '../elixir/ir';
import type { Read } from '../incremental/reads';
import { compareVersions, readRequirements } from '../libraries/versions';
import type { Place, Range } from '../text/positions';
import type { MigrationsOfDeployment } from './migrations';
import type { TextFile } from './text-files';

/**
 * The environments of Mix. Where one is optional, undefined says that production is among several; `dev` also stands for development and
 * test together, `prod` also for an environment like it (`staging`).
 */
export type Environment = 'dev' | 'test' | 'prod';

export interface ProjectFacts {
  /** Directory of the `mix.exs` (of the umbrella's, where there is one), as the host names it. */
  readonly root: string;
  readonly umbrella: boolean;
  readonly apps: readonly App[];
  /** By name: what `mix.exs` files ask for and what `mix.lock` holds. */
  readonly dependencies: ReadonlyMap<string, Dependency>;
  /** Lowest OTP major the project says it runs on, and where it says so. */
  readonly otp: (Place & { readonly major: number }) | undefined;
  readonly elixir?: Place & { readonly requirement: string };
  /** Settings of `config/*.exs` in Mix's order: of two with the same path and environment the later one holds. */
  readonly config: readonly ConfigEntry[];
  readonly topologies: readonly Topology[];
  /** What deployment files say about how many instances run, without those of well-known other programs; an autoscaler's limits are two. */
  readonly replicas: readonly (Place & { readonly count: number; readonly kind: string; readonly name?: string })[];
  /**
   * Release and VM settings: `-setcookie`, `-proto_dist`, `RELEASE_DISTRIBUTION`, … from `rel/*`, by flag or variable. `valueRange` is known of
   * those that do not stand in Elixir; `replaces`: it is set only where it has a value already.
   */
  readonly release: readonly (Place & {
    readonly name: string;
    readonly value: string;
    readonly valueRange?: Range;
    readonly replaces?: true;
  })[];
  /** Names of its releases: those of `mix.exs`, else of the application; none where Distillery builds them. */
  readonly releaseNames: readonly string[];
  readonly releases: readonly Release[];
  /** Its files that are not Elixir, and the deployment files of the repository above it, whose paths start with `../`. For `formation`. */
  readonly deploymentFiles: readonly TextFile[];
  /** The text of `mix.exs` of each other project of the repository. Their nodes may be in the same cluster, and no edit reaches them. */
  readonly neighbours: readonly string[];
  readonly migrations: MigrationsOfDeployment;
  /** Voting members or nodes, where the project says how many. */
  readonly clusterSize: (Place & { readonly size: number }) | undefined;
  /** The `package:` of a library: others run it, in clusters that its own files know nothing of. A deployed project is no library. */
  readonly package: Place | undefined;
  /** Evidence that this project's nodes talk to each other; empty: no sign of a cluster. */
  readonly signs: readonly (Place & { readonly what: string })[];
  /** Whether there are any. Whoever asks only this is not linted again when one moves. */
  readonly hasSigns: boolean;
  /** The text of one of its files, for suggestions that edit it. */
  textOf(path: string): string | undefined;
  readonly sources: Sources;
  /** The project as it would be with these texts, by path. */
  supposing(texts: ReadonlyMap<string, string>): ProjectFacts;
  /** What was read of its Elixir files for those of these facts that are not computed on demand. */
  readonly read: Read | undefined;
  /** Whatever is asked of its Elixir files. */
  readonly code: Code;
  /** Every module named in a child list of a supervisor, or in the `child_spec` of another one; the place of a wrapper holds that of its child. */
  readonly children: ReadonlyMap<string, readonly ChildPlace[]>;
}

export interface Release {
  readonly name: string;
  /** `rel_templates_path`. */
  readonly templates?: string;
  /** In `mix.exs`. It has a value if it is a literal. */
  readonly cookie?: { readonly value?: string; readonly range: Range };
}

export interface ChildPlace extends Place {
  /** The module that lists the child. */
  readonly supervisor: string | undefined;
}

/** What is known beside the file that a question is about. */
export interface ProjectContext {
  /** Absent for a lone file: then nothing is proven by absence. */
  readonly project?: ProjectFacts;
  /** The user's own wrappers of remote calls, as `Module.function`: they handle failure and time. */
  readonly rpcWrappers: readonly string[];
}

export interface App {
  /** The OTP application. */
  readonly name: string;
  /** Relative to the project's root; empty for the root itself. */
  readonly root: string;
}

export interface Dependency {
  readonly name: string;
  /** From `mix.lock`: `3.1.10`. */
  readonly locked?: string;
  /** From `mix.exs`: `~> 2.0`. */
  readonly requirement?: string;
  /** Taken from a revision of a repository or from a folder: no version tells what it has. */
  readonly unreleased?: true;
  /** Environments of `only:`. */
  readonly only?: readonly string[];
  readonly place?: Place;
}

export interface ConfigEntry extends Place {
  readonly app: string;
  /** Keys from the application's environment down: `['topologies', 'k8s', 'strategy']`; module names as written in full. */
  readonly keys: readonly string[];
  /** The literal, also where a variable names it; `range` is the entry as written, key and value. */
  readonly value: Expr;
  readonly evaluated: Value;
  /** How many `if`, `case` and `cond` it stands in. */
  readonly conditions: number;
  readonly keyRange: Range;
  readonly environment?: Environment;
}

/** One libcluster topology, wherever it stands. */
export interface Topology extends Place {
  readonly name: string;
  /** Full module name, where it is a literal. */
  readonly strategy?: string;
  readonly environment?: Environment;
}

/** The locked version of a dependency, else the lowest that its requirement names; undefined when neither is known. */
export function versionOf(project: Pick<ProjectFacts, 'dependencies'> | undefined, name: string): string | undefined {
  const dependency = project?.dependencies.get(name);
  return dependency?.locked ?? /\d+(?:\.\d+)*/.exec(dependency?.requirement ?? '')?.[0];
}

/** Whether the project's version of a dependency is older; undefined where it is not known. */
export function isBefore(project: Pick<ProjectFacts, 'dependencies'> | undefined, name: string, version: string): boolean | undefined {
  const known = versionOf(project, name);
  return known === undefined ? undefined : compareVersions(known, version) < 0;
}

/** Whether a dependency is taken from a place that no version describes, so that it may have what no release has. */
export function isUnreleased(project: ProjectFacts | undefined, name: string): boolean {
  return project?.dependencies.get(name)?.unreleased === true;
}

/** Whether Mix fetches the package. A lock keeps the entries of packages that nothing requires any more. */
export function isRequired({ dependencies, deploymentFiles }: ProjectFacts, name: string): boolean {
  const declared = [...dependencies.values()].flatMap((each) => (each.place ? each.name : []));
  if (declared.length === 0 || declared.includes(name)) return dependencies.has(name);
  const locked = new Map(deploymentFiles.flatMap(({ kind, text }) => (kind === 'lock' ? [...readRequirements(text)] : [])));
  return reachedFrom(declared, (each) => locked.get(each) ?? []).has(name);
}

/** The application of the project that a file belongs to. */
export const appAt = (apps: readonly App[], path: string): App | undefined =>
  apps.find(({ root }) => root !== '' && path.startsWith(`${root}/`)) ?? apps.find(({ root }) => root === '');
