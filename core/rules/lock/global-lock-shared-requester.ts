import { isOnlyUse } from '../../analysis/values/bindings';
import { definitionOf } from '../../analysis/values/data-flow';
import { constantOf, optionsIn } from '../../analysis/values/evaluation/evaluate';
import { hasRealRequester } from '../../analysis/values/lock-arguments';
import { comesOnlyFrom } from '../../analysis/values/origins';
import { callsTo, type FileFacts, textOf } from '../../elixir/facts';
import { type Call, descendants, type Expr, type Tuple } from '../../elixir/ir';
import { codeOf, suggest } from '../../lint/edits/code';
import { replace } from '../../lint/fix';
import type { Fix, Rule, Suggestion } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { clusterNameOf } from '../../project/usage/cluster-names';
import { contains, type TextEdit } from '../../text/positions';

export default {
  id: 'global-lock-shared-requester',
  summary: 'A `:global` lock uses the same requester for every caller.',
  category: 'consistency',
  severity: 'error',
  fixable: 'unsafe',
  hasSuggestions: true,
  triggers: { calls: [':global.trans', ':global.set_lock'] },

  *check(file, { project }) {
    const fixes = new Map<string, Fix | undefined>();
    for (const call of callsTo(file, [':global.trans', ':global.set_lock'])) {
      const [id] = call.args;
      const pair = id && definitionOf(file, id);
      if (!id || pair?.kind !== 'tuple' || hasRealRequester(file, call) || startsSingleton(file, call)) continue;
      const requester = pair.items[1];
      if (!requester) continue;
      const isHere = contains(id.range, pair.range);
      const written = textOf(file, pair.range);
      if (!fixes.has(written)) fixes.set(written, fixOf(file, pair, project));
      const fix = fixes.get(written);
      yield {
        range: isHere ? requester.range : id.range,
        message:
          'No mutual exclusion: all callers share one requester, so they can all hold this `:global` lock at once. ' +
          'Use `{resource, self()}` as the lock id.',
        // Of what is no constant, only the name says that callers share it.
        ...(!comesOnlyFrom(file, requester, 'constant') && { severity: 'warning' }),
        ...(!isHere && { related: [{ message: 'The requester in this lock id is the same for every caller.', range: requester.range }] }),
        ...(fix ? { fix } : { suggestions: () => requesterSuggestions(file, pair, project) }),
      };
    }
  },
} satisfies Rule;

/** Whether the lock is held to start a process under a name of the cluster, which only one can have, with a lock or without. */
function startsSingleton(file: FileFacts, { args: [, work] }: Call): boolean {
  const starts = work?.kind === 'fn' ? [...descendants(work)].filter((e) => e.kind === 'call' && e.name === 'start_link') : [];
  return starts.length > 0 && starts.every((start) => start.kind === 'call' && hasClusterName(file, start));
}

function hasClusterName(file: FileFacts, { args }: Call): boolean {
  const options = args.at(-1);
  const name = options && optionsIn(file, options).get('name');
  return name !== undefined && clusterNameOf(file, name) !== undefined;
}

/**
 * Makes both values the resource, for all that take the same lock. Not where somebody else may lock the same resource with another requester: he would
 * no longer be kept out. Nor where a lock of `set_lock` may be given back by another process, or the retries end: callers would see `:aborted` for
 * the first time.
 */
function fixOf(file: FileFacts, pair: Tuple, project: ProjectFacts | undefined): Fix | undefined {
  const written = textOf(file, pair.range);
  const resource = resourceOf(file, pair);
  const edits: TextEdit[] = [];
  for (const { name, args } of callsTo(file, locking)) {
    const [id] = args;
    const other = id && definitionOf(file, id);
    if (other?.kind !== 'tuple' || textOf(file, other.range) !== written) {
      if (mayEqual(resourceOf(file, other), resource)) return undefined;
      continue;
    }
    const isOwn = id === other || isOnlyUse(file, id);
    if (name !== 'trans' || args.length > 3 || !isOwn) return undefined;
    edits.push(replace(other.range, `{${written}, self()}`));
  }
  const locks = locking.flatMap((name) => project?.code.gatherCalling(name, locksIn) ?? []);
  if (locks.some((lock) => lock.path !== file.path && mayEqual(lock.resource, resource))) return undefined;
  return { title: 'Use `self()` as the requester', edits };
}

/** The same edit at every use of the id in the file, where it changes what callers have to do. None if other code locks the same resource. */
function requesterSuggestions(file: FileFacts, pair: Tuple, project: ProjectFacts | undefined): readonly Suggestion[] {
  const resource = resourceOf(file, pair);
  const isSame = (other: Shape) => other !== null && mayEqual(other, resource);
  const users = callsTo(file, locking).flatMap((call) => {
    const [id] = call.args;
    return id && isSame(resourceOf(file, definitionOf(file, id))) ? { call, id } : [];
  });
  const locks = locking.flatMap((name) => project?.code.gatherCalling(name, locksIn) ?? []);
  if (users.some(({ call }) => hasRealRequester(file, call)) || locks.some((lock) => lock.path !== file.path && isSame(lock.resource)))
    return [];
  const duty = users.some(({ call }) => call.name !== 'trans')
    ? 'the same process must release the lock'
    : 'callers may now fail to get the lock';
  const edits = users.map(({ id }) => replace(id.range, `{${codeOf(file, id.range)}, self()}`));
  return suggest(`Use \`self()\` as the requester (${duty})`, ...edits);
}

const locking = [':global.trans', ':global.set_lock', ':global.del_lock'];

/** A constant or a tuple; `null` where it is not known. */
type Shape = string | null | { readonly items: readonly Shape[] };

const locksIn = (file: FileFacts) =>
  callsTo(file, locking).map(({ args: [id] }) => ({ path: file.path, resource: resourceOf(file, id && definitionOf(file, id)) }));

const resourceOf = (file: FileFacts, id: Expr | undefined): Shape =>
  id?.kind === 'tuple' && id.items[0] ? shapeOf(file, id.items[0]) : null;

function shapeOf(file: FileFacts, written: Expr, depth = 3): Shape {
  const e = definitionOf(file, written);
  if (e.kind === 'tuple' && depth > 0) return { items: e.items.map((item) => shapeOf(file, item, depth - 1)) };
  return constantOf(file, e) ?? null;
}

function mayEqual(a: Shape, b: Shape): boolean {
  if (a === null || b === null) return true;
  if (typeof a === 'string' || typeof b === 'string') return a === b;
  return a.items.length === b.items.length && a.items.every((item, i) => mayEqual(item, b.items[i] ?? null));
}
