/** Checks that RBAC roles let discovery query the Kubernetes API, and that network policies let the nodes connect. */

import { resourceByLookupMode } from '../../libraries/libcluster';
import { type DocumentNode, isTemplated, itemsAt, nodeAtPath, nonNegativeIntegerOf, textAt, textsAt } from '../platforms/documents';
import { kindOfResource, nameOfResource, namespaceOf, resourcesOfKind } from '../platforms/kubernetes';
import type { Pod } from '../platforms/workload';
import { lookupMode, resourceNamePlace, selectorMatches, selectorOf } from './kubernetes-selectors';
import type { DiscoveryDialer } from './node';
import { type CheckContext, type ManualCheck, type Problem, placeOf, relatedLocation, shellSafeLiteral } from './problem';

export function* checkRbac(pod: Pod | undefined, dialer: DiscoveryDialer): Iterable<Problem | ManualCheck> {
  const { resource, group } = resourceByLookupMode.get(lookupMode(dialer)) ?? {};
  const account = textAt(pod?.spec, 'serviceAccountName') ?? textAt(pod?.spec, 'serviceAccount') ?? 'default';
  const resources = pod?.bundle.resources ?? [];
  const bindings = resources.filter(
    (each) =>
      kindOfResource(each).endsWith('RoleBinding') && itemsAt(each, 'subjects').some((subject) => textAt(subject, 'name') === account),
  );
  const roles = bindings.map((binding) =>
    resources.find(
      (each) => kindOfResource(each) === textAt(binding, 'roleRef', 'kind') && nameOfResource(each) === textAt(binding, 'roleRef', 'name'),
    ),
  );
  const rules = roles.flatMap((role) => itemsAt(role, 'rules'));
  const has = (rule: DocumentNode, key: string, ...values: readonly (string | undefined)[]): boolean =>
    textsAt(rule, key).some((each) => each === '*' || values.includes(each));
  const isOfGroup = (rule: DocumentNode): boolean =>
    group === undefined || has(rule, 'apiGroups', group) || textsAt(rule, 'apiGroups').some(isTemplated);
  const onResource = rules.filter((rule) => has(rule, 'resources', resource));
  if (onResource.some((rule) => isOfGroup(rule) && has(rule, 'verbs', 'list'))) return;
  const near = onResource[0] ?? rules.find((rule) => has(rule, 'resources', 'pods', 'endpoints') && has(rule, 'verbs', 'list'));
  const place = placeOf(dialer.site);
  if (resource !== undefined && near && !roles.includes(undefined)) {
    const [key, missing] = has(near, 'resources', resource) ? ['verbs', 'list'] : ['resources', resource];
    const list = nodeAtPath(near, isOfGroup(near) ? key : 'apiGroups');
    const advice = isOfGroup(near) ? `Add \`${missing}\` to its \`${key}\`.` : `Allow that in group \`${group}\`.`;
    yield {
      id: 'role-lacks-resource',
      message: `Discovery lists ${resource}, which the role of the pods does not allow, so the API returns 403 and no cluster forms. ${advice}`,
      place,
      others: relatedLocation(list?.place, 'The role allows only this.'),
    };
    return;
  }
  const name = isTemplated(account) ? 'ACCOUNT' : account;
  const namespace = shellSafeLiteral([(pod && namespaceOf(pod.workload)) ?? ''], 'NAMESPACE');
  yield {
    id: 'rbac-missing',
    message: `Discovery lists ${resource ?? 'pods or endpoints'} through the Kubernetes API, and no RBAC role in the files lets ${pod ? `the service account \`${name}\`` : 'its service account'} do that. Without one the API returns 403 and no cluster forms.`,
    place,
    confirm: {
      command: `kubectl auth can-i list ${resource ?? 'endpoints'} -n ${namespace} --as system:serviceaccount:${namespace}:${pod ? shellSafeLiteral([name], 'ACCOUNT') : 'ACCOUNT'}`,
      expect: 'It prints `yes`.',
    },
  };
}

export function* checkNetworkPolicies({ node }: CheckContext, pod: Pod): Iterable<ManualCheck> {
  const applying = resourcesOfKind(pod.bundle, 'NetworkPolicy').filter((policy) => {
    const selector = selectorOf(nodeAtPath(policy, 'spec', 'podSelector', 'matchLabels'));
    return (
      (selector.length === 0 || selectorMatches(selector, pod.labels) !== false) &&
      textsAt(policy, 'spec', 'policyTypes').join() !== 'Egress'
    );
  });
  const rules = applying.flatMap((policy) => itemsAt(policy, 'spec', 'ingress'));
  const allows = (port: number | undefined): boolean =>
    rules.some((rule) => {
      const ports = itemsAt(rule, 'ports').map((each) => [
        nonNegativeIntegerOf(nodeAtPath(each, 'port')),
        nonNegativeIntegerOf(nodeAtPath(each, 'endPort') ?? nodeAtPath(each, 'port')),
      ]);
      return ports.length === 0 || ports.some(([from = 0, to = 0]) => port !== undefined && from <= port && port <= to);
    });
  const [epmd, ports] = [node.epmdPort.value, node.ports.value];
  const [policy] = applying;
  if (!policy || ((epmd === 'none' || allows(epmd)) && allows(typeof ports === 'object' ? ports.min : undefined))) return;
  yield {
    id: 'ports-blocked',
    message: `A NetworkPolicy limits traffic to these pods, and none of its rules allows both epmd and the ${ports === 'random' ? 'random ' : ''}distribution port by number. If they are closed, nodes cannot connect.`,
    place: resourceNamePlace(policy),
    confirm: { command: 'kubectl describe networkpolicy', expect: 'A rule allows both ports from the pods themselves.' },
  };
}
