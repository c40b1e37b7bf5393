/** Checks that nodes which are dialled by the DNS name of their pod run in a workload that gives pods such a name. */
import { textAt } from '../platforms/documents';
import { kindOfResource, nameOfResource } from '../platforms/kubernetes';
import { displayText, withDefaults } from '../platforms/values';
import { type DiscoveryDialer, hostKindOf, type Node } from './node';
import { type CheckContext, isDiscoveryEnabled, type Problem, placeOf, relatedLocation, targetsOwnBasename } from './problem';

const hasGeneratedHostname = ({ container }: Node): boolean =>
  typeof container?.hostname === 'object' && container.hostname.changes === true;

export function* checkPodNames({ node, peers, dialers }: CheckContext): Iterable<Problem> {
  const { container, name, distribution } = node;
  const pod = container?.pod;
  if (!pod || !container.isSure || distribution.value !== 'long' || (pod.bundle.unread && !pod.bundle.isChart)) return;
  // Beside a StatefulSet, these pods may be clients that only dial its members.
  if (!peers.every(hasGeneratedHostname) || textAt(pod.spec, 'hostNetwork') === 'true') return;
  const host = node.isNameCertain || !container.unread ? withDefaults(name.value?.host ?? []) : [];
  // A name made from the pod's address, such as `10-0-0-7.shop…`, resolves in any workload.
  const isNamedAfterPod = typeof host[0] === 'object' && host[0].isName === true && hostKindOf(host) === 'fqdn';
  if (!isNamedAfterPod) return;
  const dialsPodNames = (dialer: DiscoveryDialer): boolean => {
    if (dialer.hosts)
      return dialer.hosts.some((each) => /@([\w-]+)-(?:\d+|#\{.*?\})\..*\.svc\b/.exec(each)?.[1] === nameOfResource(pod.workload));
    if (dialer.host) return dialer.host.label.startsWith('<pod>.') && targetsOwnBasename(node, dialer);
    return /\.svc\b/.test(displayText(host));
  };
  const dialer = dialers.find((each) => isDiscoveryEnabled(each) && !each.site.isCustom && dialsPodNames(each));
  if (!dialer) return;
  const kind = kindOfResource(pod.workload);
  yield {
    id: 'pod-name-not-in-dns',
    message: `The node is named after its pod, but a ${kind} gives pods no stable DNS name, so nodes never connect. Use a StatefulSet.`,
    place: name.place ?? placeOf(dialer.site),
    others: [
      ...relatedLocation(container.place, `The workload is a ${kind}.`),
      ...relatedLocation(dialer.site, 'Discovery is configured here.'),
    ],
  };
}
