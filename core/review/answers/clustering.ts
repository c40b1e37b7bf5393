/** The "Clustering strategy" answer: how nodes discover each other, with advice for the cluster's size and network. */

import { fullMeshLimit, meshConnections } from '../../libraries/erlang';
import { packageOf } from '../../libraries/functions';
import { shortStrategy } from '../../libraries/libcluster';
import { neverConnecting } from '../../libraries/others';
import { dnsClusterPackage } from '../../libraries/phoenix';
import { isInProduction } from '../../project/environment';
import { secondNodeAdvice } from '../../project/formation/rows';
import { backtickedName } from '../../text/markdown';
import { joinWithAnd, lowercaseFirst } from '../../text/words';
import type { ReviewedCluster, ReviewFacts } from '../facts';
import { type Answer, type Point, placeOf } from '../points';
import { signText } from '../prose';

export function clusteringAnswer({ cluster, scope }: ReviewFacts): Answer {
  const [summary, points] = cluster.evidence === 'signs' ? describeCluster(cluster) : describeUnclustered(cluster);
  const unread = [
    ...scope.uncovered.filter(({ name }) => !neverConnecting.test(name)),
    ...scope.wrappers.filter(({ name, isPresumed }) => !isPresumed && !scope.uncovered.some((each) => each.name === name)),
    ...scope.pathDependencies.filter(({ isRead }) => !isRead),
  ];
  const isOpen = unread.length > 0 && cluster.discovery.every(({ state }) => state === 'not started') && cluster.declared !== false;
  const text = `Not read, and may connect nodes: ${joinWithAnd(unread.map(({ name }) => backtickedName(name)))}.`;
  const advice = lacksDiscovery(cluster) ? ` ${secondNodeAdvice}` : '';
  return {
    id: 'clustering-strategy',
    title: 'Clustering strategy',
    brief: { text: cluster.evidence === 'signs' ? briefOf(cluster) : summary },
    summary: summary + advice,
    points: [...(isOpen ? [{ text, at: unread.map(placeOf) }] : []), ...points],
  };
}

/** Whether this is an application in which nothing connects nodes, and which is not declared to be a cluster or a single node. */
const lacksDiscovery = (cluster: ReviewedCluster): boolean =>
  cluster.declared === undefined &&
  cluster.evidence !== 'package' &&
  !cluster.package &&
  !transportOf(cluster) &&
  cluster.connects.length + cluster.discovery.length === 0;

type SummaryAndPoints = readonly [summary: string, points: readonly Point[]];

function describeUnclustered({ evidence, declared, signs, replicas }: ReviewedCluster): SummaryAndPoints {
  if (declared === false) return ['Not reviewed as a cluster: `.netsplit.json` has `"cluster": false`.', []];
  const declare = 'If it runs as a cluster, set `"cluster": true` in `.netsplit.json`.';
  if (signs.length > 0)
    return [
      `Not reviewed as a cluster: the deployment files ask for one instance${replicas.length > 1 ? ' of each workload' : ''}. ${declare}`,
      [
        { text: 'One instance.', at: replicas.map(placeOf) },
        { text: `Signs of a cluster: ${joinWithAnd(signs.map(({ what }) => signText(what)))}.`, at: signs.map(placeOf) },
      ],
    ];
  if (evidence === 'package')
    return ['This is a package with no sign of a cluster. Clustering depends on the application that uses it.', []];
  const several = replicas.filter(({ count }) => count > 1);
  return [
    `No cluster found: nothing that connects nodes was recognised, such as a discovery library or a remote call. ${declare}`,
    several.length > 0 ? [{ text: 'The deployment files ask for several instances.', at: several.map(placeOf) }] : [],
  ];
}

export const transportOf = ({ libraries }: ReviewedCluster): string | undefined =>
  libraries.flatMap(({ name }) => packageOf(name)?.transport ?? [])[0];

/**
 * Whether the only sign of a cluster is weak: every generated Phoenix application has `dns_cluster`, and a `:global` name also works on one
 * node.
 */
const hasOnlyWeakSign = ({ signs: [only, other], discovery }: ReviewedCluster): boolean =>
  !other && (only?.what === '{:global, name}' || (only?.what === dnsClusterPackage && discovery.every(({ state }) => state !== 'started')));

/** Whether the project may run as a single node, because its files do not show that nodes ever connect. */
export const mayRunAlone = (cluster: ReviewedCluster): boolean =>
  cluster.evidence !== 'signs' ||
  cluster.package !== undefined ||
  hasOnlyWeakSign(cluster) ||
  (!cluster.declared && cluster.connects.length === 0 && cluster.discovery.every(({ state }) => state === 'not started'));

function briefOf(cluster: ReviewedCluster): string {
  const { package: itself, topologies, discovery, connects, notMeshed, scale, signs } = cluster;
  if (itself) return 'A package: the application that uses it forms the cluster.';
  if (hasOnlyWeakSign(cluster)) return `Possibly a cluster: it has ${signText(signs[0]?.what ?? '')}, which also works on one node.`;
  const transport = transportOf(cluster);
  const kind = transport
    ? `Depends on ${transport}`
    : mayRunAlone(cluster)
      ? `Possibly a cluster: it has ${signText(signs[0]?.what ?? '')}`
      : `Distributed Erlang${notMeshed ? '' : ', by default a full mesh'}`;
  const strategies = topologies.filter(isInProduction).flatMap(({ strategy }) => (strategy ? shortStrategy(strategy) : []));
  const finders = discovery.flatMap(({ library, state }) => {
    const named = packageOf(library)?.discovery === 'by topologies' ? [...new Set(strategies)].map(backtickedName).join(', ') : '';
    return state === 'not started'
      ? []
      : `${backtickedName(library)}${named && ` (${named})`}${state === 'conditional' ? ', if configured at run time' : ''}`;
  });
  const otherwise =
    connects.length > 0 ? 'The code connects to or pings nodes itself.' : 'How the nodes find each other was not recognised.';
  const mayBeOwn = connects.length > 0 && discovery.every(({ state }) => state !== 'started');
  const size = scale ? `; ${lowercaseFirst(scaleText(scale))}` : '';
  return `${kind}${size}. ${finders.length > 0 ? `Discovery: ${[...new Set(finders)].join('; ')}.${mayBeOwn ? ` ${otherwise}` : ''}` : otherwise}`;
}

function describeCluster(cluster: ReviewedCluster): SummaryAndPoints {
  const { package: itself, topologies, discovery, connects, notMeshed } = cluster;
  const mesh = `Distributed Erlang, ${notMeshed ? 'with a setting that turns automatic meshing off' : 'by default a full mesh'}`;
  const transport = transportOf(cluster);
  const kind = itself ? 'A package with code for clustered applications' : transport ? `Has ${transport} as a dependency` : mesh;
  const running = discovery.filter(({ state }) => state !== 'not started');
  const found = [
    ...new Set(
      running.map(({ library, state }) => backtickedName(library) + (state === 'conditional' ? ' (if configured at run time)' : '')),
    ),
  ];
  const finders =
    found.length > 0
      ? `Node discovery: ${joinWithAnd(found)}.`
      : `No ${discovery.length > 0 ? 'running discovery' : 'known discovery library'} was found${connects.length > 0 ? '' : ', so how the nodes connect is unknown'}.`;
  const isIdle = discovery.some(({ library, state }) => state === 'not started' && packageOf(library)?.discovery === 'by topologies');

  return [
    `${hasOnlyWeakSign(cluster) ? `Possibly a cluster: the only sign is ${signText(cluster.signs[0]?.what ?? '')}` : kind}. ${finders}`,
    [
      ...discovery.flatMap(({ note, ...at }) => (note === undefined ? [] : { text: note, at: [placeOf(at)] })),
      ...topologies.filter(isInProduction).map(({ name, strategy, condition, ...at }) => ({
        text: `${name === '' ? 'Topology' : `Topology ${backtickedName(name)}`}: ${strategy === undefined ? 'did not find its strategy' : backtickedName(strategy)}${isIdle ? '; no start was found' : condition ? `; ${condition}` : ''}`,
        at: [placeOf(at)],
      })),
      ...(connects.length > 0 ? [{ text: 'The code connects to or pings nodes itself.', at: connects }] : []),
      ...(notMeshed
        ? [{ text: `${backtickedName(notMeshed.name)} limits the connections of the nodes that start with it.`, at: [placeOf(notMeshed)] }]
        : []),
      ...(itself ? [] : [...sizeAdvice(cluster), ...networkAdvice(cluster)]),
    ],
  ];
}

/** Whether the cluster is a full mesh that may exceed `fullMeshLimit` nodes. */
export const outgrowsMesh = (cluster: ReviewedCluster): boolean =>
  (cluster.scale?.most ?? 0) > fullMeshLimit && !cluster.notMeshed && transportOf(cluster) === undefined;

/** Formats the cluster size: `3 nodes`, `2 to 10 nodes` or `At least 2 nodes`. */
export function scaleText({ least, most, isOpen, where }: NonNullable<ReviewedCluster['scale']>): string {
  return `${isOpen ? 'At least ' : ''}${least === most || isOpen ? most : `${least} to ${most}`} ${most === 1 ? 'node' : 'nodes'}${where ? ` ${where}` : ''}`;
}

function sizeAdvice(cluster: ReviewedCluster): readonly Point[] {
  const { scale } = cluster;
  const suits = `A full mesh suits up to ${fullMeshLimit} nodes; above that, consider Partisan with HyParView.`;
  if (!scale) return [];
  if (transportOf(cluster) !== undefined || cluster.notMeshed) return [{ text: `${scaleText(scale)}.`, at: [placeOf(scale)] }];
  const text = outgrowsMesh(cluster)
    ? `${scaleText(scale)}, with ${scale.least === scale.most ? '' : 'up to '}${meshConnections(scale.most)} connections. ${suits}`
    : `${scaleText(scale)}. A full mesh suits up to ${fullMeshLimit}.`;
  return [{ text, at: [placeOf(scale)] }];
}

function networkAdvice(cluster: ReviewedCluster): readonly Point[] {
  const { regions, distribution } = cluster;
  const tls = distribution.find(({ name, value }) => name === '-proto_dist' && value?.includes('tls'));
  const advice = outgrowsMesh(cluster) ? ' Across data centres, consider Partisan, with Multi-Raft for strongly consistent state.' : '';
  return [
    ...(regions ? [{ text: `The code refers to regions.${advice}`, at: [regions] }] : []),
    ...(tls ? [{ text: 'Distribution is set to TLS.', at: [placeOf(tls)] }] : []),
  ];
}
