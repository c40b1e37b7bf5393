/** Runs the command that the first argument names, or reports a missing or unknown command. */
import { didYouMean } from '../../../core/text/nearest';
import { Failure } from '../failure';
import { readBuildVersion } from '../process/build-version';
import type { ExitStatus, Host } from '../terminal/host';
import type { Command } from './command';
import { commands, help } from './index';

/** Maps other tools' command names to Netsplit's, for "Did you mean …?". */
const commandSynonyms: ReadonlyMap<string, string> = new Map([
  ['lint', 'check'],
  ['analyze', 'check'],
  ['analyse', 'check'],
  ['scan', 'check'],
  ['fix', 'check --fix'],
  ['design', 'decide'],
  ['diagnose', 'doctor'],
  ['version', '--version'],
]);

export async function dispatch(args: readonly string[], host: Host): Promise<ExitStatus> {
  const [name, ...rest] = args;
  if (name === undefined) throw new Failure(`missing command.\n\n${help.trimEnd()}`);
  if (name === '--help' || name === '-h' || name === 'help') {
    host.stdout.write(rest[0] !== undefined && name === 'help' ? (await requireCommand(rest[0])).help : help);
    return 0;
  }
  if (name === '--version') {
    host.stdout.write(`${readBuildVersion(host.bundles)}\n`);
    return 0;
  }
  if (name.startsWith('-')) throw new Failure(`unknown flag \`${name}\` before a command.${didYouMean(name, ['--help', '--version'])}`);
  return (await requireCommand(name)).run(rest, host);
}

function requireCommand(name: string): Promise<Command> {
  const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
  if (command) return command.load();
  const usual = commandSynonyms.get(name);
  const meant = usual ? ` Did you mean \`${usual}\`?` : didYouMean(name, Object.keys(commands));
  throw new Failure(
    `unknown command \`${name}\`.${meant || ' Run `netsplit --help` to list the commands, or `netsplit check PATH` to lint files.'}`,
  );
}
