import { backtickedName } from '../../../core/text/markdown';
import { block, parallelPolicy } from '../deployment/layout';
import { evaluating } from './commands';
import {
  changingNameOf,
  hasUnreadDiscovery,
  headlessServiceOf,
  inManifest,
  nameExamples,
  namespaceField,
  podTemplate,
  variableLines,
  withDiscovery,
  withUnreadDiscovery,
} from './examples';
import type { Requirement, Subject } from './types';

const consequence = 'a node that restarts is no longer a member, and does not find its data';

const ownService: Partial<Record<NonNullable<Subject['platform']>, string>> = {
  compose: ', and a service of its own',
  ecs: ': run it as a service of its own, and use that service’s DNS name in Cloud Map',
};

/** A topology that this change writes dials stable names already. */
const discoveryAdviceFor = ({ needs }: Subject): string | false => !needs.writesDiscovery && withDiscovery;

function presentNameOf({ node: { name } }: Subject): string {
  const how = name?.host === 'address' ? 'after its IP address' : 'now';
  return name ? ` ${backtickedName(`${name.path}:${name.line}`)} names it ${how}.` : '';
}

export const stableName: Requirement = {
  text: 'Each member keeps its node name.',
  isForMembers: true,
  guide: (subject) => ({
    action: `Give each member a node name that outlasts a deploy${ownService[subject.platform ?? 'hosts'] ?? ''}.${presentNameOf(subject)}${hasUnreadDiscovery(subject) ? ` ${withUnreadDiscovery}` : ''}`,
    reason: `If the name changes, ${consequence}.`,
    advice: subject.node.name && !hasUnreadDiscovery(subject) && discoveryAdviceFor(subject),
    check: evaluating(subject, 'node()', 'Each member must print a name of its own, and the same one after a deploy.'),
    // Discovery may dial the present name.
    examples: subject.node.name ? [] : nameExamples(subject, 'stable'),
  }),
  fault(subject) {
    const { node, peers, platform } = subject;
    const { name, identity, container } = node;
    const { text, host } = identity;
    const examples = nameExamples(subject, 'stable');
    if (container?.pod && container.pod.kind !== 'StatefulSet' && host !== 'fixed') {
      const { kind, fields } = container.pod;
      const scaler = container.autoscalerPlace;
      const discovery = hasUnreadDiscovery(subject)
        ? withUnreadDiscovery
        : discoveryAdviceFor(subject) && `${withDiscovery} \`Kubernetes.DNSSRV\` does.`;
      // Discovery by the pods' names asks in their namespace.
      const namespace = !fields['metadata.namespace'] && podTemplate(subject, variableLines(subject, { POD_NAMESPACE: namespaceField }));
      const spec = block('spec', `serviceName: ${headlessServiceOf(subject)}`, parallelPolicy, namespace);
      return {
        place: container,
        reason: `A ${kind} gives each new pod another name and address, so ${consequence}.`,
        action: 'Run the members in a StatefulSet, which has no `strategy`, and name each node after its pod.',
        advice: `${discovery ? `${discovery} ` : ''}${scaler ? 'Give the autoscaler’s target the new `kind`. ' : ''}Keep the ${kind} in the files until the StatefulSet runs: Flux, Argo CD and Helm can delete it as soon as it is gone from them. Then remove it, and delete it.`,
        examples: [
          { isNewWorkload: true, ...inManifest(subject, `# Add a copy of the ${kind}, with these changes.\nkind: StatefulSet\n${spec}`) },
          ...(scaler ? [{ path: scaler.path, text: block('spec', block('scaleTargetRef', 'kind: StatefulSet')) }] : []),
          ...examples,
        ],
      };
    }
    const changing = changingNameOf(subject);
    if (changing) return { place: changing.place, reason: `${changing.text} Then ${consequence}.`, examples };
    const place = name ?? container;
    // A server can keep its address. A container does not.
    if (host === 'changing' || (host === 'address' && platform !== undefined && platform !== 'hosts'))
      return { place, reason: `The node is named \`${text}\`, which can change with a deploy. Then ${consequence}.`, examples };
    const isShared = (container?.replicas ?? 1) > 1 || peers.some((peer) => peer !== node && peer.identity.text === text);
    const reason = `Several nodes are named \`${text}\`, so they cannot be different members.`;
    return container && host === 'fixed' && isShared ? { place, reason, examples } : undefined;
  },
};
