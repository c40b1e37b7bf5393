/** Prepares the process for a command, and loads the bundle that has it. */
import { createRequire } from 'node:module';
import path from 'node:path';
import { keepBytecode, tuneForCheck, tuneForCommands } from '../../../host/v8-flags';
import { loadBundle } from './bytecode';
import { useRelayedInput } from './relayed-input';

const analysingCommands = ['check', 'review', 'doctor', 'decide'];

/** Returns a function that runs the command, or undefined if it runs already. Throws if the installed files are missing or damaged. */
export function loadCommand(args: readonly string[]): (() => void) | undefined {
  useRelayedInput();
  // The language server would hold the other commands' code in memory for hours. `commands.js` validates any other arguments.
  if (/^lsp --(?:stdio|node-ipc|socket[= ]\d+)(?: --clientProcessId[= ]\d+)?$/.test(args.join(' ')))
    return void createRequire(__filename)('./server.js');
  const [command = ''] = args;
  // V8 accepts bytecode only under the flags that it was saved with, so set them first.
  if (analysingCommands.includes(command)) tuneForCheck();
  else tuneForCommands();
  keepBytecode();
  const isHelp = args.includes('--help') || args.includes('-h');
  return loadBundle(path.join(__dirname, 'commands.js'), isHelp ? 'help' : command, !args.includes('--no-cache'));
}
