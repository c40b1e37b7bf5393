/** What the files prove about a node's name and discovery. The checks look for faults; the wizard also needs evidence that a part works. */
import type { Discovery, NodeIdentity } from '../../libraries/release-setup';
import { isOneOf } from '../../text/one-of';
import type { Place } from '../../text/positions';
import { itemsAt, textAt } from '../platforms/documents';
import { kindOfResource, nameOfResource, namespaceOf, resourcesOfKind } from '../platforms/kubernetes';
import { displayText, isEmpty, literalOf, type SymbolicText, unknownPartsIn, withDefaults } from '../platforms/values';
import type { Pod } from '../platforms/workload';
import type { ProjectFacts } from '../project';
import { startsCluster } from './formation';
import { selectsOwnPods } from './kubernetes-discovery';
import { type DiscoveryDialer, hostKindOf, type Node, resolveSymbolicValue } from './node';
import { queriesOwnContainers } from './own-nodes';
import { isDiscoveryEnabled } from './problem';

/** Fly.io sets this variable, and it is the same for all Machines and deploys. */
const flyApp = `\${FLY_APP_NAME}`;

const isFixed = (text: SymbolicText): boolean => unknownPartsIn(text).every(({ isEmpty, label }) => isEmpty || label === flyApp);
const changes = (text: SymbolicText): boolean => unknownPartsIn(text).some((hole) => hole.changes || hole.isRandom);
const isOwnNamespace = (text: string, { workload }: Pod): boolean => text === '<namespace>' || text === namespaceOf(workload);

/** Replaces the output of `hostname -s` and `hostname -f` where a Compose service sets its `hostname`. */
function hostOf({ name, container }: Node): SymbolicText {
  const host = withDefaults(name.value?.host ?? []);
  if (container?.platform !== 'compose' || !container.isSure) return host;
  const { hostname } = container;
  if (!isOneOf(displayText(host), '<hostname>', '<FQDN>')) return host;
  if (typeof hostname !== 'string') return [hostname];
  return [displayText(host) === '<FQDN>' ? hostname : hostname.replace(/\..*/, '')];
}

function isPodName(host: string, pod: Pod): boolean {
  const service = kindOfResource(pod.workload) === 'StatefulSet' ? textAt(pod.workload, 'spec', 'serviceName') : undefined;
  if (service === undefined || textAt(pod.spec, 'hostNetwork') === 'true') return false;
  const [, named, namespace = ''] = /^<(?:pod name|hostname)>\.([\w-]+)\.([^.]+)\.svc\.cluster\.local$/.exec(host) ?? [];
  return host === '<FQDN>' || (named === service && isOwnNamespace(namespace, pod));
}

function hostSourceOf({ container }: Node, host: SymbolicText): NodeIdentity['host'] {
  const text = displayText(host);
  if (container?.pod && isPodName(text, container.pod)) return 'pod';
  const app = container?.platform === 'fly' ? container.names[0] : undefined;
  if ([flyApp, app].some((name) => text === `\${FLY_MACHINE_ID}.vm.${name}.internal`)) return 'machine';
  if (literalOf(host) !== undefined) return isOneOf(hostKindOf(host), 'loopback', 'unknown') ? 'unknown' : 'fixed';
  if (isOneOf(hostKindOf(host), 'ipv4', 'ipv6', 'address')) return 'address';
  return changes(host) ? 'changing' : 'unknown';
}

export function identityOf(node: Node): NodeIdentity {
  const { name, distribution, start } = node;
  if (!name.value || distribution.value === 'none' || start.loaded) return { text: undefined, base: 'unknown', host: 'unknown' };
  const [base, host] = [withDefaults(name.value.base), hostOf(node)];
  return {
    text: `${displayText(base)}@${displayText(host)}`,
    base: changes(base) ? 'changing' : isFixed(base) ? 'fixed' : 'unknown',
    host: hostSourceOf(node, host),
  };
}

/** Follows `FLY_IMAGE_REF` through the script's own variables, whatever the conditions around their assignments. */
export function imageInNameOf({ script, wrappers }: Node): Place | undefined {
  const carriers = new Set(['FLY_IMAGE_REF']);
  for (const { path, text } of [...wrappers, ...(script ? [script] : [])])
    for (const { 0: line, index: start } of text.matchAll(/^[^#\n]*/gm)) {
      const [, variable = '', value = ''] = /\b(\w+)=([^@]*)/.exec(line) ?? [];
      if (![...value.matchAll(/\$\{?(\w+)/g)].some(([, read = '']) => carriers.has(read))) continue;
      if (variable === 'RELEASE_NODE') return { path, range: { start, end: start + line.length } };
      carriers.add(variable);
    }
  return undefined;
}

export function unsetVariablesOf(
  project: ProjectFacts,
  { start }: Node,
  { site, finder }: DiscoveryDialer,
): NonNullable<Discovery['unset']> {
  const isUnset = (variable: string) => !start.variable(variable) && isEmpty(start.lookUp(variable)) !== false;
  const blank = { ...start, lookUp: (variable: string) => [{ label: variable, variable }] };
  const ofOptions = (['query', 'basename', 'namespace'] as const).flatMap((option) =>
    unknownPartsIn(resolveSymbolicValue(project, blank, site.options[finder[option] ?? '']?.value ?? [])).flatMap(
      ({ variable, fallback }) => (variable && !fallback ? [[variable, option] as const] : []),
    ),
  );
  return [...ofOptions, ...(site.hostsVariable ? [[site.hostsVariable, 'hosts'] as const] : [])].filter(([variable]) => isUnset(variable));
}

export function isShownToRun(project: ProjectFacts, { dialers, start }: Node, dialer: DiscoveryDialer): boolean {
  const { site, finder, condition } = dialer;
  if (!dialers.includes(dialer) || site.isCustom || (site.topology && !startsCluster(project))) return false;
  if (isDiscoveryEnabled(dialer) && condition === undefined) return true;
  // `if dns = System.get_env("NAME")`, where the query is that value.
  const [query] = site.options[finder.query ?? '']?.value ?? [];
  const bound = /^\w+ =\s+System\.get_env\("(\w+)"\)$/.exec(site.condition?.truthy ?? '')?.[1];
  const [only, another] = (site.topology && site.switches) || [];
  const variable =
    only && !only.accepts && !another ? only.name : typeof query === 'object' && query.variable === bound ? bound : undefined;
  return variable !== undefined && isEmpty(start.lookUp(variable)) === false;
}

/** Whether the DNS name is that of a headless Service in the pod's namespace, in a form that the strategy resolves. */
function asksHeadlessService(pod: Pod, { site, finder, query = [], option }: DiscoveryDialer): boolean {
  const [name, namespace, ...domain] = displayText(query).split('.');
  const service = resourcesOfKind(pod.bundle, 'Service').find((one) => nameOfResource(one) === name);
  if (!service || textAt(service, 'spec', 'clusterIP') !== 'None' || namespaceOf(service) !== namespaceOf(pod.workload)) return false;
  if (finder.mechanism === 'dns-srv')
    return (
      name === textAt(pod.workload, 'spec', 'serviceName') &&
      itemsAt(service, 'spec', 'ports').length > 0 &&
      isOwnNamespace(displayText(withDefaults(option(finder.namespace) ?? [])), pod)
    );
  // `DNSPoll` ignores the resolver's search list.
  if (namespace === undefined) return !site.module.endsWith('DNSPoll');
  return isOwnNamespace(namespace, pod) && domain.join('.') === 'svc.cluster.local';
}

export function findsPeers(node: Node, written: DiscoveryDialer): boolean {
  const { container, name, distribution, family } = node;
  const dialer = { ...written, query: withDefaults(written.query ?? []) };
  const { finder, basename, query } = dialer;
  const [own, wanted] = [name.value?.base ?? [], basename ?? []].map((text) => withDefaults(text)) as [SymbolicText, SymbolicText];
  const dialsOwnBasename = basename ? isFixed(wanted) && displayText(wanted) === displayText(own) : !finder.basename;
  const identity = identityOf(node);
  const isDialled = identity.host === (finder.mechanism === 'dns-srv' ? 'pod' : 'address') && identity.base !== 'unknown';
  if (!isOneOf(finder.mechanism, 'dns', 'dns-srv') || distribution.value !== 'long' || !dialsOwnBasename || !isDialled) return false;
  if (container?.platform === 'fly' || (!container && displayText(query) === `${flyApp}.internal`))
    return family.value === 'ipv6' && hostKindOf(hostOf(node)) === 'ipv6' && (!container || queriesOwnContainers(node, dialer));
  if (family.value !== 'ipv4') return false;
  if (!container?.pod) return container?.platform === 'compose' && displayText(query) === container.names[0];
  const service = [displayText(query).replace(/\..*/, '')];
  return asksHeadlessService(container.pod, dialer) && selectsOwnPods(container.pod, { ...dialer, query: service });
}
