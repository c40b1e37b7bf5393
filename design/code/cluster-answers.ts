/** Decides which of core's facts about the cluster answer a question of the wizard. */
import type { Discovery, ReleaseNode } from '../../core/libraries/release-setup';
import { backtickedName } from '../../core/text/markdown';
import { lineAt, lineStarts } from '../../core/text/positions';
import { prefersListedNodes, productionCodeOf } from './deployment/existing';
import { stampedPlatformOf } from './deployment/stamp';
import { productionSettings, releasedFormsOf, requiredCountIn, topologyNameIn } from './deployment/topology';
import { runtimeConfigOf } from './release-config';
import type { ProjectFacts } from './types';

/** Fewer nodes are no answer to how far the cluster will grow, and would give a store too few members. */
const minNodes = 3;

export function clusterAnswersOf(
  project: ProjectFacts,
): Pick<ProjectFacts, 'nodes' | 'nodesSource' | 'fewerNodes' | 'namedByAddress' | 'idleByAddress' | 'isDiscoveryIdle'> {
  const { nodes = [], mentioned = [] } = project.deployment ?? {};
  const all = nodes.flatMap(({ discovery }) => discovery);
  const active = nodes.flatMap((node) => node.discovery.filter((one) => isTurnedOn(one, node, mentioned)));
  const namedByAddress = discoveryByAddress(active, project);
  const started = all.filter(({ isUnstarted }) => !isUnstarted);
  const idleByAddress = !namedByAddress && discoveryByAddress(started, project);
  return {
    ...nodeCountOf(project),
    ...(namedByAddress && { namedByAddress }),
    ...(idleByAddress && { idleByAddress }),
    ...(all.length > 0 && active.length === 0 && { isDiscoveryIdle: true }),
  };
}

/** Phoenix generates a `DNSCluster` that does nothing without its variable. Who names the nodes by address has probably set that. */
function isTurnedOn(
  { runs, isRequested, isUnstarted, variable = '' }: Discovery,
  { name, variables }: ReleaseNode,
  mentioned: readonly string[],
): boolean {
  const isSet = mentioned.includes(variable) || variables.some(([one]) => one === variable);
  return !isUnstarted && (runs || isRequested || isSet || name?.host === 'address');
}

/** The wizard asks for the maximum, so the members of a store that it generated count if they are more. */
function nodeCountOf(project: ProjectFacts): Pick<ProjectFacts, 'nodes' | 'nodesSource' | 'fewerNodes'> {
  const { count = 0, path = '', source } = project.deployment?.nodeCount ?? {};
  const members = requiredCountIn(productionCodeOf(project));
  const isAnswer = count >= minNodes || (count > 0 && stampedPlatformOf(project.files.get(path) ?? '') !== undefined);
  const stated = `the ${source === 'list' ? 'list of nodes' : 'replicas'} in ${backtickedName(path)}`;
  if (isAnswer && count >= members) return { nodes: count, nodesSource: stated };
  if (members > 0) return { nodes: members, nodesSource: `the members in ${backtickedName(runtimeConfigOf(project))}` };
  return count > 0 ? { fewerNodes: { count, source: stated } } : {};
}

/** The strategy and its file, if it names nodes by IP address. A project that runs Raft already has settled its members' names. */
function discoveryByAddress(discoveries: readonly Discovery[], project: ProjectFacts): string | undefined {
  const { dependencies } = project;
  if (dependencies.includes('ra') || dependencies.includes('khepri') || prefersListedNodes(project)) return undefined;
  const own = discoveries.filter((one) => !isDefaultTopology(one, project));
  if (own.some(({ dials }) => dials === 'pod')) return undefined;
  const topologies = own.filter(({ library }) => library === 'libcluster');
  const { strategy, path = '' } = (topologies.length > 0 ? topologies : own).find(({ isByAddress }) => isByAddress) ?? {};
  return strategy && `\`${strategy.replace('Cluster.Strategy.', '')}\` in ${backtickedName(path)}`;
}

/** What the wizard writes without a platform says nothing about the deployment. */
function isDefaultTopology({ path = '', line = 0 }: Discovery, { files }: ProjectFacts): boolean {
  const text = files.get(path)?.replaceAll('\r\n', '\n') ?? '';
  const lineOf = (offset: number) => lineAt(lineStarts(text), offset) + 1;
  return releasedFormsOf(productionSettings(topologyNameIn(text) ?? '', undefined)).some((block) => {
    const start = text.indexOf(block);
    return start >= 0 && lineOf(start) <= line && line <= lineOf(start + block.length);
  });
}
