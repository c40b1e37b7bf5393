/** What guards a piece of code against being run by two processes or nodes at once. */

import { ancestorsOf, callsTo, type FileFacts, functionClauseOf, isProcess, moduleOf, textOf } from '../elixir/facts';
import type { Call, Expr } from '../elixir/ir';
import { functionsThat, libraryFunctionOf } from '../libraries/functions';
import { type Origin, originsOf } from './origins';
import { ownCallbacksOf } from './processes';
import { definitionOf } from './values';
import { namesLock } from './words';

export interface Protection {
  /** `transaction`: the store sees to it; `lock`: one holder at a time; `process`: only ever one process runs it. */
  readonly kind: 'transaction' | 'lock' | 'process';
  readonly by: Call | undefined;
}

/** What encloses `e`, innermost first. */
export function protectionOf(file: FileFacts, e: Expr): Protection | undefined {
  for (const ancestor of ancestorsOf(file, e)) {
    if (ancestor.kind !== 'call') continue;
    const name = `${ancestor.module}.${ancestor.name}`;
    if (libraryFunctionOf(ancestor)?.does === 'isolates') return { kind: 'transaction', by: ancestor };
    if (name === ':mnesia.activity' && !isDirtyActivity(ancestor)) return { kind: 'transaction', by: ancestor };
    if (name === ':global.trans' && hasRealRequester(file, ancestor)) return { kind: 'lock', by: ancestor };
    if (ancestor.name.endsWith('transaction') && !name.startsWith(':')) return { kind: 'transaction', by: ancestor };
    if (namesLock(ancestor.name)) return { kind: 'lock', by: ancestor };
  }
  return heldLock(file, e) ?? singleProcess(file, e);
}

const locking = [...functionsThat('takes lock'), ':global.set_lock', ':ets.insert_new'];

/** A lock taken earlier in the same function: `:global.set_lock`, `Mutex.lock`. */
function heldLock(file: FileFacts, e: Expr): Protection | undefined {
  const clause = functionClauseOf(file, e);
  if (!clause) return undefined;
  for (const call of callsTo(file, locking, clause)) {
    if (call.range.start > e.range.start) continue;
    if (call.name === 'set_lock' && !hasRealRequester(file, call)) continue;
    return { kind: 'lock', by: call };
  }
  return undefined;
}

/** Whether a call of Mnesia runs its function without a transaction. */
export function isDirtyActivity({ name, args: [kind] }: Call): boolean {
  return /^(?:async_dirty|sync_dirty|ets)$/.test(name === 'activity' && kind?.kind === 'atom' ? kind.value : name);
}

/** Names that a requester has whose value differs from caller to caller. */
const requesterName = /pid|owner|from|ref|requester|node|caller|holder/i;

/** Whether the lock id of `:global.trans` or `:global.set_lock` names a requester that differs from caller to caller, or may do so. */
export function hasRealRequester(file: FileFacts, call: Call): boolean {
  const requester = lockRequester(file, call);
  return requester === undefined || originsOf(file, requester).some((origin) => mayDiffer(file, requester, origin));
}

/** A lock of `:global` on `[node()]` alone is one of this node. */
export function isLocalLock(file: FileFacts, call: Call): boolean {
  if (call.module !== ':global' || !/^(?:trans|set_lock|del_lock)$/.test(call.name)) return false;
  const given = call.args[call.name === 'trans' ? 2 : 1];
  const nodes = given && definitionOf(file, given);
  const [only, ...others] = nodes?.kind === 'list' && !nodes.tail ? nodes.items : [];
  return only?.kind === 'call' && (only.name === 'node' || only.name === 'self') && only.args.length === 0 && others.length === 0;
}

/** The second element of the lock id, where the id is written as a pair. */
function lockRequester(file: FileFacts, call: Call): Expr | undefined {
  const id = call.args[0] && definitionOf(file, call.args[0]);
  return id?.kind === 'tuple' && id.items.length === 2 ? id.items[1] : undefined;
}

function mayDiffer(file: FileFacts, requester: Expr, origin: Origin): boolean {
  if (origin.kind === 'constant') return origin.at.kind === 'tuple' || origin.at.kind === 'list' ? holdsProcess(file, origin.at) : false;
  if (origin.kind === 'setting') return false;
  if (origin.kind === 'call') return !isKeyOf(file, requester, origin.at);
  if (origin.kind !== 'parameter' && origin.kind !== 'field') return true;
  if (origin.kind === 'field' && requesterName.test(origin.name)) return true;
  const last = origin.kind === 'parameter' ? origin.path.at(-1) : undefined;
  if (last?.step === 'key') return requesterName.test(last.key);
  return requesterName.test(requester.kind === 'variable' ? requester.name : textOf(file, requester.range));
}

/** Names of what is locked rather than of who locks it. */
const keyName = /(?:^|_)(?:name|key)$/;

/** Whether a call computes a key from what its caller was given, and so gives every caller the same one: `table_name(module)`. */
function isKeyOf(file: FileFacts, requester: Expr, call: Call): boolean {
  const isNamed = keyName.test(call.name) || (requester.kind === 'variable' && keyName.test(requester.name));
  const says = `${call.name} ${requester.kind === 'variable' ? requester.name : ''}`;
  if (!isNamed || call.args.length === 0 || requesterName.test(says)) return false;
  return call.args.every((arg) => originsOf(file, arg).every((origin) => !mayDiffer(file, arg, origin)));
}

/** Whether a tuple or list holds something of this process or node. */
function holdsProcess(file: FileFacts, e: Expr): boolean {
  const items = e.kind === 'tuple' || e.kind === 'list' ? e.items : [];
  return items.some((item) => originsOf(file, item).some((origin) => mayDiffer(file, item, origin)));
}

/** Only callbacks of one process behaviour reach the code: one process at a time runs it for its own state. */
export function singleProcess(file: FileFacts, e: Expr): Protection | undefined {
  const clause = functionClauseOf(file, e);
  const module = moduleOf(file, e);
  if (!clause || !module || !isProcess(module)) return undefined;
  return ownCallbacksOf(file, e).length > 0 ? { kind: 'process', by: undefined } : undefined;
}
