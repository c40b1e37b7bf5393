/** Converts the analysed nodes to the wizard's `ReleaseSetup`. */
import type {
  Discovery,
  ElixirPin,
  FilePlace,
  HostForm,
  ReleaseContainer,
  ReleaseNode,
  ReleasePod,
  ReleaseSetup,
} from '../../libraries/release-setup';
import { lineAt, lineStarts, type Place } from '../../text/positions';
import { replicaCountsOf } from '../platforms/compose';
import { containersIn } from '../platforms/containers';
import { type DocumentNode, entriesAt, itemsAt, nodeAtPath, textAt, textsAt } from '../platforms/documents';
import { autoscalerOf, kindOfResource, nameOfResource, podTemplateOf, resourcesOfFile, resourcesOfKind } from '../platforms/kubernetes';
import { readToolVersions } from '../platforms/release';
import { commandFlagsVariable } from '../platforms/shell';
import { displayText, literalOf, type SymbolicText, unknownPartsIn, withDefaults } from '../platforms/values';
import { type Pod, resolvePath, variablesIn } from '../platforms/workload';
import type { ProjectFacts } from '../project';
import { startsNoTopology } from '../topologies';
import { isDevelopmentService, isForDevelopment } from './deployed-nodes';
import { formationOf, nodesOf, projectDiscoverySites } from './formation';
import { imageContentsOf } from './image-contents';
import { selectsOwnPods } from './kubernetes-discovery';
import { selectorMatches, selectorOf } from './kubernetes-selectors';
import type { HostKind } from './model';
import { isDiscoveryRequested } from './names';
import { sharedPortOf } from './network';
import { type DiscoveryDialer, hostKindOf, type Node, nodeOf, resolveSymbolicValue } from './node';
import { runsOneOffCommand } from './problem';
import { findsPeers, identityOf, imageInNameOf, isShownToRun, unsetVariablesOf } from './release-evidence';
import { flyPortOf, hasUnknownVolumes, idleStopOf, ownVolumesOf, rolloutOf } from './release-rollout';

const hostForms: Partial<Record<HostKind, HostForm>> = {
  ipv4: 'address',
  ipv6: 'address',
  address: 'address',
  hostname: 'short',
  fqdn: 'long',
};

/** Only text that needs no escaping in generated files. */
const plain = (text: string | undefined): string | undefined => /^[\w./@-]+$/.exec(text ?? '')?.[0];
const plainValue = (text: SymbolicText | undefined): string | undefined => plain(literalOf(withDefaults(text ?? [])));

/** Phoenix puts `bin/server` beside the release's own script. A relative path holds only in the image's working directory. */
function executableOf({ container, image, release }: Node): string | undefined {
  const commands = [container?.entrypoint, container?.command, ...(image?.facts.commands ?? [])];
  const words = commands.flatMap((command) => command?.words.join(' ').split(/[\s;"']+/) ?? []);
  const path = plain(words.find((word) => [release?.name, 'server'].some((name) => `/${word}`.endsWith(`/bin/${name}`))));
  return release && path && (path.startsWith('/') || !words.includes('cd')) ? path.replace(/\/server$/, `/${release.name}`) : undefined;
}

/** A script's last assignment may only keep an earlier one. The one that counts reads the variables that are in the name. */
function assignmentOf({ script, name }: Node, last: Place): Place {
  const variables = unknownPartsIn([...(name.value?.base ?? []), ...(name.value?.host ?? [])]).flatMap(({ variable }) => variable ?? []);
  const settings = script?.path === last.path ? script.facts.settings.filter((one) => one.name === 'RELEASE_NODE') : [];
  const [reading, another] = settings.filter(({ value }) => variables.some((variable) => value.includes(variable)));
  return reading && !another ? { path: last.path, range: reading.range } : last;
}

function starterOf({ dependencies }: ProjectFacts, { mixStart, script, start }: Node): ReleaseNode['startedBy'] {
  if (mixStart || ['-name', '-sname'].some((flag) => start.flag(flag)?.holder === commandFlagsVariable)) return 'mix';
  return dependencies.has('distillery') && !script ? 'distillery' : 'release';
}

/**
 * Doctor's best guess counts too if it is a workload that names an Erlang node, or whose pods discovery selects. A lone Compose service may
 * be for a laptop.
 */
function isProduction(node: Node): boolean {
  const { container, name, dialers } = node;
  if (container?.platform === 'compose') return container.isSure && !isForDevelopment(node);
  if (!container?.pod || container.isSure) return container?.isSure ?? false;
  const { pod, place } = container;
  return name.place?.path === place.path || dialers.some((dialer) => literalOf(dialer.query ?? []) && selectsOwnPods(pod, dialer));
}

function cookieSourceOf(node: Node, peers: readonly Node[], startedBy: ReleaseNode['startedBy']): ReleaseNode['cookieSource'] {
  const { cookie, container, start } = node;
  if (!cookie.value || cookie.value === 'variable' || start.loaded) return undefined;
  if (startedBy !== 'release' && (startedBy !== 'mix' || cookie.origin !== '`-setcookie`')) return undefined;
  if (!isProduction(node) && container?.variables.has('RELEASE_COOKIE')) return undefined;
  // The text beside a secret, such as the release's version, may change.
  if (cookie.value === 'secret' && unknownPartsIn(node.cookieText).some((hole) => !hole.isSecret && !hole.isEmpty)) return undefined;
  const keyOf = (one: Node) => `${one.cookie.value === 'secret' && one.cookie.origin} ${displayText(withDefaults(one.cookieText))}`;
  return cookie.value === 'build' || peers.every((peer) => keyOf(peer) === keyOf(node)) ? cookie.value : undefined;
}

function elixirPinsOf(project: ProjectFacts, nodes: readonly Node[]): readonly ElixirPin[] {
  const tools = readToolVersions(project.textOf('.tool-versions') ?? '');
  const pinsOf = (path: string, elixir: string | undefined, otp: string | undefined): readonly ElixirPin[] => [
    ...(elixir ? [{ path, version: elixir }] : []),
    ...(otp ? [{ path, version: otp, isOtp: true as const }] : []),
  ];
  return [
    ...nodes.flatMap(({ image }) => image?.facts.versions.flatMap(({ elixir, otp }) => pinsOf(image.path, elixir, otp)) ?? []),
    ...pinsOf('.tool-versions', tools.get('elixir')?.version, tools.get('erlang')?.version),
  ];
}

/** An anchor is defined before its use. */
const inheritedKeysOf = (service: DocumentNode, { path, range }: Place): readonly string[] =>
  entriesAt(service).flatMap(([key, { place }]) => (place.path === path && place.range.start < range.start ? key : []));

/** `relative` converts a path of the project to one from the wizard's folder. */
export function releaseSetupOf(project: ProjectFacts, relative: (path: string) => string): ReleaseSetup {
  const pathOf = (place: Pick<Place, 'path'> | undefined) => place && relative(place.path);
  const locate = ({ path, range }: Place): FilePlace => ({
    path: relative(path),
    line: lineAt(lineStarts(project.textOf(path) ?? ''), range.start) + 1,
  });
  const [nodes, files, formation] = [nodesOf(project), project.deploymentFiles, formationOf(project)];
  const leftOut = (formation.deployments[0]?.leftOut ?? []).filter(({ path }) => !/[.-]lock\b/.test(path));
  const isLoneService = (node: Node) =>
    node.container?.platform === 'compose' &&
    !node.container.isSure &&
    !isDevelopmentService(node) &&
    !leftOut.some(({ reason }) => reason === 'format');
  const peersOf = ({ environment, container, release }: Node) =>
    nodes.filter(
      (one) =>
        one.environment === environment &&
        one.release === release &&
        one.container?.platform === container?.platform &&
        !runsOneOffCommand(one.container),
    );

  function releaseNodeOf(node: Node): ReleaseNode {
    const { release, start, name, distribution, family, cookie, image, container } = node;
    const named = name.value ? (distribution.value === 'none' ? undefined : name.place) : start.variable('RELEASE_NODE')?.place;
    const moded = pathOf(distribution.value && !node.mixStart ? distribution.place : start.variable('RELEASE_DISTRIBUTION')?.place);
    const startedBy = starterOf(project, node);
    const imageInName = imageInNameOf(node);
    const sharedPort = startedBy === 'release' ? sharedPortOf(node) : undefined;
    // Doctor fills in the name of the Fly app, but staging has another.
    const isPerApp = /FLY_APP_NAME[^@\n]{0,80}@/.test(project.textOf(name.place?.path ?? '') ?? '');
    // A topology that nothing starts yet counts, since the wizard adds its supervisor.
    const { dialers } = node.dialers.length > 0 ? node : nodeOf(project, node, projectDiscoverySites(project));
    const form = hostForms[hostKindOf(name.value?.host ?? [])] ?? 'unknown';
    // The script may select IPv6 under a condition that the files leave open. It must not get a second flag.
    const mayBeIpv6 = !family.value && node.script?.facts.settings.some((one) => one.name === '-proto_dist' && /^inet6/.test(one.value));
    return {
      release: release?.name,
      foreignApps: release?.foreignApps,
      script: relative(resolvePath(release?.templates ?? 'rel', 'env.sh.eex')),
      scriptIgnoredBy: pathOf(node.mixStart ?? (image?.facts.withoutRel && !node.script ? image : undefined)),
      image: imageContentsOf(project, node, relative),
      startedBy,
      isComplete: node.isComplete,
      executable: executableOf(node),
      name: named && {
        ...locate(assignmentOf(node, named)),
        isInWrapper: node.wrappers.some(({ path }) => path === named.path),
        basename: isPerApp ? undefined : plainValue(name.value?.base),
        host: form,
      },
      identity: identityOf(node),
      distribution: moded ? { path: moded, mode: distribution.value } : undefined,
      ipv6: pathOf(family.value === 'ipv6' ? family.place : mayBeIpv6 ? node.script : undefined),
      cookie: cookie.place && locate(cookie.place),
      cookieSource: cookieSourceOf(node, peersOf(node), startedBy),
      variables: start.names.flatMap((key) =>
        [start.variable(key), container?.variables.get(key)].flatMap((one) => (one ? [[key, relative(one.place.path)] as const] : [])),
      ),
      directories: Object.fromEntries(
        start.names.flatMap((key) => {
          const value = key.endsWith('_DIR') ? plainValue(start.lookUp(key)) : undefined;
          return value?.startsWith('/') ? [[key, value]] : [];
        }),
      ),
      listed: displayText(withDefaults(start.lookUp('CLUSTER_NODES')))
        .split(/[\s,]/)
        .filter((one) => one.includes('@')),
      remarks: [...formation.contradictions, ...formation.checks]
        .filter(({ deployments }) => deployments.includes(nodes.indexOf(node)))
        .map((one) => ({ id: one.id, text: one.message, place: locate(one.place), ...('confirm' in one && { confirm: one.confirm }) })),
      discovery: dialers.filter(({ finder }) => finder.mechanism !== 'runners').map((dialer) => discoveryOf(node, dialer)),
      container: isProduction(node) ? containerOf(node) : undefined,
      loneService: isLoneService(node) ? containerOf(node) : undefined,
      sharedPort: sharedPort && locate(sharedPort.min.place),
      imageInName: imageInName && locate(imageInName),
    };
  }

  function discoveryOf(node: Node, dialer: DiscoveryDialer): Discovery {
    const { start } = node;
    const { site, finder, host, basename, query, option } = dialer;
    const unset = { ...start, lookUp: (variable: string) => [{ label: variable, variable }] };
    const source = resolveSymbolicValue(project, unset, site.options.query?.value ?? []);
    const byHost = host?.host === 'address' ? 'address' : host?.label.startsWith('<pod>') ? 'pod' : 'unknown';
    return {
      library: site.topology ? 'libcluster' : finder.library === 'dns_cluster' ? 'dns_cluster' : 'other',
      dials: finder.isAnnounced ? 'any' : finder.mechanism === 'hosts' ? 'list' : byHost,
      strategy: site.module,
      isByAddress: finder.byAddress === true && byHost !== 'pod',
      ...locate(site),
      hosts: dialer.hosts,
      unset: unsetVariablesOf(project, node, dialer),
      runs: isShownToRun(project, node, dialer),
      isRequested: isDiscoveryRequested({ node, project }, dialer),
      isUnstarted: Boolean(site.topology) && startsNoTopology(project),
      findsPeers: findsPeers(node, dialer),
      basename: plainValue(basename),
      service: /^[a-z\d-]+(?=$|\..*\bsvc\b)/.exec(displayText(withDefaults(option('kubernetes_service_name') ?? query ?? [])))?.[0],
      mayBeSet: unknownPartsIn(query ?? []).some(({ unread, fallback }) => unread && !fallback),
      variable: source.length === 1 ? unknownPartsIn(source).find(({ fallback }) => !fallback)?.variable : undefined,
    };
  }

  function containerOf(node: Node): ReleaseContainer | undefined {
    const { container } = node;
    if (!container) return undefined;
    const { platform, environment, place, names, hostname, replicas, pod, service } = container;
    const autoscaler = pod && autoscalerOf(pod.bundle, pod.workload);
    const idleStop = idleStopOf(project, container);
    const { place: ofRollout = place, ...rollout } = rolloutOf(project, container);
    const networks = [...textsAt(service, 'networks'), ...entriesAt(service, 'networks').map(([name]) => name)];
    const isScaled = service !== undefined && replicaCountsOf(service).length > 0;
    return {
      platform,
      environment,
      ...locate(place),
      name: pod ? writtenIn(place, nodeAtPath(pod.workload, 'metadata', 'name')) : plain(names[0]),
      hostname: plainValue([hostname]),
      isOpen: container.isOpen === true || pod?.bundle.unread !== undefined || nodeAtPath(service, 'extends') !== undefined,
      replicas: replicas?.min ?? (service && !isScaled ? 1 : undefined),
      maxReplicas: replicas?.max,
      autoscalerPlace: autoscaler && locate(autoscaler.place),
      isKeda: autoscaler !== undefined && kindOfResource(autoscaler) === 'ScaledObject',
      idleStop: idleStop && locate(idleStop),
      rollout: { ...rollout, place: locate(ofRollout) },
      volumes: ownVolumesOf(
        container,
        nodes.flatMap((one) => (one.environment === environment && one.container) || []),
      ).flatMap((directory) => plain(directory) ?? []),
      hasUnknownVolumes: hasUnknownVolumes(container),
      isCloudFormation: container.isCloudFormation === true,
      pod: pod && podOf(pod, place),
      service: service && {
        networks: nodeAtPath(service, 'network_mode') ? [] : networks.length > 0 ? networks : ['default'],
        listsVariables: nodeAtPath(service, 'environment')?.items !== undefined,
        inherited: inheritedKeysOf(service, place),
      },
      port: flyPortOf(project, container),
    };
  }

  /** A value as the file has it. One that a chart or an overlay supplies can differ in each installation. */
  function writtenIn({ path }: Place, value: DocumentNode | undefined): string | undefined {
    const source = value?.place.path === path ? project.textOf(path)?.slice(value.place.range.start, value.place.range.end) : undefined;
    return source === textAt(value) ? plain(source) : undefined;
  }

  function podOf({ bundle, workload, labels, container }: Pod, place: Place): ReleasePod {
    const serviceName = plain(textAt(workload, 'spec', 'serviceName'));
    const selector = entriesAt(nodeAtPath(workload, 'spec', 'selector', 'matchLabels') ?? labels).map(([key, value]) => [
      plain(key),
      writtenIn(place, value),
    ]);
    const headless = resourcesOfKind(bundle, 'Service')
      .filter((one) => textAt(one, 'spec', 'clusterIP') === 'None' && plain(nameOfResource(one)))
      .find((one) =>
        serviceName ? nameOfResource(one) === serviceName : selectorMatches(selectorOf(nodeAtPath(one, 'spec', 'selector')), labels),
      );
    const fields = variablesIn(nodeAtPath(container, 'env')).map(({ name, item }) => [
      textAt(item, 'valueFrom', 'fieldRef', 'fieldPath'),
      plain(name),
    ]);
    const replicas = nodeAtPath(workload, 'spec', 'replicas');
    return {
      kind: kindOfResource(workload),
      container: plain(textAt(container, 'name')),
      namespace: writtenIn(place, nodeAtPath(workload, 'metadata', 'namespace')),
      serviceName,
      isParallel: textAt(workload, 'spec', 'podManagementPolicy') === 'Parallel',
      hasSuppliedReplicas: replicas !== undefined && writtenIn(place, replicas) === undefined,
      labels: selector.length > 0 && selector.flat().every(Boolean) ? Object.fromEntries(selector) : undefined,
      fields: Object.fromEntries(fields.filter((entry) => entry.every(Boolean))),
      headless: headless && {
        path: relative(headless.place.path),
        name: nameOfResource(headless),
        isEarly: textAt(headless, 'spec', 'publishNotReadyAddresses') === 'true',
        hasPorts: itemsAt(headless, 'spec', 'ports').length > 0,
      },
    };
  }

  const resources = files.flatMap(({ kind, path, text }) => (kind === 'yaml' ? resourcesOfFile(path, text) : []));
  const bundled = nodes.flatMap(({ container }) => container?.pod?.bundle.resources ?? []);
  const forCompose = files.filter(({ kind, text }) => kind === 'image' || (kind === 'yaml' && /^services:/m.test(text)));
  const names = [...project.releases, ...project.apps].map(({ name }) => name);
  const services = containersIn(forCompose, names, project.root.slice(project.root.lastIndexOf('/') + 1));
  const isTied = nodes.some(isProduction);
  const unused = [
    ...leftOut.filter(({ reason }) => reason === 'format' || (reason === 'unmatched' && !isTied)),
    ...nodes.flatMap(({ container }) => (isTied ? [] : (container?.place ?? []))),
  ];
  const evaluated = nodes.flatMap(({ container, script }) => [container?.place.path, script?.path]);
  const mentioned = files.flatMap(({ path, text }) =>
    evaluated.includes(path) ? [] : (text.replace(/^[ \t]*#.*/gm, '').match(/\b(?:CLUSTER_\w+|POD_NAMESPACE|[A-Z_]+_DIR)\b/g) ?? []),
  );
  return {
    nodes: nodes.filter(({ container }) => !runsOneOffCommand(container)).map(releaseNodeOf),
    paths: files.map(({ path }) => relative(path)),
    ignoredPaths: [...project.ignored].map(relative),
    imagePaths: files.flatMap(({ kind, path }) => (kind === 'image' ? relative(path) : [])),
    mentioned: [...new Set(mentioned)],
    unparsedPaths: leftOut.filter(({ reason }) => reason === 'unreadable').map(({ path }) => relative(path)),
    unusedPaths: [...new Set(unused.map(({ path }) => relative(path)))],
    elixirPins: elixirPinsOf(project, nodes).map((pin) => ({ ...pin, path: relative(pin.path) })),
    releases: project.releases.map(({ name, foreignApps = [] }) => ({ name, foreignApps })),
    composePaths: services.map(({ place }) => relative(place.path)),
    hasWorkloads: [...bundled, ...resources].some(podTemplateOf),
    services: [...new Set([...bundled, ...resources].filter((one) => kindOfResource(one) === 'Service').map(nameOfResource))],
  };
}
