/** Cachex caches that route each key to one owner node, so that a change on any node applies to all. */

import { collect, type FileFacts } from '../../elixir/facts';
import { type Expr, isAlias, isAtom, keywordValue, tupleItems } from '../../elixir/ir';
import { cacheStart } from '../../libraries/cachex';
import type { Code } from '../summaries/project-code';
import { evaluate } from '../values/evaluation/evaluate';
import { keyOf, lookUp, type Value } from '../values/evaluation/value';

/** Whether the cache, given by an id such as `Cachex :users`, may be routed. A routed cache with a computed name matches any id. */
export function isRouted(code: Code, cache: string): boolean {
  const [, module, name] = /^(\S+) :?(.*)/.exec(cache) ?? [];
  if (module !== cacheStart.module) return false;
  return code.gather([cacheStart.module, /\b(?:router|nodes):/], routedCachesIn).some((routed) => (routed.name ?? name) === name);
}

function routedCachesIn(file: FileFacts): readonly { readonly name: string | undefined }[] {
  return collect(file.exprs, (e) => {
    const args = startArguments(e).map((arg) => evaluate(file, arg));
    // `{Cachex, [:users, [router: …]]}` has the arguments in a list.
    const values = args.flatMap((arg) => (arg.kind === 'list' ? [arg, ...arg.items] : arg));
    const option = (key: string): Value | undefined => values.flatMap((value) => lookUp(value, key) ?? [])[0];
    const router = option('router');
    const isLocal = router !== undefined && isLocalRouter(router.expr);
    // Cachex 3 has `nodes:` instead of a router.
    if (router ? isLocal : !option('nodes')) return [];
    const name = option('name') ?? values.find(({ kind }) => kind !== 'list');
    return { name: name && keyOf(name) };
  });
}

function startArguments(e: Expr): readonly Expr[] {
  if (e.kind === 'call') return e.module === cacheStart.module && cacheStart.functions.includes(e.name) ? e.args : [];
  const [module, ...rest] = tupleItems(e);
  return isAlias(module, cacheStart.module) ? rest.slice(isAtom(rest[0], 'start_link') ? 1 : 0) : [];
}

/** Whether `e` is the `Local` router, alone or as `router(module: …)`. */
function isLocalRouter(e: Expr): boolean {
  const module = e.kind === 'call' && e.name === 'router' ? keywordValue(e.args[0], 'module') : e;
  return module?.kind === 'alias' && module.name.split('.').includes('Local');
}
