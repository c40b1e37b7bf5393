/** Converts the analysed nodes to the wizard's `ReleaseSetup`. */
import type {
  Discovery,
  ElixirPin,
  HostForm,
  ReleaseContainer,
  ReleaseNode,
  ReleasePod,
  ReleaseSetup,
} from '../../libraries/release-setup';
import { lineAt, lineStarts, type Place } from '../../text/positions';
import { containersIn } from '../platforms/containers';
import { type DocumentNode, entriesAt, itemsAt, nodeAtPath, textAt } from '../platforms/documents';
import { autoscalerOf, kindOfResource, nameOfResource, podTemplateOf, resourcesOfFile, resourcesOfKind } from '../platforms/kubernetes';
import { readToolVersions } from '../platforms/release';
import { displayText, literalOf, type SymbolicText, unknownPartsIn, withDefaults } from '../platforms/values';
import { type Pod, resolvePath, variablesIn } from '../platforms/workload';
import type { ProjectFacts } from '../project';
import { isForDevelopment } from './deployed-nodes';
import { formationOf, nodesOf, projectDiscoverySites } from './formation';
import { selectorMatches, selectorOf } from './kubernetes-selectors';
import type { HostKind } from './model';
import { type DiscoveryDialer, hostKindOf, type Node, nodeOf, resolveSymbolicValue } from './node';
import { runsOneOffCommand } from './problem';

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

function linesNaming({ script, wrappers, name, start }: Node): readonly number[] {
  const place = name.value ? name.place : start.variable('RELEASE_NODE')?.place;
  const file = [script, ...wrappers].find((one) => one?.path === place?.path);
  const starts = lineStarts(file?.text ?? '');
  return file?.facts.settings.filter((one) => one.name === 'RELEASE_NODE').map(({ range }) => lineAt(starts, range.start) + 1) ?? [];
}

function elixirPinsOf(project: ProjectFacts, nodes: readonly Node[]): readonly ElixirPin[] {
  const tool = readToolVersions(project.textOf('.tool-versions') ?? '').get('elixir');
  const ofImages = nodes.flatMap(
    ({ image }) => image?.facts.versions.flatMap(({ elixir }) => (elixir ? { path: image.path, version: elixir } : [])) ?? [],
  );
  return tool ? [...ofImages, { path: '.tool-versions', version: tool.version }] : ofImages;
}

/** `relative` converts a path of the project to one from the wizard's folder. */
export function releaseSetupOf(project: ProjectFacts, relative: (path: string) => string): Omit<ReleaseSetup, 'doubts'> {
  const pathOf = (place: Pick<Place, 'path'> | undefined) => place && relative(place.path);

  function releaseNodeOf(node: Node): ReleaseNode {
    const { release, start, name, distribution, family, cookie, image, container } = node;
    const named = pathOf(name.value ? (distribution.value === 'none' ? undefined : name.place) : start.variable('RELEASE_NODE')?.place);
    const moded = pathOf(distribution.value && !node.mixStart ? distribution.place : start.variable('RELEASE_DISTRIBUTION')?.place);
    const [basename, host] = [plainValue(name.value?.base), plainValue(name.value?.host)];
    const hostText = displayText(name.value?.host ?? []);
    // Doctor fills in the name of the Fly app, but staging has another.
    const isPerApp = /FLY_APP_NAME[^@\n]{0,80}@/.test(project.textOf(name.place?.path ?? '') ?? '');
    // A topology that nothing starts yet counts, since the wizard adds its supervisor.
    const { dialers } = node.dialers.length > 0 ? node : nodeOf(project, node, projectDiscoverySites(project));
    const form = hostForms[hostKindOf(name.value?.host ?? [])] ?? 'unknown';
    // The script may select IPv6 under a condition that the files leave open. It must not get a second flag.
    const mayBeIpv6 = !family.value && node.script?.facts.settings.some((one) => one.name === '-proto_dist' && /^inet6/.test(one.value));
    return {
      release: release?.name,
      script: relative(resolvePath(release?.templates ?? 'rel', 'env.sh.eex')),
      scriptIgnoredBy: pathOf(node.mixStart ?? (image?.facts.withoutRel && !node.script ? image : undefined)),
      mixStart: pathOf(node.mixStart),
      executable: executableOf(node),
      name: named
        ? {
            path: named,
            lines: linesNaming(node),
            basename: isPerApp ? undefined : basename,
            host: form,
            hostText,
            literal: basename && host && `${basename}@${host}`,
          }
        : undefined,
      distribution: moded ? { path: moded, mode: distribution.value } : undefined,
      ipv6: pathOf(family.value === 'ipv6' ? family.place : mayBeIpv6 ? node.script : undefined),
      cookie: cookie.place && { path: relative(cookie.place.path), isSure: cookie.value !== undefined },
      variables: start.names.flatMap((key) =>
        [start.variable(key), container?.variables.get(key)].flatMap((one) => (one ? [[key, relative(one.place.path)] as const] : [])),
      ),
      listedCount: displayText(start.lookUp('CLUSTER_NODES')).split('@').length - 1,
      discovery: dialers.filter(({ finder }) => finder.mechanism !== 'runners').map((dialer) => discoveryOf(node, dialer)),
      container: containerOf(node),
    };
  }

  function discoveryOf({ start }: Node, { site, finder, host, basename, query, option }: DiscoveryDialer): Discovery {
    const unset = { ...start, lookUp: (variable: string) => [{ label: variable, variable }] };
    const source = resolveSymbolicValue(project, unset, site.options.query?.value ?? []);
    const byHost = host?.host === 'address' ? 'address' : host?.label.startsWith('<pod>') ? 'pod' : 'unknown';
    return {
      library: site.topology ? 'libcluster' : finder.library === 'dns_cluster' ? 'dns_cluster' : 'other',
      dials: finder.isAnnounced ? 'any' : finder.mechanism === 'hosts' ? 'list' : byHost,
      path: relative(site.path),
      basename: plainValue(basename),
      service: /^[a-z\d-]+(?=$|\..*\bsvc\b)/.exec(displayText(withDefaults(option('kubernetes_service_name') ?? query ?? [])))?.[0],
      mayBeSet: unknownPartsIn(query ?? []).some(({ unread, fallback }) => unread && !fallback),
      variable: source.length === 1 ? unknownPartsIn(source).find(({ fallback }) => !fallback)?.variable : undefined,
    };
  }

  function containerOf(node: Node): ReleaseContainer | undefined {
    const { container } = node;
    // A lone Compose service is identified too. Doctor doubts only that it is production.
    if (!container || (container.platform === 'compose' ? isForDevelopment(node) : !container.isSure)) return undefined;
    const { platform, environment, place, names, hostname, variables, replicas, volumes, pod } = container;
    const claims = itemsAt(pod?.workload, 'spec', 'volumeClaimTemplates').map(nameOfResource);
    const mount = itemsAt(pod?.container, 'volumeMounts').find((one) => claims.includes(textAt(one, 'name') ?? ''));
    return {
      platform,
      environment,
      path: relative(place.path),
      name: pod ? writtenIn(place, nodeAtPath(pod.workload, 'metadata', 'name')) : plain(names[0]),
      hostname: plainValue([hostname]),
      nodeName: plainValue(variables.get('RELEASE_NODE')?.value),
      replicas: replicas?.min,
      maxReplicas: replicas?.max,
      autoscaler: pathOf(pod && autoscalerOf(pod.bundle, pod.workload)?.place),
      volume: plain(pod ? textAt(mount, 'mountPath') : volumes[0]?.directory),
      pod: pod && podOf(pod, place),
    };
  }

  /** A value as the file has it. One that a chart or an overlay supplies can differ in each installation. */
  function writtenIn({ path }: Place, value: DocumentNode | undefined): string | undefined {
    const source = value?.place.path === path ? project.textOf(path)?.slice(value.place.range.start, value.place.range.end) : undefined;
    return source === textAt(value) ? plain(source) : undefined;
  }

  function podOf({ bundle, workload, spec, labels, container }: Pod, place: Place): ReleasePod {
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
    return {
      kind: kindOfResource(workload),
      container: plain(textAt(container, 'name')),
      namespace: writtenIn(place, nodeAtPath(workload, 'metadata', 'namespace')),
      serviceName,
      labels: selector.length > 0 && selector.flat().every(Boolean) ? Object.fromEntries(selector) : undefined,
      keys: [...entriesAt(container), ...entriesAt(spec, 'securityContext')].map(([key]) => key),
      fields: Object.fromEntries(fields.filter((entry) => entry.every(Boolean))),
      headless: headless && {
        path: relative(headless.place.path),
        name: nameOfResource(headless),
        isEarly: textAt(headless, 'spec', 'publishNotReadyAddresses') === 'true',
        hasPorts: itemsAt(headless, 'spec', 'ports').length > 0,
      },
    };
  }

  const [nodes, files] = [nodesOf(project), project.deploymentFiles];
  const forCompose = files.filter(({ kind, text }) => kind === 'image' || (kind === 'yaml' && /^services:/m.test(text)));
  const names = [...project.releases, ...project.apps].map(({ name }) => name);
  const services = containersIn(forCompose, names, project.root.slice(project.root.lastIndexOf('/') + 1));
  const leftOut = formationOf(project).deployments[0]?.leftOut ?? [];
  return {
    nodes: nodes.filter(({ container }) => !runsOneOffCommand(container)).map(releaseNodeOf),
    paths: files.map(({ path }) => relative(path)),
    unparsedPaths: leftOut.filter(({ reason }) => reason === 'unreadable').map(({ path }) => relative(path)),
    elixirPins: elixirPinsOf(project, nodes).map((pin) => ({ ...pin, path: relative(pin.path) })),
    composePaths: services.map(({ place }) => relative(place.path)),
    hasWorkloads:
      nodes.some(({ container }) => container?.pod) ||
      files.some(({ kind, path, text }) => kind === 'yaml' && resourcesOfFile(path, text).some(podTemplateOf)),
  };
}
