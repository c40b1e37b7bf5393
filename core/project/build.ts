/** Builds `ProjectFacts` from a project's Elixir sources and deployment files. */

import { defineSearch, wholeTextQuestion } from '../analysis/sources/file-queries';
import type { Sources } from '../analysis/sources/source-file';
import { overlaySources } from '../analysis/sources/supposed-sources';
import { type Code, codeOf } from '../analysis/summaries/project-code';
import { onceFor } from '../elixir/facts';
import { memoOf, once, withLazy } from '../incremental/reads';
import { dnsCluster } from '../libraries/discovery';
import { packageOf } from '../libraries/functions';
import { supervisor } from '../libraries/libcluster';
import { readLockedVersions } from '../libraries/versions';
import type { Place } from '../text/positions';
import { mergeConfig } from './config';
import { childrenOf, clusterSignsInCode, cookiesIn, hasClusterSignsInCode, nodeListsInCode, topologiesOf } from './contribution';
import { isInProduction, isProductionDependency } from './environment';
import { isDevOrSamplePath, isElixir, isManifest, isSiblingMixFile, isTemplate } from './manifests';
import { migrationsOf } from './migrations';
import { lowestVersion, type MixFacts, otpForElixir, readMix, withForeignDependencies } from './mix';
import { readToolVersions } from './platforms/release';
import { isWorkloadNamedAfterApp, ownWorkloads, type Workload } from './platforms/yaml';
import { type App, type Dependency, isDependencyOlderThan, type ProjectFacts } from './project';
import { type TextFile, textFileOf } from './text-files';
import { isStrategyReplaced } from './topologies';

export interface ProjectInput {
  /** The project directory, in the host's notation. */
  readonly root: string;
  /** The files that are not Elixir, by path relative to the root: see `isProjectFile`. The map must never change. */
  readonly texts: ReadonlyMap<string, string>;
  /** The project's Elixir files. */
  readonly sources: Sources;
  readonly ignored?: ProjectFacts['ignored'];
}

/** Builds the project's facts. A missing or malformed file leaves the affected facts unknown. */
export function buildProject(input: ProjectInput): ProjectFacts {
  const { answer, read } = memoOf(() => factsOf(input));
  return Object.assign(answer, { read });
}

/** An edit of an Elixir file keeps this array, and so the launches that were computed from it. */
const deploymentFilesIn = onceFor((texts: ProjectInput['texts']): readonly TextFile[] =>
  [...texts].sort((a, b) => compareCodeUnits(a[0], b[0])).flatMap(([path, text]) => textFileOf(path, text) ?? []),
);

function factsOf(input: ProjectInput): Omit<ProjectFacts, 'read'> {
  const { sources } = input;
  const deploymentFiles = deploymentFilesIn(input.texts);
  const texts = deploymentFiles.filter(({ path }) => !path.startsWith('../'));
  const mixes = mixFiles(sources);
  const own = mixes.find((m) => m.directory === '')?.mix;
  const apps = mixes.flatMap(({ mix, directory }): App[] => {
    const name = mix.app ?? (directory === '' ? undefined : directory.slice(directory.lastIndexOf('/') + 1));
    return name === undefined ? [] : [{ name, root: directory }];
  });
  const appNames = apps.map((app) => app.name);
  const dependencies = dependenciesOf(mixes, texts);
  const releaseNames = dependencies.has('distillery') ? [] : releaseNamesOf(own);
  const allWorkloads = () => texts.flatMap(({ path, facts }) => facts.workloads.map((w) => ({ ...w, path })));
  const workloads = once(() => ownWorkloads(allWorkloads(), [...appNames, ...releaseNames]));
  const elixir = elixirRequirementOf(mixes, texts);
  const code = codeOf(sources, (name, version) => isDependencyOlderThan({ dependencies }, name, version));
  const roots = configRootsOf(mixes).map(({ mix, directory }) => ({
    directory,
    ...(mix?.configPath !== undefined && { configPath: mix.configPath }),
  }));
  // These facts are lazy, so that queries that need only `mix.exs` parse no other file.
  const lazy = {
    otp: () => minOtpVersionOf(mixes, texts, own),
    replicas: () =>
      workloads().map(({ count, kind, name, path, range }) => ({ count, kind, path, range, ...(name !== undefined && { name }) })),
    release: () => releaseSettingsOf(mixes, sources, texts),
    migrations: () => migrationsOf(texts),
    config: () => mergeConfig(new Map(sources.where(scriptSearch, '.exs').map((source) => [source.path, source])), roots),
    topologies: (): ProjectFacts['topologies'] =>
      topologiesOf(code).map((each) => (isStrategyReplaced(facts.config, each) ? { ...each, environment: 'dev' } : each)),
    clusterSize: () => clusterSizeOf(code, workloads(), appNames),
    signs: (): ProjectFacts['signs'] => clusterSignsOf(clusterSignsInCode(code), dependencies, facts.release, facts.replicas),
    hasSigns: (): boolean => clusterSignsOf([], dependencies, facts.release, []).length > 0 || hasClusterSignsInCode(code),
    package: (): Place | undefined => findLibraryDeclaration(mixes, facts),
    children: () => childrenOf(code),
  };
  const facts: Omit<ProjectFacts, 'read'> = withLazy(lazy, {
    root: input.root,
    umbrella: own?.appsPath !== undefined,
    apps,
    dependencies,
    ...(elixir && { elixir }),
    releaseNames,
    releases: releaseNames.map((name) =>
      withForeignDependencies(
        own?.releaseOptions.find((each) => each.name === name) ?? { name },
        mixes.map(({ mix }) => mix),
      ),
    ),
    deploymentFiles,
    ignored: input.ignored ?? new Set<string>(),
    neighbours: [...input.texts].flatMap(([path, text]) => (isSiblingMixFile(path) ? text : [])),
    templates: new Map([...input.texts].filter(([path]) => isTemplate(path))),
    textOf(path: string) {
      const source = input.texts.has(path) ? undefined : sources.at(path);
      source?.note?.(wholeTextQuestion);
      return source?.text ?? input.texts.get(path);
    },
    sources,
    supposing(changes: ReadonlyMap<string, string>) {
      const elixir = new Map([...changes].filter(([path]) => isElixir(path)));
      const texts = new Map([...input.texts, ...[...changes].filter(([path]) => input.texts.has(path) || isManifest(path))]);
      return buildProject({ ...input, texts, sources: overlaySources(sources, elixir) });
    },
    code,
  });
  return facts;
}

const scriptSearch = defineSearch(
  'scripts',
  (ending: string) =>
    ({ path }) =>
      path.endsWith(ending) && !/_test\.exs$|migrations\//.test(path),
);

/** Compares by UTF-16 code unit, so that the order does not depend on the locale. */
const compareCodeUnits = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

interface MixFile {
  /** Relative to the project root. Empty for the root `mix.exs`. */
  readonly directory: string;
  readonly path: string;
  readonly mix: MixFacts;
}

/** The project's own `mix.exs` first, then those of an umbrella's applications. */
function mixFiles(sources: Sources): readonly MixFile[] {
  const read = (path: string): MixFacts | undefined => sources.at(path)?.derived(readMix);
  const own = read('mix.exs');
  const found: MixFile[] = own ? [{ directory: '', path: 'mix.exs', mix: own }] : [];
  if (own?.appsPath === undefined) return found;
  const prefix = `${own.appsPath.replace(/^\.\/|\/$/g, '')}/`;
  for (const { path } of sources.where(scriptSearch, '/mix.exs')) {
    const inside = path.startsWith(prefix) ? path.slice(prefix.length) : '';
    const mix = inside.split('/').length === 2 ? read(path) : undefined;
    if (mix) found.push({ directory: path.slice(0, -'/mix.exs'.length), path, mix });
  }
  return found;
}

function configRootsOf(mixes: readonly MixFile[]): readonly { readonly directory: string; readonly mix?: MixFacts }[] {
  return mixes[0]?.directory === '' ? mixes : [{ directory: '' }, ...mixes];
}

let lastLock: { readonly text: string; readonly versions: ReturnType<typeof readLockedVersions> } | undefined;

/** Parses `mix.lock` and caches the last result, since the project is rebuilt after every edit and the lock rarely changes. */
function cachedLockVersions(text: string): ReturnType<typeof readLockedVersions> {
  if (lastLock?.text !== text) lastLock = { text, versions: readLockedVersions(text) };
  return lastLock.versions;
}

function dependenciesOf(mixes: readonly MixFile[], texts: readonly TextFile[]): ReadonlyMap<string, Dependency> {
  const locked = new Map<string, string | undefined>();
  const locks = new Set(['mix.lock', ...mixes.map(({ directory }) => (directory === '' ? 'mix.lock' : `${directory}/mix.lock`))]);
  const inOrder = texts.filter((t) => t.kind === 'lock' && locks.has(t.path)).sort((a, b) => a.path.length - b.path.length);
  for (const { text } of inOrder) for (const [name, version] of cachedLockVersions(text)) if (!locked.has(name)) locked.set(name, version);
  const found = new Map<string, Dependency>();
  for (const { mix, path } of mixes) {
    for (const { name, requirement, folder, isElsewhere, only, range } of mix.dependencies) {
      const before = found.get(name);
      // For a dependency declared twice, take the union of the `only:` lists. If either has none, it is unrestricted.
      const environments = before ? before.only && only && [...new Set([...before.only, ...only])] : only;
      const asked = before?.requirement ?? requirement;
      const version = locked.get(name);
      found.set(name, {
        name,
        ...(version !== undefined && { locked: version }),
        ...(asked !== undefined && { requirement: asked }),
        ...(version === undefined && (isElsewhere || before?.unreleased || locked.has(name)) && { unreleased: true }),
        ...((folder !== undefined || before?.isLocal) && { isLocal: true }),
        ...(environments && { only: environments }),
        place: before?.place ?? { path, range },
      });
    }
  }
  for (const [name, version] of locked) {
    if (!found.has(name)) found.set(name, { name, ...(version === undefined ? { unreleased: true } : { locked: version }) });
  }
  return found;
}

function releaseSettingsOf(mixes: readonly MixFile[], sources: Sources, texts: readonly TextFile[]): ProjectFacts['release'] {
  const cookies = [
    ...mixes.map(({ path, mix }) => ({ path, cookies: mix.cookies })),
    ...sources
      .where(scriptSearch, 'rel/config.exs')
      .filter(({ path }) => /(?:^|\/)rel\/config\.exs$/.test(path))
      .map((file) => ({ path: file.path, cookies: file.derived(cookiesIn) })),
  ];
  return [
    ...texts.flatMap(({ path, facts }) => facts.settings.map((setting) => ({ ...setting, path }))),
    ...cookies.flatMap(({ path, cookies: found }) => found.map(({ value, range }) => ({ name: 'cookie', value, path, range }))),
  ];
}

function releaseNamesOf(own: MixFacts | undefined): readonly string[] {
  const named = own?.releases ?? [];
  return named.length > 0 || own?.app === undefined ? named : [own.app];
}

// --- Elixir and OTP

function elixirRequirementOf(mixes: readonly MixFile[], texts: readonly TextFile[]): ProjectFacts['elixir'] {
  for (const { mix, path } of mixes) if (mix.elixir) return { ...mix.elixir, path };
  for (const { path, tools } of toolVersions(mixes, texts)) {
    const elixir = tools.get('elixir');
    if (elixir) return { requirement: elixir.version.replace(/-otp-.*/, ''), path, range: elixir.range };
  }
  return undefined;
}

function toolVersions(mixes: readonly MixFile[], texts: readonly TextFile[]) {
  const paths = new Set(['.tool-versions', ...mixes.map(({ directory }) => `${directory}/.tool-versions`)]);
  return texts.filter((t) => paths.has(t.path)).map(({ path, text }) => ({ path, tools: readToolVersions(text) }));
}

/**
 * Returns the lowest OTP version named in `.tool-versions` or by a Docker image, or else the lowest that the Elixir version supports. For a
 * published package the Elixir requirement always counts, because its users may run an older OTP than its authors.
 */
function minOtpVersionOf(mixes: readonly MixFile[], texts: readonly TextFile[], own: MixFacts | undefined): ProjectFacts['otp'] {
  const named: MinOtpVersion[] = [];
  const implied: MinOtpVersion[] = [];
  const add = (to: MinOtpVersion[], major: number | undefined, place: Place): void => {
    if (major !== undefined && major > 0) to.push({ major, ...place });
  };
  const required = mixes.some(({ mix }) => mix.elixir);
  const impliedBy = (requirement: string, place: Place, by: 'requirement' | 'tool'): void => {
    if (required && by === 'tool') return;
    const lowest = lowestVersion(requirement);
    add(implied, lowest && otpForElixir(lowest), place);
  };
  for (const { path, tools } of toolVersions(mixes, texts)) {
    const [erlang, elixir] = [tools.get('erlang'), tools.get('elixir')];
    const otp = erlang ? majorOf(erlang.version) : majorOf(/-otp-(\d+)/.exec(elixir?.version ?? '')?.[1]);
    const range = (erlang ?? elixir)?.range;
    if (range) add(named, otp, { path, range });
    if (elixir) impliedBy(`== ${elixir.version}`, { path, range: elixir.range }, 'tool');
  }
  for (const { path, facts } of texts) {
    for (const { elixir, otp, range } of facts.versions) {
      add(named, majorOf(otp), { path, range });
      if (elixir !== undefined) impliedBy(`== ${elixir}`, { path, range }, 'tool');
    }
  }
  for (const { mix, path } of mixes) if (mix.elixir) impliedBy(mix.elixir.requirement, { path, range: mix.elixir.range }, 'requirement');
  if (own?.packageRange) return lowestOtpVersion([...named, ...implied]);
  return lowestOtpVersion(named.length > 0 ? named : implied);
}

type MinOtpVersion = Place & { readonly major: number };

const majorOf = (version = ''): number => Number.parseInt(version, 10);

function lowestOtpVersion(floors: readonly MinOtpVersion[]): MinOtpVersion | undefined {
  return floors.reduce<MinOtpVersion | undefined>((lowest, each) => (lowest && lowest.major <= each.major ? lowest : each), undefined);
}

// --- the cluster

function clusterSizeOf(
  code: Code,
  workloads: readonly (Workload & { readonly path: string })[],
  apps: readonly string[],
): ProjectFacts['clusterSize'] {
  const sizes = nodeListsInCode(code).map(({ nodes, ...place }) => ({ size: nodes.length, ...place }));
  const scalers = workloads.filter(
    ({ kind, targetKind = 'StatefulSet' }) => kind === 'HorizontalPodAutoscaler' && targetKind === 'StatefulSet',
  );
  const scaled = new Set(scalers.map((w) => w.name));
  const sets = workloads.filter((w) => w.kind === 'StatefulSet' && !scaled.has(w.name));
  for (const { count, path, range } of sets.filter((w) => isWorkloadNamedAfterApp(w, apps))) {
    if (count > 0) sizes.push({ size: count, path, range });
  }
  const [first] = sizes;
  return first && sizes.every(({ size }) => size === first.size) ? first : undefined;
}

/**
 * Returns the location of `package:` if the project is a library. Returns undefined if the project is also deployed: it has a release, an
 * image or replicas, has runtime configuration and starts an endpoint or discovery, or is an umbrella that forms a cluster.
 */
function findLibraryDeclaration(mixes: readonly MixFile[], project: Omit<ProjectFacts, 'read'>): Place | undefined {
  const [published] = mixes.flatMap(({ mix, path }) => (mix.packageRange ? { path, range: mix.packageRange } : []));
  if (!published || mixes[0]?.mix.releases.length) return undefined;
  const isDeployed =
    project.deploymentFiles.some(({ path, facts }) => facts.release && isManifest(path) && !isDevOrSamplePath(path)) ||
    project.replicas.some(({ path }) => !isDevOrSamplePath(path.replace('templates/', ''))) ||
    (project.code.filesWith(['import Config']).some(({ path }) => /^config\/(?:runtime|releases)\.exs$/.test(path)) &&
      [/\bEndpoint\b/, dnsCluster, supervisor].some((child) => project.code.filesWith(['use Application', child]).length > 0)) ||
    (project.umbrella && project.topologies.some(isInProduction) && project.code.names(supervisor));
  return isDeployed ? undefined : published;
}

function clusterSignsOf(
  inCode: ProjectFacts['signs'],
  dependencies: ReadonlyMap<string, Dependency>,
  release: ProjectFacts['release'],
  replicas: ProjectFacts['replicas'],
): ProjectFacts['signs'] {
  const signs = new Map<string, Place & { readonly what: string }>();
  const add = (what: string, { path, range }: Place): void => {
    if (!signs.has(what)) signs.set(what, { what, path, range });
  };
  for (const { name, only, place } of dependencies.values()) {
    if (place && isProductionDependency(only) && packageOf(name)?.cluster) add(name, place);
  }
  for (const sign of inCode) add(sign.what, sign);
  for (const setting of release) {
    if (/remote\.vm\.args/.test(setting.path)) continue;
    if (setting.name === 'DNS_CLUSTER_QUERY') add('DNS_CLUSTER_QUERY', setting);
    else if (setting.name === '-name' && !/@(?:localhost|127\.)/.test(setting.value)) add('-name', setting);
    else if (setting.name === 'RELEASE_DISTRIBUTION' && setting.value === 'name') add('RELEASE_DISTRIBUTION=name', setting);
  }
  if (signs.size > 0) {
    const many = replicas.find(({ count }) => count > 1);
    if (many) add(`${many.count} replicas`, many);
  }
  return [...signs.values()];
}
