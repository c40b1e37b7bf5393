/** Applies a kustomization's `namePrefix` and `nameSuffix` to resources and to the references between them. */
import { type DocumentNode, itemsAt, nodeAtPath, textAt, withValue } from './documents';
import { formerNamesOf, kindOfResource, nameOfResource, podTemplatePathOf } from './kubernetes';

/** A key path to a name, in which `*` is each item of a list, and the kind that it names. Without one, the `kind` beside the name counts. */
type Reference = readonly [path: string, kind?: string];

const podReferences: readonly Reference[] = [
  ['serviceAccountName', 'ServiceAccount'],
  ['volumes.*.persistentVolumeClaim.claimName', 'PersistentVolumeClaim'],
  ['containers.*.envFrom.*.configMapRef.name', 'ConfigMap'],
  ['containers.*.envFrom.*.secretRef.name', 'Secret'],
  ['containers.*.env.*.valueFrom.configMapKeyRef.name', 'ConfigMap'],
  ['containers.*.env.*.valueFrom.secretKeyRef.name', 'Secret'],
];

/** Kustomize follows the references of a custom resource, such as KEDA's, only if `configurations` describes its kind. */
function referencesOf(resource: DocumentNode, configurations: string): readonly Reference[] {
  const [kind, template] = [kindOfResource(resource), podTemplatePathOf(resource)];
  if (/^(?:ScaledObject|Rollout|DeploymentConfig)$/.test(kind) && !configurations.includes(kind)) return [];
  if (kind === 'HorizontalPodAutoscaler') return [['spec.scaleTargetRef.name']];
  if (kind === 'ScaledObject') return [['spec.scaleTargetRef.name', textAt(resource, 'spec', 'scaleTargetRef', 'kind') ?? 'Deployment']];
  if (kind.endsWith('RoleBinding')) return [['roleRef.name'], ['subjects.*.name']];
  if (!template) return [];
  const ofPod = podReferences.map(([path, target = '']): Reference => [[...template, 'spec', path].join('.'), target]);
  return [...ofPod, ['spec.serviceName', 'Service']];
}

type Rename = (name: string, parent: DocumentNode) => string;

function renameAt(data: DocumentNode, [key = '', ...rest]: readonly string[], rename: Rename): DocumentNode {
  if (key === '*') return data.items ? { ...data, items: data.items.map((item) => renameAt(item, rest, rename)) } : data;
  const child = nodeAtPath(data, key);
  if (!child) return data;
  if (rest.length > 0) return withValue(data, [key], renameAt(child, rest, rename));
  return typeof child.scalar === 'string' ? withValue(data, [key], { ...child, scalar: rename(child.scalar, data) }) : data;
}

function withAffixes(resource: DocumentNode, root: DocumentNode): DocumentNode {
  const [prefix = '', suffix = ''] = [textAt(root, 'namePrefix'), textAt(root, 'nameSuffix')];
  const name = nodeAtPath(resource, 'metadata', 'name');
  if (!name || prefix + suffix === '' || /^(?:Namespace|CustomResourceDefinition|APIService)$/.test(kindOfResource(resource)))
    return resource;
  const formerNames = { place: name.place, outer: name.outer, items: [...itemsAt(resource, 'formerNames'), name] };
  return renameAt(withValue(resource, ['formerNames'], formerNames), ['metadata', 'name'], (text) => prefix + text + suffix);
}

/** `configurations` has the text of the files that are listed under that key. A reference may use any earlier name of its target. */
export function renameResources(resources: readonly DocumentNode[], root: DocumentNode, configurations: string): readonly DocumentNode[] {
  const renamed = resources.map((each) => withAffixes(each, root));
  if (renamed.every((each) => formerNamesOf(each).length === 0)) return renamed;
  const idsOf = (resource: DocumentNode, names: readonly string[], now: DocumentNode | undefined) =>
    names.map((name) => [`${kindOfResource(resource)} ${name}`, nameOfResource(now ?? resource)] as const);
  const currentNames = new Map([
    ...renamed.flatMap((each) => idsOf(each, formerNamesOf(each), each)),
    ...resources.flatMap((each, index) => idsOf(each, [nameOfResource(each)], renamed[index])),
  ]);
  return renamed.map((resource) =>
    referencesOf(resource, configurations).reduce(
      (data, [path, kind]) =>
        renameAt(data, path.split('.'), (name, parent) => currentNames.get(`${kind ?? textAt(parent, 'kind')} ${name}`) ?? name),
      resource,
    ),
  );
}
