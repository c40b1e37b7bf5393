import { pruning } from '../../libraries/libcluster';
import { flyContainer } from '../platforms/fly';
import { literalOf, show } from '../platforms/values';
import { type Dialer, familyOf, hostKindOf, type Node } from './node';
import { type Doubt, isOn, matchIn, onNode, type Problem, placeOf, related, rpcOn, type Subject, seeksOwnName, wordOf } from './problem';

export const prunes = ({ site }: Dialer): boolean => site.topology?.disconnects === true && pruning.test(site.module);

export function* testNetwork(subject: Subject): Iterable<Problem | Doubt> {
  const { node, dialers } = subject;
  if (node.distribution.value === 'none') return;
  yield* addressFamily(subject);
  yield* sharedPort(subject);
  for (const dialer of dialers) {
    if (dialer.finder.mechanism === 'multicast' && !dialer.site.isCustom && (isOn(dialer) || dialers.length === 1))
      yield* multicast(subject, dialer);
    yield* otherFlyApp(subject, dialer);
    if (prunes(dialer)) yield* partialAnswer(node, dialer);
  }
  const active = dialers.find(isOn);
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

function* addressFamily(subject: Subject): Iterable<Problem | Doubt> {
  const { node, dialers } = subject;
  const { name, family, container, distribution } = node;
  const host = name.value?.host ?? [];
  if (!name.place || distribution.value !== 'long' || !(hostKindOf(host) === 'ipv6' || literalOf(host) === '::1')) return;
  // Without a production manifest, a missing flag proves nothing: the platform may set it.
  const isShown = container?.isSure === true || family.place !== undefined;
  if (family.value === 'ipv4' && isShown) {
    const protocol = show(node.start.flag('-proto_dist')?.value ?? []).replace('inet_', 'inet6_');
    // The VM ignores a duplicated `-proto_dist`, so an existing flag must be changed, not repeated.
    const remedy = protocol ? `Change \`-proto_dist\` to \`${protocol}\`.` : `Export \`${ipv6Flag}\` in \`ERL_AFLAGS\`.`;
    yield {
      id: 'ipv6-without-proto-dist',
      message: `The node is named after an IPv6 address but distribution uses IPv4, so no node or remote shell connects. ${remedy}`,
      place: name.place,
      others: family.place
        ? related(family.place, 'IPv4 is chosen here.')
        : related(dialers.find(isOn)?.site ?? container?.place, 'The nodes connect by these addresses.'),
    };
  } else if (family.value !== 'ipv6') {
    yield {
      id: 'address-family-unknown',
      message: `The node is named after an IPv6 address, which needs \`${ipv6Flag}\`, and ${family.value === undefined ? family.reason : 'that flag was not found'}. Without it no node connects.`,
      place: name.place,
      confirm: { command: rpcOn(node, ':init.get_argument(:proto_dist)'), expect: 'It prints `inet6_tcp` or `inet6_tls`.' },
    };
  } else if (
    family.place &&
    node.release &&
    isShown &&
    familyOf(node.rpc).value === 'ipv4' &&
    !node.rpc.variable('RELEASE_REMOTE_VM_ARGS')
  ) {
    yield {
      id: 'remote-without-proto-dist',
      message: `Only the server gets \`-proto_dist\`, so \`rpc\` and \`remote\` use IPv4 and cannot reach it. Set the flag in \`ERL_AFLAGS\` or \`remote.vm.args.eex\`.`,
      place: family.place,
      others: related(name.place, 'The node is named after an IPv6 address.'),
    };
  }
}

/** Reports a fixed distribution port that also applies to `bin/app rpc`, whose second VM on the same host cannot bind it. */
function* sharedPort(subject: Subject): Iterable<Problem> {
  const { rpc, ports, release } = subject.node;
  const [min, max] = ['min', 'max'].map((bound) => rpc.flag(`-kernel inet_dist_listen_${bound}`));
  const port = Number(min && literalOf(min.value));
  const isFixed = typeof ports.value === 'object' && ports.value.min === port && Number(literalOf((max ?? min)?.value ?? [])) === port;
  if (!min || !release || !isFixed || port === 0 || rpc.flag('-dist_listen') || rpc.unreadFlag('-dist_listen')) return;
  const pattern = max ? /inet_dist_listen_max[\s\\]{1,99}([^\s"'\\]{1,99})/ : /inet_dist_listen_min[\s\\]{1,99}([^\s"'\\]{1,99})/;
  const { place } = max ?? min;
  const last = matchIn(subject, place, pattern) ?? matchIn(subject, { path: place.path }, pattern);
  yield {
    id: 'fixed-port-shared',
    message: `\`bin/${release.name} rpc\` gets the server's fixed port ${port} too, and fails with \`eaddrinuse\`. Move the flags to \`vm.args.eex\`, or allow a range.`,
    place: min.place,
    others: related(last, 'The range has only this port.'),
  };
}

function* multicast(subject: Subject, dialer: Dialer): Iterable<Problem | Doubt> {
  const { node } = subject;
  const { container } = node;
  const { site } = dialer;
  if (!container || container.platform === 'compose') return;
  if (!container.withoutMulticast || !container.isSure || !isOn(dialer)) {
    yield {
      id: 'multicast-unknown',
      message:
        'Gossip discovery needs UDP multicast, which most cloud networks and network plugins do not carry between hosts. Nodes on different hosts then never find each other.',
      place: placeOf(site),
      confirm: { command: rpcOn(node, 'Node.list()'), expect: 'The list includes nodes on other hosts.' },
    };
    return;
  }
  const isFly = container.platform === 'fly';
  yield {
    id: 'no-multicast',
    message: `Gossip discovery needs UDP multicast, which ${isFly ? "Fly.io's private network" : 'a VPC'} does not carry, so no cluster forms. Use \`DNSPoll\` with ${isFly ? `\`${container.names[0]}.internal\`` : 'a Cloud Map name'}.`,
    place: placeOf(site),
    others: related(container.withoutMulticast, isFly ? 'The app runs on Fly.io.' : 'The tasks use the network of the VPC.'),
  };
}

/** Extracts the app from a Fly.io private DNS name: `shop` from `shop.internal` or `fra.shop.internal`. */
const flyAppOf = ({ query }: Dialer): string | undefined =>
  /^(?:[\w-]+\.){0,4}([a-z\d-]+)\.internal\.?$/.exec(literalOf(query ?? []) ?? '')?.[1];

function* otherFlyApp(subject: Subject, dialer: Dialer): Iterable<Problem> {
  const { node, dialers, project } = subject;
  const { container, name } = node;
  const { site } = dialer;
  const [own, sought] = [container?.names[0], flyAppOf(dialer)];
  if (container?.platform !== 'fly' || !container.isSure || !own || !sought || !isOn(dialer)) return;
  const mayFindOwnApp = site.hasMoreQueries || dialers.some((each) => (flyAppOf(each) ?? own) === own);
  if (mayFindOwnApp || site.isCustom || !seeksOwnName(node, dialer)) return;
  // Two Fly apps from one repository may cluster on purpose, unless `FLY_APP_NAME` gives their nodes different names.
  const isSibling = project.deploymentFiles.some(
    ({ kind, path, facts }) => kind === 'fly' && flyContainer(path, facts).names[0] === sought,
  );
  if (isSibling && !(name.place && matchIn(subject, name.place, 'FLY_APP_NAME'))) return;
  yield {
    id: 'other-fly-app',
    message: `Discovery looks up another Fly.io app, \`${sought}\`, so it does not find the nodes of this one. Query \`${own}.internal\`.`,
    place: placeOf(site.options.query ?? site),
    others: related(container.place, 'The app is named here.'),
  };
}

/** Route 53, and so Cloud Map, returns at most this many records for a multivalue query. */
const answerLimit = 8;

function* partialAnswer(node: Node, { site, query }: Dialer): Iterable<Doubt> {
  const { container } = node;
  const count = container?.replicas?.max;
  if (container?.platform !== 'ecs' || (count !== undefined && count <= answerLimit)) return;
  yield {
    id: 'partial-dns-answer',
    message: `Route 53 returns at most ${answerLimit} addresses${count === undefined ? '' : `, and ${count} tasks run`}. This strategy disconnects every node that an answer leaves out, so a larger cluster splits at each poll. Set \`disconnect:\` to a no-op, or use \`dns_cluster\`.`,
    place: placeOf(site),
    confirm: { command: onNode(node, `dig +short ${wordOf(query, 'NAME')}`), expect: 'It prints the address of every task.' },
  };
}
