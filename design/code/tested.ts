/** Records how thoroughly each recipe was tested, for display in the design page, the terminal and the saved evaluation. */
import type { OptionId } from '../decide/ids';

export interface TestCoverage {
  /**
   * - `nodes`: CI runs the recipe on real Erlang nodes.
   * - `library`: it was run against its real library or server.
   * - `postgres`: CI runs it against PostgreSQL.
   * - `compiled`: none of these.
   */
  readonly level: 'nodes' | 'library' | 'postgres' | 'compiled';
  /** Describes the tests in and outside CI. Keep it short: it appears on the first screen. */
  readonly text: string;
}

/** The versions used for the test runs outside CI. */
export const testedVersions = {
  Elixir: '1.18.4',
  'Erlang/OTP': '27',
  Phoenix: '1.8.9',
  'Phoenix.PubSub': '2.2.0',
  Ecto: '3.14.2',
  ecto_sql: '3.14.0',
  Postgrex: '0.22.2',
  PostgreSQL: '15',
  Oban: '2.23.1',
  Cachex: '4.1.1',
  delta_crdt: '0.6.4',
  Horde: '0.10.0',
  syn: '3.4.1',
  ra: '3.1.10',
  Khepri: '0.18.0',
  libcluster: '3.5.0',
  FunWithFlags: '1.13.0',
  Redix: '1.6.1',
  Redis: '8.8.0',
  eetcd: '0.6.0',
  etcd: '3.4.16',
  Req: '0.7.3',
  Partisan: '5.0.3',
} as const;

const onNodes: TestCoverage = { level: 'nodes', text: 'Netsplit’s CI runs it on a cluster of real Erlang nodes.' };
const onOneNode: TestCoverage = { level: 'nodes', text: 'Netsplit’s CI runs it on one Erlang node.' };
const onRa: TestCoverage = { level: 'nodes', text: 'Netsplit’s CI runs it with an older `:ra` (2.2) on real nodes, across a partition.' };
const onRaWithoutCut: TestCoverage = {
  level: 'nodes',
  text: 'Netsplit’s CI runs it with an older `:ra` (2.2) on real nodes, without a partition.',
};
const onPostgres: TestCoverage = { level: 'postgres', text: 'Netsplit’s CI runs its SQL on PostgreSQL.' };
const onSingleRaNode: TestCoverage = { level: 'nodes', text: 'Netsplit’s CI runs it with an older `:ra` (2.2), only on one node.' };
const onPostgresWithFakeCache: TestCoverage = {
  level: 'postgres',
  text: 'Netsplit’s CI runs its SQL on PostgreSQL, with a stand-in for Cachex.',
};
const onRedis: TestCoverage = { level: 'library', text: 'Netsplit’s CI runs its commands on Redis.' };
const runWithStandIns: TestCoverage = { level: 'compiled', text: 'Netsplit’s CI runs it with stand-ins for its libraries.' };
const compiledOnly: TestCoverage = { level: 'compiled', text: 'Netsplit’s CI only compiles it.' };
const settingsOnly: TestCoverage = { level: 'compiled', text: 'Netsplit’s CI only reads its settings.' };
const compiledAgainstStubs: TestCoverage = { level: 'compiled', text: 'Only compiled, against stubs of its libraries.' };

/**
 * Records a one-off test outside CI: the recipe was generated into a new Phoenix application, which was compiled, migrated, rolled back and
 * tested, and its functions were called.
 */
function testedInPhoenix(ci: TestCoverage, library: keyof typeof testedVersions, where = 'on one node'): TestCoverage {
  return withOneOffTest(ci, `in a Phoenix app with ${library} ${testedVersions[library]}, ${where}`);
}

/** Records a one-off test with the real library, outside CI and without a Phoenix application. */
function testedWithLibrary(ci: TestCoverage, library: keyof typeof testedVersions, where = 'on one node'): TestCoverage {
  return withOneOffTest(ci, `with ${library} ${testedVersions[library]}, ${where}`);
}

function withOneOffTest(ci: TestCoverage, how: string): TestCoverage {
  return { level: ci.level === 'compiled' ? 'library' : ci.level, text: `Tested once ${how}. ${ci.text}` };
}

const hordeCoverage = testedWithLibrary(compiledOnly, 'Horde', 'on three nodes');
const synCoverage = testedWithLibrary(compiledOnly, 'syn', 'across a partition');
const partisanCoverage = testedWithLibrary(
  { level: 'compiled', text: 'Netsplit’s CI runs only its broadcast handler.' },
  'Partisan',
  'on 12 nodes',
);
const sqlCoverage = testedInPhoenix(onPostgres, 'Ecto');
const cachexCoverage = testedInPhoenix(runWithStandIns, 'Cachex');
const clusteredCachexCoverage = testedInPhoenix(runWithStandIns, 'Cachex', 'on three nodes');
const crdtCoverage = testedInPhoenix(compiledOnly, 'delta_crdt', 'across a partition');
const etcdCoverage = testedInPhoenix(compiledOnly, 'eetcd');
const obanCoverage = testedInPhoenix(compiledOnly, 'Oban');
const redisCoverage = testedInPhoenix(onRedis, 'Redix');
const featureFlagsCoverage = testedInPhoenix(settingsOnly, 'FunWithFlags');

/** Keyed by option, then by recipe name as in `recipes.ts`. Change an entry only after running the test that it describes. */
export const recipeCoverage: Readonly<Partial<Record<OptionId, Readonly<Record<string, TestCoverage>>>>> = {
  batches: { presence: sqlCoverage, counter: sqlCoverage, 'rate-limit': sqlCoverage, measurements: sqlCoverage, other: sqlCoverage },
  claim: { queue: onPostgres, concurrency: sqlCoverage, inventory: sqlCoverage, other: sqlCoverage },
  'counters-per-node': { 'rate-limit': onNodes, other: testedInPhoenix(runWithStandIns, 'Phoenix.PubSub', 'across a partition') },
  'delta-crdt': {
    counter: testedWithLibrary(compiledOnly, 'delta_crdt', 'across a partition'),
    revocation: runWithStandIns,
    leaderboard: runWithStandIns,
    idempotency: runWithStandIns,
    session: runWithStandIns,
    cart: crdtCoverage,
    other: crdtCoverage,
  },
  etcd: { leader: etcdCoverage, lock: etcdCoverage, other: etcdCoverage },
  'every-node': { entity: onNodes, other: { level: 'nodes', text: 'Netsplit’s CI only boots it, on one Erlang node.' } },
  followers: { other: onRa },
  'fun-with-flags': { 'no-database': featureFlagsCoverage, 'no-cluster': featureFlagsCoverage, other: featureFlagsCoverage },
  global: { entity: onNodes, lock: onNodes, other: onNodes },
  gossip: { other: onNodes },
  'hash-ring': { cache: onNodes, lock: onNodes, 'rate-limit': onNodes, always: onNodes, other: onNodes },
  horde: { job: hordeCoverage, leader: hordeCoverage, other: testedInPhoenix(runWithStandIns, 'Horde', 'across a partition') },
  ids: { 'no-database': onOneNode, snowflake: onOneNode, other: testedInPhoenix(compiledOnly, 'Ecto') },
  'key-value': { files: compiledAgainstStubs, lock: compiledAgainstStubs, leader: compiledAgainstStubs, other: compiledAgainstStubs },
  khepri: { other: testedInPhoenix(compiledOnly, 'Khepri', 'across a partition') },
  libcluster: {
    other: {
      level: 'compiled',
      text: `Booted once in a Phoenix app with libcluster ${testedVersions.libcluster}, without forming a cluster. ${settingsOnly.text}`,
    },
  },
  'local-cache': { other: cachexCoverage },
  'local-process': { always: sqlCoverage, other: sqlCoverage },
  log: { other: compiledAgainstStubs },
  mnesia: { other: onNodes },
  oban: { leader: obanCoverage, events: obanCoverage, other: obanCoverage },
  'one-instance': { other: onOneNode },
  partisan: { open: partisanCoverage, other: partisanCoverage },
  polling: { other: testedInPhoenix(runWithStandIns, 'Req') },
  postgres: {
    counter: sqlCoverage,
    'last-seen': sqlCoverage,
    measurements: sqlCoverage,
    presence: sqlCoverage,
    files: sqlCoverage,
    inventory: sqlCoverage,
    'rate-limit': sqlCoverage,
    money: sqlCoverage,
    cart: sqlCoverage,
    cache: sqlCoverage,
    ids: sqlCoverage,
    place: onPostgres,
    leaderboard: onPostgres,
    revocation: onPostgres,
    idempotency: onPostgres,
    other: sqlCoverage,
  },
  'postgres-lock': { long: sqlCoverage, lock: sqlCoverage, job: sqlCoverage, other: sqlCoverage },
  presence: { place: testedWithLibrary(compiledOnly, 'Phoenix'), other: testedInPhoenix(compiledOnly, 'Phoenix') },
  pubsub: {
    events: testedInPhoenix(runWithStandIns, 'Phoenix.PubSub'),
    cache: clusteredCachexCoverage,
    other: testedInPhoenix(compiledOnly, 'Phoenix.PubSub'),
  },
  'pubsub-cache': {
    revocation: onPostgresWithFakeCache,
    scores: onPostgresWithFakeCache,
    cache: clusteredCachexCoverage,
    stale: clusteredCachexCoverage,
    'no-cluster': cachexCoverage,
    other: sqlCoverage,
  },
  ra: {
    inventory: onRa,
    revocation: onSingleRaNode,
    lock: onSingleRaNode,
    leader: onRaWithoutCut,
    job: onRaWithoutCut,
    other: onRaWithoutCut,
  },
  'raft-groups': { other: onRa },
  'read-replicas': { other: testedInPhoenix(compiledOnly, 'Ecto', 'without a real replica') },
  redis: {
    cart: redisCoverage,
    counter: redisCoverage,
    ids: redisCoverage,
    leaderboard: onRedis,
    revocation: onRedis,
    idempotency: onRedis,
    lock: redisCoverage,
    leader: redisCoverage,
    events: redisCoverage,
    concurrency: redisCoverage,
    entity: redisCoverage,
    always: redisCoverage,
    'rate-limit': redisCoverage,
    presence: redisCoverage,
    other: redisCoverage,
  },
  relay: {
    other: testedInPhoenix({ level: 'nodes', text: 'Netsplit’s CI runs it on real nodes, with a stand-in for PubSub.' }, 'Phoenix.PubSub'),
  },
  'ring-copies': { other: onNodes },
  shards: { other: sqlCoverage },
  'share-per-node': { concurrency: onOneNode, other: onOneNode },
  'stored-messages': { 'no-cluster': sqlCoverage, other: sqlCoverage },
  syn: {
    presence: synCoverage,
    metadata: synCoverage,
    pinned: testedInPhoenix(compiledOnly, 'syn'),
    other: testedInPhoenix(compiledOnly, 'syn', 'across a partition'),
  },
  yjs: {
    other: { level: 'postgres', text: 'Netsplit’s CI runs its SQL on PostgreSQL, with a stand-in for y_ex; it was not run with y_ex.' },
  },
};
