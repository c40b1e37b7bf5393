/** Determines which children start before and after node discovery in the supervision tree. */

import { callSiteOf, defineCallSearch, maxCallDepth } from '../../analysis/calls/call-graph';
import { compositionOf, mergeCompositions, type ValueComposition } from '../../analysis/calls/value-composition';
import type { Code } from '../../analysis/summaries/project-code';
import { bodiesOf } from '../../analysis/values/data-flow';
import { callsTo, type FileFacts, functionsIn, moduleOf } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { splitName } from '../../libraries/functions';
import { supervisor } from '../../libraries/libcluster';
import { dnsClusterChild } from '../../libraries/phoenix';
import type { ProjectFacts } from '../project';
import { childOrderOf, specOf } from '../start-order';

const discoveryChildren: readonly string[] = [supervisor, dnsClusterChild];

/** Returns the calls that pass a child list to a supervisor. */
export const supervisorCallsIn = (file: FileFacts): readonly Call[] => callsTo(file, ['Supervisor.start_link/2', 'Supervisor.init/2']);

function childCompositionsIn(file: FileFacts): readonly ValueComposition[] {
  const lists = supervisorCallsIn(file).flatMap(({ args }) => args.slice(0, 1));
  const returned = functionsIn(file).flatMap((def) => (def.kind === 'def' ? bodiesOf(def) : []));
  return [compositionOf(file, lists), compositionOf(file, returned)];
}

/** Whether the module is a discovery process, or a supervisor or helper of the project that lists one. */
export function startsDiscovery(code: Code, module: string, hops = maxCallDepth - 1): boolean {
  if (discoveryChildren.includes(module)) return true;
  if (hops === 0 || !code.moduleNamed(module)) return false;
  const { modules, calls } = mergeCompositions(code.gatherAt(module, childCompositionsIn));
  const isSupervisor = code.moduleNamed(module)?.behaviours.includes('Supervisor');
  const named = new Set([...modules, ...calls.map((name) => splitName(name).module)]);
  return [...named].some((each) => each !== module && startsDiscovery(code, each, isSupervisor ? hops - 1 : 0));
}

/** Returns the modules that a supervisor call starts, in order. A call such as `Other.children()` appears as `Other`. */
export function startOrderOf(file: FileFacts, { args: [list] }: Call): readonly string[] {
  const specs = list ? [...childOrderOf(file, list).later.keys()] : [];
  return specs.map((spec) => specOf(file, spec).module.replace(/\.[a-z].*/, ''));
}

const startOrdersIn = (file: FileFacts): readonly { readonly module: string | undefined; readonly order: readonly string[] }[] =>
  supervisorCallsIn(file).map((call) => ({ module: moduleOf(file, call)?.name, order: startOrderOf(file, call) }));

/** Whether the child is listed before discovery; undefined unless both are in the list. */
export function precedesDiscoveryIn(code: Code, order: readonly string[], child: string): boolean | undefined {
  const [own, discovery] = [order.indexOf(child), order.findIndex((module) => startsDiscovery(code, module))];
  return own < 0 || discovery < 0 || own === discovery ? undefined : own < discovery;
}

/** Whether a child starts before discovery under their nearest common supervisor. Returns undefined if that is unknown. */
export function startsBeforeDiscovery(project: ProjectFacts, child: string, hops = maxCallDepth): boolean | undefined {
  const [place] = project.children.get(child) ?? [];
  if (place?.supervisor === undefined || hops === 0) return undefined;
  const list = project.code
    .gatherIn(place.path, startOrdersIn)
    .find(({ module, order }) => module === place.supervisor && order.includes(child));
  return precedesDiscoveryIn(project.code, list?.order ?? [], child) ?? startsBeforeDiscovery(project, place.supervisor, hops - 1);
}

/** Calls that connect to the node that is their first argument. */
export const connectFunctions: readonly string[] = [
  'Node.connect',
  'Node.ping',
  ':net_adm.ping',
  ':net_kernel.connect_node',
  ':net_kernel.hidden_connect_node',
];

const bulkConnectPattern = /^(?::net_adm\.(?:world|world_list|ping_list)|Supervisor\.start_(?:link|child))$/;

const isConnectingFunction = (name: string): boolean =>
  connectFunctions.includes(name) || bulkConnectPattern.test(name) || discoveryChildren.some((child) => name === `${child}.start_link`);

const findConnectingCall = defineCallSearch(/connect|ping|world|start_link|start_child/, (_code, { calls }) => isConnectingFunction(calls));

/** Whether the call may connect nodes. Starting a supervisor or child counts, since that may start discovery. */
export function mayConnect(code: Code, file: FileFacts, call: Call): boolean {
  const sites = [call, ...call.args.filter((arg) => arg.kind === 'capture')].flatMap((each) => callSiteOf(file, each) ?? []);
  return sites.some((site) => findConnectingCall(code, site) !== undefined);
}
