/**
 * Detects code that never runs in production, because Mix does not compile it or only dev and test reach it. Code is assumed to run unless
 * proven otherwise.
 */

import { type CallSite, callersOfFunction, callSitesInFunction, placeOf, stepAt } from '../analysis/calls/call-graph';
import { everyCallPath, sameFileUses, sitesLeadingTo } from '../analysis/solver/call-paths';
import { lastPart } from '../analysis/sources/project-sources';
import { type Code, onceInCode } from '../analysis/summaries/project-code';
import type { Summary } from '../analysis/summaries/summary';
import { textOf } from '../analysis/values/evaluation/value';
import { collect, exprsAt, type FileFacts, fullNameOf, functionsIn } from '../elixir/facts';
import { calledName, children } from '../elixir/ir';
import { OutOfSteps, withSeparateBudget } from '../elixir/step-budget';
import { knownBehaviours } from '../libraries/functions';
import { contains, type Place } from '../text/positions';
import { type Comparison, evaluateBranchTest, isEnvironment, type Setting, testsOfFunction, testToReachChild } from './branch-tests';
import { childrenIn } from './children';
import { findProductionExclusion } from './compiled-paths';
import { isUnconditional } from './config';
import { environmentBit, environmentsOfPath, isEnvironmentListed } from './environment';
import type { ConfigEntry, ProjectFacts } from './project';

/** The reason why code is excluded from production, located at the responsible branch or `mix.exs` option. */
export interface Exclusion extends Place {
  readonly why: string;
}

/** Returns why the code at `place` does not run in production, or undefined if it may. Without a project, `code` covers a single file. */
export function exclusionOf(code: Code, project: ProjectFacts | undefined, place: Place): Exclusion | undefined {
  const mix = project && findProductionExclusion(code, project.apps, place.path);
  if (mix) return { why: 'Not compiled for production.', path: mix.path, range: mix.range };
  try {
    const isForProduction = environmentsOfPath(place.path) & environmentBit('prod') || !place.path.includes('config/');
    const branch = isForProduction ? withSeparateBudget(() => findExcludingBranch(code, project, place)) : place;
    return branch && { why: 'Only in development or tests.', path: branch.path, range: branch.range };
  } catch (error) {
    if (error instanceof OutOfSteps) return undefined;
    throw error;
  }
}

/** A location with its enclosing function or, for a child spec, its supervisor. */
interface Site extends Place {
  readonly function?: Summary | undefined;
  readonly supervisor?: string | undefined;
}

/**
 * Returns a non-production branch that encloses `place`. Failing that, if every path that calls the code or starts its process passes
 * through such a branch, returns one of them. Code is not excluded merely for having no callers.
 */
function findExcludingBranch(code: Code, project: ProjectFacts | undefined, place: Place): Place | undefined {
  const own = code.gatherIn(place.path, clausesIn).find(({ range }) => contains(range, place.range));
  const fn = own && code.functionsNamed(own.name).find(({ arity }) => arity === own.arity);
  const branchAt = (site: Site) => ('supervisor' in site ? devOnlyBranchOfChild : devOnlyBranchAround)(code, project, site);
  // Follow callers into other files only if a file that mentions the module has a dev-only branch, or some child is dev-only.
  const isSwitched = (module: string): boolean =>
    code
      .gather([lastPart(module), environmentReadPattern], configDependentBranchesIn)
      .some((branch) => isDevOnlyBranch(code, project, branch)) ||
    (project !== undefined && hasDevOnlyChild(project));
  const callers = ({ function: callee, supervisor }: Site): readonly Site[] => {
    if (callee?.isPrivate) return callee.name === '' ? [] : callersOfFunction(code, callee).map(siteOf);
    if (!project || project.package || !fn || !isSwitched(fn.module)) return [];
    if (!callee) return supervisor === undefined ? [] : startsOf(project, supervisor);
    if (knownBehaviours.get(callee.behaviour ?? '')?.isProcess || /^(?:start_link|child_spec|init)$/.test(callee.name))
      return startsOf(project, callee.module);
    const isEntry = callee.behaviour !== undefined || code.isNamedAsValue(callee.module, callee.name);
    return isEntry ? [] : callersOfFunction(code, callee).map(siteOf);
  };
  const { found } = everyCallPath<Site>(
    { path: place.path, range: place.range, function: fn },
    { callers, key: (site) => site.function ?? site.supervisor, stopAt: (site) => branchAt(site) && true, limits: { functions: 20 } },
  );
  return found && branchAt(found);
}

const siteOf = (site: CallSite): Site => ({ ...placeOf(site), function: site.function });

const clausesIn = (file: FileFacts) =>
  functionsIn(file).flatMap((def) => def.clauses.map(({ clause }) => ({ name: fullNameOf(def), arity: def.arity, range: clause.range })));

/** Returns the child specs and calls that start the module. */
function startsOf({ code, children: listed }: ProjectFacts, module: string): readonly Site[] {
  const places = listed.get(module) ?? [];
  const isStart = (site: CallSite): boolean => {
    const { calls, args } = stepAt(site);
    if (!/\.(?:start|child_spec)\w*$/.test(calls)) return false;
    const isListed = places.some(({ path, range }) => path === site.function.path && contains(range, placeOf(site).range));
    return !isListed && (calls.startsWith(`${module}.`) || args.some(({ constant }) => constant === module));
  };
  const calls = code.filesNaming(module).flatMap(({ functions }) => functions.flatMap(callSitesInFunction).filter(isStart));
  return [...places, ...calls.map(siteOf)];
}

const devOnlyChildCache = onceInCode<'any', boolean>();

const hasDevOnlyChild = (project: ProjectFacts): boolean =>
  devOnlyChildCache(project.code, 'any', () =>
    [...project.children.values()].flat().some((child) => devOnlyBranchOfChild(project.code, project, child)),
  );

/**
 * Returns a non-production branch if one guards every path from the child spec, through variables and private functions, to its supervisor.
 */
function devOnlyBranchOfChild(code: Code, project: ProjectFacts | undefined, { path, range }: Place): Place | undefined {
  const [graph] = code.gatherIn(path, childUsesIn);
  const child = graph?.children.get(`${range.start}`);
  if (!graph || child === undefined) return undefined;
  const branchAt = (id: number): Place | undefined => {
    const use = graph.uses.get(`${id}`);
    return use && devOnlyBranchAround(code, project, { path, range: use.range });
  };
  const callers = (id: number): readonly number[] => graph.uses.get(`${id}`)?.next ?? [];
  const { found } = everyCallPath(child, { callers, stopAt: (id) => branchAt(id) && true, limits: { hops: maxUseHops } });
  return found === undefined ? undefined : branchAt(found);
}

const maxUseHops = 8;

/** Returns the graph of uses from the file's child specs: `children` has a spec's id by its offset, and `uses` an expression by its id. */
function childUsesIn(file: FileFacts) {
  const specs = childrenIn(file).flatMap(({ range }) =>
    exprsAt(file, range)
      .slice(-1)
      .map((spec) => [range.start, spec] as const),
  );
  const { callers } = sameFileUses(file);
  const reached = sitesLeadingTo(
    specs.map(([, spec]) => spec),
    { callers, limits: { hops: maxUseHops } },
  );
  return [
    {
      children: new Map(specs.map(([start, { id }]) => [`${start}`, id])),
      uses: new Map(reached.map((e) => [`${e.id}`, { range: e.range, next: callers(e).map(({ id }) => id) }])),
    },
  ];
}

const devOnlyBranchAround = (code: Code, project: ProjectFacts | undefined, { path, range }: Place): Place | undefined =>
  code.gatherIn(path, configDependentBranchesIn).find((branch) => contains(branch.range, range) && isDevOnlyBranch(code, project, branch));

const environmentReadPattern = /Mix\.env|MIX_ENV|_env\b/;

/** Returns the branches and function clauses whose condition depends on the Mix environment or a setting. */
function configDependentBranchesIn(file: FileFacts) {
  if (!environmentReadPattern.test(file.text)) return [];
  const branches = collect(file.exprs, (e) => children(e).map((child) => [child, testToReachChild(file, e, child)] as const));
  const clauses = functionsIn(file).flatMap((def) => [...testsOfFunction(file, def)]);
  return [...branches, ...clauses].flatMap(([{ range }, test]) => (test ? { path: file.path, range, test } : []));
}

/**
 * Whether the branch is off in production but may run in dev or test. A branch that is off everywhere may be a feature that is not enabled
 * yet.
 */
function isDevOnlyBranch(
  code: Code,
  project: ProjectFacts | undefined,
  { test }: ReturnType<typeof configDependentBranchesIn>[number],
): boolean {
  const passesWith = (environment: string): boolean | undefined =>
    evaluateBranchTest(test, ({ subject, among }: Comparison) => {
      if (subject === 'environment') return isEnvironmentListed(environment, among);
      // A library's settings are unknown, because its users supply their own config.
      const values = project && !project.package ? possibleSettingValues(project.config, subject, environment) : [undefined];
      const [first, ...others] = values.map((value) => (value === undefined ? undefined : among.includes(value)));
      return others.every((each) => each === first) && first !== undefined && !isPutAtRunTime(code, subject) ? first : undefined;
    });
  return passesWith('prod') === false && (passesWith('dev') !== false || passesWith('test') !== false);
}

const isPutAtRunTime = (code: Code, { keys: [key = ''] }: Setting): boolean =>
  code
    .filesWith(['put_env', lastPart(key)])
    .some(({ functions }) =>
      functions.some(({ steps }) =>
        steps.some(({ calls, args }) => calls === 'Application.put_env' && (args[1]?.constant ?? key).endsWith(key)),
      ),
    );

/** Returns the values that a setting may have in an environment. A computed value appears as undefined. */
function possibleSettingValues(
  config: readonly ConfigEntry[],
  { app, keys, fallback }: Setting,
  environment: string,
): readonly (string | undefined)[] {
  let values = [fallback];
  for (const entry of config) {
    if (entry.app !== app || (entry.environment ?? environment) !== environment || entry.keys.some((key, at) => key !== keys[at])) continue;
    const { evaluated } = entry;
    if (entry.keys.length < keys.length && evaluated.kind === 'list' && !evaluated.open) continue;
    const value = entry.keys.length < keys.length ? undefined : entryValueInEnvironment(entry, environment);
    values = isUnconditional(entry) ? [value] : [...values, value];
  }
  return values;
}

/** Returns a config entry's value in an environment. Also evaluates `config_env()` and `config_env() == :dev`. */
function entryValueInEnvironment({ value, evaluated }: ConfigEntry, environment: string): string | undefined {
  if (value.kind !== 'binary' || !/^[=!]=$/.test(value.operator)) return isEnvironment(evaluated) ? environment : textOf(evaluated);
  const { left, right, operator } = value;
  const isRead = left.kind === 'call' && (left.name === 'config_env' || calledName(left) === 'Mix.env');
  const isEqual = isRead && right.kind === 'atom' ? isEnvironmentListed(environment, [right.value]) : undefined;
  return isEqual === undefined ? undefined : String(isEqual === (operator === '=='));
}
