/** The number of nodes that a project's files state: in its deployment, in a list of nodes, or in the settings of a generated store. */
import { backtickedName } from '../../core/text/markdown';
import { joinWithAnd } from '../../core/text/words';
import { nodesOn, productionCodeOf, productionNodesIn } from './deployment/existing';
import { stampedPlatformOf } from './deployment/stamp';
import { requiredCountIn } from './deployment/topology';
import { runtimeConfigOf } from './release-config';
import type { ProjectFacts } from './types';

type NodeCount = Required<Pick<ProjectFacts, 'nodes' | 'nodesSource'>>;

/** Fewer replicas are no answer to how far the cluster will grow, and would give a store too few members. */
const minReplicas = 3;

/** The wizard asks for the maximum, so the largest number counts. Empty if no file states one. */
export function nodeCountOf(project: ProjectFacts): Partial<NodeCount> {
  const code = productionCodeOf(project);
  const size = productionNodesIn(code)?.length ?? 0;
  const listed = size >= minReplicas ? [{ nodes: size, nodesSource: 'the list of nodes in the configuration' }] : [];
  const members = {
    nodes: requiredCountIn(code),
    nodesSource: `the members in ${backtickedName(runtimeConfigOf(project))}`,
  };
  return [...deployedCountsOf(project), members, ...listed].filter(({ nodes }) => nodes > 0).sort((a, b) => b.nodes - a.nodes)[0] ?? {};
}

/** Adds up the workloads that run beside production's main one. */
function deployedCountsOf(project: ProjectFacts): readonly NodeCount[] {
  const nodes = nodesOn(project.deployment?.platform, project);
  const main = nodes[0]?.container;
  if (!main) return [];
  const containers = nodes.flatMap(({ container: one }) =>
    one?.platform === main.platform && one.environment === main.environment ? [one] : [],
  );
  const workloads = new Map(containers.map((one) => [one.name ?? one.path, one]));
  // A Compose service runs once by default. Elsewhere, the number may be set outside the files.
  const sizes = [...workloads.values()].map((one) => one.maxReplicas ?? (one.platform === 'compose' ? (one.replicas ?? 1) : Number.NaN));
  const total = sizes.reduce((sum, size) => sum + size, 0);
  const isGenerated = stampedPlatformOf(project.files.get(main.path) ?? '') !== undefined;
  const paths = [...new Set(containers.map(({ autoscalerPlace, path }) => `${backtickedName(autoscalerPlace?.path ?? path)}`))];
  return total >= (isGenerated ? 1 : minReplicas) ? [{ nodes: total, nodesSource: `the replicas in ${joinWithAnd(paths)}` }] : [];
}
