/** Follows a result of a known shape, such as `{:badrpc, _}`, to the clauses that match it. */

import { ancestorsOf, callsAt, callsTo, type FileFacts, fullNameOf, functionClauseOf, parentOf } from '../../elixir/facts';
import { type Call, type Clause, descendants, type Expr, isAtom, tupleItems } from '../../elixir/ir';
import { isOneOf } from '../../text/one-of';
import type { Place } from '../../text/positions';
import type { Code } from '../summaries/project-code';
import { usesOfPattern } from '../values/bindings';
import { clausesCalledBy } from '../values/data-flow';
import { clauseMatches, isTuple, type Shape, shapeOfPattern, variablesOf } from '../values/pattern-matching';
import { type Branch, useOf } from '../values/result-branches';
import { parameterizedFind } from './flow';

/** The result to follow. `tag` is the atom that identifies it; variables and tuples are followed while they contain that atom. */
export interface TrackedResult {
  readonly shape: Shape;
  readonly tag?: string;
}

export const badrpcResult: TrackedResult = { shape: ['badrpc', undefined], tag: 'badrpc' };
export const timeoutResult: TrackedResult = { shape: ['timeout', undefined], tag: 'timeout' };
export const alreadyStartedResult: TrackedResult = { shape: ['error', ['already_started', undefined]], tag: 'already_started' };

/**
 * A use of the result: `by` receives a value of this `shape` from `at`.
 * - `named`: a clause matches it and mentions the tag.
 * - `taken`: a more general clause matches it.
 * - `unmatched`: no clause matches, which raises.
 * - `operand`: another expression consumes it.
 * - `returned`: the function returns it.
 */
export interface Outcome {
  readonly kind: 'named' | 'taken' | 'unmatched' | 'operand' | 'returned';
  readonly at: Expr;
  readonly by: Expr;
  readonly shape: Shape;
  readonly branch?: Branch | undefined;
}

const placeLimit = 100;
const containsTag = (shape: Shape, tag: string): boolean =>
  shape === tag || (isTuple(shape) && shape.some((item) => containsTag(item, tag)));

/** Returns the outcomes in the function of `start`, and in the file's functions that it passes the result to, nearest first. */
export function outcomesOf(file: FileFacts, start: Expr, { shape: first, tag = '' }: TrackedResult): readonly Outcome[] {
  const [outcomes, notRun]: [Outcome[], Set<Expr>] = [[], new Set()];
  const places = new Map([[start, { at: start, shape: first, entered: [] as readonly Call[] }]]);
  for (const [e, { at, shape, entered }] of places) {
    if (places.size > placeLimit) return [];
    const by = parentOf(file, e) ?? e;
    const note = (kind: Outcome['kind'], branch?: Branch) => outcomes.push({ kind, at, by, shape, branch });
    const go = (next: Expr, value = shape, calls = entered) =>
      places.has(next) || places.set(next, { at: isOneOf(next.kind, 'variable', 'tuple') ? next : at, shape: value, entered: calls });
    const takes = (pattern: Expr | undefined, guard: Expr | undefined, body: Expr, calls = entered): boolean => {
      if (!pattern || clauseMatches({ patterns: [pattern], guard }, shape) === false) return false;
      // A pinned pattern (`^expected`) is assumed never to match a failure.
      if ((tupleItems(pattern)[0] ?? pattern).kind === 'unary') return false;
      const isNamed = [...descendants(pattern), ...(guard ? descendants(guard) : [])].some((part) => isAtom(part, tag));
      if (by.kind !== 'match' || pattern.kind !== 'variable') note(isNamed ? 'named' : 'taken', { pattern, guard, body });
      for (const [variable, part] of variablesOf(pattern, shape))
        if (part === shape || containsTag(part, tag)) for (const use of usesOfPattern(file, variable)) go(use, part, calls);
      return true;
    };
    // If a clause has a guard, or another parameter that may not match, later clauses may receive the value too.
    const choose = (clauses: readonly Clause[], index = 0, calls = entered): void => {
      let isSettled = false;
      for (const clause of clauses) {
        if (isSettled || !takes(clause.patterns[index], clause.guard, clause.body, calls)) notRun.add(clause);
        else isSettled = !clause.guard && clause.patterns.every(({ kind }, other) => other === index || kind === 'variable');
      }
      if (clauses.every((clause) => notRun.has(clause))) note('unmatched');
    };
    const [holder, caller, callees] = [parentOf(file, by), entered.at(-1), clausesCalledBy(file, by)];
    if (by.kind === 'case' && by.subject === e) choose(by.clauses);
    else if (by.kind === 'call' && callees[0]?.patterns.length === by.args.length) choose(callees, by.args.indexOf(e), [...entered, by]);
    else if (by.kind === 'tuple' && by !== e) {
      const items = by.items.map((item) => (item === e ? shape : shapeOfPattern(item)));
      note('operand');
      go(by, items);
    } else if (by.kind === 'match') {
      if (takes(by.pattern, undefined, by)) go(by);
      else note('unmatched');
    } else if (by.kind === 'arrow' && holder?.kind === 'with') {
      const isTaken = takes(by.pattern, by.guard, holder.body);
      if (isTaken && !by.guard) continue;
      if (!isTaken) for (const later of [...holder.steps.slice(holder.steps.indexOf(by) + 1), holder.body]) notRun.add(later);
      if (holder.otherwise.length > 0) choose(holder.otherwise);
      else go(holder);
    } else if (file.owners.has(by.id)) {
      if (caller) go(caller, shape, entered.slice(0, -1));
      else note('returned');
    } else if (by.kind === 'try' && by.body === e && by.otherwise.length > 0) choose(by.otherwise);
    else if (by.kind !== 'with' || !by.steps.includes(e)) {
      const use = useOf(file, e);
      if (Array.isArray(use)) for (const next of use) go(next);
      else if (use.kind !== 'unused') note('operand');
    }
  }
  return outcomes.filter(({ at }) => at === start || ![...ancestorsOf(file, at), at].some((above) => notRun.has(above)));
}

/** An outcome as plain data, in the function `within`. */
export type LocatedOutcome = Place & Pick<Outcome, 'kind' | 'shape'> & { readonly within: string };

function locatedOutcomesAt(file: FileFacts, call: Expr, result: TrackedResult): readonly LocatedOutcome[] {
  const def = functionClauseOf(file, call)?.def;
  return outcomesOf(file, call, result).map(({ kind, shape, at, branch }) => {
    const { start, end } = (branch?.pattern ?? at).range;
    return { kind, shape, within: def ? fullNameOf(def) : '', path: file.path, range: { start, end } };
  });
}

const locatedOutcomesIn = (file: FileFacts, [call, result]: readonly [string | number, TrackedResult]) =>
  (typeof call === 'string' ? callsTo(file, [call]) : callsAt(file, call)).flatMap((each) => locatedOutcomesAt(file, each, result));

/** The outcomes of a call, or of all calls of `Module.function`, and those in the callers that the result is returned to. */
export function outcomesAcrossFiles(
  code: Code,
  file: FileFacts,
  call: Expr | Place | string,
  result: TrackedResult,
  hops = 3,
): readonly LocatedOutcome[] {
  const find = parameterizedFind('fates', [typeof call === 'string' ? call : call.range.start, result] as const, locatedOutcomesIn);
  const here =
    typeof call === 'string' ? locatedOutcomesIn(file, [call, result]) : 'path' in call ? [] : locatedOutcomesAt(file, call, result);
  const gathered = typeof call === 'string' ? code.gatherCalling(call, find) : 'path' in call ? code.gatherIn(call.path, find) : [];
  const own = [...here, ...(gathered as readonly LocatedOutcome[])];
  const returned = new Map(own.flatMap(({ kind, within, shape }) => (kind === 'returned' && hops > 0 ? [[within, shape] as const] : [])));
  return [...own, ...[...returned].flatMap(([name, shape]) => outcomesAcrossFiles(code, file, name, { ...result, shape }, hops - 1))];
}
