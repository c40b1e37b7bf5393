/**
 * Classifies external locks for the review. Identifier names distinguish a lease row from other rows, and a Redis lock from a plain `SET
 * NX`.
 */

import { lockOf } from '../../analysis/stores/lock-operations';
import { dependenciesInFileOf } from '../../analysis/values/data-flow';
import { isLogged } from '../../analysis/values/logging';
import { splitIntoWords } from '../../analysis/values/name-words';
import { type FileFacts, functionClauseOf, moduleOf, textOf } from '../../elixir/facts';
import { type Call, callsBelow, containsAtom, containsLabel, descendants, type Expr, stringValue } from '../../elixir/ir';
import { hasAnyEffect } from '../../libraries/functions';
import { isOneOf } from '../../text/one-of';

export type ExternalLock = 'sessionLock' | 'transactionLock' | 'rowLease' | 'redisLock' | 'redisClaim' | 'serviceLease';

export function externalLockOf(file: FileFacts, e: Expr): ExternalLock | undefined {
  const { grantor, form } = lockOf(file, e) ?? {};
  if (form !== 'held') return e.kind === 'call' ? kindOfCall(file, e) : kindOfText(file, e);
  if (grantor === 'redis') return hasLockVocabulary(file, e) ? 'redisLock' : 'redisClaim';
  return grantor === 'session' || grantor === 'transaction' ? `${grantor}Lock` : grantor === 'service' ? 'serviceLease' : undefined;
}

/** The words in the names of the module and the function around an expression. */
export function namesAround(file: FileFacts, e: Expr): readonly string[] {
  return splitIntoWords(`${moduleOf(file, e)?.name ?? ''} ${functionClauseOf(file, e)?.def.name ?? ''}`);
}

function kindOfText(file: FileFacts, e: Expr): ExternalLock | undefined {
  const text = isOneOf(e.kind, 'string', 'charlist', 'sigil') && !isLogged(file, e) ? textOf(file, e.range) : '';
  if (readsKeyAndSetsExpiry(text) && (comparesHolder(text) || namesAround(file, e).some((word) => lockWordPattern.test(word))))
    return 'redisLock';
  const table = /\b(?:UPDATE|INSERT INTO)\s{1,20}"?([\w.]{1,80})/i.exec(text)?.[1];
  if (table === undefined) return undefined;
  return (isLeaseName(table) && /\b(?:SET|VALUES)\b/i.test(text)) || (/\bSET\b/.test(text) && leaseColumn.test(text))
    ? 'rowLease'
    : undefined;
}

/**
 * Matches column names that indicate a lease. Omits `locked_until` and `locked_by`, which are also used for account lockouts and
 * moderation.
 */
const leaseColumn = /\b(?:(?:lease|lock|claim)_(?:owner|holder|token|expires_at|until)|leased_(?:by|until)|claimed_until)\b/;

/** Whether a Redis Lua script reads a key and sets one with an expiry. */
const readsKeyAndSetsExpiry = (script: string): boolean =>
  [/redis\.p?call\(\W{1,4}(?:GET|EXISTS)\b/i, /redis\.p?call\(\W{1,4}P?SET(?:EX)?\b/i, /\b(?:PX|EX|P?SETEX|P?EXPIRE)\b/i].every((part) =>
    part.test(script),
  );

/** Whether the script has a variable like `holder`, or compares against the same argument that it sets, as a lock renewal does. */
function comparesHolder(script: string): boolean {
  const compared = /[=~]=\s{0,4}(ARGV\[\d\])/.exec(script)?.[1];
  const set = /\bSET\W{1,6}KEYS\[\d\],\s{0,4}(ARGV\[\d\])/i.exec(script)?.[1];
  return (compared !== undefined && compared === set) || /\blocal (?:\w{1,20}_)?(?:holder|owner|leader|lease|lock)\b/.test(script);
}

function kindOfCall(file: FileFacts, call: Call): ExternalLock | undefined {
  const isRedis = /Redi[sx]|Valkey/.test(call.module ?? '') && !call.local;
  if (isRedis && /^(?:(?:with|try|acquire)_)?(?:lock|lease)!?$/.test(call.name)) return 'redisLock';
  const [rows] = call.args;
  if (!rows || !hasAnyEffect(call, 'inserts rows', 'changes rows') || !/^(?:insert|update_all)/.test(call.name)) return undefined;
  const parts = dependenciesInFileOf(file, rows).flatMap((e) => [...descendants(e)]);
  const isOnLeases = parts.some((e) => isLeaseName(e.kind === 'alias' ? e.name : (stringValue(e) ?? '')));
  const hasHolder = [...parts, ...call.args.flatMap((e) => dependenciesInFileOf(file, e))].some(namesHolder);
  const namesWorker = containsLabel(call, /worker_id|instance_id/) || callsBelow(call).some(namesHolder);
  const takesRow = containsLabel(call, leaseColumn) || (containsAtom(call, 'locked_by', 'claimed_by') && namesWorker);
  if (call.name === 'update_all' && takesRow) return 'rowLease';
  return hasHolder && (isOnLeases || hasElectionVocabulary(file, call)) ? 'rowLease' : undefined;
}

/** Whether a table or schema name ends in a word like `lease`, `lock` or `leader`: `leases`, `Shop.LeaderLock`. */
const isLeaseName = (name: string): boolean => /^[\w.]+$/.test(name) && /^(?:lease|lock|leader)s?$/.test(splitIntoWords(name).at(-1) ?? '');

/**
 * Whether the expression is `node()` or a name like `holder`. This distinguishes a distributed lease from a business concept such as a
 * rental lease.
 */
function namesHolder(e: Expr): boolean {
  if (e.kind === 'call') return /^(?:Kernel\.node|Node\.self)$/.test(`${e.module}.${e.name}`);
  const name = e.kind === 'atom' ? e.value : e.kind === 'field' || e.kind === 'variable' ? e.name : '';
  return /^(?:holder|node|locked_by|held_by|instance)(?:_id|_name)?$/.test(name);
}

const hasElectionVocabulary = (file: FileFacts, e: Expr): boolean =>
  namesAround(file, e).some((word) => /^(?:leader(?:ship)?|elect(?:ion|or)?)$/.test(word));

function hasLockVocabulary(file: FileFacts, e: Expr): boolean {
  const clause = functionClauseOf(file, e)?.clause;
  const words = [...namesAround(file, e), ...splitIntoWords(textOf(file, (clause ?? e).range))];
  // These words count only in module and function names. In the body, `primary` and `master` may refer to Redis, and `owner` to a user.
  return (
    words.some((word) => lockWordPattern.test(word)) || namesAround(file, e).some((word) => /^(?:primary|master|owner|holder)$/.test(word))
  );
}

const lockWordPattern = /^(?:lock(?:s|ed|er)?|leases?|leader(?:ship)?|mutex|elect(?:ion|or)?|acquire)$/;
