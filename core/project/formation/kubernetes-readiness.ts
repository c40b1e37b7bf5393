/** Detects a readiness deadlock: pods need peers to become ready, but discovery finds only ready pods. */
import type { Place } from '../../text/positions';
import { at, type Data, isTemplated, textAt, textsAt } from '../platforms/documents';
import { kindOfResource, nameOfResource } from '../platforms/kubernetes';
import type { Pod } from '../platforms/workload';
import { namePlace } from './kubernetes-selectors';
import { bootWaitOf, peerTestAt } from './peer-waits';
import { hasSeveral, isOn, type Problem, related, type Subject } from './problem';

const publish = 'publishNotReadyAddresses';
const policy = 'podManagementPolicy';

/** Returns the location of the probe or code that keeps a pod unready until it has peers. */
function waitOf({ project, node }: Subject, { container }: Pod): Place | undefined {
  const probes = ['readinessProbe', 'startupProbe'].flatMap((name) => at(container, name) ?? []);
  for (const probe of probes) {
    const path = textAt(probe, 'httpGet', 'path');
    const command = textsAt(probe, 'exec', 'command').join(' ');
    if (/Node\.list.*(?:raise|halt|exit|throw)|(?:\[_ ?\| ?_\]|true) = .*Node\.list/.test(command)) return at(probe, 'exec')?.place;
    const test = path === undefined || isTemplated(path) ? undefined : peerTestAt(project, path);
    if (test) return test;
  }
  // A wait during boot does not block `exec` probes: `bin/app pid` succeeds while the application is still starting.
  if (!probes.some((probe) => !at(probe, 'exec'))) return undefined;
  return bootWaitOf(project, (node.container?.volumes.length ?? 0) > 0);
}

/** `service` is the Service that discovery uses. `place` is the discovery option that refers to it. */
export function readiness(subject: Subject, pod: Pod, service: Data, place: Place): readonly Problem[] {
  const { project, node, dialers } = subject;
  if (!hasSeveral(node) || dialers.length > 1 || !dialers.every(isOn)) return [];
  /** Whether the key definitely lacks the wanted value. False if a template may set it. */
  const lacks = ({ place: { path } }: Data, key: string, value: string | undefined, wanted: string): boolean =>
    value !== wanted && !isTemplated(value ?? '') && !(pod.bundle.isChart && value === undefined && project.textOf(path)?.includes(key));
  const isTolerant = textAt(service, 'metadata', 'annotations', 'service.alpha.kubernetes.io/tolerate-unready-endpoints') === 'true';
  const isHidden = !isTolerant && lacks(service, publish, textAt(service, 'spec', publish), 'true');
  const { workload } = pod;
  const isOrdered = kindOfResource(workload) === 'StatefulSet' && lacks(workload, policy, textAt(workload, 'spec', policy), 'Parallel');
  const wait = isHidden || isOrdered ? waitOf(subject, pod) : undefined;
  if (!wait) return [];
  return [
    {
      id: 'peers-hidden-until-ready',
      message: isHidden
        ? `Readiness deadlock: a pod needs peers to become ready, but its Service lists only ready pods, so a full restart hangs. Set \`${publish}\`.`
        : `Readiness deadlock: a pod needs peers to become ready, but the next one starts only then, so a full restart hangs. Set \`${policy}: Parallel\`.`,
      place,
      others: [
        ...related(wait, 'The pod needs its peers here.'),
        ...related(isHidden ? namePlace(service) : undefined, `The Service \`${nameOfResource(service)}\` lists only ready pods.`),
        ...related(isOrdered ? namePlace(workload) : undefined, 'This StatefulSet starts a pod when the one before it is ready.'),
      ],
    },
  ];
}
