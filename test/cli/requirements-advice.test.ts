/** Tests the steps, cautions and examples that the wizard gives for a deployment. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { parse } from 'yaml';
import { mixProjectAt } from '../../cli/src/design/mix-project';
import { codeForOption } from '../../design/code/code';
import { recipes } from '../../design/code/recipes';
import { requirementsByOption } from '../../design/code/requirements/designs';
import type { RequirementId, RequirementResult } from '../../design/code/requirements/types';
import { remainingSteps as stepsOf } from '../../design/code/steps';
import type { GeneratedCode } from '../../design/code/types';
import type { OptionId } from '../../design/decide/ids';
import { checklistOf, checklistText } from '../../design/show/deployment';
import { assertBrief } from '../support/brief';
import { directory, netsplit, read } from './netsplit';
import {
  autoscaler,
  base,
  codeIn,
  deployment,
  type Edit,
  edited,
  type Files,
  flyToml,
  ipv6,
  named,
  onFly,
  replicas,
  script,
  statefulSet,
  workload,
} from './requirements-files';

test('only the wizard’s own files are met, while nobody edits them and no other file can override them', async (t) => {
  const { Dockerfile: _image, ...bare } = base;
  const metIn = async (files: Files, option: OptionId = 'ra') => {
    const { requirements = [] } = await codeIn(t, files, option, 'kubernetes');
    return requirements.flatMap(({ id, status }) => (status === 'met' ? id : []));
  };
  for (const option of ['libcluster', 'delta-crdt', 'ra', 'khepri', 'mnesia'] as const)
    assert.deepEqual(await metIn(bare, option), requirementsByOption[option], option);
  assert.deepEqual(await metIn(base), ['members-keep-running', 'one-at-a-time']);
  const written = {
    ...bare,
    ...Object.fromEntries((await codeIn(t, bare, 'ra', 'kubernetes')).files.map(({ path, text }) => [path, text])),
  };
  assert.deepEqual(await metIn(written), requirementsByOption.ra);
  assert.deepEqual(await metIn(edited(written, [['image: shop', 'image: shop:2']])), []);
  assert.deepEqual(await metIn({ ...written, 'k8s/kustomization.yaml': 'resources: [shop.yaml]\n' }), []);
});

/** The statuses in the JSON of the default cart, or of Raft. */
async function jsonIn(cwd: string, design: 'cart' | 'raft') {
  const flags = design === 'cart' ? ['--kind', 'cart'] : ['--kind', 'inventory', '--option', 'ra'];
  const { stdout } = await netsplit(['decide', ...flags, '--format', 'json'], { cwd });
  const results: RequirementResult[] = JSON.parse(stdout).deployment;
  return Object.assign((id: RequirementId) => results.find((one) => one.id === id) ?? assert.fail(id), { stdout, results });
}

test('what the change introduces is not met, unless a deployment file supplies it', async (t) => {
  const render = (variables: string) => ({ ...base, 'render.yaml': `services:\n  - type: web\n    envVars: [${variables}]\n` });
  const cwd = directory(t, render(''));
  const raft = await jsonIn(cwd, 'raft');
  assert.deepEqual(
    raft.results.slice(0, 4).map(({ id, status, need, check }) => [id, status, need, check]),
    [
      ['own-disk', 'not-met', 'boot', undefined],
      ['member-list', 'not-met', 'boot', undefined],
      ['nodes-connect', 'not-met', 'change', undefined],
      ['rollout-waits', 'not-met', 'change', undefined],
    ],
  );
  assert.doesNotMatch(JSON.stringify(raft.results), /wall_clock|publishNotReadyAddresses|Kubernetes|fly /);
  const cart = await jsonIn(cwd, 'cart');
  assert.deepEqual([cart('nodes-connect').status, cart('time-to-sync').status], ['not-met', 'not-met']);
  assert.match(cart('time-to-sync').action, /`Shop\.Cart\.ready\?\(\)`/);
  const supplied = await jsonIn(directory(t, render('{key: RA_DATA_DIR, value: /data}')), 'raft');
  assert.deepEqual([supplied('own-disk').status, supplied('member-list').status], ['unknown', 'not-met']);

  // Once the code is in the project, a secret store may have its variables. Only those that stop the boot stay unmet.
  await netsplit(['decide', '--kind', 'inventory', '--option', 'ra', '--code', '.', '--apply'], { cwd });
  assert.match(read(cwd, 'lib/shop/startup_probe.ex'), /def check!/);
  const open = (await jsonIn(cwd, 'raft')).results.filter(({ status }) => status !== 'unknown');
  assert.deepEqual(
    open.map(({ id, need }) => `${id} ${need}`),
    ['own-disk boot', 'member-list boot'],
  );
});

test('a lone Compose service is one node, unless it is for development or Kamal deploys the release', async (t) => {
  const lone = { ...base, 'compose.yaml': 'services:\n  web:\n    build: .\n' };
  const { status, reason, place } = (await jsonIn(directory(t, lone), 'cart'))('never-all-stopped');
  assert.deepEqual([status, place?.path], ['not-met', 'compose.yaml']);
  assert.match(reason, /one container, which is one node/);
  for (const files of [
    edited(lone, [['build: .', 'build: .\n    command: mix phx.server']]),
    { ...lone, 'config/deploy.yml': 'service: shop\nservers: [10.0.0.1]\n' },
  ])
    assert.equal((await codeIn(t, files, 'delta-crdt')).result('never-all-stopped').status, 'unknown');
});

test('the image’s id in a name is reported on any branch', async (t) => {
  const branching = (lines: string) => ({ ...base, 'fly.toml': 'app = "shop"\n', [script]: `if [ "$MODE" = on ]; then\n${lines}fi\n` });
  for (const [lines, status] of [
    [named(`shop-\${FLY_IMAGE_REF##*-}@$FLY_PRIVATE_IP`), 'not-met'],
    [`id=\${FLY_IMAGE_REF##*-}\n${named('shop-$id@$FLY_PRIVATE_IP')}`, 'not-met'],
    [`id=\${FLY_IMAGE_REF##*-}\n# RELEASE_NODE=shop-$id\n${named('shop@$FLY_PRIVATE_IP')}`, 'unknown'],
  ] as const) {
    const result = (await jsonIn(directory(t, branching(`${ipv6}${lines}`)), 'cart'))('old-meets-new');
    assert.equal(result.status, status, lines);
    if (status === 'not-met') assert.match(JSON.stringify(result), /FLY_IMAGE_REF.*RELEASE_NODE=\\"shop@\$\{FLY_PRIVATE_IP/);
  }
});

test('advice covers the autoscaler, and the Machines that a mount replaces', async (t) => {
  const keda = 'apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nspec: {scaleTargetRef: {name: shop}, maxReplicaCount: 2}\n';
  const scaled = await codeIn(t, { ...base, ...deployment, 'k8s/scale.yaml': keda }, 'ra');
  const exampleOf = (id: RequirementId) => parse(scaled.result(id).examples?.find(({ path }) => path === 'k8s/scale.yaml')?.text ?? '');
  assert.deepEqual(exampleOf('stable-name'), { spec: { scaleTargetRef: { kind: 'StatefulSet' } } });
  assert.deepEqual(exampleOf('members-keep-running'), { spec: { minReplicaCount: 3, maxReplicaCount: 3 } });
  const adviceWith = async (toml: string) => (await codeIn(t, { ...base, 'fly.toml': toml }, 'ra')).result('member-list').advice ?? '';
  assert.match(await adviceWith('app = "shop"\n'), /replaces the Machines.*deploy only the mount.*then take the ids/);
  assert.doesNotMatch(await adviceWith(flyToml), /replaces/);
});

test('`--code` prints the decision, the files and the list in few words, with the user’s command', async (t) => {
  for (const flags of ['--kind cart', '--kind inventory --option ra']) {
    const args = ['decide', ...flags.split(' '), '--code', '.', '--apply'];
    const { stdout, stderr } = await netsplit(args, { cwd: directory(t, base), env: { NETSPLIT_UNDER_MIX: '1' } });
    assertBrief(stdout + stderr);
    assert.match(stdout, /^Decision: .*\n\n(?:Score: .*Drawback: .*\n\n)?Cost in a partition: /);
    assert.doesNotMatch(stdout, /defmodule|Steps/);
    assert.match(
      stderr,
      /^Wrote \d files[\s\S]*^Before you deploy\n[\s\S]*"\$\(mix netsplit doctor --probe\)" \| mix netsplit doctor -`\.\n$/m,
    );
    assert.doesNotMatch(stderr, /`netsplit /);
  }
});

test('exactly the code that needs connected nodes has requirements', async (t) => {
  const project = await mixProjectAt(directory(t, base));
  for (const option of Object.keys(recipes) as OptionId[])
    for (const kind of Object.keys(recipes[option])) {
      const { needsMesh = false, requirements = [] } = codeForOption(option, kind, 'orders', project);
      assert.equal(requirements.length > 0, needsMesh, `${option} ${kind}`);
    }
});

test('an example has the form of the user’s environment, and the names of a Compose file stay out of the project', async (t) => {
  const files = edited({ ...base, ...replicas }, [['- CLUSTER_DNS=web\n      - RELEASE_COOKIE=abc', '- PORT=1']]);
  const listed = await codeIn(t, files, 'libcluster');
  assert.match(listed.result('nodes-connect').examples?.[0]?.text ?? '', /environment:\n +- CLUSTER_DNS=web\n/);
  assert.doesNotMatch(JSON.stringify(listed.files), /\bweb\b/);
  const mapped = await codeIn(t, edited(files, [['- PORT=1', 'PORT: 1']]), 'libcluster');
  assert.match(mapped.result('shared-cookie').examples?.[0]?.text ?? '', /environment:\n +RELEASE_COOKIE: /);
  const lone = await codeIn(t, edited({ ...base, ...replicas }, [['deploy: {replicas: 3}', '']]), 'libcluster');
  assert.deepEqual([lone.paths.includes(script), lone.requirements?.map(({ status }) => status)], [false, ['not-met', 'unknown']]);
});

test('no file is written that takes a used name, or that the release does not read', async (t) => {
  const taken = await codeIn(t, edited({ ...base, ...statefulSet }, [['clusterIP: None', 'type: NodePort']]), 'ra');
  assert.ok(!taken.paths.some((path) => path.startsWith('k8s/')));
  const withoutRel = await codeIn(t, edited(base, [['COPY . .', 'COPY mix.exs .\nCOPY lib lib']]), 'libcluster', 'kubernetes');
  assert.ok(!withoutRel.paths.includes(script));
  assert.match(JSON.stringify(withoutRel.result('nodes-connect').examples), /RELEASE_NODE.*COPY rel rel/);
  const distillery = await codeIn(t, edited(base, [['    []', '    [{:distillery, "~> 2.1"}]']]), 'ra', 'kubernetes');
  assert.deepEqual(distillery.paths, []);
  assert.match(distillery.none ?? '', /^Distillery builds this release/);
});

test('an application of an umbrella is judged by the umbrella’s release', async (t) => {
  const cwd = directory(t, {
    'mix.exs':
      'defmodule All.MixProject do\n  use Mix.Project\n  def project, do: [apps_path: "apps", releases: [all: [cookie: "abc"]]]\nend\n',
    'apps/shop/mix.exs': base['mix.exs']?.replace('app: :shop,', '$& config_path: "../../config/config.exs",') ?? '',
  });
  const { stdout } = await netsplit(['decide', '--kind', 'cluster', '--format', 'markdown'], { cwd: `${cwd}/apps/shop` });
  assert.match(stdout, /Check that all nodes have one cookie/);
});

test('the terminal, the JSON and the saved decision have the list, also in a second run', async (t) => {
  const cwd = directory(
    t,
    edited({ ...base, ...statefulSet }, [
      ['startupProbe', 'livenessProbe'],
      ['replicas: 3', 'replicas: $COUNT'],
    ]),
  );
  const decide = (...flags: string[]) => netsplit(['decide', '--kind', 'state', '--name', 'Tally', '--option', 'ra', ...flags], { cwd });
  const order = /Before you deploy[\s\S]*\n- .*Add a `startupProbe`[\s\S]*What to check[\s\S]*Once it runs[\s\S]*doctor --probe/;
  assert.match((await decide()).stdout, /^Before you deploy: \d+ requirements, \d not met\./m);
  assert.match((await decide('--format', 'markdown')).stdout, order);
  const { deployment: results, remainingSteps } = JSON.parse((await decide('--format', 'json', '--write')).stdout);
  assert.deepEqual([results[0].id, results[0].status, remainingSteps[0]], ['rollout-waits', 'not-met', 'Run `mix deps.get`.']);
  assert.match(read(cwd, 'project-learnings.md'), order);
  for (const run of ['first', 'second']) {
    const { stderr } = await decide('--code', '.', '--apply');
    assert.match(stderr, order, run);
    assert.match(stderr, /^1\. Run `mix deps\.get`[\s\S]*^Once it runs:\n- .*form\(\)/m, run);
  }
});

const configOf = (text: string, path = 'config/runtime.exs'): Files => ({ [path]: `import Config\n\n${text}\n` });
const withLibcluster: Edit[] = [
  ['    []', '    [{:libcluster, "~> 3.5"}]'],
  ['children = []', 'children = [{Cluster.Supervisor, [Application.get_env(:libcluster, :topologies, [])]}]'],
];

test('a probe is advised only with the settings that let all members restart', async (t) => {
  const adviceFor = async (files: Files) => (await codeIn(t, files, 'ra')).result('rollout-waits').advice ?? '';
  const noProbe = edited({ ...base, ...statefulSet }, [['startupProbe', 'livenessProbe']]);
  assert.match(
    await adviceFor(noProbe),
    /^Add a `startupProbe`[^.]*\.StartupProbe\.check!\(\)`\. It replaces any that the container has\. Deploy only while all members are ready\.$/,
  );
  const ordered = edited(noProbe, [
    ['podManagementPolicy: Parallel', ''],
    ['publishNotReadyAddresses: true', ''],
  ]);
  assert.match(await adviceFor(ordered), /startupProbe.*First set `publishNotReadyAddresses: true.*`peers`.*Parallel.*--cascade=orphan/);
});

test('no example renames a node blindly, or copies a Compose service', async (t) => {
  const unknown = await codeIn(t, { ...base, [script]: named('shop@$NAME') }, 'ra');
  assert.deepEqual(
    unknown.requirements?.flatMap(({ examples = [] }) => examples),
    [],
  );
  assert.match(unknown.result('stable-name').advice ?? '', /`rel\/env\.sh\.eex:2` names it now\.$/);
  assert.match(unknown.result('member-list').reason, /does not boot/);
  const lone = 'services:\n  shop:\n    build: .\n    ports: ["4000:4000"]\n  worker:\n    build: .\n    deploy: {replicas: 0}\n';
  const { status, advice = '', examples } = (await codeIn(t, { ...base, 'compose.yaml': lone }, 'delta-crdt')).result('never-all-stopped');
  assert.deepEqual([status, examples], ['not-met', []]);
  assert.match(advice, /own node name, hostname and host ports/);
});

test('a step says what FLAME runners must skip', async (t) => {
  const files = edited(base, [['    []', '    [{:flame, "~> 0.5"}]']]);
  assert.match(stepsOf(await codeIn(t, files, 'ra')).join('\n'), /FLAME\.Parent\.get\(\).*RA_DATA_DIR.*CLUSTER_NODES/);
  assert.match(stepsOf(await codeIn(t, files, 'delta-crdt')).join('\n'), /FLAME\.Parent\.get\(\)` is `nil`\.$/m);
  assert.doesNotMatch(stepsOf(await codeIn(t, base, 'ra')).join(), /FLAME/);
});

test('the settings for development in releases.exs are not judged', async (t) => {
  const code = await codeIn(t, { ...base, ...configOf('config :shop, a: 1', 'config/releases.exs') }, 'libcluster');
  assert.match(code.result('nodes-connect').action, /^Set `CLUSTER_DNS` .*`RELEASE_NODE`/);
});

test('only a list of the cluster becomes the members', async (t) => {
  const listedIn = async (text: string) => (await codeIn(t, { ...base, ...configOf(text) }, 'ra')).needs?.listed;
  const topology = (hosts: string) => `config :libcluster, topologies: [a: [strategy: Cluster.Strategy.Epmd, config: [hosts: ${hosts}]]]`;
  assert.equal(await listedIn('config :shop, master_nodes: [:db@x, :db@y]'), undefined);
  assert.equal(await listedIn(topology('[:db@x]')), undefined);
  assert.deepEqual(await listedIn(topology('[:db@x, :db@y, :db@z]')), ['db@x', 'db@y', 'db@z']);
});

test('the steps create and apply the headless Service', async (t) => {
  const files = edited({ ...base, ...deployment }, [['clusterIP: None', 'type: NodePort']]);
  assert.match(stepsOf(await codeIn(t, files, 'libcluster')).join('\n'), /apply `k8s\/shop-headless\.yaml`/);
  const templated = edited(files, [['matchLabels:\n      app: shop', 'matchLabels:\n      app: $APP']]);
  assert.match(stepsOf(await codeIn(t, templated, 'libcluster')).join('\n'), /needs the Service `shop-headless`/);
});

test('of two topologies, the one that finds the pods is judged', async (t) => {
  const config = configOf(`config :libcluster, topologies: [local: [strategy: Cluster.Strategy.Gossip]]

if System.get_env("IN_CLUSTER") do
  config :libcluster, topologies: [pods: [strategy: Cluster.Strategy.Kubernetes.DNS, config: [service: "peers", application_name: "shop"]]]
end`);
  const code = await codeIn(t, edited({ ...base, ...deployment, ...config }, withLibcluster), 'libcluster');
  const { status, reason } = code.result('nodes-connect');
  assert.deepEqual([status, /Gossip|multicast/.test(reason)], ['unknown', false], reason);
});

test('a workload counts if discovery selects its pods, and a step names a file that does not count', async (t) => {
  const files = (label: string) => ({
    ...edited(base, withLibcluster),
    'k8s/app.yaml': workload('Deployment', '', '')
      .replaceAll('shop', 'site')
      .replace('RELEASE_COOKIE', 'OTHER')
      .replace('replicas: 3', 'replicas: 1'),
    ...configOf(
      `config :libcluster, topologies: [a: [strategy: Cluster.Strategy.Kubernetes, config: [kubernetes_selector: "app=${label}", kubernetes_node_basename: "shop"]]]`,
    ),
  });
  assert.equal((await codeIn(t, files('site'), 'delta-crdt')).result('never-all-stopped').status, 'not-met');
  const untied = await codeIn(
    t,
    { ...files('other'), '.terraform.lock.hcl': 'provider "aws" {}\n', 'config/deploy.yml': 'service: shop\nservers: [10.0.0.1]\n' },
    'delta-crdt',
  );
  assert.equal(untied.result('never-all-stopped').status, 'unknown');
  assert.deepEqual(untied.unusedPaths, ['config/deploy.yml', 'k8s/app.yaml']);
});

test('the first step is to leave an OTP that the fetched release does not support', async (t) => {
  const firstStep = async (files: Files, option: OptionId = 'ra') => stepsOf(await codeIn(t, { ...base, ...files }, option))[0] ?? '';
  const old = edited(base, [['FROM elixir', 'FROM hexpm/elixir:1.14.0-erlang-24.0.1-debian-bullseye']]);
  assert.match(await firstStep(old), /^Move to OTP 26 .*`Dockerfile` pins OTP 24\.0\.1.* ra /);
  assert.match(await firstStep({ '.tool-versions': 'erlang 25.3\n' }, 'khepri'), /^Move to OTP 26 .* khepri /);
  assert.match(await firstStep({ 'elixir_buildpack.config': 'erlang_version=25.3\n' }), /^Move to OTP 26 /);
  assert.doesNotMatch(await firstStep({ '.tool-versions': 'erlang 26.0\n' }), /OTP/);
  assert.doesNotMatch(await firstStep(old, 'delta-crdt'), /OTP/);
  const lock = '%{\n  "ra": {:hex, :ra, "2.6.3", "0", [:rebar3], [], "hexpm", "0"},\n}\n';
  assert.doesNotMatch(await firstStep({ ...old, 'mix.lock': lock }), /OTP/);
});

const twoServices = `x-app: &app
  build: .
  environment:
    - RELEASE_COOKIE=abc
services:
  a:
    <<: *app
    hostname: a
    volumes: ["./a:/a"]
  b:
    <<: *app
    hostname: b
`;

test('a Compose example keeps what a service inherits, and has hosts that exist and suit long names', async (t) => {
  const { result } = await codeIn(t, { ...base, 'compose.yaml': twoServices, [script]: named('shop@$(hostname -i)') }, 'ra');
  const textOf = (id: RequirementId) => result(id).examples?.[0]?.text ?? '';
  assert.match(textOf('own-disk'), /environment: # Repeat the entries that the service inherits.*\n.*\n +volumes:\n/);
  assert.match(textOf('member-list'), /=shop@a\.internal,shop@b\.internal,shop@a-3\.internal\n/);
  assert.match(result('member-list').advice ?? '', /Add a service with the `hostname` `a-3\.internal`\.$/);
  assert.deepEqual(parse(textOf('stable-name')), { services: { a: { hostname: 'a.internal' } } });
});

test('a listed host that may be the node’s is no contradiction, but a topology that nothing starts is', async (t) => {
  const resultOf = async (host: string, edits: readonly Edit[]) => {
    const config = configOf(`config :libcluster, topologies: [a: [strategy: Cluster.Strategy.Epmd, config: [hosts: [:"shop@${host}"]]]]`);
    const files = { ...edited(base, edits), ...config, 'compose.yaml': twoServices, [script]: named('shop@$(hostname -i)') };
    return (await codeIn(t, files, 'delta-crdt')).result('nodes-connect');
  };
  assert.equal((await resultOf('#{Shop.peer()}', withLibcluster)).status, 'unknown');
  assert.equal((await resultOf('10.0.0.2', withLibcluster)).status, 'unknown');
  assert.equal((await resultOf('b.internal', withLibcluster)).status, 'not-met');
  const { status, reason } = await resultOf('#{Shop.peer()}', withLibcluster.slice(0, 1));
  assert.deepEqual([status, reason.startsWith('No code starts `Cluster.Supervisor`')], ['not-met', true]);
});

test('no example overwrites the count that a chart supplies', async (t) => {
  const resultOf = async (count: string) => {
    const chart = {
      'chart/Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\n',
      'chart/values.yaml': 'replicaCount: 1\n',
      'chart/templates/app.yaml': workload('Deployment', '', '').replace('replicas: 3', `replicas: ${count}`),
    };
    return (await codeIn(t, { ...base, ...chart }, 'delta-crdt')).result('never-all-stopped');
  };
  const { examples, advice = '' } = await resultOf('{{ .Values.replicaCount }}');
  assert.deepEqual(examples, []);
  assert.match(advice, /supplies `replicas`/);
  assert.match((await resultOf('1')).examples?.[0]?.text ?? '', /replicas: 2/);
});

const namedAfterImage = {
  'fly.toml': 'app = "shop"\n[[services]]\n  internal_port = 4000\n',
  [script]: `export ERL_AFLAGS="-proto_dist inet6_tcp"\n${named(`shop-\${FLY_IMAGE_REF##*-}@$FLY_PRIVATE_IP`)}`,
};
const withDnsCluster: Edit[] = [
  ['    []', '    [{:dns_cluster, "~> 0.1"}]'],
  ['children = []', 'children = [{DNSCluster, query: "shop.internal"}]'],
];

test('on Fly.io, the port and the path are those of the files, and `DNSCluster` follows a new name', async (t) => {
  const files = edited({ ...base, ...namedAfterImage }, [...withDnsCluster, ['["/app/bin/shop", "start"]', '/app/entry start']]);
  const { result, probe = '' } = await codeIn(t, files, 'delta-crdt');
  assert.match(result('time-to-sync').examples?.[0]?.text ?? '', /port = 4000\n/);
  assert.match(probe, /"\/PATH\/TO\/bin\/shop rpc/);
  assert.equal(result('old-meets-new').advice, 'Use a fixed name before the `@`.');
});

test('the terminal says a fault or a refusal once', async (t) => {
  const outputIn = async (files: Files) => {
    const args = 'decide --kind inventory --option ra --code . --apply'.split(' ');
    const { stdout, stderr } = await netsplit(args, { cwd: directory(t, files) });
    return stdout + stderr;
  };
  const unused = configOf(
    'config :libcluster, topologies: [a: [strategy: Cluster.Strategy.DNSPoll, config: [query: "shop.internal", node_basename: "shop"]]]',
  );
  const output = await outputIn(edited({ ...base, ...namedAfterImage, ...unused }, withDnsCluster));
  assert.match(output, /Remove your unused[\s\S]*Not met: Each member keeps its node name/);
  assert.doesNotMatch(output, /Unstable node name|Node name mismatch/);
  const refusal = await outputIn(edited(base, [['    []', '    [{:distillery, "~> 2.1"}]']]));
  assert.equal(refusal.match(/Distillery builds this release/g)?.length, 1);
});

const listOf = (code: GeneratedCode): string => checklistText(checklistOf(code));
const topologyOf = (strategy: string, options: string) =>
  configOf(`config :libcluster, topologies: [a: [strategy: Cluster.Strategy.${strategy}, config: [${options}]]]`);

test('beside a discovery that is not read, no network is prescribed, and a new name needs that discovery to follow', async (t) => {
  const listWith = async (config: Files) =>
    listOf(
      await codeIn(
        t,
        { ...edited(base, withLibcluster), ...config, 'fly.toml': 'app = "shop"\n', [script]: named('shop@$(vpn-ip)') },
        'ra',
      ),
    );
  const unread = await listWith(topologyOf('Tailscale', 'tag: "beam"'));
  assert.match(unread, /Give each member a node name.*must find the new names too, or be replaced, in the same deploy/);
  assert.doesNotMatch(unread, /\.internal|IPv6/);
  const known = await listWith(topologyOf('Epmd', 'hosts: Enum.map(String.split(System.get_env("CLUSTER_NODES")), &String.to_atom/1)'));
  assert.match(known, /Run distribution over IPv6/);
  assert.doesNotMatch(known, /cannot read your discovery/);
});

test('a new name needs the project’s own discovery to change in the same deploy', async (t) => {
  const own = topologyOf('Epmd', 'hosts: Enum.map(String.split(System.get_env("CLUSTER_NODES")), &String.to_atom/1)');
  const code = await codeIn(t, { ...edited(base, withLibcluster), ...own, [script]: named('shop@$NAME') }, 'ra');
  assert.match(code.result('stable-name').advice ?? '', /names it now\..*Change discovery in the same deploy/);
});

test('a fixed port that breaks `rpc` is named wherever `rpc` is advised, and does not keep the nodes apart', async (t) => {
  const codeWith = (max: number, ...edits: Edit[]) => {
    const flags = `export ERL_AFLAGS="-kernel inet_dist_listen_min 9100 inet_dist_listen_max ${max}"\nexport RELEASE_NODE`;
    return codeIn(t, edited({ ...base, ...statefulSet }, [['export RELEASE_NODE', flags], ...edits]), 'ra');
  };
  const list = listOf(await codeWith(9100, ['startupProbe', 'livenessProbe']));
  assert.match(list, /Add a `startupProbe`.*First move .*`rel\/env\.sh\.eex:\d`.*eaddrinuse/);
  assert.match(list, /Check the cluster.*eaddrinuse/);
  const { result } = await codeWith(9100);
  assert.deepEqual([result('rollout-waits').status, result('nodes-connect').status], ['not-met', 'unknown']);
  const unread = await codeWith(9100, ['export ERL_AFLAGS', 'export ELIXIR_ERL_OPTIONS="$(more-flags)"\nexport ERL_AFLAGS']);
  assert.equal(unread.result('rollout-waits').status, 'unknown');
  assert.match(listOf(unread), /Check the cluster.*eaddrinuse/);
  assert.doesNotMatch(listOf(await codeWith(9155)), /eaddrinuse/);
});

test('on Fly.io, a working discovery stays until the list of members is set', async (t) => {
  const polling = topologyOf('DNSPoll', 'query: "shop.internal", node_basename: "shop"');
  const code = await codeIn(t, { ...edited(base, withLibcluster), ...polling, ...onFly('$FLY_PRIVATE_IP') }, 'ra');
  assert.match(JSON.stringify(code), /Remove it, and add this one\. Keep the old one until the deploy that sets `CLUSTER_NODES`/);
  assert.match(code.result('member-list').advice ?? '', /code that runs today.*`fly machine list`\. Rename the nodes.*only in the deploy/);
});

test('a name that is not read is unknown under Distillery, and missing in a Mix release', async (t) => {
  const resultWith = async (unnamed: Files, ...edits: Edit[]) => {
    const config = topologyOf('Kubernetes.DNS', 'service: "peers", application_name: "shop"');
    const files = { ...edited(base, [...withLibcluster, ...edits]), ...config, 'k8s/app.yaml': workload('Deployment', '', '') };
    return (await codeIn(t, { ...files, ...unnamed }, 'delta-crdt')).result('nodes-connect');
  };
  const { status, examples } = await resultWith({}, ['[{:libcluster', '[{:distillery, "~> 2.1"}, {:libcluster']);
  assert.deepEqual([status, examples], ['unknown', []]);
  const missing = await resultWith({ [script]: 'export RELEASE_DISTRIBUTION=name\n' });
  assert.equal(missing.status, 'not-met');
  assert.doesNotMatch(missing.reason, /^Otherwise/);
});

test('an autoscaler’s new minimum comes with the step for the workload’s own count', async (t) => {
  const { result } = await codeIn(t, { ...base, ...statefulSet, 'k8s/scale.yaml': autoscaler }, 'ra');
  assert.match(result('members-keep-running').advice ?? '', /Remove any `replicas` from the workload/);
});

test('advice to run more nodes comes after a caution about SQLite', async (t) => {
  const listWith = async (driver: string) =>
    listOf(await codeIn(t, { ...edited(base, [['    []', `    [{:${driver}, "~> 0.1"}]`]]), 'fly.toml': 'app = "shop"\n' }, 'ra'));
  assert.match(await listWith('ecto_sqlite3'), /Before a second node runs.*SQLite[\s\S]*at least 3 Machines/);
  assert.doesNotMatch(await listWith('postgrex'), /SQLite/);
});

test('files that run one node get a caution, and `Recreate` gets no example that would replace it', async (t) => {
  const codeWith = (...edits: Edit[]) => codeIn(t, edited({ ...base, ...deployment }, edits), 'delta-crdt');
  const lone = await codeWith(['replicas: 3', 'replicas: 1\n  strategy: {type: Recreate}']);
  assert.match(listOf(lone), /Before a second node runs.*ReadWriteOnce[\s\S]*First remove what keeps old and new pods from running/);
  assert.match(stepsOf(lone).join('\n'), /Before a second node runs/);
  assert.deepEqual([lone.result('one-at-a-time').examples, lone.result('time-to-sync').examples], [[], []]);
  assert.equal((await codeWith(['replicas: 3', 'replicas: 2'])).caution, undefined);
  const onFly = listOf(await codeIn(t, { ...base, 'fly.toml': 'app = "shop"\n' }, 'ra'));
  assert.match(onFly, /Before a second node runs[\s\S]*scale to at least 3/);
});

test('a volume that the project has is proposed only if nothing empties it', async (t) => {
  const adviceWith = async (mounts: string) =>
    (await codeIn(t, { ...base, 'fly.toml': `app = "shop"\n${mounts}` }, 'ra')).result('own-disk').advice ?? '';
  assert.match(await adviceWith('[mounts]\nsource = "old"\ndestination = "/opt/data"\n'), /Use `\/opt\/data` only if nothing empties it/);
  assert.doesNotMatch(await adviceWith(''), /empties/);
});

test('the terminal lists all that is to do before the examples, and ends with the probe', async (t) => {
  const lines = listOf(await codeIn(t, { ...base, ...deployment }, 'ra')).split('\n');
  const rest = lines.slice(lines.indexOf('Example 1:'), lines.indexOf('Once it runs:'));
  assert.ok(rest.length > 0 && !rest.some((line) => line.startsWith('- ')));
  assert.deepEqual(
    lines.flatMap((line) => /See example (\d+)\.$/.exec(line)?.[1] ?? []).sort(),
    rest.flatMap((line) => /^Example (\d+):$/.exec(line)?.[1] ?? []),
  );
  assert.match(rest.join('\n'), /^Example 1:\n.*\n.*Add a copy of the Deployment.*\n +kind: StatefulSet[\s\S]*volumeClaimTemplates/);
  assert.match(lines.at(-1) ?? '', /doctor --probe/);
});

test('without a container, a requirement has the place of its setting', async (t) => {
  const config = topologyOf('Gossip', '');
  const { result } = await codeIn(t, { ...edited(base, withLibcluster), ...config, [script]: 'export RELEASE_COOKIE=abc\n' }, 'delta-crdt');
  assert.deepEqual(result('shared-cookie').place, { path: script, line: 1 });
});

test('a StatefulSet is added beside the Deployment, which a tool that prunes would delete', async (t) => {
  const { advice = '', examples } = (await codeIn(t, { ...base, ...deployment }, 'ra')).result('stable-name');
  assert.match(advice, /Keep the Deployment in the files until the StatefulSet runs/);
  assert.match(examples?.[0]?.text ?? '', /^# Add a copy of the Deployment/);
});

test('the list of members comes with the hostname that a Compose service lacks', async (t) => {
  const exampleWith = async (more: string) =>
    (await codeIn(t, { ...base, 'compose.yaml': `services:\n  shop:\n    build: .\n${more}` }, 'ra')).result('member-list').examples?.[0]
      ?.text;
  assert.match((await exampleWith('')) ?? '', /CLUSTER_NODES: shop@shop,[\s\S]*hostname: shop\n/);
  assert.doesNotMatch((await exampleWith('    hostname: one\n')) ?? 'hostname', /hostname/);
});

test('discovery dials the node’s own basename if a variable decides it, whatever the host', async (t) => {
  const { files } = await codeIn(t, { ...base, 'fly.toml': 'app = "shop"\n', [script]: named('$FLY_APP_NAME@ip') }, 'delta-crdt');
  assert.match(files.find(({ path }) => path === 'config/runtime.exs')?.text ?? '', /node_basename: hd\(/);
});

test('a new repo says that the release needs its address, and how it migrates', async (t) => {
  assert.match(listOf(await codeIn(t, base, 'postgres')), /does not boot.*\n- Set `DATABASE_URL`[\s\S]*`Ecto.Migrator`/);
});

test('a service on the host’s network gets no example with names of services', async (t) => {
  const listWith = async (more: string) =>
    listOf(await codeIn(t, { ...base, 'compose.yaml': `services:\n  shop:\n    build: .\n${more}` }, 'ra'));
  const shared = await listWith('    network_mode: host\n');
  assert.match(shared, /`network_mode`/);
  assert.doesNotMatch(shared, /shop@shop|shop-2/);
  assert.match(await listWith(''), /shop@shop-2/);
});

test('a discovery by address that is still off comes with a new name for a node that has no address in it', async (t) => {
  const actionWith = async (text: string) => (await codeIn(t, { ...base, [script]: text }, 'delta-crdt')).result('nodes-connect').action;
  const renames = /`RELEASE_NODE` in `rel\/env.sh.eex` to `shop@IP_ADDRESS`/;
  assert.match(await actionWith('export RELEASE_DISTRIBUTION=sname\nexport RELEASE_NODE=shop\n'), renames);
  assert.match(await actionWith(named('shop@127.0.0.1')), renames);
  assert.doesNotMatch(await actionWith(named('shop@$(hostname -i)')), /RELEASE_NODE/);
});
