/** Gives each caller of a `:global` lock a requester of its own. */

import { bindingOf, isOnlyUse, usesOfPattern } from '../../../analysis/values/bindings';
import { definitionOf } from '../../../analysis/values/data-flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { mayHaveDistinctRequester } from '../../../analysis/values/lock-arguments';
import { isLogged } from '../../../analysis/values/logging';
import { type Shape, shapesOverlap } from '../../../analysis/values/pattern-matching';
import { isSameCode } from '../../../analysis/values/same-code';
import { callsTo, enclosing, type FileFacts, functionClauseOf, onceFor, textOf } from '../../../elixir/facts';
import { type Call, type Expr, isAtom, type Tuple, tupleItems } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { codeOf, suggestFix } from '../../../lint/edits/code';
import type { Fix, Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import type { TextEdit } from '../../../text/positions';

/**
 * Rewrites the lock id `{a, b}` to `{{a, b}, self()}` at all its uses in the file. Returns undefined if:
 * - other code may lock the same resource with another requester, and would no longer be excluded;
 * - the id is used with `set_lock` or `del_lock`, as another process may release the lock;
 * - retries are limited, as callers would start to see `:aborted`.
 */
export function requesterFix(file: FileFacts, pair: Tuple, project: ProjectFacts | undefined): Fix | undefined {
  const written = textOf(file, pair.range);
  const resource = resourceOf(file, pair);
  const edits: TextEdit[] = [];
  for (const { name, args } of callsTo(file, globalLockFunctions)) {
    const [id] = args;
    const other = id && definitionOf(file, id);
    if (other?.kind !== 'tuple' || !isSameCode(other, pair)) {
      if (shapesOverlap(resourceOf(file, other), resource)) return undefined;
      continue;
    }
    const isOwn = id === other || isOnlyUse(file, id);
    if (name !== 'trans' || args.length > 3 || !isOwn) return undefined;
    edits.push(replace(other.range, `{${written}, self()}`));
  }
  if (resourcesLockedElsewhere(file, project).some((other) => shapesOverlap(other, resource))) return undefined;
  return { title: 'Use self() as the requester', edits };
}

/**
 * Suggests `self()` as the requester where `requesterFix` is not safe. Empty if the resource is also locked in another file or with a
 * per-caller requester, or if another process, or code that the edit does not change, may release it.
 */
export function requesterSuggestions(file: FileFacts, pair: Tuple, project: ProjectFacts | undefined): readonly Suggestion[] {
  const resource = resourceOf(file, pair);
  const isSame = (other: Shape) => shapesOverlap(other, resource);
  const users = callsTo(file, globalLockFunctions).flatMap((call) => {
    const [id] = call.args;
    return id && isSame(resourceOf(file, id)) ? { call, id } : [];
  });
  if (users.some(({ call, id }) => resourceOf(file, id) === undefined || mayHaveDistinctRequester(file, call))) return [];
  if (resourcesLockedElsewhere(file, project).some(isSame) || file.exprs.some(namesDelLock)) return [];
  const uses = users.flatMap(({ id }) => bindingOf(file, id)?.at ?? []).flatMap((variable) => usesOfPattern(file, variable));
  if (uses.some((use) => !isLogged(file, use) && !users.some(({ id }) => id === use))) return [];
  // Only the requester can release the lock, so each release must run in the process that took it.
  const processOf = (call: Call) => {
    const own = functionClauseOf(file, call);
    return enclosing(file, call, 'fn') ?? (own?.def.callback ? own.def.module : own);
  };
  const holders = users.filter(({ call }) => call.name === 'set_lock').map(({ call }) => processOf(call));
  if (users.some(({ call }) => call.name === 'del_lock' && !holders.includes(processOf(call)))) return [];
  const caveat = users.some(({ call }) => call.name !== 'trans')
    ? 'The same process must release the lock.'
    : 'Callers may now fail to get the lock.';
  const edits = users.map(({ id }) => replace(id.range, `{${codeOf(file, id.range)}, self()}`));
  return suggestFix({ title: 'Use self() as the requester', caveat }, ...edits);
}

const globalLockFunctions = [':global.trans', ':global.set_lock', ':global.del_lock'];

/** A capture, or the name in a call such as `:erpc.call(node, :global, :del_lock, [id])`. */
const namesDelLock = (e: Expr): boolean => isAtom(e, 'del_lock') || (e.kind === 'capture' && e.name === 'del_lock');

const locksIn = (file: FileFacts) =>
  callsTo(file, globalLockFunctions).map(({ args: [id] }) => ({ path: file.path, resource: resourceOf(file, id) }));

const resourcesLockedElsewhere = (file: FileFacts, project: ProjectFacts | undefined): readonly Shape[] =>
  globalLockFunctions
    .flatMap((name) => project?.code.gatherCalling(name, locksIn) ?? [])
    .filter(({ path }) => path !== file.path)
    .map(({ resource }) => resource);

function resourceOf(file: FileFacts, id: Expr | undefined): Shape {
  const [resource] = tupleItems(id && definitionOf(file, id));
  return resource && shapeOf(file, resource);
}

function shapeOf(file: FileFacts, written: Expr, depth = 3): Shape {
  const e = definitionOf(file, written);
  return e.kind === 'tuple' && depth > 0 ? e.items.map((item) => shapeOf(file, item, depth - 1)) : constantOf(file, e);
}

const releasesIn = onceFor((file: FileFacts): readonly Shape[] =>
  callsTo(file, [':global.del_lock']).map(({ args: [id] }) => resourceOf(file, id)),
);

/**
 * Whether a `del_lock` may release the resource of this `set_lock`. If no `del_lock` is found, a possible one in a file that does not parse
 * counts.
 */
export function mayHaveDelLock(file: FileFacts, { args: [id] }: Call, project: ProjectFacts | undefined): boolean {
  const released = [...releasesIn(file), ...(project?.code.gatherCalling(':global.del_lock', releasesIn) ?? [])];
  if (released.length === 0) return project?.code.mayCall(':global.del_lock') === true;
  const locked = resourceOf(file, id);
  return released.some((resource) => shapesOverlap(resource, locked));
}
