/** A rule as Markdown: its page, with what follows from its settings. For hovers, SARIF, `netsplit explain` and `npm run generate`. */

import { fenced } from '../text/markdown';
import { pageOf } from './pages/index';
import type { Page, ShownExample } from './pages/page';
import type { Rule } from './rule';

/** Title, summary, table, rationale, examples with their carets, how to disable it, references. `marker` stands above what is written by hand. */
export function explain(rule: Rule, { proof, introduction, examples, references }: Page = pageOf(rule), marker?: string): string {
  return `${[
    `# ${rule.id}`,
    rule.summary,
    table(rule),
    ...(proof === undefined ? [] : [proof]),
    ...(rule.onlyInCluster
      ? [
          'If the project shows no sign of a cluster, this is reported as `info`. To declare a cluster, set `"cluster": true` in `.netsplit.json`. `netsplit check --explain-project` lists the signs.',
        ]
      : []),
    ...(marker === undefined ? [] : [marker]),
    introduction,
    '## Examples',
    ...examples.flatMap(({ title, markdown }) => [`### ${title}`, markdown]),
    ...switching(rule),
    ...(references.length > 0 ? ['## References', references.map((url) => `- <${url}>`).join('\n')] : []),
  ].join('\n\n')}\n`;
}

/** The page in short: why, the shortest example with its remedy, and the comment that turns the rule off. */
export function explainBriefly(rule: Rule): string {
  const { rationale, examples } = pageOf(rule);
  const remedied = examples.flatMap(({ withOneRemedy }) => withOneRemedy ?? []).sort((a, b) => a.length - b.length);
  const shown = [...remedied, ...examples.map(({ markdown }) => markdown)];
  return `${[`${rule.id}: ${rule.summary}`, rationale, ...shown.slice(0, 1), `To suppress a finding: \`${comment(rule)}\``].join('\n\n')}\n`;
}

/** The example on the rule's page that shows reported code and its correction. */
export function correctedExampleOf(rule: Rule): ShownExample | undefined {
  const { examples } = pageOf(rule);
  const paired = examples.find(({ withOneRemedy }) => withOneRemedy !== undefined);
  // A correction in another file than the finding's needs an example of its own.
  return paired ?? examples.find(({ good, markdown }) => good !== undefined && /^With `/m.test(markdown));
}

/** Why a rule matters, in the first sentence of its rationale. */
export function reasonOf({ rationale }: Pick<Page, 'rationale'>): string {
  const [paragraph = ''] = rationale.split(/\n\s*\n/);
  const [sentence = ''] = paragraph.replace(/\s+/g, ' ').split(/(?<=[.!?]) /);
  return sentence;
}

/** The tiers of edits that a rule offers. */
export const editsOf = ({ fixable, hasSuggestions }: Rule): readonly string[] => [
  ...(fixable ? [fixable] : []),
  ...(hasSuggestions ? ['suggestion'] : []),
];

function table(rule: Rule): string {
  const fix = editsOf(rule).join(', ').replace('unsafe', 'unsafe: review the result') || 'none';
  return [
    '| Category | Severity | Fix | On by default |',
    '| --- | --- | --- | --- |',
    `| ${rule.category} | ${rule.severity} | ${fix} | ${rule.strict ? 'in the strict profile' : 'yes'} |`,
  ].join('\n');
}

const block = (language: string, code: string): string => fenced(language, code).join('\n').trimEnd();

/** The comment that turns a rule off. */
function comment(rule: Rule): string {
  return `# netsplit:disable-for-${rule.last ? 'this-file' : 'next-line'} ${rule.id} -- why this is safe here`;
}

function switching(rule: Rule): readonly string[] {
  const place = rule.last ? 'one file' : 'one line';
  const off = block('elixir', comment(rule));
  const setting = (level: string) => block('json', `{ "rules": { "${rule.id}": "${level}" } }`);
  if (rule.strict) {
    return [
      '## Turn it on',
      'Set `"profile": "strict"` in `.netsplit.json` to enable all strict rules, or enable only this one:',
      setting(rule.severity),
      `To suppress it for ${place}:`,
      off,
    ];
  }
  return [
    '## Turn it off',
    `For ${place}, add a comment with the reason:`,
    off,
    'For the whole project, in `.netsplit.json`:',
    setting('off'),
  ];
}
