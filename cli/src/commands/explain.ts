/** `netsplit explain`: prints a rule's documentation, or the syntax of race and drill files. */

import { explain as pageOf } from '../../../core/lint/explain';
import { labRule, labRules } from '../../../core/lint/lab-rules';
import { rules } from '../../../core/rules/index';
import { causeRules } from '../doctor/causes';
import { Failure } from '../failure';
import { fileSyntax } from '../lab/file-syntax';
import { describeFlags, helpFlag, type ParsedArguments } from '../options/arguments';
import { unknownRuleMessage } from '../options/rule-levels';
import type { ExitStatus, Host } from '../terminal/host';
import { coloursFor, highlightMarkdown } from '../terminal/text';
import { defineCommand } from './command';

const help = `Explain a rule: what is wrong, why it matters, examples, and how to turn it off.

Usage: netsplit explain RULE
       netsplit explain race-file|drill-file

RULE is the id of a finding of check, doctor, race or drill. race-file and drill-file show the syntax of those files.

Flags:
${describeFlags(helpFlag)}
`;

export const explain = defineCommand({ help, flags: helpFlag, run });

async function run(parsed: ParsedArguments, host: Host): Promise<ExitStatus> {
  const [id, extra] = parsed.positionals;
  if (id === undefined || extra !== undefined)
    throw new Failure('expected one rule: `netsplit explain RULE`. `netsplit rules` lists all rules.');
  const rule = rules.find((candidate) => candidate.id === id) ?? labRule(id);
  const page = fileSyntax.get(id) ?? (rule && pageOf(rule)) ?? causeRules().find((cause) => cause.id === id)?.page?.text;
  if (!page) throw new Failure(unknownRuleMessage(`explain ${id}`, id, [...rules, ...labRules, ...causeRules()]));
  host.stdout.write(highlightMarkdown(page, coloursFor(host.stdout, host.env)));
  return 0;
}
