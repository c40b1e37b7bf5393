/** Computes the resources of each Kustomize overlay, like `kustomize build`. */
import { directoryOf } from '../../text/paths';
import {
  type DocumentNode,
  documentsOf,
  entriesAt,
  itemsAt,
  mergeDocuments,
  nodeAtPath,
  parseDocuments,
  textAt,
  textsAt,
  withValue,
} from './documents';
import { formerNamesOf, kindOfResource, nameOfResource, podTemplateOf, resourcesIn } from './kubernetes';
import { renameResources } from './kustomize-names';
import { literalOf, readEnvFile, type UnreadSource, unknownMark } from './values';
import { deploymentEnvironmentOfPath, type ResourceBundle, resolvePath, type TextsByPath, variablesIn } from './workload';

interface Build {
  readonly files: TextsByPath;
  /** The parsed `kustomization.yaml` files, keyed by directory. */
  readonly kustomizations: ReadonlyMap<string, DocumentNode>;
  /** The files and directories that were read. */
  readonly used: Set<string>;
  unread?: UnreadSource;
  readonly unparsed: Map<string, string>;
  /** The text of the files listed under `configurations` so far. */
  configurations: string;
  /** The remaining number of kustomizations to build, which stops circular includes. */
  budget: number;
}

/** Returns a bundle for each top-level kustomization, keyed by its path, and the set of files that any of them read. */
export function kustomizeBundles(files: TextsByPath): {
  readonly bundles: ReadonlyMap<string, ResourceBundle>;
  readonly used: ReadonlySet<string>;
} {
  const kustomizations = new Map<string, DocumentNode>();
  for (const [path, text] of files) {
    const root = /(?:^|\/)kustomization\.ya?ml$/.test(path) ? documentsOf(path, text).roots[0] : undefined;
    if (root) kustomizations.set(directoryOf(path), root);
  }
  const used = new Set<string>();
  const built = [...kustomizations].map(([directory, root]) => {
    const build: Build = { files, kustomizations, used, unparsed: new Map(), configurations: '', budget: 50 };
    const resources = buildKustomization(build, directory, root, []);
    const overlay = /(?:^|\/)(?:overlays|envs|environments)\/(.+)/.exec(directory)?.[1];
    const environment = overlay ?? deploymentEnvironmentOfPath(directory) ?? 'prod';
    return { directory, root, bundle: { environment, resources, unparsed: build.unparsed, ...(build.unread && { unread: build.unread }) } };
  });
  const tops = built.filter(({ directory, root }) => !used.has(`${directory}/`) && kindOfResource(root) !== 'Component');
  return { bundles: new Map(tops.map(({ root, bundle }) => [root.place.path, bundle])), used };
}

function buildKustomization(
  build: Build,
  directory: string,
  root: DocumentNode,
  inherited: readonly DocumentNode[],
): readonly DocumentNode[] {
  const giveUp = ({ place }: DocumentNode, what: string): void => void (build.unread ??= { reason: `${what} may set it`, place });
  const read = (reference: DocumentNode): readonly DocumentNode[] => {
    const path = resolvePath(directory, textAt(reference) ?? '');
    const text = build.files.get(path);
    build.used.add(path);
    if (text === undefined) giveUp(reference, 'a file that is not in the repository');
    const { roots, error } = documentsOf(path, text ?? '');
    if (error) build.unparsed.set(path, text ?? '');
    return roots;
  };
  let resources = [...inherited];
  for (const key of ['resources', 'bases', 'components']) {
    for (const reference of itemsAt(root, key)) {
      const path = resolvePath(directory, textAt(reference) ?? '');
      const other = build.kustomizations.get(path);
      if (!other) resources.push(...read(reference).flatMap(resourcesIn));
      else if (build.budget-- <= 0) giveUp(reference, 'another kustomization');
      else {
        build.used.add(`${path}/`);
        if (key === 'components') resources = [...buildKustomization(build, path, other, resources)];
        else resources.push(...buildKustomization(build, path, other, []));
      }
    }
  }
  for (const generator of itemsAt(root, 'configMapGenerator')) {
    const made = configMapOf(build.files, directory, generator);
    const before = resources.find((each) => isTarget(each, made));
    const data = textAt(generator, 'behavior') === 'merge' ? mergeDocuments(before, made, false) : made;
    // The map keeps the name that a base gave it.
    const names = entriesAt(before).filter(([key]) => key === 'metadata' || key === 'formerNames');
    resources = [...resources.filter((each) => each !== before), names.reduce((map, [key, value]) => withValue(map, [key], value), data)];
  }
  for (const entry of ['patchesStrategicMerge', 'patches', 'patchesJson6902'].flatMap((key) => itemsAt(root, key))) {
    const source = nodeAtPath(entry, 'path') ?? nodeAtPath(entry, 'patch') ?? entry;
    const text = textAt(source) ?? '';
    const patches = /[\n{[]/.test(text) ? parseDocuments(text, () => source.place).roots : read(source);
    const target = nodeAtPath(entry, 'target');
    if (target && !isEvaluable(target)) {
      giveUp(entry, 'a patch');
      continue;
    }
    for (const patch of patches) {
      resources = resources.flatMap((each) => {
        if (!isTarget(each, target ?? patch)) return [each];
        if (textAt(patch, '$patch') === 'delete') return [];
        if (!patch.items) {
          const kept = [['metadata', 'name'], ...(textAt(entry, 'options', 'allowKindChange') === 'true' ? [] : [['kind']])];
          return [kept.reduce((data, key) => withValue(data, key, nodeAtPath(each, ...key) ?? patch), mergeDocuments(each, patch, true))];
        }
        const patched = patch.items.reduce<DocumentNode | undefined>(
          (data, step) => data && applyJsonPatchStep(data, jsonPointerOf(step), step),
          each,
        );
        if (!patched) giveUp(source, 'a patch');
        return [patched ?? each];
      });
    }
  }
  for (const key of ['replacements', 'vars', 'transformers', 'generators', 'helmCharts']) {
    const other = nodeAtPath(root, key);
    if (other) giveUp(other, `\`${key}\` of the kustomization`);
  }
  for (const path of textsAt(root, 'configurations')) build.configurations += build.files.get(resolvePath(directory, path)) ?? '';
  return renameResources(
    resources.map((each) => applyTransformers(each, root)),
    root,
    build.configurations,
  );
}

/** A name, or alternatives with one `.*` each. Other regular expressions are not run, since one can take any time. */
const simpleNamePattern = /^[\w.-]*(?:\.\*[\w.-]*)?$/;

const selectorsOf = (target: DocumentNode): readonly (readonly [field: string, term: string])[] =>
  ['label', 'annotation'].flatMap(
    (field) =>
      textAt(target, `${field}Selector`)
        ?.split(',')
        .map((term) => [`${field}s`, term.trim()] as const) ?? [],
  );

const isEvaluable = (target: DocumentNode): boolean =>
  [textAt(target, 'kind'), textAt(target, 'name')].every((text = '') => text.split('|').every((each) => simpleNamePattern.test(each))) &&
  selectorsOf(target).every(([, term]) => /^[\w./-]+=[\w.-]*$/.test(term));

function matchesName(pattern: string | undefined, name: string): boolean {
  return (pattern ?? '.*').split('|').some((each) => {
    const [start = '', end] = each.split('.*');
    return end === undefined ? name === start : name.startsWith(start) && name.slice(start.length).endsWith(end);
  });
}

/** Whether `target` selects the resource. It is another resource, or a patch's `target:`. */
function isTarget(resource: DocumentNode, target: DocumentNode): boolean {
  const name = textAt(target, 'name') ?? textAt(target, 'metadata', 'name');
  return (
    matchesName(textAt(target, 'kind'), kindOfResource(resource)) &&
    [nameOfResource(resource), ...formerNamesOf(resource)].some((each) => matchesName(name, each)) &&
    selectorsOf(target).every(([field, term]) =>
      entriesAt(resource, 'metadata', field).some(([key, value]) => `${key}=${textAt(value)}` === term),
    )
  );
}

/** Builds the ConfigMap of a `configMapGenerator` entry. Adds the key `isPartial` if one of its env files is missing. */
function configMapOf(files: TextsByPath, directory: string, generator: DocumentNode): DocumentNode {
  const { place, outer } = generator;
  const scalar = (value: string): DocumentNode => ({ place, outer, scalar: value });
  let map = withValue(withValue(undefined, ['kind'], scalar('ConfigMap')), ['metadata', 'name'], scalar(textAt(generator, 'name') ?? ''));
  for (const path of textsAt(generator, 'envs').map((each) => resolvePath(directory, each))) {
    if (!files.has(path)) map = withValue(map, ['isPartial'], scalar(path));
    for (const [name, { value, place: line }] of readEnvFile(path, files.get(path) ?? ''))
      map = withValue(map, ['data', name], { place: line, outer: line.range, scalar: literalOf(value) ?? unknownMark });
  }
  for (const { name, value } of variablesIn(nodeAtPath(generator, 'literals'))) {
    if (value) map = withValue(map, ['data', name], { ...value, scalar: (textAt(value) ?? '').replace(/^"(.*)"$/, '$1') });
  }
  return map;
}

const jsonPointerOf = (step: DocumentNode): readonly string[] =>
  (textAt(step, 'path') ?? '')
    .split('/')
    .slice(1, 30)
    .map((key) => key.replaceAll('~1', '/'));

/** Applies one JSON Patch operation. Returns undefined if the operation is unsupported or its path does not exist. */
function applyJsonPatchStep(data: DocumentNode, [key, ...rest]: readonly string[], step: DocumentNode): DocumentNode | undefined {
  const [operation = '', value] = [textAt(step, 'op'), nodeAtPath(step, 'value')];
  if (key === undefined || !/^(?:add|replace|remove)$/.test(operation)) return undefined;
  const index = key === '-' ? (data.items?.length ?? 0) : Number(key);
  const child = data.items ? data.items[index] : nodeAtPath(data, key);
  const next = rest.length === 0 ? value : child && applyJsonPatchStep(child, rest, step);
  if (!next && (rest.length > 0 || operation !== 'remove')) return undefined;
  if (!data.items)
    return next ? withValue(data, [key], next) : { ...data, entries: new Map(entriesAt(data).filter(([name]) => name !== key)) };
  const items = [...data.items];
  items.splice(index, rest.length === 0 && operation === 'add' ? 0 : 1, ...(next ? [next] : []));
  return { ...data, items };
}

/** Applies the kustomization's namespace, replicas and labels. */
function applyTransformers(resource: DocumentNode, root: DocumentNode): DocumentNode {
  let result = resource;
  const set = (path: readonly string[], value: DocumentNode | undefined): void =>
    void (result = value ? withValue(result, path, value) : result);
  const isService = kindOfResource(resource) === 'Service';
  set(['metadata', 'namespace'], nodeAtPath(root, 'namespace'));
  for (const each of itemsAt(root, 'replicas'))
    if (podTemplateOf(resource) && isTarget(resource, each)) set(['spec', 'replicas'], nodeAtPath(each, 'count'));
  const labelSets = [
    { pairs: entriesAt(root, 'commonLabels'), selectors: true, templates: true },
    ...itemsAt(root, 'labels').map((each) => ({
      pairs: entriesAt(each, 'pairs'),
      selectors: textAt(each, 'includeSelectors') === 'true',
      templates: textAt(each, 'includeTemplates') === 'true',
    })),
  ];
  for (const { pairs, selectors, templates } of labelSets) {
    for (const [key, value] of pairs) {
      set(['metadata', 'labels', key], value);
      if (selectors && isService) set(['spec', 'selector', key], value);
      if ((selectors || templates) && nodeAtPath(resource, 'spec', 'template')) set(['spec', 'template', 'metadata', 'labels', key], value);
    }
  }
  return result;
}
