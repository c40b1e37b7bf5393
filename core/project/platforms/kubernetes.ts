/** Extracts containers from Kubernetes workloads. */
import type { Place } from '../../text/positions';
import {
  type DocumentNode,
  documentsOf,
  isTemplated,
  itemsAt,
  nodeAtPath,
  nonNegativeIntegerOf,
  textAt,
  textsAt,
  textWithTemplateHoles,
} from './documents';
import { referencedValueOf } from './kubernetes-command';
import { interpolate, type SymbolicText, secretOf, type UnknownPart, type UnreadSource, unreadPart, type Variable } from './values';
import { type Container, deploymentEnvironmentOfPath, type Pod, type ResourceBundle, type TextsByPath, variablesIn } from './workload';

/** The key path to the pod template in each kind of long-running workload. Jobs are omitted, since they are not cluster nodes. */
const podTemplatePaths: ReadonlyMap<string, readonly string[]> = new Map([
  ['Pod', []],
  ...['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'ReplicationController', 'Rollout', 'DeploymentConfig'].map(
    (kind): [string, string[]] => [kind, ['spec', 'template']],
  ),
]);

export const kindOfResource = (resource: DocumentNode): string => textAt(resource, 'kind') ?? '';
export const nameOfResource = (resource: DocumentNode): string => textAt(resource, 'metadata', 'name') ?? '';
/** The names that a resource had before Kustomize renamed it, the original first. */
export const formerNamesOf = (resource: DocumentNode): readonly string[] => textsAt(resource, 'formerNames');
export const namespaceOf = (resource: DocumentNode): string | undefined => textAt(resource, 'metadata', 'namespace');
export const resourcesIn = (root: DocumentNode): readonly DocumentNode[] =>
  kindOfResource(root) === 'List' ? itemsAt(root, 'items') : [root];
export const resourcesOfKind = ({ resources }: ResourceBundle, kind: string): readonly DocumentNode[] =>
  resources.filter((each) => kindOfResource(each) === kind);

export const podTemplatePathOf = (resource: DocumentNode): readonly string[] | undefined => podTemplatePaths.get(kindOfResource(resource));

export function podTemplateOf(resource: DocumentNode): DocumentNode | undefined {
  const path = podTemplatePathOf(resource);
  return path && nodeAtPath(resource, ...path);
}

export const podSpecOf = (resource: DocumentNode): DocumentNode | undefined => nodeAtPath(podTemplateOf(resource), 'spec');

const relevantKindPattern =
  /\bkind["']?: *["']?(?:Pod|Deployment|StatefulSet|DaemonSet|Replica|Rollout|Service|ConfigMap|Horizontal|ScaledObject|Role|ClusterRole|NetworkPolicy|List)/;

/** Returns all Kubernetes resources in the file, or none if its text names no kind that is relevant to clustering. */
export const resourcesOfFile = (path: string, text: string): readonly DocumentNode[] =>
  relevantKindPattern.test(text) ? documentsOf(path, text).roots.flatMap(resourcesIn) : [];

export const hasRelevantKind = (text: string): boolean => relevantKindPattern.test(text);

/** Groups manifests outside Helm and Kustomize into one bundle per environment named in their paths. */
export function rawManifestBundles(files: TextsByPath): readonly ResourceBundle[] {
  const all = [...files].flatMap(([path, text]) => resourcesOfFile(path, text));
  const environments = new Set(all.flatMap(({ place }) => deploymentEnvironmentOfPath(place.path) ?? []));
  const hasShared = all.some((each) => podTemplateOf(each) && deploymentEnvironmentOfPath(each.place.path) === undefined);
  const broken = [...files].filter(([path, text]) => hasRelevantKind(text) && documentsOf(path, text).error);
  if (hasShared) environments.add('prod');
  return [...environments].map((environment) => {
    const own = all.filter(({ place }) => deploymentEnvironmentOfPath(place.path) === environment);
    const ids = new Set(own.map((each) => `${kindOfResource(each)} ${nameOfResource(each)}`));
    const shared = all.filter(
      (each) => !deploymentEnvironmentOfPath(each.place.path) && !ids.has(`${kindOfResource(each)} ${nameOfResource(each)}`),
    );
    const resources = [...own, ...shared];
    const paths = new Set(resources.filter(podTemplateOf).map(({ place }) => place.path));
    const unread = [...paths].flatMap((path) => templateLineIn(path, files.get(path) ?? ''))[0];
    const unparsed = new Map(broken.filter(([path]) => (deploymentEnvironmentOfPath(path) ?? environment) === environment));
    return { environment, resources, unparsed, ...(unread && { unread }) };
  });
}

function templateLineIn(path: string, text: string): readonly UnreadSource[] {
  const line = /^[ \t]*(?:\{\{|\{%|<%|#@|\$\{)/m.exec(text);
  return line ? [{ reason: 'a template may add it', place: { path, range: { start: line.index, end: line.index + line[0].length } } }] : [];
}

export function kubernetesContainers(bundle: ResourceBundle): readonly Container[] {
  return bundle.resources.flatMap((workload) => {
    const spec = podSpecOf(workload);
    if (!spec) return [];
    const labels = nodeAtPath(podTemplateOf(workload), 'metadata', 'labels');
    const replicas = replicasOf(bundle, workload);
    return itemsAt(spec, 'containers').map((container): Container => {
      const pod = { bundle, workload, spec, labels, container };
      const image = textAt(container, 'image');
      const command = nodeAtPath(container, 'command') ?? nodeAtPath(container, 'args');
      const entrypoint = nodeAtPath(container, 'command');
      const words = [...textsAt(container, 'command'), ...textsAt(container, 'args')];
      return {
        platform: 'kubernetes',
        environment: bundle.environment,
        place: (nodeAtPath(workload, 'kind') ?? workload).place,
        names: [formerNamesOf(workload)[0] ?? nameOfResource(workload), textAt(container, 'name') ?? ''].map((name) =>
          name.replace(/^\uE000+-/, ''),
        ),
        ...(image !== undefined && { image }),
        ...podVariablesOf(pod),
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

const podName = (workload: DocumentNode): UnknownPart => ({
  label: '<pod name>',
  isSet: true,
  isName: true,
  ...(textAt(podSpecOf(workload), 'setHostnameAsFQDN') !== 'true' &&
    textAt(podSpecOf(workload), 'hostNetwork') !== 'true' && { host: 'hostname' }),
  ...(!/^(?:StatefulSet|Pod)$/.test(kindOfResource(workload)) && { changes: true }),
});

export function autoscalerOf(bundle: ResourceBundle, workload: DocumentNode): DocumentNode | undefined {
  const mayEqual = (a: string | undefined, b: string | undefined): boolean => !a || !b || a === b || isTemplated(a + b);
  return [...resourcesOfKind(bundle, 'ScaledObject'), ...resourcesOfKind(bundle, 'HorizontalPodAutoscaler')].find((each) => {
    const target = nodeAtPath(each, 'spec', 'scaleTargetRef');
    const kind = textAt(target, 'kind') ?? (kindOfResource(each) === 'ScaledObject' ? 'Deployment' : undefined);
    return (
      textAt(target, 'name') === nameOfResource(workload) &&
      mayEqual(kind, kindOfResource(workload)) &&
      mayEqual(namespaceOf(each), namespaceOf(workload))
    );
  });
}

function replicasOf(bundle: ResourceBundle, workload: DocumentNode): Container['replicas'] {
  const scaler = autoscalerOf(bundle, workload);
  if (!scaler && [...(bundle.unparsed?.values() ?? [])].some((text) => text.includes('scaleTargetRef'))) return undefined;
  if (scaler && kindOfResource(scaler) === 'ScaledObject') return kedaReplicasOf(scaler);
  const written = scaler ? nodeAtPath(scaler, 'spec', 'maxReplicas') : nodeAtPath(workload, 'spec', 'replicas');
  const max = nonNegativeIntegerOf(written);
  if (!written || max === undefined) return undefined;
  const min = scaler ? (nonNegativeIntegerOf(nodeAtPath(scaler, 'spec', 'minReplicas')) ?? 1) : max;
  return { min, max, place: written.place, origin: `the ${kindOfResource(scaler ?? workload)}` };
}

/** By default, KEDA scales down to 0 pods. Its default maximum, 100, says nothing about the cluster's size, so it is left open. */
function kedaReplicasOf(scaler: DocumentNode): Container['replicas'] {
  const least = nodeAtPath(scaler, 'spec', 'idleReplicaCount') ?? nodeAtPath(scaler, 'spec', 'minReplicaCount');
  const most = nodeAtPath(scaler, 'spec', 'maxReplicaCount');
  const min = least ? nonNegativeIntegerOf(least) : 0;
  const max = nonNegativeIntegerOf(most);
  if (min === undefined) return undefined;
  return { min, ...(max !== undefined && { max }), place: (most ?? least ?? scaler).place, origin: 'the ScaledObject' };
}

const formatResourceName = (name: string): string => `\`${name.replace(/\uE000+/g, '…')}\``;

function podVariablesOf({ bundle, workload, container }: Pod): Pick<Container, 'variables' | 'unread'> {
  const variables = new Map<string, Variable>();
  let unread = bundle.unread;
  const configMap = (name: string | undefined): DocumentNode | undefined =>
    resourcesOfKind(bundle, 'ConfigMap').find((each) => nameOfResource(each) === name);
  for (const source of itemsAt(container, 'envFrom')) {
    const [secret, name] = [textAt(source, 'secretRef', 'name'), textAt(source, 'configMapRef', 'name')];
    const found = configMap(name);
    const from = secret === undefined ? `ConfigMap ${formatResourceName(name ?? '')}` : `Secret ${formatResourceName(secret)}`;
    if (!found || nodeAtPath(found, 'isPartial')) unread = { reason: `it may come from the ${from}`, place: source.place };
    for (const { name: key, value, place } of variablesIn(nodeAtPath(found, 'data'))) {
      if (value) variables.set((textAt(source, 'prefix') ?? '') + key, { value: withUnknownVariables(textAt(value) ?? '', place), place });
    }
  }
  const written = variablesIn(nodeAtPath(container, 'env'));
  const expanded = (text: string, place: Place): SymbolicText =>
    interpolate(text, /\$\$|\$\(([\w.-]+)\)|\$\{?(\w+)\}?|\uE000+/g, ([whole, reference, other]) => {
      if (whole === '$$') return ['$'];
      if (reference !== undefined) return referencedValueOf({ variables, ...(unread && { unread }) }, reference) ?? [whole];
      // Kubernetes expands only `$(POD_IP)`, so `${POD_IP}` stays literal. Other `${…}` references may be filled in by `envsubst`.
      return written.some(({ name, item }) => name === other && nodeAtPath(item, 'valueFrom', 'fieldRef'))
        ? [whole]
        : withUnknownVariables(whole, place);
    });
  for (const { name, value, place, item } of written) {
    const from = nodeAtPath(item, 'valueFrom');
    const [field, secret] = [textAt(from, 'fieldRef', 'fieldPath'), textAt(from, 'secretKeyRef', 'name')];
    const mapped = nodeAtPath(configMap(textAt(from, 'configMapKeyRef', 'name')), 'data', textAt(from, 'configMapKeyRef', 'key') ?? '');
    if (isTemplated(name)) unread ??= { reason: 'a template may add it', place };
    else if (secret !== undefined) variables.set(name, secretOf(`the Secret ${formatResourceName(secret)}`, place));
    else if (field !== undefined) variables.set(name, { value: resolveFieldRef(field, workload), place });
    else if (mapped) variables.set(name, { value: withUnknownVariables(textAt(mapped) ?? '', mapped.place), place: mapped.place });
    else if (from) variables.set(name, { value: [{ ...unreadPart('it comes from `valueFrom`', place), isSet: true }], place });
    else if (value) variables.set(name, { value: expanded(textAt(value) ?? '', place), place });
  }
  return { variables, ...(unread && { unread }) };
}

const withUnknownVariables = (text: string, place: Place): SymbolicText =>
  textWithTemplateHoles(text.replace(/\$\{?\w+\}?/g, '\uE000'), place);

function resolveFieldRef(field: string, workload: DocumentNode): SymbolicText {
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
    ...itemsAt(spec, 'volumes').flatMap((volume) => (nodeAtPath(volume, 'persistentVolumeClaim') ? (textAt(volume, 'name') ?? []) : [])),
  ]);
  return itemsAt(container, 'volumeMounts').flatMap((mount) => {
    const directory = nodeAtPath(mount, 'mountPath');
    return directory && claims.has(textAt(mount, 'name') ?? '') ? [{ directory: textAt(directory) ?? '', place: directory.place }] : [];
  });
}
