import assert from 'node:assert/strict';
import test from 'node:test';
import { containersIn } from '../../../../../core/project/platforms/containers';
import { displayText } from '../../../../../core/project/platforms/values';
import { type Files, formationIn, projectOf } from '../../../../support/formation';

const app = {
  'mix.exs': 'defmodule Shop.MixProject do\n  def project, do: [app: :shop]\nend\n',
  Dockerfile: 'FROM elixir\nCOPY . .\nRUN mix release\nCMD ["bin/shop", "start"]\n',
};

const containersOf = (files: Files) => containersIn(projectOf({ ...app, ...files }).deploymentFiles, ['shop'], 'shop');
const started = (files: Files) =>
  containersOf(files).map(({ environment, names, isOpen }) => `${environment} ${names[0]}${isOpen ? '?' : ''}`);
const counts = (files: Files) => containersOf(files).map(({ environment, replicas }) => `${environment} ${replicas?.min}`);
const leftOut = (files: Files) => formationIn({ ...app, ...files }).deployments[0]?.leftOut?.map(({ path, reason }) => `${path} ${reason}`);

const services = (...lines: readonly string[]): string => `services:\n${lines.map((line) => `  ${line}\n`).join('')}`;
const cluster = { 'compose.yaml': services(...['a', 'b', 'c'].map((name) => `${name}: {build: ., environment: {RELEASE_COOKIE: one}}`)) };

test('Compose: the services of an override and of its base are one cluster', () => {
  for (const line of ['a: {ports: ["80:4000"]}', 'proxy: {image: nginx}']) {
    const files = { ...app, ...cluster, 'compose.prod.yaml': services(line) };
    assert.deepEqual(started(files), ['prod a', 'prod b', 'prod c']);
    const sizes = formationIn(files).deployments.map(({ replicas }) => replicas.kind === 'known' && replicas.value.min);
    assert.deepEqual(sizes, [3, 3, 3]);
    assert.equal(leftOut(files), undefined);
  }
  assert.equal(started({ ...cluster, 'compose.metrics.yaml': services('grafana: {image: grafana}') }).length, 3);
});

test('Compose: what only the base has is uncertain if the other file can run alone', () => {
  const cookieIn = (files: Files, where: string) => {
    const found = containersOf({ ...cluster, ...files }).find(({ environment, names }) => `${environment} ${names[0]}` === where);
    return displayText(found?.variables.get('RELEASE_COOKIE')?.value ?? []);
  };
  const cookieWith = (line: string, where = 'prod a') => cookieIn({ 'compose.prod.yaml': services(line) }, where);
  assert.equal(cookieWith('a: {build: .}'), '<unknown>');
  assert.equal(cookieWith('a: {restart: always}'), 'one');
  assert.equal(cookieWith('a: {image: shop}', 'compose.yaml a'), 'one');
  assert.equal(cookieWith('a: {image: shop, environment: {RELEASE_COOKIE: two}}', 'compose.yaml a'), '<unknown>');
  assert.equal(cookieWith('a: {image: shop, environment: {RELEASE_COOKIE: two}}'), 'two');
  for (const needed of ['[b]', '{b: {condition: service_started}}'])
    assert.equal(cookieWith(`migrate: {build: ., command: bin/migrate, depends_on: ${needed}}`), 'one');
  assert.equal(cookieWith('proxy: {image: nginx}'), 'one');
  const needsB = services('a: {build: ., depends_on: [b]}');
  for (const [files, expected] of [
    [{ 'compose.prod.yaml': needsB }, 'one'],
    [{ 'compose.prod.yaml': `include: [other/b.yaml]\n${needsB}` }, '<unknown>'],
    [{ 'compose.prod.yaml': needsB, 'compose.b.yaml': services('b: {image: redis}') }, '<unknown>'],
    [{ 'compose.prod.yaml': needsB, 'compose.b.yaml': services('b: {restart: always}') }, 'one'],
    [{ 'compose.prod.yaml': needsB, 'tools/compose.yaml': services('b: {image: redis}') }, 'one'],
  ] as const)
    assert.equal(cookieIn(files, 'prod a'), expected, JSON.stringify(files));
});

test('Compose: a file that can run alone hides no node of its base', () => {
  const base = ['a', 'b', 'c'].map((name) => `compose.yaml ${name}`);
  const startedWith = (line: string) => started({ ...cluster, 'compose.prod.yaml': services(line) }).sort();
  assert.deepEqual(startedWith('a: {build: .}'), [...base.map((each) => `${each}?`), 'prod a?']);
  assert.deepEqual(startedWith('web: {build: .}'), [...base, 'prod web']);
  assert.deepEqual(startedWith('migrate: {build: ., command: bin/migrate}'), [...base, 'prod migrate']);
  const app = 'app: {image: ghcr.io/acme/shop-api, deploy: {replicas: 3}, environment: {RELEASE_NODE: shop@127.0.0.1}}';
  const files = { 'compose.yaml': services('web: {build: .}'), 'compose.prod.yaml': services(app) };
  assert.deepEqual(counts(files).sort(), ['compose.yaml undefined', 'prod 3']);
});

test('Compose: each profile that adds a node is a deployment', () => {
  const profiled = ['a: {build: ., profiles: [blue]}', 'b: {build: ., profiles: [green]}'];
  const startedWith = (...lines: readonly string[]) => started({ 'compose.prod.yaml': services(...lines) });
  assert.deepEqual(startedWith(...profiled, 'db: {image: postgres}'), ['prod, profile blue a?', 'prod, profile green b?']);
  assert.deepEqual(startedWith('a: {build: .}', profiled[1] ?? ''), ['prod a', 'prod, profile green a?', 'prod, profile green b?']);
  assert.deepEqual(startedWith('a: {build: .}', 'migrate: {build: ., command: bin/migrate, profiles: [tools]}'), ['prod a']);
});

const workload = (kind: string, replicas = '3'): string =>
  `kind: ${kind}\nmetadata: {name: shop, namespace: store}\nspec:\n  replicas: ${replicas}\n  template: {spec: {containers: [{name: shop}]}}\n`;
const scaler = (kind: string, target: string, namespace = 'store'): string =>
  `kind: ${kind}\nmetadata: {namespace: ${namespace}}\nspec:\n  scaleTargetRef: {${target}}\n  minReplicas: 1\n  maxReplicas: 6\n`;

test('an autoscaler belongs to the workload of its kind, name and namespace', () => {
  for (const [kind, text, least] of [
    ['StatefulSet', scaler('HorizontalPodAutoscaler', 'kind: StatefulSet, name: shop'), 1],
    ['StatefulSet', scaler('HorizontalPodAutoscaler', 'kind: Deployment, name: shop'), 3],
    ['StatefulSet', scaler('HorizontalPodAutoscaler', 'kind: StatefulSet, name: shop', 'other'), 3],
    ['StatefulSet', scaler('ScaledObject', 'name: shop'), 3],
    ['StatefulSet', scaler('ScaledObject', 'kind: StatefulSet, name: shop'), 0],
    ['Deployment', scaler('ScaledObject', 'name: shop'), 0],
  ] as const)
    assert.deepEqual(counts({ 'k8s/app.yaml': workload(kind), 'k8s/scaler.yaml': text }), [`prod ${least}`], text);
  const sizeWith = (kind: string) =>
    projectOf({
      ...app,
      'k8s/app.yaml': `${workload('StatefulSet')}---\n${scaler('HorizontalPodAutoscaler', `kind: ${kind}, name: shop`)}`,
    }).clusterSize?.size;
  assert.deepEqual([sizeWith('Deployment'), sizeWith('StatefulSet')], [3, undefined]);
});

const chart = {
  'deploy/shop/Chart.yaml': 'name: shop\n',
  'deploy/shop/values.yaml': 'pods: 3\n',
  'deploy/shop/templates/app.yaml': workload('Deployment', '{{ .Values.pods }}'),
};

test('Helm: values are found beside the chart and in folders, but not those of another chart', () => {
  for (const path of ['deploy/values-prod.yaml', 'deploy/shop/environments/prod/values.yaml', 'envs/production/shop.yaml'])
    assert.deepEqual(counts({ ...chart, [path]: 'pods: 1\n' }), ['prod 1'], path);
  for (const path of [
    'deploy/redis-values-prod.yaml',
    'deploy/redis/values-prod.yaml',
    'deploy/shop/charts/db/values.yaml',
    'deploy/shop/redis/values-prod.yaml',
  ])
    assert.deepEqual(counts({ ...chart, [path]: 'pods: 1\n' }), ['prod 3'], path);
  for (const path of ['deploy/values-prod.yaml', 'deploy/shop/env/redis/values-prod.yaml', 'deploy/shop/envs/prod/redis/values.yaml'])
    assert.deepEqual(counts({ ...chart, [path]: 'pods: 1\nauth: {}\nmaster: {}\n' }), ['prod 3'], path);
});

test('Helm: the values in a subfolder of an environment are a layer on its values', () => {
  const files = { ...chart, 'deploy/shop/envs/prod/values.yaml': 'pods: 5\n', 'deploy/shop/values.yaml': 'pods: 3\nzone: a\n' };
  const withRegion = (text: string) => counts({ ...files, 'deploy/shop/envs/prod/eu/values.yaml': text }).sort();
  assert.deepEqual(withRegion('zone: b\n'), ['eu 5', 'prod 5']);
  assert.deepEqual(withRegion('pods: 1\n'), ['eu 1', 'prod 5']);
  const stages = Object.fromEntries(
    ['prod/eu', 'staging', 'staging/eu'].map((path) => [`deploy/shop/envs/${path}/values.yaml`, 'zone: b\n']),
  );
  assert.deepEqual(counts({ ...files, ...stages }).sort(), ['prod 5', 'prod/eu 5', 'staging 3', 'staging/eu 3']);
});

test('Helm: the keys of its subcharts are the chart’s own', () => {
  const files = { ...chart, 'deploy/shop/envs/prod-eu/values.yaml': 'pods: 1\ndb: {}\nredis: {}\nglobal: {}\n' };
  const description = 'name: shop\ndependencies: [{name: postgresql, alias: db}, {name: redis}]\n';
  assert.deepEqual([counts(files), counts({ ...files, 'deploy/shop/Chart.yaml': description })], [['prod 3'], ['prod-eu 1']]);
});

test('a deployment file that cannot be parsed is named, and an autoscaler in it leaves the count unknown', () => {
  const broken = `${scaler('HorizontalPodAutoscaler', 'name: shop')}  behavior: {% if large %}a{% endif %}\n`;
  const raw = { 'k8s/app.yaml': workload('Deployment'), 'k8s/scaler.yaml': broken };
  for (const [files, path] of [
    [raw, 'k8s/scaler.yaml'],
    [{ ...raw, 'k8s/kustomization.yaml': 'resources: [app.yaml, scaler.yaml]' }, 'k8s/scaler.yaml'],
    [{ 'k8s/app.yaml': `${workload('Deployment')}---\n${broken}` }, 'k8s/app.yaml'],
    [{ ...chart, 'deploy/shop/templates/scaler.yaml': broken }, 'deploy/shop/templates/scaler.yaml'],
  ] as const) {
    assert.deepEqual(leftOut(files), [`${path} unreadable`]);
    assert.deepEqual(counts(files), ['prod undefined']);
  }
  assert.equal(leftOut({ ...chart, 'notes.yaml': 'a: [' }), undefined);
});

test('Fly.io: a volume belongs to the process groups that it lists', () => {
  const mount = (directory: string, more = ''): string => `[[mounts]]\ndestination = "${directory}"\n${more}\n`;
  const mounts = mount('/backup', 'processes = ["backup"]') + mount('/data', 'processes = ["backup", "app"]') + mount('/all');
  const [container] = containersOf({ 'fly.toml': `app = "shop"\n[processes]\napp = "bin/shop start"\nbackup = "bin/backup"\n${mounts}` });
  assert.deepEqual(
    container?.volumes.map(({ directory }) => directory),
    ['/data', '/all'],
  );
});
