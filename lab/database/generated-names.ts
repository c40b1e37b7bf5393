/** Normalizes the names of schemas and tables that a scenario creates, so that its runs compare equal even if a tenant's name is random. */
import type { CreatedObject } from './database';

/** Renames the schemas and tables that occur in a table name or a step label. */
export type Rename = (text: string) => string;

const objectName = ({ schema, table }: CreatedObject) => table ?? schema;

/**
 * Returns a function that makes generated names equal across runs. An object created by the setup gets the name that the object at the same
 * position had in the `first` run. The racing calls create objects in varying order, so there each word with a digit becomes `*`.
 */
export function stableNames(
  first: readonly CreatedObject[],
  afterSetup: readonly CreatedObject[],
  afterCalls: readonly CreatedObject[],
): Rename {
  const [original, current] = [first.map(objectName), afterSetup.map(objectName)];
  const names = new Map<string, string>();
  for (const [index, name] of current.entries()) {
    const earlier = original[index];
    names.set(name, earlier !== undefined && !current.includes(earlier) && !original.includes(name) ? earlier : name);
  }
  for (const name of afterCalls.map(objectName))
    if (!names.has(name))
      names.set(
        name,
        name.replace(/[^_]+/g, (word) => (/\d/.test(word) ? '*' : word)),
      );
  // Also try a name with digits in lower case, because PostgreSQL lowercases unquoted names.
  return (text) => text.replace(/[^ .:]+/g, (part) => names.get(part) ?? (/\d/.test(part) ? names.get(part.toLowerCase()) : part) ?? part);
}
