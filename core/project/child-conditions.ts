/** Whether all nodes start a child, or a condition decides that. */

import { inFile, sitesLeadingTo } from '../analysis/solver/ways';
import { usesOfPattern } from '../analysis/values/bindings';
import { conditionsAt } from '../analysis/values/control-dependence';
import { calledFunction, dependenciesOf, exprsRunBy, localCallsOf, resultsOfFunction } from '../analysis/values/data-flow';
import { ancestorsOf, exprsAt, type FileFacts, functionClauseOf, stepsUpFrom } from '../elixir/facts';
import { atomOrTagOf, type Call, type Expr, stringValue } from '../elixir/ir';
import { childrenIn } from './children';
import type { ChildPlace, ProjectFacts } from './project';

/** `build`: all nodes of a release agree on the condition. `node`: it may hold on one node only. `role`: it also names a master. */
export type StartCondition = 'build' | 'node' | 'role';

/** What decides whether the child, or a supervisor above it, is started; undefined where nothing does. */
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

/** The conditions on the way from an expression to the supervisor, through variables and the functions of its file. */
function conditionsOf(file: FileFacts, child: Expr): readonly Expr[] {
  const callsOf = inFile(file).callers;
  // A value that both branches of one condition use is started in any case, so only single uses are followed.
  const callers = (e: Expr): readonly Expr[] =>
    [...[...ancestorsOf(file, e)].map((above) => (above.kind === 'match' ? usesOfPattern(file, above.pattern) : [])), callsOf(e)]
      .filter((uses) => uses.length === 1)
      .flat();
  return sitesLeadingTo([child], { callers, limits: { hops: 4 } }).flatMap((e) => {
    const def = functionClauseOf(file, e)?.def;
    const choices = def && def.clauses.length > 1 ? localCallsOf(file, def).flatMap(({ args }) => args) : [];
    return [
      ...[...stepsUpFrom(file, e)].flatMap(([parent, at]) => [...conditionsAt(parent, at), ...choicesAt(file, parent, at)]),
      ...choices,
    ];
  });
}

/** The other arguments of `children |> maybe_add(Child, primary?())`. */
function choicesAt(file: FileFacts, call: Expr, at: Expr): readonly Expr[] {
  const isChoice = call.kind === 'call' && at !== call.args[0] && resultsOfFunction(calledFunction(file, call)).length > 1;
  return isChoice ? call.args.slice(1).filter((arg) => arg !== at) : [];
}
