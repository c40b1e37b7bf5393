/** The nodes are all connected, and agree on each group, membership and on Mnesia's running nodes. */
import type { Label, View } from '../../history/drill';
import { viewKey } from './baseline';
import type { LookOracle, Moment, Problem } from './problem';
import { liveProcesses } from './state';
import { byAnswer, listOf } from './text';

export const mesh: LookOracle = ({ state }) => {
  const labels = [...state.looks.keys()];
  const missing = [...state.looks]
    .map(([label, { peers }]) => [label, labels.filter((other) => other !== label && !peers.includes(other))] as const)
    .filter(([, others]) => others.length > 0);
  if (missing.length === 0) return [];
  const details = byAnswer(missing.map(([label, others]) => [label, `not connected to ${listOf(others)}`]));
  return [{ kind: 'no-mesh', key: 'no-mesh', subject: 'the cluster', nodes: missing.map(([label]) => label), details }];
};

/** Enough to find one that stays disputed in a group whose members come and go. */
const mostDisputed = 20;

export const views: LookOracle = (moment) => {
  const all = new Map<string, { view: View; members: Map<Label, readonly string[]> }>();
  for (const [label, look] of moment.state.looks) {
    for (const view of look.views) {
      const entry = all.get(viewKey(view)) ?? { view, members: new Map() };
      all.set(viewKey(view), entry);
      entry.members.set(label, view.members);
    }
  }
  return [...all.values()].flatMap(({ view, members }) => disputes(moment, view, members));
};

function disputes({ history, baseline, state }: Moment, view: View, listed: ReadonlyMap<Label, readonly string[]>): readonly Problem[] {
  const { kind } = view;
  // A Mnesia or a `:ra` cluster that has never spanned nodes is each node's own.
  if ((kind === 'mnesia' || kind === 'ra' || kind === 'horde') && !baseline.sharedViews.has(viewKey(view))) return [];
  // A node lists no empty group, and no Mnesia that has stopped. The other views exist only where their server runs.
  // A node without the `:ra` server that each node of a sound cluster has is outside that cluster.
  const isExpected = kind === 'ra' && baseline.viewsOnEachNode.has(viewKey(view));
  const answers = [...state.looks].flatMap(([label, { unread }]): (readonly [Label, readonly string[]])[] => {
    const members = listed.get(label) ?? (kind === 'pg' || kind === 'mnesia' || (isExpected && unread.length === 0) ? [] : undefined);
    return members ? [[label, members]] : [];
  });
  const sets = answers.map(([, members]) => new Set(members));
  const disputed = [...new Set(answers.flatMap(([, members]) => members))].filter((member) => sets.some((set) => !set.has(member))).sort();
  if (disputed.length === 0) return [];
  const subject = viewText(view);
  const details = byAnswer(answers.map(([label, members]) => [label, members.length > 0 ? listOf(members) : 'none'])).map(
    (line) => `${subject}, seen from ${line}`,
  );
  const processes = liveProcesses(state);
  const place = disputed.map((member) => processes.get(member)?.place).find(Boolean) ?? history.landmarks[kind];
  return disputed.slice(0, mostDisputed).map((member) => ({
    kind: kind === 'mnesia' ? 'mnesia-split' : 'views-differ',
    key: `view ${viewKey(view)} ${member}`,
    subject,
    place,
    nodes: answers.map(([label]) => label),
    details,
  }));
}

export function viewText({ kind, name }: Pick<View, 'kind' | 'name'>): string {
  const texts = {
    pg: `the :pg group ${name}`,
    horde: `the members of ${name}`,
    tracker: `the presences of ${name}`,
    mnesia: "Mnesia's running nodes",
    ra: `the members of the :ra cluster ${name}`,
  };
  return texts[kind];
}
