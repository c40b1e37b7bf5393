/** Pins the code template that is generated for each combination of kind and option. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { codeForDecision } from '../../../../design/code/code';
import { recipeLimitationOf } from '../../../../design/decide/code-limits';
import { decide } from '../../../../design/decide/decide';
import type { KindId, OptionId } from '../../../../design/decide/ids';
import { kinds } from '../../../../design/decide/kinds/index';
import type { Decision, Situation } from '../../../../design/decide/types';
import { elixirFiles, readSource } from '../../../elixir/sources';

const lock = {
  'postgres-lock': 'postgres-lock/lock',
  claim: 'claim/claims',
  etcd: 'etcd/lock',
  'key-value': 'key-value/lock',
  log: 'log/events + note',
  ra: 'ra/lock',
  'hash-ring': 'hash-ring/lock',
  redis: 'redis/lock',
  global: 'global/lock',
  postgres: 'postgres/places',
};

/**
 * For each kind and option, the design/code template of the first generated module. `none` means an explanation instead of code, and `+
 * note` means generic code with a note on what the user must add. Before adding a pair, check its template against the pair's description
 * and steps.
 */
const expected: Record<KindId, Record<string, string>> = {
  inventory: {
    postgres: 'postgres/stock',
    claim: 'claim/reservations',
    ra: 'ra/stock',
    'raft-groups': 'raft-groups/store + note',
    shards: 'shards/shards + note',
    'key-value': 'key-value/records + note',
    khepri: 'khepri/settings + note',
    etcd: 'etcd/values + note',
    redis: 'none',
    mnesia: 'mnesia/table + note',
    'delta-crdt': 'none',
  },
  money: {
    postgres: 'postgres/ledger',
    shards: 'shards/shards + note',
    ra: 'ra/store + note',
    'key-value': 'key-value/records + note',
    mnesia: 'none',
    redis: 'none',
    'delta-crdt': 'none',
  },
  data: {
    postgres: 'postgres/records',
    'key-value': 'key-value/records',
    'read-replicas': 'read-replicas/replica',
    shards: 'shards/shards + note',
    'pubsub-cache': 'pubsub-cache/cache',
    ra: 'ra/store',
    'raft-groups': 'raft-groups/store',
    mnesia: 'mnesia/table',
    'delta-crdt': 'delta-crdt/map + note',
  },
  state: {
    etcd: 'etcd/values',
    'key-value': 'key-value/records',
    postgres: 'postgres/records',
    ra: 'ra/store',
    'delta-crdt': 'delta-crdt/map',
    khepri: 'khepri/settings',
    'raft-groups': 'raft-groups/store',
    'ring-copies': 'ring-copies/values',
    mnesia: 'mnesia/table',
  },
  entity: {
    'every-node': 'every-node/entity',
    'hash-ring': 'hash-ring/entity',
    'local-process': 'local-process/entity',
    log: 'log/events + note',
    redis: 'redis/entity',
    presence: 'presence/presence + note',
    'separate-clusters': 'none',
    syn: 'syn/entity',
    batches: 'batches/latest + note',
    horde: 'horde/cluster',
    postgres: 'postgres/records',
    ra: 'ra/store + note',
    'raft-groups': 'raft-groups/store + note',
    'delta-crdt': 'delta-crdt/map + note',
    'ring-copies': 'ring-copies/values + note',
    global: 'global/entity',
  },
  job: {
    oban: 'oban/worker',
    'every-node': 'every-node/worker',
    'postgres-lock': 'postgres-lock/job',
    log: 'log/events + note',
    global: 'global/singleton',
    'one-instance': 'none',
    redis: 'none',
    ra: 'ra/leader',
    horde: 'horde/worker',
  },
  leader: {
    'every-node': 'every-node/worker',
    'postgres-lock': 'postgres-lock/leader',
    etcd: 'etcd/lock + note',
    ra: 'ra/leader',
    oban: 'oban/leader',
    'key-value': 'key-value/lock + note',
    global: 'global/singleton',
    'one-instance': 'one-instance/instance',
    redis: 'redis/leader',
    horde: 'horde/worker',
  },
  lock,
  'best-effort-lock': lock,
  idempotency: {
    postgres: 'postgres/once',
    redis: 'redis/once',
    'key-value': 'key-value/records + note',
    ra: 'ra/store + note',
    'delta-crdt': 'delta-crdt/once',
  },
  revocation: {
    postgres: 'postgres/revoked',
    redis: 'redis/revoked',
    'pubsub-cache': 'pubsub-cache/revoked',
    'key-value': 'key-value/records + note',
    ra: 'ra/revoked',
    'delta-crdt': 'delta-crdt/revoked',
  },
  leaderboard: {
    postgres: 'postgres/scores',
    redis: 'redis/scores',
    batches: 'batches/sums + note',
    'delta-crdt': 'delta-crdt/scores',
    'pubsub-cache': 'pubsub-cache/scores',
  },
  place: {
    postgres: 'postgres/places',
    claim: 'claim/slots',
    redis: 'redis/slots',
    'key-value': 'key-value/records + note',
    ra: 'ra/stock + note',
    presence: 'presence/places',
  },
  session: {
    'session-rows': 'none',
    'signed-cookie': 'none',
    'key-value': 'key-value/records + note',
    redis: 'redis/values',
    'local-cache': 'none',
    'delta-crdt': 'delta-crdt/sessions',
    mnesia: 'mnesia/table + note',
    ra: 'ra/store + note',
  },
  cart: {
    postgres: 'postgres/items',
    'delta-crdt': 'delta-crdt/map',
    'key-value': 'key-value/records',
    redis: 'redis/items',
    'signed-cookie': 'none',
    ra: 'ra/store',
    'local-cache': 'none',
  },
  presence: {
    presence: 'presence/presence',
    redis: 'redis/online',
    batches: 'batches/online',
    'counters-per-node': 'counters-per-node/counter + note',
    syn: 'syn/online',
    'delta-crdt': 'delta-crdt/map + note',
    postgres: 'postgres/online',
  },
  counter: {
    'counters-per-node': 'counters-per-node/counter',
    batches: 'batches/sums',
    'delta-crdt': 'delta-crdt/counter',
    postgres: 'postgres/totals',
    redis: 'redis/counter',
    ra: 'ra/store + note',
  },
  cache: {
    'local-cache': 'local-cache/cache',
    'pubsub-cache': 'pubsub-cache/copies',
    redis: 'redis/values',
    pubsub: 'pubsub/copies',
    postgres: 'postgres/results',
    'hash-ring': 'hash-ring/cache',
    'delta-crdt': 'delta-crdt/map + note',
    ra: 'none',
  },
  configuration: {
    'pubsub-cache': 'pubsub-cache/cache',
    polling: 'polling/file',
    'fun-with-flags': 'settings',
    etcd: 'etcd/values',
    khepri: 'khepri/settings',
    followers: 'followers/store',
    postgres: 'postgres/records',
    ra: 'ra/store',
    'delta-crdt': 'delta-crdt/map',
    mnesia: 'mnesia/table',
  },
  metadata: {
    khepri: 'khepri/settings',
    'pubsub-cache': 'pubsub-cache/cache',
    gossip: 'gossip/table',
    'hash-ring': 'hash-ring/entity',
    shards: 'shards/shards + note',
    'key-value': 'key-value/records',
    redis: 'redis/values + note',
    postgres: 'postgres/records',
    followers: 'followers/store',
    etcd: 'etcd/values',
    ra: 'ra/store',
    batches: 'batches/latest + note',
    'raft-groups': 'raft-groups/store',
    mria: 'none',
    syn: 'syn/entries',
    mnesia: 'mnesia/table',
    'delta-crdt': 'delta-crdt/map',
  },
  messaging: {
    relay: 'relay/relay',
    'stored-messages': 'postgres/messages',
    pubsub: 'pubsub/messages',
    'key-value': 'key-value/records + note',
    shards: 'shards/shards + note',
    redis: 'none',
    log: 'log/events',
    ra: 'ra/store + note',
    'delta-crdt': 'none',
  },
  events: {
    log: 'log/events',
    oban: 'oban/event',
    pubsub: 'pubsub/numbered',
    'stored-messages': 'postgres/messages',
    'raft-groups': 'raft-groups/store + note',
    redis: 'redis/stream',
    shards: 'shards/shards + note',
    mnesia: 'none',
  },
  document: {
    yjs: 'yjs/documents',
    'local-process': 'local-process/entity',
    postgres: 'postgres/records',
    'delta-crdt': 'delta-crdt/map + note',
    ra: 'ra/store',
  },
  files: {
    'key-value': 'key-value/files',
    postgres: 'postgres/files',
    'ring-copies': 'none',
  },
  'last-seen': {
    batches: 'batches/latest',
    postgres: 'postgres/latest',
    redis: 'redis/values',
    'hash-ring': 'hash-ring/entity',
    'delta-crdt': 'delta-crdt/map + note',
    'ring-copies': 'ring-copies/values',
    log: 'log/events + note',
    shards: 'shards/shards + note',
    ra: 'ra/store',
  },
  measurements: {
    batches: 'batches/rows',
    log: 'log/events',
    postgres: 'postgres/series',
    shards: 'shards/shards + note',
    'counters-per-node': 'counters-per-node/counter',
    'delta-crdt': 'none',
  },
  'rate-limit': {
    redis: 'redis/limiter',
    'counters-per-node': 'counters-per-node/limiter',
    'share-per-node': 'share-per-node/limiter',
    'hash-ring': 'hash-ring/limiter',
    'delta-crdt': 'none',
    postgres: 'postgres/quota',
    batches: 'batches/quota',
    ra: 'none',
  },
  concurrency: {
    'share-per-node': 'share-per-node/slots',
    redis: 'redis/slots',
    claim: 'claim/slots',
    postgres: 'postgres/places',
  },
  ids: {
    ids: 'ids/schema',
    postgres: 'postgres/numbers',
    redis: 'redis/counter + note',
    ra: 'ra/store + note',
  },
  cluster: {
    'no-cluster': 'none',
    libcluster: 'settings',
    partisan: 'partisan/messages',
    'separate-clusters': 'none',
  },
};

const moduledoc = (text: string) => /@moduledoc """[\s\S]*?"""/.exec(text)?.[0].replace(/.*`@idle`.*\n/, '');
const templates = new Map(
  elixirFiles('design/code').map((file) => [moduledoc(readSource('design/code', file).text), file.replace(/\.exs?$/, '')]),
);

function codeOfPair(kind: KindId, option: string, answers: Decision['situation'] = {}): string {
  const decision = decide({ kind, option, name: 'thing', app: 'my_app', ...answers });
  assert.equal((decision.chosen ?? decision.recommended)?.option, option);
  const { files, none, notes } = codeForDecision(decision, { dependencies: [], files: new Map() });
  if (none !== undefined) return 'none';
  const limit = recipeLimitationOf(kind, option as OptionId);
  const doc = moduledoc(files.find(({ path }) => path.startsWith('lib/') && !/\/(application|repo)\.ex$/.test(path))?.text ?? '');
  return `${doc ? templates.get(doc) : 'settings'}${limit && 'note' in limit && notes.some(({ text }) => text === limit.note) ? ' + note' : ''}`;
}

for (const kind of Object.keys(kinds) as KindId[])
  test(`each option for ${kind} generates the expected template`, () => {
    const actual = Object.fromEntries(Object.keys(kinds[kind].fits).map((option) => [option, codeOfPair(kind, option)]));
    assert.deepEqual(actual, expected[kind]);
  });

test('answers that change the design change the code', () => {
  assert.equal(codeOfPair('entity', 'syn', { lives: 'pinned' }), 'syn/connections');
  assert.equal(codeOfPair('lock', 'postgres-lock', { held: 'job' }), 'postgres-lock/long');
  assert.equal(codeOfPair('lock', 'postgres-lock', { held: 'process' }), 'postgres-lock/long');
  assert.equal(codeOfPair('lock', 'ra', { held: 'process' }), 'none');
  assert.equal(codeOfPair('ids', 'ids', { runs: ['none'] }), 'ids/uuid');
  assert.equal(codeOfPair('ids', 'ids', { runs: ['none'], numbering: '64-bit' }), 'ids/snowflake');
  assert.equal(codeOfPair('leaderboard', 'pubsub-cache', { network: 'none' }), 'pubsub-cache/scores');
  assert.equal(codeOfPair('messaging', 'stored-messages', { network: 'none' }), 'postgres/notified');
});

test('a project with only a key-value store gets no SQL, unless the option itself adds Postgres', () => {
  for (const [kind, option] of [
    ['last-seen', 'batches'],
    ['entity', 'local-process'],
    ['configuration', 'pubsub-cache'],
  ] as const)
    assert.equal(codeOfPair(kind, option, { runs: ['store'] }), 'none');
  assert.equal(codeOfPair('counter', 'postgres', { runs: ['store'] }), 'postgres/totals');
});

test('Partisan is configured with TLS on an open network, but not on a private one', () => {
  for (const network of ['private', 'open']) {
    const { configuration } = codeForDecision(decide({ kind: 'cluster', nodes: 120, network }), { dependencies: [], files: new Map() });
    const settings = configuration.map(({ text }) => text).join('');
    assert.match(settings, /partisan_hyparview_peer_service_manager/);
    assert.equal(/tls: true[\s\S]*fail_if_no_peer_cert: true/.test(settings), network === 'open');
  }
});

test("the kind that a limit's `instead` text refers to generates the same template", () => {
  for (const kind of Object.keys(kinds) as KindId[])
    for (const [option, template] of Object.entries(expected[kind])) {
      const limit = recipeLimitationOf(kind, option as OptionId);
      if (!limit || !('instead' in limit)) continue;
      const base = /`kind: (.*?)`/.exec(limit.instead!)![1] as KindId;
      assert.equal(expected[base][option]?.split(' ')[0], template.split(' ')[0], `${kind} ${option}`);
    }
});

test('above its measured rate Raft stays the design, and its code is written only on request', () => {
  const project = { dependencies: [], files: new Map<string, string>() };
  const stock = { kind: 'inventory', runs: ['embedded'] };
  assert.equal(codeForDecision(decide({ ...stock, writesPerSecond: 2_000 }), project).none, undefined);
  const busy = decide({ ...stock, writesPerSecond: 50_000 });
  assert.equal(busy.recommended?.option, 'ra');
  const { files, none = '' } = codeForDecision(busy, project);
  assert.deepEqual(files, []);
  assert.match(none, /^The generated code does not fit 50,000 changes a second: it holds 2,000, or 5,000 in a short peak.*`option: ra`/);

  for (const [kind, option, nodes, most, peak] of [
    ['inventory', 'ra', 3, 2_000, 5_000],
    ['state', 'ra', 20, 200, 5_000],
    ['lock', 'ra', 3, 100, 2_500],
    ['metadata', 'followers', 30, 200, 5_000],
    ['inventory', 'raft-groups', 3, 200, 5_000],
    ['state', 'raft-groups', 30, 1_000, 25_000],
    ['state', 'raft-groups', 200, 2_000, 50_000],
  ] as const) {
    const warning = (load: Situation) =>
      codeForDecision(decide({ ...stock, kind, option, nodes, ...load }), project).notes.find(({ text }) => /does not fit/.test(text))
        ?.text ?? '';
    const what = `${kind} ${option} ${nodes}`;
    assert.equal(warning({ writesPerSecond: most }), '', what);
    assert.match(warning({ writesPerSecond: most + 1 }), /If the peak is short, answer `sustainedWrites`/, what);
    assert.equal(warning({ writesPerSecond: peak, sustainedWrites: most }), '', what);
    assert.match(warning({ writesPerSecond: peak, sustainedWrites: most + 1 }), /it holds/, what);
    assert.match(warning({ writesPerSecond: peak + 1, sustainedWrites: 1 }), /in a short peak/, what);
  }
  // The scheduler's election logs nothing for a job.
  assert.doesNotMatch(
    codeForDecision(decide({ kind: 'job', option: 'ra', writesPerSecond: 1_000 }), project)
      .notes.map(({ text }) => text)
      .join(),
    /does not fit/,
  );
});
