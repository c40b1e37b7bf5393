/** Where the command line starts. `check` has a bundle of its own, which loads faster. */
import path from 'node:path';
import { runBundle } from './process/bytecode';
import { restartUnderLimit } from './process/memory-limit';
import { watchOutput } from './process/output-errors';
import { useRelayedInput } from './process/relayed-input';

watchOutput();

if (!restartUnderLimit()) {
  useRelayedInput();
  runBundle(path.join(__dirname, process.argv[2] === 'check' ? 'check.js' : 'commands.js'));
}
