/** Tests each requirement's results on each platform, from doctor's reading of real files. Most rows are contradictions, or their near misses. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { parse } from 'yaml';
import type { RequirementId, RequirementResult } from '../../design/code/requirements/types';
import type { OptionId } from '../../design/decide/ids';
import type { Platform } from '../../design/decide/questions';
import {
  autoscaler,
  base,
  codeIn,
  deploy,
  deployment,
  type Edit,
  edited,
  type Files,
  named,
  onFly,
  podAddress,
  pods,
  replicas,
  script,
  service,
  services,
  statefulSet,
  strategy,
} from './requirements-files';

type Row = readonly [RequirementId, RequirementResult['status'], what: string, ...Edit[]];

/** `unmet` are the requirements that the unedited files do not meet. The others are unknown. */
function table(name: string, option: OptionId, files: Files, unmet: readonly RequirementId[], rows: readonly Row[], platform?: Platform) {
  test(name, async (t) => {
    const { requirements = [] } = await codeIn(t, { ...base, ...files }, option, platform);
    assert.ok(requirements.length > 0);
    for (const { id, status, reason } of requirements) assert.equal(status, unmet.includes(id) ? 'not-met' : 'unknown', `${id}: ${reason}`);
    const faults: string[] = [];
    for (const [id, status, what, ...edits] of rows) {
      const result = (await codeIn(t, edited({ ...base, ...files }, edits), option, platform)).result(id);
      if (result.status !== status) faults.push(`${id} with ${what} is ${result.status}: ${result.reason}`);
      assert.ok(result.status === 'unknown' || result.need || result.place, `${id} with ${what}`);
      for (const { path, text } of result.examples ?? []) if (path?.endsWith('.yaml')) assert.equal(typeof parse(text), 'object');
    }
    assert.deepEqual(faults, []);
  });
}

const noCookie: Edit = ['RELEASE_COOKIE', 'OTHER'];
const fromSecret: Edit = ['image: shop:1', 'image: shop:1\n          envFrom: [{secretRef: {name: all}}]'];
const cookieFrom = (value: string): Edit => ['export RELEASE_NODE', `export RELEASE_COOKIE="${value}"\nexport RELEASE_NODE`];
/** Adds a copy of the manifest's workload under another name. */
function secondWorkload(manifest: string): Edit {
  const copy = manifest.slice(manifest.indexOf('apiVersion: apps/v1')).replace('name: shop', 'name: shop-b');
  return ['apiVersion: v1', `${copy}---\napiVersion: v1`];
}

table(
  'state in memory on Kubernetes',
  'delta-crdt',
  deployment,
  [],
  [
    ['nodes-connect', 'not-met', 'HOSTNAME as the pod’s name', [podAddress, '']],
    ['nodes-connect', 'unknown', 'a variable that is only named POD_IP', ['$HOSTNAME', '$POD_IP'], fromSecret],
    ['nodes-connect', 'not-met', 'short names', ['DISTRIBUTION=name', 'DISTRIBUTION=sname']],
    ['nodes-connect', 'unknown', 'a script that is not read', ['@$HOSTNAME"', '@$HOSTNAME"\n. /etc/shop.sh']],
    [
      'nodes-connect',
      'unknown',
      'the address in a flag',
      ['image: shop:1', 'image: shop:1\n          command: [elixir, --name, "shop@$(HOSTNAME)", -S, mix]'],
    ],
    ['nodes-connect', 'unknown', 'flags from a Secret', fromSecret],
    ['shared-cookie', 'not-met', 'no cookie', noCookie],
    ['shared-cookie', 'unknown', 'a Secret that may have it', noCookie, fromSecret],
    ['shared-cookie', 'unknown', 'the version after a secret', cookieFrom('$RELEASE_COOKIE-$RELEASE_VSN')],
    ['shared-cookie', 'unknown', 'a fixed text after a secret', cookieFrom('$RELEASE_COOKIE-shop')],
    ['shared-cookie', 'unknown', 'a computed cookie', ['export RELEASE_NODE', 'export RELEASE_COOKIE=$(cat /cookie)\nexport RELEASE_NODE']],
    [
      'shared-cookie',
      'unknown',
      'Mix, which ignores the variable',
      ['image: shop:1', 'image: shop:1\n          command: [elixir, --name, shop, -S, mix]'],
    ],
    ['old-meets-new', 'not-met', 'the version in the name', ['"shop@', '"shop-$RELEASE_VSN@']],
    ['old-meets-new', 'not-met', 'no cookie', noCookie],
    ['one-at-a-time', 'not-met', 'Recreate', strategy('strategy: {type: Recreate}')],
    ['one-at-a-time', 'not-met', 'the default for four pods', ['replicas: 3', 'replicas: 4']],
    ['one-at-a-time', 'not-met', 'two extra pods', strategy('strategy: {rollingUpdate: {maxSurge: 2, maxUnavailable: 0}}')],
    [
      'one-at-a-time',
      'unknown',
      'one extra pod of many',
      ['replicas: 3', 'replicas: 9\n  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}'],
    ],
    ['one-at-a-time', 'unknown', 'replicas from a template', ['replicas: 3', 'replicas: $COUNT']],
    ['one-at-a-time', 'unknown', 'two Deployments', secondWorkload(deployment['k8s/app.yaml'])],
    ['time-to-sync', 'not-met', 'Recreate', strategy('strategy: {type: Recreate}')],
    ['time-to-sync', 'unknown', 'a strategy from a template', strategy('strategy: {type: $TYPE}')],
    ['time-to-sync', 'not-met', 'no pause', ['minReadySeconds: 20', '']],
    ['time-to-sync', 'not-met', 'a short pause', ['minReadySeconds: 20', 'minReadySeconds: 2']],
    [
      'time-to-sync',
      'not-met',
      'a probe from before `ready?/0`',
      ['minReadySeconds: 20', ''],
      ['image: shop:1', 'image: shop:1\n          readinessProbe: {httpGet: {path: /ready}}'],
    ],
    ['never-all-stopped', 'not-met', 'one pod', ['replicas: 3', 'replicas: 1']],
    ['never-all-stopped', 'unknown', 'no number', ['replicas: 3', '']],
  ],
);

const inSecond: Edit = ['@shop-2.', '@shop-b-0.'];
test('a place is only a path and a line', async (t) => {
  const { requirements = [] } = await codeIn(t, { ...base, ...statefulSet }, 'ra');
  assert.deepEqual([...new Set(requirements.flatMap(({ place }) => Object.keys(place ?? {})))], ['path', 'line']);
});

test('KEDA decides how many pods keep running', async (t) => {
  for (const [counts, status] of [
    ['maxReplicaCount: 3', 'not-met'],
    ['minReplicaCount: 3, idleReplicaCount: 0, maxReplicaCount: 3', 'not-met'],
    ['minReplicaCount: $COUNT', 'unknown'],
    ['minReplicaCount: 3, maxReplicaCount: 3', 'unknown'],
  ]) {
    const scaler = `apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nspec: {scaleTargetRef: {kind: StatefulSet, name: shop}, ${counts}}\n`;
    const files = { ...base, ...statefulSet, 'k8s/scale.yaml': scaler };
    assert.equal((await codeIn(t, files, 'ra')).result('members-keep-running').status, status, counts);
    assert.equal((await codeIn(t, files, 'delta-crdt')).result('never-all-stopped').status, status, counts);
  }
});

table(
  'a store on Kubernetes',
  'ra',
  statefulSet,
  [],
  [
    ['stable-name', 'not-met', 'a Deployment', ['kind: StatefulSet', 'kind: Deployment']],
    ['stable-name', 'not-met', 'the pod’s address', ['hostname -f', 'hostname -i']],
    ['stable-name', 'not-met', 'the version in the name', ['"shop@$(h', '"shop-$RELEASE_VSN@$(h']],
    ['stable-name', 'unknown', 'a variable that is only named POD_NAME', ['$(hostname -f)', '$POD_NAME'], fromSecret],
    ['own-disk', 'not-met', 'a directory beside the volume', ['/data/ra', '/database']],
    ['own-disk', 'not-met', 'a read-only volume', ['mountPath: /data}', 'mountPath: /data, readOnly: true}']],
    ['own-disk', 'not-met', 'no claim template', ['volumeClaimTemplates: [{metadata: {name: data}}]', '']],
    ['own-disk', 'not-met', 'no variable', ['RA_DATA_DIR', 'OTHER']],
    ['own-disk', 'not-met', 'a Secret from before the variable', ['RA_DATA_DIR', 'OTHER'], fromSecret],
    ['member-list', 'not-met', 'a pod that never runs', ['shop-2.', 'shop-3.']],
    ['member-list', 'unknown', 'another cluster domain', [pods, pods.replaceAll('cluster.local', 'corp.example')]],
    ['member-list', 'not-met', 'names without a domain', [pods, pods.replaceAll('.cluster.local', '')]],
    ['member-list', 'unknown', 'members in two StatefulSets', secondWorkload(statefulSet['k8s/app.yaml']), inSecond, inSecond],
    ['member-list', 'not-met', 'no variable', ['CLUSTER_NODES', 'OTHER']],
    ['member-list', 'unknown', 'a namespace that may be another', ['shop-2.peers.$(NS)', 'shop-2.peers.sales']],
    ['nodes-connect', 'not-met', 'a Service that is not headless', ['clusterIP: None', 'type: NodePort']],
    ['nodes-connect', 'not-met', 'no namespace', ['metadata.namespace', 'metadata.uid']],
    ['members-keep-running', 'not-met', 'two pods', ['replicas: 3', 'replicas: 2']],
    ['members-keep-running', 'not-met', 'an autoscaler', ['apiVersion: v1', `${autoscaler}apiVersion: v1`]],
    ['members-keep-running', 'unknown', 'replicas from a template', ['replicas: 3', 'replicas: $COUNT']],
    ['one-at-a-time', 'not-met', 'two unavailable pods', strategy('updateStrategy: {rollingUpdate: {maxUnavailable: 2}}')],
    ['one-at-a-time', 'unknown', 'OnDelete', strategy('updateStrategy: {type: OnDelete}')],
    ['one-at-a-time', 'unknown', 'two StatefulSets', secondWorkload(statefulSet['k8s/app.yaml'])],
    ['rollout-waits', 'unknown', 'OnDelete', strategy('updateStrategy: {type: OnDelete}')],
    ['rollout-waits', 'not-met', 'a Service of ready pods', ['publishNotReadyAddresses: true', '']],
    ['rollout-waits', 'not-met', 'a Service without a port', ['ports: [{name: epmd, port: 4369}]', '']],
    ['rollout-waits', 'not-met', 'pods that start in order', ['podManagementPolicy: Parallel', '']],
    ['rollout-waits', 'unknown', 'no headless Service', ['clusterIP: None', 'type: NodePort']],
    ['rollout-waits', 'not-met', 'only a liveness probe', ['startupProbe', 'livenessProbe']],
    ['rollout-waits', 'not-met', 'a probe of the application alone', ['Shop.StartupProbe.check!()', 'Application.started_applications()']],
  ],
);

const noCheck: Edit = ['[checks.up]\ntype = "tcp"', ''];

table(
  'state in memory on Fly.io',
  'delta-crdt',
  onFly('$FLY_PRIVATE_IP'),
  ['time-to-sync'],
  [
    ['nodes-connect', 'not-met', 'IPv4', ['-proto_dist inet6_tcp', '']],
    ['nodes-connect', 'unknown', 'a variable that Fly.io does not set', ['$FLY_PRIVATE_IP', '$PRIVATE_IP']],
    ['shared-cookie', 'unknown', 'no cookie', noCookie],
    ['shared-cookie', 'not-met', 'a random cookie', ['export RELEASE_NODE', 'export RELEASE_COOKIE=$(uuidgen)\nexport RELEASE_NODE']],
    ['old-meets-new', 'not-met', 'the image in the name', ['"shop@', `"shop-\${FLY_IMAGE_REF##*-}@`]],
    ['old-meets-new', 'unknown', 'no cookie', noCookie],
    ['one-at-a-time', 'not-met', 'bluegreen', deploy('strategy = "bluegreen"')],
    ['one-at-a-time', 'not-met', 'two Machines', deploy('max_unavailable = 2')],
    ['one-at-a-time', 'unknown', 'the default', deploy('')],
    ['time-to-sync', 'not-met', 'no check', noCheck],
    ['never-all-stopped', 'not-met', 'one Machine left', ['running = 3', 'running = 1']],
    ['never-all-stopped', 'not-met', 'suspended Machines', ['running = 3', 'running = 0'], ['= true', '= "suspend"']],
    ['never-all-stopped', 'unknown', 'any number of Machines', ['running = 3', 'running = 0'], ['= true', '= "off"']],
  ],
);

table(
  'a store on Fly.io',
  'ra',
  onFly('$FLY_MACHINE_ID.vm.$FLY_APP_NAME.internal'),
  ['member-list', 'nodes-connect', 'rollout-waits'],
  [
    ['stable-name', 'not-met', 'the address', ['$FLY_MACHINE_ID.vm.$FLY_APP_NAME.internal', '$FLY_PRIVATE_IP']],
    ['stable-name', 'unknown', 'the region', ['$FLY_MACHINE_ID.vm', '$FLY_REGION']],
    ['own-disk', 'not-met', 'no volume', ['destination', 'other']],
    ['own-disk', 'not-met', 'a secret from before the variable', ['RA_DATA_DIR', 'OTHER']],
    [
      'member-list',
      'not-met',
      'names by address',
      ['$FLY_MACHINE_ID.vm.$FLY_APP_NAME.internal', '$FLY_PRIVATE_IP'],
      ['[env]', '[env]\nCLUSTER_NODES = "shop@a.internal"'],
    ],
    ['members-keep-running', 'not-met', 'two Machines left', ['running = 3', 'running = 2']],
    ['one-at-a-time', 'not-met', 'canary', deploy('strategy = "canary"')],
    ['rollout-waits', 'not-met', 'no check', noCheck],
  ],
);

table(
  'a store in Compose',
  'ra',
  services,
  ['rollout-waits'],
  [
    ['stable-name', 'not-met', 'no hostname', ['hostname: two', '']],
    ['stable-name', 'not-met', 'one hostname twice', ['hostname: two', 'hostname: one']],
    ['stable-name', 'unknown', 'a hostname from the shell', ['hostname: two', 'hostname: $NAME']],
    ['own-disk', 'not-met', 'a shared volume', ['two-data', 'one-data']],
    ['own-disk', 'not-met', 'a read-only volume', ['two-data:/data', 'two-data:/data:ro,z']],
    ['own-disk', 'unknown', 'a relabelled volume', ['two-data:/data', 'two-data:/data:rw,z']],
    ['own-disk', 'unknown', 'a volume from the shell', ['two-data:/data', `\${DISK:-./two}:/data`]],
    ['own-disk', 'unknown', 'replicas from the shell', ['hostname: two', 'hostname: two\n    deploy: {replicas: $COUNT}']],
    ['own-disk', 'unknown', 'a directory from the shell', ['=/data/ra', '=$DIR']],
    ['member-list', 'not-met', 'different lists', [',shop@three"', '"']],
    ['member-list', 'unknown', 'a list from the shell', ['=shop@one,shop@two,shop@three', '=$NODES']],
    ['nodes-connect', 'not-met', 'no hostname', ['hostname: two', '']],
    ['nodes-connect', 'unknown', 'separate networks', ['hostname: two', 'hostname: two\n    networks: [other]']],
    ['shared-cookie', 'not-met', 'different cookies', ['=abc', '=xyz']],
    ['shared-cookie', 'unknown', 'a cookie from the shell', ['=abc', '=$COOKIE']],
    ['members-keep-running', 'not-met', 'two services', [service('three'), '']],
  ],
);

table(
  'state in memory in Compose',
  'delta-crdt',
  replicas,
  ['time-to-sync'],
  [
    ['nodes-connect', 'not-met', 'no query', ['CLUSTER_DNS', 'OTHER']],
    ['nodes-connect', 'unknown', 'another name', ['DNS=web', 'DNS=db']],
    ['old-meets-new', 'not-met', 'no cookie', noCookie],
    ['one-at-a-time', 'not-met', 'all at once', ['replicas: 3', 'replicas: 3, update_config: {parallelism: 0}']],
  ],
);

const task = {
  [script]: named('shop@$(hostname -i)'),
  'ecs/task.json': '{"family": "shop", "networkMode": "awsvpc", "containerDefinitions": [{"name": "shop", "image": "shop:1"}]}',
};
const stack = `Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ContainerDefinitions:
        - Name: shop
          Image: shop:1
`;

test('an example for ECS is a key of the container’s definition, and ends the contradiction there', async (t) => {
  const forms = [
    [task, '"image"', (text: string) => `${text}, `],
    [{ 'ecs/stack.yaml': stack }, 'Image:', (text: string) => text.replaceAll('\n', '\n          ')],
    [{ 'ecs/stack.json': JSON.stringify(parse(stack)) }, '"Image"', (text: string) => `${text}, `],
  ] as const;
  for (const [files, key, placed] of forms) {
    const before = await codeIn(t, { ...base, ...files }, 'ra');
    const [cookie = '', disk = ''] = (['shared-cookie', 'own-disk'] as const).map((id) => before.result(id).examples?.[0]?.text);
    assert.equal(before.result('shared-cookie').status, 'not-met');
    assert.match(before.result('own-disk').reason, /does not boot/);
    assert.match(cookie + disk, files === task ? /secrets.*valueFrom.*environment/s : /Secrets.*ValueFrom.*Environment/s);
    const after = await codeIn(t, edited({ ...base, ...files }, [[key, placed(cookie) + placed(disk) + key]]), 'ra');
    assert.equal(after.result('shared-cookie').status, 'unknown', key);
    assert.doesNotMatch(after.result('own-disk').reason, /does not boot/);
  }
});

test('a member on ECS is not named after its task, whose hostname changes', async (t) => {
  const { status, advice = '', examples } = (await codeIn(t, { ...base, ...task }, 'ra')).result('stable-name');
  assert.deepEqual([status, examples], ['not-met', []]);
  assert.match(advice, /service of its own.*Cloud Map/);
});

for (const platform of ['hosts', undefined] as const)
  for (const option of ['delta-crdt', 'ra'] as const)
    table(
      `${option} on ${platform ?? 'a platform that is not known'}`,
      option,
      { [script]: named('shop@$(hostname -i)') },
      option === 'ra' ? ['own-disk', 'member-list', 'nodes-connect', 'rollout-waits'] : ['nodes-connect', 'old-meets-new', 'time-to-sync'],
      [
        option === 'ra'
          ? ['stable-name', 'not-met', 'the version in the name', ['"shop@', '"shop-$RELEASE_VSN@']]
          : ['old-meets-new', 'not-met', 'the version in the name', ['"shop@', '"shop-$RELEASE_VSN@']],
        ['shared-cookie', 'unknown', 'a cookie in the script', ['export RELEASE_NODE', 'export RELEASE_COOKIE=abc\nexport RELEASE_NODE']],
      ],
      platform,
    );

test('only a StatefulSet with the startup probe is Parallel, and its pause then depends on the version', async (t) => {
  const topology = `import Config
config :libcluster, topologies: [shop: [strategy: Cluster.Strategy.Kubernetes.DNSSRV, config: [service: "peers", application_name: "shop", namespace: "default"]]]
`;
  const generated = async (files: Files, option: OptionId) => {
    const code = await codeIn(t, files, option, 'kubernetes');
    const after = { ...files, ...Object.fromEntries(code.files.map(({ path, text }) => [path, text])) };
    return { code, after, manifest: after['k8s/shop.yaml'] ?? '' };
  };
  const cart = await generated({ ...base, 'config/runtime.exs': topology }, 'delta-crdt');
  assert.match(cart.manifest, /kind: StatefulSet.*minReadySeconds/s);
  assert.doesNotMatch(cart.manifest, /Parallel/);

  const raft = await generated(base, 'ra');
  assert.match(raft.manifest, /Deploy only while all pods are ready.*Parallel.*startupProbe/s);
  const pausing = edited({ ...base, ...statefulSet }, [['serviceName: peers', 'serviceName: peers\n  minReadySeconds: 20']]);
  const { status, action } = (await codeIn(t, pausing, 'delta-crdt')).result('time-to-sync');
  assert.deepEqual([status, /1\.34/.test(action)], ['unknown', true]);
  const both = await generated(Object.fromEntries(Object.entries(raft.after).filter(([path]) => !path.includes('cart'))), 'delta-crdt');
  assert.equal(both.code.result('time-to-sync').status, 'unknown');
});
