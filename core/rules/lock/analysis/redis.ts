/** Parses Redis commands written as list literals, such as `["SET", key, value, "NX"]`. */

import { sameValue } from '../../../analysis/values/data-flow';
import { collect, type FileFacts, parentOf } from '../../../elixir/facts';
import { type Expr, type List, stringValue } from '../../../elixir/ir';

export interface RedisCommand {
  readonly list: List;
  /** The command name in upper case, such as `SET`. */
  readonly verb: string;
  readonly key: Expr;
  /** The arguments after the key. */
  readonly rest: readonly Expr[];
}

const knownCommandNames: ReadonlySet<string> = new Set([
  'GET',
  'EXISTS',
  'WATCH',
  'SET',
  'SETNX',
  'DEL',
  'UNLINK',
  'EVAL',
  'EVALSHA',
  'EXPIRE',
  'PEXPIRE',
  'EXPIREAT',
  'PEXPIREAT',
]);

/** Returns the file's commands that are listed in `knownCommandNames`, in source order. */
export function redisCommandsIn(file: FileFacts): readonly RedisCommand[] {
  return collect(file.exprs, commandOf);
}

function commandOf(list: Expr): readonly RedisCommand[] {
  if (list.kind !== 'list') return [];
  const verb = stringValue(list.items[0])?.toUpperCase();
  const [, key, ...rest] = list.items;
  return verb !== undefined && key && knownCommandNames.has(verb) ? [{ list, verb, key, rest }] : [];
}

/** Whether a command sets its key only when it does not exist. */
export function setsIfAbsent({ verb, rest }: RedisCommand): boolean {
  return verb === 'SETNX' || (verb === 'SET' && rest.some((e) => optionOf(e) === 'NX'));
}

/** Whether the key gets a TTL from this command or another one in the same pipeline. Undefined if the options are not all known. */
export function setsExpiry(file: FileFacts, command: RedisCommand): boolean | undefined {
  const options = command.verb === 'SET' ? command.rest.slice(1) : [];
  if (options.some((e) => /^(?:EX|PX|EXAT|PXAT|KEEPTTL)$/.test(optionOf(e) ?? ''))) return true;
  const pipeline = parentOf(file, command.list);
  const others = pipeline?.kind === 'list' ? pipeline.items.flatMap(commandOf) : [];
  if (others.some((c) => /EXPIRE/.test(c.verb) && isSameKey(file, c.key, command.key))) return true;
  return command.list.tail || options.some((e) => optionOf(e) === undefined && e.kind !== 'integer') ? undefined : false;
}

/** Whether two key expressions have the same value or the same source text. The text comparison also works across functions. */
export function isSameKey(file: FileFacts, a: Expr, b: Expr): boolean {
  const spelled = (e: Expr | string): string => {
    if (typeof e === 'string') return e;
    return e.kind === 'string' ? e.parts.map(spelled).join('') : `#{${file.text.slice(e.range.start, e.range.end)}}`;
  };
  return sameValue(file, a, b) || spelled(a) === spelled(b);
}

const optionOf = (e: Expr): string | undefined => stringValue(e)?.toUpperCase();
