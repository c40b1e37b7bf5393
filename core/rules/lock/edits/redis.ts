/** Suggestions for a Redis lock: acquire it atomically, and check the holder's token on release. */

import { statementOf } from '../../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { descendants, isVariable } from '../../../elixir/ir';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { appendItem, isSigil, replace } from '../../../lint/edits/basic';
import { clauseCode, codeOf, elixir, replaceCode, suggestFix, suggestTemplate } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { caseOnCallCode, failureCodeAt, restOfBlock } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { type RedisCommand, setsExpiry } from '../analysis/redis';

/** Suggests adding `NX` to an expiring `SET` that follows a `GET`, and checking the reply. Supports `Redix.command` and `command!`. */
export function setIfAbsentSuggestions(file: FileFacts, write: RedisCommand): readonly Suggestion[] {
  if (!setsExpiry(file, write)) return [];
  const call = parentOf(file, write.list);
  const added = appendItem(file, write.list, '"NX"');
  if (call?.kind !== 'call' || call.module !== 'Redix' || !/^command!?$/.test(call.name) || !added || statementOf(file, call) !== call)
    return [];
  const rest = restOfBlock(file, call);
  const reply = (value: string) => (call.name === 'command' ? `{:ok, ${value}}` : value);
  const clauses = [
    clauseCode(reply('"OK"'), rest.code || reply('"OK"')),
    clauseCode(reply('nil'), failureCodeAt(file, call, ':locked', 'Could not acquire the lock')),
    ...(call.name === 'command'
      ? [clauseCode('{:error, reason}', failureCodeAt(file, call, 'reason', 'Redis failed: #{inspect(reason)}'))]
      : []),
  ];
  const code = caseOnCallCode(file, call, clauses, [added]);
  return suggestTemplate('Take the lock with NX', replaceCode(file, rest.range, code));
}

/**
 * Suggests releasing the lock with a compare-and-delete script. Empty if there is no token to compare: all holders store the same value, or
 * it is not in scope at the release.
 */
export function compareAndDeleteSuggestions(file: FileFacts, release: RedisCommand, lock: RedisCommand): Attempt {
  const [[token], own, call] = [lock.rest, functionClauseOf(file, release.list), parentOf(file, release.list)];
  if (token?.kind !== 'variable') return noEdit('No variable holds a token for this lock, which its release could compare.', lock.list);
  if (!own || !call || release.rest.length > 0 || isSigil(file, release.list))
    return noEdit('The edit covers only a `DEL` of one key, written as a list in a function.');
  const isInScope =
    own === functionClauseOf(file, lock.list) ||
    own.clause.patterns.some((p) => [...descendants(p)].some((e) => isVariable(e, token.name)));
  if (!isInScope) return noEdit('This token is not in scope where the lock is released.', token);
  const [statement, script] = [statementOf(file, call), freshName(file, call, 'delete_if_held')];
  const command = replace(release.list.range, `["EVAL", ${script}, 1, ${codeOf(file, release.key.range)}, ${token.name}]`);
  const code = elixir`
    ${script} = """
    if redis.call("get", KEYS[1]) ~= ARGV[1] then return 0 end
    return redis.call("del", KEYS[1])
    """

    ${codeOf(file, statement.range, [command])}`;
  return suggestFix('Delete the lock only if it still holds the token', replaceCode(file, statement.range, code));
}
