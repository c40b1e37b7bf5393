/** The commands by name, and the help that lists them. */
import { formatHelpColumns } from '../options/arguments';
import { check } from './check';
import type { Command } from './command';
import { decide } from './decide';
import { doctor } from './doctor';
import { drill } from './drill';
import { explain } from './explain';
import { init } from './init';
import { learn } from './learn';
import { lsp } from './lsp';
import { mcp } from './mcp';
import { race } from './race';
import { review } from './review';
import { rules } from './rules';
import { simulate } from './simulate';
import { verify } from './verify';

export const commands: Readonly<Record<string, Command>> = {
  check,
  rules,
  explain,
  init,
  decide,
  simulate,
  review,
  doctor,
  learn,
  lsp,
  mcp,
  race,
  drill,
  verify,
};

export const help = `Netsplit finds bugs in distributed Elixir that are triggered by network partitions, clock jumps and races between nodes.

Usage: netsplit COMMAND [FLAG…]

Commands:
${formatHelpColumns(Object.entries(commands).map(([name, command]): readonly [string, string] => [name, command.summary]))}

Flags:
${formatHelpColumns([
  ['-h, --help', 'show this help; after a command, help for that command'],
  ['--version', 'show the version'],
])}

Start with \`netsplit check\`.
`;
