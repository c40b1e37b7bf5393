/** The types of project-wide facts, which `build.ts` computes, and helpers to query them. */

import type { Sources } from '../analysis/sources/source-file';
import type { Code } from '../analysis/summaries/project-code';
import { reachedFrom } from '../analysis/values/data-flow';
import type { Value } from '../analysis/values/evaluation/value';
import type { Expr } from '../elixir/ir';
import type { Read } from '../incremental/reads';
import { compareVersions, readLockedDependencies } from '../libraries/versions';
import type { Place, Range } from '../text/positions';
import type { MigrationsOfDeployment } from './migrations';
import type { TextFile } from './text-files';

/**
 * A Mix environment. `dev` also covers dev and test together, and `prod` also covers similar ones such as `staging`. In an optional
 * property, undefined means production and at least one other.
 */
export type Environment = 'dev' | 'test' | 'prod';

export interface ProjectFacts {
  /** The directory of the root `mix.exs` (the umbrella's, if any), in the host's notation. */
  readonly root: string;
  readonly umbrella: boolean;
  readonly apps: readonly App[];
  /** The dependencies from all `mix.exs` files and `mix.lock`, by name. */
  readonly dependencies: ReadonlyMap<string, Dependency>;
  /** The lowest OTP major version that the project supports, and the location that declares it. */
  readonly otp: (Place & { readonly major: number }) | undefined;
  readonly elixir?: Place & { readonly requirement: string };
  /** The settings of `config/*.exs` in Mix's order. For the same keys and environment, the later entry wins. */
  readonly config: readonly ConfigEntry[];
  readonly topologies: readonly Topology[];
  /** Instance counts from deployment files, excluding third-party services. An autoscaler gives two entries: its minimum and maximum. */
  readonly replicas: readonly (Place & { readonly count: number; readonly kind: string; readonly name?: string })[];
  /**
   * VM flags and release variables, such as `-setcookie` and `RELEASE_DISTRIBUTION`. `valueRange` is absent for those set in Elixir files.
   * `replaces` marks an assignment that runs only if the variable is already set.
   */
  readonly release: readonly (Place & {
    readonly name: string;
    readonly value: string;
    readonly valueRange?: Range;
    readonly replaces?: true;
  })[];
  /** The release names in `mix.exs`, or else the application's name. Empty if the project uses Distillery. */
  readonly releaseNames: readonly string[];
  readonly releases: readonly Release[];
  /** The project's non-Elixir files, plus the enclosing repository's deployment files, whose paths start with `../`. */
  readonly deploymentFiles: readonly TextFile[];
  /** The release templates that git ignores. They are read with their secrets hidden, and get no finding and no edit. */
  readonly ignored: ReadonlySet<string>;
  /** The `mix.exs` texts of the repository's other projects. Their nodes may join the same cluster, but edits cannot change their code. */
  readonly neighbours: readonly string[];
  /** The texts of the template files that may use a registry, a supervisor or a local pid, by path. */
  readonly templates: ReadonlyMap<string, string>;
  readonly migrations: MigrationsOfDeployment;
  /** The number of nodes or voters, if the project declares one consistently. */
  readonly clusterSize: (Place & { readonly size: number }) | undefined;
  /**
   * The location of `package:` if the project is a library, which others may run in any kind of cluster. Undefined for a deployed project.
   */
  readonly package: Place | undefined;
  /** Evidence that the project's nodes communicate. Empty if nothing suggests a cluster. */
  readonly signs: readonly (Place & { readonly what: string })[];
  /** Whether `signs` is non-empty. A file whose rules read this instead of `signs` need not be linted again when a sign merely moves. */
  readonly hasSigns: boolean;
  /** Returns the text of a project file, for suggestions that edit it. */
  textOf(path: string): string | undefined;
  readonly sources: Sources;
  /** Returns the facts that the project would have if the given files, keyed by path, had these contents. */
  supposing(texts: ReadonlyMap<string, string>): ProjectFacts;
  /** A record of the source reads behind the eagerly computed facts, for cache invalidation. */
  readonly read: Read | undefined;
  /** The interface for queries across the project's Elixir files. */
  readonly code: Code;
  /**
   * Maps each module to the child specs that start it, in a child list or in another module's `child_spec`. Ranges can nest, as in
   * `{Highlander, Worker}`.
   */
  readonly children: ReadonlyMap<string, readonly ChildPlace[]>;
}

export interface Release {
  readonly name: string;
  /** The names in the release's `applications:`. */
  readonly applications?: readonly string[];
  /** In an umbrella: the dependencies that only applications outside this release declare. */
  readonly foreignDependencies?: readonly string[];
  /** In an umbrella: the applications that this release does not reach. */
  readonly foreignApps?: readonly string[];
  /** The release's `rel_templates_path`. */
  readonly templates?: string;
  /** The release's `cookie:` option in `mix.exs`. `value` is set only for a literal. */
  readonly cookie?: { readonly value?: string; readonly range: Range };
}

export interface ChildPlace extends Place {
  /** The module that lists the child. */
  readonly supervisor: string | undefined;
}

/** The project-level information available while one file is analysed. */
export interface ProjectContext {
  /** Absent for a standalone file. In that case, a definition or call that is not found may still exist in another file. */
  readonly project?: ProjectFacts;
  /** The user's wrappers around remote calls, as `Module.function`. They are assumed to handle failures and timeouts. */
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
  /** The version in `mix.lock`, such as `3.1.10`. */
  readonly locked?: string;
  /** The version requirement in `mix.exs`, such as `~> 2.0`. */
  readonly requirement?: string;
  /** Whether the dependency comes from a Git revision or a local path, so that no version number describes its API. */
  readonly unreleased?: true;
  /** Whether it has a `path:` option. */
  readonly isLocal?: true;
  /** The Mix environments in the `only:` option. */
  readonly only?: readonly string[];
  readonly place?: Place;
}

export interface ConfigEntry extends Place {
  readonly app: string;
  /** The key path below the application, such as `['topologies', 'k8s', 'strategy']`. Module keys are fully qualified. */
  readonly keys: readonly string[];
  /** The value's expression, resolved through variables. The entry's own `range` covers the key and the value as written. */
  readonly value: Expr;
  readonly evaluated: Value;
  /** The number of enclosing `if`, `case` and `cond` expressions. */
  readonly conditions: number;
  readonly keyRange: Range;
  readonly environment?: Environment;
}

/** A libcluster topology, defined in config or in code. */
export interface Topology extends Place {
  readonly name: string;
  /** The strategy's full module name, if it is a literal. */
  readonly strategy?: string;
  readonly environment?: Environment;
}

/** Returns a dependency's locked version, or else the first version in its requirement. Returns undefined if there is neither. */
export function versionOf(project: Pick<ProjectFacts, 'dependencies'> | undefined, name: string): string | undefined {
  const dependency = project?.dependencies.get(name);
  return dependency?.locked ?? /\d+(?:\.\d+)*/.exec(dependency?.requirement ?? '')?.[0];
}

/** Whether the project's version of a dependency is older than `version`. Returns undefined if the project's version is unknown. */
export function isDependencyOlderThan(
  project: Pick<ProjectFacts, 'dependencies'> | undefined,
  name: string,
  version: string,
): boolean | undefined {
  const known = versionOf(project, name);
  return known === undefined ? undefined : compareVersions(known, version) < 0;
}

/** Whether a dependency comes from Git or a local path without a version, and so may have unreleased features. */
export function isUnreleased(project: ProjectFacts | undefined, name: string): boolean {
  return project?.dependencies.get(name)?.unreleased === true;
}

/**
 * Whether the package is a direct or transitive dependency. `mix.lock` keeps unused entries, so an entry alone counts only if no declared
 * dependencies were found.
 */
export function dependsOnPackage({ dependencies, deploymentFiles }: ProjectFacts, name: string): boolean {
  const declared = [...dependencies.values()].flatMap((each) => (each.place ? each.name : []));
  if (declared.length === 0 || declared.includes(name)) return dependencies.has(name);
  const locked = new Map(deploymentFiles.flatMap(({ kind, text }) => (kind === 'lock' ? [...readLockedDependencies(text)] : [])));
  return reachedFrom(declared, (each) => locked.get(each) ?? []).has(name);
}

/** The application of the project that a file belongs to. */
export const appAt = (apps: readonly App[], path: string): App | undefined =>
  apps.find(({ root }) => root !== '' && path.startsWith(`${root}/`)) ?? apps.find(({ root }) => root === '');
