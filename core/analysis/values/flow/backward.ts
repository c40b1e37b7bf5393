/** Backward data flow within one file. `solver/flow.ts` continues a trace into other files. */

import {
  callsTo,
  type FileFacts,
  type FunctionClause,
  type FunctionDef,
  findFunction,
  findModule,
  functionClauseOf,
  moduleOf,
  parentOf,
} from '../../../elixir/facts';
import { arrowValuesOf, type Call, children, type Expr, isAtom, type Variable } from '../../../elixir/ir';
import { countSteps } from '../../../elixir/step-budget';
import { noteDepth } from '../../../incremental/caps';
import { isMulti } from '../../../libraries/ecto';
import { bindingOf } from '../bindings';
import {
  argumentPassedBy,
  argumentPositionOf,
  bodiesOf,
  branchEndsOf,
  calledFunction,
  capturesOf,
  clausesCalledBy,
  directDefinitionsOf,
  localCallsOf,
  partOf,
  resultsOfFunction,
} from '../data-flow';
import { listGivenTo, resultOccurrencesOf } from '../result-branches';
import { callbackArgumentParts, resultParts, returnedBy } from './containers';
import {
  childPathIn,
  everything,
  isWildcard,
  mapValuesPath,
  partWithin,
  pathForKey,
  patternAround,
  type Selectors,
  stripPathPrefix,
  type ValuePart,
  withPath,
} from './parts';
import { childArgumentsIn, messageTagOf, placeKeyOf, type StoragePlace, storageReadOf, storageWritesOf, writesTo } from './places';

/**
 * Configures a backward trace. `stopAt`, `from` and `through` are called in that order for each visited expression `e`, where `path`
 * selects the traced part of it. A parameter or received message is visited as its whole pattern. `isEntered` is true inside a callee.
 */
export interface Flow<Found> {
  /** A barrier: the value is not followed past it. */
  stopAt?(file: FileFacts, e: Expr, path: Selectors): boolean;
  /** Identifies a source: returns data about it, which ends this branch of the trace, or false or undefined to continue. */
  from?(file: FileFacts, e: Expr, path: Selectors, isEntered?: boolean): Found | false | undefined;
  /** Returns the parts to visit next, replacing the default step. Undefined keeps the default. */
  through?(file: FileFacts, e: Expr, path: Selectors): readonly ValuePart[] | undefined;
  /** Returns the parts to visit on entering a function, instead of its return values. */
  inside?(file: FileFacts, def: FunctionDef, path: Selectors): readonly ValuePart[];
  /** Called where the trace would end, except at a barrier. May return parts with which to continue. */
  beyond?(file: FileFacts, end: TraceEnd): readonly ValuePart[] | undefined;
  /** The kinds of ports through which the trace enters other files. All by default; each costs parsing those files. */
  readonly crosses?: readonly FilePort['kind'][];
  /** Whether the result of an operator, interpolation or unknown function derives from all its operands, as for the path `everything`. */
  readonly isComputed?: boolean;
  /** Returns parts to visit in addition to those of `through` or the default step. */
  besides?(file: FileFacts, e: Expr, path: Selectors): readonly ValuePart[];
  /** How many nested calls are remembered, so that a parameter leads back only to the call that was entered. 3 by default. */
  readonly frames?: number;
  /** How many expressions are visited before the answer is unknown. */
  readonly limit?: number;
}

/** A call that the trace has entered, as expression ids. `call` is undefined if the caller is in another file. */
export interface Frame {
  readonly def: number;
  readonly call: number | undefined;
  readonly arity: number;
}

export interface Visit {
  readonly e: Expr;
  readonly path: Selectors;
  readonly frames: readonly Frame[];
  /** The visit that led here, nearer to the use. */
  readonly previous: Visit | undefined;
}

type FunctionRef = { readonly module: string; readonly name: string; readonly arity: number };

/** Where a value enters a file. */
export type FilePort =
  | StoragePlace
  | (FunctionRef & { readonly kind: 'result' })
  | (FunctionRef & { readonly kind: 'argument'; readonly index: number })
  /** An argument of the call through which the file was entered. */
  | { readonly kind: 'caller'; readonly index: number };

/** Where a trace ends without finding a source. Only `literal` and `barrier` rule out a source further back. */
export interface TraceEnd {
  readonly kind: 'literal' | 'barrier' | 'operator' | 'call' | 'parameter' | 'message' | 'stored' | 'unknown';
  readonly at: Visit;
  /** The port and path at which the trace can continue in other files. */
  readonly port?: readonly [FilePort, Selectors] | undefined;
  /** Whether this file has callers or writers for the port, which were followed. */
  readonly isSupplied?: boolean;
}

export interface Trace<Found> {
  /** The sources that were found, nearest first. */
  readonly sources: readonly { readonly found: Found; readonly at: Visit }[];
  readonly ends: readonly TraceEnd[];
  readonly visits: readonly Visit[];
}

/**
 * A storage place or parameter with more writers than this (five times as many for process state) is not followed, unless the flow's
 * `limit` is infinite.
 */
const writerLimit = 28;
const pathLimit = 6;
/**
 * The most distinct paths of three or more selectors with which one expression is traced. A value that is fed back into its own container
 * would have exponentially many.
 */
const deepPathLimit = 16;

export function traceBack<Found>(
  file: FileFacts,
  flow: Flow<Found>,
  start: readonly ValuePart[],
  frames: readonly Frame[] = [],
): Trace<Found> {
  return new Tracer(file, flow).run(start, frames);
}

/** If `e` is the whole pattern of a function parameter, returns its clause and index. */
export function parameterAt(file: FileFacts, e: Expr): { readonly owner: FunctionClause; readonly index: number } | undefined {
  const owner = file.owners.get(file.parents[e.id] ?? -1);
  const index = owner?.clause.patterns.indexOf(e) ?? -1;
  return owner && index >= 0 ? { owner, index } : undefined;
}

const idOf = (def: FunctionDef): number => def.clauses[0]?.clause.id ?? -1;

/** The pattern, in each clause, that gets the argument at `position`. */
export const parameterPatternsAt = (def: FunctionDef, position: number, arity: number): readonly Expr[] =>
  def.clauses.flatMap(({ clause }) => clause.patterns.filter((_, index) => argumentPositionOf(def, index, arity) === position));

/** Returns the values that this file passes into a port, and the call frames to trace them with. */
export function valuesPassedIntoPort(
  file: FileFacts,
  port: FilePort,
  path: Selectors,
  flow?: Flow<unknown>,
): readonly [readonly ValuePart[], Frame[]] {
  if (port.kind === 'caller') return [[], []];
  if (port.kind === 'result') {
    const module = findModule(file, port.module);
    const def = module && findFunction(module, port.name, port.arity);
    if (!def) return [[], []];
    return [flow?.inside?.(file, def, path) ?? withPath(bodiesOf(def), path), [{ def: idOf(def), call: undefined, arity: port.arity }]];
  }
  if (port.kind === 'argument') {
    const name = `${port.module}.${port.name}/${port.arity}`;
    const asChild = /^(?:start_link|child_spec)$/.test(port.name) ? childArgumentsIn(file).get(name) : undefined;
    const passed = [...callsTo(file, [name]).map(({ args }) => args), ...(asChild ?? [])].map((args) => args[port.index]);
    const items = (port.index === 0 ? (file.captures.get(`${port.module}.${port.name}`) ?? []) : [])
      .filter((capture) => capture.arity === port.arity && moduleOf(file, capture)?.name !== port.module)
      .map((capture) => listGivenTo(file, capture));
    return [[...withPath(passed, path), ...withPath(items, ['item', ...path])], []];
  }
  const parts = writesTo(file, port).flatMap(({ way, value, from }) => {
    const rest = stripPathPrefix(way, path);
    return rest ? withPath([value], [...from, ...rest]) : [];
  });
  return [parts, []];
}

class Tracer<Found> {
  private readonly sources: { found: Found; at: Visit }[] = [];
  private readonly ends: TraceEnd[] = [];
  private readonly visits: Visit[] = [];
  private readonly seen = new Set<string | number>();
  private readonly deepPaths = new Map<Expr, Set<string>>();
  private readonly file: FileFacts;
  private readonly flow: Flow<Found>;
  private readonly limit: number;
  private readonly writers: number;

  constructor(file: FileFacts, flow: Flow<Found>) {
    this.file = file;
    this.flow = flow;
    this.limit = flow.limit ?? 1000;
    this.writers = Number.isFinite(this.limit) ? writerLimit : this.limit;
  }

  run(start: readonly ValuePart[], frames: readonly Frame[]): Trace<Found> {
    const { file, flow, sources, ends, visits } = this;
    this.add(start, undefined, frames);
    for (const [count, at] of visits.entries()) {
      countSteps();
      const { e, path } = at;
      if (count > this.limit) noteDepth(`it follows a value back through only ${this.limit} expressions`);
      if (count > this.limit || path.length > pathLimit) this.end('unknown', at);
      else if (this.hasTooManyPaths(at)) this.widen(at);
      else if (flow.stopAt?.(file, e, path)) this.end('barrier', at);
      else {
        const found = flow.from?.(file, e, path, at.frames.length > 0);
        if (found !== undefined && found !== false) sources.push({ found, at });
        else this.add([...(flow.through?.(file, e, path) ?? this.inputsOf(at)), ...(flow.besides?.(file, e, path) ?? [])], at, at.frames);
      }
    }
    return { sources, ends, visits };
  }

  private endAtTooManyWriters(at: Visit): readonly ValuePart[] {
    noteDepth(`it does not follow a value that is set in more than ${this.writers} places`);
    return this.end('unknown', at);
  }

  private hasTooManyPaths({ e, path }: Visit): boolean {
    if (path.length < 3) return false;
    const paths = (this.deepPaths.get(e) ?? new Set<string>()).add(path.join());
    this.deepPaths.set(e, paths);
    return paths.size > deepPathLimit;
  }

  /** Over-approximates a path that ends in `everything` by tracing the whole value's contents. Any other path becomes unknown. */
  private widen(at: Visit): void {
    if (at.path.at(-1) === everything) this.add([[at.e, [everything]]], at, at.frames);
    else this.end('unknown', at);
  }

  private add(parts: readonly ValuePart[], previous: Visit | undefined, frames: readonly Frame[]): readonly ValuePart[] {
    for (const [e, path] of parts) {
      const key = path.length + frames.length === 0 ? e.id : `${e.id} ${path.join()} ${frames.map(({ call }) => call ?? 'outer').join()}`;
      if (!this.seen.has(key)) this.visits.push({ e, path, frames, previous });
      this.seen.add(key);
    }
    return [];
  }

  private end(kind: TraceEnd['kind'], at: Visit, port?: TraceEnd['port'], isSupplied = false): readonly ValuePart[] {
    const end = { kind, at, port, isSupplied };
    const parts = kind === 'barrier' ? undefined : this.flow.beyond?.(this.file, end);
    if (!parts) this.ends.push(end);
    return this.add(parts ?? [], at, at.frames);
  }

  /** Continues with `parts`. If there are none and the whole value is traced, ends the trace at a literal. */
  private continueOrEndAtLiteral(at: Visit, parts: readonly ValuePart[]): readonly ValuePart[] {
    return at.path.length === 0 && parts.length === 0 ? this.end('literal', at) : parts;
  }

  private followOperands(kind: TraceEnd['kind'], at: Visit, port?: TraceEnd['port']): readonly ValuePart[] {
    const { file, flow } = this;
    // A call that stores a value does not return it.
    const isStored = at.e.kind === 'call' && at.e.name !== 'get_and_update' && storageWritesOf(file, at.e).length > 0;
    const isComputed = (flow.isComputed || at.path[0] === everything) && !isStored;
    const operands = isComputed ? children(at.e).flatMap((e) => (e.kind === 'fn' ? returnedBy(file, e) : e)) : [];
    if (kind === 'call' || operands.length === 0) this.end(kind, at, port);
    return withPath(operands, [everything]);
  }

  /** The default step: returns the parts that the visited part directly comes from. */
  private inputsOf(at: Visit): readonly ValuePart[] {
    const { file } = this;
    const { e, path } = at;
    const parent = parentOf(file, e);
    if (parent?.kind === 'clause' && parent.patterns.includes(e)) {
      const holder = parentOf(file, parent);
      const parameter = parameterAt(file, e);
      if (parameter) return this.ofParameter(at, parameter.owner, parameter.index);
      if (holder?.kind === 'fn') return this.ofArgument(at, holder, parent.patterns.indexOf(e));
      if (holder?.kind !== 'cond') return this.end(holder?.kind === 'receive' ? 'message' : 'unknown', at);
    }
    switch (e.kind) {
      case 'variable':
        return this.ofVariable(at, e);
      case 'attribute': {
        const written = directDefinitionsOf(file, e);
        return written.length > 0 ? withPath(written, path) : this.end('unknown', at);
      }
      case 'field':
        return [[e.subject, [`.${e.name}`, ...path]]];
      case 'access':
        return [[e.subject, [...pathForKey(e.key), ...path]]];
      case 'tuple':
      case 'pair':
      case 'list':
      case 'map':
        return this.continueOrEndAtLiteral(at, partsOfConstructor(file, e, path));
      case 'string':
      case 'charlist':
      case 'sigil':
      case 'bitstring':
        return path[0] === everything || this.flow.isComputed ? withPath(children(e), [everything]) : this.continueOrEndAtLiteral(at, []);
      case 'for': {
        const start = e.options.filter(({ key }) => !isAtom(key, 'uniq')).map(({ value }) => value);
        const bodies = e.clauses.map(({ body }) => body);
        return this.continueOrEndAtLiteral(at, [
          ...withPath([...start, ...bodies], path),
          ...(bodies.length > 0 ? [] : partWithin(['item'], e.body, path)),
        ]);
      }
      case 'binary':
        if (/^(?:\|\||or|\+\+)$/.test(e.operator)) return withPath([e.left, e.right], path);
        if (/^(?:&&|and|--)$/.test(e.operator)) return withPath([e.operator === '--' ? e.left : e.right], path);
        return this.followOperands('operator', at);
      case 'unary':
        return e.operator === '^' ? [[e.operand, path]] : this.followOperands('operator', at);
      case 'call':
        return this.ofCall(at, e);
      case 'apply': {
        const results = returnedBy(file, e.fun);
        return results.some(({ kind }) => kind === 'capture') || bindingOf(file, e.fun)?.source.from !== 'value'
          ? this.followOperands('call', at)
          : withPath(results, path);
      }
      case 'capture':
        return this.end('call', at, e.module ? [{ kind: 'result', module: e.module, name: e.name, arity: e.arity }, path] : undefined);
      case 'unknown':
        return this.end('unknown', at);
      default: {
        // Without `else`, a `with` returns the value that did not match.
        const unmatched = e.kind === 'with' && e.otherwise.length === 0 && /:error$/.test(path[0] ?? '') ? arrowValuesOf(e) : [];
        const ends = e.kind === 'block' ? e.body.slice(-1) : (branchEndsOf(e) ?? []);
        return this.continueOrEndAtLiteral(at, withPath([...ends, ...unmatched], path));
      }
    }
  }

  private ofVariable(at: Visit, variable: Variable): readonly ValuePart[] {
    const binding = bindingOf(this.file, variable);
    if (!binding) return this.end('unknown', at);
    const { source, clause } = binding;
    const [pattern, way] = patternAround(this.file, binding.at);
    const path = [...way, ...at.path];
    const holder = clause && parentOf(this.file, clause);
    // When a literal is destructured, go straight to the matching item.
    const written = source.from === 'value' && partOf(source.expr, source.path);
    if (source.from === 'value') return [written ? [written, at.path] : [source.expr, path]];
    if (source.from === 'accumulator') {
      return withPath([source.initial, ...(holder && 'clauses' in holder ? holder.clauses.map(({ body }) => body) : [])], path);
    }
    const call = holder && parentOf(this.file, holder);
    const isUpdate = call?.kind === 'call' && call.name.startsWith('update');
    return source.from === 'element' && !isUpdate ? [[source.expr, ['item', ...path]]] : [[pattern, path]];
  }

  private ofCall(at: Visit, call: Call): readonly ValuePart[] {
    const { file } = this;
    const { path, frames } = at;
    const def = calledFunction(file, call);
    if (def) {
      const frame = { def: idOf(def), call: call.id, arity: call.args.length };
      const isNew = frames.length < (this.flow.frames ?? 3) && frames.every((other) => other.def !== frame.def);
      const bodies = clausesCalledBy(file, call).map(({ body }) => body);
      return this.add(this.flow.inside?.(file, def, path) ?? withPath(bodies, path), at, isNew ? [...frames, frame] : frames);
    }
    const read = storageReadOf(file, call, path);
    if (read) return [...this.ofPlace(at, read.place, read.path), ...(read.fallback ?? [])];
    const parts = resultParts(file, call, path);
    if (parts && (parts.length > 0 || !this.flow.isComputed || isMulti(call))) return this.continueOrEndAtLiteral(at, parts);
    const { module, name, args } = call;
    return this.followOperands('call', at, module ? [{ kind: 'result', module, name, arity: args.length }, path] : undefined);
  }

  /** Continues at every write to the place in this file, discarding the call frames. */
  private ofPlace(at: Visit, place: StoragePlace, path: Selectors): readonly ValuePart[] {
    const { length } = writesTo(this.file, place);
    const key = `${placeKeyOf(place)} ${path.join()}`;
    if (this.seen.has(key)) return [];
    this.seen.add(key);
    if (length > this.writers * (place.kind === 'state' ? 5 : 1)) return this.endAtTooManyWriters(at);
    const kind = place.kind === 'message' ? 'message' : place.kind === 'reply' ? 'call' : 'stored';
    this.end(kind, at, [place, path], length > 0);
    return this.add(valuesPassedIntoPort(this.file, place, path)[0], at, []);
  }

  /** Returns the values passed to parameter `index` of a closure or capture, by the calls that receive or apply it. */
  private ofArgument(at: Visit, fun: Expr, index: number): readonly ValuePart[] {
    const { file } = this;
    // A closure that a helper returns is used where the helper is called.
    const def = functionClauseOf(file, fun)?.def;
    const built = def && resultsOfFunction(def).includes(fun) ? localCallsOf(file, def) : [];
    if (built.length > this.writers) return this.endAtTooManyWriters(at);
    const uses = (built.length > 0 ? built : [fun]).flatMap((each) => resultOccurrencesOf(file, each));
    const takers = uses.flatMap((use) => parentOf(file, use) ?? []);
    return takers.flatMap((taker) => {
      if (taker.kind === 'match' || taker.kind === 'block') return [];
      if (taker.kind === 'apply') return withPath([taker.args[index]], at.path);
      if (taker.kind !== 'call') return this.end('unknown', at);
      const read = storageReadOf(file, taker, at.path, index);
      return read ? this.ofPlace(at, read.place, read.path) : (callbackArgumentParts(taker, index, at.path) ?? this.end('unknown', at));
    });
  }

  private ofParameter(at: Visit, { def }: FunctionClause, index: number): readonly ValuePart[] {
    const { file } = this;
    const { path, frames } = at;
    const module = def.module.name;
    const passedBy = (calls: readonly Call[]) =>
      withPath(
        calls.map((call) => argumentPassedBy(call, def, index) ?? def.defaults.get(index)),
        path,
      );
    const calls = localCallsOf(file, def);
    const top = frames.at(-1);
    if (top?.def === idOf(def)) {
      const position = argumentPositionOf(def, index, top.arity);
      const call = file.byId[top.call ?? -1];
      if (call?.kind === 'call') this.add(passedBy([call]), at, frames.slice(0, -1));
      else if (position < 0) this.add(withPath([def.defaults.get(index)], path), at, []);
      else this.end('parameter', at, [{ kind: 'caller', index: position }, path]);
      const own = def.clauses.flatMap((clause) => callsTo(file, [`${module}.${def.name}`], clause));
      return passedBy(own.filter((each) => calledFunction(file, each) === def && functionClauseOf(file, each)?.def === def));
    }
    if (def.callback !== undefined) {
      if (def.name === 'init') return this.ofPlace(at, { kind: 'init', module, name: '' }, path);
      if (index === def.arity - 1) return this.ofPlace(at, { kind: 'state', module, name: '' }, path);
      return this.ofPlace(at, { kind: 'message', module, name: `${def.name} ${index === 0 ? messageTagOf(at.e) : '?'}` }, path);
    }
    const allCaptures = capturesOf(file, def);
    if (Math.max(calls.length, allCaptures.length) > this.writers) return this.endAtTooManyWriters(at);
    const captures = allCaptures.filter(({ arity }) => def.minArity <= arity && arity <= def.arity);
    const captured = captures.flatMap((capture) => {
      const position = argumentPositionOf(def, index, capture.arity);
      return position < 0 ? withPath([def.defaults.get(index)], path) : this.ofArgument(at, capture, position);
    });
    if (def.kind === 'defp') return calls.length + captures.length > 0 ? [...passedBy(calls), ...captured] : this.end('parameter', at);
    const passed = [...withPath([def.defaults.get(index)], path), ...captured];
    const ports: FilePort[] = [];
    for (let arity = def.minArity; arity <= def.arity; arity++) {
      const position = argumentPositionOf(def, index, arity);
      if (position >= 0) ports.push({ kind: 'argument', module, name: def.name, arity, index: position });
    }
    for (const port of ports) passed.push(...valuesPassedIntoPort(file, port, path)[0]);
    if (passed.length > this.writers + 1) return this.endAtTooManyWriters(at);
    const isSupplied = passed.some(([e]) => functionClauseOf(file, e)?.def !== def || e === def.defaults.get(index));
    for (const port of ports) this.end('parameter', at, [port, path], isSupplied);
    return passed;
  }
}

/** Returns the children of a tuple, list or map literal that `path` selects. A key that a map update sets hides that of its base. */
function partsOfConstructor(file: FileFacts, e: Expr, path: Selectors): readonly ValuePart[] {
  const held = children(e);
  const parts = held.flatMap((child) => {
    const key = child.kind === 'pair' ? pathForKey(child.key) : mapValuesPath;
    const isByName = child.kind === 'pair' && key !== mapValuesPath && (e.kind === 'map' || path[0] !== 'item');
    return isByName ? partWithin(key, child.value, path) : partWithin(childPathIn(e, child) ?? [], child, path);
  });
  if (e.kind !== 'map' || isWildcard(path) || !path[0]?.startsWith('.')) return parts;
  if (e.pairs.some(({ key }) => pathForKey(key)[0] === path[0])) return parts.filter(([part]) => part !== e.base);
  const initial = e.struct?.kind === 'alias' && !e.base ? findModule(file, e.struct.name)?.struct?.get(path[0].slice(1)) : undefined;
  return [...parts, ...withPath([initial], path.slice(1))];
}
