import { isTestOrScript } from '../../analysis/sources/file-role';
import { branchesAround } from '../../analysis/values/data-flow';
import { evaluate } from '../../analysis/values/evaluation/evaluate';
import { textOf as knownText, lookUp, type Value } from '../../analysis/values/evaluation/value';
import { type FileFacts, functionClauseOf } from '../../elixir/facts';
import type { Pair } from '../../elixir/ir';
import { compareVersions } from '../../libraries/versions';
import { noEdit, offering } from '../../lint/edits/attempt';
import { suggestFix } from '../../lint/edits/code';
import type { Context, Finding, Rule } from '../../lint/rule';
import { isInProduction } from '../../project/environment';
import { type ProjectFacts, versionOf } from '../../project/project';
import { isTopologyUnused, startsNoTopology, type TopologyExpr, topologiesIn } from '../../project/topologies';
import { addInterval, finiteTimeoutEdit, reconnectTitle } from './edits/reconnect';

export default {
  id: 'libcluster-never-reconnects',
  summary: 'A libcluster strategy connects once at boot, and never again after a netsplit.',
  category: 'partition-tolerance',
  severity: 'warning',
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: 'The edit adds `timeout:` only to options that are written out as a keyword list.',
  triggers: { words: ['Epmd', 'ErlangHosts'] },

  *check(file, context) {
    const topologies = topologiesIn(file).filter(
      (topology) => isInProduction(topology) && !isTopologyUnused(file, topology, context.project),
    );
    const once = topologies.filter((topology) => connectsOnce(file, topology));
    if (once.length === 0 || (context.project && startsNoTopology(context.project)) || connectsNodesManually(file, context)) return;
    const others = topologies.filter((other) => other.strategy && !connectsOnce(file, other));
    const branchesOf = ({ options }: TopologyExpr) =>
      [functionClauseOf(file, options) ?? [], [...branchesAround(file, options)].map(({ within }) => within)].flat();
    const branches = others.map((other) => branchesOf(other));
    for (const topology of once) {
      const around = new Set(branchesOf(topology));
      // Whether a reconnecting topology is active whenever this one is, that is, under no additional branch.
      const isCovered = branches.some((other) => other.every((branch) => around.has(branch)));
      const elsewhere = context.project && reconnectsElsewhere(context.project, file);
      if (isCovered || elsewhere) continue;
      // If another strategy can be selected, this one is usually for development.
      yield { ...noReconnectFinding(file, topology, context), ...(others.length > 0 && { severity: 'info' as const }) };
    }
  },
} satisfies Rule;

function connectsOnce(file: FileFacts, topology: TopologyExpr): boolean {
  const config = topology.config && evaluate(file, topology.config.value);
  if (config ? config.kind !== 'list' || config.open : topology.open) return false;
  const timeout = lookUp(config, 'timeout');
  const endless = timeout === undefined || (timeout.kind === 'atom' && timeout.value === 'infinity');
  if (topology.strategyName !== 'Cluster.Strategy.Epmd') return endless && topology.strategyName === 'Cluster.Strategy.ErlangHosts';
  const hosts = lookUp(config, 'hosts');
  return endless && hosts !== undefined && !areOnOneMachine(hosts);
}

/** Whether all hosts are on one machine, where no network partition can occur. */
function areOnOneMachine(hosts: Value): boolean {
  if (hosts.kind !== 'list' || hosts.open) return false;
  const machines = hosts.items.map((item) => knownText(item)?.split('@')[1] ?? '');
  const isShared = (machine: string): boolean => machines.length > 1 && machine !== '' && machine === machines[0];
  return machines.every(isShared) || machines.every((machine) => /^(?:localhost|127\.|::1)/.test(machine));
}

const nodeConnectFunctions = ['Node.connect', ':net_kernel.connect_node'];

function connectsNodesManually(file: FileFacts, { project }: Context): boolean {
  return (project?.code.gather([/\bNode\b|:net_kernel/, 'connect'], connectFunctionsUsedIn) ?? connectFunctionsUsedIn(file)).length > 0;
}

/** Returns the connect functions that the file uses. Ignores Mix tasks and scripts, which connect only their own node. */
const connectFunctionsUsedIn = (file: FileFacts) =>
  isTestOrScript(file.path) ? [] : nodeConnectFunctions.filter((name) => file.calls.has(name) || file.captures.has(name));

function reconnectsElsewhere(project: ProjectFacts, file: FileFacts): boolean {
  return project.topologies.some(
    (other) => other.path !== file.path && isInProduction(other) && !/\.(?:Epmd|ErlangHosts|LocalEpmd)$/.test(other.strategy ?? ''),
  );
}

function noReconnectFinding(file: FileFacts, topology: TopologyExpr, { project }: Context): Finding {
  const strategy = topology.strategy as Pair;
  const version = topology.strategyName === 'Cluster.Strategy.Epmd' ? versionOf(project, 'libcluster') : '3.3.3';
  const readsTimeout = version !== undefined && compareVersions(version, '3.3.3') >= 0;
  const fix = !readsTimeout ? undefined : addInterval(file, topology);
  const mayRead = readsTimeout || project?.dependencies.get('libcluster')?.locked === undefined;
  const edits = fix || !mayRead ? [] : (addInterval(file, topology)?.edits ?? [finiteTimeoutEdit(file, topology)]);
  const label = { title: reconnectTitle, caveat: readsTimeout ? undefined : 'Needs libcluster 3.3.3 or later.' };
  const advice =
    version === undefined || readsTimeout
      ? 'Set `timeout:` to a retry interval in milliseconds.'
      : 'Use a polling strategy, or libcluster 3.3.3+ with `timeout:`.';
  return {
    range: strategy.value.range,
    message: `No reconnect after a netsplit: this libcluster strategy connects only once, at boot. ${advice}`,
    ...(fix
      ? { fix }
      : offering(() =>
          mayRead ? suggestFix(label, ...edits) : noEdit('The locked version of libcluster ignores `timeout:`, so upgrade it first.'),
        )),
  };
}
