import { functionWords, isLeaseName, splitIntoWords, wordsOfExprs } from '../../analysis/values/name-words';
import { type FileFacts, functionClauseOf, groupBy, moduleOf, onceFor } from '../../elixir/facts';
import { descendants, type Expr } from '../../elixir/ir';
import { noEdit, offering } from '../../lint/edits/attempt';
import type { Finding, Rule } from '../../lint/rule';
import { isSameKey, type RedisCommand, redisCommandsIn, setsExpiry, setsIfAbsent } from './analysis/redis';
import { compareAndDeleteSuggestions, setIfAbsentSuggestions } from './edits/redis';

export default {
  id: 'redis-lock-unsafe',
  summary: 'A Redis lock is not acquired atomically, never expires, or is released without checking its owner.',
  category: 'availability',
  designKind: 'lock',
  severity: 'error',
  hasSuggestions: true,
  whyNoEdit: 'The edit covers only a `SET` with an expiry in a `Redix.command` whose reply is not used.',
  triggers: { words: ['SETNX', 'NX', 'setnx', 'nx', 'SET'] },

  *check(file) {
    const commands = redisCommandsIn(file);
    const locks = commands.filter((command) => setsIfAbsent(command) && isLock(file, command));
    // If the file acquires a lock with `NX`, assume that a plain `SET` only renews it.
    if (locks.length === 0) yield* checkThenSetFindings(file, commands);
    for (const lock of locks) {
      // A key that is never deleted may be a permanent "done" marker rather than a lock.
      const deleted = commands.some(
        ({ verb, key }) => verb.startsWith('EVAL') || (/^(?:DEL|UNLINK)$/.test(verb) && isSameKey(file, lock.key, key)),
      );
      if (setsExpiry(file, lock) !== false) continue;
      yield {
        range: lock.list.range,
        ...(!deleted && { severity: 'info' as const }),
        message:
          'Redis lock acquired without a TTL: if the holder crashes, it is never released. Set the expiry in the same `SET` command: `"NX", "PX", ttl`.',
        whyNoEdit: () => noEdit('Only you know how long the work may take, and what must happen if the lock expires before it ends.'),
      };
    }
    const evals = commands.filter(({ verb }) => verb.startsWith('EVAL'));
    const scripts = groupBy(evals, ({ list }) => moduleOf(file, list));
    const scriptFor = onceFor(({ list, key }: RedisCommand) =>
      scripts.get(moduleOf(file, list))?.find(({ rest: [, ...keys] }) => keys.length === 0 || keys.some((e) => isSameKey(file, e, key))),
    );
    const expiring = groupBy(
      locks.filter((lock) => setsExpiry(file, lock) === true),
      (lock) => moduleOf(file, lock.list),
    );
    for (const { verb, key, list, rest } of commands) {
      if (verb !== 'DEL' && verb !== 'UNLINK') continue;
      const module = moduleOf(file, list);
      const lock = expiring.get(module)?.find((l) => isSameKey(file, l.key, key));
      if (!lock) continue;
      const script = scriptFor(lock);
      yield {
        range: list.range,
        severity: scripts.has(module) ? 'info' : 'warning',
        silencedBy: script && { message: 'This script may release the same key.', range: script.list.range },
        message:
          'Unsafe Redis lock release: if the lock has expired, this deletes the next holder’s lock. ' +
          'Use a Lua script that deletes it only if it still holds your token.',
        related: [{ message: 'The lock is acquired with an expiry here.', range: lock.list.range }],
        ...offering(() => compareAndDeleteSuggestions(file, { list, verb, key, rest }, lock)),
      };
    }
  },
} satisfies Rule;

function* checkThenSetFindings(file: FileFacts, commands: readonly RedisCommand[]): Iterable<Finding> {
  for (const together of groupBy(commands, ({ list }) => functionClauseOf(file, list)).values()) {
    const [read, write] = together;
    if (!read || !/^(?:GET|EXISTS)$/.test(read.verb) || write?.verb !== 'SET' || setsExpiry(file, write) === undefined) continue;
    if (!isSameKey(file, read.key, write.key) || !isLock(file, write)) continue;
    yield {
      range: write.list.range,
      severity: 'warning',
      message:
        'Check-then-set race: two nodes can both find this Redis lock free and acquire it. Use a single `SET` with `"NX"`, and check the reply.',
      related: [{ message: 'The lock is checked here.', range: read.list.range }],
      suggestions: () => setIfAbsentSuggestions(file, write),
    };
  }
}

/** Whether the key, the function or the module is named after a lock or lease. */
function isLock(file: FileFacts, { key, list }: RedisCommand): boolean {
  const words = [
    ...wordsOfExprs(key),
    ...stringWordsIn(key),
    ...functionWords(file, list),
    ...splitIntoWords(moduleOf(file, list)?.name.split('.').slice(-1).join('') ?? ''),
  ];
  return words.some(isLeaseName);
}

function stringWordsIn(e: Expr): readonly string[] {
  return [...descendants(e)].flatMap((part) =>
    part.kind === 'string' ? part.parts.flatMap((p) => (typeof p === 'string' ? splitIntoWords(p) : [])) : [],
  );
}
