/**
 * Configures the data-flow tracer for times: clock readings are the sources, and adding or subtracting a duration is a "shift". Fields are
 * matched by name within a module, because callers hold the module's records and pass them back.
 */

import { fieldWritesIn } from '../../../analysis/summaries/field-writes';
import { bindingOf } from '../../../analysis/values/bindings';
import { definitionOf, resultsOfFunction } from '../../../analysis/values/data-flow';
import { type Flow, parameterAt, type TraceEnd, traceBack } from '../../../analysis/values/flow/backward';
import { returnedBy } from '../../../analysis/values/flow/containers';
import {
  accessPathOf,
  everything,
  isWildcard,
  partWithin,
  pathForKey,
  type Selectors,
  type ValuePart,
  withPath,
} from '../../../analysis/values/flow/parts';
import { clockOf } from '../../../analysis/values/known-functions';
import { comesOnlyFrom } from '../../../analysis/values/origins';
import { callsTo, type FileFacts, type FunctionDef, groupBy, type ModuleDef, moduleOf, onceFor, parentOf } from '../../../elixir/facts';
import { type Call, calledName, type Expr, tagOf } from '../../../elixir/ir';
import { answerNotingCap, type Capped, noteDepth, withCap } from '../../../incremental/caps';
import { hasAnyEffect } from '../../../libraries/functions';
import { isOneOf } from '../../../text/one-of';
import { etsSelectResultsOf, matchSpecColumn } from './match-specs';

export interface TimeTrace {
  /** The wall-clock readings that the value may come from. A call of a helper such as `now()` counts as a reading. */
  readonly readings: Set<Call>;
  /** The monotonic readings that the value may come from. Finding one also sets `isUnknown`. */
  readonly monotonic: Set<Call>;
  /** The expressions that add a duration to the time or subtract one. */
  readonly shifts: Set<Expr>;
  /** Integer literals used in place of a time, such as the 0 in `Map.get(seen, peer, 0)`. */
  readonly defaults: Set<Expr>;
  /** The fields that the time passes through, each mapped to the value it is read from. */
  readonly fields: Map<string, ValuePart>;
  /** The public functions that take the time as a parameter. Other modules may pass them other times. */
  readonly publicFunctions: Set<FunctionDef>;
  /** Whether the time passes through a data structure, store or message, rather than only through arguments. */
  isStored: boolean;
  /** Whether the time may come from a message, a parser or another module's function. */
  isExternal: boolean;
  /** Set if the time may arrive in a `handle_call` request. */
  isRequested?: true;
  /** Whether the time may come from a source that cannot be traced. */
  isUnknown: boolean;
}

/** `traceOf` gives up after visiting this many values. */
const maxTracedParts = 1000;
/** `traceOf` gives up on a field that is written in more places than this. */
const writerLimit = 28;
const nestingLimit = 20;

/** Whether the trace reaches a wall-clock reading and has no external or unknown source. Literal defaults are allowed. */
export const isOwnWallReading = ({ readings, isExternal, isUnknown }: TimeTrace): boolean => readings.size > 0 && !isExternal && !isUnknown;

const traceCacheOf = onceFor((_: FileFacts) => ({ known: new Map<Expr, Capped<TimeTrace>>(), open: new Set<Expr>() }));

export function traceOf(file: FileFacts, e: Expr): TimeTrace {
  const { known, open } = traceCacheOf(file);
  const before = known.get(e);
  if (before) return answerNotingCap(before);
  if (open.has(e) || open.size > nestingLimit) return { ...traceAll(file, []), isUnknown: true };
  open.add(e);
  try {
    const trace = withCap(() => traceAll(file, [[e, []]], maxTracedParts));
    known.set(e, trace);
    return answerNotingCap(trace);
  } finally {
    open.delete(e);
  }
}

/** Traces several values and merges the results into one trace. */
export function traceAll(file: FileFacts, parts: readonly ValuePart[], limit = Number.POSITIVE_INFINITY): TimeTrace {
  const tracer = new TimeFlow(limit);
  traceBack(file, tracer, parts);
  return tracer.trace;
}

/** The readings that these values hold, at any depth. */
export const readingsIn = (file: FileFacts, exprs: readonly Expr[]): ReadonlySet<Call> =>
  traceAll(file, withPath(exprs, [everything])).readings;

/** Whether the traced time may be one of these readings. */
export const hasReadingIn = ({ readings }: TimeTrace, others: ReadonlySet<Call>): boolean =>
  [...readings].some((reading) => others.has(reading));

/** Returns the call that yields wall-clock time if `e` is a clock reading, a conversion of one, or a call of a helper that only does that. */
export function wallReadingIn(file: FileFacts, e: Expr): Call | undefined {
  if (e.kind !== 'call') return undefined;
  const value = e.args.length === 0 ? definitionOf(file, e) : e;
  if (value.kind !== 'call') return undefined;
  let reading = value;
  while (reading.args[0]?.kind === 'call' && (keepsDate(reading) || (reading.name === 'to_unix' && hasAnyEffect(reading, 'converts time'))))
    reading = reading.args[0];
  return clockOf(reading) === 'wall' ? value : undefined;
}

/** Whether the call returns the date that it is given, with less precision or without its zone. */
const keepsDate = (call: Call): boolean => isOneOf(call.name, 'truncate', 'to_naive') && hasAnyEffect(call, 'converts time');

const durationName = /(?:^|_)(?:ttl|timeout|interval|duration|margin|skew|drift|grace|period|window)(?:_|$)/;

/**
 * Whether the value is a duration: it has no wall-clock origin and is a constant, a setting, a `:timer` call or, if `byName` is set, named
 * like a duration.
 */
export function isDuration(file: FileFacts, e: Expr, byName = true): boolean {
  if (traceOf(file, e).readings.size > 0) return false;
  if (e.kind === 'binary' && e.operator === '+') return isDuration(file, e.left, byName) && isDuration(file, e.right, byName);
  if (e.kind === 'call' && e.module === ':timer') return true;
  return (byName && 'name' in e && durationName.test(e.name)) || comesOnlyFrom(file, e, 'constant', 'setting');
}

/** Whether the call is the `to_unix` in `date |> DateTime.add(ttl) |> DateTime.to_unix()`, which is treated as part of the shift. */
export const convertsShiftedDate = ({ name, args: [date] }: Call): boolean =>
  name === 'to_unix' && date?.kind === 'call' && hasAnyEffect(date, 'shifts time');

/** Returns the time that `e` shifts by a duration: `now` for `now + ttl` or `DateTime.add(now, ttl)`. */
export function shiftedTime(file: FileFacts, e: Expr): Expr | undefined {
  if (e.kind === 'call') return hasAnyEffect(e, 'shifts time') || convertsShiftedDate(e) ? e.args[0] : undefined;
  if (e.kind !== 'binary' || (e.operator !== '+' && e.operator !== '-')) return undefined;
  const isRightTime = traceOf(file, e.right).readings.size > 0;
  if (e.operator === '-') return isRightTime ? undefined : e.left;
  if (isRightTime) return e.right;
  const isOnlyLeftDuration = isDuration(file, e.left) && !isDuration(file, e.right);
  return isOnlyLeftDuration ? e.right : e.left;
}

const standardModules = /^(?:Kernel|Enum|Stream|Map|MapSet|List|Keyword|Process|Agent|System|:ets|:erlang|:timer|:queue|:persistent_term)$/;

/** Whether the call is to a standard library module that is assumed to neither leave the VM nor parse or serialize data. */
export const isStandardLibraryCall = (call: Call): boolean => standardModules.test(call.module ?? '');

class TimeFlow implements Flow<never> {
  readonly trace: TimeTrace = {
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
  readonly frames = 0;
  readonly limit: number;
  /** Fields whose writes have already been queued for tracing. */
  private readonly visited = new Set<string>();

  constructor(limit: number) {
    this.limit = limit;
  }

  through(file: FileFacts, e: Expr, path: Selectors): readonly ValuePart[] | undefined {
    if (path.length > 0 && !isWildcard(path)) this.trace.isStored = true;
    if (lastFieldIn(path) >= 0) return this.traceField(file, e, path);
    if (isUnderStringKey(file, e)) return this.end('isExternal');
    switch (e.kind) {
      case 'binary': {
        const isScaling = e.operator === '*' || e.operator === '/';
        if (e.operator === '<>' || (isScaling && isWildcard(path))) return withPath([e.left, e.right], path);
        if (isScaling || isOneOf(e.operator, '||', '&&', '++', '--')) return undefined;
        return this.traceShift(file, e, path);
      }
      case 'call':
        return this.traceCall(file, e, path);
      case 'atom':
        if (parameterAt(file, e)) return undefined;
        if (isWildcard(path)) return [];
        return matchSpecColumn(file, e, path) ?? [];
      case 'attribute':
        return path.length === 0 && definitionOf(file, e).kind !== 'atom' ? this.end('isUnknown') : undefined;
      case 'integer':
        if (path.length === 0) this.trace.defaults.add(e);
        return [];
      default:
        return undefined;
    }
  }

  beyond(file: FileFacts, { kind, at: { e, path }, port, isSupplied }: TraceEnd): readonly ValuePart[] {
    const parameter = parameterAt(file, e);
    const def = parameter?.owner.def;
    if (kind === 'stored' || (kind === 'message' && port)) this.trace.isStored = true;
    if (port?.[0].kind === 'message' && def?.name === 'handle_call') this.trace.isRequested = true;
    if (kind === 'parameter' && def) {
      if (def.kind === 'defp' || isWildcard(path)) return [];
      // Assume that a collection parameter is one this module built and returned earlier.
      if (path.length > 0) return withPath(returnedCollections(def.module, file), path);
      const hasDefault = def.clauses.some(({ defaults }) => defaults.has(parameter.index));
      if (!hasDefault) this.trace.publicFunctions.add(def);
    }
    if (isSupplied || port?.[0].kind === 'init') return [];
    if (kind === 'literal' && !isOneOf(e.kind, 'float', 'alias', 'fn', 'sigil', 'bitstring')) return [];
    const isOwn = e.kind === 'call' && ((isStandardLibraryCall(e) && e.name !== 'apply') || clockOf(e));
    const isExternal = kind === 'message' || (kind === 'call' && !isOwn);
    return this.end(isExternal ? 'isExternal' : 'isUnknown');
  }

  private end(reason: 'isUnknown' | 'isExternal'): readonly ValuePart[] {
    this.trace[reason] = true;
    return [];
  }

  /** Returns the values that the module writes to the last field in `path`. */
  private traceField(file: FileFacts, e: Expr, path: Selectors): readonly ValuePart[] {
    const [field = '', ...rest] = path.slice(lastFieldIn(path));
    const name = field.slice(1);
    const module = moduleOf(file, e);
    const holder = path.findIndex((selector) => selector.startsWith('.'));
    if (!this.trace.fields.has(name)) this.trace.fields.set(name, [e, path.slice(0, holder)]);
    const key = `${module?.name} ${field} ${rest.join()}`;
    if (this.visited.has(key)) return [];
    this.visited.add(key);
    const set = module ? withPath([...fieldWritesIn(file, module, name), module.struct?.get(name)], rest) : [];
    const updates = (module && nestedUpdatesByField(module, file).get(field)) ?? [];
    const count = set.length + updates.length;
    const isTooMany = count > writerLimit && this.limit === maxTracedParts;
    if (isTooMany) noteDepth(`it does not follow a field that is set in more than ${writerLimit} places`);
    if (count === 0 || isTooMany) return this.end('isUnknown');
    return [...set, ...updates.flatMap(([value, way]) => partWithin(way.slice(1), value, rest))];
  }

  private traceShift(file: FileFacts, e: Expr, path: Selectors): readonly ValuePart[] {
    const time = shiftedTime(file, e);
    if (!time) return path.length > 0 ? [] : this.end('isUnknown');
    this.trace.shifts.add(e);
    return [[time, path]];
  }

  private traceCall(file: FileFacts, call: Call, path: Selectors): readonly ValuePart[] | undefined {
    if (wallReadingIn(file, call)) {
      if (path.length === 0 || isWildcard(path)) this.trace.readings.add(call);
      return [];
    }
    if (keepsDate(call)) return withPath([call.args[0]], path);
    if (clockOf(call) === 'monotonic' && path.length === 0) this.trace.monotonic.add(call);
    if (hasAnyEffect(call, 'shifts time', 'subtracts time') || convertsShiftedDate(call)) return this.traceShift(file, call, path);
    // `Map.put` on a date changes a part such as its minute, so the result is no longer a clock reading.
    if (path.length === 0 && calledName(call) === 'Map.put') return this.end('isUnknown');
    if (calledName(call) === 'GenServer.call') return this.end('isExternal');
    if (path[0] === everything && calledName(call).startsWith(':ets.select')) {
      this.trace.isUnknown = true;
      return etsSelectResultsOf(file, call);
    }
    return undefined;
  }
}

const lastFieldIn = (path: Selectors): number => path.map((selector) => selector[0]).lastIndexOf('.');

/** Whether the value is read from a map by a string key, which indicates parsed external data. */
function isUnderStringKey(file: FileFacts, e: Expr): boolean {
  const at = bindingOf(file, e)?.at;
  const holder = at ? parentOf(file, at) : e;
  if (holder?.kind === 'call')
    return /^Map\.(?:get|fetch!?)$/.test(calledName(holder)) && holder === e && holder.args[1]?.kind === 'string';
  if (at) return holder?.kind === 'pair' && holder.key.kind === 'string';
  return e.kind === 'access' && e.key.kind === 'string';
}

/**
 * Groups the values written by `put_in`, `update_in` and `Map.update` by the last field in their access path. Each value comes with the
 * path from that field on.
 */
const nestedUpdatesByField = onceFor((module: ModuleDef, file: FileFacts) => {
  const writes = callsTo(file, ['Map.update', 'Map.update!', 'Kernel.put_in', 'Kernel.update_in'], module).flatMap((call) => {
    const way = call.module === 'Map' ? pathForKey(call.args[1]) : (accessPathOf(call)?.[1] ?? []);
    // Only `Map.update/4` has a fourth argument. Its third is the value for a missing key.
    const initial = call.args[3] && call.args[2];
    const written = call.name === 'put_in' ? call.args.slice(-1) : [...returnedBy(file, call.args.at(-1)), initial];
    const lastField = lastFieldIn(way);
    return lastField < 0 ? [] : withPath(written, way.slice(lastField));
  });
  return groupBy(writes, ([, way]) => way[0]);
});

/** Returns the result expressions of the module's public functions, excluding callbacks. */
export const publicResultsOf = ({ functions }: ModuleDef): readonly Expr[] =>
  functions.filter(({ kind, callback }) => kind === 'def' && callback === undefined).flatMap(resultsOfFunction);

/** Returns the results of public functions that are `Map.put` calls or untagged tuples. */
const returnedCollections = onceFor((module: ModuleDef, file: FileFacts): readonly Expr[] =>
  publicResultsOf(module)
    .map((result) => definitionOf(file, result))
    .filter((e) => (e.kind === 'tuple' && tagOf(e) === undefined) || (e.kind === 'call' && e.module === 'Map' && e.name === 'put')),
);
