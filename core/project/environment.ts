/** Determines the Mix environments in which an expression can run, from its enclosing branches and its file name. */

import { roleOf } from '../analysis/sources/file-role';
import { type FileFacts, onceFor, parentOf } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import { type BranchTest, evaluateBranchTest, testToReachChild } from './branch-tests';
import type { Environment } from './project';

/** A set of Mix environments, as a bitmask of `environmentBit` values. */
export type Environments = number;

const standardEnvironments: readonly Environment[] = ['dev', 'test', 'prod'];
export const everyEnvironment: Environments = 7;

/** Returns an environment's bit. Names like `production` and `staging` count as `prod`. Other custom names give 0. */
export function environmentBit(name: string): Environments {
  const index = (standardEnvironments as readonly string[]).indexOf(name);
  if (index >= 0) return 1 << index;
  return /^(?:prod|stag)/.test(name) ? 4 : 0;
}

/** Reduces a set to one environment. Dev plus test gives `dev`. Prod plus any other gives undefined. */
export function singleEnvironmentOf(set: Environments): Environment | undefined {
  if (set === 1 || set === 3) return 'dev';
  if (set === 2) return 'test';
  return set === 4 ? 'prod' : undefined;
}

/** Whether a setting or topology applies in production. One without an environment applies in all. */
export const isInProduction = ({ environment }: { readonly environment?: Environment | undefined }): boolean =>
  environment === undefined || environment === 'prod';

/** Whether a dependency with this `only:` option may be in production. Any environment other than dev and test counts. */
export const isProductionDependency = (only: readonly string[] | undefined): boolean =>
  only === undefined || only.some((environment) => environment !== 'test' && environment !== 'dev');

export function environmentNames(set: Environments): readonly Environment[] {
  return standardEnvironments.filter((_, i) => set & (1 << i));
}

/** Returns the environments that a path implies: `config/dev.exs`, `config/prod.secret.exs`, `config/dev/…` and `test/…` each imply one. */
export function environmentsOfPath(path: string): Environments {
  const named = /(?:^|\/)config\/(?:.*\/)?(dev|test|prod|releases|bench\w*)(?:\/.*|\.[^/]*)?\.exs$/.exec(path)?.[1];
  if (named !== undefined) return named === 'releases' ? 4 : environmentBit(named) || 1;
  return roleOf(path) === 'test' ? 2 : everyEnvironment;
}

/** Whether the expression can run in production, judging by its enclosing branches and its file's path. */
export const runsInProduction = (file: FileFacts, e: Expr): boolean =>
  (environmentsAt(file, e) & environmentsOfPath(file.path) & environmentBit('prod')) !== 0;

const environmentMaskCache = onceFor((_: FileFacts) => new Map<number, Environments>());

/** Returns the environments in which the enclosing branches let an expression run. Ignores the file's path. */
export function environmentsAt(file: FileFacts, e: Expr): Environments {
  const known = environmentMaskCache(file);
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
    set = parent ? set & environmentsPassing(testToReachChild(file, parent, child)) : everyEnvironment;
    known.set(child.id, set);
  }
  return set;
}

/** Whether the environment is in the list. Returns undefined if only a similar name is, such as `:staging` for `prod`. */
export const isEnvironmentListed = (environment: string, listed: readonly string[]): boolean | undefined =>
  listed.includes(environment) || (listed.some((name) => environmentBit(name) & environmentBit(environment)) ? undefined : false);

/** Evaluates a test in an environment. Returns undefined if the result is unknown, for example because it depends on a setting. */
export const passesInEnvironment = (environment: string, test: BranchTest): boolean | undefined =>
  evaluateBranchTest(test, ({ subject, among }) => (subject === 'environment' ? isEnvironmentListed(environment, among) : undefined));

const environmentsPassing = (test: BranchTest): Environments =>
  test
    ? standardEnvironments.reduce((set, name) => (passesInEnvironment(name, test) === false ? set : set | environmentBit(name)), 0)
    : everyEnvironment;
