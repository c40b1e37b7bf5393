import { block, statefulSetLines } from '../deployment/layout';
import { evaluating } from './commands';
import { headlessServiceOf, inManifest, nameExamples, namespaceField, podTemplate, variableLines, withDiscovery } from './examples';
import type { Requirement, Subject } from './types';

const consequence = 'a node that restarts is no longer a member, and does not find its data';

const ownService: Partial<Record<NonNullable<Subject['platform']>, string>> = {
  compose: ', and a service of its own',
  ecs: ': run it as a service of its own, and use that service’s DNS name in Cloud Map',
};

export const stableName: Requirement = {
  text: 'Each member keeps its node name.',
  isForMembers: true,
  judge(subject) {
    const { node, peers, platform } = subject;
    const { name, identity, container } = node;
    const { text, base, host } = identity;
    const place = name ?? container;
    const examples = nameExamples(subject, 'stable');
    if (container?.pod && container.pod.kind !== 'StatefulSet' && host !== 'fixed') {
      const { kind, fields } = container.pod;
      // Discovery by the pods' names asks in their namespace.
      const namespace = !fields['metadata.namespace'] && podTemplate(subject, variableLines(subject, { POD_NAMESPACE: namespaceField }));
      return {
        status: 'not-met',
        place: container,
        reason: `A ${kind} gives each new pod another name and address, so ${consequence}.`,
        advice: `Run the members in a StatefulSet, which has no \`strategy\`, and name each node after its pod. ${withDiscovery} \`Kubernetes.DNSSRV\` does. Once the StatefulSet runs, delete the ${kind}.`,
        examples: [
          inManifest(subject, `kind: StatefulSet\n${block('spec', statefulSetLines(headlessServiceOf(subject)), namespace)}`),
          ...examples,
        ],
      };
    }
    const isShared =
      host === 'fixed' && ((container?.replicas ?? 1) > 1 || peers.some((peer) => peer !== node && peer.identity.text === text));
    const advice = `Give each member a name that outlasts a deploy${ownService[platform ?? 'hosts'] ?? ''}. ${withDiscovery}`;
    // A server can keep its address. A container does not.
    const isInContainer = platform !== undefined && platform !== 'hosts';
    if (base === 'changing' || host === 'changing' || (host === 'address' && isInContainer))
      return {
        status: 'not-met',
        place,
        reason: `The node is named \`${text}\`, which can change with a deploy. Then ${consequence}.`,
        advice,
        examples,
      };
    if (isShared && container)
      return {
        status: 'not-met',
        place,
        reason: `Several nodes are named \`${text}\`, so they cannot be different members.`,
        advice,
        examples,
      };
    const isOwn =
      host === 'pod' ||
      (host === 'machine' && platform === 'fly') ||
      (host === 'fixed' && platform === 'compose' && container?.replicas === 1);
    if (base === 'fixed' && isOwn) return { status: 'met', place, reason: `It is \`${text}\`.` };
    const open =
      name?.host === 'address'
        ? 'The node is named after its IP address, which changes in a container'
        : name
          ? 'Netsplit cannot tell from the files that it reads whether this name stays the same'
          : 'Netsplit found no node name in the files that it reads';
    return {
      status: 'unknown',
      place,
      reason: `${open}. If the name changes, ${consequence}.`,
      check: evaluating(subject, 'node()', 'Each member must print a name of its own, and the same one after a deploy.'),
      advice,
      // Discovery may dial the present name.
      examples: name ? [] : examples,
    };
  },
};
