/** Gives each caller of a `:global` lock a requester of its own. */

import { referencesTo } from '../../../analysis/calls/references';
import { codeAround } from '../../../analysis/summaries/project-code';
import { isOnlyUse } from '../../../analysis/values/bindings';
import { definitionOf, exprsRunBy } from '../../../analysis/values/data-flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { type Shape, shapesOverlap } from '../../../analysis/values/pattern-matching';
import { isSameCode } from '../../../analysis/values/same-code';
import { callsTo, type FileFacts, functionClauseOf, onceFor, textOf } from '../../../elixir/facts';
import { type Call, type Expr, type Tuple, tupleItems } from '../../../elixir/ir';
import { noEdit } from '../../../lint/edits/attempt';
import { replace } from '../../../lint/edits/basic';
import type { Fix, NoEditReason } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';

/**
 * Rewrites the lock id `{a, b}` to `{{a, b}, self()}`, for a `trans` that is the only use of its resource. Another use could wait forever
 * for a lock that it shares today, or fail to release it. With limited retries, callers would start to see `:aborted`.
 */
export function requesterFix(file: FileFacts, call: Call, pair: Tuple, project: ProjectFacts | undefined): Fix | NoEditReason | undefined {
  const [id] = call.args;
  if (call.name !== 'trans' || call.args.length > 3 || (id !== pair && !isOnlyUse(file, id))) return undefined;
  const elsewhere = globalLockFunctions.flatMap((name) => project?.code.gatherCalling(name, locksIn) ?? []);
  const locks = [...locksIn(file), ...elsewhere.filter(({ path }) => path !== file.path)];
  const resource = resourceOf(file, pair);
  const sharing = locks.filter((lock) => shapesOverlap(lock.resource, resource));
  const other = sharing.find(({ path, range }) => path !== file.path || range.start !== call.callee.start);
  if (sharing.length > 1)
    return noEdit('This call may use the same lock, and could wait forever or fail to release it after the edit.', other);
  const alike = pairsIn(file).filter((other) => other.pair !== pair && shapesOverlap(other.resource, resource));
  const copy = alike.find((each) => isSameCode(each.pair, pair));
  if (copy) return noEdit('The same lock id is built here, and would no longer exclude this caller after the edit.', copy.pair);
  if (mayNest(file, call, project)) return noEdit('The work may take this lock again, and could then wait for itself forever.');
  return { title: 'Use self() as the requester', edits: [replace(pair.range, `{${textOf(file, pair.range)}, self()}`)] };
}

/** Whether the work may take the lock again: it leads back to this `trans`, or comes from several callers, each a use of the lock. */
function mayNest(file: FileFacts, call: Call, project: ProjectFacts | undefined): boolean {
  const run = exprsRunBy(file, call.args.slice(1, 2));
  const def = functionClauseOf(file, call)?.def;
  const uses = def ? referencesTo(codeAround(file, project), file, def).map(([use]) => use) : [];
  const isGiven = run.some((e, at) => e.kind === 'apply' || (at === 0 && definitionOf(file, e).kind === 'variable'));
  return uses.some((use) => run.includes(use)) || (isGiven && uses.length > 1);
}

const globalLockFunctions = [':global.trans', ':global.set_lock', ':global.del_lock'];

const locksIn = onceFor((file: FileFacts) =>
  callsTo(file, globalLockFunctions).map(({ args: [id], callee }) => ({ path: file.path, range: callee, resource: resourceOf(file, id) })),
);

/** Any pair may be a lock id that goes to a helper. */
const pairsIn = onceFor((file: FileFacts) =>
  file.exprs.flatMap((pair) => (pair.kind === 'tuple' && pair.items.length === 2 ? { pair, resource: resourceOf(file, pair) } : [])),
);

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
