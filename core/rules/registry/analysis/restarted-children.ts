/** Determines whether a child is restarted, by its supervisor or at the request of another process. */

import { type CallSite, callersOf, callSiteOf, stepAt, summaryKeyOf } from '../../../analysis/calls/call-graph';
import { findOnSomeCallPath } from '../../../analysis/solver/call-paths';
import { defineFlow } from '../../../analysis/solver/flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { everything } from '../../../analysis/values/flow/parts';
import { callsTo, collect, type FileFacts, moduleOf } from '../../../elixir/facts';
import { keywordValue } from '../../../elixir/ir';
import { parseChildSpec } from '../../../project/on-demand';
import type { ProjectFacts } from '../../../project/project';

const restartChildFunctions = ['Supervisor.restart_child/2', ':supervisor.restart_child/2'];
const startChildFunctions = ['Supervisor.start_child/2', 'DynamicSupervisor.start_child/2', ':supervisor.start_child/2'];
const monitorCallPattern = /^(?::net_kernel\.monitor_nodes|Node\.monitor|Process\.monitor|:erlang\.monitor(?:_node)?)$/;

/** Traces a value to the modules and atoms that name a child or a supervisor. A result of `which_children` gives `all`. */
const childNameFlow = defineFlow<string>('names of children', {
  from(file, e) {
    if (e.kind !== 'call') return (e.kind === 'alias' || e.kind === 'atom') && constantOf(file, e);
    return e.name === 'which_children' ? 'all' : e.name === 'child_spec' && e.module !== 'Supervisor' && e.module;
  },
});

const childStartCallsIn = (file: FileFacts) =>
  callsTo(file, [...restartChildFunctions, ...startChildFunctions]).flatMap((call) => {
    const site = callSiteOf(file, call);
    return site ? { within: site.function.module, key: summaryKeyOf(site.function), at: site.at, args: call.args.map(({ id }) => id) } : [];
  });

/** The `id:` of each child specification, with its module. */
const childIdsIn = (file: FileFacts) =>
  collect(file.exprs, (e) => {
    const id = keywordValue(e.kind === 'call' ? e.args[1] : e, 'id');
    return id ? { id: constantOf(file, id), child: parseChildSpec(file, e)?.module } : [];
  });

const supervisorOptionsIn = (file: FileFacts) =>
  callsTo(file, ['Supervisor.start_link']).flatMap(({ args }) => args.slice(1).map((e) => ({ within: moduleOf(file, e)?.name, id: e.id })));

/** Whether a process that reacts to messages, such as node events or a timer, restarts the module's child. */
export function isRestartedElsewhere(project: ProjectFacts, module: string): boolean {
  const { code } = project;
  const namesAt = (path: string, id: number): readonly string[] => childNameFlow.at(code, path, id, [everything]).map(({ found }) => found);
  const places = project.children.get(module) ?? [];
  const options = code.moduleNamed(module)?.uses.map((use) => use.options) ?? [];
  const specs = [...code.gatherAt(module, childIdsIn), ...places.flatMap(({ path }) => code.gatherIn(path, childIdsIn))];
  const ids = [module, ...[...options, ...specs.filter(({ child }) => child === module)].flatMap(({ id }) => id ?? [])];
  const supervisors = places.flatMap(({ path, supervisor }) =>
    code.gatherIn(path, supervisorOptionsIn).flatMap(({ within, id }) => (within === supervisor ? namesAt(path, id) : [])),
  );
  // The supervisor drops the specification of a temporary child that returns `:ignore`.
  const isTemporary = options.some(({ restart }) => restart === ':temporary');
  const reacts = ({ function: fn }: CallSite): true | undefined =>
    /\.handle_(?:info|event)\//.test(fn.callback ?? '') ||
    code.functionsOf(fn.module).some(({ steps, callback }) => !callback && steps.some(({ calls }) => monitorCallPattern.test(calls))) ||
    undefined;

  return code.gather([/start_child\b/], childStartCallsIn).some(({ within, key, at, args }) => {
    const fn = code.functionsOf(within).find((each) => summaryKeyOf(each) === key);
    if (!fn?.steps[at] || (isTemporary && fn.steps[at].calls.endsWith('restart_child'))) return false;
    const site = { function: fn, at };
    const [supervisor = [], child = []] = args.map((id) => namesAt(fn.path, id));
    const isAnyChild = child.includes('all') && supervisor.some((name) => supervisors.includes(name));
    if (!isAnyChild && !child.some((name) => ids.includes(name))) return false;
    // A helper may restart several children, so only the callers that pass this one count.
    const passing = callersOf(code, site).filter((caller) => stepAt(caller).args.some(({ constant = '' }) => ids.includes(constant)));
    return (passing.length > 0 ? passing : [site]).some((way) => findOnSomeCallPath(code, way, reacts));
  });
}
