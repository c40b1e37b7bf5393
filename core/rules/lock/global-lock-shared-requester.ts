import { bindingOf, usesOf } from '../../analysis/values/bindings';
import { definitionOf } from '../../analysis/values/data-flow';
import { constantOf, optionsIn } from '../../analysis/values/evaluation/evaluate';
import { hasRealRequester } from '../../analysis/values/lock-arguments';
import { allOrigins, originsOf } from '../../analysis/values/origins';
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
  rationale: `
    A \`:global\` lock id is \`{resource, requester}\`, and the lock excludes only *other* requesters: a caller with the same requester is treated as the
    holder. If the second element is a constant or a key, all callers share it, and any number of them run the critical section at once, on one node
    or many. The lock adds latency but no mutual exclusion. \`{__MODULE__, key}\` is worse: the key was meant as the resource, and callers with
    *different* keys now wait for each other.

    Not reported where the requester is unknown or differs between callers: \`self()\`, a reference, a pid, or the node name where one process per node
    takes the lock.

    The fix keeps both values as the resource and makes the calling process the requester. It is unsafe, because callers now wait for each other, and
    a contended \`:global\` lock can take seconds. It is only a suggestion for \`set_lock\`, where the same process must then call \`del_lock\`, and with
    limited retries, where callers can now get \`:aborted\`.`,
  references: ['https://www.erlang.org/doc/apps/kernel/global.html#set_lock/3'],
  examples: [
    {
      title: 'The key is used as the requester',
      severity: 'warning',
      bad: `
        defmodule Shop.Queue do
          def pop(table) do
            :global.trans({__MODULE__, table}, fn -> pop_front(table) end)
            #                          ^^^^^
          end
        end`,
      good: `
        defmodule Shop.Queue do
          def pop(table) do
            :global.trans({{__MODULE__, table}, self()}, fn -> pop_front(table) end)
          end
        end`,
    },
    {
      title: 'A constant, through a variable',
      bad: `
        defmodule Shop.Import do
          def run(path) do
            lock = {:import, :only_one}
            :global.trans(lock, fn -> Import.file(path) end, [node() | Node.list()])
            #             ^^^^
          end
        end`,
      good: `
        defmodule Shop.Import do
          def run(path) do
            lock = {{:import, :only_one}, self()}
            :global.trans(lock, fn -> Import.file(path) end, [node() | Node.list()])
          end
        end`,
    },
    {
      title: 'Acquired and released',
      severity: 'warning',
      bad: `
        defmodule Shop.Import do
          def start(id) do
            :global.set_lock({:import, id})
            #                          ^^
          end

          def stop(id), do: :global.del_lock({:import, id})
        end`,
      suggested: [
        `
          defmodule Shop.Import do
            def start(id) do
              :global.set_lock({{:import, id}, self()})
            end

            def stop(id), do: :global.del_lock({{:import, id}, self()})
          end`,
      ],
    },
    {
      title: 'The calling process, a reference, an owner',
      good: `
        defmodule Shop.Queue do
          def pop(table), do: :global.trans({{:queue, table}, self()}, fn -> pop_front(table) end)
          def lock(id, owner_pid), do: :global.set_lock({{:queue, id}, owner_pid})

          def once(id) do
            me = {node(), make_ref()}
            :global.trans({id, me}, fn -> run(id) end)
          end
        end`,
    },
    {
      title: 'One process per node takes the lock',
      good: `
        defmodule Shop.Peer do
          def lead?(name), do: :global.set_lock({name, node()}, [node() | Node.list()], 0)
        end`,
    },
    {
      title: 'A registered name is unique with or without the lock',
      good: `
        defmodule Maps.Cleaner do
          use GenServer

          def start_link(_options) do
            :global.trans({__MODULE__, __MODULE__}, fn ->
              case GenServer.start_link(__MODULE__, :ok, name: {:global, __MODULE__}) do
                {:error, {:already_started, _pid}} -> :ignore
                started -> started
              end
            end)
          end
        end`,
    },
  ],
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
        ...(!allOrigins(originsOf(file, requester), ({ kind }) => kind === 'constant') && { severity: 'warning' }),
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
    const binding = id?.kind === 'variable' ? bindingOf(file, id) : undefined;
    const isOwn = id === other || (binding !== undefined && usesOf(file, binding).length === 1);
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
