import type { Files } from '../../../../support/formation';

export const mix = (options = '') => `defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop${options}]\nend\n`;
export const application = (child: string) =>
  `defmodule Shop.Application do\n  use Application\n  def start(_, _) do\n    children = [${child}]\n    Supervisor.start_link(children, strategy: :one_for_one)\n  end\nend\n`;
export const image = 'FROM elixir:1.18\nCOPY . .\nRUN mix release\nCMD ["/app/bin/shop", "start"]\n';
export const base = { 'mix.exs': mix(), Dockerfile: image };

export const topology = (strategy: string, config: string): Files => ({
  'lib/shop/application.ex': application('{Cluster.Supervisor, [Application.get_env(:libcluster, :topologies)]}'),
  'config/runtime.exs': `import Config\nconfig :libcluster, topologies: [main: [strategy: Cluster.Strategy.${strategy}, config: [${config}]]]\n`,
});
export const dns = topology('Kubernetes.DNS', 'service: "shop-nodes", application_name: "shop"');
export const gossip = topology('Gossip', '');
export const conditionalGossip = {
  ...gossip,
  'config/runtime.exs': `import Config\nif System.get_env("CLUSTER") == "on" do\n${gossip['config/runtime.exs']?.replace('import Config', '')}end\n`,
};
export const dnsCluster = {
  'lib/shop/application.ex': application('{DNSCluster, query: Application.get_env(:shop, :dns_cluster_query) || :ignore}'),
  'config/runtime.exs': 'import Config\nconfig :shop, :dns_cluster_query, System.get_env("DNS_CLUSTER_QUERY")\n',
};

export const script = (...lines: readonly string[]): Files => ({ 'rel/env.sh.eex': `#!/bin/sh\n${lines.join('\n')}\n` });
export const longNameScript = (name: string, ...more: readonly string[]) =>
  script('export RELEASE_DISTRIBUTION=name', `export RELEASE_NODE="${name}"`, ...more);
export const podIpNameScript = longNameScript('<%= @release.name %>@$POD_IP');

export const flyQuery = (query: string, name = '$FLY_APP_NAME@$FLY_PRIVATE_IP'): Files => ({
  ...dnsCluster,
  ...longNameScript(name, 'export ERL_AFLAGS="-proto_dist inet6_tcp"'),
  'fly.toml': `app = "shop"\n[env]\nDNS_CLUSTER_QUERY = "${query}"\n`,
});

export const topologies = (...all: readonly (readonly [strategy: string, config: string])[]): Files => ({
  ...dns,
  'config/runtime.exs': `import Config\nconfig :libcluster, topologies: [${all.map(([strategy, config], i) => `t${i}: [strategy: Cluster.Strategy.${strategy}, config: [${config}]]`)}]\n`,
});
export const poll = (query: string, basename = 'shop') => ['DNSPoll', `query: "${query}", node_basename: "${basename}"`] as const;
export const misnamed = longNameScript('sample@$POD_IP');
export const oneService = (text: string, path = 'compose.yaml'): Files => ({ [path]: `services:\n  web: {${text}}\n` });
export const variable = (name: string, value: string) => `- name: ${name}\n  value: ${value}\n`;
export const podIp = '- name: POD_IP\n  valueFrom:\n    fieldRef:\n      fieldPath: status.podIP\n';
export const cookie = '- name: RELEASE_COOKIE\n  valueFrom:\n    secretKeyRef:\n      name: shop\n      key: cookie\n';
export const longVariables = variable('RELEASE_DISTRIBUTION', 'name') + variable('RELEASE_NODE', 'shop@$(POD_IP)');
const indent = (text: string, width: number) => text.replace(/^(?=.)/gm, ' '.repeat(width));

export const workload = ({ env = podIp + cookie, container = '', metadata = '', name = 'shop', replicas = '3' } = {}) => `kind: Deployment
metadata:
  name: ${name}
${metadata}spec:
  replicas: ${replicas}
  template:
    metadata:
      labels:
        app: ${name}
    spec:
      serviceAccountName: shop
      containers:
        - name: ${name}
          image: registry.example.com/${name}:1
${indent(`${container}env:\n${indent(env, 2)}`, 10)}`;

export const service = ({
  name = 'shop-nodes',
  metadata = '  labels:\n    app: shop\n',
  spec = '  clusterIP: None\n',
  app = 'shop',
} = {}) => `kind: Service\nmetadata:\n  name: ${name}\n${metadata}spec:\n${spec}  selector:\n    app: ${app}\n  ports:\n    - port: 4369\n`;
export const k8s = (pods = workload(), services = service()): Files => ({ 'k8s/app.yaml': pods, 'k8s/service.yaml': services });
const withNode = podIp + cookie + variable('RELEASE_NODE', 'shop@$(POD_IP)');
export const envFrom = (kind: string) => workload({ env: withNode, container: `envFrom:\n  - ${kind}:\n      name: settings\n` });

export const fly = (more = ''): Files => ({ 'fly.toml': `app = "shop"\n${more}` });
export const ports = '-kernel inet_dist_listen_min 9100 inet_dist_listen_max 9100';

export const compose = (...services: readonly string[]): Files => ({
  'compose.yaml': `services:\n${services.map((text, i) => `  n${i}:\n    build: .\n    hostname: n${i}\n    environment:\n${indent(text, 6)}\n`).join('')}`,
});

export const chart = (values: string, env: string, more: Files = {}): Files => ({
  'chart/Chart.yaml': 'name: shop\n',
  'chart/values.yaml': `replicaCount: 3\n${values}`,
  'chart/templates/app.yaml': workload({ env: podIp + cookie + env, replicas: '{{ .Values.replicaCount }}' }),
  'chart/templates/service.yaml': service(),
  ...more,
});

export const overlay = (text: string, more: Files = {}): Files => ({
  'k8s/base/app.yaml': workload(),
  'k8s/base/service.yaml': service(),
  'k8s/base/kustomization.yaml': 'resources: [app.yaml, service.yaml]\n',
  'k8s/overlays/prod/kustomization.yaml': `resources: [../../base]\n${text}`,
  ...more,
});

export const byPlatform = (more: string): Files =>
  script(
    'ip=$(grep fly-local-6pn /etc/hosts | cut -f 1)',
    'if [ "$AWS_EXECUTION_ENV" = "AWS_ECS_FARGATE" ]; then ip=$(curl "$ECS_CONTAINER_METADATA_URI_V4")',
    more,
    'fi',
    'if [ -z $ip ]; then ip=127.0.0.1; fi',
    'export RELEASE_DISTRIBUTION=name',
    'export RELEASE_NODE=shop@$ip',
  );
