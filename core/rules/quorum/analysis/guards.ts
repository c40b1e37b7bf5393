/** Finds guards whose result controls a piece of code, in the same function or through calls into any module. */

import { defineFlow } from '../../../analysis/solver/flow';
import { everyWay, inFile } from '../../../analysis/solver/ways';
import type { Code } from '../../../analysis/summaries/project-code';
import { plain } from '../../../analysis/summaries/summary';
import { bindingOf, usesOfPattern } from '../../../analysis/values/bindings';
import { conditionsOf, statementsBefore, valuesIn } from '../../../analysis/values/control-dependence';
import { bodiesOf, branchEndsOf, branchesOf, calledFunction, exprsRunBy, resultsOf } from '../../../analysis/values/data-flow';
import { parameterAt } from '../../../analysis/values/flow/backward';
import { each, everything, isWildcard, type Part, type Selectors } from '../../../analysis/values/flow/parts';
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
import { type Call, calledName, children, conditionOf, type Expr, hasPart, isAtom, statementsOf } from '../../../elixir/ir';
import type { Related } from '../../../lint/rule';
import type { Place } from '../../../text/positions';
import { claimsIn, isOfLibrary, namesLeader } from './claims';
import { type GuardKind, guardKindOf, lockKind, takesLock, waitsForLock } from './guard-operations';

/** Where to look, and which kinds of guard do not count. */
export interface Scope {
  readonly file: FileFacts;
  readonly code: Code;
  readonly except?: readonly GuardKind[];
}

/**
 * Pseudo-selectors for the guard flow. Instead of an expression's value, they trace what decides whether it runs, returns, does its work,
 * or succeeds.
 */
export const runs: Selectors = ['#runs'];
const returns: Selectors = ['#returns'];
const works: Selectors = ['#works'];
const succeeds: Selectors = ['#succeeds'];
/** Pseudo-selector that judges a function by its name alone. */
const named: Selectors = ['#named'];

interface Found {
  readonly kind: GuardKind;
  /** Set if the guard is inferred from this function name. Such a guard counts only if the function's code is not in the project. */
  readonly name?: string;
}

export const guards = defineFlow<Found>('guards', {
  // Stop at a callback's whole state and at the role in it: they depend on every condition in the module.
  stopAt(file, e, path) {
    const { owner, index } = parameterAt(file, e) ?? {};
    const isState = owner?.def.callback !== undefined && index === owner.def.arity - 1;
    return isState && (!path[0] || isWildcard(path) || path[0] === '.role' || namesLeader(path[0]));
  },
  from(file, e, [aspect = '']) {
    if (aspect === named[0]) return declarationOf(file, e);
    if (aspect === returns[0]) return waitsForLock(file, e) && { kind: lockKind(e) };
    if (aspect === works[0]) return e.kind === 'call' && takesLock(file, e) && { kind: lockKind(e) };
    const kind = aspect === runs[0] ? undefined : guardKindOf(file, e);
    // Code that only asserts `:ok` does not expect its write to lose.
    if (aspect === succeeds[0] && (kind === 'conditional write' || kind === 'name registration')) return undefined;
    return kind && { kind };
  },
  through(file, e, path) {
    if (path[0] === runs[0]) return gatesOf(file, e);
    if (path[0] === named[0]) return [];
    if (path[0] !== returns[0] && path[0] !== works[0]) return undefined;
    if (fails(e)) return path[0] === returns[0] ? conditionsOf(file, e) : [];
    const def = e.kind === 'call' ? calledFunction(file, e) : undefined;
    if (def && path[0] === returns[0] && !mayHoldUp(def, file)) return [];
    // Leave project functions to the flow solver, which follows calls into them.
    if (def || (e.kind === 'call' && e.module !== undefined && !isOfLibrary(e))) return undefined;
    return path[0] === returns[0] ? awaitedBy(e) : workOf(e);
  },
  besides(file, e, path) {
    const [aspect = ''] = path;
    const isCall = e.kind === 'call';
    const mayGuard = aspect === returns[0] ? isCall && e.name.endsWith('!') : aspect !== runs[0];
    const name = mayGuard && declarationOf(file, e) ? each([e], named) : [];
    if (aspect === works[0]) return [...name, ...(isBody(file, e) ? workOf(e) : [])];
    if (aspect === returns[0]) return [...name, ...(isCall ? awaitedBy(e) : [])];
    if (aspect.startsWith('#')) return [...name, ...(aspect === succeeds[0] ? choicesOf(file, e) : [])];
    const isWhole = path.length === 0 || isWildcard(path);
    return [...name, ...operandsOf(file, e, isWhole), ...each(valuesPutFor(file, e), path), ...(isWhole ? choicesOf(file, e) : [])];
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
function gatesOf(file: FileFacts, e: Expr): readonly Part[] {
  const runners = [...ancestorsOf(file, e)].flatMap((fn) => (fn.kind === 'fn' ? (parentOf(file, fn) ?? []) : []));
  return [...conditionsOf(file, e), ...each(statementsBefore(file, e), returns), ...each(runners, works)];
}

const fails = (e: Expr): boolean => /^Kernel\.(?:raise|exit|throw)$/.test(calledName(e));

/** Whether anything in the function may raise or block. Most functions cannot, which saves tracing into them at every call. */
const mayHoldUp = onceFor((def: FunctionDef, file: FileFacts): boolean =>
  exprsRunBy(file, bodiesOf(def)).some(
    (e) =>
      fails(e) ||
      waitsForLock(file, e) ||
      (e.kind === 'match' ? valuesIn(e.pattern).length > 0 : e.kind === 'call' && !calledFunction(file, e) && !isOfLibrary(e)),
  ),
);

/** Returns what a statement needs in order to return: its subexpressions must return, and its pattern must match. */
function awaitedBy(e: Expr): readonly Part[] {
  if (e.kind !== 'match') return e.kind === 'fn' ? [] : each(children(e), returns);
  const asserted = valuesIn(e.pattern);
  return [
    [e.value, returns],
    ...(asserted.length > 0 ? each([e.value], asserted.every((value) => isAtom(value, 'ok')) ? succeeds : []) : []),
  ];
}

/** Returns the parts to trace for a block's main work, which is its last statement with a call. A trailing `:ok` or `state` is skipped. */
function workOf(e: Expr): readonly Part[] {
  const results = resultsOf(statementsOf(e).filter(hasCalls).at(-1) ?? e);
  return [...each(results, runs), ...each(results, works)];
}

const isBody = (file: FileFacts, e: Expr): boolean => functionClauseOf(file, e)?.clause.body === e;
const hasCalls = (e: Expr): boolean => hasPart(e, 'call', 'apply');

/** Returns the operands that a value is computed from. Collection parts and local calls are left to the flow solver. */
function operandsOf(file: FileFacts, e: Expr, isWhole: boolean): readonly Part[] {
  const isComputed =
    e.kind === 'call' ? !calledFunction(file, e) && (isWhole || !plain.has(e.module ?? '')) : /^(?:bi|u)nary$/.test(e.kind);
  return isComputed
    ? children(e).flatMap((operand) => each(operand.kind === 'fn' ? operand.clauses.map(({ body }) => body) : [operand], [everything]))
    : [];
}

/** Returns the parts that decide which value `e` takes. A literal `true` is treated as a flag for the branch that sets it. */
function choicesOf(file: FileFacts, e: Expr): readonly Part[] {
  const parent = parentOf(file, e);
  const isFlag = isAtom(e, 'true') && !claimsIn(file).includes(parentOf(file, parent ?? e) ?? e);
  return each(branchEndsOf(e) ?? (isFlag || isBody(file, e) ? [e] : []), runs);
}

/** Infers a guard from a name such as `has_quorum?`, for a function outside the file or one called without parentheses. */
function declarationOf(file: FileFacts, e: Expr): Found | undefined {
  const isForeign = e.kind === 'call' ? !calledFunction(file, e) && !isOfLibrary(e) : e.kind === 'variable' && !bindingOf(file, e);
  if (!isForeign) return undefined;
  const name = e.kind === 'call' && e.module !== undefined ? calledName(e) : textOf(file, e.kind === 'call' ? e.callee : e.range);
  if (hasWord(name, /^(?:quorum|quorate|majority)$/)) return { kind: 'quorum check', name };
  return hasWord(name, /^(?:leases?|locks?|mutex|raft|etcd|consul|zookeeper)$/) ? { kind: 'lock', name } : undefined;
}

/** Returns the nearest guard among the flow's sources that the scope accepts. Prefers one proven by code to one inferred from a name. */
export function guardAmong({ code, except = [] }: Scope, sources: readonly { found: Found; at: Place }[]): Related | undefined {
  const counting = sources.filter(({ found: { kind, name } }) => !except.includes(kind) && !(name && code.functionsNamed(name).length > 0));
  const { found, at } = counting.find(({ found }) => !found.name) ?? counting[0] ?? {};
  if (!found || !at) return undefined;
  const basis = found.name ? ` The code of \`${found.name}\` is not in the project, so its name is trusted.` : '';
  return { ...at, message: `The result of this ${found.kind} decides the step.${basis}` };
}

const guardOf = (scope: Scope, e: Expr, path: Selectors): Related | undefined =>
  guardAmong(scope, guards.into(scope.file, e, scope.code, path).sources);

/** Returns the nearest guard if every path along `next` has one. */
function onEveryWay(start: Expr, next: (e: Expr) => readonly Expr[], guardAt: (e: Expr) => Related | undefined): Related | undefined {
  const met = new Map<Expr, Related | undefined>();
  const stopAt = (e: Expr) => met.set(e, guardAt(e)).get(e) && true;
  const { found } = everyWay(start, { callers: next, stopAt, limits: { hops: 12 } });
  return found && met.get(found);
}

/** Returns the guard that decides whether `e` runs, in its own function or on every call path to it in the file. */
export const guardOfStep = (scope: Scope, e: Expr, callers = inFile(scope.file).callers): Related | undefined =>
  onEveryWay(e, callers, (site) => guardOf(scope, site, runs));

/** Returns the call itself if it is a guard, or else the guard that the callee's work depends on. */
export const guardOfWork = (scope: Scope, e: Expr): Related | undefined => guardOf(scope, e, guardKindOf(scope.file, e) ? [] : works);

/** Returns a guard that the value is computed from, or that accompanies each of its uses: `first?() and quorum?()`. */
export function guardOfValue(scope: Scope, value: Expr): Related | undefined {
  const { file } = scope;
  const guardOfUse = (e: Expr) =>
    guardOf(scope, e, []) ?? guardOfStep(scope, e) ?? firstFound(branchesDecidedBy(file, e), (branch) => guardOf(scope, branch, works));
  return onEveryWay(value, (e) => usesOf(file, e), guardOfUse);
}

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
  if (file.owners.has(parent.id)) return inFile(file).callers(e);
  return (parent.kind === 'match' ? usesOfPattern(file, parent.pattern) : [parent]).filter((use) => !isLogged(file, use));
}
