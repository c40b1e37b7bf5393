/** Recognizes a function that creates an ETS table if it is missing. */

import { isPureCall } from '../../../analysis/stores/backing';
import type { Code } from '../../../analysis/summaries/project-code';
import { isLogging } from '../../../analysis/values/logging';
import { statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { callsIn, type FileFacts, type FunctionDef } from '../../../elixir/facts';
import { calledName, callsBelow } from '../../../elixir/ir';

/** Whether the function only looks for a table, creates it, and fills the new table. One more call of it then changes nothing. */
export function onlyEnsuresTable(code: Code, file: FileFacts, def: FunctionDef | undefined): boolean {
  const calls = def?.clauses.flatMap((clause) => callsIn(file, clause)) ?? [];
  const creations = calls.filter((call) => calledName(call) === ':ets.new');
  const filling = new Set(creations.flatMap((call) => statementsAfter(file, statementOf(file, call)).flatMap(callsBelow)));
  return (
    creations.length > 0 &&
    calls.every((call) =>
      call.module === ':ets'
        ? /^(?:new|whereis|info|all)$/.test(call.name) || filling.has(call)
        : isLogging(call) || isPureCall(code, call),
    )
  );
}
