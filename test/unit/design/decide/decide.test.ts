import assert from 'node:assert/strict';
import test from 'node:test';
import { codeMarkdown } from '../../../../cli/src/assistant/decide-answer';
import { codeForDecision } from '../../../../design/code/code';
import { bestRecommendationFor, decide, useCaseOf } from '../../../../design/decide/decide';
import type { KindId } from '../../../../design/decide/ids';
import { kinds } from '../../../../design/decide/kinds/index';
import { options } from '../../../../design/decide/options/index';
import { situationFromProject } from '../../../../design/decide/project';
import { type QuestionId, questions } from '../../../../design/decide/questions';
import type { Decision, Situation } from '../../../../design/decide/types';
import { answerMarkdown } from '../../../../design/show/answer';
import { reportOf } from '../../../../design/show/report';
import { assertBrief } from '../../../support/brief';

const scoreOf = ({ recommended, others }: Decision, option: string): number | undefined =>
  [recommended, ...others].find((one) => one?.option === option)?.score;

/** The decisions reached from each kind by giving up to five of the usual answers. */
const reachableDecisions: readonly Decision[] = Object.keys(kinds).flatMap((kind) => {
  const go = (situation: Situation): readonly Decision[] => {
    const decision = decide(situation);
    const id = decision.next?.id;
    return id === undefined || Object.keys(situation).length > 5
      ? [decision]
      : [decision, ...questions[id as QuestionId].usual.flatMap(([answer]) => go({ ...situation, [id]: answer }))];
  };
  return go({ kind });
});
const decisionBySituation = new Map(reachableDecisions.map((decision) => [JSON.stringify(decision.situation), decision]));

test('a cart without a database gets a signed cookie if unshared, and a CRDT rather than Raft for offline writes', () => {
  assert.equal(decide({ kind: 'cart', runs: ['none'], shared: false }).recommended?.option, 'signed-cookie');
  const decision = decide({ kind: 'cart', runs: ['none'], offline: true });
  assert.equal(decision.recommended?.option, 'delta-crdt');
  assert.ok((scoreOf(decision, 'delta-crdt') ?? 0) >= 9);
  assert.ok((scoreOf(decision, 'ra') ?? 10) <= 3);
  assert.equal(decide({ kind: 'cart', runs: ['postgres'] }).recommended?.option, 'postgres');
});

test('inventory on five nodes without a database gets Raft with a quorum of three', () => {
  const { recommended } = decide({ kind: 'inventory', runs: ['none'], nodes: 5 });
  assert.equal(recommended?.option, 'ra');
  assert.match(recommended.sentence, /3 of 5/);
});

const fitsWell = ({ recommended }: Decision): boolean => (recommended?.score ?? 0) >= 5;
const isWithheld = (decision: Decision): boolean => Boolean(codeForDecision(decision, { dependencies: [], files: new Map() }).withheld);

test('each question has an answer that changes the recommendation, its steps, or whether it or its code fits', () => {
  for (const before of reachableDecisions) {
    const { situation, recommended, next } = before;
    assert.ok(recommended && (before.nothingFits || !recommended.ruledOut), JSON.stringify(situation));
    if (!next) continue;
    assert.ok(!(next.id in situation), next.id);
    if (Object.keys(situation).length > 5) continue;
    const after = questions[next.id as QuestionId].usual.map(([answer]) =>
      decisionBySituation.get(JSON.stringify({ ...situation, [next.id]: answer })),
    );
    assert.ok(
      after.some(
        (decision) =>
          decision &&
          (decision.recommended?.option !== recommended.option ||
            String(decision.recommended.steps) !== String(recommended.steps) ||
            fitsWell(decision) !== fitsWell(before) ||
            isWithheld(decision) !== isWithheld(before)),
      ),
      `${next.id} after ${JSON.stringify(situation)}`,
    );
  }
});

test('every option except Horde and Mnesia is recommended in some situation', () => {
  const recommended = new Set(['horde', 'mnesia', ...reachableDecisions.map((decision) => decision.recommended?.option)]);
  assert.deepEqual(
    Object.keys(options).filter((id) => !recommended.has(id)),
    [],
  );
});

test('an option that cannot handle the load is ruled out with its limit, and stays ruled out at higher loads', () => {
  const busy = decide({ kind: 'last-seen', writesPerSecond: 125_000 });
  assert.match(
    busy.others.find(({ option }) => option === 'postgres')?.why ?? '',
    /125,000 changes a second are more than its assumed limit of 20,000/,
  );
  for (const kind of Object.keys(kinds) as KindId[]) {
    for (const load of ['writesPerSecond', 'count', 'gigabytes'] as const) {
      let before: readonly string[] = [];
      for (let value = 1; value <= 1e12; value *= 100) {
        const { recommended, others, nothingFits } = decide({ kind, [load]: value });
        assert.ok(recommended && (nothingFits || !recommended.ruledOut), `${kind} with ${load} ${value}`);
        const ruledOut = [recommended, ...others].filter((one) => one.ruledOut).map(({ option }) => option);
        assert.deepEqual(
          before.filter((option) => !ruledOut.includes(option)),
          [],
          `${kind} with ${load} ${value}`,
        );
        before = ruledOut;
      }
    }
  }
});

test("questions that the project's dependencies answer are not asked", () => {
  const project = situationFromProject({ dependencies: ['phoenix', 'postgrex', 'oban', 'dns_cluster'], nodes: 3 });
  assert.deepEqual(project, { runs: ['postgres'], nodes: 3, network: 'private' });
  const { recommended, next } = decide({ kind: 'cart' }, project);
  assert.equal(recommended?.option, 'postgres');
  assert.ok(next && !(next.id in project));
});

test('the database is inferred from a direct or transitive driver, and is unknown at an umbrella root', () => {
  const runs = (project: Parameters<typeof situationFromProject>[0]) => situationFromProject(project).runs;
  assert.deepEqual(runs({ app: 'shop', dependencies: ['jason'] }), ['none']);
  assert.deepEqual(runs({ app: 'shop', dependencies: ['ecto_sqlite3'], database: 'SQLite' }), ['none']);
  assert.deepEqual(runs({ app: 'shop', dependencies: ['ash_postgres', 'redix'], database: 'PostgreSQL' }), ['postgres', 'redis']);
  assert.equal(runs({ dependencies: ['credo'] }), undefined);
});

test('MySQL counts as a SQL database without advisory locks, with a note to translate the PostgreSQL statements', () => {
  const project = situationFromProject({ app: 'shop', dependencies: ['myxql'], database: 'MySQL' });
  assert.deepEqual(project.runs, ['mysql']);
  assert.equal(decide({ kind: 'lock' }, project).recommended?.option, 'claim');
  const stock = decide({ kind: 'inventory' }, project).recommended!;
  assert.deepEqual([stock.option, stock.score], ['postgres', 10]);
  assert.match(stock.sentence, /You run MySQL.*translate/);
  assert.doesNotMatch(decide({ kind: 'lock', runs: ['mysql', 'postgres'] }).recommended!.sentence, /MySQL/);
});

test('a question answered `unknown` is not asked again, and is listed as an assumption', () => {
  const { next } = decide({ kind: 'leader', twice: 'damage' });
  assert.equal(next?.id, 'runs');
  const after = decide({ kind: 'leader', twice: 'damage', runs: 'unknown' });
  assert.notEqual(after.next?.id, 'runs');
  assert.equal(
    after.assumed.find(({ question }) => question === 'runs')?.otherwise,
    'If you run no database or other service, choose “Raft with :ra”.',
  );
});

/** Answers, each with a pattern for the technologies that it rules out. */
const ruledOut: readonly (readonly [Situation, RegExp])[] = [
  [
    { network: 'none' },
    /Phoenix\.PubSub(?!\.Redis|` over Redis|` with `adapter)|DeltaCrdt|Node\.list|:global\.|:ra\b|:nodeup|:erpc(?:\.|, :ca)/,
  ],
  [{ disks: false }, /StatefulSet|disks? that stays?/],
  [{ runs: ['embedded'] }, /Postgres|[Dd]atabase|\bRepo\b|Redis|Kafka|etcd/],
  [{ runs: ['kafka'] }, /\bRepo\b|outbox/],
  [{ runs: ['store'] }, /\bRepo\b|\bUPDATE\b/],
];

/** In code, a call on this node only sets a deadline, and `outbox` is a queue in memory. */
const localUses = /:erpc\.call\(node\(\)|outbox/g;

test('no summary, step or code uses a technology that an answer rules out, for up to three answers', () => {
  const nothingKnown = { dependencies: [], files: new Map<string, string>() };
  const ids = ['runs', 'network', 'disks', 'twice', 'survives'] as const;
  const all = ids.reduce<readonly Situation[]>(
    (some, id) => some.flatMap((one) => [one, ...questions[id].usual.map(([value]) => ({ ...one, [id]: value }))]),
    [{}],
  );
  const found = new Set<string>();
  for (const kind of Object.keys(kinds)) {
    for (const answers of all) {
      const out = ruledOut.filter(([given]) => Object.entries(given).every(([id, value]) => String(answers[id]) === String(value)));
      if (out.length === 0 || Object.keys(answers).length > 3) continue;
      const situation = { kind, ...answers };
      const decision = { situation, recommended: bestRecommendationFor(useCaseOf(situation)!), others: [], assumed: [] };
      const { option, sentence, steps, score } = decision.recommended;
      // Skip decisions that explicitly recommend adding a missing service.
      if (/You would have to run/.test(decision.recommended.why)) continue;
      if (!fitsWell(decision)) continue;
      const texts = [sentence, ...steps, ...codeForDecision(decision, nothingKnown).files.map(({ text }) => text.replace(localUses, ''))];
      for (const [given, names] of out)
        for (const text of texts) {
          // Ignore `forward` and its helper: it calls another node only if connected, and otherwise returns the owner.
          const [name] =
            names.exec(text.replace(/^ {2}defp forward\([\s\S]*?:owned_by[\s\S]*?^ {2}end(?:\n\n.*\n {2}defp call_in_time.*\n.*)?/m, '')) ??
            [];
          if (name !== undefined) found.add(`${kind}, ${JSON.stringify(given)}: ${option} (${score}) names ${name}`);
        }
    }
  }
  assert.deepEqual([...found], []);
});

/** Keyed by test title: situations, each with the option that must be recommended. */
const expectedRecommendations: Readonly<Record<string, readonly (readonly [Situation, string])[]>> = {
  'always-on processes get a ring or saved state, and pinned ones get :syn': [
    [{ kind: 'entity', lives: 'always', count: 100, survives: false }, 'hash-ring'],
    [{ kind: 'entity', lives: 'always', twice: 'damage' }, 'local-process'],
    [{ kind: 'entity', lives: 'pinned' }, 'syn'],
  ],
  'Redis keeps the state of processes where it is the only store': [
    [{ kind: 'entity', survives: true, twice: 'damage', runs: ['redis'] }, 'redis'],
    [{ kind: 'entity', survives: true, runs: ['postgres', 'redis'] }, 'local-process'],
  ],
  'a large, often read table is replicated with Mria': [[{ kind: 'metadata', twice: 'merges', count: 5_000_000, reads: 'often' }, 'mria']],
  'broadcasts that may be lost and anonymous sessions get no table': [
    [{ kind: 'messaging', survives: false, network: 'none' }, 'redis'],
    [{ kind: 'session', anonymous: true, runs: ['postgres', 'redis'] }, 'signed-cookie'],
  ],
  'thousands of jobs per second get Redis': [[{ kind: 'job', writesPerSecond: 10_000, twice: 'harmless' }, 'redis']],
  'with a database, processes save their state unless it may be lost': [
    [{ kind: 'entity' }, 'local-process'],
    [{ kind: 'entity', survives: false }, 'syn'],
    [{ kind: 'entity', runs: ['none'], count: 500_000 }, 'hash-ring'],
  ],
  'a process that must be found immediately gets no eventually consistent registry': [
    [{ kind: 'entity', lives: 'pinned', late: 'now' }, 'local-process'],
    [{ kind: 'entity', lives: 'pinned', late: 'now', count: 200 }, 'global'],
  ],
  'heavy messaging across regions gets a relay': [
    [{ kind: 'messaging', survives: false, regions: true, nodes: 20, writesPerSecond: 10_000 }, 'relay'],
    [{ kind: 'messaging', survives: false, regions: true, nodes: 20 }, 'pubsub'],
  ],
  'a lock held for a whole job gets a Postgres lock': [[{ kind: 'lock', held: 'job' }, 'postgres-lock']],
  'more than a hundred long-held keys get claims, not a connection each': [
    [{ kind: 'lock', held: 'job', count: 100 }, 'postgres-lock'],
    [{ kind: 'lock', held: 'job', count: 2_000 }, 'claim'],
    [{ kind: 'lock', held: 'process', count: 2_000 }, 'claim'],
    [{ kind: 'lock', held: 'moment', count: 2_000 }, 'postgres-lock'],
  ],
  'a concurrency limit uses a shared store if there is one, and a share per node otherwise': [
    [{ kind: 'concurrency' }, 'claim'],
    [{ kind: 'concurrency', runs: ['redis'] }, 'redis'],
    [{ kind: 'concurrency', runs: ['none'] }, 'share-per-node'],
  ],
  'a cache with costly misses shares its entries between nodes': [
    [{ kind: 'cache', costly: true }, 'pubsub'],
    [{ kind: 'cache', costly: true, runs: ['redis'] }, 'redis'],
  ],
  'approximate rate limits are counted per node, and exact ones centrally': [
    [{ kind: 'rate-limit', runs: ['postgres', 'redis'] }, 'redis'],
    [{ kind: 'rate-limit', runs: ['redis'], twice: 'harmless' }, 'counters-per-node'],
    [{ kind: 'rate-limit' }, 'counters-per-node'],
    [{ kind: 'rate-limit', survives: true }, 'postgres'],
    [{ kind: 'rate-limit', runs: ['postgres', 'redis'], twice: 'damage' }, 'postgres'],
    [{ kind: 'rate-limit', network: 'none' }, 'share-per-node'],
    [{ kind: 'rate-limit', twice: 'harmless', late: 'now' }, 'hash-ring'],
    [{ kind: 'rate-limit', nodes: 200 }, 'share-per-node'],
    [{ kind: 'rate-limit', runs: ['postgres', 'redis'], late: 'now' }, 'redis'],
  ],
  'a cache that must survive deploys is kept outside of the nodes': [
    [{ kind: 'cache', survives: true, costly: true }, 'postgres'],
    [{ kind: 'cache', survives: true }, 'redis'],
    [{ kind: 'cache', survives: true, runs: ['postgres', 'redis'] }, 'redis'],
    [{ kind: 'cache', late: 'seconds' }, 'pubsub-cache'],
    [{ kind: 'cache', late: 'seconds', runs: ['none'] }, 'pubsub-cache'],
  ],
  'very large presence lists get batched writes or Redis': [
    [{ kind: 'presence', count: 500_000 }, 'batches'],
    [{ kind: 'presence', count: 500_000, runs: ['redis'] }, 'redis'],
  ],
  'a signed cookie is not recommended for state that devices merge or the server reads on its own': [
    [{ kind: 'cart', runs: ['none'] }, 'delta-crdt'],
    [{ kind: 'cart', runs: ['none'], twice: 'merges', survives: true }, 'delta-crdt'],
    [{ kind: 'cart', runs: ['embedded'], offline: true, survives: true, shared: false }, 'delta-crdt'],
    [{ kind: 'cart', runs: ['none'], anonymous: true }, 'signed-cookie'],
    [{ kind: 'session', runs: ['none'] }, 'signed-cookie'],
    [{ kind: 'session', runs: ['redis'], shared: true }, 'redis'],
    [{ kind: 'session', runs: ['redis'], lives: 'always' }, 'redis'],
    [{ kind: 'session', runs: ['embedded'], twice: 'merges' }, 'delta-crdt'],
  ],
  'a process that must be found across regions is in one registry': [
    [{ kind: 'entity', regions: true }, 'syn'],
    [{ kind: 'entity', regions: true, twice: 'refused', lives: 'pinned', nodes: 20 }, 'syn'],
    [{ kind: 'entity', regions: true, twice: 'damage', survives: false }, 'local-process'],
    [{ kind: 'entity', regions: true, twice: 'damage', runs: ['none'] }, 'ra'],
  ],
  'where duplicates are harmless and nothing must survive a deploy, no service or quorum is added': [
    [{ kind: 'job', twice: 'harmless', survives: false }, 'every-node'],
    [{ kind: 'job', twice: 'harmless', survives: false, alone: false, runs: ['postgres', 'redis'] }, 'global'],
    [{ kind: 'lock', twice: 'harmless', survives: false, runs: ['postgres', 'etcd'] }, 'global'],
    [{ kind: 'concurrency', twice: 'harmless', survives: false }, 'share-per-node'],
    [{ kind: 'entity', twice: 'harmless', survives: false, runs: ['postgres', 'kafka'] }, 'syn'],
    [{ kind: 'entity', twice: 'harmless', alone: true }, 'every-node'],
    [{ kind: 'metadata', twice: 'harmless', survives: false, runs: ['postgres'] }, 'gossip'],
    [{ kind: 'events', twice: 'harmless', survives: false, runs: ['kafka'] }, 'pubsub'],
  ],
  'general state is Raft where conflicts do damage, and a CRDT where both sides must continue': [
    [{ kind: 'state' }, 'ra'],
    [{ kind: 'state', offline: true }, 'delta-crdt'],
    [{ kind: 'state', runs: ['postgres'] }, 'postgres'],
  ],
  'Partisan is for more than 50 nodes, untrusted networks and several data centres': [
    [{ kind: 'cluster', nodes: 50 }, 'libcluster'],
    [{ kind: 'cluster', nodes: 51 }, 'partisan'],
    [{ kind: 'cluster', nodes: 300 }, 'partisan'],
    [{ kind: 'cluster', nodes: 3, network: 'open' }, 'partisan'],
    [{ kind: 'cluster', nodes: 12, regions: true }, 'partisan'],
    [{ kind: 'cluster', nodes: 120, network: 'none' }, 'no-cluster'],
    [{ kind: 'cluster', nodes: 120, alone: true }, 'no-cluster'],
  ],
  'hundreds of nodes do not all broadcast to each other': [[{ kind: 'messaging', nodes: 300, survives: false }, 'relay']],
  'numbers without gaps come from the database': [[{ kind: 'ids', ordered: true }, 'postgres']],
  'exclusive ownership without a SQL database prefers a service that already runs': [
    [{ kind: 'entity', twice: 'damage', runs: ['kafka'], count: 1_000_000, regions: true }, 'log'],
    [{ kind: 'entity', twice: 'damage', runs: ['store'] }, 'local-process'],
    [{ kind: 'entity', twice: 'damage', runs: ['none'], regions: true, crossRegion: false }, 'separate-clusters'],
    [{ kind: 'entity', twice: 'damage', runs: ['none'], disks: false }, 'local-process'],
    [{ kind: 'inventory', runs: ['none'], disks: false }, 'postgres'],
    [{ kind: 'inventory', runs: ['store'] }, 'key-value'],
  ],
  'state that must stay available during a partition gets no quorum-based option': [
    [{ kind: 'entity', twice: 'merges', runs: ['none'] }, 'syn'],
    [{ kind: 'entity', twice: 'merges', regions: true, count: 500_000 }, 'hash-ring'],
    [{ kind: 'leader', twice: 'merges', runs: ['none'] }, 'global'],
    [{ kind: 'metadata', twice: 'merges', runs: ['postgres'], count: 2_000_000, writesPerSecond: 20_000, survives: true }, 'batches'],
  ],
  'settings that may be minutes stale get polling instead of consensus': [
    [{ kind: 'configuration', runs: ['none'], nodes: 200, late: 'minutes' }, 'polling'],
    [{ kind: 'configuration', runs: ['none'], late: 'seconds' }, 'khepri'],
  ],
  'settings are cached only where they are read often and may be late': [
    [{ kind: 'configuration' }, 'pubsub-cache'],
    [{ kind: 'configuration', reads: 'seldom' }, 'postgres'],
    [{ kind: 'configuration', late: 'now' }, 'postgres'],
  ],
  'processes that hold connections are not placed by a ring': [[{ kind: 'entity', lives: 'pinned', late: 'now', runs: ['none'] }, 'syn']],
  'an existing service beats a new Raft cluster if it gives the required guarantee': [
    [{ kind: 'state', runs: ['etcd'] }, 'etcd'],
    [{ kind: 'state', runs: ['store'] }, 'key-value'],
    [{ kind: 'metadata', runs: ['etcd'] }, 'etcd'],
    [{ kind: 'events', runs: ['redis'] }, 'redis'],
    [{ kind: 'lock', runs: ['redis'], twice: 'refused' }, 'redis'],
    [{ kind: 'lock', runs: ['redis'], twice: 'damage' }, 'ra'],
  ],
  'idempotency keys go in Postgres, or in Redis if a repeat is harmless': [
    [{ kind: 'idempotency', runs: ['postgres', 'redis'] }, 'postgres'],
    [{ kind: 'idempotency', runs: ['redis'], twice: 'harmless' }, 'redis'],
  ],
  'revocations are cached only where they may be late': [
    [{ kind: 'revocation' }, 'postgres'],
    [{ kind: 'revocation', late: 'seconds' }, 'pubsub-cache'],
  ],
  'a leaderboard is a table, or a sorted set where Redis runs': [
    [{ kind: 'leaderboard' }, 'postgres'],
    [{ kind: 'leaderboard', runs: ['postgres', 'redis'] }, 'redis'],
  ],
  'ids that sort by time need no counter': [[{ kind: 'ids', ordered: true, numbering: 'time' }, 'ids']],
  'a cache that needs purging gets PubSub invalidation or Redis': [
    [{ kind: 'cache', purge: true }, 'pubsub-cache'],
    [{ kind: 'cache', purge: true, network: 'none' }, 'redis'],
  ],
  'hold duration, durability and freshness select the option for places, locks, leaders and similar kinds': [
    [{ kind: 'place' }, 'postgres'],
    [{ kind: 'concurrency', held: 'indefinitely' }, 'postgres'],
    [{ kind: 'place', survives: false }, 'claim'],
    [{ kind: 'lock', held: 'indefinitely' }, 'claim'],
    [{ kind: 'lock', held: 'process' }, 'postgres-lock'],
    [{ kind: 'lock', held: 'process', count: 5_000 }, 'claim'],
    [{ kind: 'leader', network: 'none', twice: 'harmless', alone: false, survives: false }, 'postgres-lock'],
    [{ kind: 'leader', network: 'none', twice: 'harmless', alone: false, runs: ['none'] }, 'one-instance'],
    [{ kind: 'revocation', runs: ['none'], survives: false, late: 'seconds' }, 'delta-crdt'],
    [{ kind: 'leaderboard', runs: ['none'], survives: false }, 'delta-crdt'],
    [{ kind: 'leaderboard', reads: 'often' }, 'pubsub-cache'],
    [{ kind: 'leaderboard', reads: 'often', late: 'now' }, 'postgres'],
    [{ kind: 'inventory', held: 'indefinitely' }, 'postgres'],
  ],
  'a best-effort lock uses the existing infrastructure': [
    [{ kind: 'best-effort-lock', runs: ['embedded'], disks: false }, 'global'],
    [{ kind: 'best-effort-lock', runs: ['postgres', 'redis'] }, 'redis'],
    [{ kind: 'best-effort-lock', network: 'none' }, 'postgres-lock'],
  ],
  'a per-key lock uses Postgres, Kafka or the key-value store, whichever runs': [
    [{ kind: 'lock' }, 'postgres-lock'],
    [{ kind: 'lock', runs: ['kafka'] }, 'log'],
    [{ kind: 'lock', runs: ['store'] }, 'key-value'],
  ],
  'a lock held for minutes or days gets an expiring record, not an open transaction': [
    [{ kind: 'lock', held: 'moment' }, 'postgres-lock'],
    [{ kind: 'lock', held: 'minutes' }, 'claim'],
    [{ kind: 'lock', held: 'days' }, 'claim'],
    [{ kind: 'inventory', held: 'minutes' }, 'claim'],
    [{ kind: 'lock', held: 'minutes', runs: ['store'] }, 'key-value'],
  ],
  'often read data is cached or replicated, unless reads must be fresh': [
    [{ kind: 'data', reads: 'often' }, 'pubsub-cache'],
    [{ kind: 'data', reads: 'often', late: 'now' }, 'postgres'],
    [{ kind: 'data', reads: 'often', regions: true, gigabytes: 50 }, 'read-replicas'],
  ],
  'high-rate measurements are inserted in batches': [
    [{ kind: 'measurements', writesPerSecond: 20_000 }, 'batches'],
    [{ kind: 'measurements', writesPerSecond: 20 }, 'postgres'],
  ],
  'data too large for one Raft group gets several if no database can be added': [
    [{ kind: 'metadata', runs: ['embedded'], count: 2_000_000 }, 'raft-groups'],
    [{ kind: 'data', runs: ['embedded'], gigabytes: 200 }, 'raft-groups'],
    [{ kind: 'inventory', runs: ['embedded'], gigabytes: 200 }, 'raft-groups'],
  ],
  'durable state is replicated between nodes if there is no database': [
    [{ kind: 'entity', runs: ['embedded'], survives: true, twice: 'merges', nodes: 30, count: 2_000_000 }, 'ring-copies'],
    [{ kind: 'entity', runs: ['embedded'], survives: true }, 'ra'],
    [{ kind: 'entity', runs: ['embedded'], survives: true, twice: 'merges' }, 'delta-crdt'],
  ],
  'a large table that changes fast is not copied to every node': [
    [{ kind: 'metadata', twice: 'harmless', count: 2_000_000, writesPerSecond: 20_000 }, 'hash-ring'],
    [{ kind: 'metadata', runs: ['postgres'], count: 500_000, writesPerSecond: 5_000, survives: true }, 'postgres'],
  ],
  'ordered, immediate events get PubSub or a log instead of Oban': [
    [{ kind: 'events' }, 'oban'],
    [{ kind: 'events', late: 'now', ordered: true, survives: false }, 'pubsub'],
    [{ kind: 'events', late: 'now', ordered: true, runs: ['postgres', 'kafka'] }, 'log'],
  ],
  'work that may be duplicated or lost gets the least coordination that the network allows': [
    [{ kind: 'leader', runs: ['postgres'], twice: 'harmless', alone: true }, 'every-node'],
    [{ kind: 'leader', runs: ['none'], twice: 'harmless', alone: false }, 'global'],
    [{ kind: 'leader', runs: ['postgres'], twice: 'harmless', alone: false }, 'global'],
    [{ kind: 'leader', runs: ['postgres'], twice: 'harmless', alone: false, network: 'none' }, 'postgres-lock'],
    [{ kind: 'job', runs: ['none'], twice: 'harmless', network: 'none' }, 'one-instance'],
    [{ kind: 'events', runs: ['postgres'], survives: false }, 'pubsub'],
  ],
  'work that each node can do alone needs no leader and no cluster': [
    [{ kind: 'leader', alone: true }, 'every-node'],
    [{ kind: 'cluster', nodes: 2, alone: true }, 'no-cluster'],
  ],
  'work whose duplicates do damage never runs on every node': [
    [{ kind: 'job', runs: ['postgres'], twice: 'damage', alone: true }, 'oban'],
    [{ kind: 'leader', runs: ['postgres'], twice: 'damage', alone: true }, 'postgres-lock'],
  ],
  'frequent writes for a million devices are batched, as `last-seen` or `entity`': [
    [{ kind: 'last-seen', count: 1_000_000, writesPerSecond: 10_000 }, 'batches'],
    [{ kind: 'entity', count: 1_000_000, writesPerSecond: 10_000, survives: true }, 'batches'],
  ],
};

for (const [law, cases] of Object.entries(expectedRecommendations)) {
  test(law, () => {
    for (const [situation, option] of cases) assert.equal(decide(situation).recommended?.option, option, JSON.stringify(situation));
  });
}

test('if no option fits well, the decision says so and proposes an answer to relax', () => {
  const { nothingFits } = decide({ kind: 'entity', twice: 'damage', runs: ['embedded'], disks: false });
  const { answers, option, score } = nothingFits!.relax[0]!;
  assert.deepEqual([answers, option, score], [{ disks: true }, 'ra', 6]);
  for (const { recommended: one } of reachableDecisions)
    assert.equal(one?.sentence.startsWith('Nothing fits well here.'), (one?.score ?? 0) < 5, one?.sentence);
});

test('whether processes must survive a deploy is asked when no database is there', () => {
  assert.equal(decide({ kind: 'entity', runs: ['none'], twice: 'refused' }).next?.id, 'survives');
});

test('a question that affects only the code is still listed as an assumption', () => {
  assert.ok(decide({ kind: 'entity', survives: true }).assumed.some(({ question }) => question === 'lives'));
});

test('a lock recommendation mentions the expiry, and that a cut-off holder must stop before it', () => {
  for (const runs of ['store', 'none']) {
    const { sentence, partition } = decide({ kind: 'lock', runs: [runs] }).recommended!;
    assert.match(sentence, /expiry/);
    assert.match(partition.minority, /must stop before/);
  }
});

test('the recommendation for events does not mention chat rooms', () => {
  const { recommended } = decide({ kind: 'events', late: 'now', ordered: true });
  assert.equal(recommended?.option, 'stored-messages');
  assert.doesNotMatch(JSON.stringify(recommended), /\broom/);
});

test('a place on Raft has its own steps, although its code is the inventory’s', () => {
  const { option, steps } = decide({ kind: 'place', runs: ['none'] }).recommended!;
  assert.equal(option, 'ra');
  assert.match(steps.join(' '), /`deliver\/3` once, not at each boot/);
});

test('only a document without a database, which gets no code, is said to be only in memory', () => {
  const watchOf = (answers: Situation) => decide({ kind: 'document', ...answers }).recommended!.watch.join(' ');
  assert.match(watchOf({ runs: ['none'] }), /only in memory/);
  for (const answers of [{}, { runs: ['postgres'] }]) assert.doesNotMatch(watchOf(answers), /only in memory/);
});

const reportFor = (decision: Decision) => reportOf(decision, { dependencies: [], files: new Map() });

test('every answer is brief', () => {
  for (const decision of reachableDecisions) assertBrief(answerMarkdown(reportFor(decision)), JSON.stringify(decision.situation));
});

test('the code lists the processes that must be started', () => {
  for (const answers of [{}, { survives: true }, { survives: true, runs: ['redis'] }]) {
    const { code } = reportFor(decide({ kind: 'entity', lives: 'always', ...answers }));
    assert.match(codeMarkdown(code), /must start .*Registry.*DynamicSupervisor.*Keeper/);
  }
});

test('a recommendation that needs persistent disks lists them as an assumption', () => {
  const { assumed } = decide({ kind: 'configuration', runs: ['embedded'] });
  assert.ok(assumed.some(({ question }) => question === 'disks'));
});

test('Postgres is ruled out for metadata with 10,000 writes per second', () => {
  const busy = { kind: 'metadata', runs: ['postgres'], writesPerSecond: 10_000 };
  assert.equal(scoreOf(decide(busy), 'postgres'), 0);
  assert.equal(decide(busy).recommended?.option, 'redis');
  assert.equal(decide({ ...busy, twice: 'harmless' }).recommended?.option, 'gossip');
  assert.doesNotMatch(decide({ kind: 'job', writesPerSecond: 10_000, twice: 'damage' }).recommended!.sentence, /If you run no database/);
});

test('a job is assumed to do damage if it runs twice, and that is asked first where it matters', () => {
  for (const runs of ['none', 'embedded', 'redis']) {
    const { next, others } = decide({ kind: 'job' }, { runs: [runs] });
    assert.deepEqual([next?.id, others.find(({ option }) => option === 'global')?.ruledOut], ['twice', true], runs);
  }
});

test('an option loses points beyond the limit that its own text states', () => {
  const scoreOf = (situation: Situation, option: string) => decide(situation).others.find((one) => one.option === option)?.score;
  assert.equal(scoreOf({ kind: 'lock', held: 'job', count: 2_000 }, 'postgres-lock'), 5);
  for (const kind of ['last-seen', 'measurements'])
    assert.deepEqual(
      [300, 2_000].map((writesPerSecond) => scoreOf({ kind, writesPerSecond }, 'postgres')),
      [8, 6],
      kind,
    );
});
