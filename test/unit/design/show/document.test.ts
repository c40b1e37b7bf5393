/** Tests the Markdown written for decisions, gotchas and investigations. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { rules } from '../../../../core/rules/index';
import { decide } from '../../../../design/decide/decide';
import { readSituation } from '../../../../design/decide/situation';
import type { Situation } from '../../../../design/decide/types';
import { plainTitleOf, upsert } from '../../../../design/shared/learnings';
import { answerMarkdown } from '../../../../design/show/answer';
import { decisionSection } from '../../../../design/show/document';
import { reportOf } from '../../../../design/show/report';
import { type FindingFacts, gotchaOfFinding, gotchaOfRule, gotchasHeading, type RuleFacts } from '../../../../doctor/gotcha';
import { symptomInvestigationSection } from '../../../../doctor/investigation-markdown';
import { symptoms } from '../../../../doctor/symptoms';
import { snippet } from '../../../support/snippets';
import { storedAnswers } from '../../../support/stored-answers';

const sectionOf = (situation: Situation) => decisionSection(reportOf(decide(situation), { dependencies: [], files: new Map() }));

test('a decision section round-trips its answers, even if the name contains Markdown or markers', () => {
  const answers = { kind: 'inventory', name: 'A | B --> # `c` <d> <!-- netsplit:end -->', runs: ['redis'], nodes: 5, regions: 'unknown' };
  const { situation, errors } = readSituation(answers);
  assert.deepEqual(errors, []);
  const { text } = upsert('# Ours\r\n', sectionOf(situation));
  const [stored] = storedAnswers(text);
  assert.deepEqual(readSituation(stored?.answers), { situation, errors: [] });
  assert.match(text, /^## Distributed design: A \\\| B --\\> \\# \\`c\\` \\<d\\>/m);
  assert.equal(upsert(text, sectionOf(situation)).outcome, 'unchanged');
});

const rule: RuleFacts = {
  id: 'quorum-half-is-not-majority',
  summary: 'Half of the members is taken for a majority.',
  category: 'consistency',
  rationale: 'Even split can both pass.',
  references: [],
  examples: [
    { title: 'Half', bad: 'if votes >= div(n, 2) do\n          # ^^^\n  lead()\nend', good: 'if votes >= div(n, 2) + 1 do\n  lead()\nend' },
  ],
};

const finding: FindingFacts = {
  rule,
  message: 'Half of `n` is not a majority.',
  path: 'lib/shop/leader.ex',
  line: 12,
  before: 'if votes >= div(n, 2) do',
  after: 'if votes >= div(n, 2) + 1 do',
};

test('a gotcha shows the problem, the wrong code and the right code under the gotchas heading', () => {
  const { body } = gotchaOfFinding(finding);
  assert.match(body, /\*\*Problem\*\*: Half of `n` is not a majority\.\n\nFound in `lib\/shop\/leader\.ex`, line 12\./);
  assert.match(
    body,
    /\*\*Wrong\*\*\n\n```elixir\nif votes >= div\(n, 2\) do\n```\n\n\*\*Right\*\*\n\n```elixir\nif votes >= div\(n, 2\) \+ 1 do\n```/,
  );
  assert.match(body, /Seen as: two leaders/);
  assert.doesNotMatch(gotchaOfRule(rule).body, /\^\^/);
  assert.ok(upsert('# Learnings\n', gotchaOfRule(rule)).text.includes(`${gotchasHeading}\n\n### Half of the members`));
});

test('one backtick in a name or a path does not shift the code spans', () => {
  const bodyOf = (name: string) => sectionOf({ kind: 'counter', option: 'ra', name }).body;
  assert.match(bodyOf('Ta`lly'), /Keep Ta'lly in a Raft group with `:ra`: [^`]*\n/);
  assert.match(bodyOf('`Tally`'), /Keep `Tally` in a Raft group/);
  assert.match(gotchaOfFinding({ ...finding, path: 'lib/a`b.ex' }).body, /Found in ``lib\/a`b\.ex``, line 12/);
});

test('a picked option that fails a requirement is not called both the decision and ruled out', () => {
  const situation = { kind: 'counter', option: 'ra', disks: false };
  const summary = answerMarkdown(reportOf(decide(situation), { dependencies: [], files: new Map() }));
  assert.match(summary, /^\*\*Your choice, not recommended\*\*: .*Unmet requirement: Its members need stable names/s);
  assert.match(sectionOf(situation).body, /0\/10, with an unmet requirement\. Its members need stable names/);
});

test('an investigation ranks first the hypotheses that have findings in the project', () => {
  const symptom = symptoms.find(({ id }) => id === 'duplicate-leaders')!;
  const horde = { ...finding, rule: { ...rule, id: 'horde-quorum-with-auto-members' }, message: 'Each side keeps its quorum.' };
  assert.match(symptomInvestigationSection(symptom).body, /#### 1\. The election uses the visible nodes/);
  const { body } = symptomInvestigationSection(symptom, [horde]);
  assert.match(body, /#### 1\. Horde/);
  assert.match(body, /### Evidence\n\n- `lib\/shop\/leader\.ex`, line 12: Each side keeps its quorum\./);
  assert.match(body, /Suspected: Horde/);
  assert.match(body, /Before:\n\n```elixir\nif votes >= div\(n, 2\) do\n```\n\nAfter:/);
});

test('symptoms name rules that exist, and their code parses', async () => {
  const extract = await createExtractor();
  const ids = new Set(rules.map(({ id }) => id));
  for (const { rules: named, look, shell } of symptoms.flatMap(({ hypotheses }) => hypotheses)) {
    assert.deepEqual(
      named.filter((id) => !ids.has(id)),
      [],
    );
    if (!shell) assert.equal(extract('lib/shop.ex', look).broken, false, look);
  }
});

test('investigations name snippets that exist', () => {
  const text = symptoms.map((symptom) => symptomInvestigationSection(symptom).body).join('\n');
  const prefixes = [...text.matchAll(/snippets? `([^`]+)`(?: and `([^`]+)`)?/g)].flatMap(([, ...named]) => named.filter(Boolean));
  assert.ok(prefixes.includes('crdt-pn-counter'));
  for (const prefix of prefixes) snippet(prefix);
});

test('the title of a section in a message has no Markdown, and no link', () => {
  const lesson = gotchaOfRule({ ...rule, summary: 'A `:ra` machine reads *the* clock.' });
  assert.equal(plainTitleOf(lesson), 'A :ra machine reads *the* clock');
  assert.equal(plainTitleOf(sectionOf({ kind: 'state', design: '[a](command:b)' })), 'Distributed design: [a] (command:b)');
});
