/** Findings in files of a project that are not Elixir. */
import assert from 'node:assert/strict';
import path from 'node:path';
import test from 'node:test';
import { cleanSource, directory, mix, netsplit, read, write } from './netsplit';

const vmArgs = `## Name and secret of the cluster
-name shop@shop.internal
-setcookie pYSQXPnK7mk
+K true
`;

const statefulSetYaml = `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: app
spec:
  replicas: 3
  template:
    spec:
      containers:
        - name: app
          image: registry.example.com/app:1.0.0
          env:
            - name: RELEASE_COOKIE
              value: "größer😀-geheim" # kept here
`;

const statefulSetWithCookie = statefulSetYaml.replace('größer😀-geheim', 'pYSQXPnK7mk');

const image = `FROM elixir:1.17-slim
# How nodes talk
ENV ERL_AFLAGS="-kernel prevent_overlapping_partitions false" \\
    RELEASE_COOKIE=pYSQXPnK7mk
`;

const files = { 'mix.exs': mix, 'lib/a.ex': cleanSource };

async function check(cwd: string, ...args: readonly string[]): Promise<readonly string[]> {
  const { stdout, stderr } = await netsplit(['check', '--format', 'concise', ...args], { cwd });
  assert.doesNotMatch(stderr, /internal error|failed/);
  return stdout.split('\n').flatMap((line) => /^(.+?:\d+:\d+: \w+\[[\w-]+\])/.exec(line)?.[1] ?? []);
}

test('findings in manifests have exact positions, and are sorted together with Elixir findings', async (t) => {
  const cwd = directory(t, {
    ...files,
    'rel/vm.args.eex': vmArgs,
    'deploy/app.yaml': statefulSetWithCookie,
    Dockerfile: image,
    'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\nexport RELEASE_COOKIE="pYSQXPnK7mk"\n',
    'fly.toml': 'app = "app"\n\n[env]\n  RELEASE_COOKIE = "pYSQXPnK7mk"\n',
    'docker-compose.yml': 'services:\n  app:\n    build: .\n    environment:\n      - RELEASE_COOKIE=pYSQXPnK7mk\n',
    'lib/b.ex': 'defmodule B do\n  def join, do: Node.set_cookie(:pYSQXPnK7mk)\nend\n',
  });
  const found = [
    'Dockerfile:3:17: info[overlapping-partitions-disabled]',
    'Dockerfile:4:20: info[cluster-secrets]',
    'deploy/app.yaml:14:23: info[cluster-secrets]',
    'docker-compose.yml:5:24: info[cluster-secrets]',
    'fly.toml:4:21: info[cluster-secrets]',
    'lib/b.ex:2:33: info[cluster-secrets]',
    'rel/env.sh.eex:2:24: info[cluster-secrets]',
    'rel/vm.args.eex:3:12: info[cluster-secrets]',
  ];
  assert.deepEqual(await check(cwd), found);
  write(cwd, { 'deploy/app.yaml': statefulSetWithCookie.replaceAll('\n', '\r\n'), 'rel/vm.args.eex': vmArgs.replaceAll('\n', '\r\n') });
  assert.deepEqual(await check(cwd), found, 'with CRLF');
  assert.deepEqual(await check(cwd, 'deploy'), found.slice(2, 3));
  assert.deepEqual(await check(cwd, 'rel/vm.args.eex'), found.slice(-1));
  assert.deepEqual(await check(cwd, 'lib'), found.slice(5, 6));
  assert.deepEqual(await check(path.join(cwd, 'rel'), '.'), [
    'env.sh.eex:2:24: info[cluster-secrets]',
    'vm.args.eex:3:12: info[cluster-secrets]',
  ]);
});

test('manifests that are correct, malformed, test fixtures or outside a project have no findings', async (t) => {
  const cwd = directory(t, {
    'shop/mix.exs': mix,
    'shop/lib/a.ex': cleanSource,
    'shop/deploy/app.yaml': statefulSetYaml.replace(
      'value: "größer😀-geheim" # kept here',
      'valueFrom: { secretKeyRef: { name: app, key: cookie } }',
    ),
    'shop/test/fixtures/app.yaml': statefulSetWithCookie,
    'shop/priv/list.yml': '- netsplit\n- RELEASE_COOKIE\n',
    'deploy/app.yaml': statefulSetWithCookie,
    'broken/mix.exs': mix,
    'broken/app.yaml': '}{ RELEASE_COOKIE: [\n  replicas: 3\n',
    'broken/values.yaml': `{{- if .Values.cookie }}\nkind: Deployment\nspec:\n  template:\n    spec:\n      containers:\n        - env:\n            - { name: RELEASE_COOKIE, value: "{{ .Values.cookie }}" }\n{{- end }}\n`,
  });
  assert.deepEqual(await check(cwd), []);
  const { status, stderr } = await netsplit(['check', 'deploy'], { cwd });
  assert.equal(status, 2);
  assert.match(stderr, /no Elixir files \(\.ex, \.exs\) in `deploy`/);
});

test('levels, overrides, exclusions and `--rule` apply to manifests', async (t) => {
  const cwd = directory(t, { ...files, 'rel/vm.args.eex': vmArgs, 'deploy/app.yaml': statefulSetWithCookie });
  const configure = (configuration: unknown): void => write(cwd, { '.netsplit.json': JSON.stringify(configuration) });
  const [yaml, args] = ['deploy/app.yaml:14:23', 'rel/vm.args.eex:3:12'];
  const secrets = (level: string, ...places: readonly (string | undefined)[]) =>
    places.map((place) => `${place}: ${level}[cluster-secrets]`);

  configure({ rules: { 'cluster-secrets': 'error' } });
  assert.deepEqual(await check(cwd), secrets('error', yaml, args));
  configure({ overrides: [{ files: ['deploy/**'], rules: { 'cluster-secrets': 'off' } }] });
  assert.deepEqual(await check(cwd), secrets('info', args));
  assert.deepEqual(await check(cwd, '--rule', 'cluster-secrets=hint'), secrets('hint', yaml, args));
  configure({ exclude: ['rel'] });
  assert.deepEqual(await check(cwd), secrets('info', yaml));
  assert.deepEqual(await check(cwd, 'rel/vm.args.eex'), secrets('info', args), 'a file that is named');
  configure({ rules: { 'cluster-secrets': 'off' } });
  assert.deepEqual(await check(cwd), []);
});

test("disable comments work in each manifest's own comment syntax", async (t) => {
  const disable = (instruction: string, reason = ' -- known') => `netsplit:${instruction} cluster-secrets${reason}`;
  const cwd = directory(t, {
    ...files,
    '.netsplit.json': JSON.stringify({ rules: { 'suppression-without-reason': 'info', 'overlapping-partitions-disabled': 'off' } }),
    'rel/vm.args.eex': vmArgs.replace('-setcookie', `%% ${disable('disable-for-next-line')}\n-setcookie`),
    'deploy/app.yaml': statefulSetWithCookie.replace('# kept here', `# ${disable('disable-for-this-line', '')}`),
    'deploy/other.yaml': `# ${disable('disable-for-this-file')}\n${statefulSetWithCookie}`,
    'deploy/quoted.yaml': statefulSetWithCookie
      .replace('# kept here', '')
      .replace('name: app\n', `name: "# ${disable('disable-for-this-file')}"\n`),
    // Docker has no trailing comments, so this is part of the value.
    Dockerfile: `FROM elixir:1.17\nENV RELEASE_COOKIE=abc # ${disable('disable-for-this-line')}\n`,
    'prod.Dockerfile': image.replace('    RELEASE', `    # ${disable('disable-for-next-line')}\n    RELEASE`),
    'rel/env.sh.eex': `export RELEASE_COOKIE=abc # ${disable('disable-for-this-line')}\necho "${disable('disable-for-next-line')}"\n`,
    'fly.toml': `[env]\n# ${disable('disable-for-lines:1')}\nRELEASE_COOKIE = "abc"\n# ${disable('disable-for-next-line')}\nRELEASE_NODE = "a"\n`,
  });
  assert.deepEqual(await check(cwd), [
    'Dockerfile:2:20: info[cluster-secrets]',
    'deploy/app.yaml:14:36: info[suppression-without-reason]',
    'deploy/quoted.yaml:14:23: info[cluster-secrets]',
    'fly.toml:4:34: info[unused-suppression]',
  ]);
  const { stderr } = await netsplit(['check', '--format', 'concise'], { cwd });
  assert.match(stderr, /6 suppressed/);
  await netsplit(['check', '--fix', '--unsafe-fixes', 'fly.toml'], { cwd });
  assert.equal(read(cwd, 'fly.toml'), `[env]\n# ${disable('disable-for-lines:1')}\nRELEASE_COOKIE = "abc"\nRELEASE_NODE = "a"\n`);
});

test('a manifest can be linted from standard input', async (t) => {
  const cwd = directory(t, { ...files, 'rel/vm.args.eex': '+K true\n' });
  for (const name of ['rel/vm.args.eex', 'config/vm.args']) {
    const { stdout } = await netsplit(['check', '--format', 'concise', '--stdin-filename', name, '-'], { cwd, input: vmArgs });
    assert.match(stdout, new RegExp(`^${name}:3:12: info\\[cluster-secrets\\]`));
  }
});

test('JSON, pretty and SARIF reports locate findings in manifests', async (t) => {
  const cwd = directory(t, {
    ...files,
    'deploy/app.yaml': statefulSetYaml.replace('größer😀-geheim', 'x😀').replace('value:', 'value: # 😀\n               '),
  });
  assert.deepEqual(await check(cwd), [], 'a cookie is ASCII');
  write(cwd, {
    'deploy/app.yaml': statefulSetWithCookie
      .replace('- name: RELEASE_COOKIE\n              value:', '- { name: RELEASE_COOKIE, "😀": 1, value:')
      .replace(' # kept here', ' }'),
  });
  const { stdout } = await netsplit(['check', '--format', 'json'], { cwd });
  const { findings } = JSON.parse(stdout);
  assert.deepEqual([findings.length, findings[0].path, findings[0].range.start], [1, 'deploy/app.yaml', { line: 13, column: 56 }]);
  const pretty = await netsplit(['check', '--format', 'pretty', '--verbose'], { cwd });
  assert.match(pretty.stdout, /RELEASE_COOKIE, "😀": 1, value: "\*{11}" \}/);
  const sarif = JSON.parse((await netsplit(['check', '--format', 'sarif'], { cwd })).stdout);
  assert.equal(sarif.runs[0].results[0].locations[0].physicalLocation.artifactLocation.uri, 'deploy/app.yaml');
});

test('learn --gotcha shows a YAML finding in YAML code blocks', async (t) => {
  const cwd = directory(t, { ...files, 'deploy/app.yaml': statefulSetWithCookie });
  const { stdout } = await netsplit(['learn', '.', '--gotcha', 'cluster-secrets'], { cwd });
  assert.match(stdout, /```yaml\n[^`]*value: "pYSQXPnK7mk"/);
  assert.match(stdout, /```yaml\n[^`]*secretKeyRef/);
});

test('a start script that several Dockerfiles run is one finding, and their comments and baseline entries still apply', async (t) => {
  const runs = (script: string, comment = '') => `FROM debian:bookworm\n${comment}CMD ["sh", "${script}"]\n`;
  const disabled = runs('run.sh', '# netsplit:disable-for-next-line shutdown-signal-lost -- known\n');
  const start = '#!/bin/sh\n/app/bin/app start\n';
  const cwd = directory(t, { ...files, 'run.sh': start, Dockerfile: runs('run.sh'), 'Dockerfile.arm': runs('run.sh') });
  const at = (place: string) => `${place}: warning[shutdown-signal-lost]`;
  assert.deepEqual(await check(cwd), [at('Dockerfile:2:5')]);
  assert.deepEqual(await check(cwd, 'Dockerfile.arm'), [at('Dockerfile.arm:2:5')]);
  await netsplit(['check', 'Dockerfile', '--write-baseline', 'one.json'], { cwd });
  assert.deepEqual(await check(cwd, '--baseline', 'one.json'), []);

  write(cwd, { 'Dockerfile.arm': disabled });
  assert.deepEqual(await check(cwd), [at('Dockerfile:2:5')]);
  write(cwd, { Dockerfile: disabled, 'Dockerfile.arm': runs('run.sh') });
  assert.deepEqual(await check(cwd), [at('Dockerfile.arm:2:5')]);

  // With a script each, both files are reported, so the baseline has an entry for each.
  write(cwd, { Dockerfile: runs('run.sh'), 'Dockerfile.arm': runs('arm.sh'), 'arm.sh': start });
  assert.deepEqual(await check(cwd), [at('Dockerfile:2:5'), at('Dockerfile.arm:2:5')]);
  await netsplit(['check', '--write-baseline', 'known.json'], { cwd });
  write(cwd, { 'Dockerfile.arm': runs('run.sh') });
  const { status, stdout } = await netsplit(['check', '--baseline', 'known.json'], { cwd });
  assert.deepEqual([status, stdout], [0, '']);
});

test('the services of a file that lack a grace period are one finding with one edit, and a comment covers only its own', async (t) => {
  const service = (name: string) => `  ${name}:\n    build: .\n    environment:\n      RELEASE_NODE: app@${name}.local\n`;
  const compose = (comment = '') => `services:\n${comment}${['one', 'two', 'three'].map(service).join('')}`;
  const cwd = directory(t, {
    'mix.exs': 'defmodule App.MixProject do\n  use Mix.Project\n  def project, do: [app: :app, deps: [{:bandit, "~> 1.5"}]]\nend\n',
    'lib/app.ex': 'defmodule App do\n  def children, do: [{Bandit, plug: App, thousand_island_options: [shutdown_timeout: 25_000]}]\nend\n',
    Dockerfile: 'FROM elixir:1.19\nRUN mix release\nCMD ["_build/prod/rel/app/bin/app", "start"]\n',
    'compose.yaml': compose(),
  });
  const shown = async (): Promise<unknown> => {
    const { findings } = JSON.parse((await netsplit(['check', '--format', 'json'], { cwd })).stdout);
    const own = findings.filter(({ rule }: { rule: string }) => rule === 'grace-period-too-short');
    return own.map((one: { range: { start: { line: number } }; suggestions?: { edits: unknown[] }[] }) => [
      one.range.start.line,
      one.suggestions?.[0]?.edits.length,
    ]);
  };
  assert.deepEqual(await shown(), [[2, 3]]);
  write(cwd, { 'compose.yaml': compose('  # netsplit:disable-for-next-line grace-period-too-short -- no requests\n') });
  // The edit is withheld, because it would leave the comment unused.
  assert.deepEqual(await shown(), [[7, undefined]]);
});

test('the cookie of a Compose file for local use is reported only in the strict profile', async (t) => {
  const service = (name: string, more = '', variable = 'PORT=1') =>
    `  ${name}:\n    environment: [RELEASE_COOKIE=pYSQXPnK7mk, ${variable}]\n    ${more}\n`;
  const pair = (more = '', variable?: string) => service('one', more, variable) + service('two', more, variable);
  const isReported = async (services: string, path = 'compose.yaml', ...flags: readonly string[]) => {
    const found = await check(directory(t, { ...files, [path]: `services:\n${services}` }), ...flags);
    return found.some((line) => line.includes('cluster-secrets'));
  };
  const local = [
    pair(),
    pair('image: acme/app:1.4.0'),
    pair('image: ghcr.io/acme/app:latest\n    build: .'),
    pair('network_mode: host', 'RELEASE_NODE=app@127.0.0.1'),
    pair('ports: ["127.0.0.1:4369:4369"]'),
    service('one', 'deploy: {replicas: 3}'),
    service('one', 'network_mode: host', 'PHX_HOST=localhost'),
    '  one: &one\n    environment: {RELEASE_COOKIE: pYSQXPnK7mk}\n  two:\n    <<: *one\n',
  ];
  for (const services of local) assert.equal(await isReported(services), false, services);
  assert.ok(await isReported(pair(), 'compose.yaml', '--strict'));
  assert.ok(await isReported(pair(), 'compose.prod.yaml'));
  const deployed = [
    service('one'),
    service('one', 'network_mode: host', 'RELEASE_NODE=app@127.0.0.1'),
    pair('labels: ["traefik.http.routers.app.rule=Host(`shop.example.com`)"]'),
    pair('ports: ["4369"]'),
    pair('ports: ["4369-4379:4369-4379"]'),
    pair('restart: always'),
    pair('network_mode: host'),
    pair('ports: ["4369:4369"]'),
    pair('ports: [{published: 443, target: 4000}]'),
    pair('image: ghcr.io/acme/app:1.4.0'),
    pair('image: ghcr.io/acme/app:latest'),
    pair('image: acme/app:$TAG'),
    pair('deploy: {update_config: {order: start-first}}'),
    pair('', 'PHX_HOST=shop.example.com'),
    `${pair()}networks:\n  default: {driver: overlay}\n`,
  ];
  for (const services of deployed) assert.ok(await isReported(services), services);
});
