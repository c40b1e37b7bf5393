import assert from 'node:assert/strict';
import test from 'node:test';
import type { Contradiction, Deployment, Formation } from '../../../core/project/formation/model';
import { mask } from '../../../core/text/mask';
import { hypotheses } from '../../../doctor/causes';
import { createDoctor, diagnoseProject, type KnownProject } from '../../../doctor/doctor';
import { symptoms } from '../../../doctor/symptoms';
import { diagnoseText } from '../../support/diagnose';
import { collectors, failingLogs, healthyLog, wrapAt } from '../../support/logs';

const idsOf = (log: string, project?: KnownProject) => diagnoseText(log, project).causes.map(({ id }) => id);
const logOf = (title: string) => failingLogs[title]![0];

for (const [collector, change] of Object.entries(collectors)) {
  test(`failing logs give their expected causes, and a healthy log gives none: ${collector}`, () => {
    const firstCauses = Object.entries(failingLogs).map(([title, [log, ...causes]]) => [title, idsOf(change(log)).slice(0, causes.length)]);
    const expected = Object.entries(failingLogs).map(([title, [, ...causes]]) => [title, causes]);
    assert.deepEqual(Object.fromEntries(firstCauses), Object.fromEntries(expected));
    const { checked, ...healthy } = diagnoseText(change(healthyLog));
    assert.deepEqual([healthy, checked?.isNothing], [{ source: 'log', causes: [], unknown: [] }, false]);
  });
}

test('a line is recognised and quoted whole wherever it is wrapped', () => {
  const log = '** Connection attempt from node :"shop@10.0.1.5" rejected. Invalid challenge reply. **';
  for (let width = 1; width < log.length; width++) {
    const [cause] = diagnoseText(wrapAt(width)(log)).causes;
    assert.equal(cause?.evidence[0]?.text, log.slice(3, -4), String(width));
  }
});

test('an unquoted "Could not connect to" is recognised as a remote shell error only on a line of its own', () => {
  for (const line of ['Could not connect to shop@web', 'Could not connect to node shop@web'])
    assert.equal(idsOf(`Erlang/OTP 28 [erts-16]\n${line}\n`)[0], 'shell-target-not-running');
  assert.deepEqual(idsOf('[error] Could not connect to postgres@db after 3 attempts'), []);
});

test('a log line with the reason for a failed connection suppresses the generic guesses', () => {
  for (const title of ['short names', 'a rollout', 'no name', 'two creators', 'no Ra system', 'a shell with a short name'])
    assert.equal(idsOf(logOf(title)).length, 1, title);
  assert.deepEqual(idsOf(`${logOf('short names')}\niex(shop@web)1> Node.list()\n[]`), ['short-name-dials-long']);
  assert.deepEqual(idsOf(logOf('dials itself')), ['host-part-differs', 'nodes-share-a-name']);
  assert.deepEqual(idsOf(logOf('another cookie')), ['cookies-differ', 'cookie-read-as-flag', 'cookie-changed-at-runtime']);
});

test('an ongoing failure ranks above one that has ended', () => {
  const log = `${logOf('a rollout')}\n[libcluster:k8s] unable to connect to :"shop@10.0.1.6"`;
  assert.deepEqual(idsOf(log).slice(0, 3), ['base-name-differs', 'cookies-differ', 'port-blocked']);
});

test("one pod's successful connection does not cancel another pod's failure", () => {
  const log = 'a-1 | [libcluster:x] unable to connect to :"c@10.0.0.3"\nb-1 | [libcluster:x] connected to :"c@10.0.0.3"';
  assert.equal(idsOf(log)[0], 'base-name-differs');
});

test('chunked input and very long lines give correct line numbers and counts', () => {
  const line = '** Hostname 10.0.1.5 is illegal **';
  const filler = (index: number) => 'x'.repeat(index % 97);
  const log = Array.from({ length: 6000 }, (_, index) => `${filler(index)}\r\n${line}`).join('\r\n');
  const evidence = (count: number, at: number) => [{ text: line.slice(3, -3), log: { line: at, count } }];
  const doctor = createDoctor();
  for (let at = 0; at < log.length; at += 1021) doctor.push(log.slice(at, at + 1021));
  assert.deepEqual(doctor.finish().causes[0]?.evidence, evidence(6000, 2));
  assert.deepEqual(diagnoseText(log.replaceAll('\r\n', '')).causes[0]?.evidence, evidence(6000, 1));
});

test('several log files are diagnosed together, each with its own name and line numbers', () => {
  const doctor = createDoctor();
  doctor.open('a.log');
  doctor.push('boot\n[libcluster:k8s] unable to connect to :"b@10.0.0.2"');
  doctor.open('b.log');
  doctor.push('** Connection attempt from node :"a@10.0.0.1" rejected. Invalid challenge reply. **');
  assert.deepEqual(
    doctor.finish().causes[0]?.evidence.map(({ log }) => log),
    [
      { line: 2, count: 1, file: 'a.log' },
      { line: 1, count: 1, file: 'b.log' },
    ],
  );
});

test('the diagnosis notes when a log message occurs with more than 500 different names', () => {
  const log = Array.from({ length: 600 }, (_, index) => `** Hostname h${index}.local is illegal **`).join('\n');
  assert.match(diagnoseText(log).unknown.join(), /more than 500 different names/);
});

test('commands take names from the log only if they are safe', () => {
  const commandOf = (log: string) => diagnoseText(log).causes[0]?.confirm.command;
  assert.equal(commandOf(logOf('a failed connection alone')), ':erl_epmd.names(~c"10.0.1.5")');
  assert.equal(commandOf(logOf('RBAC')), 'kubectl auth can-i list endpoints --namespace prod --as system:serviceaccount:prod:default');
  for (const host of ['#{File.cwd!}', '$(id)', 'a;b', '-f', '`id`'])
    assert.equal(commandOf(`[libcluster:x] unable to connect to :"shop@${host}"`), ':erl_epmd.names(~c"HOST")');
});

test('no command prints a cookie, and ids are unique', () => {
  const all = symptoms.flatMap((symptom) => symptom.hypotheses);
  assert.equal(hypotheses.size, all.length);
  for (const { id, look } of all) if (/get_cookie|RELEASE_COOKIE/.test(look)) assert.match(look, /phash2|sha256sum|starts_with\?| == /, id);
});

test('secrets are masked', () => {
  const texts = [
    'RELEASE_COOKIE=hunter2',
    '-setcookie hunter2',
    "--cookie 'hunter2 hunter2'",
    'Node.set_cookie(:hunter2)',
    'Node.set_cookie(node(), :"hunter2")',
    '{cookie,hunter2}',
    'password: "hunter2"',
    '"api_key" => "hunter2"',
    'Authorization: Bearer hunter2',
    'ecto://shop:hunter2@db/shop',
    'https://hunter2@example.com',
    'ghp_hunter2hunter2',
    'basic_auth: {"admin", "hunter2"}',
    'auth: {:basic, "admin:hunter2"}',
    'auth: {:basic, {~c"admin", ~c"hunter2"}}',
    '[{:proxy_auth, {"admin", "hunter2"}}]',
    '{:bearer, "hunter2"}',
    'credentials: {"admin", "hunter2"}',
    '%URI{userinfo: "admin:hunter2"}',
    '%{"smtp_pass" => "hunter2"}',
    'BASIC_AUTH=admin:hunter2',
  ];
  for (const text of texts) assert.doesNotMatch(mask(text), /hunter2/, text);
  for (const text of [
    'connect to :"shop@fdaa:0:1::2"',
    '{:bad_type, :t, :disc_copies, :a@b}',
    'Bad cookie in table definition',
    'auth: true, author: "Ann", bypass: "x"',
  ])
    assert.equal(mask(text), text);
});

test('no secret of a log reaches a diagnosis, wherever it is wrapped', () => {
  const log = [
    'RELEASE_COOKIE=-QZQZQZQZ ** Connection attempt from node :a@b rejected. Invalid challenge reply. ** cookie: QZQZQZQZ',
    'lookup against https://shop:QZQZQZQZ@dns.local failed: :nxdomain',
    'global: Name conflict terminating {"QZQZQZQZ", #PID<1.2.0>}',
    'GenServer.call(Shop.Registry, {:set_members, [token: "QZQZQZQZ"]}, 5000) ** (EXIT) time out',
    '[libcluster:x] unable to connect to :"shop:QZQZQZQZ@10.0.0.1"',
  ].join('\n');
  for (let width = 20; width < 130; width += 3) {
    const diagnosis = diagnoseText(wrapAt(width)(log));
    assert.ok(diagnosis.causes.length >= 5);
    assert.doesNotMatch(JSON.stringify(diagnosis), /QZ|ZQ/, String(width));
  }
});

const place = { path: 'rel/env.sh.eex', line: 3, range: { start: 0, end: 1 } };
const known = <Value>(value: Value) => ({ kind: 'known', value, origin: 'a variable', place }) as const;

function projectWith(facts: Partial<Deployment>, more: Partial<Formation> = {}): KnownProject {
  const unknown = { kind: 'unknown', reason: 'no file says' } as const;
  const names = [
    'platform',
    'nodeName',
    'distribution',
    'addressFamily',
    'cookie',
    'epmdPort',
    'distributionPorts',
    'tickTime',
    'replicas',
  ];
  const deployment = {
    environment: 'prod',
    discovery: [],
    ...Object.fromEntries(names.map((name) => [name, unknown])),
    ...facts,
  } as Deployment;
  return { findings: [], formation: { deployments: [deployment], contradictions: [], checks: [], ...more } };
}

const shortNames: Contradiction = {
  id: 'short-names',
  rule: 'release-with-short-names',
  message: 'Short.',
  place,
  others: [],
  deployments: [0],
};

test('project files reorder the causes, but do not override what the log proves', () => {
  const alone = logOf('a failed connection alone');
  const [first] = diagnoseText(alone, projectWith({}, { contradictions: [shortNames] })).causes;
  assert.equal(first?.id, 'short-name-dials-long');
  assert.deepEqual(first.evidence.at(-1)?.place, { path: 'rel/env.sh.eex', line: 3 });
  const check = {
    id: 'cookie-per-build',
    message: 'Per build.',
    place,
    confirm: { command: 'true', expect: 'Nothing.' },
    deployments: [0],
  } as const;
  assert.equal(idsOf(alone, projectWith({}, { checks: [check] }))[0], 'cookies-differ');
  const secret = projectWith({ cookie: known('secret') });
  assert.equal(idsOf(alone, secret).at(-1), 'cookies-differ');
  assert.equal(idsOf(logOf('another cookie'), secret)[0], 'cookies-differ');
  assert.equal(idsOf(logOf('an IPv6 peer'), projectWith({ addressFamily: known('ipv6') })).at(-1), 'ipv6-without-inet6');
});

test("a problem in project files appears in the project's diagnosis, and after the causes of a healthy or unrelated log", () => {
  const finding = { rule: shortNames.rule, message: 'Short.', path: place.path, line: place.line };
  const project = { ...projectWith({}, { contradictions: [shortNames] }), findings: [finding] };
  assert.deepEqual(
    diagnoseProject(project).causes.map(({ id, evidence }) => [id, evidence.length]),
    [['short-name-dials-long', 1]],
  );
  assert.deepEqual(idsOf(healthyLog, project), ['short-name-dials-long']);
  assert.deepEqual(idsOf(logOf('Swoosh'), project), ['swoosh-local-storage', 'short-name-dials-long']);
});

test("doctor's advice omits what the project already does, and reuses the advice of a matching finding", () => {
  const fixIn = (project: KnownProject, log = '** Hostname 10.0.1.2 is illegal **') => diagnoseText(log, project).causes[0]?.fix ?? '';
  assert.match(fixIn(projectWith({})), /^Export/);
  assert.match(fixIn(projectWith({ distribution: known('long') })), /^Check .* `rel\/env\.sh\.eex` already asks for long names\.$/);
  assert.match(fixIn(projectWith({ cookie: known('secret') }), logOf('another cookie')), /^Restart .* already sets the cookie\.$/);
  const contradictions = [{ ...shortNames, message: 'Short names: no node connects. Use `name`.' }];
  assert.equal(
    fixIn(projectWith({}, { contradictions })),
    'For the finding in `rel/env.sh.eex`: Short names: no node connects. Use `name`.',
  );
});

test('disconnects by :global are attributed to a deploy only soon after a SIGTERM', () => {
  const firstAt = (time: string) =>
    idsOf(`10:00:00.000 [notice] SIGTERM received\n${time} [warning] ${logOf('overlapping partitions')}`)[0];
  assert.deepEqual(['10:00:04.000', '10:20:00.000'].map(firstAt), ['node-left-in-deploy', 'overlapping-partitions']);
});
