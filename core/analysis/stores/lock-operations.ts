/** Recognises operations that take a lock, from library calls and SQL or Redis commands rather than from the project's function names. */

import { ancestorsOf, enclosing, type FileFacts, onceFor, parentOf, textOf } from '../../elixir/facts';
import { type Call, calledName, type Expr, isAtom, isUnderscored, keywordValue, labelOf, stringValue, tupleItems } from '../../elixir/ir';
import { withBlankProse } from '../../elixir/tokens';
import { lockCalls, lockRequests } from '../../libraries/etcd';
import { type FunctionReference, hasAnyEffect, libraryModuleOf, modulesWithEffect } from '../../libraries/functions';
import { isOfMnesia } from '../../libraries/mnesia';
import { isOneOf } from '../../text/one-of';
import { constantOf } from '../values/evaluation/evaluate';
import { isIneffectiveLockCall, isLocalLock } from '../values/lock-arguments';
import { isLogged } from '../values/logging';
import { isResultUsed } from '../values/result-branches';

export interface Lock {
  /** The system that grants the lock. `session` and `transaction` are database locks; `node` is this node's memory or disk. */
  readonly grantor: 'session' | 'transaction' | 'redis' | 'service' | ':global' | 'mnesia' | 'library' | 'node';
  /** `scoped`: held while a callback runs. `held`: held until released. `watched`: optimistic, so a later write fails on a conflict. */
  readonly form: 'scoped' | 'held' | 'watched';
  /** Whether the call blocks until it has the lock. */
  readonly waits?: boolean;
}

/** Returns the lock that a call takes, or that a literal such as an SQL string requests. */
export const lockOf = (file: FileFacts, e: Expr): Lock | undefined => (e.kind === 'call' ? lockOfCall(file, e) : lockOfText(file, e));

/** Whether the library function runs its callback under a lock, or in an isolating transaction. */
export const isScopedLock = (call: FunctionReference): boolean =>
  call.module === ':global' ? call.name === 'trans' : call.module !== ':ets' && hasAnyEffect(call, 'isolates');

function lockOfCall(file: FileFacts, call: Call): Lock | undefined {
  const [name, { module = '', args }] = [calledName(call), call];
  if (isIneffectiveLockCall(file, call)) return undefined;
  const grantor = module === ':global' ? (isLocalLock(file, call) ? 'node' : module) : isOfMnesia(name) ? 'mnesia' : 'library';
  if (isScopedLock(call)) return { grantor, form: 'scoped' };
  if (name === ':global.set_lock') return { grantor, form: 'held', waits: args.length < 3 || constantOf(file, args[2]) === ':infinity' };
  if (hasAnyEffect(call, 'takes lock')) return { grantor, form: 'held', waits: call.name === 'await' };
  if (lockCalls.test(name)) return { grantor: 'service', form: 'held' };
  // If its result is ignored, `insert_new` only sets a default.
  if (name === ':ets.insert_new') return isResultUsed(file, call) ? { grantor: 'node', form: 'held' } : undefined;
  const hasNx = call.name.startsWith('set') && /Redi[sx]|Valkey/.test(module) && isAtom(keywordValue(args.at(-1), 'nx'), 'true');
  if (hasNx || /^set_?nx!?$/.test(call.name)) return { grantor: 'redis', form: 'held' };
  const isAdvisory = /^(?:pg_)?(?:try_)?advisory_(?:xact_)?lock[!?]?$/.test(call.name);
  return isAdvisory && modulesWithEffect('reads rows').includes(libraryModuleOf(module)) ? advisoryLockOf(call.name) : undefined;
}

const advisoryLockOf = (text: string): Lock => ({
  grantor: /_xact_/i.test(text) ? 'transaction' : 'session',
  form: 'held',
  waits: /\b(?:pg_)?advisory/i.test(text),
});

/** Matches the source of every call and literal that `lockOf` recognises. */
export const lockPrefilter =
  /lock|mutex|trans|isolat|activity|insert_new|FOR[ _](?:NO KEY|UPDATE|SHARE)|NX\b|"WATCH"|exclusive|acquire=|coordination\.|[./]campaign\b|Session\.create/i;

/** Returns the lock that a string, sigil, atom or `quote` requests, judging by its source text. */
function lockOfText(file: FileFacts, e: Expr): Lock | undefined {
  const text = isOneOf(e.kind, 'string', 'charlist', 'sigil', 'quote', 'atom') ? textOf(file, e.range) : '';
  const lock = lockPrefilter.test(text) ? lockOfCommand(file, e, e.kind === 'quote' ? withBlankProse(text) : text) : undefined;
  return lock && !isLogOrErrorMessage(file, e) && !isOnlyCompared(file, e) ? lock : undefined;
}

function lockOfCommand(file: FileFacts, e: Expr, text: string): Lock | undefined {
  if (/\bpg_(?:try_)?advisory_(?:(?:xact_)?lock|#\{)|\bSELECT GET_LOCK\(|\bsp_getapplock\b/i.test(text)) return advisoryLockOf(text);
  if (e.kind === 'quote') return undefined;
  if (lockRequests.test(text)) return { grantor: 'service', form: 'held' };
  if (setsIfAbsent(file, e, text) && !ignoresReply(file, e)) return { grantor: 'redis', form: 'held' };
  if (locksRows(file, e, text) || /^\W*LOCK TABLE/.test(text)) return { grantor: 'transaction', form: 'held', waits: true };
  if (/ISOLATION LEVEL (?:SERIALIZABLE|REPEATABLE)/.test(text)) return { grantor: 'transaction', form: 'watched' };
  if (/^"WATCH"$/i.test(text) && parentOf(file, e)?.kind === 'list') return { grantor: 'redis', form: 'watched' };
  const isFile = isAtom(e, 'exclusive') && /^(?:File|:file)$/.test(enclosing(file, e, 'call')?.module ?? '');
  return isFile ? { grantor: 'node', form: 'held' } : undefined;
}

/** Whether the text is a row lock such as `FOR UPDATE`: in raw SQL, or as the `lock` of an Ecto query, possibly through an attribute. */
function locksRows(file: FileFacts, e: Expr, text: string): boolean {
  const parent = parentOf(file, e);
  if (parent?.kind === 'pair' ? isAtom(parent.key, 'lock') : parent?.kind === 'call' && parent.name === 'lock')
    return /\bFOR[ _](?:(?:NO KEY )?UPDATE|SHARE)\b|UPDLOCK/i.test(text);
  const sql = text.replace(/--.*/g, '');
  const endsQuery = /\bFOR (?:NO KEY )?UPDATE\s{0,40}(?:OF\b|SKIP\b|NOWAIT\b|LIMIT\b|[;)"])/i.test(sql);
  return endsQuery && (sql.startsWith('"FOR ') || (/\bSELECT\s/i.test(sql) && /\sFROM\s/i.test(sql)));
}

const isLogOrErrorMessage = (file: FileFacts, e: Expr): boolean => isLogged(file, e) || enclosing(file, e, 'call')?.name === 'raise';

/** Whether the text is only compared against (in a pattern, guard or comparison) rather than sent as a command. */
function isOnlyCompared(file: FileFacts, e: Expr): boolean {
  let inner = e;
  for (const outer of ancestorsOf(file, e)) {
    if (outer.kind === 'clause') return outer.body !== inner;
    if (outer.kind === 'match' || outer.kind === 'arrow') return outer.pattern === inner;
    if (outer.kind === 'binary' && /^(?:[!=]==?|=~|in|not in)$/.test(outer.operator)) return true;
    if (outer.kind === 'call') return outer.module === 'String' && outer.name.endsWith('?');
    inner = outer;
  }
  return false;
}

/** Whether the command's reply is only matched against `{:ok, _}`, so the caller cannot know whether it got the key. */
function ignoresReply(file: FileFacts, e: Expr): boolean {
  const call = [...ancestorsOf(file, e)].find(({ kind }) => kind === 'call');
  const use = call && parentOf(file, call);
  const reply = use?.kind === 'match' || use?.kind === 'arrow' ? tupleItems(use.pattern)[1] : undefined;
  const isCommand = call?.kind === 'call' && /^(?:command!?|q)$/.test(call.name) && !/\.p?call\(/.test(labelOf(e));
  return isCommand && isUnderscored(reply);
}

/** Whether the text is a Redis `SETNX` or `SET … NX`, as a list, a `~w` sigil, one string or a Lua script. */
function setsIfAbsent(file: FileFacts, e: Expr, text: string): boolean {
  if (e.kind === 'atom' || !/NX\b/i.test(text) || isOnlyMentioned(file, e)) return false;
  if (/\bSETNX\b/i.test(text)) return true;
  if (!/\bNX\b/i.test(text)) return false;
  if (stringValue(e)?.toUpperCase() !== 'NX') return /\bSET\b/i.test(text) && /\bNX\b/.test(text.replace(/['"]nx['"]/g, ' NX '));
  // `EXPIRE` and `ZADD` have the option too.
  const parent = parentOf(file, e);
  const verb = parent?.kind === 'list' ? stringValue(parent.items[0])?.toUpperCase() : undefined;
  return verb === 'SET' || ((verb === undefined || /^(?:NX|EX|PX)$/.test(verb)) && hasSetVerb(file));
}

const hasSetVerb = onceFor((file: FileFacts) => file.exprs.some((e) => stringValue(e)?.toUpperCase() === 'SET'));

/** Whether the command is only mentioned (in a list of command names, a map key or prose) rather than sent. */
function isOnlyMentioned(file: FileFacts, e: Expr): boolean {
  const parent = parentOf(file, e);
  if (parent?.kind === 'pair' && parent.key === e) return true;
  const own = labelOf(e);
  if (/\.p?call\(/.test(own)) return false;
  const words = own.trim().split(/\s+/);
  const isItem = words.length === 1 && parent?.kind === 'list';
  // Options may be appended to a command that is built elsewhere.
  if (words.length === 1 && /^NX$/i.test(words[0] ?? '')) return false;
  if (isItem && parent.items[0] !== e) return true;
  const [verb = '', ...args] = isItem ? parent.items.map((item) => stringValue(item) ?? '') : words;
  return !/^SET(?:NX)?$/i.test(verb) || (args.length > 0 && args.every((word) => /^[A-Z]{3,}$/.test(word)));
}
