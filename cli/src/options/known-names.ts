/** Names from other commands, so that `check` need not load them. `npm run generate` writes the JSON. */
import names from './known-names.json';

export const causeIds: readonly string[] = names.causeIds;
export const flagsOfCommands: Readonly<Record<string, readonly string[]>> = names.flagsOfCommands;
