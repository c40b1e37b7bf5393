/** Whether a child is started again: by its supervisor, or by another process through that. */

import { type CallSite, callersOf, callSiteOf, stepAt } from '../../../analysis/calls/call-graph';
import { type Makeup, makeupOf } from '../../../analysis/calls/value-composition';
import { someWayTo } from '../../../analysis/solver/ways';
import type { Summary } from '../../../analysis/summaries/summary';
import { resultsOfFunction } from '../../../analysis/values/data-flow';
import { callsTo, collect, type FileFacts, findFunction, type ModuleDef, moduleOf } from '../../../elixir/facts';
import { type Expr, keywordValue } from '../../../elixir/ir';
import { makeupInProject } from '../../../project/child-arguments';
import { restartIn } from '../../../project/on-demand';
import type { ProjectFacts } from '../../../project/project';

const restarting = ['Supervisor.restart_child/2', ':supervisor.restart_child/2'];
const starting = ['Supervisor.start_child/2', 'DynamicSupervisor.start_child/2', ':supervisor.start_child/2'];
const watching = /^(?::net_kernel\.monitor_nodes|Node\.monitor|Process\.monitor|:erlang\.monitor(?:_node)?)$/;

export function restartOf(module: ModuleDef): string | undefined {
  const spec = findFunction(module, 'child_spec', 1);
  const written = spec ? resultsOfFunction(spec) : module.uses.flatMap(({ options }) => options ?? []);
  return written.map((options) => restartIn(options).restart).find((restart) => restart !== undefined);
}

interface Restart extends Pick<Summary, 'module' | 'name' | 'arity'> {
  /** The index of the call among the steps of its function. */
  readonly at: number;
  /** It relies on the specification that the supervisor kept. */
  readonly needsSpec: boolean;
  readonly supervisor: Makeup;
  readonly child: Makeup;
}

const restartsIn = (file: FileFacts): readonly Restart[] =>
  callsTo(file, [...restarting, ...starting]).flatMap((call) => {
    const site = callSiteOf(file, call);
    if (!site) return [];
    const { module, name, arity } = site.function;
    const [supervisor, child] = [makeupOf(file, call.args.slice(0, 1)), makeupOf(file, call.args.slice(1))];
    return { module, name, arity, at: site.at, needsSpec: call.name === 'restart_child', supervisor, child };
  });

/** The atoms that stand as `id:` in child specifications, with the modules that these name. */
function childIdsIn(file: FileFacts): readonly { readonly id: string; readonly modules: readonly string[] }[] {
  const idsOf = (options: Expr | undefined): readonly string[] => {
    const id = keywordValue(options, 'id');
    return id ? makeupOf(file, [id]).atoms : [];
  };
  const written = collect(file.exprs, (e) => {
    const isOverride = e.kind === 'call' && e.name === 'child_spec';
    const [spec, options] = isOverride ? e.args : [keywordValue(e, 'start'), e];
    return spec ? idsOf(options).map((id) => ({ id, modules: makeupOf(file, [spec]).modules })) : [];
  });
  const used = file.modules.flatMap(({ name, uses }) =>
    uses.flatMap(({ options }) => idsOf(options)).map((id) => ({ id, modules: [name] })),
  );
  return [...written, ...used];
}

/** The names under which the file's modules start a supervisor. */
const supervisorNamesIn = (file: FileFacts): readonly { readonly module: string | undefined; readonly names: readonly string[] }[] =>
  callsTo(file, ['Supervisor.start_link']).map((call) => {
    const { modules, atoms } = makeupOf(file, call.args.slice(1));
    return { module: moduleOf(file, call)?.name, names: [...modules, ...atoms] };
  });

/** Whether a process that reacts to messages, such as node events or a timer, restarts the module's child. */
export function isRestartedElsewhere(project: ProjectFacts, module: string): boolean {
  const { code } = project;
  const places = project.children.get(module) ?? [];
  const ids = [...code.gatherAt(module, childIdsIn), ...places.flatMap(({ path }) => code.gatherIn(path, childIdsIn))]
    .filter(({ modules }) => modules.includes(module))
    .map(({ id }) => id);
  const supervisors = places.flatMap(({ path, supervisor }) =>
    code.gatherIn(path, supervisorNamesIn).flatMap((each) => (each.module === supervisor ? each.names : [])),
  );
  // The supervisor drops the specification of a temporary child that returns `:ignore`.
  const isTemporary = code.moduleNamed(module)?.uses.some(({ options }) => options.restart === ':temporary');
  const isPassed = (caller: CallSite): boolean =>
    stepAt(caller).args.some(({ constant }) => constant === module || ids.some((id) => constant === `:${id}`));
  const reacts = ({ function: fn }: CallSite): true | undefined =>
    /\.handle_(?:info|event)\//.test(fn.callback ?? '') ||
    code.functionsOf(fn.module).some(({ steps, callback }) => !callback && steps.some(({ calls }) => watching.test(calls))) ||
    undefined;

  return code.gather([/start_child\b/], restartsIn).some((restart) => {
    const fn = code.functionsOf(restart.module).find(({ name, arity }) => name === restart.name && arity === restart.arity);
    if (!fn?.steps[restart.at] || (restart.needsSpec && isTemporary)) return false;
    const site = { function: fn, at: restart.at };
    const child = makeupInProject(project, restart.module, restart.child);
    const { modules, atoms } = makeupInProject(project, restart.module, restart.supervisor);
    const isAnyChild =
      child.calls.some((name) => name.endsWith('.which_children')) && [...modules, ...atoms].some((name) => supervisors.includes(name));
    const isNamed =
      child.modules.includes(module) || child.calls.includes(`${module}.child_spec`) || ids.some((id) => child.atoms.includes(id));
    const ways = isAnyChild || isNamed ? [site] : child.isGiven ? callersOf(code, site).filter(isPassed) : [];
    return ways.some((way) => someWayTo(code, way, reacts));
  });
}
