/** Chooses node names, discovery and members that agree with each other, with the recipe and with the project. */

import type { Discovery } from '../../../core/libraries/release-setup';
import type { Answers, Platform } from '../../decide/questions';
import { sampleSizeIn } from '../cluster-size';
import { namesOf } from '../names';
import type { Recipe } from '../recipe';
import { runtimeConfigOf } from '../release-config';
import { withLineBreaks } from '../syntax';
import type { DeploymentFacts, ProjectFacts } from '../types';
import {
  discoveryOf,
  disksAmong,
  disksOf,
  hasDevelopmentTopology,
  hasNamedStore,
  isLocal,
  lacksLibcluster,
  listedNodesOf,
  nodesOn,
  prefersListedNodes,
  productionCodeOf,
  productionNodesOf,
  setsTopologies,
  unread,
  variablesOf,
} from './existing';
import { fly } from './fly';
import { hosts } from './hosts';
import { kubernetes } from './kubernetes';
import type { Cluster, Layout } from './layout';
import {
  addressStrategy,
  developmentSettings,
  listStrategy,
  nodesFromEnvironment,
  productionSettings,
  releasedFormsOf,
  requiredCountIn,
  topologyNameIn,
} from './topology';

export interface Plan {
  readonly cluster: Cluster;
  readonly target: { readonly platform: Platform; readonly layout: Layout } | undefined;
  /** The discovery that suits the names. It is written unless the project's own is kept. */
  readonly settings: string;
  /** The discovery settings of an earlier run, if they are unedited. */
  readonly earlier: string | undefined;
  /** The project's own discovery, if it cannot find nodes with stable names. */
  readonly unsuitable: Discovery | undefined;
  /** Whether the project keeps `DNSCluster` for production, and gets a topology for development, where that connects nothing. */
  readonly addsDevelopment: boolean;
  /** Whether the user asked for discovery itself, and not for code that needs it. */
  readonly isRequested: boolean;
  readonly addsStore: boolean;
}

const layouts: Readonly<Record<Platform, (cluster: Cluster) => Layout>> = { kubernetes, fly, hosts };
const noDeployment: DeploymentFacts = { ...unread, root: '', script: 'rel/env.sh.eex' };

/**
 * `sample` is the list of members that the recipe has if nothing is known about their names. Returns undefined if the project has a cluster
 * already, and the recipe asks nothing new of it.
 */
export function planFor(recipe: Recipe, project: ProjectFacts, answers: Answers, sample: readonly string[]): Plan | undefined {
  const { app, module } = namesOf(project);
  const { deployment: facts = noDeployment } = project;
  const platform = answers.platform ?? facts.platform;
  const code = productionCodeOf(project);
  const templates = recipe.pieces.map(([, template]) => template).join('\n');
  const addsStore = disksOf(recipe).length > 0;
  const disks = disksAmong([...variablesOf(project), ...disksOf(recipe)]);
  const isStable = disks.length > 0 || hasNamedStore(project);
  const deployed = nodesOn(platform, project);
  const { name, discovery, container, variables } = deployed[0] ?? {};
  // A store needs `CLUSTER_NODES`, so the topology for a cluster without that list never applies.
  const found: Discovery | undefined =
    isStable && prefersListedNodes(project) ? { library: 'libcluster', dials: 'list' } : discoveryOf(project, discovery);
  const isRequested = recipe.needs.includes('libcluster');
  const isDead = found?.library === 'libcluster' && lacksLibcluster(project);
  // Phoenix generates `DNSCluster`. A project that also names its nodes has a cluster, and gets no second package for it.
  const lacksDevelopment =
    found?.library === 'dns_cluster' && !name && !setsTopologies(project) && (!hasDevelopmentTopology(project) || lacksLibcluster(project));
  const isSettled = platform ? name !== undefined || isStable : sampleSizeIn(templates) === 0;
  if (found && isSettled && !isDead && !lacksDevelopment && !isRequested && !addsStore) return undefined;

  const listed = productionNodesOf(project);
  const listsMembers = hasNamedStore(project) || variables?.some(([variable]) => variable === 'CLUSTER_NODES');
  const base: Cluster = {
    app,
    module,
    basename: listed?.[0]?.split('@')[0] ?? found?.basename ?? name?.basename ?? app,
    isStable,
    disks,
    nodes: Math.ceil(answers.nodes ?? 3),
    members:
      (isStable && ((listsMembers && deployed[0]?.listed.length) || requiredCountIn(code))) ||
      Math.max(addsStore ? sample.length : 0, sampleSizeIn(code), isStable ? (listed?.length ?? 0) : 0) ||
      (isStable ? 3 : 0),
    listed,
    kept: undefined,
    name,
    facts,
    deployed,
    manifest: project.files.get(container?.path ?? '') ?? '',
  };
  const written = listed ?? listedNodesOf(project, isLocal);
  const runtime = project.files.get(runtimeConfigOf(project))?.replaceAll('\r\n', '\n') ?? '';
  const authors = [...new Set([app, topologyNameIn(runtime) ?? app])];
  const earlier =
    found &&
    authors.flatMap((one) => possibleSettings({ ...base, app: one }, written)).flatMap((settings) => blockIn(runtime, settings) ?? [])[0];
  // Who has named the nodes has probably set the query too. Doctor says that it cannot tell.
  const own = earlier ? undefined : name && found?.mayBeSet ? { ...found, variable: undefined } : found;
  // A fixed host keeps its address, so members may be named after it.
  const hasFixedAddresses = (platform ?? 'hosts') === 'hosts' && listed?.every((node) => /@[\d.]+$/.test(node));
  const isByAddress = own?.dials === 'address' || (own?.dials === 'unknown' && name?.host === 'address');
  const unsuitable = isStable && isByAddress && !hasFixedAddresses ? own : undefined;
  const readsNodes =
    sampleSizeIn(`${code}\n${templates}`) > 0 ||
    code.includes(`nodes: ${nodesFromEnvironment.expression}`) ||
    variablesOf(project, { onlyRequired: own?.dials !== 'list' }).includes('CLUSTER_NODES');
  const cluster = { ...base, readsNodes, kept: unsuitable ? undefined : own };
  const target = platform && { platform, layout: layouts[platform](cluster) };
  const production = productionSettingsFor(cluster, target?.layout, written);
  const settings = withLineBreaks(hasDevelopmentTopology(project, earlier) ? production : withDevelopment(production, app));
  return { cluster, target, settings, earlier, unsuitable, addsDevelopment: lacksDevelopment && !unsuitable, isRequested, addsStore };
}

const withDevelopment = (production: string, app: string): string => `${production}\n\n${developmentSettings(app)}`;

function productionSettingsFor(
  { app, basename, isStable, name }: Cluster,
  layout: Layout | undefined,
  members: readonly string[] | undefined,
): string {
  const own = name && name.basename === undefined ? undefined : basename;
  const query = layout?.query?.replace(/\$\{(\w+)\}/, '#{System.fetch_env!("$1")}');
  const polling = query === undefined ? undefined : addressStrategy(query, own, layout?.isService);
  const isNamed = isStable || name?.host === 'long' || name?.host === 'short';
  const portable = isNamed ? listStrategy(members) : undefined;
  const settings = productionSettings(app, layout ? (layout.strategy ?? polling) : portable);
  return settings.replace(`node_basename: "${app}"`, `node_basename: "${basename}"`);
}

/** Finds a block by its code, and returns it with the comment that it has there. */
function blockIn(text: string, block: string): string | undefined {
  const code = block.replace(/^(?:#.*\n)*/, '');
  const at = text.indexOf(code);
  return at < 0 ? undefined : (/(?<=^|\n)(?:#.*\n)*$/.exec(text.slice(0, at))?.[0] ?? '') + code;
}

/** Everything that an earlier run can have written, on any platform and with or without a store. */
function possibleSettings(cluster: Cluster, members: readonly string[] | undefined): readonly string[] {
  const variants = [cluster, { ...cluster, listed: undefined }, { ...cluster, isStable: false, members: 0, listed: undefined }];
  const blocks = variants.flatMap((one) => [
    ...Object.values(layouts).map((layout) => productionSettingsFor(one, layout(one), members)),
    productionSettingsFor(one, undefined, members),
    productionSettingsFor(one, undefined, undefined),
  ]);
  return [...blocks.map((block) => withDevelopment(block, cluster.app)), ...blocks, productionSettings(cluster.app, undefined)].flatMap(
    releasedFormsOf,
  );
}
