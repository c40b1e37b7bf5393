/** cli/src/options/known-names.json: what `check` knows of the other commands, whose code is not in its bundle. */
import { commands } from '../../cli/src/commands/index';
import { hypotheses } from '../../doctor/causes';

export function namesSource(): string {
  const flags = Object.fromEntries(Object.entries(commands).map(([name, command]) => [name, Object.keys(command.flags)]));
  return JSON.stringify({ causeIds: [...hypotheses.keys()].sort(), flagsOfCommands: flags });
}
