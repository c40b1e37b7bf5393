/** Finds guards whose result controls a piece of code, in the same function or through calls into any module. */

import { everyCallPath, sameFileCallers } from '../../../analysis/solver/call-paths';
import { defineFlow } from '../../../analysis/solver/flow';
import type { Code } from '../../../analysis/summaries/project-code';
import { utilityModules } from '../../../analysis/summaries/summary';
import { bindingOf, usesOfPattern } from '../../../analysis/values/bindings';
import { conditionsOf, statementsBefore, testedValuesIn } from '../../../analysis/values/control-dependence';
import { bodiesOf, branchEndsOf, branchesOf, calledFunction, exprsRunBy, resultsOf } from '../../../analysis/values/data-flow';
import { parameterAt } from '../../../analysis/values/flow/backward';
import { returnedBy } from '../../../analysis/values/flow/containers';
import { everything, isWildcard, type Selectors, type ValuePart, withPath } from '../../../analysis/values/flow/parts';
import { isLogged } from '../../../analysis/values/logging';
import { hasWord } from '../../../analysis/values/name-words';
import { isStatement } from '../../../analysis/values/result-branches';
import {
  ancestorsOf,
  callsTo,
  type FileFacts,
  type FunctionDef,
  firstFound,
  functionClauseOf,
  moduleOf,
  onceFor,
  parentOf,
  textOf,
} from '../../../elixir/facts';
import { type Call, calledName, children, conditionOf, containsKind, type Expr, isAtom, statementsOf } from '../../../elixir/ir';
import type { RelatedPlace } from '../../../lint/rule';
import { getOrCreate } from '../../../text/collections';
import { isOneOf } from '../../../text/one-of';
import type { Place } from '../../../text/positions';
import { callsKnownLibrary, isLeaderName, leadershipClaimsIn } from './claims';
import { type GuardKind, guardKindOf, lockKind, takesLock, waitsForLock } from './guard-operations';

/** Where to look, and which kinds of guard do not count. */
export interface GuardScope {
  readonly file: FileFacts;
  readonly code: Code;
  readonly except?: readonly GuardKind[];
}

/**
 * Pseudo-selectors for `guardFlow` (this one and the next three). Instead of an expression's value, they trace what decides whether it
 * runs, returns, does its work, or succeeds.
 */
export const runsSelector: Selectors = ['#runs'];
const returnsSelector: Selectors = ['#returns'];
const doesWorkSelector: Selectors = ['#works'];
const succeedsSelector: Selectors = ['#succeeds'];
/** Pseudo-selector that judges a function by its name alone. */
const nameSelector: Selectors = ['#named'];

interface FoundGuard {
  readonly kind: GuardKind;
  /** Set if the guard is inferred from this function name. Such a guard counts only if the function's code is not in the project. */
  readonly name?: string;
}

export const guardFlow = defineFlow<FoundGuard>('guards', {
  // Stop at a callback's whole state and at the role in it: they depend on every condition in the module.
  stopAt(file, e, path) {
    const { owner, index } = parameterAt(file, e) ?? {};
    const isState = owner?.def.callback !== undefined && index === owner.def.arity - 1;
    return isState && (!path[0] || isWildcard(path) || path[0] === '.role' || isLeaderName(path[0]));
  },
  from(file, e, [aspect = '']) {
    if (aspect === nameSelector[0]) return guardImpliedByName(file, e);
    if (aspect === returnsSelector[0]) return waitsForLock(file, e) && { kind: lockKind(e) };
    if (aspect === doesWorkSelector[0]) return e.kind === 'call' && takesLock(file, e) && { kind: lockKind(e) };
    const kind = aspect === runsSelector[0] ? undefined : guardKindOf(file, e);
    // A write that is only matched against `:ok` is not expected to lose to another node, so it is no guard.
    if (aspect === succeedsSelector[0] && (kind === 'conditional write' || kind === 'name registration')) return undefined;
    return kind && { kind };
  },
  through(file, e, path) {
    if (path[0] === runsSelector[0]) return runPreconditionsOf(file, e);
    if (path[0] === nameSelector[0]) return [];
    if (path[0] !== returnsSelector[0] && path[0] !== doesWorkSelector[0]) return undefined;
    if (isRaiseExitOrThrow(e)) return path[0] === returnsSelector[0] ? conditionsOf(file, e) : [];
    const def = e.kind === 'call' ? calledFunction(file, e) : undefined;
    if (def && path[0] === returnsSelector[0] && !mayRaiseOrBlock(def, file)) return [];
    // Leave project functions to the flow solver, which follows calls into them.
    if (def || (e.kind === 'call' && e.module !== undefined && !callsKnownLibrary(e))) return undefined;
    return path[0] === returnsSelector[0] ? returnPreconditionsOf(e) : mainWorkPartsOf(e);
  },
  besides(file, e, path) {
    const [aspect = ''] = path;
    const isCall = e.kind === 'call';
    const mayGuard = aspect === returnsSelector[0] ? isCall && e.name.endsWith('!') : aspect !== runsSelector[0];
    const name = mayGuard && guardImpliedByName(file, e) ? withPath([e], nameSelector) : [];
    if (aspect === doesWorkSelector[0])
      return [...name, ...(isBody(file, e) ? mainWorkPartsOf(e) : []), ...transactionBodiesOf(file, e).flatMap(mainWorkPartsOf)];
    if (aspect === returnsSelector[0]) return [...name, ...(isCall ? returnPreconditionsOf(e) : [])];
    if (aspect.startsWith('#')) return [...name, ...(aspect === succeedsSelector[0] ? valueDecidersOf(file, e) : [])];
    const isWhole = path.length === 0 || isWildcard(path);
    return [
      ...name,
      ...operandsOf(file, e, isWhole),
      ...withPath(valuesPutFor(file, e), path),
      ...(isWhole ? valueDecidersOf(file, e) : []),
    ];
  },
});

/** For a `Process.get` or `:persistent_term.get`, returns the values that the module puts under the same key. */
function valuesPutFor(file: FileFacts, read: Expr): readonly Expr[] {
  if (read.kind !== 'call' || read.name !== 'get' || (read.module !== 'Process' && read.module !== ':persistent_term')) return [];
  const keyOf = ({ args: [key] }: Call) => key && textOf(file, key.range);
  return callsTo(file, [`${read.module}.put`], moduleOf(file, read)).flatMap((put) =>
    keyOf(put) === keyOf(read) ? put.args.slice(1) : [],
  );
}

/** Returns what decides whether `e` runs within its function: conditions, earlier statements, and calls that take an enclosing closure. */
function runPreconditionsOf(file: FileFacts, e: Expr): readonly ValuePart[] {
  const runners = [...ancestorsOf(file, e)].flatMap((fn) => (fn.kind === 'fn' ? (parentOf(file, fn) ?? []) : []));
  return [...conditionsOf(file, e), ...withPath(statementsBefore(file, e), returnsSelector), ...withPath(runners, doesWorkSelector)];
}

const isRaiseExitOrThrow = (e: Expr): boolean => /^Kernel\.(?:raise|exit|throw)$/.test(calledName(e));

/**
 * Whether the function may raise or wait for a lock, judged by explicit raises, asserting matches and unknown calls. Other functions need
 * not be traced at every call.
 */
const mayRaiseOrBlock = onceFor((def: FunctionDef, file: FileFacts): boolean =>
  exprsRunBy(file, bodiesOf(def)).some(
    (e) =>
      isRaiseExitOrThrow(e) ||
      waitsForLock(file, e) ||
      (e.kind === 'match' ? testedValuesIn(e.pattern).length > 0 : e.kind === 'call' && !calledFunction(file, e) && !callsKnownLibrary(e)),
  ),
);

/** Returns what a statement needs in order to return: its subexpressions must return, and its pattern must match. */
function returnPreconditionsOf(e: Expr): readonly ValuePart[] {
  if (e.kind !== 'match') return e.kind === 'fn' ? [] : withPath(children(e), returnsSelector);
  const asserted = testedValuesIn(e.pattern);
  return [
    [e.value, returnsSelector],
    ...(asserted.length > 0 ? withPath([e.value], asserted.every((value) => isAtom(value, 'ok')) ? succeedsSelector : []) : []),
  ];
}

/** Returns the parts to trace for a block's main work, which is its last statement with a call. A trailing `:ok` or `state` is skipped. */
function mainWorkPartsOf(e: Expr): readonly ValuePart[] {
  const results = resultsOf(statementsOf(e).filter(hasCalls).at(-1) ?? e);
  return [...withPath(results, runsSelector), ...withPath(results, doesWorkSelector)];
}

/** Returns the code that a Repo runs on one connection, where it can hold a database lock. */
function transactionBodiesOf(file: FileFacts, e: Expr): readonly Expr[] {
  const [work] = e.kind === 'call' && /Repo\.(?:transaction|transact|checkout)$/.test(calledName(e)) ? e.args : [];
  return work ? returnedBy(file, work) : [];
}

const isBody = (file: FileFacts, e: Expr): boolean => functionClauseOf(file, e)?.clause.body === e;
const hasCalls = (e: Expr): boolean => containsKind(e, 'call', 'apply');

/** Returns the operands that a value is computed from. Collection parts and local calls are left to the flow solver. */
function operandsOf(file: FileFacts, e: Expr, isWhole: boolean): readonly ValuePart[] {
  const isComputed =
    e.kind === 'call' ? !calledFunction(file, e) && (isWhole || !utilityModules.has(e.module ?? '')) : isOneOf(e.kind, 'binary', 'unary');
  return isComputed
    ? children(e).flatMap((operand) => withPath(operand.kind === 'fn' ? operand.clauses.map(({ body }) => body) : [operand], [everything]))
    : [];
}

/** Returns the parts that decide which value `e` takes. A literal `true` is treated as a flag for the branch that sets it. */
function valueDecidersOf(file: FileFacts, e: Expr): readonly ValuePart[] {
  const parent = parentOf(file, e);
  const isFlag = isAtom(e, 'true') && !leadershipClaimsIn(file).includes(parentOf(file, parent ?? e) ?? e);
  return withPath(branchEndsOf(e) ?? (isFlag || isBody(file, e) ? [e] : []), runsSelector);
}

/** Infers a guard from a name such as `has_quorum?`, for a function outside the file or one called without parentheses. */
function guardImpliedByName(file: FileFacts, e: Expr): FoundGuard | undefined {
  const isForeign = e.kind === 'call' ? !calledFunction(file, e) && !callsKnownLibrary(e) : e.kind === 'variable' && !bindingOf(file, e);
  if (!isForeign) return undefined;
  const name = e.kind === 'call' && e.module !== undefined ? calledName(e) : textOf(file, e.kind === 'call' ? e.callee : e.range);
  if (hasWord(name, /^(?:quorum|quorate|majority)$/)) return { kind: 'quorum check', name };
  return hasWord(name, /^(?:leases?|locks?|mutex|raft|etcd|consul|zookeeper)$/) ? { kind: 'lock', name } : undefined;
}

/** Returns the nearest guard among the flow's sources that the scope accepts. Prefers one proven by code to one inferred from a name. */
export function guardAmong(
  { code, except = [] }: GuardScope,
  sources: readonly { found: FoundGuard; at: Place }[],
): RelatedPlace | undefined {
  const counting = sources.filter(({ found: { kind, name } }) => !except.includes(kind) && !(name && code.functionsNamed(name).length > 0));
  const { found, at } = counting.find(({ found }) => !found.name) ?? counting[0] ?? {};
  if (!found || !at) return undefined;
  const basis = found.name ? ` The code of \`${found.name}\` is not in the project, so its name is trusted.` : '';
  return { ...at, message: `The result of this ${found.kind} decides the step.${basis}` };
}

const guardOf = (scope: GuardScope, e: Expr, path: Selectors): RelatedPlace | undefined =>
  guardAmong(scope, guardFlow.into(scope.file, e, scope.code, path).sources);

/** Returns the nearest guard if every path along `next` has one. */
function guardOnEveryPath(
  start: Expr,
  next: (e: Expr) => readonly Expr[],
  guardAt: (e: Expr) => RelatedPlace | undefined,
): RelatedPlace | undefined {
  const met = new Map<Expr, RelatedPlace | undefined>();
  const stopAt = (e: Expr) => met.set(e, guardAt(e)).get(e) && true;
  const { found } = everyCallPath(start, { callers: next, stopAt, limits: { hops: 12 } });
  return found && met.get(found);
}

/** Returns the guard that decides whether `e` runs, in its own function or on every call path to it in the file. */
export const guardOfStep = (scope: GuardScope, e: Expr, callers = sameFileCallers(scope.file).callers): RelatedPlace | undefined =>
  guardOnEveryPath(e, callers, (site) => guardOf(scope, site, runsSelector));

/** Returns the call itself if it is a guard, or else the guard that the callee's work depends on. */
export const guardOfWork = (scope: GuardScope, e: Expr): RelatedPlace | undefined =>
  guardOf(scope, e, guardKindOf(scope.file, e) ? [] : doesWorkSelector);

/** Returns a guard that the value is computed from, or that accompanies each of its uses: `first?() and quorum?()`. */
export const guardOfValue = (scope: GuardScope, value: Expr): RelatedPlace | undefined =>
  guardOnEveryPath(value, (e) => usesOf(scope.file, e), guardOfUseIn(scope));

/** Memoized, because the results of all clauses of a function have the same uses. */
const guardOfUseIn = onceFor((scope: GuardScope) => {
  // All unguarded expressions of a function have the same callers, so those are walked once.
  const byFunction = new Map<unknown, { readonly guard: RelatedPlace | undefined }>();
  const guardOfCallers = (e: Expr): RelatedPlace | undefined =>
    getOrCreate(byFunction, sameFileCallers(scope.file).key(e), () => ({ guard: guardOfStep(scope, e) })).guard;
  return onceFor(
    (e: Expr): RelatedPlace | undefined =>
      guardOf(scope, e, []) ??
      guardOf(scope, e, runsSelector) ??
      guardOfCallers(e) ??
      firstFound(branchesDecidedBy(scope.file, e), (branch) => guardOf(scope, branch, doesWorkSelector)),
  );
});

function branchesDecidedBy(file: FileFacts, e: Expr): readonly Expr[] {
  const parent = parentOf(file, e);
  if (parent?.kind === 'clause') return parent.body === e ? [] : [parent.body];
  const branch = parent?.kind === 'arrow' ? parentOf(file, parent) : parent && conditionOf(parent) === e ? parent : undefined;
  return branch ? branchesOf(branch) : [];
}

/** Returns the expressions that the value flows into next, ignoring logging. Empty once it is stored or controls a branch with calls. */
function usesOf(file: FileFacts, e: Expr): readonly Expr[] {
  const parent = parentOf(file, e);
  const isStored = parent?.kind === 'pair' || (parent?.kind === 'tuple' && parentOf(file, parent)?.kind !== 'case');
  if (!parent || isStored || isStatement(file, e) || branchesDecidedBy(file, e).some(hasCalls)) return [];
  if (file.owners.has(parent.id)) return sameFileCallers(file).callers(e);
  return (parent.kind === 'match' ? usesOfPattern(file, parent.pattern) : [parent]).filter((use) => !isLogged(file, use));
}
