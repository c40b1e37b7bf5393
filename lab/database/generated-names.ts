/** Gives the schemas and tables that a scenario creates the same names in each of its runs, although a tenant's may be random. */
import type { Created } from './database';

/** Renames the schemas and tables in the name of a table or the label of a step. */
export type Rename = (text: string) => string;

const partOf = ({ schema, table }: Created) => table ?? schema;

/**
 * A setup creates its objects in one order, so each gets the name that it had in the `first` run. The order of the calls differs between runs, so
 * in the names that they chose, each word with a digit becomes `*`.
 */
export function stableNames(first: readonly Created[], afterSetup: readonly Created[], afterCalls: readonly Created[]): Rename {
  const [original, current] = [first.map(partOf), afterSetup.map(partOf)];
  const names = new Map<string, string>();
  for (const [index, name] of current.entries()) {
    const earlier = original[index];
    names.set(name, earlier !== undefined && !current.includes(earlier) && !original.includes(name) ? earlier : name);
  }
  for (const name of afterCalls.map(partOf))
    if (!names.has(name))
      names.set(
        name,
        name.replace(/[^_]+/g, (word) => (/\d/.test(word) ? '*' : word)),
      );
  // PostgreSQL folds the case of a name without quotes.
  return (text) => text.replace(/[^ .:]+/g, (part) => names.get(part) ?? (/\d/.test(part) ? names.get(part.toLowerCase()) : part) ?? part);
}
