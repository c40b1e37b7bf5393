/** Analyses node-local caches of database rows, and whether they go stale when a row changes. */

import { collect, groupBy } from '../../elixir/facts';
import { withSeparateBudget } from '../../elixir/step-budget';
import {
  cachesDefinedByUse,
  isLocalCache,
  libraryFunctions,
  moduleSearchWords,
  modulesWithEffect,
  splitName,
} from '../../libraries/functions';
import type { LibraryEffect } from '../../libraries/library';
import {
  type CallSite,
  type ConditionEvidence,
  calleesOf,
  callersInModule,
  callersOf,
  filterSchemaNames,
  leadsToEffect,
  libraryCallsIn,
  libraryEntryOf,
  maxFunctionsVisited,
  schemasAffectedByCall,
  schemasAffectedByFunction,
  stepAt,
  stepsIn,
} from '../calls/call-graph';
import { lifetimeOf } from '../processes/entry-points';
import { instancesOf } from '../processes/instances';
import { clauseKeyOf, findOnEveryCallPath, findOnSomeCallPath, projectCallers, sitesLeadingTo, someCallPath } from '../solver/call-paths';
import { lastPart } from '../sources/project-sources';
import { defineCallIndex } from '../summaries/call-index';
import { type Code, onceForName, onceForSummary } from '../summaries/project-code';
import type { FileSummary, Step, Summary, ValueSummary } from '../summaries/summary';
import { type LastingEntry, lastingEntriesOf, mayChangeEntry, staleTtlMs } from './entry-lifetimes';
import { isRouted } from './routed-caches';

const cacheWords = [...moduleSearchWords(modulesWithEffect('clears cache')).filter((word) => word !== 'GenServer'), 'Cache'];

const namedServerCallPattern = /\b(?:GenServer|Agent)\.(?:call|cast|\w*update)[(\s]+(?:[A-Z@]|__)/;
const defaultServerNamePattern = /(?:\\\\|\|\||:name,|:server,) (?:__MODULE__|@\w*(?:name|server))/;

/** Triggers for the files that may change a cache: they name a cache library, or call a named server. */
export const cacheTriggers = {
  words: [...cacheWords, 'GenServer', 'Agent'],
  pattern: new RegExp(String.raw`\b(?:${cacheWords.join('|')})\b|${namedServerCallPattern.source}|${defaultServerNamePattern.source}`),
};

interface CacheAccess extends CallSite {
  readonly does: LibraryEffect;
}

const isFillOrEviction = (call: { readonly does: LibraryEffect } | undefined): boolean =>
  call?.does === 'fills cache' || call?.does === 'clears cache';

/** Returns the id of the cache that a call changes, such as `Cachex :users` or `Shop.Cache`. Undefined if its name is not a constant. */
export function cacheChangedBy(code: Code, site: CallSite): string | undefined {
  return isFillOrEviction(libraryEntryOf(code, stepAt(site))) ? cacheIdOf(code, site) : undefined;
}

function cacheIdOf(code: Code, site: CallSite): string | undefined {
  const step = stepAt(site);
  const library = libraryEntryOf(code, step);
  if (!library?.does.endsWith('cache')) return undefined;
  const module = splitName(step.calls).module;
  if (library.store === undefined) return module;
  const given = step.args[library.store];
  const name = library.does === 'starts cache' ? (given?.options?.name ?? given?.constant) : given?.constant;
  if (name !== undefined) return `${module} ${name}`;
  return module === ':ets' && site.function.behaviour === 'GenServer' ? onlyTableOf(code, site.function.module) : undefined;
}

/** Returns the id of the ETS table that a server creates in `init`, if it creates exactly one. */
function onlyTableOf(code: Code, module: string): string | undefined {
  const [made, other] = code.functionsNamed(`${module}.init`).flatMap(({ steps }) => steps.filter(({ calls }) => calls === ':ets.new'));
  const name = other ? undefined : made?.args[0]?.constant;
  return name && `:ets ${name}`;
}

interface Cache {
  readonly name: string;
  /** Every call in the project that accesses the cache by name. */
  readonly touches: readonly CacheAccess[];
  /** A call that sets an expiry, directly or through a function that receives the cache's name. */
  readonly expiring: CallSite | undefined;
}

/** How a cache relates to the database. Slower to compute than `Cache`, because it reads the callers of every fill. */
interface CacheContents extends Cache {
  /** The functions that fill the cache, or read the rows that it is filled with. */
  readonly fillers: readonly Summary[];
  /** The functions that read the cache, and their near callers in the same module. */
  readonly readers: ReadonlySet<Summary>;
  /** The functions, in any module, that lead to a cache read and also load the rows that are cached. */
  readonly loaders: ReadonlySet<Summary>;
  readonly holdsRows: boolean;
  /** Whether the cache is filled on a miss, so that an evicted entry is loaded again. */
  readonly refills: boolean;
}

const cacheMemo = onceForName<Cache>();

const cacheNamed = (code: Code, name: string): Cache => cacheMemo(code, name, () => withSeparateBudget(() => findCache(code, name)));

function filesNaming(code: Code, name: string) {
  const written = name.split(' ')[1] ?? name;
  return /^[A-Z][\w.]*$/.test(written) ? code.filesNaming(written) : code.filesWith([lastPart(written)]);
}

/** Indexes a file's calls by their constant arguments and `name:` options. */
const callsByConstant = defineCallIndex('calls by constant', ({ args }) => {
  const given: string[] = [];
  for (const { constant, options } of args) {
    if (constant !== undefined) given.push(constant);
    if (options?.name !== undefined) given.push(options.name);
  }
  return given;
});

const accessesMemo = onceForSummary<ReadonlyMap<string | undefined, readonly CacheAccess[]>>();

/** Returns a file's cache accesses, grouped by cache id. */
const cacheAccessesIn = (code: Code, file: FileSummary) =>
  accessesMemo(code, file, '', () => {
    const touches = collect(libraryCallsIn(file), (site): CacheAccess | readonly CacheAccess[] => {
      const does = libraryEntryOf(code, stepAt(site))?.does;
      return does?.endsWith('cache') ? { function: site.function, at: site.at, does } : [];
    });
    return groupBy(touches, (touch) => cacheIdOf(code, touch));
  });

function findCache(code: Code, name: string): Cache {
  const files = filesNaming(code, name);
  const touches = collect(files, (file) => cacheAccessesIn(code, file).get(name) ?? []);
  const constant = name.slice(name.indexOf(' ') + 1);
  const naming = collect(files, (file) => callsByConstant(file, constant));
  // With a sliding expiry, an entry that is in use never expires.
  const slides = naming.some(
    (site) => stepAt(site).calls === ':ets.update_element' && stepAt(site).args[0]?.constant === constant && storesTimeMemoized(code, site),
  );
  const expiring =
    naming.find((site) =>
      expiryMemo(code, site.function, `${site.at} ${name}`, () => hasShortTtl(site) || isChildSpec(code, site, name)),
    ) ?? touches.find((touch) => touch.does === 'fills cache' && (hasShortTtl(touch) || (!slides && storesTimeMemoized(code, touch))));
  return { name, touches, expiring };
}

const expiryMemo = onceForSummary<boolean>();

const contentsMemo = onceForName<CacheContents>();

export const cacheContentsOf = (code: Code, name: string): CacheContents =>
  contentsMemo(code, name, () => withSeparateBudget(() => findContents(code, cacheNamed(code, name))));

function findContents(code: Code, { name, touches, expiring }: Cache): CacheContents {
  const fills = touches.filter((touch) => touch.does === 'fills cache');
  const reads = touches.filter((touch) => touch.does === 'reads cache');
  const readers = new Set(collect(reads, (touch) => nearCallers(code, touch)));
  // An entry computed from an ETS lookup is assumed to be a counter. A caller's rows supply at most its key, so callers are not followed.
  const counts = fills.some((fill) => stepAt(fill).args.some(({ from }) => from.includes(':ets.lookup')));
  const rows = collect(fills, (fill) => rowReadsCachedBy(code, fill, counts ? 0 : 3));
  const loading = new Set(rows.map(({ function: fn }) => fn));
  const loaders = new Set(
    rows.length > 0 ? withTransitiveCallers(code, reads, 3).flatMap(({ function: fn }) => (loading.has(fn) ? fn : [])) : [],
  );
  const refills = loaders.size > 0 || fills.some((fill) => fillsOnMiss(fill) || nearCallers(code, fill).some((fn) => readers.has(fn)));
  const fillers = [...new Set([...fills, ...rows].map(({ function: fn }) => fn))];
  return { name, touches, expiring, readers, loaders, holdsRows: rows.length > 0, refills, fillers };
}

/** Calls of one function with the same key get their arguments from the same sources. */
function inputsKeyOf(site: CallSite): string {
  const { clause, calls, args } = stepAt(site);
  return `${clause} ${calls} ${args.map(({ from }) => from).join(' ')}`;
}

const rowSourcesMemo = onceForSummary<readonly { calls: string; function: Summary }[]>();

/** The calls that read the rows which a call puts into a cache. */
const rowReadsCachedBy = (code: Code, fill: CallSite, hops: number) =>
  rowSourcesMemo(code, fill.function, `${inputsKeyOf(fill)} ${hops}`, () =>
    sourceCallsOf(code, fill, stepAt(fill).args[libraryEntryOf(code, stepAt(fill))?.value ?? -1], hops).filter(({ calls }) =>
      leadsToEffect(code, { calls }, rowReadEffects, 2),
    ),
  );

/** Returns the sites and their transitive callers, nearest first. The walk stops at the clauses in `without`. */
export const withTransitiveCallers = (
  code: Code,
  sites: readonly CallSite[],
  hops = 6,
  without?: ReadonlySet<string>,
): readonly CallSite[] =>
  sitesLeadingTo(sites, {
    ...projectCallers(code),
    stopAt: (site) => (without?.has(clauseKeyOf(site)) ? false : undefined),
    limits: { hops, functions: maxFunctionsVisited },
  });

/**
 * Matches a helper such as `cache_spec(:users, 5)`, which refers to the library without accessing the cache, so its other arguments may set
 * an expiry.
 */
function isChildSpec(code: Code, site: CallSite, name: string): boolean {
  const [library = ''] = name.split(' ');
  const isUse = (step: Step): boolean =>
    step.calls.startsWith(`${library}.`) && /^(?:reads|fills|clears)/.test(libraryEntryOf(code, step)?.does ?? '');
  return stepAt(site).arity > 1 && calleesOf(code, stepAt(site)).some(({ names, steps }) => names.includes(library) && !steps.some(isUse));
}

const fillsOnMiss = (touch: CacheAccess): boolean => libraryFunctions.get(stepAt(touch).calls)?.onMiss === true;

const nearCallersMemo = onceForSummary<readonly Summary[]>();

/** The function, and those of its module that get to it in one or two calls. */
function nearCallers(code: Code, site: CallSite): readonly Summary[] {
  return nearCallersMemo(code, site.function, `${stepAt(site).clause}`, () =>
    sitesLeadingTo([site], { callers: (each) => callersInModule(code, each), key: clauseKeyOf, limits: { hops: 2 } }).map(
      (each) => each.function,
    ),
  );
}

export const expiryOptionPattern = /^(?:\w+_)?ttl$|^expir|^gc_interval$/;

const hasShortTtl = (site: CallSite): boolean =>
  stepAt(site).args.some(({ options }) =>
    Object.entries(options ?? {}).some(
      ([key, value]) => expiryOptionPattern.test(key) && value !== ':infinity' && !(Number(value) >= staleTtlMs),
    ),
  );

const isClock = ({ calls }: Pick<Step, 'calls'>): boolean => libraryFunctions.get(calls)?.does.endsWith(' clock') === true;

const timestampMemo = onceForSummary<boolean>();

const storesTimeMemoized = (code: Code, site: CallSite): boolean =>
  timestampMemo(code, site.function, inputsKeyOf(site), () => storesTime(code, site));

function storesTime(code: Code, site: CallSite): boolean {
  const { module, names, steps } = site.function;
  const used = [...names.map((name) => `${name}.__struct__`), ...steps.map(({ calls }) => calls)];
  if (used.some((name) => libraryFunctions.get(name)?.does === 'sets expiry')) return true;
  const sources = stepAt(site).args.flatMap((term) =>
    sourceCallsOf(code, site, term, 1).filter(({ function: fn }) => fn.module === module),
  );
  // Also accept a local helper such as `defp now, do: System.monotonic_time()`.
  return sources.some((each) => isClock(each) || calleesOf(code, each).some((fn) => fn.module === module && fn.steps.some(isClock)));
}

/** Whether the changed cache is identified, and has no short expiry. */
export function hasLongLivedEntries(code: Code, change: CallSite): boolean {
  const name = cacheIdOf(code, change);
  if (name === undefined || cacheNamed(code, name).expiring) return false;
  // Fills of an unidentified cache in the same module are assumed to be of this one.
  const fills = (site: CallSite): boolean =>
    libraryEntryOf(code, stepAt(site))?.does === 'fills cache' && cacheIdOf(code, site) === undefined;
  return !code
    .functionsOf(change.function.module)
    .some((fn) => fn.steps.some((_, at) => fills({ function: fn, at }) && hasShortTtl({ function: fn, at })));
}

/** Whether the module defines a cache whose adapter shares entries between nodes, or may do so. */
export function hasSharingAdapter(code: Code, name: string): boolean {
  const use = code.moduleNamed(name)?.uses.find(({ module }) => cachesDefinedByUse.includes(module));
  return use !== undefined && !isLocalCache(use.module, use.options.adapter);
}

const lastingMemo = onceForName<readonly LastingEntry[]>();

/** Returns the entries that hold rows, and whose own time to live is long. */
const lastingRowsOf = (code: Code, name: string): readonly LastingEntry[] =>
  lastingMemo(code, name, () =>
    cacheNamed(code, name)
      .touches.flatMap((touch) => (touch.does === 'fills cache' ? lastingEntriesOf(code, touch) : []))
      .filter(({ site }) =>
        stepAt(site).args.some((arg) =>
          sourceCallsOf(code, site, arg).some(({ calls }) => leadsToEffect(code, { calls }, rowReadEffects, 2)),
        ),
      ),
  );

/** Whether the cache's entries expire, or are shared between nodes. With `change`, considers the own expiry of the entry that it changes. */
export function expiresOrIsShared(code: Code, name: string, change?: CallSite): ConditionEvidence {
  if (hasSharingAdapter(code, name)) return { holds: true, because: 'Its adapter shares entries between nodes, or may do so.' };
  if (isRouted(code, name)) return { holds: true, because: 'Its router sends each change to the node that owns the key.' };
  const at = cacheNamed(code, name).expiring;
  if (!at) return { holds: false };
  const lasting = change && lastingRowsOf(code, name).find((entry) => mayChangeEntry(code, change, entry));
  if (lasting) return { holds: false, shows: 'This entry has its own, long time to live.', at: lasting.site };
  return { holds: true, because: 'Entries expire.', at };
}

/** Whether the cache stores no database results. */
export function holdsNoRows(code: Code, name: string): ConditionEvidence {
  return cacheContentsOf(code, name).holdsRows ? { holds: false } : { holds: true, because: 'It stores no database results.' };
}

export const rowReadEffects: ReadonlySet<LibraryEffect> = new Set(['reads rows']);

/**
 * Returns the calls whose results flow into `term`, each with its enclosing function. Follows parameters and messages up to the callers.
 */
export function sourceCallsOf(
  code: Code,
  site: CallSite,
  term: ValueSummary | undefined,
  hops = 3,
): readonly { calls: string; function: Summary }[] {
  const passed = (caller: CallSite, parameter: number) => {
    const isSent = libraryEntryOf(code, stepAt(caller))?.callback !== undefined;
    return { site: caller, from: stepAt(caller).args[isSent ? parameter + 1 : parameter]?.from ?? [] };
  };
  const followed = new Set<string>();
  const isNew = (key: string): boolean => followed.size < followed.add(key).size;
  return sitesLeadingTo([{ site, from: term?.from ?? [] }], {
    callers: (callee) =>
      callee.from.flatMap((at) =>
        typeof at === 'number' && isNew(`${clauseKeyOf(callee.site)} ${at}`)
          ? callersOf(code, callee.site).map((each) => passed(each, at))
          : [],
      ),
    limits: { hops },
  }).flatMap((each) => each.from.flatMap((calls) => (typeof calls === 'string' ? { calls, function: each.site.function } : [])));
}

/** Whether other nodes also update their copy: on a message that each receives, by a remote call, or on a timer. */
export function isRenewedElsewhere(code: Code, name: string, by?: readonly CacheAccess[]): ConditionEvidence {
  const unread = filesNaming(code, name).find(({ broken }) => broken);
  if (unread) return { holds: true, because: `${unread.path} names the cache and does not parse.` };
  const cache = cacheContentsOf(code, name);
  for (const touch of by ?? cache.touches.filter(isFillOrEviction)) {
    const at = fillsOnMiss(touch) ? undefined : refreshTriggerOf(code, touch, cache);
    if (at) return { holds: true, because: 'Other nodes refresh it here.', at };
  }
  return { holds: false };
}

const remoteCallEffects: ReadonlySet<LibraryEffect> = new Set(['runs on other nodes']);

function refreshTriggerOf(code: Code, touch: CacheAccess, cache: CacheContents): CallSite | undefined {
  const stopAt = (site: CallSite): boolean | undefined => {
    const { function: fn } = site;
    const call = stepAt(site);
    if (
      libraryEntryOf(code, call)?.does === 'runs on other nodes' ||
      call.under.some((calls) => leadsToEffect(code, { calls }, remoteCallEffects))
    )
      return true;
    // Filling on a miss is no refresh.
    if (touch.does === 'fills cache' && cache.readers.has(fn) && !readsOnlyThroughFill(code, cache, site)) return false;
    if (fn.name !== 'handle_info' || fn.arity !== 2) return undefined;
    // A LiveView or a channel runs only on the node that its user is connected to.
    const isEverywhere = lifetimeOf({ kind: 'callback', function: fn, through: [] }) === undefined;
    return isEverywhere && isExternalOrPeriodic(code, fn, fn.heads[call.clause]?.[0], touch.does === 'clears cache' && !cache.refills);
  };
  return someCallPath<CallSite>(touch, { ...projectCallers(code), stopAt, limits: { functions: maxFunctionsVisited } }).found;
}

/** Whether the message may come from another process or, unless `onlyClears`, from the process's own timer. */
function isExternalOrPeriodic(code: Code, fn: Summary, message: string | undefined, onlyClears: boolean): boolean {
  const sent = message === undefined ? undefined : messagesToItself(code, fn.module).get(message);
  return !sent || (sent.has('repeats') && !onlyClears);
}

const selfMessagesMemo = onceForName<ReadonlyMap<string, ReadonlySet<LibraryEffect>>>();

/** Returns the constants that a module passes to sends and timers, which are assumed to be messages to itself. */
export const messagesToItself = (code: Code, module: string): ReadonlyMap<string, ReadonlySet<LibraryEffect>> =>
  selfMessagesMemo(code, module, () => findMessagesToItself(code, module));

function findMessagesToItself(code: Code, module: string): ReadonlyMap<string, ReadonlySet<LibraryEffect>> {
  const sent = new Map<string, Set<LibraryEffect>>();
  for (const step of stepsIn(code, module)) {
    const what = libraryEntryOf(code, step)?.does;
    if (what !== 'sends' && what !== 'repeats') continue;
    for (const { constant } of step.args) if (constant !== undefined) sent.set(constant, (sent.get(constant) ?? new Set()).add(what));
  }
  return sent;
}

export const rowWriteEffects: ReadonlySet<LibraryEffect> = new Set(['changes rows', 'inserts rows']);
const rowChangeEffects: ReadonlySet<LibraryEffect> = new Set(['changes rows']);

interface RowWrite extends CallSite {
  /** The schemas whose rows may be written. */
  readonly schemas: readonly string[];
  readonly onlyInserts: boolean;
}

const rowWritesMemo = onceForSummary<readonly RowWrite[]>();

/** The calls in a function that write rows, themselves or through other functions. */
function rowWritesIn(code: Code, fn: Summary): readonly RowWrite[] {
  return fn.steps.flatMap((step, at): RowWrite[] => {
    if (!leadsToEffect(code, step, rowWriteEffects, 2)) return [];
    const called = [...schemasAffectedByCall(code, step, rowWriteEffects)];
    const here = called.length > 0 ? called : filterSchemaNames(code, fn.names);
    // `user |> change(name: name) |> Repo.update()` names no schema, so fall back to all schemas that the module mentions.
    const schemas = here.length > 0 ? here : code.functionsOf(fn.module).flatMap((each) => filterSchemaNames(code, each.names));
    return [{ function: fn, at, schemas, onlyInserts: !leadsToEffect(code, step, rowChangeEffects, 2) }];
  });
}

/**
 * Returns the call site in a server's `init` or timer clause, if only such clauses run this eviction, so that every node does. Undefined if
 * the keys come from the database, where only the first node would find those rows.
 */
function sweepTimerOf(code: Code, change: CallSite): CallSite | undefined {
  const sources = stepAt(change).args.flatMap((term) => sourceCallsOf(code, change, term));
  if (sources.some(({ calls }) => leadsToEffect(code, { calls }, rowReadEffects) || leadsToEffect(code, { calls }, rowWriteEffects)))
    return undefined;
  return findOnEveryCallPath(code, change, (site) => {
    const { behaviour, name, module, heads } = site.function;
    if (behaviour !== 'GenServer') return undefined;
    const message = heads[stepAt(site).clause]?.[0];
    // A message with a payload is about one entry, and is scheduled on one node.
    const repeats = (step: Step): boolean =>
      libraryEntryOf(code, step)?.does === 'repeats' && step.args.some(({ constant, size }) => constant === message && !size);
    return (
      (name === 'init' || (message !== undefined && stepsIn(code, module).some(repeats))) && instancesOf(code, module)?.per !== 'cluster'
    );
  });
}

const reachingMemo = onceForName<ReadonlySet<Summary>>();

/** Returns the functions that access the cache in this way, themselves or within two calls. */
const functionsReaching = (code: Code, { name, touches }: Cache, does: LibraryEffect): ReadonlySet<Summary> =>
  reachingMemo(code, `${name} ${does}`, () => {
    const accesses = touches.filter((touch) => touch.does === does);
    return new Set(withTransitiveCallers(code, accesses, 2).map((site) => site.function));
  });

/** Whether the site's clause reads the cache only through a function that handles a miss itself. Its own fill then follows no miss. */
function readsOnlyThroughFill(code: Code, cache: Cache, site: CallSite): boolean {
  const [reading, filling] = [functionsReaching(code, cache, 'reads cache'), functionsReaching(code, cache, 'fills cache')];
  const { function: fn } = site;
  const isOwn = (step: Step): boolean => step.clause === stepAt(site).clause;
  if (cache.touches.some((touch) => touch.function === fn && touch.does === 'reads cache' && isOwn(stepAt(touch)))) return false;
  const readers = fn.steps.filter(isOwn).flatMap((step) => calleesOf(code, step).filter((callee) => reading.has(callee)));
  return readers.length > 0 && readers.every((callee) => filling.has(callee));
}

/**
 * Holds if neither the clause that changes the cache nor a near caller writes a cached row: one of a cached schema, or one that it got from
 * the cache. Also holds for an eviction that every node runs on a timer.
 */
export function changesWithoutRowWrite(code: Code, name: string, change: CallSite): ConditionEvidence {
  const cache = cacheContentsOf(code, name);
  const { touches, readers, loaders, refills, fillers } = cache;
  const cached = new Set(fillers.flatMap((fn) => [...schemasAffectedByFunction(code, fn, rowReadEffects)]));
  const fills = touches.some((touch) => touch.function === change.function && touch.at === change.at && touch.does === 'fills cache');
  const writesBeside = (site: CallSite): readonly RowWrite[] =>
    rowWritesMemo(code, site.function, '', () => rowWritesIn(code, site.function)).filter(
      (write) => write.at !== site.at && stepAt(write).clause === stepAt(site).clause,
    );
  const changesCachedValue = (write: RowWrite): boolean => {
    const isRead = (step: Step, at: number): boolean =>
      touches.some(
        (touch) => touch.function === write.function && touch.at === at && (touch.does === 'reads cache' || fillsOnMiss(touch)),
      ) || calleesOf(code, step).some((callee) => loaders.has(callee));
    const inputs = stepAt(write).args[0]?.from ?? [];
    return !write.onlyInserts && write.function.steps.some((step, at) => inputs.includes(step.calls) && isRead(step, at));
  };
  // No other node has an entry for a new row: on a miss they read the database.
  const isOfCachedRow = (write: RowWrite): boolean =>
    !(fills && refills && write.onlyInserts) &&
    (write.schemas.some((schema) => cached.has(schema)) || (cached.size === 0 && changesCachedValue(write)));
  // A fill after a lookup stores what was just read, unless the clause changes the value that it found.
  const isRefill = (site: CallSite): boolean =>
    fills &&
    (readers.has(site.function) || loaders.has(site.function)) &&
    !writesBeside(site).some((write) => isOfCachedRow(write) && (changesCachedValue(write) || readsOnlyThroughFill(code, cache, site)));
  const site = findOnSomeCallPath(
    code,
    change,
    (each) => (isRefill(each) ? false : writesBeside(each).some(isOfCachedRow) || undefined),
    2,
  );
  const at = site && writesBeside(site).find(isOfCachedRow);
  const timer = at && !fills ? sweepTimerOf(code, change) : undefined;
  if (timer) return { holds: true, because: 'Every node prunes its own copy on this timer.', at: timer };
  if (at) return { holds: false, shows: 'The row is written here.', at };
  if (isRefill(change)) return { holds: true, because: 'It fills the cache after a lookup, as on a miss.' };
  const [other] = writesBeside(change);
  if (!other) return { holds: true, because: 'No write of a cached row was found beside it, or in its near callers.' };
  const isNew = fills && refills && other.onlyInserts;
  return {
    holds: true,
    because: isNew ? 'This inserts a row, which no node has cached.' : 'This write is not known to change a cached row.',
    at: other,
  };
}
