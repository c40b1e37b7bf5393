/**
 * Backward data flow across the project: where a value comes from. A rule supplies the sources, extra steps and barriers. The solver
 * follows variables, patterns, collections, calls, defaults, attributes, `Ecto.Multi`, state, messages, replies, ETS and child options.
 *
 * ```
 * const shrinking = defineFlow('shrinking nodes', {
 *   from: (_file, e) => e.kind === 'call' && hasAnyEffect(e, 'lists nodes') && calledName(e),
 *   through: (_file, e) => (e.kind === 'call' && e.name === 'length' ? withPath(e.args, []) : undefined),
 *   stopAt: (_file, e) => calledName(e) === 'Application.get_env',
 * });
 * const { verdict, sources } = shrinking.into(file, total, project?.code);
 * ```
 *
 * See `Flow` in `values/flow/backward.ts` for the callbacks, and `Selector` in `parts.ts` for paths. The callbacks see one file at a time,
 * and `from` must return plain data, because each file's segment of a trace is cached separately.
 */

import type { FileFacts } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { countSteps } from '../../elixir/step-budget';
import { noteDepth } from '../../incremental/caps';
import type { Place } from '../../text/positions';
import { lastPart } from '../sources/project-sources';
import type { Code, Find } from '../summaries/project-code';
import { type FilePort, type Flow, type Frame, type TraceEnd, traceBack, valuesPassedIntoPort } from '../values/flow/backward';
import { type Selectors, type ValuePart, withPath } from '../values/flow/parts';

export interface FlowSource<Found> {
  readonly found: Found;
  readonly at: Place;
  /** The source expression; undefined if it is in another file than the traced value. */
  readonly expr: Expr | undefined;
  /** The last expression before the trace first leaves the starting file, or the source if it never does. */
  readonly exit: Expr;
}

export interface FlowResult<Found> {
  /** `yes`: at least one source was found. `no`: every trace ends in a literal or a barrier. */
  readonly verdict: 'yes' | 'no' | 'unknown';
  /** The sources that were found, nearest first. */
  readonly sources: readonly FlowSource<Found>[];
  /** How the traces without a source ended. Empty if the value comes only from sources. */
  readonly ends: ReadonlySet<TraceEnd['kind']>;
  /** Whether the search across files reached a limit, so there may be more sources. */
  readonly isPartial: boolean;
}

export interface ProjectFlow<Found> {
  /** Traces the part `path` of `e`; without `code`, within the file. `from` replaces the flow's sources in this file, and may be a closure. */
  into(file: FileFacts, e: Expr, code?: Code, path?: Selectors, from?: Flow<Found>['from']): FlowResult<Found>;
  /** Like `into`, for the expression with this id in any file of the project. Returns only the sources. */
  at(code: Code, file: string, id: number, path?: Selectors): readonly Omit<FlowSource<Found>, 'expr' | 'exit'>[];
  /** Like `at`, but tells whether the value has a source, and can come from nothing else. */
  isOnlySourceAt(code: Code, file: string, id: number, path?: Selectors): boolean;
}

/** Where a trace starts in one file: at a `FilePort`, at an argument of a call, or at an expression. */
type TraceQuery = readonly [FilePort | CallerArgumentQuery | { readonly kind: 'expression'; readonly id: number }, Selectors];
type CallerArgumentQuery = { readonly kind: 'resumed'; readonly call: number; readonly index: number; readonly frames: readonly Frame[] };

/** The part of a trace that lies in one file. */
interface FileSegment<Found> {
  readonly file: string;
  readonly sources: readonly { readonly id: number; readonly found: Found; readonly at: Place }[];
  readonly ends: readonly (Omit<TraceEnd, 'at'> & { readonly id: number; readonly frames: readonly Frame[] })[];
}

interface PendingSegment<Found> {
  readonly leg: FileSegment<Found>;
  readonly exit: Expr | undefined;
  /** The calls in other files that were entered, innermost last. */
  readonly callers: readonly { readonly file: string; readonly call: number; readonly frames: readonly Frame[] }[];
}

/** Limits on one trace: the number of file segments, and the depth of calls into other files. */
const defaultMaxSegments = 40;
const maxCrossFileCallDepth = 3;

interface CrossFileOptions<Found> {
  /** Whether to parse and enter a function of another file to trace `path` of its result. By default, all are entered. */
  enters?(code: Code, name: string, path: Selectors): boolean;
  /** Tells apart the sources at one expression. By default only the first is kept. */
  keyOf?(found: Found): string;
  readonly maxSegments?: number;
}

/** Defines a backward flow. `name` is its cache key, so define each once, at the top level. */
export function defineFlow<Found>(name: string, flow: Flow<Found> & CrossFileOptions<Found>): ProjectFlow<Found> {
  function legsIn(file: FileFacts, [port, path]: TraceQuery, local = flow): readonly FileSegment<Found>[] {
    if (port.kind === 'expression') return [traceSegment(file, flow, withPath([file.byId[port.id]], path), [])];
    const call = port.kind === 'resumed' ? file.byId[port.call] : undefined;
    const [parts, frames] =
      port.kind === 'resumed'
        ? [withPath([call?.kind === 'call' ? call.args[port.index] : undefined], path), port.frames]
        : valuesPassedIntoPort(file, port, path, flow);
    return parts.length > 0 ? [traceSegment(file, local, parts, frames)] : [];
  }

  function into(file: FileFacts, e: Expr, code?: Code, path: Selectors = [], from?: Flow<Found>['from']): FlowResult<Found> {
    const local = from ? { ...flow, from } : flow;
    const { sources, ...answer } = follow([traceSegment(file, local, [[e, path]], [])], code, file, local);
    return { ...answer, sources: sources.map((source) => ({ ...source, exit: source.exit ?? e })) };
  }

  function resultAt(code: Code, file: string, id: number, path: Selectors = []) {
    return follow(
      code.gatherIn(file, parameterizedFind<TraceQuery>(name, [{ kind: 'expression', id }, path], legsIn)) as FileSegment<Found>[],
      code,
    );
  }

  function follow(first: readonly FileSegment<Found>[], code: Code | undefined, file?: FileFacts, local = flow) {
    return new CrossFileSearch({ name, flow, local, code, file, legsIn }).run(first);
  }

  return {
    into,
    at: (...where) => resultAt(...where).sources,
    isOnlySourceAt(...where) {
      const { sources, ends, isPartial } = resultAt(...where);
      return sources.length > 0 && ends.size === 0 && !isPartial;
    },
  };
}

interface SearchScope<Found> {
  readonly name: string;
  readonly flow: Flow<Found> & CrossFileOptions<Found>;
  readonly code: Code | undefined;
  /** The starting file, which is traced with `local` instead of `flow`. */
  readonly file: FileFacts | undefined;
  readonly local: Flow<Found>;
  readonly legsIn: (file: FileFacts, query: TraceQuery, local?: Flow<Found>) => readonly FileSegment<Found>[];
}

type SegmentEnd = FileSegment<unknown>['ends'][number];
type EnteredCall = PendingSegment<unknown>['callers'][number];

/** A breadth-first search that joins the file segments of one trace. */
class CrossFileSearch<Found> {
  private readonly scope: SearchScope<Found>;
  private readonly queue: PendingSegment<Found>[] = [];
  private readonly sources = new Map<string, Omit<FlowSource<Found>, 'exit'> & Pick<PendingSegment<Found>, 'exit'>>();
  private readonly ends = new Set<TraceEnd['kind']>();
  private readonly asked = new Set<string>();
  private isPartial = false;

  constructor(scope: SearchScope<Found>) {
    this.scope = scope;
  }

  run(first: readonly FileSegment<Found>[]) {
    for (const leg of first) this.queue.push({ leg, exit: undefined, callers: [] });
    for (const pending of this.queue) {
      this.recordSources(pending);
      for (const end of pending.leg.ends) this.followEnd(pending, end);
    }
    return { verdict: this.verdict(), sources: [...this.sources.values()], ends: this.ends, isPartial: this.isPartial };
  }

  private verdict(): FlowResult<Found>['verdict'] {
    if (this.sources.size > 0) return 'yes';
    return [...this.ends].some((kind) => kind !== 'literal' && kind !== 'barrier') ? 'unknown' : 'no';
  }

  private exprInStartingFile(leg: FileSegment<Found>, id: number): Expr | undefined {
    const { file } = this.scope;
    return leg.file === file?.path ? file.byId[id] : undefined;
  }

  private recordSources({ leg, exit }: PendingSegment<Found>): void {
    for (const { id, found, at } of leg.sources) {
      const expr = this.exprInStartingFile(leg, id);
      const key = `${leg.file} ${id} ${this.scope.flow.keyOf?.(found)}`;
      if (!this.sources.has(key)) this.sources.set(key, { found, at, expr, exit: exit ?? expr });
    }
  }

  /** Continues the trace in other files if the flow and the limits allow it. Otherwise records how it ended. */
  private followEnd(pending: PendingSegment<Found>, end: SegmentEnd): void {
    const { flow, code } = this.scope;
    const { maxSegments = defaultMaxSegments } = flow;
    countSteps();
    const [port, path = []] = end.port ?? [];
    if (code && port?.kind === 'result' && flow.enters?.(code, `${port.module}.${port.name}`, path) === false) return;
    const isTooDeep = port?.kind === 'result' && pending.callers.length >= Math.max(maxCrossFileCallDepth, flow.frames ?? 0);
    const isCut = this.queue.length > maxSegments || isTooDeep;
    const mayCross = port && code && flow.crosses?.includes(port.kind) !== false;
    if (mayCross && this.queue.length > maxSegments) noteDepth(`it follows a value back through only ${maxSegments} calls between files`);
    this.isPartial ||= isCut && port !== undefined;
    if (mayCross && !isCut) this.crossPort(code, pending, end, port, path);
    else if (!end.isSupplied || isCut) this.ends.add(end.kind);
  }

  /** Queues the segments on the other side of the port, once per query and call stack. */
  private crossPort(code: Code, pending: PendingSegment<Found>, end: SegmentEnd, port: FilePort, path: Selectors): void {
    const { leg, exit } = pending;
    const caller = port.kind === 'caller' ? pending.callers.at(-1) : undefined;
    const callers = callStackAfterPort(port, pending, end);
    const resumed = caller &&
      port.kind === 'caller' && { kind: 'resumed' as const, call: caller.call, index: port.index, frames: caller.frames };
    const question: TraceQuery = [resumed || port, path];
    const key = JSON.stringify([question, caller?.file, callers]);
    if (this.asked.has(key)) return;
    this.asked.add(key);
    const legs = this.segmentsFor(code, question, port, leg.file, caller);
    if (legs.length === 0 && !end.isSupplied) this.ends.add(end.kind);
    for (const next of legs) this.queue.push({ leg: next, exit: exit ?? this.exprInStartingFile(leg, end.id), callers });
  }

  private segmentsFor(
    code: Code,
    question: TraceQuery,
    port: FilePort,
    fromFile: string,
    caller: EnteredCall | undefined,
  ): readonly FileSegment<Found>[] {
    const { name, file, local, legsIn } = this.scope;
    const reentersStartingFile = file && (caller ? caller.file === file.path : fromFile !== file.path);
    const own = reentersStartingFile ? legsIn(file, question, local) : [];
    const find = parameterizedFind(name, question, legsIn);
    if (caller && reentersStartingFile) return own;
    const others = (caller ? code.gatherIn(caller.file, find) : gatherFromPortSuppliers(code, port, find)) as FileSegment<Found>[];
    return [...own, ...others.filter((other) => other.file !== fromFile && other.file !== file?.path)];
  }
}

/** Returns the call stack after a port: entering a callee pushes, returning to the caller pops, and any other port clears it. */
function callStackAfterPort(port: FilePort, { leg, callers }: PendingSegment<unknown>, end: SegmentEnd): readonly EnteredCall[] {
  if (port.kind === 'result') return [...callers, { file: leg.file, call: end.id, frames: end.frames }];
  return port.kind === 'caller' ? callers.slice(0, -1) : [];
}

const findsByKey = new Map<string, Find<unknown>>();
/** Bounds `findsByKey`: queries contain offsets, so every keystroke in the editor adds new ones. */
const maxCachedFinds = 10_000;

/**
 * Creates a `Find` that takes a parameter. The cache identifies a `Find` by its `toString()`, so that is overridden to include `question`.
 */
export function parameterizedFind<Asked>(
  name: string,
  question: Asked,
  answer: (file: FileFacts, question: Asked) => readonly unknown[],
): Find<unknown> {
  const key = `flow ${name} ${JSON.stringify(question)}`;
  const find =
    findsByKey.get(key) ?? (Object.assign((file: FileFacts) => answer(file, question), { toString: () => key }) as Find<unknown>);
  if (findsByKey.size > maxCachedFinds) findsByKey.clear();
  findsByKey.set(key, find);
  return find;
}

function traceSegment<Found>(
  file: FileFacts,
  flow: Flow<Found>,
  parts: readonly ValuePart[],
  frames: readonly Frame[],
): FileSegment<Found> {
  const { sources, ends } = traceBack(file, flow, parts, frames);
  return {
    file: file.path,
    sources: sources.map(({ found, at: { e } }) => ({
      found,
      id: e.id,
      at: { path: file.path, range: { start: e.range.start, end: e.range.end } },
    })),
    ends: ends.map(({ at, ...end }) => ({ ...end, id: at.e.id, frames: at.frames })),
  };
}

/** Runs `find` on the files that may pass a value into the port. */
function gatherFromPortSuppliers(code: Code, port: FilePort, find: Find<unknown>): readonly unknown[] {
  if (port.kind === 'caller') return [];
  const last = lastPart(port.module).replace(/\W/g, '');
  const where = (pattern: string) => code.gather([last, new RegExp(pattern.replaceAll('MODULE', String.raw`[\w.]*\b${last}\b`))], find);
  switch (port.kind) {
    case 'result':
    case 'reply':
      return code.gatherAt(port.module, find);
    case 'argument':
      if (!/^(?:start_link|child_spec)$/.test(port.name)) return code.gatherCalling(`${port.module}.${port.name}`, find);
      return where(String.raw`\{\s*MODULE,|@\w+ MODULE|\b${last}(?:\.${port.name}\b|,\s*as:)`);
    case 'init':
      return where(String.raw`\.start(?:_link)?\(\s*MODULE`);
    case 'message':
      return where(String.raw`(?:call|cast|send|send_after)\(\s*(?:\{(?::global, )?)?MODULE`);
    case 'table':
      return port.name ? code.gather([':ets.insert', lastPart(port.name)], find) : [];
    case 'term':
      return port.module ? [] : code.gather([':persistent_term.put', port.name], find);
    default:
      return [];
  }
}
