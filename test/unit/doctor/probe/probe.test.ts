/** Tests the diagnosis of probe output from a running cluster. `test/elixir/probe.test.ts` does so on real releases. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import test from 'node:test';
import type { Deployment } from '../../../../core/project/formation/model';
import { hypotheses } from '../../../../doctor/causes';
import { createDoctor } from '../../../../doctor/doctor';
import { ProbeOutputError } from '../../../../doctor/probe/output';
import { probeScript } from '../../../../doctor/probe/script';
import { diagnoseText } from '../../../support/diagnose';
import {
  a,
  b,
  c,
  clock,
  dns,
  frozenNodeOverrides,
  hosts,
  mnesia,
  type ProbeOverrides,
  probeOutput,
  raServer,
} from '../../../support/probe-output';

const threeNodeProbe = (third: ProbeOverrides = {}, others: ProbeOverrides = {}) =>
  probeOutput({ [a]: others, [b]: others, [c]: { ...others, ...third } });
const isolatedNodeProbe = (third: ProbeOverrides, name: string = c, others: ProbeOverrides = {}) =>
  probeOutput({ [a]: others, [b]: others }) + probeOutput({ [name]: { ...others, ...third } });
const pair = (both: ProbeOverrides) => probeOutput({ [a]: both, [b]: both });

/** Returns the ids of the likely and certain causes. */
const causesOf = (text: string) => diagnoseText(text).causes.flatMap(({ id, likelihood }) => (likelihood === 'possible' ? [] : [id]));
const evidenceOf = (text: string, id: string) =>
  diagnoseText(text).causes.flatMap((cause) => (cause.id === id ? cause.evidence.map((one) => one.text) : []));

const tool = (distribution: object): ProbeOverrides => ({
  distribution: { otp: '25', tick_time: 15, release: null, ...distribution },
  applications: { shop: undefined, elixir: '1.14.0' },
  clock: clock(90_000),
});
const withTool = (name: string, kind: 'visible' | 'hidden', parts: ProbeOverrides) =>
  probeOutput({
    [a]: { distribution: { visible: [b], ...(kind === 'visible' ? { visible: [b, name] } : { hidden: [name] }) } },
    [b]: { distribution: { visible: [a] } },
    [name]: parts,
  });
const globalNameHeldBy = (holder: string) => ({ count: 1, names: [{ name: '{:job, %22%22 <> ...}', hash: 7, holder }] });
const sees = (...visible: string[]): ProbeOverrides => ({ distribution: { visible } });

const failsAt = (peer: string, failed: string, reason = 'econnrefused'): ProbeOverrides => ({
  reach: [{ peer, failed, reason, port: 9100 }],
});
const canReach = (...peers: string[]): ProbeOverrides => ({ reach: peers.map((peer) => ({ peer, port: 9100 })) });
const dnsListsAllNodes = { discovery: dns([a, b, c]) };

const load = (...samples: object[]): ProbeOverrides => ({ load: samples.map((sample) => ({ run_queue: 0, schedulers: 2, ...sample })) });
const unsent = (...sizes: number[]) =>
  load(...sizes.map((bytes, index) => ({ unsent: bytes ? { [c]: { bytes, sent: index * 1e6 } } : {} })));
const waiting = (name: string, queues: number[], status = 'waiting', at = ['gen', 'do_call', 4]): ProbeOverrides => ({
  processes: queues.map((queue) => (queue < 0 ? [] : [{ name, status, at, queue }])),
});

const healthy: Record<string, string> = {
  'a burst of work': threeNodeProbe(load({ run_queue: 900 }, { run_queue: 400 }, { run_queue: 3 })),
  'a short run queue on many schedulers': threeNodeProbe(load(...Array(3).fill({ run_queue: 200, schedulers: 32 }))),
  'a link that was busy for a moment': probeOutput({ [a]: unsent(70_000, 0, 70_000), [c]: {} }),
  'one registration after another': threeNodeProbe(load(...[1, 2, 3].map((id) => ({ lock: [[a, id]] })))),
  'a kernel server that was busy for a moment': threeNodeProbe(waiting('global_name_server', [4, -1, 4])),
  'a kernel server that catches up': threeNodeProbe(waiting('global_name_server', [40, 20, 4])),
  'a process that leaves a message in its mailbox': threeNodeProbe(waiting('user', [1, 1, 1])),
  'a long mailbox that drains': threeNodeProbe(waiting('Elixir.Shop.Import', [50_000, 30_000, 12_000], 'running')),
  'a sender that waits for a port': threeNodeProbe(waiting('Elixir.Shop.Export', [0, 0, 0], 'suspended', ['erlang', 'port_command', 2])),
  'three nodes': threeNodeProbe(),
  'the outputs of all nodes': threeNodeProbe() + probeOutput({ [b]: {}, [a]: {}, [c]: {} }),
  'discovery, Mnesia, :ra and :global': threeNodeProbe(
    { ra: raServer('leader') },
    { discovery: dns([a, b, c]), mnesia: mnesia([a, b, c]), ra: raServer('follower'), global: globalNameHeldBy(a) },
  ),
  'the node of rpc': withTool('rpc-1f-shop@10.0.0.1', 'hidden', tool({ visible: [], hidden: [a], is_hidden: true, release: 'shop' })),
  'a visible shell of another version': withTool('me@10.9.9.9', 'visible', tool({ visible: [a] })),
  'a suspended remote shell': withTool('rem-1f-shop@10.0.0.1', 'hidden', frozenNodeOverrides),
  'a C node': withTool('c1@10.0.0.1', 'hidden', frozenNodeOverrides),
  'a slow answer from the clock': threeNodeProbe({ clock: clock(2_000, 1_900) }),
  'a part that timed out': threeNodeProbe({ applications: 'timeout', ra: 'timeout' }),
  'A and AAAA records': threeNodeProbe({}, { discovery: dns([a, b, c, 'shop@fd00::1', 'shop@fd00::2', 'shop@fd00::3']) }),
  'another release in another version': threeNodeProbe({
    distribution: { release: 'worker', otp: '26' },
    applications: { elixir: '1.16.0' },
  }),
  'open ports': probeOutput({ [a]: canReach(b), [b]: canReach(a) }),
  'no epmd': threeNodeProbe({}, { epmd: { used: false, names: null } }),
  'a star without connect_all': probeOutput({
    [a]: { distribution: { connect_all: false } },
    [b]: { distribution: { connect_all: false, visible: [a] } },
    [c]: { distribution: { connect_all: false, visible: [a] } },
  }),
  'a name that moved between two reads': threeNodeProbe({ global: globalNameHeldBy(b) }, { global: globalNameHeldBy(a) }),
  'a replaced pod in the Mnesia schema': pair({ discovery: dns([a, b]), mnesia: mnesia([a, b]) }),
  'a node before and after a restart':
    threeNodeProbe() + probeOutput({ [a]: { distribution: { creation: 2, uptime: 10 } }, [b]: {}, [c]: {} }, { time: 1_000_030 }),
};

for (const [name, text] of Object.entries(healthy)) {
  test(`the probe finds no cause for ${name}`, () => {
    const { source, causes } = diagnoseText(text);
    assert.deepEqual({ source, causes }, { source: 'probe', causes: [] });
  });
}

const broken: Record<string, readonly [output: string, ...causes: string[]]> = {
  'a frozen node': [threeNodeProbe(frozenNodeOverrides), 'node-not-responding'],
  'a frozen node, for which data and the lock wait': [
    probeOutput({
      [a]: load(...Array(3).fill({ unsent: { [c]: { bytes: 70_000, sent: 5e6 } }, lock: [[a, 1]] })),
      [c]: frozenNodeOverrides,
    }),
    'node-not-responding',
  ],
  'two sides': [isolatedNodeProbe({}), 'cluster-partitioned'],
  'a missing link': [probeOutput({ [a]: {}, [b]: sees(a), [c]: sees(a) }), 'link-missing'],
  'a missing link, from one of its ends': [probeOutput({ [b]: sees(a), [a]: sees(b, c) }), 'link-missing'],
  'a link that one end has closed': [threeNodeProbe(sees(a)), 'views-disagree'],
  'connect_all off on one node': [
    probeOutput({ [a]: {}, [b]: sees(a), [c]: { distribution: { visible: [a], connect_all: false } } }),
    'connect-all-off',
    'link-missing',
  ],
  'a hidden node': [withTool(c, 'hidden', { distribution: { visible: [], hidden: [a], is_hidden: true } }), 'node-hidden'],
  'a short name': [isolatedNodeProbe({ distribution: { long_names: false } }, 'shop@web3'), 'short-name-dials-long'],
  'IPv6 on one node': [isolatedNodeProbe({ distribution: { protocol: 'inet6_tcp' } }, 'shop@fd00::3'), 'address-families-differ'],
  'TLS on one node': [isolatedNodeProbe({ distribution: { protocol: 'inet_tls' } }), 'tls-distribution-mismatch'],
  'another port of epmd': [isolatedNodeProbe({ epmd: { port: '4370' } }), 'peer-not-in-epmd'],
  'a list of allowed nodes': [isolatedNodeProbe({ distribution: { allowed: ['x@y.z'] } }), 'node-not-allowed'],
  'listening on loopback': [
    isolatedNodeProbe({ distribution: { interface: '127.0.0.1' } }),
    'listens-on-other-address',
    'cluster-partitioned',
  ],
  'a cookie for one peer': [pair({}) + probeOutput({ [c]: {} }, { otherCookieFor: [a] }), 'peer-cookie-set', 'cluster-partitioned'],
  'hosts without a timeout': [
    isolatedNodeProbe({}, c, { discovery: hosts([a, b, c], false) }),
    'strategy-connects-once',
    'cluster-partitioned',
  ],
  'hosts without the peer': [
    isolatedNodeProbe({ discovery: hosts([]) }, c, { discovery: hosts([a, b]) }),
    'discovery-finds-nobody',
    'cluster-partitioned',
  ],
  'a listed node that is absent': [pair({ discovery: dns([a, b, c]) }), 'expected-node-absent'],
  'another base name': [
    isolatedNodeProbe({ discovery: dns(['v2@10.0.0.1', 'v2@10.0.0.2', 'v2@10.0.0.3']) }, 'v2@10.0.0.3', { discovery: dns([a, b, c]) }),
    'base-name-differs',
  ],
  'a host name where DNS gives addresses': [probeOutput({ 'shop@web1.internal': { discovery: dns([a, b]) } }), 'host-part-differs'],
  'AAAA records and IPv4': [probeOutput({ 'shop@fd00::1': { discovery: dns(['shop@fd00::1', 'shop@fd00::2']) } }), 'ipv6-without-inet6'],
  'a node that epmd does not have': [pair({ discovery: hosts([a, b, 'job@10.0.0.1']) }), 'peer-not-running', 'expected-node-absent'],
  'discovery that is off': [probeOutput({ [a]: { applications: { dns_cluster: '0.2.0' } } }), 'discovery-off'],
  'discovery that is suspended': [
    isolatedNodeProbe({}, c, { discovery: { topologies: [{ ...hosts([a, b, c]).topologies[0], suspended: true }] } }),
    'discovery-off',
    'cluster-partitioned',
  ],
  'an empty DNS answer': [probeOutput({ [a]: { discovery: dns([]) } }), 'discovery-finds-nobody'],
  'no distribution': [probeOutput({ 'nonode@nohost': {} }), 'node-not-distributed'],
  'one name for two VMs': [probeOutput({ [a]: {} }) + probeOutput({ [a]: { distribution: { creation: 2 } } }), 'nodes-share-a-name'],
  'an epmd that only its own host reaches': [threeNodeProbe(canReach(a, b), failsAt(c, 'epmd')), 'epmd-unreachable'],
  'a closed port of a connected node': [threeNodeProbe(canReach(a, b), failsAt(c, 'port', 'timeout')), 'port-blocked'],
  'a connected node that listens on loopback': [
    threeNodeProbe({ ...canReach(a), distribution: { interface: '127.0.0.1' } }, failsAt(c, 'port')),
    'listens-on-other-address',
  ],
  'a closed port of an absent node': [pair({ ...dnsListsAllNodes, ...failsAt(c, 'port') }), 'port-blocked', 'expected-node-absent'],
  'a listed host that does not resolve': [
    pair({ discovery: hosts([a, b, 'job@db.lan']), ...failsAt('job@db.lan', 'dns', 'nxdomain') }),
    'host-does-not-resolve',
  ],
  'open ports and no connection': [
    isolatedNodeProbe(canReach(a, b), c, { ...dnsListsAllNodes, ...canReach(c) }),
    'cookies-differ',
    'cluster-partitioned',
  ],
  'a wrong address in the list': [probeOutput({ [a]: { discovery: hosts([a, 'job@10.0.0.9']) }, 'job@10.0.0.2': {} }), 'host-part-differs'],
  'connect_all off in a full mesh': [threeNodeProbe({ distribution: { connect_all: false } }), 'connect-all-off'],
  'no connection on demand': [probeOutput({ [a]: { distribution: { auto_connect: 'never' } } }), 'auto-connect-off'],
  'a fault of one node and another node that is absent': [
    isolatedNodeProbe({ distribution: { protocol: 'inet_tls' } }, c, { discovery: dns([a, b, c, 'shop@10.0.0.4']) }),
    'tls-distribution-mismatch',
    'expected-node-absent',
  ],
  'a dead epmd': [threeNodeProbe({ epmd: { names: null } }), 'peer-not-in-epmd'],
  'another tick time': [threeNodeProbe({ distribution: { tick_time: 8 } }), 'tick-times-differ'],
  'overlap protection off on one node': [threeNodeProbe({ distribution: { prevent_overlap: false } }), 'overlap-settings-differ'],
  'another version': [threeNodeProbe({ applications: { shop: '1.1.0' } }), 'versions-differ'],
  'a stopped application': [threeNodeProbe({ applications: { shop: undefined } }), 'application-stopped'],
  'a wrong clock': [threeNodeProbe({ clock: clock(-4_200) }), 'clock-skew'],
  'a name on both sides': [
    isolatedNodeProbe({ global: globalNameHeldBy(c) }, c, { global: globalNameHeldBy(a) }),
    'cluster-partitioned',
    'global-name-held-twice',
  ],
  'Mnesia after a healed partition': [threeNodeProbe({ mnesia: mnesia([c]) }, { mnesia: mnesia([a, b]) }), 'mnesia-diverged'],
  'Mnesia stopped': [threeNodeProbe({ mnesia: { status: 'stopped' } }, { mnesia: mnesia([a, b]) }), 'mnesia-stopped'],
  'Mnesia that never joined': [
    threeNodeProbe({ mnesia: mnesia([c], [c]) }, { mnesia: mnesia([a, b], [a, b]) }),
    'mnesia-created-separately',
  ],
  'the minority of :ra': [probeOutput({ [a]: { ra: raServer('pre_vote') } }), 'expected-node-absent', 'ra-no-majority'],
  'two frozen members of :ra': [
    probeOutput({ [a]: { ra: raServer('leader') }, [b]: frozenNodeOverrides, [c]: frozenNodeOverrides }),
    'node-not-responding',
    'ra-no-majority',
  ],
  'two leaders': [
    probeOutput({ [a]: { ra: raServer('leader', [a, b, c], 2) }, [b]: { ra: raServer('follower') } }) +
      probeOutput({ [c]: { ra: raServer('leader') } }),
    'cluster-partitioned',
    'ra-two-leaders',
    'ra-no-majority',
  ],
  'a stopped server of :ra': [
    probeOutput({ [a]: { ra: raServer('leader') }, [b]: { ra: raServer('follower') }, [c]: {} }),
    'ra-server-stopped',
  ],
  'no leader': [threeNodeProbe({}, { ra: raServer('candidate') }), 'ra-no-leader'],
  'a :ra cluster on each node': [
    probeOutput({ [a]: { ra: raServer('leader', [a]) }, [b]: { ra: raServer('leader', [b]) } }),
    'ra-members-disagree',
  ],
};

for (const [name, [text, ...causes]] of Object.entries(broken)) {
  test(`the probe diagnoses ${name}`, () => assert.deepEqual(causesOf(text), causes));
}

test('every cause that the probe names is in the catalogue', () => {
  const folder = 'doctor/probe';
  const sources = readdirSync(folder).filter((file) => file.endsWith('.ts'));
  const code = sources
    .flatMap((file) => readFileSync(`${folder}/${file}`, 'utf8').split('\n'))
    .filter((line) => !line.startsWith('import'));
  const ids = code.join('\n').match(/(?<=')[a-z]+(?:-[a-z\d]+)+(?=')/g) ?? [];
  assert.ok(ids.length > 40);
  assert.deepEqual(
    ids.filter((id) => !hypotheses.has(id)),
    [],
  );
});

test('recorded probe output from OTP 27 with libcluster, dns_cluster, :ra 3 and a plain Erlang peer is diagnosed', () => {
  const recorded = (name: string) => readFileSync(`test/fixtures/probe/${name}.txt`, 'utf8');
  const { causes, nodes } = diagnoseText(recorded('other-cookie'));
  assert.deepEqual(
    causes.map(({ id }) => id),
    ['cluster-partitioned', 'cookies-differ', 'port-blocked'],
  );
  assert.deepEqual(nodes?.at(-1), { name: 'shop@127.0.0.1', sees: ['b@127.0.0.1'], notes: ['leader of stock'] });
  assert.match(evidenceOf(recorded('dns'), 'expected-node-absent').join(), /shop@127.0.0.2, .*Kubernetes.DNS, .*DNSPoll and DNSCluster/);
});

test('clock skew is attributed to the outlier, even if the probe ran there, with its uncertainty', () => {
  const text = probeOutput({ [a]: {}, [b]: { clock: clock(-4_200, 10) }, [c]: { clock: clock(-4_200, 10) } });
  assert.deepEqual(evidenceOf(text, 'clock-skew'), [`The clock of ${a} is 4.2 s ahead of that of ${c} (± 12 ms).`]);
});

test("the diagnosis lists each node's peers, and says if part of the cluster is missing", () => {
  const { nodes, unknown } = diagnoseText(probeOutput({ [a]: { ra: raServer('leader') }, [b]: frozenNodeOverrides }));
  assert.deepEqual(nodes, [
    { name: a, sees: [b], notes: ['leader of stock'] },
    { name: b, sees: undefined, notes: ['does not answer'] },
    { name: c, sees: undefined, notes: ['expected, but absent'] },
  ]);
  assert.match(unknown.join('\n'), /only part of the cluster: there is no answer from shop@10.0.0.2 and shop@10.0.0.3/);
  assert.match(diagnoseText(pair({})).unknown.join(), /If there should be more, this is only part/);
  assert.deepEqual(diagnoseText(threeNodeProbe({}, { discovery: dns([a, b, c]) })).unknown, []);
});

test('commands and advice have the name of the :ra server and the port of epmd', () => {
  const { causes } = diagnoseText(probeOutput({ [a]: { ra: raServer('pre_vote') } }));
  const commands = causes.map(({ confirm }) => confirm.command).join();
  assert.match(commands, /:"stock"/);
  assert.doesNotMatch(commands, /RA_NAME/);
  const [closed] = diagnoseText(threeNodeProbe(canReach(a), { ...failsAt(c, 'port'), epmd: { port: '24734' } })).causes;
  assert.match(closed?.fix ?? '', /allow 24734 and 9100/);
  for (const { hypothesis } of hypotheses.values()) assert.doesNotMatch(hypothesis.look, /:stock/);
});

test('a log confirms a cause that the probe alone rates as possible', () => {
  const text = isolatedNodeProbe({}, c, { discovery: dns([a, b, c]) });
  assert.equal(diagnoseText(text).causes.find(({ id }) => id === 'cookies-differ')?.likelihood, 'possible');
  assert.match(diagnoseText(text).unknown.join(), /does not compare cookies.* pass the logs too/);
  const log = `[error] ** Connection attempt from node :"${c}" rejected. Invalid challenge reply. **\n`;
  const [first] = diagnoseText(log + text).causes;
  assert.deepEqual(causesOf(log + text), ['cookies-differ']);
  assert.equal(first?.evidence.at(-1)?.text, `${c} is connected to no other node.`);
  assert.doesNotMatch(diagnoseText(log + text).unknown.join(), /pass the logs/);
  assert.equal(first?.evidence[0]?.log?.line, 1);
});

test("a running node's setting is reported only if it differs from every deployment of its release", () => {
  const unknown = { kind: 'unknown', reason: '' } as const;
  const known = <Value>(value: Value) => ({
    kind: 'known',
    value,
    origin: '',
    place: { path: 'rel/vm.args.eex', line: 3, start: 0, end: 0 },
  });
  const deployment = (facts: object) =>
    ({
      environment: 'prod',
      release: 'shop',
      discovery: [],
      ...Object.fromEntries(
        'platform nodeName distribution addressFamily cookie epmdPort distributionPorts tickTime replicas'
          .split(' ')
          .map((key) => [key, unknown]),
      ),
      ...facts,
    }) as unknown as Deployment;
  const evidence = (...all: object[]) =>
    diagnoseText(threeNodeProbe(), {
      findings: [],
      formation: { deployments: all.map(deployment), contradictions: [], checks: [] },
    }).causes.flatMap((cause) => cause.evidence.map(({ text, place }) => `${place?.path}:${place?.line} ${text}`));
  assert.deepEqual(evidence({ tickTime: known(20), replicas: known({ min: 5 }), distributionPorts: known({ min: 9000, max: 9010 }) }), [
    `rel/vm.args.eex:3 net_ticktime is 60 on ${a}, ${b} and ${c}, but 20 in the project.`,
    `rel/vm.args.eex:3 The distribution port is 9100 on ${a}, ${b} and ${c}, but 9000 to 9010 in the project.`,
    'rel/vm.args.eex:3 The project deploys at least 5 nodes, and the probe found 3.',
  ]);
  assert.deepEqual(evidence({ tickTime: known(20) }, { tickTime: known(60) }), []);
  assert.deepEqual(evidence({ tickTime: known(20) }, {}), []);
  assert.deepEqual(evidence({ tickTime: known(20), release: 'worker' }), []);
  assert.deepEqual(evidence({ distribution: known('long'), addressFamily: known('ipv4'), nodeName: known({ basename: 'shop-<id>' }) }), []);
});

test('probe output is found among logs, prompts, prefixes and the echoed script, in chunks of any size', () => {
  const text = threeNodeProbe({ clock: clock(3_000) });
  const each = (wrap: (line: string) => string) => text.trimEnd().split('\n').map(wrap).join('\n');
  const forms = [
    each((line) => `${line}\r`),
    each((line) => `12:00:00.000 [info] GET / {"a":\n[pod/shop-0/app] \x1b[0miex(${a})1> ${line}\x1b[0m }`),
    each((line) => JSON.stringify({ log: `${line}\n`, stream: 'stdout' })),
    `${probeScript}\n${text}${text}:ok`,
  ];
  for (const form of forms) {
    for (const size of [13, 1 << 20]) {
      const doctor = createDoctor();
      for (let start = 0; start < form.length; start += size) doctor.push(form.slice(start, start + size));
      const { checked, ...found } = doctor.finish();
      assert.deepEqual({ ...found, checked: checked?.nodes }, { ...diagnoseText(text), checked: 3 });
    }
  }
  assert.equal(diagnoseText(probeScript).source, 'log');
});

test('truncated output, damaged output and another format are errors', () => {
  const text = threeNodeProbe();
  const fails = (input: string, message: RegExp) =>
    assert.throws(
      () => diagnoseText(input),
      (error) => error instanceof ProbeOutputError && message.test(error.message),
    );
  for (let end = 40; end < text.length - 1; end += 97) fails(text.slice(0, end), /is truncated: \d+ of its 38 lines/);
  fails(text.slice(200), /is truncated/);
  fails(text.slice(0, -5) + threeNodeProbe(), /is truncated: 1 of/);
  fails(text.replace('"probe"', '"other"'), /is damaged/);
  fails(probeOutput({ 'rem-1f-shop@10.0.0.1': tool({ is_shell: true }) }), /reached no node of the application/);
  fails(text.replaceAll(' v1 ', ' v2 '), /has format 2/);
});

test('malformed probe values are ignored, and control characters in node names are neutralised', () => {
  for (const value of ['null', '7', '"x"', '[[null]]', '{"names":[3],"topologies":[1],"visible":[{}]}']) {
    const text = threeNodeProbe().replace(/("part":"(?!probe|distribution)\w+","value":).*/g, `$1${value}}`);
    assert.equal(diagnoseText(text).source, 'probe');
  }
  const diagnosis = diagnoseText(pair({ discovery: hosts(['x%1B[2J%22;@10.0.0.9']) }));
  assert.equal(diagnosis.nodes?.[2]?.name, 'x\uFFFD[2J";@10.0.0.9');
  assert.ok(diagnosis.causes.every(({ confirm }) => !confirm.command.includes('[2J')));
});

test('the probe script has no shell quoting characters, defines no module and connects to no node', () => {
  assert.doesNotMatch(probeScript, /['"`$\\\t]|[^\n -~]/);
  assert.doesNotMatch(probeScript, /defmodule|Node\.(?:connect|ping)|connect_node|Application\./);
});

const onPort = (port: number): ProbeOverrides => ({ epmd: { used: false, names: null, listens: port, dials: port } });

test('nodes without epmd that use different ports are diagnosed as distribution-ports-differ', () => {
  const text = isolatedNodeProbe({ ...onPort(9200), ...failsAt(a, 'port') }, c, {
    ...onPort(9100),
    ...dnsListsAllNodes,
    ...failsAt(c, 'port'),
  });
  const { causes } = diagnoseText(text);
  assert.deepEqual(
    causes.map(({ id }) => id),
    ['distribution-ports-differ'],
  );
  assert.equal(causes[0]?.evidence[0]?.text, `${a} runs without epmd and dials port 9100, but ${c} listens on port 9200.`);
  assert.deepEqual(causesOf(threeNodeProbe({}, onPort(9100))), []);
});

test('for nodes without epmd, no command or advice mentions epmd', () => {
  const log = `[libcluster:x] unable to connect to :"${c}"\n'global' at :"${a}" failed to connect to :"${c}"\n`;
  const inputs = [isolatedNodeProbe({}, c, onPort(9100)), pair({ ...onPort(9100), ...dnsListsAllNodes, ...failsAt(c, 'port', 'timeout') })];
  for (const text of [...inputs, ...inputs.map((input) => log + input)]) {
    const { causes } = diagnoseText(text);
    assert.doesNotMatch(JSON.stringify(causes), /epmd|4369/);
    assert.match(causes.map(({ confirm }) => confirm.command).join(), /connect\(~c"10.0.0.3", 9100,/);
  }
});

test('any setting in which only the unconnected node differs is the first cause', () => {
  for (const name of ['net_setuptime', '-dist_listen', 'a_future_setting']) {
    const odd = { settings: { [name]: '1' } };
    const [first] = diagnoseText(isolatedNodeProbe(odd, c, dnsListsAllNodes)).causes;
    assert.equal(first?.id, 'distribution-settings-differ');
    assert.equal(first?.evidence[0]?.text, `${name} is 1 on ${c}; not set on ${a} and ${b}.`);
    assert.ok(first?.confirm.command.includes(`:${name.replace('-', '')})`));
    assert.deepEqual(causesOf(threeNodeProbe(odd)), []);
    assert.deepEqual(causesOf(probeOutput({ [a]: odd, [b]: {} }) + probeOutput({ [c]: odd })), ['cluster-partitioned']);
    const rejected = `** Connection attempt from node :"${c}" rejected. Invalid challenge reply. **\n`;
    assert.deepEqual(causesOf(rejected + isolatedNodeProbe(odd)), ['cookies-differ']);
  }
});

test('confirmation commands target the outlier node, wherever its name sorts', () => {
  for (const odd of [a, b, c]) {
    const host = odd.split('@')[1];
    const rest = (parts: ProbeOverrides) =>
      probeOutput(Object.fromEntries([a, b, c].filter((node) => node !== odd).map((node) => [node, parts])));
    const renamed = { discovery: dns([a, b, c].map((node) => node.replace('shop', 'v2'))) };
    for (const text of [
      rest(dnsListsAllNodes) + probeOutput({ [`v2@${host}`]: renamed }),
      rest({}) + probeOutput({ [odd]: { epmd: { port: '1' } } }),
    ])
      assert.equal(diagnoseText(text).causes[0]?.confirm.command, `:erl_epmd.names(~c"${host}")`);
  }
});

test('a node near a limit is named, and one that does not answer may be out of descriptors', () => {
  const near = {
    'descriptors-exhausted': { port_count: 1000 },
    'port-limit-reached': { port_count: 65000, max_fds: 1048576 },
    'process-limit-reached': { process_count: 260000 },
    'atom-table-full': { atom_count: 1000000 },
  };
  for (const [id, limits] of Object.entries(near))
    assert.deepEqual(
      diagnoseText(threeNodeProbe({ limits })).causes.map((cause) => [cause.id, cause.confirm.on]),
      [[id, c]],
    );
  assert.deepEqual(causesOf(threeNodeProbe({ limits: { port_count: 800 } })), []);
  assert.match(diagnoseText(threeNodeProbe(frozenNodeOverrides)).causes[0]?.confirm.command ?? '', /open files/);
});

test('the advice for a stale host list is to update it', () => {
  const [first] = diagnoseText(
    `${probeOutput({ 'shop@10.0.1.1': { discovery: hosts([a, b]) } })}[libcluster:x] unable to connect to :"shop@10.0.0.2"`,
  ).causes.filter(({ id }) => id === 'host-part-differs');
  assert.match(first?.fix ?? '', /update the list of hosts/);
});

test('open ports imply a cookie mismatch, unless the logs of all nodes show successful connections', () => {
  const probe = isolatedNodeProbe(canReach(a, b), c, { ...dnsListsAllNodes, ...canReach(c) });
  const logs = [a, b, c].map((peer, index) => `pod-${index} | [libcluster:x] connected to :"${peer}"\n`);
  assert.ok(causesOf(logs[0] + probe).includes('cookies-differ'));
  assert.ok(!causesOf(logs.join('') + probe).includes('cookies-differ'));
});
