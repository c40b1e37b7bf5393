/**
 * Condenses the connectivity matrix for display: nodes with the same connections form a group, and each pair of groups has at most one
 * link.
 */

import { groupBy } from '../core/text/collections';
import type { NodeView } from './diagnosis';

export interface NodeGroup {
  /** The 1-based position in `Connections.groups`. */
  readonly number: number;
  readonly nodes: readonly NodeView[];
  /** Whether its nodes reported what they see. */
  readonly answered: boolean;
  /** Whether its nodes see each other. False for a single node. */
  readonly meshed: boolean;
}

/**
 * `connected`: both see each other. `one-way`: `from` sees `to`, which does not see it. `unconfirmed`: `from` sees `to`, whose view is unknown.
 * `missing`: no side that answered sees the other. Two groups whose views are both unknown have no link.
 */
export type LinkState = 'connected' | 'one-way' | 'unconfirmed' | 'missing';

export interface Link {
  readonly from: NodeGroup;
  readonly to: NodeGroup;
  readonly state: LinkState;
}

export interface Connections {
  readonly groups: readonly NodeGroup[];
  readonly links: readonly Link[];
  /** One or two sentences with counts of nodes and of their links. */
  readonly summary: string;
  /** Whether `from` is connected to `to`. Undefined if `from` did not respond. */
  sees(from: NodeGroup, to: NodeGroup): boolean | undefined;
}

/** Up to this many nodes, each is a group of its own. */
const maxUngroupedNodes = 6;

export function connectionsOf(views: readonly NodeView[]): Connections {
  const nodes = withMentionedNodes(views);
  const seen = new Map(nodes.map(({ name, sees }) => [name, sees && new Set(sees)]));
  const nodeSees = (from?: NodeView, to?: NodeView) => from && to && seen.get(from.name)?.has(to.name);
  const members = nodes.length <= maxUngroupedNodes ? nodes.map((node) => [node]) : groupByConnections(nodes, nodeSees);
  const groups = members.map(
    (own, index): NodeGroup => ({
      number: index + 1,
      nodes: own,
      answered: own[0]?.sees !== undefined,
      meshed: nodeSees(own[0], own[1]) === true,
    }),
  );
  const sees = (from: NodeGroup, to: NodeGroup) => nodeSees(from.nodes[0], to.nodes[0]);
  const links = groups.flatMap((one, index) =>
    groups.slice(index + 1).flatMap((other) => linkOf(one, other, sees(one, other), sees(other, one)) ?? []),
  );
  return { groups, links, summary: summaryOf(groups, links), sees };
}

/** Describes which groups this group is connected to. `nameOf` labels the other groups. */
export function describeView(group: NodeGroup, { groups, sees }: Connections, nameOf: (group: NodeGroup) => string): string {
  const others = groups.filter((other) => other !== group);
  const names = (some: readonly NodeGroup[]) => some.map(nameOf).join(', ');
  if (!group.answered) {
    const watchers = others.filter((other) => sees(other, group));
    const someAnswered = others.some(({ answered }) => answered);
    return `View unknown.${watchers.length > 0 ? ` Seen by ${names(watchers)}.` : someAnswered ? ' No node that answered sees it.' : ''}`;
  }
  const isSeveral = group.nodes.length > 1;
  const [visible, hidden] = [others.filter((other) => sees(group, other)), others.filter((other) => !sees(group, other))];
  const subject = isSeveral ? 'Each sees' : 'Sees';
  if (visible.length === 0 && !group.meshed) return `${subject} no other node.`;
  if (hidden.length === 0 && (group.meshed || !isSeveral)) return `${subject} every other node.`;
  const isFew = visible.length < hidden.length;
  const rest =
    visible.length === 0 ? 'no other node' : hidden.length === 0 ? 'all' : isFew ? `only ${names(visible)}` : `all except ${names(hidden)}`;
  if (!isSeveral) return `Sees ${rest}.`;
  return `They ${group.meshed ? 'see' : 'do not see'} each other. Outside the group they see ${rest}.`;
}

/** Adds the nodes that appear only in other nodes' peer lists, with an unknown view, and sorts by name. */
function withMentionedNodes(views: readonly NodeView[]): readonly NodeView[] {
  const byName = new Map(views.map((view) => [view.name, view]));
  for (const name of views.flatMap(({ sees = [] }) => sees)) if (!byName.has(name)) byName.set(name, { name, sees: undefined, notes: [] });
  const { compare } = new Intl.Collator('en', { numeric: true });
  return [...byName.values()].sort((one, other) => compare(one.name, other.name));
}

/**
 * Groups nodes that see, and are seen by, the same other nodes. Within a group, either all see each other or none does. The largest group
 * comes first.
 */
function groupByConnections(
  nodes: readonly NodeView[],
  sees: (from: NodeView, to: NodeView) => boolean | undefined,
): readonly (readonly NodeView[])[] {
  const signature = (node: NodeView, ownEntry: string) =>
    nodes.map((other) => (other === node ? ownEntry : `${Number(sees(node, other) ?? 0)}${Number(sees(other, node) ?? 0)}`)).join('');
  const alike = (some: readonly NodeView[], ownEntry: string) => [
    ...groupBy(some, (node) => `${node.sees !== undefined}${signature(node, ownEntry)}`).values(),
  ];
  const meshes = alike(nodes, '11');
  const rest = alike(meshes.filter(({ length }) => length === 1).flat(), '00');
  return [...meshes.filter(({ length }) => length > 1), ...rest].sort((one, other) => other.length - one.length);
}

function linkOf(one: NodeGroup, other: NodeGroup, forth: boolean | undefined, back: boolean | undefined): Link | undefined {
  if (forth === undefined && back === undefined) return undefined;
  if (forth && back) return { from: one, to: other, state: 'connected' };
  if (forth) return { from: one, to: other, state: back === false ? 'one-way' : 'unconfirmed' };
  if (back) return { from: other, to: one, state: forth === false ? 'one-way' : 'unconfirmed' };
  return { from: one, to: other, state: 'missing' };
}

function summaryOf(groups: readonly NodeGroup[], links: readonly Link[]): string {
  const sum = (counts: readonly number[]) => counts.reduce((total, count) => total + count, 0);
  const pairs = (count: number) => (count * (count - 1)) / 2;
  const between = (state: LinkState) =>
    sum(links.filter((link) => link.state === state).map(({ from, to }) => from.nodes.length * to.nodes.length));
  const total = sum(groups.map(({ nodes }) => nodes.length));
  const silent = sum(groups.filter(({ answered }) => !answered).map(({ nodes }) => nodes.length));
  const within = sum(groups.filter(({ answered, meshed }) => answered && !meshed).map(({ nodes }) => pairs(nodes.length)));
  const [missing, oneWay] = [between('missing') + within, between('one-way')];
  if (total === 1) return silent === 0 ? '1 node, which sees no other node.' : '1 node, whose view is unknown.';
  if (silent + missing + oneWay === 0) return `${total} nodes, all connected to each other.`;
  const faults = [
    missing > 0 && `${missing} of ${pairs(total)} links ${missing === 1 ? 'is' : 'are'} missing`,
    oneWay > 0 && `${oneWay} ${oneWay === 1 ? 'link is' : 'links are'} one-way`,
    silent > 0 && `the view of ${silent} ${silent === 1 ? 'node' : 'nodes'} is unknown`,
  ];
  return `${total} nodes: ${faults.filter(Boolean).join(', ').replace('1 of 1 links is', 'their link is')}.`;
}
