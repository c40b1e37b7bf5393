/** What no rollback undoes, and what others notice before a commit: mail, requests, broadcasts and cleared caches. */
import { findIn, libraryOf, searchFor } from '../analysis/calls/call-graph';
import { ancestorsOf, type FileFacts } from '../elixir/facts';
import type { Call, Expr } from '../elixir/ir';
import { transactionOf } from '../rules/race/analysis/commits';
import { actsOutside } from '../rules/race/edits/row-lock';
import { contains } from '../text/positions';
import type { Scene } from './scene';

const effects = searchFor(/./, (code, step) => actsOutside(libraryOf(code, step)) && !step.under.some((name) => /\.transact/.test(name)));

/** The innermost call that runs `e` in a transaction. */
export function transactionAround(file: FileFacts, e: Expr): { readonly call: Call; readonly body: Expr } | undefined {
  for (const call of ancestorsOf(file, e)) {
    if (call.kind !== 'call') continue;
    const [fun] = call.args;
    const body =
      call.local && call.name === ownTransaction && fun?.kind === 'fn' ? fun.clauses[0]?.body : transactionOf(file, call)[0]?.body;
    if (body && contains(body.range, e.range)) return { call, body };
  }
  return undefined;
}

/** The private function that an edit adds where `Repo.transact/1` does not fit. */
export const ownTransaction = 'atomically';

/** Whether an expression has an effect that is outside of any transaction so far. `seen` are the calls that had one in the run. */
export function hasEffect({ project }: Scene, file: FileFacts, e: Expr, seen: readonly Expr[]): boolean {
  if (transactionAround(file, e)) return false;
  const isSeen = seen.some((call) => contains(e.range, call.range) && !transactionAround(file, call));
  return isSeen || findIn(effects, project.code, file, e) !== undefined;
}
