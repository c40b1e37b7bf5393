/** Generates docs/cli.md: the commands, their shared flags and behaviour (from `cli-page.md`), and their input limits. */
import { readFileSync } from 'node:fs';
import { help } from '../../cli/src/commands/index';
import { formatNames } from '../../cli/src/format/formats';
import { flagsAndExitStatusHelp, sharedFlags } from '../../cli/src/options/shared-flags';
import { limitsSection } from './limits';

const sharedFlagsHelpPattern = /^Flags of check, doctor, race and drill:\n[\s\S]+?^Exit status: .+/m;

export function cliPage(): string {
  const shared = sharedFlags(formatNames, 'pretty; for check outside a terminal or GitHub, concise', 'warning; for doctor, info');
  return `# Command line

<!-- Written by \`npm run generate\` from scripts/generated/cli-page.ts. -->

\`netsplit COMMAND --help\` lists every flag of a command. This page has what the commands share.

${fenced(help)}

## Shared flags

${fenced(sharedFlagsHelpPattern.exec(flagsAndExitStatusHelp({}, shared))?.[0] ?? '')}

${readFileSync('scripts/generated/cli-page.md', 'utf8')}
${limitsSection()}`;
}

function fenced(text: string): string {
  return `\`\`\`text\n${text.trimEnd()}\n\`\`\``;
}
