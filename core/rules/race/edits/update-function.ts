/** Moves a read, a computation and a write into the function that an atomic `update` or `get_and_update` runs. */

import { isPureCall } from '../../../analysis/stores/backing';
import type { LostUpdate } from '../../../analysis/stores/lost-updates';
import type { Code } from '../../../analysis/summaries/project-code';
import { branchesAround, branchesOf } from '../../../analysis/values/data-flow';
import { statementOf } from '../../../analysis/values/result-branches';
import { slot } from '../../../analysis/values/templates';
import type { FileFacts } from '../../../elixir/facts';
import { type Expr, isAtom } from '../../../elixir/ir';
import { assignmentCode, codeOf, fnCode, replaceCode } from '../../../lint/edits/code';
import { type CriticalStatements, exportsTupleCode, exprsOf, isKnownBefore, withResultStatement } from '../../../lint/edits/sections';
import type { Suggestion } from '../../../lint/rule';
import { contains } from '../../../text/positions';
import { callbackBodyOf } from './state-callback';

/** A lost update, and the statements from its read to its write. */
export interface LostUpdateContext {
  readonly code: Code;
  readonly file: FileFacts;
  readonly update: LostUpdate;
  readonly section: CriticalStatements;
}

export interface UpdateFunctions {
  /** The names of the store's functions. `update` returns what the write does, and `getAndUpdate` returns its callback's reply. */
  readonly update?: string | undefined;
  readonly getAndUpdate?: string | undefined;
  /** The arguments that precede the callback. */
  readonly place: readonly Expr[];
  /** Code for the read's default, used when the callback receives `nil`. */
  readonly fallback?: string | undefined;
  readonly caveat?: string;
}

/**
 * Suggests moving the section into the store's update callback. Undefined if it has impure calls or an explicit `raise`, since the store's
 * process will run it.
 */
export function updateFunctionSuggestion(
  { code, file, update, section: given }: LostUpdateContext,
  how: UpdateFunctions,
): Suggestion | undefined {
  const { read, write } = update;
  const section = withResultStatement(file, given);
  const { statements, range } = section;
  const isForeign = (e: Expr) =>
    e.kind === 'call' && e !== read.call && e !== write.call && (!isPureCall(code, e) || /^(?:raise|throw|exit|self)$/.test(e.name));
  if (exprsOf(section).some(isForeign) || !how.place.every((e) => isKnownBefore(file, e, section))) return undefined;

  // The write's result may only be matched as `:ok`. Also give up on an implicit branch (`with`, or `if` without `else`), which must not
  // store anything.
  const written = statementOf(file, write.call);
  if (written !== write.call && !(written.kind === 'match' && written.value === write.call && isAtom(written.pattern, 'ok')))
    return undefined;
  const isPartial = (e: Expr): boolean => e.kind === 'with' || (e.kind === 'if' && !branchesOf(e)[1]);
  if ([...branchesAround(file, written)].some(({ branch }) => contains(range, branch.range) && isPartial(branch))) return undefined;

  // Generate the callback as for an Agent whose state is the stored value.
  const [state, agent] = [slot('state'), { kind: 'Agent', front: '', home: '', result: slot('reply') } as const];
  const reply = how.fallback ? `if(is_nil(${state}), do: ${how.fallback}, else: ${state})` : state;
  const get = { ...agent, call: read.call, given: [], handling: { before: [], reply, stateName: 'current' } };
  const put = { ...agent, call: write.call, given: [write.value], handling: { before: [], reply: ':ok', state: slot(0) } };
  const exports = section.exports[0] && exportsTupleCode(section);
  const isLast = written === statements.at(-1);
  const isPlain = isLast && !exports && how.update !== undefined;
  const name = isPlain ? how.update : how.getAndUpdate;
  const made = callbackBodyOf({ file, requests: [get, put], writes: new Set([write.call]), tails: [], exports }, statements, put, isPlain);
  if (!made || !name || (exports && !isLast)) return undefined;
  const call = `${name}(${[...how.place.map((e) => codeOf(file, e.range)), fnCode(made.scope.state, made.body)].join(', ')})`;
  const edits = [replaceCode(file, range, exports ? assignmentCode(exports, call) : call)];
  return { title: `Read and write in one ${name.replace(/^.*\./, '')}`, caveat: how.caveat, class: 'fix', edits };
}
