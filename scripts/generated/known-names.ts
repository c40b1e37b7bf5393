/**
 * Generates cli/src/options/known-names.json: the doctor's cause ids and each command's flags. `check` needs them, but does not load the
 * other commands.
 */
import { commands } from '../../cli/src/commands/index';
import { hypotheses } from '../../doctor/causes';

export async function knownNamesJson(): Promise<string> {
  const flags: Record<string, readonly string[]> = {};
  for (const [name, { load }] of Object.entries(commands)) flags[name] = Object.keys((await load()).flags);
  return JSON.stringify({ causeIds: [...hypotheses.keys()].sort(), flagsOfCommands: flags });
}
