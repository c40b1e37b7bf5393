/** Decides whether a discovery looks for the nodes of its own deployment, or for those of another application. */
import { displayText, literalOf, withDefaults } from '../platforms/values';
import { toKebabCase } from '../platforms/workload';
import { selectsOwnPods } from './kubernetes-discovery';
import { type DiscoveryDialer, hostKindOf, type Node } from './node';
import { type CheckContext, targetsOwnBasename } from './problem';

/** Extracts the app from a Fly.io private DNS name: `shop` from `shop.internal` or `fra.shop.internal`. */
export const flyAppOf = ({ query }: DiscoveryDialer): string | undefined =>
  /^(?:[\w-]+\.){0,4}([a-z\d-]+)\.internal\.?$/.exec(literalOf(query ?? []) ?? '')?.[1];

/** Whether the manifest shows that the query resolves to this workload's own containers. */
export function queriesOwnContainers({ container }: Node, dialer: DiscoveryDialer): boolean {
  const query = dialer.query && literalOf(dialer.query);
  if (!container?.isSure || query === undefined) return false;
  if (container.pod) return selectsOwnPods(container.pod, dialer);
  const [name = ''] = container.names;
  return (container.platform === 'fly' && flyAppOf(dialer) === name) || [`${name}.internal`, `tasks.${name}`, name].includes(query);
}

/** Whether the name is that of the node's release, or of the project's only application. */
export function isOwnName({ project: { apps }, node: { release } }: CheckContext, name: string): boolean {
  return [release, ...(apps.length === 1 ? apps : [])].some((own) => own && toKebabCase(own.name) === toKebabCase(name));
}

/** Whether the query is named after this application: `shop-headless.prod.svc`, `tasks.shop` or `app=shop`. */
export function isQueryNamedAfterApp(subject: CheckContext, { query = [] }: DiscoveryDialer): boolean {
  const name = /^(?:tasks\.|[\w./-]{1,99}=)?([\w-]+)(?:\.|$)/.exec(displayText(withDefaults(query)))?.[1] ?? '';
  return [name, name.replace(/(?:-(?:headless|nodes|svc|service|discovery)){1,3}$/, '')].some((each) => isOwnName(subject, each));
}

/** Whether the files show that the discovery looks for this node's peers. It may still be misconfigured. */
export function looksForOwnNodes(subject: CheckContext, dialer: DiscoveryDialer): boolean {
  const { node } = subject;
  const { site, finder, hosts } = dialer;
  if (site.isCustom) return false;
  if (finder.isAnnounced) return finder.mechanism !== 'multicast' || node.container?.platform === 'compose';
  if (hosts) {
    const own = node.name.value && literalOf(node.name.value.base);
    return hosts.map((name) => name.split('@')).some(([base, host = '']) => base === own && hostKindOf([host]) !== 'loopback');
  }
  return targetsOwnBasename(node, dialer) && (queriesOwnContainers(node, dialer) || isQueryNamedAfterApp(subject, dialer));
}
