/**
 * Maps an operation inside a helper function to the helper's calls. Wrapper inlining finds the same races, but in a copy of the IR from
 * which no edit can be derived.
 */

import { callsIn, type FileFacts, type FunctionClause, functionClauseOf, groupBy, onceFor } from '../../elixir/facts';
import { type Call, calledName, type Expr } from '../../elixir/ir';
import { parameterBehind } from '../values/bindings';
import { argumentPassedBy, localCallsOf } from '../values/data-flow';

/** An operation and the call that runs it: the operation itself, or a call of the helper that contains it. */
export interface OperationSite {
  readonly operation: Call;
  readonly call: Call;
  /** Maps a parameter of the helper to this call's argument. Returns any other expression unchanged. */
  given(e: Expr): Expr;
}

export function operationSiteOf(file: FileFacts, operation: Call, call: Call): OperationSite {
  const given = (e: Expr): Expr => {
    const parameter = call === operation ? undefined : parameterBehind(file, e);
    return (
      (parameter &&
        parameter.clause === functionClauseOf(file, operation) &&
        argumentPassedBy(call, parameter.clause.def, parameter.index)) ||
      e
    );
  };
  return { operation, call, given };
}

/** Returns the operation itself, plus the local calls of its function if that has one clause and only one such operation. */
export function operationSitesOf(file: FileFacts, operation: Call): readonly OperationSite[] {
  const own = functionClauseOf(file, operation);
  const isHelper = own?.def.clauses.length === 1 && callsByName(own, file).get(calledName(operation))?.length === 1;
  return [operation, ...(isHelper ? localCallsOf(file, own.def) : [])].map((call) => operationSiteOf(file, operation, call));
}

const callsByName = onceFor((clause: FunctionClause, file: FileFacts) => groupBy(callsIn(file, clause), calledName));
