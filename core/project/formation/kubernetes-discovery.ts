/** Checks that discovery can find its pods in Kubernetes: Services, selectors, namespaces, roles and network policies. */
import { type DocumentNode, entriesAt, isTemplated, itemsAt, nodeAtPath, textAt, textsAt } from '../platforms/documents';
import { nameOfResource, namespaceOf, podTemplateOf, resourcesOfKind } from '../platforms/kubernetes';
import { literalOf } from '../platforms/values';
import type { Pod } from '../platforms/workload';
import { checkNetworkPolicies, checkRbac } from './kubernetes-access';
import { checkReadinessDeadlock } from './kubernetes-readiness';
import { lookupMode, resourceNamePlace, type Selector, selectorMatches, selectorOf } from './kubernetes-selectors';
import type { DiscoveryDialer } from './node';
import {
  type CheckContext,
  isDiscoveryEnabled,
  type ManualCheck,
  type Problem,
  placeOf,
  relatedLocation,
  shellSafeLiteral,
  targetsOwnBasename,
} from './problem';

/** Parses a label selector of `key=value` terms. Returns undefined for other syntax, or for labels that Kubernetes or a tool adds. */
function parseSelector({ query }: DiscoveryDialer): Selector | undefined {
  const terms = (query && literalOf(query))?.split(',').map((term) => /^([\w./-]+) ?==? ?([\w.-]+)$/.exec(term.trim()));
  const isPlain = terms?.every((term) => term && !/kubernetes\.io\/(?!name|component|part-of)|hash|^apps\./.test(term[1] ?? ''));
  return isPlain ? terms?.map((term) => [term?.[1] ?? '', term?.[2] ?? '']) : undefined;
}

const serviceSelects = (service: DocumentNode, labels: DocumentNode | undefined): boolean | undefined =>
  selectorMatches(selectorOf(nodeAtPath(service, 'spec', 'selector')), labels);
const isHeadless = (service: DocumentNode): boolean =>
  [textAt(service, 'spec', 'clusterIP'), ...textsAt(service, 'spec', 'clusterIPs')].includes('None');
const podLabelsIn = ({ bundle }: Pod): readonly (DocumentNode | undefined)[] =>
  bundle.resources.flatMap((each) => (podTemplateOf(each) ? [nodeAtPath(podTemplateOf(each), 'metadata', 'labels')] : []));
const definitelyDiffer = (a: string | undefined, b: string | undefined): boolean =>
  a !== undefined && b !== undefined && a !== b && !isTemplated(a + b);

/** Returns the Service that the discovery's DNS query names, or undefined if the query is unknown or not a Kubernetes name. */
function queriedServiceOf(
  pod: Pod,
  dialer: DiscoveryDialer,
): { readonly name: string; readonly namespace: string | undefined } | undefined {
  const query = dialer.query?.map((part) => (typeof part === 'string' ? part : part.isEmpty ? '' : '$')).join('') ?? '';
  const [name = '', namespace, svc] = query.split('.');
  const isKnown = resourcesOfKind(pod.bundle, 'Service').some((each) => nameOfResource(each) === name);
  if (!/^[\w-]+$/.test(name) || (svc === undefined ? namespace !== undefined && !isKnown : svc !== 'svc')) return undefined;
  const option = dialer.option(dialer.finder.namespace);
  return { name, namespace: option ? (literalOf(option) ?? '$') : namespace };
}

/** Whether discovery selects this workload's pods and no others. */
export function selectsOwnPods(pod: Pod, dialer: DiscoveryDialer): boolean {
  const onlyOwn = (test: (labels: DocumentNode | undefined) => boolean | undefined): boolean =>
    test(pod.labels) === true && podLabelsIn(pod).filter((each) => test(each) !== false).length === 1;
  if (dialer.finder.mechanism === 'kubernetes-api') return onlyOwn((labels) => selectorMatches(parseSelector(dialer) ?? [], labels));
  const name = queriedServiceOf(pod, dialer)?.name;
  return resourcesOfKind(pod.bundle, 'Service').some(
    (each) => nameOfResource(each) === name && onlyOwn((labels) => serviceSelects(each, labels)),
  );
}

export function* checkKubernetesDiscovery(subject: CheckContext): Iterable<Problem | ManualCheck> {
  const { node, dialers } = subject;
  const pod = node.container?.pod;
  if (node.distribution.value === 'none') return;
  for (const dialer of dialers.filter((each) => !each.site.isCustom && (each.site.topology || isDiscoveryEnabled(each)))) {
    const { mechanism } = dialer.finder;
    const found =
      mechanism === 'kubernetes-api'
        ? [...(pod ? checkLabelSelector(subject, pod, dialer) : []), ...checkRbac(pod, dialer)]
        : pod && mechanism.startsWith('dns')
          ? [...checkDnsService(subject, pod, dialer)]
          : [];
    // A Kustomize patch or other source that was not parsed could fix the problem, so an unproven problem becomes a manual check.
    const isProven = isDiscoveryEnabled(dialer) && node.container?.isSure && (!pod?.bundle.unread || pod.bundle.isChart);
    for (const each of found) {
      if ('confirm' in each || isProven) yield each;
      else
        yield {
          id: each.id === 'role-lacks-resource' ? 'rbac-missing' : 'service-not-found',
          message: `Unless something outside these files changes it: ${each.message}`,
          place: each.place,
          confirm: confirmEndpoints(''),
        };
    }
  }
  if (pod && dialers.some(isDiscoveryEnabled)) yield* checkNetworkPolicies(subject, pod);
}

const confirmEndpoints = (what: string): ManualCheck['confirm'] => ({
  command: `kubectl get endpoints ${what}`.trim(),
  expect: 'It lists the address of every pod.',
});

/** Returns advice on which labels the selector should use. */
function selectorAdvice({ workload, labels }: Pod): string {
  const own = selectorOf(nodeAtPath(workload, 'spec', 'selector', 'matchLabels') ?? labels)
    .map((pair) => pair.join('='))
    .join(',');
  return own === '' || isTemplated(own) ? 'Use the labels of the pod template.' : `Make it select \`${own}\`.`;
}

function* checkDnsService(subject: CheckContext, pod: Pod, dialer: DiscoveryDialer): Iterable<Problem | ManualCheck> {
  const { project, node } = subject;
  const wanted = queriedServiceOf(pod, dialer);
  const option = dialer.site.options[dialer.finder.query ?? ''];
  if (!wanted || !option) return;
  const { name } = wanted;
  const place = placeOf(option);
  const all = resourcesOfKind(pod.bundle, 'Service');
  const namespace = wanted.namespace ?? namespaceOf(pod.workload);
  const named = all.filter((each) => nameOfResource(each) === name);
  const found = named.find((each) => !definitelyDiffer(namespace, namespaceOf(each))) ?? named[0];
  const headless = all.find((each) => isHeadless(each) && serviceSelects(each, pod.labels) && !isTemplated(nameOfResource(each)));
  const isOwn = targetsOwnBasename(node, dialer);
  if (!found) {
    const isElsewhere =
      all.some((each) => isTemplated(nameOfResource(each))) ||
      project.deploymentFiles.some(
        ({ text }) =>
          text.includes(`name: ${name}\n`) && /kind: Service\b/.test(text) && !all.some((each) => project.textOf(each.place.path) === text),
      );
    if (headless && isOwn && !isElsewhere) {
      const message = `Discovery looks up \`${name}\`, but the headless Service of these pods is \`${nameOfResource(headless)}\`, so it finds no nodes. Use that name.`;
      yield {
        id: 'service-name-differs',
        message,
        place,
        others: relatedLocation(resourceNamePlace(headless), 'The Service is named here.'),
      };
    } else {
      const where = isElsewhere ? 'a template or another manifest may define' : 'is not in the manifests under that name';
      const message = `Discovery looks up the Service \`${name}\`, which ${where}. It must be headless (\`clusterIP: None\`) and select these pods.`;
      yield {
        id: 'service-not-found',
        message,
        place,
        confirm: {
          command: `kubectl get service ${name} -o wide`,
          expect: 'Its `CLUSTER-IP` is `None`, and its selector matches the pods.',
        },
      };
    }
    return;
  }
  const spec = nodeAtPath(found, 'spec');
  const mayBeHeadless =
    isTemplated(textAt(spec, 'clusterIP') ?? '') ||
    textAt(spec, 'type') === 'ExternalName' ||
    (pod.bundle.isChart && /clusterIP/.test(project.textOf(found.place.path) ?? ''));
  if (definitelyDiffer(namespace, namespaceOf(found))) {
    const own = namespaceOf(found) ?? '';
    const given = dialer.site.options[dialer.finder.namespace ?? ''];
    const written = nodeAtPath(found, 'metadata', 'namespace')?.place;
    yield {
      id: 'service-in-other-namespace',
      message: `Discovery looks for \`${name}\` in the namespace \`${namespace}\`, but the Service is in \`${own}\`, so it finds no nodes. Use one namespace.`,
      place: placeOf(given ?? option),
      others: relatedLocation(written, 'The namespace of the Service is set here.'),
    };
  } else if (!isHeadless(found) && !mayBeHeadless) {
    yield {
      id: 'service-not-headless',
      message: `The Service \`${name}\` is not headless, so DNS returns one virtual IP and no cluster forms. Look up a Service with \`clusterIP: None\`.`,
      place,
      others: relatedLocation(
        (nodeAtPath(spec, 'type') ?? nodeAtPath(found, 'metadata', 'name') ?? found).place,
        'The Service has a virtual IP.',
      ),
    };
  } else if (isOwn && nodeAtPath(spec, 'selector') && podLabelsIn(pod).every((labels) => serviceSelects(found, labels) === false)) {
    const wrong = entriesAt(spec, 'selector').filter(([key, value]) => textAt(pod.labels, key) !== textAt(value));
    yield {
      id: 'service-selects-no-pods',
      message: `The selector of the Service \`${name}\` matches no pod, so discovery finds no nodes. ${selectorAdvice(pod)}`,
      place,
      others: [
        ...relatedLocation(wrong[0]?.[1].place, 'The Service selects this label.'),
        ...relatedLocation(pod.labels?.place, 'The pods have these labels.'),
      ],
    };
  } else if (itemsAt(spec, 'ports').length === 0) {
    const message = `The Service \`${name}\` has no port. Without one it has no SRV records, and on some clusters no addresses, so discovery may find no nodes.`;
    yield { id: 'service-without-port', message, place: resourceNamePlace(found), confirm: confirmEndpoints(name) };
  }
  if (isOwn && isHeadless(found) && serviceSelects(found, pod.labels) !== false)
    yield* checkReadinessDeadlock(subject, dialer, pod, found, place);
}

function* checkLabelSelector(subject: CheckContext, pod: Pod, dialer: DiscoveryDialer): Iterable<Problem | ManualCheck> {
  const selector = parseSelector(dialer);
  const option = dialer.site.options[dialer.finder.query ?? ''];
  if (!selector || !option || !targetsOwnBasename(subject.node, dialer)) return;
  const place = placeOf(option);
  const given = dialer.site.options[dialer.finder.namespace ?? ''];
  const [namespace, own] = [literalOf(dialer.option(dialer.finder.namespace) ?? []) || undefined, namespaceOf(pod.workload)];
  if (given && definitelyDiffer(namespace, own)) {
    yield {
      id: 'service-in-other-namespace',
      message: `Discovery looks in the namespace \`${namespace}\`, but the pods run in \`${own}\`, so it finds no nodes. Use one namespace.`,
      place: placeOf(given),
      others: relatedLocation(nodeAtPath(pod.workload, 'metadata', 'namespace')?.place, 'The namespace of the pods is set here.'),
    };
  }
  const mode = lookupMode(dialer);
  const services = resourcesOfKind(pod.bundle, 'Service');
  const serving = services.filter((each) => serviceSelects(each, pod.labels) !== false);
  const [first] = [...serving.filter(isHeadless), ...serving];
  const [only, second] = serving.filter((each) => selectorMatches(selector, nodeAtPath(each, 'metadata', 'labels')) !== false);
  if (mode === 'endpoints' && only && !second) yield* checkReadinessDeadlock(subject, dialer, pod, only, place);
  if (mode === 'pods' && podLabelsIn(pod).every((labels) => selectorMatches(selector, labels) === false)) {
    yield {
      id: 'selector-matches-nothing',
      message: `The selector matches no pod, so discovery finds no nodes. ${selectorAdvice(pod)}`,
      place,
      others: relatedLocation(pod.labels?.place, 'The pods have these labels.'),
    };
  } else if (
    mode === 'endpoints' &&
    services.every((each) => selectorMatches(selector, nodeAtPath(each, 'metadata', 'labels')) === false)
  ) {
    if (!first) {
      const message =
        'The selector is applied to Endpoints, which have the labels of their Service, and the manifests have no Service for these pods. Add one, or set `kubernetes_ip_lookup_mode: :pods`.';
      yield { id: 'service-not-found', message, place, confirm: confirmEndpoints(`-l ${shellSafeLiteral(dialer.query, 'SELECTOR')}`) };
    } else {
      yield {
        id: 'selector-matches-nothing',
        message:
          'The selector is applied to Endpoints, and no Service has these labels, so discovery finds no nodes. Label the Service, or look up `:pods`.',
        place,
        others: relatedLocation(resourceNamePlace(first), 'Endpoints get the labels of this Service, not those of its pods.'),
      };
    }
  }
}
