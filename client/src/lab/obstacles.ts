/** Determines from a project's files why a built-in test item, such as "Drill the application", cannot run. */
import type { BuiltInItem } from './tools';

export interface ProjectFileFacts {
  /** The contents of the project's `mix.exs` files, including those of umbrella children. */
  readonly manifests: readonly string[];
  /** The contents of the files in `config`. */
  readonly configuration: readonly string[];
  readonly hasTests: boolean;
  readonly isInRepository: boolean;
}

/**
 * For each built-in item, why it probably cannot run, or undefined if no reason was found. The text follows the project's name: "has no
 * tests".
 */
export type Obstacles = Readonly<Record<BuiltInItem['kind'], string | undefined>>;

const joinWithoutComments = (texts: readonly string[]): string => texts.join('\n').replace(/(?:^|[ \t])#(?!\{).*/gm, '');

export function obstaclesOf({ manifests, configuration, hasTests, isInRepository }: ProjectFileFacts): Obstacles {
  const mix = joinWithoutComments(manifests);
  const application = /\bmod:|:mod\b/.test(mix) ? undefined : 'starts no application: its mix.exs has no “mod:”';
  return {
    tests: repoObstacle(mix, joinWithoutComments(configuration)) ?? (hasTests ? undefined : 'has no tests'),
    twoNodes: application ?? (hasTests ? undefined : 'has no tests'),
    application,
    explore: application,
    deploy: application ?? (isInRepository ? undefined : 'is not in a git repository'),
  };
}

function repoObstacle(mix: string, configuration: string): string | undefined {
  if (!/\becto_repos\b(?![:,]\s*\[\s*\])|Repo\b/.test(`${mix}\n${configuration}`)) return 'configures no Ecto Repo';
  const isUnsupported = /:(?:myxql|tds|ash_mysql)\b/.test(mix) && !/:(?:postgrex|ecto_sqlite3|ash_postgres|ash_sqlite)\b/.test(mix);
  return isUnsupported ? 'has no Repo on PostgreSQL or SQLite' : undefined;
}
