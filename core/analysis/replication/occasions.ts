/** Finds the code that a process runs when a node connects, or again and again on a timer. */

import { withSeparateBudget } from '../../elixir/step-budget';
import { type CallSite, calleesOf, callSitesInFunction, libraryEntryOf, stepAt } from '../calls/call-graph';
import { keyedList } from '../calls/keyed-list';
import { lifetimeOf } from '../processes/entry-points';
import { type Code, onceForName } from '../summaries/project-code';
import type { Step, Summary } from '../summaries/summary';
import { isRetryTimer } from './call-context';
import { type Handler, handlersOf } from './handlers';
import { constantsPassedBy, passesTag, type Work, type WorkSearch, workFrom } from './work';

/**
 * An occasion is code that runs without a request, and so may repair a copy: a `handle_info({:nodeup, _}, state)`, or the clause that a
 * repeated `Process.send_after(self(), :sync, 60_000)` triggers. It includes what that code calls.
 */
export interface Occasion extends Work {
  readonly on: 'reconnect' | 'timer';
  readonly module: string;
}

/** False for the callbacks of LiveViews and channels, which do not run on every node. */
export const isLongLived = (fn: Summary): boolean => lifetimeOf({ kind: 'callback', function: fn, through: [] }) === undefined;

/** Returns the modules with an occasion that `search` accepts. */
export const modulesWithOccasions = (code: Code, search: WorkSearch): readonly string[] =>
  code
    .filesWith([/nodeup|send_after|start_timer|(?:send|apply)_interval|\.sleep\b/])
    .flatMap(({ modules }) => modules.map(({ name }) => name))
    .filter((module) => startsOf(code, module).some(({ first }) => withSeparateBudget(() => search(code, first, module))));

const occasionsMemo = onceForName<readonly Occasion[]>();

export const occasionsOf = (code: Code, module: string): readonly Occasion[] =>
  occasionsMemo(code, module, () =>
    withSeparateBudget(() => startsOf(code, module).map(({ on, first }) => ({ on, module, ...workFrom(code, first) }))),
  );

/** The code with which an occasion begins. */
interface Start {
  readonly on: Occasion['on'];
  readonly first: Partial<Work>;
}

const startsMemo = onceForName<readonly Start[]>();

const startsOf = (code: Code, module: string): readonly Start[] =>
  startsMemo(code, module, () => withSeparateBudget(() => findStarts(code, module)));

function findStarts(code: Code, module: string): readonly Start[] {
  const functions = code.functionsOf(module);
  if (functions.some((fn) => fn.name === 'handle_info' && !isLongLived(fn))) return [];
  const sites = functions.flatMap(callSitesInFunction);
  const sitesPassing = keyedList(sites, constantsPassedBy);
  const isTimer = (step: Step): boolean => libraryEntryOf(code, step)?.does === 'repeats';
  const schedules = (site: CallSite, { tags }: Handler): boolean =>
    passesTag(site, tags) && (isTimer(stepAt(site)) || calleesOf(code, stepAt(site)).some(({ steps }) => steps.some(isTimer)));
  const repeats = (handler: Handler): boolean => {
    const timers = sitesPassing(handler.tags).filter((site) => schedules(site, handler));
    if (handler.tags.includes(':timeout') || timers.some((site) => stepAt(site).calls.endsWith('interval'))) return true;
    const skips = (site: CallSite): boolean => site.function.module !== module || isRetryTimer(code, site);
    return timers.length > 0 && workFrom(code, { handlers: [handler] }, { skips }).sites.some((site) => schedules(site, handler));
  };
  const watchesGroup = sites.some((site) => stepAt(site).calls.startsWith(':pg.monitor'));
  const occasion = (on: Occasion['on'], first: Partial<Work>): Start => ({ on, first });
  return [
    ...handlersOf(code, module).flatMap((handler) => {
      if (handler.needsEmptyState) return [];
      if (handler.tags.includes(':nodeup') || (watchesGroup && handler.tags.includes(':join')))
        return occasion('reconnect', { handlers: [handler] });
      return handler.name === 'handle_info' && repeats(handler) ? occasion('timer', { handlers: [handler] }) : [];
    }),
    ...sites.filter((site) => stepAt(site).under.includes(':timer.apply_interval')).map((site) => occasion('timer', { sites: [site] })),
    ...functions.filter((fn) => isSleepingLoop(code, fn)).map((fn) => occasion('timer', { sites: callSitesInFunction(fn) })),
  ];
}

const isSleepingLoop = (code: Code, fn: Summary): boolean =>
  fn.heads.length === 1 &&
  fn.steps.at(-1)?.calls === `${fn.module}.${fn.name}` &&
  callSitesInFunction(fn).some((site) => /^(?:Process|:timer)\.sleep$/.test(stepAt(site).calls) && !isRetryTimer(code, site));
