/**
 * Traces a time back to the clock readings that recorded it: through process state, fields, maps, tuples, Agents, ETS tables, messages and
 * arguments within one module. Fields are matched by name. A map is a collection of `{key, value}` tuples, as it is to `Enum`.
 */

import { bindingOf, type Path } from '../../../analysis/values/bindings';
import {
  argumentsPassedTo,
  branchEndsOf,
  calledFunction,
  capturesOf,
  definitionOf,
  localCallsOf,
  resultsOfFunction,
} from '../../../analysis/values/data-flow';
import { clockOf } from '../../../analysis/values/known-functions';
import { comesOnlyFrom } from '../../../analysis/values/origins';
import { type FileFacts, type FunctionClause, type FunctionDef, type ModuleDef, moduleOf, onceFor, parentOf } from '../../../elixir/facts';
import { type Call, type Expr, type Fn, tagOf, type Variable } from '../../../elixir/ir';
import { step } from '../../../elixir/step-budget';
import { doesAny } from '../../../libraries/functions';
import {
  argumentParts,
  everything,
  isWildcard,
  lastFieldIn,
  type Part,
  partOfTuple,
  resultParts,
  type Selector,
  values,
} from './containers';
import { matchSpecColumn, placeRead, placesIn, selectedBy, storedBy } from './places';

export interface Trace {
  /** The wall-clock readings that the value may be; a call of a helper such as `now()` counts as one. */
  readonly readings: Set<Call>;
  /** The monotonic readings that it may be; they also set `isUnknown`. */
  readonly monotonic: Set<Call>;
  /** The additions and subtractions of a duration on the way. */
  readonly shifts: Set<Expr>;
  /** Literal numbers that stand in for a time, such as the 0 of `Map.get(seen, peer, 0)`. */
  readonly defaults: Set<Expr>;
  /** The fields on the way, each with what it is read from. */
  readonly fields: Map<string, Part>;
  /** Public functions on the way, to which other modules may pass other times. */
  readonly publicFunctions: Set<FunctionDef>;
  /** It was stored on the way, and not only passed as an argument. */
  isStored: boolean;
  /** It may come from a message, a parser or a function of another module. */
  isExternal: boolean;
  /** It may come from something that cannot be followed. */
  isUnknown: boolean;
}

/** A trace that visits more than this is given up. */
const partLimit = 1000;
/** So is one through a place or a parameter with more writers than this. */
const writerLimit = 28;
const depthLimit = 6;
const nestingLimit = 20;

/** Whether the value is always a wall-clock time that its own module has read. */
export const isRecorded = ({ readings, isExternal, isUnknown }: Trace): boolean => readings.size > 0 && !isExternal && !isUnknown;

const tracesIn = onceFor((_: FileFacts) => ({ known: new Map<Expr, Trace>(), open: new Set<Expr>() }));

export function traceOf(file: FileFacts, e: Expr): Trace {
  const { known, open } = tracesIn(file);
  const before = known.get(e);
  if (before) return before;
  if (open.has(e) || open.size > nestingLimit) return { ...traceAll(file, []), isUnknown: true };
  open.add(e);
  try {
    const trace = traceAll(file, [[e, []]], partLimit);
    known.set(e, trace);
    return trace;
  } finally {
    open.delete(e);
  }
}

/** One trace of several values. */
export function traceAll(file: FileFacts, parts: readonly Part[], limit = Number.POSITIVE_INFINITY): Trace {
  const tracer = new Tracer(file, limit === partLimit ? writerLimit : limit);
  const seen = new Set<string>();
  const pending = [...parts];
  for (let part = pending.pop(); part; part = pending.pop()) {
    step();
    const [e, path] = part;
    const key = `${e.id} ${path.join()}`;
    if (seen.has(key)) continue;
    seen.add(key);
    if (seen.size > limit || path.length > depthLimit) tracer.trace.isUnknown = true;
    else for (const input of tracer.inputsOf(part)) pending.push(input);
  }
  return tracer.trace;
}

/** The call that reads the wall clock, where `e` is one, converts one to Unix time, or calls a helper that does no more. */
export function wallReadingIn(file: FileFacts, e: Expr): Call | undefined {
  if (e.kind !== 'call') return undefined;
  const value = e.args.length === 0 ? definitionOf(file, e) : e;
  if (value.kind !== 'call') return undefined;
  const [date] = value.args;
  const reading = value.name === 'to_unix' && date?.kind === 'call' && doesAny(value, 'converts time') ? date : value;
  return clockOf(reading) === 'wall' ? value : undefined;
}

const durationName = /(?:^|_)(?:ttl|timeout|interval|duration|margin|skew|drift|grace|period|window)(?:_|$)/;

/** Whether a value that is not traced to a clock is a constant, a setting, or named like a duration. */
export function isDuration(file: FileFacts, e: Expr): boolean {
  if (traceOf(file, e).readings.size > 0) return false;
  if (e.kind === 'binary' && e.operator === '+') return isDuration(file, e.left) && isDuration(file, e.right);
  if (e.kind === 'call' && e.module === ':timer') return true;
  return ('name' in e && durationName.test(e.name)) || comesOnlyFrom(file, e, 'constant', 'setting');
}

/** `date |> DateTime.add(ttl) |> DateTime.to_unix()`: the conversion counts as a part of the shift. */
export const convertsShiftedDate = ({ name, args: [date] }: Call): boolean =>
  name === 'to_unix' && date?.kind === 'call' && doesAny(date, 'shifts time');

/** The time that `e` moves by a duration: `now` of `now + ttl` and of `DateTime.add(now, ttl)`. */
export function shiftedTime(file: FileFacts, e: Expr): Expr | undefined {
  if (e.kind === 'call') return doesAny(e, 'shifts time') || convertsShiftedDate(e) ? e.args[0] : undefined;
  if (e.kind !== 'binary' || (e.operator !== '+' && e.operator !== '-')) return undefined;
  const isRightTime = traceOf(file, e.right).readings.size > 0;
  if (e.operator === '-') return isRightTime ? undefined : e.left;
  return isRightTime || (isDuration(file, e.left) && !isDuration(file, e.right)) ? e.right : e.left;
}

const standardModules = /^(?:Kernel|Enum|Stream|Map|MapSet|List|Keyword|Process|Agent|System|:ets|:erlang|:timer|:queue|:persistent_term)$/;

/** Whether the call stays within this VM and knows no formats. */
export const isStandard = (call: Call): boolean => standardModules.test(call.module ?? '');

class Tracer {
  readonly trace: Trace = {
    readings: new Set(),
    monotonic: new Set(),
    shifts: new Set(),
    defaults: new Set(),
    fields: new Map(),
    publicFunctions: new Set(),
    isStored: false,
    isExternal: false,
    isUnknown: false,
  };
  /** Places whose writers are already pending. */
  private readonly visited = new Set<string>();
  private readonly file: FileFacts;
  private readonly writers: number;

  constructor(file: FileFacts, writers: number) {
    this.writers = writers;
    this.file = file;
  }

  /** The parts from which this one is directly taken. */
  inputsOf(part: Part): readonly Part[] {
    const [e, path] = part;
    const [first, ...rest] = path;
    if (first && !isWildcard(path)) this.trace.isStored = true;
    const field = lastFieldIn(path);
    if (field >= 0) return this.ofField(part, field);
    const inner = isWildcard(path) ? path : rest;
    switch (e.kind) {
      case 'variable':
        return this.ofVariable(e, path);
      case 'field':
        return [[e.subject, [`.${e.name}`, ...path]]];
      case 'access':
        if (e.key.kind === 'string') return this.end('isExternal');
        return [[e.subject, e.key.kind === 'atom' ? [`.${e.key.value}`, ...path] : [...values, ...path]]];
      case 'tuple':
        return partOfTuple(e.items, path);
      case 'pair':
        return partOfTuple([e.key, e.value], path);
      case 'list':
        if (first !== 'item' && !isWildcard(path)) return [];
        return [...e.items.map((item): Part => [item, inner]), ...(e.tail ? [[e.tail, path] as const] : [])];
      case 'map': {
        if (first !== 'item' && !isWildcard(path)) return [];
        const pairs = e.pairs.filter(({ key }) => first === everything || key.kind !== 'atom');
        return [...pairs.map((pair): Part => [pair, inner]), ...(e.base ? [[e.base, path] as const] : [])];
      }
      case 'string':
        return first === everything ? e.parts.flatMap((text) => (typeof text === 'string' ? [] : [[text, path] as const])) : [];
      case 'for': {
        const start = e.options.filter(({ key }) => key.kind === 'atom' && key.value !== 'uniq').map(({ value }): Part => [value, path]);
        return [...start, ...(e.clauses.length > 0 ? e.clauses.map(({ body }): Part => [body, path]) : [[e.body, inner] as const])];
      }
      case 'binary':
        return this.ofOperator(e, path);
      case 'call':
        return this.ofCall(e, path);
      case 'apply':
        return this.end('isExternal');
      case 'atom':
        return matchSpecColumn(this.file, e, path) ?? [];
      case 'attribute': {
        const value = definitionOf(this.file, e);
        if (value === e || (!first && value.kind !== 'atom')) return this.end('isUnknown');
        return [[value, path]];
      }
      case 'integer':
        if (!first) this.trace.defaults.add(e);
        return [];
      default:
        return branchEndsOf(e)?.map((end): Part => [end, path]) ?? this.end('isUnknown');
    }
  }

  private end(reason: 'isUnknown' | 'isExternal'): readonly Part[] {
    this.trace[reason] = true;
    return [];
  }

  private ofField([e, path]: Part, index: number): readonly Part[] {
    const place = path[index] ?? '';
    const holder = path.slice(
      0,
      path.findIndex((selector) => selector.startsWith('.')),
    );
    if (!this.trace.fields.has(place.slice(1))) this.trace.fields.set(place.slice(1), [e, holder]);
    return this.ofPlace(e, place, path.slice(index + 1));
  }

  /** What the module writes to a place. */
  private ofPlace(near: Expr, place: string, path: readonly Selector[]): readonly Part[] {
    this.trace.isStored = true;
    const module = moduleOf(this.file, near);
    const writes = module && placesIn(module, this.file).get(place);
    if (!writes) return this.end(place.startsWith('message') ? 'isExternal' : 'isUnknown');
    if (writes.length > this.writers) return this.end('isUnknown');
    const key = `${module.name} ${place} ${path.join()}`;
    if (this.visited.has(key)) return [];
    this.visited.add(key);
    return writes.flatMap((write) => write(path));
  }

  private ofOperator(e: Expr & { kind: 'binary' }, path: readonly Selector[]): readonly Part[] {
    const both: readonly Part[] = [
      [e.left, path],
      [e.right, path],
    ];
    if (/^(?:\|\||\+\+|<>)$/.test(e.operator)) return both;
    if (e.operator === '&&') return both.slice(1);
    if (e.operator === '--') return both.slice(0, 1);
    if (e.operator === '*' || e.operator === '/') return isWildcard(path) ? both : this.end('isUnknown');
    return this.ofShift(e, path);
  }

  private ofShift(e: Expr, path: readonly Selector[]): readonly Part[] {
    const time = shiftedTime(this.file, e);
    if (!time) return path.length > 0 ? [] : this.end('isUnknown');
    this.trace.shifts.add(e);
    return [[time, path]];
  }

  private ofCall(call: Call, path: readonly Selector[]): readonly Part[] {
    if (wallReadingIn(this.file, call)) {
      if (path.length === 0 || isWildcard(path)) this.trace.readings.add(call);
      return [];
    }
    if (clockOf(call) === 'monotonic' && path.length === 0) this.trace.monotonic.add(call);
    if (doesAny(call, 'shifts time', 'subtracts time') || convertsShiftedDate(call)) return this.ofShift(call, path);
    // A date with another minute or second is not the time that was read.
    if (path.length === 0 && call.module === 'Map' && call.name === 'put') return this.end('isUnknown');
    const def = calledFunction(this.file, call);
    if (def && def.kind !== 'defdelegate') return def.clauses.map(({ clause }): Part => [clause.body, path]);
    const read = placeRead(this.file, call, path);
    if (read) return [...this.ofPlace(call, read.place, read.path), ...(read.fallback ? [[read.fallback, path] as const] : [])];
    const parts = resultParts(this.file, call, path);
    if (parts) return parts;
    this.end((isStandard(call) && call.name !== 'apply') || clockOf(call) ? 'isUnknown' : 'isExternal');
    if (path[0] !== everything) return [];
    if (call.module === ':ets') return selectedBy(this.file, call);
    // A call that stores a value does not return it.
    return storedBy(this.file, call).length > 0 && call.name !== 'get_and_update' ? [] : call.args.map((arg): Part => [arg, path]);
  }

  private ofVariable(variable: Variable, wanted: readonly Selector[]): readonly Part[] {
    const binding = bindingOf(this.file, variable);
    if (!binding || binding.source.from === 'failure') return this.end('isUnknown');
    const { source, at, clause } = binding;
    const pair = parentOf(this.file, at);
    if (source.from === 'message' || (pair?.kind === 'pair' && pair.key.kind === 'string')) return this.end('isExternal');
    const path = [...selectorsOf(source.path), ...wanted];
    if (source.from === 'value') return [[source.expr, path]];
    const holder = clause && parentOf(this.file, clause);
    const call = holder && parentOf(this.file, holder);
    const isUpdate = call?.kind === 'call' && call.name.startsWith('update');
    if (source.from === 'element') return (isUpdate && argumentParts(call, 0, path)) || [[source.expr, ['item', ...path]]];
    const field = lastFieldIn(path);
    if (field >= 0) return this.ofField([at, path], field);
    if (source.from === 'parameter') return this.ofParameter(source.clause, source.index, path);
    if (source.from === 'argument') return this.ofArgument(source.fn, source.index, path);
    const bodies = holder && 'clauses' in holder ? holder.clauses.map(({ body }) => body) : [];
    return [source.initial, ...bodies].map((e): Part => [e, path]);
  }

  /** What a library function passes to the function that it is given. */
  private ofArgument(fn: Fn | Expr, index: number, path: readonly Selector[]): readonly Part[] {
    const call = parentOf(this.file, fn);
    if (call?.kind !== 'call') return this.end('isUnknown');
    const read = placeRead(this.file, call, path, index);
    return read ? this.ofPlace(call, read.place, read.path) : (argumentParts(call, index, path) ?? this.end('isUnknown'));
  }

  private ofParameter({ def, clause, defaults }: FunctionClause, index: number, path: readonly Selector[]): readonly Part[] {
    const { file } = this;
    if (def.callback !== undefined) {
      const pattern = clause.patterns[index];
      if (def.name === 'init') return placesIn(def.module, file).has('init') ? this.ofPlace(clause, 'init', path) : [];
      if (index === def.arity - 1) return this.ofPlace(clause, 'state', path);
      return this.ofPlace(clause, `message ${def.name} ${tagOf(pattern)}`, path);
    }
    if (localCallsOf(file, def).length > this.writers) return this.end('isUnknown');
    const fallback = def.clauses[0]?.defaults.get(index) ?? defaults.get(index);
    const passed = [...(fallback ? [fallback] : []), ...argumentsPassedTo(file, def, index)];
    const captures = capturesOf(file, def);
    const parts = [...passed.map((e): Part => [e, path]), ...captures.flatMap((capture) => this.ofArgument(capture, index, path))];
    if (def.kind === 'defp') return parts;
    if (path.length === 0 && !fallback) this.trace.publicFunctions.add(def);
    if (path.length === 0) return passed.some((e) => !isOwnParameter(file, e, def)) || captures.length > 0 ? parts : this.end('isUnknown');
    // A module that builds a collection of times gets the same collection back from its callers.
    return isWildcard(path) ? parts : [...parts, ...recordingResults(def.module, file).map((e): Part => [e, path])];
  }
}

function isOwnParameter(file: FileFacts, e: Expr, def: FunctionDef): boolean {
  const source = bindingOf(file, e)?.source;
  return source?.from === 'parameter' && source.clause.def === def;
}

/** What the public functions of a module return, without its callbacks. */
export const publicResultsOf = ({ functions }: ModuleDef): readonly Expr[] =>
  functions.filter(({ kind, callback }) => kind === 'def' && callback === undefined).flatMap(resultsOfFunction);

/** The results of public functions that put a value into a map or a tuple. */
const recordingResults = onceFor((module: ModuleDef, file: FileFacts): readonly Expr[] =>
  publicResultsOf(module)
    .map((result) => definitionOf(file, result))
    .filter((e) => (e.kind === 'tuple' && tagOf(e) === undefined) || (e.kind === 'call' && e.module === 'Map' && e.name === 'put')),
);

function selectorsOf(path: Path): readonly Selector[] {
  return path.flatMap((at): readonly Selector[] => {
    if (at.step === 'key') return [`.${at.key}`];
    if (at.step === 'tuple') return [`${at.index}/${at.size}`];
    return at.step === 'list' ? ['item'] : at.step === 'part' ? values : [];
  });
}
