/** Determines whether every node starts a child, or only those where a condition holds. */

import { sameFileCallers, sitesLeadingTo } from '../analysis/solver/call-paths';
import { usesOfPattern } from '../analysis/values/bindings';
import { conditionsAt } from '../analysis/values/control-dependence';
import { calledFunction, dependenciesOf, exprsRunBy, localCallsOf, resultsOfFunction } from '../analysis/values/data-flow';
import { ancestorPairsOf, ancestorsOf, exprsAt, type FileFacts, functionClauseOf } from '../elixir/facts';
import { atomOrTagOf, type Call, type Expr, stringValue } from '../elixir/ir';
import { childrenIn } from './children';
import type { ChildPlace, ProjectFacts } from './project';

/**
 * `build`: the condition is the same on all nodes of a release. `node`: it may differ between nodes. `role`: like `node`, and it mentions
 * `master`, `primary` or `leader`.
 */
export type StartCondition = 'build' | 'node' | 'role';

/**
 * Returns the kind of condition under which the child or its supervisors start, or undefined if none is found within `hops` supervisors.
 */
export function startConditionOf(project: ProjectFacts, place: ChildPlace, hops = 3): StartCondition | undefined {
  const own = project.code.gatherIn(place.path, conditionalChildren).find(({ start }) => start === place.range.start);
  if (own && (own.readsMore || own.settings.some((key) => isSetAtBoot(project, key)))) return own.namesRole ? 'role' : 'node';
  const above = (hops > 0 ? (project.children.get(place.supervisor ?? '') ?? []) : []).map((at) => startConditionOf(project, at, hops - 1));
  if (above.length > 0 && above.every((condition) => condition && condition !== 'build')) return above[0];
  return own || (above.length > 0 && !above.includes(undefined)) ? 'build' : undefined;
}

const isSetAtBoot = ({ config }: ProjectFacts, key: string): boolean =>
  config.some(({ keys, path }) => keys[0] === key && /(?:runtime|releases)\.exs$/.test(path));

const conditionalChildren = (file: FileFacts) =>
  childrenIn(file).flatMap(({ range }) => {
    const child = exprsAt(file, range).at(-1);
    const conditions = child ? conditionsOf(file, child) : [];
    if (conditions.length === 0) return [];
    const inputs = conditions.flatMap((condition) => [...dependenciesOf(file, condition)]);
    const calls = exprsRunBy(file, inputs).filter((e): e is Call => e.kind === 'call' && !calledFunction(file, e));
    const keys = calls.flatMap(({ module, name, args }) => (module === 'Application' && !/^compile/.test(name) ? args.slice(1, 2) : []));
    return {
      start: range.start,
      namesRole: inputs.some((e) => /^(?:master|primary|leader)$/.test(atomOrTagOf(e) ?? stringValue(e) ?? '')),
      settings: keys.flatMap((key) => (key.kind === 'atom' ? key.value : key.kind === 'alias' ? key.name : [])),
      readsMore: calls.some(
        ({ module = '', name }) => name === 'node' || !/^(?:Application|Mix|Code|Kernel|Keyword|Map|Enum)$/.test(module),
      ),
    };
  });

/** Collects the conditions between a child spec and its supervisor, following variables and calls within the file. */
function conditionsOf(file: FileFacts, child: Expr): readonly Expr[] {
  const callsOf = sameFileCallers(file).callers;
  // Follow only values with a single use: a child with several uses may be started in both branches of a condition.
  const callers = (e: Expr): readonly Expr[] =>
    [...[...ancestorsOf(file, e)].map((above) => (above.kind === 'match' ? usesOfPattern(file, above.pattern) : [])), callsOf(e)]
      .filter((uses) => uses.length === 1)
      .flat();
  return sitesLeadingTo([child], { callers, limits: { hops: 4 } }).flatMap((e) => {
    const def = functionClauseOf(file, e)?.def;
    const choices = def && def.clauses.length > 1 ? localCallsOf(file, def).flatMap(({ args }) => args) : [];
    return [
      ...[...ancestorPairsOf(file, e)].flatMap(([parent, at]) => [...conditionsAt(parent, at), ...decidingArguments(file, parent, at)]),
      ...choices,
    ];
  });
}

/** Returns the arguments that may decide whether a helper adds the child: `primary?()` in `children |> maybe_add(Child, primary?())`. */
function decidingArguments(file: FileFacts, call: Expr, at: Expr): readonly Expr[] {
  const isChoice = call.kind === 'call' && at !== call.args[0] && resultsOfFunction(calledFunction(file, call)).length > 1;
  return isChoice ? call.args.slice(1).filter((arg) => arg !== at) : [];
}
