/** Follows a child's supervisors, and the calls that start them, up to the application's start. */

import {
  type CallSite,
  callersOf,
  callersOfFunction,
  callSitesInFunction,
  maxCallDepth,
  placeOf,
  stepAt,
} from '../../../analysis/calls/call-graph';
import { runsConcurrently } from '../../../analysis/processes/entry-points';
import { instancesOf } from '../../../analysis/processes/instances';
import { roleOf } from '../../../analysis/sources/file-role';
import { messagesToItself } from '../../../analysis/stores/local-caches';
import type { Code } from '../../../analysis/summaries/project-code';
import { conditionsAt } from '../../../analysis/values/control-dependence';
import { collect, type FileFacts, parentOf } from '../../../elixir/facts';
import { countSteps } from '../../../elixir/step-budget';
import { startedOnDemand } from '../../../project/on-demand';
import type { ChildPlace, ProjectFacts } from '../../../project/project';
import { isOneOf } from '../../../text/one-of';
import { contains } from '../../../text/positions';

/**
 * - `boot`: the application's start leads to it.
 * - `unseen`: the project does not show what starts it, as in a package.
 * - `conditional`: a call on the way is in a branch, or waits for a request, a job or a message that any node can get.
 * - `later`: only code that the application's start does not run starts it, or a message from elsewhere does.
 */
export type BootPath = (typeof strongestFirst)[number];

const strongestFirst = ['boot', 'unseen', 'conditional', 'later'] as const;

const strongestOf = (paths: readonly BootPath[]): BootPath => strongestFirst.find((path) => paths.includes(path)) ?? 'unseen';

/** Returns how the supervisor that lists the child is started. */
export const bootPathOf = (project: ProjectFacts, { supervisor }: ChildPlace, hops = 2 * maxCallDepth): BootPath =>
  supervisor === undefined ? 'unseen' : pathToModule(project, supervisor, hops);

function pathToModule(project: ProjectFacts, module: string, hops: number): BootPath {
  const { code } = project;
  if (code.functionsNamed(`${module}.start`).some(({ behaviour }) => behaviour === 'Application')) return 'boot';
  if (hops <= 0) return 'unseen';
  const listed = (project.children.get(module) ?? []).filter(({ path, supervisor }) => roleOf(path) !== 'test' && supervisor !== module);
  if (listed.length > 0) return strongestOf(listed.map((place) => bootPathOf(project, place, hops - 1)));
  const asChild = startedOnDemand(code)
    .filter((child) => child.module === module)
    .flatMap(({ by, range }) =>
      code
        .functionsNamed(by)
        .flatMap(callSitesInFunction)
        .filter((site) => placeOf(site).range.start === range.start),
    );
  const direct = code.functionsNamed(`${module}.start_link`).flatMap((fn) => callersOfFunction(code, fn));
  return strongestOf([...asChild, ...direct].map((site) => pathToCall(project, site, hops - 1)));
}

function pathToCall(project: ProjectFacts, site: CallSite, hops: number): BootPath {
  countSteps();
  const path = pathToClause(project, site, hops);
  if (path === 'later') return path;
  const place = placeOf(site);
  return project.code.gatherIn(place.path, branchesIn).some((range) => contains(range, place.range)) ? 'conditional' : path;
}

function pathToClause(project: ProjectFacts, site: CallSite, hops: number): BootPath {
  const { code } = project;
  const { module, name, heads, behaviour } = site.function;
  if (runsConcurrently({ kind: 'callback', function: site.function, through: [] })) return 'conditional';
  const ofProcess = () => (instancesOf(code, module)?.per === 'cluster' ? 'later' : pathToModule(project, module, hops));
  if (isOneOf(name, 'init', 'handle_continue', 'start_phase')) return ofProcess();
  const tag = heads[stepAt(site).clause]?.[0] ?? '';
  if (name === 'handle_info') {
    const ofServer = ofProcess();
    if (tag === ':timeout' || ofServer === 'later') return ofServer;
    const sends = sendsIn(code, module, tag, ['Kernel.send', 'Process.send_after']).filter((send) => send.function !== site.function);
    const paths = hops > 0 ? sends.map((send) => pathToCall(project, send, hops - 1)) : [];
    return strongestOf([...paths, tag === ':nodeup' || messagesToItself(code, module).has(tag) ? 'conditional' : 'later']);
  }
  const isFollowed = behaviour === undefined || (isOneOf(name, 'handle_call', 'handle_cast') && ofProcess() !== 'later');
  const casts = name === 'handle_cast' ? sendsIn(code, module, tag, ['GenServer.cast']) : [];
  const callers = isFollowed ? [...callersOf(code, site), ...casts].filter((caller) => caller.function !== site.function) : [];
  if (callers.length > 0) return hops > 0 ? strongestOf(callers.map((caller) => pathToCall(project, caller, hops - 1))) : 'unseen';
  // The spec of a child without `start_link` names another function.
  const isInSpec =
    project.children.has(module) && code.functionsNamed(`${module}.start_link`).length === 0 && code.isNamedAsValue(module, name);
  return isInSpec || isOneOf(name, 'start', 'start_link', 'child_spec') ? pathToModule(project, module, hops) : 'later';
}

/** Returns the module's own casts or sends of the message. The call graph lacks those to a pid, such as `self()`. */
const sendsIn = (code: Code, module: string, tag: string, functions: readonly string[]): readonly CallSite[] =>
  code
    .functionsOf(module)
    .flatMap(callSitesInFunction)
    .filter((site) => functions.includes(stepAt(site).calls) && stepAt(site).args[1]?.constant === tag);

const branchesIn = (file: FileFacts) =>
  collect(file.exprs, (e) => {
    const parent = parentOf(file, e);
    return parent && conditionsAt(parent, e).length > 0 ? e.range : [];
  });
