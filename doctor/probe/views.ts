/** Lists each node's connections, and the questions that the probe's output leaves open. */
import type { Formation } from '../../core/project/formation/model';
import type { NodeView } from '../diagnosis';
import { describeOffset, skewsOf } from './clocks';
import { listOf, namesOf } from './clue';
import { type Cluster, raNodesOf, sidesOf } from './cluster';
import { deploymentsOf } from './formation';
import { formerMnesiaNodes } from './links';
import { maxProbedRaServers } from './ra';

export function nodeConnectionsOf(cluster: Cluster): readonly NodeView[] {
  const skews = skewsOf(cluster);
  const present = cluster.names.map((name): NodeView => {
    const member = cluster.member(name);
    const leads = member?.ra?.filter(({ state }) => state === 'leader').map((server) => server.name) ?? [];
    const notes = [
      ...(cluster.silent.has(name) ? ['does not answer'] : member ? [] : ['not probed']),
      ...(member?.distribution.isHidden ? ['hidden, so in no Node.list()'] : []),
      ...[...cluster.misnamed].filter(([, meant]) => meant === name).map(([dialled]) => `dialled as ${dialled}`),
      ...(leads.length > 0 ? [`leader of ${listOf(leads)}`] : []),
      ...skews.filter(({ node }) => node === name).map((skew) => `clock ${describeOffset(skew)}`),
    ];
    return { name, sees: member && cluster.names.filter((other) => member.peers.has(other)), notes };
  });
  return [...present, ...expectedButAbsentNodes(cluster).map((name) => ({ name, sees: undefined, notes: ['expected, but absent'] }))];
}

export function expectedButAbsentNodes(cluster: Cluster): readonly string[] {
  const others = new Set([...cluster.names, ...cluster.tools, ...cluster.misnamed.keys(), ...formerMnesiaNodes(cluster)]);
  const expected = cluster.members.flatMap((member) => [...member.dials, ...(member.mnesia?.members ?? []), ...raNodesOf(member)]);
  return [...new Set(expected)].filter((name) => !others.has(name)).sort();
}

export const cookiesNotCompared =
  'The probe does not compare cookies, because a hash of a weak cookie gives it away. A node logs `Invalid challenge reply` when it is dialled with another cookie, so pass the logs too.';

const probeEachNodeAdvice = 'Run the probe there too, and pass all outputs together.';

export function openQuestions(cluster: Cluster, formation: Formation | undefined): readonly string[] {
  const { members, names, reports } = cluster;
  const open: string[] = [];
  const say = (about: Iterable<string>, sentence: (list: string) => string) => {
    const list = listOf(new Set(about));
    if (list !== '') open.push(sentence(list));
  };
  const nodes = (test: (member: (typeof members)[number]) => unknown) => members.filter(test).map(({ node }) => node);

  const unseen = [...names.filter((name) => !cluster.member(name)), ...expectedButAbsentNodes(cluster)];
  say(unseen, (list) => `This is only part of the cluster: there is no answer from ${list}. ${probeEachNodeAdvice}`);
  if (unseen.length === 0 && names.length > 0 && !members.some(({ dials }) => dials.size > 0)) {
    const found = names.length === 1 ? 'one node' : `${names.length} nodes`;
    open.push(
      `The probe found ${found}, and no discovery whose list it can read. If there should be more, this is only part of the cluster: run the probe on each node, and pass all outputs together.`,
    );
  }
  if (sidesOf(cluster).length > 1) open.push('The clocks of nodes that are not connected were not compared.');
  const times = reports.map(({ time }) => time);
  const minutes = Math.floor((Math.max(...times) - Math.min(...times)) / 60);
  if (minutes >= 2) open.push(`By their clocks, the runs are ${minutes} minutes apart. The cluster may have changed between them.`);

  for (const part of new Set(members.flatMap(({ unread }) => unread.map((entry) => entry.part)))) {
    say(
      nodes(({ unread }) => unread.some((entry) => entry.part === part)),
      (list) => `The part \`${part}\` of the probe failed or timed out on ${list}. Run it again.`,
    );
  }
  say(
    nodes(({ discovery }) => discovery?.complete === false && discovery.topologies.length === 0),
    (list) => `Because of the many processes on ${list}, the probe looked for discovery only among those with a name.`,
  );
  say(
    nodes(({ global }) => global && global.count > global.names.length),
    (list) => `Only some of the \`:global\` names on ${list} were compared.`,
  );
  say(
    nodes(({ ra = [] }) => ra.length >= maxProbedRaServers || ra.some((server) => !server.members)),
    (list) => `Not every \`:ra\` server on ${list} was read.`,
  );
  say(
    formerMnesiaNodes(cluster),
    (list) => `The Mnesia schema still has ${list}, which discovery does not list. It was taken for a former member.`,
  );
  if (formation && members.length > 0 && members.every((member) => deploymentsOf(member, formation).length === 0)) {
    open.push(`No release of this project runs on ${namesOf(members)}, so the nodes were not compared with its files.`);
  }
  return open;
}
