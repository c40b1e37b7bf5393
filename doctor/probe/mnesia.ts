/** Detects Mnesia faults: a partition, a stopped node, separately created schemas, or an unreadable table. */

import { certain, likely, listOf, namesOf, type ProbeClue } from './clue';
import { areLinked, type Cluster, type Member, pairsOf, runSameApplication } from './cluster';
import type { Mnesia } from './report';

type Replica = Member & { readonly mnesia: Mnesia };

export function mnesiaClues(cluster: Cluster): readonly ProbeClue[] {
  const read = cluster.members.filter((member): member is Replica => member.mnesia !== undefined);
  const running = read.filter(({ mnesia }) => mnesia.status === 'running');
  return [
    ...pairsOf(running).flatMap(([a, b]) => replicaPairClues(a, b, cluster)),
    ...read.flatMap(({ node, mnesia }) => {
      const expecting = running.filter((other) => other.mnesia.members.includes(node));
      if (mnesia.status === 'running' || expecting.length === 0) return [];
      return [certain('mnesia-stopped', `Mnesia is ${mnesia.status} on ${node}, which is in the schema of ${namesOf(expecting)}.`, node)];
    }),
    ...running
      .filter(({ mnesia }) => mnesia.unreadable.length > 0)
      .map(({ node, mnesia }) => likely('mnesia-waits-for-replica', `${node} has no copy to read of ${listOf(mnesia.unreadable)}.`, node)),
  ];
}

function replicaPairClues(a: Replica, b: Replica, cluster: Cluster): readonly ProbeClue[] {
  const isLinked = areLinked(cluster, a.node, b.node);
  const listings = [a.mnesia.members.includes(b.node), b.mnesia.members.includes(a.node)].filter(Boolean).length;
  if (listings === 2) {
    if (a.mnesia.running.includes(b.node) || b.mnesia.running.includes(a.node)) return [];
    const state = isLinked ? ', although the nodes are connected' : '';
    return [certain('mnesia-diverged', `Mnesia runs on ${a.node} and on ${b.node}, and each counts the other as down${state}.`, b.node)];
  }
  const shared = a.mnesia.tables.filter((table) => b.mnesia.tables.includes(table));
  if (listings === 1)
    return [likely('mnesia-created-separately', `Only one of ${a.node} and ${b.node} has the other in its schema.`, b.node)];
  if (!isLinked || shared.length === 0 || !runSameApplication(a, b)) return [];
  return [likely('mnesia-created-separately', `${a.node} and ${b.node} each have a schema of their own, with ${listOf(shared)}.`, b.node)];
}
