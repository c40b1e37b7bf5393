/** Reads the services of Docker Compose files as containers. */
import { directoryOf } from '../../text/paths';
import type { Place } from '../../text/positions';
import { readComposeEnvFile } from './compose-env';
import { mergeServices } from './compose-merge';
import {
  type DocumentNode,
  documentsOf,
  entriesAt,
  isTemplated,
  itemsAt,
  nodeAtPath,
  nonNegativeIntegerOf,
  textAt,
  textsAt,
} from './documents';
import { interpolate, literalOf, type SymbolicText, type UnreadSource, unreadPart, type Variable } from './values';
import {
  type Container,
  deploymentEnvironmentOfPath,
  isOneOffCommand,
  ownContainers,
  resolvePath,
  type TextsByPath,
  variablesIn,
} from './workload';

export const isCompose = (root: DocumentNode): boolean => nodeAtPath(root, 'services') !== undefined && !nodeAtPath(root, 'apiVersion');

export const replicaCountsOf = (service: DocumentNode): readonly DocumentNode[] =>
  [nodeAtPath(service, 'deploy', 'replicas'), nodeAtPath(service, 'scale')].flatMap((each) => each ?? []);

/**
 * Returns a container for each Compose service. An override file such as `compose.prod.yaml` is merged onto the `compose.yaml` beside it.
 * `folder` is the name of the project directory, and `releases` has the names of its start scripts.
 */
export function composeContainers(files: TextsByPath, folder: string, releases: readonly string[] = []): readonly Container[] {
  const roots = new Map<string, DocumentNode>();
  for (const [path, text] of files) {
    const root = /^["']?services["']?:/m.test(text) ? documentsOf(path, text).roots.find(isCompose) : undefined;
    if (root) roots.set(path, root);
  }
  const baseOf = (path: string): string | undefined => {
    const [, stem, ending] = /^(.*compose)[.-][\w.-]+(\.ya?ml)$/.exec(path) ?? [];
    return [ending, '.yaml', '.yml'].map((each) => `${stem}${each}`).find((each) => roots.has(each));
  };
  const read = (...paths: readonly string[]): readonly Container[] =>
    [...servicesOf(paths.flatMap((path) => roots.get(path) ?? []))].map(([name, { place, layers }]) => {
      const container = containerOf(files, folder, name, place, layers, paths);
      return startsRelease(container, files, releases) ? { ...container, isBuiltHere: true } : container;
    });
  const isOnlyIn = (base: string, name: string): boolean =>
    [...roots].every(
      ([path, root]) => (path !== base && baseOf(path) !== base) || hasImage(nodeAtPath(root, 'services', name)) === (path === base),
    );
  const standsAlone = (path: string, base: string): boolean =>
    mayStandAlone(path, roots.get(path), (name) => isOnlyIn(base, name)) &&
    (ownContainers(read(path), releases).isSure || namedIn(path, ownContainers(read(base, path), releases).containers).length > 0);
  /** Reads one of two files that may run together or apart. The other one fills its gaps, but a variable counts only if both ways agree. */
  const readEitherWay = (path: string, base: string, override: string): readonly Container[] => {
    const [alone, merged] = [read(path), read(base, override)];
    const own = ownContainers(alone, releases);
    const reason = `it depends on whether \`${override}\` is merged onto \`${base}\``;
    const isOpen = nodesAmong(read(base), releases).some(({ names }) => nodeAtPath(roots.get(override), 'services', ...names));
    return namedIn(path, path === base ? read(override, base) : merged).map((each) => ({
      ...each,
      variables: agreedVariables(sameService(merged, each), sameService(alone, each), reason),
      ...(own.isSure && sameService(own.containers, each) && { isBuiltHere: true }),
      ...(isOpen && { isOpen }),
    }));
  };
  const deploymentOf = (path: string): readonly Container[] => {
    const base = baseOf(path);
    if (base === undefined) {
      // A base has no deployment of its own if its deployed overrides cannot run without it.
      const overrides = [...roots.keys()].filter((each) => baseOf(each) === path && deploymentEnvironmentOfPath(each));
      const apart = overrides.find((each) => standsAlone(each, path));
      if (apart) return readEitherWay(path, path, apart);
      return overrides.length > 0 ? [] : read(path);
    }
    if (standsAlone(path, base)) return readEitherWay(path, base, path);
    const merged = read(base, path);
    const changesNodes = namedIn(path, nodesAmong(merged, releases)).length > 0;
    return changesNodes || deploymentEnvironmentOfPath(path) ? merged : namedIn(path, merged);
  };
  return [...roots.keys()].flatMap((path) => startedOf(deploymentOf(path), files, releases));
}

const namedIn = (path: string, all: readonly Container[]): readonly Container[] => all.filter(({ place }) => place.path === path);

const sameService = (all: readonly Container[], { names }: Container): Container | undefined =>
  all.find((each) => each.names[0] === names[0]);

const nodesAmong = (all: readonly Container[], releases: readonly string[]): readonly Container[] =>
  ownContainers(all, releases).containers.filter(({ command }) => !isOneOffCommand(command?.words ?? []));

interface Service {
  readonly place: Place;
  /** Its definition in each file that has one, the base first. */
  readonly layers: readonly DocumentNode[];
}

function servicesOf(roots: readonly DocumentNode[]): ReadonlyMap<string, Service> {
  const services = new Map<string, Service>();
  for (const root of roots) {
    for (const [name, service] of entriesAt(root, 'services')) {
      const place = nodeAtPath(root, 'services')?.keys?.get(name) ?? service.place;
      const earlier = service.mergeTag ? [] : (services.get(name)?.layers ?? []);
      if (service.mergeTag === '!reset') services.delete(name);
      else services.set(name, { place, layers: [...earlier, service] });
    }
  }
  return services;
}

const hasImage = (service: DocumentNode | undefined): boolean => ['image', 'build', 'extends'].some((key) => nodeAtPath(service, key));

/** Whether Compose would accept the file without its base. No file then shows which of the two ways it is started. */
const mayStandAlone = (path: string, root: DocumentNode | undefined, isOnlyInBase: (service: string) => boolean): boolean =>
  !/\.override\.ya?ml$/.test(path) &&
  entriesAt(root, 'services').every(
    ([, service]) =>
      hasImage(service) &&
      !entriesAt(service).some(([, value]) => value.mergeTag) &&
      (nodeAtPath(root, 'include') || !dependenciesOf(service).some(isOnlyInBase)),
  );

const dependenciesOf = (service: DocumentNode): readonly string[] => [
  ...textsAt(service, 'depends_on'),
  ...entriesAt(service, 'depends_on').map(([name]) => name),
];

/** Returns the variables of the merged service. One that the service does not have by itself, from the same file, is unknown. */
const agreedVariables = (merged: Container | undefined, alone: Container | undefined, reason: string): Container['variables'] =>
  new Map(
    [...(merged?.variables ?? [])].map(([name, { value, place }]) => [
      name,
      { value: alone?.variables.get(name)?.place.path === place.path ? value : [unreadPart(reason, place)], place },
    ]),
  );

/**
 * Returns the services that start by default, or with `COMPOSE_PROFILES` in `.env`. Each other profile that adds a node is one more
 * deployment, together with the services that have no profile.
 */
function startedOf(all: readonly Container[], files: TextsByPath, releases: readonly string[]): readonly Container[] {
  const profilesOf = ({ service }: Container): readonly string[] => textsAt(service, 'profiles');
  const profiled = all.find((each) => profilesOf(each).length > 0);
  if (!profiled) return all;
  const envPath = resolvePath(directoryOf(profiled.place.path), '.env');
  const written = readComposeEnvFile(envPath, files.get(envPath) ?? '').get('COMPOSE_PROFILES');
  const selected =
    literalOf(written?.value ?? [])
      ?.split(',')
      .map((each) => each.trim()) ?? [];
  const isStarted = (each: Container): boolean =>
    profilesOf(each).length === 0 || selected.includes('*') || profilesOf(each).some((profile) => selected.includes(profile));
  const nodes = nodesAmong(all, releases);
  const profiles = [...new Set(nodes.filter((each) => !isStarted(each)).flatMap(profilesOf))];
  const byDefault = profiles.length === 0 || nodes.some(isStarted) ? all.filter(isStarted) : [];
  const isOnlyOne = byDefault.length === 0 && profiles.length === 1;
  const withProfile = (profile: string): readonly Container[] =>
    all
      .filter((each) => profilesOf(each).length === 0 || profilesOf(each).includes(profile))
      .map((each) => ({
        ...each,
        isOpen: true,
        ...(byDefault.length > 0 && !isStarted(each) && { isOptIn: true }),
        ...(!isOnlyOne && { environment: `${each.environment}, profile ${profile}` }),
      }));
  return [...byDefault, ...profiles.flatMap(withProfile)];
}

/** Whether the service calls the start script of one of these releases, which may have been built outside its image. */
function startsRelease({ command, entrypoint, dockerfile = '' }: Container, files: TextsByPath, releases: readonly string[]): boolean {
  const words = command ? [...(entrypoint?.words ?? []), ...command.words] : files.get(dockerfile)?.match(/(?<=^(?:ENTRYPOINT|CMD) ).*/gm);
  return releases.includes(/\bbin\/(\w+)\W{1,9}(?:start|foreground)\b/.exec(words?.join(' ') ?? '')?.[1] ?? '');
}

const commandWordsOf = (command: DocumentNode | undefined): readonly string[] =>
  (command?.items ? textsAt(command) : ['sh', '-c', textAt(command) ?? '']).map((word) => word.replaceAll('$$', '$'));

function containerOf(
  files: TextsByPath,
  folder: string,
  name: string,
  place: Place,
  layers: readonly DocumentNode[],
  composeFiles: readonly string[],
): Container {
  const service = layers.reduce(mergeServices);
  const top = composeFiles.at(-1) ?? place.path;
  const directory = directoryOf(place.path);
  const build = nodeAtPath(service, 'build');
  const context = resolvePath(directory, textAt(build) ?? textAt(build, 'context') ?? '.');
  const dockerfile = resolvePath(context, textAt(build, 'dockerfile') ?? 'Dockerfile');
  const isHere = (path: string): boolean => path === '' || (path.startsWith('../') && path.endsWith(`/${folder}`));
  const isAbove = /^[./]*$/.test(context) && !isHere(context);
  const image = textAt(service, 'image');
  const entrypoint = nodeAtPath(service, 'entrypoint');
  const command = nodeAtPath(service, 'command') ?? entrypoint;
  const words = commandWordsOf(command);
  // An image with Elixir and no release is assumed to be for development, unless the service starts a named node.
  const runsNode = /\b(?:mix|distillery\.)[^\n]{0,200}?\brelease\b/.test(files.get(dockerfile) ?? '') || / --s?name /.test(words.join(' '));
  const environment = serviceVariablesOf(files, directory, service, layers);
  const isBuiltHere = (runsNode || environment.variables.has('RELEASE_NODE')) && (isHere(directoryOf(dockerfile)) || isHere(context));
  const [count] = replicaCountsOf(service);
  const replicas = nonNegativeIntegerOf(count);
  const hostname = textAt(service, 'hostname');
  return {
    platform: 'compose',
    environment: deploymentEnvironmentOfPath(top) ?? top,
    composeFiles,
    place,
    names: [name],
    service,
    ...(image !== undefined && { image }),
    ...(build && (isBuiltHere || !isAbove) && { isBuiltHere, dockerfile }),
    ...environment,
    ...(count && replicas !== undefined && { replicas: { min: replicas, max: replicas, place: count.place, origin: 'the service' } }),
    ...(command && { command: { words, place: command.place } }),
    ...(entrypoint && { entrypoint: { words: commandWordsOf(entrypoint), data: entrypoint } }),
    hostname:
      hostname === undefined
        ? { label: '<container id>', host: 'hostname', isName: true, isSet: true, changes: true }
        : isTemplated(hostname)
          ? { label: '<hostname>', isName: true, isSet: true }
          : hostname,
    volumes: itemsAt(service, 'volumes').flatMap((volume) => {
      const target = textAt(volume, 'target') ?? textAt(volume)?.split(':')[1];
      return target === undefined || textAt(volume, 'type') === 'tmpfs' ? [] : [{ directory: target, place: volume.place }];
    }),
  };
}

function serviceVariablesOf(
  files: TextsByPath,
  directory: string,
  service: DocumentNode,
  layers: readonly DocumentNode[],
): Pick<Container, 'variables' | 'unread'> {
  const variables = new Map<string, Variable>();
  let unread: UnreadSource | undefined;
  const [listed, parent] = [nodeAtPath(service, 'env_file'), nodeAtPath(service, 'extends')];
  if (parent) unread = { reason: 'the service that it extends may set it', place: parent.place };
  for (const reference of listed?.items ?? (listed ? [listed] : [])) {
    const written = textAt(reference) ?? textAt(reference, 'path') ?? '';
    const path = resolvePath(directory, written);
    if (!files.has(path)) unread = { reason: `it may come from \`${written}\``, place: reference.place };
    const isRaw = textAt(reference, 'format') === 'raw';
    for (const [name, variable] of readComposeEnvFile(path, files.get(path) ?? '', isRaw)) variables.set(name, variable);
  }
  const declared = new Map<string, Variable>();
  for (const written of layers.flatMap((service) => nodeAtPath(service, 'environment') ?? [])) {
    if (written.mergeTag) declared.clear();
    for (const { name, value, place } of variablesIn(written, files.get(written.place.path))) {
      if (value?.mergeTag === '!reset') declared.delete(name);
      else declared.set(name, { value: interpolateComposeValue(textAt(value) ?? `$${name}`, place), place });
    }
  }
  return { variables: new Map([...variables, ...declared]), ...(unread && { unread }) };
}

const interpolateComposeValue = (text: string, place: Place): SymbolicText =>
  interpolate(text, /\$\$|\$\{[^}]{0,500}\}|\$\w+|\uE000+/g, ([whole]) =>
    whole === '$$' ? ['$'] : [{ ...unreadPart('it comes from the shell that runs Compose', place), isSet: true }],
  );
