/** Recognises calls on a Repo, on Redis and on other stores. */

import type { FileFacts } from '../../elixir/facts';
import { type Call, calledName, type Expr, isVariable, stringValue } from '../../elixir/ir';
import { isMulti, repoModule } from '../../libraries/ecto';
import { hasAnyEffect, libraryModuleOf } from '../../libraries/functions';
import { isOfMnesia } from '../../libraries/mnesia';
import { definitionOf } from '../values/data-flow';

/** Whether the call is on an Ecto repo, such as `Shop.Repo.transaction` or `repo.update`. */
export function isRepoCall(call: Call): boolean {
  if (call.receiver) return isVariable(call.receiver, 'repo');
  return libraryModuleOf(call.module) === repoModule;
}

/** Parses the Redis command passed to Redix or to a project's wrapper around it. */
export function redisCommandOf(file: FileFacts, { args }: Call): { readonly verb: string; readonly words: readonly Expr[] } | undefined {
  const list = args.map((arg) => definitionOf(file, arg)).find((arg) => arg.kind === 'list');
  const verb = list?.kind === 'list' ? stringValue(list.items[0])?.toUpperCase() : undefined;
  return list?.kind === 'list' && verb ? { verb, words: list.items } : undefined;
}

/** Whether both call the same key-value library, and so may use the same key. A Repo's rows are told apart by their schemas. */
export const usesSameStore = (a: Expr, b: Expr | undefined): boolean =>
  a.kind === 'call' && b?.kind === 'call' && a.module !== undefined && a.module === b.module && !isRepoCall(a) && !isMulti(a);

/** Whether the call goes to a table, a cache or a process that may keep state. */
export const isStoreCall = (e: Expr): boolean =>
  e.kind === 'call' &&
  (/^(?:Agent|GenServer|:ets|:dets|:persistent_term)$/.test(e.module ?? '') ||
    isOfMnesia(calledName(e)) ||
    hasAnyEffect(e, 'reads store', 'writes store', 'reads cache', 'fills cache'));
