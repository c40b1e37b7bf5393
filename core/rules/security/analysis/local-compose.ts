/** Decides from a Compose file's contents whether it only runs on a developer's machine. */

import { isCompose, replicaCountsOf } from '../../../project/platforms/compose';
import {
  type DocumentNode,
  documentsOf,
  entriesAt,
  itemsAt,
  nodeAtPath,
  nonNegativeIntegerOf,
  textAt,
  textsAt,
} from '../../../project/platforms/documents';
import { deploymentEnvironmentOfPath, variablesIn } from '../../../project/platforms/workload';

/**
 * Whether the services that have the cookie are clearly for local use: they are addressed as `localhost`, or are a whole cluster on one
 * machine, and nothing in the file points to a server.
 */
export function isLocalComposeCookie(path: string, text: string, cookie: string): boolean {
  const root = documentsOf(path, text).roots.find(isCompose);
  if (!root || (deploymentEnvironmentOfPath(path) ?? 'demo') !== 'demo') return false;
  const services = entriesAt(root, 'services').map(([, service]) => service);
  const nodes = services.filter((service) => settingsOf(service).some((setting) => setting.split(/[\s"']/).includes(cookie)));
  const hasOverlay = entriesAt(root, 'networks').some(([, network]) => textAt(network, 'driver') === 'overlay');
  if (hasOverlay || services.some(publishesServerPort) || nodes.some(isForServer)) return false;
  // A loopback node name is no such sign: a single node on a server often has one.
  if (nodes.some((node) => webHostsOf(node).some(isLoopback))) return true;
  // On the host's network, other machines can reach the distribution port.
  if (nodes.some((node) => textAt(node, 'network_mode') === 'host' && !nodeHostsOf(node).some(isLoopback))) return false;
  return nodes.length > 1 || nodes.flatMap(replicaCountsOf).some((count) => (nonNegativeIntegerOf(count) ?? 0) > 1);
}

const variablesOf = (service: DocumentNode) => variablesIn(nodeAtPath(service, 'environment'));

/** The values of the service's variables, and its command. */
const settingsOf = (service: DocumentNode): readonly string[] => [
  ...variablesOf(service).flatMap(({ value }) => textAt(value) ?? []),
  textAt(service, 'command') ?? textsAt(service, 'command').join(' '),
];

const valuesOf = (service: DocumentNode, variable: string): readonly string[] =>
  variablesOf(service).flatMap(({ name, value }) => (name === variable && textAt(value)) || []);

const labelsOf = (service: DocumentNode): readonly DocumentNode[] => [
  ...itemsAt(service, 'labels'),
  ...entriesAt(service, 'labels').map(([, value]) => value),
];

/** The host of the service's Phoenix endpoint, and those that Traefik routes to it. */
const webHostsOf = (service: DocumentNode): readonly string[] => [
  ...valuesOf(service, 'PHX_HOST'),
  ...labelsOf(service).flatMap((label) => /\bHost\(`([^`]+)`/.exec(textAt(label) ?? '')?.[1] ?? []),
];

const nodeHostsOf = (service: DocumentNode): readonly string[] =>
  valuesOf(service, 'RELEASE_NODE').flatMap((name) => name.split('@').slice(1));

const isLoopback = (host: string): boolean => /^(?:(?:.+\.)?localhost|127(?:\.\d+){3})$/.test(host);

/** Whether the host is a domain or an address that may be on another machine, or comes from the shell. */
const mayBeRemote = (host: string): boolean => /[.$]/.test(host) && !isLoopback(host) && !/\.(?:internal|local|test)$/.test(host);

/** Whether the service survives a reboot, is placed by Swarm, runs a released image, or has a public host. */
const isForServer = (service: DocumentNode): boolean =>
  /^(?:always|unless-stopped)$/.test(textAt(service, 'restart') ?? '') ||
  ['placement', 'update_config', 'restart_policy'].some((key) => nodeAtPath(service, 'deploy', key)) ||
  runsReleasedImage(service) ||
  [...webHostsOf(service), ...nodeHostsOf(service)].some(mayBeRemote);

/** Whether the image is a version in a named registry. One that is only pulled counts with any tag, or if a variable selects it. */
function runsReleasedImage(service: DocumentNode): boolean {
  const pattern = nodeAtPath(service, 'build') ? /^[^/.]+\.[^/]+\/[^:]+:(?!latest$)/ : /^[^/.]+\.[^/]+\/|\$/;
  return pattern.test(textAt(service, 'image') ?? '');
}

/** Whether the service publishes the port of HTTPS or of epmd beyond the loopback interface. */
const publishesServerPort = (service: DocumentNode): boolean =>
  itemsAt(service, 'ports').some((port) => {
    const [target = '', published = '', address = ''] = textAt(port)?.split(':').reverse() ?? [
      textAt(port, 'target'),
      textAt(port, 'published'),
      textAt(port, 'host_ip'),
    ];
    return (published === '443' || published === '4369' || /^4369\b/.test(target)) && !isLoopback(address);
  });
