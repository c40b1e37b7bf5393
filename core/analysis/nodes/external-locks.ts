/** Locks and leases that code takes in a database, in Redis or in a coordination service. */

import { ancestorsOf, type FileFacts, functionClauseOf, moduleOf, parentOf, textOf } from '../../elixir/facts';
import { type Call, descendants, type Expr, isAtom, keywordValue, stringValue, tupleItems } from '../../elixir/ir';
import { lockCalls, lockRequests } from '../../libraries/etcd';
import { doesAny } from '../../libraries/functions';
import { ingredientsOf } from '../values/data-flow';
import { wordsIn } from '../values/name-words';

export type ExternalLock = 'sessionLock' | 'transactionLock' | 'rowLease' | 'redisLock' | 'redisClaim' | 'serviceLease';

/** The lock that a call takes, or that a text requests. */
export const externalLockOf = (file: FileFacts, e: Expr): ExternalLock | undefined =>
  e.kind === 'call' ? kindOfCall(file, e) : kindOfText(file, e);

/** The words in the names of the module and the function around an expression. */
export function namesAround(file: FileFacts, e: Expr): readonly string[] {
  return wordsIn(`${moduleOf(file, e)?.name ?? ''} ${functionClauseOf(file, e)?.def.name ?? ''}`);
}

/** Quoted code is read as text. */
function kindOfText(file: FileFacts, e: Expr): ExternalLock | undefined {
  if (!/^(?:string|charlist|sigil|quote|atom)$/.test(e.kind) || isForPeople(file, e)) return undefined;
  const kind = kindOfCommand(file, e, textOf(file, e.range));
  return kind && !isMatched(file, e) && !(kind === 'redisClaim' && ignoresReply(file, e)) ? kind : undefined;
}

function kindOfCommand(file: FileFacts, e: Expr, text: string): ExternalLock | undefined {
  if (/\bpg_(?:try_)?advisory_xact_lock/i.test(text)) return 'transactionLock';
  if (/\bpg_(?:try_)?advisory_(?:lock|#\{)|\bSELECT GET_LOCK\(|\bsp_getapplock\b/i.test(text)) return 'sessionLock';
  if (e.kind === 'quote') return undefined;
  if (lockRequests.test(text)) return 'serviceLease';
  if (setsIfAbsent(file, e, text)) return namesExclusion(file, e) ? 'redisLock' : 'redisClaim';
  if (setsAfterCheck(text) && namesAround(file, e).some((word) => exclusion.test(word))) return 'redisLock';
  const table = /\b(?:UPDATE|INSERT INTO)\s{1,20}"?([\w.]{1,80})/i.exec(text)?.[1];
  if (table !== undefined && isLeaseName(table) && /\b(?:SET|VALUES)\b/i.test(text)) return 'rowLease';
  if (table !== undefined && /\bSET\b/.test(text) && leaseColumn.test(text)) return 'rowLease';
  return locksRows(file, e, text) ? 'transactionLock' : undefined;
}

/** Not `locked_until` or `locked_by`, which are also about accounts and moderators. */
const leaseColumn = /\b(?:(?:lease|lock|claim)_(?:owner|holder|token|expires_at|until)|leased_(?:by|until)|claimed_until)\b/;

/** In SQL, or as the `lock` of a query. */
function locksRows(file: FileFacts, e: Expr, text: string): boolean {
  if (!/\bFOR[ _](?:NO KEY )?UPDATE\b/i.test(text)) return false;
  const parent = parentOf(file, e);
  const isOption = parent?.kind === 'pair' ? isAtom(parent.key, 'lock') : parent?.kind === 'call' && parent.name === 'lock';
  const sql = text.replace(/--.*/g, '');
  const endsQuery = /\bFOR (?:NO KEY )?UPDATE\s{0,40}(?:OF\b|SKIP\b|NOWAIT\b|LIMIT\b|[;)"])/i.test(sql);
  return isOption || (endsQuery && (sql.startsWith('"FOR ') || (/\bSELECT\s/i.test(sql) && /\sFROM\s/i.test(sql))));
}

function isForPeople(file: FileFacts, e: Expr): boolean {
  const parent = parentOf(file, e);
  return parent?.kind === 'call' && (parent.module === 'Logger' || parent.name === 'raise');
}

/** Text in a pattern, a guard or a comparison is recognised by the code, not sent. */
function isMatched(file: FileFacts, e: Expr): boolean {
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

/** A command whose reply is only matched against `{:ok, _}` does not tell who got the key. */
function ignoresReply(file: FileFacts, e: Expr): boolean {
  const call = [...ancestorsOf(file, e)].find(({ kind }) => kind === 'call');
  const use = call && parentOf(file, call);
  const reply = use?.kind === 'match' || use?.kind === 'arrow' ? tupleItems(use.pattern)[1] : undefined;
  const isCommand = call?.kind === 'call' && /^(?:command!?|q)$/.test(call.name) && !/\.p?call\(/.test(textOf(file, e.range));
  return isCommand && reply !== undefined && textOf(file, reply.range).startsWith('_');
}

/** A Lua script that looks at a key, and sets one with an expiry. */
const setsAfterCheck = (script: string): boolean =>
  [/redis\.p?call\(\W{1,4}(?:GET|EXISTS)\b/i, /redis\.p?call\(\W{1,4}P?SET(?:EX)?\b/i, /\b(?:PX|EX|P?SETEX|P?EXPIRE)\b/i].every((part) =>
    part.test(script),
  );

/** `SETNX` and `SET … NX`, as a list, a `~w` sigil, one string or a Lua script. */
function setsIfAbsent(file: FileFacts, e: Expr, text: string): boolean {
  if (e.kind === 'atom' || !/NX\b/i.test(text) || isOnlyNamed(file, e)) return false;
  if (/\bSETNX\b/i.test(text)) return true;
  if (!/\bNX\b/i.test(text)) return false;
  if (stringValue(e)?.toUpperCase() !== 'NX') return /\bSET\b/i.test(text) && /\bNX\b/.test(text.replace(/['"]nx['"]/g, ' NX '));
  // `EXPIRE` and `ZADD` have the option too.
  const parent = parentOf(file, e);
  const verb = parent?.kind === 'list' ? stringValue(parent.items[0])?.toUpperCase() : undefined;
  return verb === 'SET' || ((verb === undefined || /^(?:NX|EX|PX)$/.test(verb)) && /"SET"/i.test(file.text));
}

/** A command that a table of commands, a key of a map or a sentence names is not sent. */
function isOnlyNamed(file: FileFacts, e: Expr): boolean {
  const parent = parentOf(file, e);
  if (parent?.kind === 'pair' && parent.key === e) return true;
  const own = e.kind === 'sigil' ? e.text : (stringValue(e) ?? textOf(file, e.range).replace(/^["']+/, ''));
  if (/\.p?call\(/.test(own)) return false;
  const words = own.trim().split(/\s+/);
  const isItem = words.length === 1 && parent?.kind === 'list';
  // Options may be appended to a command that is built elsewhere.
  if (words.length === 1 && /^NX$/i.test(words[0] ?? '')) return false;
  if (isItem && parent.items[0] !== e) return true;
  const [verb = '', ...args] = isItem ? parent.items.map((item) => stringValue(item) ?? '') : words;
  return !/^SET(?:NX)?$/i.test(verb) || (args.length > 0 && args.every((word) => /^[A-Z]{3,}$/.test(word)));
}

function kindOfCall(file: FileFacts, call: Call): ExternalLock | undefined {
  if (lockCalls.test(`${call.module}.${call.name}`)) return 'serviceLease';
  const isRedis = /Redi[sx]|Valkey/.test(call.module ?? '') && !call.local;
  if (isRedis && /^(?:(?:with|try|acquire)_)?(?:lock|lease)!?$/.test(call.name)) return 'redisLock';
  const hasNx = isRedis && /^set!?$/.test(call.name) && isAtom(keywordValue(call.args.at(-1), 'nx'), 'true');
  if (hasNx || /^set_?nx!?$/.test(call.name)) return namesExclusion(file, call) ? 'redisLock' : 'redisClaim';
  const [rows] = call.args;
  if (!rows || !doesAny(call, 'inserts rows', 'changes rows') || !/^(?:insert|update_all)/.test(call.name)) return undefined;
  const parts = ingredientsOf(file, rows).flatMap((e) => [...descendants(e)]);
  const isOnLeases = parts.some((e) => isLeaseName(e.kind === 'alias' ? e.name : (stringValue(e) ?? '')));
  const hasHolder = [...parts, ...call.args.flatMap((e) => ingredientsOf(file, e))].some(namesHolder);
  const changes = textOf(file, call.range);
  const takesRow =
    leaseColumn.test(changes) || (/\b(?:locked|claimed)_by:/.test(changes) && /\bnode\(\)|Node\.self|worker_id|instance_id/.test(changes));
  if (call.name === 'update_all' && takesRow) return 'rowLease';
  return hasHolder && (isOnLeases || namesElection(file, call)) ? 'rowLease' : undefined;
}

/** A table or schema such as `leases` or `Shop.LeaderLock`. */
const isLeaseName = (name: string): boolean => /^[\w.]+$/.test(name) && /^(?:lease|lock|leader)s?$/.test(wordsIn(name).at(-1) ?? '');

/** This node, or a column for the holder: what tells a lease between nodes from the lease of a flat. */
function namesHolder(e: Expr): boolean {
  if (e.kind === 'call') return /^(?:Kernel\.node|Node\.self)$/.test(`${e.module}.${e.name}`);
  const name = e.kind === 'atom' ? e.value : e.kind === 'field' || e.kind === 'variable' ? e.name : '';
  return /^(?:holder|node|locked_by|held_by|instance)(?:_id|_name)?$/.test(name);
}

const namesElection = (file: FileFacts, e: Expr): boolean =>
  namesAround(file, e).some((word) => /^(?:leader(?:ship)?|elect(?:ion|or)?)$/.test(word));

function namesExclusion(file: FileFacts, e: Expr): boolean {
  const clause = functionClauseOf(file, e)?.clause;
  const words = [...namesAround(file, e), ...wordsIn(textOf(file, (clause ?? e).range))];
  // In the body, `primary` and `master` may be about Redis itself, and `owner` about a user.
  return words.some((word) => exclusion.test(word)) || namesAround(file, e).some((word) => /^(?:primary|master|owner|holder)$/.test(word));
}

const exclusion = /^(?:lock(?:s|ed|er)?|leases?|leader(?:ship)?|mutex|elect(?:ion|or)?|acquire)$/;
