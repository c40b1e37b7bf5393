import { functionWords, namesLease, wordsIn, wordsOf } from '../../analysis/words';
import { type FileFacts, functionClauseOf, groupBy, moduleOf } from '../../elixir/facts';
import { descendants, type Expr } from '../../elixir/ir';
import type { Finding, Rule } from '../../lint/rule';
import { expires, isSameKey, type RedisCommand, redisCommandsIn, setsOnce } from './shared/redis';
import { compareAndDeleteSuggestions, expirySuggestions, setOnceSuggestions } from './shared/redis-suggestion';

export default {
  id: 'redis-lock-unsafe',
  summary: 'Lock in Redis that two can take, that never expires, or that anyone’s release takes away.',
  category: 'availability',
  severity: 'error',
  hasSuggestions: true,
  rationale: `
    A lock in Redis needs three things that are easily left out.

    - **One command that takes it.** Between \`GET\` and \`SET\` another node finds it free, too.
    - **A time to live, set by the same command.** A holder that crashes, or loses its connection, never releases: without \`PX\`
      the key stays and everyone waits for ever. \`SETNX\` followed by \`EXPIRE\` leaves the gap between the two.
    - **A token, compared when it is released.** A holder that was slow finds its lock expired and taken by another; a plain \`DEL\`
      then takes away the other's lock, and a third one enters. Compare and delete in one script:
      \`if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end\`.

    Even so it is a lock for efficiency: one that was slow may still write after its time. What must not be written twice needs a
    fencing token that the storage compares.

    Silent where \`SET … NX\` only marks or caches something, which is told by names, and where the release is a script.`,
  references: [
    'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/',
    'https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html',
  ],
  examples: [
    {
      title: 'Held for ever by who crashed',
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
      title: 'The old command, and a gap before it expires',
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
      title: 'Anyone’s release',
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
      title: 'A mark that something was seen is no lock',
      good: `
        defmodule Shop.Webhooks do
          def first?(conn, event_id) do
            Redix.command(conn, ["SET", "seen:#{event_id}", "1", "NX"]) == {:ok, "OK"}
          end

          def forget(conn, event_id), do: Redix.command(conn, ["DEL", "seen:#{event_id}"])
        end`,
    },
    {
      title: 'Taken by a read and then a write',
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
      title: 'Callers read the reply of the old command',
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
        message: 'A holder that crashes keeps this lock for ever. Let it expire by the same command: `"NX", "PX", ttl`.',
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
          'A holder whose lock has expired deletes the lock of the next one here. ' +
          'Delete it by a script, and only while it still holds your own token.',
        related: [{ message: 'The lock expires by itself.', range: lock.list.range }],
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
      message: 'Two nodes can both find this lock free, and both take it. Take it with one `SET` that has `"NX"`, and check its answer.',
      related: [{ message: 'It is found free here.', range: read.list.range }],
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
