/** cli/src/options/known-names.ts: what `check` knows of the other commands, whose code is not in its bundle. */
import { commands } from '../../cli/src/commands/index';
import { hypotheses } from '../../design/investigate/causes';

export function namesSource(): string {
  const flags = Object.fromEntries(Object.entries(commands).map(([name, command]) => [name, Object.keys(command.flags)]));
  return [
    '/** Written by `npm run generate`: names from other commands, so that `check` need not load them. */',
    `export const causeIds: readonly string[] = ${JSON.stringify([...hypotheses.keys()].sort())};`,
    `export const flagsOfCommands: Readonly<Record<string, readonly string[]>> = ${JSON.stringify(flags)};`,
  ].join('\n\n');
}
