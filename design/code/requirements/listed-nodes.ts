/** Compares a list of node names with the names that the deployment gives. */
import type { Subject } from './types';

/** Whether the list names nodes of this deployment and no others. Undefined if the files do not show their names. */
export function listsOwnNodes(list: readonly string[], { node, peers }: Subject): boolean | undefined {
  const { identity, container } = node;
  if (list.length === 0 || !container) return undefined;
  if (identity.host === 'address' || identity.host === 'changing' || identity.base === 'changing') return false;
  if (identity.base !== 'fixed' || list.some((name) => /[#$]|<(?!namespace>)/.test(name))) return undefined;
  if (identity.host === 'pod' && container.name && container.replicas) {
    const { name, pod, replicas } = container;
    const pods = Array.from(
      { length: Math.min(replicas, 100) },
      (_, index) => `${identity.text?.split('@')[0]}@${name}-${index}.${pod?.serviceName}`,
    );
    const parts = list.map((one) => /^(.*)\.([^.]+)\.svc\.cluster\.local$/.exec(one) ?? []);
    if (!parts.every(([, start = '']) => pods.includes(start))) return false;
    return parts.every(([, , namespace]) => namespace === '<namespace>' || namespace === pod?.namespace) || undefined;
  }
  if (container.platform !== 'compose' || !peers.every((peer) => peer.identity.host === 'fixed')) return undefined;
  const names = peers.map((peer) => peer.identity.text);
  // The other nodes may run on other machines.
  return list.every((name) => names.includes(name)) || (list.some((name) => names.includes(name)) ? undefined : false);
}
