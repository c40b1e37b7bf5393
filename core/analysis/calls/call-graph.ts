/** The project's call graph, built from summaries: callees, callers, and searches for the calls that a call leads to. */

import { type FileFacts, firstFound, functionClauseOf, lowerBoundIndex, onceFor } from '../../elixir/facts';
import type { Call, Capture, Expr } from '../../elixir/ir';
import { countSteps, withSeparateBudget } from '../../elixir/step-budget';
import {
  cachesDefinedByUse,
  callbacksRunBy,
  functionsWhere,
  libraryFunctionOf,
  libraryFunctions,
  mayBeLibraryFunction,
  splitName,
} from '../../libraries/functions';
import type { LibraryEffect, LibraryFunction } from '../../libraries/library';
import { everydayModules } from '../../libraries/others';
import type { Place, Range } from '../../text/positions';
import { lastPart } from '../sources/project-sources';
import { defineCallIndex } from '../summaries/call-index';
import { type Code, onceForName, onceForSummary } from '../summaries/project-code';
import type { CallSite, FileSummary, Step, Summary, ValueSummary } from '../summaries/summary';
import { summaryOf } from '../summaries/summary-reads';
import { shapesOverlap } from '../values/pattern-matching';
import { keyedList } from './keyed-list';

export type { CallSite };

export const stepAt = ({ function: fn, at }: CallSite): Step => fn.steps[at] as Step;

export const callSitesInFunction = (fn: Summary): readonly CallSite[] => fn.steps.map((_, at) => ({ function: fn, at }));

/** Every call that the functions of a module make. */
export const stepsIn = (code: Code, module: string): readonly Step[] => code.functionsOf(module).flatMap(({ steps }) => steps);

/** The result of checking a `Condition` against the project. */
export interface ConditionEvidence {
  readonly holds: boolean;
  /** `because` explains why the condition holds, `shows` why it does not, and `at` locates the evidence. */
  readonly because?: string;
  readonly shows?: string;
  readonly at?: CallSite;
}

/** Returns the library table's entry for the called function, or undefined if it has none. */
export function libraryEntryOf(code: Code, { calls, arity }: PartialStep): LibraryFunction | undefined {
  const named = splitLibraryFunctionNames.get(calls);
  if (named && isOwnNamesake(code, named.module)) return undefined;
  if (named) return libraryFunctionOf({ module: named.module, name: named.name, arity }, code.versions);
  return libraryLookupMemo(code, calls, () => findLibraryEntry(code, calls));
}

/** Whether the module is the project's own, although a library has one of that name. */
export const isOwnNamesake = (code: Code, module: string): boolean => everydayModules.has(module) && code.defines(module);

const splitLibraryFunctionNames = new Map([...libraryFunctions.keys()].map((full) => [full, splitName(full)]));

/** Returns the calls in a file for which `libraryEntryOf` may have an entry. */
export const libraryCallsIn = (file: FileSummary): readonly CallSite[] => libraryCallIndex(file, '');

const libraryCallIndex = defineCallIndex('calls of libraries', ({ calls }) => (mayBeLibraryFunction(calls) ? [''] : []));

/** Memo for `findLibraryEntry`, which also resolves the functions that a project module gets by `use` of a cache library. */
const libraryLookupMemo = onceForName<LibraryFunction | undefined>();

function findLibraryEntry(code: Code, calls: string): LibraryFunction | undefined {
  const { module, name } = splitName(calls);
  const known = libraryFunctionOf({ module, name });
  if (known) return known;
  const used = cachesDefinedByUse.find(
    (cache) => libraryFunctions.has(`${cache}.${name}`) && code.moduleNamed(module)?.uses.some((use) => use.module === cache),
  );
  return used === undefined ? undefined : libraryFunctions.get(`${used}.${name}`);
}

/** A `Step` of which only the callee's name is required. */
type PartialStep = Pick<Step, 'calls'> & Partial<Step>;

/** Returns the project functions that a call runs. For `GenServer.call(MyServer, …)`, that is the server's callback. */
export function calleesOf(code: Code, call: PartialStep): readonly Summary[] {
  countSteps();
  const library = libraryEntryOf(code, call);
  if (library && !library.callback) return [];
  const named = calleeNamesOf(code, call).flatMap(code.functionsNamed);
  return named.filter((each) => library || call.arity === undefined || acceptsArity(each, call.arity));
}

const acceptsArity = ({ minArity, arity }: Summary, given: number): boolean => minArity <= given && given <= arity;

/** Whether a server callback's clause may match the call's message. True unless their tags differ, and for any other function. */
const mayMatchMessage = (callee: Summary, clause: number, { args = [] }: PartialStep): boolean =>
  !isServerCallback(callee) || shapesOverlap(callee.heads[clause]?.[0], messageOf(callee, args));

/** Whether these arguments may select the clause: its head can match, and no earlier head matches a constant more specifically. */
export function maySelectClause({ heads }: Summary, clause: number, args: readonly ValueSummary[]): boolean {
  const own = heads[clause] ?? [];
  const given = own.map((_, at) => args[at]?.constant);
  const isCloser = (head: string | undefined, at: number): boolean => head !== undefined && head === given[at] && own[at] === undefined;
  return shapesOverlap(own, given) && !heads.slice(0, clause).some((earlier) => shapesOverlap(earlier, given) && earlier.some(isCloser));
}

/** Returns the constant or tag of a request's message, which is the argument after the server's name. */
const messageOf = ({ module }: Summary, args: readonly ValueSummary[]): string | undefined =>
  args[args.findIndex(({ constant }) => constant === module) + 1]?.constant;

const isServerCallback = ({ name, callback }: Summary): boolean => callback !== undefined && /^handle_(?:call|cast)$/.test(name);

const callersMemo = onceForSummary<readonly CallSite[]>();

/** Returns the callers of the function that contains the site. For a server callback, only those whose message may match its clause. */
export function callersOf(code: Code, { function: callee, at }: CallSite): readonly CallSite[] {
  const found = callersOfFunction(code, callee);
  const { clause } = stepAt({ function: callee, at });
  return found.filter((caller) => mayMatchMessage(callee, clause, stepAt(caller)));
}

/** Like `callersOf`, but only within the same module, so no other file is read. */
export function callersInModule(code: Code, site: CallSite): readonly CallSite[] {
  const { function: fn } = site;
  const own = callersMemo(code, fn, 'in its module', () =>
    callSitesOfCalleeIn(code, code.filesCalling({ ...fn, isPrivate: true }), fn).filter((caller) => caller.function.module === fn.module),
  );
  countSteps(own.length);
  return own.filter((caller) => mayMatchMessage(fn, stepAt(site).clause, stepAt(caller)));
}

/** Returns the project's calls that resolve to the function. */
export function callersOfFunction(code: Code, callee: Summary): readonly CallSite[] {
  const found = callersMemo(code, callee, '', () => withSeparateBudget(() => findCallers(code, callee)));
  countSteps(1 + found.length);
  return found;
}

const findCallers = (code: Code, callee: Summary): readonly CallSite[] =>
  callSitesOfCalleeIn(
    code,
    isServerCallback(callee) ? code.filesWith([lastPart(callee.module), 'GenServer']) : code.filesCalling(callee),
    callee,
  );

function callSitesOfCalleeIn(code: Code, files: readonly FileSummary[], callee: Summary): readonly CallSite[] {
  const full = `${callee.module}.${callee.name}`;
  const [name, takesAny] = [lastPart(full), isServerCallback(callee)];
  const found: CallSite[] = [];
  for (const file of files) {
    for (const site of byTarget(callsByName(file, name))([name, full, callee.module])) {
      const call = stepAt(site);
      if (takesAny || acceptsArity(callee, call.arity))
        for (const target of calleeNamesOf(code, call)) if (target === full) found.push(site);
    }
  }
  return found;
}

/** Indexes a file's calls by the unqualified name of each function that they may run. */
const callsByName = defineCallIndex('calls by name', ({ calls }) => {
  const name = lastPart(calls);
  const callbacks = callbacksRunBy.get(name);
  return callbacks ? [name, ...callbacks] : [name];
});

/** Indexes calls by the name that they call, and requests also by the servers that they may name. */
const byTarget = onceFor((sites: readonly CallSite[]) =>
  keyedList(sites, (site) => {
    const { calls, args } = stepAt(site);
    return callbacksRunBy.has(lastPart(calls)) ? [calls, ...args.map(({ constant }) => constant)] : [calls];
  }),
);

/** How many calls deep a search goes. Real matches are rarely deeper. */
export const maxCallDepth = 3;

const hasWantedEffect = (wanted: ReadonlySet<LibraryEffect>, library: LibraryFunction | undefined): boolean =>
  library !== undefined && wanted.has(library.does);

/** Finds the first matching call that runs in the same process when a call does: the call itself, or one that it leads to. */
export interface CallSearch {
  (code: Code, at: CallSite, hops?: number): CallSite | undefined;
  readonly word: RegExp;
}

/**
 * Defines a search for calls that satisfy `is`. Results are memoized per function. `word` is a prefilter: it must match the text of every
 * function that contains such a call.
 */
export function defineCallSearch(word: RegExp, is: (code: Code, step: Step, at: CallSite) => boolean): CallSearch {
  const inFunctions = onceForSummary<CallSite | undefined>();
  const search = (code: Code, at: CallSite, hops = maxCallDepth): CallSite | undefined => {
    const call = stepAt(at);
    if (is(code, call, at)) return at;
    if (hops === 0 || !calleeNamesOf(code, call).some((name) => code.mayReach(name, word, hops - 1))) return undefined;
    for (const callee of calleesOf(code, call)) {
      const sent = isServerCallback(callee) ? messageOf(callee, call.args) : undefined;
      const found = inFunctions(code, callee, `${hops} ${sent ?? ''}`, () =>
        withSeparateBudget(() => inside(code, callee, call, hops - 1)),
      );
      if (found) return found;
    }
    return undefined;
  };
  const inside = (code: Code, fn: Summary, call: Step, hops: number): CallSite | undefined => {
    // Try direct calls before deeper ones: they are more likely the function's purpose.
    for (const within of [0, hops]) {
      for (const [at, each] of fn.steps.entries()) {
        const found =
          mayMatchMessage(fn, each.clause, call) && !runsInOtherProcess(each) ? search(code, { function: fn, at }, within) : undefined;
        if (found) return found;
      }
    }
    return undefined;
  };
  return Object.assign(search, { word });
}

/** The names of the functions that a call may run: its own, or the callback of the server that is called. */
function calleeNamesOf(code: Code, call: PartialStep): readonly string[] {
  if (!call.calls.includes('.')) return call.within === undefined ? [] : code.meaningsOf(call.calls, call.within);
  const callback = libraryEntryOf(code, call)?.callback;
  return callback ? (call.args ?? []).flatMap(({ constant }) => (constant === undefined ? [] : `${constant}.${callback}`)) : [call.calls];
}

/** Whether the call is in a closure that another process runs. Ignores the outermost `around` entries of `under`. */
export const runsInOtherProcess = ({ under }: Step, around = 0): boolean => under.slice(around).some((name) => spawningFunctions.has(name));

const spawningFunctions = new Set(
  functionsWhere(({ does, waits }) => does === 'another process' || (does === 'runs on other nodes' && !waits)),
);

/** A file's function summaries, by the offset of the function's name. */
const summariesByNameOffset = onceFor((file: FileFacts) => new Map(summaryOf(file).functions.map((fn) => [fn.places.name.start, fn])));

/** Returns the start offset and index of each step of a function, sorted by offset. */
const stepOffsetsOf = onceFor((fn: Summary) => fn.places.steps.map(({ start }, at) => ({ start, at })).sort((a, b) => a.start - b.start));

/** Returns the summary of the function that contains the expression. */
export function summaryAround(file: FileFacts, e: Expr): Summary | undefined {
  const def = functionClauseOf(file, e)?.def;
  return def && summariesByNameOffset(file).get(def.nameRange.start);
}

/** Maps a call in the IR to its step in the function's summary. Undefined if the summary omits the call. */
export function callSiteOf(file: FileFacts, call: Call | Capture): CallSite | undefined {
  const { start } = call.kind === 'call' ? call.callee : call.range;
  const fn = summaryAround(file, call) ?? summaryOf(file).functions.find(({ name }) => name === '');
  const places = fn ? stepOffsetsOf(fn) : [];
  const first = lowerBoundIndex(places, start, (place) => place.start);
  // All calls of an inlined wrapper share one offset, so tell them apart by name.
  const here = places.slice(first, first + 8).filter((place) => place.start === start);
  const place = here.find(({ at }) => lastPart(fn?.steps[at]?.calls ?? '') === call.name) ?? here[0];
  return fn && place && { function: fn, at: place.at };
}

/** Returns the calls inside an expression, in step order, except those that it passes to another process. */
export function callSitesIn(file: FileFacts, e: Expr): readonly CallSite[] {
  const fn = summaryAround(file, e);
  if (!fn) return [];
  const places = stepOffsetsOf(fn);
  const inside: CallSite[] = [];
  for (
    let next = lowerBoundIndex(places, e.range.start, (place) => place.start);
    (places[next]?.start ?? e.range.end) < e.range.end;
    next++
  ) {
    countSteps();
    const at = places[next]?.at;
    if (at !== undefined) inside.push({ function: fn, at });
  }
  inside.sort((a, b) => a.at - b.at);
  const around = Math.min(...inside.map((site) => stepAt(site).under.length));
  return inside.filter((site) => !runsInOtherProcess(stepAt(site), around));
}

/** Returns the first match of `search` among the function's calls and what they lead to. */
export function findInFunction(search: CallSearch, code: Code, fn: Summary): CallSite | undefined {
  return firstFound(fn.steps.keys(), (at) => search(code, { function: fn, at }));
}

/** Returns the first match of `search` among the expression's calls and what they lead to. Direct calls come first. */
export function findInExpr(search: CallSearch, code: Code, file: FileFacts, e: Expr, hops?: number): CallSite | undefined {
  const inside = callSitesIn(file, e);
  return firstFound([0, hops], (within) => firstFound(inside, (site) => search(code, site, within)));
}

/** Returns the constructs and higher-order calls that enclose the call in its function, such as `catch` or `Task.async`. */
export function enclosingRunnersOf(file: FileFacts, call: Call | Capture): readonly string[] {
  const site = callSiteOf(file, call);
  return site ? stepAt(site).under : [];
}

/** The most functions that a search through callers visits before it gives up. */
export const maxFunctionsVisited = 50;

/** Whether `name` is a library function of kind `what`, or a project function that passes one of its parameters to one. */
export function runsArgumentAs(code: Code, name: string, what: LibraryEffect): boolean {
  const library = libraryEntryOf(code, { calls: name });
  if (library) return library.does === what;
  return code
    .functionsNamed(name)
    .some(({ steps }) =>
      steps.some((step) => libraryEntryOf(code, step)?.does === what && step.args.some(({ parameter }) => parameter !== undefined)),
    );
}

export const placeOf = ({ function: fn, at }: CallSite): Place => ({ path: fn.path, range: fn.places.steps[at] as Range });

/** Whether a call site, such as a search result, is this call of the IR. */
export const isSiteOfCall = (site: CallSite, { callee }: Call): boolean =>
  placeOf(site).range.start === callee.start && placeOf(site).range.end === callee.end;

/** Whether a call has one of the `wanted` effects, directly or through its callees. */
export function leadsToEffect(code: Code, call: PartialStep, wanted: ReadonlySet<LibraryEffect>, hops = maxCallDepth): boolean {
  const library = libraryEntryOf(code, call);
  if (hasWantedEffect(wanted, library)) return true;
  return hops > 0 && calleesOf(code, call).some((callee) => calleeLeadsToEffect(code, callee, call, wanted, hops - 1));
}

const effectsMemo = onceForSummary<boolean>();

function calleeLeadsToEffect(code: Code, callee: Summary, call: PartialStep, wanted: ReadonlySet<LibraryEffect>, hops: number): boolean {
  countSteps();
  const sent = isServerCallback(callee) ? messageOf(callee, call.args ?? []) : undefined;
  return effectsMemo(code, callee, `${hops} ${[...wanted].join()} ${sent ?? ''}`, () =>
    withSeparateBudget(() =>
      callee.steps.some((each) => mayMatchMessage(callee, each.clause, call) && leadsToEffect(code, each, wanted, hops)),
    ),
  );
}

export const summaryKeyOf = ({ path, module, name, arity }: Summary): string => `${path} ${module}.${name}/${arity}`;

const schemasMemo = onceForSummary<ReadonlySet<string>>();
const noSchemas: ReadonlySet<string> = new Set();

/**
 * Returns the Ecto schemas that the function may affect: all that it names, if one of its own calls has a `wanted` effect, plus
 * `schemasAffectedByCall` for each call.
 */
export function schemasAffectedByFunction(
  code: Code,
  fn: Summary,
  wanted: ReadonlySet<LibraryEffect>,
  hops = maxCallDepth,
): ReadonlySet<string> {
  return schemasMemo(code, fn, `${hops} ${[...wanted].join()}`, () =>
    withSeparateBudget(() => {
      const isHere = fn.steps.some((step) => hasWantedEffect(wanted, libraryEntryOf(code, step)));
      const own = isHere ? filterSchemaNames(code, fn.names) : [];
      return new Set([...own, ...fn.steps.flatMap((step) => [...schemasAffectedByCall(code, step, wanted, hops)])]);
    }),
  );
}

/** Returns the schemas passed as arguments, and those that the callees may affect. Empty unless the call leads to a `wanted` effect. */
export function schemasAffectedByCall(
  code: Code,
  call: PartialStep,
  wanted: ReadonlySet<LibraryEffect>,
  hops = maxCallDepth,
): ReadonlySet<string> {
  if (hops === 0 || !leadsToEffect(code, call, wanted, hops)) return noSchemas;
  const given = filterSchemaNames(
    code,
    (call.args ?? []).flatMap(({ constant }) => constant ?? []),
  );
  return new Set([...given, ...calleesOf(code, call).flatMap((callee) => [...schemasAffectedByFunction(code, callee, wanted, hops - 1)])]);
}

/** Filters module names down to Ecto schemas. */
export function filterSchemaNames(code: Code, names: readonly string[]): readonly string[] {
  return names.filter((name) => /^[A-Z]/.test(name) && code.moduleNamed(name)?.schema);
}
