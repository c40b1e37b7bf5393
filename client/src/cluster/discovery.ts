/** Whether a project's files show that its nodes look for each other. */
import { dnsClusterPackage } from '../../../core/libraries/phoenix';
import type { ClusterFacts } from '../../../core/workspace/protocol';

/** Every new Phoenix project has a `DNSCluster`, which stays off unless its variable is set. */
export function hasDiscovery(facts: ClusterFacts): boolean {
  const found = 'formation' in facts ? facts.formation.deployments.flatMap(({ discovery }) => discovery) : [];
  return found.some(({ enabled, library }) => (enabled.kind === 'unknown' ? library !== dnsClusterPackage : enabled.value));
}
