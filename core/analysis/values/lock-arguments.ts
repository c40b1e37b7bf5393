/** Checks the arguments of `:global` locks and Mnesia activities, some of which give no mutual exclusion. */

import type { FileFacts } from '../../elixir/facts';
import { type Call, descendants, type Expr, isAtom, labelOf, tupleItems } from '../../elixir/ir';
import { libraryFunctionOf } from '../../libraries/functions';
import { definitionOf } from './data-flow';
import { type Origin, originsOf } from './origins';

export const isIneffectiveLockCall = (file: FileFacts, call: Call): boolean =>
  call.module === ':global' ? /^(?:trans|set_lock)$/.test(call.name) && !mayHaveDistinctRequester(file, call) : isExemptByArgument(call);

/** Whether the library table's entry does not apply, because the call's first argument is listed in its `notFor`. */
export const isExemptByArgument = (call: Call): boolean =>
  libraryFunctionOf(call)?.notFor?.some((atom) => isAtom(call.args[0], atom)) ?? false;

/** Names that suggest a value that differs from caller to caller. */
const requesterNamePattern = /(?:^|[_.:])(?:pid|owner|from|ref|node|caller|holder|requester(?:_id)?)\W*$/i;

/** Whether the lock id of `:global.trans` or `:global.set_lock` names a requester that differs from caller to caller, or may do so. */
export function mayHaveDistinctRequester(file: FileFacts, call: Call): boolean {
  const id = call.args[0] && definitionOf(file, call.args[0]);
  const requester = tupleItems(id, 2)[1];
  return requester === undefined || mayDifferPerCaller(file, requester);
}

/** Whether a `:global` lock is taken only on `[node()]`, and so is local to this node. */
export function isLocalLock(file: FileFacts, call: Call): boolean {
  if (call.module !== ':global' || !/^(?:trans|set_lock|del_lock)$/.test(call.name)) return false;
  const given = call.args[call.name === 'trans' ? 2 : 1];
  const nodes = given && definitionOf(file, given);
  const [only, ...others] = nodes?.kind === 'list' && !nodes.tail ? nodes.items : [];
  return only?.kind === 'call' && (only.name === 'node' || only.name === 'self') && only.args.length === 0 && others.length === 0;
}

const mayDifferPerCaller = (file: FileFacts, e: Expr): boolean =>
  originsOf(file, e).some((origin) => originMayDifferPerCaller(file, e, origin));

function originMayDifferPerCaller(file: FileFacts, requester: Expr, origin: Origin): boolean {
  if (origin.kind === 'constant')
    return (origin.at.kind === 'tuple' || origin.at.kind === 'list') && origin.at.items.some((item) => mayDifferPerCaller(file, item));
  if (origin.kind === 'setting') return false;
  if (origin.kind === 'call') return !computesSharedKey(file, requester, origin.at);
  if (origin.kind !== 'parameter' && origin.kind !== 'field') return true;
  if (origin.kind === 'field' && requesterNamePattern.test(origin.name)) return true;
  const last = origin.kind === 'parameter' ? origin.path.at(-1) : undefined;
  if (last?.step === 'key') return requesterNamePattern.test(last.key);
  return requesterNamePattern.test(labelOf(requester.kind === 'field' ? requester : ([...descendants(requester)].at(-1) ?? requester)));
}

/** Matches names that suggest the locked resource rather than the requester. */
const resourceNamePattern = /(?:^|_)(?:name|key)$/;

/** Whether the call appears to compute a key that is equal for all callers, such as `table_name(module)`. */
function computesSharedKey(file: FileFacts, requester: Expr, call: Call): boolean {
  const isNamed = resourceNamePattern.test(call.name) || (requester.kind === 'variable' && resourceNamePattern.test(requester.name));
  return isNamed && call.args.length > 0 && call.args.every((arg) => !mayDifferPerCaller(file, arg));
}
