/** Finds which processes run a call, by following its callers up to callbacks and tasks across the project. */

import { type FileFacts, type ModuleDef, moduleOf, ownCallsTo } from '../../elixir/facts';
import { type Call, type Capture, type Expr, isAtom } from '../../elixir/ir';
import { withSeparateBudget } from '../../elixir/step-budget';
import { knownBehaviours } from '../../libraries/functions';
import type { Place } from '../../text/positions';
import { type CallSite, callSiteOf, maxFunctionsVisited, runsInOtherProcess, stepAt, summaryAround } from '../calls/call-graph';
import { callPathsTo, projectCallersByFunction } from '../solver/call-paths';
import { isTestOrScript } from '../sources/file-role';
import { type Code, codeAround, onceForSummary } from '../summaries/project-code';
import type { Summary } from '../summaries/summary';

/** A place where a process starts to run project code that leads to a call. */
export interface ProcessEntryPoint {
  /**
   * - `callback`: `function` is a callback of its `behaviour`.
   * - `task`: `function` spawns the process.
   * - `uncalled`: nothing calls `function`.
   * - `unknown`: the search reached its limit.
   */
  readonly kind: 'callback' | 'task' | 'uncalled' | 'unknown';
  readonly function: Summary;
  /** The calls from `function` down to the function that was asked about. */
  readonly through: readonly CallSite[];
}

const entryPointsMemo = onceForSummary<readonly ProcessEntryPoint[]>();

/** Returns the entry points that lead to a call, nearest first. */
export function entryPointsOf(code: Code, site: CallSite | undefined): readonly ProcessEntryPoint[] {
  if (!site) return [];
  if (runsInOtherProcess(stepAt(site))) return [{ kind: 'task', function: site.function, through: [] }];
  return entryPointsOfFunction(code, site.function);
}

/** Whether the call is in a closure that is passed to another process. */
export function isInTask(file: FileFacts, call: Call | Capture): boolean {
  const site = callSiteOf(file, call);
  return site !== undefined && runsInOtherProcess(stepAt(site));
}

export const entryPointsOfFunction = (code: Code, fn: Summary): readonly ProcessEntryPoint[] =>
  entryPointsMemo(code, fn, '', () => withSeparateBudget(() => [...findEntryPoints(code, fn)]));

function* findEntryPoints(code: Code, fn: Summary): Iterable<ProcessEntryPoint> {
  const start = { function: fn, at: 0 };
  const isTask = (site: CallSite): boolean => site !== start && runsInOtherProcess(stepAt(site));
  const stopAt = (site: CallSite) => isTask(site) || site.function.behaviour !== undefined || undefined;
  const entered = new Set<Summary>();
  for (const { site, path, end } of callPathsTo([start], {
    ...projectCallersByFunction(code),
    stopAt,
    limits: { functions: maxFunctionsVisited },
  })) {
    if (!end || (!isTask(site) && entered.has(site.function))) continue;
    const kind = isTask(site) ? 'task' : end === 'found' ? 'callback' : end === 'limit' ? 'unknown' : 'uncalled';
    if (kind !== 'task') entered.add(site.function);
    yield { kind, function: site.function, through: path.slice(0, -1) };
  }
}

const behaviourOf = ({ behaviour = '' }: Summary) => knownBehaviours.get(behaviour);

export const isRequestHandler = (fn: Summary): boolean => behaviourOf(fn)?.per === 'request';

/** Returns the unit that the process lives for: `request`, `LiveView`, `connection` or `job`. Undefined if it may be long-lived. */
export function lifetimeOf({ kind, function: fn }: ProcessEntryPoint): string | undefined {
  const per = kind === 'callback' ? behaviourOf(fn)?.per : undefined;
  // A plug's `init/1` does not run per request: it prepares the options for all of them.
  return per === 'pool' || (per === 'request' && fn.callback?.endsWith('.init/1')) ? undefined : per;
}

/** Whether several processes are known to run the call concurrently. */
export const isRunByMany = (code: Code, file: FileFacts, call: Call): boolean =>
  entryPointsOf(code, callSiteOf(file, call)).some(runsConcurrently);

/** Whether several processes run the entry point at once: requests, jobs or the workers of a pool. */
export const runsConcurrently = (entry: ProcessEntryPoint): boolean =>
  lifetimeOf(entry) !== undefined || behaviourOf(entry.function)?.per === 'pool';

/** Whether `e` is in a callback of a process, or in a private function that only such callbacks reach through private functions. */
export function isInOwnProcess(file: FileFacts, e: Expr): boolean {
  const start = summaryAround(file, e);
  const mayBeOwn = start && (start.isPrivate || start.callback !== undefined);
  const entries = mayBeOwn ? entryPointsOfFunction(codeAround(file, undefined), start) : [];
  const isOwn = ({ kind, function: fn, through }: ProcessEntryPoint): boolean =>
    kind === 'callback' &&
    fn.callback !== undefined &&
    behaviourOf(fn)?.isProcess === true &&
    [start, ...through.map((call) => call.function)].every((each) => each === fn || each?.isPrivate);
  return entries.length > 0 && entries.every(isOwn);
}

/** Whether the function is run manually: it is in a test, a script, a Mix task or the main module of an escript. */
export function isRunByHand(code: Code, { path, module }: Summary): boolean {
  if (isTestOrScript(path) || module.startsWith('Mix.Tasks.') || code.moduleNamed(module)?.uses.some((use) => use.module === 'Mix.Task'))
    return true;
  return code.gather(['use Mix.Project', 'main_module'], escriptsIn).includes(module);
}

const escriptsIn = (file: FileFacts): readonly string[] =>
  file.exprs.flatMap((e) => (e.kind === 'pair' && isAtom(e.key, 'main_module') && e.value.kind === 'alias' ? e.value.name : []));

/** Whether the module or function name suggests code that is run once, manually: a Mix task or a data migration. */
export function isOneOff(file: FileFacts, e: Expr): boolean {
  const fn = summaryAround(file, e);
  return fn !== undefined && /^Mix\.|[Mm]igrat/.test(`${fn.module}.${fn.name}`);
}

export interface BlockedCaller extends Place {
  /** `process`: a server callback blocks, and with it the whole mailbox. `request`: an HTTP request blocks. */
  readonly kind: 'process' | 'request';
  readonly callback: string;
}

/** Returns the server callback or request handler that blocks while the call waits, if one is known. */
export function blockedCallerOf(code: Code, file: FileFacts, call: Call): BlockedCaller | undefined {
  for (const { function: fn } of entryPointsOf(code, callSiteOf(file, call)).filter(({ kind }) => kind === 'callback')) {
    const kind = isRequestHandler(fn) ? 'request' : behaviourOf(fn)?.isProcess ? 'process' : undefined;
    if (kind) return { kind, callback: fn.name, path: fn.path, range: fn.places.name };
  }
  return undefined;
}

/** Whether `e` is in a public function of a module with an unknown behaviour, so any number of processes may run it. */
export const mayBeCallback = (file: FileFacts, e: Expr): boolean =>
  summaryAround(file, e)?.isPrivate === false && moduleOf(file, e)?.behaviours.some((name) => !knownBehaviours.has(name)) === true;

/** Returns the module's `Process.flag(:trap_exit, true)` call. */
export const exitTrapOf = (file: FileFacts, module: ModuleDef): Call | undefined =>
  ownCallsTo(file, ['Process.flag/2', ':erlang.process_flag/2'], module).find(
    ({ args }) => isAtom(args[0], 'trap_exit') && isAtom(args[1], 'true'),
  );
