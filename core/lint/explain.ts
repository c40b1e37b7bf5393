/**
 * Renders a rule's documentation as Markdown, from its page and metadata. Used for hovers, SARIF, `netsplit explain` and `npm run
 * generate`.
 */

import { fencedCodeLines } from '../text/markdown';
import { pageOf } from './pages/index';
import type { Page, PageSection, ShownExample } from './pages/page';
import type { Rule } from './rule';

/** Renders the full page of a rule. `marker` is inserted between the generated header and the authored text. */
export function explain(rule: Rule, { proof, reason, sections, references }: Page = pageOf(rule), marker?: string): string {
  return `${[
    `# ${rule.id}`,
    rule.summary,
    ...(marker === undefined ? [] : [marker]),
    reason,
    ...sections.map(sectionText),
    '## Defaults',
    metadataTable(rule),
    ...(proof === undefined ? [] : [proof]),
    ...(rule.onlyInCluster && (rule.severity === 'error' || rule.severity === 'warning')
      ? [
          'If the project shows no sign of a cluster, this is reported as `info`. To declare a cluster, set `"cluster": true` in `.netsplit.json`. `netsplit check --explain-project` lists the signs.',
        ]
      : []),
    ...enableOrDisableSection(rule),
    ...(references.length > 0 ? ['## References', references.map((url) => `- <${url}>`).join('\n')] : []),
  ].join('\n\n')}\n`;
}

const sectionText = ({ title, markdown }: PageSection): string => `## ${title}\n\n${markdown}`;

const briefWordLimit = 400;

/** Renders a short page for assistants: the reason, the wrong and the right code, and each prose section that fits the word limit. */
export function explainBriefly(rule: Rule): string {
  const { reason, sections, examples } = pageOf(rule);
  const code = sections.find(({ kind }) => kind === 'excerpt')?.markdown ?? examples[0]?.withOneCorrection ?? '';
  const parts = [`${rule.id}: ${rule.summary}`, reason, code];
  const footer = `Full page: \`netsplit explain ${rule.id}\`. To suppress a finding: \`${suppressionComment(rule)}\``;
  for (const section of sections.filter(({ kind }) => kind === 'prose').map(sectionText)) {
    const words = [...parts, section, footer].join(' ').split(/\s+/);
    if (words.length < briefWordLimit) parts.push(section);
  }
  return `${[...parts, footer].join('\n\n')}\n`;
}

/** The example on the rule's page that shows reported code and its correction. */
export function correctedExampleOf(rule: Rule): ShownExample | undefined {
  const { examples } = pageOf(rule);
  const paired = examples.find(({ withOneCorrection }) => withOneCorrection !== undefined);
  // If the correction is in a different file from the finding, it is a separate example that starts with "With `path`".
  return paired ?? examples.find(({ good, markdown }) => good !== undefined && /^With `/m.test(markdown));
}

/** Why a rule matters, in the first sentence of its rationale. */
export function reasonOf({ rationale }: Pick<Page, 'rationale'>): string {
  const [paragraph = ''] = rationale.split(/\n\s*\n/);
  const [sentence = ''] = paragraph.replace(/\s+/g, ' ').split(/(?<=[.!?]) /);
  return sentence;
}

/** Returns the kinds of edit that a rule provides: `safe`, `unsafe` or `suggestion`. */
export const editKindsOf = ({ fixable, hasSuggestions }: Rule): readonly string[] => [
  ...(fixable ? [fixable] : []),
  ...(hasSuggestions ? ['suggestion'] : []),
];

function metadataTable(rule: Rule): string {
  const fix = editKindsOf(rule).join('; ').replace('safe', 'safe fix') || 'none';
  return [
    '| Category | Severity | Fix | On by default |',
    '| --- | --- | --- | --- |',
    `| ${rule.category} | ${rule.severity} | ${fix} | ${rule.strict ? 'in the strict profile' : 'yes'} |`,
  ].join('\n');
}

const codeBlock = (language: string, code: string): string => fencedCodeLines(language, code).join('\n').trimEnd();

function suppressionComment(rule: Rule): string {
  return `# netsplit:disable-for-${rule.last ? 'this-file' : 'next-line'} ${rule.id} -- why this is safe here`;
}

function enableOrDisableSection(rule: Rule): readonly string[] {
  const place = rule.last ? 'one file' : 'one line';
  const off = codeBlock('elixir', suppressionComment(rule));
  const setting = (level: string) => codeBlock('json', `{ "rules": { "${rule.id}": "${level}" } }`);
  if (rule.strict) {
    return [
      '## Turn it on',
      'Set `"profile": "strict"` in `.netsplit.json` to enable all strict rules, or enable only this one:',
      setting(rule.severity),
      `To suppress it for ${place}:`,
      off,
    ];
  }
  return ['## Turn it off', `For ${place}, with your reason:`, off, 'For the whole project, in `.netsplit.json`:', setting('off')];
}
