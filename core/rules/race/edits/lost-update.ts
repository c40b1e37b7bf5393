/**
 * Chooses the suggestions for a lost update: the store's own atomic operation, or else a compare-and-set, or a lock.
 */

import { callSiteOf, defineCallSearch, findInExpr, libraryEntryOf } from '../../../analysis/calls/call-graph';
import { isOneOff, isRunByMany } from '../../../analysis/processes/entry-points';
import { sitesLeadingTo } from '../../../analysis/solver/call-paths';
import { reachesExternalStore, storageKindsOf } from '../../../analysis/stores/backing';
import { type LostUpdate, sameOrAbsent } from '../../../analysis/stores/lost-updates';
import { type AccessorUpdate, isAccessorUpdate } from '../../../analysis/stores/named-updates';
import type { Code } from '../../../analysis/summaries/project-code';
import { capturesOf, localCallsOf } from '../../../analysis/values/data-flow';
import { snakeCaseOf } from '../../../analysis/values/name-words';
import { isResultUsed } from '../../../analysis/values/result-branches';
import { ancestorsOf, type FileFacts, functionClauseOf, functionsIn, parentOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import type { Attempt } from '../../../lint/edits/attempt';
import { codeOf, indented, modulePrefixOf, writtenModuleOf } from '../../../lint/edits/code';
import { obstacleBetween } from '../../../lint/edits/obstacles';
import { conflictAt } from '../../../lint/edits/places';
import { withStoreRepeatConflicts } from '../../../lint/edits/repeats';
import { criticalStatementsOf, exprsOf, isKnownBefore, wrapSection } from '../../../lint/edits/sections';
import type { NoEditReason, Suggestion } from '../../../lint/rule';
import { clusterEvidenceOf } from '../../../project/evidence';
import type { ProjectFacts } from '../../../project/project';
import { isOneOf } from '../../../text/one-of';
import { isCounter, isRate } from '../analysis/ets-counters';
import { otherWriterOf } from '../analysis/other-writers';
import { atomicAdviceOf, isKeyedSet } from '../analysis/stores';
import { namedCompareAndSet, versionedCompareAndSet } from './compare-and-set';
import { lockSuggestion } from './critical-section';
import { additionOf, incrementSuggestion } from './increment';
import { oneRequestSuggestion } from './one-request';
import { redisSuggestion } from './redis';
import { selectReplaceSuggestion } from './select-replace';
import { requestOf } from './state-requests';
import { updateCounterSuggestion } from './update-counter';
import { type LostUpdateContext, updateFunctionSuggestion } from './update-function';

export const updatesOverlapping = (update: LostUpdate, all: readonly LostUpdate[]): readonly LostUpdate[] =>
  all.filter(({ read, write }) => read.call.id < update.write.call.id && update.read.call.id < write.call.id);

/**
 * Returns the edits for `update`. `all` holds the file's lost updates: overlapping ones, as in a transfer between two keys, must share one
 * lock. `own` are the calls that an edit makes atomic.
 */
export function lostUpdateEditsOf(
  code: Code,
  file: FileFacts,
  update: LostUpdate,
  all: readonly LostUpdate[],
  project: ProjectFacts | undefined,
  own: readonly Expr[],
): Attempt {
  const suggestions = withStoreRepeatConflicts(code, file, update.write.call, own, lostUpdateSuggestions(code, file, update, all, project));
  return suggestions.length > 0 ? suggestions : obstacleOf(code, file, update, all, own);
}

function obstacleOf(code: Code, file: FileFacts, update: LostUpdate, all: readonly LostUpdate[], own: readonly Expr[]): NoEditReason {
  const [read, write] = [update.read.call, update.write.call];
  const section = criticalStatementsOf(file, [read, write]);
  if (section && readsCache({ code, file, update, section }))
    return conflictAt(file, read, "This reads this node's cache of another store, and a lock would not make that copy current.");
  if (write.module === ':ets' && !isKeyedSet(file, update.write.store))
    return conflictAt(
      file,
      write,
      'The table is a bag, or has its key in another position, and the edits need a set whose key comes first.',
    );
  const second = updatesOverlapping(update, all).find((each) => each.write.call !== write);
  if (second)
    return conflictAt(
      file,
      second.write.call,
      'This write belongs to the same change, and an atomic operation of the store makes only one.',
    );
  const between = obstacleBetween(code, file, read, write, own);
  if (between) return between;
  const hasAtomicStep = write.module === ':ets' ? isCounter(file, update) : atomicAdviceOf(file, update) || requestOf(code, file, write);
  const lockless = section && !hasAtomicStep ? obstacleToLock({ code, file, update, section }) : undefined;
  if (lockless) return lockless;
  if (!hasAtomicStep && reachesExternalStore(code, callSiteOf(file, write)))
    return conflictAt(
      file,
      write,
      'This writes to a store outside the cluster, which needs its own transaction: a lock among the nodes does not hold in a partition.',
    );
  return additionOf(file, update)
    ? conflictAt(
        file,
        write,
        "The code around this write does more than add to the stored number, so the store's increment cannot replace it.",
      )
    : conflictAt(
        file,
        update.write.value,
        'The new value is not the old one plus an amount, and Netsplit knows no atomic operation of this store that computes it.',
      );
}

function lostUpdateSuggestions(
  code: Code,
  file: FileFacts,
  update: LostUpdate,
  all: readonly LostUpdate[],
  project: ProjectFacts | undefined,
): readonly Suggestion[] {
  const together = updatesOverlapping(update, all);
  const section = criticalStatementsOf(
    file,
    together.flatMap(({ read, write }) => [read.call, write.call]),
  );
  if (!section) return [];
  const subject = { code, file, update, section };
  const isAlone = together.length === 1;
  const isWrapped = isAccessorUpdate(update) && (update.reading.isWrapped || update.writing.isWrapped);
  const own = isAlone && !isWrapped ? atomicSuggestion(subject) : undefined;
  if (own && !own.caveat) return [own];
  const counted = updateCounterSuggestion(code, file, update, all);
  const swap = counted && !counted.caveat ? undefined : selectReplaceSuggestion(code, file, update);
  const versioned = isAlone && !isWrapped && isAccessorUpdate(update) ? versionedCompareAndSet(code, file, update) : undefined;
  const atomic = [versioned, own, counted, swap, oneRequestSuggestion(subject, together)].flatMap((each) => each ?? []);
  // Suggest no lock if the store has an atomic operation, even if no edit for it can be generated here.
  const { call } = update.write;
  const hasAtomicStep = call.module === ':ets' ? isCounter(file, update) : atomicAdviceOf(file, update) || requestOf(code, file, call);
  if (atomic.length > 0 || (hasAtomicStep && call.module !== ':persistent_term') || readsCache(subject)) return atomic;

  const isOneKey = together.every((each) => keysOf(each).every((key, at) => sameOrAbsent(file, key, keysOf(update)[at])));
  if (call.module === ':ets') {
    const isHot = together.some((each) => isRate(file, each)) || isRunByMany(code, file, call);
    return [isHot ? undefined : lostUpdateLockSuggestion(subject, isOneKey)].flatMap((each) => each ?? []);
  }
  const isUnknown = isAccessorUpdate(update) && update.writing.via === 'function' && !call.local && !code.defines(update.writing.module);
  // A store defined outside the project may be external. Unconnected nodes would all reach it, and each would acquire the lock.
  const mayBeApart = isUnknown && (!project || clusterEvidenceOf(project) !== 'signs');
  // The user cannot add a compare-and-set function to a dependency.
  const isOwn = !isUnknown || !project?.dependencies.has(snakeCaseOf(call.module?.split('.')[0] ?? ''));
  const optimistic = isAlone && isOwn && isAccessorUpdate(update) && !isWrapped ? optimisticSuggestion(subject, update) : undefined;
  const isUnsound = reachesExternalStore(code, callSiteOf(file, call)) || (mayBeApart && !isOwn);
  const lock = isUnsound ? undefined : lostUpdateLockSuggestion(subject, isOneKey, mayBeApart);
  return [optimistic, lock].flatMap((each) => each ?? []);
}

/**
 * Suggests a compare-and-set. If the store has none, returns undefined for a local call, which would not compile, and for an external
 * database, which has better operations.
 */
function optimisticSuggestion({ code, file }: LostUpdateContext, update: AccessorUpdate): Suggestion | undefined {
  const { module, call } = update.writing;
  if (/^(?::(?:counters|atomics|dets)|Application)$/.test(module)) return undefined;
  const defined = code.functionsOf(module).find(({ name, isPrivate }) => !isPrivate && /^(?:cas|compare_and_s(?:et|wap))$/.test(name));
  const isMissing = !defined && (call.local || reachesExternalStore(code, callSiteOf(file, call)));
  return isMissing ? undefined : namedCompareAndSet(code, file, update, defined?.name);
}

const cacheAccessSearch = defineCallSearch(
  /./,
  (code, step) => /^(?:reads|fills) cache$/.test(libraryEntryOf(code, step)?.does ?? '') || step.calls === ':persistent_term.get',
);
const backingStoreSearch = defineCallSearch(/./, (code, step) =>
  /rows$|^(?:writes store|asks another system)$/.test(libraryEntryOf(code, step)?.does ?? ''),
);

/** Whether the read is served from a node-local cache of another store. A lock would not make that copy any fresher. */
function readsCache({ code, file, update: { read, write } }: LostUpdateContext): boolean {
  const [reading, writing] = [callSiteOf(file, read.call), callSiteOf(file, write.call)];
  if (!reading || !writing || !cacheAccessSearch(code, reading)) return false;
  return [reading, writing].some((site) => backingStoreSearch(code, site) !== undefined || reachesExternalStore(code, site));
}

/** Returns the arguments that identify the entry being written. */
const keysOf = (update: LostUpdate): readonly Expr[] =>
  isAccessorUpdate(update) && update.place.length > 0 ? update.place : [update.write.store, update.write.key].flatMap((e) => e ?? []);

const asyncCallSearch = defineCallSearch(/async|noreply_|Task\.start|spawn/, (_, { calls }) =>
  /_async!?$|\.(?:async|noreply)_(?!stream)|^Task\.(?:Supervisor\.)?start|^Kernel\.spawn/.test(calls),
);

/** Whether `e` is in a loop body, or in a function that a loop in this file calls. */
function runsInLoop(file: FileFacts, e: Expr): boolean {
  const isLoopBody = (part: Expr): boolean => {
    const loop = parentOf(file, part);
    if (loop?.kind !== 'call') return loop?.kind === 'for' && loop.body === part;
    return isOneOf(part.kind, 'fn', 'capture') && (/^(?:Enum|Stream|:lists)$/.test(loop.module ?? '') || loop.name === 'async_stream');
  };
  const callers = (site: Expr, def = functionClauseOf(file, site)?.def) =>
    def ? [...localCallsOf(file, def), ...capturesOf(file, def)] : [];
  return sitesLeadingTo([e], { callers, limits: { hops: 3 } }).some((site) => [site, ...ancestorsOf(file, site)].some(isLoopBody));
}

const isStoredIn = (code: Code, { module, name, args }: Call, kind: 'cast' | 'table'): boolean =>
  storageKindsOf(code, { calls: `${module}.${name}`, arity: args.length }).has(kind);

/** Finds what would make a lock around the section useless or too costly. */
function obstacleToLock({ code, file, update: { read, write }, section }: LostUpdateContext): NoEditReason | undefined {
  const { call } = write;
  const isCast = isStoredIn(code, call, 'cast');
  // If the function both writes a table and casts, it is unknown which of the two performs the write.
  const mayBeInFlight = isCast && (isStoredIn(code, call, 'table') || /^:(?:e?rpc|ra)$/.test(call.module ?? ''));
  if (mayBeInFlight || findInExpr(asyncCallSearch, code, file, call))
    return conflictAt(file, call, 'This write may be asynchronous, and so may still be on its way when a lock is released.');
  if (/^(?:local|leader)_query$/.test(read.call.name))
    return conflictAt(file, read.call, 'This query may return an old value, also under a lock: change the value in one command instead.');
  if (isOneOff(file, call)) return conflictAt(file, call, 'This code runs once, beside an application that would not take its lock.');
  const other = otherWriterOf(code, file, call, section.range);
  if (other) return { ...other, message: 'This writes to the same store, and would not wait for a lock around the update.' };
  if (section.statements.some((statement) => runsInLoop(file, statement)))
    return conflictAt(file, call, 'This runs in a loop, where a lock for each element would cost more than the work itself.');
  const isLockFree = /^:(?:atomics|counters)$/.test(call.module ?? '');
  return isLockFree ? conflictAt(file, call, 'This array is meant to work without locks, and the update is no plain addition.') : undefined;
}

function lostUpdateLockSuggestion(subject: LostUpdateContext, isOneKey: boolean, mayBeApart = false): Suggestion | undefined {
  if (obstacleToLock(subject)) return undefined;
  const { code, file, update, section } = subject;
  const { read, write } = update;
  const { call } = write;
  const isCast = isStoredIn(code, call, 'cast');
  const isLocal = /^(?::ets|:persistent_term|Application|Registry)$/.test(call.module ?? '');
  const writing = isAccessorUpdate(update) ? update.writing : undefined;
  const isServer = writing ? /^(?:message|raft)$/.test(writing.via) : call.module === 'Agent' || call.module === ':ets';
  const remoteModule = writing?.via === 'rpc' && !writing.isWrapped ? call.args[1] : undefined;
  const store = isServer ? write.store : remoteModule;
  const owner = writing?.via === 'function' && !call.local ? writtenModuleOf(file, call) : '__MODULE__';
  const known = (e: Expr | undefined) => (e && isKnownBefore(file, e, section) ? codeOf(file, e.range) : undefined);
  // Lock an Agent as a whole: a key such as `state.count` is only valid inside its callback.
  const place = isOneKey && call.module !== 'Agent' ? keysOf(update) : [];
  const keys = place.filter((key) => key !== store && key !== writing?.target).map(known);
  const holder = known(store) ?? owner;
  const resource = keys.length === 0 || keys.includes(undefined) ? holder : `{${[...new Set([holder, ...keys])].join(', ')}}`;
  return lockSuggestion(code, file, section, call, { resource, isLocal, mayBeApart, barrier: isCast ? read.call : undefined });
}

/** Suggests the store's own atomic operation. The suggestion has a caveat if the user needs to verify something. */
function atomicSuggestion(subject: LostUpdateContext): Suggestion | undefined {
  const { code, file, update, section } = subject;
  const { read, write } = update;
  const { call } = write;
  const [store, key] = [write.store, write.key].map((e) => e && codeOf(file, e.range));
  if ([write.store, write.key].some((e) => e && !isKnownBefore(file, e, section))) return undefined;
  const within = (name: string, head: string, tail = ')'): Suggestion => ({
    class: 'fix',
    title: `Read and write in ${name === 'ConCache.isolated' ? name : 'one transaction of the cache'}`,
    edits: [wrapSection(file, section, (body) => `${name}(${head} ->\n  ${body.replace(/\n(?=.)/g, '\n  ')}\nend${tail}`)],
  });
  switch (call.module) {
    case 'Cachex':
      return (
        incrementSuggestion(subject, ({ subtracts, amount, sum, isResultUsed }) => {
          const name = `Cachex.${subtracts ? 'decr' : 'incr'}`;
          if (isResultUsed || call.args.length > 3) return undefined;
          return { title: `Use ${name}`, code: `{:ok, ${sum ?? '_'}} = ${name}(${store}, ${key}, ${amount})` };
        }) ??
        // Cachex runs the transaction in another process, which would change `self()`.
        (exprsOf(section).some((e) => e.kind === 'call' && e.name === 'self')
          ? undefined
          : within('Cachex.transaction!', `${store}, [${key}], fn _cache`))
      );
    case 'ConCache':
      return within('ConCache.isolated', `${store}, ${key}, fn`);
    case 'CubDB': {
      const fallback = read.call.args[2] && codeOf(file, read.call.args[2].range);
      if (code.versions?.('cubdb', '2.0.0') || read.call.name !== 'get') return undefined;
      return updateFunctionSuggestion(subject, { place: call.args.slice(0, 2), getAndUpdate: 'CubDB.get_and_update', fallback });
    }
    case ':atomics':
    case ':counters':
      return incrementSuggestion(subject, ({ subtracts, amount, sum }) => {
        const name = `${call.module}.${subtracts ? 'sub' : 'add'}${sum ? '_get' : ''}`;
        if (sum && call.module === ':counters') return undefined;
        return { title: `Use ${name}`, code: `${sum ? `${sum} = ` : ''}${name}(${store}, ${key}, ${amount})` };
      });
  }
  if (!isAccessorUpdate(update)) return redisSuggestion(subject);
  if (update.writing.via !== 'function') return undefined;
  if (!code.moduleNamed(update.writing.module)?.uses.some(({ module }) => module === 'Nebulex.Cache'))
    return storeFunctionSuggestion(subject, update);
  const prefix = modulePrefixOf(file, call);
  if (code.versions?.('nebulex', '3.0.0')) return within(`${prefix}transaction`, `[keys: [${key}]], fn`);
  const transaction = (body: string) => {
    const run = `${prefix}transaction(\n  fn ->\n    ${indented(body, '    ')}\n  end,\n  keys: [${key}]\n)`;
    const isRead = section.exports.length > 0 || isResultUsed(file, section.statements.at(-1) as Expr);
    return isRead ? `with {:ok, result} <-\n       ${indented(run, '       ')} do\n  result\nend` : run;
  };
  return { title: 'Read and write in one transaction of the cache', class: 'fix', edits: [wrapSection(file, section, transaction)] };
}

/** Suggests an `update` or `increment` function that the project's store defines, unless that function has the same race. */
function storeFunctionSuggestion(subject: LostUpdateContext, { reading, writing, place }: AccessorUpdate): Suggestion | undefined {
  const { code, file } = subject;
  if (writing.args.length !== place.length + 1 || reading.args.length !== place.length || writing.name.includes('_')) return undefined;
  const own = functionClauseOf(file, writing.call)?.def;
  const defined = (names: RegExp, extra = 1): string | undefined => {
    const found = code.functionsOf(writing.module).find(({ name, minArity, arity, isPrivate, steps }) => {
      const isCallable = (!isPrivate || writing.call.local) && minArity <= place.length + extra && place.length + extra <= arity;
      const isRacy = steps.some(
        ({ calls, under }) => under.length === 0 && (calls === `${writing.module}.${writing.call.name}` || calls === ':ets.insert'),
      );
      return (
        names.test(name) && name !== writing.name && isCallable && !isRacy && !(own?.name === name && own.module.name === writing.module)
      );
    });
    return found && modulePrefixOf(file, writing.call) + found.name;
  };
  const caveat = 'Check that this function is atomic, and what it returns.';
  const takesFunction = code.gatherAt(writing.module, functionsTakingFunction);
  const [plain, returning] = ['update', 'get_and_update'].map((name) =>
    takesFunction.includes(name) ? defined(new RegExp(`^${name}$`)) : undefined,
  );
  const increment = incrementSuggestion(subject, ({ subtracts, amount, signed, sum, isResultUsed }) => {
    const exact = subtracts ? /^decr(?:ement)?$/ : /^incr(?:ement)?$/;
    const [byOne, byAmount] = [amount === '1' ? defined(exact, 0) : undefined, defined(exact)];
    const name = byOne ?? byAmount ?? defined(/^incr(?:ement)?$/);
    const args = [...place.map(({ range }) => codeOf(file, range)), ...(byOne ? [] : [byAmount ? amount : signed])];
    const title = `Use the store’s own ${subtracts ? 'decrement' : 'increment'}`;
    // If the result is used, make it a template for the user to review: callers would get the increment's result instead of the write's.
    return name && !sum ? { title, caveat, class: isResultUsed ? 'template' : 'fix', code: `${name}(${args.join(', ')})` } : undefined;
  });
  return increment ?? updateFunctionSuggestion(subject, { place, update: plain, getAndUpdate: returning, caveat });
}

const functionsTakingFunction = (file: FileFacts): readonly string[] =>
  functionsIn(file).flatMap(({ name, clauses }) => {
    const last = clauses[0]?.clause.patterns.at(-1);
    return last?.kind === 'variable' && /^(?:f|\w*(?:fun|func|function|fn)|updater|callback)$/.test(last.name) ? name : [];
  });
