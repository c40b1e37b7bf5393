/** docs/cli.md: what the commands share, from `cli-page.md`, then the help of each. */
import { readFileSync } from 'node:fs';
import { commands, help } from '../../cli/src/commands/index';
import { formatNames } from '../../cli/src/format/formats';
import { flagsAndStatus, sharedFlags } from '../../cli/src/options/shared-flags';

/** It stands once on the page, with the defaults of all four commands. */
const sharedPart = /^Flags of check, doctor, race and drill:\n[\s\S]+?^Exit status: .+\n\n/m;

export function cliPage(): string {
  const names = Object.keys(commands).map((name) => `[${name}](#netsplit-${name})`);
  const sections = Object.entries(commands).map(([name, command]) => {
    const link = sharedPart.test(command.help) ? '\n\nIt also takes [the shared flags](#shared-flags).' : '';
    return `## netsplit ${name}\n\n${fenced(command.help.replace(sharedPart, ''))}${link}`;
  });
  const shared = sharedFlags(formatNames, 'pretty; for check outside a terminal or GitHub, concise', 'warning; for doctor, info');
  const flags = fenced(sharedPart.exec(`${flagsAndStatus({}, shared)}\n\n`)?.[0] ?? '');
  return `# Command line

<!-- Written by \`npm run generate\` from the help in cli/src and from scripts/generated/cli-page.md. -->

Look up a command or a flag here, or with \`netsplit COMMAND --help\`. To get started, read [Find and fix](check.md).

${names.join(' · ')}

${[fenced(help), '## Shared flags', flags, readFileSync('scripts/generated/cli-page.md', 'utf8').trimEnd(), ...sections].join('\n\n')}
`;
}

function fenced(text: string): string {
  return `\`\`\`text\n${text.trimEnd()}\n\`\`\``;
}
