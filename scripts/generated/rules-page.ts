// Generates docs/rules/README.md, the index of rules.
import { describedPackages } from '../../core/libraries/functions';
import { editKindsOf } from '../../core/lint/explain';
import { labRules } from '../../core/lint/lab-rules';
import type { Rule } from '../../core/lint/rule';
import { rules } from '../../core/rules/index';
import { bullets, joinLines } from '../../core/text/markdown';
import { capitalize, joinWithAnd } from '../../core/text/words';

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
    '## Library versions',
    '',
    `The rules know ${joinWithAnd(describedPackages.map(({ name, version }) => `\`${name}\` ${version}`).sort())}.`,
    '',
    'Of newer releases, they know these changes from the release notes or the source, without a test run:',
    '',
    ...bullets([
      'libcluster 3.6: `kubernetes_ip_lookup_mode: :endpoint_slices`, and the permission that it needs.',
      '`phoenix_pubsub` 2.4: the option `sender:`.',
      '`:syn` 3.5 and 3.6: the fixed order of a resolver’s arguments, and a handler for each scope. **3.5 does not sync with 3.4**, so a rolling upgrade has two registries.',
    ]),
    'Rules about a library’s own names and options [report less](unknown-library-function.md#what-is-reported) on a newer version. The other rules assume that it behaves as before.',
    '',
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
