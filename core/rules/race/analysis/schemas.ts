/** Ecto schemas: their tables, primary keys and associations. */

import type { CriticalSection } from '../../../analysis/stores/guards';
import { queryOf } from '../../../analysis/stores/queries';
import { lookUpDefinitionData, perModule } from '../../../analysis/summaries/descriptions';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingOf } from '../../../analysis/values/bindings';
import { inputsOf, reachedFrom } from '../../../analysis/values/data-flow';
import { enclosing, type FileFacts, functionClauseOf, type ModuleDef, onceFor, parentOf, textOf } from '../../../elixir/facts';
import { type Call, callsBelow, type Expr, isAtom, isVariable, keywordValue, stringValue, tupleItems } from '../../../elixir/ir';
import { loadingCallOf } from './row-updates';

/** Returns a test of whether a lock protects `row`: it is on that row, or on its parent's schema. Undefined if `row` has no known schema. */
export function lockProtectionTest(code: Code, file: FileFacts, row: Expr): CriticalSection['isProtectedBy'] {
  const { schema, isSeen } = queryOf(file, row, code);
  if (!schema || !isSeen) return undefined;
  const read = loadingCallOf(code, file, row);
  const own = read && functionClauseOf(file, read) === functionClauseOf(file, row) ? queryFilterKeysOf(read, file) : [];
  return (locked, lock) => {
    if (locked !== schema) return lookUpDefinitionData(file, code, schema, schemasDefinedIn)?.parents.includes(locked) === true;
    const other = lock ? queryFilterKeysOf(lock, file) : [];
    return !own[0] || !other[0] || own.some((a) => other.some((b) => a.startsWith(b) || b.startsWith(a)));
  };
}

/**
 * Returns the source text of the parameters and fields (or else the integers) that the query around `part` filters by; empty if unknown.
 * Each ends in a dot, so that `order.` is a prefix of `order.user_id.`.
 */
const queryFilterKeysOf = onceFor((part: Expr, file: FileFacts): readonly string[] => {
  let query = part.kind === 'call' ? part : (enclosing(file, part, 'call') ?? part);
  for (let at = parentOf(file, query); at?.kind === 'call' && at.args[0] === query; at = parentOf(file, at)) query = at;
  const isField = (e: Expr) => (e.kind === 'access' || (e.kind === 'field' && e.name !== 'id')) && bindingOf(file, e.subject);
  const inputs = [...reachedFrom([query], (e) => (isField(e) ? [] : inputsOf(file, e)))];
  if (inputs.some((e) => bindingOf(file, e)?.source.from === 'argument' && !isVariable(e, 'repo'))) return [];
  const given = inputs.filter((e) => isField(e) || bindingOf(file, e)?.source.from === 'parameter');
  const keys = given[0] ? given : inputs.filter((e) => e.kind === 'integer');
  return keys.map((e) => `${textOf(file, e.range).replace('[', '.')}.`);
});

/** Returns, per module, the table, primary key and other details that its schema declares. */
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
      hasKeyFields: parts.some(({ args }) => isAtom(keywordValue(args.at(-1), 'primary_key'), 'true')),
      fields: parts.flatMap(({ args: [first] }) => (first?.kind === 'atom' ? first.value : [])),
      stamp: stamps && stampOf(options),
      /** The fields whose column has another name. */
      renamed: parts.flatMap(({ args }) => {
        const [field, column] = [args[0], keywordValue(args.at(-1), 'source')];
        return field?.kind === 'atom' && column?.kind === 'atom' ? { field: field.value, column: column.value } : [];
      }),
      /** The fields that a query does not load: associations, virtual fields, and those with `load_in_query: false`. */
      unloaded: parts.filter(isUnloaded).flatMap(({ args: [first] }) => (first?.kind === 'atom' ? first.value : [])),
    };
  });

/** What `Repo.update` sets by these options of `timestamps`. `custom` is a field with another name, or with a value of its own. */
function stampOf(options: readonly (Expr | undefined)[]): 'updated_at' | 'custom' | undefined {
  const [name, generator] = ['updated_at', 'autogenerate'].map((key) => options.map((each) => keywordValue(each, key)).find(Boolean));
  if (isAtom(name, 'false')) return undefined;
  return generator || (name && !isAtom(name, 'updated_at')) ? 'custom' : 'updated_at';
}

/** The project's schemas with a table that have this field. */
export const schemasWithField = (code: Code, field: string) =>
  code.gather(['schema'], schemasDefinedIn).flatMap(({ data }) => (data.table !== undefined && data.fields.includes(field) ? data : []));

const isUnloaded = ({ name, args }: Call): boolean =>
  /^(?:belongs_to|has_\w+|many_to_many)$/.test(name) ||
  isAtom(keywordValue(args.at(-1), 'virtual'), 'true') ||
  isAtom(keywordValue(args.at(-1), 'load_in_query'), 'false');

export interface PrimaryKey {
  readonly name: string;
  /** Whether the application generates the key (such as a UUID) before the insert, rather than the database. */
  readonly generated: boolean;
}

/** Parses an explicit primary key, such as `@primary_key {:code, :string, []}`. */
function primaryKeyOf(module: ModuleDef): PrimaryKey | undefined {
  const [key] = module.attributes.get('primary_key') ?? [];
  const [name, type, options] = tupleItems(key);
  if (name?.kind !== 'atom') return undefined;
  const isNumber = isAtom(type, 'id');
  const autogenerate = keywordValue(options, 'autogenerate');
  return { name: name.value, generated: !isNumber && autogenerate !== undefined && !isAtom(autogenerate, 'false') };
}
