/** Finds the containers that run the project, in the deployment files of all supported platforms. */

import { groupBy } from '../../elixir/facts';
import { firstUpTo } from '../../incremental/caps';
import { isOneOf } from '../../text/one-of';
import { directoryOf } from '../../text/paths';
import { isDevOrSamplePath } from '../manifests';
import type { TextFile } from '../text-files';
import { composeContainers } from './compose';
import { ecsContainers } from './ecs';
import { flyContainer } from './fly';
import { chartsIn, helmBundles } from './helm';
import { kubernetesContainers, rawManifestBundles, resourcesOfFile } from './kubernetes';
import { kustomizeBundles } from './kustomize';
import { type Container, containerHasName, isOneOffCommand, ownContainers, runsElixir, type TextsByPath } from './workload';

export interface OwnContainer extends Container {
  /** Whether the evidence is strong enough to treat the container as this project's production deployment. */
  readonly isSure: boolean;
  /** The paths of fully parsed files. Any variable that they set is either in `variables` or meant for another container. */
  readonly understood: ReadonlySet<string>;
}

/** Containers beyond this number are ignored. */
const containerLimit = 100;

const isSample = (path: string): boolean => /(?:^|[/._-])(?:examples?|samples?)(?:[/._-]|$)/i.test(path);

/** Returns the containers in files whose path marks them as examples. Each chart or folder counts as a separate deployment. */
export function sampleContainersIn(texts: readonly TextFile[], names: readonly string[], folder: string): readonly OwnContainer[] {
  const samples = texts.filter(({ path }) => isSample(path));
  const images = texts.filter(({ kind, path }) => kind === 'image' && !isSample(path));
  const charts = chartsIn(textsByPath(samples));
  const folders = groupBy(samples, ({ path }) => charts.find((chart) => path.startsWith(chart)) ?? directoryOf(path));
  return [...folders.values()]
    .slice(0, 20)
    .flatMap((files) => containersIn([...files, ...images], names, folder, () => false))
    .filter((each) => each.isSure || each.isBuiltHere || runsElixir(each) || names.some((name) => containerHasName(each, name)))
    .map((each) => ({ ...each, environment: `the sample ${each.place.path}` }));
}

/** Returns the project's services in every Compose file but the examples, also in those that are named for development. */
export function composeServicesIn(texts: readonly TextFile[], names: readonly string[], folder: string): readonly OwnContainer[] {
  const files = texts.filter(({ kind, path }) => isOneOf(kind, 'yaml', 'env', 'image') && !isSample(path));
  const all = composeContainers(textsByPath(files), folder, names);
  const ofOtherPlatforms = texts.filter(({ kind, text }) => kind === 'fly' || (kind === 'yaml' && /^kind:/m.test(text)));
  const understood = new Set([...all.map(({ place }) => place), ...ofOtherPlatforms].map(({ path }) => path));
  const { containers, isSure } = ownContainers(all, names);
  // Compose merges an override file by default, so the file beside it does not run alone.
  const overridden = new Set(
    containers.flatMap(({ composeFiles: [base, over = ''] = [] }) => (/\.override\.ya?ml$/.test(over) ? [base] : [])),
  );
  return (isSure ? firstUpTo(containers, containerLimit, 'containers') : [])
    .filter((each) => !overridden.has(each.composeFiles?.at(-1)))
    .map((each) => ({ ...each, isSure, understood }));
}

const textsByPath = (some: readonly TextFile[]): TextsByPath => new Map(some.map(({ path, text }) => [path, text]));

/**
 * Returns the containers that appear to run the project. `names` lists its applications and releases, and `folder` is its directory name.
 */
export function containersIn(
  texts: readonly TextFile[],
  names: readonly string[],
  folder: string,
  isSkipped = isDevOrSamplePath,
): readonly OwnContainer[] {
  const all = textsByPath(texts.filter(({ kind }) => isOneOf(kind, 'yaml', 'template', 'ecs', 'env', 'image')));
  const charts = chartsIn(all);
  const loose = texts.filter(({ path, kind }) => kind === 'yaml' && !charts.some((chart) => path.startsWith(`${chart}templates/`)));
  const { bundles, used } = kustomizeBundles(all);
  const production = loose.filter(({ path }) => !isSkipped(path));
  const json = texts.filter(({ kind, path }) => kind === 'ecs' && !isSkipped(path));
  const kubernetes = [
    ...charts.filter((chart) => !isSkipped(chart)).flatMap((chart) => helmBundles(all, chart)),
    ...[...bundles].flatMap(([path, bundle]) => (isSkipped(path) ? [] : [bundle])),
    ...rawManifestBundles(textsByPath([...production, ...json].filter(({ path }) => !used.has(path)))),
  ].flatMap(kubernetesContainers);
  const fly = texts.filter(({ path, kind, facts }) => kind === 'fly' && !facts.error && !isSkipped(path));
  const platforms = [
    kubernetes,
    fly.map(({ path, facts }) => flyContainer(path, facts)),
    ecsContainers(textsByPath([...production, ...json])),
  ].map((containers) => ownContainers(containers, names));
  const compose = ownContainers(
    composeContainers(textsByPath([...production, ...texts.filter(({ kind }) => kind === 'env' || kind === 'image')]), folder, names),
    names,
  );
  const files = groupBy(compose.isSure ? compose.containers : [], ({ composeFiles, environment }) => `${composeFiles} ${environment}`);
  const hasOthers = platforms.some(({ containers }) => containers.length > 0);
  for (const containers of files.values()) {
    // A Compose file with one node is often for development, whatever its name.
    const nodes = containers.filter(({ command }) => !isOneOffCommand(command?.words ?? []));
    const isCluster = nodes.length > 1 || nodes.some(({ replicas }) => (replicas?.min ?? 0) > 1);
    if (isCluster || !hasOthers) platforms.push({ containers, isSure: isCluster });
  }
  const understood = new Set([
    ...used,
    ...fly.map(({ path }) => path),
    ...[...loose, ...json]
      .filter(({ path, text }) => /^services:/m.test(text) || resourcesOfFile(path, text).length > 0)
      .map(({ path }) => path),
    ...platforms.flatMap(({ containers }) => containers.filter(({ platform }) => platform === 'ecs').map(({ place }) => place.path)),
  ]);
  const own = platforms.flatMap(({ containers, isSure }) => containers.map((each) => ({ ...each, isSure, understood })));
  return firstUpTo(own, containerLimit, 'containers');
}
