import { functionWords, namesLease, wordsIn, wordsOf } from '../../analysis/values/name-words';
import { type FileFacts, functionClauseOf, groupBy, moduleOf } from '../../elixir/facts';
import { descendants, type Expr } from '../../elixir/ir';
import type { Finding, Rule } from '../../lint/rule';
import { expires, isSameKey, type RedisCommand, redisCommandsIn, setsOnce } from './analysis/redis';
import { compareAndDeleteSuggestions, expirySuggestions, setOnceSuggestions } from './edits/redis';

export default {
  id: 'redis-lock-unsafe',
  summary: 'A Redis lock is not acquired atomically, never expires, or is released without checking its owner.',
  category: 'availability',
  severity: 'error',
  hasSuggestions: true,
  rationale: `
    A Redis lock needs three things that are easy to omit.

    - **A single command to acquire it.** Between \`GET\` and \`SET\`, another node can also find it free.
    - **A TTL, set by the same command.** A holder that crashes or loses its connection never releases the lock. Without \`PX\` the key stays, and all
      other clients wait forever. \`SETNX\` followed by \`EXPIRE\` leaves a gap between the two commands.
    - **A token, checked on release.** A slow holder's lock can expire and be acquired by another client. A plain \`DEL\` then deletes that client's
      lock, and a third one enters. Compare and delete in one script: \`if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1])
      end\`.

    Even then the lock only avoids duplicate work: a slow holder may still write after it has expired. Writes that must not happen twice need a
    fencing token that the storage checks.

    Not reported where the names show that \`SET … NX\` only marks or caches something, or where a script releases the lock.`,
  references: [
    'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/',
    'https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html',
  ],
  examples: [
    {
      title: 'Held forever after a crash',
      severity: 'info',
      bad: `
        defmodule Shop.Lock do
          def acquire(conn, id, token) do
            Redix.command(conn, ["SET", "lock:#{id}", token, "NX"])
            #                   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
      good: `
        defmodule Shop.Lock do
          def acquire(conn, id, token) do
            Redix.command(conn, ["SET", "lock:#{id}", token, "NX", "PX", "10000"])
          end
        end`,
      suggested: [
        `
          defmodule Shop.Lock do
            def acquire(conn, id, token) do
              Redix.command(conn, ["SET", "lock:#{id}", token, "NX", "PX", 30_000])
            end
          end`,
      ],
    },
    {
      title: '`SETNX`, with a gap before `EXPIRE`',
      severity: 'info',
      bad: `
        defmodule Shop.Lock do
          def acquire(conn, key) do
            {:ok, 1} = Redix.command(conn, ["SETNX", key, "1"])
            #                              ^^^^^^^^^^^^^^^^^^^
            Redix.command(conn, ["EXPIRE", key, "10"])
          end
        end`,
      suggested: [
        `
          defmodule Shop.Lock do
            def acquire(conn, key) do
              {:ok, "OK"} = Redix.command(conn, ["SET", key, "1", "NX", "PX", 30_000])
              Redix.command(conn, ["EXPIRE", key, "10"])
            end
          end`,
      ],
    },
    {
      title: 'Released without checking the owner',
      severity: 'warning',
      bad: `
        defmodule Shop.Lock do
          def acquire(conn, key, token) do
            Redix.command(conn, ["SET", key, token, "NX", "PX", "10000"])
          end

          def release(conn, key), do: Redix.command(conn, ["DEL", key])
          #                                               ^^^^^^^^^^^^
        end`,
      suggested: [
        `
          defmodule Shop.Lock do
            def acquire(conn, key, token) do
              Redix.command(conn, ["SET", key, token, "NX", "PX", "10000"])
            end

            def release(conn, key, token) do
              delete_if_held = """
              if redis.call("get", KEYS[1]) ~= ARGV[1] then return 0 end
              return redis.call("del", KEYS[1])
              """

              Redix.command(conn, ["EVAL", delete_if_held, 1, key, token])
            end
          end`,
      ],
    },
    {
      title: 'Expires, and is released by its holder only',
      good: `
        defmodule Shop.Lock do
          @release ~S|if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end|

          def acquire(conn, key, token) do
            Redix.command(conn, ["SET", key, token, "NX", "PX", "10000"])
          end

          def release(conn, key, token) do
            Redix.command(conn, ["EVAL", @release, "1", key, token])
          end
        end`,
    },
    {
      title: 'Set and expired in one transaction',
      good: `
        defmodule Shop.Lock do
          def acquire(conn, key) do
            Redix.transaction_pipeline(conn, [["SETNX", key, "1"], ["EXPIRE", key, "10"]])
          end
        end`,
    },
    {
      title: 'A deduplication marker is not a lock',
      good: `
        defmodule Shop.Webhooks do
          def first?(conn, event_id) do
            Redix.command(conn, ["SET", "seen:#{event_id}", "1", "NX"]) == {:ok, "OK"}
          end

          def forget(conn, event_id), do: Redix.command(conn, ["DEL", "seen:#{event_id}"])
        end`,
    },
    {
      title: 'Acquired by a read and then a write',
      severity: 'warning',
      bad: `
        def lock(conn, key, token) do
          with {:ok, nil} <- Redix.command(conn, ["GET", key]) do
            Redix.command(conn, ["SET", key, token, "PX", 5_000])
            #                   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
      good: 'def lock(conn, key, token), do: Redix.command!(conn, ["SET", key, token, "NX", "PX", 5_000]) == "OK"',
      suggested: [
        `
          def lock(conn, key, token) do
            with {:ok, nil} <- Redix.command(conn, ["GET", key]) do
              case Redix.command(conn, ["SET", key, token, "PX", 5_000, "NX"]) do
                {:ok, "OK"} -> {:ok, "OK"}
                {:ok, nil} -> {:error, :locked}
                {:error, reason} -> {:error, reason}
              end
            end
          end`,
      ],
    },
    {
      title: 'Callers read the reply of `SETNX`',
      severity: 'info',
      bad: `
        def lock(conn, key), do: Redix.command(conn, ["SETNX", key, "1"])
        #                                            ^^^^^^^^^^^^^^^^^^^`,
      suggested: [],
    },
  ],
  triggers: { words: ['SETNX', 'NX', 'setnx', 'nx', 'SET'] },

  *check(file) {
    const commands = redisCommandsIn(file);
    const locks = commands.filter((command) => setsOnce(command) && isLock(file, command));
    // Beside a lock that is taken properly, a plain `SET` renews it.
    if (locks.length === 0) yield* takenInTwoSteps(file, commands);
    for (const lock of locks) {
      // What nobody deletes may mark what was done once and for all.
      const deleted = commands.some(
        ({ verb, key }) => verb.startsWith('EVAL') || (/^(?:DEL|UNLINK)$/.test(verb) && isSameKey(file, lock.key, key)),
      );
      if (expires(file, lock) !== false) continue;
      yield {
        range: lock.list.range,
        ...(!deleted && { severity: 'info' as const }),
        message:
          'Redis lock acquired without a TTL: if the holder crashes, it is never released. Set the expiry in the same `SET` command: `"NX", "PX", ttl`.',
        suggestions: () => expirySuggestions(file, lock),
      };
    }
    const byModule = groupBy(commands, (command) => moduleOf(file, command.list));
    const expiring = groupBy(
      locks.filter((lock) => expires(file, lock) === true),
      (lock) => moduleOf(file, lock.list),
    );
    for (const { verb, key, list, rest } of commands) {
      if (verb !== 'DEL' && verb !== 'UNLINK') continue;
      const module = moduleOf(file, list);
      const lock = expiring.get(module)?.find((l) => isSameKey(file, l.key, key));
      if (!lock || byModule.get(module)?.some((c) => c.verb.startsWith('EVAL'))) continue;
      yield {
        range: list.range,
        severity: 'warning',
        message:
          'Unsafe Redis lock release: if the lock has expired, this deletes the next holder’s lock. ' +
          'Use a Lua script that deletes it only if it still holds your token.',
        related: [{ message: 'The lock is acquired with an expiry here.', range: lock.list.range }],
        suggestions: () => compareAndDeleteSuggestions(file, { list, verb, key, rest }, lock),
      };
    }
  },
} satisfies Rule;

function* takenInTwoSteps(file: FileFacts, commands: readonly RedisCommand[]): Iterable<Finding> {
  for (const together of groupBy(commands, ({ list }) => functionClauseOf(file, list)).values()) {
    const [read, write] = together;
    if (!read || !/^(?:GET|EXISTS)$/.test(read.verb) || write?.verb !== 'SET' || expires(file, write) === undefined) continue;
    if (!isSameKey(file, read.key, write.key) || !isLock(file, write)) continue;
    yield {
      range: write.list.range,
      severity: 'warning',
      message:
        'Check-then-set race: two nodes can both find this Redis lock free and acquire it. Use a single `SET` with `"NX"`, and check the reply.',
      related: [{ message: 'The lock is checked here.', range: read.list.range }],
      suggestions: () => setOnceSuggestions(file, write, expires(file, write) === true),
    };
  }
}

/** Whether names or the key's text say that this is a lock. */
function isLock(file: FileFacts, { key, list }: RedisCommand): boolean {
  const words = [
    ...wordsOf(key),
    ...textIn(key),
    ...functionWords(file, list),
    ...wordsIn(moduleOf(file, list)?.name.split('.').slice(-1).join('') ?? ''),
  ];
  return words.some(namesLease);
}

function textIn(e: Expr): readonly string[] {
  return [...descendants(e)].flatMap((part) =>
    part.kind === 'string' ? part.parts.flatMap((p) => (typeof p === 'string' ? wordsIn(p) : [])) : [],
  );
}
