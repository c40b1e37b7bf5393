import type { Rule } from '../../lint/rule';
import { application, deployment, longNames, release } from './analysis/formation-examples';
import { formationFindings } from './analysis/formation-findings';

const id = 'discovery-finds-no-nodes';

export default {
  id,
  summary: 'The platform does not give discovery the nodes that it asks for.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    Discovery that finds nothing logs little or nothing, and each node runs alone. This is reported where the deployment files
    contradict the configuration:

    - The Service that is looked up is not headless, so DNS returns its virtual IP instead of the pods.
    - The headless Service has another name, is in another namespace, or selects no pod.
    - \`kubernetes_selector\` matches nothing. By default it is applied to Endpoints, which have the labels of their Service, not those of the pods.
    - The role of the service account allows \`pods\` but the lookup mode needs \`endpoints\`, or the reverse, or it lacks the verb \`list\`.
    - Gossip runs on Fly.io or in an ECS task with \`awsvpc\` networking, neither of which carries multicast.

    A Service or a role that is not in the repository may exist anyway, so \`netsplit review\` lists it as something to check.`,
  references: [
    'https://hexdocs.pm/libcluster/Cluster.Strategy.Kubernetes.html',
    'https://kubernetes.io/docs/concepts/services-networking/service/#headless-services',
  ],
  examples: [
    {
      title: 'The Service balances the load',
      path: 'config/runtime.exs',
      project: {
        ...release,
        ...application,
        ...longNames,
        ...deployment,
        'k8s/service.yaml': `
          kind: Service
          metadata:
            name: shop
          spec:
            type: LoadBalancer
            selector:
              app: shop
            ports:
              - port: 4369`,
      },
      bad: `
        import Config

        config :libcluster,
          topologies: [
            shop: [
              strategy: Cluster.Strategy.Kubernetes.DNS,
              config: [service: "shop", application_name: "shop"]
        #              ^^^^^^^^^^^^^^^
            ]
          ]`,
      suggested: [
        {
          'config/runtime.exs': `
          import Config

          config :libcluster,
            topologies: [
              shop: [
                strategy: Cluster.Strategy.Kubernetes.DNS,
                config: [service: "shop-headless", application_name: "shop"]
              ]
            ]`,
          'k8s/service.yaml': `
          kind: Service
          metadata:
            name: shop
          spec:
            type: LoadBalancer
            selector:
              app: shop
            ports:
              - port: 4369
          ---
          apiVersion: v1
          kind: Service
          metadata:
            name: shop-headless
          spec:
            clusterIP: None
            selector:
              app: shop
            ports:
              - name: epmd
                port: 4369`,
        },
      ],
    },
    {
      title: 'Only the pods have the label',
      path: 'config/runtime.exs',
      project: {
        ...release,
        ...application,
        ...longNames,
        ...deployment,
        'k8s/service.yaml': `
          kind: Service
          metadata:
            name: shop
          spec:
            clusterIP: None
            selector:
              app: shop
            ports:
              - port: 4369`,
      },
      bad: `
        import Config

        config :libcluster,
          topologies: [
            shop: [
              strategy: Cluster.Strategy.Kubernetes,
              config: [kubernetes_selector: "app=shop", kubernetes_node_basename: "shop"]
        #              ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            ]
          ]`,
      suggested: [
        {
          'k8s/service.yaml': `
          kind: Service
          metadata:
            labels:
              app: shop
            name: shop
          spec:
            clusterIP: None
            selector:
              app: shop
            ports:
              - port: 4369`,
        },
      ],
    },
    {
      title: 'A headless Service',
      path: 'config/runtime.exs',
      project: {
        ...release,
        ...application,
        ...longNames,
        ...deployment,
        'k8s/service.yaml': `
          kind: Service
          metadata:
            name: shop
          spec:
            clusterIP: None
            selector:
              app: shop
            ports:
              - port: 4369`,
      },
      good: `
        import Config

        config :libcluster,
          topologies: [
            shop: [
              strategy: Cluster.Strategy.Kubernetes.DNS,
              config: [service: "shop", application_name: "shop"]
            ]
          ]`,
    },
  ],
  triggers: { words: ['Strategy', 'DNSCluster', 'FlyBackend'] },

  check: (file, { project }) => formationFindings(id, project, file),
} satisfies Rule;
