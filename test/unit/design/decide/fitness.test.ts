/** For any answers, the recommended option must meet the requirements. The checks use its guarantee and generated code, not its score. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { forOwnCode } from '../../../../design/decide/code-marks';
import { bestRecommendationFor, decide, irrelevantAnswers, rivalIn, useCaseOf } from '../../../../design/decide/decide';
import type { KindId } from '../../../../design/decide/ids';
import { fallbackKind, kindHint, offeredKinds } from '../../../../design/decide/kind-search';
import { kinds } from '../../../../design/decide/kinds/index';
import { missingInfrastructureFor } from '../../../../design/decide/option';
import { type Answers, questions } from '../../../../design/decide/questions';
import { optionFor, rank } from '../../../../design/decide/rank';
import { shortlist } from '../../../../design/decide/shortlist';
import { readSituation } from '../../../../design/decide/situation';
import type { ConsideredOption, Situation } from '../../../../design/decide/types';
import { tradeOffPosition } from '../../../../design/evaluate/guarantee';
import { answerMarkdown } from '../../../../design/show/answer';
import { codeForSelection, reportOf } from '../../../../design/show/report';
import { scenarioOfDecision } from '../../../../design/simulate/scenario-for';
import { randomFrom } from '../../../support/random-changes';
import { missingNames } from '../../../support/step-names';

const project = { dependencies: [], files: new Map<string, string>() };
const random = randomFrom(7);
const decisions = Object.keys(kinds).flatMap((kind) =>
  Array.from({ length: 80 }, (_, round) => {
    const answered = Object.entries(questions).filter(([id]) => id === 'runs' || random(8) <= round % 6);
    return decide({ kind, ...Object.fromEntries(answered.map(([id, { usual }]) => [id, usual[random(usual.length)]![0]])) });
  }),
);

const storageCodePattern = /def (?:put|save|update|write|change|call)\b|read_only: true/;
const lockCodePattern = /advisory|:global\.trans|"NX"|:eetcd_lock|condition_expression|Raft\.command|Owner\.call|held_until/;

/** For each kind, a pattern that its generated code must match. */
const requiredCodeByKind: Record<KindId, RegExp> = {
  inventory: /def reserve\(/,
  money: /def transfer\(/,
  data: new RegExp(`${storageCodePattern.source}|put_dynamic_repo`),
  state: storageCodePattern,
  entity: /start_child|:syn\.join|def save\(/,
  job: /Oban\.Worker|Raft\.command|send_after|send_interval|:global\./,
  leader: /advisory|:global\.|"NX"|Raft\.command|Peer\.leader\?|Supervisor\.init|send_after/,
  lock: lockCodePattern,
  'best-effort-lock': lockCodePattern,
  session: storageCodePattern,
  cart: storageCodePattern,
  presence: /Phoenix\.Presence|def (?:online|list)/,
  counter: /def (?:add|increment)\(/,
  cache: /def (?:get|fetch)\(/,
  configuration: /def (?:get|fetch|items)\b|fun_with_flags/,
  metadata: /def (?:get|fetch|lookup|call|put)\(/,
  messaging: /broadcast|pg_notify|produce/,
  events: /def (?:publish|post)\(/,
  document: /Yex\.|version/,
  files: /presigned_url|def put\(/,
  'last-seen': /def (?:put|report|update|call)\(/,
  measurements: /def (?:add|insert|record|publish)\(/,
  'rate-limit': /def (?:check|take|use|spend)\(/,
  concurrency: /def take\([\s\S]*def release\(|def join\([\s\S]*def leave\(/,
  ids: /version: 7|def next\b/,
  cluster: /libcluster|partisan/,
  idempotency: /def once\(/,
  revocation: /def revoke\([\s\S]*def revoked\?\(/,
  leaderboard: /def top\([\s\S]*def rank\(/,
  place: /def (?:join|take|reserve)\([\s\S]*def (?:leave|release)\(/,
};

function brokenRequirements(
  kind: KindId,
  answers: Answers,
  { option, guarantee: { cap, consistency, sides, service } }: ConsideredOption,
): readonly string[] {
  const isLock = kind === 'lock' || kind === 'best-effort-lock';
  const isExclusive = isLock || ['leader', 'state', 'idempotency', 'place'].includes(kind);
  const among = (...ids: readonly string[]) => ids.includes(option);
  const faults = {
    'one winner':
      (kind === 'inventory' || kind === 'money' || (isExclusive && answers.twice === 'damage')) && cap !== 'CP' && option !== 'every-node',
    coordination: option === 'every-node' && (isLock || !answers.alone),
    // For these stores, a cart's client is told to queue its changes.
    'offline writes':
      answers.offline && !(kind === 'cart' && among('postgres', 'key-value', 'redis')) && cap === 'CP' && sides?.minority.writes === 'fail',
    'no service': answers.runs?.includes('embedded') && service !== undefined && !['the source', 'the file’s host'].includes(service),
    'no disks': answers.disks === false && among('ra', 'khepri', 'mnesia', 'raft-groups', 'followers'),
    durability: answers.survives && among('local-cache', 'pubsub', 'presence', 'syn', 'counters-per-node', 'share-per-node'),
    freshness: answers.late === 'now' && among('local-cache', 'pubsub-cache', 'polling', 'read-replicas', 'delta-crdt', 'batches'),
    purging: kind === 'cache' && answers.purge && (among('local-cache', 'pubsub') || (among('pubsub-cache') && answers.network === 'none')),
    numbering: kind === 'ids' && !['time', '64-bit'].includes(answers.numbering!) && consistency !== 'linearizable',
    'across requests':
      isLock && !['moment', 'job', 'process'].includes(answers.held!) && among('postgres-lock', 'global', 'hash-ring', 'log'),
    'freed after a crash': (isLock || (kind === 'concurrency' && answers.held !== 'indefinitely')) && among('postgres'),
    'no expiry': kind === 'inventory' && answers.held === 'indefinitely' && among('claim', 'redis'),
  };
  return Object.entries(faults).flatMap(([requirement, isBroken]) => (isBroken ? [requirement] : []));
}

test('the recommended option and the runner-up meet the requirements, and the code does what the kind needs', () => {
  const faults = new Set<string>();
  const sound = decisions.filter(({ nothingFits }) => !nothingFits);
  assert.deepEqual([...new Set(sound.map(({ situation }) => situation.kind))], Object.keys(kinds));
  for (const decision of sound) {
    const { kind, answers } = useCaseOf(decision.situation)!;
    for (const one of [decision.recommended, rivalIn(decision)])
      if (one) for (const requirement of brokenRequirements(kind, answers, one)) faults.add(`${kind}: ${one.option} breaks ${requirement}`);
    const { files, notes, none, dependencies } = codeForSelection(decision, project);
    const where = JSON.stringify(decision.situation);
    assert.doesNotMatch(JSON.stringify(notes), /starting point/, where);
    assert.equal(files.length === 0, none !== undefined, where);
    if (answers.runs?.includes('embedded')) assert.doesNotMatch(dependencies.map(({ name }) => name).join(), /ecto|redix/, where);
    if (none) continue;
    const code = files.filter(({ path }) => !path.startsWith('test/')).map(({ text }) => text.replace(/@moduledoc """[\s\S]*?"""/, ''));
    if (!requiredCodeByKind[kind].test(code.join(''))) faults.add(`${kind}: the code of ${decision.recommended?.option}`);
  }
  assert.deepEqual([...faults], []);
});

test('if no option fits, there is no code or runner-up, and each proposed relaxation leads to the promised option', () => {
  const unfit = decisions.filter(({ nothingFits }) => nothingFits);
  assert.ok(unfit.length > 100);
  for (const decision of unfit) {
    const where = JSON.stringify(decision.situation);
    assert.deepEqual([codeForSelection(decision, project).files, rivalIn(decision)], [[], undefined], where);
    assert.ok(decision.nothingFits!.relax.length > 0, where);
    for (const { answers, option, score } of decision.nothingFits!.relax) {
      const { situation, errors } = readSituation({ ...decision.situation, ...answers });
      const { recommended, nothingFits } = decide(situation);
      assert.deepEqual([errors, nothingFits, recommended?.option, recommended?.score], [[], undefined, option, score], where);
    }
  }
});

const screenFor = (situation: Situation) => answerMarkdown(reportOf(decide(situation), project));

test('a lock without a service or disks lists relaxations, and shows steps only once an option is picked', () => {
  const lock = { kind: 'lock', runs: ['embedded'], disks: false };
  assert.match(screenFor(lock), /Nothing fits[\s\S]*If nodes keep their names and disks: Raft[\s\S]*If you run Postgres: Lock in Postgres/);
  assert.doesNotMatch(screenFor(lock), /Steps|Runner-up|defmodule|```/);
  assert.match(screenFor({ ...lock, option: decide(lock).recommended!.option }), /Not recommended[\s\S]*Steps/);
});

test('both `twice: refused` and `twice: harmless` are proposed as relaxations', () => {
  const { nothingFits } = decide({ kind: 'rate-limit', runs: ['embedded'], twice: 'damage', late: 'now' });
  assert.deepEqual(
    nothingFits?.relax.flatMap(({ answers }) => answers.twice ?? []),
    ['refused', 'harmless'],
  );
});

test('the multi-region answer explains when neither Raft nor Partisan is needed', () => {
  assert.match(screenFor({ kind: 'cluster', regions: true }), /Multi-Raft[\s\S]*Only strongly consistent state needs Raft.*plain mesh/);
});

test('kind search matches synonyms, and falls back to the general questions', () => {
  const words = {
    offline: 'cart',
    'offline cart': 'cart',
    Raft: 'state',
    CRDT: 'state',
    singleton: 'leader',
    cron: 'job',
    webhook: 'idempotency',
    JWT: 'revocation',
    ranking: 'leaderboard',
    ULID: 'ids',
    purge: 'cache',
    lobby: 'place',
    'best effort lock': 'best-effort-lock',
    lock: 'lock',
    leader: 'leader',
    leaders: 'leader',
    leaderb: 'leaderboard',
    'nightly invoice': 'job',
    'invoice numbers': 'ids',
    invoices: 'money',
    'locker slots': 'inventory',
    'caching of prices': 'cache',
    'login attempts': 'rate-limit',
    'concurrent uploads': 'concurrency',
    'chat rooms': 'messaging',
    ...Object.fromEntries(Object.entries(kinds).flatMap(([id, { text }]) => [id, text].map((name) => [name, id]))),
  };
  for (const [word, kind] of Object.entries(words)) assert.equal(offeredKinds(word)[0]?.id, kind, word);
  assert.deepEqual(offeredKinds('qqq'), [fallbackKind]);
  assert.match(kindHint('webhook'), /`idempotency`.*`state` asks the general questions/);
});

const mainFile = (situation: Situation) => codeForSelection(decide(situation), project).files[0]?.text ?? '';

test('in-memory ring copies fit state that must survive a rolling deploy of two nodes, but not a full stop', () => {
  const games = { kind: 'entity', runs: ['none'], nodes: 2, survives: true, disks: false };
  assert.deepEqual([decide(games).recommended?.option, decide(games).nothingFits], ['ring-copies', undefined]);
  for (const other of [{ rolling: false }, { nodes: 1 }, { lives: 'always' }]) assert.ok(decide({ ...games, ...other }).nothingFits);
});

test('a generated cache serves stale copies during an outage if required, and is sized for all entries', () => {
  for (const network of ['none', 'private'])
    assert.match(mainFile({ kind: 'cache', network, outage: true, count: 200_000 }), /serving the last copy.*\{200_000 \* 2,/s);
  assert.match(mainFile({ kind: 'cache', count: 250_000 }), /\{250_000,/);
});

test('an ordered concurrency limit generates a waiting queue', () => {
  assert.match(mainFile({ kind: 'concurrency', runs: ['postgres', 'redis'], ordered: true }), /:waiting/);
});

test('on-demand pinned processes are registered with :syn, not placed on a hash ring', () => {
  const pools = { kind: 'entity', lives: 'on-demand-pinned', nodes: 6, count: 100_000 };
  assert.match(mainFile(pools), /start_child.*:via, :syn/s);
});

test('a short lock stays a Postgres lock under high load, since a claim costs more', () => {
  assert.equal(decide({ kind: 'lock', writesPerSecond: 10_000 }).recommended?.option, 'postgres-lock');
});

test('withoutEffect lists exactly the answers that have no effect', () => {
  assert.deepEqual(irrelevantAnswers({ kind: 'concurrency', ordered: true, twice: 'damage', purge: true }), ['purge']);
});

test('steps mention only code that is generated, or that they first tell the user to write', () => {
  const faults = new Set<string>();
  const seen = new Set<string>();
  const single = Object.entries(questions).flatMap(([id, { usual }]) => usual.map(([value]) => ({ [id]: value })));
  const situations = Object.entries(kinds).flatMap(([kind, { normal }]) =>
    single
      .filter((answer) => Object.keys(answer).some((id) => id in normal || id === 'network'))
      .map((answer): Situation => ({ kind, ...answer })),
  );
  for (const situation of [...situations, ...decisions.map((decision) => decision.situation)]) {
    const use = useCaseOf(situation)!;
    for (const [place, ranked] of rank(use).entries()) {
      const option = optionFor(kinds[use.kind], ranked.option, use.answers);
      const variant = String([
        use.kind,
        ranked.option,
        place === 0,
        option.recipe,
        option.steps,
        missingInfrastructureFor(option, use.answers),
      ]);
      if (seen.has(variant)) continue;
      seen.add(variant);
      const recommended = bestRecommendationFor(use, ranked);
      const decision = { situation, recommended, ...(place > 0 && { chosen: { ...recommended } }), others: [], assumed: [] };
      const code = codeForSelection(decision, project);
      const selected = code.files.length > 0 ? recommended : reportOf(decision, project).selected;
      const steps = selected.steps.join(' ');
      const base = /^Generate .*?`kind: (.*?)`/.exec(steps)?.[1];
      // Drop the random `held` answer: it does not apply to a leader, but would select another recipe for the underlying lock.
      const generated = base
        ? codeForSelection(decide({ ...situation, held: undefined, kind: base, option: ranked.option }), project)
        : code;
      const toWrite = /^Write `.*?` yourself.*?\./.exec(steps)?.[0] ?? '';
      const lacks = (what: string) => faults.add(`${use.kind}, ${ranked.option}: ${what}`);
      // Only a marked phrase is reworded for a design without code.
      if (option.steps.some((step) => /\bgenerated\b/.test(forOwnCode(step)))) lacks('a mark');
      if (generated.files.length === 0 && /\bgenerated\b|^Generate /.test(steps)) lacks('code');
      for (const name of missingNames(selected.steps, generated)) if (!toWrite.includes(name)) lacks(name);
    }
  }
  assert.deepEqual([...faults], []);
});

test('the answer explains why well-known alternatives were not recommended', () => {
  assert.match(screenFor({ kind: 'presence', count: 500_000 }), /Why not .*Presence.*500,000/);
  for (const kind of ['entity', 'leader'])
    for (const name of [/Why not .*Horde/, /Why not .*:global/]) assert.match(screenFor({ kind }), name);
  for (const kind of Object.keys(kinds).filter((id) => id !== 'cluster'))
    assert.match(screenFor({ kind, runs: ['postgres', 'redis'] }), /^\*\*(?:Score|Runner-up|Why not).*Redis/m, kind);
});

test('multiple regions penalise Postgres and Redis equally', () => {
  for (const kind of ['presence', 'concurrency', 'best-effort-lock', 'lock', 'place', 'leaderboard', 'leader', 'job', 'idempotency']) {
    const situation = { kind, runs: ['postgres', 'redis'], network: 'none', twice: 'refused' };
    const { recommended, others } = decide({ ...situation, regions: true });
    if (recommended?.guarantee.service === undefined) continue;
    assert.equal(recommended.option, decide(situation).recommended?.option, kind);
    for (const { why } of others) assert.doesNotMatch(why, /another region/, kind);
  }
  assert.equal(decide({ kind: 'presence', count: 500_000, regions: true }).nothingFits, undefined);
});

test('a table that would grow to billions of rows is the first warning', () => {
  const keys = { kind: 'idempotency', writesPerSecond: 2_000 };
  assert.match(decide(keys).recommended!.watch[0]!, /30 days of retention \(assumed\) give up to 5\.2 billion rows/);
  for (const small of [{ ...keys, days: 1 }, { ...keys, kind: 'data', days: 30 }, { kind: 'money' }])
    assert.doesNotMatch(screenFor(small), /billion/);
});

test("idempotency asks about external side effects, and keeps them out of the key's transaction", () => {
  const keys = { kind: 'idempotency', runs: ['postgres', 'redis'] };
  assert.equal(decide(keys).next?.id, 'external');
  assert.match(screenFor({ ...keys, external: true }), /only inserts a job/);
  assert.equal(decide({ ...keys, external: true, twice: 'refused' }).recommended?.option, 'redis');
});

test('the trade-off picture omits poor fits except Raft and the CRDT, and places Mnesia apart from Khepri', () => {
  const decision = decide({ kind: 'inventory' });
  assert.deepEqual(
    shortlist(decision).map(({ option }) => option),
    ['postgres', 'claim', 'ra', 'delta-crdt'],
  );
  const position = (id: string) => tradeOffPosition(decision.others.find(({ option }) => option === id)!.guarantee);
  assert.notEqual(position('mnesia'), position('khepri'));
});

test('every decision except `cluster` has a simulation scenario', () => {
  for (const decision of decisions)
    assert.ok(decision.situation.kind === 'cluster' || scenarioOfDecision(decision), decision.situation.kind);
  assert.equal(scenarioOfDecision(decide({ kind: 'inventory', held: 'minutes' }))?.way, 'claim');
});

test('a CRDT holds fewer entries on more nodes, and the default cart states both limits', () => {
  const cart = { kind: 'cart', runs: ['none'] };
  for (const [nodes, most] of [
    [5, 20_000],
    [6, 4_000],
    [20, 4_000],
  ] as const) {
    const isCrdt = (count: number) => decide({ ...cart, nodes, count }).recommended?.option === 'delta-crdt';
    assert.deepEqual([isCrdt(most), isCrdt(most + 1)], [true, false], `${nodes} nodes`);
  }
  const summary = answerMarkdown(reportOf(decide(cart), project));
  assert.match(summary, /20 nodes, 20,000 entries in all \(4,000 above 5 nodes\)/);
  assert.doesNotMatch(summary, /needless/);
});
