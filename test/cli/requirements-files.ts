/** Projects for the tests of the wizard's requirements. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { judgedCode, mixProjectAt } from '../../cli/src/design/mix-project';
import { codeForOption } from '../../design/code/code';
import type { RequirementId } from '../../design/code/requirements/types';
import type { OptionId } from '../../design/decide/ids';
import type { Platform } from '../../design/decide/questions';
import { directory } from './netsplit';

export type Files = Readonly<Record<string, string>>;
/** Replaces a text in whichever file has it. */
export type Edit = readonly [from: string, to: string];
export const script = 'rel/env.sh.eex';
export const base: Files = {
  'mix.exs': `defmodule Shop.MixProject do
  use Mix.Project
  def project, do: [app: :shop, version: "1.0.0", deps: deps()]
  def application, do: [mod: {Shop.Application, []}]

  defp deps do
    []
  end
end
`,
  'lib/shop/application.ex': `defmodule Shop.Application do
  use Application

  def start(_type, _args) do
    children = []
    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
`,
  Dockerfile: 'FROM elixir\nCOPY . .\nRUN mix release\nCMD ["/app/bin/shop", "start"]\n',
};
export const named = (name: string) => `export RELEASE_DISTRIBUTION=name\nexport RELEASE_NODE="${name}"\n`;

export async function codeIn(t: TestContext, files: Files, option: OptionId, platform?: Platform) {
  const cwd = directory(t, files);
  const code = await judgedCode(codeForOption(option, 'other', 'cart', await mixProjectAt(cwd), platform && { platform }), cwd);
  const result = (id: RequirementId) => code.requirements?.find((one) => one.id === id) ?? assert.fail(id);
  return { ...code, result, paths: code.files.map(({ path }) => path) };
}

export function edited(files: Files, edits: readonly Edit[]): Files {
  const result = { ...files };
  for (const [from, to] of edits) {
    const [path, text] = Object.entries(result).find(([, one]) => one.includes(from)) ?? assert.fail(`no file has ${from}`);
    result[path] = text.replace(from, () => to);
  }
  return result;
}

export const secret = 'valueFrom: {secretKeyRef: {name: shop, key: cookie}}';
export const workload = (kind: string, spec: string, container: string) => `apiVersion: v1
kind: Service
metadata: {name: peers}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: shop}
  ports: [{name: epmd, port: 4369}]
---
apiVersion: apps/v1
kind: ${kind}
metadata:
  name: shop
spec:
  replicas: 3
  ${spec}
  selector:
    matchLabels:
      app: shop
  template:
    metadata:
      labels:
        app: shop
    spec:
      containers:
        - name: shop
          image: shop:1
          env:
            - name: RELEASE_COOKIE
              ${secret}
            ${container}
`;
export const podAddress = '- {name: HOSTNAME, valueFrom: {fieldRef: {fieldPath: status.podIP}}}';
export const deployment = { 'k8s/app.yaml': workload('Deployment', 'minReadySeconds: 20', podAddress), [script]: named('shop@$HOSTNAME') };
export const strategy = (text: string): Edit => ['replicas: 3', `replicas: 3\n  ${text}`];
export const pods = [0, 1, 2].map((index) => `shop@shop-${index}.peers.$(NS).svc.cluster.local`).join();
export const statefulSet = {
  [script]: named('shop@$(hostname -f)'),
  'k8s/app.yaml': workload(
    'StatefulSet',
    'serviceName: peers\n  podManagementPolicy: Parallel\n  volumeClaimTemplates: [{metadata: {name: data}}]',
    `- {name: NS, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: RA_DATA_DIR, value: /data/ra}
            - {name: CLUSTER_NODES, value: "${pods}"}
          volumeMounts: [{name: data, mountPath: /data}]
          startupProbe: {exec: {command: [bin/shop, rpc, "Shop.StartupProbe.check!()"]}}`,
  ),
};
export const autoscaler =
  'apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nspec: {scaleTargetRef: {name: shop}, maxReplicas: 9}\n---\n';

export const flyToml = `app = "shop"
[deploy]
max_unavailable = 1
[env]
RELEASE_COOKIE = "abc"
RA_DATA_DIR = "/data/ra"
[mounts]
destination = "/data"
[http_service]
auto_stop_machines = true
min_machines_running = 3
[checks.up]
type = "tcp"
`;
export const ipv6 = 'export ERL_AFLAGS="-proto_dist inet6_tcp"\n';
export const onFly = (host: string) => ({ 'fly.toml': flyToml, [script]: ipv6 + named(`shop@${host}`) });
export const deploy = (text: string): Edit => ['max_unavailable = 1', text];
export const service = (name: string) => `  ${name}:
    build: .
    hostname: ${name}
    environment: [RELEASE_COOKIE=abc, RA_DATA_DIR=/data/ra, "CLUSTER_NODES=shop@one,shop@two,shop@three"]
    volumes: ["${name}-data:/data"]
`;
export const services = { 'compose.yaml': `services:\n${['one', 'two', 'three'].map(service).join('')}` };

export const replicas = {
  'compose.yaml':
    'services:\n  web:\n    build: .\n    deploy: {replicas: 3}\n    environment:\n      - CLUSTER_DNS=web\n      - RELEASE_COOKIE=abc\n',
};
