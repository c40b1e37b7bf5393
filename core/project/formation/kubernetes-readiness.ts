/** Whether pods become ready only with peers, while discovery finds only pods that are ready. */
import type { Place } from '../../text/positions';
import { at, type Data, isTemplated, textAt, textsAt } from '../platforms/documents';
import { kindOfResource, nameOfResource } from '../platforms/kubernetes';
import type { Pod } from '../platforms/workload';
import { prepending, remedy } from './edits';
import { namePlace } from './kubernetes-selectors';
import { bootWaitOf, peerTestAt } from './peer-waits';
import { type Edit, hasSeveral, isOn, type Problem, related, type Subject } from './problem';

const publish = 'publishNotReadyAddresses';
const recreate = 'Kubernetes cannot change this policy in place. Delete the StatefulSet with `--cascade=orphan`, and apply it again.';
const policy = 'podManagementPolicy';

/** The place that keeps a pod from becoming ready while it is alone. */
function waitOf({ project, node }: Subject, { container }: Pod): Place | undefined {
  const probes = ['readinessProbe', 'startupProbe'].flatMap((name) => at(container, name) ?? []);
  for (const probe of probes) {
    const path = textAt(probe, 'httpGet', 'path');
    const command = textsAt(probe, 'exec', 'command').join(' ');
    if (/Node\.list.*(?:raise|halt|exit|throw)|(?:\[_ ?\| ?_\]|true) = .*Node\.list/.test(command)) return at(probe, 'exec')?.place;
    const test = path === undefined || isTemplated(path) ? undefined : peerTestAt(project, path);
    if (test) return test;
  }
  // A command such as `bin/app pid` succeeds while the application starts.
  if (!probes.some((probe) => !at(probe, 'exec'))) return undefined;
  return bootWaitOf(project, (node.container?.volumes.length ?? 0) > 0);
}

function setting(subject: Subject, spec: Data | undefined, key: string, value: string | boolean): Edit | undefined {
  const written = at(spec, key);
  return written ? { ...written.place, newText: String(value) } : prepending(subject, spec, { [key]: value });
}

/** `service` is the one through which discovery finds the pods, and `place` where it is named. */
export function readiness(subject: Subject, pod: Pod, service: Data, place: Place): readonly Problem[] {
  const { project, node, dialers } = subject;
  if (!hasSeveral(node) || dialers.length > 1 || !dialers.every(isOn)) return [];
  /** Not where a template may set it. */
  const lacks = ({ place: { path } }: Data, key: string, value: string | undefined, wanted: string): boolean =>
    value !== wanted && !isTemplated(value ?? '') && !(pod.bundle.isChart && value === undefined && project.textOf(path)?.includes(key));
  const isTolerant = textAt(service, 'metadata', 'annotations', 'service.alpha.kubernetes.io/tolerate-unready-endpoints') === 'true';
  const isHidden = !isTolerant && lacks(service, publish, textAt(service, 'spec', publish), 'true');
  const { workload } = pod;
  const isOrdered = kindOfResource(workload) === 'StatefulSet' && lacks(workload, policy, textAt(workload, 'spec', policy), 'Parallel');
  const wait = isHidden || isOrdered ? waitOf(subject, pod) : undefined;
  if (!wait) return [];
  // Clients of a Service with a virtual IP would be sent to pods that are not ready.
  const canPublish = textAt(service, 'spec', 'clusterIP') === 'None';
  const title = isHidden ? 'Publish pods that are not ready' : 'Start the pods in parallel';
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
      remedies: remedy({ title, caveat: isOrdered ? recreate : undefined }, [
        ...(isHidden ? [canPublish ? setting(subject, at(service, 'spec'), publish, true) : undefined] : []),
        ...(isOrdered ? [setting(subject, at(workload, 'spec'), policy, 'Parallel')] : []),
      ]),
    },
  ];
}
