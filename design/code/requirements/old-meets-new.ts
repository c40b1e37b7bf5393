import { changingNameOf, nameExamples, withDiscovery } from './examples';
import { nodesConnect } from './nodes-connect';
import { sharedCookie } from './shared-cookie';
import type { Requirement } from './types';

const consequence = 'each deploy starts a second cluster, which has none of the state of the first';

export const oldMeetsNew: Requirement = {
  text: 'New nodes meet old ones during a deploy.',
  guide: () => ({ action: 'Let new nodes connect to the old ones before those stop.', reason: `Otherwise ${consequence}.` }),
  fault(subject) {
    const { identity, discovery } = subject.node;
    const changing = changingNameOf(subject);
    const isByAddress = identity.host === 'address' || (identity.host === 'unknown' && discovery.some(({ dials }) => dials === 'address'));
    // `DNSCluster` dials the node's own basename, unless it is given one.
    const adapts = isByAddress && discovery.every(({ library, basename }) => library === 'dns_cluster' && !basename);
    if (changing && discovery.length > 0 && discovery.every(({ dials }) => dials !== 'any' && dials !== 'unknown'))
      return {
        place: changing.place,
        reason: `${changing.text} Discovery dials only one such name, so ${consequence}.`,
        action: 'Use a fixed name before the `@`.',
        advice: !adapts && withDiscovery,
        examples: nameExamples(subject, isByAddress ? 'address' : 'stable'),
      };
    const apart = nodesConnect.fault(subject);
    const fault = apart ?? sharedCookie.fault(subject);
    const reason = `While the nodes ${apart ? 'do not find each other' : 'share no cookie'}, ${consequence}.`;
    return fault && { place: fault.place, reason, cause: apart ? 'nodes-connect' : 'shared-cookie' };
  },
};
