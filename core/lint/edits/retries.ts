/** Helpers for edits that make a function retry after it has lost a race. */

import { isPureCall } from '../../analysis/stores/backing';
import { type Code, onceInCode } from '../../analysis/summaries/project-code';
import { bindingCreatedBy } from '../../analysis/values/bindings';
import { nameInPattern } from '../../analysis/values/pattern-matching';
import { callsIn, exprsIn, type FileFacts, type FunctionClause, groupBy, onceFor } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { isOneOf } from '../../text/one-of';
import { codeOf } from './code';

/** Returns the clause's calls that may have side effects, which a retry would repeat. */
export const effectsIn = (clause: FunctionClause, code: Code, file: FileFacts): readonly Call[] =>
  effectsCache(code, clause, () => callsIn(file, clause).filter((call) => !isPureCall(code, call)));

const effectsCache = onceInCode<FunctionClause, readonly Call[]>();

const bindingsIn = onceFor((clause: FunctionClause, file: FileFacts) =>
  groupBy(exprsIn(file, clause), (e) => (e.kind === 'variable' ? bindingCreatedBy(file, e)?.name : undefined)),
);

export const isBoundTwice = (file: FileFacts, clause: FunctionClause, name: string): boolean =>
  (bindingsIn(clause, file).get(name)?.length ?? 0) > 1;

/** Returns code that calls the function again with the same arguments, or undefined if one of them is unnamed or rebound. */
export function retryCallCode(file: FileFacts, own: FunctionClause): string | undefined {
  const args = own.clause.patterns.map((pattern) => {
    if (isOneOf(pattern.kind, 'atom', 'integer', 'string')) return codeOf(file, pattern.range);
    const name = nameInPattern(pattern);
    return name && !isBoundTwice(file, own, name) ? name : undefined;
  });
  return args.includes(undefined) ? undefined : `${own.def.name}(${args.join(', ')})`;
}
