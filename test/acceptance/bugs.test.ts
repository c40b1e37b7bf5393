/** Contract: Netsplit finds the classic distributed bugs, fixes them in the editor, and reviews an architecture. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test, { after } from 'node:test';
import { rangeOf, startEditor, uriOf } from '../lsp/editor';
import { inMemory } from '../lsp/in-memory';
import { assertMentions, harbour, lazy, line, run, section, simulate } from './product';

const cleanups: (() => unknown)[] = [];
after(async () => {
  for (const cleanup of cleanups) await cleanup();
});

const server = lazy(async () => {
  const lifetime = { after: (cleanup: unknown) => void cleanups.push(cleanup as () => unknown) };
  const editor = await startEditor(lifetime, inMemory, { folders: [uriOf(harbour)] });
  // Returns once the whole project has been read.
  await editor.connection.sendRequest('workspace/diagnostic', { previousResultIds: [] });
  return editor;
});

/** Opens a module of the fixture as it is on disk. Edits stay in the editor. */
async function open(name: string) {
  const editor = await server();
  const file = path.join(harbour, 'lib/harbour', name);
  const uri = uriOf(file);
  await editor.open(uri, readFileSync(file, 'utf8'));
  return { editor, uri };
}

/** Applies the first quick fix of a rule's finding, asserts that the finding is gone, and returns the new text. */
async function quickFix(name: string, rule: string): Promise<string> {
  const { editor, uri } = await open(name);
  const findings = async () => (await editor.diagnostics(uri)).filter(({ code }) => code === rule);
  const [finding, ...others] = await findings();
  assert.ok(finding, `${rule} is not reported in ${name}`);
  const [action] = await editor.codeActions(uri, finding.range, { diagnostics: [finding], only: ['quickfix'] });
  assert.ok(action, `${rule} has no quick fix`);
  await editor.apply(action);
  assert.equal((await findings()).length, others.length);
  const text = editor.textOf(uri);
  await editor.close(uri);
  return text;
}

async function hover(name: string, part: string): Promise<unknown> {
  const { editor, uri } = await open(name);
  const result = await editor.hover(uri, rangeOf(editor.textOf(uri), part).start);
  await editor.close(uri);
  return result?.contents;
}

const check = lazy(() => run(['check', '--format', 'concise', '--fail-on', 'never'], harbour));
const review = lazy(() => run(['review'], harbour));

test('split brain: the quick fix adds a majority check before a node promotes itself', async () => {
  assertMentions(await quickFix('pilot.ex', 'election-without-quorum'), /quorum\?/, /div\(cluster_size\(\), 2\) \+ 1/, /promote_self\(\)/);
});

test('clock drift: a lease on the wall clock moves to the monotonic clock', async () => {
  const fixed = await quickFix('berth_lease.ex', 'clock-wall-lease');
  assert.match(fixed, /System\.monotonic_time\(:second\) < lease/);
  assert.doesNotMatch(fixed, /system_time/);
});

test('clock drift: an interval on the wall clock moves to the monotonic clock', async () => {
  const fixed = await quickFix('crane.ex', 'clock-wall-elapsed');
  assert.match(fixed, /System\.monotonic_time\(:millisecond\) - began/);
  assert.doesNotMatch(fixed, /system_time/);
});

test('quorum: an off-by-one majority is corrected', async () => {
  assert.match(await quickFix('vote.ex', 'quorum-half-is-not-majority'), /majority = div\(member_count, 2\) \+ 1/);
});

test('quorum: the quick fix computes the majority from the configured cluster size, not the visible nodes', async () => {
  assert.match(
    await quickFix('roll_call.ex', 'quorum-from-visible-nodes'),
    /div\(configured_size\(\), 2\) \+ 1.*System\.fetch_env!\("CLUSTER_SIZE"\)/s,
  );
});

test('lost update: a get and a put become a conditional write with a retry', async () => {
  assertMentions(await quickFix('fuel.ex', 'kv-get-then-put'), /compare_and_set\(tank, level, level - litres\)/, /-> draw\(tank, litres\)/);
});

test('lost update: a counter in a CRDT gets one key per replica', async () => {
  assertMentions(await quickFix('arrivals.ex', 'crdt-read-modify-write'), /Enum\.sum/, /DeltaCrdt\.put/);
});

test('partition: the quick fix sets `majority: true` on replicated Mnesia tables', async () => {
  assert.match(await quickFix('manifests.ex', 'mnesia-no-partition-strategy'), /majority: true/);
});

test('partition: the quick fix adds a `:badrpc` clause to a remote call', async () => {
  assert.match(await quickFix('customs.ex', 'rpc-badrpc-unhandled'), /\{:badrpc, reason\} ->/);
});

test('failure detection: the quick fix matches node events that carry a reason as three-element tuples', async () => {
  assert.match(await quickFix('radio.ex', 'monitor-nodes-message-shape'), /\{:node(?:up|down), peer, \w+\}/);
});

test('Raft: a state machine that reads the clock is made deterministic', async () => {
  assert.match(await quickFix('clearances.ex', 'ra-machine-nondeterministic'), /meta\.system_time/);
});

test('a full mesh of more than 50 nodes is reported, and Partisan is advised', async () => {
  assertMentions(line(await check(), /full-mesh-too-large/), /^config\/config\.exs/, /\b75\b/, /Partisan/);
});

test('last-write-wins by wall clock is reported as data loss, and a hybrid logical clock is advised', async () => {
  assertMentions(line(await check(), /clock-wall-conflict-winner/), /tides\.ex/, /lost|lose/i, /hybrid logical clock|HLC/i);
});

test('a hover explains why a quorum is wrong', async () => {
  assertMentions(await hover('vote.ex', '>= majority'), /majorit/i, /halves|half/i);
});

test('a hover explains what a partition does to a Raft command', async () => {
  assertMentions(await hover('customs.ex', 'process_command'), /majority|quorum/i, /timeout/i);
});

test('review: names the consistency model of each component in the code', async () => {
  const model = section(await review(), /consistency/i);
  assertMentions(line(model, /:ra\b/), /\bCP\b/);
  assertMentions(line(model, /CRDT/), /\bAP\b/);
});

test('review: reads the clustering strategy and its size from the configuration', async () => {
  assertMentions(section(await review(), /clustering/i), /full.mesh/i, /libcluster/, /Epmd/, /75 nodes/);
});

test('review: lists the failure modes, with the quorum of this cluster', async () => {
  assertMentions(section(await review(), /failure/i), /\b38\b/, /partition/i, /clock/i);
});

test('review: rates the split-brain risk and points to its causes', async () => {
  assertMentions(section(await review(), /split.brain/i), /high/i, /pilot\.ex:\d/, /vote\.ex:\d/);
});

test('review: recommends what to change', async () => {
  assertMentions(section(await review(), /recommend/i), /split.brain/i, /Raft|Postgres/, /\.ex:\d/);
});

test('review: says what each side of a partition can do, and what is left afterwards', async () => {
  const sides = section(await review(), /partition/i);
  assertMentions(line(sides, /:ra\b/), /\bavailable.*unavailable/i);
  assertMentions(line(sides, /CRDT/), /writes.*writes.*merge/i);
  assertMentions(line(sides, /Mnesia/), /inconsistent|diverge/i);
});

for (const [bug, scenario] of [
  ['an election without a quorum', 'leader-by-visibility'],
  ['a quorum of half the nodes', 'half-is-a-quorum'],
  ['a lease under clock drift', 'lease-by-wall-clock'],
  ['a lost update', 'get-and-put-counter'],
] as const) {
  test(`the simulator shows the damage of ${bug}`, async () => {
    assert.equal((await simulate(scenario)).verdict.state, 'broken');
  });
}
