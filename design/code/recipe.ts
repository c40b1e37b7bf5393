/** Defines recipes (the templates and setup that implement an option), and the builders that several options share. */

import type { Database } from '../decide/project';
import type { Configuration } from './config-file';
import type { Draft } from './draft';
import type { GeneratedCode, ProjectFacts, Step } from './types';

/**
 * One file of a recipe: its path (with placeholders), its template, and its purpose in one sentence. A file under `config/` is merged into
 * the project's configuration; `config/test.exs` holds the overrides for tests.
 */
export type RecipeFile = readonly [path: string, template: string, what: string];

/**
 * The files and setup that implement an option. The repo and PubSub are set up automatically if a template mentions `MyApp.Repo` or
 * `MyApp.PubSub`.
 */
export interface Recipe {
  /** The flags that its drill needs. */
  readonly drillFlags?: readonly string[];
  /** The recipe's files. The first is the one shown to the user. */
  readonly pieces: readonly RecipeFile[];
  /** Child specs to add to the supervision tree, in this order, after the repo and `Phoenix.PubSub`. */
  readonly children?: readonly string[];
  /** Packages from Hex. */
  readonly needs: readonly string[];
  /** Version requirements for the packages in `needs` that must be newer than the default. */
  readonly requirements?: Readonly<Record<string, string>>;
  /** Applications of OTP, for `extra_applications`. */
  readonly applications?: readonly string[];
  /** Applications of OTP that the code starts itself. */
  readonly includedApplications?: readonly string[];
  /** Supported databases. The default is PostgreSQL alone for a recipe that needs postgrex, and any database for the others. */
  readonly databases?: readonly Database[];
  /** Maps the cluster size to the number of nodes in the generated config. Defaults to the voters of one Raft group. */
  readonly members?: (nodes: number) => number;
  /** Set if its drills run on that many nodes, instead of three. */
  readonly drillsAllMembers?: true;
  /** Set if the generated code connects its nodes without distributed Erlang, and so needs no discovery or node names. */
  readonly connectsNodes?: true;
  /** Manual steps for the user. */
  readonly notes?: readonly (string | Step)[];
  /** The jobs that it schedules: the code that does so, and the note for the run that adds that code. */
  readonly schedules?: readonly (readonly [code: string, note: string])[];
  /** A hook for a library that the project may already use. Extends the existing setup, and returns the remainder of the recipe. */
  readonly adapt?: (recipe: Recipe, target: InstallTarget) => Recipe;
}

/** What the deployment adds to a recipe. Its `configuration` is in the draft already. */
export type Addition = Required<Pick<Recipe, 'pieces' | 'children' | 'needs'>> & Pick<GeneratedCode, 'configuration'>;

/** The project that a recipe is written into. */
export interface InstallTarget {
  readonly project: ProjectFacts;
  readonly app: string;
  readonly draft: Draft;
  readonly settings: Configuration;
  /** Whether the supervision tree already starts this child, given with placeholder names. */
  starts(child: string): boolean;
  /** Puts the names of the project into a template. */
  write(template: string): string;
}

/**
 * An option's recipes, keyed by kind id or by the `recipe` name that a kind specifies; `other` is the fallback. `no-database`, then
 * `no-cluster`, take precedence over a kind id. A string instead of a recipe explains why there is no code.
 */
export interface Recipes {
  readonly [kind: string]: Recipe | string;
  readonly other: Recipe | string;
}

export const mainModulePath = 'lib/my_app/thing.ex';

export function tableMigration(template: string): RecipeFile {
  return ['priv/repo/migrations/create_thing.exs', template, 'The table.'];
}

/** One module, with nothing to set up. */
export function moduleRecipe(template: string, what: string, ...needs: readonly string[]): Recipe {
  return { pieces: [[mainModulePath, template, what]], needs };
}

/** One module that the supervision tree starts. */
export function supervisedRecipe(template: string, what: string, ...needs: readonly string[]): Recipe {
  return { ...moduleRecipe(template, what, ...needs), children: ['MyApp.Thing'] };
}

export function withFiles(recipe: Recipe, ...files: readonly RecipeFile[]): Recipe {
  return { ...recipe, pieces: [...recipe.pieces, ...files] };
}

/** Adds a template for the runtime configuration. */
export function withSettings(recipe: Recipe, template: string, what: string): Recipe {
  return withFiles(recipe, ['config/runtime.exs', template, what]);
}

export function withEachTemplate(recipe: Recipe, change: (template: string) => string): Recipe {
  return { ...recipe, pieces: recipe.pieces.map(([path, template, what]) => [path, change(template), what]) };
}

export function postgresRecipe(template: string, migration: string, what: string, ...more: readonly string[]): Recipe {
  return { pieces: [[mainModulePath, template, what], tableMigration(migration)], needs: ['ecto_sql', 'postgrex', ...more] };
}

export const registryAndSupervisor = [
  '{Registry, keys: :unique, name: MyApp.Thing.Registry}',
  '{DynamicSupervisor, name: MyApp.Thing.Supervisor}',
];

/** Reuses another recipe's template as the submodule `MyApp.Thing.<name>`. Table names are unchanged. */
export function asSubmodule(name: string, template: string, what: string): RecipeFile {
  const text = template.replace(/MyApp\.Thing\b/g, `$&.${name}`).replace(/__MODULE__(?=\.[A-Z])/g, 'MyApp.Thing');
  return [`lib/my_app/thing/${name.toLowerCase()}.ex`, text, what];
}

/** Explains that there is no code for a long-held, renewed lock, where the template holds a key only for one call. */
export const noRenewableLockMessage =
  'There is no code for holding it this long. Write `take`, which stores a holder and an expiry if the key is free, and `renew` and `release`, which check the holder. `held: moment` generates a lock to build on.';
