/** Forward data flow within one file: follows a value to its uses. `solver/flow-onward.ts` continues into other files. */

import { type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import {
  type Access,
  type Arrow,
  type Call,
  type Case,
  type Clause,
  children,
  type Expr,
  type Field,
  type For,
  type Match,
} from '../../../elixir/ir';
import { countSteps } from '../../../elixir/step-budget';
import { noteDepth } from '../../../incremental/caps';
import { usesOfPattern } from '../bindings';
import { calledFunction, capturesOf, localCallsOf } from '../data-flow';
import { parameterPatternsAt } from './backward';
import { callbackArgumentParts, resultParts, returnedBy } from './containers';
import {
  childPathIn,
  mapValuesPath,
  pathForKey,
  type Selectors,
  selectorsOverlap,
  stripPathPrefix,
  type ValuePart,
  withPath,
} from './parts';

/** An expression `e` that contains the traced value at `path`. For a closure, the selector `result` means its return value. */
export interface ValueHolder {
  readonly e: Expr;
  readonly path: Selectors;
  /** The calls that were entered, innermost last; undefined for one in another file. */
  readonly calls: readonly (Call | undefined)[];
  readonly previous: ValueHolder | undefined;
}

export interface TracedUse extends ValueHolder {
  /**
   * - `test`: in a condition or guard.
   * - `pattern`: destructured or compared.
   * - `returned`: to callers outside the file.
   * - `operand`: any other use.
   */
  readonly kind: 'operand' | 'test' | 'pattern' | 'returned';
  /** The expression that consumes the value, the pattern that matches it, or the clause that returns it. */
  readonly by: Expr;
}

/** Configures a forward trace. */
export interface ForwardFlow<Found> {
  /** Whether to treat `by` as a use, although the value could be followed through it. */
  stopAt?(file: FileFacts, by: Expr, at: ValueHolder): boolean;
  /** Classifies a use: returns data about a sink, or the parts to follow next. Undefined adds the use to `open`. */
  to(file: FileFacts, use: TracedUse): Found | readonly ValuePart[] | undefined;
}

export interface ForwardTrace<Found> {
  readonly sinks: readonly { readonly found: Found; readonly at: TracedUse }[];
  readonly open: readonly TracedUse[];
  /** Whether the trace stopped at a limit, so there may be more uses. */
  readonly isCut: boolean;
}

const holderLimit = 200;
const pathLimit = 6;

/** Every use of the variables of a pattern. */
export const patternVariableUses = (file: FileFacts, pattern: Expr): readonly ValuePart[] =>
  pattern.kind === 'variable'
    ? withPath(usesOfPattern(file, pattern), [])
    : children(pattern).flatMap((part) => patternVariableUses(file, part));

/** Traces the values in `start` to their uses. A start expression may also be the pattern of a parameter. */
export function traceForward<Found>(
  file: FileFacts,
  flow: ForwardFlow<Found>,
  start: readonly ValuePart[],
  calls: ValueHolder['calls'] = [],
): ForwardTrace<Found> {
  const [holders, seen]: [ValueHolder[], Set<string>] = [[], new Set()];
  const [sinks, open]: [{ found: Found; at: TracedUse }[], TracedUse[]] = [[], []];

  function add(parts: readonly ValuePart[], previous: ValueHolder | undefined, calls: ValueHolder['calls']): readonly ValuePart[] {
    for (const [e, path] of parts) {
      const key = `${e.id} ${path.join()} ${calls.at(-1)?.id}`;
      if (!seen.has(key)) holders.push({ e, path, calls, previous });
      seen.add(key);
    }
    return [];
  }

  function use(kind: TracedUse['kind'], by: Expr, at: ValueHolder): readonly ValuePart[] {
    const used = { ...at, kind, by };
    const found = flow.to(file, used);
    if (Array.isArray(found)) return found;
    if (found === undefined) open.push(used);
    else sinks.push({ found: found as Found, at: used });
    return [];
  }

  function bind(pattern: Expr | undefined, path: Selectors | undefined, at: ValueHolder): readonly ValuePart[] {
    if (!pattern || !path) return [];
    if (pattern.kind === 'variable') return withPath(usesOfPattern(file, pattern), path);
    if (pattern.kind === 'match') return children(pattern).flatMap((side) => bind(side, path, at));
    if (path.length === 0) return use('pattern', pattern, at);
    return children(pattern).flatMap((part) => {
      const [inner, place] = childWithPath(pattern, part);
      return bind(inner, place && stripPathPrefix(place, path), at);
    });
  }

  function returned(clause: Expr, at: ValueHolder): readonly ValuePart[] {
    const { path, calls } = at;
    const def = functionClauseOf(file, clause)?.def;
    if (calls.length > 0) return add(withPath([calls.at(-1)], path), at, calls.slice(0, -1));
    const own = def ? [...withPath(localCallsOf(file, def), path), ...withPath(capturesOf(file, def), ['result', ...path])] : [];
    return def?.kind === 'defp' && own.length > 0 ? own : [...own, ...use('returned', clause, at)];
  }

  function passed(call: Call, at: ValueHolder): readonly ValuePart[] {
    const { e, path, calls } = at;
    const def = calledFunction(file, call);
    const position = call.args.indexOf(e);
    if (def && position >= 0) {
      return add(withPath(parameterPatternsAt(def, position, call.args.length), path), at, calls.includes(call) ? calls : [...calls, call]);
    }
    const isTakenApart = position <= 0 && path.length === 0;
    const results = isTakenApart ? undefined : resultsHolding(file, call, e, path);
    const fun = call.args.at(-1);
    const given = (position === 0 && fun !== e ? [0, 1] : []).flatMap((index) => {
      const [way] = callbackArgumentParts(call, index, [])?.filter(([from]) => from === e) ?? [];
      const rest = way && stripPathPrefix(way[1], path);
      const patterns = fun?.kind === 'fn' ? fun.clauses.map(({ patterns }) => patterns[index]) : [];
      return rest ? [patterns.flatMap((pattern) => bind(pattern, rest, at))] : [];
    });
    const isKnown = given.length > 0 ? fun?.kind === 'fn' : results !== undefined;
    return [...given.flat(), ...(results ?? []), ...(isKnown ? [] : use('operand', call, at))];
  }

  function nextOf(at: ValueHolder): readonly ValuePart[] {
    const by = parentOf(file, at.e);
    if (!by) return returned(at.e, at);
    if (flow.stopAt?.(file, by, at)) return use('operand', by, at);
    return throughControlFlow(by, at) ?? throughOperation(by, at);
  }

  /** Returns undefined if `by` is not a control-flow construct. */
  function throughControlFlow(by: Expr, at: ValueHolder): readonly ValuePart[] | undefined {
    const { e, path } = at;
    switch (by.kind) {
      case 'block':
        return by.body.at(-1) === e ? [[by, path]] : [];
      case 'if':
        return by.condition === e ? use('test', by, at) : [[by, path]];
      case 'case':
        return throughCase(by, at);
      case 'clause':
        return throughClause(by, at);
      case 'arrow':
        return throughArrow(by, at);
      case 'with':
        return by.steps.includes(e) ? [] : [[by, path]];
      case 'for':
        return throughComprehension(by, at);
      case 'receive':
        return by.after?.timeout === e ? use('operand', by, at) : [[by, path]];
      case 'cond':
      case 'try':
        return [[by, path]];
      default:
        return undefined;
    }
  }

  function throughOperation(by: Expr, at: ValueHolder): readonly ValuePart[] {
    const { e, path } = at;
    switch (by.kind) {
      case 'match':
        return throughMatch(by, at);
      case 'fn':
        return [[by, ['result', ...path]]];
      case 'tuple':
      case 'pair':
      case 'list':
      case 'map': {
        const [inner, place = []] = childWithPath(by, e);
        return [[by, [...place, ...(inner === e ? path : path.slice(1))]]];
      }
      case 'field':
      case 'access':
        return throughAccess(by, at);
      case 'binary':
        return by.operator === '++' && path.length > 0 ? [[by, path]] : use('operand', by, at);
      case 'apply':
        return by.fun === e && path[0] === 'result' ? [[by, path.slice(1)]] : use('operand', by, at);
      case 'call':
        return passed(by, at);
      default:
        return use('operand', by, at);
    }
  }

  function throughCase(by: Case, at: ValueHolder): readonly ValuePart[] {
    return by.subject === at.e ? by.clauses.flatMap(({ patterns }) => bind(patterns[0], at.path, at)) : [[by, at.path]];
  }

  function throughClause(by: Clause, at: ValueHolder): readonly ValuePart[] {
    const { e, path } = at;
    if (by.body === e) return [[by, path]];
    return by.guard === e || parentOf(file, by)?.kind === 'cond' ? use('test', by, at) : bind(e, path, at);
  }

  function throughArrow(by: Arrow, at: ValueHolder): readonly ValuePart[] {
    const { e, path } = at;
    if (by.value !== e) return use('test', by, at);
    return bind(by.pattern, parentOf(file, by)?.kind === 'for' && path.length > 0 ? stripPathPrefix(['item'], path) : path, at);
  }

  function throughComprehension(by: For, at: ValueHolder): readonly ValuePart[] {
    const { e, path } = at;
    if (by.steps.includes(e)) return e.kind === 'match' ? [] : use('test', by, at);
    if (by.body === e) return [[by, ['item', ...path]]];
    return [[by, e.kind === 'pair' ? path.slice(1) : path]];
  }

  function throughMatch(by: Match, at: ValueHolder): readonly ValuePart[] {
    return by.value === at.e ? [...bind(by.pattern, at.path, at), [by, at.path]] : use('operand', by, at);
  }

  function throughAccess(by: Field | Access, at: ValueHolder): readonly ValuePart[] {
    const { e, path } = at;
    if (path.length === 0 || by.subject !== e) return use('operand', by, at);
    const rest = stripPathPrefix(by.kind === 'field' ? [`.${by.name}`] : pathForKey(by.key), path);
    return rest ? [[by, rest]] : [];
  }

  add(start, undefined, calls);
  for (const at of holders) {
    countSteps();
    if (holders.length > holderLimit) noteDepth(`it follows a value through only ${holderLimit} expressions`);
    if (holders.length > holderLimit || at.path.length > pathLimit) return { sinks, open, isCut: true };
    add(nextOf(at), at, at.calls);
  }
  return { sinks, open, isCut: false };
}

/** Returns a constructor's child and its path in the constructor. For `name: value`, returns the value and `.name`. */
function childWithPath(parent: Expr, child: Expr): readonly [Expr, Selectors | undefined] {
  return child.kind === 'pair' && pathForKey(child.key) !== mapValuesPath
    ? [child.value, pathForKey(child.key)]
    : [child, childPathIn(parent, child)];
}

/** Returns where the traced value ends up in a library call's result. The inverse of `resultParts`. */
function resultsHolding(file: FileFacts, call: Call, e: Expr, path: Selectors): readonly ValuePart[] | undefined {
  if (!resultParts(file, call, path)) return undefined;
  const [given, wanted] = path[0] === 'result' ? [returnedBy(file, e), path.slice(1)] : [[e], path];
  const isHeld = ([from, at]: ValuePart) =>
    given.includes(from) && at.length === wanted.length && at.every((selector, index) => selectorsOverlap(selector, wanted[index] ?? ''));
  const places = [[], ['item'], pathForKey(call.args[1]), ['0/2'], ['1/2:ok'], ['item', '1/2:ok']];
  const candidates = [0, 1, 2].flatMap((taken) => (taken > wanted.length ? [] : places.map((place) => [...place, ...wanted.slice(taken)])));
  const held = candidates.find((candidate) => resultParts(file, call, candidate)?.some(isHeld));
  return held ? [[call, held]] : path[0] === 'result' ? undefined : [];
}
