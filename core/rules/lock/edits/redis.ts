/** Suggestions for a Redis lock: acquire it atomically, add a TTL, and check the holder's token on release. */

import { statementOf, usesOfValue } from '../../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { descendants, type Expr, isUnderscored, isVariable, tagOf } from '../../../elixir/ir';
import { appendItem, isSigil, replace } from '../../../lint/edits/basic';
import { clauseCode, codeOf, elixir, replaceCode, suggestFix, suggestTemplate } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { type PlaceholderValue, placeholderValue } from '../../../lint/edits/settings';
import { caseOnCallCode, failureCodeAt, restOfBlock } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import type { TextEdit } from '../../../text/positions';
import { type RedisCommand, setsExpiry } from '../analysis/redis';

const ttlPlaceholder = (file: FileFacts, project: ProjectFacts | undefined): PlaceholderValue =>
  placeholderValue(file, project, 'lock_ttl', 'a TTL in milliseconds that is longer than the work');

/** Appends arguments to a command, one per line if the list is laid out that way. */
function appendItems(file: FileFacts, { list }: RedisCommand, items: readonly string[]): TextEdit | undefined {
  const edit = appendItem(file, list, '');
  return edit && { ...edit, newText: edit.newText + items.join(edit.newText) };
}

export function expirySuggestions(file: FileFacts, lock: RedisCommand, project: ProjectFacts | undefined): readonly Suggestion[] {
  const ttl = ttlPlaceholder(file, project);
  const title = { title: 'Add a TTL to the lock', caveat: ttl.request };
  if (lock.verb === 'SET') return suggestTemplate(title, appendItems(file, lock, ['"PX"', ttl.code]));
  // `SET … NX` returns "OK" or nil where `SETNX` returns 1 or 0, so every check of the reply must be found and updated.
  const [call, verb] = [parentOf(file, lock.list), lock.list.items[0]];
  if (call?.kind !== 'call' || !verb) return [];
  const tests = usesOfValue(file, call).flatMap((use): readonly (Expr | undefined)[] => {
    if (use.kind === 'matched') return use.patterns;
    if (use.kind !== 'operand') return [undefined];
    const { by } = use;
    return by.kind === 'binary' && /^[=!]==?$/.test(by.operator) ? [by.left === use.at ? by.right : by.left] : [undefined];
  });
  const replies = tests.flatMap((test) => {
    const reply = test?.kind === 'tuple' ? (tagOf(test) === 'ok' ? test.items[1] : null) : test;
    if (reply === null || isUnderscored(reply)) return [];
    return [reply?.kind === 'integer' ? replace(reply.range, reply.value === 1 ? '"OK"' : 'nil') : undefined];
  });
  return suggestTemplate(title, replace(verb.range, '"SET"'), appendItems(file, lock, ['"NX"', '"PX"', ttl.code]), ...replies);
}

/** Suggests adding `NX` to a `SET` that follows a `GET`, and checking the reply. Supports `Redix.command` and `Redix.command!`. */
export function setIfAbsentSuggestions(file: FileFacts, write: RedisCommand, project: ProjectFacts | undefined): readonly Suggestion[] {
  const ttl = setsExpiry(file, write) ? undefined : ttlPlaceholder(file, project);
  const call = parentOf(file, write.list);
  const added = appendItems(file, write, ttl ? ['"NX"', '"PX"', ttl.code] : ['"NX"']);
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
  return suggestTemplate({ title: 'Take the lock with NX', caveat: ttl?.request }, replaceCode(file, rest.range, code));
}

/**
 * Suggests releasing the lock with a compare-and-delete script. Empty if there is no token to compare: all holders store the same value, or
 * it is not in scope at the release.
 */
export function compareAndDeleteSuggestions(file: FileFacts, release: RedisCommand, lock: RedisCommand): readonly Suggestion[] {
  const [[token], own, call] = [lock.rest, functionClauseOf(file, release.list), parentOf(file, release.list)];
  if (token?.kind !== 'variable' || !own || !call || release.rest.length > 0 || isSigil(file, release.list)) return [];
  const isInScope =
    own === functionClauseOf(file, lock.list) ||
    own.clause.patterns.some((p) => [...descendants(p)].some((e) => isVariable(e, token.name)));
  if (!isInScope) return [];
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
