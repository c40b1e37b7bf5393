/** `netsplit init`: creates a starter configuration, or instructions for coding assistants. */
import path from 'node:path';
import type { Rule } from '../../../core/lint/rule';
import { rules } from '../../../core/rules/index';
import { configurationName } from '../../../core/workspace/configurations';
import { writeFile } from '../../../host/atomic-write';
import { reasonOf } from '../../../host/disk';
import { Failure } from '../failure';
import { writeAssistantInstructions } from '../init/assistant';
import { describeFlags, type Flags, helpFlag, type ParsedArguments } from '../options/arguments';
import type { ExitStatus, Host } from '../terminal/host';
import { defineCommand } from './command';

const flags: Flags = {
  assistant: {
    help: 'instead, write a skill for coding assistants, and point to it in AGENTS.md\nand an existing CLAUDE.md; edited text is kept',
  },
  ...helpFlag,
};

const help = `Create a ${configurationName} with comments in the working directory. An existing file is never changed.

Usage: netsplit init [--assistant]

Flags:
${describeFlags(flags)}
`;

export const init = defineCommand({
  help,
  flags,
  run,
});

async function run(parsed: ParsedArguments, host: Host): Promise<ExitStatus> {
  const [extra] = parsed.positionals;
  if (extra !== undefined) throw new Failure(`\`netsplit init\` takes no arguments, got \`${extra}\`. It writes to the working directory.`);
  if (parsed.has('assistant')) writeAssistantInstructions(host);
  else writeInitialConfiguration(host);
  return 0;
}

function writeInitialConfiguration(host: Host): void {
  let written: boolean;
  try {
    written = writeFile(path.join(host.cwd, configurationName), initialConfiguration(rules), 'nothing', host.cwd);
  } catch (error) {
    throw new Failure(`\`${configurationName}\` cannot be written: ${reasonOf(error)}.`);
  }
  if (!written) throw new Failure(`\`${configurationName}\` already exists.`);
  host.stdout.write(`Created ${configurationName}. All settings in it are commented out.\n`);
}

/** Returns a configuration that documents the settings in comments and changes no default. */
function initialConfiguration(known: readonly Rule[]): string {
  const width = Math.max(0, ...known.map((rule) => rule.id.length)) + 2;
  const lines = known.map((rule) => {
    const id = `"${rule.id}":`.padEnd(width + 1);
    return `    // ${id} "${rule.strict ? 'off' : rule.severity}",${' '.repeat(8 - (rule.strict ? 'off' : rule.severity).length)} // ${rule.summary}`;
  });
  return `// Netsplit configuration for this directory and its subdirectories. Globs are relative to this file.
{
  // The strict profile also reports findings that are correct but rarely worth a change.
  // "profile": "strict",

  // Hides the findings that \`netsplit check --write-baseline netsplit-baseline.json\` recorded, also in the editor.
  // "baseline": "netsplit-baseline.json",

  // Severity of a rule: "error", "warning", "info", "hint" or "off". The lines below show the defaults.
  // \`netsplit explain RULE\` explains a rule.
  "rules": {
${lines.join('\n')}
  },

  // Severities for specific files. If several entries match a file, the last one that sets a rule wins.
  "overrides": [
    // { "files": ["lib/my_app/legacy/**"], "rules": { "${known[0]?.id ?? 'some-rule'}": "off" } }
  ],

  // Your own wrappers of remote calls that handle failures and timeouts, without the arity, such as "MyApp.Remote.call".
  "rpcWrappers": [],

  // Files to skip.
  "exclude": [
    // "lib/my_app/generated/**"
  ]
}
`;
}
