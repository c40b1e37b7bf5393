/** The entry point of the command line. */
import { createRequire } from 'node:module';
import path from 'node:path';
import { loadBundle } from './process/bytecode';
import { restartUnderLimit } from './process/memory-limit';
import { handleOutputErrors } from './process/output-errors';
import { useRelayedInput } from './process/relayed-input';

handleOutputErrors();

if (!restartUnderLimit()) {
  useRelayedInput();
  loadCommand()?.();
}

function loadCommand(): (() => void) | undefined {
  try {
    // The language server would hold the other commands' code in memory for hours. `commands.js` validates any other arguments.
    if (/^lsp --(?:stdio|node-ipc|socket[= ]\d+)(?: --clientProcessId[= ]\d+)?$/.test(process.argv.slice(2).join(' ')))
      return void createRequire(__filename)('./server.js');
    return loadBundle(path.join(__dirname, 'commands.js'), !process.argv.includes('--no-cache'));
  } catch (error) {
    process.stderr.write(`netsplit: cannot load its code: ${(error as Error).message}. Install Netsplit again.\n`);
    process.exitCode = 2;
    return undefined;
  }
}
