/** Tests each cluster formation mistake in each layout of deployment files. The finding must show both conflicting places. */
import test from 'node:test';
import type { ContradictionId } from '../../../../../core/project/formation/model';
import { assertReported, type Files } from '../../../../support/formation';

type Variables = Readonly<Record<string, string>>;

const mix = 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop]\nend\n';
const topology = (strategy: string, config: string): Files => ({
  'lib/shop/application.ex': `defmodule Shop.Application do\n  def start(_, _) do\n    children = [{Cluster.Supervisor, [[main: [strategy: Cluster.Strategy.${strategy}, config: [${config}]]]]}]\n    Supervisor.start_link(children, strategy: :one_for_one)\n  end\nend\n`,
});
const dns = topology('DNSPoll', 'query: "shop", node_basename: "shop"');

const build = 'FROM elixir\nCOPY . .\nRUN mix release\n';
const image = `${build}CMD ["/app/bin/shop", "start"]\n`;
const formatVariables = (variables: Variables, line: (name: string, value: string) => string) =>
  Object.entries(variables)
    .map(([name, value]) => line(name, value))
    .join('');
const exported = (variables: Variables) => formatVariables(variables, (name, value) => `export ${name}="${value}"\n`);
const env = (variables: Variables) => formatVariables(variables, (name, value) => `ENV ${name}="${value}"\n`);
const entries = (variables: Variables, margin = '        ') =>
  formatVariables(variables, (name, value) => `${margin}- name: ${name}\n${margin}  value: "${value}"\n`);
const pods = (container = '') =>
  `kind: Deployment\nmetadata:\n  name: shop\nspec:\n  replicas: 3\n  template:\n    spec:\n      containers:\n      - name: shop\n        image: shop\n${container}`;
const compose = (variables: Variables, more = '') => ({
  'compose.yaml': `services:\n  shop:\n    build: .\n    scale: 3\n${more}    environment:\n      - PORT=4000\n${formatVariables(variables, (name, value) => `      - ${name}=${value}\n`)}`,
});
const chart = (container: string, more: Files) => ({ 'c/Chart.yaml': 'name: shop\n', 'c/templates/app.yaml': pods(container), ...more });
const port = { PORT: '4000' };

const layouts: Readonly<Record<string, (variables: Variables) => Files>> = {
  'env.sh': (v) => ({ 'k.yaml': pods(), 'rel/env.sh.eex': exported(v) }),
  'env.sh with single quotes': (v) => ({ 'k.yaml': pods(), 'rel/env.sh.eex': exported(v).replaceAll('"', "'") }),
  'an entry point script': (v) => ({
    ...compose({}),
    Dockerfile: `${build}ENTRYPOINT ["/run.sh"]\n`,
    'run.sh': `${exported(v)}exec "$@"\n`,
  }),
  'a pod': (v) => ({ 'k.yaml': pods(`        env:\n${entries({ ...port, ...v })}`) }),
  'a pod in flow style': (v) => ({
    'k.yaml': pods(`        env: [${formatVariables(v, (name, value) => `{name: ${name}, value: "${value}"}, `)}]\n`),
  }),
  'a pod with a command': (v) => ({
    'k.yaml': pods('        command:\n        - bin/shop\n        - start\n'),
    Dockerfile: image + env(v),
  }),
  'a ConfigMap': (v) => ({
    'k.yaml': `${pods('        envFrom: [{configMapRef: {name: c}}]\n')}---\nkind: ConfigMap\nmetadata: {name: c}\ndata:\n${formatVariables({ ...port, ...v }, (name, value) => `  ${name}: "${value}"\n`)}`,
  }),
  'a Helm helper': (v) =>
    chart('        env:\n          {{- include "env" . | nindent 10 }}\n', {
      'c/templates/_h.tpl': `{{- define "env" -}}\n${entries({ ...port, ...v }, '')}{{- end }}\n`,
    }),
  'Helm values': (v) =>
    chart(
      '        env:\n        {{- range $k, $v := .Values.env }}\n        - name: {{ $k }}\n          value: {{ $v | quote }}\n        {{- end }}\n',
      {
        'c/values.yaml': `env:\n${formatVariables({ ...port, ...v }, (name, value) => `  ${name}: "${value}"\n`)}`,
      },
    ),
  'Compose and CMD': (v) => compose(v),
  'Compose and ENTRYPOINT': (v) => ({ ...compose(v), Dockerfile: `${build}ENTRYPOINT ["bin/shop"]\nCMD ["start"]\n` }),
  'Compose and a shell-form ENTRYPOINT': (v) => ({ ...compose(v), Dockerfile: `${build}ENTRYPOINT exec bin/shop start\n` }),
  'a command of Compose': (v) => compose(v, '    command: bin/shop start\n'),
  'an entry point of Compose': (v) => compose(v, '    entrypoint: bin/shop\n    command: start\n'),
  'an env file': (v) => ({
    ...compose({}, '    env_file: app.env\n'),
    'app.env': formatVariables(v, (name, value) => `${name}=${value}\n`),
  }),
  'fly.toml': (v) => ({
    'fly.toml': `app = "shop"\n[http_service]\nmin_machines_running = 3\n[env]\n${formatVariables(v, (name, value) => `${name} = "${value}"\n`)}`,
  }),
  ECS: (v) => ({
    'ecs/task.json': JSON.stringify({
      containerDefinitions: [{ name: 'shop', environment: Object.entries(v).map(([name, value]) => ({ name, value })) }],
    }),
  }),
};

const longNameVariables = (name: string) => ({ RELEASE_DISTRIBUTION: 'name', RELEASE_NODE: name });

const mistakes: readonly (readonly [title: string, id: ContradictionId, Variables, Files])[] = [
  ['the default name', 'short-names', {}, dns],
  ['short names', 'short-names', { RELEASE_DISTRIBUTION: 'sname', RELEASE_NODE: 'shop' }, dns],
  ['-sname in vm.args', 'short-names', {}, { ...dns, 'rel/vm.args.eex': '-sname <%= @release.name %>\n+K true\n' }],
  ['-sname in ERL_FLAGS', 'short-names', { RELEASE_DISTRIBUTION: 'none', ERL_FLAGS: '-sname shop' }, dns],
  ['a list of long names', 'short-names', {}, topology('Epmd', 'hosts: [:"shop@a.internal"]')],
  ['DNS names of pods', 'short-names', {}, topology('Kubernetes', 'mode: :dns, kubernetes_node_basename: "shop"')],
  ['a loopback host', 'host-differs', longNameVariables('shop@127.0.0.1'), dns],
  ['a long name by default', 'host-differs', { RELEASE_DISTRIBUTION: 'name' }, dns],
  ['another basename', 'basename-differs', longNameVariables('shop_web@10.0.0.1'), dns],
  ['a dot in the basename', 'invalid-node-name', longNameVariables('shop.web@10.0.0.1'), {}],
  ['an empty host', 'empty-variable-in-name', longNameVariables('shop@'), {}],
  ['a short name with a dot', 'short-name-with-dot', { RELEASE_DISTRIBUTION: 'sname', RELEASE_NODE: 'shop@10.0.0.1' }, {}],
  [
    'a listed host without a dot',
    'long-name-without-dot',
    longNameVariables('shop@a.internal'),
    topology('Epmd', 'hosts: [:shop@a, :"shop@b"]'),
  ],
  ['IPv4 for an IPv6 name', 'ipv6-without-proto-dist', { ...longNameVariables('shop@fd00::1'), ERL_AFLAGS: '-proto_dist inet_tls' }, {}],
  ['other flags for an IPv6 name', 'ipv6-without-proto-dist', { ...longNameVariables('shop@fd00::1'), ERL_AFLAGS: '+K true' }, {}],
  [
    'IPv6 for the server alone',
    'remote-without-proto-dist',
    longNameVariables('shop@fd00::1'),
    { 'rel/vm.args.eex': '-proto_dist inet6_tcp\n' },
  ],
  ['a cookie with a sign', 'cookie-read-as-flag', { RELEASE_COOKIE: '-abc' }, {}],
];

for (const [title, id, variables, given] of mistakes) {
  test(`reported in every deployment layout: ${title}`, () => {
    for (const [layout, filesWith] of Object.entries(layouts)) {
      const files = { 'mix.exs': mix, Dockerfile: image, ...given, ...filesWith(variables) };
      assertReported(files, id, layout);
    }
  });
}
