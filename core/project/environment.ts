/** Mix's environments: which of them an expression can run in, by the branches around it and the name of its file. */

import { roleOf } from '../analysis/sources/file-role';
import { type FileFacts, onceFor, parentOf } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import { type BranchTest, passes, testAt } from './branch-tests';
import type { Environment } from './project';

/** A set of Mix's environments: the sum of the bits of `bitOf`. */
export type Environments = number;

const names: readonly Environment[] = ['dev', 'test', 'prod'];
export const everyEnvironment: Environments = 7;

/** The bit of an environment by its name; production for names of environments like it, none for others. */
export function bitOf(name: string): Environments {
  const index = (names as readonly string[]).indexOf(name);
  if (index >= 0) return 1 << index;
  return /^(?:prod|stag)/.test(name) ? 4 : 0;
}

/** The one environment that stands for the set: undefined where production is among others; `dev` where only production is not. */
export function environmentOf(set: Environments): Environment | undefined {
  if (set === 1 || set === 3) return 'dev';
  if (set === 2) return 'test';
  return set === 4 ? 'prod' : undefined;
}

/** Of a setting or a topology: one that names no environment holds in all. */
export const isInProduction = ({ environment }: { readonly environment?: Environment | undefined }): boolean =>
  environment === undefined || environment === 'prod';

/** Of the `only:` of a dependency. */
export const isForProduction = (only: readonly string[] | undefined): boolean =>
  only === undefined || only.some((environment) => environment !== 'test' && environment !== 'dev');

export function environmentNames(set: Environments): readonly Environment[] {
  return names.filter((_, i) => set & (1 << i));
}

/** By the file's own path: `config/dev.exs`, `config/prod.secret.exs` and `config/dev/…` are for one environment, `test/…` is for tests. */
export function environmentsOfPath(path: string): Environments {
  const named = /(?:^|\/)config\/(?:.*\/)?(dev|test|prod|releases|bench\w*)(?:\/.*|\.[^/]*)?\.exs$/.exec(path)?.[1];
  if (named !== undefined) return named === 'releases' ? 4 : bitOf(named) || 1;
  return roleOf(path) === 'test' ? 2 : everyEnvironment;
}

/** By the branches around it and the path of its file; beside other environments or alone. */
export const runsInProduction = (file: FileFacts, e: Expr): boolean =>
  (environmentsAt(file, e) & environmentsOfPath(file.path) & bitOf('prod')) !== 0;

const masksIn = onceFor((_: FileFacts) => new Map<number, Environments>());

/** The environments in which an expression of the file can run, by the branches around it. */
export function environmentsAt(file: FileFacts, e: Expr): Environments {
  const known = masksIn(file);
  const path: Expr[] = [];
  let set: Environments | undefined;
  for (let at: Expr | undefined = e; at; at = parentOf(file, at)) {
    set = known.get(at.id);
    if (set !== undefined) break;
    path.push(at);
  }
  set ??= everyEnvironment;
  for (const child of path.reverse()) {
    const parent = parentOf(file, child);
    set = parent ? set & environmentsPassing(testAt(file, parent, child)) : everyEnvironment;
    known.set(child.id, set);
  }
  return set;
}

/** Whether Mix's environment is one of the names. A name such as `:staging` may stand for production. */
export const isAmong = (environment: string, listed: readonly string[]): boolean | undefined =>
  listed.includes(environment) || (listed.some((name) => bitOf(name) & bitOf(environment)) ? undefined : false);

/** A test in an environment, whatever the settings are. */
export const passesIn = (environment: string, test: BranchTest): boolean | undefined =>
  passes(test, ({ subject, among }) => (subject === 'environment' ? isAmong(environment, among) : undefined));

const environmentsPassing = (test: BranchTest): Environments =>
  test ? names.reduce((set, name) => (passesIn(name, test) === false ? set : set | bitOf(name)), 0) : everyEnvironment;
