/** The project's Ecto Repos, the modules that forward to them, and the row locks that their databases have. */
import { guardAt } from '../../../analysis/stores/guards';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import { generatesFunction } from '../../../analysis/summaries/generated-functions';
import { type Code, codeAround } from '../../../analysis/summaries/project-code';
import { ancestorsOf, exprsIn, type FileFacts } from '../../../elixir/facts';
import { atomOrTagOf, type Call, calledModuleOf, type Expr, isAlias, isAtom, keywordValue } from '../../../elixir/ir';
import type { ProjectFacts } from '../../../project/project';
import { isOneOf } from '../../../text/one-of';
import { contains } from '../../../text/positions';

const drivers = { Postgres: 'postgrex', MyXQL: 'myxql', SQLite3: 'ecto_sqlite3', Tds: 'tds' } as const;

/** The last part of the name of an Ecto adapter. */
export type Database = keyof typeof drivers;

const databases = Object.keys(drivers) as readonly Database[];

const reposIn = ({ modules }: FileFacts) =>
  modules.flatMap(({ name, uses }) =>
    uses
      .filter(({ module }) => module === 'Ecto.Repo')
      .map(({ options }) => ({
        name,
        isReadOnly: isAtom(keywordValue(options, 'read_only'), 'true'),
        database: databases.find((each) => isAlias(keywordValue(options, 'adapter'), `Ecto.Adapters.${each}`)),
      })),
  );

export const reposOf = (code: Code) => code.gather(['Ecto.Repo'], reposIn);

/** The database of a call's Repo, or else that of the project. Among several or none, PostgreSQL is assumed. */
export function databaseOf(file: FileFacts, project: ProjectFacts | undefined, call: Call): Database {
  const repos = reposOf(codeAround(file, project));
  return (
    repos.find(({ name }) => name === calledModuleOf(call))?.database ??
    databases.find((each) => repos.some(({ database }) => database === each)) ??
    databases.find((each) => project?.dependencies.has(drivers[each])) ??
    (project?.dependencies.has('exqlite') ? 'SQLite3' : 'Postgres')
  );
}

export type LockMode = 'FOR UPDATE' | 'FOR NO KEY UPDATE';

/**
 * The weakest lock that excludes other writers. In PostgreSQL, inserting a child row takes `FOR KEY SHARE` on its parent, so two
 * transactions that have done so deadlock on `FOR UPDATE`. That mode is only for code which must keep new children out.
 */
export const lockModeOf = (database: Database, excludesChildren = false): LockMode =>
  database === 'Postgres' && !excludesChildren ? 'FOR NO KEY UPDATE' : 'FOR UPDATE';

/** Advises how to keep other writers out between a read and its update. With `skipsLocked`, they take the next row. */
export function lockAdviceFor(database: Database, skipsLocked = false): string {
  if (database === 'SQLite3') return 'Read and update the row in one transaction with `mode: :immediate`.';
  const lock =
    database === 'Tds' ? `UPDLOCK${skipsLocked ? ', READPAST' : ''}` : `${lockModeOf(database)}${skipsLocked ? ' SKIP LOCKED' : ''}`;
  return `Read the row with \`${lock}\`, in one transaction with the update.`;
}

/** Finds a transaction around the read and the update that takes SQLite's write lock when it begins. */
export function immediateTransactionOf(file: FileFacts, update: Call, read: Call | undefined) {
  const isImmediate = (e: Expr) =>
    e.kind === 'call' && isRepoCall(e) && isOneOf(atomOrTagOf(keywordValue(e.args[1], 'mode')), 'immediate', 'exclusive');
  const around = read && [...ancestorsOf(file, update)].find((e) => isImmediate(e) && contains(e.range, read.range));
  return around && guardAt(file, around, 'This transaction excludes all other writers.');
}

/** Whether `repo` has a function of `Ecto.Repo`. A module that forwards to the real Repo may have only some. */
export function hasRepoFunction(code: Code, file: FileFacts, repo: string, name: string, arity: number): boolean {
  const isFacade =
    code.moduleNamed(repo)?.uses.length === 0 || (reposOf(code).every((each) => each.name !== repo) && reposNamedBy(code, repo).length > 0);
  if (!isFacade) return true;
  const defined = code.functionsNamed(`${repo}.${name}`);
  if (defined.length > 0) return defined.some((fn) => !fn.isPrivate && fn.minArity <= arity && arity <= fn.arity);
  return generatesFunction(code, file, repo, name, arity) === 'yes';
}

const reposNamedBy = (code: Code, module: string) =>
  reposOf(code).filter(({ name, isReadOnly }) => !isReadOnly && code.gatherAt(module, aliasesIn).includes(`${module} ${name}`));

const aliasesIn = (file: FileFacts) => [
  ...new Set(
    file.modules.flatMap((module) => exprsIn(file, module).flatMap((e) => (e.kind === 'alias' ? `${module.name} ${e.name}` : []))),
  ),
];

/** The writable Repo to which a module forwards, if only one is possible. */
export function repoBehind(code: Code, facade: string): string | undefined {
  const writable = reposOf(code).filter(({ isReadOnly }) => !isReadOnly);
  const called = reposNamedBy(code, facade);
  const [only, other] = called.length > 0 ? called : writable;
  return other ? undefined : only?.name;
}
