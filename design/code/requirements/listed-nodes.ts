/** Compares a list of node names with the names that the deployment gives. */
import type { ReleaseNode } from '../../../core/libraries/release-setup';
import type { Subject } from './types';

/** Whether the list names nodes of this deployment and no others. Undefined if the files do not show their names. */
export function listsOwnNodes(list: readonly string[], { node, peers }: Subject): boolean | undefined {
  const { identity, container } = node;
  if (list.length === 0 || !container) return undefined;
  if (identity.host === 'address' || identity.host === 'changing' || identity.base === 'changing') return false;
  if (identity.base !== 'fixed' || list.some((name) => /[#$]|<(?!namespace>)/.test(name))) return undefined;
  if (identity.host === 'pod') return listsOwnPods(list, node, peers);
  if (container.platform !== 'compose' || !peers.every((peer) => peer.identity.host === 'fixed')) return undefined;
  const names = peers.map((peer) => peer.identity.text);
  // The other nodes may run on other machines.
  return list.every((name) => names.includes(name)) || (list.some((name) => names.includes(name)) ? undefined : false);
}

/** The members may be spread over several StatefulSets, such as one for each zone. */
function listsOwnPods(list: readonly string[], { identity, container }: ReleaseNode, peers: readonly ReleaseNode[]): boolean | undefined {
  const sets = peers.filter((peer) => peer.identity.host === 'pod');
  if (!sets.every((one) => one.container?.name && one.container.replicas)) return undefined;
  const pods = sets.flatMap(podNamesOf);
  const parts = list.map((one) => /^(.*)\.([^.]+)\.svc\.(.+)$/.exec(one) ?? []);
  if (!parts.every(([, start = '']) => pods.includes(start))) return false;
  // `hostname -f` ends in the cluster's domain, which no file shows.
  if (parts.some(([, , , domain]) => domain !== 'cluster.local')) return identity.text?.endsWith('@<FQDN>') ? undefined : false;
  return parts.every(([, , namespace]) => namespace === '<namespace>' || namespace === container?.pod?.namespace) || undefined;
}

/** The node names of a StatefulSet, up to their namespace. */
function podNamesOf({ identity, container }: ReleaseNode): readonly string[] {
  const { name, pod, replicas = 0 } = container ?? {};
  return Array.from(
    { length: Math.min(replicas, 100) },
    (_, index) => `${identity.text?.split('@')[0]}@${name}-${index}.${pod?.serviceName}`,
  );
}
