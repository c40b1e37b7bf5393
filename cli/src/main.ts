/** All commands of the command line as one bundle. */

import { tuneForCommands } from '../../host/v8-flags';
import { dispatch } from './commands/dispatch';
import { runAsProcess } from './process/run-command';

tuneForCommands();
runAsProcess(dispatch, process.argv.slice(2));
