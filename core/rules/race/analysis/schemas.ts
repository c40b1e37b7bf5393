/** Ecto schemas: which one a row is of, its table and its primary key. */

import { perModule } from '../../../analysis/summaries/descriptions';
import { definitionOf } from '../../../analysis/values/data-flow';
import type { FileFacts, ModuleDef } from '../../../elixir/facts';
import { type Call, callsBelow, type Expr, isAtom, keywordValue, stringValue, tupleItems } from '../../../elixir/ir';

/** The schema that a queryable or a changeset is of: the struct or source at its beginning, else the module that makes it. */
export function schemaOf(file: FileFacts, e: Expr | undefined): string | undefined {
  let maker: string | undefined;
  let at = e && definitionOf(file, e, 2);
  for (let hops = 0; at?.kind === 'call' && hops < 12; hops++) {
    const [first] = at.args;
    maker = at.module;
    // `from(p in Patch, …)`
    const source = first?.kind === 'binary' && first.operator === 'in' ? first.right : first;
    at = source && definitionOf(file, source, 2);
  }
  if (at?.kind === 'alias') return at.name;
  return at?.kind === 'map' && at.struct?.kind === 'alias' ? at.struct.name : maker;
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
