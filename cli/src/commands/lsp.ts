/** `netsplit lsp`: starts the language server, which is in the separate bundle `server.js`. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { Failure } from '../failure';
import { describeFlags, type Flags, helpFlag, type ParsedArguments } from '../options/arguments';
import type { ExitStatus, Host } from '../terminal/host';
import { defineCommand } from './command';

const flags: Flags = {
  stdio: { help: 'communicate over standard input and output' },
  'node-ipc': { help: 'communicate over the IPC channel of a parent Node process' },
  socket: { value: 'PORT', help: 'communicate over a socket on this port' },
  clientProcessId: { value: 'ID', help: 'exit when this process exits' },
  ...helpFlag,
};

const help = `Run the language server for an editor.

Usage: netsplit lsp --stdio

Flags:
${describeFlags(flags)}
`;

export const lsp = defineCommand({ help, flags, run });

async function run(parsed: ParsedArguments, host: Host): Promise<ExitStatus> {
  const [extra] = parsed.positionals;
  if (extra !== undefined) throw new Failure(`\`netsplit lsp\` takes no arguments, got \`${extra}\`.`);
  const ways = ['stdio', 'node-ipc', 'socket'].filter((flag) => parsed.has(flag));
  if (ways.length !== 1) throw new Failure('specify exactly one transport, such as `netsplit lsp --stdio`.');
  loadServer(host);
  return 0;
}

/** Runs `server.js` (LSP or MCP) in this process. The server parses the command line itself, and runs until its connection closes. */
export function loadServer(host: Host): void {
  const server = path.join(host.bundles, 'server.js');
  if (!existsSync(server)) throw new Failure(`the server is missing: \`${server}\` does not exist.`);
  createRequire(server)(server);
}
