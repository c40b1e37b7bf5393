import { pruning } from '../../libraries/libcluster';
import { flyContainer } from '../platforms/fly';
import { displayText, literalOf } from '../platforms/values';
import type { Flag } from './launch';
import { addressFamilyOf, type DiscoveryDialer, hostKindOf, type Node } from './node';
import { flyAppOf } from './own-nodes';
import {
  type CheckContext,
  commandOnNode,
  isDiscoveryEnabled,
  locateMatch,
  type ManualCheck,
  type Problem,
  placeOf,
  relatedLocation,
  rpcCommandFor,
  shellSafeLiteral,
  targetsOwnBasename,
} from './problem';

export const disconnectsUnlistedNodes = ({ site }: DiscoveryDialer): boolean =>
  site.topology?.disconnects === true && pruning.test(site.module);

export function* checkNetwork(subject: CheckContext): Iterable<Problem | ManualCheck> {
  const { node, dialers } = subject;
  if (node.distribution.value === 'none') return;
  yield* checkAddressFamily(subject);
  yield* checkSharedPort(subject);
  for (const dialer of dialers) {
    if (dialer.finder.mechanism === 'multicast' && !dialer.site.isCustom && (isDiscoveryEnabled(dialer) || dialers.length === 1))
      yield* checkMulticast(subject, dialer);
    yield* checkFlyAppQuery(subject, dialer);
    if (disconnectsUnlistedNodes(dialer)) yield* checkTruncatedDnsAnswer(node, dialer);
  }
  const active = dialers.find(isDiscoveryEnabled);
  if (active && node.container?.platform === 'ecs' && node.ports.value === 'random') {
    yield {
      id: 'ports-blocked',
      message:
        'The distribution port is random. The security group must allow port 4369 and every high port between the tasks, or set `inet_dist_listen_min` and `inet_dist_listen_max`.',
      place: node.container.place,
      confirm: {
        command: 'aws ec2 describe-security-groups --group-ids GROUP',
        expect: 'An inbound rule allows these TCP ports from the group itself.',
      },
    };
  }
}

const ipv6Flag = '-proto_dist inet6_tcp';

function* checkAddressFamily(subject: CheckContext): Iterable<Problem | ManualCheck> {
  const { node, dialers } = subject;
  const { name, family, container, distribution } = node;
  const host = name.value?.host ?? [];
  if (!name.place || distribution.value !== 'long' || !(hostKindOf(host) === 'ipv6' || literalOf(host) === '::1')) return;
  // Without a production manifest, a missing flag proves nothing: the platform may set it.
  const isShown = container?.isSure === true || family.place !== undefined;
  if (family.value === 'ipv4' && isShown) {
    const protocol = displayText(node.start.flag('-proto_dist')?.value ?? []).replace('inet_', 'inet6_');
    // The VM ignores a duplicated `-proto_dist`, so an existing flag must be changed, not repeated.
    const advice = protocol ? `Change \`-proto_dist\` to \`${protocol}\`.` : `Export \`${ipv6Flag}\` in \`ERL_AFLAGS\`.`;
    yield {
      id: 'ipv6-without-proto-dist',
      message: `The node is named after an IPv6 address but distribution uses IPv4, so no node or remote shell connects. ${advice}`,
      place: name.place,
      others: family.place
        ? relatedLocation(family.place, 'IPv4 is chosen here.')
        : relatedLocation(dialers.find(isDiscoveryEnabled)?.site ?? container?.place, 'The nodes dial these addresses.'),
    };
  } else if (family.value !== 'ipv6') {
    yield {
      id: 'address-family-unknown',
      message: `The node is named after an IPv6 address, which needs \`${ipv6Flag}\`, and ${family.value === undefined ? family.reason : 'that flag was not found'}. Without it no node connects.`,
      place: name.place,
      confirm: { command: rpcCommandFor(node, ':init.get_argument(:proto_dist)'), expect: 'It prints `inet6_tcp` or `inet6_tls`.' },
    };
  } else if (
    family.place &&
    node.release &&
    isShown &&
    addressFamilyOf(node.rpc).value === 'ipv4' &&
    !node.rpc.variable('RELEASE_REMOTE_VM_ARGS')
  ) {
    yield {
      id: 'remote-without-proto-dist',
      message: `Only the running node gets \`-proto_dist\`, so \`rpc\` and \`remote\` use IPv4 and cannot reach it. Set the flag in \`ERL_AFLAGS\` or \`remote.vm.args.eex\`.`,
      place: family.place,
      others: relatedLocation(name.place, 'The node is named after an IPv6 address.'),
    };
  }
}

/** The flags that give `bin/app rpc` the server's fixed port. A flag that is not read may keep it from listening. */
export function sharedPortOf({
  rpc,
  ports,
}: Node): { readonly min: Flag; readonly max: Flag | undefined; readonly port: number } | undefined {
  const [min, max] = ['min', 'max'].map((bound) => rpc.flag(`-kernel inet_dist_listen_${bound}`));
  const port = Number(min && literalOf(min.value));
  const isFixed = typeof ports.value === 'object' && ports.value.min === port && Number(literalOf((max ?? min)?.value ?? [])) === port;
  return min && isFixed && port !== 0 && !rpc.flag('-dist_listen') ? { min, max, port } : undefined;
}

/** Reports a fixed distribution port that also applies to `bin/app rpc`, whose second VM on the same host cannot bind it. */
function* checkSharedPort(subject: CheckContext): Iterable<Problem> {
  const { rpc, release } = subject.node;
  const shared = sharedPortOf(subject.node);
  if (!shared || !release || rpc.unreadFlag('-dist_listen')) return;
  const { min, max, port } = shared;
  const pattern = max ? /inet_dist_listen_max[\s\\]{1,99}([^\s"'\\]{1,99})/ : /inet_dist_listen_min[\s\\]{1,99}([^\s"'\\]{1,99})/;
  const { place } = max ?? min;
  const last = locateMatch(subject, place, pattern) ?? locateMatch(subject, { path: place.path }, pattern);
  yield {
    id: 'fixed-port-shared',
    message: `\`bin/${release.name} rpc\` gets the server's fixed port ${port} too, and fails with \`eaddrinuse\`. Move the flags to \`vm.args.eex\`, or allow a range.`,
    place: min.place,
    others: relatedLocation(last, 'The range has only this port.'),
  };
}

function* checkMulticast(subject: CheckContext, dialer: DiscoveryDialer): Iterable<Problem | ManualCheck> {
  const { node } = subject;
  const { container } = node;
  const { site } = dialer;
  if (!container || container.platform === 'compose') return;
  if (!container.withoutMulticast || !container.isSure || !isDiscoveryEnabled(dialer)) {
    yield {
      id: 'multicast-unknown',
      message:
        'Gossip discovery needs UDP multicast, which most cloud networks and network plugins do not carry between hosts. Nodes on different hosts then never find each other.',
      place: placeOf(site),
      confirm: { command: rpcCommandFor(node, 'Node.list()'), expect: 'The list includes nodes on other hosts.' },
    };
    return;
  }
  const isFly = container.platform === 'fly';
  yield {
    id: 'no-multicast',
    message: `Gossip discovery needs UDP multicast, which ${isFly ? "Fly.io's private network" : 'a VPC'} does not carry, so no cluster forms. Use \`DNSPoll\` with ${isFly ? `\`${container.names[0]}.internal\`` : 'a Cloud Map name'}.`,
    place: placeOf(site),
    others: relatedLocation(container.withoutMulticast, isFly ? 'The app runs on Fly.io.' : 'The tasks use the network of the VPC.'),
  };
}

function* checkFlyAppQuery(subject: CheckContext, dialer: DiscoveryDialer): Iterable<Problem> {
  const { node, project } = subject;
  const { container, name } = node;
  const { site } = dialer;
  const [own, sought] = [container?.names[0], flyAppOf(dialer)];
  if (container?.platform !== 'fly' || !container.isSure || !own || !sought || !isDiscoveryEnabled(dialer)) return;
  if (sought === own || site.hasMoreQueries || site.isCustom || !targetsOwnBasename(node, dialer) || subject.connectsWithout(dialer))
    return;
  // Two Fly apps from one repository may cluster on purpose, unless `FLY_APP_NAME` gives their nodes different names.
  const isSibling = project.deploymentFiles.some(
    ({ kind, path, facts }) => kind === 'fly' && flyContainer(path, facts).names[0] === sought,
  );
  if (isSibling && !(name.place && locateMatch(subject, name.place, 'FLY_APP_NAME'))) return;
  yield {
    id: 'other-fly-app',
    message: `Discovery looks up another Fly.io app, \`${sought}\`, so it does not find the nodes of this one. Query \`${own}.internal\`.`,
    place: placeOf(site.options.query ?? site),
    others: relatedLocation(container.place, 'The app is named here.'),
  };
}

/** Route 53, and so Cloud Map, returns at most this many records for a multivalue query. */
const route53RecordLimit = 8;

function* checkTruncatedDnsAnswer(node: Node, { site, query }: DiscoveryDialer): Iterable<ManualCheck> {
  const { container } = node;
  const count = container?.replicas?.max;
  if (container?.platform !== 'ecs' || (count !== undefined && count <= route53RecordLimit)) return;
  yield {
    id: 'partial-dns-answer',
    message: `Route 53 returns at most ${route53RecordLimit} addresses${count === undefined ? '' : `, and ${count} tasks run`}. This strategy disconnects every node that an answer leaves out, so a larger cluster splits at each poll. Set \`disconnect:\` to a no-op, or use \`dns_cluster\`.`,
    place: placeOf(site),
    confirm: {
      command: commandOnNode(node, `dig +short ${shellSafeLiteral(query, 'NAME')}`),
      expect: 'It prints the address of every task.',
    },
  };
}
