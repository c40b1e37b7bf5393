/** Tests how deployment files are read, and what doctor says about them. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Fact } from '../../../../../core/project/formation/model';
import { rowsOf, shownDeployments } from '../../../../../core/project/formation/rows';
import { diagnoseProject } from '../../../../../doctor/doctor';
import { assertReported, type Files, formationIn } from '../../../../support/formation';
import { expand, snippet } from '../../../../support/snippets';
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
