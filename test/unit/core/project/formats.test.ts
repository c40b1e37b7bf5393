import assert from 'node:assert/strict';
import test from 'node:test';
import { readLockedVersions } from '../../../../core/libraries/versions';
import { manifestKindOf } from '../../../../core/project/manifests';
import { manifestProblemOf } from '../../../../core/project/problem';
import { lostSignals } from '../../../../core/project/shutdown';
import { textFileOf } from '../../../../core/project/text-files';
import { lineStarts, positionAt } from '../../../../core/text/positions';

const flag = '-kernel prevent_overlapping_partitions';
const flags = `${flag} false`;
const lineEnds = ['\n', '\r\n', '\r'];
const factsOf = (path: string, text: string) => (textFileOf(path, text) ?? assert.fail(path)).facts;
const pod = (kind: string, env: string) =>
  `apiVersion: v1\nkind: ${kind}\nspec:\n  template:\n    spec:\n      containers:\n        - env: ${env}\n`;
const service = (environment: string) => `services:\n  a:\n    environment:\n      ${environment}\n`;

const spellings: [string, string][] = [
  ['compose.yaml', `x: &env\n  ERL_FLAGS: "${flags}"\n${service('<<: *env\n      PORT: 1')}`],
  ['compose.yaml', `x: &app\n  environment:\n    ERL_FLAGS: ${flags}\nservices:\n  a:\n    <<: *app\n  b: *app\n`],
  ['compose.yaml', `x: &x {ERL_FLAGS: ${flags}}\ny: &y {<<: *x}\nz: &z {ERL_FLAGS: ${flag} true}\n${service('<<: [*y, *z]')}`],
  ['compose.yaml', `x: &x {ERL_FLAGS: ${flag} true}\n${service(`ERL_FLAGS: ${flags}\n      <<: *x`)}`],
  ['compose.yaml', `x: &x ${flags}\n${service('ERL_FLAGS: *x')}`],
  ['compose.yaml', service(`ERL_FLAGS: >-\n        +P 1\n        ${flag}\n        false`)],
  ['compose.yaml', service(`"ERL_FLAGS" : "-x \\"a\\" ${flag}\n        false"`)],
  ['compose.override.YAML', `services:\n  a:\n    environment: !override\n      - 'ERL_FLAGS=${flags}'\n`],
  ['k8s/a.yml', pod('DaemonSet', `[{name: ERL_FLAGS, value: ${flags}}]`)],
  ['k8s/a.yml', `---\n---\nkind: ConfigMap\ndata:\n  ERL_FLAGS: |\n    ${flags}\n...\n`],
  ['fly.toml', `env = { A = "1", ERL_FLAGS = "${flags}" }\n`],
  ['fly.staging.toml', `env . "ERL_FLAGS"='${flags}'\n`],
  ['fly-production.toml', `[ env ] # 😀\n\tERL_FLAGS = """\n  ${flag} \\\n  false\n"""\n`],
  ['Fly.TOML', `note = '''\n[env]\nERL_FLAGS = "${flag} true"\n'''\n["env"]\nERL_FLAGS = '''${flags}'''\n`],
  ['dockerfile', `from a\n  env\tERL_FLAGS="${flags}"\n`],
  ['Dockerfile.prod', `FROM a\nENV A=1 \\\n  ERL_FLAGS="${flag} \\ \n# a flag\n\n  false"\n`],
  ['Containerfile', `# escape=\`\nFROM a\nENV A=1 \`\n  ERL_FLAGS="${flags}"\n`],
  ['app.Dockerfile', `FROM a\nRUN <<EOF\nENV ERL_FLAGS="${flag} true"\nEOF\nENV ERL_FLAGS ${flags}\n`],
  ['rel/env.sh.eex', `export ERL_FLAGS="-kernel \\\n  prevent_overlapping_partitions false"\n`],
  ['rel/vm.args.eex', `\t${flag}\n  false # off\n`],
];

test('a VM flag is read once, with its exact range, in every file format and spelling', () => {
  for (const [path, written] of spellings) {
    for (const end of lineEnds) {
      const text = written.replaceAll('\n', end);
      const { settings, error } = factsOf(path, text);
      const found = settings.filter(({ name }) => name === flag);
      assert.deepEqual(
        [error, found.map(({ value, range, valueRange }) => [value, range.start, range.end, valueRange.start])],
        [undefined, [['false', text.lastIndexOf('-kernel', text.indexOf('false')), text.indexOf('false') + 5, text.indexOf('false')]]],
        JSON.stringify(text),
      );
    }
  }
});

test('replica counts are read through YAML merge keys, quotes and TOML inline tables', () => {
  const counts = (path: string, text: string) => factsOf(path, text).workloads.map(({ name, count }) => `${name} ${count}`);
  assert.deepEqual(counts('compose.yml', 'x: &x {deploy: {replicas: "3"}}\nservices: {a: {<<: *x}, b: {<<: *x, deploy: {replicas: 1}}}'), [
    'a 3',
    'b 1',
  ]);
  assert.deepEqual(counts('fly.toml', "app='a'\nhttp_service.min_machines_running = 2\nvm = [{ count = 3 }]"), ['a 2']);
});

test('file names that only resemble a Dockerfile or fly.toml are not treated as one', () => {
  for (const name of ['flyway.toml', 'butterfly.toml', 'Dockerfile.dockerignore', 'dockerfile.md', 'dockerfile_test.go'])
    assert.equal(manifestKindOf(name), undefined, name);
  assert.equal(manifestKindOf('dockerfile-lint.yml'), 'yaml');
});

test('a mix.lock rewritten by `mix format` is read', () => {
  const text = `%{
  # ra: {:hex, :ra, "0.1.0"},
  ra:
    {:hex, :ra,
     "2.1.9", "", [:rebar3], [{:aten, "0.5.8", [hex: :aten, repo: "hexpm"]}], "hexpm", ""},
  horde:
    {:git, "https://example.com/horde.git",
     "abc", [tag: "v0.9.0"]},
  "syn" => { :hex, :syn, "3.3.0" }
}
`;
  for (const end of ['\n', '\r\n']) {
    const saved = text.replaceAll('\n', end);
    assert.deepEqual(Object.fromEntries(readLockedVersions(saved)), { ra: '2.1.9', horde: '0.9.0', syn: '3.3.0' });
    assert.equal(manifestProblemOf('mix.lock', saved), undefined);
  }
});

test('a syntax error in a manifest is reported with its position and cause', () => {
  for (const [path, text, place, cause] of [
    ['compose.yaml', 'services:\n  a:\n\tscale: 3\n', '3:1', /tabs are not allowed/],
    ['compose.yaml', 'services:\n  a:\n\tbuild: .\n', '3:1', /tabs are not allowed/],
    ['compose.yaml', 'services:\n  a:\n    scale: *n\n', '3:12', /alias `\*n` has no anchor/],
    ['a.yaml', 'apiVersion:\u00A0v1\nkind: Deployment\nspec: {replicas: 3}\n', '1:12', /no-break space/],
    ['a.yaml', 'kind: Deployment\nspec:\n  replicas:\u00A03\n', '3:12', /no-break space/],
    ['fly.toml', 'app = "a"\napp = "b"\n', '2:1', /multiple times/],
    ['fly.toml', '[env]\nA = "b\n', '2:7', /string/],
    ['Dockerfile', 'FROM a\nENV A=1\n  B=2\n', '3:3', /unknown instruction `B=2`/],
    ['Dockerfile', 'FROM a\nENV A="1\n', '2:7', /closing quote/],
    ['mix.lock', '%{\n<<<<<<< HEAD\n}\n', '2:1', /merge conflict/],
    ['mix.lock', '%{\n  "a": {:hex, :a, "1.0.0"},\n', '1:2', /has no closing `}`/],
  ] as const) {
    const problem = manifestProblemOf(path, text);
    assert.match(problem?.cause ?? 'none', cause, text);
    const { line, column } = positionAt(lineStarts(text), problem?.at ?? 0);
    assert.equal(`${line}:${column}`, place, text);
  }
});

test('a deployment file whose template tags prevent parsing is named', () => {
  for (const [path, text] of [
    ['a.yaml', 'kind: Deployment\n{% if a %}\nspec:\n  replicas: 3\n'],
    ['a.yaml', 'kind: Deployment\nspec:\n  replicas: 3\n  $EXTRA\n  a: 1\n'],
    ['fly.toml', '[http_service]\nmin_machines_running = $COUNT\n'],
  ] as const)
    assert.equal(manifestProblemOf(path, text)?.cause, 'it cannot be parsed before its template is filled in', text);
});

test('templates and unrelated YAML are not reported as syntax errors', () => {
  for (const [path, text] of [
    ['chart/templates/a.yaml', 'kind: Deployment\n{{ if .a }}\nspec: [\n{{ else }}\nspec:\n  replicas: {{ .n }}\n'],
    ['notes.yaml', 'replicas: [\n'],
    ['Dockerfile.eex', '<%= if a do %>\nFROM a\n<% end %>\n'],
    ['mix.lock', ''],
  ] as const)
    assert.equal(manifestProblemOf(path, text), undefined, text);
});

test('YAML alias expansion and YAML or TOML nesting are bounded', () => {
  const many = (count: number, line: (i: number) => string) => Array.from({ length: count }, (_, i) => line(i)).join('');
  const doubling = `a0: &a0 {RELEASE_NODE: a}\n${many(60, (i) => `a${i + 1}: &a${i + 1} {<<: [*a${i}, *a${i}]}\n`)}${service('<<: *a60')}`;
  assert.equal(factsOf('compose.yml', doubling).settings.length, 1);
  assert.equal(factsOf('compose.yml', 'services: {a: &a {<<: *a, scale: 2}}').workloads[0]?.count, 2);
  const wide = `x: &x\n  RELEASE_NODE: a\n${many(1500, (i) => `  k${i}: 1\n`)}services:\n${many(1500, (i) => `  s${i}: {<<: *x}\n`)}`;
  assert.match(manifestProblemOf('compose.yml', wide)?.cause ?? '', /limit of 1,000,000 entries/);
  const nested = '['.repeat(20_000) + ']'.repeat(20_000);
  assert.equal(manifestProblemOf('compose.yml', `services:\n  scale: ${nested}`)?.kind, 'limit');
  assert.equal(manifestProblemOf('fly.toml', `a = ${nested}`)?.kind, 'limit');
});

test('lostSignals finds start commands that swallow SIGTERM, and where `exec` is needed', () => {
  const debian = 'FROM debian:bookworm-slim\n';
  const scripts = { 'waits.sh': 'bin/migrate\nA=1 bin/shop \\\n  start\n', 'execs.sh': 'exec bin/shop start\n' };
  for (const [dockerfile, expected] of [
    [`${debian}CMD /app/bin/shop start`, ['Dockerfile /app/bin/shop']],
    [`ARG V=bookworm\nARG R="debian:\${V}"\nFROM alpine AS assets\nFROM \${R}\ncmd /app/bin/server`, ['Dockerfile /app/bin/server']],
    ['FROM elixir:1.17 AS a\nCMD bin/shop start\nFROM a', ['Dockerfile bin/shop']],
    [`${debian}CMD ["sh", \\\n  "-ec", "/app/bin/migrate && \\\n  /app/bin/server"]`, ['Dockerfile /app/bin/server']],
    [`${debian}ENTRYPOINT ["/bin/sh", "-c"]\nCMD ["bin/shop start"]`, ['Dockerfile bin/shop']],
    [`${debian}CMD ./execs.sh`, ['Dockerfile ./execs.sh']],
    [`${debian}CMD ./waits.sh`, ['Dockerfile ./waits.sh', 'waits.sh bin/shop']],
    ['FROM alpine\nCMD ./waits.sh', ['waits.sh bin/shop']],
    [`${debian}CMD exec ./execs.sh`, []],
    [`${debian}CMD exec bin/shop start`, []],
    [`${debian}CMD ["/app/bin/server"]`, []],
    [`${debian}SHELL ["/bin/bash", "-c"]\nCMD bin/shop start`, []],
    [`${debian}CMD bin/shop start\nFROM alpine\nCMD bin/migrate && bin/server`, []],
    ['FROM elixir:1.17-alpine\nCMD bin/shop start', []],
    ['FROM example/runtime\nCMD bin/shop start', []],
    [`FROM golang AS build\n${debian}CMD /app/bin/server`, []],
  ] as const) {
    const files: Record<string, string> = { Dockerfile: dockerfile, ...scripts };
    const programs = lostSignals(Object.entries(files).flatMap(([path, text]) => textFileOf(path, text) ?? [])).map((signal) =>
      signal.programs.map((at) => at && `${at.path} ${files[at.path]?.slice(at.range.start, at.range.end)}`),
    );
    assert.deepEqual(programs, expected.length > 0 ? [expected] : [], dockerfile);
  }
});
