/** Where the command line starts: what is remembered is said again, and only for everything else the commands are loaded. */
import path from 'node:path';
import { runBundle } from './bytecode';
import { recall } from './memory';

// A reader that has seen enough, such as `head`, is no failure.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
});

const program = path.join(__dirname, process.argv[2] === 'check' ? 'check.js' : 'commands.js');
const [command, ...args] = process.argv.slice(2);
const run = command === 'check' ? recall({ args, cwd: process.cwd(), env: process.env, program, stdout: process.stdout }) : undefined;
if (run) {
  for (const { to, text } of run.said) process[to].write(text);
  process.exitCode = run.status;
} else runBundle(program);
