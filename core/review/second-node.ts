/**
 * The section "Before a second node": what a project that may run alone has to change or check before it runs on two. In a cluster, its
 * list of local state stays, as "State on each node".
 */

import { quantumName } from '../libraries/quantum';
import { backtickedName } from '../text/markdown';
import { joinWithAnd } from '../text/words';
import { mayRunAlone } from './answers/clustering';
import type { ReviewedCluster, ReviewFacts, ReviewFinding, WrittenStore } from './facts';
import { type Point, pointOf } from './points';

const secondNodeTitle = 'Before a second node';

export interface SecondNodePoint extends Point {
  readonly kind: 'finding' | 'sqlite' | 'formation' | WrittenStore['kind'] | 'timer' | 'scheduler';
}

export interface NodeChecklist {
  readonly summary: string;
  readonly points: readonly SecondNodePoint[];
  /** The stores beyond `maxWrittenStores`, which only the evidence shows. Absent if there are none. */
  readonly omitted?: readonly SecondNodePoint[];
}

/** A review has at most one of the two. */
export interface NodeChecklists {
  /** Absent unless the project may run alone. */
  readonly secondNode?: NodeChecklist;
  /** Present if the nodes connect, and requests write state that stays on one. */
  readonly stateOnEachNode?: NodeChecklist;
}

export function titledChecklistOf({
  secondNode,
  stateOnEachNode,
}: NodeChecklists): (NodeChecklist & { readonly title: string }) | undefined {
  return secondNode ? { title: secondNodeTitle, ...secondNode } : stateOnEachNode && { title: 'State on each node', ...stateOnEachNode };
}

/** The most stores that are listed. The list is a guess at what matters, so it stays short. */
const maxWrittenStores = 5;

export const isStateOnOneNode = ({ rule }: Pick<ReviewFinding, 'rule'>): boolean => rule === 'state-on-one-node';

export const hasSeveralReplicas = ({ replicas, scale }: ReviewedCluster): boolean =>
  replicas.some(({ count }) => count > 1) || (scale?.most ?? 0) > 1;

export function checklistsOf({ cluster, perNode }: ReviewFacts, findings: readonly ReviewFinding[]): NodeChecklists {
  const all = perNode.written.map(pointOfStore);
  const [points, omitted] = [all.slice(0, maxWrittenStores), all.slice(maxWrittenStores)];
  const more =
    omitted.length > 0 ? ` It leaves out ${omitted.length} of the stores that requests write to: see \`netsplit review --evidence\`.` : '';
  const summary = `This list may be incomplete.${more}${all.length > 0 ? ` ${settleAdvice}` : ''}`;
  const stores: NodeChecklist = { summary, points, ...(omitted.length > 0 && { omitted }) };
  if (mayRunAlone(cluster)) return { secondNode: secondNodeOf(perNode, findings, stores) };
  return all.length > 0 ? { stateOnEachNode: { ...stores, summary: `${summary} ${drillAdvice}` } } : {};
}

function secondNodeOf(
  { sqlite, formation, timers, schedulers }: ReviewFacts['perNode'],
  findings: readonly ReviewFinding[],
  stores: NodeChecklist,
): NodeChecklist {
  const points: readonly SecondNodePoint[] = [
    ...findings.filter((each) => isStateOnOneNode(each) && !each.unused).map((each) => ({ kind: 'finding' as const, ...pointOf(each) })),
    ...sqlite.map(({ name, at }) => ({
      kind: 'sqlite' as const,
      text: `${name} uses SQLite, whose database is a file on one machine. A node on another machine opens its own.`,
      at: [at],
    })),
    ...schedulers.map(({ name, at, jobAt }) => ({
      kind: 'scheduler' as const,
      text: `Every node starts the ${quantumName} scheduler ${name}, so each job would run once per node.`,
      at: [at, jobAt],
    })),
    ...formation.map((point) => ({ kind: 'formation' as const, ...point })),
    ...stores.points,
    ...timers.map(({ name, at }) => ({
      kind: 'timer' as const,
      text: `Check: each node runs the timer of ${name}, which writes rows.`,
      at: [at],
    })),
  ];
  if (points.length === 0) return { summary: emptySummary, points };
  const connect = formation.length > 0 ? ' Choose how the nodes connect (`netsplit decide --kind cluster`).' : '';
  return { ...stores, summary: `${stores.summary}${connect} ${drillAdvice}`, points };
}

const storeTexts: Readonly<Record<WrittenStore['kind'], (name: string, children: readonly string[]) => string>> = {
  server: (name) => `process ${name}, and a request writes to it`,
  table: (name) => `ETS table ${name}, and a request writes to it`,
  children: (name, children) =>
    `${children.length > 0 ? `${joinWithAnd(children)} ` : ''}processes under ${name}, and \`which_children\` finds no others`,
  term: (name) => `persistent term under ${name}, and a request writes to it`,
  upload: (name) => `disk, and ${name} stores a request’s file there`,
};

function pointOfStore({ kind, name, children = [], reader, declared, example }: WrittenStore): SecondNodePoint {
  const places = new Map([...(declared ? [declared] : []), ...example].map((at) => [`${at.path}:${at.line}`, at]));
  const text = `Check: each node has its own ${storeTexts[kind](backtickedName(name), children.map(backtickedName))}.`;
  return { kind, text: reader ? `${text} The process ${backtickedName(reader)} reads it.` : text, at: [...places.values()] };
}

/** The sentence of the verdict that leads to the section. Empty if that lists nothing. */
export function pointerTo(secondNode: NodeChecklist | undefined): string {
  const [first] = secondNode?.points ?? [];
  if (!first) return '';
  const isStateSplit = first.kind === 'finding' && first.severity === 'info';
  return `${isStateSplit ? 'On a second node, users would not share some state:' : 'To run on several nodes,'} see “${secondNodeTitle}”.`;
}

const settleAdvice =
  'If a store may stay on one node, put `# netsplit:disable-for-next-line drill-state-on-one-node -- REASON` above its write or declaration.';
const drillAdvice = 'To find state that stays on one node, run `netsplit drill --from-tests`.';
const emptySummary = `Netsplit recognised nothing to list, but it does not see every kind of state. ${drillAdvice}`;
