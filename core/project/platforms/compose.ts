/** Reads the services of Docker Compose files as containers. */
import { directoryOf } from '../../text/paths';
import type { Place } from '../../text/positions';
import {
  type DocumentNode,
  documentsOf,
  entriesAt,
  isTemplated,
  itemsAt,
  mergeDocuments,
  nodeAtPath,
  nonNegativeIntegerOf,
  textAt,
  textsAt,
} from './documents';
import { interpolate, readEnvFile, type SymbolicText, type UnreadSource, unreadPart, type Variable } from './values';
import { type Container, deploymentEnvironmentOfPath, resolvePath, type TextsByPath, variablesIn } from './workload';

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
  const baseOf = (path: string): string => path.replace(/compose[.-][\w-]+\.(ya?ml)$/, 'compose.$1');
  const extended = new Set([...roots.keys()].filter((path) => deploymentEnvironmentOfPath(path) && baseOf(path) !== path).map(baseOf));
  return [...roots].flatMap(([path, root]) => {
    if (extended.has(path)) return [];
    return entriesAt(root, 'services').map(([name, service]) => {
      const base = baseOf(path) === path ? undefined : nodeAtPath(roots.get(baseOf(path)), 'services', name);
      const place = nodeAtPath(root, 'services')?.keys?.get(name) ?? service.place;
      const container = containerOf(files, folder, name, place, base ? [base, service] : [service]);
      return startsRelease(container, files, releases) ? { ...container, isBuiltHere: true } : container;
    });
  });
}

/** Whether the service calls the start script of one of these releases, which may have been built outside its image. */
function startsRelease({ command, entrypoint, dockerfile = '' }: Container, files: TextsByPath, releases: readonly string[]): boolean {
  const words = command ? [...(entrypoint?.words ?? []), ...command.words] : files.get(dockerfile)?.match(/(?<=^(?:ENTRYPOINT|CMD) ).*/gm);
  return releases.includes(/\bbin\/(\w+)\W{1,9}(?:start|foreground)\b/.exec(words?.join(' ') ?? '')?.[1] ?? '');
}

const commandWordsOf = (command: DocumentNode | undefined): readonly string[] =>
  (command?.items ? textsAt(command) : ['sh', '-c', textAt(command) ?? '']).map((word) => word.replaceAll('$$', '$'));

function containerOf(files: TextsByPath, folder: string, name: string, place: Place, layers: readonly DocumentNode[]): Container {
  const service = layers.reduce((base, over) => mergeDocuments(base, over, false));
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
  const environment = serviceVariablesOf(files, directory, layers);
  const isBuiltHere = (runsNode || environment.variables.has('RELEASE_NODE')) && (isHere(directoryOf(dockerfile)) || isHere(context));
  const [count] = replicaCountsOf(service);
  const replicas = nonNegativeIntegerOf(count);
  const hostname = textAt(service, 'hostname');
  return {
    platform: 'compose',
    environment: deploymentEnvironmentOfPath(place.path) ?? place.path,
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
  layers: readonly DocumentNode[],
): Pick<Container, 'variables' | 'unread'> {
  const variables = new Map<string, Variable>();
  let unread: UnreadSource | undefined;
  for (const service of layers) {
    const [listed, parent] = [nodeAtPath(service, 'env_file'), nodeAtPath(service, 'extends')];
    if (parent) unread = { reason: 'the service that it extends may set it', place: parent.place };
    for (const reference of listed?.items ?? (listed ? [listed] : [])) {
      const written = textAt(reference) ?? textAt(reference, 'path') ?? '';
      const path = resolvePath(directory, written);
      if (!files.has(path)) unread = { reason: `it may come from \`${written}\``, place: reference.place };
      for (const [name, variable] of readEnvFile(path, files.get(path) ?? '')) variables.set(name, variable);
    }
  }
  for (const written of layers.flatMap((service) => nodeAtPath(service, 'environment') ?? [])) {
    for (const { name, value, place } of variablesIn(written, files.get(written.place.path))) {
      variables.set(name, {
        value: interpolateComposeValue(textAt(value) ?? `$${name}`, place),
        place,
      });
    }
  }
  return { variables, ...(unread && { unread }) };
}

const interpolateComposeValue = (text: string, place: Place): SymbolicText =>
  interpolate(text, /\$\$|\$\{[^}]{0,500}\}|\$\w+|\uE000+/g, ([whole]) =>
    whole === '$$' ? ['$'] : [{ ...unreadPart('it comes from the shell that runs Compose', place), isSet: true }],
  );
