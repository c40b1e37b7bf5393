/** Whether Kubernetes gives discovery the pods that it asks for: Services, selectors, namespaces, roles and network policies. */
import { at, type Data, entriesAt, isTemplated, itemsAt, textAt, textsAt } from '../platforms/documents';
import { nameOfResource, namespaceOf, ofKind, podTemplateOf } from '../platforms/kubernetes';
import { literalOf } from '../platforms/values';
import type { Pod } from '../platforms/workload';
import type { Option } from './discovery-sites';
import { appending, prepending, remedy, replacingMapping, rewriting } from './edits';
import { access, policies } from './kubernetes-access';
import { readiness } from './kubernetes-readiness';
import { lookupMode, matches, namePlace, type Selector, selectorOf } from './kubernetes-selectors';
import type { Dialer } from './node';
import { type Doubt, type Edit, isOn, type Problem, placeOf, type Remedy, related, type Subject, seeksOwnName, wordOf } from './problem';

/** Only `key=value` terms, and none about labels that Kubernetes or a tool adds. */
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

/** Whether discovery gets these pods, and no others. */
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
        ? [...(pod ? labelled(subject, pod, dialer) : []), ...access(subject, pod, dialer)]
        : pod && mechanism.startsWith('dns')
          ? [...service(subject, pod, dialer)]
          : [];
    // A patch, or a value at install time, may change what is wrong here.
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

/** The labels that select the pods of a workload. */
const ownLabels = ({ workload, labels }: Pod): Selector => plainLabels(at(workload, 'spec', 'selector', 'matchLabels') ?? labels);

const plainLabels = (labels: Data | undefined): Selector => selectorOf(labels).filter(([, value]) => !isTemplated(value));

const selecting = (subject: Subject, dialer: Dialer, option: Option, labels: Selector): readonly Remedy[] => {
  const selector = labels.map((pair) => pair.join('=')).join(',');
  return selector === ''
    ? []
    : remedy('Select the pods by their own labels', [rewriting(subject, option, literalOf(dialer.query ?? []) ?? '', selector)]);
};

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
  const query = literalOf(dialer.query ?? []) ?? '';
  const lookUp = (part: string, instead: string) =>
    rewriting(subject, option, query, query === '' ? instead : query.replace(part, instead));
  const other = headless ? remedy('Look up the existing headless Service', [lookUp(name, nameOfResource(headless))]) : [];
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
        remedies: other,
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
    const title = 'Look in the namespace of the pods';
    const written = at(found, 'metadata', 'namespace')?.place;
    yield {
      id: 'service-in-other-namespace',
      message: `Discovery looks for \`${name}\` in the namespace \`${namespace}\`, but the Service is in \`${own}\`, so it finds no nodes. Use one namespace.`,
      place: placeOf(given ?? option),
      others: related(written, 'The namespace of the Service is set here.'),
      remedies: given
        ? remedy(title, [rewriting(subject, given, namespace ?? '', own)])
        : wanted.namespace
          ? remedy(title, [lookUp(`.${namespace}`, `.${own}`)])
          : remedy('Move the Service to the namespace of the pods', [
              written && { path: found.place.path, range: written.range, newText: namespace ?? '' },
            ]),
    };
  } else if (!isHeadless(found) && !mayBeHeadless) {
    const isInternal = (textAt(spec, 'type') ?? 'ClusterIP') === 'ClusterIP' && !at(spec, 'clusterIP');
    const added = headless ? [] : addingService(subject, found, lookUp(name, `${name}-headless`));
    yield {
      id: 'service-not-headless',
      message: `The Service \`${name}\` is not headless, so DNS returns one virtual IP and no cluster forms. Look up a Service with \`clusterIP: None\`.`,
      place,
      others: related((at(spec, 'type') ?? at(found, 'metadata', 'name') ?? found).place, 'The Service has a virtual IP.'),
      remedies: [
        ...other,
        ...added,
        ...(isInternal && added.length === 0
          ? remedy({ title: 'Make the Service headless', caveat: 'The Service must be deleted and created again.' }, [
              prepending(subject, spec, { clusterIP: 'None' }),
            ])
          : []),
      ],
    };
  } else if (isOwn && at(spec, 'selector') && podLabelsIn(pod).every((labels) => selects(found, labels) === false)) {
    const wrong = entriesAt(spec, 'selector').filter(([key, value]) => textAt(pod.labels, key) !== textAt(value));
    const edits = wrong.flatMap(([key, value]) =>
      textAt(pod.labels, key) === undefined ? [] : [{ ...value.place, newText: textAt(pod.labels, key) ?? '' }],
    );
    yield {
      id: 'service-selects-no-pods',
      message: `The selector of the Service \`${name}\` matches no pod, so discovery finds no nodes. Use the labels of the pod template.`,
      place,
      others: [
        ...related(wrong[0]?.[1].place, 'The Service selects this label.'),
        ...related(pod.labels?.place, 'The pods have these labels.'),
      ],
      remedies: remedy(
        'Select the labels of the pods',
        edits.length === wrong.length ? edits : [replacingMapping(subject, at(spec, 'selector'), Object.fromEntries(ownLabels(pod)))],
      ),
    };
  } else if (itemsAt(spec, 'ports').length === 0) {
    const message = `The Service \`${name}\` has no port. Without one it has no SRV records, and on some clusters no addresses, so discovery may find no nodes.`;
    yield { id: 'service-without-port', message, place: namePlace(found), confirm: endpoints(name) };
  }
  if (isOwn && isHeadless(found) && selects(found, pod.labels) !== false) yield* readiness(subject, pod, found, place);
}

/** A second Service beside the one that balances the load. */
function addingService({ project }: Subject, service: Data, lookUp: Edit | undefined): readonly Remedy[] {
  const { path } = service.place;
  const text = project.textOf(path) ?? '';
  const [name, namespace] = [`${nameOfResource(service)}-headless`, namespaceOf(service)];
  const selector = selectorOf(at(service, 'spec', 'selector'));
  if (selector.length === 0 || isTemplated(`${selector}${namespace}`) || !text.includes(nameOfResource(service))) return [];
  const lines = [
    '---',
    'apiVersion: v1',
    'kind: Service',
    'metadata:',
    `  name: ${name}`,
    ...(namespace ? [`  namespace: ${namespace}`] : []),
    'spec:',
    '  clusterIP: None',
    '  selector:',
  ];
  lines.push(
    ...selector.map(([key, value]) => `    ${key}: ${/^[a-z]/i.test(value) ? value : JSON.stringify(value)}`),
    '  ports:',
    '    - name: epmd',
    '      port: 4369',
  );
  return remedy('Add a headless Service and look it up', [appending({ path, text }, `\n${lines.join('\n')}`), lookUp]);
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
      remedies: remedy('Look in the namespace of the pods', [rewriting(subject, given, namespace ?? '', own ?? '')]),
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
      message: 'The selector matches no pod, so discovery finds no nodes. Use the labels of the pod template.',
      place,
      others: related(pod.labels?.place, 'The pods have these labels.'),
      remedies: selecting(subject, dialer, option, ownLabels(pod)),
    };
  } else if (mode === 'endpoints' && services.every((each) => matches(selector, at(each, 'metadata', 'labels')) === false)) {
    const labels = at(first, 'metadata', 'labels');
    const missing = Object.fromEntries(selector.filter(([key]) => !at(labels, key)));
    const canAdd = selector.every(([key, value]) => (textAt(labels, key) ?? value) === value);
    const edit = labels ? prepending(subject, labels, missing) : prepending(subject, at(first, 'metadata'), { labels: missing });
    const added = canAdd ? remedy('Add the labels to the Service', [edit]) : [];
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
        remedies: added.length > 0 ? added : selecting(subject, dialer, option, plainLabels(labels)),
      };
    }
  }
}
