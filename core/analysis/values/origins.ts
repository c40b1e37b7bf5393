/**
 * Where a value comes from. `originsOf` answers with the set of places that a value can come from; what cannot be known is `unknown`,
 * and a rule that must be certain asks that the set has none.
 */

import { type FileFacts, type FunctionClause, onceFor } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { step } from '../../elixir/step-budget';
import { doesAny, libraryFunctionOf } from '../../libraries/functions';
import { bindingOf, type Path, parameterBehind, type Source } from './bindings';
import { branchEndsOf, calledFunction, definitionsOf, everyCallSeen, localCallsOf, partOf, resultsOf } from './data-flow';
import { type Clock, clockOf, counting, filtering, namesThisNode, settings, transparent } from './known-functions';

export type Origin =
  /** A reading of a clock. `shifted`: something was added to it, or taken from it: a deadline, a window's start. */
  | { readonly kind: 'clock'; readonly clock: Clock; readonly at: Call; readonly shifted: boolean }
  /** The time between two readings of one clock. */
  | { readonly kind: 'duration'; readonly clock: Clock; readonly at: Expr }
  /** Nodes (or processes) that are visible now. `self`: this node is among them; `counted`: their number. */
  | { readonly kind: 'nodes'; readonly at: Call; readonly self: boolean; readonly counted: boolean; readonly part: boolean }
  | { readonly kind: 'this-node'; readonly at: Expr }
  | { readonly kind: 'self'; readonly at: Expr }
  | { readonly kind: 'reference'; readonly at: Expr }
  /** The answer of another node or process; `part`: taken out of it by a pattern. */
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

const unknown: readonly Origin[] = [{ kind: 'unknown' }];
const answersIn = onceFor((_: FileFacts) => new Map<number | string, readonly Origin[]>());

/** A value that can come from more places than this can come from anywhere. */
const originLimit = 64;
/** How many values in a row are followed: each takes room on the stack. */
const depthLimit = 200;
let depth = 0;

/** How many calls and parameters are followed between functions of the module. */
const hopLimit = 4;

/** Every place from which the value can come. Memoised; linear in the size of the function. */
export function originsOf(file: FileFacts, e: Expr): readonly Origin[] {
  return originsWithin(file, e, hopLimit);
}

/** Whether the set is not empty and every origin satisfies the condition: *definitely*. */
export function allOrigins(origins: readonly Origin[], condition: (origin: Origin) => boolean): boolean {
  return origins.length > 0 && origins.every(condition);
}

export const comesOnlyFrom = (file: FileFacts, e: Expr, ...kinds: readonly Origin['kind'][]): boolean =>
  allOrigins(originsOf(file, e), ({ kind }) => kinds.includes(kind));

export const mayComeFrom = (file: FileFacts, e: Expr, ...kinds: readonly Origin['kind'][]): boolean =>
  originsOf(file, e).some(({ kind }) => kinds.includes(kind));

function originsWithin(file: FileFacts, e: Expr, hops: number): readonly Origin[] {
  return remembered(file, e.id * (hopLimit + 1) + hops, () => compute(file, e, hops));
}

/** Each question is answered once, however many ways lead to it: in `x = if c, do: f(x), else: x` they double with every line. */
function remembered(file: FileFacts, question: number | string, answer: () => readonly Origin[]): readonly Origin[] {
  step();
  const memo = answersIn(file);
  const before = memo.get(question);
  if (before) return before;
  if (depth >= depthLimit) return unknown;
  // A value that depends on itself (a recursive function) is unknown.
  memo.set(question, unknown);
  let origins: readonly Origin[] | undefined;
  depth++;
  try {
    origins = unique(answer());
    return origins;
  } finally {
    depth--;
    // An answer that was not finished is none, whoever asks next.
    if (origins) memo.set(question, origins);
    else memo.delete(question);
  }
}

function unique(origins: readonly Origin[]): readonly Origin[] {
  if (origins.length < 2) return origins;
  const found: Origin[] = [];
  for (const origin of origins) {
    if (found.some((other) => same(other, origin))) continue;
    if (found.push(origin) > originLimit) return unknown;
  }
  return found;
}

function same(a: Origin, b: Origin): boolean {
  if (a.kind !== b.kind) return false;
  if (a.kind === 'clock') return b.kind === 'clock' && a.at === b.at && a.shifted === b.shifted;
  if (a.kind === 'nodes') return b.kind === 'nodes' && a.at === b.at && a.self === b.self && a.counted === b.counted && a.part === b.part;
  if (a.kind === 'parameter') {
    return b.kind === 'parameter' && a.clause === b.clause && a.index === b.index && JSON.stringify(a.path) === JSON.stringify(b.path);
  }
  if ('at' in a && 'at' in b) return a.at === b.at;
  return a.kind === 'unknown';
}

function compute(file: FileFacts, e: Expr, hops: number): readonly Origin[] {
  switch (e.kind) {
    case 'atom':
    case 'integer':
    case 'float':
    case 'alias':
    case 'quote':
    case 'capture':
    case 'fn':
      return [{ kind: 'constant', at: e }];
    case 'string':
    case 'charlist': {
      const inside = e.parts.filter((p): p is Expr => typeof p !== 'string');
      return inside.length === 0 ? [{ kind: 'constant', at: e }] : inside.flatMap((p) => originsWithin(file, p, hops));
    }
    case 'variable': {
      const binding = bindingOf(file, e);
      return binding ? fromSource(file, binding.source, hops) : unknown;
    }
    case 'attribute': {
      const [written] = definitionsOf(file, e);
      return written ? originsWithin(file, written, hops) : unknown;
    }
    case 'list':
      return listOrigins(file, e.items, e.tail, hops, e);
    case 'tuple':
    case 'map':
      return [{ kind: 'constant', at: e }];
    case 'field':
      return partOrigins(file, e.subject, [{ step: 'key', key: e.name }], hops, e);
    case 'access':
      return e.key.kind === 'atom' ? partOrigins(file, e.subject, [{ step: 'key', key: e.key.value }], hops, e) : unknown;
    case 'binary':
      return binaryOrigins(file, e.operator, e.left, e.right, e, hops);
    case 'unary':
      return originsWithin(file, e.operand, hops);
    case 'call':
      return callOrigins(file, e, hops);
    default:
      return branchEndsOf(e)?.flatMap((end) => originsWithin(file, end, hops)) ?? unknown;
  }
}

function fromSource(file: FileFacts, source: Source, hops: number): readonly Origin[] {
  switch (source.from) {
    case 'value':
      return partOrigins(file, source.expr, source.path, hops);
    case 'element': {
      const origins = originsWithin(file, source.expr, hops);
      return origins.map((o): Origin => (o.kind === 'nodes' ? { ...o, part: true } : o.kind === 'remote' ? o : { kind: 'unknown' }));
    }
    case 'parameter':
      return parameterOrigins(file, source.clause, source.index, source.path, hops);
    case 'accumulator':
      return [...partOrigins(file, source.initial, source.path, hops), { kind: 'unknown' }];
    case 'message':
      return [{ kind: 'message', path: source.path }];
    default:
      return unknown;
  }
}

/** What the calls within the module pass; with the parameter itself, where not every call is seen. */
function parameterOrigins(file: FileFacts, clause: FunctionClause, index: number, path: Path, hops: number): readonly Origin[] {
  const itself: Origin = { kind: 'parameter', clause, index, path };
  const calls = hops === 0 || clause.def.callback !== undefined ? [] : localCallsOf(file, clause.def);
  if (calls.length === 0 || calls.length > 8) return [itself];
  const passed = calls.flatMap((call): readonly Origin[] => {
    const arg = call.args[index];
    if (!arg || call.args.length !== clause.def.arity) return [itself];
    return passesOn(file, clause, arg, index) ? [] : partOrigins(file, arg, path, hops - 1);
  });
  return everyCallSeen(file, clause.def) ? passed : [itself, ...passed];
}

/** A recursive call that hands its own parameter on adds nothing. */
function passesOn(file: FileFacts, clause: FunctionClause, arg: Expr, index: number): boolean {
  const source = parameterBehind(file, arg);
  return source?.clause.def === clause.def && source.index === index;
}

/** Origins of the part `path` of `e`. */
function partOrigins(file: FileFacts, e: Expr, path: Path, hops: number, at: Expr = e): readonly Origin[] {
  if (path.length === 0) return originsWithin(file, e, hops);
  const direct = partOf(e, path);
  if (direct) return originsWithin(file, direct, hops);
  return remembered(file, `${e.id} ${hops} ${at.id} ${JSON.stringify(path)}`, () => originsOfPart(file, e, path, hops, at));
}

function originsOfPart(file: FileFacts, e: Expr, path: Path, hops: number, at: Expr): readonly Origin[] {
  const results = resultsOf(e);
  if (results.length > 1 || (results[0] && results[0] !== e)) return results.flatMap((r) => partOrigins(file, r, path, hops, at));
  if (e.kind === 'variable') {
    const source = bindingOf(file, e)?.source;
    if (source?.from === 'value') return partOrigins(file, source.expr, [...source.path, ...path], hops, at);
    if (source?.from === 'parameter') return parameterOrigins(file, source.clause, source.index, [...source.path, ...path], hops);
  }
  const answered = e.kind === 'call' ? answerOrigins(file, e, path, hops, at) : undefined;
  return answered ?? originsWithin(file, e, hops).map((origin): Origin => partOfOrigin(origin, path, at));
}

function partOfOrigin(origin: Origin, path: Path, at: Expr): Origin {
  switch (origin.kind) {
    case 'parameter':
    case 'remote':
    case 'message':
    case 'call':
      return { ...origin, path: [...origin.path, ...path] };
    case 'nodes':
      return { ...origin, part: true, counted: false };
    case 'clock':
    case 'duration':
      // The parts of a timestamp tuple are times; the minute of a date is none.
      return path.some((step) => step.step === 'key') ? { kind: 'unknown' } : origin;
    default: {
      const last = path.at(-1);
      return last?.step === 'key' ? { kind: 'field', name: last.key, at } : { kind: 'unknown' };
    }
  }
}

function listOrigins(file: FileFacts, items: readonly Expr[], tail: Expr | undefined, hops: number, e: Expr): readonly Origin[] {
  if (!tail) return [{ kind: 'constant', at: e }];
  const hasSelf = items.some((item) => originsWithin(file, item, hops).some((o) => o.kind === 'this-node'));
  return originsWithin(file, tail, hops).map((o) => (o.kind === 'nodes' ? { ...o, self: o.self || hasSelf } : o));
}

function binaryOrigins(file: FileFacts, operator: string, left: Expr, right: Expr, e: Expr, hops: number): readonly Origin[] {
  const a = originsWithin(file, left, hops);
  const b = originsWithin(file, right, hops);
  switch (operator) {
    case '+': {
      const clocks = [...a, ...b].filter((o) => o.kind === 'clock');
      if (clocks.length > 0) return a.some(isClock) && b.some(isClock) ? unknown : clocks.map((o) => ({ ...o, shifted: true }));
      const counted = [...a, ...b].filter((o) => o.kind === 'nodes' && o.counted);
      if (counted.length > 0 && (isOne(left) || isOne(right))) return counted.map((o) => ({ ...o, self: true }) as Origin);
      return [...a, ...b];
    }
    case '-': {
      if (a.some(isClock) || b.some(isClock)) return clockDifference(a, b, e);
      return [...a, ...b];
    }
    case '*':
    case '/':
      return allOrigins(b, (o) => o.kind === 'constant') ? a : allOrigins(a, (o) => o.kind === 'constant') ? b : [...a, ...b];
    case '++': {
      const nodes = [...a, ...b].filter((o) => o.kind === 'nodes');
      const hasSelf = [left, right].some(
        (side) => side.kind === 'list' && side.items.some((i) => originsWithin(file, i, hops).some(isThisNode)),
      );
      return nodes.length > 0 ? nodes.map((o) => ({ ...o, self: (o as { self: boolean }).self || hasSelf }) as Origin) : [...a, ...b];
    }
    case '--':
      return a.map((o) => (o.kind === 'nodes' ? { ...o, part: true } : o));
    case '<>':
    case '||':
    case 'or':
      return [...a, ...b];
    case '&&':
    case 'and':
      return b;
    default:
      return [{ kind: 'constant', at: e }];
  }
}

const isClock = (o: Origin): boolean => o.kind === 'clock';
const isThisNode = (o: Origin): boolean => o.kind === 'this-node';
const isOne = (e: Expr): boolean => e.kind === 'integer' && e.value === 1;

function clockDifference(a: readonly Origin[], b: readonly Origin[], e: Expr): readonly Origin[] {
  const left = a.find(isClock);
  const right = b.find(isClock);
  if (left?.kind === 'clock' && right?.kind === 'clock')
    return left.clock === right.clock ? [{ kind: 'duration', clock: left.clock, at: e }] : unknown;
  if (left?.kind === 'clock' && allOrigins(b, (o) => o.kind === 'constant' || o.kind === 'setting')) {
    return a.map((o) => (o.kind === 'clock' ? { ...o, shifted: true } : o));
  }
  return unknown;
}

function callOrigins(file: FileFacts, call: Call, hops: number): readonly Origin[] {
  const name = `${call.module}.${call.name}`;
  const clock = clockOf(call);
  if (clock) return [{ kind: 'clock', clock, at: call, shifted: false }];
  const [first, second] = call.args;
  const nodes = nodesOrigin(call);
  if (nodes) return [nodes];
  if (libraryFunctionOf(call)?.waits) return [{ kind: 'remote', at: call, path: [] }];
  if (settings.has(name)) return [{ kind: 'setting', at: call }];
  if (namesThisNode(call)) return [{ kind: 'this-node', at: call }];
  if (name === 'Kernel.self' || name === ':erlang.self') return [{ kind: 'self', at: call }];
  if (name === 'Kernel.make_ref' || name === ':erlang.make_ref') return [{ kind: 'reference', at: call }];
  if (first && second && name === 'Kernel.then' && second.kind === 'fn') {
    return second.clauses.flatMap((c) => resultsOf(c.body).flatMap((r) => originsWithin(file, r, hops)));
  }
  if (first && second && /^Kernel\.(?:\+\+?|--?)$/.test(name)) return binaryOrigins(file, call.name, first, second, call, hops);
  if (first && transparent.has(name)) return originsWithin(file, first, hops);
  if (first && doesAny(call, 'shifts time')) {
    return originsWithin(file, first, hops).map((o) => (o.kind === 'clock' ? { ...o, shifted: true } : o));
  }
  if (first && second && doesAny(call, 'subtracts time')) {
    const a = originsWithin(file, first, hops);
    const b = originsWithin(file, second, hops);
    return a.some(isClock) && b.some(isClock) ? clockDifference(a, b, call) : unknown;
  }
  if (first && counting.has(name)) {
    return originsWithin(file, first, hops).map((o) => (o.kind === 'nodes' ? { ...o, counted: true } : o));
  }
  if (first && filtering.has(name)) {
    return originsWithin(file, first, hops).map((o) => (o.kind === 'nodes' ? { ...o, part: true } : o));
  }
  if (name === 'Kernel.max' || name === 'Kernel.min') return call.args.flatMap((a) => originsWithin(file, a, hops));
  return answerOrigins(file, call, [], hops, call) ?? [{ kind: 'call', at: call, path: [] }];
}

/** Of what a function of the file answers; what it says of its parameters is said of the arguments. */
function answerOrigins(file: FileFacts, call: Call, path: Path, hops: number, at: Expr): readonly Origin[] | undefined {
  const def = calledFunction(file, call);
  if (hops === 0 || !def?.clauses.length || def.clauses.length > 4) return undefined;
  const origins = definitionsOf(file, call).flatMap((body) => partOrigins(file, body, path, hops - 1, at));
  return origins.flatMap((origin): readonly Origin[] => {
    if (origin.kind !== 'parameter' || origin.clause.def !== def) return [origin];
    const arg = call.args[origin.index];
    return arg && call.args.length === def.arity ? partOrigins(file, arg, origin.path, hops - 1) : unknown;
  });
}

/** Where the answer is the nodes or members that are visible from here. */
function nodesOrigin(call: Call): Origin | undefined {
  const { visible, selfWith = [] } = libraryFunctionOf(call) ?? {};
  if (!visible) return undefined;
  const states = call.args.flatMap((arg) => (arg.kind === 'list' ? arg.items : arg));
  const self = visible === 'with this node' || states.some((state) => state.kind === 'atom' && selfWith.includes(state.value));
  return { kind: 'nodes', at: call, self, counted: false, part: false };
}

/** The one field name that every origin ends in. */
export function fieldName(origins: readonly Origin[]): string | undefined {
  let name: string | undefined;
  for (const origin of origins) {
    const last = origin.kind === 'field' ? { step: 'key' as const, key: origin.name } : 'path' in origin ? origin.path.at(-1) : undefined;
    if (last?.step !== 'key' || (name !== undefined && name !== last.key)) return undefined;
    name = last.key;
  }
  return name;
}
