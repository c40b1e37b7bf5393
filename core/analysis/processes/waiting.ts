/** Decides whether a call that hangs blocks anyone, from the process that runs it and any timeout on that process. */

import type { FileFacts } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import type { Place } from '../../text/positions';
import { type CallSite, callSiteOf, placeOf, runsArgumentAs, runsInOtherProcess, stepAt } from '../calls/call-graph';
import { everyCallPath, projectCallers } from '../solver/call-paths';
import { type Code, onceForSummary } from '../summaries/project-code';
import type { Step } from '../summaries/summary';
import { isRunByHand } from './entry-points';

const waitLimitMemo = onceForSummary<CallSite | undefined>();

/** Returns why nobody waits forever for the call, or undefined unless every call path has such a reason. */
export function waitLimitOf(code: Code, file: FileFacts, call: Call): (Place & { readonly message: string }) | undefined {
  const start = callSiteOf(file, call);
  if (!start) return undefined;
  const stopAt = (site: CallSite): boolean | undefined => {
    const { function: fn } = site;
    // A recursive function may be the loop of a long-lived process.
    const mayStay = fn.behaviour !== undefined || fn.steps.some(({ calls }) => calls === `${fn.module}.${fn.name}`);
    return waitLimitReasonAt(code, site) !== undefined || (mayStay || isInOwnTask(code, site) ? false : undefined);
  };
  const { clause, under } = stepAt(start);
  const above = () => everyCallPath(start, { ...projectCallers(code), stopAt, limits: { hops: 3 } }).found;
  const found = stopAt(start) ? start : waitLimitMemo(code, start.function, `${clause} ${under}`, above);
  const message = found && waitLimitReasonAt(code, found);
  return found && message !== undefined ? { message, ...placeOf(found) } : undefined;
}

function waitLimitReasonAt(code: Code, site: CallSite): string | undefined {
  const { function: fn } = site;
  if (isRunByHand(code, fn)) return 'A person runs this by hand, and can interrupt it.';
  if (fn.callback === 'GenServer.terminate/2') return 'The shutdown timeout of its supervisor bounds this.';
  if (!isInOwnTask(code, site)) return undefined;
  const { under, clause } = stepAt(site);
  if (!under.some((name) => /^Task\.(?:Supervisor\.)?async/.test(name))) return 'This runs in a process of its own, which nobody awaits.';
  return fn.steps.some((step) => step.clause === clause && awaitsForever(step)) ? undefined : 'This runs in a task with a timeout.';
}

/** Whether the call runs in a spawned process, also through a project function that spawns its argument. */
const isInOwnTask = (code: Code, site: CallSite): boolean =>
  runsInOtherProcess(stepAt(site)) || stepAt(site).under.some((name) => runsArgumentAs(code, name, 'another process'));

const awaitsForever = ({ calls, args }: Step): boolean =>
  /^Task\.(?:await|yield|(?:Supervisor\.)?async_stream)/.test(calls) &&
  args.slice(1).some(({ constant, options }) => (options?.timeout ?? constant) === ':infinity');
