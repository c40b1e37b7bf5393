/** Where a suggestion can handle a failed call, and what becomes of the error that it returns. */

import { isLogging } from '../../../analysis/values/logging';
import { variablesNaming } from '../../../analysis/values/pattern-matching';
import { endsFunction, isStatement, statementsAfter } from '../../../analysis/values/result-branches';
import { callsIn, type FileFacts, type FunctionDef, functionClauseOf, parentOf, stepsUpFrom, textOf } from '../../../elixir/facts';
import { callsBelow, type Expr, isUnderscored } from '../../../elixir/ir';
import type { ProjectFacts } from '../../../project/project';

/** `:erpc` was added in OTP 23. */
export const hasErpc = (project: ProjectFacts | undefined): boolean => (project?.otp?.major ?? 23) >= 23;

/** Whether the call can be taken out of its statement: it always runs, and needs nothing that the statement binds. */
export function runsFirst(file: FileFacts, call: Expr, statement: Expr): boolean {
  const holder = parentOf(file, statement);
  const fn = holder?.kind === 'clause' ? parentOf(file, holder) : undefined;
  if (fn?.kind === 'fn' && fn.capture) return false;
  for (const [above, below] of stepsUpFrom(file, call)) {
    if (below === statement) break;
    const isOptional = above.kind === 'binary' && /^(?:&&|\|\||and|or)$/.test(above.operator) && above.right === below;
    const isPipedOn = above.kind === 'call' && above.piped && textOf(file, above.range).includes('\n');
    if (isOptional || isPipedOn || /^(?:with|for|clause|fn)$/.test(above.kind)) return false;
  }
  return true;
}

/** A callback keeps its state; any other function returns the error. */
export function fallbackFor(file: FileFacts, statement: Expr, reason: string): string {
  const own = functionClauseOf(file, statement);
  const error = `{:error, ${reason}}`;
  if (!own?.def.callback || !endsFunction(file, statement)) return error;

  if (own.def.name === 'init') return `{:stop, ${reason}}`;
  const name = variablesNaming(own.clause.patterns.at(-1))[0]?.name ?? 'state';
  return own.def.name === 'handle_call' ? `{:reply, ${error}, ${name}}` : `{:noreply, ${name}}`;
}

/** Whether the value is discarded, here or by a caller in the module, and more work follows as if it had been a success. */
export function continuesAfter(file: FileFacts, e: Expr, seen = new Set<FunctionDef>()): boolean {
  for (const [above, below] of stepsUpFrom(file, e)) {
    if (isStatement(file, below)) return statementsAfter(file, below).some((next) => callsBelow(next).some((part) => !isLogging(part)));
    const isBound = above.kind === 'match' && !isUnderscored(above.pattern);
    if (isBound || above.kind === 'arrow' || (above.kind === 'case' && above.subject === below)) return false;
  }
  const def = functionClauseOf(file, e)?.def;
  if (!def || seen.has(def)) return false;
  seen.add(def);
  return callsIn(file, def.module).some((call) => call.local && call.name === def.name && continuesAfter(file, call, seen));
}
