/** Whether code may run in the transaction of a caller, which a nested rollback would abort. */
import { callersOfFunction, keyOf, stepAt, summaryAround } from '../analysis/calls/call-graph';
import type { FileFacts } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import { isOwnTransaction } from './effects';
import { lastPartOf, type Scene } from './scene';

const opens = (name: string): boolean => /(?:^repo|Repo)\.transact|^Ecto\.Multi\./.test(name) || isOwnTransaction(lastPartOf(name));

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
