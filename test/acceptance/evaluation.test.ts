/** Contract: the evaluation that is saved to the knowledge base has everything that a team needs to review and run the design. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { read } from '../cli/netsplit';
import { assertMentions, harbour, lazy, line, run, section, workspace } from './product';

const notes = '# Team notes\n\nDeploys happen on Tuesdays.\n';
const knowledgeBase = '.claude/project-learnings.md';

/** Saves a decision in a project that already has a knowledge base, and returns the file. */
async function save(answers: object): Promise<string> {
  const project = Object.fromEntries(['mix.exs', 'config/config.exs'].map((file) => [file, read(harbour, file)]));
  const cwd = workspace({ ...project, [knowledgeBase]: notes, 'answers.json': JSON.stringify(answers) });
  await run(['decide', '--answers', 'answers.json', '--write'], cwd);
  return read(cwd, knowledgeBase);
}

const berthAnswers = { kind: 'inventory', name: 'berths', runs: 'none', nodes: 5, disks: true };
const berths = lazy(() => save(berthAnswers));
const orders = lazy(() => save({ kind: 'cart', name: 'supply orders', runs: 'none', nodes: 4, offline: true }));

test('a decision is added to project-learnings.md, and the team’s own notes stay', async () => {
  const text = await berths();
  assert.ok(text.startsWith(notes));
  assertMentions(line(text, /decision/i), /berths/);
  assertMentions(text, /^\W*Decision.*Raft/im);
});

test("the saved decision describes the project's current state", async () => {
  assertMentions(section(await berths(), /current state/i), /harbour/i, /libcluster|:ra\b|delta_crdt/);
});

test('the saved decision states the requirements: consistency, availability, partition tolerance and scale', async () => {
  const [strict, available] = (await Promise.all([berths(), orders()])).map((text) => section(text, /requirements/i));
  assertMentions(strict, /consistency.*strong/i, /availability.*sacrifice/i, /partition tolerance/i, /scale.*\b5\b/i);
  assertMentions(available, /consistency.*eventual/i, /availability.*critical/i, /scale.*\b4\b/i);
});

test('the saved decision compares Raft and a CRDT by pros, cons and score', async () => {
  for (const text of await Promise.all([berths(), orders()]))
    for (const option of [/^Raft/, /^CRDT/])
      assertMentions(section(section(text, /options/i), option), /\bpros?\b/i, /\bcons?\b/i, /\b\d+(?:\/| of )10\b.*\w{4}/);
});

test('the saved decision justifies the recommendation by the requirements', async () => {
  assertMentions(section(await berths(), /recommendation/i), /Raft/, /strong/i, /\bCP\b/);
  assertMentions(section(await orders(), /recommendation/i), /CRDT/, /eventual/i, /\bAP\b/);
});

test('the saved decision explains the consistency levels', async () => {
  assertMentions(section(await berths(), /consistency/i), /linearizable/i, /sequential/i, /causal/i, /eventual/i, /cost/i);
});

test('the saved decision records the quorum, the state machine, and the read and write paths', async () => {
  assertMentions(section(await berths(), /quorum/i), /3 of 5/, /state machine.*Harbour\.Berths/i, /reads.*leader/i, /writes.*majority/i);
});

test("the saved decision records the cluster's setup, size and discovery", async () => {
  assertMentions(section(await berths(), /cluster config/i), /Erlang/, /5 nodes/, /discovery.*Cluster\.Strategy/i);
});

test('the saved decision covers partition behaviour, partition detection and split-brain prevention', async () => {
  const handling = section(await berths(), /partition handling/i);
  assertMentions(handling, /\bCP\b/, /detect/i, /split.brain.*majority/i);
  assertMentions(await berths(), /majority side.*available/i, /minority side.*(?:timeout|unavailable)/i);
});

test('the saved plan has implementation steps for the chosen option', async () => {
  assertMentions(section(await berths(), /implementation/i), /^2\. /m, /apply\/3|state machine/);
  assertMentions(section(await orders(), /implementation/i), /^2\. /m, /sync|neighbour/i);
});

test('the saved plan tests a partition with a drill and with iptables', async () => {
  for (const text of await Promise.all([berths(), orders()])) assertMentions(section(text, /testing/i), /netsplit drill/, /iptables/);
});

test('the saved plan lists what to monitor and when to alert', async () => {
  assertMentions(section(await berths(), /monitoring/i), /alert/i, /quorum/i, /:ra\.\w+/);
  assertMentions(section(await orders(), /monitoring/i), /alert/i, /replica|DeltaCrdt/i);
});

test('the saved plan has rollback steps', async () => {
  for (const text of await Promise.all([berths(), orders()])) assertMentions(section(text, /rollback/i), /^1\. /m, /export|copy|previous/i);
});

test('the saved decision shows the configuration and common operations as code', async () => {
  assertMentions(section(await berths(), /^configuration/i), /```elixir/, /config :ra\b/, /config :harbour\b/);
  assertMentions(section(await berths(), /operations/i), /```elixir/, /Harbour\.Berths\.reserve\(/, /Harbour\.Berths\.release\(/);
});

test('the saved decision warns of clock drift, quorum arithmetic, split brain and races', async () => {
  assertMentions(section(await berths(), /gotchas/i), /monotonic_time/, /div\(n, 2\) \+ 1/, /split.brain/i, /lost update|race/i);
});

test('the saved decision names debugging tools: observer, trace ids, node events and ping', async () => {
  assertMentions(section(await berths(), /debugging/i), /:observer\.start/, /Logger\.metadata\(trace_id/, /monitor_nodes/, /Node\.ping/);
});

test('the saved decision explains how to monitor cluster size, quorum and clock skew', async () => {
  assertMentions(await berths(), /cluster size.*Node\.list/i, /quorum.*alert.*\b3\b/i, /NTP/);
});

test('the test plan of a database design cuts the connection with toxiproxy', async () => {
  assertMentions(section(await save({ kind: 'money', runs: 'postgres' }), /testing/i), /toxiproxy-cli toxic add/);
});

test('the same evaluation is available as Markdown and as a decision record', async () => {
  const cwd = workspace({ 'answers.json': JSON.stringify(berthAnswers) });
  const formats = ['markdown', 'madr'].map((format) => run(['decide', '--answers', 'answers.json', '--format', format], cwd));
  for (const text of await Promise.all(formats)) assertMentions(text, /\bCP\b/, /3 of 5/, /CRDT/, /^#+ Monitoring/im, /^#+ Rollback/im);
});
