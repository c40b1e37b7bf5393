/** Extracts containers from Kubernetes workloads. */
import type { Place } from '../../text/positions';
import { at, countOf, type Data, documentsOf, isTemplated, itemsAt, templated, textAt, textsAt } from './documents';
import { type Hole, interpolate, secretOf, type Text, type Unread, unreadHole, type Variable } from './values';
import { type Bundle, type Container, environmentIn, type Files, type Pod, variablesIn } from './workload';

/** The key path to the pod template in each kind of long-running workload. Jobs are omitted, since they are not cluster nodes. */
const templatePaths: ReadonlyMap<string, readonly string[]> = new Map([
  ['Pod', []],
  ...['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'ReplicationController', 'Rollout', 'DeploymentConfig'].map(
    (kind): [string, string[]] => [kind, ['spec', 'template']],
  ),
]);

export const kindOfResource = (resource: Data): string => textAt(resource, 'kind') ?? '';
export const nameOfResource = (resource: Data): string => textAt(resource, 'metadata', 'name') ?? '';
export const namespaceOf = (resource: Data): string | undefined => textAt(resource, 'metadata', 'namespace');
export const resourcesIn = (root: Data): readonly Data[] => (kindOfResource(root) === 'List' ? itemsAt(root, 'items') : [root]);
export const ofKind = ({ resources }: Bundle, kind: string): readonly Data[] => resources.filter((each) => kindOfResource(each) === kind);

export function podTemplateOf(resource: Data): Data | undefined {
  const path = templatePaths.get(kindOfResource(resource));
  return path && at(resource, ...path);
}

export const podSpecOf = (resource: Data): Data | undefined => at(podTemplateOf(resource), 'spec');

const isRelevant =
  /\bkind["']?: *["']?(?:Pod|Deployment|StatefulSet|DaemonSet|Replica|Rollout|Service|ConfigMap|Horizontal|Role|ClusterRole|NetworkPolicy|List)/;

/** The resources of a file, if it has any that matter to a cluster. */
export const resourcesOfFile = (path: string, text: string): readonly Data[] =>
  isRelevant.test(text) ? documentsOf(path, text).roots.flatMap(resourcesIn) : [];

/** Groups manifests outside Helm and Kustomize into one bundle per environment named in their paths. */
export function plainBundles(files: Files): readonly Bundle[] {
  const all = [...files].flatMap(([path, text]) => resourcesOfFile(path, text));
  const environments = new Set(all.flatMap(({ place }) => environmentIn(place.path) ?? []));
  const hasShared = all.some((each) => podTemplateOf(each) && environmentIn(each.place.path) === undefined);
  if (hasShared) environments.add('prod');
  return [...environments].map((environment) => {
    const own = all.filter(({ place }) => environmentIn(place.path) === environment);
    const ids = new Set(own.map((each) => `${kindOfResource(each)} ${nameOfResource(each)}`));
    const shared = all.filter((each) => !environmentIn(each.place.path) && !ids.has(`${kindOfResource(each)} ${nameOfResource(each)}`));
    const resources = [...own, ...shared];
    const paths = new Set(resources.filter(podTemplateOf).map(({ place }) => place.path));
    const unread = [...paths].flatMap((path) => templateLineIn(path, files.get(path) ?? ''))[0];
    return { environment, resources, ...(unread && { unread }) };
  });
}

function templateLineIn(path: string, text: string): readonly Unread[] {
  const line = /^[ \t]*(?:\{\{|\{%|<%|#@|\$\{)/m.exec(text);
  return line ? [{ reason: 'a template may add it', place: { path, range: { start: line.index, end: line.index + line[0].length } } }] : [];
}

export function containersOf(bundle: Bundle): readonly Container[] {
  return bundle.resources.flatMap((workload) => {
    const spec = podSpecOf(workload);
    if (!spec) return [];
    const labels = at(podTemplateOf(workload), 'metadata', 'labels');
    const replicas = replicasOf(bundle, workload);
    return itemsAt(spec, 'containers').map((container): Container => {
      const pod = { bundle, workload, spec, labels, container };
      const image = textAt(container, 'image');
      const command = at(container, 'command') ?? at(container, 'args');
      const entrypoint = at(container, 'command');
      const words = [...textsAt(container, 'command'), ...textsAt(container, 'args')];
      return {
        platform: 'kubernetes',
        environment: bundle.environment,
        place: (at(workload, 'kind') ?? workload).place,
        names: [nameOfResource(workload), textAt(container, 'name') ?? ''].map((name) => name.replace(/^\uE000+-/, '')),
        ...(image !== undefined && { image }),
        ...environmentOf(pod),
        ...(replicas && { replicas }),
        ...(command && { command: { words, place: command.place } }),
        ...(entrypoint && { entrypoint: { words: textsAt(entrypoint), data: entrypoint } }),
        hostname: textAt(spec, 'hostname') ?? podName(workload),
        volumes: volumesOf(pod),
        pod,
      };
    });
  });
}

const podName = (workload: Data): Hole => ({
  label: '<pod name>',
  isSet: true,
  isName: true,
  ...(textAt(podSpecOf(workload), 'setHostnameAsFQDN') !== 'true' &&
    textAt(podSpecOf(workload), 'hostNetwork') !== 'true' && { host: 'hostname' }),
  ...(!/^(?:StatefulSet|Pod)$/.test(kindOfResource(workload)) && { changes: true }),
});

function replicasOf(bundle: Bundle, workload: Data): Container['replicas'] {
  const scaler = ofKind(bundle, 'HorizontalPodAutoscaler').find(
    (each) => textAt(each, 'spec', 'scaleTargetRef', 'name') === nameOfResource(workload),
  );
  const written = scaler ? at(scaler, 'spec', 'maxReplicas') : at(workload, 'spec', 'replicas');
  const max = countOf(written);
  if (!written || max === undefined) return undefined;
  const min = scaler ? (countOf(at(scaler, 'spec', 'minReplicas')) ?? 1) : max;
  return { min, max, place: written.place, origin: `the ${kindOfResource(scaler ?? workload)}` };
}

const shown = (name: string): string => `\`${name.replace(/\uE000+/g, '…')}\``;

function environmentOf({ bundle, workload, container }: Pod): Pick<Container, 'variables' | 'unread'> {
  const variables = new Map<string, Variable>();
  let unread = bundle.unread;
  const configMap = (name: string | undefined): Data | undefined =>
    ofKind(bundle, 'ConfigMap').find((each) => nameOfResource(each) === name);
  for (const source of itemsAt(container, 'envFrom')) {
    const [secret, name] = [textAt(source, 'secretRef', 'name'), textAt(source, 'configMapRef', 'name')];
    const found = configMap(name);
    const from = secret === undefined ? `ConfigMap ${shown(name ?? '')}` : `Secret ${shown(secret)}`;
    if (!found || at(found, 'isPartial')) unread = { reason: `it may come from the ${from}`, place: source.place };
    for (const { name: key, value, place } of variablesIn(at(found, 'data'))) {
      if (value) variables.set((textAt(source, 'prefix') ?? '') + key, { value: substituted(textAt(value) ?? '', place), place });
    }
  }
  const written = variablesIn(at(container, 'env'));
  const expanded = (text: string, place: Place): Text =>
    interpolate(text, /\$\((\w+)\)|\$\{?(\w+)\}?|\uE000+/g, ([whole, reference, other]) => {
      if (reference !== undefined) return variables.get(reference)?.value ?? (unread ? [{ label: `\${${reference}}`, unread }] : [whole]);
      // Kubernetes expands only `$(POD_IP)`, so `${POD_IP}` stays literal. Other `${…}` references may be filled in by `envsubst`.
      return written.some(({ name, item }) => name === other && at(item, 'valueFrom', 'fieldRef')) ? [whole] : substituted(whole, place);
    });
  for (const { name, value, place, item } of written) {
    const from = at(item, 'valueFrom');
    const [field, secret] = [textAt(from, 'fieldRef', 'fieldPath'), textAt(from, 'secretKeyRef', 'name')];
    const mapped = at(configMap(textAt(from, 'configMapKeyRef', 'name')), 'data', textAt(from, 'configMapKeyRef', 'key') ?? '');
    if (isTemplated(name)) unread ??= { reason: 'a template may add it', place };
    else if (secret !== undefined) variables.set(name, secretOf(`the Secret ${shown(secret)}`, place));
    else if (field !== undefined) variables.set(name, { value: fieldOf(field, workload), place });
    else if (mapped) variables.set(name, { value: substituted(textAt(mapped) ?? '', mapped.place), place: mapped.place });
    else if (from) variables.set(name, { value: [{ ...unreadHole('it comes from `valueFrom`', place), isSet: true }], place });
    else if (value) variables.set(name, { value: expanded(textAt(value) ?? '', place), place });
  }
  return { variables, ...(unread && { unread }) };
}

const substituted = (text: string, place: Place): Text => templated(text.replace(/\$\{?\w+\}?/g, '\uE000'), place);

function fieldOf(field: string, workload: Data): Text {
  if (field === 'status.podIP') return [{ label: '<pod IP>', host: 'address', isSet: true, changes: true }];
  if (field === 'metadata.name') return [{ ...podName(workload), host: 'hostname' }];
  const [, kind, key = ''] = /^metadata\.(labels|annotations)\['(.+)'\]$/.exec(field) ?? [];
  const written = field === 'metadata.namespace' ? namespaceOf(workload) : kind && textAt(podTemplateOf(workload), 'metadata', kind, key);
  if (written !== undefined && !isTemplated(written)) return [written];
  return [{ label: field === 'metadata.namespace' ? '<namespace>' : `<${field}>`, isSet: true }];
}

function volumesOf({ workload, spec, container }: Pod): Container['volumes'] {
  const claims = new Set([
    ...itemsAt(workload, 'spec', 'volumeClaimTemplates').map(nameOfResource),
    ...itemsAt(spec, 'volumes').flatMap((volume) => (at(volume, 'persistentVolumeClaim') ? (textAt(volume, 'name') ?? []) : [])),
  ]);
  return itemsAt(container, 'volumeMounts').flatMap((mount) => {
    const directory = at(mount, 'mountPath');
    return directory && claims.has(textAt(mount, 'name') ?? '') ? [{ directory: textAt(directory) ?? '', place: directory.place }] : [];
  });
}
