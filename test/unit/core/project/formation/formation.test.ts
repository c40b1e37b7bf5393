import assert from 'node:assert/strict';
import test from 'node:test';
import { ruleIdByProblem } from '../../../../../core/project/formation/contradictions';
import type { CheckId, ContradictionId, Fact } from '../../../../../core/project/formation/model';
import { rowsOf, shownDeployments } from '../../../../../core/project/formation/rows';
import { diagnoseProject } from '../../../../../doctor/doctor';
import { assertReported, type Files, formationIn } from '../../../../support/formation';
import { expand, snippet } from '../../../../support/snippets';

const mix = (options = '') => `defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop${options}]\nend\n`;
const application = (child: string) =>
  `defmodule Shop.Application do\n  use Application\n  def start(_, _) do\n    children = [${child}]\n    Supervisor.start_link(children, strategy: :one_for_one)\n  end\nend\n`;
const image = 'FROM elixir:1.18\nCOPY . .\nRUN mix release\nCMD ["/app/bin/shop", "start"]\n';
const base = { 'mix.exs': mix(), Dockerfile: image };

const topology = (strategy: string, config: string): Files => ({
  'lib/shop/application.ex': application('{Cluster.Supervisor, [Application.get_env(:libcluster, :topologies)]}'),
  'config/runtime.exs': `import Config\nconfig :libcluster, topologies: [main: [strategy: Cluster.Strategy.${strategy}, config: [${config}]]]\n`,
});
const dns = topology('Kubernetes.DNS', 'service: "shop-nodes", application_name: "shop"');
const api = (more = '') => topology('Kubernetes', `kubernetes_selector: "app=shop", kubernetes_node_basename: "shop"${more}`);
const gossip = topology('Gossip', '');
const conditionalGossip = {
  ...gossip,
  'config/runtime.exs': `import Config\nif System.get_env("CLUSTER") == "on" do\n${gossip['config/runtime.exs']?.replace('import Config', '')}end\n`,
};
const mnesia = { 'config/runtime.exs': 'import Config\nconfig :mnesia, dir: ~c"/data/mnesia"\n' };
const dnsCluster = {
  'lib/shop/application.ex': application('{DNSCluster, query: Application.get_env(:shop, :dns_cluster_query) || :ignore}'),
  'config/runtime.exs': 'import Config\nconfig :shop, :dns_cluster_query, System.get_env("DNS_CLUSTER_QUERY")\n',
};

const script = (...lines: readonly string[]): Files => ({ 'rel/env.sh.eex': `#!/bin/sh\n${lines.join('\n')}\n` });
const longNameScript = (name: string, ...more: readonly string[]) =>
  script('export RELEASE_DISTRIBUTION=name', `export RELEASE_NODE="${name}"`, ...more);
const podIpNameScript = longNameScript('<%= @release.name %>@$POD_IP');

const flyQuery = (query: string, name = '$FLY_APP_NAME@$FLY_PRIVATE_IP'): Files => ({
  ...dnsCluster,
  ...longNameScript(name, 'export ERL_AFLAGS="-proto_dist inet6_tcp"'),
  'fly.toml': `app = "shop"\n[env]\nDNS_CLUSTER_QUERY = "${query}"\n`,
});

const topologies = (...all: readonly (readonly [strategy: string, config: string])[]): Files => ({
  ...dns,
  'config/runtime.exs': `import Config\nconfig :libcluster, topologies: [${all.map(([strategy, config], i) => `t${i}: [strategy: Cluster.Strategy.${strategy}, config: [${config}]]`)}]\n`,
});
const poll = (query: string, basename = 'shop') => ['DNSPoll', `query: "${query}", node_basename: "${basename}"`] as const;
const oldFlyAppBeside = (other: readonly [string, string]): Files => ({
  ...flyQuery('', 'shop@$FLY_PRIVATE_IP'),
  ...topologies(poll('old.internal'), other),
});
const srv = topology('Kubernetes.DNSSRV', 'service: "shop-nodes", application_name: "shop", namespace: "default"');
const byPodName = { ...srv, ...longNameScript('shop@$(hostname -f)') };
const misnamed = longNameScript('sample@$POD_IP');
const oneService = (text: string, path = 'compose.yaml'): Files => ({ [path]: `services:\n  web: {${text}}\n` });
const byHostname = 'environment: [RELEASE_DISTRIBUTION=name, RELEASE_NODE=shop@web.lan]';
const besideRepo = (repo: string, config: string, strategy = 'LibclusterPostgres.Strategy'): Files => ({
  ...dns,
  ...podIpNameScript,
  'config/runtime.exs': `import Config\ndb = System.get_env("DB")\nconfig :shop, Shop.Repo, ${repo}\nconfig :libcluster, topologies: [main: [strategy: ${strategy}, config: ${config}]]\n`,
});
const ipv6Repo = 'hostname: db, socket_options: [:inet6]';
const phoenixRepo = 'url: db, socket_options: if(System.get_env("ECTO_IPV6"), do: [:inet6], else: [])';
const ownStrategy = (body: string): Files => ({
  ...besideRepo(ipv6Repo, '[hostname: db]', 'Shop.Strategy.Postgres'),
  'lib/postgres.ex': `defmodule Shop.Strategy.Postgres do\n  def connect(config), do: Postgrex.start_link(${body})\nend\n`,
});

const variable = (name: string, value: string) => `- name: ${name}\n  value: ${value}\n`;
const podIp = '- name: POD_IP\n  valueFrom:\n    fieldRef:\n      fieldPath: status.podIP\n';
const cookie = '- name: RELEASE_COOKIE\n  valueFrom:\n    secretKeyRef:\n      name: shop\n      key: cookie\n';
const longVariables = variable('RELEASE_DISTRIBUTION', 'name') + variable('RELEASE_NODE', 'shop@$(POD_IP)');
const indent = (text: string, width: number) => text.replace(/^(?=.)/gm, ' '.repeat(width));

const workload = ({ env = podIp + cookie, container = '', metadata = '', name = 'shop', replicas = '3' } = {}) => `kind: Deployment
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

const service = ({ name = 'shop-nodes', metadata = '  labels:\n    app: shop\n', spec = '  clusterIP: None\n', app = 'shop' } = {}) =>
  `kind: Service\nmetadata:\n  name: ${name}\n${metadata}spec:\n${spec}  selector:\n    app: ${app}\n  ports:\n    - port: 4369\n`;
const role = (resources: string, verbs = '[get, list]') =>
  `kind: Role\nmetadata:\n  name: r\nrules:\n  - resources: ${resources}\n    verbs: ${verbs}\n---\nkind: RoleBinding\nroleRef: {kind: Role, name: r}\nsubjects: [{kind: ServiceAccount, name: shop}]\n`;
const configMap = (name: string) => `kind: ConfigMap\nmetadata:\n  name: ${name}\ndata:\n  RELEASE_DISTRIBUTION: name\n`;
const k8s = (pods = workload(), services = service()): Files => ({ 'k8s/app.yaml': pods, 'k8s/service.yaml': services });
const withNode = podIp + cookie + variable('RELEASE_NODE', 'shop@$(POD_IP)');
const envFrom = (kind: string) => workload({ env: withNode, container: `envFrom:\n  - ${kind}:\n      name: settings\n` });

const fly = (more = ''): Files => ({ 'fly.toml': `app = "shop"\n${more}` });
const flyName = '$FLY_APP_NAME@$FLY_PRIVATE_IP';
const ipv6 = 'export ERL_AFLAGS="-proto_dist inet6_tcp"';
const ports = '-kernel inet_dist_listen_min 9100 inet_dist_listen_max 9100';

const compose = (...services: readonly string[]): Files => ({
  'compose.yaml': `services:\n${services.map((text, i) => `  n${i}:\n    build: .\n    hostname: n${i}\n    environment:\n${indent(text, 6)}\n`).join('')}`,
});

const chart = (values: string, env: string, more: Files = {}): Files => ({
  'chart/Chart.yaml': 'name: shop\n',
  'chart/values.yaml': `replicaCount: 3\n${values}`,
  'chart/templates/app.yaml': workload({ env: podIp + cookie + env, replicas: '{{ .Values.replicaCount }}' }),
  'chart/templates/service.yaml': service(),
  ...more,
});

const overlay = (text: string, more: Files = {}): Files => ({
  'k8s/base/app.yaml': workload(),
  'k8s/base/service.yaml': service(),
  'k8s/base/kustomization.yaml': 'resources: [app.yaml, service.yaml]\n',
  'k8s/overlays/prod/kustomization.yaml': `resources: [../../base]\n${text}`,
  ...more,
});

const flyImage = (tag: string, base: string, ...before: readonly string[]): Files => ({
  ...dnsCluster,
  ...fly(`[build]\nimage = "registry.example.com/shop:${tag}"\n`),
  ...script(...before, ipv6, 'export RELEASE_DISTRIBUTION=name', `export RELEASE_NODE="${base}@$FLY_PRIVATE_IP"`),
});

const postgres = (version: string, secret: string, config = '[hostname: "db"]'): Files => ({
  ...gossip,
  ...longNameScript('shop@$POD_IP', secret && `export RELEASE_COOKIE=${secret}`),
  ...k8s(workload({ env: podIp })),
  'mix.lock': `%{\n  "libcluster_postgres": {:hex, :libcluster_postgres, "${version}", "0", [:mix], [], "hexpm", "0"},\n}\n`,
  'config/runtime.exs': `import Config\nconfig :libcluster, topologies: [main: [strategy: LibclusterPostgres.Strategy, config: ${config}]]\n`,
});

const probedWorkload = workload({
  container: 'readinessProbe:\n  httpGet:\n    path: /health/ready\nvolumeMounts:\n  - {name: data, mountPath: /data}\n',
}).concat('      volumes:\n        - {name: data, persistentVolumeClaim: {claimName: data}}\n');
const notReadyAddressesService = service({ spec: '  clusterIP: None\n  publishNotReadyAddresses: true\n' });
const bootWaitProject = (body: string, children = 'Shop.Boot, ShopWeb.Endpoint'): Files => ({
  ...dns,
  ...podIpNameScript,
  ...k8s(probedWorkload),
  'lib/shop/application.ex': application(`{Cluster.Supervisor, [Application.get_env(:libcluster, :topologies)]}, ${children}`),
  'lib/shop/boot.ex': `defmodule Shop.Boot do\nuse GenServer\ndef init(_) do\nwait(3)\n{:ok, nil}\nend\ndefp wait(n) do\n${body}\nend\nend\n`,
});
const forTables = ':mnesia.wait_for_tables([:carts], :infinity)';
const forNodes = (next: string) => `if length(Node.list()) < 2 do\nProcess.sleep(100)\nwait(${next})\nend`;
const readinessProject = (ready: string, route = 'ready'): Files => ({
  ...bootWaitProject(':ok'),
  'lib/shop_web/router.ex': `defmodule ShopWeb.Router do\nscope "/health", ShopWeb do\nget "/${route}", HealthController, :show\nend\nend\n`,
  'lib/shop_web/health_controller.ex': `defmodule ShopWeb.HealthController do\ndef show(conn, _) do\nif Shop.Health.ready?(), do: send_resp(conn, 200, ""), else: send_resp(conn, 503, "")\nend\nend\n`,
  'lib/shop/health.ex': `defmodule Shop.Health do\ndef ready? do\n${ready}\nend\nend\n`,
});
const inPlug = (head: string): Files => ({
  ...bootWaitProject(':ok'),
  'lib/shop/probe.ex': `defmodule Shop.Probe do\n${head} do\ncase Node.list() do\n[] -> send_resp(conn, :service_unavailable, "")\n_ -> send_resp(conn, 200, "")\nend\nend\nend\n`,
});
const byPlatform = (more: string): Files =>
  script(
    'ip=$(grep fly-local-6pn /etc/hosts | cut -f 1)',
    'if [ "$AWS_EXECUTION_ENV" = "AWS_ECS_FARGATE" ]; then ip=$(curl "$ECS_CONTAINER_METADATA_URI_V4")',
    more,
    'fi',
    'if [ -z $ip ]; then ip=127.0.0.1; fi',
    'export RELEASE_DISTRIBUTION=name',
    'export RELEASE_NODE=shop@$ip',
  );
const peersHiddenIds: readonly ContradictionId[] = ['peers-hidden-until-ready'];

type Case = readonly [title: string, files: Files, contradictions: readonly ContradictionId[], checks?: readonly CheckId[] | undefined];

const cases: readonly Case[] = [
  ['stable names on a Deployment', { ...byPodName, ...k8s() }, ['pod-name-not-in-dns']],
  ['stable names on a StatefulSet', { ...byPodName, ...k8s(workload().replace('Deployment', 'StatefulSet')) }, []],
  [
    'SRV names from the address',
    { ...srv, ...k8s(), ...longNameScript('shop@$(echo $POD_IP | tr . -).shop-nodes.default.svc.cluster.local') },
    [],
  ],
  ['a healthy cluster', { ...dns, ...podIpNameScript, ...k8s() }, [], []],
  ['names in the manifest', { ...dns, ...k8s(workload({ env: podIp + cookie + longVariables })) }, [], []],
  ['no names', { ...dns, ...k8s() }, ['short-names']],
  ['no names, with manifests above the project', { ...dns, '../deploy/app.yaml': workload() }, ['short-names']],
  [
    "another service's names above the project",
    { ...dns, '../a.yaml': workload(), '../b.yaml': workload({ name: 'mail', env: podIp + longVariables }) },
    ['short-names'],
  ],
  [
    'distribution is off',
    { ...dns, ...script('export RELEASE_DISTRIBUTION=none', 'export RELEASE_NODE=shop@$POD_IP'), ...k8s() },
    ['distribution-off'],
  ],
  ['a ConfigMap that the pods use', { ...dns, ...k8s(envFrom('configMapRef')), 'k8s/c.yaml': configMap('settings') }, [], []],
  ['a ConfigMap that they do not use', { ...dns, ...k8s(), 'k8s/c.yaml': configMap('other') }, ['short-names']],
  ['a ConfigMap without workloads', { ...dns, 'k8s/c.yaml': configMap('other') }, [], ['names-unknown', 'cookie-unknown']],
  ['a flow mapping of another tool', { ...dns, 'deploy.yml': 'env: {RELEASE_DISTRIBUTION: name}' }, []],
  ['a Secret may hold the names', { ...dns, ...k8s(envFrom('secretRef')) }, [], ['names-unknown']],
  ['Terraform may hold the names', { ...dns, 'infra/main.tf': 'name = "RELEASE_DISTRIBUTION"' }, [], ['names-unknown', 'cookie-unknown']],
  [
    'an entry point sets the names',
    {
      ...dns,
      ...k8s(),
      Dockerfile: `${image}ENTRYPOINT ["/start.sh"]\n`,
      'start.sh': podIpNameScript['rel/env.sh.eex']?.replace('<%= @release.name %>', 'shop') ?? '',
    },
    [],
    [],
  ],
  [
    'only the build stage has the names',
    { ...dns, ...k8s(), Dockerfile: 'FROM elixir\nENV RELEASE_DISTRIBUTION=name\nRUN mix release\nFROM debian\n' },
    ['short-names'],
  ],
  [
    'rel/ is not copied',
    { ...dns, ...podIpNameScript, ...k8s(), Dockerfile: 'FROM elixir\nCOPY mix.exs ./\nCOPY lib lib\nRUN mix release\nCOPY rel rel\n' },
    ['rel-not-copied'],
  ],
  ['another basename for its own pods', { ...dns, ...longNameScript('web@$POD_IP'), ...k8s() }, ['basename-differs']],
  [
    'a basename for each machine',
    {
      ...dnsCluster,
      ...longNameScript('shop-$FLY_MACHINE_ID@$FLY_PRIVATE_IP', ipv6),
      ...fly('[env]\nDNS_CLUSTER_QUERY = "shop.internal"'),
    },
    ['basename-differs'],
  ],
  ['a loopback name', { ...dns, ...longNameScript('shop@127.0.0.1'), ...k8s() }, ['host-differs']],
  [
    'RELEASE_NODE wins over -name in vm.args',
    { ...dns, ...podIpNameScript, ...k8s(), 'rel/vm.args.eex': '-name shop@127.0.0.1\n' },
    [],
    [],
  ],
  [
    'RELEASE_NODE wins over -name in ERL_FLAGS',
    { ...dns, ...longNameScript('shop@$POD_IP', 'export ERL_FLAGS="-name shop@127.0.0.1"'), ...k8s() },
    [],
    [],
  ],
  [
    'a good -name does not repair RELEASE_NODE',
    { ...dns, ...longNameScript('shop@127.0.0.1'), ...k8s(), 'rel/vm.args.eex': '-name shop@10.0.0.1\n' },
    ['host-differs'],
  ],
  [
    '-name in ERL_AFLAGS comes first',
    { ...dns, ...longNameScript('shop@127.0.0.1', 'export ERL_AFLAGS="-name shop@$POD_IP"'), ...k8s() },
    [],
    [],
  ],
  [
    '-sname wins over the long name of the release',
    { ...dns, ...podIpNameScript, ...k8s(), 'rel/vm.args.eex': '-sname shop\n' },
    ['short-names'],
  ],
  ['the short name of the release wins over -name', { ...dns, ...k8s(), 'rel/vm.args.eex': '-name shop@10.0.0.1\n' }, ['short-names']],
  [
    '-name holds without a name of the release',
    { ...dns, ...script('export RELEASE_DISTRIBUTION=none', 'export ERL_FLAGS="-name shop@$POD_IP"'), ...k8s() },
    [],
    [],
  ],
  ['a script for Fly.io and ECS falls back to loopback', { ...dns, ...byPlatform(''), ...k8s() }, ['host-differs']],
  ['a script that also knows Kubernetes', { ...dns, ...byPlatform('elif [ -n "$POD_IP" ]; then ip=$POD_IP'), ...k8s() }, [], []],
  ['long names without RELEASE_NODE', { ...dns, ...script('export RELEASE_DISTRIBUTION=name'), ...k8s() }, ['host-differs']],
  [
    'SRV records, and an address in the name',
    {
      ...topology('Kubernetes.DNSSRV', 'service: "shop-nodes", application_name: "shop", namespace: "a"'),
      ...longNameScript('shop@$POD_IP'),
      ...k8s(),
    },
    ['host-differs'],
  ],
  ['an empty variable', { ...dns, ...longNameScript('shop@$MY_IP'), ...k8s() }, ['empty-variable-in-name']],
  ['a variable that the platform may set', { ...dns, ...longNameScript('shop@$MY_IP') }, [], ['variable-in-name', 'cookie-unknown']],
  [
    'a variable that Docker expands at build time',
    { ...dns, ...k8s(), Dockerfile: `${image}ENV RELEASE_DISTRIBUTION=name RELEASE_NODE=shop@$POD_IP\n` },
    ['empty-variable-in-name'],
  ],
  [
    'a variable that is defined below its use',
    { ...dns, ...k8s(workload({ env: longVariables + podIp + cookie })) },
    ['invalid-node-name'],
  ],
  [
    "the shell's syntax in a manifest",
    { ...dns, ...k8s(workload({ env: podIp + cookie + longVariables.replace('(POD_IP)', '{POD_IP}') })) },
    ['invalid-node-name'],
  ],
  ['the version in the basename', { ...longNameScript('shop-<%= @release.version %>@$POD_IP'), ...k8s() }, ['invalid-node-name']],
  ['a short name with an address', { ...script('export RELEASE_NODE=shop@$POD_IP'), ...k8s() }, ['invalid-node-name']],
  [
    'a long name without a dot',
    { ...gossip, ...longNameScript('shop@$(hostname)'), ...compose('A: b', 'A: b') },
    ['long-name-without-dot'],
  ],
  [
    'short names without a dot',
    { ...topology('Epmd', 'hosts: [:shop@n0, :shop@n1]'), ...compose('RELEASE_COOKIE: a', 'RELEASE_COOKIE: a') },
    [],
    [],
  ],
  [
    'services with long names without a dot, and discovery under a condition',
    { ...conditionalGossip, ...compose(...['n0', 'n1', 'n2'].map((host) => `- RELEASE_DISTRIBUTION=name\n- RELEASE_NODE=shop@${host}`)) },
    ['long-name-without-dot'],
  ],
  [
    'a host without a dot can connect to one with a dot',
    { ...gossip, ...compose(...['n0', 'n1.internal'].map((host) => `- RELEASE_DISTRIBUTION=name\n- RELEASE_NODE=shop@${host}`)) },
    [],
  ],
  ['one short name for all replicas', { ...gossip, ...script('export RELEASE_NODE=shop@shop'), ...k8s() }, ['same-node-name']],
  [
    'no names in two services',
    {
      ...topology('DNSPoll', 'query: "shop", node_basename: "shop"'),
      ...compose('RELEASE_DISTRIBUTION: sname', 'RELEASE_DISTRIBUTION: sname'),
    },
    ['short-names'],
  ],
  ['a variable in fly.toml', fly(`[env]\nRELEASE_DISTRIBUTION = "name"\nRELEASE_NODE = "${flyName}"`), ['invalid-node-name']],
  [
    'Mnesia under the version of a machine',
    { ...mnesia, ...longNameScript('shop-$FLY_MACHINE_VERSION@127.0.0.1'), ...fly('[mounts]\ndestination = "/data"') },
    ['name-changes-with-disk-state'],
  ],
  [
    'Mnesia under the id of a container',
    { ...mnesia, 'compose.yaml': 'services:\n  shop:\n    build: .\n    volumes: [db:/data]\n  b:\n    build: .\n' },
    ['name-changes-with-disk-state'],
  ],
  ['a fixed port without a maximum', script('export ERL_AFLAGS="-kernel inet_dist_listen_min 9100"'), ['fixed-port-shared']],
  ['a fixed port from a variable', script('P=9100', `export ERL_AFLAGS="${ports.replaceAll('9100', '$P')}"`), ['fixed-port-shared']],
  [
    'a random cookie',
    { ...dns, ...k8s(), ...longNameScript('shop@$POD_IP', 'export RELEASE_COOKIE=$(openssl rand -hex 32)') },
    ['cookies-differ'],
  ],
  [
    'two cookies in flow style',
    { ...gossip, ...compose('{RELEASE_COOKIE: a}', '{RELEASE_COOKIE: a}', '[RELEASE_COOKIE=b]') },
    ['cookies-differ'],
  ],
  [
    'a Service for a label that the pods lack',
    { ...dns, ...podIpNameScript, ...k8s(workload(), service().replace('selector:\n    app', 'selector:\n    run')) },
    ['service-selects-no-pods'],
  ],
  [
    'a Service with another label',
    {
      ...api(),
      ...podIpNameScript,
      ...k8s(workload(), service({ metadata: '  labels: {app: web}\n' })),
      'k8s/r.yaml': role('[endpoints]'),
    },
    ['selector-matches-nothing'],
  ],
  [
    'a load balancer, named in a variable',
    {
      ...dnsCluster,
      ...podIpNameScript,
      ...k8s(workload({ env: podIp + variable('DNS_CLUSTER_QUERY', 'shop-nodes') }), service({ spec: '  type: LoadBalancer\n' })),
    },
    ['service-not-headless'],
  ],
  [
    'a Service of another name, in the default of a variable',
    { ...topology('Kubernetes.DNS', 'service: System.get_env("S", "web"), application_name: "shop"'), ...podIpNameScript, ...k8s() },
    ['service-name-differs'],
  ],
  [
    'Gossip on Fargate',
    { ...gossip, '.aws/shop.json': '{"requiresCompatibilities": ["FARGATE"], "containerDefinitions": [{"name": "shop"}]}' },
    ['no-multicast'],
  ],
  [
    'a Service in JSON',
    {
      ...dns,
      ...podIpNameScript,
      'k8s/app.yaml': workload(),
      'k8s/service.json': '{"kind": "Service", "metadata": {"name": "shop-nodes"}, "spec": {"selector": {"app": "shop"}}}',
    },
    ['service-not-headless'],
  ],
  ['a template may hold the names', { ...dns, 'k8s/app.yaml.tmpl': workload({ env: podIp + longVariables }) }, []],
  ['manifests in `.github`', { ...dns, '.github/k8s/app.yaml': workload({ env: podIp + longVariables }) }, []],
  ['a host name from a full path', { ...dns, ...longNameScript('shop@$(/bin/hostname -f)'), ...k8s() }, ['host-differs']],
  ['a host name with its domain', { ...dns, ...longNameScript('shop@$(hostname).$(dnsdomainname)'), ...k8s() }, ['host-differs']],
  [
    'Mnesia under the time of the start',
    { ...mnesia, ...longNameScript('shop-$(date +%s)@127.0.0.1'), ...fly('[mounts]\ndestination = "/data"') },
    ['name-changes-with-disk-state'],
  ],
  ['Gossip and short names on Fly.io', { ...gossip, ...fly() }, ['no-multicast']],
  ['one name for all replicas', { ...gossip, ...longNameScript('shop@shop.example'), ...k8s() }, ['same-node-name'], ['multicast-unknown']],
  ['IPv6 without the flag', { ...longNameScript(flyName), ...fly() }, ['ipv6-without-proto-dist']],
  ['the flag is not exported', { ...longNameScript(flyName, 'ERL_AFLAGS="-proto_dist inet6_tcp"'), ...fly() }, ['ipv6-without-proto-dist']],
  ['the flag in fly.toml', { ...longNameScript(flyName), ...fly('[env]\nERL_AFLAGS = "-proto_dist inet6_tcp"') }, [], ['cookie-unknown']],
  [
    'the flag for the server alone',
    { ...longNameScript(flyName), ...fly(), 'rel/vm.args.eex': '-proto_dist inet6_tcp\n', 'rel/remote.vm.args.eex': '## Flags\n' },
    ['remote-without-proto-dist'],
  ],
  ['IPv6 without fly.toml', longNameScript(flyName), [], ['address-family-unknown', 'cookie-unknown']],
  ['a cookie with a sign, in a script', script('export RELEASE_COOKIE="-abc"'), ['cookie-read-as-flag']],
  ['a cookie with a sign, in mix.exs', { 'mix.exs': mix(', releases: [shop: [cookie: "+abc"]]') }, ['cookie-read-as-flag']],
  ['two cookies', { ...gossip, ...compose('RELEASE_COOKIE: a', 'RELEASE_COOKIE: b') }, ['cookies-differ']],
  ['no cookie', { ...dns, ...podIpNameScript, ...k8s(workload({ env: podIp })) }, [], ['cookie-per-build']],
  ['a fixed port for every command', script(`export ERL_AFLAGS="${ports}"`), ['fixed-port-shared']],
  ['a fixed port in vm.args', { 'rel/vm.args.eex': ports }, [], []],
  [
    'a fixed port, and rpc does not listen',
    { ...script(`export ERL_AFLAGS="${ports}"`), 'rel/remote.vm.args.eex': '-dist_listen false' },
    [],
    [],
  ],
  ['a Service with a virtual IP', { ...dns, ...podIpNameScript, ...k8s(workload(), service({ spec: '' })) }, ['service-not-headless']],
  [
    'a Service of another name',
    { ...dns, ...podIpNameScript, ...k8s(workload(), service({ name: 'shop-headless' })) },
    ['service-name-differs'],
  ],
  [
    'a Service for other pods',
    { ...dns, ...podIpNameScript, ...k8s(workload(), service({ app: 'shop-web' })) },
    ['service-selects-no-pods'],
  ],
  [
    'a Service in another namespace',
    { ...dns, ...podIpNameScript, ...k8s(workload({ metadata: '  namespace: a\n' }), service({ metadata: '  namespace: b\n' })) },
    ['service-in-other-namespace'],
  ],
  ['no Service', { ...dns, ...podIpNameScript, ...k8s(workload(), '') }, [], ['service-not-found']],
  [
    'a Service without a port',
    { ...dns, ...podIpNameScript, ...k8s(workload(), service().replace(/ {2}ports:.*/s, '')) },
    [],
    ['service-without-port'],
  ],
  [
    'a Service without the label',
    { ...api(), ...podIpNameScript, ...k8s(workload(), service({ metadata: '' })), 'k8s/r.yaml': role('[endpoints]') },
    ['selector-matches-nothing'],
    [],
  ],
  [
    'a role for pods, and a lookup of endpoints',
    { ...api(), ...podIpNameScript, ...k8s(), 'k8s/r.yaml': role('[pods]') },
    ['role-lacks-resource'],
  ],
  [
    'a role for endpoints, and a lookup of pods',
    { ...api(', kubernetes_ip_lookup_mode: :pods'), ...podIpNameScript, ...k8s(), 'k8s/r.yaml': role('\n      - endpoints') },
    ['role-lacks-resource'],
  ],
  [
    'a role without list',
    { ...api(), ...podIpNameScript, ...k8s(), 'k8s/r.yaml': role('[endpoints]', '["get"]') },
    ['role-lacks-resource'],
  ],
  ['no role', { ...api(), ...podIpNameScript, ...k8s() }, [], ['rbac-missing']],
  [
    'a network policy',
    { ...dns, ...podIpNameScript, ...k8s(), 'k8s/p.yaml': 'kind: NetworkPolicy\nspec:\n  ingress:\n    - ports: [{port: 4369}]\n' },
    [],
    ['ports-blocked'],
  ],
  ['Gossip on Fly.io', { ...gossip, ...longNameScript(flyName, ipv6), ...fly() }, ['no-multicast']],
  ['a query for another Fly.io app', flyQuery('fra.old.internal'), ['other-fly-app']],
  ['another Fly.io app beside this one', oldFlyAppBeside(poll('shop.internal')), []],
  ['another Fly.io app beside local hosts', oldFlyAppBeside(['Epmd', 'hosts: [:"shop@127.0.0.1"]']), ['other-fly-app']],
  ['another Fly.io app beside a wrong basename', oldFlyAppBeside(poll('shop.internal', 'web')), ['basename-differs', 'other-fly-app']],
  ['no manifest, and the name of the application is dialled', { ...topologies(poll('peers.lan')), ...misnamed }, ['basename-differs']],
  [
    'no manifest, and its Service is looked up',
    { ...topologies(poll('shop-headless', 'myapp')), ...podIpNameScript },
    ['basename-differs'],
  ],
  ['no manifest, and another application is dialled', { ...topologies(poll('shop-mail', 'mail')), ...podIpNameScript }, []],
  ['a wrong basename beside the right one', { ...topologies(poll('shop.lan'), poll('shop.lan', 'sample')), ...misnamed }, []],
  [
    'a wrong basename beside a foreign query',
    { ...topologies(poll('shop.lan'), poll('mail.lan', 'sample')), ...misnamed },
    ['basename-differs'],
  ],
  [
    'Compose runs Mix beside the release',
    { ...topologies(poll('peers.lan')), ...misnamed, ...oneService('build: ., command: elixir --sname shop -S mix run --no-halt') },
    ['basename-differs'],
  ],
  [
    'Compose runs a release that is meant for Kubernetes',
    { ...dns, ...misnamed, ...oneService('build: .') },
    ['basename-differs', 'empty-variable-in-name'],
  ],
  [
    'a local Compose file whose service is dialled',
    { ...topologies(poll('web')), ...oneService(`build: ., ${byHostname}`, 'compose.local.yaml') },
    ['host-differs'],
  ],
  [
    'a local Compose file whose service is not dialled',
    { ...topologies(poll('peers.lan')), ...oneService(`build: ., ${byHostname}`, 'compose.local.yaml') },
    [],
  ],
  [
    'Compose starts a release that was built elsewhere',
    { ...topologies(poll('web')), ...oneService(`image: debian, command: /app/bin/shop start, ${byHostname}`) },
    ['host-differs'],
  ],
  [
    'a helper starts the topology',
    {
      ...dns,
      ...misnamed,
      'lib/shop/application.ex': application(
        'Shop.Boot.only_in({Cluster.Supervisor, [Application.get_env(:libcluster, :topologies)]}, [:prod])',
      ),
    },
    ['basename-differs'],
  ],
  ['Postgres without socket options', besideRepo(ipv6Repo, '[hostname: db]'), ['socket-options-missing']],
  ['Postgres with socket options', besideRepo(ipv6Repo, `[${ipv6Repo}]`), []],
  [
    'Postgres 0.1.2 with socket options',
    {
      ...besideRepo(ipv6Repo, `[${ipv6Repo}]`),
      'mix.exs': mix(', deps: [{:libcluster_postgres, "~> 0.1"}]'),
      'mix.lock': '%{\n  "libcluster_postgres": {:hex, :libcluster_postgres, "0.1.2", "a", [:mix], [], "hexpm", "b"},\n}\n',
    },
    ['socket-options-missing'],
  ],
  ['Postgres with the settings of the Repo', besideRepo(ipv6Repo, 'Shop.Repo.config()'), []],
  ['Postgres on another host', besideRepo(ipv6Repo, '[hostname: "other"]'), []],
  ['Postgres beside options that select no family', besideRepo('hostname: db, socket_options: [keepalive: true]', '[hostname: db]'), []],
  ['Postgres while ECTO_IPV6 is unset', besideRepo(phoenixRepo, '[hostname: URI.parse(db).host]'), []],
  [
    'Postgres from a URL while ECTO_IPV6 is set',
    { ...besideRepo(phoenixRepo, 'Ecto.Repo.Supervisor.parse_url(db)'), Dockerfile: `${image}ENV ECTO_IPV6=true\n` },
    ['socket-options-missing'],
  ],
  ['a Postgres strategy of the project', ownStrategy('config'), ['socket-options-missing']],
  ['a Postgres strategy that adds socket options', ownStrategy('[socket_options: [:inet6]] ++ config'), []],
  ['a query for one region of this app', flyQuery('fra.shop.internal'), []],
  ['two Fly.io apps with one basename', { ...flyQuery('hub.internal', 'shop@$FLY_PRIVATE_IP'), 'fly.hub.toml': 'app = "hub"\n' }, []],
  ['two Fly.io apps that are named apart', { ...flyQuery('hub.internal'), 'fly.hub.toml': 'app = "hub"\n' }, ['other-fly-app']],
  ['dns_cluster without a query', { ...dnsCluster, ...k8s() }, [], ['discovery-off']],
  [
    'Helm: names from values',
    {
      ...dns,
      ...chart(
        'env:\n  RELEASE_DISTRIBUTION: name\n  RELEASE_NODE: shop@$(POD_IP)\n',
        '{{- range $key, $value := .Values.env }}\n- name: {{ $key }}\n  value: {{ $value | quote }}\n{{- end }}\n',
      ),
    },
    [],
    [],
  ],
  [
    'Helm: names from a list',
    { ...dns, ...chart(`extra:\n${longVariables}`, '{{- with .Values.extra }}\n{{- toYaml . | nindent 12 }}\n{{- end }}\n') },
    [],
    [],
  ],
  ['Helm: no names', { ...dns, ...chart('', '') }, ['short-names']],
  [
    'Helm: variables at install time',
    { ...dns, ...chart('extraEnv: []\n', '{{- with .Values.extraEnv }}\n{{- toYaml . | nindent 12 }}\n{{- end }}\n') },
    [],
    ['names-unknown'],
  ],
  ['Helm: a library chart', { ...dns, ...chart('', '{{- include "common.env" . | nindent 12 }}\n') }, [], ['names-unknown']],
  [
    'Helm: names behind a switch',
    { ...dns, ...chart('cluster: false\n', `{{- if .Values.cluster }}\n${longVariables}{{- end }}\n`) },
    [],
    ['names-unknown'],
  ],
  [
    'Kustomize: a patch sets the names',
    { ...dns, ...overlay('patches:\n  - path: p.yaml\n', { 'k8s/overlays/prod/p.yaml': workload({ env: podIp + longVariables }) }) },
    [],
    [],
  ],
  [
    'Kustomize: a JSON patch sets them',
    {
      ...dns,
      ...script('export RELEASE_NODE=shop@$POD_IP'),
      ...overlay(
        'patches:\n  - target: {kind: Deployment}\n    patch: |\n      - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: RELEASE_DISTRIBUTION, value: name}}\n',
      ),
    },
    [],
    [],
  ],
  ['Kustomize: a prefix renames the Service', { ...dns, ...podIpNameScript, ...overlay('namePrefix: prod-\n') }, ['service-name-differs']],
  ['the tag of the image in the name', flyImage('2.4.1', 'shop-$tag', `tag="\${FLY_IMAGE_REF##*:}"`), ['invalid-node-name']],
  ['the name that Fly.io generates, with a tag', flyImage('2.4.1', `shop-\${FLY_IMAGE_REF##*-}`), ['invalid-node-name']],
  ['a tag that `cut` selects', flyImage('2.4.1', 'shop-$tag', 'tag=$(echo "$FLY_IMAGE_REF" | cut -d: -f2)'), ['invalid-node-name']],
  ['a tag without dots', flyImage('v241', `shop-\${FLY_IMAGE_REF##*:}`), []],
  ['a tag whose dots are replaced', flyImage('2.4.1', 'shop-$tag', `tag=$(echo "\${FLY_IMAGE_REF##*:}" | tr . -)`), []],
  ['the major version of a tag', flyImage('2.4.1', `shop-\${tag%%.*}`, `tag=\${FLY_IMAGE_REF##*:}`), []],
  ['the version of the release in the name', flyImage('1', 'shop-$RELEASE_VSN'), ['invalid-node-name']],
  ['an address in the basename', { ...gossip, ...longNameScript('shop-$POD_IP@$POD_IP'), ...k8s() }, ['invalid-node-name']],
  [
    'a variable of the pod with a build number',
    { ...gossip, ...longNameScript('shop-$BUILD@$POD_IP'), ...k8s(workload({ env: podIp + variable('BUILD', 'v2+41') })) },
    ['invalid-node-name'],
  ],
  ['a cookie of 64 bytes as the channel', postgres('0.2.0', 'a'.repeat(64)), ['invalid-channel']],
  ['a cookie of 63 bytes as the channel', postgres('0.2.0', 'A'.repeat(63)), [], []],
  ['a long cookie, with the options of the Repo', postgres('0.2.0', 'a'.repeat(64), 'Shop.Repo.config()'), ['invalid-channel']],
  ['a long cookie and a channel', postgres('0.1.3', 'a'.repeat(64), '[channel_name: "shop"]'), [], []],
  ['capitals in a channel that is not quoted', postgres('0.1.3', 'Secret'), ['invalid-channel']],
  ['a dash in a channel that is not quoted', postgres('0.1.3', 'a', '[channel_name: "shop-nodes"]'), ['invalid-channel']],
  ['a generated cookie as the channel', postgres('0.2.0', ''), [], ['cookie-per-build']],
  ['a generated cookie as a channel that is not quoted', postgres('0.1.3', ''), [], ['cookie-per-build', 'channel-from-cookie']],
  ['the start waits for tables', bootWaitProject(forTables), peersHiddenIds],
  ['the start waits for nodes', bootWaitProject(forNodes('n')), peersHiddenIds],
  ['the start waits for nodes, and gives up', bootWaitProject(forNodes('n - 1')), []],
  ['the start waits for tables of its own', bootWaitProject(`:mnesia.create_table(:carts, disc_copies: [node()])\n${forTables}`), []],
  [
    'the start fails without tables',
    bootWaitProject('case :mnesia.wait_for_tables([:carts], 9000) do\n:ok -> :ok\n_ -> raise "no tables"\nend'),
    peersHiddenIds,
  ],
  ['the start goes on without tables', bootWaitProject(':mnesia.wait_for_tables([:carts], 9000)'), []],
  [
    'the start waits for an event',
    bootWaitProject(':net_kernel.monitor_nodes(true)\nreceive do\n{:nodeup, _} -> :ok\nend'),
    peersHiddenIds,
  ],
  ['the start waits in a task', bootWaitProject(`Task.start(fn -> ${forTables} end)`), []],
  ['the start waits after the endpoint is up', bootWaitProject(forTables, 'ShopWeb.Endpoint, Shop.Boot'), []],
  ['the start waits, without a probe', { ...bootWaitProject(forNodes('n')), ...k8s() }, []],
  [
    'the start waits, and the Service lists all pods',
    { ...bootWaitProject(forTables), ...k8s(probedWorkload, notReadyAddressesService) },
    [],
  ],
  [
    'the start waits, and pods start in order',
    { ...bootWaitProject(forTables), ...k8s(probedWorkload.replace('Deployment', 'StatefulSet'), notReadyAddressesService) },
    peersHiddenIds,
  ],
  ['the probe asks for peers', readinessProject('Shop.Repo.up?() and Node.list() != []'), peersHiddenIds],
  [
    'the probe asks for a quorum',
    readinessProject('length([node() | Node.list()]) >= Application.fetch_env!(:shop, :quorum)'),
    peersHiddenIds,
  ],
  [
    'the probe asks for peers, and discovery for endpoints',
    { ...readinessProject('not Enum.empty?(Node.list())'), ...api() },
    peersHiddenIds,
  ],
  [
    'the probe asks for peers, and discovery for pods',
    { ...readinessProject('Node.list() != []'), ...api(', kubernetes_ip_lookup_mode: :pods') },
    [],
  ],
  ['one node is enough for the probe', readinessProject('length(Node.list()) + 1 >= Application.get_env(:shop, :quorum, 1)'), []],
  ['the probe asks for peers or a timeout', readinessProject('Node.list() != [] or Shop.Clock.settled?()'), []],
  ['the probe only logs the peers', readinessProject('IO.inspect(Node.list() == [])\ntrue'), []],
  ['another path asks for peers', readinessProject('Node.list() != []', 'cluster'), []],
  ['a route of Plug asks for peers', inPlug('get "/health/ready"'), peersHiddenIds],
  ['a plug asks for peers', inPlug('def call(%{path_info: ["health", "ready"]} = conn, _)'), peersHiddenIds],
  [
    'an image above the project uses it as a library',
    {
      ...dns,
      Dockerfile: 'FROM scratch\n',
      '../Dockerfile': 'FROM elixir\nCOPY web/mix.exs ./\nCOPY shop/mix.exs libs/shop/\nRUN mix release\n',
    },
    [],
  ],
  [
    'short names in Compose, and discovery for Kubernetes',
    { ...dns, ...compose('RELEASE_DISTRIBUTION: sname', 'RELEASE_DISTRIBUTION: sname') },
    [],
  ],
  ['Kustomize: a remote component', { ...dns, ...overlay('components: [https://example.com/c]\n') }, [], ['names-unknown']],
];

for (const [title, given, contradictions, checks] of cases) {
  test(`${title}: reports ${contradictions.join(', ') || 'no contradiction'}`, () => {
    const files = { ...base, ...given };
    const formation = formationIn(files);
    assert.deepEqual(
      formation.contradictions.map(({ id }) => id),
      contradictions,
    );
    if (checks)
      assert.deepEqual(
        formation.checks.map(({ id }) => id),
        checks,
      );
    assert.deepEqual(JSON.parse(JSON.stringify(formation)), formation);
    for (const { message } of formation.contradictions) assert.ok(message.length <= 160, message);
    for (const id of contradictions) assertReported(files, id);
  });
}

test('every kind of contradiction has a case', () => {
  assert.deepEqual(new Set(cases.flatMap(([, , contradictions]) => contradictions)), new Set(Object.keys(ruleIdByProblem)));
});

const factValue = <Value>(fact: Fact<Value> | undefined) => (fact?.kind === 'unknown' ? undefined : fact?.value);

test('the node name is evaluated through shell variables, branches and heredocs', () => {
  const nameAfter = (...lines: readonly string[]) =>
    factValue(formationIn({ ...base, ...script(...lines), ...k8s() }).deployments[0]?.nodeName)?.text;
  assert.equal(nameAfter(`app="\${APP:-web}"`, 'RELEASE_NODE=$app@$POD_IP'), 'web@<pod IP>');
  assert.equal(nameAfter(`: "\${APP:=web}"; export RELEASE_NODE="$APP@\`hostname -i\`" # a comment`), 'web@<IP address>');
  assert.equal(
    nameAfter('if [ -z "$POD_IP" ]; then ip=1.1.1.1; elif true; then ip=$POD_IP; else ip=x; fi', 'RELEASE_NODE=a@$ip'),
    'a@<pod IP>',
  );
  assert.equal(nameAfter('case $RELEASE_COMMAND in', 'rpc|remote) RELEASE_NODE=a@x ;;', 'start*) RELEASE_NODE=b@x ;;', 'esac'), 'b@x');
  assert.equal(nameAfter('if [ -f /x ]; then RELEASE_NODE=a@x; else RELEASE_NODE=a@y; fi'), 'a@<x or y>');
  assert.equal(nameAfter('RELEASE_NODE=a@x', 'cat <<END', 'RELEASE_NODE=b@x', 'END', '[ -n "$NONE" ] && RELEASE_NODE=c@x'), 'a@x');
  assert.equal(nameAfter('<%= if Mix.env() == :prod do %>', 'RELEASE_NODE=a@x', '<% else %>', 'RELEASE_NODE=b@x', '<% end %>'), undefined);
  assert.equal(nameAfter('. /etc/shop/settings'), undefined);
});

test('each environment and each release gives a separate deployment', () => {
  const sizes = (files: Files) =>
    formationIn({ ...base, ...files }).deployments.map(
      ({ environment, release, replicas }) => `${environment} ${release} ${factValue(replicas)?.max}`,
    );
  assert.deepEqual(sizes(chart('', '', { 'chart/values-prod.yaml': 'replicaCount: 9', 'chart/values-staging.yaml': 'a: b' })), [
    'prod shop 9',
    'staging shop 3',
  ]);
  assert.deepEqual(
    sizes(overlay('replicas: [{name: shop, count: 7}]\n', { 'k8s/overlays/eu/kustomization.yaml': 'resources: [../../base]' })),
    ['eu shop 3', 'prod shop 7'],
  );
  const two = {
    'mix.exs': mix(', releases: [web: [], jobs: []]'),
    'a.yaml': workload({ name: 'web' }),
    'b.yaml': workload({ name: 'jobs', replicas: '2' }),
  };
  assert.deepEqual(sizes(two), ['prod web 3', 'prod jobs 2']);
});

test('deployment rows show the origin of each value, and never the cookie', () => {
  const formation = formationIn({
    ...base,
    ...dns,
    ...k8s(),
    ...longNameScript('shop@$POD_IP', 'export RELEASE_COOKIE=s3cret'),
    'rel/vm.args.eex': ports,
  });
  assert.doesNotMatch(JSON.stringify(formation), /s3cret/);
  assert.deepEqual(
    formation.deployments
      .flatMap(rowsOf)
      .map(({ label, value, kind, place }) => `${label}: ${value} (${place ? `${place.path}:${place.line}` : kind})`),
    [
      'Platform: Kubernetes (k8s/app.yaml:1)',
      'Replicas: 3 (k8s/app.yaml:5)',
      'Node name: `shop@<pod IP>` (rel/env.sh.eex:3)',
      'Distribution: long names (rel/env.sh.eex:2)',
      'Discovery: `Cluster.Strategy.Kubernetes.DNS` (config/runtime.exs:2)',
      'Looks up: `shop-nodes` (config/runtime.exs:2)',
      'Connects to: `shop@<IP address>` (config/runtime.exs:2)',
      'Address family: IPv4 (default)',
      'Cookie: written in a file (rel/env.sh.eex:4)',
      'epmd port: 4369 (default)',
      'Distribution port: 9100 (rel/vm.args.eex:1)',
      'Tick time: 60 s (default)',
    ],
  );
});

test('truncated, recursive or exponentially expanding deployment files still give a model', () => {
  const whole = {
    ...longNameScript('$A@$(hostname -i)', 'case $A in a) if [ -z "$B" ]; then C=`x`; fi ;; esac'),
    ...chart('a: [1]\n', '{{- range .Values.a }}{{ (printf "%s" .) | quote }}{{ end }}\n'),
  };
  for (const [path, text] of Object.entries(whole)) {
    for (let end = 0; end < text.length; end += 23)
      assert.ok(formationIn({ ...base, ...whole, [path]: text.slice(0, end) }).deployments.length > 0);
  }
  const hostile: readonly Files[] = [
    script('a=x$B', ...Array(200).fill('a=$a$a; [ -f x ] && a=$a.'), 'RELEASE_NODE=$a@$a'),
    script('if a; then '.repeat(2000)),
    script('( { '.repeat(2000)),
    chart('', '{{ include "a" . }}\n', { 'chart/templates/_a.tpl': '{{ define "a" }}{{ include "a" . }}{{ include "a" . }}{{ end }}' }),
    chart('a: &a\n  b: *a\n', '{{ toYaml .Values.a }}\n'),
    overlay('', { 'k8s/base/kustomization.yaml': 'resources: [., ., app.yaml]' }),
  ];
  for (const files of hostile) assert.ok(formationIn({ ...base, ...dns, ...files }).deployments.length > 0);
});

const rowsIn = (files: Files, label: string) =>
  shownDeployments(formationIn({ ...base, ...files })).flatMap((each) =>
    rowsOf(each).flatMap((row) => (row.label === label ? `${row.value} (${row.note})` : [])),
  );
const configured = (text: string): Files => ({ ...dns, 'config/runtime.exs': `import Config\n${text}\n` });

test('variables set inside an `sh -c` start command are read', () => {
  for (const command of [
    `/bin/sh -lc 'export RELEASE_NODE="shop@$$(hostname -i)"; exec bin/shop start'`,
    'bash -c "RELEASE_NODE=shop@$$(hostname -i) bin/shop start"',
    '["sh", "-ec", "export RELEASE_NODE=shop@$$(hostname -i); bin/shop start"]',
  ]) {
    const files = { 'compose.yaml': `services:\n  shop:\n    build: .\n    command: ${command}\n` };
    assert.deepEqual(rowsIn(files, 'Node name'), ['`shop@<IP address>` (`RELEASE_NODE`)'], command);
  }
});

test('Compose services of one image count as replicas, except one-off commands', () => {
  const services = `${compose('A: b', 'A: b', 'A: b')['compose.yaml']}  setup:\n    build: .\n    command: bin/shop eval Shop.migrate\n`;
  const three = '3 (in all, of 3 services that run this release)';
  assert.deepEqual(rowsIn({ 'compose.yaml': services }, 'Replicas'), [three, three, three]);
});

test('a chain of fallbacks takes the first variable that is set', () => {
  const files = topology('DNSPoll', 'node_basename: "shop", query: System.get_env("A") || System.get_env("B") || "last"');
  assert.deepEqual(rowsIn({ ...files, ...k8s(workload({ env: variable('B', 'second') })) }, 'Looks up'), ['`second` (`query`)']);
});

test('sample manifests are shown if there are no others, and ignored files are listed with a reason', () => {
  const samples = { ...dns, 'samples/a/app.yaml': workload(), 'samples/b/app.yaml': workload({ replicas: '5' }) };
  const { samples: shown = [], contradictions } = formationIn({ ...base, ...samples, ...podIpNameScript });
  assert.deepEqual(
    shown.map(({ environment, replicas }) => [environment, replicas.kind === 'known' && replicas.value.min]),
    [
      ['the sample samples/a/app.yaml', 3],
      ['the sample samples/b/app.yaml', 5],
    ],
  );
  assert.deepEqual(contradictions, []);
  const others = { 'other/app.yaml': workload({ name: 'billing' }), 'fly.toml': 'app = ', 'infra/main.tf': '' };
  assert.deepEqual(rowsIn({ ...samples, ...k8s(), ...others }, 'Left out'), [
    '`samples/a/app.yaml`, `samples/b/app.yaml` (the path suggests development, tests or a sample)',
    '`other/app.yaml` (not recognised as a production deployment of this project)',
    '`fly.toml` (could not be parsed)',
    '`infra/*.tf` (Netsplit searches files of this format only for variable names)',
  ]);
});

test('conditional discovery is shown with its condition', () => {
  const one = '[main: [strategy: Cluster.Strategy.Gossip]]';
  const [indirect] = rowsIn(
    configured(`t = ${one}\nconfig :libcluster, topologies: if(System.get_env("T") == "on", do: t, else: [])`),
    'Discovery',
  );
  assert.match(indirect ?? '', /only if `System.get_env\("T"\) == "on"` is true \(did not find a value for `T`\)/);
  const chosen = configured(
    `t = case String.downcase(System.get_env("T", "a")) do\n"a" -> ${one}\n_ -> []\nend\nconfig :libcluster, topologies: t`,
  );
  assert.match(rowsIn(chosen, 'Discovery').join(), /matches `"a"` \(did not find a value for `T`, which defaults to `a`\)/);
  assert.match(rowsIn({ ...chosen, ...compose('T: b') }, 'Discovery').join(), /this deployment sets `T=b`/);
  const both = `t = ${one}\nif System.get_env("T"), do: config(:libcluster, topologies: t), else: config(:libcluster, debug: true, topologies: t)`;
  assert.deepEqual(rowsIn(configured(both), 'Discovery'), ['`Cluster.Strategy.Gossip` (libcluster)']);
  const child = '{Cluster.Supervisor, [Enum.filter(Application.get_env(:libcluster, :topologies), &on?/1)]}';
  assert.match(rowsIn({ ...gossip, 'lib/shop/application.ex': application(child) }, 'Discovery').join(), /only if a filter in/);
  assert.deepEqual(rowsIn(configured(`if config_env() == :prod do\nconfig :libcluster, topologies: ${one}\nend`), 'Discovery'), [
    '`Cluster.Strategy.Gossip` (libcluster)',
  ]);
});

test('a later configuration file overrides the options of a topology', () => {
  const files = {
    ...configured('config :libcluster, topologies: [main: [config: [service: "later"]]]'),
    'config/config.exs': dns['config/runtime.exs'] ?? '',
  };
  assert.deepEqual(rowsIn(files, 'Looks up'), ['`later` (`service`)']);
});

test('a vendored DNSCluster and `fly/prod.toml` are recognised, and `rel/vm.args` is ignored as `mix release` does', () => {
  const copy = { 'lib/shop/application.ex': application('{Shop.DNSCluster, query: "shop.internal"}') };
  assert.deepEqual(rowsIn(copy, 'Discovery'), ['`Shop.DNSCluster` (a module of the project)']);
  assert.deepEqual(rowsIn({ 'deploy/fly/prod.toml': 'app = "shop"\n' }, 'Platform'), ['Fly.io (its deployment file)']);
  assert.deepEqual(rowsIn({ 'rel/vm.args': '-name old@127.0.0.1\n' }, 'Distribution'), [
    'short names (the default of `mix release`; did not find a setting)',
  ]);
});

test('the advice for an IPv6 name adds `-proto_dist`, or changes the existing flag', () => {
  const said = (...lines: readonly string[]): string => {
    const names = script('export RELEASE_DISTRIBUTION=name', 'export RELEASE_NODE=shop@$FLY_PRIVATE_IP', ...lines);
    return formationIn({ ...base, ...fly(''), ...names }).contradictions[0]?.message ?? '';
  };
  assert.match(said(), /Export `-proto_dist inet6_tcp` in `ERL_AFLAGS`\.$/);
  assert.match(said('export ERL_AFLAGS="-proto_dist inet_tls"'), /Change `-proto_dist` to `inet6_tls`\.$/);
});

test('an empty variable stops the boot only if it is the whole basename or host', () => {
  const said = (name: string) =>
    formationIn({ ...base, ...dns, ...longNameScript(name) }).checks.find(({ id }) => id === 'variable-in-name')?.message ?? '';
  for (const name of ['shop@$PART', '$PART@10.0.0.1']) assert.match(said(name), /does not boot/, name);
  for (const name of ['shop@a.$PART.local', 'shop-$PART@10.0.0.1']) assert.match(said(name), /may not reach this one/, name);
  assert.equal(said(`shop@\${PART:-$(hostname -i)}`), '');
});

test('topology options chosen by `case` or `if` give exactly one topology per branch', () => {
  const [a, b] = ['[strategy: Cluster.Strategy.Gossip]', '[strategy: Cluster.Strategy.LocalEpmd]'];
  for (const chosen of [`case System.get_env("T") do\n"a" -> ${a}\n_ -> ${b}\nend`, `if System.get_env("T"), do: ${a}, else: ${b}`]) {
    const rows = rowsIn(configured(`options = ${chosen}\nconfig :libcluster, topologies: [main: options]`), 'Discovery');
    assert.deepEqual(
      rows.map((row) => /\.(\w+)` .*may be off/.exec(row)?.[1]),
      ['Gossip', 'LocalEpmd'],
    );
  }
  assert.equal(rowsIn(configured(`config :libcluster, topologies: [main: ${a} ++ [config: []]]`), 'Discovery').length, 1);
});

test('a filter that drops only nil or false children does not make discovery conditional', () => {
  const row = (filter: string) => {
    const text = application('{DNSCluster, query: "shop.internal"}').replace('}]', () => `}] |> Enum.${filter}`);
    return rowsIn({ 'lib/shop/application.ex': text }, 'Discovery').join();
  };
  const harmless = [
    'filter(& &1)',
    'filter(fn c -> c end)',
    'reject(&is_nil/1)',
    'filter(&(not is_nil(&1)))',
    'reject(&(&1 == nil))',
    'filter(&(&1 not in [nil, false]))',
    'filter(fn nil -> false; _ -> true end)',
  ];
  for (const filter of harmless) assert.equal(row(filter), '`DNSCluster` (dns_cluster)', filter);
  for (const filter of ['filter(&enabled?/1)', 'reject(& &1)', 'filter(fn {m, _} -> m != DNSCluster end)'])
    assert.match(row(filter), /only if a filter/, filter);
});

test('a missing or empty topology option is not described as computed', () => {
  assert.deepEqual(rowsIn(topology('DNSPoll', 'query: "shop.local"'), 'Connects to'), [
    'unknown (did not find the option `node_basename`)',
  ]);
  assert.deepEqual(rowsIn(topology('DNSPoll', 'node_basename: "shop"'), 'Looks up'), ['unknown (did not find the option `query`)']);
  assert.deepEqual(rowsIn(topology('Epmd', 'hosts: []'), 'Connects to'), ['no node (`hosts` is empty)']);
  const split = topology('Epmd', 'hosts: String.split(System.fetch_env!("PEERS"), ",")');
  assert.deepEqual(rowsIn(split, 'Connects to'), ['unknown (`hosts` comes from `PEERS`)']);
  for (const hosts of ['["a@b.c"]', '~w(a@b.c)a'])
    assert.deepEqual(
      rowsIn(topology('Epmd', `hosts: ${hosts}`), 'Connects to'),
      rowsIn(topology('Epmd', 'hosts: [:"a@b.c"]'), 'Connects to'),
    );
  assert.deepEqual(rowsIn(topology('Epmd', 'hosts: Shop.hosts()'), 'Connects to'), ['unknown (`hosts` is computed at run time)']);
});

test('a row says if its value is only a default, and why a setting does not apply', () => {
  assert.match(rowsIn({ Dockerfile: `${image}ENV RELEASE_NODE=shop@127.0.0.1\n` }, 'Node name').join(), /the platform may override/);
  assert.match(rowsIn(longNameScript(`\${RELEASE_NODE:-shop@127.0.0.1}`), 'Node name').join(), /unless the platform sets it/);
  const ports = '-kernel inet_dist_listen_min 9001 inet_dist_listen_max 9001';
  for (const files of [script(`export ELIXIR_ERL_OPTIONS="${ports}"`), { 'rel/vm.args.eex': ports }]) {
    assert.deepEqual(rowsIn(files, 'Distribution port'), ['9001 (a flag of the VM)']);
    const partial = { ...files, Dockerfile: image.replace('COPY . .', 'COPY mix.exs ./\nCOPY lib lib') };
    assert.match(rowsIn(partial, 'Distribution port').join(), /^random .*`rel\/.*` has one, but `Dockerfile` does not copy that file/);
  }
  assert.match(rowsIn({}, 'Platform').join(), /CI workflows are not read/);
});

test('doctor reports node-not-distributed if discovery is enabled on a node without distribution', () => {
  const none = script('export RELEASE_DISTRIBUTION=none');
  const withMix = (command: string, more = 'ENV MIX_ENV=prod\n') => ({ Dockerfile: `FROM elixir:1.18\nCOPY . .\n${more}CMD ${command}\n` });
  const server = withMix('["mix", "phx.server"]');
  const query = 'ENV MIX_ENV=prod DNS_CLUSTER_QUERY=shop.internal\n';
  const cases: readonly (readonly [place: string | undefined, ...Files[]])[] = [
    ['rel/env.sh.eex:2', base, dns, none],
    ['rel/env.sh.eex:2', gossip, none],
    ['rel/env.sh.eex:2', base, gossip, none, k8s()],
    ['config/runtime.exs:2', base, dns, none, k8s()],
    ['Dockerfile:6', dnsCluster, { Dockerfile: `${image}${query}ENV RELEASE_DISTRIBUTION=none\n` }, k8s(workload({ replicas: '1' }))],
    ['fly.toml:3', base, gossip, fly('[env]\nRELEASE_DISTRIBUTION = "none"\n')],
    ['Dockerfile:4', gossip, server],
    ['Dockerfile:3', gossip, withMix('mix do ecto.migrate, phx.server', '')],
    ['Dockerfile:4', dnsCluster, withMix('mix run --no-halt', query)],
    ['Dockerfile:4', dns, podIpNameScript, server, k8s(workload({ env: podIp + longVariables }))],
    ['k8s/app.yaml:15', base, dns, k8s(workload({ container: 'command: [mix, phx.server]\n' }))],
    ['start.sh:2', gossip, withMix('["./start.sh"]'), { 'start.sh': 'mix run seeds.exs # --name\nexec mix phx.server\n' }],
    ['Procfile:2', gossip, { Procfile: 'release: mix ecto.migrate\nweb: mix phx.server\n' }],
    ['Procfile:1', gossip, { Procfile: 'web: RELEASE_DISTRIBUTION=none bin/shop start\n' }],
    ['shop.service:2', gossip, { 'shop.service': '[Service]\nExecStart=/usr/bin/mix run --no-halt\n' }],
    ['Dockerfile:4', conditionalGossip, withMix('mix phx.server', 'ENV MIX_ENV=prod CLUSTER=on\n')],
    [
      'rel/env.sh.eex:3',
      conditionalGossip,
      script('case CLUSTER in on) export RELEASE_DISTRIBUTION=name ;;', '*) export RELEASE_DISTRIBUTION=none ;; esac'),
    ],
    ['lib/shop/application.ex:4', base, dnsCluster, none, k8s(workload({ env: cookie.replace('RELEASE_COOKIE', 'DNS_CLUSTER_QUERY') }))],
    [undefined, conditionalGossip, server],
    [undefined, conditionalGossip, none],
    [undefined, conditionalGossip, withMix('mix phx.server', 'ENV MIX_ENV=prod CLUSTER=off\n')],
    [undefined, dnsCluster, none],
    [undefined, dnsCluster, server],
    [undefined, base, dnsCluster, none, k8s()],
    [undefined, server],
    [undefined, topology('Epmd', 'hosts: []'), server],
    [undefined, gossip, withMix('elixir --name shop@$IP -S mix phx.server')],
    [undefined, gossip, withMix('elixir $OPTIONS -S mix phx.server')],
    [undefined, gossip, withMix('mix phx.server', 'ENV MIX_ENV=prod ERL_AFLAGS="-sname shop"\n')],
    [undefined, gossip, withMix('mix phx.server', 'ENV MIX_ENV=dev\n')],
    [undefined, gossip, withMix('mix phx.server', 'ENV MIX_ENV=prod\nENTRYPOINT ["/unknown.sh"]\n')],
    [undefined, gossip, server, k8s(envFrom('secretRef'))],
    [undefined, gossip, server, { 'lib/boot.ex': 'defmodule Boot do\n  def run(name), do: Node.start(name)\nend\n' }],
    [undefined, gossip, base, podIpNameScript, { Procfile: 'web: mix phx.server\n' }],
    [undefined, gossip, withMix('mix phx.server', ''), { 'compose.yaml': 'services:\n  shop:\n    build: .\n' }],
    [undefined, gossip, base, compose('RELEASE_DISTRIBUTION: none', 'RELEASE_DISTRIBUTION: sname')],
  ];
  const placeIn = (files: readonly Files[]) => {
    const { causes } = diagnoseProject({ findings: [], formation: formationIn(Object.assign({ 'mix.exs': mix() }, ...files)) });
    const place = causes.find(({ id }) => id === 'node-not-distributed')?.evidence[0]?.place;
    return place && `${place.path}:${place.line}`;
  };
  assert.deepEqual(
    cases.map(([, ...files], index) => `${index} ${placeIn(files)}`),
    cases.map(([place], index) => `${index} ${place}`),
  );
});

test('distribution that defaults to off is a cause unless a file enables it, and a cited Procfile is not listed as ignored', () => {
  const offByDefault = { ...base, ...gossip, ...script('export RELEASE_DISTRIBUTION=$' + '{RELEASE_DISTRIBUTION:-none}') };
  const causesIn = (files: Files) => diagnoseProject({ findings: [], formation: formationIn(files) }).causes.map(({ id }) => id);
  assert.deepEqual(causesIn(offByDefault), ['node-not-distributed']);
  assert.deepEqual(causesIn({ ...offByDefault, 'main.tf': 'env = { RELEASE_DISTRIBUTION = "name" }\n' }), []);
  const started = { 'mix.exs': mix(), ...gossip, Procfile: 'web: MIX_ENV=prod mix phx.server\n' };
  assert.deepEqual(causesIn(started), ['node-not-distributed']);
  assert.deepEqual(
    formationIn(started).deployments.map(({ leftOut }) => leftOut),
    [undefined],
  );
});

test('a diagnosis of a project says how much it checked', () => {
  const checkedIn = (files: Files) => diagnoseProject({ findings: [], formation: formationIn(files) }).checked;
  assert.equal(checkedIn({ 'mix.exs': mix() })?.isNothing, true);
  const healthy = checkedIn({ ...base, ...dns, ...podIpNameScript, ...k8s() });
  assert.equal(healthy?.isNothing, false);
  assert.match(healthy.text, /^Checked 8 of 12 settings, in 3 files \(k8s\/app\.yaml, rel\/env\.sh\.eex, config\/runtime\.exs\)/);
  assert.match(checkedIn({ ...base, ...script('export RELEASE_DISTRIBUTION=none') })?.text ?? '', /each node runs alone/);
});

test('discovery behind a switch is checked only if the manifest turns it on', () => {
  const read = 'System.get_env("CLUSTER")';
  for (const [opening, value, isOn] of [
    [`if ${read} == "on" do`, 'on', true],
    [`if ${read} in ~w(on yes) and config_env() == :prod do`, 'yes', true],
    [`mode = ${read}\nif mode do`, 'any', true],
    [`case ${read} do\n"off" -> nil\n"on" ->`, 'on', true],
    [`if ${read} == "on" do`, 'off', false],
    [`if ${read} != "on" do`, 'on', false],
    [`unless ${read} == "on" do`, 'on', false],
    [`if ${read} == "on" do\nnil\nelse`, 'on', false],
    [`if ${read} == "on" and Shop.ready?() do`, 'on', false],
    ['if System.get_env("OTHER") == "on" do', 'on', false],
  ] as const) {
    const { contradictions } = formationIn({
      ...base,
      ...dns,
      ...podIpNameScript,
      ...k8s(workload({ env: podIp + cookie + variable('CLUSTER', `"${value}"`) }), service({ name: 'shop-headless' })),
      'config/runtime.exs': `${dns['config/runtime.exs']?.replace('\n', `\n${opening}\n`)}end\n`,
    });
    assert.deepEqual(
      contradictions.map(({ id }) => id),
      isOn ? ['service-name-differs'] : [],
      `${opening} with ${value}`,
    );
  }
});

test('doctor cannot tell unless the files show that discovery dials the name of the node', () => {
  const verdictOn = (...files: readonly Files[]) =>
    diagnoseProject({ findings: [], formation: formationIn(Object.assign({}, base, ...files)) }).cannotTell;
  const missingIn = (...files: readonly Files[]) => verdictOn(...files)?.missing.join('\n') ?? '';
  const listed = topology('Epmd', 'hosts: System.get_env("NODES") |> String.split(",") |> Enum.map(&String.to_atom/1)');
  assert.equal(missingIn(dns, podIpNameScript, k8s()), '');
  assert.equal(missingIn(flyQuery('shop.internal')), '');
  assert.equal(missingIn(topology('DNSPoll', 'query: "peers", node_basename: hd(String.split(to_string(node()), "@"))'), misnamed), '');
  assert.equal(missingIn(gossip, podIpNameScript), '');
  assert.equal(missingIn(listed, compose('NODES: shop@n0,shop@n1', 'NODES: shop@n0,shop@n1')), '');
  assert.match(missingIn(gossip), /^The node's name: did not find `RELEASE_NODE`/);
  assert.match(missingIn(podIpNameScript), /^What connects the nodes/);
  assert.match(missingIn(listed, podIpNameScript), /connects to: `hosts` comes from `NODES`/);
  assert.match(missingIn(dnsCluster, podIpNameScript), /^What `DNSCluster` looks up: .*`DNS_CLUSTER_QUERY`\.$/);
  assert.match(missingIn(conditionalGossip, podIpNameScript), /Gossip` runs: /);
  assert.match(missingIn(dns, longNameScript('shop@$HOST')), /it connects to `shop@<IP address>`/);
  assert.match(missingIn(topologies(poll('mail.lan', 'mail')), podIpNameScript), /it connects to `mail@/);
  assert.equal(verdictOn(dns, k8s(envFrom('secretRef')))?.probe, 'kubectl exec POD -- bin/shop rpc "$PROBE"');
});

test('doctor names the variables that discovery needs, unless a file or a default may supply one', () => {
  const unsetIn = (...files: readonly Files[]) =>
    diagnoseProject({ findings: [], formation: formationIn(Object.assign({}, base, ...files)) }).cannotTell?.unsetVariables;
  const ours = { ...gossip, 'config/runtime.exs': expand(snippet('libcluster-topology'), '/shop/config/runtime.exs') };
  assert.deepEqual(unsetIn(ours), ['CLUSTER_NODES', 'CLUSTER_DNS']);
  assert.deepEqual(unsetIn(ours, k8s()), ['CLUSTER_NODES', 'CLUSTER_DNS']);
  assert.deepEqual(unsetIn(dnsCluster), ['DNS_CLUSTER_QUERY']);
  assert.equal(unsetIn(ours, script('export CLUSTER_DNS=shop.internal')), undefined);
  assert.equal(unsetIn(ours, k8s(envFrom('secretRef'))), undefined);
  assert.equal(unsetIn(topology('DNSPoll', 'query: System.get_env("DNS", "peers"), node_basename: "shop"')), undefined);
  assert.equal(
    unsetIn(topology('Epmd', 'hosts: System.get_env("NODES", "a@b") |> String.split() |> Enum.map(&String.to_atom/1)')),
    undefined,
  );
});

test('without a Dockerfile, a fallback to loopback is reported if the manifest shows all variables', () => {
  const found = (files: Files) => formationIn({ 'mix.exs': mix(), ...dns, ...files }).contradictions.map(({ id }) => id);
  const fallingBack = (name: string) => longNameScript(`shop@\${${name}:-127.0.0.1}`);
  const branching = script(
    'export RELEASE_DISTRIBUTION=name',
    'if [ -n "$IP" ]; then export RELEASE_NODE=shop@$IP',
    'else export RELEASE_NODE=shop@localhost; fi',
  );
  for (const files of [fallingBack('FLY_PRIVATE_IP'), fallingBack('MY_IP'), branching, byPlatform('')]) {
    assert.deepEqual(found({ ...files, ...k8s() }), ['host-differs']);
    assertReported({ 'mix.exs': mix(), ...dns, ...files, ...k8s() }, 'host-differs');
    assert.deepEqual(found(files), []);
  }
  assert.deepEqual(found({ ...fallingBack('POD_IP'), ...k8s() }), []);
  assert.deepEqual(found({ ...fallingBack('MY_IP'), ...k8s(envFrom('secretRef')) }), []);
  assert.deepEqual(found({ ...fallingBack('MY_IP'), ...k8s(), 'start.sh': 'export MY_IP=$(hostname -i)\n' }), []);
  assert.deepEqual(found({ ...longNameScript('shop@$MY_IP'), ...k8s() }), []);
});

test('a migration is not a node, unless the container goes on to run something else', () => {
  const count = (command: string) =>
    formationIn({ ...base, 'compose.yaml': `services:\n  web: {build: ., scale: 3}\n  other:\n    build: .\n    command: ${command}\n` })
      .deployments.length;
  for (const task of ['/app/bin/migrate', 'bin/shop eval "Shop.migrate(); Shop.fill()"', './run_migrations.sh && echo ok'])
    assert.equal(count(task), 1, task);
  for (const node of ['bin/migrate && bin/server', 'bin/migrate && ./run.sh', './migrate-and-run.sh', './run.sh --migrate'])
    assert.equal(count(node), 2, node);
  const alone = formationIn({ ...base, ...oneService('build: ., command: bin/migrate') });
  assert.deepEqual(
    alone.deployments.map(({ platform }) => platform.kind),
    ['unknown'],
  );
});

test('a Compose service runs the release that its command, script or build names', () => {
  const releasesOf = (text: string, Dockerfile: string, more: Files = {}) =>
    formationIn({ 'mix.exs': mix(', releases: [shop: [], admin: []]'), Dockerfile, ...oneService(text), ...more }).deployments.map(
      ({ release }) => release,
    );
  const both = 'FROM elixir\nRUN mix release shop && mix release admin\nCMD ["/boot.sh"]\n';
  assert.deepEqual(releasesOf('build: .', both), ['shop', 'admin']);
  assert.deepEqual(releasesOf('build: .', both, { 'boot.sh': 'exec /shop/bin/admin start\n' }), ['admin']);
  assert.deepEqual(releasesOf('build: ., command: /shop/bin/admin start', both), ['admin']);
  assert.deepEqual(releasesOf('build: .', 'FROM elixir\nRUN mix release admin\n'), ['admin']);
  assert.deepEqual(releasesOf('build: {args: [APP=admin]}', 'FROM elixir\nARG APP\nRUN mix release $APP\n'), ['admin']);
});

test('an address that only another platform supplies is empty in Compose', () => {
  const found = (files: Files, text = 'build: .') =>
    formationIn({ ...base, ...files, ...oneService(text) }).contradictions.map(({ id }) => id);
  assert.deepEqual(found(flyQuery('shop.internal')), ['empty-variable-in-name']);
  assert.deepEqual(found({ ...podIpNameScript, ...k8s() }), ['empty-variable-in-name']);
  for (const text of ['build: ., env_file: .env', 'build: {target: builder}', 'build: ., command: sleep infinity'])
    assert.deepEqual(found(flyQuery('shop.internal'), text), [], text);
});

test('an empty variable is reported with the deployment that lacks it', () => {
  const [found] = formationIn({ ...base, ...flyQuery('shop.internal'), ...oneService('build: .', 'compose.yaml') }).contradictions;
  assert.match(found?.message ?? '', /nothing sets `\w+` in `compose\.yaml`/);
});

test('doctor reports a start script with CRLF, unless the image converts it', () => {
  const causesIn = (files: Files) =>
    diagnoseProject({ findings: [], formation: formationIn({ ...base, ...files }) }).causes.map(({ id }) => id);
  const crlf = script('export RELEASE_DISTRIBUTION=name\r');
  assert.deepEqual(causesIn(crlf), ['script-with-crlf']);
  assert.deepEqual(causesIn({ Dockerfile: `${image}ENTRYPOINT ["/run.sh"]\n`, 'run.sh': 'exec "$@"\r\n' }), ['script-with-crlf']);
  assert.deepEqual(causesIn(script('# Only a comment\r')), []);
  assert.deepEqual(causesIn({ ...crlf, Dockerfile: image.replace('RUN', 'RUN dos2unix rel/env.sh.eex &&') }), []);
});

test('`hostname -i` gives an address, also with a redirection and a fallback', () => {
  const [first] = formationIn({ ...base, ...longNameScript('shop@$(hostname -i 2>/dev/null || hostname -I | cut -f1)') }).deployments;
  assert.equal(first?.nodeName.kind === 'known' && first.nodeName.value.text, 'shop@<IP address>');
});

test('a migration is not a node if its command replaces the start script of the image', () => {
  const { deployments } = formationIn({
    ...base,
    Dockerfile: 'FROM elixir\nCOPY . .\nRUN mix release\nCMD ["./entrypoint.sh"]\n',
    'entrypoint.sh': '#!/bin/sh\nexec bin/shop start\n',
    'compose.yaml': 'services:\n  web: {build: ., scale: 3}\n  setup: {build: ., command: bin/shop eval Shop.migrate}\n',
  });
  assert.equal(deployments.length, 1);
});

test('a variable asks for the discovery in its `if` branch, but not for one in `else` or `unless`', () => {
  const discovery = 'config :libcluster, topologies: [main: [strategy: Cluster.Strategy.Gossip]]';
  const isReported = (head: string) =>
    formationIn({
      ...base,
      ...configured(`${head}\n${discovery}\nend`),
      ...script('export RELEASE_DISTRIBUTION=none', 'export T=on'),
    }).checks.some(({ id }) => id === 'not-distributed');
  const condition = 'System.get_env("T") == "on" do';
  assert.deepEqual([`if ${condition}`, `if ${condition}\n:ok\nelse`, `unless ${condition}`].map(isReported), [true, false, false]);
});

test('a variable that turns a discovery off with `!=` does not ask for it', () => {
  const isReported = (condition: string) =>
    formationIn({
      ...base,
      ...configured(`${condition} && config(:libcluster, topologies: [main: [strategy: Cluster.Strategy.Gossip]])`),
      ...script('export RELEASE_DISTRIBUTION=none', 'export T=on'),
    }).checks.some(({ id }) => id === 'not-distributed');
  assert.deepEqual(['System.get_env("T")', 'System.get_env("T") != "on"'].map(isReported), [true, false]);
});
