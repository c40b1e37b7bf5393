/** Turns Elixir with named tab stops into the body of a VS Code snippet. */
import { moduleNameVariable, withNamesFromPath } from '../../../design/code/snippet-names';

/** A snippet transform that derives `CreateOrders` from `priv/repo/migrations/20300101120000_create_orders.exs`. */
const migrationFromPath = `\${RELATIVE_FILEPATH/^(?:.*[\\/\\\\])?\\d*_?|([^_.]+)(?:_|\\.exs$|$)/\${1:/capitalize}/g}`;

const tabStopDefaults: Readonly<Record<string, string>> = { module: moduleNameVariable, migration: migrationFromPath };

/**
 * `${name:default}` and `${name|one,other|}` are tab stops, numbered in order of appearance. A name that appears again is mirrored.
 * `${module}` and `${migration}` default to the name that fits the file, and `$0` is the final cursor position.
 * `my_app`, `my-app` and `MyApp` become the project's name. Everything else is literal.
 */
export function snippetBodyOf(code: string): readonly string[] {
  const names: string[] = [];
  const body = code.trimEnd().replace(/\$\{(\w+)([:|][^}]*)?\}|\$0|[\\$]/g, (found, name?: string, value?: string) => {
    if (name === undefined) return found === '$0' ? found : `\\${found}`;
    if (names.includes(name)) return `\${${names.indexOf(name) + 1}}`;
    if (value === undefined && !tabStopDefaults[name]) throw new Error(`The first use of ${found} needs a default.`);
    return `\${${names.push(name)}${value ?? `:${tabStopDefaults[name]}`}}`;
  });
  return withNamesFromPath(code.includes('$0') ? body : `${body}$0`).split('\n');
}
