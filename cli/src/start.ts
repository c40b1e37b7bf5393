/** The entry point of the command line. */
import { readBuildVersion } from './process/build-version';
import { handleOutputErrors } from './process/output-errors';

handleOutputErrors();
load()?.();

/** Returns the function that runs the command, if there is more to do. */
function load(): (() => void) | undefined {
  try {
    if (process.argv[2] === '--version') return void process.stdout.write(`${readBuildVersion(__dirname)}\n`);
    // Required only here, so that `--version` does not wait for the Node modules that it imports.
    const { loadCommand }: typeof import('./process/load-command') = require('./process/load-command');
    return loadCommand(process.argv.slice(2));
  } catch (error) {
    process.stderr.write(`netsplit: cannot load its code: ${(error as Error).message}. Install Netsplit again.\n`);
    process.exitCode = 2;
    return undefined;
  }
}
