import { evaluate } from '../../analysis/values/evaluation/evaluate';
import { keyOf } from '../../analysis/values/evaluation/value';
import type { FileFacts } from '../../elixir/facts';
import { partisanManagers } from '../../libraries/partisan';
import type { Finding, Rule } from '../../lint/rule';
import { configIn, effectiveSettingOf } from '../../project/config';
import { isInProduction } from '../../project/environment';
import { formationOf } from '../../project/formation/formation';
import { isManifest } from '../../project/manifests';
import type { ProjectFacts } from '../../project/project';
import { hostsOf, type TopologyExpr, topologiesIn } from '../../project/topologies';
import type { Range } from '../../text/positions';

/** Clusters with more nodes than this are reported. */
const maxFullMeshNodes = 50;

export default {
  id: 'full-mesh-too-large',
  summary: 'More than 50 nodes in a full mesh.',
  category: 'availability',
  severity: 'info',
  whyNoEdit: 'The cure is a matter of design: it changes how the nodes communicate, and depends on what they need from each other.',
  triggers: {
    words: ['Strategy'],
    manifestWords: ['replicas', 'minReplicas', 'maxReplicas', 'scale', 'count', 'min_machines_running', 'replicaCount', 'DesiredCount'],
  },

  *check(file, { project }) {
    const listed = isFullMesh(project ?? { config: configIn(file), release: [] })
      ? oversizedHostList(file, fullMeshTopologiesIn(file))
      : undefined;
    if (listed) yield finding(listed.range, listed.count);
  },

  *checkProject(project) {
    const { most, dnsQuery } = largestDeployment(project) ?? {};
    if (!most || most.count <= maxFullMeshNodes) return;
    const meshes = project.topologies.flatMap(({ path }) => project.code.gatherIn(path, fullMeshStrategyPlacesIn));
    const first = meshes[0] ?? dnsQuery ?? dnsQueryOf(project);
    // An oversized `hosts` list is already reported by `check`.
    if (!first || !isFullMesh(project) || meshes.some(({ isListed }) => isListed)) return;
    const related = [{ message: 'This connects the nodes.', range: first.range, path: first.path }];
    yield { path: most.path, ...finding(most.range, most.count), related };
  },
} satisfies Rule;

/** The topologies of production that connect every node with every other one. */
function fullMeshTopologiesIn(file: FileFacts): readonly TopologyExpr[] {
  return topologiesIn(file).filter((topology) => isInProduction(topology) && !isPartialMesh(file, topology));
}

function fullMeshStrategyPlacesIn(file: FileFacts) {
  const isListed = oversizedHostList(file, fullMeshTopologiesIn(file)) !== undefined;
  return fullMeshTopologiesIn(file).flatMap(({ strategy, strategyName }) =>
    strategy && strategyName && !strategyName.endsWith('.LocalEpmd') ? { path: file.path, range: strategy.value.range, isListed } : [],
  );
}

/**
 * Returns the non-empty `DNS_CLUSTER_QUERY` setting. Phoenix applications depend on `dns_cluster` by default, but it connects nodes only if
 * it has a query.
 */
const dnsQueryOf = ({ dependencies, release }: ProjectFacts) =>
  dependencies.has('dns_cluster') ? release.find(({ name, value }) => name === 'DNS_CLUSTER_QUERY' && value !== '') : undefined;

/**
 * Returns the largest replica count in the project's manifests (`most`), and that deployment's DNS query. Skips deployments with
 * distribution turned off.
 */
function largestDeployment(project: ProjectFacts) {
  const { deployments } = formationOf(project);
  const sized = deployments.flatMap(({ replicas, distribution, discovery }) => {
    if (replicas.kind !== 'known' || !isManifest(replicas.place.path) || (distribution.kind === 'known' && distribution.value === 'none'))
      return [];
    const most = { ...replicas.place, count: replicas.value.max ?? replicas.value.min };
    const dns = discovery.find(({ library, enabled }) => library === 'dns_cluster' && enabled.kind === 'known' && enabled.value);
    return { most, dnsQuery: dns?.place };
  });
  // Fall back to replica counts from an autoscaler or a patch whose workload is not in the project.
  const others = deployments.some(({ platform }) => platform.kind === 'known')
    ? []
    : project.replicas.map((most) => ({ most, dnsQuery: undefined }));
  const isOff = deployments.every(({ distribution }) => distribution.kind === 'known' && distribution.value === 'none');
  return [...sized, ...(isOff ? [] : others)].sort((a, b) => b.most.count - a.most.count)[0];
}

function finding(range: Range, count: number): Finding {
  const connections = ((count * (count - 1)) / 2).toLocaleString('en-US');
  return {
    range,
    message: `Full mesh of ${count} nodes (${connections} connections): above ${maxFullMeshNodes} nodes, distribution and \`:global\` need tuning. Consider Partisan with HyParView, or smaller clusters.`,
  };
}

/** Whether the topology's `connect` function avoids a full mesh: Partisan, or hidden connections. */
function isPartialMesh(file: FileFacts, { connect }: TopologyExpr): boolean {
  const value = connect && evaluate(file, connect.value);
  const [module, name] = value?.kind === 'tuple' ? value.items : [];
  return /partisan/.test((module && keyOf(module)) ?? '') || (name && keyOf(name)) === 'hidden_connect_node';
}

/** Whether no setting prevents a full mesh. */
function isFullMesh({ config, release }: Pick<ProjectFacts, 'config' | 'release'>): boolean {
  const manager = effectiveSettingOf(config, 'partisan', ['peer_service_manager'])?.value;
  if (manager?.kind === 'atom' && partisanManagers.get(manager.value) === 'partial') return false;
  return !release.some(({ name, value }) => name === '-hidden' || (/connect_all$/.test(name) && value === 'false'));
}

/** If the topologies list too many hosts in total, returns that count and the range of the longest list. */
function oversizedHostList(
  file: FileFacts,
  topologies: readonly TopologyExpr[],
): { readonly range: Range; readonly count: number } | undefined {
  const lists = new Map(topologies.flatMap((topology) => hostsOf(file, topology) ?? []).map((hosts) => [hosts.range.start, hosts]));
  const nodes = [...lists.values()].flatMap((list) => list.nodes);
  // Count each interpolated name as a distinct node.
  const count = new Set(nodes.filter((name) => !name.includes('#{'))).size + nodes.filter((name) => name.includes('#{')).length;
  const [largest] = [...lists.values()].sort((a, b) => b.nodes.length - a.nodes.length);
  return largest && count > maxFullMeshNodes ? { range: largest.range, count } : undefined;
}
