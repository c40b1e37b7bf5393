/** Compares a list of node names with the names that the deployment gives. */
import type { ReleaseNode } from '../../../core/libraries/release-setup';
import type { Subject } from './types';

/** Whether the list has a name that no node of this deployment gets. False if the files do not show their names. */
export function listsOtherNodes(list: readonly string[], { node, peers }: Subject): boolean {
  const { identity, container } = node;
  if (list.length === 0 || !container || list.some((name) => /[#$]|<(?!namespace>)/.test(name))) return false;
  // Compose can give a container a fixed address.
  if (identity.host === 'address' && container.platform === 'compose' && list.some((name) => /@(?!127\.)[\d.]+$/.test(name))) return false;
  if (identity.host === 'address' || identity.host === 'changing' || identity.base === 'changing') return true;
  if (identity.base !== 'fixed') return false;
  if (identity.host === 'pod') return listsOtherPods(list, node, peers);
  if (container.platform !== 'compose' || !peers.every((peer) => peer.identity.host === 'fixed')) return false;
  // The other nodes may run on other machines.
  return !peers.some((peer) => list.includes(peer.identity.text ?? ''));
}

/** The members may be spread over several StatefulSets, such as one for each zone. */
function listsOtherPods(list: readonly string[], { identity }: ReleaseNode, peers: readonly ReleaseNode[]): boolean {
  const sets = peers.filter((peer) => peer.identity.host === 'pod');
  if (!sets.every((one) => one.container?.name && one.container.replicas)) return false;
  const pods = sets.flatMap(podNamesOf);
  // `hostname -f` ends in the cluster's domain, which no file shows.
  const hasAnyDomain = identity.text?.endsWith('@<FQDN>');
  return list
    .map((one) => /^(.*)\.[^.]+\.svc\.(.+)$/.exec(one) ?? [])
    .some(([, start = '', domain]) => !pods.includes(start) || (domain !== 'cluster.local' && !hasAnyDomain));
}

/** The node names of a StatefulSet, up to their namespace. */
function podNamesOf({ identity, container }: ReleaseNode): readonly string[] {
  const { name, pod, replicas = 0 } = container ?? {};
  const basename = identity.text?.split('@')[0];
  return Array.from({ length: Math.min(replicas, 100) }, (_, index) => `${basename}@${name}-${index}.${pod?.serviceName}`);
}
