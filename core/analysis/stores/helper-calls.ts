/**
 * An operation at the calls of the function in which it stands. The solver finds the same races behind wrappers, but in a copy of the file, from which
 * no edit can be derived.
 */

import { callsIn, type FileFacts, type FunctionClause, functionClauseOf, groupBy, onceFor } from '../../elixir/facts';
import { type Call, calledName, type Expr } from '../../elixir/ir';
import { parameterBehind } from '../values/bindings';
import { localCallsOf } from '../values/data-flow';

/** An operation, and the call that runs it: itself, or one of its helper. */
export interface Site {
  readonly operation: Call;
  readonly call: Call;
  /** What the call passes for an expression of the helper; any other stays as it is. */
  given(e: Expr): Expr;
}

export function siteOf(file: FileFacts, operation: Call, call: Call): Site {
  const given = (e: Expr): Expr => {
    const parameter = call === operation ? undefined : parameterBehind(file, e);
    return (parameter && parameter.clause === functionClauseOf(file, operation) && call.args[parameter.index]) || e;
  };
  return { operation, call, given };
}

/** A helper has one clause, and one such operation. */
export function sitesOf(file: FileFacts, operation: Call): readonly Site[] {
  const own = functionClauseOf(file, operation);
  const isHelper = own?.def.clauses.length === 1 && callsByName(own, file).get(calledName(operation))?.length === 1;
  return [operation, ...(isHelper ? localCallsOf(file, own.def) : [])].map((call) => siteOf(file, operation, call));
}

const callsByName = onceFor((clause: FunctionClause, file: FileFacts) => groupBy(callsIn(file, clause), calledName));
