// docs/rules/README.md
import { editsOf } from '../../core/lint/explain';
import { labRules } from '../../core/lint/lab-rules';
import { retiredRules } from '../../core/lint/retired';
import { rules } from '../../core/rules/index';

export function rulesPage(): string {
  const reportedBy = (command: string) =>
    `Reported by \`netsplit ${command}\`: ${links(labRules.filter(({ id }) => id.startsWith(command)))}.\n\n`;
  return `# Rules\n\n${table()}\n\n${['race', 'drill'].map(reportedBy).join('')}Retired: ${links(retiredRules)}.\n`;
}

function links(listed: readonly { readonly id: string }[]): string {
  return listed.map(({ id }) => `[${id}](${id}.md)`).join(', ');
}

/** The rules, as Markdown. */
function table(): string {
  const rows = rules.map((rule) => {
    const severity = `${rule.severity}${rule.onlyInCluster ? ', info without a cluster' : ''}${rule.strict ? ', strict profile' : ''}`;
    return `| [${rule.id}](${rule.id}.md) | ${rule.summary} | ${rule.category} | ${severity} | ${editsOf(rule).join(', ')} |`;
  });
  return ['| Rule | Finds | Category | Severity | Fix |', '| --- | --- | --- | --- | --- |', ...rows].join('\n');
}
