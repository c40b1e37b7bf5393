/** What a command is. */
import { type Flags, type Parsed, parseArguments } from '../options/arguments';
import type { ExitStatus, Host } from '../terminal/host';

export interface Command {
  readonly summary: string;
  /** What `--help` shows. */
  readonly help: string;
  readonly flags: Flags;
  /** Runs with the arguments that follow the command's name. A Failure ends it with status 2. */
  run(args: readonly string[], host: Host): Promise<ExitStatus>;
}

export interface Definition extends Pick<Command, 'summary' | 'help' | 'flags'> {
  run(parsed: Parsed, host: Host): Promise<ExitStatus>;
}

/** A command that parses its flags, and answers `--help`. */
export function defineCommand({ summary, help, flags, run }: Definition): Command {
  return {
    summary,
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
