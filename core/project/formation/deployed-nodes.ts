/** Chooses the nodes that the formation checks judge. A Compose file counts by what it runs, since its name says little. */
import { isDevOrSamplePath } from '../manifests';
import { composeServicesIn } from '../platforms/containers';
import { textAt } from '../platforms/documents';
import { displayText, literalOf, withDefaults } from '../platforms/values';
import { type Container, isOneOffCommand } from '../platforms/workload';
import type { ProjectFacts } from '../project';
import type { TextFile } from '../text-files';
import { runsDevelopmentStage } from './development-stage';
import type { DiscoverySite } from './discovery-sites';
import { type Launch, launchesOf, unknownPlatform } from './launch';
import { type DiscoveryDialer, type Node, nodeOf } from './node';
import { queriesOwnContainers } from './own-nodes';
import { isDiscoveryEnabled, runsOneOffCommand } from './problem';

export function deployedNodesOf(project: ProjectFacts, launches: readonly Launch[], sites: readonly DiscoverySite[]): readonly Node[] {
  const nodesFor = (some: readonly Launch[]): readonly Node[] => some.filter(isNode).map((launch) => nodeOf(project, launch, sites));
  const listed = nodesFor(launches.some(isNode) ? launches : launchesOf(project, unknownPlatform));
  const bare = sites.length > 0 && listed.every(isInCompose) ? nodesFor(launchesOf(project, unknownPlatform)) : [];
  const hidden = bare.filter((release) => isDeployedElsewhere(release, listed));
  const kept = hidden.length > 0 ? listed.filter((node) => node.container?.isSure || !isForDevelopment(node)) : listed;
  const services = nodesFor(launchesOf(project, composeServicesIn)).filter(
    (node) => !kept.some((other) => other.container?.isSure && isSameService(node, other)),
  );
  const dialled = services.filter((node) => isDialledRelease(node, listed));
  const added = services.filter((node) => dialled.includes(node) || startsWithEmptyName(node));
  const isReplaced = (node: Node): boolean =>
    added.some((other) => isSameService(node, other)) || (!node.container && dialled.some((other) => dialsSame(node, other)));
  return [...[...hidden, ...kept].filter((node) => !isReplaced(node)), ...added];
}

/** Whether the container keeps running. A migration does not, whether the manifest or its own Dockerfile has the command. */
export function isNode({ container, image, wrappers }: Launch): boolean {
  // A script that is named after a task may go on to start the node. One that reads its arguments may do either.
  if (
    wrappers.some(
      ({ text }) => /(?:\bbin\/(?:server|\w+"? start)|phx\.server)\b/.test(text.replace(/#.*/g, '')) && !/"\$@"|\$\{?1/.test(text),
    )
  )
    return true;
  if (!image || container?.command || image.path !== container?.dockerfile || !runsLastStage(container, image))
    return !runsOneOffCommand(container);
  return !isOneOffCommand(image.facts.commands.flatMap(({ words }) => [...words, ';']));
}

function runsLastStage({ service }: Container, { text }: TextFile): boolean {
  const target = textAt(service, 'build', 'target');
  return (
    target === undefined ||
    target ===
      text
        .match(/^FROM .*/gim)
        ?.at(-1)
        ?.trim()
        .split(/\s/)
        .at(-1)
  );
}

/** Whether a Compose service starts the release with an empty part in its name. It then fails even if it is meant to run alone. */
function startsWithEmptyName(node: Node): boolean {
  const { container, image, name } = node;
  if (!container || !image?.facts.release || !name.value || !node.isNameCertain || node.mixStart || isForDevelopment(node)) return false;
  if (isDevOrSamplePath(container.place.path) || !runsLastStage(container, image)) return false;
  if (container.command && !/\bbin\/(?:server|\w+ start)/.test(container.command.words.join(' '))) return false;
  return [name.value.base, name.value.host].some((part) => literalOf(part) === '');
}

const isInCompose = ({ container }: Node): boolean => container?.platform === 'compose';

const isSameService = ({ container: a }: Node, { container: b }: Node): boolean =>
  a?.place.path === b?.place.path && a?.names[0] === b?.names[0];

const targetsOf = ({ dialers }: Node): string => dialers.map(({ query = [], hosts }) => hosts ?? displayText(query)).join(' ');

const dialsSame = (a: Node, b: Node): boolean => targetsOf(a) === targetsOf(b);

/** Whether the container runs the sources with Mix, outside the `prod` environment. */
export function isForDevelopment({ container, image, start }: Node): boolean {
  const command = (container?.command ? [container.command] : (image?.facts.commands ?? [])).flatMap(({ words }) => words).join(' ');
  const runsMix = /(?:^|\s)(?:mix|iex)\s/.test(command) || (image !== undefined && !image.facts.release && isDevOrSamplePath(image.path));
  const isProd = literalOf(withDefaults(start.lookUp('MIX_ENV'))) === 'prod' || command.includes('MIX_ENV=prod');
  return runsMix && !isProd && !/\bbin\/\w+ (?:start|foreground)/.test(command);
}

export const isDevelopmentService = (node: Node): boolean => isInCompose(node) && (isForDevelopment(node) || runsDevelopmentStage(node));

/** Whether the project has a release that the Compose services do not stand for: they run Mix, or its discovery needs Kubernetes. */
function isDeployedElsewhere({ image, script, name, dialers }: Node, services: readonly Node[]): boolean {
  if (services.every(isForDevelopment)) return image?.facts.release !== undefined || script !== undefined;
  return (
    script !== undefined &&
    name.place?.path === script.path &&
    dialers.some((each) => each.finder.isForKubernetes && isDiscoveryEnabled(each))
  );
}

/** Whether a Compose service runs the release, and its discovery names that service rather than a namesake on another platform. */
function isDialledRelease(node: Node, listed: readonly Node[]): boolean {
  const { container } = node;
  if (!container || node.mixStart || isForDevelopment(node)) return false;
  if (listed.some((other) => other.container && !isInCompose(other) && dialsSame(node, other))) return false;
  const namesService = (dialer: DiscoveryDialer): boolean =>
    dialer.hosts?.some((name) => [container.hostname, ...container.names].includes(name.slice(name.indexOf('@') + 1))) ??
    (!dialer.finder.isForKubernetes && queriesOwnContainers(node, dialer));
  return node.dialers.some((dialer) => isDiscoveryEnabled(dialer) && namesService(dialer));
}
