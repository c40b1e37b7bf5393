/** Reads the services of Docker Compose files as containers. */
import { directoryOf } from '../../text/paths';
import type { Place } from '../../text/positions';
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
import { interpolate, literalOf, readEnvFile, type SymbolicText, type UnreadSource, unreadPart, type Variable } from './values';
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
  const replaced = new Set([...roots.keys()].filter(deploymentEnvironmentOfPath).map(baseOf));
  return [...roots].flatMap(([path, root]) => {
    const base = baseOf(path);
    if (base === undefined) return replaced.has(path) ? [] : startedOf(read(path), files, releases);
    const merged = read(base, path);
    const isNamed = ({ place }: Container): boolean => place.path === path;
    const isComplete = mayStandAlone(path, root, (name) => isOnlyIn(base, name));
    const solo = ownContainers(isComplete ? read(path) : [], releases);
    const ownOfEither = [...ownContainers(merged, releases).containers, ...(solo.isSure ? solo.containers : [])];
    const alone = new Map(read(path).map((each) => [each.names[0], each]));
    const uncertain = (each: Container): Container => withUncertainBase(each, alone.get(each.names[0]), path, base);
    if (!ownOfEither.some((each) => isNamed(each) && !isOneOffCommand(each.command?.words ?? []))) {
      // A migration may also run by itself.
      const all = solo.isSure && solo.containers.length > 0 ? merged.map(uncertain) : merged;
      return startedOf(deploymentEnvironmentOfPath(path) ? all : all.filter(isNamed), files, releases);
    }
    if (!isComplete) return startedOf(merged, files, releases);
    const ofBase = read(base);
    const isRedefined = ({ names }: Container): boolean => alone.has(names[0]);
    const own = ownContainers(ofBase, releases).containers;
    // The base's other nodes may not run beside these, so they stay a deployment of their own.
    const rest = replaced.has(base) && own.some(isRedefined) ? own.filter((each) => !isRedefined(each)) : [];
    const named = merged.filter(isNamed).map(uncertain);
    return [named, rest]
      .flatMap((some) => startedOf(some, files, releases))
      .map((each) => (own.some(isRedefined) ? { ...each, isOpen: true } : each));
  });
}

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
const mayStandAlone = (path: string, root: DocumentNode, isOnlyInBase: (service: string) => boolean): boolean =>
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

/** Makes unknown the variables that only the base sets. */
function withUncertainBase(merged: Container, alone: Container | undefined, path: string, base: string): Container {
  const uncertain = ({ place }: Variable): Variable => ({
    value: [unreadPart(`it is set only if \`${path}\` is merged onto \`${base}\``, place)],
    place,
  });
  return {
    ...merged,
    variables: new Map([...merged.variables].map(([name, each]) => [name, alone?.variables.get(name) ?? uncertain(each)])),
  };
}

/**
 * Drops the services behind a profile that `COMPOSE_PROFILES` in `.env` does not select. If the project runs only with a profile, each
 * profile is a deployment.
 */
function startedOf(all: readonly Container[], files: TextsByPath, releases: readonly string[]): readonly Container[] {
  const profilesOf = ({ service }: Container): readonly string[] => textsAt(service, 'profiles');
  const profiled = all.find((each) => profilesOf(each).length > 0);
  if (!profiled) return all;
  const envPath = resolvePath(directoryOf(profiled.place.path), '.env');
  const written = readEnvFile(envPath, files.get(envPath) ?? '').get('COMPOSE_PROFILES');
  const selected =
    literalOf(written?.value ?? [])
      ?.split(',')
      .map((each) => each.trim()) ?? [];
  const isStarted = (each: Container): boolean =>
    profilesOf(each).length === 0 || selected.includes('*') || profilesOf(each).some((profile) => selected.includes(profile));
  const own = ownContainers(all, releases).containers;
  if (own.length === 0 || own.some((each) => isStarted(each) && !isOneOffCommand(each.command?.words ?? []))) return all.filter(isStarted);
  const profiles = [...new Set(own.flatMap(profilesOf))];
  return profiles.flatMap((profile) =>
    all
      .filter((each) => isStarted(each) || profilesOf(each).includes(profile))
      .map(
        (each): Container => ({
          ...each,
          isOpen: true,
          ...(profiles.length > 1 && { environment: `${each.environment}, profile ${profile}` }),
        }),
      ),
  );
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
    for (const [name, variable] of readEnvFile(path, files.get(path) ?? '')) variables.set(name, variable);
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
