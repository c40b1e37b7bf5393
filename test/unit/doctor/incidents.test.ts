/**
 * Diagnoses logs and probes from a real release whose three nodes start in turn. Each fixture folder is named after the third node's fault.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import type { Diagnosis } from '../../../doctor/diagnosis';
import { createDoctor } from '../../../doctor/doctor';
import { diagnoseText } from '../../support/diagnose';

const logs = ['shop1.log', 'shop2.log', 'shop3.log'];
const logsAndProbe = [...logs, 'probe.txt'];
const read = (incident: string, file: string) => readFileSync(`test/fixtures/incidents/${incident}/${file}`, 'utf8');

function diagnose(incident: string, files: readonly string[]): Diagnosis {
  const doctor = createDoctor();
  for (const file of files) {
    doctor.open(file);
    doctor.push(read(incident, file));
  }
  return doctor.finish();
}

const idsOf = ({ causes }: Diagnosis) => causes.map(({ id }) => id);
const likelyCauseIds = ({ causes }: Diagnosis) => causes.flatMap(({ id, likelihood }) => (likelihood === 'possible' ? [] : [id]));

const expected: Record<string, readonly [fromLogs: string[], withProbe?: string[]]> = {
  'other-cookie': [['cookies-differ']],
  'tls-on-one-node': [['tls-distribution-mismatch']],
  'frozen-and-resumed': [['peer-frozen', 'mnesia-diverged']],
  'epmd-on-other-address': [['node-cannot-be-dialled', 'mnesia-diverged'], ['node-cannot-be-dialled']],
  'application-exits': [['application-exited']],
  'short-name': [['short-name-dials-long']],
};

for (const [incident, [fromLogs, withProbe = fromLogs]] of Object.entries(expected)) {
  test(`a fault gives its expected causes, without citing startup warnings: ${incident}`, () => {
    const diagnoses = [diagnose(incident, logs), diagnose(incident, logsAndProbe)];
    assert.deepEqual(diagnoses.map(likelyCauseIds), [fromLogs, withProbe]);
    for (const { causes, unknown } of diagnoses) {
      const cited = causes.flatMap(({ evidence }) => evidence).filter(({ log }) => log?.file === 'shop1.log');
      assert.doesNotMatch(JSON.stringify(cited), /unable to connect to :\\"shop2/);
      assert.doesNotMatch(causes.map(({ confirm }) => confirm.command).join(), /127\.0\.0\.12/);
      assert.doesNotMatch(unknown.join(), /pass the logs|Add the log/);
    }
  });
}

test('a healthy staggered start has no cause: as separate files, with pod prefixes, or with the probe', () => {
  const prefixed = logs.map((file) => read('staggered-start', file).replace(/^(?=.)/gm, `[pod/${file}/app] `)).join('');
  const merged = logsAndProbe.map((file) => read('staggered-start', file)).join('');
  const all = [logs, logsAndProbe, ['shop1.log', 'probe.txt']].map((files) => diagnose('staggered-start', files));
  for (const { causes, unknown } of [...all, diagnoseText(prefixed), diagnoseText(merged)]) assert.deepEqual([causes, unknown], [[], []]);
});

test('startup warnings do give causes if no log shows the later connection', () => {
  for (const files of [['shop1.log'], ['shop1.log', 'shop2.log']]) {
    const ids = idsOf(diagnose('staggered-start', files));
    assert.ok(ids.includes('port-blocked') && ids[0] !== 'peer-not-running', ids.join());
  }
});

test('a connection failure after the peer connected is ongoing, and counted separately from startup warnings', () => {
  const doctor = createDoctor();
  for (const file of logs) {
    doctor.open(file);
    doctor.push(read('staggered-start', file));
    if (file === 'shop1.log') doctor.push('02:15:00.000 [warning] [libcluster:shop] unable to connect to :"shop3@127.0.0.13"\n');
  }
  const [first] = doctor.finish().causes;
  assert.deepEqual([first?.id, first?.evidence[0]?.log], ['peer-not-running', { file: 'shop1.log', line: 9, count: 1 }]);
});

test('a tick timeout on both nodes blames the link, and the probe rules out differing tick times', () => {
  const timeout = (source: string, peer: string) => `${source} | 10:00:00.000 [error] ** Node :"${peer}" not responding **\n`;
  assert.deepEqual(likelyCauseIds(diagnoseText(timeout('a', 'b@10.0.0.2') + timeout('b', 'a@10.0.0.1'))), ['link-drops-packets']);
  const reconnects = 'b | 10:00:01.000 [info] [libcluster:x] connected to :"a@10.0.0.1"\n';
  assert.deepEqual(likelyCauseIds(diagnoseText(timeout('a', 'b@10.0.0.2') + reconnects)), ['tick-times-differ']);
  assert.ok(idsOf(diagnose('frozen-and-resumed', ['shop1.log'])).includes('tick-times-differ'));
  assert.ok(!idsOf(diagnose('frozen-and-resumed', ['shop1.log', 'probe.txt'])).includes('tick-times-differ'));
});

test('a healed Mnesia split is an open question rather than a cause, and the :global log line is cited', () => {
  const { causes, unknown } = diagnose('epmd-on-other-address', logsAndProbe);
  assert.match(unknown.join(), /does not show whether anything was written/);
  assert.match(causes[0]?.evidence[0]?.text ?? '', /'global' at .* failed to connect to/);
  assert.doesNotMatch(JSON.stringify(causes), /4369/);
});

test('a node dialled under a different name is listed once', () => {
  assert.deepEqual(diagnose('short-name', logsAndProbe).nodes?.slice(2), [
    { name: 'shop3@localhost', sees: [], notes: ['dialled as shop3@127.0.0.13'] },
  ]);
});

test('a connected node that cannot be dialled is diagnosed as listening on another address', () => {
  const diagnosis = diagnose('listens-on-loopback', ['probe.txt']);
  assert.deepEqual(idsOf(diagnosis), ['listens-on-other-address']);
  assert.match(diagnosis.causes[0]?.evidence[0]?.text ?? '', /The other direction works/);
});

test('TLS alerts count only if they are about distribution', () => {
  const alert = (text: string) =>
    `10:00:00.000 [notice] TLS :server: In state :hello at tls_record.erl:532 generated SERVER ALERT: Fatal - ${text}\n`;
  const plain = alert('Unexpected Message\n - {:unsupported_record_type, 0}');
  const failure = (time: string) => `${time} [warning] [libcluster:x] unable to connect to :"b@10.0.0.2"\n`;
  const https = 'Running ShopWeb.Endpoint with Bandit 1.6.0 at :::443 (https)\n';
  assert.deepEqual(idsOf(diagnoseText(alert('Unknown CA') + failure('10:00:00.020'))), ['tls-distribution-mismatch']);
  assert.deepEqual(idsOf(diagnoseText(plain)), ['tls-distribution-mismatch', 'stranger-on-distribution-port']);
  for (const log of [https + plain, alert('Unexpected Message\n - {:unsupported_record_type, 71}'), alert('Unknown CA')])
    assert.deepEqual(idsOf(diagnoseText(log)), []);
  assert.ok(!idsOf(diagnoseText(alert('Unknown CA') + failure('10:00:03.000'))).includes('tls-distribution-mismatch'));
});

test('a cause from project files is dropped if the probe disproves it', () => {
  const place = { path: 'rel/env.sh.eex', line: 1, range: { start: 0, end: 1 } };
  const contradiction = {
    id: 'short-names',
    rule: 'release-with-short-names',
    message: 'Short.',
    place,
    others: [],
    deployments: [],
  } as const;
  const project = { findings: [], formation: { deployments: [], contradictions: [contradiction], checks: [] } };
  assert.deepEqual(idsOf(diagnoseText(read('tls-on-one-node', 'probe.txt'), project)), ['tls-distribution-mismatch']);
});

test('a single lost connection is blamed, not :global or the uninvolved node', () => {
  for (const files of [logs, logsAndProbe, ['shop2.log'], ['shop1.log', 'probe.txt']]) {
    const diagnosis = diagnose('one-link-closed', files);
    assert.deepEqual(likelyCauseIds(diagnosis), ['connection-lost', 'mnesia-diverged']);
    const [first] = diagnosis.causes;
    assert.match(first?.evidence[0]?.text ?? '', /between shop1@127.0.0.11 and shop3@127.0.0.13/);
    assert.match(first?.confirm.command ?? '', /shop1@127.0.0.11.*shop3@127.0.0.13/);
    assert.doesNotMatch(diagnosis.causes.map(({ confirm, fix }) => confirm.command + fix).join(), /127\.0\.0\.12|repair the link/i);
  }
});

test('a node that logs that distribution is off counts as running, and gets a shell command to confirm it', () => {
  const withoutOwnName = logsAndProbe.map((file) => read('distribution-off', file).replace(/.*shop3.*not part of network/g, '')).join('');
  for (const diagnosis of [diagnose('distribution-off', logsAndProbe), diagnoseText(withoutOwnName)]) {
    assert.deepEqual(likelyCauseIds(diagnosis), ['node-not-distributed']);
    assert.ok(!idsOf(diagnosis).includes('peer-not-running'));
    assert.equal(diagnosis.causes[0]?.confirm.language, 'sh');
  }
});

test('an application exit is the only cause, names its node, and cites no connection line or secret', () => {
  for (const files of [logs, logsAndProbe]) {
    const diagnosis = diagnose('application-exits', files);
    assert.deepEqual(idsOf(diagnosis), ['application-exited']);
    assert.equal(diagnosis.causes[0]?.confirm.on, 'shop3@127.0.0.13');
    assert.doesNotMatch(JSON.stringify(diagnosis), /\] connected to|Hunter2/);
  }
});

test('a connection on an earlier day does not end a failure, whatever its time of day', () => {
  const missed = 'a | 2027-01-05T10:00:00.000Z [libcluster:x] unable to connect to :"b@10.0.0.2"\n'.repeat(5);
  const hasCause = (time: string) => idsOf(diagnoseText(`b | ${time} [libcluster:x] connected to :"a@10.0.0.1"\n${missed}`)).length > 0;
  assert.equal(hasCause('2027-01-04 10:05:00.000'), true);
  assert.equal(hasCause('2027-01-05 10:05:00.000'), false);
  assert.equal(hasCause('10:05:00.000'), false);
});

test('SIGTERM is a cause only while peers fail to connect to the node', () => {
  const joined = 'b | 10:00:00.000 [libcluster:x] connected to :"a@10.0.0.1"\n';
  const stop = 'b | 10:01:00.000 SIGTERM received - shutting down\nb | 10:01:00.100 Application logger exited: :stopped\n';
  const missed = 'a | 10:01:05.000 [libcluster:x] unable to connect to :"b@10.0.0.2"\n'.repeat(5);
  assert.deepEqual(idsOf(diagnoseText(`${joined}${stop}b | Application shop exited: shutdown\nb | reading Gemfile`)), []);
  assert.deepEqual(idsOf(diagnoseText(joined + stop + missed)), ['node-stopped']);
  assert.deepEqual(idsOf(diagnoseText(joined + stop + missed + joined.replace('10:00:00', '10:01:09'))), []);
  assert.deepEqual(idsOf(diagnoseText(`${joined}${stop}b | register/listen error: econnrefused\n${missed}`)), [
    'epmd-not-running',
    'network-not-ready',
    'epmd-blocked-locally',
  ]);
  const unexplained = diagnoseText(joined + missed);
  assert.ok(idsOf(unexplained).includes('descriptors-exhausted'));
  assert.doesNotMatch(JSON.stringify(unexplained.causes), /\] connected to/);
});

test('a node that rpc cannot reach is confirmed in a shell on its host', () => {
  const { command, language, on } = diagnose('listens-on-loopback', ['probe.txt']).causes[0]!.confirm;
  assert.deepEqual([command, language, on], ['ss -ltnp | grep beam', 'sh', 'shop3@127.0.0.13']);
});

/** The expected top cause and its first evidence, by incident. Only the first node was probed: `rpc` cannot reach most stalled nodes. */
const stalled: Record<string, readonly [cause: string, evidence: RegExp]> = {
  'open-files-leak': ['descriptors-exhausted', /shop3\S+ has 256 open files and sockets/],
  'port-limit': ['port-limit-reached', /shop3\S+ has 1024 ports/],
  'process-limit': ['process-limit-reached', /shop3\S+ refused to spawn/],
  'process-limit-crash': ['process-limit-reached', /Too many processes/],
  'net-kernel-suspended': ['process-blocked', /:net_kernel on shop3\S+ is suspended/],
  'controller-suspended': ['process-blocked', /:application_controller on shop3\S+ is suspended/],
  'global-blocked': ['process-blocked', /:global_name_server on shop3\S+ stays in Process.sleep\/1/],
  'global-lock-held': ['global-lock-held', /on shop3\S+ held the lock/],
  'long-mailbox': ['mailbox-grows', /Shop.Audit on shop3\S+ has 50000 messages/],
  'long-run-queue': ['schedulers-saturated', /shop3\S+ has \d{3} processes waiting/],
  'high-priority-loop': ['schedulers-saturated', /shop3\S+ answers only calls of the highest priority/],
  'busy-link': ['links-overloaded', /shop1\S+ sends more to shop3/],
  'does-not-listen': ['node-hidden', /shop3\S+ was started with -dist_listen false/],
  'allowed-nodes': ['node-not-allowed', /shop2/],
};

for (const [incident, [cause, evidence]] of Object.entries(stalled)) {
  test(`a stall ranks above its effects, and is not mistaken for a cookie mismatch: ${incident}`, () => {
    const diagnosis = diagnose(incident, logsAndProbe);
    assert.equal(diagnosis.causes[0]?.id, cause);
    assert.match(diagnosis.causes[0]?.evidence[0]?.text ?? '', evidence);
    assert.doesNotMatch(likelyCauseIds(diagnosis).join(), /cookie|node-not-responding|epmd-unreachable|node-not-distributed/);
  });
}

test('a peer that logs throughout a tick timeout is not taken for frozen', () => {
  const causesIf = (logsAt: (second: number) => boolean) => {
    const doctor = createDoctor();
    doctor.open('shop1.log');
    doctor.push('00:01:00.000 [error] ** Node :"shop2@10.0.0.2" not responding **\n');
    doctor.open('shop2.log');
    for (let second = 0; second < 120; second++)
      if (logsAt(second)) doctor.push(`${new Date(second * 1000).toISOString()} [info] Sent 200\n`);
    doctor.push('00:02:00.000 [info] [libcluster:shop] connected to :"shop1@10.0.0.1"\n');
    return likelyCauseIds(doctor.finish());
  };
  for (const interval of [1, 5, 17])
    assert.deepEqual(
      causesIf((second) => second % interval === 0),
      ['link-drops-packets', 'tick-times-differ'],
    );
  for (const from of [5, 50])
    assert.deepEqual(
      causesIf((second) => second < from || second > 70),
      ['peer-frozen'],
    );
});
