/** The commands of the command line: which one runs, and what it leaves as exit status. */
import { didYouMean } from '../../core/text/nearest';
import type { Command } from './commands/command';
import { commands, help } from './commands/index';
import { Failure } from './failure';
import { readTool } from './output/tool-info';
import { runAsProcess } from './process/run-command';
import { tuneForCommands } from './process/v8-flags';
import type { ExitStatus, Host } from './terminal/host';

/** What other tools call a command. */
const usualNames: ReadonlyMap<string, string> = new Map([
  ['lint', 'check'],
  ['analyze', 'check'],
  ['analyse', 'check'],
  ['scan', 'check'],
  ['fix', 'check --fix'],
  ['design', 'decide'],
  ['diagnose', 'doctor'],
  ['version', '--version'],
]);

async function run(args: readonly string[], host: Host): Promise<ExitStatus> {
  const [name, ...rest] = args;
  if (name === undefined) throw new Failure(`missing command.\n\n${help.trimEnd()}`);
  if (name === '--help' || name === '-h' || name === 'help') {
    host.stdout.write(rest[0] !== undefined && name === 'help' ? commandCalled(rest[0]).help : help);
    return 0;
  }
  if (name === '--version') {
    host.stdout.write(`${readTool(host.bundles).version}\n`);
    return 0;
  }
  if (name.startsWith('-')) throw new Failure(`unknown flag \`${name}\` before a command.${didYouMean(name, ['--help', '--version'])}`);
  return commandCalled(name).run(rest, host);
}

function commandCalled(name: string): Command {
  const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
  if (command) return command;
  const usual = usualNames.get(name);
  const meant = usual ? ` Did you mean \`${usual}\`?` : didYouMean(name, Object.keys(commands));
  throw new Failure(
    `unknown command \`${name}\`.${meant || ' Run `netsplit --help` to list the commands, or `netsplit check PATH` to lint files.'}`,
  );
}

tuneForCommands();
runAsProcess(run, process.argv.slice(2));
