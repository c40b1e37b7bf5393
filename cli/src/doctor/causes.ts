/** Wraps each cause that `doctor` knows in a rule, so that report formats, `--rule` and `netsplit explain` accept its id. */
import { causeOf, hypotheses } from '../../../doctor/causes';
import type { Cause } from '../../../doctor/diagnosis';
import type { ReportedRule } from '../output/report';

export function causeRules(): readonly ReportedRule[] {
  return [...hypotheses.keys()].map((id) => {
    const cause = causeOf(id, []);
    return {
      id,
      summary: `${cause.title}.`,
      category: 'availability',
      severity: 'warning',
      triggers: {},
      check: () => [],
      page: { text: pageOf(cause), rationale: cause.why, file: 'doctor.md' },
    };
  });
}

function pageOf({ id, symptom, title, why, confirm, fix }: Cause): string {
  return `${[
    `# ${id}`,
    `${title}.`,
    why,
    '## Confirm it',
    `\`\`\`${confirm.language}\n${confirm.command}\n\`\`\``,
    `If this is the cause: ${confirm.shows}`,
    '## Fix',
    fix,
    `\`netsplit doctor\` reports this cause. \`netsplit learn --investigation ${symptom}\` lists the others of its symptom.`,
  ].join('\n\n')}\n`;
}
