import { groupBy, onceFor } from '../elixir/facts';
import { distributionModules, packageOf } from '../libraries/functions';
import { launchesOf } from './formation/launch';
import { runsOneOffCommand } from './formation/problem';
import type { ProjectFacts } from './project';

/**
 * The evidence that a project runs as a cluster. `signs`: its code, dependencies or deployment suggest connected nodes. `package`: it is a
 * library, which others may run in a cluster. `none`: neither applies, or it is deployed as a single instance.
 */
export type ClusterEvidence = 'signs' | 'package' | 'none';

export function clusterEvidenceOf(project: ProjectFacts): ClusterEvidence {
  if (project.hasSigns && !runsSingleInstance(project)) return 'signs';
  return project.package ? 'package' : 'none';
}

/** Matches the signs with which a project connects nodes itself. */
export const connectFunctionPattern = /^(?:Node\.(?:connect|ping)|:net_kernel\.connect_node|:net_adm\.\w+)$/;

/** Whether nodes may connect without a discovery library: by the project's own calls, by another transport, or in a package's user. */
export const mayConnectWithoutDiscovery = ({ package: published, signs }: ProjectFacts): boolean =>
  Boolean(published) || signs.some(({ what }) => connectFunctionPattern.test(what) || packageOf(what)?.transport);

/** Applies `"cluster": true` from `.netsplit.json`. It counts as a sign of a cluster, and overrides manifests with a single replica. */
export function withClusterSetting(project: ProjectFacts, cluster: boolean | undefined): ProjectFacts {
  return cluster && clusterEvidenceOf(project) !== 'signs' ? asCluster(project) : project;
}

const asCluster = onceFor((project: ProjectFacts): ProjectFacts => {
  const declared = { what: '"cluster": true', path: '.netsplit.json', range: { start: 0, end: 0 } };
  const replicas = runsSingleInstance(project) ? [] : project.replicas;
  // Inherit instead of spreading, so that lazy facts are not evaluated.
  return Object.create(project, {
    signs: { value: [declared, ...project.signs] },
    hasSigns: { value: true },
    replicas: { value: replicas },
  });
});

/** Whether the deployment asks for exactly one instance. A count in `fly.toml` is only a minimum, so it does not qualify. */
export const runsSingleInstance = (project: ProjectFacts): boolean =>
  project.replicas.length > 0 && project.replicas.every(({ count, kind }) => count === 1 && kind !== 'fly') && !hasSeveralRoles(project);

/** Whether a clustered project runs as several workloads in one environment, such as `web` and `worker`. */
const hasSeveralRoles = onceFor((project: ProjectFacts): boolean => {
  const all = launchesOf(project).flatMap(({ container }) => (container?.isSure && !runsOneOffCommand(container) ? container : []));
  const groups = [...groupBy(all, ({ platform, environment }) => `${platform} ${environment}`).values()];
  return project.hasSigns && groups.some((group) => new Set(group.map(({ names }) => names[0])).size > 1);
});

/** Whether any release setting gives the node a loopback name or turns distribution off. */
export const hasUnreachableNode = ({ release }: Pick<ProjectFacts, 'release'>): boolean =>
  release.some(
    ({ name, value, path }) =>
      !path.includes('remote.vm.args') &&
      (name === 'RELEASE_DISTRIBUTION'
        ? value === 'none'
        : (release.some((each) => each.name === 'RELEASE_NODE') ? /^RELEASE_NODE$/ : /^-s?name$/).test(name) &&
          /^[^$@]+@(?:localhost|127\.)/.test(value)),
  );

/** Whether the deployment asks for more than one instance. */
export const runsMultipleInstances = ({ replicas }: Pick<ProjectFacts, 'replicas'>): boolean => replicas.some(({ count }) => count > 1);

/**
 * Whether the project looks like a standalone application: it is not a library, and a `mix.exs` has `mod:`. Its functions can then be
 * assumed to have no outside callers.
 */
export function isApplication({ package: published, code }: Pick<ProjectFacts, 'package' | 'code'>): boolean {
  return !published && code.filesWith(['use Mix.Project', 'mod:']).length > 0;
}

/** The recognised signs of a cluster, as Markdown list items. */
export const clusterSignDescriptions: readonly string[] = [
  'a dependency for communication between nodes, unless it is only for development and tests: libcluster, horde, ra, delta_crdt, …',
  'a call that requires other nodes, outside of tests and scripts: `Node.connect/1`, `Node.ping/1`, `:net_kernel.monitor_nodes/2`, `:global.trans/2`, `:rpc`, `:erpc`, …',
  `for the findings of one file: a \`{:global, name}\` in it (without deployment files, or a node name at loopback), or a call of ${[...distributionModules].map((name) => `\`${name}\``).join(', ')}`,
  '`DNS_CLUSTER_QUERY` in `env.sh`, an image or a manifest',
  '`-name` in `vm.args`, or `RELEASE_DISTRIBUTION=name` in `env.sh`, an image or a manifest',
  '`"cluster": true` in `.netsplit.json`',
];
