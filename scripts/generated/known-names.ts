/**
 * Generates cli/src/options/known-names.json: the doctor's cause ids and each command's flags. `check` needs them, but does not load the
 * other commands.
 */
import { commands } from '../../cli/src/commands/index';
import { hypotheses } from '../../doctor/causes';

export function knownNamesJson(): string {
  const flags = Object.fromEntries(Object.entries(commands).map(([name, command]) => [name, Object.keys(command.flags)]));
  return JSON.stringify({ causeIds: [...hypotheses.keys()].sort(), flagsOfCommands: flags });
}
