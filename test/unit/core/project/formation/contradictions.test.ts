/** Tests which contradictions and checks each deployment has. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { ruleIdByProblem } from '../../../../../core/project/formation/contradictions';
import type { CheckId, ContradictionId } from '../../../../../core/project/formation/model';
import { assertReported, type Files, formationIn } from '../../../../support/formation';
import {
  application,
  base,
  byPlatform,
  chart,
  compose,
  conditionalGossip,
  cookie,
  dns,
  dnsCluster,
  envFrom,
  fly,
  flyQuery,
  gossip,
  image,
  k8s,
  longNameScript,
  longVariables,
  misnamed,
  mix,
  oneService,
  overlay,
  podIp,
  podIpNameScript,
  poll,
  ports,
  script,
  service,
  topologies,
  topology,
  variable,
  workload,
} from './files';

const cookiesInEnvFiles = (first: string, second: string) => ({
  'compose.yaml': `services:\n${['a', 'b'].map((name) => `  ${name}: {build: ., env_file: ${name}.env}\n`).join('')}`,
  'a.env': `RELEASE_DISTRIBUTION=name\nRELEASE_NODE=shop@a.internal\nRELEASE_COOKIE=${first}\n`,
  'b.env': `RELEASE_DISTRIBUTION=name\nRELEASE_NODE=shop@b.internal\nRELEASE_COOKIE=${second}\n`,
});

const api = (more = '') => topology('Kubernetes', `kubernetes_selector: "app=shop", kubernetes_node_basename: "shop"${more}`);
const mnesia = { 'config/runtime.exs': 'import Config\nconfig :mnesia, dir: ~c"/data/mnesia"\n' };
const oldFlyAppBeside = (other: readonly [string, string]): Files => ({
  ...flyQuery('', 'shop@$FLY_PRIVATE_IP'),
  ...topologies(poll('old.internal'), other),
});
const srv = topology('Kubernetes.DNSSRV', 'service: "shop-nodes", application_name: "shop", namespace: "default"');
const byPodName = { ...srv, ...longNameScript('shop@$(hostname -f)') };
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

const role = (resources: string, verbs = '[get, list]') =>
  `kind: Role\nmetadata:\n  name: r\nrules:\n  - resources: ${resources}\n    verbs: ${verbs}\n---\nkind: RoleBinding\nroleRef: {kind: Role, name: r}\nsubjects: [{kind: ServiceAccount, name: shop}]\n`;
const slicesWith = (groups: string, resources: string): Files => ({
  ...api(', kubernetes_ip_lookup_mode: :endpoint_slices'),
  ...podIpNameScript,
  ...k8s(),
  'k8s/r.yaml': role(`${resources}\n    apiGroups: ${groups}`),
});
const configMap = (name: string) => `kind: ConfigMap\nmetadata:\n  name: ${name}\ndata:\n  RELEASE_DISTRIBUTION: name\n`;
const flyName = '$FLY_APP_NAME@$FLY_PRIVATE_IP';
const ipv6 = 'export ERL_AFLAGS="-proto_dist inet6_tcp"';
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
  ['a short name with an address', { ...script('export RELEASE_NODE=shop@$POD_IP'), ...k8s() }, ['short-name-with-dot']],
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
  [
    'an override changes one of two cookies',
    {
      ...gossip,
      ...compose('RELEASE_COOKIE: a', 'RELEASE_COOKIE: a'),
      'compose.prod.yaml': 'services: {n1: {environment: [RELEASE_COOKIE=b]}}',
    },
    ['cookies-differ'],
  ],
  [
    'two cookies, and an override that only names images',
    {
      ...gossip,
      ...compose('RELEASE_COOKIE: a', 'RELEASE_COOKIE: b'),
      'compose.prod.yaml': 'services: {n0: {image: shop}, n1: {image: shop}}',
    },
    ['cookies-differ'],
  ],
  ['two cookies in env files with comments', { ...gossip, ...cookiesInEnvFiles('a # first', '"b" # second') }, ['cookies-differ']],
  ['one cookie in env files with different comments', { ...gossip, ...cookiesInEnvFiles('a # first', "'a' # second") }, []],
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
  ['a role for EndpointSlices', slicesWith('[discovery.k8s.io]', '[endpointslices]'), []],
  ['a role for everything, and a lookup of EndpointSlices', slicesWith('["*"]', '["*"]'), []],
  ['a role for endpoints, and a lookup of EndpointSlices', slicesWith('[""]', '[endpoints]'), ['role-lacks-resource']],
  ['a role for EndpointSlices in the core group', slicesWith('[""]', '[endpointslices]'), ['role-lacks-resource']],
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

test('the evidence for a random cookie does not say that the nodes connect', () => {
  const files = { ...base, ...dns, ...k8s(), ...longNameScript('shop@$POD_IP', 'export RELEASE_COOKIE=$(openssl rand -hex 32)') };
  assert.deepEqual(
    formationIn(files).contradictions.flatMap(({ others }) => others.map(({ message }) => message)),
    ['Discovery dials the other nodes here.'],
  );
});
