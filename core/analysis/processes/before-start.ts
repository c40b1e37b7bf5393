/** Finds setup code: calls that run once, and return before a server is started. */

import { enclosing, exprsIn, type FileFacts, functionClauseOf, groupBy } from '../../elixir/facts';
import { type Expr, labelOf } from '../../elixir/ir';
import type { LibraryEffect } from '../../libraries/library';
import {
  type CallSite,
  calleesOf,
  callersOf,
  leadsToEffect,
  maxCallDepth,
  maxFunctionsVisited,
  runsInOtherProcess,
  stepAt,
} from '../calls/call-graph';
import { everyCallPath } from '../solver/call-paths';
import { patternIds } from '../summaries/field-writes';
import type { Code } from '../summaries/project-code';
import type { Step } from '../summaries/summary';
import { hasOneDynamicStart, instancesOf } from './instances';

/** Whether every path to the call comes from the server's callbacks, or from setup code that starts the server afterwards. */
export const runsInOrBeforeServer = (code: Code, call: CallSite, server: string): boolean =>
  isOnEveryPath(code, call, (site) => {
    const { module, behaviour } = site.function;
    if (module === server && behaviour !== undefined) return true;
    return isOnEveryPath(code, site, (each) => runsOnce(code, each)) && precedesStart(code, site, server);
  }) && hasOneDynamicStart(code, server);

/** Follows the callers within one process. */
function isOnEveryPath(code: Code, call: CallSite, test: (site: CallSite) => boolean): boolean {
  const stopAt = (site: CallSite): boolean | undefined => {
    if (runsInOtherProcess(stepAt(site))) return false;
    return test(site) || (site.function.behaviour === undefined ? undefined : false);
  };
  return (
    everyCallPath(call, { callers: (site) => callersOf(code, site), stopAt, limits: { functions: maxFunctionsVisited } }).found !==
    undefined
  );
}

/** Whether the call is in `init` of a single server, or in the clause for a message that only `init` sends. */
function runsOnce(code: Code, site: CallSite): boolean {
  const { module, name, heads, callback } = site.function;
  if (callback === undefined || !/^(?:init|handle_info|handle_continue)$/.test(name) || instancesOf(code, module)?.isKeyed !== false)
    return false;
  const tag = heads[stepAt(site).clause]?.[0];
  return name === 'init' || code.gatherAt(module, setupMessagesIn).includes(`${module} ${tag}`);
}

/** Returns `Module :atom` for each atom that only the module's `init` uses as a value, other than for a repeating timer. */
const setupMessagesIn = (file: FileFacts): readonly string[] =>
  file.modules.flatMap((module) => {
    const atoms = exprsIn(file, module).filter((e) => e.kind === 'atom' && !patternIds(file).has(e.id));
    const isSetup = (e: Expr) => functionClauseOf(file, e)?.def.name === 'init' && enclosing(file, e, 'call')?.name !== 'send_interval';
    return [...groupBy(atoms, labelOf)].flatMap(([atom, uses]) => (uses.every(isSetup) ? `${module.name} :${atom}` : []));
  });

function precedesStart(code: Code, site: CallSite, server: string): boolean {
  const { clause } = stepAt(site);
  return site.function.steps.findIndex((step) => step.clause === clause && startsServer(code, step, server)) > site.at;
}

const startsChild: ReadonlySet<LibraryEffect> = new Set(['starts child']);

function startsServer(code: Code, step: Step, server: string, hops = maxCallDepth): boolean {
  if (step.calls === `${server}.start_link`) return true;
  if (!leadsToEffect(code, step, startsChild)) return false;
  if (step.args.some(({ constant }) => constant === server)) return true;
  return hops > 0 && calleesOf(code, step).some(({ steps }) => steps.some((each) => startsServer(code, each, server, hops - 1)));
}
