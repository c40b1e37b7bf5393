/** Determines from a project's files why a built-in test item, such as "Drill the application", cannot run. */
import type { ScriptOutline } from '../../../core/workspace/protocol';
import type { BuiltInItem } from './tools';

export interface ProjectFileFacts {
  /** The project's `mix.exs` and config files, including those of umbrella children. Undefined for a file that is not read. */
  readonly scripts: readonly (ScriptOutline | undefined)[];
  readonly hasTests: boolean;
  readonly isInRepository: boolean;
}

/**
 * For each built-in item, why it probably cannot run, or undefined if no reason was found. The text follows the project's name: "has no
 * tests".
 */
export type Obstacles = Readonly<Record<BuiltInItem['kind'], string | undefined>>;

export function obstaclesOf({ scripts, hasTests, isInRepository }: ProjectFileFacts): Obstacles {
  const mayStart = scripts.some((script) => script?.startsApplication ?? true);
  const application = mayStart ? undefined : 'starts no application: its mix.exs has no “mod:”';
  return {
    tests: repoObstacle(scripts) ?? (hasTests ? undefined : 'has no tests'),
    twoNodes: application ?? (hasTests ? undefined : 'has no tests'),
    application,
    explore: application,
    deploy: application ?? (isInRepository ? undefined : 'is not in a git repository'),
  };
}

function repoObstacle(scripts: ProjectFileFacts['scripts']): string | undefined {
  if (!scripts.every((script) => script !== undefined)) return undefined;
  if (!scripts.some(({ namesRepo }) => namesRepo)) return 'configures no Ecto Repo';
  const uses = (...names: string[]) => scripts.some(({ dependencies }) => dependencies.some((name) => names.includes(name)));
  const isUnsupported = uses('myxql', 'tds', 'ash_mysql') && !uses('postgrex', 'ecto_sqlite3', 'ash_postgres', 'ash_sqlite');
  return isUnsupported ? 'has no Repo on PostgreSQL or SQLite' : undefined;
}
