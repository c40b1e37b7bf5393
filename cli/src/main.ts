/** All commands of the command line. They are one bundle, because the cache that they share belongs to one compiled program. */

import { tuneForCheck, tuneForCommands } from '../../host/v8-flags';
import type { Command } from './commands/command';
import { runAsProcess } from './process/run-command';

/** The commands that analyse a whole project. They run again and again, so each initialises only its own modules. */
const analysingCommands = new Map<string, () => Promise<Command>>([
  ['check', async () => (await import('./commands/check')).check],
  ['review', async () => (await import('./commands/review')).review],
  ['doctor', async () => (await import('./commands/doctor')).doctor],
]);

const load = analysingCommands.get(process.argv[2] ?? '');
if (load) {
  tuneForCheck();
  runAsProcess(async (args, host) => (await load()).run(args, host), process.argv.slice(3));
} else {
  tuneForCommands();
  runAsProcess(async (args, host) => (await import('./commands/dispatch')).dispatch(args, host), process.argv.slice(2));
}
