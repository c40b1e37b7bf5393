import type { Rule } from '../../lint/rule';
import { formationFindings } from './analysis/formation-findings';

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
  summary: 'Node discovery needs long node names, but the release starts with a short name.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    By default a release starts with a short name such as \`shop@hostname\`, whatever \`RELEASE_NODE\` is. \`dns_cluster\` and the DNS and Kubernetes strategies of libcluster connect to long names such as \`shop@10.0.0.7\`. Erlang does not connect short and long names, so no cluster forms. This is easy to miss: PubSub, Presence, \`:global\` and Horde keep working, separately on each node.

    Set both variables in \`rel/env.sh.eex\`, using the address that your platform gives the node:

        export RELEASE_DISTRIBUTION=name
        export RELEASE_NODE=<%= @release.name %>@\${POD_IP}

    Also reported if the Dockerfile does not copy \`rel/\` before \`mix release\`, if \`RELEASE_DISTRIBUTION=none\` is set for several replicas, and for FLAME runners on Fly.io.

    Each environment is checked with its own deployment files. Not reported if a Secret, a template or a script may set the variable, or if discovery is configured by environment variables that the project does not set. \`netsplit review\` lists these as things to check.

    The suggestion sets what is missing in \`rel/env.sh.eex\` or, without that file, in the Kubernetes manifest or the Dockerfile. \`mix release.init\` creates the file. It removes a \`-sname\` flag: the VM prefers that to any \`-name\`.`,
  references: [
    'https://hexdocs.pm/mix/Mix.Tasks.Release.html#module-environment-variables',
    'https://hexdocs.pm/libcluster/Cluster.Strategy.Kubernetes.DNS.html',
  ],
  examples: [
    {
      title: 'Kubernetes with the default release settings',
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
      title: '`dns_cluster`, with `RELEASE_NODE` but without `RELEASE_DISTRIBUTION`',
      path: 'lib/shop/application.ex',
      project: { Dockerfile: image, 'rel/env.sh.eex': 'export RELEASE_NODE=shop@$POD_IP\n' },
      bad: `
        defmodule Shop.Application do
          def start(_type, _args) do
            children = [{DNSCluster, query: "shop-headless"}]
            #            ^^^^^^^^^^
            Supervisor.start_link(children, strategy: :one_for_one)
          end
        end`,
      suggested: [
        {
          'rel/env.sh.eex': `
          export RELEASE_NODE=shop@$POD_IP

          export RELEASE_DISTRIBUTION=name`,
        },
      ],
    },
    {
      title: 'The image leaves out `rel/`',
      path: 'lib/shop/application.ex',
      project: {
        Dockerfile: 'FROM elixir:1.17\nCOPY mix.exs mix.lock ./\nCOPY lib lib\nRUN mix release\n',
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\nexport RELEASE_NODE=shop@$POD_IP\n',
      },
      bad: `
        defmodule Shop.Application do
          def start(_type, _args) do
            children = [{DNSCluster, query: "shop-headless"}]
            #            ^^^^^^^^^^
            Supervisor.start_link(children, strategy: :one_for_one)
          end
        end`,
      suggested: [
        {
          Dockerfile: `
          FROM elixir:1.17
          COPY mix.exs mix.lock ./
          COPY lib lib
          COPY rel rel
          RUN mix release`,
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
  triggers: { words: ['Kubernetes', 'DNSPoll', 'DNSSRV', 'Rancher', 'DNSCluster', 'Epmd', 'FlyBackend'] },

  check: (file, { project }) => formationFindings('release-with-short-names', project, file),
} satisfies Rule;
