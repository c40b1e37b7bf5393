/** Detects running nodes that cannot be dialled. Such a node may still be connected, through links that it opened itself. */
import { baseOf, hostOf } from '../log/node-names';
import { certain, likely, type ProbeClue } from './clue';
import { areLinked, type Cluster, dialResultOf, listensElsewhere, type Member, usesIpv6 } from './cluster';
import { portMismatchClues } from './differences';
import type { DialResult } from './report';
import { schedulerSaturationClues } from './stalls';

export const reachabilityClues = (cluster: Cluster): readonly ProbeClue[] =>
  cluster.members.flatMap((member) =>
    (member.reach ?? []).filter(({ peer }) => cluster.names.includes(peer)).flatMap((reach) => failedDialClues(member, reach, cluster)),
  );

export function describeDialResult({ node, epmd }: Member, { peer, failed, port, reason }: DialResult): string {
  const error = reason === undefined || reason === 'address' ? '' : ` (${reason})`;
  if (failed === 'dns') return `${node} cannot resolve the host of ${peer}${error}.`;
  if (epmd?.dials !== undefined) {
    return failed ? `${node} cannot connect to port ${epmd.dials} of ${peer}${error}.` : `${node} reaches port ${epmd.dials} of ${peer}.`;
  }
  if (failed === 'epmd')
    return `${node} gets no answer from epmd on ${hostOf(peer)}, port ${epmd?.port}${error}, so it cannot dial ${peer}.`;
  if (failed === 'name') return `${node} asked epmd on ${hostOf(peer)}, which has no entry for ${peer}.`;
  if (failed === 'port') return `${node} reaches epmd, but not the distribution port ${port} of ${peer}${error}.`;
  return `${node} reaches epmd and the distribution port ${port} of ${peer}, so a VM of that name runs there.`;
}

function failedDialClues(member: Member, reach: DialResult, cluster: Cluster): readonly ProbeClue[] {
  const { peer: name, failed } = reach;
  const peer = cluster.member(name);
  // An IPv4/IPv6 mismatch is reported as its own cause, and a hidden node may deliberately not listen.
  if (!failed || (peer && (usesIpv6(peer) !== usesIpv6(member) || peer.distribution.isHidden))) return [];
  if (reach.reason === 'timeout' && schedulerSaturationClues(member, cluster).length > 0) return [];
  const mismatch = peer && failed !== 'dns' ? portMismatchClues(member, peer) : [];
  if (mismatch.length > 0) return mismatch;
  const back = peer && dialResultOf(peer, member.node);
  const oneWay = back && !back.failed ? ' The other direction works.' : '';
  const linked = areLinked(cluster, member.node, name) ? ' They are connected now, but this node cannot restore the link.' : '';
  const text = describeDialResult(member, reach) + oneWay + linked;
  // A timeout is weaker evidence: the probed node itself may be the slow one.
  const sign = reach.reason === 'timeout' && (failed === 'dns' || cluster.silent.size > 0) ? likely : certain;
  if (failed === 'dns') return [sign('host-does-not-resolve', text, name)];
  if (failed === 'port' || member.epmd?.dials !== undefined) {
    return peer && listensElsewhere(peer)
      ? [sign('listens-on-other-address', `${name} listens only on ${peer.distribution.listensOn}. ${text}`, name)]
      : [sign('port-blocked', text, name)];
  }
  const isRegistered = !peer?.epmd || (peer.epmd.port === member.epmd?.port && peer.epmd.names?.has(baseOf(name)));
  return [sign(failed === 'epmd' && isRegistered ? 'epmd-unreachable' : 'peer-not-in-epmd', text, name)];
}
