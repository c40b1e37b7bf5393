/** Fills silent links for `traffic: true`. The data waits in the sender and the kernel, since the relay does not read a silent link. */
import type { Label } from '../../history/drill';
import { request } from '../../nodes/protocol';
import type { Cluster } from '../cluster/cluster';
import { ignoreNodeExit } from '../cluster/member';
import { StepError } from './nodes';

const fill = request<{ peers: readonly string[] }, readonly string[]>('Netsplit.Drill.Backlog', 'fill');
const drain = request<{ peers: readonly string[] }, null>('Netsplit.Drill.Backlog', 'drain');

const timeoutMs = 30_000;

/** Returns when a `send` blocks on each chosen link of a running node. */
export async function fillLinks(cluster: Cluster, isChosen: (from: Label, to: Label) => boolean): Promise<void> {
  const filling = cluster.up.map(async (from) => {
    const peers = cluster.members.flatMap(({ node }) => (isChosen(from, node.label) ? node.name : []));
    const member = cluster.member(from);
    const [open] = await member.node.call(fill, { peers }, timeoutMs).catch(() => (member.state === 'up' ? peers : []));
    if (open) throw new StepError(`\`traffic: true\` could not fill the link from :${from} to ${open}. Run the drill again.`);
  });
  await cluster.race(Promise.all(filling));
}

/** Waits until the running nodes have delivered their backlog to each other. Their links must be open. */
export async function drainLinks(cluster: Cluster): Promise<void> {
  const members = cluster.up.map((label) => cluster.member(label));
  const peers = members.map(({ node }) => node.name);
  await cluster.race(Promise.all(members.map((member) => ignoreNodeExit(member, member.node.call(drain, { peers }, timeoutMs)))));
}
