/** A gotcha: an entry for the knowledge base that says what was wrong, what is right, and why it matters. Made from a finding or from a rule alone. */

import type { FindingFacts, RuleFacts } from '../core/lint/evidence';
import { codeSpan, escapeMarkdown, fencedCodeLines, joinLines, languageOf, links } from '../core/text/markdown';
import { lowercaseFirst } from '../core/text/words';
import { type Section, slug } from '../design/shared/learnings';
import { symptomsOfRule } from './symptoms';

export type { FindingFacts, RuleFacts };

/** The parent heading of all gotchas in the knowledge base. */
export const gotchasHeading = '## Distributed Systems Gotchas';

/** The entry for a finding. */
export function gotchaOfFinding(finding: FindingFacts): Section {
  const { rule, message, path, line, before, after } = finding;
  return gotchaSection(
    rule,
    [`**Problem**: ${message}`, '', `Found in ${codeSpan(path)}, line ${line}.`, ''],
    before,
    after ?? goodExample(rule, path),
    path,
  );
}

/** The entry for a rule, with its first example. */
export function gotchaOfRule(rule: RuleFacts): Section {
  const bad = rule.examples.find((example) => example.bad !== undefined);
  return gotchaSection(
    rule,
    [`**Problem**: ${rule.summary}`, ''],
    withoutCarets(bad?.bad ?? ''),
    bad?.good ?? goodExample(rule, bad?.path),
    bad?.path,
  );
}

/** Dedents example code and removes its `# ^^^` marker lines. */
export function withoutCarets(code: string): string {
  return outdented(code)
    .split('\n')
    .filter((line) => !/^\s*#\s*\^+\s*$/.test(line))
    .join('\n');
}

function gotchaSection(
  rule: RuleFacts,
  problem: readonly string[],
  wrong: string,
  right: string | undefined,
  path: string | undefined,
): Section {
  const language = languageOf(path);
  const symptoms = symptomsOfRule(rule.id).map((symptom) => lowercaseFirst(symptom.title));
  return {
    id: `gotcha/${slug(rule.id)}`,
    heading: `### ${escapeMarkdown(rule.summary.replace(/\.$/, ''))}`,
    parent: gotchasHeading,
    body: joinLines([
      ...problem,
      ...(wrong.trim() === '' ? [] : ['**Wrong**', '', ...fencedCodeLines(language, withoutCarets(wrong))]),
      ...(right === undefined || right.trim() === '' ? [] : ['**Right**', '', ...fencedCodeLines(language, withoutCarets(right))]),
      `**Why it matters** (${rule.category})`,
      '',
      outdented(rule.rationale),
      '',
      ...(symptoms.length === 0 ? [] : [`Seen as: ${symptoms.join('; ')}.`, '']),
      `Rule \`${rule.id}\` looks for it.`,
      '',
      ...links(rule.references),
    ]),
  };
}

/** Returns the rule's first correct example in the language of `path`, or in Elixir if `path` is undefined. */
export function goodExample(rule: RuleFacts, path: string | undefined): string | undefined {
  return rule.examples.find((example) => example.good !== undefined && languageOf(example.path) === languageOf(path))?.good;
}

/** Text without blank lines at its ends and without the indentation that all its lines share. */
export function outdented(text: string): string {
  const lines = text
    .replace(/\r\n?/g, '\n')
    .replace(/^(?:[ \t]*\n)+/, '')
    .trimEnd()
    .split('\n');
  const indents = lines.filter((line) => line.trim() !== '').map((line) => /^ */.exec(line)?.[0].length ?? 0);
  const common = indents.length === 0 ? 0 : Math.min(...indents);
  return lines.map((line) => line.slice(common).trimEnd()).join('\n');
}
