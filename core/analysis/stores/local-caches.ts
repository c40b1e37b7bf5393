/** Copies of rows that each node keeps for itself, and what becomes of them when a row changes. */

import { collect, groupBy } from '../../elixir/facts';
import { apart } from '../../elixir/step-budget';
import { isLocalCache, libraryFunctions, modulesThat, splitName, usedCaches, wordsFor } from '../../libraries/functions';
import type { Doing } from '../../libraries/library';
import {
  type Answer,
  type CallSite,
  calleesOf,
  callersInModule,
  callersOf,
  does,
  libraryCallsIn,
  libraryOf,
  maxFunctions,
  schemasIn,
  schemasNamed,
  schemasOf,
  stepAt,
  stepsIn,
} from '../calls/call-graph';
import { lifetimeOf } from '../processes/entry-points';
import { instancesOf } from '../processes/instances';
import { clauseOf, inProject, onEveryWayTo, sitesLeadingTo, someWay, someWayTo } from '../solver/ways';
import { lastPart } from '../sources/project-sources';
import { defineCallIndex } from '../summaries/call-index';
import { type Code, onceForName, onceForSummary } from '../summaries/project-code';
import type { FileSummary, Step, Summary, Term } from '../summaries/summary';
import { isRouted } from './routed-caches';

const cacheWords = [...wordsFor(modulesThat('clears cache')).filter((word) => word !== 'GenServer'), 'Cache'];

const callsByName = /\b(?:GenServer|Agent)\.(?:call|cast|\w*update)[(\s]+(?:[A-Z@]|__)/;
const defaultName = /(?:\\\\|\|\||:name,|:server,) (?:__MODULE__|@\w*(?:name|server))/;

/** What stands in each file that changes a cache. */
export const cacheTriggers = {
  words: [...cacheWords, 'GenServer', 'Agent'],
  pattern: new RegExp(String.raw`\b(?:${cacheWords.join('|')})\b|${callsByName.source}|${defaultName.source}`),
};

/** A call that does something to a cache. */
interface Touch extends CallSite {
  readonly does: Doing;
}

const isChange = (call: { readonly does: Doing } | undefined): boolean => call?.does === 'fills cache' || call?.does === 'clears cache';

/** The cache that a call changes, where its name is written in the code: `Cachex :users`, `Shop.Cache`. */
export function cacheChangedBy(code: Code, site: CallSite): string | undefined {
  return isChange(libraryOf(code, stepAt(site))) ? cacheOf(code, site) : undefined;
}

function cacheOf(code: Code, site: CallSite): string | undefined {
  const step = stepAt(site);
  const library = libraryOf(code, step);
  if (!library?.does.endsWith('cache')) return undefined;
  const module = splitName(step.calls).module;
  if (library.store === undefined) return module;
  const given = step.args[library.store];
  const name = library.does === 'starts cache' ? (given?.options?.name ?? given?.constant) : given?.constant;
  if (name !== undefined) return `${module} ${name}`;
  return module === ':ets' && site.function.behaviour === 'GenServer' ? onlyTableOf(code, site.function.module) : undefined;
}

/** The table that a server has in its state, where it makes only one. */
function onlyTableOf(code: Code, module: string): string | undefined {
  const [made, other] = code.functionsNamed(`${module}.init`).flatMap(({ steps }) => steps.filter(({ calls }) => calls === ':ets.new'));
  const name = other ? undefined : made?.args[0]?.constant;
  return name && `:ets ${name}`;
}

interface Cache {
  /** Every call in the project that names it. */
  readonly touches: readonly Touch[];
  /** A call that gives it a time after which entries go: itself, or through a function that is given its name. */
  readonly expiring: CallSite | undefined;
}

/** What a cache has of the database. To tell, the callers of all who fill it are read. */
interface Contents extends Cache {
  /** The functions that fill it, or read the rows for that. */
  readonly fillers: readonly Summary[];
  /** The functions that look into it, themselves or through another one. */
  readonly readers: ReadonlySet<Summary>;
  /** Those of any module that look into it, and read the rows that are put there. */
  readonly loaders: ReadonlySet<Summary>;
  readonly holdsRows: boolean;
  /** Filled where a search in it found nothing: what is taken out comes back from the database. */
  readonly refills: boolean;
}

const caches = onceForName<Cache>();

const cacheNamed = (code: Code, name: string): Cache => caches(code, name, () => apart(() => findCache(code, name)));

function filesNaming(code: Code, name: string) {
  const written = name.split(' ')[1] ?? name;
  return /^[A-Z][\w.]*$/.test(written) ? code.filesNaming(written) : code.filesWith([lastPart(written)]);
}

/** The calls in a file by the constants that they are given, as an argument or as `name:`. */
const callsByConstant = defineCallIndex('calls by constant', ({ args }) => {
  const given: string[] = [];
  for (const { constant, options } of args) {
    if (constant !== undefined) given.push(constant);
    if (options?.name !== undefined) given.push(options.name);
  }
  return given;
});

const knownTouches = onceForSummary<ReadonlyMap<string | undefined, readonly Touch[]>>();

/** By the name of their cache. */
const touchesIn = (code: Code, file: FileSummary) =>
  knownTouches(code, file, '', () => {
    const touches = collect(libraryCallsIn(file), (site): Touch | readonly Touch[] => {
      const does = libraryOf(code, stepAt(site))?.does;
      return does?.endsWith('cache') ? { function: site.function, at: site.at, does } : [];
    });
    return groupBy(touches, (touch) => cacheOf(code, touch));
  });

function findCache(code: Code, name: string): Cache {
  const files = filesNaming(code, name);
  const touches = collect(files, (file) => touchesIn(code, file).get(name) ?? []);
  const constant = name.slice(name.indexOf(' ') + 1);
  const naming = collect(files, (file) => callsByConstant(file, constant));
  // A time that each use renews lets nothing expire that is in use.
  const slides = naming.some(
    (site) => stepAt(site).calls === ':ets.update_element' && stepAt(site).args[0]?.constant === constant && keepsTime(code, site),
  );
  const expiring =
    naming.find((site) => limits(code, site.function, `${site.at} ${name}`, () => hasLimit(site) || isChildSpec(code, site, name))) ??
    touches.find((touch) => touch.does === 'fills cache' && (hasLimit(touch) || (!slides && keepsTime(code, touch))));
  return { touches, expiring };
}

const limits = onceForSummary<boolean>();

const contents = onceForName<Contents>();

export const contentsOf = (code: Code, name: string): Contents =>
  contents(code, name, () => apart(() => findContents(code, cacheNamed(code, name))));

function findContents(code: Code, { touches, expiring }: Cache): Contents {
  const fills = touches.filter((touch) => touch.does === 'fills cache');
  const reads = touches.filter((touch) => touch.does === 'reads cache');
  const readers = new Set(collect(reads, (touch) => nearCallers(code, touch)));
  // What is computed from its own entry counts something, and has at most its key from the rows of a caller.
  const counts = fills.some((fill) => stepAt(fill).args.some(({ from }) => from.includes(':ets.lookup')));
  const rows = collect(fills, (fill) => rowsPutBy(code, fill, counts ? 0 : 3));
  const loading = new Set(rows.map(({ function: fn }) => fn));
  const loaders = new Set(rows.length > 0 ? sitesAbove(code, reads, 3).flatMap(({ function: fn }) => (loading.has(fn) ? fn : [])) : []);
  const refills = loaders.size > 0 || fills.some((fill) => fillsByItself(fill) || nearCallers(code, fill).some((fn) => readers.has(fn)));
  const fillers = [...new Set([...fills, ...rows].map(({ function: fn }) => fn))];
  return { touches, expiring, readers, loaders, holdsRows: rows.length > 0, refills, fillers };
}

const knownRows = onceForSummary<readonly { calls: string; function: Summary }[]>();

/** The calls that read the rows which a call puts into a cache. */
const rowsPutBy = (code: Code, fill: CallSite, hops: number) =>
  knownRows(code, fill.function, `${fill.at} ${hops}`, () =>
    sourcesOf(code, fill, stepAt(fill).args[libraryOf(code, stepAt(fill))?.value ?? -1], hops).filter(({ calls }) =>
      does(code, { calls }, rowsRead, 2),
    ),
  );

/** The calls, and those that lead to them, the nearest first. The clauses in `without` end a way. */
export const sitesAbove = (code: Code, sites: readonly CallSite[], hops = 6, without?: ReadonlySet<string>): readonly CallSite[] =>
  sitesLeadingTo(sites, {
    ...inProject(code),
    stopAt: (site) => (without?.has(clauseOf(site)) ? false : undefined),
    limits: { hops, functions: maxFunctions },
  });

/** `cache_spec(:users, 5)`: a function that names the library without using the cache, and may make an expiry of its other arguments. */
function isChildSpec(code: Code, site: CallSite, name: string): boolean {
  const [library = ''] = name.split(' ');
  const isUse = (step: Step): boolean =>
    step.calls.startsWith(`${library}.`) && /^(?:reads|fills|clears)/.test(libraryOf(code, step)?.does ?? '');
  return stepAt(site).arity > 1 && calleesOf(code, stepAt(site)).some(({ names, steps }) => names.includes(library) && !steps.some(isUse));
}

const fillsByItself = (touch: Touch): boolean => libraryFunctions.get(stepAt(touch).calls)?.onMiss === true;

const knownNear = onceForSummary<readonly Summary[]>();

/** The function, and those of its module that get to it in one or two calls. */
function nearCallers(code: Code, site: CallSite): readonly Summary[] {
  return knownNear(code, site.function, `${stepAt(site).clause}`, () =>
    sitesLeadingTo([site], { callers: (each) => callersInModule(code, each), limits: { hops: 2 } }).map((each) => each.function),
  );
}

/** From here on whoever is shown the old row calls it a bug, not a delay; milliseconds. */
const tooLong = 3_600_000;

const hasLimit = (site: CallSite): boolean =>
  stepAt(site).args.some(({ options }) =>
    Object.entries(options ?? {}).some(
      ([key, value]) => /^(?:\w+_)?ttl$|^expir|^gc_interval$/.test(key) && value !== ':infinity' && !(Number(value) >= tooLong),
    ),
  );

const isClock = ({ calls }: Pick<Step, 'calls'>): boolean => libraryFunctions.get(calls)?.does.endsWith(' clock') === true;

const knownTimes = onceForSummary<boolean>();

const keepsTime = (code: Code, site: CallSite): boolean => knownTimes(code, site.function, `${site.at}`, () => storesTime(code, site));

function storesTime(code: Code, site: CallSite): boolean {
  const { module, names, steps } = site.function;
  const used = [...names.map((name) => `${name}.__struct__`), ...steps.map(({ calls }) => calls)];
  if (used.some((name) => libraryFunctions.get(name)?.does === 'sets expiry')) return true;
  const sources = stepAt(site).args.flatMap((term) => sourcesOf(code, site, term, 1).filter(({ function: fn }) => fn.module === module));
  // `defp now, do: System.monotonic_time()`
  return sources.some((each) => isClock(each) || calleesOf(code, each).some((fn) => fn.module === module && fn.steps.some(isClock)));
}

/** Whether the cache that a call changes is known, and keeps its entries for long. */
export function keepsEntries(code: Code, change: CallSite): boolean {
  const name = cacheOf(code, change);
  if (name === undefined || cacheNamed(code, name).expiring) return false;
  // What its module fills without naming it is taken for the same cache.
  const fills = (site: CallSite): boolean => libraryOf(code, stepAt(site))?.does === 'fills cache' && cacheOf(code, site) === undefined;
  return !code
    .functionsOf(change.function.module)
    .some((fn) => fn.steps.some((_, at) => fills({ function: fn, at }) && hasLimit({ function: fn, at })));
}

/** Whether entries go by themselves, or other nodes see them at once. */
export function expires(code: Code, name: string): Answer {
  const use = code.moduleNamed(name)?.uses.find(({ module }) => usedCaches.includes(module));
  if (use && !isLocalCache(use.module, use.options.adapter))
    return { holds: true, because: 'Its adapter shares entries between nodes, or may do so.' };
  if (isRouted(code, name)) return { holds: true, because: 'Its router sends each change to the node that owns the key.' };
  const at = cacheNamed(code, name).expiring;
  return at ? { holds: true, because: 'Entries expire.', at } : { holds: false };
}

/** Whether nothing of the database is kept in it. */
export function holdsNoRows(code: Code, name: string): Answer {
  return contentsOf(code, name).holdsRows ? { holds: false } : { holds: true, because: 'It stores no database results.' };
}

export const rowsRead: ReadonlySet<Doing> = new Set(['reads rows']);

/** The calls of whose answers a value is made, and where they stand: also in the functions that hand it in, or send it. */
export function sourcesOf(code: Code, site: CallSite, term: Term | undefined, hops = 3): readonly { calls: string; function: Summary }[] {
  const passed = (caller: CallSite, parameter: number) => {
    const isSent = libraryOf(code, stepAt(caller))?.callback !== undefined;
    return { site: caller, from: stepAt(caller).args[isSent ? parameter + 1 : parameter]?.from ?? [] };
  };
  return sitesLeadingTo([{ site, from: term?.from ?? [] }], {
    callers: (callee) =>
      callee.from.flatMap((at) => (typeof at === 'number' ? callersOf(code, callee.site).map((each) => passed(each, at)) : [])),
    limits: { hops },
  }).flatMap((each) => each.from.flatMap((calls) => (typeof calls === 'string' ? { calls, function: each.site.function } : [])));
}

/** Whether other nodes change it as well: on a message that each of them takes, by a remote call, or again and again. */
export function isRenewedElsewhere(code: Code, name: string, by?: readonly Touch[]): Answer {
  const unread = filesNaming(code, name).find(({ broken }) => broken);
  if (unread) return { holds: true, because: `${unread.path} names the cache and does not parse.` };
  const cache = contentsOf(code, name);
  for (const touch of by ?? cache.touches.filter(isChange)) {
    const at = fillsByItself(touch) ? undefined : heardFrom(code, touch, cache);
    if (at) return { holds: true, because: 'Other nodes refresh it here.', at };
  }
  return { holds: false };
}

const remote: ReadonlySet<Doing> = new Set(['runs on other nodes']);

function heardFrom(code: Code, touch: Touch, cache: Contents): CallSite | undefined {
  const stopAt = (site: CallSite): boolean | undefined => {
    const { function: fn } = site;
    const call = stepAt(site);
    if (libraryOf(code, call)?.does === 'runs on other nodes' || call.under.some((calls) => does(code, { calls }, remote))) return true;
    // Filling on a miss is no refresh.
    if (touch.does === 'fills cache' && cache.readers.has(fn)) return false;
    if (fn.name !== 'handle_info' || fn.arity !== 2) return undefined;
    // A page or a channel is open only on the node of its user.
    const isEverywhere = lifetimeOf({ kind: 'callback', function: fn, through: [] }) === undefined;
    return isEverywhere && hears(code, fn, fn.heads[call.clause]?.[0], touch.does === 'clears cache' && !cache.refills);
  };
  return someWay<CallSite>(touch, { ...inProject(code), stopAt, limits: { functions: maxFunctions } }).found;
}

/** Whether a message comes from outside of the process, or from its own timer again and again. */
function hears(code: Code, fn: Summary, message: string | undefined, onlyClears: boolean): boolean {
  const sent = message === undefined ? undefined : messagesToItself(code, fn.module).get(message);
  return !sent || (sent.has('repeats') && !onlyClears);
}

const ownMessages = onceForName<ReadonlyMap<string, ReadonlySet<Doing>>>();

/** What the functions of a module send themselves, at once or by a timer. */
export const messagesToItself = (code: Code, module: string): ReadonlyMap<string, ReadonlySet<Doing>> =>
  ownMessages(code, module, () => sentToItself(code, module));

function sentToItself(code: Code, module: string): ReadonlyMap<string, ReadonlySet<Doing>> {
  const sent = new Map<string, Set<Doing>>();
  for (const step of stepsIn(code, module)) {
    const what = libraryOf(code, step)?.does;
    if (what !== 'sends' && what !== 'repeats') continue;
    for (const { constant } of step.args) if (constant !== undefined) sent.set(constant, (sent.get(constant) ?? new Set()).add(what));
  }
  return sent;
}

const rowsWritten: ReadonlySet<Doing> = new Set(['changes rows', 'inserts rows']);
const rowsChanged: ReadonlySet<Doing> = new Set(['changes rows']);

interface Write extends CallSite {
  /** Those whose rows may be written. */
  readonly schemas: readonly string[];
  readonly onlyInserts: boolean;
}

const writes = onceForSummary<readonly Write[]>();

/** The calls in a function that write rows, themselves or through other functions. */
function writesIn(code: Code, fn: Summary): readonly Write[] {
  return fn.steps.flatMap((step, at): Write[] => {
    if (!does(code, step, rowsWritten, 2)) return [];
    const called = [...schemasOf(code, step, rowsWritten)];
    const here = called.length > 0 ? called : schemasNamed(code, fn.names);
    // `user |> change(name: name) |> Repo.update()`: the module tells what its rows are.
    const schemas = here.length > 0 ? here : code.functionsOf(fn.module).flatMap((each) => schemasNamed(code, each.names));
    return [{ function: fn, at, schemas, onlyInserts: !does(code, step, rowsChanged, 2) }];
  });
}

/** The timer on which every node runs this eviction. Keys that come from the database do not count: only the first node finds those rows. */
function sweepTimerOf(code: Code, change: CallSite): CallSite | undefined {
  const sources = stepAt(change).args.flatMap((term) => sourcesOf(code, change, term));
  if (sources.some(({ calls }) => does(code, { calls }, rowsRead) || does(code, { calls }, rowsWritten))) return undefined;
  return onEveryWayTo(code, change, (site) => {
    const { behaviour, name, module, heads } = site.function;
    if (behaviour !== 'GenServer') return undefined;
    const message = heads[stepAt(site).clause]?.[0];
    // A message with a payload is about one entry, and is scheduled on one node.
    const repeats = (step: Step): boolean =>
      libraryOf(code, step)?.does === 'repeats' && step.args.some(({ constant, size }) => constant === message && !size);
    return (
      (name === 'init' || (message !== undefined && stepsIn(code, module).some(repeats))) && instancesOf(code, module)?.per !== 'cluster'
    );
  });
}

/** Whether no row is written where the cache is changed: in the same function, or in one that gets there. */
export function changesAlone(code: Code, name: string, change: CallSite): Answer {
  const { touches, readers, loaders, refills, fillers } = contentsOf(code, name);
  const cached = new Set(fillers.flatMap((fn) => [...schemasIn(code, fn, rowsRead)]));
  const fills = touches.some((touch) => touch.function === change.function && touch.at === change.at && touch.does === 'fills cache');
  const writeBeside = (site: CallSite) =>
    writes(code, site.function, '', () => writesIn(code, site.function)).find((write) => {
      // No other node has an entry for a new row: on a miss they read the database.
      if (write.at === site.at || (fills && refills && write.onlyInserts)) return false;
      return stepAt(write).clause === stepAt(site).clause && write.schemas.some((schema) => cached.has(schema));
    });
  // A fill after a lookup stores what was just read.
  const isRefill = ({ function: fn }: CallSite): boolean => fills && (readers.has(fn) || loaders.has(fn));
  const site = someWayTo(code, change, (each) => (isRefill(each) ? false : writeBeside(each) !== undefined || undefined), 2);
  const at = site && writeBeside(site);
  const timer = at && !fills ? sweepTimerOf(code, change) : undefined;
  if (timer) return { holds: true, because: 'Every node prunes its own copy on this timer.', at: timer };
  return at
    ? { holds: false, shows: 'The row is written here.', at }
    : { holds: true, because: 'The code that changes it writes no database row.' };
}
