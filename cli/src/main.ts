/** The commands of the command line: which one runs, and what it leaves as exit status. */
import { setFlagsFromString } from 'node:v8';
import { didYouMean } from '../../core/text/nearest';
import type { Command } from './commands/command';
import { commands, help } from './commands/index';
import { Failure } from './failure';
import type { ExitStatus, Host } from './host';
import { runAsProcess } from './process';
import { readTool } from './tool';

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
  const meant = didYouMean(name, Object.keys(commands));
  throw new Failure(
    `unknown command \`${name}\`.${meant || ' Run `netsplit --help` to list the commands, or `netsplit check PATH` to lint files.'}`,
  );
}

// The grammar's largest functions take V8 longer to optimise than a small run takes as a whole, and the process would wait for it at its end:
// only what runs for long is worth it. The flag is one of V8's, known to be there up to Node 24. One character can take the length of the lexer from
// the budget, 82,000.
if (Number.parseInt(process.versions.node, 10) <= 24) {
  setFlagsFromString('--wasm-tiering-budget=200000000');
  // Left alone, V8 lets the heap grow to four times what is alive.
  setFlagsFromString('--heap-growing-percent=20');
}

runAsProcess(run, process.argv.slice(2));
