/** Contract: Netsplit leads from a symptom to its cause and fix, and records what was learned. */
import assert from 'node:assert/strict';
import path from 'node:path';
import test from 'node:test';
import { read } from '../cli/netsplit';
import { assertMentions, harbour, lazy, line, run, section, workspace } from './product';

const investigate = (symptom: string) => lazy(() => run(['learn', '--investigation', symptom], harbour));
const disagreement = investigate('nodes-disagree');
const hang = investigate('calls-hang');

/** The knowledge base after an investigation of two leaders and a gotcha were saved to it. */
const savedKnowledgeBase = lazy(async () => {
  const cwd = workspace();
  await run(['learn', harbour, '--investigation', 'duplicate-leaders', '--write'], cwd);
  await run(['learn', path.join(harbour, 'lib'), '--gotcha', 'quorum-half-is-not-majority', '--write'], cwd);
  return read(cwd, 'project-learnings.md');
});
const investigationSection = async (title: RegExp) => section(section(await savedKnowledgeBase(), /investigation/i), title);
const step = async (title: RegExp) => line(await investigationSection(/steps/i), new RegExp(`^\\d\\. \\*\\*[^*]*${title.source}`, 'i'));

test('a saved investigation describes the symptom, and asks for frequency, conditions and nodes', async () => {
  assertMentions(await investigationSection(/symptom/i), /leader/, /how often|frequency/i, /conditions/i, /nodes:/i);
});

test('an investigation lists hypotheses, each with a command to confirm it', async () => {
  const hypotheses = (await investigationSection(/hypothes/i)).split(/^#+ /m).slice(1);
  assert.ok(hypotheses.length >= 3);
  for (const hypothesis of hypotheses) assert.match(hypothesis, /```elixir/);
});

test('two leaders are traced to the election without a quorum in the project’s code', async () => {
  assertMentions(line(await investigationSection(/evidence/i), /pilot\.ex/), /line 3|:3\b/, /quorum/);
  assertMentions(await investigationSection(/root cause/i), /election/i);
});

test("an investigation shows the project's code before and after the fix", async () => {
  assertMentions(
    await investigationSection(/^fix/i),
    /before[\s\S]*div\(member_count, 2\)\n[\s\S]*after[\s\S]*div\(member_count, 2\) \+ 1/i,
  );
});

test('an investigation explains how to verify the fix in a 3/2 split and prevent a regression', async () => {
  assertMentions(await investigationSection(/verif/i), /(?:three|3).*leader.*(?:two|2)/, /regression.*(?:test|alert)/i);
});

test('step: reproduce the failure', async () => assertMentions(await step(/reproduce/), /staging/, /network|deploy/));

test('step: read the logs for nodes that went down, and why', async () => {
  assertMentions(await step(/logs/), /:nodedown\b/, /:net_kernel\.monitor_nodes\(true, \[:nodedown_reason\]\)/);
});

test('step: check connectivity and the quorum', async () => {
  assertMentions(await step(/quorum/), /\[node\(\) \| Node\.list\(\)\]/, /Node\.ping/, /div\(n, 2\) \+ 1/);
});

test('step: check leases, timeouts and clocks', async () => assertMentions(await step(/timing/), /lease/, /timeout/, /clock/));

test('step: trace one operation across nodes', async () => assertMentions(await step(/trace/), /Logger\.metadata\(trace_id/, /nodes/));

test('step: partition the nodes with iptables, and heal them', async () => {
  assertMentions(await step(/partition/), /iptables -[IA] INPUT .*-j DROP/, /iptables -D INPUT .*-j DROP/);
});

test('the calls-hang investigation shows how to cut and restore a connection with toxiproxy', async () => {
  assertMentions(await hang(), /toxiproxy-cli create/, /toxiproxy-cli toxic add/, /toxiproxy-cli toxic remove/);
});

test('the calls-hang investigation shows how to run observer from a hidden node', async () => {
  assertMentions(await hang(), /--hidden/, /Node\.connect\(/, /:observer\.start\(\)/);
});

test('the nodes-disagree investigation points to a cause in the code and explains recovery', async () => {
  assertMentions(section(await disagreement(), /evidence/i), /manifests\.ex/);
  assertMentions(section(await disagreement(), /hypothes/i), /set_master_nodes/);
});

test('the nodes-disagree investigation advises vector clocks, merging, an OR-Set and read repair', async () => {
  assertMentions(section(await disagreement(), /hypothes/i), /vector clock/i, /merge/i, /OR-Set/, /read repair/i);
});

test('the lost-increments investigation advises optimistic locking, a G-Counter and a PN-Counter', async () => {
  const text = await investigate('counter-loses-increments')();
  assertMentions(section(text, /evidence/i), /fuel\.ex/);
  assertMentions(section(text, /hypothes/i), /optimistic locking/i, /G-Counter/, /PN-Counter/);
});

test('the events-out-of-order investigation advises causal delivery with vector clocks', async () => {
  assertMentions(section(await investigate('events-out-of-order')(), /hypothes/i), /causal/i, /vector clock/i);
});

test('the expires-at-wrong-time investigation advises monotonic time and NTP monitoring', async () => {
  assertMentions(await investigate('expires-at-wrong-time')(), /berth_lease\.ex/, /monotonic/, /NTP offset/);
});

test('a fixed bug is recorded as a gotcha: the problem, wrong and correct code, and why it matters', async () => {
  const gotcha = section(await savedKnowledgeBase(), /gotchas/i);
  assertMentions(gotcha, /problem.*majority/i, /div\(member_count, 2\)\n[\s\S]*div\(member_count, 2\) \+ 1/, /why[\s\S]*two leaders/i);
});
