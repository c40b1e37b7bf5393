/**
 * Classifies a value by its possible origins in the file: a clock, the node list, a parameter and so on. An origin that cannot be
 * determined is `unknown`, so a rule that needs certainty must check all origins (`allOrigins`).
 */

import { type FileFacts, type FunctionClause, onceFor } from '../../elixir/facts';
import { type Call, calledName, children, type Expr, type List } from '../../elixir/ir';
import { countSteps } from '../../elixir/step-budget';
import { answerNotingCap, type Capped, noteDepth, withCap } from '../../incremental/caps';
import { isMulti } from '../../libraries/ecto';
import { hasAnyEffect, libraryFunctionOf } from '../../libraries/functions';
import { isOneOf } from '../../text/one-of';
import type { Path, PathStep } from './bindings';
import { calledFunction } from './data-flow';
import { type Flow, parameterAt, type TraceEnd, traceBack, type Visit } from './flow/backward';
import { type Selectors, withPath } from './flow/parts';
import { type Clock, clockOf, conversionFunctions, filterFunctions, isOwnNodeCall, settingReaders, sizeFunctions } from './known-functions';

export type Origin =
  /** A clock reading. `shifted`: an offset was added or subtracted, as for a deadline or the start of a window. */
  | { readonly kind: 'clock'; readonly clock: Clock; readonly at: Call; readonly shifted: boolean }
  /** The time between two readings of one clock. */
  | { readonly kind: 'duration'; readonly clock: Clock; readonly at: Expr }
  /** The currently visible nodes (or processes). `self`: includes this node. `counted`: their number. `part`: only some of them. */
  | { readonly kind: 'nodes'; readonly at: Call; readonly self: boolean; readonly counted: boolean; readonly part: boolean }
  | { readonly kind: 'this-node'; readonly at: Expr }
  | { readonly kind: 'self'; readonly at: Expr }
  | { readonly kind: 'reference'; readonly at: Expr }
  /** Part `path` of a reply from another node or process. */
  | { readonly kind: 'remote'; readonly at: Call; readonly path: Path }
  /** Part `path` of a parameter of the function. */
  | { readonly kind: 'parameter'; readonly clause: FunctionClause; readonly index: number; readonly path: Path }
  /** `subject.name` of something whose own origin is not known. */
  | { readonly kind: 'field'; readonly name: string; readonly at: Expr }
  | { readonly kind: 'message'; readonly path: Path }
  | { readonly kind: 'constant'; readonly at: Expr }
  /** Configuration or an environment variable. */
  | { readonly kind: 'setting'; readonly at: Call }
  /** The result of a call that is not followed. */
  | { readonly kind: 'call'; readonly at: Call; readonly path: Path }
  | { readonly kind: 'unknown' };

const unknownOrigins: readonly Origin[] = [{ kind: 'unknown' }];
const originsMemoFor = onceFor((_: FileFacts) => new Map<Expr, Capped<readonly Origin[]>>());

/** A value with more origins than this is treated as unknown. */
const originLimit = 64;
/** Limits the recursion through nested operators, to avoid a stack overflow. */
const depthLimit = 100;
let recursionDepth = 0;

/** Returns every origin that the value can have in this file. Memoized per expression. */
export function originsOf(file: FileFacts, e: Expr): readonly Origin[] {
  countSteps();
  const memo = originsMemoFor(file);
  const before = memo.get(e);
  if (before || recursionDepth >= depthLimit) return before ? answerNotingCap(before) : unknownOrigins;
  // A value that depends on itself (a recursive function) is unknown.
  memo.set(e, { answer: unknownOrigins });
  let origins: Capped<readonly Origin[]> | undefined;
  recursionDepth++;
  try {
    origins = withCap(() => {
      const { sources, ends } = traceBack(file, originFlow, [[e, []]]);
      return deduplicateOrigins([
        ...ends.flatMap((end) => originAtTraceEnd(file, end)),
        ...sources.flatMap(({ found, at }) => found.map((o) => narrowOrigin(o, at))),
      ]);
    });
    return answerNotingCap(origins);
  } finally {
    recursionDepth--;
    // If the trace threw, drop the placeholder so that it is not mistaken for a result.
    if (origins) memo.set(e, origins);
    else memo.delete(e);
  }
}

/** Whether there is at least one origin, and all of them satisfy the condition. */
export function allOrigins(origins: readonly Origin[], condition: (origin: Origin) => boolean): boolean {
  return origins.length > 0 && origins.every(condition);
}

export const comesOnlyFrom = (file: FileFacts, e: Expr, ...kinds: readonly Origin['kind'][]): boolean =>
  allOrigins(originsOf(file, e), ({ kind }) => kinds.includes(kind));

export const mayComeFrom = (file: FileFacts, e: Expr, ...kinds: readonly Origin['kind'][]): boolean =>
  originsOf(file, e).some(({ kind }) => kinds.includes(kind));

function deduplicateOrigins(origins: readonly Origin[]): readonly Origin[] {
  if (origins.length < 2) return origins.length > 0 ? origins : unknownOrigins;
  const keyOf = (o: Origin) => JSON.stringify({ ...o, at: 'at' in o && o.at.id, clause: 'clause' in o && o.clause.clause.id });
  const found = new Map(origins.map((origin) => [keyOf(origin), origin]));
  if (found.size <= originLimit) return [...found.values()];
  noteDepth(`it does not follow a value with more than ${originLimit} origins`);
  return unknownOrigins;
}

/**
 * Stops at callback parameters, so state and messages count as parameters. Also stops at library calls, unless they only convert a value.
 */
const originFlow: Flow<readonly Origin[]> = {
  limit: 300,
  stopAt: (file, e) => parameterAt(file, e)?.owner.def.callback !== undefined,
  from(file, e, path) {
    if (e.kind === 'call') return calledFunction(file, e) || isPassThroughCall(e, path) ? undefined : callOrigins(file, e);
    if (e.kind === 'binary')
      return /^(?:\|\||or|&&|and)$/.test(e.operator) || parameterAt(file, e)
        ? undefined
        : binaryOrigins(file, e.operator, e.left, e.right, e);
    if (e.kind !== 'list' || !e.tail || parameterAt(file, e)) return undefined;
    // An item of `[node() | Node.list()]` is one of the visible nodes.
    return (path.length === 0 || mayComeFrom(file, e.tail, 'nodes')) && listOrigins(file, e);
  },
  through(file, e, path) {
    if (e.kind === 'call' && !calledFunction(file, e) && e.name !== 'then' && conversionFunctions.has(calledName(e)))
      return withPath([e.args[0]], path);
    const operands = isOneOf(e.kind, 'string', 'charlist', 'unary') ? children(e) : [];
    return operands.length > 0 ? withPath(operands, path) : undefined;
  },
};

const isPassThroughCall = (call: Call, path: Selectors): boolean =>
  conversionFunctions.has(calledName(call)) || /^Kernel\.(?:max|min)$/.test(calledName(call)) || (isMulti(call) && path.length > 0);

function originAtTraceEnd(file: FileFacts, { kind, at }: TraceEnd): Origin {
  const parameter = parameterAt(file, at.e);
  if (parameter && kind !== 'literal')
    return narrowOrigin({ kind: 'parameter', clause: parameter.owner, index: parameter.index, path: [] }, at);
  if (kind === 'message') return narrowOrigin({ kind, path: [] }, at);
  if (kind === 'call' && at.e.kind === 'call') return narrowOrigin({ kind, at: at.e, path: [] }, at);
  const isConstant = (kind === 'literal' && !isOneOf(at.e.kind, 'for', 'sigil', 'bitstring', 'call')) || at.e.kind === 'capture';
  return narrowOrigin(isConstant ? { kind: 'constant', at: at.e } : { kind: 'unknown' }, at);
}

function stepOf(selector: string): PathStep {
  if (selector.startsWith('.')) return { step: 'key', key: selector.slice(1) };
  const [index, size] = selector.split(/[/:]/).map(Number);
  return size && index !== undefined ? { step: 'tuple', index, size } : selector === 'item' ? { step: 'list', index: 0 } : { step: 'part' };
}

/** Narrows an origin to the part at the visit's path. */
function narrowOrigin(origin: Origin, at: Visit): Origin {
  if (at.path.length === 0) return origin;
  const path = at.path.map(stepOf);
  if ('path' in origin) return { ...origin, path: [...origin.path, ...path] };
  if (origin.kind === 'nodes') return { ...origin, part: true, counted: false };
  // An element of a timestamp tuple is still a time, but a field such as `date.minute` is not.
  if (origin.kind === 'clock' || origin.kind === 'duration')
    return path.every(({ step }) => step === 'tuple') ? origin : { kind: 'unknown' };
  let read = at;
  while (read.previous && read.path.length > 0) read = read.previous;
  const last = path.at(-1);
  return last?.step === 'key' ? { kind: 'field', name: last.key, at: read.e } : { kind: 'unknown' };
}

const hasThisNode = (file: FileFacts, list: Expr): boolean =>
  list.kind === 'list' && list.items.some((e) => mayComeFrom(file, e, 'this-node'));

/** Returns the origins with `marks` set on those of one kind. */
const withOriginFlags = <Kind extends Origin['kind']>(
  origins: readonly Origin[],
  kind: Kind,
  marks: Partial<Extract<Origin, { kind: Kind }>>,
) => origins.map((o): Origin => (o.kind === kind ? { ...o, ...marks } : o));

const listOrigins = (file: FileFacts, list: List): readonly Origin[] =>
  withOriginFlags(list.tail ? originsOf(file, list.tail) : [], 'nodes', hasThisNode(file, list) ? { self: true } : {});

function binaryOrigins(file: FileFacts, operator: string, left: Expr, right: Expr, e: Expr): readonly Origin[] {
  if (!/^(?:[-+*/]|\+\+|--|<>)$/.test(operator)) return [{ kind: 'constant', at: e }];
  const [a, b] = [originsOf(file, left), originsOf(file, right)];
  const both = [...a, ...b];
  const nodes = both.filter((o) => o.kind === 'nodes');
  switch (operator) {
    case '+': {
      if (both.some(isClock))
        return a.some(isClock) && b.some(isClock) ? unknownOrigins : withOriginFlags(both.filter(isClock), 'clock', { shifted: true });
      const counted = nodes.filter((o) => o.counted);
      return counted.length > 0 && (isOne(left) || isOne(right)) ? withOriginFlags(counted, 'nodes', { self: true }) : both;
    }
    case '-':
      return both.some(isClock) ? clockDifference(a, b, e) : both;
    case '*':
    case '/':
      return allOrigins(b, (o) => o.kind === 'constant') ? a : allOrigins(a, (o) => o.kind === 'constant') ? b : both;
    case '++':
      return nodes.length > 0
        ? withOriginFlags(nodes, 'nodes', hasThisNode(file, left) || hasThisNode(file, right) ? { self: true } : {})
        : both;
    case '--':
      return withOriginFlags(a, 'nodes', { part: true });
    default:
      return both;
  }
}

const isClock = (o: Origin) => o.kind === 'clock';
const isOne = (e: Expr): boolean => e.kind === 'integer' && e.value === 1;

function clockDifference(a: readonly Origin[], b: readonly Origin[], e: Expr): readonly Origin[] {
  const [left, right] = [a.find(isClock), b.find(isClock)];
  if (left && right) return left.clock === right.clock ? [{ kind: 'duration', clock: left.clock, at: e }] : unknownOrigins;
  return left && allOrigins(b, (o) => o.kind === 'constant' || o.kind === 'setting')
    ? withOriginFlags(a, 'clock', { shifted: true })
    : unknownOrigins;
}

function callOrigins(file: FileFacts, call: Call): readonly Origin[] {
  const name = calledName(call);
  const clock = clockOf(call);
  if (clock) return [{ kind: 'clock', clock, at: call, shifted: false }];
  const [first, second] = call.args;
  const nodes = nodesOrigin(call);
  if (nodes) return [nodes];
  if (libraryFunctionOf(call)?.waits) return [{ kind: 'remote', at: call, path: [] }];
  if (settingReaders.has(name)) return [{ kind: 'setting', at: call }];
  if (isOwnNodeCall(call)) return [{ kind: 'this-node', at: call }];
  if (name === 'Kernel.self' || name === ':erlang.self') return [{ kind: 'self', at: call }];
  if (name === 'Kernel.make_ref' || name === ':erlang.make_ref') return [{ kind: 'reference', at: call }];
  if (first && second && /^Kernel\.(?:\+\+?|--?)$/.test(name)) return binaryOrigins(file, call.name, first, second, call);
  if (first && hasAnyEffect(call, 'shifts time')) return withOriginFlags(originsOf(file, first), 'clock', { shifted: true });
  if (first && second && hasAnyEffect(call, 'subtracts time')) {
    const [a, b] = [originsOf(file, first), originsOf(file, second)];
    return a.some(isClock) && b.some(isClock) ? clockDifference(a, b, call) : unknownOrigins;
  }
  if (first && sizeFunctions.has(name)) return withOriginFlags(originsOf(file, first), 'nodes', { counted: true });
  return first && filterFunctions.has(name)
    ? withOriginFlags(originsOf(file, first), 'nodes', { part: true })
    : [{ kind: 'call', at: call, path: [] }];
}

/** Returns a `nodes` origin if the call lists the nodes or members that this node can see. */
function nodesOrigin(call: Call): Origin | undefined {
  const { visible, selfWith = [] } = libraryFunctionOf(call) ?? {};
  if (!visible) return undefined;
  const self = visible === 'with this node' || nodeStatesOf(call).some((state) => selfWith.includes(state));
  return { kind: 'nodes', at: call, self, counted: false, part: false };
}

/** Returns the node states in a call such as `Node.list([:this, :hidden])`, with an empty string for each non-literal. */
export const nodeStatesOf = ({ args }: Call): readonly string[] =>
  args.flatMap((arg) => (arg.kind === 'list' ? arg.items : arg)).map((state) => (state.kind === 'atom' ? state.value : ''));
