import { evaluate } from '../../analysis/values/evaluation/evaluate';
import { keyOf } from '../../analysis/values/evaluation/value';
import type { FileFacts } from '../../elixir/facts';
import { partisanManagers } from '../../libraries/partisan';
import type { Finding, Rule } from '../../lint/rule';
import { configIn, settingOf } from '../../project/config';
import { formationOf } from '../../project/formation/formation';
import { isManifest } from '../../project/manifests';
import type { ProjectFacts } from '../../project/project';
import { hostsOf, type TopologyExpr, topologiesIn } from '../../project/topologies';
import type { Range } from '../../text/positions';

/** Larger clusters than this are reported. */
const limit = 50;

export default {
  id: 'full-mesh-too-large',
  summary: 'More than 50 nodes in a full mesh.',
  category: 'availability',
  severity: 'info',
  whyNoEdit: `
    The remedy changes how the nodes communicate, and depends on what they need from each other. Move to an overlay (Partisan with HyParView),
    keep a small core with hidden nodes around it, or split the cluster. Turn the rule off for a mesh that you have tuned and load-tested.`,
  rationale: `
    Distributed Erlang connects every node to every other: 50 nodes need 1,225 connections, and 100 need 4,950. Each connection carries a
    heartbeat and takes part in every membership change, and \`:global\` locks all nodes for every registration. Reports of cascading
    disconnects and of \`:global\` hanging begin at 60 to 100 nodes. This is not a hard limit: meshes of several hundred nodes run well on a
    reliable network if they avoid \`:global\` and tune \`net_ticktime\` and the buffers.

    Reported when libcluster's topologies list more than ${limit} hosts, or a deployment file has more than ${limit} replicas. Replicas
    count only if libcluster or \`dns_cluster\` connects them. Topologies that one node starts together join the same mesh, so splitting
    them does not help. Not reported if the nodes are hidden, the VM runs with \`-connect_all false\`, or Partisan uses a manager whose
    overlay is not a full mesh.`,
  references: [
    'https://www.usenix.org/conference/atc19/presentation/meiklejohn',
    'https://github.com/erlang/otp/issues/6214',
    'https://github.com/lasp-lang/partisan',
  ],
  examples: [
    {
      title: 'Eighty hosts',
      path: 'config/prod.exs',
      bad: `
        config :libcluster,
          topologies: [
            fleet: [
              strategy: Cluster.Strategy.Epmd,
              config: [hosts: for(i <- 1..80, do: :"app@10.0.0.#{i}"), timeout: 30_000]
              #               ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            ]
          ]`,
    },
    {
      title: 'Two topologies of one mesh',
      path: 'config/prod.exs',
      bad: `
        config :libcluster,
          topologies: [
            east: [
              strategy: Cluster.Strategy.Epmd,
              config: [hosts: for(i <- 1..40, do: :"app@10.1.0.#{i}"), timeout: 30_000]
              #               ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            ],
            west: [
              strategy: Cluster.Strategy.Epmd,
              config: [hosts: for(i <- 1..30, do: :"app@10.2.0.#{i}"), timeout: 30_000]
            ]
          ]`,
    },
    {
      title: 'A hundred replicas',
      path: 'deploy/app.yaml',
      project: {
        'config/runtime.exs': `
          config :libcluster,
            topologies: [
              k8s: [
                strategy: Cluster.Strategy.Kubernetes.DNS,
                config: [service: "app-headless", application_name: "app"]
              ]
            ]`,
      },
      bad: `
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: app
        spec:
          replicas: 100
          #         ^^^
          template:
            spec:
              containers:
                - name: app
                  image: registry.example.com/app:1.0.0`,
    },
    {
      title: 'Replicas that dns_cluster connects',
      path: 'deploy/app.yaml',
      project: {
        'mix.exs': 'defmodule App.MixProject do\n  def project, do: [app: :app, deps: [{:dns_cluster, "~> 0.2"}]]\nend',
        'rel/env.sh.eex': 'export DNS_CLUSTER_QUERY=app.internal\n',
      },
      bad: `
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: app
        spec:
          replicas: 60
          #         ^^`,
    },
    {
      title: 'dns_cluster without a query',
      path: 'deploy/app.yaml',
      project: { 'mix.exs': 'defmodule App.MixProject do\n  def project, do: [app: :app, deps: [{:dns_cluster, "~> 0.2"}]]\nend' },
      good: `
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: app
        spec:
          replicas: 60`,
    },
    {
      title: 'A release without distribution',
      path: 'deploy/app.yaml',
      project: {
        'config/runtime.exs': 'config :libcluster, topologies: [lan: [strategy: Cluster.Strategy.Gossip]]',
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=none\n',
      },
      good: `
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: app
        spec:
          replicas: 60`,
    },
    {
      title: 'A few hosts',
      path: 'config/prod.exs',
      good: `
        config :libcluster,
          topologies: [
            fleet: [
              strategy: Cluster.Strategy.Epmd,
              config: [hosts: [:"a@10.0.0.1", :"b@10.0.0.2", :"c@10.0.0.3"], timeout: 30_000]
            ]
          ]`,
    },
    {
      title: 'Replicas that form no cluster',
      path: 'deploy/app.yaml',
      good: `
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: app
        spec:
          replicas: 100`,
    },
    {
      title: 'Hidden nodes form no mesh',
      path: 'config/prod.exs',
      good: `
        config :libcluster,
          topologies: [
            fleet: [
              strategy: Cluster.Strategy.Epmd,
              config: [hosts: for(i <- 1..80, do: :"app@10.0.0.#{i}"), timeout: 30_000],
              connect: {:net_kernel, :hidden_connect_node, []}
            ]
          ]`,
    },
    {
      title: 'Partisan with a partial overlay',
      path: 'config/prod.exs',
      good: `
        config :partisan, peer_service_manager: :partisan_hyparview_peer_service_manager

        config :libcluster,
          topologies: [
            fleet: [
              strategy: Cluster.Strategy.Epmd,
              config: [hosts: for(i <- 1..80, do: :"app@10.0.0.#{i}"), timeout: 30_000],
              connect: {:partisan_peer_service, :join, []}
            ]
          ]`,
    },
    {
      title: 'A mesh that is turned off',
      path: 'config/prod.exs',
      project: { 'rel/vm.args.eex': '-connect_all false\n' },
      good: `
        config :libcluster,
          topologies: [
            fleet: [
              strategy: Cluster.Strategy.Epmd,
              config: [hosts: for(i <- 1..80, do: :"app@10.0.0.#{i}"), timeout: 30_000]
            ]
          ]`,
    },
  ],
  triggers: {
    words: ['Strategy'],
    manifestWords: ['replicas', 'minReplicas', 'maxReplicas', 'scale', 'count', 'min_machines_running', 'replicaCount', 'DesiredCount'],
  },

  *check(file, { project }) {
    const listed = isFullMesh(project ?? { config: configIn(file), release: [] }) ? largestList(file, meshedIn(file)) : undefined;
    if (listed) yield finding(listed.range, listed.count);
  },

  *checkProject(project) {
    const { most, dnsQuery } = largestDeployment(project) ?? {};
    if (!most || most.count <= limit) return;
    const meshes = project.topologies.flatMap(({ path }) => project.code.gatherIn(path, meshesIn));
    const first = meshes[0] ?? dnsQuery ?? dnsQueryOf(project);
    // Hosts that are listed are counted where they stand.
    if (!first || !isFullMesh(project) || meshes.some(({ isListed }) => isListed)) return;
    const related = [{ message: 'This connects the nodes.', range: first.range, path: first.path }];
    yield { path: most.path, ...finding(most.range, most.count), related };
  },
} satisfies Rule;

/** The topologies of production that connect every node with every other one. */
function meshedIn(file: FileFacts): readonly TopologyExpr[] {
  const topologies = topologiesIn(file).filter(({ environment }) => environment === undefined || environment === 'prod');
  return topologies.filter((topology) => !isPartial(file, topology));
}

function meshesIn(file: FileFacts) {
  const isListed = largestList(file, meshedIn(file)) !== undefined;
  return meshedIn(file).flatMap(({ strategy, strategyName }) =>
    strategy && strategyName && !strategyName.endsWith('.LocalEpmd') ? { path: file.path, range: strategy.value.range, isListed } : [],
  );
}

/** Phoenix applications have `dns_cluster` whether they use it or not: it connects nodes only with a query. */
const dnsQueryOf = ({ dependencies, release }: ProjectFacts) =>
  dependencies.has('dns_cluster') ? release.find(({ name, value }) => name === 'DNS_CLUSTER_QUERY' && value !== '') : undefined;

/** The deployment with the most nodes among those that run with distribution, and whose size is written in a manifest of the project. */
function largestDeployment(project: ProjectFacts) {
  const { deployments } = formationOf(project);
  const sized = deployments.flatMap(({ replicas, distribution, discovery }) => {
    if (replicas.kind !== 'known' || !isManifest(replicas.place.path) || (distribution.kind === 'known' && distribution.value === 'none'))
      return [];
    const most = { ...replicas.place, count: replicas.value.max ?? replicas.value.min };
    return [
      {
        most,
        dnsQuery: discovery.find(({ library, enabled }) => library === 'dns_cluster' && enabled.kind === 'known' && enabled.value)?.place,
      },
    ];
  });
  // An autoscaler, or a patch, whose workload is not in the files.
  const others = deployments.some(({ platform }) => platform.kind === 'known')
    ? []
    : project.replicas.map((most) => ({ most, dnsQuery: undefined }));
  const isOff = deployments.every(({ distribution }) => distribution.kind === 'known' && distribution.value === 'none');
  return [...sized, ...(isOff ? [] : others)].sort((a, b) => b.most.count - a.most.count)[0];
}

function finding(range: Range, count: number): Finding {
  const connections = ((count * (count - 1)) / 2).toLocaleString('en-US');
  return {
    range,
    message: `Full mesh of ${count} nodes (${connections} connections): above ${limit} nodes, distribution and \`:global\` need tuning. Consider Partisan with HyParView, or smaller clusters.`,
  };
}

/** Whether the topology makes its connections in a way that does not spread to all nodes. */
function isPartial(file: FileFacts, { connect }: TopologyExpr): boolean {
  const value = connect && evaluate(file, connect.value);
  const [module, name] = value?.kind === 'tuple' ? value.items : [];
  return /partisan/.test((module && keyOf(module)) ?? '') || (name && keyOf(name)) === 'hidden_connect_node';
}

/** Whether nothing keeps the nodes from connecting each with every other one. */
function isFullMesh({ config, release }: Pick<ProjectFacts, 'config' | 'release'>): boolean {
  const manager = settingOf(config, 'partisan', ['peer_service_manager'])?.value;
  if (manager?.kind === 'atom' && partisanManagers.get(manager.value) === 'partial') return false;
  return !release.some(({ name, value }) => name === '-hidden' || (/connect_all$/.test(name) && value === 'false'));
}

/** All hosts of the topologies together, where they are too many; the place is the longest list. */
function largestList(file: FileFacts, topologies: readonly TopologyExpr[]): { readonly range: Range; readonly count: number } | undefined {
  const lists = new Map<number, { readonly nodes: readonly string[]; readonly range: Range }>();
  for (const topology of topologies) {
    const hosts = hostsOf(file, topology);
    if (hosts) lists.set(hosts.range.start, hosts);
  }
  const nodes = [...lists.values()].flatMap((list) => list.nodes);
  // Of a name that is only known when it runs, each is another node.
  const count = new Set(nodes.filter((name) => !name.includes('#{'))).size + nodes.filter((name) => name.includes('#{')).length;
  const [largest] = [...lists.values()].sort((a, b) => b.nodes.length - a.nodes.length);
  return largest && count > limit ? { range: largest.range, count } : undefined;
}
