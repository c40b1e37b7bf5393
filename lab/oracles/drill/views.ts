/** Checks that all nodes are connected, and agree on each group, membership and Mnesia's running nodes. */
import type { Label, MembershipView } from '../../history/drill';
import { viewKey } from './baseline';
import type { LookOracle, OracleContext, Problem } from './problem';
import { liveProcesses } from './state';
import { joinTruncated, linesByAnswer } from './text';

export const awaitsSetup = ({ history, state }: OracleContext): boolean =>
  history.drill.expressions.setup !== undefined && state.setupAt === undefined;

/** The views that should span nodes by now, by `viewKey`. The setup or the script may be what joins the others. */
export function joinedViews(moment: OracleContext): ReadonlySet<string> {
  const { baseline, state } = moment;
  if (awaitsSetup(moment)) return baseline.sharedAtBoot;
  return state.hasScriptBegun ? baseline.sharedViews : baseline.sharedWithoutScript;
}

export const fullMeshOracle: LookOracle = ({ state }) => {
  const labels = [...state.looks.keys()];
  const missing = [...state.looks]
    .map(([label, { peers }]) => [label, labels.filter((other) => other !== label && !peers.includes(other))] as const)
    .filter(([, others]) => others.length > 0);
  if (missing.length === 0) return [];
  const details = linesByAnswer(missing.map(([label, others]) => [label, `not connected to ${joinTruncated(others)}`]));
  return [{ kind: 'no-mesh', key: 'no-mesh', subject: 'the cluster', nodes: missing.map(([label]) => label), details }];
};

/**
 * Each member that the nodes disagree on is its own problem, so that one lasting disagreement shows in a group whose other members keep
 * changing. This caps those problems per view.
 */
const maxDisputedMembers = 20;

export const viewsOracle: LookOracle = (moment) => {
  const all = new Map<string, { view: MembershipView; members: Map<Label, readonly string[]> }>();
  for (const [label, look] of moment.state.looks) {
    for (const view of look.views) {
      const entry = all.get(viewKey(view)) ?? { view, members: new Map() };
      all.set(viewKey(view), entry);
      entry.members.set(label, view.members);
    }
  }
  return [...all.values()].flatMap(({ view, members }) => viewDisagreements(moment, view, members));
};

function viewDisagreements(moment: OracleContext, view: MembershipView, listed: ReadonlyMap<Label, readonly string[]>): readonly Problem[] {
  const { history, baseline, state } = moment;
  const { kind } = view;
  // A Mnesia, `:ra` or Horde cluster that never spanned nodes is local to each node.
  if ((kind === 'mnesia' || kind === 'ra' || kind === 'horde') && !joinedViews(moment).has(viewKey(view))) return [];
  // A node omits an empty `:pg` group or a stopped Mnesia, so count those as empty. Also count a missing `:ra` view as empty if every node
  // normally has it, since that node has left the `:ra` cluster. Skip a node that lacks any other view: it may not run that server.
  const isExpected = kind === 'ra' && baseline.viewsOnEachNode.has(viewKey(view));
  const answers = [...state.looks].flatMap(([label, { unread }]): (readonly [Label, readonly string[]])[] => {
    const members = listed.get(label) ?? (kind === 'pg' || kind === 'mnesia' || (isExpected && unread.length === 0) ? [] : undefined);
    return members ? [[label, members]] : [];
  });
  const sets = answers.map(([, members]) => new Set(members));
  const disputed = [...new Set(answers.flatMap(([, members]) => members))].filter((member) => sets.some((set) => !set.has(member))).sort();
  if (disputed.length === 0) return [];
  const subject = viewText(view);
  const details = linesByAnswer(answers.map(([label, members]) => [label, members.length > 0 ? joinTruncated(members) : 'none'])).map(
    (line) => `${subject}, seen from ${line}`,
  );
  const processes = liveProcesses(state);
  const place = disputed.map((member) => processes.get(member)?.place).find(Boolean) ?? history.landmarks[kind];
  return disputed.slice(0, maxDisputedMembers).map((member) => ({
    kind: kind === 'mnesia' ? 'mnesia-split' : 'views-differ',
    key: `view ${viewKey(view)} ${member}`,
    subject,
    place,
    nodes: answers.map(([label]) => label),
    details,
  }));
}

export function viewText({ kind, name }: Pick<MembershipView, 'kind' | 'name'>): string {
  const texts = {
    pg: `the :pg group ${name}`,
    horde: `the members of ${name}`,
    tracker: `the presences of ${name}`,
    mnesia: "Mnesia's running nodes",
    ra: `the members of the :ra cluster ${name}`,
  };
  return texts[kind];
}
