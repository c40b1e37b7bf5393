// Compares the readers of deployment files with `docker compose config` and `kubectl kustomize`.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import test from 'node:test';
import { parseAllDocuments } from 'yaml';
import { composeContainers } from '../../core/project/platforms/compose';
import { type DocumentNode, entriesAt, textAt, textsAt } from '../../core/project/platforms/documents';
import { kustomizeBundles } from '../../core/project/platforms/kustomize';
import { displayText } from '../../core/project/platforms/values';
import type { Files } from '../support/formation';
import { writeProject } from '../support/lab';
import { platformTool } from '../support/machine/platform-tools';

function outputOf(tool: 'docker-compose' | 'kubectl', args: readonly string[], files: Files): string {
  const cwd = writeProject(files);
  return execFileSync(platformTool(tool), args, { cwd, env: { HOME: cwd }, encoding: 'utf8' });
}

const composeBase = `services:
  a: &node
    image: shop
    hostname: a.internal
    command: [bin/shop, start]
    env_file: a.env
    environment: {RELEASE_COOKIE: one, ROLE: web}
    volumes: ["./data:/data", {type: bind, source: ./logs, target: /logs}]
    networks: [front]
    deploy: {replicas: 2}
  b: {<<: *node, hostname: b.internal}
  debug: {<<: *node, profiles: [debug]}
networks: {front: {}, back: {}}
`;

const envFileSyntax = String.raw`A=a # note
B=a#b
C="a # b" # note
D='a$b #c' # note
  E = spaced out
F: yaml
export  G=g
H="two
I=lines"
J="a\"b\n\$c\\d\q"
K=$$x
L= # no comment
# M=commented
N='it\'s'
O=a\nb
P=
`;

const composeOverrides: Readonly<Record<string, readonly [services: string, more?: Files, profile?: string]>> = {
  'a port for one service': ['a: {ports: ["80:4000"]}'],
  'a new service': ['proxy: {image: nginx}'],
  'an empty definition': ['a: {}'],
  'another volume': ['a: {volumes: ["./certs:/certs:ro"]}'],
  'the same target': ['a: {volumes: ["./other:/logs", {type: tmpfs, target: /data}]}'],
  'variables as a list': ['a: {environment: [ROLE=worker, FROM_FILE=declared]}'],
  'another env file': ['a: {env_file: [b.env]}'],
  'comments, quotes and escapes in an env file': ['a: {env_file: [b.env]}', { 'b.env': envFileSyntax }],
  'a raw env file': ['a: {env_file: [{path: b.env, format: raw}]}', { 'b.env': 'A=a # note\nB="b"\n# C=c\n' }],
  'networks as a mapping': ['a: {networks: {back: {}}}'],
  'a command and a count': ['a: {command: [bin/server], deploy: {replicas: 5}}'],
  '!reset': ['a: {volumes: !reset [], environment: {ROLE: !reset null}, deploy: {replicas: !reset null}}\n  b: !reset null'],
  '!override': ['a: {volumes: !override ["./x:/x"], environment: !override {ONLY: one}, env_file: !override [b.env]}'],
  'a service moved behind a profile': ['b: {profiles: [extra]}'],
  'a profile that .env selects': ['a: {}', { '.env': 'COMPOSE_PROFILES=other,debug\n' }],
  'a profile that is passed by hand': ['a: {}', {}, 'debug'],
};

interface ComposeService {
  readonly hostname?: string;
  readonly command?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly volumes?: readonly { readonly type: string; readonly target: string }[];
  readonly networks?: object;
  readonly deploy?: { readonly replicas?: number };
}

for (const [title, [services, more, profile]] of Object.entries(composeOverrides)) {
  test(`Compose: an override with ${title}`, () => {
    const files = {
      'compose.yaml': composeBase,
      'compose.prod.yml': `services:\n  ${services}\n`,
      'a.env': 'FROM_FILE=a\nONLY_A=a\n',
      'b.env': 'FROM_FILE=b\n',
      ...more,
    };
    const chosen = profile ? ['--profile', profile] : [];
    const args = ['-p', 'shop', ...chosen, '-f', 'compose.yaml', '-f', 'compose.prod.yml', 'config', '--format', 'json'];
    const real: Record<string, ComposeService> = JSON.parse(outputOf('docker-compose', args, files)).services;
    const expected = Object.entries(real).map(([name, { hostname, command, environment = {}, volumes = [], networks = {}, deploy }]) => {
      const directories = volumes.flatMap(({ type, target }) => (type === 'tmpfs' ? [] : target)).sort();
      const joined = Object.keys(networks).filter((each) => each !== 'default');
      return [name, [hostname, command ?? undefined, environment, directories, joined.sort(), deploy?.replicas]];
    });
    const started = composeContainers(new Map(Object.entries(files)), 'shop', ['shop']).filter(
      ({ environment }) => environment === (profile ? `prod, profile ${profile}` : 'prod'),
    );
    const read = started.map(({ names, service, command, variables, volumes, replicas }) => [
      names[0],
      [
        textAt(service, 'hostname'),
        command?.words,
        // `config` prints a dollar sign as `$$`.
        Object.fromEntries([...variables].map(([name, { value }]) => [name, displayText(value).split('$').join('$$')])),
        volumes.map(({ directory }) => directory).sort(),
        [...textsAt(service, 'networks'), ...entriesAt(service, 'networks').map(([name]) => name)].sort(),
        replicas?.min,
      ],
    ]);
    assert.deepEqual(Object.fromEntries(read), Object.fromEntries(expected));
  });
}

const workload = (kind: string, name: string, more = ''): string => `apiVersion: apps/v1
kind: ${kind}
metadata: {name: ${name}, labels: {tier: ${name}}}
spec:
  replicas: 3
  ${more}
  template:
    spec:
      serviceAccountName: shop
      volumes: [{name: data, persistentVolumeClaim: {claimName: shop}}]
      containers:
        - name: shop
          envFrom: [{configMapRef: {name: shop}}, {secretRef: {name: elsewhere}}]
          env: [{name: RELEASE_COOKIE, valueFrom: {secretKeyRef: {name: shop, key: cookie}}}]
`;

const resource = (apiVersion: string, kind: string, rest = ''): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: shop}\n${rest}\n`;

const autoscaler = resource('autoscaling/v2', 'HorizontalPodAutoscaler', 'spec: {scaleTargetRef: {kind: Deployment, name: web}}');

const kubernetesBase = [
  workload('StatefulSet', 'shop', 'serviceName: shop'),
  workload('Deployment', 'web'),
  ...['Namespace', 'Service', 'Secret', 'ServiceAccount', 'PersistentVolumeClaim'].map((kind) => resource('v1', kind)),
  resource('rbac.authorization.k8s.io/v1', 'Role'),
  resource(
    'rbac.authorization.k8s.io/v1',
    'RoleBinding',
    'roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: shop}\nsubjects: [{kind: ServiceAccount, name: shop}]',
  ),
  resource('keda.sh/v1alpha1', 'ScaledObject', 'spec: {scaleTargetRef: {name: web}}'),
].join('---\n');

const kedaConfiguration = 'nameReference: [{kind: Deployment, fieldSpecs: [{kind: ScaledObject, path: spec/scaleTargetRef/name}]}]';

const patchOf = (target: string): string =>
  `patches: [{target: ${target}, patch: '[{"op": "replace", "path": "/spec/replicas", "value": 1}]'}]`;

const overlays: Readonly<Record<string, readonly [overlay: string, base?: string]>> = {
  'a prefix': ['namePrefix: prod-'],
  'a suffix, over a base with a prefix': ['nameSuffix: -eu\nreplicas: [{name: shop, count: 5}]', 'namePrefix: acme-'],
  'a configuration for KEDA': ['namePrefix: prod-\nconfigurations: [keda.yaml]'],
  'a ConfigMap merged into a renamed one': ['configMapGenerator: [{name: shop, behavior: merge, literals: [B=b]}]', 'namePrefix: acme-'],
  'a patch for the original name': [patchOf('{kind: Deployment, name: web}'), 'namePrefix: acme-'],
  'a patch for a pattern': [patchOf('{kind: "Deployment|StatefulSet", name: "sh.*"}')],
  'a merge patch of another kind': [
    `patches: [{target: {kind: "Deployment|StatefulSet"}, patch: "{apiVersion: apps/v1, kind: Deployment, metadata: {name: any, annotations: {team: x}}}"}]`,
  ],
  'a patch for a label': [patchOf('{labelSelector: tier=web}')],
};

function plain({ entries, items, scalar }: DocumentNode): unknown {
  if (!entries) return items?.map(plain) ?? scalar;
  return Object.fromEntries([...entries].flatMap(([key, value]) => (key === 'formerNames' ? [] : [[key, plain(value)]])));
}

/** The reader gives a generated ConfigMap no `apiVersion`. */
const byKind = (all: readonly unknown[]): object =>
  Object.fromEntries((all as { apiVersion?: string; kind: string }[]).map(({ apiVersion: _, ...rest }) => [rest.kind, rest]));

for (const [title, [overlay, base = '']] of Object.entries(overlays)) {
  test(`Kustomize: an overlay with ${title}`, () => {
    const options = 'generatorOptions: {disableNameSuffixHash: true}';
    const files = {
      'base/app.yaml': kubernetesBase,
      'base/kustomization.yaml': `resources: [app.yaml]\nconfigMapGenerator: [{name: shop, literals: [A=a]}]\n${options}\n${base}\n`,
      'prod/scaler.yaml': autoscaler,
      'prod/keda.yaml': kedaConfiguration,
      'prod/kustomization.yaml': `resources: [../base, scaler.yaml]\n${options}\n${overlay}\n`,
    };
    const real = parseAllDocuments(outputOf('kubectl', ['kustomize', 'prod'], files)).map((each) => each.toJS());
    const bundle = kustomizeBundles(new Map(Object.entries(files))).bundles.get('prod/kustomization.yaml');
    assert.equal(bundle?.unread, undefined);
    assert.deepEqual(byKind(bundle?.resources.map(plain) ?? []), byKind(real));
  });
}
