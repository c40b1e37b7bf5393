/** Describes how a design's nodes connect, based on the recommendation for the kind `cluster` at the same size and network. */
import { fullMeshLimit } from '../../core/libraries/erlang';
import { packageOf } from '../../core/libraries/functions';
import type { ProjectFacts } from '../code/types';
import type { UseCase } from '../decide/assessment';
import { bestRecommendationFor, useCaseOf } from '../decide/decide';
import type { Option } from '../decide/option';
import { discoveryPackageOf } from '../decide/project';
import { amountOf } from '../decide/questions';
import { assumedNodes } from './requirements';
import type { Evaluation } from './types';

export function describeClusterSetup({ kind, answers }: UseCase, id: string, option: Option, project: ProjectFacts): Evaluation['cluster'] {
  const { nodes = assumedNodes, network = 'private', regions = false } = answers;
  const size = amountOf('nodes', nodes);
  if (network === 'none' || id === 'no-cluster') {
    return [
      { label: 'Setup', text: 'The nodes do not connect to each other, so there is nothing to discover.' },
      { label: 'Scale', text: `${size}. No mesh limits their number.` },
    ];
  }
  if (id === 'separate-clusters') {
    return [
      { label: 'Setup', text: 'One mesh of distributed Erlang for each cluster, with its own cookie.' },
      { label: 'Scale', text: `${size} in all. Keep each cluster within about ${fullMeshLimit} nodes.` },
      { label: 'Discovery', text: discoveryOf(option, project) },
    ];
  }
  if (nodes === 1 && kind !== 'cluster') {
    return [
      { label: 'Setup', text: 'One node has no peers to connect to or discover.' },
      { label: 'Scale', text: `${size}. Decide again before you add a second.` },
    ];
  }
  const links = ((nodes * (nodes - 1)) / 2).toLocaleString('en');
  const side = nodes > fullMeshLimit ? 'above' : 'within';
  const scale = `${size}: ${side} the usual limit of a full mesh, about ${fullMeshLimit} nodes.${nodes > fullMeshLimit ? ` A full mesh has ${links} connections.` : ''}`;
  const topology =
    kind === 'cluster' ? id : bestRecommendationFor(useCaseOf({ kind: 'cluster', nodes, network, regions }) as UseCase).option;
  const usesPartisan = topology === 'partisan' && option.connected !== 'trusted';
  if (option.connected === undefined && option.sends === undefined && !project.dependencies.some((name) => packageOf(name)?.discovery)) {
    return [
      { label: 'Setup', text: setupOf(option, topology === 'partisan', network) },
      { label: 'Scale', text: `${size}.`, repeatsRequirement: true },
    ];
  }
  return [
    { label: 'Setup', text: kind === 'cluster' ? `${option.name}.` : setupOf(option, topology === 'partisan', network) },
    { label: 'Scale', text: scale },
    {
      label: 'Discovery',
      text: usesPartisan ? 'Partisan’s `peer_discovery`, by DNS or from a list of addresses.' : discoveryOf(option, project),
    },
  ];
}

function setupOf({ connected, sends }: Option, favoursPartisan: boolean, network: string): string {
  const matrix = 'Partisan suits this size and network (`netsplit decide --kind cluster`)';
  if (connected === undefined && sends !== undefined) return `Distributed Erlang. ${sends}`;
  if (connected === undefined)
    return `This design needs no cluster.${favoursPartisan ? ` For other traffic between the nodes, ${matrix}.` : ''}`;
  if (!favoursPartisan) return 'Distributed Erlang on a private network, as a full mesh.';
  if (connected === 'any')
    return `${matrix}. The generated code sends over distributed Erlang until you move it to \`:partisan.forward_message/2\`.`;
  const advice =
    network === 'open'
      ? 'put its nodes on a private network, or use TLS distribution'
      : 'keep its nodes in one tuned mesh, or in a smaller cluster of their own';
  return `Distributed Erlang. ${matrix}, but this option does not run over Partisan: ${advice}.`;
}

function discoveryOf({ decides }: Option, project: ProjectFacts): string {
  const library = discoveryPackageOf(project);
  const present = library === undefined ? '' : `The project has \`${library}\`. `;
  if (decides === 'majority')
    return `${present}Voters need stable node names: a fixed list with libcluster’s \`Cluster.Strategy.Epmd\`, or \`Cluster.Strategy.Kubernetes.DNSSRV\` with a StatefulSet.`;
  return (
    present.trimEnd() || 'libcluster: `Cluster.Strategy.Kubernetes.DNS` with a headless service, or `Cluster.Strategy.DNSPoll` elsewhere.'
  );
}
