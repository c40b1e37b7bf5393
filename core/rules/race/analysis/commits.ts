/** Finds side effects that become visible before the database commits: cache invalidations, broadcasts and HTTP responses. */

import {
  type CallSearch,
  type CallSite,
  callSiteOf,
  defineCallSearch,
  filterSchemaNames,
  findInExpr,
  isSiteOfCall,
  libraryEntryOf,
  schemasAffectedByCall,
  schemasAffectedByFunction,
  stepAt,
} from '../../../analysis/calls/call-graph';
import { sourceOf } from '../../../analysis/sources/project-sources';
import { cacheChangedBy, cacheContentsOf } from '../../../analysis/stores/local-caches';
import { schemaOf } from '../../../analysis/stores/queries';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import { type Code, codeAround, onceForName } from '../../../analysis/summaries/project-code';
import { behaviourFromParameter, type Step, type Summary } from '../../../analysis/summaries/summary';
import { type Binding, bindingOf } from '../../../analysis/values/bindings';
import { calledFunction, inputsOf, precedes, reachedFrom, sameValue } from '../../../analysis/values/data-flow';
import { collect, type FileFacts, findFunction, functionClauseOf, functionsIn, moduleOf, onceFor, parentOf } from '../../../elixir/facts';
import { type Call, type Capture, children, type Expr, isVariable } from '../../../elixir/ir';
import {
  broadcastPattern,
  type FunctionReference,
  hasAnyEffect,
  libraryFunctions,
  libraryModuleOf,
  moduleSearchWords,
  modulesWithEffect,
  splitName,
} from '../../../libraries/functions';
import type { UnparsedFile } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';

export const readsOneRow = (call: Call): boolean => isRepoCall(call) && libraryFunctions.get(`Ecto.Repo.${call.name}`)?.oneRow === true;

/** Whether the step is a repo call that satisfies the predicate `does`. If `repo` is given, calls on other repo modules are excluded. */
function isWrite({ calls }: Step, does: (call: FunctionReference) => boolean, repo?: string): boolean {
  const { module, name } = splitName(calls);
  return does({ module, name }) && (module === 'repo' || (repo === undefined ? libraryModuleOf(module) === 'Ecto.Repo' : module === repo));
}

const insertsOrChangesRows = (call: FunctionReference): boolean => hasAnyEffect(call, 'inserts rows', 'changes rows');
const changesExistingRows = (call: FunctionReference): boolean => hasAnyEffect(call, 'changes rows');

export interface PreCommitEffect {
  readonly kind: 'answered in transaction' | 'cleared in transaction' | 'told in transaction' | 'cleared before write';
  /** `at` is the call in this file. `does` is the invalidation or broadcast that it reaches, and is absent for an HTTP response. */
  readonly at: Call;
  readonly does?: CallSite;
  /** The body of the transaction. */
  readonly body?: Expr;
  /** For `cleared before write`: the clause's last database write. */
  readonly write?: Call | undefined;
}

/** Matches Erlang modules and `GenServer`, whose tables and state often hold data other than cached rows. */
const otpModulePattern = /^:|^GenServer/;
const cacheWords = moduleSearchWords(modulesWithEffect('clears cache').filter((module) => !otpModulePattern.test(module)));

const libraryCacheClearSearch = defineCallSearch(new RegExp([...cacheWords, 'Cache'].join('|')), (code, step) => {
  const library = libraryEntryOf(code, step);
  return library?.does === 'clears cache' && !otpModulePattern.test(step.calls);
});
const ownCacheClearSearch = defineCallSearch(
  /:ets\.\w*(?:delete|take)|:persistent_term\.erase|\bAgent\.\w*update|\bdef handle_(?:call|cast)\b/,
  (code, step, at) => {
    const name = libraryEntryOf(code, step)?.does === 'clears cache' ? cacheChangedBy(code, at) : undefined;
    const cache = name === undefined ? undefined : cacheContentsOf(code, name);
    // Ignore a delete in a clause that also reads the cache: it only evicts expired entries.
    return (
      cache !== undefined &&
      !cache.expiring &&
      cache.loaders.size > 0 &&
      !cache.touches.some((touch) => touch.does === 'reads cache' && touch.function === at.function && stepAt(touch).clause === step.clause)
    );
  },
);
const broadcastSearch = defineCallSearch(broadcastPattern, (code, step) => libraryEntryOf(code, step)?.does === 'tells all nodes');
const idOnlyBroadcastSearch = defineCallSearch(
  broadcastPattern,
  (code, step, at) => step.args.at(-1)?.onlyNames === true && broadcastSearch(code, at, 0) !== undefined,
);
/** Searches for a repo call that inserts, updates or deletes rows. */
export const rowWriteSearch = defineCallSearch(/[Rr]epo/, (_, step) => isWrite(step, insertsOrChangesRows));
const rowChangeSearch = defineCallSearch(/epo\.\w*(?:update|delete)/, (_, step) => isWrite(step, changesExistingRows));

const uncommittedSearchCache = onceForName<CallSearch>();

/** Returns a search for the writes that stay uncommitted during a transaction of `repo`. */
const uncommittedWriteSearch = (code: Code, repo: string, does: typeof insertsOrChangesRows): CallSearch =>
  uncommittedSearchCache(code, `${repo} ${does === insertsOrChangesRows}`, () =>
    defineCallSearch(/[Rr]epo/, (_, step) => isWrite(step, does, repo)),
  );

/** Finds a cache invalidation reached from `e`. Skips the costly search if the project mentions no cache library, as most do not. */
const findCacheClear = (code: Code, file: FileFacts, e: Expr) =>
  cacheWords.some(code.mentions) ? findInExpr(libraryCacheClearSearch, code, file, e) : undefined;

/** Text prefilter for files that may contain a transaction. */
export const transactionTextPattern = /[Rr]epo\.transact|\bMulti\b/;

export function mayHavePreCommitEffect({ text, reaches }: UnparsedFile, { code }: ProjectFacts): boolean {
  if (transactionTextPattern.test(text) && (/\bconn\b/.test(text) || reaches([transactionTextPattern, idOnlyBroadcastSearch.word])))
    return true;
  if (transactionTextPattern.test(text) && reaches([transactionTextPattern, ownCacheClearSearch.word])) return true;
  return (
    cacheWords.some(code.mentions) &&
    reaches([libraryCacheClearSearch.word, transactionTextPattern.test(text) ? rowWriteSearch.word : rowChangeSearch.word])
  );
}

/** Returns the cache invalidations, broadcasts and responses that happen while other connections still see the old row. */
export function preCommitEffectsIn(file: FileFacts, project: ProjectFacts | undefined): readonly PreCommitEffect[] {
  const code = codeAround(file, project);
  const found = [...clearedBeforeWrite(file, code)];
  const reported = new Set(found.map(({ at }) => functionClauseOf(file, at)?.def));
  for (const { body, steps, repo } of transactionsIn(file)) {
    // Prefer a broadcast that only identifies a row, since its receivers have to query the database.
    const telling = findInExpr(idOnlyBroadcastSearch, code, file, body) ? idOnlyBroadcastSearch : broadcastSearch;
    for (const at of outermostCallsIn(body)) {
      if (sendsHttpResponse(at) && findInExpr(uncommittedWriteSearch(code, repo, insertsOrChangesRows), code, file, body))
        found.push({ kind: 'answered in transaction', body, at });
      const does = findCacheClear(code, file, at) ?? findInExpr(ownCacheClearSearch, code, file, at);
      const told = does ? undefined : findInExpr(telling, code, file, at);
      if (!does && !told) continue;
      // Ignore inserts for an invalidation: a new row is unlikely to be cached yet.
      const matters = does ? changesExistingRows : insertsOrChangesRows;
      const isHeld = (e: Expr | undefined) => e && findInExpr(uncommittedWriteSearch(code, repo, matters), code, file, e);
      const writesInStep = (step: Call) => (step.name === 'run' ? isHeld(step.args[2]) : matters(step));
      const isEarly = findInExpr(rowWriteSearch, code, file, at) ? isHeld(at) : isHeld(body) || steps.some(writesInStep);
      if (!isEarly || (does && reported.has(calledFunction(file, at)))) continue;
      if (does) found.push({ kind: 'cleared in transaction', body, at, does });
      else if (told) found.push({ kind: 'told in transaction', body, at, does: told });
    }
  }
  return found;
}

/** Whether the call sends the HTTP response, such as `render(conn, :show)` or `json(conn, …)`. */
export const sendsHttpResponse = ({ name, args: [conn] }: Call): boolean =>
  /^(?:send_resp|send_file|send_download|render|json|text|html|redirect)$/.test(name) && conn !== undefined && isPlugConn(conn);

/** Whether `e` is `conn`, or a pipeline that starts with it, such as `conn |> put_status(201)`. */
const isPlugConn = (e: Expr): boolean => isVariable(e, 'conn') || (e.kind === 'call' && e.args[0] !== undefined && isPlugConn(e.args[0]));

export interface Transaction {
  readonly body: Expr;
  /** The steps of the `Ecto.Multi` that the body belongs to. */
  readonly steps: readonly Call[];
  /** The repo module, or an empty string if unknown. */
  readonly repo: string;
}

/** Returns the file's transactions, one per body: a capture such as `&forget/2` passed to several of them counts once. */
function transactionsIn(file: FileFacts): Iterable<Transaction> {
  const bodyOf = (fun: Capture): Expr | undefined => {
    const module = moduleOf(file, fun);
    return module && module.name === fun.module ? findFunction(module, fun.name, fun.arity)?.clauses.at(-1)?.clause.body : undefined;
  };
  return new Map(
    collect(file.exprs, (e) => (e.kind === 'call' ? transactionOf(file, e, bodyOf) : [])).map((each) => [each.body, each]),
  ).values();
}

/** Parses `Repo.transaction(fn -> … end)` or `Ecto.Multi.run(multi, :name, fn repo, changes -> … end)`. Empty for other calls. */
export function transactionOf(file: FileFacts, call: Call, bodyOf?: (fun: Capture) => Expr | undefined): readonly Transaction[] {
  const isStep = call.module === 'Ecto.Multi' && call.name === 'run';
  const fun = isStep ? call.args[2] : isTransaction(call) ? call.args[0] : undefined;
  const body = fun?.kind === 'fn' ? fun.clauses[0]?.body : fun?.kind === 'capture' ? bodyOf?.(fun) : undefined;
  if (!body) return [];
  if (!isStep) return [{ body, steps: [], repo: call.module ?? '' }];
  let last = call;
  for (let at = parentOf(file, last); at?.kind === 'call' && at.args[0] === last; at = parentOf(file, at)) last = at;
  const steps: Call[] = [];
  for (let at: Expr | undefined = last; at?.kind === 'call'; at = at.args[0]) steps.push(at);
  return [{ body, steps: steps.filter(({ module }) => module === 'Ecto.Multi'), repo: steps.find(isTransaction)?.module ?? '' }];
}

const isTransaction = (call: Call): boolean => isRepoCall(call) && /^transact(?:ion(?:_\w+)?)?$/.test(call.name);

export function outermostCallsIn(code: Expr): readonly Call[] {
  return code.kind === 'call' ? [code] : children(code).flatMap(outermostCallsIn);
}

function clearedBeforeWrite(file: FileFacts, code: Code): readonly PreCommitEffect[] {
  return functionsIn(file).flatMap((def) =>
    def.clauses.flatMap(({ clause }): PreCommitEffect[] => {
      if (!code.mayReachFrom(sourceOf(file), def.name, rowChangeSearch.word, 1)) return [];
      const calls = outermostCallsIn(clause.body);
      const clearing = calls.flatMap((at) => {
        const does = findCacheClear(code, file, at);
        // A call that also writes a row is invalidating for that write, not for a later one.
        return does && !findInExpr(rowWriteSearch, code, file, at) && !clearsConstantKey(at, does)
          ? { at, does, cache: cacheChangedBy(code, does) }
          : [];
      });
      const writing =
        clearing.length > 0
          ? calls.filter((call) => findInExpr(rowChangeSearch, code, file, call, 1) && !findCacheClear(code, file, call))
          : [];
      const last = writing.at(-1);
      const after = clearing.filter(({ at }) => last && precedes(file, last, at));
      const caches = new Set(clearing.map(({ cache }) => cache));
      const writesFor = new Map([...caches].map((cache) => [cache, writing.filter((write) => mayHoldRowsOf(code, file, cache, write))]));
      const early = clearing.find(
        (each) =>
          writesFor.get(each.cache)?.some((write) => precedes(file, each.at, write) && shareArgumentVariable(file, each.at, write)) &&
          !after.some((late) => clearsAgain(file, each, late)),
      );
      return early ? [{ kind: 'cleared before write', ...early, write: last }] : [];
    }),
  );
}

interface CacheClear {
  readonly at: Call;
  readonly does: CallSite;
}

/** Whether the call reaches a helper that deletes a constant key, which is unrelated to the call's arguments. */
function clearsConstantKey(at: Call, does: CallSite): boolean {
  const [, key] = stepAt(does).args;
  return !isSiteOfCall(does, at) && key?.constant !== undefined;
}

/** Whether `late` repeats the invalidation `early`: it reaches the same call, or clears the same cache. */
function clearsAgain(file: FileFacts, early: CacheClear, late: CacheClear): boolean {
  if (early.does.function === late.does.function && early.does.at === late.does.at) return true;
  const [cache, other] = [early, late].map(({ does, at }) => (isSiteOfCall(does, at) ? at.args[0] : undefined));
  return cache !== undefined && other !== undefined && sameValue(file, cache, other);
}

/**
 * Returns the schemas that a write changes: those its callee names, and the source of its first argument, as in `Visit |> where(…) |>
 * Repo.delete_all()`.
 */
function schemasChangedBy(code: Code, file: FileFacts, write: Call): ReadonlySet<string> {
  const site = callSiteOf(file, write);
  const named = [schemaOf(file, write.args[0]) ?? ''];
  return new Set([
    ...filterSchemaNames(code, named),
    ...(site ? schemasAffectedByCall(code, stepAt(site), new Set(['changes rows'])) : []),
  ]);
}

const schemasByCache = onceForName<readonly string[]>();

/** Whether the cache may hold rows that the write changes. False only if the schemas of both are known and disjoint. */
function mayHoldRowsOf(code: Code, file: FileFacts, cache: string | undefined, write: Call): boolean {
  const schemasRead = (fn: Summary) => [...schemasAffectedByFunction(code, fn, new Set(['reads rows']))];
  const held = cache ? schemasByCache(code, cache, () => [...new Set(cacheContentsOf(code, cache).fillers.flatMap(schemasRead))]) : [];
  if (held.length === 0) return true;
  const written = schemasChangedBy(code, file, write);
  return written.size === 0 || held.some((schema) => written.has(schema));
}

/** Whether the arguments of the two calls derive from a common variable. */
function shareArgumentVariable(file: FileFacts, a: Call, b: Call): boolean {
  const behind = bindingsBehind(b, file);
  return [...bindingsBehind(a, file)].some((binding) => behind.has(binding));
}

const bindingsBehind = onceFor((call: Call, file: FileFacts): ReadonlySet<Binding> => {
  // Skip foreign key comparisons such as `role.user_id == ^id`: they select a different row than `id` does.
  const refers = (e: Expr) => e.kind === 'binary' && [e.left, e.right].some((side) => side.kind === 'field' && side.name.endsWith('_id'));
  const parts = [...reachedFrom(call.args, (e) => (refers(e) ? [] : inputsOf(file, e)))];
  return new Set(parts.flatMap((e) => (e.kind === 'variable' && !behaviourFromParameter(e) && bindingOf(file, e)) || []));
});
