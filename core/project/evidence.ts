import { groupBy, onceFor } from '../elixir/facts';
import { distributionModules } from '../libraries/functions';
import { launchesOf } from './formation/launch';
import { isOneOff } from './formation/problem';
import type { ProjectFacts } from './project';

/** `signs`: its nodes talk to each other. `package`: others run it, perhaps in clusters. `none`: nothing tells of a second node. */
export type Evidence = 'signs' | 'package' | 'none';

export function evidenceOf(project: ProjectFacts): Evidence {
  if (project.hasSigns && !runsAlone(project)) return 'signs';
  return project.package ? 'package' : 'none';
}

/** The project as its configuration declares it: `"cluster": true` is a sign, and overrules manifests with one instance. */
export function asDeclared(project: ProjectFacts, cluster: boolean | undefined): ProjectFacts {
  return cluster && evidenceOf(project) !== 'signs' ? asCluster(project) : project;
}

const asCluster = onceFor((project: ProjectFacts): ProjectFacts => {
  const declared = { what: '"cluster": true', path: '.netsplit.json', range: { start: 0, end: 0 } };
  const replicas = runsAlone(project) ? [] : project.replicas;
  // Some facts are computed when they are first read, so they are inherited, not copied.
  return Object.create(project, {
    signs: { value: [declared, ...project.signs] },
    hasSigns: { value: true },
    replicas: { value: replicas },
  });
});

/** Whether the deployment asks for exactly one instance. What `fly.toml` says is the least that runs. */
export const runsAlone = (project: ProjectFacts): boolean =>
  project.replicas.length > 0 && project.replicas.every(({ count, kind }) => count === 1 && kind !== 'fly') && !hasSeveralRoles(project);

/** Whether a clustered project runs as several workloads in one environment, such as `web` and `worker`. */
const hasSeveralRoles = onceFor((project: ProjectFacts): boolean => {
  const all = launchesOf(project).flatMap(({ container }) => (container?.isSure && !isOneOff(container) ? container : []));
  const groups = [...groupBy(all, ({ platform, environment }) => `${platform} ${environment}`).values()];
  return project.hasSigns && groups.some((group) => new Set(group.map(({ names }) => names[0])).size > 1);
});

/** Whether the release has a name at which no other host can reach it, or no distribution. */
export const isUnreachable = ({ release }: Pick<ProjectFacts, 'release'>): boolean =>
  release.some(
    ({ name, value, path }) =>
      !path.includes('remote.vm.args') &&
      (name === 'RELEASE_DISTRIBUTION'
        ? value === 'none'
        : (release.some((each) => each.name === 'RELEASE_NODE') ? /^RELEASE_NODE$/ : /^-s?name$/).test(name) &&
          /^[^$@]+@(?:localhost|127\.)/.test(value)),
  );

/** Whether the deployment asks for more than one instance. */
export const runsSeveral = ({ replicas }: Pick<ProjectFacts, 'replicas'>): boolean => replicas.some(({ count }) => count > 1);

/** Whether the project starts itself: then its own code shows all that is called. */
export function isApplication({ package: published, code }: Pick<ProjectFacts, 'package' | 'code'>): boolean {
  return !published && code.filesWith(['use Mix.Project', 'mod:']).length > 0;
}

/** What counts as a sign of a cluster, as entries of a list. */
export const signsThatCount: readonly string[] = [
  'a dependency for communication between nodes, unless it is only for development and tests: libcluster, horde, ra, delta_crdt, …',
  'a call that requires other nodes, outside of tests and scripts: `Node.connect/1`, `Node.ping/1`, `:net_kernel.monitor_nodes/2`, `:global.trans/2`, `:rpc`, `:erpc`, …',
  `for the findings of one file: a \`{:global, name}\` in it (without deployment files, or a node name at loopback), or a call of ${[...distributionModules].map((name) => `\`${name}\``).join(', ')}`,
  '`DNS_CLUSTER_QUERY` in `env.sh`, an image or a manifest',
  '`-name` in `vm.args`, or `RELEASE_DISTRIBUTION=name` in `env.sh`, an image or a manifest',
  '`"cluster": true` in `.netsplit.json`',
];
