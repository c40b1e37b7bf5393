/** Which processes run a call: the callbacks that lead to it, through the whole project. */

import { type FileFacts, type ModuleDef, moduleOf, ownCallsTo } from '../../elixir/facts';
import { type Call, type Capture, type Expr, isAtom } from '../../elixir/ir';
import { apart } from '../../elixir/step-budget';
import { knownBehaviours } from '../../libraries/functions';
import type { Place } from '../../text/positions';
import { type CallSite, callSiteOf, maxFunctions, runsElsewhere, stepAt, summaryAround } from '../calls/call-graph';
import { byFunction, waysTo } from '../solver/ways';
import { isBeside } from '../sources/file-role';
import { type Code, codeAround, onceForSummary } from '../summaries/project-code';
import type { Summary } from '../summaries/summary';

/** Where a process enters the code of the project on its way to a call. */
export interface Entry {
  /** `callback`: of `function.behaviour`. `task`: started in `function`. `uncalled`: nothing calls `function`. `unknown`: too many functions lead there. */
  readonly kind: 'callback' | 'task' | 'uncalled' | 'unknown';
  readonly function: Summary;
  /** The calls from `function` down to the function that was asked about. */
  readonly through: readonly CallSite[];
}

const known = onceForSummary<readonly Entry[]>();

/** The nearest first. */
export function entriesOf(code: Code, site: CallSite | undefined): readonly Entry[] {
  if (!site) return [];
  if (runsElsewhere(stepAt(site))) return [{ kind: 'task', function: site.function, through: [] }];
  return entriesOfFunction(code, site.function);
}

/** Whether the call stands in a function that is handed to another process. */
export function isInTask(file: FileFacts, call: Call | Capture): boolean {
  const site = callSiteOf(file, call);
  return site !== undefined && runsElsewhere(stepAt(site));
}

export const entriesOfFunction = (code: Code, fn: Summary): readonly Entry[] =>
  known(code, fn, '', () => apart(() => [...findEntries(code, fn)]));

function* findEntries(code: Code, fn: Summary): Iterable<Entry> {
  const start = { function: fn, at: 0 };
  const isTask = (site: CallSite): boolean => site !== start && runsElsewhere(stepAt(site));
  const stopAt = (site: CallSite) => isTask(site) || site.function.behaviour !== undefined || undefined;
  const entered = new Set<Summary>();
  for (const { site, path, end } of waysTo([start], { ...byFunction(code), stopAt, limits: { functions: maxFunctions } })) {
    if (!end || (!isTask(site) && entered.has(site.function))) continue;
    const kind = isTask(site) ? 'task' : end === 'found' ? 'callback' : end === 'limit' ? 'unknown' : 'uncalled';
    if (kind !== 'task') entered.add(site.function);
    yield { kind, function: site.function, through: path.slice(0, -1) };
  }
}

const behaviourOf = ({ behaviour = '' }: Summary) => knownBehaviours.get(behaviour);

export const takesRequest = (fn: Summary): boolean => behaviourOf(fn)?.per === 'request';

/** What the process ends with: `request`, `LiveView`, `connection`, `job`. Undefined for one that may stay. */
export function lifetimeOf({ kind, function: fn }: Entry): string | undefined {
  const per = kind === 'callback' ? behaviourOf(fn)?.per : undefined;
  // `init` prepares the options for all requests.
  return per === 'pool' || (per === 'request' && fn.callback?.endsWith('.init/1')) ? undefined : per;
}

/** Whether it is seen that several processes run the call at once. */
export const isRunByMany = (code: Code, file: FileFacts, call: Call): boolean =>
  entriesOf(code, callSiteOf(file, call)).some((entry) => lifetimeOf(entry) !== undefined || behaviourOf(entry.function)?.per === 'pool');

/** Whether only the callbacks of its own module's process run an expression: no other code can get there. */
export function isInOwnProcess(file: FileFacts, e: Expr): boolean {
  const start = summaryAround(file, e);
  const mayBeOwn = start && (start.isPrivate || start.callback !== undefined);
  const entries = mayBeOwn ? entriesOfFunction(codeAround(file, undefined), start) : [];
  const isOwn = ({ kind, function: fn, through }: Entry): boolean =>
    kind === 'callback' &&
    fn.callback !== undefined &&
    behaviourOf(fn)?.isProcess === true &&
    [start, ...through.map((call) => call.function)].every((each) => each === fn || each?.isPrivate);
  return entries.length > 0 && entries.every(isOwn);
}

/** Whether a person runs the function: it is in a script, a seed, a Mix task or the main module of an escript. */
export function isRunByHand(code: Code, { path, module }: Summary): boolean {
  if (isBeside(path) || module.startsWith('Mix.Tasks.') || code.moduleNamed(module)?.uses.some((use) => use.module === 'Mix.Task'))
    return true;
  return code.gather(['use Mix.Project', 'main_module'], escriptsIn).includes(module);
}

const escriptsIn = (file: FileFacts): readonly string[] =>
  file.exprs.flatMap((e) => (e.kind === 'pair' && isAtom(e.key, 'main_module') && e.value.kind === 'alias' ? e.value.name : []));

/** Whether its names say that a person runs the code, once: a task of Mix, a migration of data. */
export function isOneOff(file: FileFacts, e: Expr): boolean {
  const fn = summaryAround(file, e);
  return fn !== undefined && /^Mix\.|[Mm]igrat/.test(`${fn.module}.${fn.name}`);
}

export interface Waiter extends Place {
  /** `process`: a callback runs the call, and all that is in the mailbox waits too. `request`: one of HTTP. */
  readonly kind: 'process' | 'request';
  readonly callback: string;
}

/** Who hangs while a call waits, where that can be seen. */
export function waiterOf(code: Code, file: FileFacts, call: Call): Waiter | undefined {
  for (const { function: fn } of entriesOf(code, callSiteOf(file, call)).filter(({ kind }) => kind === 'callback')) {
    const kind = takesRequest(fn) ? 'request' : behaviourOf(fn)?.isProcess ? 'process' : undefined;
    if (kind) return { kind, callback: fn.name, path: fn.path, range: fn.places.name };
  }
  return undefined;
}

/** Whether it may be a callback of a behaviour that is not known: then nothing tells how many processes run it. */
export const mayBeCallback = (file: FileFacts, e: Expr): boolean =>
  summaryAround(file, e)?.isPrivate === false && moduleOf(file, e)?.behaviours.some((name) => !knownBehaviours.has(name)) === true;

/** Where the process of the module begins to trap exits. */
export const exitTrapOf = (file: FileFacts, module: ModuleDef): Call | undefined =>
  ownCallsTo(file, ['Process.flag/2', ':erlang.process_flag/2'], module).find(
    ({ args }) => isAtom(args[0], 'trap_exit') && isAtom(args[1], 'true'),
  );
