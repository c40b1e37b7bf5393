/** Repeats a change of a local cache on every node. */

import { conditionsOf } from '../../../analysis/values/control-dependence';
import { statementConsistsOf, statementOf } from '../../../analysis/values/result-branches';
import { callsAt, type FileFacts } from '../../../elixir/facts';
import { calledName, callsBelow, containsKind } from '../../../elixir/ir';
import { withConflicts } from '../../../lint/conflicts';
import { argumentCodeOf, suggestFix, writtenModuleOf } from '../../../lint/edits/code';
import { conflictAt } from '../../../lint/edits/places';
import { insertBefore } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import type { Range } from '../../../text/positions';
import { hasTableOption, tableCreationOf } from '../analysis/stores';

export function multicastSuggestions(file: FileFacts, callee: Range): readonly Suggestion[] {
  const call = callsAt(file, callee.start).at(-1);
  if (!call || call.local || call.module === 'Map') return [];
  const table = call.module === ':ets' && call.args[0] && tableCreationOf(file, call.args[0]);
  if (call.module === ':ets' && !(table && hasTableOption(file, table, 'public') && hasTableOption(file, table, 'named_table'))) return [];
  // If this code checks that the table exists, the other nodes may not have it.
  if (conditionsOf(file, call).some(([test]) => callsBelow(test).some((e) => /^:ets\.(?:whereis|info)$/.test(calledName(e))))) return [];
  const statement = statementOf(file, call);
  // The edit evaluates the arguments twice, so they must have no calls.
  const isRepeatable = call.args.every((arg) => !containsKind(arg, 'call', 'fn'));
  if (!isRepeatable || /fetch|store/.test(call.name) || !statementConsistsOf(statement, call)) return [];
  const args = call.args.map((arg) => argumentCodeOf(file, arg)).join(', ');
  const remote = `:erpc.multicast(Node.list(), ${writtenModuleOf(file, call)}, :${call.name}, [${args}])`;
  const advice = 'The other nodes get this change later, or not at all while they are disconnected. Check that the entries also expire.';
  return withConflicts(
    [conflictAt(file, call, advice)],
    suggestFix('Make the same change on the other nodes', insertBefore(file, call, remote)),
  );
}
