/** `netsplit check` as a bundle of its own: it runs after every edit, so it loads nothing of the other commands. */

import { tuneForCheck } from '../../../host/v8-flags';
import { check } from '../commands/check';
import { runAsProcess } from '../process/run-command';

tuneForCheck();
runAsProcess(check.run, process.argv.slice(3));
