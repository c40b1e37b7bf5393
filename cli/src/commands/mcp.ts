/** `netsplit mcp`: starts the MCP server for coding assistants, which is in the bundle `server.js`. */
import { homedir } from 'node:os';
import path from 'node:path';
import { flags } from '../assistant/flags';
import { Failure } from '../failure';
import { describeFlags, type ParsedArguments } from '../options/arguments';
import type { ExitStatus, Host } from '../terminal/host';
import { defineCommand } from './command';
import { loadServer } from './lsp';

const help = `Run a Model Context Protocol (MCP) server for coding assistants. Its tools are check, explain_rule, review_cluster,
decide and doctor. These five read the repository's files, change nothing and run none of its code.

With --allow-run there are also race, drill and verify, which run the commands of those names: your application, its
tests, and Elixir that the assistant writes, with your permissions and without a sandbox.

Usage: netsplit mcp [FLAGS] [DIRECTORY]

DIRECTORY is the project directory (default: the working directory).

Flags:
${describeFlags(flags)}
`;

export const mcp = defineCommand({ help, flags, run });

async function run(parsed: ParsedArguments, host: Host): Promise<ExitStatus> {
  const [given = '.', extra] = parsed.positionals;
  if (extra !== undefined) throw new Failure(`\`netsplit mcp\` takes one directory, got the extra argument \`${extra}\`.`);
  const directory = path.resolve(host.cwd, given);
  // Some assistants start their servers in the home or root directory, which would take minutes to scan.
  if (directory === homedir() || directory === path.dirname(directory))
    throw new Failure(
      `\`${directory}\` is a home or root directory, not a project. Pass the project directory: \`netsplit mcp DIRECTORY\`.`,
    );
  loadServer(host);
  return 0;
}
