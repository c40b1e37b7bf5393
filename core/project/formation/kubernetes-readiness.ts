/** Detects a readiness deadlock: pods need peers to become ready, but discovery finds only ready pods. */

import type { Place } from '../../text/positions';
import { type DocumentNode, isTemplated, nodeAtPath, textAt, textsAt } from '../platforms/documents';
import { kindOfResource, nameOfResource } from '../platforms/kubernetes';
import type { Pod } from '../platforms/workload';
import { resourceNamePlace } from './kubernetes-selectors';
import type { DiscoveryDialer } from './node';
import { bootWaitOf, findPeerTestForProbe } from './peer-waits';
import { type CheckContext, hasSeveralReplicas, isDiscoveryEnabled, type Problem, relatedLocation } from './problem';

const publishNotReadyKey = 'publishNotReadyAddresses';
const podPolicyKey = 'podManagementPolicy';

/** Returns the location of the probe or code that keeps a pod unready until it has peers. */
function findWaitForPeers({ project, node }: CheckContext, { container }: Pod): Place | undefined {
  const probes = ['readinessProbe', 'startupProbe'].flatMap((name) => nodeAtPath(container, name) ?? []);
  for (const probe of probes) {
    const path = textAt(probe, 'httpGet', 'path');
    const command = textsAt(probe, 'exec', 'command').join(' ');
    if (/Node\.list.*(?:raise|halt|exit|throw)|(?:\[_ ?\| ?_\]|true) = .*Node\.list/.test(command)) return nodeAtPath(probe, 'exec')?.place;
    const test = path === undefined || isTemplated(path) ? undefined : findPeerTestForProbe(project, path);
    if (test) return test;
  }
  // A wait during boot does not block `exec` probes: `bin/app pid` succeeds while the application is still starting.
  if (!probes.some((probe) => !nodeAtPath(probe, 'exec'))) return undefined;
  return bootWaitOf(project, (node.container?.volumes.length ?? 0) > 0);
}

/** Reports a readiness deadlock. `service` is the Service that discovery uses, and `place` is the discovery option that refers to it. */
export function checkReadinessDeadlock(
  subject: CheckContext,
  dialer: DiscoveryDialer,
  pod: Pod,
  service: DocumentNode,
  place: Place,
): readonly Problem[] {
  const { project, node } = subject;
  if (!hasSeveralReplicas(node) || !isDiscoveryEnabled(dialer) || subject.connectsWithout(dialer)) return [];
  /** Whether the key definitely lacks the wanted value. False if a template may set it. */
  const lacks = ({ place: { path } }: DocumentNode, key: string, value: string | undefined, wanted: string): boolean =>
    value !== wanted && !isTemplated(value ?? '') && !(pod.bundle.isChart && value === undefined && project.textOf(path)?.includes(key));
  const isTolerant = textAt(service, 'metadata', 'annotations', 'service.alpha.kubernetes.io/tolerate-unready-endpoints') === 'true';
  const isHidden = !isTolerant && lacks(service, publishNotReadyKey, textAt(service, 'spec', publishNotReadyKey), 'true');
  const { workload } = pod;
  const isOrdered =
    kindOfResource(workload) === 'StatefulSet' && lacks(workload, podPolicyKey, textAt(workload, 'spec', podPolicyKey), 'Parallel');
  const wait = isHidden || isOrdered ? findWaitForPeers(subject, pod) : undefined;
  if (!wait) return [];
  return [
    {
      id: 'peers-hidden-until-ready',
      message: isHidden
        ? `Readiness deadlock: a pod needs peers to become ready, but its Service lists only ready pods, so a full restart hangs. Set \`${publishNotReadyKey}\`.`
        : `Readiness deadlock: a pod needs peers to become ready, but the next one starts only then, so a full restart hangs. Set \`${podPolicyKey}: Parallel\`.`,
      place,
      others: [
        ...relatedLocation(wait, 'The pod needs its peers here.'),
        ...relatedLocation(
          isHidden ? resourceNamePlace(service) : undefined,
          `The Service \`${nameOfResource(service)}\` lists only ready pods.`,
        ),
        ...relatedLocation(
          isOrdered ? resourceNamePlace(workload) : undefined,
          'This StatefulSet starts a pod when the one before it is ready.',
        ),
      ],
    },
  ];
}
