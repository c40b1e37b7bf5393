/** Follows a result of a known shape, such as `{:badrpc, _}`, to the clauses that match it. */

import { ancestorsOf, callsAt, callsTo, type FileFacts, fullNameOf, functionClauseOf, parentOf } from '../../elixir/facts';
import {
  type Arrow,
  type Call,
  type Clause,
  descendants,
  type Expr,
  isAtom,
  type Match,
  type Tuple,
  tupleItems,
  type With,
} from '../../elixir/ir';
import { noteDepth } from '../../incremental/caps';
import { isOneOf } from '../../text/one-of';
import type { Place } from '../../text/positions';
import type { Code } from '../summaries/project-code';
import { usesOfPattern } from '../values/bindings';
import { clausesCalledBy } from '../values/data-flow';
import { clauseMatches, isTuple, type Shape, shapeOfPattern, variableShapesOf } from '../values/pattern-matching';
import { type Branch, immediateUseOf } from '../values/result-branches';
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

const maxVisits = 100;
const containsTag = (shape: Shape, tag: string): boolean =>
  shape === tag || (isTuple(shape) && shape.some((item) => containsTag(item, tag)));

/** Returns the outcomes in the function of `start`, and in the file's functions that it passes the result to, nearest first. */
export function outcomesOf(file: FileFacts, start: Expr, { shape: first, tag = '' }: TrackedResult): readonly Outcome[] {
  const search: OutcomeSearch = { file, tag, outcomes: [], notRun: new Set(), visits: new Map() };
  const { outcomes, notRun, visits } = search;
  visits.set(start, { e: start, by: start, at: start, shape: first, entered: [] });
  for (const visit of visits.values()) {
    if (visits.size > maxVisits) {
      noteDepth(`it follows a result through only ${maxVisits} expressions`);
      return [];
    }
    visit.by = parentOf(file, visit.e) ?? visit.e;
    followIntoParent(search, visit);
  }
  return outcomes.filter(({ at }) => at === start || ![...ancestorsOf(file, at), at].some((above) => notRun.has(above)));
}

interface OutcomeSearch {
  readonly file: FileFacts;
  readonly tag: string;
  readonly outcomes: Outcome[];
  /** The clauses and `with` steps that the result does not reach. */
  readonly notRun: Set<Expr>;
  /** The work queue, which grows while it is iterated. */
  readonly visits: Map<Expr, Visit>;
}

/** An expression `e` that holds the result. */
interface Visit extends Pick<Outcome, 'at' | 'shape'> {
  readonly e: Expr;
  /** The parent of `e`, or `e` if it has none. Set only when the visit is dequeued, because the lookup counts against the step budget. */
  by: Expr;
  /** The local calls that were entered, innermost last. */
  readonly entered: readonly Call[];
}

function recordOutcome({ outcomes }: OutcomeSearch, { at, by, shape }: Visit, kind: Outcome['kind'], branch?: Branch): void {
  outcomes.push({ kind, at, by, shape, branch });
}

function enqueue({ visits }: OutcomeSearch, from: Visit, e: Expr, shape = from.shape, entered = from.entered): void {
  if (visits.has(e)) return;
  visits.set(e, { e, by: e, at: isOneOf(e.kind, 'variable', 'tuple') ? e : from.at, shape, entered });
}

function followIntoParent(search: OutcomeSearch, visit: Visit): void {
  const { file } = search;
  const { e, by, entered } = visit;
  const holder = parentOf(file, by);
  const callees = clausesCalledBy(file, by);
  if (by.kind === 'case' && by.subject === e) matchClauses(search, visit, by.clauses);
  else if (by.kind === 'call' && callees[0]?.patterns.length === by.args.length)
    matchClauses(search, visit, callees, by.args.indexOf(e), [...entered, by]);
  else if (by.kind === 'tuple' && by !== e) followTuple(search, visit, by);
  else if (by.kind === 'match') followMatch(search, visit, by);
  else if (by.kind === 'arrow' && holder?.kind === 'with') followWithStep(search, visit, by, holder);
  else if (file.owners.has(by.id)) followReturn(search, visit);
  else if (by.kind === 'try' && by.body === e && by.otherwise.length > 0) matchClauses(search, visit, by.otherwise);
  else if (by.kind !== 'with' || !by.steps.includes(e)) followOtherUse(search, visit);
}

function followTuple(search: OutcomeSearch, visit: Visit, tuple: Tuple): void {
  const items = tuple.items.map((item) => (item === visit.e ? visit.shape : shapeOfPattern(item)));
  recordOutcome(search, visit, 'operand');
  enqueue(search, visit, tuple, items);
}

function followMatch(search: OutcomeSearch, visit: Visit, match: Match): void {
  if (matchPattern(search, visit, match.pattern, undefined, match)) enqueue(search, visit, match);
  else recordOutcome(search, visit, 'unmatched');
}

function followWithStep(search: OutcomeSearch, visit: Visit, step: Arrow, holder: With): void {
  const matches = matchPattern(search, visit, step.pattern, step.guard, holder.body);
  if (matches && !step.guard) return;
  if (!matches) for (const later of [...holder.steps.slice(holder.steps.indexOf(step) + 1), holder.body]) search.notRun.add(later);
  if (holder.otherwise.length > 0) matchClauses(search, visit, holder.otherwise);
  else enqueue(search, visit, holder);
}

function followReturn(search: OutcomeSearch, visit: Visit): void {
  const caller = visit.entered.at(-1);
  if (caller) enqueue(search, visit, caller, visit.shape, visit.entered.slice(0, -1));
  else recordOutcome(search, visit, 'returned');
}

function followOtherUse(search: OutcomeSearch, visit: Visit): void {
  const use = immediateUseOf(search.file, visit.e);
  if (Array.isArray(use)) for (const next of use) enqueue(search, visit, next);
  else if (use.kind !== 'unused') recordOutcome(search, visit, 'operand');
}

/**
 * Matches the result against the clauses in order. After a clause with a guard, or with another parameter that may not match, later clauses
 * may receive the value too.
 */
function matchClauses(search: OutcomeSearch, visit: Visit, clauses: readonly Clause[], index = 0, calls = visit.entered): void {
  const { notRun } = search;
  let isSettled = false;
  for (const clause of clauses) {
    if (isSettled || !matchPattern(search, visit, clause.patterns[index], clause.guard, clause.body, calls)) notRun.add(clause);
    else isSettled = !clause.guard && clause.patterns.every(({ kind }, other) => other === index || kind === 'variable');
  }
  if (clauses.every((clause) => notRun.has(clause))) recordOutcome(search, visit, 'unmatched');
}

/** Returns whether the pattern may match the result. If so, records the outcome and follows the variables that it binds. */
function matchPattern(
  search: OutcomeSearch,
  visit: Visit,
  pattern: Expr | undefined,
  guard: Expr | undefined,
  body: Expr,
  calls = visit.entered,
): boolean {
  const { tag } = search;
  const { by, shape } = visit;
  if (!pattern || clauseMatches({ patterns: [pattern], guard }, shape) === false) return false;
  // A pinned pattern (`^expected`) is assumed not to match the tracked result.
  if ((tupleItems(pattern)[0] ?? pattern).kind === 'unary') return false;
  const isNamed = [...descendants(pattern), ...(guard ? descendants(guard) : [])].some((part) => isAtom(part, tag));
  if (by.kind !== 'match' || pattern.kind !== 'variable')
    recordOutcome(search, visit, isNamed ? 'named' : 'taken', { pattern, guard, body });
  followVariables(search, visit, pattern, calls);
  return true;
}

function followVariables(search: OutcomeSearch, visit: Visit, pattern: Expr, calls: readonly Call[]): void {
  for (const [variable, part] of variableShapesOf(pattern, visit.shape)) {
    if (part !== visit.shape && !containsTag(part, search.tag)) continue;
    for (const use of usesOfPattern(search.file, variable)) enqueue(search, visit, use, part, calls);
  }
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
