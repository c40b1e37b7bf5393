/** Drops or demotes causes from logs and project files that the probe's output contradicts. */
import { connectedLine } from '../log/context';
import { wrongCookie } from '../log/known/handshake';
import type { Log } from '../log/log-line';
import type { Suspect } from '../log/suspects';
import { areLinked, type Cluster, dialResultOf, pairsOf, reaches } from './cluster';
import { expectedButAbsentNodes } from './views';
import { causesInEpmd, runsWithoutEpmd } from './without-epmd';

/** Causes that the probe itself would report for any node that responded. */
const causesVisibleToProbe: ReadonlySet<string> = new Set([
  'tick-times-differ',
  'short-name-dials-long',
  'long-name-dials-short',
  'base-name-differs',
  'host-part-differs',
  'ipv6-without-inet6',
  'ipv4-with-inet6',
  'nodes-share-a-name',
  'rel-not-in-image',
  'pod-name-not-in-dns',
  'script-with-crlf',
  'node-not-distributed',
  'node-not-allowed',
  'name-has-invalid-character',
  'name-variable-empty',
  'distribution-port-in-use',
  'listens-on-other-address',
  'peer-not-running',
]);

/** Causes that are ruled out if the peer's epmd and distribution port are reachable. */
const reachabilityCauses: ReadonlySet<string> = new Set([
  'port-blocked',
  'peer-not-in-epmd',
  'epmd-unreachable',
  'host-does-not-resolve',
  'host-is-a-number',
]);

/** Causes that are ruled out if the mesh is complete. */
const meshBlockingCauses: ReadonlySet<string> = new Set([
  'cookies-differ',
  'cookie-read-as-flag',
  'tls-distribution-mismatch',
  'service-not-headless',
  'discovery-finds-nobody',
  'gossip-gets-no-packets',
]);

/** Whether Mnesia runs on all its nodes, and each counts all others as running. */
export function isMnesiaFullyJoined({ members, member }: Cluster): boolean {
  const replicas = members.flatMap(({ mnesia }) => (mnesia?.status === 'running' ? [mnesia] : []));
  const isJoined = ({ members: listed, running }: (typeof replicas)[number]) =>
    listed.length > 1 && listed.every((name) => running.includes(name) && member(name)?.mnesia?.status === 'running');
  return replicas.length > 1 && replicas.every(isJoined);
}

/**
 * Demotes `cookies-differ`, which the probe infers only by elimination, if there are as many logs as nodes, all but one node logged a
 * connection, and none logged a wrong cookie.
 */
export function demoteUnloggedCookieMismatch(probed: readonly Suspect[], log: Log, { names }: Cluster): readonly Suspect[] {
  const sources = new Set(log.all(connectedLine).map(({ source }) => source));
  if (sources.size < names.length - 1 || log.bySource.size < names.length || log.all(wrongCookie).length > 0) return probed;
  return probed.map((suspect) => (suspect.id === 'cookies-differ' ? { ...suspect, likelihood: 'possible' } : suspect));
}

/** Removes the causes that the probe disproves. A cause that the probe could not fully check may be demoted to `possible` instead. */
export function withoutDisproved(suspects: readonly Suspect[], probed: readonly Suspect[], cluster: Cluster): readonly Suspect[] {
  const { names, members, member } = cluster;
  const hasAll = members.length > 1 && members.length === names.length && expectedButAbsentNodes(cluster).length === 0;
  const isMeshed = hasAll && pairsOf(names).every(([a, b]) => areLinked(cluster, a, b));
  return suspects.flatMap((suspect) => {
    const { id, likelihood, evidence, placeholders } = suspect;
    const own = probed.find((other) => other.id === id);
    const isLogged = evidence.some(({ log }) => log);
    if (own)
      return [
        own.likelihood === 'possible' && !isLogged && causesVisibleToProbe.has(id) ? { ...suspect, likelihood: own.likelihood } : suspect,
      ];
    if (id === 'mnesia-diverged') return isMnesiaFullyJoined(cluster) ? [] : [suspect];
    if (likelihood === 'certain') return [suspect];
    if (causesInEpmd.has(id) && runsWithoutEpmd(cluster)) return [];
    const peer = placeholders.PEER;
    // The probe has dialled this absent node, and lists the remaining guesses itself.
    const wasDialled = peer !== undefined && !names.includes(peer) && members.some((other) => dialResultOf(other, peer));
    if (
      wasDialled &&
      likelihood === 'possible' &&
      [causesVisibleToProbe, reachabilityCauses, meshBlockingCauses].some((ids) => ids.has(id))
    )
      return [];
    const isSeen = peer === undefined ? hasAll : member(peer) !== undefined && members.length > 1;
    if (causesVisibleToProbe.has(id)) return isSeen ? [] : [isLogged ? suspect : { ...suspect, likelihood: 'possible' as const }];
    const others = members.filter(({ node }) => node !== peer);
    if (reachabilityCauses.has(id) && peer !== undefined && others.length > 0 && others.every((other) => reaches(other, peer))) return [];
    return meshBlockingCauses.has(id) && isMeshed && isSeen ? [] : [suspect];
  });
}
