/** Inspects the callers of the code that a candidate edits: whether they update rows or have a transaction open. */

import { callersOfFunction, stepAt, summaryAround, summaryKeyOf } from '../analysis/calls/call-graph';
import { type ExprInFile, referencesTo } from '../analysis/calls/references';
import { projectCallersByFunction, sitesLeadingTo } from '../analysis/solver/call-paths';
import { lastPart } from '../analysis/sources/project-sources';
import type { FileFacts, FunctionDef } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import { isTransactionHelper } from '../rules/race/edits/locking/effects';
import { fileAt } from '../rules/race/edits/locking/scope';
import type { RaceProject } from './scene';

/** Returns the calls and captures of a function, each with its file as returned by `fileAt`. */
export const callSitesOfFunction = (scene: RaceProject, home: FileFacts, def: FunctionDef): readonly ExprInFile[] =>
  referencesTo(scene.project.code, home, def).map(([e, found]) => {
    const file = fileAt(scene, found.path) ?? found;
    return [file.byId[e.id] ?? e, file];
  });

const isTransactionName = (name: string): boolean =>
  /(?:^repo|Repo)\.transact|^Ecto\.Multi\./.test(name) || isTransactionHelper(lastPart(name));

/**
 * Whether the function that contains `e` has several callers, and each updates a row afterwards. A lock in that function then protects all
 * of them, and delays no read-only caller.
 */
export function hasOnlyUpdatingCallers({ project: { code } }: RaceProject, file: FileFacts, e: Expr): boolean {
  const own = summaryAround(file, e);
  const sites = own ? callersOfFunction(code, own) : [];
  const updatesLater = (site: (typeof sites)[number]) =>
    site.function.steps.slice(site.function.steps.indexOf(stepAt(site))).some(({ calls }) => /(?:^repo|Repo|Multi)\.update/.test(calls));
  return new Set(sites.map((site) => summaryKeyOf(site.function))).size > 1 && sites.every(updatesLater);
}

/** Whether code may run in the transaction of a caller, which a nested rollback would abort. */
export function mayRunInTransaction({ project: { code } }: RaceProject, file: FileFacts, e: Expr): boolean {
  const isWrapper = (name: string) => code.functionsNamed(name).some(({ steps }) => steps.some(({ calls }) => isTransactionName(calls)));
  const own = summaryAround(file, e);
  const ways = sitesLeadingTo(own ? callersOfFunction(code, own) : [], {
    ...projectCallersByFunction(code),
    key: (site) => summaryKeyOf(site.function),
  });
  return ways.some((site) => stepAt(site).under.some((name) => isTransactionName(name) || isWrapper(name)));
}
