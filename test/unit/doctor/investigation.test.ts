/** Tests the grouping of nodes by connectivity, placeholders in diagnostic commands, and saved investigations. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import test from 'node:test';
import * as fc from 'fast-check';
import { marked } from 'marked';
import { sectionsOf, upsert } from '../../../design/shared/learnings';
import { connectionsOf, describeView } from '../../../doctor/connections';
import { investigateDiagnosis } from '../../../doctor/investigation';
import { investigationSection, symptomInvestigationSection } from '../../../doctor/investigation-markdown';
import { placeholderNames, splitAtPlaceholders } from '../../../doctor/placeholders';
import { probeScript } from '../../../doctor/probe/script';
import { probeCommands, withProbeScript } from '../../../doctor/probe-commands';
import { symptoms } from '../../../doctor/symptoms';
import { cause, cluster, markup, withMarkup } from '../../support/diagnoses';
import { storedAnswers } from '../../support/stored-answers';

test("each node's view of the cluster can be reconstructed from its group", async () => {
  const sides = fc.array(fc.integer({ min: 0, max: 4 }), { minLength: 1, maxLength: 14 });
  await fc.assert(
    fc.property(sides, fc.array(fc.tuple(fc.nat(13), fc.nat(13)), { maxLength: 3 }), (side, flipped) => {
      // Nodes on side 3 are isolated, and nodes on side 4 do not answer.
      const isFlipped = (from: number, to: number) => flipped.some(([a, b]) => a === from && b === to);
      const nodes = cluster(side.length, (from, to) =>
        side[from] === 4 ? undefined : (side[from] === side[to] && side[from] !== 3) !== isFlipped(from, to),
      );
      const { groups, sees } = connectionsOf(nodes);
      assert.equal(groups.flatMap((group) => group.nodes).length, nodes.length);
      for (const from of groups) {
        for (const node of from.nodes) {
          const visible = groups.filter((to) => (to === from ? from.meshed : sees(from, to))).flatMap((to) => to.nodes);
          const names = visible.filter((other) => other !== node).map(({ name }) => name);
          assert.deepEqual(from.answered ? names.sort() : undefined, node.sees && [...node.sees].sort());
        }
      }
    }),
    { seed: 1, numRuns: 200 },
  );
});

test("a node known only from other nodes' views has an unknown view and unconfirmed links", () => {
  const connections = connectionsOf([{ name: 'a@x', sees: ['b@x', 'c@x'], notes: [] }]);
  assert.deepEqual(
    connections.links.map(({ state }) => state),
    ['unconfirmed', 'unconfirmed'],
  );
  assert.deepEqual(
    connections.groups.map((group) => describeView(group, connections, ({ nodes }) => nodes[0]?.name ?? '')),
    ['Sees every other node.', 'View unknown. Seen by a@x.', 'View unknown. Seen by a@x.'],
  );
});

test('no investigation contains example names such as MyApp', () => {
  for (const symptom of symptoms)
    assert.doesNotMatch(symptomInvestigationSection(symptom).body, /MyApp|my[_-]app|\bapp@|bin\/app\b/, symptom.id);
});

test('placeholders are marked, and variables of the shell are not', () => {
  const marks = (code: string) => splitAtPlaceholders(code).filter((_, index) => index % 2 === 1);
  assert.deepEqual(marks('Node.connect(:"YOUR_APP@HOST") --cookie COOKIE -s PEER_IP'), ['YOUR_APP', 'HOST', 'COOKIE', 'PEER_IP']);
  assert.deepEqual(marks(placeholderNames.join(' ')), placeholderNames);
  assert.deepEqual(marks('PORT=4000 echo $HOST $RELEASE_COOKIE'), []);
});

test('a saved diagnosis has every part of a bug investigation, also without a cause', () => {
  const saved = (causes: readonly (typeof cause)[]) =>
    investigationSection(investigateDiagnosis({ source: 'log', causes, unknown: [] }, 'app.log', {})).body;
  for (const body of [saved([cause]), saved([])]) {
    assert.match(
      body,
      /### Symptoms[\s\S]*how often[\s\S]*Conditions[\s\S]*Affected nodes[\s\S]*### Hypotheses[\s\S]*### Evidence[\s\S]*### Root cause[\s\S]*### Fix[\s\S]*Before:[\s\S]*After:[\s\S]*### Verification[\s\S]*Test the fix[\s\S]*Prevent a regression/,
    );
  }
  assert.match(saved([cause]), /line 4 of the log, and 11 more like it\n\n {2}```text\n {2}\*\* Connection attempt/);
  assert.match(saved([cause]), /Suspected: The nodes have different cookies\. Confirmed by: _to be completed_/);
  assert.doesNotMatch(saved([]), /Suspected: /);
});

test('log text is escaped in the saved Markdown, and cannot forge a knowledge base section', () => {
  const section = investigationSection(investigateDiagnosis(withMarkup, markup.join(' '), {}));
  const code: string[] = [];
  marked.walkTokens(marked.lexer(`${section.heading}\n\n${section.body}`), (token) => {
    assert.ok(!['html', 'link', 'image', 'table'].includes(token.type), token.raw);
    if (token.type === 'code') code.push(token.text);
    if (token.type === 'heading' || (token.type === 'text' && !token.tokens))
      assert.doesNotMatch(token.text, /Heading|example\.test|bold|cart/);
  });
  for (const text of markup.slice(0, 4)) assert.ok(code.includes(text), text);
  const { text } = upsert('', section);
  assert.deepEqual(
    sectionsOf(text).map(({ id, intact }) => [id, intact]),
    [[section.id, true]],
  );
  assert.deepEqual(storedAnswers(text), []);
});

test('a secret in the project’s code is masked in the excerpt, and other code is not', () => {
  const symptom = symptoms.find(({ id }) => id === 'duplicate-leaders') ?? assert.fail();
  const rule = { id: 'election-without-quorum', summary: '', category: '', rationale: '', references: [], examples: [] };
  const saved = (path: string, before: string) =>
    symptomInvestigationSection(symptom, [{ rule, message: 'Found.', path, line: 1, before, after: before }]).body;
  assert.doesNotMatch(saved('rel/vm.args.eex', '-name shop\n-setcookie hunter2'), /hunter2/);
  const elixir = saved('lib/shop.ex', 'Node.set_cookie(:hunter2)\nconnect(password: "hunter2")\n%{state | token: token}');
  assert.doesNotMatch(elixir, /hunter2/);
  assert.match(elixir, /token: token/);
});

test('the probe script survives shell quoting in every probe command', () => {
  for (const { command } of probeCommands('shop')) {
    // `set` keeps the words of the command without running it. Fly splits its last word again.
    const split = command.startsWith('fly') ? 'for last; do :; done; eval "set -- $last"; ' : '';
    const line = withProbeScript(`set -- ${command}; ${split}for last; do :; done; printf %s "$last"`, probeScript);
    assert.equal(execFileSync('sh', ['-c', line], { encoding: 'utf8' }), probeScript, command);
  }
  assert.equal(probeCommands('two words')[0]?.command, 'bin/APP rpc "$PROBE"');
});
