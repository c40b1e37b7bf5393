/** Tests the deployment's half of generated code: `check` and doctor accept it, and the user's own files stay as they are. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import test, { type TestContext } from 'node:test';
import { checkedCode, judgedCode, mixProjectAt, workspaceAround } from '../../cli/src/design/mix-project';
import type { Rule } from '../../core/lint/rule';
import { rules } from '../../core/rules/index';
import { outlookAt } from '../../core/workspace/wizard';
import { codeForOption } from '../../design/code/code';
import { stamped } from '../../design/code/deployment/stamp';
import { recipes } from '../../design/code/recipes';
import type { OptionId } from '../../design/decide/ids';
import type { Platform } from '../../design/decide/questions';
import { withForwardSlashes } from '../../host/disk';
import { withNeeds, withSnippet } from '../support/snippet-needs';
import { directory, netsplit, read, write } from './netsplit';

type Files = Readonly<Record<string, string>>;

const application = (dependency: string, child: string): Files => ({
  'mix.exs': `defmodule Shop.MixProject do
  use Mix.Project
  def project, do: [app: :shop, version: "1.0.0", deps: deps()]
  def application, do: [extra_applications: [:logger], mod: {Shop.Application, []}]

  defp deps do
    [${dependency}]
  end
end
`,
  'lib/shop/application.ex': `defmodule Shop.Application do
  use Application

  def start(_type, _args) do
    children = [
${child}      ShopWeb.Endpoint
    ]

    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
`,
});

const [runtime, script] = ['config/runtime.exs', 'rel/env.sh.eex'];
const fresh = application('', '');
const phoenix = {
  ...application(
    '{:phoenix, "~> 1.8"}, {:dns_cluster, "~> 0.2.0"}',
    '      {DNSCluster, query: Application.get_env(:shop, :dns_cluster_query) || :ignore},\n',
  ),
  [runtime]: 'import Config\n\nif config_env() == :prod do\n  config :shop, :dns_cluster_query, System.get_env("DNS_CLUSTER_QUERY")\nend\n',
};
const deployment = `apiVersion: apps/v1
kind: Deployment
metadata: {name: store, namespace: sales}
spec:
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: store
  template:
    metadata:
      labels:
        app.kubernetes.io/name: store
    spec:
      containers:
        - name: web
          image: example.org/shop:1
`;
const image = 'FROM elixir\nCOPY . .\nRUN mix release\nCMD ["bin/shop", "start"]\n';
const compose = `x-node: &node\n  build: .\nservices:\n  db:\n    image: postgres\n${['one', 'two', 'three'].map((name) => `  ${name}:\n    <<: *node\n    hostname: ${name}\n`).join('')}`;

async function generate(cwd: string, option: OptionId, platform?: Platform) {
  const code = await judgedCode(codeForOption(option, 'other', option, await mixProjectAt(cwd), platform && { platform }), cwd);
  write(cwd, Object.fromEntries(code.files.map(({ path, text }) => [path, text])));
  const pending = code.requirements?.filter(({ status }) => status !== 'met') ?? [];
  const shown = [...(code.manual ?? []), ...pending.flatMap(({ examples = [] }) => examples)];
  const lines = (file: string) => shown.flatMap(({ path, text }) => (path === file ? text : [])).join('');
  return { ...code, paths: code.files.map(({ path }) => path), lines, pending: JSON.stringify(pending) };
}

async function generated(t: TestContext, files: Files, options: readonly OptionId[], platform?: Platform): Promise<string> {
  const cwd = directory(t, files);
  // A later run takes the platform from the files of the first.
  for (const [index, option] of options.entries()) await generate(cwd, option, index === 0 ? platform : undefined);
  return cwd;
}

const targets: readonly (readonly [name: string, Files, Platform?])[] = [
  ['Kubernetes', {}, 'kubernetes'],
  ['Fly.io', { 'fly.toml': 'app = "shop-prod"\n' }],
  ['hosts', {}, 'hosts'],
  ['Compose', { 'compose.yaml': compose, Dockerfile: image }],
];

for (const [name, files, platform] of targets)
  for (const [kind, base] of Object.entries({ fresh, phoenix }))
    for (const options of [['libcluster'], ['libcluster', 'ra']] as const)
      test(`check and doctor accept ${options.join(' and ')} on ${name}, in a ${kind} project`, async (t) => {
        const cwd = await generated(t, { ...base, ...files }, options, platform);
        for (const option of options)
          assert.deepEqual(
            (await generate(cwd, option)).files.filter(({ edit }) => edit),
            [],
          );
        assert.equal(read(cwd, 'lib/shop/application.ex').includes('DNSCluster'), base === phoenix && options.length === 1);
        const { findings } = JSON.parse((await netsplit(['check', '--no-cache', '--format', 'json'], { cwd })).stdout);
        assert.deepEqual(
          findings.map(({ message }: { message: string }) => message),
          [],
        );
        // Only the user knows the names of hosts and Machines, so a requirement asks for them.
        const domain = { hosts: '.shop.test', Compose: '' }[name] ?? '.vm.shop-prod.internal';
        const values = { CLUSTER_NODES: `shop@one${domain},shop@two${domain},shop@three${domain}`, DNS_CLUSTER_QUERY: 'shop.test' };
        const { pending } = await generate(cwd, 'libcluster');
        for (const [variable, value] of Object.entries(values))
          if (pending.includes(variable)) write(cwd, { [script]: `${read(cwd, script)}export ${variable}="${value}"\n` });
        assert.match((await netsplit(['doctor'], { cwd })).stdout, /No contradiction found/);
      });

test('a store and discovery agree in either order, with or without a platform', async (t) => {
  for (const [name, files, platform] of [...targets, ['no platform', {}] as const])
    for (const store of ['ra', 'khepri', 'mnesia'] as const) {
      const contents = async (...options: OptionId[]) => {
        const project = await mixProjectAt(await generated(t, { ...fresh, ...files }, options, platform));
        assert.equal(project.files.has(script), name !== 'no platform');
        assert.doesNotMatch(project.files.get(runtime) ?? '', /DNSPoll|Kubernetes\.DNS,/);
        return [runtime, script, 'k8s/shop.yaml'].map((path) => project.files.get(path)?.split('\n').sort());
      };
      assert.deepEqual(await contents('libcluster', store), await contents(store, 'libcluster'), `${store} on ${name}`);
    }
});

test('without a platform, discovery dials the members that the user named', async (t) => {
  const cwd = await generated(t, { ...fresh, 'compose.yaml': 'services:\n  app:\n    build: .\n    command: mix phx.server\n' }, [
    'mnesia',
  ]);
  write(cwd, { [runtime]: read(cwd, runtime).replace(/mnesia_nodes: Enum.*/, 'mnesia_nodes: [:db@x, :db@y, :db@z]') });
  assert.ok(!(await generate(cwd, 'libcluster')).paths.includes(script));
  assert.match(read(cwd, runtime), /hosts: \[:db@x, :db@y, :db@z\]/);
});

const supervisor = 'lib/shop/application.ex';
const strategiesIn = (cwd: string) => read(cwd, runtime).match(/(?<=Cluster\.Strategy\.)[\w.]+/g);
const supervisorCount = (cwd: string, path = supervisor) => read(cwd, path).split('Cluster.Supervisor').length - 1;

test('without a platform, exactly the code that needs connected nodes gets libcluster', async (t) => {
  const project = await mixProjectAt(directory(t, fresh));
  for (const option of Object.keys(recipes) as OptionId[])
    for (const kind of Object.keys(recipes[option])) {
      const { needsMesh = false, files } = codeForOption(option, kind, 'orders', project);
      const has = (file: string, part: string) => files.some(({ path, text }) => path === file && text.includes(part));
      const parts = [has('mix.exs', '{:libcluster,'), has(runtime, 'config :libcluster'), has(supervisor, 'Cluster.Supervisor')];
      assert.deepEqual(parts, [needsMesh, needsMesh, needsMesh], `${option} ${kind}`);
    }
  assert.doesNotMatch(JSON.stringify(codeForOption('delta-crdt', 'other', 'cart', project, { network: 'none' }).files), /libcluster/);
});

const withTopology = async () => withNeeds(await withSnippet(fresh, 'libcluster-topology', runtime), runtime);
const withOwnDevelopment = {
  ...fresh,
  'config/dev.exs': 'import Config\nconfig :libcluster, topologies: [shop: [strategy: Cluster.Strategy.Gossip]]\n',
};

for (const [name, files, ...expected] of [
  ['a new project', async () => fresh, 'DNSPoll Epmd', 'Epmd Epmd', 'Kubernetes.DNSSRV Epmd'],
  ['a Phoenix project', async () => phoenix, 'Epmd', 'Epmd Epmd', 'Epmd Kubernetes.DNSSRV'],
  ['a project with a topology for development', async () => withOwnDevelopment, 'DNSPoll', 'Epmd', 'Kubernetes.DNSSRV'],
  ['a project with the snippet', withTopology, 'Epmd DNSPoll LocalEpmd', 'Epmd DNSPoll LocalEpmd', 'Epmd DNSPoll LocalEpmd'],
] as const)
  test(`${name} has one discovery after a CRDT, after Raft, and after the platform is answered`, async (t) => {
    const cwd = directory(t, await files());
    for (const [index, [option, platform]] of ([['delta-crdt'], ['ra'], ['ra', 'kubernetes']] as const).entries()) {
      const { lines } = await generate(cwd, option, platform);
      assert.deepEqual([strategiesIn(cwd)?.join(' '), supervisorCount(cwd), lines(runtime)], [expected[index], 1, '']);
      assert.deepEqual(
        (await generate(cwd, option)).files.filter(({ edit }) => edit),
        [],
      );
      assert.deepEqual(JSON.parse((await netsplit(['check', '--no-cache', '--format', 'json'], { cwd })).stdout).findings, []);
      // Nothing rules Raft out for the next design, and only `DNSCluster` leaves a doubt.
      if (index > 0) continue;
      const { namedByAddress, idleByAddress } = await mixProjectAt(cwd);
      assert.deepEqual([namedByAddress, idleByAddress?.split(' ')[0]], [undefined, name.includes('Phoenix') ? '`DNSCluster`' : undefined]);
    }
  });

test('a platform that is answered later replaces the topology of a CRDT', async (t) => {
  const cwd = await generated(t, fresh, ['delta-crdt']);
  await generate(cwd, 'delta-crdt', 'kubernetes');
  assert.deepEqual([strategiesIn(cwd), supervisorCount(cwd)], [['Kubernetes.DNS', 'Epmd'], 1]);
});

const notLocal = 'config_env() not in [:dev, :test]';
const headless = 'service: System.get_env("CLUSTER_SERVICE", "shop-headless")';
const onLines = (...options: string[]) => `\n          ${options.join(',\n          ')}\n        `;

for (const [option, platform, condition, strategy, config] of [
  ['libcluster', undefined, 'dns = System.get_env("CLUSTER_DNS")', 'DNSPoll', 'query: dns, node_basename: "shop", polling_interval: 5_000'],
  [
    'libcluster',
    'fly',
    `${notLocal} and System.get_env("FLY_APP_NAME")`,
    'DNSPoll',
    'query: "#{System.fetch_env!("FLY_APP_NAME")}.internal", node_basename: "shop"',
  ],
  ['libcluster', 'kubernetes', notLocal, 'Kubernetes.DNS', onLines(headless, 'application_name: "shop"')],
  [
    'ra',
    'kubernetes',
    notLocal,
    'Kubernetes.DNSSRV',
    onLines(headless, 'application_name: "shop"', 'namespace: System.get_env("POD_NAMESPACE", "")'),
  ],
] as const)
  test(`${strategy} of 0.3.0 on ${platform ?? 'no platform'} is replaced by one that keeps its connections, unless it was edited`, async (t) => {
    const cwd = await generated(t, fresh, [option], platform);
    const current = read(cwd, runtime);
    assert.match(current, /disconnect: \{:erlang, :is_atom, \[\]\}/);
    const released = current.replace(
      /^if .*\n {2}config :libcluster,[\s\S]*?^end/m,
      `if ${condition} do
  config :libcluster,
    topologies: [
      shop: [
        strategy: Cluster.Strategy.${strategy},
        config: [${config}]
      ]
    ]
end`,
    );
    assert.doesNotMatch(released, /disconnect:/);
    const edited = released.replace('config: [', 'connect: {Node, :connect, []},\n        config: [');
    for (const before of [released, edited]) {
      write(cwd, { [runtime]: before });
      if (!platform) assert.equal((await mixProjectAt(cwd)).idleByAddress !== undefined, before === edited);
      await generate(cwd, 'libcluster', platform);
      assert.equal(read(cwd, runtime), before === edited ? edited : current);
    }
  });

test('DNSCluster stays the only discovery in production, and a project that names its nodes gets no libcluster', async (t) => {
  const cwd = directory(t, phoenix);
  assert.match((await generate(cwd, 'delta-crdt')).pending, /Set `DNS_CLUSTER_QUERY`/);
  assert.ok(read(cwd, runtime).startsWith(`${phoenix[runtime]}\nif config_env() == :dev and Node.alive?() do\n`));
  const named = await generated(t, { ...phoenix, [script]: 'export RELEASE_NODE="shop@$(hostname -i)"\n' }, ['delta-crdt']);
  assert.doesNotMatch(read(named, 'mix.exs'), /libcluster/);
});

test('one application of an umbrella starts discovery', async (t) => {
  for (const base of [fresh, phoenix]) {
    const member = (app: string, files: Files) =>
      ['mix.exs', supervisor].map((path) => [
        `apps/${app}/${path.replace('shop', app)}`,
        (files[path] ?? '')
          .replace('app: :shop,', `app: :${app}, config_path: "../../config/config.exs",`)
          .replaceAll('Shop.', app === 'shop' ? '$&' : 'Web.'),
      ]);
    const cwd = directory(t, {
      'mix.exs': 'defmodule All.MixProject do\n  use Mix.Project\n  def project, do: [apps_path: "apps"]\nend\n',
      'config/config.exs': 'import Config\n',
      ...(base === phoenix && { [runtime]: phoenix[runtime] }),
      ...Object.fromEntries([...member('shop', base), ...member('web', fresh)]),
    });
    // Without `--apply`, only the new files are written: the topology is there before its package.
    await netsplit(['decide', '--kind', 'cart', '--option', 'delta-crdt', '--code', 'apps/shop'], { cwd });
    await generate(`${cwd}/apps/shop`, 'delta-crdt');
    for (const option of ['gossip', 'ra'] as const) await generate(`${cwd}/apps/web`, option);
    assert.deepEqual(strategiesIn(cwd), ['Epmd', 'Epmd']);
    assert.doesNotMatch(read(cwd, 'apps/web/mix.exs'), /libcluster/);
    assert.deepEqual([supervisorCount(cwd, `apps/shop/${supervisor}`), supervisorCount(cwd, 'apps/web/lib/web/application.ex')], [1, 0]);
  }
});

test('discovery does not take the name of a module', async (t) => {
  const cwd = await generated(t, { ...fresh, 'lib/shop/cluster.ex': 'defmodule Shop.Cluster do\nend\n' }, ['gossip']);
  assert.match(read(cwd, supervisor), /name: Shop\.Cluster\.Discovery\]/);
});

test('the Service fits an existing Deployment, which a store asks to become a StatefulSet', async (t) => {
  const cwd = await generated(t, { ...fresh, 'deploy/base/web.yml': deployment.replaceAll('\n', '\r\n') }, ['gossip']);
  assert.match(read(cwd, 'deploy/base/store-headless.yaml'), /namespace: sales\n[\s\S]*selector:\n {4}app.kubernetes.io\/name: store\n/);
  assert.match((await netsplit(['doctor'], { cwd })).stdout, /No contradiction found/);
  const { paths, lines } = await generate(cwd, 'ra');
  assert.ok(!paths.some((path) => path.startsWith('deploy/')));
  assert.match(
    lines('deploy/base/web.yml'),
    /- name: web\n[\s\S]*RA_DATA_DIR[\s\S]*^kind: StatefulSet\n[\s\S]*serviceName: store-headless/m,
  );
});

test('the script of fly launch stays, and so does DNSCluster until its names are changed', async (t) => {
  const own = `export ERL_AFLAGS="-proto_dist inet6_tcp"
export DNS_CLUSTER_QUERY="\${FLY_APP_NAME}.internal"
export RELEASE_DISTRIBUTION="name"
export RELEASE_NODE="\${FLY_APP_NAME}-\${FLY_IMAGE_REF##*-}@\${FLY_PRIVATE_IP}"
`;
  const cwd = directory(t, { ...phoenix, [script]: own });
  const { paths, manual } = await generate(cwd, 'libcluster');
  assert.deepEqual([paths, manual], [[], undefined]);
  const { stderr } = await netsplit(['decide', '--kind', 'inventory', '--option', 'ra', '--code', '.', '--apply'], { cwd });
  assert.match(
    stderr,
    /Not met: Each member keeps its node name \(`rel\/env.sh.eex:4`\)[\s\S]*export RELEASE_NODE="shop@\$\{FLY_MACHINE_ID\}/,
  );
  assert.match(stderr, /libcluster replaces it/);
  assert.equal(read(cwd, script), own);
  assert.match(read(cwd, 'lib/shop/application.ex'), /DNSCluster/);
});

test('DNSCluster is removed only if its replacement is added without a conflict', async (t) => {
  const path = 'lib/shop/application.ex';
  const own = application('', '      {DNSCluster, query: "shop.internal"},\n')[path] ?? '';
  const doubtful = own.replace(/Supervisor.start_link.*/, 'if Shop.web?(), do: $&, else: Shop.Workers.start_link()');
  for (const [text, child] of [
    [own, 'Cluster.Supervisor'],
    [doubtful, 'DNSCluster'],
  ] as const) {
    const cwd = await generated(t, { ...phoenix, [path]: text }, ['ra'], 'kubernetes');
    assert.deepEqual(read(cwd, path).match(/DNSCluster|Cluster\.Supervisor/g), [child]);
  }
});

test('a generated file is the user’s once it is edited', async (t) => {
  const cwd = await generated(t, fresh, ['libcluster'], 'kubernetes');
  const own = [script, 'k8s/shop.yaml'];
  for (const path of own) write(cwd, { [path]: `${read(cwd, path)}# Reviewed.\n` });
  const { paths, lines } = await generate(cwd, 'khepri');
  for (const path of own) assert.deepEqual([paths.includes(path), lines(path) !== ''], [false, true]);
});

test('a topology of the user’s gives the names, and is never edited', async (t) => {
  const own =
    'import Config\n\nconfig :libcluster, topologies: [k: [strategy: Cluster.Strategy.Kubernetes.DNS, config: [service: "peers", application_name: "web"]]]\n';
  const cwd = await generated(t, { ...fresh, [runtime]: own }, ['libcluster'], 'kubernetes');
  assert.match(read(cwd, script), /RELEASE_NODE:-web@\$\{POD_IP\}/);
  assert.match((await generate(cwd, 'ra')).lines(runtime), /DNSSRV[\s\S]*"CLUSTER_SERVICE", "peers"/);
  assert.ok(read(cwd, runtime).startsWith(own));
});

test('only a workload and container that run the release are named', async (t) => {
  const other = deployment.replaceAll(/store|shop/g, 'reports');
  const unknown = await generate(directory(t, { ...fresh, 'k8s/other.yaml': other }), 'ra', 'kubernetes');
  assert.doesNotMatch(JSON.stringify([unknown.notes, unknown.pending]), /reports|other\.yaml|delete/);
  assert.ok(unknown.requirements?.every(({ status }) => status !== 'met'));
  const sidecar = deployment.replace('containers:\n', '$&        - name: proxy\n          image: example.org/proxy:1\n');
  const { lines, notes } = await generate(directory(t, { ...fresh, 'k8s/app.yaml': sidecar }), 'ra');
  assert.match(lines('k8s/app.yaml'), /containers:\n +- name: web\n[\s\S]*startupProbe/);
  assert.match(JSON.stringify(notes), /Every workload/);
});

test('the environment overrides the start script, and a host with two addresses gets one', async (t) => {
  const cwd = await generated(t, { ...phoenix, 'k8s/app.yaml': deployment }, ['libcluster']);
  const value = (variable: string, before = '') =>
    execFileSync('sh', ['-c', `hostname() { echo 192.0.2.2 192.0.2.3; }; ${before}\n. ./${script}; printf %s "$${variable}"`], {
      cwd,
      env: { PATH: process.env.PATH, KUBERNETES_SERVICE_HOST: '192.0.2.1' },
      encoding: 'utf8',
    });
  assert.equal(value('RELEASE_NODE'), 'shop@192.0.2.2');
  assert.equal(value('DNS_CLUSTER_QUERY'), 'store-headless');
  assert.equal(value('DNS_CLUSTER_QUERY', 'DNS_CLUSTER_QUERY=staging'), 'staging');
  write(cwd, { [script]: read(await generated(t, fresh, ['ra'], 'kubernetes'), script) });
  assert.match(value('CLUSTER_NODES', 'POD_NAME=shop-0'), /^shop@shop-0\./);
  assert.equal(value('CLUSTER_NODES', 'POD_NAME=shop-0 CLUSTER_NODES=shop@staging'), 'shop@staging');
});

test('a cookie in the start script stays, and a second run does not call the deployment complete', async (t) => {
  const own = { 'compose.yaml': compose, Dockerfile: image, [script]: 'export RELEASE_COOKIE="$(cat /run/secrets/cookie)"\n' };
  const { notes, pending } = await generate(directory(t, { ...fresh, ...own }), 'libcluster');
  assert.doesNotMatch(JSON.stringify([notes, pending]), /RELEASE_COOKIE/);
  assert.match((await generate(await generated(t, phoenix, ['libcluster']), 'libcluster')).none ?? '', /has the code already/);
});

test('a change is checked before it is written, and only new findings are shown', async (t) => {
  const call = (name: string) => `defmodule Shop.${name} do\n  def up?, do: Process.alive?(:global.whereis_name(:shop))\nend\n`;
  const cwd = await generated(t, { ...fresh, 'lib/old.ex': call('Old') }, ['libcluster'], 'kubernetes');
  const files = [
    { path: 'lib/new.ex', text: call('New'), what: '' },
    { path: script, text: 'export RELEASE_DISTRIBUTION=sname\n', what: '', edit: true as const },
  ];
  const notes = (await checkedCode({ ...(await generate(cwd, 'libcluster')), files }, cwd)).notes.map(({ text }) => text).join('\n');
  assert.match(notes, /reports `lib\/new.ex:2`/);
  assert.match(notes, /`netsplit doctor` reports.*release-with-short-names/);
  assert.doesNotMatch(notes, /old\.ex/);
});

test('an edit of mix.exs lints the changed files and those that connect the nodes, and no other code', async (t) => {
  const call = (name: string) => `defmodule Shop.${name} do\n  def up?, do: Process.alive?(:global.whereis_name(:shop))\nend\n`;
  const cwd = directory(t, { ...phoenix, 'lib/old.ex': call('Old') });
  const linted = new Set<string>();
  const recording: Rule = {
    ...rules.find(({ id }) => id === 'remote-process-alive')!,
    triggers: { words: ['do'] },
    check({ path }) {
      linted.add(path);
      return [];
    },
  };
  const files = [
    { path: 'mix.exs', text: read(cwd, 'mix.exs').replace('{:phoenix,', '{:ra, "~> 2.0"}, {:phoenix,') },
    { path: 'lib/new.ex', text: call('New') },
  ];
  await outlookAt(await workspaceAround(cwd).open(), [recording], withForwardSlashes(cwd), files);
  assert.deepEqual([...linted].sort(), [runtime, 'lib/new.ex', 'lib/shop/application.ex', 'mix.exs']);
});

test('a change that makes the project a cluster says so, and shows new findings in an unchanged manifest', async (t) => {
  const notesWith = async (own: Files) => {
    const cwd = directory(t, { ...own, 'rel/vm.args.eex': '-prevent_overlapping_partitions false\n' });
    const code = codeForOption('libcluster', 'other', 'cluster', await mixProjectAt(cwd));
    return (await checkedCode(code, cwd)).notes.map(({ text }) => text).join('\n');
  };
  const notes = await notesWith(fresh);
  assert.match(notes, /makes the project a cluster/);
  assert.match(notes, /`check` reports `rel\/vm.args.eex:/);
  assert.doesNotMatch(await notesWith(application('{:horde, "~> 0.9"}', '')), /makes the project a cluster|`check` reports `rel\/vm.args/);
});

test('decide says the same with an outdated cache of check as with `--no-cache`', async (t) => {
  const outcomeWith = async (...flags: string[]) => {
    const cwd = directory(t, fresh);
    await netsplit(['check'], { cwd });
    write(cwd, phoenix);
    return netsplit(['decide', '--kind', 'cluster', '--code', '.', '--apply', ...flags], { cwd });
  };
  const uncached = await outcomeWith('--no-cache');
  assert.equal(uncached.status, 0);
  assert.deepEqual(await outcomeWith(), uncached);
});

test('the lines for one platform set nothing elsewhere', async (t) => {
  for (const platform of ['fly', 'kubernetes'] as const) {
    const cwd = await generated(t, fresh, ['libcluster'], platform);
    const exported = execFileSync('sh', ['-uc', `. ./${script}; env`], { cwd, env: { PATH: process.env.PATH }, encoding: 'utf8' });
    assert.doesNotMatch(exported, /RELEASE_|ERL_/);
    if (platform === 'fly') assert.match(read(cwd, runtime), /and System.get_env\("FLY_APP_NAME"\) do/);
  }
});

test('an old Elixir refuses the code, and Mix is not given the variables of a release', async (t) => {
  const codeWith = (files: Files) => generate(directory(t, { ...fresh, ...files }), 'libcluster');
  const pins = {
    Dockerfile: image.replace('elixir', 'elixir:1.9.1'),
    '.tool-versions': 'elixir 1.9.1\n',
    'elixir_buildpack.config': 'elixir_version=1.9.1\n',
  };
  for (const [path, text] of Object.entries(pins))
    assert.ok((await codeWith({ [path]: text })).refused?.includes(`${path}\` pins Elixir 1.9.1`), path);
  const { refused, pending } = await codeWith({
    '.tool-versions': 'elixir 1.11.0\n',
    Procfile: 'web: MIX_ENV=prod mix run --no-halt\n',
  });
  assert.equal(refused, undefined);
  const cartOn = (version: string) => generate(directory(t, { ...fresh, '.tool-versions': `elixir ${version}\n` }), 'delta-crdt');
  assert.deepEqual([!(await cartOn('1.12.3')).refused, !(await cartOn('1.13.0')).refused], [false, true]);
  assert.equal((await generate(directory(t, { ...fresh, '.tool-versions': 'elixir 1.12.3\n' }), 'postgres')).refused, undefined);
  // A range with a step, and `Enum.zip_with`, came with 1.12.
  for (const [kind, option] of [
    ['concurrency', 'share-per-node'],
    ['last-seen', 'ring-copies'],
  ] as const) {
    const cwd = directory(t, { ...fresh, '.tool-versions': 'elixir 1.11.4\n' });
    const { stdout, stderr } = await netsplit(['decide', '--kind', kind, '--option', option, '--code', '.'], { cwd });
    assert.match(stdout + stderr, /too\s+old\s+for\s+generated\s+code/, option);
  }
  // The operator `**` came with 1.13.
  const raft = await generate(directory(t, { ...fresh, '.tool-versions': 'elixir 1.12.3\n' }), 'ra');
  assert.deepEqual([raft.refused, raft.files.filter(({ text }) => text.includes(' ** '))], [undefined, []]);
  assert.match(pending, /node name|--name/);
  assert.doesNotMatch(pending, /RELEASE_NODE/);
});

test('an unused topology is not started beside DNSCluster, and the names that it needs are shown', async (t) => {
  const unused = 'import Config\nconfig :libcluster, topologies: [g: [strategy: Cluster.Strategy.Gossip]]\n';
  const cwd = directory(t, { ...phoenix, 'config/config.exs': unused, [script]: 'export RELEASE_DISTRIBUTION=sname\n' });
  assert.deepEqual((await generate(cwd, 'libcluster')).paths, []);
  assert.match((await generate(cwd, 'delta-crdt')).pending, /`RELEASE_DISTRIBUTION` to `name`/);
});

test('a store cites the autoscaler, other platforms and the path of the release', async (t) => {
  const cwd = directory(t, {
    ...fresh,
    Dockerfile: image.replace('bin/', '/opt/shop/bin/'),
    'compose.prod.yaml': compose,
    'k8s/app.yaml': deployment,
    'k8s/hpa.yaml': 'apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nspec: {scaleTargetRef: {name: store}, maxReplicas: 9}\n',
  });
  const { notes, lines } = await generate(cwd, 'ra');
  assert.match(JSON.stringify(notes), /a service in `compose.prod.yaml`/);
  assert.match(lines('k8s/hpa.yaml'), /minReplicas/);
  assert.match(lines('k8s/app.yaml'), /- \/opt\/shop\/bin\/shop\n/);
});

test('the steps name Boundary', async (t) => {
  const notesFor = async (dependency: string) =>
    (await generate(directory(t, application(dependency, '')), 'ra')).notes.map(({ text }) => text).join();
  assert.match(await notesFor('{:boundary, "~> 0.10"}'), /uses Boundary/);
  assert.doesNotMatch(await notesFor(''), /Boundary/);
});

test('a later run keeps the defaults that 0.3.0 wrote into the start script, unless the platform changes', async (t) => {
  const byDefault = (variable: string, value: string) => `export ${variable}="\${${variable}:-${value}}"\n`;
  const members = byDefault('CLUSTER_NODES', 'shop@one,shop@two,shop@three');
  const [longNames, query] = [byDefault('RELEASE_DISTRIBUTION', 'name'), byDefault('DNS_CLUSTER_QUERY', 'shop-nodes')];
  const named = 'services:\n  one:\n    build: .\n    environment: {RELEASE_NODE: shop@10.0.0.1}\n';
  const scriptAfter = async (files: Files, earlier: string, option: OptionId, platform?: Platform) => {
    const cwd = directory(t, { Dockerfile: image, 'compose.yaml': compose, ...files, [script]: stamped(earlier, 'hosts') });
    await generate(cwd, option, platform);
    return read(cwd, script);
  };
  assert.ok((await scriptAfter(fresh, members, 'ra')).includes(members));
  assert.ok((await scriptAfter(phoenix, query, 'delta-crdt')).includes(query));
  assert.ok((await scriptAfter({ ...phoenix, 'compose.yaml': named }, longNames + query, 'libcluster')).includes(longNames + query));
  assert.doesNotMatch(await scriptAfter(fresh, members, 'ra', 'fly'), /CLUSTER_NODES/);
});

test('a later run keeps ECTO_IPV6 in the start script, also once the app is launched', async (t) => {
  const settings = 'import Config\nconfig :shop, ipv6: System.get_env("ECTO_IPV6")\n';
  const cwd = await generated(t, { ...fresh, [runtime]: settings }, ['libcluster'], 'fly');
  write(cwd, { 'fly.toml': 'app = "shop"\n' });
  assert.ok((await generate(cwd, 'ra')).paths.includes(script));
  assert.match(read(cwd, script), /export ECTO_IPV6=/);
});

test('each polled file has its own variable for its URL', async (t) => {
  const cwd = directory(t, fresh);
  for (const name of ['flags', 'price list'])
    await netsplit(['decide', '--kind', 'configuration', '--option', 'polling', '--name', name, '--code', '.', '--apply'], { cwd });
  assert.deepEqual(read(cwd, runtime).match(/\w+_URL/g), ['FLAGS_URL', 'PRICE_LIST_URL']);
});

test('a list of nodes that Raft makes mandatory is needed for the boot, though the project read it before', async (t) => {
  const { requirements = [] } = await generate(directory(t, await withTopology()), 'ra');
  assert.equal(requirements.find(({ id }) => id === 'member-list')?.need, 'boot');
});
