import assert from 'node:assert/strict';
import test from 'node:test';
import { readAnswers } from '../../../../design/decide/answers';
import { decide } from '../../../../design/decide/decide';
import { contradictionsIn } from '../../../../design/decide/format1/contradictions';
import { answersOfInterview } from '../../../../design/decide/format1/read';
import { readSituation } from '../../../../design/decide/situation';
import type { Situation } from '../../../../design/decide/types';
import { embeddedDataComment, upsert } from '../../../../design/shared/learnings';
import { decisionSection } from '../../../../design/show/document';
import { reportOf } from '../../../../design/show/report';
import { planSaveOne, savedDecisions } from '../../../../design/show/saved';

const project = { dependencies: [], files: new Map() };
const report = (situation: Situation) => reportOf(decide(situation), project);
const words = (text: string) => text.split(' ');
const lists = (text: string) => [...words(text).map((id) => [id]), words(text).slice(1)];
const costs = words('none annoying serious critical');

/** All enum values and numeric limits of the cluster answers in answers format 1. */
const clusterValues = {
  size: [1, 5, 1_000_000],
  projectedSize: [1, 120, 1_000_000],
  membership: words('fixed changing'),
  geography: words('one-data-centre zones regions'),
  network: words('trusted untrusted'),
  platform: words('kubernetes-pods kubernetes-statefulset kubernetes-dns fly ec2 consul nomad static-hosts gossip postgres local'),
  present: lists('none phoenix postgres redis etcd-consul oban horde'),
  consensusExperience: words('none some production'),
  operations: words('minimal moderate high'),
};
const classValues = {
  kind: words(
    'inventory money configuration leader lock job session cart counter presence document cache rate-limiter metrics messaging device-state id-allocation',
  ),
  consistency: words('eventual read-your-writes causal sequential linearizable'),
  partition: words('refuse-minority serve-stale-reads serve-both-sides'),
  invariants: lists('none unique never-negative sum-conserved one-holder'),
  conflicts: words('impossible commutative sets last-value ask-person'),
  offline: [true, false],
  routing: words('sticky any-node'),
  writesPerSecond: [0, 0.5, 1e9],
  readsPerWrite: [0, 1.125, 1e9],
  bytesPerItem: [0, 1e12],
  items: [0, 1e12],
  durability: words('may-be-lost one-node all-nodes'),
  lostUpdate: costs,
  duplicateExecution: costs,
  unavailability: costs,
};
const singleAnswersOf = (values: object) => Object.entries(values).flatMap(([key, all]) => all.map((value: unknown) => ({ [key]: value })));
const designOf = (cluster: object, ...classes: object[]) => ({ version: 1, name: 'Shop', app: 'shop', cluster, classes });

test('every value of answers format 1 can be decided, saved and read back', () => {
  const designs = [
    ...singleAnswersOf(clusterValues).map((cluster) => designOf(cluster, { name: 'stock', kind: 'inventory' })),
    ...singleAnswersOf(classValues).map((answers) => designOf({}, { name: 'stock', ...answers })),
    designOf({ size: 3, projectedSize: 9, geography: 'zones', roundTripMs: 1.5 }),
  ];
  for (const design of designs) {
    const { situations, errors } = readAnswers(design);
    assert.deepEqual(errors, []);
    const [saved] = savedDecisions(upsert('', decisionSection(report(situations[0]!))).text);
    assert.deepEqual(saved, { id: 'decision/shop', choices: saved?.choices, situations, design, errors: [] });
  }
});

test('format 1 answers are mapped to their current equivalents, and the rest are listed in `kept`', () => {
  const cluster = { size: 3, projectedSize: 9, geography: 'regions', network: 'untrusted', platform: 'kubernetes-pods', present: ['oban'] };
  const limits = {
    name: 'limits',
    kind: 'rate-limiter',
    partition: 'serve-both-sides',
    items: 2e6,
    bytesPerItem: 1000,
    durability: 'may-be-lost',
  };
  assert.deepEqual(readAnswers(designOf(cluster, limits)).situations, [
    {
      ...{ design: 'Shop', app: 'shop', name: 'limits', kind: 'rate-limit' },
      ...{ nodes: 9, regions: true, network: 'open', disks: false, runs: ['postgres'] },
      ...{ twice: 'merges', count: 2e6, gigabytes: 2, survives: false },
      kept: [
        ...['partition: serve-both-sides', 'bytesPerItem: 1000'],
        ...['cluster.size: 3', 'cluster.projectedSize: 9', 'cluster.platform: kubernetes-pods', 'cluster.present: oban'],
      ],
    },
  ]);
  const kinds = (input: object) => readAnswers(input).situations.map(({ kind }) => kind);
  assert.deepEqual(kinds({ classes: [{ kind: 'metrics' }, { kind: 'unknown' }] }), ['measurements', 'state']);
  assert.deepEqual(kinds({ cluster: { size: 120 }, classes: [] }), ['cluster']);
});

test('errors and contradictions of format 1 name their paths', () => {
  const { errors } = readAnswers(designOf({ size: 0, colour: 1 }, { kind: 'cart' }, { kind: 'cart', routing: 'x' }));
  assert.deepEqual(
    errors.map(({ path }) => path),
    ['cluster.size', 'cluster.colour', 'classes[1].routing', 'classes[1].name'],
  );
  const { design } = readAnswers(designOf({}, { invariants: ['never-negative'], offline: true }));
  assert.deepEqual(
    contradictionsIn(design!).map(({ first, second }) => [first.path, second.path]),
    [['classes[0].invariants', 'classes[0].offline']],
  );
});

const format1Design = designOf({ size: 3 }, { name: 'stock', kind: 'inventory', lostUpdate: 'critical' }, { name: 'carts', kind: 'cart' });
const oldSection = {
  id: 'decision/shop',
  heading: '## Distributed design: Shop',
  body: `${embeddedDataComment('answers', format1Design)}\n\nOld advice.`,
};

test('saving one class replaces the old section and keeps the other classes', () => {
  const before = `${upsert('# Notes\n', oldSection).text}\nOur own words.\n`;
  const [stock, carts] = savedDecisions(before)[0]!.situations;
  const changed = { ...carts, offline: true };
  const { text, outcome } = upsert(before, planSaveOne(report(changed), before, project).section);
  assert.equal(outcome, 'replaced');
  assert.deepEqual(
    savedDecisions(text).map(({ situations }) => situations),
    [[stock, changed]],
  );
  assert.match(text, /^# Notes\n[\s\S]*`lostUpdate: critical`[\s\S]*\nOur own words\.\n$/);
  assert.equal(upsert(text, planSaveOne(report(changed), text, project).section).outcome, 'unchanged');
});

test('a hand-edited section is kept, and the newer section is the one read back', () => {
  const before = upsert('', oldSection).text.replace('Old advice.', 'We disagree.');
  const [stock, carts] = savedDecisions(before)[0]!.situations;
  const changed = { ...stock, nodes: 5 };
  const { text, notes } = upsert(before, planSaveOne(report(changed), before, project).section);
  assert.ok(text.startsWith(before));
  assert.match(notes.join(), /edited by hand/);
  assert.deepEqual(
    savedDecisions(text).map(({ situations }) => situations),
    [[changed, carts]],
  );
});

test('the saved state of an unfinished step-by-step wizard is read as answers', () => {
  const interview = [
    { step: { ask: 'name' }, value: 'Shop' },
    { step: { ask: 'app' } },
    { step: { ask: 'cluster', at: 0 }, value: 5 },
    { step: { ask: 'class name', index: 0 }, value: 'stock' },
    { step: { ask: 'class', index: 0, at: 0 }, value: 'inventory' },
  ];
  assert.deepEqual(readAnswers(answersOfInterview({ interview })).situations, [
    { design: 'Shop', nodes: 5, name: 'stock', kind: 'inventory' },
  ]);
  assert.equal(answersOfInterview(undefined), undefined);
});

test('answers tolerate variations in case, spelling and number format', () => {
  const cases: readonly (readonly [object, Situation])[] = [
    [
      { offline: 'yes', regions: 'No', disks: 'ON', alone: 'off', survives: 'true' },
      { offline: true, regions: false, disks: true, alone: false, survives: true },
    ],
    [
      { Kind: 'Rate Limit', writes_per_second: '1,200', NODES: '5' },
      { kind: 'rate-limit', writesPerSecond: 1200, nodes: 5 },
    ],
    [
      { count: '1_000', gigabytes: '0.125', nodes: 'Unknown' },
      { count: 1000, gigabytes: 0.125, nodes: 'unknown' },
    ],
    [{ runs: 'PostgreSQL' }, { runs: ['postgres'] }],
    [{ runs: 'Postgres, redis and SQL Server' }, { runs: ['postgres', 'redis', 'mysql'] }],
    [{ nodes: null, runs: '', name: null, app: ' ' }, {}],
    [
      { version: '2', app: 'MyApp', name: 2024, kind: 'cart', option: 'RA' },
      { app: 'my_app', name: '2024', kind: 'cart', option: 'ra' },
    ],
  ];
  for (const [written, situation] of cases) assert.deepEqual(readSituation(written), { situation, errors: [] });
});

test('ambiguous numbers, duplicate keys and wrong format versions are errors', () => {
  const messages = (input: object) =>
    readAnswers(input)
      .errors.map(({ path, message }) => `${path}: ${message}`)
      .join('\n');
  assert.match(messages({ count: '1.200' }), /^count: Found "1\.200"; expected 1200 or 1\.2: the dot could be/);
  assert.match(messages({ gigabytes: '1,5' }), /^gigabytes: Found "1,5"; expected a number/);
  assert.match(messages({ nodes: 3, Nodes: 5 }), /^Nodes: `nodes` is answered twice/);
  assert.match(
    messages({ version: 3, parts: [] }),
    /^version: Found 3; expected 1 or 2\. A later format needs a newer version of Netsplit\.$/,
  );
  assert.match(messages({ version: 1, kind: 'cart' }), /write `version: 2`/);
});
