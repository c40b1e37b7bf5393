/**
 * Maps an operation inside a helper function to the helper's calls. Wrapper inlining finds the same races, but in a copy of the IR from
 * which no edit can be derived.
 */

import { callsIn, type FileFacts, type FunctionClause, functionClauseOf, groupBy, onceFor } from '../../elixir/facts';
import { type Call, calledName, type Expr } from '../../elixir/ir';
import { parameterBehind } from '../values/bindings';
import { localCallsOf } from '../values/data-flow';

/** An operation and the call that runs it: the operation itself, or a call of the helper that contains it. */
export interface Site {
  readonly operation: Call;
  readonly call: Call;
  /** Maps a parameter of the helper to this call's argument. Returns any other expression unchanged. */
  given(e: Expr): Expr;
}

export function siteOf(file: FileFacts, operation: Call, call: Call): Site {
  const given = (e: Expr): Expr => {
    const parameter = call === operation ? undefined : parameterBehind(file, e);
    return (parameter && parameter.clause === functionClauseOf(file, operation) && call.args[parameter.index]) || e;
  };
  return { operation, call, given };
}

/** Returns the operation itself, plus the local calls of its function if that has one clause and only one such operation. */
export function sitesOf(file: FileFacts, operation: Call): readonly Site[] {
  const own = functionClauseOf(file, operation);
  const isHelper = own?.def.clauses.length === 1 && callsByName(own, file).get(calledName(operation))?.length === 1;
  return [operation, ...(isHelper ? localCallsOf(file, own.def) : [])].map((call) => siteOf(file, operation, call));
}

const callsByName = onceFor((clause: FunctionClause, file: FileFacts) => groupBy(callsIn(file, clause), calledName));
