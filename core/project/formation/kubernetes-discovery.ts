/** Checks that discovery can find its pods in Kubernetes: Services, selectors, namespaces, roles and network policies. */
import { at, type Data, entriesAt, isTemplated, itemsAt, textAt, textsAt } from '../platforms/documents';
import { nameOfResource, namespaceOf, ofKind, podTemplateOf } from '../platforms/kubernetes';
import { literalOf } from '../platforms/values';
import type { Pod } from '../platforms/workload';
import { access, policies } from './kubernetes-access';
import { readiness } from './kubernetes-readiness';
import { lookupMode, matches, namePlace, type Selector, selectorOf } from './kubernetes-selectors';
import type { Dialer } from './node';
import { type Doubt, isOn, type Problem, placeOf, related, type Subject, seeksOwnName, wordOf } from './problem';

/** Parses a label selector of `key=value` terms. Returns undefined for other syntax, or for labels that Kubernetes or a tool adds. */
function parseSelector({ query }: Dialer): Selector | undefined {
  const terms = (query && literalOf(query))?.split(',').map((term) => /^([\w./-]+) ?==? ?([\w.-]+)$/.exec(term.trim()));
  const isPlain = terms?.every((term) => term && !/kubernetes\.io\/(?!name|component|part-of)|hash|^apps\./.test(term[1] ?? ''));
  return isPlain ? terms?.map((term) => [term?.[1] ?? '', term?.[2] ?? '']) : undefined;
}

const selects = (service: Data, labels: Data | undefined): boolean | undefined =>
  matches(selectorOf(at(service, 'spec', 'selector')), labels);
const isHeadless = (service: Data): boolean =>
  [textAt(service, 'spec', 'clusterIP'), ...textsAt(service, 'spec', 'clusterIPs')].includes('None');
const podLabelsIn = ({ bundle }: Pod): readonly (Data | undefined)[] =>
  bundle.resources.flatMap((each) => (podTemplateOf(each) ? [at(podTemplateOf(each), 'metadata', 'labels')] : []));
const differ = (a: string | undefined, b: string | undefined): boolean =>
  a !== undefined && b !== undefined && a !== b && !isTemplated(a + b);

/** The Service that a DNS query names; undefined for a name outside of Kubernetes. */
function serviceNamed(pod: Pod, dialer: Dialer): { readonly name: string; readonly namespace: string | undefined } | undefined {
  const query = dialer.query?.map((part) => (typeof part === 'string' ? part : part.isEmpty ? '' : '$')).join('') ?? '';
  const [name = '', namespace, svc] = query.split('.');
  const isKnown = ofKind(pod.bundle, 'Service').some((each) => nameOfResource(each) === name);
  if (!/^[\w-]+$/.test(name) || (svc === undefined ? namespace !== undefined && !isKnown : svc !== 'svc')) return undefined;
  const option = dialer.option(dialer.finder.namespace);
  return { name, namespace: option ? (literalOf(option) ?? '$') : namespace };
}

/** Whether discovery selects this workload's pods and no others. */
export function selectsOwnPods(pod: Pod, dialer: Dialer): boolean {
  const onlyOwn = (test: (labels: Data | undefined) => boolean | undefined): boolean =>
    test(pod.labels) === true && podLabelsIn(pod).filter((each) => test(each) !== false).length === 1;
  if (dialer.finder.mechanism === 'kubernetes-api') return onlyOwn((labels) => matches(parseSelector(dialer) ?? [], labels));
  const name = serviceNamed(pod, dialer)?.name;
  return ofKind(pod.bundle, 'Service').some((each) => nameOfResource(each) === name && onlyOwn((labels) => selects(each, labels)));
}

export function* testKubernetes(subject: Subject): Iterable<Problem | Doubt> {
  const { node, dialers } = subject;
  const pod = node.container?.pod;
  if (node.distribution.value === 'none') return;
  for (const dialer of dialers.filter((each) => !each.site.isCustom && (each.site.topology || isOn(each)))) {
    const { mechanism } = dialer.finder;
    const found =
      mechanism === 'kubernetes-api'
        ? [...(pod ? labelled(subject, pod, dialer) : []), ...access(pod, dialer)]
        : pod && mechanism.startsWith('dns')
          ? [...service(subject, pod, dialer)]
          : [];
    // An unparsed patch or an install-time value could fix the problem. Unless it is proven, downgrade it to a manual check.
    const isProven = isOn(dialer) && node.container?.isSure && (!pod?.bundle.unread || pod.bundle.isChart);
    for (const each of found) {
      if ('confirm' in each || isProven) yield each;
      else
        yield {
          id: each.id === 'role-lacks-resource' ? 'rbac-missing' : 'service-not-found',
          message: `Unless something outside these files changes it: ${each.message}`,
          place: each.place,
          confirm: endpoints(''),
        };
    }
  }
  if (pod && dialers.some(isOn)) yield* policies(subject, pod);
}

const endpoints = (what: string): Doubt['confirm'] => ({
  command: `kubectl get endpoints ${what}`.trim(),
  expect: 'It lists the address of every pod.',
});

/** Returns advice on which labels the selector should use. */
function selectorAdvice({ workload, labels }: Pod): string {
  const own = selectorOf(at(workload, 'spec', 'selector', 'matchLabels') ?? labels)
    .map((pair) => pair.join('='))
    .join(',');
  return own === '' || isTemplated(own) ? 'Use the labels of the pod template.' : `Make it select \`${own}\`.`;
}

function* service(subject: Subject, pod: Pod, dialer: Dialer): Iterable<Problem | Doubt> {
  const { project, node } = subject;
  const wanted = serviceNamed(pod, dialer);
  const option = dialer.site.options[dialer.finder.query ?? ''];
  if (!wanted || !option) return;
  const { name } = wanted;
  const place = placeOf(option);
  const all = ofKind(pod.bundle, 'Service');
  const namespace = wanted.namespace ?? namespaceOf(pod.workload);
  const named = all.filter((each) => nameOfResource(each) === name);
  const found = named.find((each) => !differ(namespace, namespaceOf(each))) ?? named[0];
  const headless = all.find((each) => isHeadless(each) && selects(each, pod.labels) && !isTemplated(nameOfResource(each)));
  const isOwn = seeksOwnName(node, dialer);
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
        others: related(namePlace(headless), 'The Service is named here.'),
      };
    } else {
      const message = `Discovery looks up the Service \`${name}\`, which is not in the manifests under that name. It must be headless (\`clusterIP: None\`) and select these pods.`;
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
  const spec = at(found, 'spec');
  const mayBeHeadless =
    isTemplated(textAt(spec, 'clusterIP') ?? '') ||
    textAt(spec, 'type') === 'ExternalName' ||
    (pod.bundle.isChart && /clusterIP/.test(project.textOf(found.place.path) ?? ''));
  if (differ(namespace, namespaceOf(found))) {
    const own = namespaceOf(found) ?? '';
    const given = dialer.site.options[dialer.finder.namespace ?? ''];
    const written = at(found, 'metadata', 'namespace')?.place;
    yield {
      id: 'service-in-other-namespace',
      message: `Discovery looks for \`${name}\` in the namespace \`${namespace}\`, but the Service is in \`${own}\`, so it finds no nodes. Use one namespace.`,
      place: placeOf(given ?? option),
      others: related(written, 'The namespace of the Service is set here.'),
    };
  } else if (!isHeadless(found) && !mayBeHeadless) {
    yield {
      id: 'service-not-headless',
      message: `The Service \`${name}\` is not headless, so DNS returns one virtual IP and no cluster forms. Look up a Service with \`clusterIP: None\`.`,
      place,
      others: related((at(spec, 'type') ?? at(found, 'metadata', 'name') ?? found).place, 'The Service has a virtual IP.'),
    };
  } else if (isOwn && at(spec, 'selector') && podLabelsIn(pod).every((labels) => selects(found, labels) === false)) {
    const wrong = entriesAt(spec, 'selector').filter(([key, value]) => textAt(pod.labels, key) !== textAt(value));
    yield {
      id: 'service-selects-no-pods',
      message: `The selector of the Service \`${name}\` matches no pod, so discovery finds no nodes. ${selectorAdvice(pod)}`,
      place,
      others: [
        ...related(wrong[0]?.[1].place, 'The Service selects this label.'),
        ...related(pod.labels?.place, 'The pods have these labels.'),
      ],
    };
  } else if (itemsAt(spec, 'ports').length === 0) {
    const message = `The Service \`${name}\` has no port. Without one it has no SRV records, and on some clusters no addresses, so discovery may find no nodes.`;
    yield { id: 'service-without-port', message, place: namePlace(found), confirm: endpoints(name) };
  }
  if (isOwn && isHeadless(found) && selects(found, pod.labels) !== false) yield* readiness(subject, pod, found, place);
}

function* labelled(subject: Subject, pod: Pod, dialer: Dialer): Iterable<Problem | Doubt> {
  const selector = parseSelector(dialer);
  const option = dialer.site.options[dialer.finder.query ?? ''];
  if (!selector || !option || !seeksOwnName(subject.node, dialer)) return;
  const place = placeOf(option);
  const given = dialer.site.options[dialer.finder.namespace ?? ''];
  const [namespace, own] = [literalOf(dialer.option(dialer.finder.namespace) ?? []) || undefined, namespaceOf(pod.workload)];
  if (given && differ(namespace, own)) {
    yield {
      id: 'service-in-other-namespace',
      message: `Discovery looks in the namespace \`${namespace}\`, but the pods run in \`${own}\`, so it finds no nodes. Use one namespace.`,
      place: placeOf(given),
      others: related(at(pod.workload, 'metadata', 'namespace')?.place, 'The namespace of the pods is set here.'),
    };
  }
  const mode = lookupMode(dialer);
  const services = ofKind(pod.bundle, 'Service');
  const serving = services.filter((each) => selects(each, pod.labels) !== false);
  const [first] = [...serving.filter(isHeadless), ...serving];
  const [only, second] = serving.filter((each) => matches(selector, at(each, 'metadata', 'labels')) !== false);
  if (mode === 'endpoints' && only && !second) yield* readiness(subject, pod, only, place);
  if (mode === 'pods' && podLabelsIn(pod).every((labels) => matches(selector, labels) === false)) {
    yield {
      id: 'selector-matches-nothing',
      message: `The selector matches no pod, so discovery finds no nodes. ${selectorAdvice(pod)}`,
      place,
      others: related(pod.labels?.place, 'The pods have these labels.'),
    };
  } else if (mode === 'endpoints' && services.every((each) => matches(selector, at(each, 'metadata', 'labels')) === false)) {
    if (!first) {
      const message =
        'The selector is applied to Endpoints, which have the labels of their Service, and the manifests have no Service for these pods. Add one, or set `kubernetes_ip_lookup_mode: :pods`.';
      yield { id: 'service-not-found', message, place, confirm: endpoints(`-l ${wordOf(dialer.query, 'SELECTOR')}`) };
    } else {
      yield {
        id: 'selector-matches-nothing',
        message:
          'The selector is applied to Endpoints, and no Service has these labels, so discovery finds no nodes. Label the Service, or look up `:pods`.',
        place,
        others: related(namePlace(first), 'Endpoints get the labels of this Service, not those of its pods.'),
      };
    }
  }
}
