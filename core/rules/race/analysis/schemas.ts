/** Ecto schemas: their tables, primary keys and associations. */

import { queryOf } from '../../../analysis/stores/queries';
import { described, perModule } from '../../../analysis/summaries/descriptions';
import type { Code } from '../../../analysis/summaries/project-code';
import type { FileFacts, ModuleDef } from '../../../elixir/facts';
import { type Call, callsBelow, type Expr, isAtom, keywordValue, stringValue, tupleItems } from '../../../elixir/ir';

/** Returns a test of whether a lock on rows of a schema protects `row`: the schema is its own or its parent's. Undefined if `row` has no known schema. */
export function protectorsOf(code: Code, file: FileFacts, row: Expr): ((locked: string) => boolean) | undefined {
  const { schema, isSeen } = queryOf(file, row, code);
  if (!schema || !isSeen) return undefined;
  return (locked) => locked === schema || described(file, code, schema, schemasDefinedIn)?.parents.includes(locked) === true;
}

/** The table and the primary key of each schema, as its module says. */
export const schemasDefinedIn = (file: FileFacts) =>
  perModule(file, (module) => {
    const definition = module.body.find((e): e is Call => e.kind === 'call' && /schema$/.test(e.name));
    const parts = definition ? callsBelow(definition) : [];
    const stamps = parts.find(({ name }) => name === 'timestamps');
    const options = [stamps?.args[0], ...(module.attributes.get('timestamps_opts') ?? [])];
    return {
      table: stringValue(definition?.args[0]),
      key: primaryKeyOf(module),
      parents: parts.flatMap(({ name, args: [, parent] }) => (name === 'belongs_to' && parent?.kind === 'alias' ? parent.name : [])),
      isKeyless: isAtom(module.attributes.get('primary_key')?.[0], 'false'),
      hasUpdatedAt: stamps !== undefined && !options.some((each) => keywordValue(each, 'updated_at')),
      /** The fields that a query does not load: associations, virtual fields, and those with `load_in_query: false`. */
      unloaded: parts.filter(isUnloaded).flatMap(({ args: [first] }) => (first?.kind === 'atom' ? first.value : [])),
    };
  });

const isUnloaded = ({ name, args }: Call): boolean =>
  /^(?:belongs_to|has_\w+|many_to_many)$/.test(name) ||
  isAtom(keywordValue(args.at(-1), 'virtual'), 'true') ||
  isAtom(keywordValue(args.at(-1), 'load_in_query'), 'false');

export interface PrimaryKey {
  readonly name: string;
  /** The application makes it, as a UUID, before the row is inserted; else the database does. */
  readonly generated: boolean;
}

/** The primary key that the module of a schema writes down: `@primary_key {:code, :string, []}`. */
function primaryKeyOf(module: ModuleDef): PrimaryKey | undefined {
  const [key] = module.attributes.get('primary_key') ?? [];
  const [name, type, options] = tupleItems(key);
  if (name?.kind !== 'atom') return undefined;
  const isNumber = isAtom(type, 'id');
  const autogenerate = keywordValue(options, 'autogenerate');
  return { name: name.value, generated: !isNumber && autogenerate !== undefined && !isAtom(autogenerate, 'false') };
}
