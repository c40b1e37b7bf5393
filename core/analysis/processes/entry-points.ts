/** Which processes run a call: the callbacks that lead to it, through the whole project. */

import { type FileFacts, type ModuleDef, moduleOf, ownCallsTo } from '../../elixir/facts';
import { type Call, type Capture, type Expr, isAtom } from '../../elixir/ir';
import { apart } from '../../elixir/step-budget';
import { knownBehaviours } from '../../libraries/functions';
import type { Place } from '../../text/positions';
import { callersOfFunction, maxFunctions, runsElsewhere, type Spot, spotOf, stepAt, summaryAround } from '../calls/call-graph';
import { type Code, codeAround, onceForSummary } from '../summaries/project-code';
import type { Summary } from '../summaries/summary';

/** Where a process enters the code of the project on its way to a call. */
export interface Entry {
  /** `callback`: of `by.behaviour`. `task`: started in `by`. `uncalled`: nothing calls `by`. `unknown`: too many functions lead there. */
  readonly kind: 'callback' | 'task' | 'uncalled' | 'unknown';
  readonly by: Summary;
  /** The calls from `by` down to the function that was asked about. */
  readonly through: readonly Spot[];
}

const known = onceForSummary<readonly Entry[]>();

/** The nearest first. */
export function entriesOf(code: Code, spot: Spot | undefined): readonly Entry[] {
  if (!spot) return [];
  if (runsElsewhere(stepAt(spot))) return [{ kind: 'task', by: spot.by, through: [] }];
  return entriesOfFunction(code, spot.by);
}

/** Whether the call stands in a function that is handed to another process. */
export function isInTask(file: FileFacts, call: Call | Capture): boolean {
  const spot = spotOf(file, call);
  return spot !== undefined && runsElsewhere(stepAt(spot));
}

export const entriesOfFunction = (code: Code, by: Summary): readonly Entry[] =>
  known(code, by, '', () => apart(() => [...findEntries(code, by)]));

function* findEntries(code: Code, start: Summary): Iterable<Entry> {
  const ways = new Map<Summary, readonly Spot[]>([[start, []]]);
  let looked = 0;
  for (const [by, through] of ways) {
    if (by.behaviour !== undefined) yield { kind: 'callback', by, through };
    else if (++looked > maxFunctions) yield { kind: 'unknown', by, through };
    else {
      const callers = callersOfFunction(code, by);
      if (callers.length === 0) yield { kind: 'uncalled', by, through };
      for (const caller of callers) {
        if (runsElsewhere(stepAt(caller))) yield { kind: 'task', by: caller.by, through: [caller, ...through] };
        else if (!ways.has(caller.by)) ways.set(caller.by, [caller, ...through]);
      }
    }
  }
}

const behaviourOf = ({ behaviour = '' }: Summary) => knownBehaviours.get(behaviour);

export const takesRequest = (by: Summary): boolean => behaviourOf(by)?.per === 'request';

/** What the process ends with: `request`, `LiveView`, `connection`, `job`. Undefined for one that may stay. */
export function lifetimeOf({ kind, by }: Entry): string | undefined {
  const per = kind === 'callback' ? behaviourOf(by)?.per : undefined;
  // `init` prepares the options for all requests.
  return per === 'pool' || (per === 'request' && by.callback?.endsWith('.init/1')) ? undefined : per;
}

/** Whether it is seen that several processes run the call at once. */
export const isRunByMany = (code: Code, file: FileFacts, call: Call): boolean =>
  entriesOf(code, spotOf(file, call)).some((entry) => lifetimeOf(entry) !== undefined || behaviourOf(entry.by)?.per === 'pool');

/** Whether only the callbacks of its own module's process run an expression: no other code can get there. */
export function isInOwnProcess(file: FileFacts, e: Expr): boolean {
  const start = summaryAround(file, e);
  const mayBeOwn = start && (start.isPrivate || start.callback !== undefined);
  const entries = mayBeOwn ? entriesOfFunction(codeAround(file, undefined), start) : [];
  const isOwn = ({ kind, by, through }: Entry): boolean =>
    kind === 'callback' &&
    by.callback !== undefined &&
    behaviourOf(by)?.isProcess === true &&
    [start, ...through.map((call) => call.by)].every((each) => each === by || each?.isPrivate);
  return entries.length > 0 && entries.every(isOwn);
}

/** Whether its names say that a person runs the code, once: a task of Mix, a migration of data. */
export function isOneOff(file: FileFacts, e: Expr): boolean {
  const by = summaryAround(file, e);
  return by !== undefined && /^Mix\.|[Mm]igrat/.test(`${by.module}.${by.name}`);
}

export interface Waiter extends Place {
  /** `process`: a callback runs the call, and all that is in the mailbox waits too. `request`: one of HTTP. */
  readonly kind: 'process' | 'request';
  readonly callback: string;
}

/** Who hangs while a call waits, where that can be seen. */
export function waiterOf(code: Code, file: FileFacts, call: Call): Waiter | undefined {
  for (const { by } of entriesOf(code, spotOf(file, call)).filter(({ kind }) => kind === 'callback')) {
    const kind = takesRequest(by) ? 'request' : behaviourOf(by)?.isProcess ? 'process' : undefined;
    if (kind) return { kind, callback: by.name, path: by.path, range: by.places.name };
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
