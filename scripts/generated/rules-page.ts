// Generates docs/rules/README.md, the index of rules.
import { editKindsOf } from '../../core/lint/explain';
import { labRules } from '../../core/lint/lab-rules';
import { retiredRules } from '../../core/lint/retired';
import type { Rule } from '../../core/lint/rule';
import { rules } from '../../core/rules/index';
import { bullets, joinLines } from '../../core/text/markdown';
import { capitalize } from '../../core/text/words';

export function rulesPage(): string {
  const categories = [...new Set(rules.map(({ category }) => category))].sort();
  return joinLines([
    '# Rules',
    '',
    'Look up what a rule finds. Its page has the reason, examples and the fix. After each rule stand its default severity and its edits.',
    'A rule marked *cluster* is lowered to `info` where nothing shows a cluster, and one marked *strict* runs only in the strict profile.',
    '[Quality](quality.md) says how often the rules are right.',
    '',
    ...categories.flatMap((name) =>
      bulletSection(capitalize(name.replace('-', ' ')), rules.filter(({ category }) => category === name).map(ruleListItem)),
    ),
    ...['race', 'drill'].flatMap((command) =>
      bulletSection(`Reported by a ${command}`, labRules.filter(({ id }) => id.startsWith(command)).map(link)),
    ),
    ...bulletSection('Retired', retiredRules.map(link)),
  ]);
}

const bulletSection = (title: string, items: readonly string[]) => [`## ${title}`, '', ...bullets(items)];

const link = ({ id }: { readonly id: string }) => `[${id}](${id}.md)`;

function ruleListItem(rule: Rule): string {
  const marks = [
    rule.severity,
    ...(rule.onlyInCluster && rule.severity !== 'info' ? ['cluster'] : []),
    ...(rule.strict ? ['strict'] : []),
    ...editKindsOf(rule).map((tier) => (tier === 'suggestion' ? tier : `${tier} fix`)),
  ];
  return `${link(rule)}: ${rule.summary} *(${marks.join(', ')})*`;
}
