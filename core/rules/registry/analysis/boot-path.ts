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
import { compositionOf, extendAcrossFiles, type ValueComposition } from '../../../analysis/calls/value-composition';
import { runsConcurrently } from '../../../analysis/processes/entry-points';
import { instancesOf } from '../../../analysis/processes/instances';
import { roleOf } from '../../../analysis/sources/file-role';
import { messagesToItself } from '../../../analysis/stores/local-caches';
import type { Code } from '../../../analysis/summaries/project-code';
import { utilityModules } from '../../../analysis/summaries/summary';
import { conditionsAt } from '../../../analysis/values/control-dependence';
import { settingReaders } from '../../../analysis/values/known-functions';
import { collect, type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { countSteps } from '../../../elixir/step-budget';
import { splitName } from '../../../libraries/functions';
import { startedOnDemand } from '../../../project/on-demand';
import type { ChildPlace, ProjectFacts } from '../../../project/project';
import { isOneOf } from '../../../text/one-of';
import { contains } from '../../../text/positions';

/**
 * - `boot`: the application's start leads to it.
 * - `unseen`: the project does not show what starts it, as in a package.
 * - `conditional`: a call on the way is in a branch, or waits for a request, a job or a message that any node can get.
 * - `later`: only code that the application's start does not run starts it, or a process decides so on a message.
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
  const branches = project.code.gatherIn(place.path, branchesIn).filter(({ range }) => contains(range, place.range));
  if (branches.length === 0) return path;
  return branches.some(({ tested }) => tested && mayElect(project.code, tested)) ? 'later' : 'conditional';
}

/** Whether a condition may select one node. False if it reads only settings, local names and the list of peers. */
function mayElect(code: Code, tested: ValueComposition): boolean {
  const isNeutral = (name: string): boolean =>
    settingReaders.has(name) ||
    isOneOf(name, 'Process.whereis', 'Node.list') ||
    (utilityModules.has(splitName(name).module) && name !== 'Kernel.node') ||
    code.functionsNamed(name).length > 0;
  return tested.isGiven || !extendAcrossFiles(code, tested).calls.every(isNeutral);
}

function pathToClause(project: ProjectFacts, site: CallSite, hops: number): BootPath {
  const { code } = project;
  const { module, name, heads, behaviour } = site.function;
  if (runsConcurrently({ kind: 'callback', function: site.function, through: [] })) return 'conditional';
  const ofProcess = () => (instancesOf(code, module)?.per === 'cluster' ? 'later' : pathToModule(project, module, hops));
  if (isOneOf(name, 'init', 'handle_continue', 'start_phase')) return ofProcess();
  const tag = heads[stepAt(site).clause]?.[0] ?? '';
  if (name === 'handle_info') {
    const arrivesOnEveryNode = isOneOf(tag, ':timeout', ':nodeup') || messagesToItself(code, module).has(tag);
    return arrivesOnEveryNode && ofProcess() !== 'later' ? 'conditional' : 'later';
  }
  const isFollowed = behaviour === undefined || (isOneOf(name, 'handle_call', 'handle_cast') && ofProcess() !== 'later');
  const casts = name === 'handle_cast' ? castsIn(code, module, tag) : [];
  const callers = isFollowed ? [...callersOf(code, site), ...casts].filter((caller) => caller.function !== site.function) : [];
  if (callers.length > 0) return hops > 0 ? strongestOf(callers.map((caller) => pathToCall(project, caller, hops - 1))) : 'unseen';
  // The spec of a child without `start_link` names another function.
  const isInSpec =
    project.children.has(module) && code.functionsNamed(`${module}.start_link`).length === 0 && code.isNamedAsValue(module, name);
  return isInSpec || isOneOf(name, 'start', 'start_link', 'child_spec') ? pathToModule(project, module, hops) : 'later';
}

/** Returns the module's own casts of the message. The call graph lacks those to a pid, such as `self()`. */
const castsIn = (code: Code, module: string, tag: string): readonly CallSite[] =>
  code
    .functionsOf(module)
    .flatMap(callSitesInFunction)
    .filter((site) => stepAt(site).calls === 'GenServer.cast' && stepAt(site).args[1]?.constant === tag);

/** Only a branch in `handle_info/2` has `tested`, the inputs of its conditions. */
const branchesIn = (file: FileFacts) =>
  collect(file.exprs, (e) => {
    const parent = parentOf(file, e);
    const conditions = parent ? conditionsAt(parent, e) : [];
    if (conditions.length === 0) return [];
    const isOnMessage = functionClauseOf(file, e)?.def.name === 'handle_info';
    return { range: e.range, tested: isOnMessage ? compositionOf(file, conditions) : undefined };
  });
