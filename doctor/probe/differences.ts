/** Ports and settings in which two nodes that are not connected differ. */

import { certain, groupBy, likely, namesOf, type ProbeClue } from './clue';
import { areLinked, type Cluster, type Member, pairsOf, reaches } from './cluster';

/** Detects a node without epmd whose fixed dial port differs from the port that the peer listens on. */
export function portMismatchClues({ node, epmd }: Member, peer: Member): readonly ProbeClue[] {
  const [dialled, listening] = [epmd?.dials, peer.epmd?.listens ?? peer.epmd?.dials];
  if (dialled === undefined || listening === undefined || dialled === listening) return [];
  const text = `${node} runs without epmd and dials port ${dialled}, but ${peer.node} listens on port ${listening}.`;
  return [certain('distribution-ports-differ', text, peer.node)];
}

function settingsOf({ settings, distribution, epmd }: Member): ReadonlyMap<string, string> | undefined {
  if (!settings) return undefined;
  // Compare the listening port only without epmd. With epmd, peers look each port up; a custom epmd module may assume one port for all
  // nodes.
  const port = epmd && !epmd.isUsed && epmd.listens !== undefined ? [[listeningPortLabel, String(epmd.listens)] as const] : [];
  return new Map([...settings, ['-proto_dist', distribution.protocol], ...port]);
}

const listeningPortLabel = 'The distribution port';

const isAboutPort = (name: string): boolean => name === listeningPortLabel || /^inet_dist_listen_m(?:in|ax)$/.test(name);

/**
 * Reports the settings in which `a` and the outlier `b` differ. Skips a setting that also differs between two connected nodes, which proves
 * it harmless.
 */
export function differingSettings(a: Member, b: Member, cluster: Cluster): readonly ProbeClue[] {
  const [first, second] = [settingsOf(a), settingsOf(b)];
  if (!first || !second) return [];
  const arePortsOpen = reaches(a, b.node) && reaches(b, a.node);
  const differing = [...new Set([...first.keys(), ...second.keys()])].filter(
    (name) => first.get(name) !== second.get(name) && !(arePortsOpen && isAboutPort(name)),
  );
  if (differing.length === 0) return [];
  const read = cluster.members.flatMap((member) => {
    const settings = settingsOf(member);
    return settings ? [{ node: member.node, settings }] : [];
  });
  return differing.flatMap((name) => {
    const groups = [...groupBy(read, ({ settings }) => settings.get(name) ?? 'not set')].sort((x, y) => x[1].length - y[1].length);
    const isHarmless = pairsOf(groups).some(([[, some], [, others]]) =>
      some.some((one) => others.some((other) => areLinked(cluster, one.node, other.node))),
    );
    if (isHarmless) return [];
    const text = `${name} is ${groups.map(([value, nodes]) => `${value} on ${namesOf(nodes)}`).join('; ')}.`;
    const setting = name === listeningPortLabel ? 'inet_dist_listen_min' : name.replace(/^[-+]/, '');
    return [{ ...likely('distribution-settings-differ', text, b.node), setting }];
  });
}
