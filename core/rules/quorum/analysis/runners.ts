/** Finds whether a process or a timer runs a step of an election. */

import { calleesOf, callSiteOf, maxFunctionsVisited, runsInOtherProcess, stepAt, summaryAround } from '../../../analysis/calls/call-graph';
import { projectCallersByFunction, someCallPath } from '../../../analysis/solver/call-paths';
import type { Code } from '../../../analysis/summaries/project-code';
import type { CallSite, Summary } from '../../../analysis/summaries/summary';
import type { FileFacts } from '../../../elixir/facts';
import { callsBelow, type Expr } from '../../../elixir/ir';
import { runsInServer } from './takeovers';

/** Whether a callback, a task, a timer or a loop of the project leads to `e`. True if there are too many callers to follow. */
export function isRunByProcess(code: Code, file: FileFacts, e: Expr): boolean {
  const sites = callsBelow(e).flatMap((call) => callSiteOf(file, call) ?? []);
  if (runsInServer(file, e) || sites.some(isSpawned)) return true;
  const fn = summaryAround(file, e);
  if (!fn) return false;
  const start = { function: fn, at: 0 };
  const stopAt = (site: CallSite) => (site !== start && isSpawned(site)) || isEntered(code, site.function) || undefined;
  return someCallPath(start, { ...projectCallersByFunction(code), stopAt, limits: { functions: maxFunctionsVisited } }).answer !== 'no';
}

const isSpawned = (site: CallSite): boolean => runsInOtherProcess(stepAt(site)) || stepAt(site).under.includes(':timer.apply_interval');

/** Whether the function is a callback or a loop, or is handed to something that runs it, such as a scheduler's `{Module, :name, []}`. */
const isEntered = (code: Code, fn: Summary): boolean =>
  fn.behaviour !== undefined ||
  fn.steps.some((step) => calleesOf(code, step).includes(fn)) ||
  (!fn.isPrivate && (code.moduleNamed(fn.module)?.hasUnknownCallbacks === true || code.isNamedAsValue(fn.module, fn.name)));
