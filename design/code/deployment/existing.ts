/** What a project has decided already about its cluster: discovery, node names, members and disks. */
import { definitionOf, dependenciesInFileOf } from '../../../core/analysis/values/data-flow';
import { type FileFacts, onceFor, parentOf } from '../../../core/elixir/facts';
import { descendants, type Expr, isAtom, isEmptyList, labelOf, stringValue } from '../../../core/elixir/ir';
import { packageOf } from '../../../core/libraries/functions';
import type { Discovery, ReleaseNode, ReleaseSetup } from '../../../core/libraries/release-setup';
import { runsInProduction } from '../../../core/project/environment';
import { applyEdits, contains } from '../../../core/text/positions';
import type { Platform } from '../../decide/questions';
import { isSampleList } from '../cluster-size';
import { configPathsOf, type Setting, settingsIn } from '../config-file';
import { ignorePathsOf } from '../image-files';
import { mentionsAtom } from '../mix-file';
import type { Recipe } from '../recipe';
import { withoutGuards } from '../release-guard';
import { hasChild } from '../supervision';
import { exprsOf, factsIn, readsSetting, valuesOf } from '../syntax';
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
  if (/\bFLY_[A-Z]/.test(start.replace(/#.*/g, ''))) found.add('fly');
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

/** The configuration and the supervisors, as they are in a release that has every application. */
function productionFilesOf(project: ProjectFacts): readonly FileFacts[] {
  const { files, supervisors = [] } = project;
  return [...configPathsOf(project).filter((path) => !/\/(?:dev|test)\.exs$/.test(path)), ...supervisors].flatMap((path) => {
    const text = files.get(path);
    return text ? factsIn(withoutGuards(text.replaceAll('\r\n', '\n')), path) : [];
  });
}

const productionExprsIn = onceFor((file: FileFacts) => exprsOf(file).filter((e) => runsInProduction(file, e)));

const productionExprsOf = (project: ProjectFacts): readonly Expr[] => productionFilesOf(project).flatMap((file) => productionExprsIn(file));

const productionCodeIn = onceFor((file: FileFacts): string => {
  const isOut = (e: Expr | undefined) => e !== undefined && !runsInProduction(file, e);
  const branches = file.exprs.filter((e) => isOut(e) && !isOut(parentOf(file, e)));
  const comments = file.comments.filter((comment) => !branches.some(({ range }) => contains(range, comment.range)));
  return applyEdits(
    file.text,
    [...branches, ...comments].map(({ range }) => ({ range, newText: '' })),
  );
});

/** The text of what applies in production, without comments. It is for recognising the wording of generated settings. */
export const productionCodeOf = (project: ProjectFacts): string =>
  productionFilesOf(project)
    .map((file) => productionCodeIn(file))
    .join('\n');

/** Helpers such as `get_bool_from_env(dir, "NAME")` count like `System.get_env`. `isRequired` is for `fetch_env!` and the like. */
const variableReadsIn = onceFor((file: FileFacts) =>
  productionExprsIn(file).flatMap((e) => {
    if (e.kind !== 'call' || !/^(?!put_|delete_).*(?:env|get|fetch)/.test(e.name)) return [];
    const names = e.args.flatMap((argument) => stringValue(definitionOf(file, argument)) ?? []);
    return names.slice(0, 1).map((name) => ({ name, isRequired: e.name.endsWith('!') }));
  }),
);

/** The environment variables that the project's settings read in production. */
export const variablesOf = (project: ProjectFacts, { onlyRequired = false } = {}): readonly string[] =>
  productionFilesOf(project)
    .flatMap((file) => variableReadsIn(file))
    .flatMap(({ name, isRequired }) => (isRequired || !onlyRequired ? name : []));

/** The environment variables that a template or generated settings read. These need no parser. */
export const variablesInTemplate = (code: string): readonly string[] => code.match(/(?<=System\.\w+_env!?\(")\w+/g) ?? [];

export const startsInProduction = (project: ProjectFacts, module: string): boolean => hasChild(productionExprsOf(project), module);

const namesTopologies = (e: Expr): boolean => e.kind === 'call' && isAtom(e.args[0], 'libcluster') && isAtom(e.args[1], 'topologies');

/** Whether production reads the usual setting, `config :libcluster, topologies: …`. */
export const readsTopologies = (project: ProjectFacts): boolean =>
  productionExprsOf(project).some((e) => readsSetting(e) && namesTopologies(e));

export const topologySettingsIn = (path: string, text: string): readonly Setting[] =>
  text.includes(':libcluster') ? settingsIn(path, text).filter(({ app, key }) => app === 'libcluster' && key === 'topologies') : [];

/** Every setting of topologies, apart from those in the text `except`. */
export const topologySettingsOf = (project: ProjectFacts, except = ''): readonly Setting[] =>
  configPathsOf(project).flatMap((path) =>
    topologySettingsIn(path, (project.files.get(path) ?? '').replaceAll('\r\n', '\n').replace(except, '')),
  );

export const setsTopologies = (project: ProjectFacts): boolean => topologySettingsOf(project).some(({ inProduction }) => inProduction);

/** Whether a topology applies only in development, apart from the one in the text `except`. */
export const hasDevelopmentTopology = (project: ProjectFacts, except = ''): boolean =>
  topologySettingsOf(project, except).some(({ inProduction, inTest }) => !inProduction && !inTest);

/** Whether the settings connect the nodes in `CLUSTER_NODES`, and use DNS only without that list, as `libcluster-topology` does. */
export function prefersListedNodes(project: ProjectFacts): boolean {
  return productionFilesOf(project).some((file) =>
    productionExprsIn(file).some((e) => {
      if (e.kind !== 'if' || !e.consequent || !e.alternative || e.condition.kind !== 'binary' || e.condition.operator !== '!=')
        return false;
      const readsList = dependenciesInFileOf(file, e.condition.left).some((part) => labelOf(part) === 'CLUSTER_NODES');
      return readsList && isEmptyList(e.condition.right) && hasChild(descendants(e.consequent), 'Cluster.Strategy.Epmd');
    }),
  );
}

/** Whether a topology would have no effect. In an umbrella, another application may start it. */
export function lacksLibcluster(project: ProjectFacts): boolean {
  const { dependencies, umbrellaDependencies, deployment, locked } = project;
  if (deployment?.root && !umbrellaDependencies) return false;
  if ([...dependencies, ...(umbrellaDependencies ?? [])].some((name) => name.startsWith('libcluster'))) return false;
  // Another package may bring it.
  return locked?.libcluster === undefined || (!deployment?.root && !startsInProduction(project, 'Cluster.Supervisor'));
}

/** The discovery that asks most of the names. A topology that doctor cannot read still counts, so that none is added beside it. */
export function discoveryOf(project: ProjectFacts, known: readonly Discovery[] = []): Discovery | undefined {
  const running = lacksLibcluster(project) && known.find(({ library }) => library !== 'libcluster');
  if (running) return running;
  const [topology] = ['pod', 'address', 'unknown', 'list', 'any'].flatMap((form) =>
    known.filter(({ library, dials }) => library === 'libcluster' && dials === form),
  );
  const hasOwnTopologies = startsInProduction(project, 'Cluster.Supervisor') && !readsTopologies(project);
  if (topology || hasOwnTopologies || setsTopologies(project)) return topology ?? { library: 'libcluster', dials: 'unknown' };
  if (known[0] || startsInProduction(project, 'DNSCluster')) return known[0] ?? { library: 'dns_cluster', dials: 'address' };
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
export function listedNodesOf(project: ProjectFacts, isSample: (nodes: readonly string[]) => boolean): readonly string[] | undefined {
  const exprs = productionExprsOf(project);
  const isNode = (e: Expr) => e.kind === 'atom' && /^[\w-]+@[\w.:-]+$/.test(e.value);
  return exprs
    .flatMap((e) => ['hosts', 'members', 'nodes', 'cluster_nodes', 'mnesia_nodes'].flatMap((key) => valuesOf([e], key)))
    .map((list) => (list.kind === 'list' && !list.tail && list.items.every(isNode) ? list.items.map(labelOf) : []))
    .find((nodes) => nodes.length > 1 && !isSample(nodes));
}

export const isLocal = (nodes: readonly string[]): boolean => nodes.some((node) => /@(?:127\.|localhost$)/.test(node));

export const productionNodesOf = (project: ProjectFacts): readonly string[] | undefined =>
  listedNodesOf(project, (nodes) => isSampleList(nodes) || isLocal(nodes));

/** The environment variables that hold the directories of `:ra`, Khepri and Mnesia. */
export const disksAmong = (variables: readonly string[]): readonly string[] =>
  [...new Set(variables)].filter((name) => /^(?:RA|KHEPRI|MNESIA)_\w*DIR$/.test(name)).sort();

export const disksOf = ({ pieces }: Recipe): readonly string[] => disksAmong(pieces.flatMap(([, text]) => variablesInTemplate(text)));

export function hasNamedStore({ dependencies, files }: ProjectFacts): boolean {
  const mix = files.get('mix.exs');
  return dependencies.includes('ra') || dependencies.includes('khepri') || (mix !== undefined && mentionsAtom(mix, 'mnesia'));
}
