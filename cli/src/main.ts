/** All commands of the command line. They are one bundle, because the cache that they share belongs to one compiled program. */
import { dispatch } from './commands/dispatch';
import { runAsProcess } from './process/run-command';

runAsProcess(dispatch, process.argv.slice(2));
