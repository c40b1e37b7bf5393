/** Turns a broadcast to all nodes into one to this node. */

import { sameFileCallers, sitesLeadingTo } from '../../../analysis/solver/call-paths';
import { areAllCallsKnown } from '../../../analysis/values/data-flow';
import { type FileFacts, type FunctionDef, functionClauseOf, textOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { libraryFunctionOf } from '../../../libraries/functions';
import { renameCall, suggestFix } from '../../../lint/edits/code';
import type { Suggestion } from '../../../lint/rule';
import type { TextEdit } from '../../../text/positions';

/** Suggests making the broadcasts local. This includes those in private helpers, provided only the callback reaches them. */
export function localBroadcastSuggestions(file: FileFacts, callback: FunctionDef, broadcasts: readonly Call[]): readonly Suggestion[] {
  const defOf = (e: Expr) => functionClauseOf(file, e)?.def;
  const callers = sitesLeadingTo<Expr>(broadcasts, { ...sameFileCallers(file), stopAt: (call) => defOf(call) === callback || undefined });
  const edits = broadcasts.flatMap((call) => localBroadcastEdit(file, call) ?? []);
  const isOwn = callers.map(defOf).every((def) => !def || def === callback || areAllCallsKnown(file, def));
  return isOwn && edits.length === broadcasts.length ? suggestFix('Broadcast to this node only', ...edits) : [];
}

/** Renames the call to its local variant. Local variants cannot fail, so they have no `!` form. */
export function localBroadcastEdit(file: FileFacts, call: Call): TextEdit | undefined {
  const local = libraryFunctionOf(call)?.locally;
  return local && textOf(file, call.callee).endsWith(call.name) ? renameCall(call, local) : undefined;
}
