/** What the callers of edited code do around it. */

import { callersOfFunction, keyOf, stepAt, summaryAround } from '../analysis/calls/call-graph';
import { capturesOf } from '../analysis/values/data-flow';
import { callsTo, type FileFacts, type FunctionDef, fullNameOf } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import type { Located } from '../rules/race/analysis/row-history';
import { isOwnTransaction } from './effects';
import { definitionCalled, filesCalling, lastPartOf, type Scene } from './scene';

/** The calls and captures of a function in the project's production code. */
export const callsOf = (scene: Scene, home: FileFacts, def: FunctionDef): readonly Located[] =>
  [...new Set([home, ...filesCalling(scene, [fullNameOf(def)])])].flatMap((file) =>
    [...callsTo(file, [fullNameOf(def)]), ...capturesOf(file, def)]
      .filter((e) => definitionCalled(scene, e)?.def === def)
      .map((e): Located => [e, file]),
  );

const opens = (name: string): boolean => /(?:^repo|Repo)\.transact|^Ecto\.Multi\./.test(name) || isOwnTransaction(lastPartOf(name));

/** Whether several functions call the one around `e`, and each goes on to update a row. A lock there serves them all, and delays no reader. */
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
  const reached = new Map(own ? [[keyOf(own), own]] : []);
  for (const fn of reached.values()) {
    for (const site of callersOfFunction(code, fn)) {
      if (stepAt(site).under.some((name) => opens(name) || isWrapper(name))) return true;
      reached.set(keyOf(site.function), site.function);
    }
  }
  return false;
}
