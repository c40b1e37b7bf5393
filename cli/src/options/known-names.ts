/**
 * The flag names of every command and the cause ids of `doctor`, so that `check` need not load those commands. `npm run generate` writes
 * the JSON.
 */
import names from './known-names.json';

export const causeIds: readonly string[] = names.causeIds;
export const flagsOfCommands: Readonly<Record<string, readonly string[]>> = names.flagsOfCommands;
