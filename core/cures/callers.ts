/** Inspects the callers of the code that a candidate edits: whether they update rows or have a transaction open. */

import { callersOfFunction, keyOf, stepAt, summaryAround } from '../analysis/calls/call-graph';
import { byFunction, sitesLeadingTo } from '../analysis/solver/ways';
import { lastPart } from '../analysis/sources/project-sources';
import type { FileFacts, FunctionDef } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import { type Located, referencesTo } from '../rules/race/analysis/row-history';
import { isOwnTransaction } from './effects';
import { fileAt, type Scene } from './scene';

/** The calls and captures of a function, as expressions of the scene's files. */
export const callsOf = (scene: Scene, home: FileFacts, def: FunctionDef): readonly Located[] =>
  referencesTo(scene.project.code, home, def).map(([e, found]) => {
    const file = fileAt(scene, found.path) ?? found;
    return [file.byId[e.id] ?? e, file];
  });

const opens = (name: string): boolean => /(?:^repo|Repo)\.transact|^Ecto\.Multi\./.test(name) || isOwnTransaction(lastPart(name));

/**
 * Whether the function that contains `e` has several callers, and each updates a row afterwards. A lock in that function then protects all
 * of them, and delays no read-only caller.
 */
export function servesOnlyWriters({ project: { code } }: Scene, file: FileFacts, e: Expr): boolean {
  const own = summaryAround(file, e);
  const sites = own ? callersOfFunction(code, own) : [];
  const updatesLater = (site: (typeof sites)[number]) =>
    site.function.steps.slice(site.function.steps.indexOf(stepAt(site))).some(({ calls }) => /(?:^repo|Repo|Multi)\.update/.test(calls));
  return new Set(sites.map((site) => keyOf(site.function))).size > 1 && sites.every(updatesLater);
}

/** Whether code may run in the transaction of a caller, which a nested rollback would abort. */
export function mayRunInTransaction({ project: { code } }: Scene, file: FileFacts, e: Expr): boolean {
  const isWrapper = (name: string) => code.functionsNamed(name).some(({ steps }) => steps.some(({ calls }) => opens(calls)));
  const own = summaryAround(file, e);
  const ways = sitesLeadingTo(own ? callersOfFunction(code, own) : [], { ...byFunction(code), key: (site) => keyOf(site.function) });
  return ways.some((site) => stepAt(site).under.some((name) => opens(name) || isWrapper(name)));
}
