/** Whether the network carries what the nodes send: address family, ports, multicast and DNS answers. */
import { dnsPoll } from '../../libraries/discovery';
import { pruning } from '../../libraries/libcluster';
import type { Place } from '../../text/positions';
import { literalOf, show } from '../platforms/values';
import { appending, type Edits, insertion, matchIn, remedy, textIn, wholeFile } from './edits';
import { changing, editsFor } from './launch-edits';
import { longNamesFor } from './name-remedies';
import { type Dialer, familyOf, hostKindOf, type Node } from './node';
import { type Doubt, isOn, onNode, type Problem, placeOf, type Remedy, related, rpcOn, type Subject, wordOf } from './problem';

export const prunes = ({ site }: Dialer): boolean => site.topology?.disconnects === true && pruning.test(site.module);

export function* testNetwork(subject: Subject): Iterable<Problem | Doubt> {
  const { node, dialers } = subject;
  if (node.distribution.value === 'none') return;
  yield* addressFamily(subject);
  yield* sharedPort(subject);
  for (const dialer of dialers) {
    if (dialer.finder.mechanism === 'multicast' && !dialer.site.isCustom && (isOn(dialer) || dialers.length === 1))
      yield* multicast(subject, dialer);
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

/** The flag must reach the VM once: given twice, it is ignored. */
function withIpv6(subject: Subject): readonly Remedy[] {
  const { script, family, start, rpc } = subject.node;
  const title = 'Run distribution over IPv6';
  if (family.place) {
    if (!rpc.flag('-proto_dist'))
      return remedy(title, forEveryCommand(subject, family.place, protocolOf(subject.node).replace('inet_', 'inet6_')));
    const given =
      matchIn(subject, family.place, /\binet_/) ?? matchIn(subject, wholeFile(subject, family.place.path), /\binet_(?=tcp|tls)/);
    return remedy(title, [given && { ...given, newText: 'inet6_' }]);
  }
  const local = script?.facts.settings.find(
    ({ name, value, range }) => value.includes(ipv6Flag) && !start.variable(name) && (script.text[range.start - 1] ?? '\n') === '\n',
  );
  return script && local
    ? remedy('Export the variable', [insertion(script.path, local.range.start, 'export ')])
    : changing(subject, title, { flag: ipv6Flag });
}

const protocolOf = ({ start }: Node): string => show(start.flag('-proto_dist')?.value ?? []);

/** Repeats the server's flag in `remote.vm.args.eex`, or moves it to where every command gets it. */
function forEveryCommand(subject: Subject, place: Place, protocol: string): Edits {
  const file = subject.node.rpc.argumentsFile;
  const flag = `-proto_dist ${protocol}`;
  const given = matchIn(subject, place, /-proto_dist\s+\w+/);
  if (!file) return [given && { ...given, newText: '' }, ...editsFor(subject, { flag })];
  return [...(protocol === protocolOf(subject.node) ? [] : [given && { ...given, newText: flag }]), appending(file, `\n${flag}`)];
}

function* addressFamily(subject: Subject): Iterable<Problem | Doubt> {
  const { node, dialers } = subject;
  const { name, family, container, distribution } = node;
  const host = name.value?.host ?? [];
  if (!name.place || distribution.value !== 'long' || !(hostKindOf(host) === 'ipv6' || literalOf(host) === '::1')) return;
  // Without the platform's file, the flag may be there.
  const isShown = container?.isSure === true || family.place !== undefined;
  if (family.value === 'ipv4' && isShown) {
    yield {
      id: 'ipv6-without-proto-dist',
      message: `The node is named after an IPv6 address but distribution uses IPv4, so no node or remote shell connects. Add \`${ipv6Flag}\`.`,
      place: name.place,
      others: family.place
        ? related(family.place, 'IPv4 is chosen here.')
        : related(dialers.find(isOn)?.site ?? container?.place, 'The nodes connect by these addresses.'),
      remedies: withIpv6(subject),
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
      remedies: remedy('Give the flag to the remote shell too', forEveryCommand(subject, family.place, protocolOf(node))),
    };
  }
}

/** `rpc` starts a second VM on the same host, which listens too. */
function* sharedPort(subject: Subject): Iterable<Problem> {
  const { rpc, ports, release } = subject.node;
  const [min, max] = ['min', 'max'].map((bound) => rpc.flag(`-kernel inet_dist_listen_${bound}`));
  const port = Number(min && literalOf(min.value));
  const isFixed = typeof ports.value === 'object' && ports.value.min === port && Number(literalOf((max ?? min)?.value ?? [])) === port;
  if (!min || !release || !isFixed || port === 0 || rpc.flag('-dist_listen') || rpc.unreadFlag('-dist_listen')) return;
  const pattern = max ? /inet_dist_listen_max[\s\\]{1,99}([^\s"'\\]{1,99})/ : /inet_dist_listen_min[\s\\]{1,99}([^\s"'\\]{1,99})/;
  const { place } = max ?? min;
  const last = matchIn(subject, place, pattern) ?? matchIn(subject, wholeFile(subject, place.path), pattern);
  const widened = last && { ...last, newText: `${max ? '' : `${textIn(subject, last)} inet_dist_listen_max `}${port + 10}` };
  yield {
    id: 'fixed-port-shared',
    message: `\`bin/${release.name} rpc\` gets the server's fixed port ${port} too, and fails with \`eaddrinuse\`. Move the flags to \`vm.args.eex\`, or allow a range.`,
    place: min.place,
    others: related(last, 'The range has only this port.'),
    remedies: remedy({ title: 'Allow a range of ports', caveat: 'The server takes the first.' }, [widened]),
  };
}

function* multicast(subject: Subject, dialer: Dialer): Iterable<Problem | Doubt> {
  const { node } = subject;
  const { container, name } = node;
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
  const query = isFly ? `${container.names[0]}.internal` : 'service.namespace';
  const config = site.topology?.config;
  const known = name.value && literalOf(name.value.base);
  const base = known ?? node.release?.name ?? 'app';
  const byAddress = { ...dialer, host: { label: '<IP address>', host: 'address' } } as const;
  const names = name.value ? editsFor(subject, { ...longNamesFor(subject, byAddress), ...(known === undefined && { base }) }) : [];
  const options = `[query: "${query}", node_basename: "${base}"]`;
  const edits = [
    { ...placeOf(site), newText: config ? dnsPoll : `${dnsPoll}, config: ${options}`, confirm: query },
    ...(config ? [{ path: site.path, range: config, newText: options, confirm: query }] : []),
  ];
  yield {
    id: 'no-multicast',
    message: `Gossip discovery needs UDP multicast, which ${isFly ? "Fly.io's private network" : 'a VPC'} does not carry, so no cluster forms. Use DNS discovery.`,
    place: placeOf(site),
    others: related(container.withoutMulticast, isFly ? 'The app runs on Fly.io.' : 'The tasks use the network of the VPC.'),
    remedies: remedy({ title: 'Find the nodes through DNS', caveat: 'Set the name to look up.' }, [...edits, ...names]),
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
