/** What a project has decided already about its cluster: discovery, node names, members and disks. */
import { packageOf } from '../../../core/libraries/functions';
import type { Discovery, ReleaseNode, ReleaseSetup } from '../../../core/libraries/release-setup';
import type { Platform } from '../../decide/questions';
import { isSampleList } from '../cluster-size';
import { configPathsOf } from '../config-file';
import { ignorePathsOf } from '../image-files';
import { withoutGuards } from '../release-guard';
import { maskLiterals } from '../source';
import { isStarted } from '../supervision';
import type { DeploymentFacts, ProjectFacts } from '../types';
import { isUnedited, stampedPlatformOf } from './stamp';

export const unread: ReleaseSetup = { nodes: [], paths: [], hasWorkloads: false };

export function nodesOfApp(nodes: readonly ReleaseNode[], app: string | undefined, root: string): readonly ReleaseNode[] {
  const named = nodes.filter(({ release }) => release === app);
  // Of an umbrella's several releases, any may lack this application.
  const isOpen = root !== '' && new Set(nodes.map(({ release }) => release)).size > 1;
  const foreign = nodes.filter(({ foreignApps }) => foreignApps?.includes(app ?? ''));
  const rest = foreign.length < nodes.length ? nodes.filter((node) => !foreign.includes(node)) : nodes;
  // A workload that does not say which release it starts is a node of each. The wizard names its own after the application.
  const runsApp = ({ foreignApps, container }: ReleaseNode) =>
    foreignApps?.includes(app ?? '') === false &&
    (container?.name?.replaceAll('-', '_') === app ||
      !foreign.some((one) => one.container?.path === container?.path && one.container?.line === container?.line));
  return named.length > 0
    ? named
    : rest.map((node) => (isOpen && !runsApp(node) ? { ...node, container: undefined, loneService: undefined, isComplete: false } : node));
}

/** Without a platform, every node counts. */
export const isOn = (platform: Platform | undefined, { container }: ReleaseNode): boolean =>
  !platform || container?.platform === (platform === 'hosts' ? 'compose' : platform);

/** Narrows doctor's reading to the release of this application. `keep` reads a file that the wizard may have written. */
export async function deploymentOf(
  setup: ReleaseSetup = unread,
  app: string | undefined,
  root: string,
  keep: (path: string) => Promise<string | undefined>,
): Promise<DeploymentFacts> {
  const nodes = nodesOfApp(setup.nodes, app, root);
  const script = nodes[0]?.script ?? `${root}rel/env.sh.eex`;
  const start = (await keep(script)) ?? '';
  const manifests = nodes.flatMap(({ container }) => [container?.path ?? [], container?.pod?.headless?.path ?? []].flat());
  for (const path of new Set(manifests)) await keep(path);
  for (const path of new Set(nodes.flatMap((node) => ignorePathsOf(node, root)))) await keep(path);
  const found = new Set(nodes.flatMap(({ container }) => container?.platform ?? []));
  if (/^[^#\n]*\bFLY_[A-Z]/m.test(start)) found.add('fly');
  // Files for two platforms leave the choice open. Compose is often kept beside another.
  const [only = found.has('compose') ? 'hosts' : undefined, another] = [...found].filter((one) => one !== 'compose');
  return { ...setup, nodes, root, script, platform: stampedPlatformOf(start) ?? (another || only === 'ecs' ? undefined : only) };
}

/** The nodes on a platform, with production's main workload first. Leaves out what the wizard's own unedited files set. */
export function nodesOn(platform: Platform | undefined, { files, deployment, app }: ProjectFacts): readonly ReleaseNode[] {
  const all = deployment?.nodes ?? [];
  const here = all.filter((node) => isOn(platform, node));
  const rank = ({ container: one }: ReleaseNode) =>
    2 * Number(/prod/.test(one?.environment ?? '')) + Number(one?.name?.replaceAll('-', '_').replace(/_web$/, '') === app);
  return (here.length > 0 ? here.sort((a, b) => rank(b) - rank(a)) : all.slice(0, 1)).map((node) => {
    const counts = (path = '') => !isUnedited(files.get(path) ?? '') && (here.length > 0 || path !== node.container?.path);
    return {
      ...node,
      ...(here.length === 0 && { container: undefined }),
      ...(!counts(node.name?.path) && { name: undefined }),
      ...(!counts(node.distribution?.path) && { distribution: undefined }),
      ...(!counts(node.cookie?.path) && { cookie: undefined }),
      ...(!counts(node.ipv6) && { ipv6: undefined }),
      variables: node.variables.filter(([, path]) => counts(path)),
    };
  });
}

/** The configuration and supervisors that apply in production, without comments. */
export function productionCodeOf(project: ProjectFacts): string {
  const { files, supervisors = [] } = project;
  const paths = [...configPathsOf(project).filter((path) => !/\/(?:dev|test)\.exs$/.test(path)), ...supervisors];
  return paths
    .map((path) => withoutGuards(files.get(path) ?? ''))
    .join('\n')
    .replace(/^[ \t]*#.*|\r/gm, '')
    .replace(/^if config_env\(\) (?:== :dev|== :test|in \[:dev, :test\])[\s\S]*?^(?:else|end)$/gm, '');
}

export const setsTopologies = /\bconfig[ (]:libcluster,\s+:?topologies/;

/** Whether a topology applies only in development, apart from the one in the text `except`. */
export function hasDevelopmentTopology(project: ProjectFacts, except = ''): boolean {
  return configPathsOf(project).some((path) => {
    const code = maskLiterals((project.files.get(path) ?? '').replaceAll('\r\n', '\n').replace(except, ''));
    const blocks = code.match(/^if config_env\(\) (?:== :dev|in \[:dev, :test\])[\s\S]*?^(?:else|end)$/gm) ?? [];
    return (path.endsWith('/dev.exs') ? [code] : blocks).some((block) => setsTopologies.test(block));
  });
}

/** Whether the settings connect the nodes in `CLUSTER_NODES`, and use DNS only without that list, as `libcluster-topology` does. */
export function prefersListedNodes(code: string): boolean {
  const [, listed = ''] = /^(\w+) = .*"CLUSTER_NODES".*\s+if \1 != \[\] do\r?\n((?: .*\r?\n|\r?\n)*)else\b/m.exec(code)?.slice(1) ?? [];
  return /\bstrategy: Cluster\.Strategy\.Epmd\b/.test(listed);
}

/** Whether a topology would have no effect. In an umbrella, another application may start it. */
export function lacksLibcluster(project: ProjectFacts): boolean {
  const { dependencies, umbrellaDependencies, deployment, locked } = project;
  if (deployment?.root && !umbrellaDependencies) return false;
  if ([...dependencies, ...(umbrellaDependencies ?? [])].some((name) => name.startsWith('libcluster'))) return false;
  // Another package may bring it.
  return locked?.libcluster === undefined || (!deployment?.root && !isStarted([productionCodeOf(project)], 'Cluster.Supervisor'));
}

/** The discovery that asks most of the names. A topology that doctor cannot read still counts, so that none is added beside it. */
export function discoveryOf(project: ProjectFacts, known: readonly Discovery[] = []): Discovery | undefined {
  const code = productionCodeOf(project);
  const running = lacksLibcluster(project) && known.find(({ library }) => library !== 'libcluster');
  if (running) return running;
  const [topology] = ['pod', 'address', 'unknown', 'list', 'any'].flatMap((form) =>
    known.filter(({ library, dials }) => library === 'libcluster' && dials === form),
  );
  const hasOwnTopologies = isStarted([code], 'Cluster.Supervisor') && !/:libcluster,\s+:topologies/.test(code);
  if (topology || hasOwnTopologies || setsTopologies.test(code)) return topology ?? { library: 'libcluster', dials: 'unknown' };
  if (known[0] || isStarted([code], 'DNSCluster')) return known[0] ?? { library: 'dns_cluster', dials: 'address' };
  const hasOther = project.dependencies.some((name) => packageOf(name)?.discovery && !/^(?:libcluster|dns_cluster)/.test(name));
  return hasOther ? { library: 'other', dials: 'unknown' } : undefined;
}

/** Whether the project has `DNSCluster`, or another discovery that is not libcluster. */
export function hasOtherDiscovery(project: ProjectFacts): boolean {
  const { library } = discoveryOf(project, project.deployment?.nodes[0]?.discovery) ?? {};
  return library !== undefined && library !== 'libcluster';
}

/** Whether a deployment file sets an environment variable on every node, or names it and is not read. */
export function suppliesVariable({ deployment }: ProjectFacts, variable: string): boolean {
  const { nodes = [], mentioned = [] } = deployment ?? {};
  return (
    mentioned.includes(variable) || (nodes.length > 0 && nodes.every(({ variables }) => variables.some(([name]) => name === variable)))
  );
}

/** The first literal list of a store's members or a topology's hosts, other than the templates' sample. One node is no cluster. */
export function listedNodesIn(code: string, isSample: (nodes: readonly string[]) => boolean): readonly string[] | undefined {
  return [...code.matchAll(/\b(?:hosts|members|(?:cluster_|mnesia_)?nodes):\s*\[(?:\s*:"?[\w-]+@[\w.:-]+"?,?)+\s*\]/g)]
    .map(([list]) => list.match(/[\w-]+@[\w.:-]+/g) ?? [])
    .find((nodes) => nodes.length > 1 && !isSample(nodes));
}

export const isLocal = (nodes: readonly string[]): boolean => nodes.some((node) => /@(?:127\.|localhost$)/.test(node));

export const productionNodesIn = (code: string): readonly string[] | undefined =>
  listedNodesIn(code, (nodes) => isSampleList(nodes) || isLocal(nodes));

/** The environment variables that hold the directories of `:ra`, Khepri and Mnesia. */
export function diskVariablesIn(code: string): readonly string[] {
  return [...new Set(code.match(/(?<=_env!?\(")(?:RA|KHEPRI|MNESIA)_\w*DIR(?=")/g))].sort();
}

export function hasNamedStore({ dependencies, files }: ProjectFacts): boolean {
  return dependencies.includes('ra') || dependencies.includes('khepri') || /^[^#\n]*:mnesia\b/m.test(files.get('mix.exs') ?? '');
}
