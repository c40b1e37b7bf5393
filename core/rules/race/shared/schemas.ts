/** Ecto schemas: which one a row is of, its table and its primary key. */

import { moduleHome } from '../../../analysis/homes';
import { definitionOf } from '../../../analysis/values';
import type { FileFacts } from '../../../elixir/facts';
import { type Expr, keywordValue, stringValue } from '../../../elixir/ir';
import type { ProjectFacts } from '../../../project/project';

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

/** The table of a schema, as its module says. */
export function tableOf(schema: string, file: FileFacts, project: ProjectFacts | undefined): string | undefined {
  const definition = moduleHome(file, schema, project?.code)?.module.body.find((e) => e.kind === 'call' && /schema$/.test(e.name));
  return definition?.kind === 'call' ? stringValue(definition.args[0]) : undefined;
}

interface PrimaryKey {
  readonly name: string;
  /** The application makes it, as a UUID, before the row is inserted; else the database does. */
  readonly generated: boolean;
}

/** The primary key that the module of a schema writes down: `@primary_key {:code, :string, []}`. */
export function primaryKeyOf(schema: string, file: FileFacts, project: ProjectFacts | undefined): PrimaryKey | undefined {
  const [key] = moduleHome(file, schema, project?.code)?.module.attributes.get('primary_key') ?? [];
  const [name, type, options] = key?.kind === 'tuple' ? key.items : [];
  if (name?.kind !== 'atom') return undefined;
  const isNumber = type?.kind === 'atom' && type.value === 'id';
  const autogenerate = keywordValue(options, 'autogenerate');
  return { name: name.value, generated: !isNumber && autogenerate !== undefined && !isFalse(autogenerate) };
}

const isFalse = (e: Expr): boolean => e.kind === 'atom' && e.value === 'false';
