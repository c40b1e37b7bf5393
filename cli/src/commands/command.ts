/** The interface that every `netsplit` subcommand implements. */
import { type Flags, type ParsedArguments, parseArguments } from '../options/arguments';
import type { ExitStatus, Host } from '../terminal/host';

export interface Command {
  /** The text that `--help` prints. */
  readonly help: string;
  readonly flags: Flags;
  /** Runs the command with the arguments after its name. A thrown `Failure` makes the process exit with status 2. */
  run(args: readonly string[], host: Host): Promise<ExitStatus>;
}

export interface CommandDefinition extends Pick<Command, 'help' | 'flags'> {
  run(parsed: ParsedArguments, host: Host): Promise<ExitStatus>;
}

/** Wraps `run` with flag parsing and the handling of `--help`. */
export function defineCommand({ help, flags, run }: CommandDefinition): Command {
  return {
    help,
    flags,
    async run(args, host) {
      const parsed = parseArguments(args, flags);
      if (!parsed.has('help')) return run(parsed, host);
      host.stdout.write(help);
      return 0;
    },
  };
}
