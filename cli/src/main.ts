/** All commands of the command line as one bundle. */
import { dispatch } from './commands/dispatch';
import { runAsProcess } from './process/run-command';
import { tuneForCommands } from './process/v8-flags';

tuneForCommands();
runAsProcess(dispatch, process.argv.slice(2));
