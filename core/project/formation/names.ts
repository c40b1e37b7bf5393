/** Checks that a node's name is valid and matches the name that discovery connects to. */

import { envVariableReadBy, textOf } from '../../analysis/values/evaluation/value';
import { isOneOf } from '../../text/one-of';
import type { Place } from '../../text/positions';
import { effectiveSettingOf } from '../config';
import { mayConnectWithoutDiscovery } from '../evidence';
import { isDevOrSamplePath } from '../manifests';
import { displayText, literalOf, type SymbolicText, type UnknownPart, unknownPartsIn, withDefaults } from '../platforms/values';
import { resolvePath } from '../platforms/workload';
import type { TextFile } from '../text-files';
import { type DiscoveryDialer, hostKindOf, type Node, type SymbolicNodeName } from './node';
import { isOwnName, isQueryNamedAfterApp, queriesOwnContainers } from './own-nodes';
import {
  type CheckContext,
  commandOnNode,
  hasSeveralReplicas,
  isComparableByDisplayText,
  isDiscoveryEnabled,
  isSimilarName,
  locateMatch,
  type ManualCheck,
  type Problem,
  placeOf,
  relatedLocation,
  rpcCommandFor,
  shellSafeLiteral,
  targetsOwnBasename,
} from './problem';

export function* checkNodeNames(subject: CheckContext): Iterable<Problem | ManualCheck> {
  const { node, dialers } = subject;
  const modes = subject.configured.flatMap((dialer) => checkDistributionMode(subject, dialer) ?? []);
  const leftOut = checkScriptInImage(subject);
  if (modes.length > 0) yield* modes;
  else yield* leftOut ? [leftOut] : checkUndistributedNode(subject);
  const name = node.distribution.value === 'none' ? undefined : node.name.value;
  if (name) {
    const invalid = checkNameValidity(subject, name, modes.length > 0);
    const hosts = invalid || modes.length > 0 ? [] : dialers.flatMap((dialer) => checkHostMatchesDiscovery(subject, name, dialer) ?? []);
    yield* invalid ? [invalid] : hosts.length > 0 || modes.length > 0 ? hosts : checkNameReachable(subject, name);
    if (!invalid) yield* dialers.flatMap((dialer) => checkBasenameMatchesDiscovery(subject, name, dialer) ?? []);
    yield* checkMnesiaNameStability(subject, name);
  }
  yield* manualNameChecks(subject);
}

/**
 * Whether the discovery is enabled, or is a topology that does not depend on an environment variable. A topology under any other condition
 * is assumed to run in some deployment.
 */
const isIntendedToRun = (dialer: DiscoveryDialer): boolean =>
  isDiscoveryEnabled(dialer) || (dialer.site.topology !== undefined && !dialer.site.isSwitched);

/** Returns the basename that discovery looks for if it is a plain literal, or else the release name. */
const suggestedBasename = ({ node, dialers }: CheckContext): string =>
  shellSafeLiteral(dialers.find(({ basename }) => basename)?.basename, node.release?.name ?? 'app');

const hostsOf = ({ site }: DiscoveryDialer): readonly string[] =>
  (site.isCustom ? [] : (site.hosts?.nodes ?? [])).map((each) => each.slice(each.indexOf('@') + 1));

function needsLongNames(dialer: DiscoveryDialer): boolean {
  const { site, finder, basename } = dialer;
  if (site.isCustom) return false;
  if (finder.mechanism === 'hosts') return hostsOf(dialer).some((host) => host.includes('.') && hostKindOf([host]) !== 'loopback');
  // If the basename is supplied at run time, assume that the node name is too.
  return (
    (finder.byAddress || finder.isForKubernetes) === true &&
    (!finder.basename ||
      (basename !== undefined && literalOf(withDefaults(basename)) !== undefined && displayText(withDefaults(basename)) !== ''))
  );
}

/** Whether the image or a manifest sets the distribution mode. Compose does not count: it often runs an image that is also deployed elsewhere. */
const choosesDistribution = ({ distribution, container }: Node): boolean =>
  container?.platform !== 'compose' &&
  (container?.variables.has('RELEASE_DISTRIBUTION') || (distribution.value !== undefined && distribution.place !== undefined));

const buildOf = ({ image }: Node) =>
  relatedLocation(image?.facts.release && { path: image.path, range: image.facts.release }, 'The release is built here.');

/** Returns where an `env.sh.eex` that is not in the image selects long names. */
function leftOutSettingOf({ ignoredScript }: Node): Place | undefined {
  const setting = ignoredScript?.facts.settings.find(({ name, value }) => name === 'RELEASE_DISTRIBUTION' && /\bname\b/.test(value));
  return ignoredScript && setting && { path: ignoredScript.path, range: setting.range };
}

const evidenceOfLeftOut = (node: Node, setting: Place) => [...buildOf(node), ...relatedLocation(setting, 'This is not in the release.')];

/** A script that names the node shows that a cluster is wanted, even if the environment is not in the repository. */
function checkScriptInImage({ node, peers, project }: CheckContext): Problem | undefined {
  const setting = leftOutSettingOf(node);
  if (!setting || node.mixStart || !node.ignoredScript?.facts.settings.some(({ name }) => name === 'RELEASE_NODE')) return undefined;
  const isSetElsewhere = project.release.some(
    ({ name, value, path }) => name === 'RELEASE_DISTRIBUTION' && value === 'name' && path !== setting.path,
  );
  if (isSetElsewhere || peers.some((peer) => peer.distribution.value === 'long') || choosesDistribution(node)) return undefined;
  // The same place for all deployments, so that it is reported once.
  const dialer = node.dialers.find(({ finder }) => finder.byAddress) ?? node.dialers[0];
  if (!dialer && !mayConnectWithoutDiscovery(project)) return undefined;
  return {
    id: 'rel-not-copied',
    message:
      'The image does not copy `rel/` before `mix release`, so `env.sh.eex` never names the node. Unless the platform does, peers may not reach it. Add `COPY rel rel`.',
    place: dialer ? placeOf(dialer.site) : setting,
    fileToEdit: node.image?.path,
    others: evidenceOfLeftOut(node, setting),
    whyNoFix: 'A node that runs today may lack the variables that the script reads, and would then fail to boot.',
  };
}

function checkDistributionMode(subject: CheckContext, dialer: DiscoveryDialer): Problem | undefined {
  const { node, peers } = subject;
  const { distribution, image, container, script } = node;
  const isRelease = !node.mixStart && (image?.facts.release !== undefined || (container?.isSure === true && script !== undefined));
  // If a peer has long names, this node may be a worker that deliberately stays out of the cluster.
  if (!isRelease || peers.some((peer) => peer.distribution.value === 'long')) return undefined;
  // A `RELEASE_DISTRIBUTION` in a Compose file is irrelevant to a Kubernetes strategy, and to an optional discovery on a lone node.
  const isForOthers = dialer.finder.isForKubernetes || (!isDiscoveryEnabled(dialer) && peers.length === 1 && !hasSeveralReplicas(node));
  if (isForOthers && container?.platform === 'compose' && container.variables.has('RELEASE_DISTRIBUTION')) return undefined;
  const place = placeOf(dialer.site);
  if (!isIntendedToRun(dialer) || distribution.value === undefined) return undefined;
  if (
    distribution.value === 'none' &&
    hasSeveralReplicas(node) &&
    dialer.host &&
    peers.every((peer) => peer.distribution.value === 'none')
  ) {
    const message =
      'Node discovery needs distribution, but `RELEASE_DISTRIBUTION=none` turns it off, so no cluster forms. Set it to `name`.';
    return {
      id: 'distribution-off',
      message,
      place,
      others: relatedLocation(distribution.place, 'Distribution is turned off here.'),
      whyNoFix: 'Distribution may be turned off on purpose, and turning it on would connect nodes that run alone today.',
    };
  }
  if (distribution.value !== 'short' || !needsLongNames(dialer)) return undefined;
  const leftOut = leftOutSettingOf(node);
  if (leftOut && image?.facts.withoutRel) {
    const { end } = image.facts.withoutRel;
    const source = /(?:^|\s)(\S{0,200}?)mix\.(?:exs|\*)/.exec(image.text)?.[1]?.replace(/^\["|^\.\//, '') ?? '';
    return {
      id: 'rel-not-copied',
      message:
        'The image does not copy `rel/` before `mix release`, so the release has short names and no cluster forms. Add `COPY rel rel`.',
      place,
      fileToEdit: image.path,
      others: evidenceOfLeftOut(node, leftOut),
      fix: {
        title: 'Copy rel/ before the release is built',
        edits: [{ path: image.path, range: { start: end, end }, newText: `\nCOPY ${source}rel rel` }],
      },
    };
  }
  const isByName = dialer.host?.host === 'fqdn' || hostsOf(dialer).some((host) => hostKindOf([host]) === 'fqdn');
  const message =
    distribution.setBy === 'flag'
      ? 'Node discovery needs long names, but `-sname` gives the node a short one, so no cluster forms. Remove it and set `RELEASE_DISTRIBUTION=name`.'
      : `Discovery needs long names, but the release ${distribution.place ? 'is set' : 'defaults'} to short ones, so no cluster forms. Set \`RELEASE_DISTRIBUTION=name\` and \`RELEASE_NODE=${suggestedBasename(subject)}@<${isByName ? 'FQDN' : 'address'}>\`.`;
  const ignoredFlag = relatedLocation(node.start.flag('-name')?.place, 'The VM ignores this flag, since it prefers the short name.');
  const others = [...relatedLocation(distribution.place, 'Short names are set here.'), ...buildOf(node), ...ignoredFlag];
  const newScript = image?.facts.withoutRel ? undefined : resolvePath(node.release?.templates ?? 'rel', 'env.sh.eex');
  return {
    id: 'short-names',
    message,
    place,
    fileToEdit: distribution.place?.path ?? script?.path ?? newScript,
    others: others.length > 0 ? others : defaultNameLocation(subject),
  };
}

/** Whether this deployment enables the discovery, or a deployment file mentions the variable that does. */
export function isDiscoveryRequested(
  { node: { start }, project }: Pick<CheckContext, 'node' | 'project'>,
  dialer: DiscoveryDialer,
): boolean {
  const { condition, topology, hosts } = dialer.site;
  if (dialer.enabled.value === false || hosts?.nodes.length === 0) return false;
  if (!condition?.variable) return isIntendedToRun(dialer) || (!topology && start.variable('DNS_CLUSTER_QUERY') !== undefined);
  const { name, fallback = '', isCompared, accepts } = condition.variable;
  const turnsOn = (value: string): boolean =>
    !condition.mayBeNegated && (isCompared ? accepts.includes(value) : !/^(?:|false|0|off|no)$/i.test(value));
  const value = literalOf(start.lookUp(name));
  if (value !== undefined) return turnsOn(value || fallback);
  const isNamed = ({ path, text }: TextFile) => !isDevOrSamplePath(path) && text.split(/\W+/).includes(name);
  return turnsOn(fallback) || project.deploymentFiles.some(isNamed);
}

/** Returns a manual check for discovery on a node without distribution, in cases where the files do not prove that a cluster is wanted. */
function checkUndistributedNode(subject: CheckContext): readonly ManualCheck[] {
  const { node, peers, configured } = subject;
  const { distribution, mixStart } = node;
  // If a peer is explicitly distributed, this node may be a worker that deliberately stays out of the cluster.
  const isBesideNamed = peers.some((peer) => peer.distribution.place && /^(?:long|short)$/.test(peer.distribution.value ?? ''));
  const setsIt = ({ path, text }: TextFile) =>
    path !== distribution.place?.path && !isDevOrSamplePath(path) && text.includes('RELEASE_DISTRIBUTION');
  const isOffByDefault = distribution.isOffByDefault && !subject.project.deploymentFiles.some(setsIt);
  if ((distribution.value !== 'none' && !isOffByDefault) || isBesideNamed) return [];
  const dialer = node.dialers.find(
    (each) => (configured.includes(each) || each.finder.library === 'dns_cluster') && isDiscoveryRequested(subject, each),
  );
  if (!dialer) return [];
  const [cause, advice] = mixStart
    ? [
        'Mix starts the node without a name',
        `Start it with \`elixir --name ${suggestedBasename(subject)}@<address> -S mix …\`, or as a release.`,
      ]
    : [
        isOffByDefault
          ? '`RELEASE_DISTRIBUTION` defaults to `none` and no deployment file sets it'
          : '`RELEASE_DISTRIBUTION=none` turns it off',
        `Set it to \`name\`, and \`RELEASE_NODE\` to \`${suggestedBasename(subject)}@<address>\`.`,
      ];
  return [
    {
      id: 'not-distributed',
      strategy: dialer.site.module,
      message: `\`${dialer.site.module}\` needs distribution, but ${cause}, so no cluster forms. ${advice}`,
      place: placeOf(distribution.place ?? dialer.site),
      confirm: { command: commandOnNode(node, 'epmd -names'), expect: 'It lists the name of the node.' },
    },
  ];
}

/** Returns a related location for the default node name: the release's declaration, or else its build step or container. */
function defaultNameLocation(subject: CheckContext): Problem['others'] {
  const { image, container, release } = subject.node;
  const mix = { path: 'mix.exs' };
  const declared = release && (locateMatch(subject, mix, `${release.name}: [`) ?? locateMatch(subject, mix, `app: :${release.name}`));
  const built = image?.facts.release && { path: image.path, range: image.facts.release };
  return relatedLocation(declared ?? built ?? container?.place, 'By default a release has a short name: its own, at the hostname.');
}

/**
 * Erlang allows only letters, digits, `_` and `-` before the `@`. Other invalid characters are not matched, because they may be template
 * syntax.
 */
const invalidBasenameChars = /[./: +=,]/;

/** Returns characters that this part of a name is known to contain, such as `:` for an IPv6 address. */
const knownCharactersOf = (part: string | UnknownPart): string =>
  typeof part === 'string'
    ? part
    : (part.current?.text ?? (part.host === 'ipv6' ? ':' : part.hasDot || part.host === 'address' ? '.' : ''));

function checkNameValidity(subject: CheckContext, name: SymbolicNodeName, hasWrongMode: boolean): Problem | undefined {
  const { node } = subject;
  const { place } = node.name;
  if (!place || !node.isNameCertain) return undefined;
  const part = [name.base, name.host].find((each) => literalOf(each) === '');
  const variable = part && unknownPartsIn(part)[0]?.variable;
  if (part) {
    const isHost = part === name.host;
    // Another deployment of the same release may set the variable.
    const where = node.container ? ` in \`${node.container.place.path.split('/').at(-1)}\`` : '';
    const cause = variable === undefined ? `the ${isHost ? 'host' : 'basename'} is empty` : `nothing sets \`${variable}\`${where}`;
    return {
      id: 'empty-variable-in-name',
      message: `Invalid node name \`${displayText(name.base)}@${displayText(name.host)}\`: ${cause}, so the node does not boot. Set it, or use another value.`,
      place,
      others:
        variable === undefined
          ? []
          : relatedLocation(node.container?.place ?? finalStageLocation(node), 'The variables of the container are set here.'),
    };
  }
  const strings = (text: SymbolicText): string => text.filter((each) => typeof each === 'string').join('');
  const unexpanded = /\$[({]?\w+[)}]?/.exec(strings([...name.base, '@', ...name.host]))?.[0];
  // The image's entry point may expand a variable that the Dockerfile leaves unexpanded.
  if (unexpanded !== undefined && place.path !== node.container?.command?.place.path && place.path === node.image?.path) return undefined;
  if (unexpanded !== undefined) {
    const hint = node.container?.pod
      ? 'Use `$(NAME)`, below the entry that defines it.'
      : 'Set the name in `rel/env.sh.eex`, in double quotes.';
    const message = `Invalid node name: \`${unexpanded}\` is not expanded here, so no other node can reach this one. ${hint}`;
    return {
      id: 'invalid-node-name',
      message,
      place,
      others: relatedLocation(
        node.container?.variables.get(unexpanded.replace(/\W/g, ''))?.place ?? node.container?.place,
        'The variables of the container are set here.',
      ),
    };
  }
  const character = invalidBasenameChars.exec(name.base.map(knownCharactersOf).join(''))?.[0];
  if (character !== undefined) {
    const source = unknownPartsIn(name.base).find(({ current }) => invalidBasenameChars.test(current?.text ?? ''))?.current;
    const message = `Invalid node name: \`${character}\` is not allowed before the \`@\`, so the node does not boot. Use letters, digits, \`_\` and \`-\`.`;
    return {
      id: 'invalid-node-name',
      message,
      place,
      others: relatedLocation(source?.place, `The name gets \`${source?.text}\` from here.`),
    };
  }
  const { distribution } = node;
  const hasDot = !name.isHostImplied && (/^(?:ipv4|address)$/.test(hostKindOf(name.host)) || strings(name.host).includes('.'));
  if (hasWrongMode || distribution.value !== 'short' || !hasDot || !(distribution.place || node.isComplete)) return undefined;
  return {
    id: 'short-name-with-dot',
    message: 'Invalid node name: a short name cannot have a dot in its host, so the node does not boot. Set `RELEASE_DISTRIBUTION=name`.',
    place,
    others: distribution.place ? relatedLocation(distribution.place, 'Short names are set here.') : defaultNameLocation(subject),
  };
}

const finalStageLocation = ({ image }: Node): Place | undefined => {
  const stage = [...(image?.text.matchAll(/^FROM /gim) ?? [])].at(-1)?.index ?? -1;
  return image && stage >= 0 ? { path: image.path, range: { start: stage, end: stage + 4 } } : undefined;
};

function checkHostMatchesDiscovery(subject: CheckContext, name: SymbolicNodeName, dialer: DiscoveryDialer): Problem | undefined {
  const { node, peers } = subject;
  const wanted = dialer.host?.host;
  if (
    !wanted ||
    !isDiscoveryEnabled(dialer) ||
    !node.isNameCertain ||
    node.distribution.value !== 'long' ||
    !targetsOwnBasename(node, dialer)
  )
    return undefined;
  const differs = (host: SymbolicText): boolean => {
    const kind = hostKindOf(host);
    if (wanted === 'fqdn') return kind !== 'fqdn' && kind !== 'unknown';
    return isOneOf(kind, 'fqdn', 'hostname', 'loopback') || (host.length === 1 && unknownPartsIn(host)[0]?.isName === true);
  };
  if (!differs(name.host) || (!hasSeveralReplicas(node) && peers.some((peer) => !peer.name.value || !differs(peer.name.value.host))))
    return undefined;
  const own = `${displayText(name.base)}@${displayText(name.host)}`;
  const [noun, form] = wanted === 'fqdn' ? ['DNS names', 'its DNS name'] : ['IP addresses', 'its address'];
  return {
    id: 'host-differs',
    message: `Node name mismatch: discovery connects to ${noun} but the node is \`${own}\`, so nodes never connect. Name it after ${form}.`,
    fileToEdit: node.name.place?.path,
    place: placeOf(dialer.site),
    others: relatedLocation(
      node.name.place ?? node.distribution.place,
      `${node.name.place ? 'The node is named here.' : 'Long names are set here, without `RELEASE_NODE`.'} The host must be \`${dialer.host?.label}\`.`,
    ),
  };
}

const dotlessHostMessage = (host: string): string =>
  `Long node name without a dot: Erlang rejects the host \`${host}\`, so nodes never connect. Use an address, a name with a dot, or short names.`;

/** Reports a long node name whose host has no dot. The node boots and can connect to dotted hosts, but no node can connect to it. */
function checkDotlessHost(subject: CheckContext): readonly Problem[] {
  const { node, peers, configured, dialers } = subject;
  const { container } = node;
  const cluster = peers.filter((peer) => peer.release === node.release && peer.container?.place.path === container?.place.path);
  const alike = cluster.filter(
    ({ distribution, name }) => distribution.value === 'long' && name.value && hostKindOf(name.value.host) === 'hostname',
  );
  const isSeveral = alike.length > 1 || hasSeveralReplicas(node);
  const active = dialers.filter((dialer) => isDiscoveryEnabled(dialer) && !dialer.site.isCustom);
  // If several nodes have dotless hosts, no discovery can connect them, so it does not matter which one is enabled.
  const isProven =
    active.length > 0
      ? isSeveral || cluster.length === 1
      : isSeveral && container?.isSure && configured.length > 0 && node.family.value !== undefined;
  const [first = node] = container?.platform === 'compose' ? alike : [];
  if (!isProven || !first.name.value || !first.name.place) return [];
  return [
    {
      id: 'long-name-without-dot',
      message: dotlessHostMessage(displayText(first.name.value.host)),
      place: first.name.place,
      others: relatedLocation(first.distribution.place, 'Long names are set here.'),
    },
  ];
}

/** Reports node names that peers cannot connect to: a long name without a dot, or the same name on every replica. */
function checkNameReachable(subject: CheckContext, name: SymbolicNodeName): readonly Problem[] {
  const { node, dialers } = subject;
  const { place } = node.name;
  const active = dialers.filter((dialer) => isDiscoveryEnabled(dialer) && !dialer.site.isCustom);
  const isLong = node.distribution.value === 'long';
  if (!place || !node.isNameCertain) return [];
  if (isLong && hostKindOf(name.host) === 'hostname') return checkDotlessHost(subject);
  for (const dialer of isLong ? active : []) {
    const host = hostsOf(dialer).find((each) => /^[\w-]+$/.test(each) && each !== 'localhost');
    const list = dialer.site.hosts && { path: dialer.site.path, range: dialer.site.hosts.range };
    if (host === undefined || !list) continue;
    const others = relatedLocation(node.distribution.place, 'Long names are set here.');
    return [{ id: 'long-name-without-dot', message: dotlessHostMessage(host), place: list, others }];
  }
  const fixed = literalOf([...name.base, '@', ...name.host]);
  if (fixed === undefined || !hasSeveralReplicas(node) || !active.some((dialer) => dialer.finder.mechanism !== 'hosts')) return [];
  return [
    {
      id: 'same-node-name',
      message: `Duplicate node name: every replica is \`${fixed}\`, so they cannot connect to each other. Name each node after its address.`,
      place,
      others: relatedLocation(node.container?.replicas?.place, 'Several replicas run.'),
    },
  ];
}

function checkBasenameMatchesDiscovery(subject: CheckContext, name: SymbolicNodeName, dialer: DiscoveryDialer): Problem | undefined {
  const { node, peers } = subject;
  const { site, finder, basename } = dialer;
  const own = displayText(name.base);
  const named = node.name.place ? relatedLocation(node.name.place, 'The node is named here.') : defaultNameLocation(subject);
  if (!basename) {
    const isPerNode = unknownPartsIn(name.base).some(
      (hole) => hole.isName || hole.isRandom || hole.host || /^FLY_(?:MACHINE|ALLOC)_ID$/.test(hole.variable ?? ''),
    );
    if (finder.mechanism !== 'dns' || finder.basename || site.isCustom || !isDiscoveryEnabled(dialer) || !isPerNode) return undefined;
    const message = `Node name mismatch: discovery looks for its own basename, but \`${own}\` differs on each node, so nodes never connect. Use a fixed one.`;
    return { id: 'basename-differs', message, place: placeOf(site), others: named };
  }
  const option = site.options[finder.basename ?? ''];
  const wanted = displayText(basename);
  // If a variable enables the discovery and no file names the node, assume that the operator sets both.
  if (!option || !isComparableByDisplayText(basename) || wanted === '' || (!isIntendedToRun(dialer) && !node.name.place)) return undefined;
  const isCertain = node.isNameCertain && literalOf(basename) !== undefined;
  const isOwnGroup = isCertain && queriesOwnContainers(node, dialer);
  const isForOwnNodes =
    isOwnGroup || (isCertain && !site.isCustom && (isOwnName(subject, wanted) || isQueryNamedAfterApp(subject, dialer)));
  // `shop_admin` beside a topology that spells out `shop` is no slip, but the name of another application.
  const isSibling =
    !isForOwnNodes &&
    wanted.length > own.length &&
    subject.dialers.some((other) => other.basename && isDiscoveryEnabled(other) && targetsOwnBasename(node, other));
  // If another branch spells out this node's basename, this branch is for another platform.
  const isOtherBranch =
    !isOwnGroup &&
    dialer.condition !== undefined &&
    subject.dialers.some(
      (other) => other.basename && other.condition && other.condition !== dialer.condition && targetsOwnBasename(node, other),
    );
  if (isSibling || isOtherBranch) return undefined;
  const differs = ({ name: { value } }: Node): boolean => {
    if (!value || !isComparableByDisplayText(value.base) || displayText(value.base) === wanted) return false;
    return isSimilarName(displayText(value.base), wanted) || (isForOwnNodes && literalOf(value.base) !== undefined);
  };
  if (!peers.every(differs) || (!isOwnGroup && subject.connectsWithout(dialer))) return undefined;
  return {
    id: 'basename-differs',
    message:
      `Node name mismatch: discovery looks for \`${wanted}\` but the release uses \`${own}\`, so nodes never connect. Use the same name.`.replace(
        /\$\{(\w+)\}/g,
        '$$$1',
      ),
    place: placeOf(option),
    others: named,
  };
}

/** Reports a node name that changes between deploys while Mnesia's directory persists. Mnesia stores the name in its schema. */
function checkMnesiaNameStability(subject: CheckContext, name: SymbolicNodeName): readonly Problem[] {
  const { project, node } = subject;
  const entry = effectiveSettingOf(project.config, 'mnesia', ['dir']);
  const flag = node.start.flag('-mnesia dir');
  const value = entry?.evaluated;
  const read = envVariableReadBy(value);
  const variable = read && literalOf(withDefaults(node.start.lookUp(read)));
  const directory = flag
    ? literalOf(flag.value)?.replace(/["']/g, '')
    : variable || textOf(value?.kind === 'unknown' ? value.fallback : value);
  const volume = node.container?.volumes.find((each) => `${directory}/`.startsWith(`${each.directory.replace(/\/$/, '')}/`));
  const unstable = unknownPartsIn([...name.base, ...name.host]).find((hole) => hole.changes);
  const place = flag?.place ?? entry;
  if (!place || !volume || !unstable || !node.isNameCertain) return [];
  return [
    {
      id: 'name-changes-with-disk-state',
      message: `Mnesia's directory outlives a deploy but the node name changes with \`${unstable.label}\`, so its tables do not load. Use a stable name.`,
      place: placeOf(place),
      others: [
        ...relatedLocation(node.name.place, 'The node is named here.'),
        ...relatedLocation(volume.place, 'The directory is on this volume.'),
      ],
    },
  ];
}

function* manualNameChecks({ node, dialers }: CheckContext): Iterable<ManualCheck> {
  const { name, distribution } = node;
  const holes = name.value ? unknownPartsIn([...name.value.base, ...name.value.host]) : [];
  if (name.place && holes.some((hole) => hole.variable === 'FLY_IMAGE_REF' && !hole.current && !hole.hasDot)) {
    yield {
      id: 'image-ref-in-name',
      message:
        'The node name contains a part of `FLY_IMAGE_REF`. If you deploy with an `--image-label` that has no dash, that part includes `/` and `:`, and the node does not boot.',
      place: name.place,
      confirm: { command: 'fly image show', expect: 'The tag has a dash, and only letters and digits after the last one.' },
    };
  }
  const dialer = dialers.find((each) => each.site.topology || isDiscoveryEnabled(each));
  if (!dialer || distribution.value === 'none') return;
  const unknown = distribution.value === undefined ? distribution : name.value === undefined ? name : undefined;
  const isAssumed =
    !node.container &&
    dialer.host !== undefined &&
    !name.place &&
    !(distribution.value === 'short' && node.image?.facts.release && isIntendedToRun(dialer) && needsLongNames(dialer));
  if (unknown || isAssumed) {
    const wanted = dialer.host
      ? `The nodes that discovery looks for must have long names like \`${displayText(withDefaults(dialer.basename ?? ['<basename>']))}@${dialer.host.label}\``
      : 'The nodes must be able to reach each other by name';
    yield {
      id: 'names-unknown',
      message: `Could not work out the node's name: ${unknown?.reason ?? 'did not find `RELEASE_NODE`'}. ${wanted}, or no cluster forms.`,
      place: unknown?.place ?? placeOf(dialer.site),
      confirm: {
        command: rpcCommandFor(node, '{node(), Node.list()}'),
        expect: 'The name has the form that discovery connects to, and the list has the other nodes.',
      },
    };
  }
  const open = holes.find((hole) => (hole.isFree || hole.unread) && !hole.isSet && !hole.fallback?.length && hole.variable);
  if (open?.variable && name.place && name.value) {
    const isWhole = [name.value.base, name.value.host].some(
      (part) =>
        part.includes(open) &&
        part.every((each) => (typeof each === 'string' ? each === '' : each.isEmpty || each.variable === open.variable)),
    );
    const consequence = isWhole ? 'the node does not boot' : 'the name is incomplete, and other nodes may not reach this one';
    yield {
      id: 'variable-in-name',
      message: `The node name uses \`${open.variable}\`, and ${open.unread?.reason ?? 'no value for it was found'}. If it is empty, ${consequence}.`,
      place: name.place,
      confirm: { command: commandOnNode(node, `printenv ${open.variable}`), expect: 'It prints a value.' },
    };
  }
}
