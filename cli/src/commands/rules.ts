/** `netsplit rules`: lists the lint rules. */

import { editKindsOf } from '../../../core/lint/explain';
import { pageOf } from '../../../core/lint/pages/index';
import { rules as all } from '../../../core/rules/index';
import { Failure } from '../failure';
import { severityColour } from '../format/severity-colour';
import { describeFlags, type Flags, formatOf, helpFlag, type ParsedArguments } from '../options/arguments';
import type { ToolInfo } from '../output/report';
import { readToolInfo } from '../output/tool-info';
import type { ExitStatus, Host } from '../terminal/host';
import { type Colours, coloursFor } from '../terminal/text';
import { defineCommand } from './command';

const flags: Flags = { format: { value: 'FORMAT', help: 'text or json (default: text)' }, ...helpFlag };

const help = `List the rules, with severity, category, what each finds, and whether it has a fix.

Usage: netsplit rules [FLAG…]

Flags:
${describeFlags(flags)}
`;

export const rules = defineCommand({ help, flags, run });

async function run(parsed: ParsedArguments, host: Host): Promise<ExitStatus> {
  const [extra] = parsed.positionals;
  if (extra !== undefined)
    throw new Failure(`\`netsplit rules\` takes no arguments, got \`${extra}\`. For one rule: \`netsplit explain ${extra}\`.`);
  const format = formatOf(parsed, ['text', 'json'], 'text');
  host.stdout.write(format === 'json' ? asJson(readToolInfo(host.bundles)) : asText(coloursFor(host.stdout, host.env)));
  return 0;
}

function asJson(tool: ToolInfo): string {
  const entries = all.map((rule) => ({
    id: rule.id,
    summary: rule.summary,
    category: rule.category,
    severity: rule.severity,
    enabled: rule.strict !== true,
    ...(rule.onlyInCluster && { onlyInCluster: true }),
    ...(rule.fixable && { fix: rule.fixable }),
    ...(rule.hasSuggestions && { suggestions: true }),
    references: pageOf(rule).references,
    help: tool.pageOf(rule),
  }));
  return `${JSON.stringify({ version: 1, rules: entries }, null, 2)}\n`;
}

function asText(colours: Colours): string {
  const width = Math.max(...all.map((rule) => rule.id.length));
  return all
    .map((rule) => {
      const level = rule.strict ? colours.dim('strict ') : severityColour(colours, rule.severity)(rule.severity.padEnd('warning'.length));
      const edits = editKindsOf(rule).join(', ');
      const fix = edits ? colours.dim(` (fix: ${edits})`) : '';
      return `${colours.bold(rule.id.padEnd(width))}  ${level}  ${rule.category.padEnd('partition-tolerance'.length)}  ${rule.summary}${fix}\n`;
    })
    .join('');
}
