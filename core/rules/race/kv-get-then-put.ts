import { runnersOf } from '../../analysis/calls/call-graph';
import { isOneOff, mayBeCallback } from '../../analysis/processes/entry-points';
import { agentUpdates } from '../../analysis/stores/agent-updates';
import { changesValue, type LostUpdate, lostUpdates } from '../../analysis/stores/lost-updates';
import { isNamed, namedUpdates } from '../../analysis/stores/named-updates';
import { writeVerbs } from '../../analysis/stores/operations';
import { codeAround } from '../../analysis/summaries/project-code';
import { precedes } from '../../analysis/values/data-flow';
import { namesLock } from '../../analysis/values/name-words';
import { allOrigins, originsOf } from '../../analysis/values/origins';
import { exprsIn, type FileFacts, type FunctionClause, functionClauseOf, onceFor } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { stringValue } from '../../elixir/ir';
import { functionsWhere, libraryFunctionOf } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { isHarmless } from './analysis/harmless-updates';
import { mayLoseUpdate, writesStore } from './analysis/store-words';
import { libraryStores, overwriting, redisCommandOf } from './analysis/stores';
import { mayHaveOneWriter, unlessOneWriter } from './analysis/writers';
import { lostUpdateSuggestions } from './edits/lost-update';

export default {
  id: 'kv-get-then-put',
  summary: 'A value in a shared store is read, changed and written back, so concurrent updates are lost.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    Two processes or nodes read the same value, both change it and both write, so the later write overwrites the earlier one. Stock is sold twice, a
    counter falls behind, or a settings map loses a key that was just added.

    Reported where the written value is computed from the value read under the same key. The store may be an \`Agent\`, \`Cachex\`,
    \`ConCache\`, Nebulex, Redis, \`:persistent_term\`, \`:counters\`, \`:atomics\`, \`CubDB\` or registry metadata; a server that is sent
    \`{:get, key}\` and then \`{:put, key, value}\`; a module called through \`:rpc\` or \`:erpc\`; a \`:ra\` query followed by a command; or any
    module with a pair such as \`get\` and \`put\`, \`read\` and \`write\`, \`load\` and \`save\`, \`balance\` and \`set_balance\`.

    Not reported: filling a cache (the value does not depend on what was read), code under a transaction or lock, code that runs only in one server,
    in one server per key or at application start, a seqlock, test support, a table that is passed in, files, the process dictionary and pure data
    structures. It is information in a Mix task or a data migration, and where the known callers run in one server module that may have several
    processes. Several writes that depend on one read are one finding.

    The suggestion is the store's own atomic operation, where one is known. Otherwise there are two. A compare-and-set with a retry needs the store to
    provide that function, and is not offered where a retry would repeat a side effect. A \`:global.trans\` lock works with any store, but only if every
    writer takes it, and each side of a partition gets its own lock. It is not offered around calls to a database or another service, which both sides
    can still reach, or where the write is asynchronous. It also needs connected nodes, so for an external store in a project with no sign of a
    cluster it is only the second choice.`,
  references: [
    'https://hexdocs.pm/elixir/Agent.html#get_and_update/3',
    'https://hexdocs.pm/cachex/Cachex.html#get_and_update/4',
    'https://redis.io/docs/latest/develop/use/transactions/',
  ],
  examples: [
    {
      title: "A project's own storage",
      bad: `
        defmodule Inventory.Stock do
          alias Inventory.Storage

          def decrement(key) do
            value = Storage.get(key)
            Storage.put(key, value - 1)
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
      suggested: [
        `
        defmodule Inventory.Stock do
          alias Inventory.Storage

          def decrement(key) do
            value = Storage.get(key)
            # Must return {:error, :conflict} if the stored value is no longer \`value\`.
            case Storage.compare_and_set(key, value, value - 1) do
              {:error, :conflict} -> decrement(key)
              result -> result
            end
          end
        end`,
        `
        defmodule Inventory.Stock do
          alias Inventory.Storage

          def decrement(key) do
            :global.trans({{Storage, key}, self()}, fn ->
              value = Storage.get(key)
              Storage.put(key, value - 1)
            end)
          end
        end`,
      ],
    },
    {
      title: 'A retry would send the mail again, and both sides of a partition would get a lock',
      bad: `
        def charge(id, mail) do
          credit = Store.get(id)
          Mailer.deliver(mail)
          Store.put(id, credit - 1)
        # ^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [],
    },
    {
      title: 'A cache',
      bad: `
        def bump(key) do
          {:ok, n} = Cachex.get(:counts, key)
          Cachex.put(:counts, key, (n || 0) + 1)
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        def bump(key) do
          Cachex.transaction!(:counts, [key], fn _cache ->
            {:ok, n} = Cachex.get(:counts, key)
            Cachex.put(:counts, key, (n || 0) + 1)
          end)
        end`,
      ],
    },
    {
      title: 'Two separate calls to an Agent',
      bad: `
        def next(agent) do
          n = Agent.get(agent, & &1)
          Agent.update(agent, fn _ -> n + 1 end)
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        def next(agent) do
          Agent.update(agent, fn n -> n + 1 end)
        end`,
      ],
    },
    {
      title: 'Redis',
      bad: `
        def visit(conn, id) do
          {:ok, n} = Redix.command(conn, ["GET", "visits:#{id}"])
          Redix.command(conn, ["SET", "visits:#{id}", String.to_integer(n) + 1])
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        def visit(conn, id) do
          with {:ok, _count} <- Redix.command(conn, ["INCRBY", "visits:#{id}", 1]) do
            {:ok, "OK"}
          end
        end`,
      ],
    },
    {
      title: 'Only one known server calls it',
      severity: 'info',
      project: {
        'lib/gossip.ex': 'defmodule Gossip do\n  use GenServer\n  def handle_info(message, _), do: {:noreply, Inbox.add(message)}\nend',
      },
      bad: `
        defmodule Inbox do
          def add(message), do: Store.put(:inbox, [message | Store.get(:inbox)])
          #                     ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    { title: 'One atomic update', good: 'Cachex.get_and_update(:counts, key, fn n -> {:commit, (n || 0) + 1} end)' },
    {
      title: 'Filling a cache',
      good: `
        def user(id) do
          case Cachex.get(:users, id) do
            {:ok, nil} ->
              user = Repo.get(User, id)
              Cachex.put(:users, id, user)
              user

            {:ok, user} ->
              user
          end
        end`,
    },
    {
      title: 'In a transaction of the store',
      good: `
        Cachex.transaction(:counts, [key], fn cache ->
          {:ok, n} = Cachex.get(cache, key)
          Cachex.put(cache, key, n + 1)
        end)`,
    },
    {
      title: 'A data structure, not a store',
      good: `
        def bump(cache, key) do
          n = LRUCache.get(cache, key)
          cache = LRUCache.put(cache, key, n + 1)
          {n, cache}
        end`,
    },
    {
      title: 'A write that fails when the version has changed',
      good: `
        def decrement(key) do
          {:ok, value, version} = Storage.get_with_version(key)
          Storage.put_if_version(key, value - 1, version)
        end`,
    },
    {
      title: 'The agent applies the change itself',
      good: 'Agent.update(agent, &(&1 + 1))',
    },
    {
      title: 'An Agent that is local to the function',
      good: `
        def collector(callback) do
          {:ok, agent} = Agent.start_link(fn -> [] end)

          fn chunk ->
            before = Agent.get(agent, & &1)
            Agent.update(agent, fn _ -> callback.(before, chunk) end)
          end
        end`,
    },
    {
      title: 'An array that the caller owns',
      severity: 'info',
      bad: `
        def mark(%{bits: bits}, index, mask) do
          word = :atomics.get(bits, index)
          :atomics.put(bits, index, Bitwise.bor(word, mask))
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'Settings are merged into the application environment through helpers',
      good: `
        defmodule Shop.Batches do
          def configure(options), do: put_config(:flush, Keyword.merge(get_config(:flush), options))

          defp get_config(key), do: Application.fetch_env!(:shop, key)
          defp put_config(key, value), do: Application.put_env(:shop, key, value)
        end`,
    },
  ],
  triggers: {
    calls: ['Agent.update', 'Agent.cast', ...functionsWhere(({ commands }) => commands), ...overwriting],
    parts: writeVerbs.split('|'),
    pattern: writesStore,
    when: ({ text }) => mayLoseUpdate(text),
  },

  *check(file, { project }) {
    const code = codeAround(file, project);
    const known = libraryStores(file)
      .flatMap((api) => lostUpdates(file, api))
      .filter(({ read, write }) => changesValue(file, write.value, read.call))
      .filter(({ write }) => !(libraryFunctionOf(write.call)?.settled && mayBeCallback(file, write.call)));
    const updates = [...known, ...namedUpdates(code, file), ...agentUpdates(file)].filter((update) => !takesOwnLock(file, update));
    for (const update of updates) {
      if (isHarmless(file, update, updates)) continue;
      const { read, write } = update;
      const [got, put] = isNamed(update)
        ? [update.reading, update.writing].map(({ name, call }) => (call.name === `${name}!` ? call.name : name))
        : [read, write].map(({ call }) => redisCommandOf(file, call)?.verb ?? call.name);
      const remedy = write.call.module === 'Agent' ? '`Agent.get_and_update/3`' : libraryFunctionOf(write.call)?.atomic;
      const defect = `Lost update: \`${got}\` followed by \`${put}\` is not atomic.`;
      yield {
        range: write.call.range,
        about: `read ${read.call.id}`,
        ...(isOnArray(write.call) && { formerRule: 'atomics-read-modify-write' }),
        message: `${defect} Use ${remedy ?? 'an atomic update, a compare-and-set or a lock'}.`,
        related: [{ message: 'The value is read here.', range: read.call.range }],
        suggestions: () => lostUpdateSuggestions(code, file, update, updates, project),
        ...((isOneOff(file, write.call) || isGivenArray(file, write.call) || mayHaveOneWriter(code, file, write.call)) && {
          severity: 'info',
        }),
        ...unlessOneWriter(file, write.call, project),
      };
    }
  },
} satisfies Rule;

const isOnArray = ({ module }: Call): boolean => module === ':atomics' || module === ':counters';

/** An `:atomics` or `:counters` array inside a struct that the caller passes in is often private to one process, as a mutable array. */
function isGivenArray(file: FileFacts, call: Call): boolean {
  const [array] = call.args;
  return (
    isOnArray(call) &&
    array !== undefined &&
    allOrigins(originsOf(file, array), (origin) => origin.kind === 'field' || (origin.kind === 'parameter' && origin.path.length > 0))
  );
}

/** `Lock.acquire(key)` or Redis's `WATCH` or `SET … NX` before the read, or `Mutex.under(…)` around it. */
function takesOwnLock(file: FileFacts, { read }: LostUpdate): boolean {
  const clause = functionClauseOf(file, read.call);
  const locks = clause ? locksIn(clause, file) : [];
  return runnersOf(file, read.call).some(namesLock) || locks.some((lock) => precedes(file, lock, read.call));
}

const locksIn = onceFor((clause: FunctionClause, file: FileFacts) =>
  exprsIn(file, clause).filter((e) =>
    e.kind === 'call'
      ? e.module !== ':global' && namesLock(e.local ? e.name : `${e.module}.${e.name}`)
      : /^(?:WATCH|NX|SETNX)$/i.test(stringValue(e) ?? ''),
  ),
);
