/** Adapts the cluster formation model for the review: display rows, manual checks and the node count. */

import { groupBy } from '../elixir/facts';
import { formationOf, nodesOf } from '../project/formation/formation';
import { rowsOf, shownDeployments, titleOf } from '../project/formation/rows';
import { namespaceOf } from '../project/platforms/kubernetes';
import type { ProjectFacts } from '../project/project';
import { backtickedName } from '../text/markdown';
import { contains, type Place } from '../text/positions';
import { joinWithAnd } from '../text/words';
import type { AnalysedProject } from './analysed-project';
import type { FoundDiscovery } from './discovery';
import type { ReviewedCheck, ReviewedCluster, ReviewedDeployment } from './facts';
import { placeOf } from './points';

/**
 * Returns the display rows of each deployment. The formation model ignores path dependencies, so if it found no discovery, the review's own
 * `discovery` is shown.
 */
export function deploymentsOf(project: ProjectFacts, discovery: readonly FoundDiscovery[]): readonly ReviewedDeployment[] {
  const found = discovery.flatMap(({ library, state, dependency, note, path, line }): ReviewedDeployment['rows'] => {
    const origin = dependency === undefined ? (note ?? 'its settings were not read') : `the path dependency ${backtickedName(dependency)}`;
    return state === 'not started'
      ? []
      : [{ label: 'Discovery', value: backtickedName(library), kind: 'known', note: origin, at: { path, line } }];
  });
  const idle = discovery.flatMap(({ library, state, note, path, line }): ReviewedDeployment['rows'] =>
    state === 'not started'
      ? [{ label: 'Discovery', value: `${backtickedName(library)}, not started`, kind: 'known', note: note ?? '', at: { path, line } }]
      : [],
  );
  const others = found.length > 0 ? found : idle;
  const shown = shownDeployments(formationOf(project));
  const isOnlyCompose = shown.every(({ platform }) => platform.kind === 'known' && platform.value === 'compose');
  const caveat = isOnlyCompose && { note: 'the only kind of deployment found; production may be deployed otherwise' };
  return shown.map((deployment) => ({
    title: titleOf(deployment),
    rows: rowsOf(deployment).flatMap(({ place, ...row }) =>
      row.label === 'Discovery' && deployment.discovery.length === 0 && others.length > 0
        ? others
        : { ...row, ...(row.label === 'Platform' && caveat), ...(place && { at: placeOf(place) }) },
    ),
  }));
}

/** Returns the manual checks. One that applies to only some deployments is prefixed with their titles. */
export function checksOf(project: ProjectFacts): readonly ReviewedCheck[] {
  const { checks, deployments: all } = formationOf(project);
  return checks.map(({ id, message, confirm, place, deployments }) => {
    const titles = all.filter((_, index) => deployments.includes(index)).map(titleOf);
    const scoped = titles.length > 0 && titles.length < all.length ? `For ${joinWithAnd(titles)}: ${message}` : message;
    return { ...placeOf(place), id, message: scoped, confirm };
  });
}

/** Whether the place has the fault that keeps only `rpc` and `remote` from the node. Its rule also reports one that parts the nodes. */
export const breaksOnlyRemoteShell = (project: ProjectFacts, { path, range }: Place): boolean =>
  formationOf(project).contradictions.some(
    ({ id, place }) => id === 'remote-without-proto-dist' && place.path === path && place.range.start === range.start,
  );

/** Returns the project's topologies, skipping config entries that only add options to one defined elsewhere. */
export function topologiesOf({ project, spotOf }: AnalysedProject): ReviewedCluster['topologies'] {
  const { topologies } = project;
  const modelled = formationOf(project).deployments[0]?.discovery ?? [];
  return topologies.flatMap((topology) => {
    const { name, strategy, environment, path, range } = topology;
    const hasStrategy = topologies.some((other) => other.name === name && other.strategy !== undefined && other.path !== path);
    if (strategy === undefined && name !== '' && hasStrategy) return [];
    const enabled = modelled.find(({ place }) => place.path === path && contains(range, place.range))?.enabled;
    return {
      ...spotOf(topology),
      name,
      ...(strategy !== undefined && { strategy }),
      ...(environment && { environment }),
      // Strip the deployment-specific value of the variable, which each deployment's own rows show.
      ...(enabled?.kind === 'unknown' && {
        condition: enabled.reason.replace(/ \((?:this deployment sets|did not find a value for) .*/, ''),
      }),
    };
  });
}

/** Returns the node count of the largest deployment, or undefined if none is known to have more than one node. */
export function replicasOf(project: ProjectFacts): ReviewedCluster['scale'] {
  const known = formationOf(project).deployments.flatMap(({ replicas, platform, release, distribution }, index) => {
    if (replicas.kind !== 'known') return [];
    const { min, max } = replicas.value;
    const { container, environment } = nodesOf(project)[index] ?? {};
    const pod = distribution.kind === 'known' && distribution.value === 'none' ? undefined : container?.pod;
    return {
      ...placeOf(replicas.place),
      least: min,
      most: max ?? min,
      isOpen: max === undefined,
      isCompose: platform.kind === 'known' && platform.value === 'compose',
      name: container?.names[0],
      // Kubernetes workloads that run one release in one environment and namespace, such as `web` and `worker`, are one cluster.
      cluster: pod ? `${environment} ${release} ${namespaceOf(pod.workload)}` : `${index}`,
    };
  });
  const clusters = [...groupBy(known, ({ cluster }) => cluster).values()].flatMap((all) => {
    const distinct = [...new Map(all.map((one) => [`${one.path} ${one.line}`, one])).values()].sort((a, b) => b.most - a.most);
    // Manifests with one name never run together: they are alternatives, such as for two providers.
    if (groupBy(distinct, ({ name }) => name).size < distinct.length) return distinct;
    const sumOf = (key: 'least' | 'most'): number => distinct.reduce((sum, one) => sum + one[key], 0);
    const isOpen = distinct.some((one) => one.isOpen);
    return distinct.slice(0, 1).map((main) => ({ ...main, least: sumOf('least'), most: sumOf('most'), isOpen }));
  });
  const [largest] = clusters.filter(({ most }) => most > 1).sort((a, b) => b.most - a.most);
  if (!largest) return undefined;
  const { isCompose, cluster: _cluster, name: _name, ...scale } = largest;
  const hasOthers = clusters.some((other) => !other.isCompose && (other.path !== scale.path || other.line !== scale.line));
  const where = isCompose ? 'in Docker Compose' : hasOthers ? 'in the largest deployment' : undefined;
  return { ...scale, ...(where && { where }) };
}
