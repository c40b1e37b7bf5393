/** `netsplit check` as a bundle of its own: it runs after every edit, so it loads nothing of the other commands. */
import { check } from '../commands/check';
import { runAsProcess } from '../process/run-command';
import { tuneForCheck } from '../process/v8-flags';

tuneForCheck();
runAsProcess(check.run, process.argv.slice(3));
