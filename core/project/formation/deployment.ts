/** Converts an analysed node to the serialisable `Deployment` of the formation model. */
import { backtickedName } from '../../text/markdown';
import type { Place } from '../../text/positions';
import { displayText, type SymbolicText, unknownPartsIn } from '../platforms/values';
import type { Container } from '../platforms/workload';
import { isDevelopmentService } from './deployed-nodes';
import type { Deployment, Discovery, Fact, Location, NodeName } from './model';
import { disconnectsUnlistedNodes } from './network';
import { type DiscoveryDialer, hostKindOf, type Node, type Setting, type SymbolicNodeName, unknownSetting } from './node';

export function deploymentOf(node: Node, nodes: readonly Node[], locate: (place: Place) => Location): Deployment {
  /** Adds a caveat to the origin of a setting that a script sourced later could override. */
  function overridable<Value>(setting: Setting<Value>): Setting<Value> {
    const { loaded } = node.start;
    if (!loaded || 'reason' in setting || !setting.place) return setting;
    const { path, range } = setting.place;
    const isLater =
      path === loaded.place.path ? range.start > loaded.place.range.start : path === node.script?.path || path.includes('vm.args');
    return isLater
      ? setting
      : { ...setting, origin: `${setting.origin}, unless a script that \`${loaded.place.path}\` loads overrides it` };
  }

  /**
   * Adds a caveat to the origin if the value is only the image's default, or if the image omits a release template that matches `words`.
   */
  function qualified<Value>(setting: Setting<Value>, words: RegExp): Setting<Value> {
    const { image, container, ignoredTemplates } = node;
    if ('reason' in setting || !image) return setting;
    if (setting.place?.path === image.path && !container?.isSure)
      return { ...setting, origin: `${setting.origin}; the image’s default, which the platform may override` };
    const ignored = setting.place ? undefined : ignoredTemplates.find(({ text }) => words.test(text.replace(/(?<=^|\s)#.*/g, '')));
    if (!ignored) return setting;
    const cause = `${backtickedName(image.path)} does not copy that file before \`mix release\``;
    return { ...setting, origin: `did not find a setting in the release: ${backtickedName(ignored.path)} has one, but ${cause}` };
  }

  function fact<Value>(setting: Setting<Value>): Fact<Value> {
    const place = setting.place && locate(setting.place);
    if ('reason' in setting) return { kind: 'unknown', reason: setting.reason, ...(place && { place }) };
    const { value, origin } = setting;
    return place ? { kind: 'known', value, origin, place } : { kind: 'default', value, origin };
  }

  function discoveryOf(dialer: DiscoveryDialer): Discovery {
    const { site, finder, query } = dialer;
    const place = site.options[finder.query ?? ''] ?? site;
    const unsetVariable = unsetVariableOf(node, dialer);
    return {
      library: finder.library,
      strategy: site.module,
      mechanism: finder.mechanism,
      place: locate(site),
      enabled: fact<boolean>(dialer.enabled.value && dialer.condition ? { reason: dialer.condition, place: site } : dialer.enabled),
      ...(finder.query && {
        query: fact<string>(
          query && isPartlyKnown(query)
            ? { value: displayText(query), origin: `\`${finder.query}\``, place }
            : (missingOptionResult(site, finder.query) ?? unknownSetting(query ?? [], place)),
        ),
      }),
      dials: fact(targetNodeName(node, dialer)),
      ...(finder.isAnnounced && { isAnnounced: true }),
      ...(dialer.hosts && { hosts: dialer.hosts }),
      ...(unsetVariable && { unsetVariable }),
      prunes: disconnectsUnlistedNodes(dialer),
      ...(site.topology?.disconnects === false && { replacesDisconnect: true }),
    };
  }

  const { container, release, name, environment } = node;
  const isFallback =
    !node.isNameCertain &&
    unknownPartsIn(node.start.lookUp('RELEASE_NODE')).some((hole) => hole.variable === 'RELEASE_NODE' && hole.fallback);
  const nodeName: Setting<NodeName> = name.value
    ? {
        ...name,
        value: nodeNameOf(name.value),
        ...(isFallback && name.origin === '`RELEASE_NODE`' && { origin: `${name.origin}, unless the platform sets it` }),
      }
    : name;
  const hasTwin = nodes.some((other) => other !== node && other.environment === environment && other.release === release);
  const { min = 0, max, ...replicas } = composeReplicasOf(node, nodes) ?? container?.replicas ?? {};
  return {
    environment:
      hasTwin && container ? `${environment} (${container.names[0]?.replace(/\uE000+/g, '…') || container.platform})` : environment,
    ...(release && { release: release.name }),
    platform: fact(
      container
        ? { value: container.platform, origin: 'its deployment file', place: container.place }
        : {
            reason:
              'did not find a Kubernetes, Compose, Fly.io or ECS manifest that runs this project in production; CI workflows are not read',
          },
    ),
    nodeName: fact(qualified(overridable(nodeName), /RELEASE_NODE|-s?name\b/)),
    distribution: fact(qualified(overridable(node.distribution), /RELEASE_DISTRIBUTION|-s?name\b/)),
    discovery: node.dialers.map(discoveryOf),
    addressFamily: fact(qualified(node.family, /proto_dist/)),
    cookie: fact(qualified(overridable(node.cookie), /RELEASE_COOKIE|setcookie/)),
    epmdPort: fact(qualified(node.epmdPort, /ERL_EPMD_PORT|start_epmd/)),
    distributionPorts: fact(qualified(node.ports, /inet_dist_listen_m|erl_epmd_port/)),
    tickTime: fact(qualified(node.tickTime, /net_ticktime/)),
    replicas: fact(
      'origin' in replicas && (min > 0 || max !== undefined)
        ? { ...replicas, value: { min, ...(max !== undefined && { max }) } }
        : { reason: 'did not find a replica count', place: container?.place },
    ),
  };
}

/**
 * Totals the replicas of the Compose services that run the same image. Development services are counted apart from the others. Returns
 * undefined if there are fewer than two such services.
 */
function composeReplicasOf(node: Node, nodes: readonly Node[]): Container['replicas'] {
  const keyOf = ({ container: each, release, distribution }: Node): string | undefined => {
    if (each?.platform !== 'compose' || distribution.value === 'none') return undefined;
    return `${each.composeFiles} ${each.environment} ${release?.name} ${each.dockerfile ?? each.image}`;
  };
  const [key, image] = [keyOf(node), node.container?.image];
  const like = nodes.filter((other) => {
    const isSameImage =
      image !== undefined && other.container?.image === image && other.environment === node.environment && other.release === node.release;
    return (
      keyOf(other) !== undefined && (keyOf(other) === key || isSameImage) && isDevelopmentService(other) === isDevelopmentService(node)
    );
  });
  const first = like[0]?.container;
  if (key === undefined || !first || like.length < 2) return undefined;
  const count = like.reduce((sum, { container }) => sum + (container?.replicas?.min ?? 1), 0);
  return { min: count, max: count, place: first.place, origin: `in all, of ${like.length} services that run this release` };
}

function unsetVariableOf({ start }: Node, { site, query = [] }: DiscoveryDialer): string | undefined {
  if (site.hasWrittenHosts || site.hasMoreQueries) return undefined;
  const source = site.hostsVariable ? start.lookUp(site.hostsVariable) : query;
  const [hole, another] = unknownPartsIn(source);
  if (!hole?.variable || another || isPartlyKnown(source) || start.variable(hole.variable)) return undefined;
  return hole.isFree || hole.isEmpty ? hole.variable : undefined;
}

/** Whether the text has a literal part or a usable fallback, and so is worth displaying. */
const isPartlyKnown = (text: SymbolicText): boolean =>
  text.some((part) => typeof part === 'string' && part !== '') || unknownPartsIn(text).some((hole) => hole.fallback && !hole.unread);

function nodeNameOf({ base, host }: SymbolicNodeName): NodeName {
  return {
    text: `${displayText(base)}@${displayText(host)}`,
    basename: displayText(base),
    host: displayText(host),
    hostKind: hostKindOf(host),
  };
}

/** Returns a "did not find the option" result, or undefined if the option is present or might be. */
const missingOptionResult = (site: DiscoveryDialer['site'], option: string | undefined): Setting<never> | undefined =>
  option === undefined || site.isOpen || site.options[option]
    ? undefined
    : { reason: `did not find the option ${backtickedName(option)}`, place: site };

function targetNodeName(node: Node, { site, finder, basename, host, hosts }: DiscoveryDialer): Setting<NodeName> {
  const [first] = hosts ?? [];
  if (first !== undefined) {
    const [base = '', rest = ''] = first.split('@');
    return { value: nodeNameOf({ base: [base], host: [rest.includes('#{') ? { label: rest } : rest] }), origin: '`hosts`', place: site };
  }
  if (site.hosts) return { reason: '`hosts` is empty', place: site };
  if (site.hostsVariable) return { reason: `\`hosts\` comes from ${backtickedName(site.hostsVariable)}`, place: site.options.hosts };
  if (finder.mechanism === 'hosts' && site.options.hosts) return { reason: '`hosts` is computed at run time', place: site.options.hosts };
  if (!host)
    return {
      reason: finder.isAnnounced ? 'each node announces its own name' : 'the strategy finds the node names at run time',
      place: site,
    };
  const base = basename ?? (finder.basename ? undefined : node.name.value?.base);
  const place = site.options[finder.basename ?? ''] ?? site;
  if (!base || !(isPartlyKnown(base) || unknownPartsIn(base).every((hole) => hole.variable)))
    return missingOptionResult(site, finder.basename) ?? unknownSetting(base ?? [], place);
  return {
    value: nodeNameOf({ base, host: [host] }),
    origin: finder.basename ? `\`${finder.basename}\`` : 'the basename of its own node',
    place,
  };
}
