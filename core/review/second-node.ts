/** The section "Before a second node": what a project that may run alone has to change or check before it runs on two. */

import { mayRunAlone } from './answers/clustering';
import type { ReviewedCluster, ReviewFacts, ReviewFinding } from './facts';
import { type Point, pointOf } from './points';

export const secondNodeTitle = 'Before a second node';

export interface SecondNodePoint extends Point {
  readonly kind: 'finding' | 'sqlite' | 'formation' | 'server' | 'table' | 'timer';
}

export interface SecondNode {
  readonly summary: string;
  readonly points: readonly SecondNodePoint[];
}

/** The most servers and tables that are listed. The list is a guess at what matters, so it stays short. */
const maxWrittenStores = 5;

export const isStateOnOneNode = ({ rule }: Pick<ReviewFinding, 'rule'>): boolean => rule === 'state-on-one-node';

export const hasSeveralReplicas = ({ replicas, scale }: ReviewedCluster): boolean =>
  replicas.some(({ count }) => count > 1) || (scale?.most ?? 0) > 1;

export function secondNodeOf({ cluster, perNode }: ReviewFacts, findings: readonly ReviewFinding[]): SecondNode | undefined {
  if (!mayRunAlone(cluster)) return undefined;
  const { sqlite, formation, written, timers } = perNode;
  const points: readonly SecondNodePoint[] = [
    ...findings.filter((each) => isStateOnOneNode(each) && !each.unused).map((each) => ({ kind: 'finding' as const, ...pointOf(each) })),
    ...sqlite.map(({ name, at }) => ({
      kind: 'sqlite' as const,
      text: `${name} uses SQLite, whose database is a file on one machine. A node on another machine opens its own.`,
      at: [at],
    })),
    ...formation.map((point) => ({ kind: 'formation' as const, ...point })),
    ...written.slice(0, maxWrittenStores).map(({ kind, name, at, requestAt }) => ({
      kind,
      text: `Check: each node has its own ${kind === 'table' ? 'ETS table' : 'process'} ${name}, and a request writes to it.`,
      at: [at, requestAt],
    })),
    ...timers.map(({ name, at }) => ({
      kind: 'timer' as const,
      text: `Check: each node runs the timer of ${name}, which writes rows.`,
      at: [at],
    })),
  ];
  if (points.length === 0) return { summary: emptySummary, points };
  const left = written.length - maxWrittenStores;
  const more = left > 0 ? ` It leaves out ${left} of the processes and tables that requests write to.` : '';
  const connect = formation.length > 0 ? ' Choose how the nodes connect (`netsplit decide --kind cluster`).' : '';
  return { summary: `This list may be incomplete.${more}${connect} ${drillAdvice}`, points };
}

/** The sentence of the verdict that leads to the section. Empty if that lists nothing. */
export function pointerTo(secondNode: SecondNode | undefined): string {
  const [first] = secondNode?.points ?? [];
  if (!first) return '';
  const isStateSplit = first.kind === 'finding' && first.severity === 'info';
  return `${isStateSplit ? 'On a second node, users would not share some state:' : 'To run on several nodes,'} see “${secondNodeTitle}”.`;
}

const drillAdvice = 'To find state that stays on one node, run `netsplit drill --from-tests`.';
const emptySummary = `Netsplit recognised nothing to list, but it does not see every kind of state. ${drillAdvice}`;
