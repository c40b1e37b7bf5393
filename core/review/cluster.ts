/** Summarises the cluster setup of a project and its path dependencies. */

import { roleOf } from '../analysis/sources/file-role';
import type { FileFacts } from '../elixir/facts';
import { stringValue } from '../elixir/ir';
import { fullMeshLimit, meshConnections } from '../libraries/erlang';
import { packageOf } from '../libraries/functions';
import { hasQuorum, majority, toleratedFailures } from '../libraries/quorum';
import { effectiveSettingOf } from '../project/config';
import { connectFunctionPattern, runsSingleInstance } from '../project/evidence';
import { formationOf } from '../project/formation/formation';
import type { ProjectFacts } from '../project/project';
import { type AnalysedProject, type FileLine, productionDependencies } from './analysed-project';
import { discoveryOf } from './discovery';
import type { ReviewedCluster } from './facts';
import { replicasOf, topologiesOf } from './formation';
import { isModelled } from './scope';

/**
 * Builds the cluster summary. `inferred` holds signs of a cluster derived from components, which are used only if no analysed project has
 * `signs` of its own.
 */
export function clusterOf(
  own: AnalysedProject,
  readings: readonly AnalysedProject[],
  declared: boolean | undefined,
  inferred: ReviewedCluster['signs'],
): ReviewedCluster {
  const { project, spotOf } = own;
  const { elixir, otp, package: published } = project;
  const discovery = discoveryOf(readings);
  const found = [
    ...(declared ? [{ path: '.netsplit.json', line: 1, what: '"cluster": true' }] : []),
    ...readings.flatMap((each) => each.project.signs.map((sign) => ({ ...each.spotOf(sign), what: sign.what }))),
    ...discovery.map(({ path, line, library }) => ({ path, line, what: library })),
    ...(readings.every((each) => each.project.signs.length === 0) ? inferred : []),
  ];
  const signs = found.filter(({ what }, at) => found.findIndex((sign) => sign.what === what) === at);
  const isCluster = declared ?? (signs.length > 0 && !runsSingleInstance(project));
  const notMeshed = nodeReleaseSettingsOf(project).find(
    ({ name, value }) => name === '-hidden' || (name.endsWith('connect_all') && value === 'false'),
  );
  const [regions] = project.code.gather([regionVariable], regionsIn);
  return {
    evidence: isCluster ? 'signs' : published ? 'package' : 'none',
    ...(declared !== undefined && { declared }),
    signs,
    ...(published && { package: spotOf(published) }),
    ...(elixir && { elixir: { ...spotOf(elixir), requirement: elixir.requirement } }),
    ...(otp && { otp: { ...spotOf(otp), major: otp.major } }),
    libraries: productionDependencies(readings)
      .filter(({ name }) => packageOf(name)?.cluster ?? packageOf(name)?.discovery)
      .map(({ name, version, at }) => ({ name, ...(version !== undefined && { version }), modelled: isModelled(name), ...at })),
    discovery,
    topologies: readings.flatMap(topologiesOf),
    connects: signs.flatMap(({ what, path, line }) => (connectFunctionPattern.test(what) ? { path, line } : [])),
    distribution: nodeReleaseSettingsOf(project)
      .filter(({ name }) => distributionSettings.test(name))
      .map(({ name, value, ...place }) => ({ ...spotOf(place), name, ...(!/cookie/i.test(name) && value !== '' && { value }) })),
    ...(notMeshed && { notMeshed: { ...spotOf(notMeshed), name: `${notMeshed.name} ${notMeshed.value}`.trim() } }),
    ...(regions && { regions: spotOf(regions) }),
    ...tickTimeOf(own),
    replicas: project.replicas.map(({ count, kind, name, ...place }) => ({
      ...spotOf(place),
      count,
      kind,
      ...(name !== undefined && { name }),
    })),
    ...sizeAndScaleOf(own, declared === true),
  };
}

/** Returns the release settings, except those of `remote.vm.args`, which configures the remote shell rather than the node. */
const nodeReleaseSettingsOf = ({ release }: ProjectFacts) => release.filter(({ path }) => !path.includes('remote.vm.args'));

const regionVariable = /\b(?:FLY|PRIMARY)_REGION\b/;

const regionsIn = (file: FileFacts) =>
  roleOf(file.path) === 'script'
    ? []
    : file.exprs.flatMap((e) => (regionVariable.test(stringValue(e) ?? '') ? { path: file.path, range: e.range } : []));

/**
 * Returns the exact `size` used for quorums, and the `scale` of the largest deployment. A size that the project declares wins for `size`,
 * even if the manifests run more nodes.
 */
export function sizeAndScaleOf(
  { project, spotOf }: Pick<AnalysedProject, 'project' | 'spotOf'>,
  isDeclared: boolean,
): Pick<ReviewedCluster, 'size' | 'scale'> {
  const listed = isDeclared && project.clusterSize?.size === 1 ? undefined : project.clusterSize;
  const fixed = listed && { ...spotOf(listed), least: listed.size, most: listed.size, isOpen: false };
  const deployed = replicasOf(project);
  const scale = deployed && deployed.most > (fixed?.most ?? 0) ? deployed : fixed;
  const exact = fixed ?? (deployed && !deployed.isOpen && deployed.least === deployed.most ? deployed : undefined);
  return { ...(exact && { size: { path: exact.path, line: exact.line, ...quorumFiguresFor(exact.most) } }), ...(scale && { scale }) };
}

function tickTimeOf({ project, spotOf }: AnalysedProject): Pick<ReviewedCluster, 'tickSeconds' | 'setsTick'> {
  const set = effectiveSettingOf(project.config, 'kernel', ['net_ticktime']);
  const settings = [
    ...nodeReleaseSettingsOf(project).flatMap((each) =>
      each.name === '-kernel net_ticktime' ? { at: spotOf(each), seconds: Number(each.value) } : [],
    ),
    ...(set ? [{ at: spotOf(set), seconds: set.value.kind === 'integer' ? set.value.value : Number.NaN }] : []),
    ...formationOf(project).deployments.flatMap(({ tickTime }) =>
      tickTime.kind === 'known' ? { at: { path: tickTime.place.path, line: tickTime.place.line }, seconds: tickTime.value } : [],
    ),
    ...project.code.callsTo(':net_kernel.set_net_ticktime').map((call) => ({ at: spotOf(call), seconds: Number.NaN })),
  ];
  const [first] = settings;
  if (!first) return {};
  const { deployments } = formationOf(project);
  const isPartial = ['known', 'default'].every((kind) => deployments.some(({ tickTime }) => tickTime.kind === kind));
  return {
    setsTick: first.at,
    ...(!isPartial && first.seconds > 0 && settings.every(({ seconds }) => seconds === first.seconds) && { tickSeconds: first.seconds }),
  };
}

/** Matches the settings that control node naming, connections, cookies and failure detection. */
const distributionSettings =
  /^(?:-name|-sname|-setcookie|cookie|-proto_dist|-start_epmd|-kernel (?:prevent_overlapping_partitions|net_ticktime|inet_dist_listen_m\w+|dist_auto_connect|connect_all)|RELEASE_(?:DISTRIBUTION|NODE|COOKIE))$/;

function quorumFiguresFor(nodes: number): Omit<NonNullable<ReviewedCluster['size']>, keyof FileLine> {
  const half = Math.ceil(nodes / 2);
  return {
    nodes,
    majority: majority(nodes),
    tolerated: toleratedFailures(nodes),
    split: [half, nodes - half],
    decides: hasQuorum(half, nodes),
    connections: meshConnections(nodes),
    large: nodes > fullMeshLimit,
  };
}
