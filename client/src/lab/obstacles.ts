/** Why an item that needs no file cannot run in a project, as far as its files tell. */
import type { Unwritten } from './tools';

export interface ProjectSigns {
  /** The text of `mix.exs`, and of those of an umbrella's children. */
  readonly manifests: readonly string[];
  /** The texts in `config`. */
  readonly configuration: readonly string[];
  readonly hasTests: boolean;
  readonly isInRepository: boolean;
}

/** Each completes a sentence that begins with the project's name. Undefined: the item can run. */
export type Obstacles = Readonly<Record<Unwritten['kind'], string | undefined>>;

const codeOf = (texts: readonly string[]): string => texts.join('\n').replace(/(?:^|[ \t])#(?!\{).*/gm, '');

export function obstaclesOf({ manifests, configuration, hasTests, isInRepository }: ProjectSigns): Obstacles {
  const mix = codeOf(manifests);
  const application = /\bmod:|:mod\b/.test(mix) ? undefined : 'starts no application: its mix.exs has no “mod:”';
  return {
    tests: repoObstacle(mix, codeOf(configuration)) ?? (hasTests ? undefined : 'has no tests'),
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
