/** Libraries that make unique ids. */
import type { LibraryFunctionTable } from './library';

export const functions: LibraryFunctionTable = [['UUID', 'draws at random', 'uuid4']];

/** Matches a `Module.function` name from any common id library. */
export const idFunctions = /(?:UUID|ULID|Snowflake|KSUID|UXID|Nanoid)\.\w+$|^Uniq\./i;
