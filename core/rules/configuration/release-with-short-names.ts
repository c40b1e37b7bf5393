import { textOf, type Value } from '../../analysis/evaluation/value';
import type { Rule } from '../../lint/rule';
import { baseNameOf, isSwitchedOn, isUnread, topologiesIn } from '../../project/topologies';
import { withLongNames } from './shared/node-name-suggestion';

const topology = `
  import Config

  config :libcluster,
    topologies: [
      k8s: [
        strategy: Cluster.Strategy.Kubernetes.DNS,
        config: [service: "shop-headless", application_name: "shop"]
      ]
    ]`;
const image = 'FROM elixir:1.17\nRUN mix release\nCMD ["/app/bin/shop", "start"]\n';

const reads = {
  'lib/shop/application.ex': 'defmodule Shop.Application do\n  def topologies, do: Application.get_env(:libcluster, :topologies)\nend\n',
};

export default {
  id: 'release-with-short-names',
  summary: 'The cluster looks for nodes by their address, and the release starts them with short names.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    A release starts its node as \`shop@hostname\`, a short name, unless it is told otherwise. Strategies that ask DNS or Kubernetes connect to \`shop@10.0.0.7\`. Erlang refuses that between long and short names, so every node stays alone. Nothing fails: PubSub, Presence, \`:global\` and Horde work, each on its own node.

    Set both in \`rel/env.sh.eex\`, with the address that your platform gives the node:

        export RELEASE_DISTRIBUTION=name
        export RELEASE_NODE=<%= @release.name %>@\${POD_IP}

    Silent where any file sets the name or the kind of distribution, and where the platform gives the strategy its settings.

    The suggestion sets both in \`rel/env.sh.eex\` or, without that file, in the Kubernetes manifest. \`mix release.init\` creates the file.`,
  references: [
    'https://hexdocs.pm/mix/Mix.Tasks.Release.html#module-environment-variables',
    'https://hexdocs.pm/libcluster/Cluster.Strategy.Kubernetes.DNS.html',
  ],
  examples: [
    {
      title: 'Kubernetes, and a release as it comes',
      path: 'config/runtime.exs',
      project: { ...reads, Dockerfile: image, 'rel/env.sh.eex': '#!/bin/sh\n' },
      bad: `
        import Config

        config :libcluster,
          topologies: [
            k8s: [
              strategy: Cluster.Strategy.Kubernetes.DNS,
              #         ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
              config: [service: "shop-headless", application_name: "shop"]
            ]
          ]`,
      suggested: [
        {
          'rel/env.sh.eex': `
          #!/bin/sh

          export RELEASE_DISTRIBUTION=name
          export RELEASE_NODE="shop@$(hostname -i)"`,
        },
      ],
    },
    {
      title: 'The release has a long name',
      path: 'config/runtime.exs',
      project: { ...reads, Dockerfile: image, 'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\nexport RELEASE_NODE=shop@$POD_IP\n' },
      good: topology,
    },
    {
      title: 'The platform sets everything',
      path: 'config/runtime.exs',
      project: { ...reads, Dockerfile: image },
      good: `
        import Config

        config :libcluster,
          topologies: [
            k8s: [
              strategy: Cluster.Strategy.Kubernetes,
              config: [
                kubernetes_selector: System.get_env("LIBCLUSTER_SELECTOR"),
                kubernetes_node_basename: System.get_env("LIBCLUSTER_BASENAME")
              ]
            ]
          ]`,
    },
    {
      title: 'A manifest, and no `env.sh`',
      path: 'config/runtime.exs',
      project: {
        ...reads,
        Dockerfile: image,
        'deploy/shop.yaml': `
          kind: Deployment
          spec:
            replicas: 3
            template:
              spec:
                containers:
                  - name: shop
                    env:
                      - name: PORT
                        value: "4000"`,
      },
      bad: `
        config :libcluster,
          topologies: [
            dns: [
              strategy: Cluster.Strategy.DNSPoll,
              #         ^^^^^^^^^^^^^^^^^^^^^^^^
              config: [query: "shop-headless", node_basename: "shop"]
            ]
          ]`,
      suggested: [
        {
          'deploy/shop.yaml': `
          kind: Deployment
          spec:
            replicas: 3
            template:
              spec:
                containers:
                  - name: shop
                    env:
                      - name: NODE_POD_IP
                        valueFrom:
                          fieldRef:
                            fieldPath: status.podIP
                      - name: RELEASE_DISTRIBUTION
                        value: name
                      - name: RELEASE_NODE
                        value: shop@$(NODE_POD_IP)
                      - name: PORT
                        value: "4000"`,
        },
      ],
    },
  ],
  triggers: { words: ['Kubernetes', 'DNSPoll', 'DNSSRV', 'Rancher'] },

  *check(file, { project }) {
    if (!project || project.releaseImages.length === 0 || project.release.some(({ name }) => naming.test(name))) return;
    for (const each of topologiesIn(file)) {
      const runs = each.environment === undefined || each.environment === 'prod';
      if (isUnread(file, each, project) || isSwitchedOn(file, each)) continue;
      if (!runs || !each.strategy || !isWritten(baseNameOf(file, each)?.value)) continue;
      yield {
        range: each.strategy.value.range,
        message:
          'This needs long node names, and nothing in this project sets one: the nodes stay alone. Set `RELEASE_DISTRIBUTION=name` and `RELEASE_NODE`.',
        related: project.releaseImages.slice(0, 1).map((place) => ({ message: 'The release is built here.', ...place })),
        suggestions: () => withLongNames(file, project, each),
      };
    }
  },
} satisfies Rule;

/** What gives a node its name. */
const naming = /^(?:RELEASE_DISTRIBUTION|RELEASE_NODE|-s?name)$/;

/** Whether the project itself says what it is, at least as a default. */
const isWritten = (value: Value | undefined): boolean =>
  textOf(value) !== undefined || (value?.kind === 'unknown' && value.fallback !== undefined);
