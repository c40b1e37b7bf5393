/** Reads replica counts and release settings from a single YAML file, without Helm or Kustomize. */
import type { Range } from '../../text/positions';
import type { ReadProblem } from '../../text/problem';
import { isDevOrSamplePath } from '../manifests';
import { isCompose, replicaCountsOf } from './compose';
import {
  type DocumentNode,
  documentsOf,
  entriesAt,
  isTemplated,
  itemsAt,
  maxYamlLength,
  nodeAtPath,
  nonNegativeIntegerOf,
  textAt,
} from './documents';
import { podSpecOf, resourcesIn } from './kubernetes';
import { isReleaseVariable, type ReleaseSetting, variableSettings } from './release';
import {
  type DeclaredVariable,
  imageName,
  isElixirVariable,
  isNamedAfterApp,
  isThirdPartyImage,
  toKebabCase,
  variablesIn,
} from './workload';

export interface Workload {
  readonly count: number;
  /** `Deployment`, `StatefulSet`, `HorizontalPodAutoscaler`, `compose` or `fly`. */
  readonly kind: string;
  readonly name?: string;
  /** For an autoscaler, the kind of the workload that it scales. */
  readonly targetKind?: string;
  /** The container images. Empty if they are unknown or built from source by Compose. */
  readonly images: readonly string[];
  /** The release named by `RELEASE_NAME` or `RELEASE_NODE`, or `true` if the variables only show that the workload runs Elixir. */
  readonly release?: string | boolean;
  /** The source range of `count`. */
  readonly range: Range;
}

export interface DeploymentFacts {
  readonly workloads: readonly Workload[];
  readonly settings: readonly ReleaseSetting[];
  /** Why the file, or one of its documents, was not read. */
  readonly error?: ReadProblem;
}

const emptyFacts: DeploymentFacts = { workloads: [], settings: [] };

const relevantKeyPattern = /replicas|Replicas|scale["' ]*:|RELEASE_|ERL_|DNS_CLUSTER_QUERY/;

/** Whether a YAML file looks relevant to the deployment, but exceeds the size limit for parsing. */
export function isTooLongYaml(path: string, text: string): boolean {
  return text.length > maxYamlLength && /\.ya?ml$/i.test(path) && relevantKeyPattern.test(text);
}

/** Reads a YAML file that may hold Kubernetes manifests or compose services. */
export function readYaml(text: string, path = ''): DeploymentFacts {
  // Parse a small manifest even without relevant keys, to report its syntax errors.
  const isSmallManifest = text.length < 10_000 && /^(?:apiVersion|kind|services):/m.test(text);
  if (text.length > maxYamlLength || !(isSmallManifest || relevantKeyPattern.test(text))) return emptyFacts;
  const to: Collector = { text, workloads: [], settings: [], seen: new Set() };
  const { roots, error } = documentsOf(path, text);
  for (const root of roots) {
    if (isCompose(root)) collectFromCompose(to, root);
    else for (const each of resourcesIn(root)) collectFromManifest(to, each);
  }
  return { workloads: to.workloads, settings: to.settings, ...(error && { error }) };
}

interface Collector {
  readonly text: string;
  readonly workloads: Workload[];
  readonly settings: ReleaseSetting[];
  /** The nodes and variables already collected. YAML aliases let several services share them. */
  readonly seen: Set<string | DocumentNode>;
}

function collectFromManifest(to: Collector, root: DocumentNode): void {
  const kind = textAt(root, 'kind') ?? '';
  const name = textAt(root, 'metadata', 'name');
  if (kind === 'HorizontalPodAutoscaler') {
    const target = textAt(root, 'spec', 'scaleTargetRef', 'name') ?? name;
    const targetKind = textAt(root, 'spec', 'scaleTargetRef', 'kind');
    const scaler = { kind, images: [], ...(targetKind && !isTemplated(targetKind) && { targetKind }) };
    for (const key of ['minReplicas', 'maxReplicas']) addWorkload(to, nodeAtPath(root, 'spec', key), scaler, target);
  }
  // Count every ConfigMap: pods load them through `envFrom`, often from another file and under a generated name.
  if (kind === 'ConfigMap') collectEnvSettings(to, nodeAtPath(root, 'data'));
  const containers = itemsAt(podSpecOf(root), 'containers');
  const images = containers.flatMap((container) => textAt(container, 'image') ?? []);
  const release = releaseIn(containers.flatMap((container) => variablesIn(nodeAtPath(container, 'env'))));
  if (kind === 'Deployment' || kind === 'StatefulSet')
    addWorkload(to, nodeAtPath(root, 'spec', 'replicas'), { kind, images, release }, name);
  for (const container of containers) collectEnvSettings(to, nodeAtPath(container, 'env'));
}

function collectFromCompose(to: Collector, root: DocumentNode): void {
  for (const [name, service] of entriesAt(root, 'services')) {
    const image = nodeAtPath(service, 'build') ? undefined : textAt(service, 'image');
    const release = releaseIn(variablesIn(nodeAtPath(service, 'environment')));
    // A service behind a profile does not show that the project runs as a single node.
    const counts = replicaCountsOf(service).filter((count) => itemsAt(service, 'profiles').length === 0 || Number(count.scalar) > 1);
    for (const count of counts) addWorkload(to, count, { kind: 'compose', images: image ? [image] : [], release }, name);
    collectEnvSettings(to, nodeAtPath(service, 'environment'));
  }
}

function releaseIn(variables: readonly DeclaredVariable[]): string | boolean {
  const named = variables.flatMap(
    ({ name, value }) => (/^RELEASE_(?:NAME|NODE)$/.test(name) && /^\w+(?=@|$)/.exec(textAt(value) ?? '')) || [],
  );
  return named[0] ?? variables.some(({ name }) => isElixirVariable(name));
}

function addWorkload(
  to: Collector,
  data: DocumentNode | undefined,
  what: Omit<Workload, 'count' | 'range'>,
  name: string | undefined,
): void {
  const count = nonNegativeIntegerOf(data);
  // Compose accepts a quoted number; Kubernetes does not.
  if (!data || count === undefined || (what.kind !== 'compose' && typeof data.scalar !== 'number')) return;
  to.workloads.push({ ...what, count, range: data.place.range, ...(name !== undefined && { name: displayName(name) }) });
}

const displayName = (name: string): string => name.replace(/\uE000+/g, '…');

function collectEnvSettings(to: Collector, data: DocumentNode | undefined): void {
  if (!data || to.seen.has(data)) return;
  to.seen.add(data);
  for (const { name, value, place } of variablesIn(data, to.text)) {
    if (!isReleaseVariable(name) || value?.scalar === undefined || typeof value.scalar === 'boolean') continue;
    const { range } = value.place;
    const id = `${name} ${range.start}`;
    if (to.seen.has(id)) continue;
    to.seen.add(id);
    // A templated value is unknown, so keep its source text.
    const written = to.text.slice(range.start, range.end);
    const isFilledIn = written.includes('{{') || value.scalar === '\uE000';
    to.settings.push(...variableSettings(name, isFilledIn ? written : String(value.scalar).trimEnd(), place.range, to.text, range));
  }
}

/**
 * Returns the workloads that may run the project. `names` lists its applications and releases. A single replica disables the cluster rules,
 * so such a workload needs stronger evidence of being this project's, and must not be in a development or sample file.
 */
export function ownWorkloads<Found extends Workload & { readonly path: string }>(
  all: readonly Found[],
  names: readonly string[],
): readonly Found[] {
  const candidates = all.filter(({ images }) => images.length === 0 || !images.every((image) => isThirdPartyImage(image, names)));
  const called = candidates.filter((each) => namesOf(each).some((name) => names.some((own) => toKebabCase(name) === toKebabCase(own))));
  const ownImages = new Set(called.flatMap(({ images }) => images.map(imageName)).filter((image) => !isThirdPartyImage(image, names)));
  // A placeholder image, such as `$IMAGE`, is presumably filled in by this project's build pipeline.
  const isOwn = (each: Found): boolean =>
    called.includes(each) ||
    each.release === true ||
    each.images.length === 0 ||
    each.images.map(imageName).some((image) => ownImages.has(image) || !/^[\w.-]+$/.test(image));
  return candidates.filter((each) =>
    each.count > 1
      ? isOwn(each) || called.length === 0 || isWorkloadNamedAfterApp(each, names)
      : isOwn(each) && !isDevOrSamplePath(each.path.replace('templates/', '')),
  );
}

const namesOf = ({ name, release, images }: Workload): readonly string[] =>
  [name, release, ...images.map(imageName)].filter((each) => typeof each === 'string');

/** Whether the workload, its release or one of its images is named after an application of this project. */
export const isWorkloadNamedAfterApp = (workload: Workload, apps: readonly string[]): boolean =>
  namesOf(workload).some((name) => apps.some((app) => isNamedAfterApp(name, app)));
