/** A unique index on what a read looked for, with its migration, and an insert that handles the conflict. */
import { definitionOf, ingredientsOf, onlyCallOf } from '../analysis/values/data-flow';
import { exprsIn, type FileFacts, findFunction, findModule, moduleOf } from '../elixir/facts';
import { descendants, type Expr, statementsOf, stringValue } from '../elixir/ir';
import { insertAt } from '../lint/edits/basic';
import { elixir } from '../lint/edits/code';
import { freshName } from '../lint/edits/names';
import { passedThrough, wrappedIn } from '../lint/edits/pipes';
import { elixirString } from '../text/elixir';
import { contains } from '../text/positions';
import type { Evidence } from '../text/race-evidence';
import { enumerated } from '../text/words';
import { type Duplicate, duplicatesOf, keyConditionsOf } from './conflicts';
import { costs, type Draft, editsIn, type FileEdit } from './draft';
import { type Link, partingOf } from './paths';
import { nameOf } from './row-lock';
import { isLiteral, keyOf, type Trace, traceOf } from './rows';
import { definitionCalled, fileAt, isEcto2, type Scene, schemaNamed, schemaOfTable, writtenName } from './scene';
import { type Write, withOptions, writeOf } from './writes';

interface Index {
  readonly table: string;
  readonly columns: readonly string[];
  /** Of a partial index, in SQL. */
  readonly where: string | undefined;
  readonly name: string;
}

/** PostgreSQL cuts longer names, and Ecto would then not recognise the constraint. */
const longestName = 63;

export function uniqueIndexes(scene: Scene, failures: readonly Evidence[]): readonly Draft[] {
  const all = failures.flatMap((evidence) =>
    duplicatesOf(evidence).flatMap((duplicate) => {
      const trace = traceOf(scene, evidence, duplicate.call);
      const index = indexFor(trace, duplicate);
      const path = trace.pathTo(duplicate.insert);
      // From the function that has looked for the row.
      const way = path.slice(Math.max(0, partingOf(trace.pathTo(duplicate.read), path)));
      return index ? [{ ...duplicate, evidence, index, way, write: writeOf(trace, duplicate.insert) }] : [];
    }),
  );
  const [first] = all;
  const created = first && migrationOf(scene, first.index);
  if (!first || !created) return [];
  const { table, columns, where, name } = first.index;
  if (!failures.every((failure) => all.some(({ evidence, index }) => evidence === failure && index.name === name))) return [];
  const inserts = [...new Map(all.filter(({ index }) => index.name === name).map((each) => [each.write?.call, each])).values()];
  const edits = inserts.map(({ write, call, way }) => {
    if (!write || (isEcto2(scene) && !call.isRefusedSecond)) return undefined;
    const refused = refusing(scene, write, first.index);
    const own = call.isRefusedSecond ? refused && [] : returningExisting(write, way, first.index);
    const isNeeded = call.isRefusedSecond || isShared(way) || refused?.some(({ path }) => path !== write.link.file.path);
    const constraint = isNeeded ? (refused ?? []) : [];
    return own && [...own, ...constraint, ...inOtherChangesets(scene, write, first.index, constraint)];
  });
  if (edits.includes(undefined)) return [];
  const handled = inserts.flatMap(({ write, call, way: [looking] }) => {
    if (!write || !looking) return [];
    return call.isRefusedSecond
      ? `For a duplicate, ${nameOf(write.link)} now returns \`{:error, changeset}\`.`
      : `For a duplicate, ${nameOf(looking)} returns the existing row. Other writes of one now fail: through the schema's changesets with \`{:error, changeset}\`.`;
  });
  return [
    {
      kind: 'unique-index',
      title: `Add a ${where ? 'partial ' : ''}unique index on ${enumerated(columns.map((column) => `\`${column}\``))} of \`${table}\`, and handle its conflict`,
      caveats: [
        `Existing duplicates in \`${table}\` will stop the migration: remove them first. It blocks writes to the table while it runs.`,
        ...handled,
      ],
      edits: edits.flatMap((each) => each ?? []),
      created,
      cost: costs.index + (first.read.isBlamed ? 0 : 2 * costs.laterGuess),
    },
  ];
}

/** A column that the code compares with a literal makes the index partial. */
function indexFor(trace: Trace, { read, table }: Duplicate): Index | undefined {
  const path = trace.pathTo(read);
  if (listsValues(path.at(-1))) return undefined;
  const compared = keyConditionsOf(read).map((condition) => {
    const value = path.map((_, at) => keyOf(trace, path, condition, at)?.root).find((root) => root && isLiteral(root));
    return { ...condition, sql: value && `${condition.column} ${value.kind === 'list' ? 'IN' : '='} ${sqlOf(value)}` };
  });
  const keys = compared.filter(({ sql }) => sql === undefined);
  if (keys.length === 0 || keys.some(({ test }) => test === 'list') || !/^\w+$/.test(table)) return undefined;
  const columns = [...new Set(keys.map(({ column }) => column))];
  const filters = [...(read.conditions ?? []), ...compared].flatMap((each) => ('sql' in each ? (each.sql ?? []) : []));
  const suffix = '_unique_index';
  return {
    table,
    columns,
    where: filters.join(' AND ') || undefined,
    name: `${table}_${columns.join('_')}`.slice(0, longestName - suffix.length).replace(/_$/, '') + suffix,
  };
}

/** `Repo.all` with a `select` gets values that the code goes on to compare, so the query has only a part of the key. */
function listsValues(link: Link | undefined): boolean {
  const query = link?.call.kind === 'call' && link.call.name === 'all' ? link.call.args[0] : undefined;
  const isSelect = (e: Expr) => (e.kind === 'call' && e.name === 'select') || (e.kind === 'atom' && e.value === 'select');
  return link !== undefined && query !== undefined && ingredientsOf(link.file, query).some((part) => [...descendants(part)].some(isSelect));
}

function sqlOf(e: Expr): string {
  if (e.kind === 'list') return `(${e.items.map(sqlOf).join(', ')})`;
  if (e.kind === 'integer' || (e.kind === 'atom' && /^(?:true|false)$/.test(e.value))) return String(e.value);
  return `'${(e.kind === 'atom' ? e.value : (stringValue(e) ?? '')).replaceAll("'", "''")}'`;
}

const atoms = (columns: readonly string[]): string => `[${columns.map((column) => `:${column}`).join(', ')}]`;

/** An update of the key to its own value returns the row that is there, which `on_conflict: :nothing` does not. */
function returningExisting(write: Write, way: readonly Link[], { columns, where }: Index): readonly FileEdit[] | undefined {
  const target = where ? `{:unsafe_fragment, ${elixirString(`(${columns.join(', ')}) WHERE ${where}`)}}` : atoms(columns);
  const options = [`on_conflict: {:replace, ${atoms(columns.slice(0, 1))}}`, `conflict_target: ${target}`, 'returning: true'];
  if (isShared(way)) return handedDown(write, way, options);
  const edits = withOptions(write.link.file, write, options);
  return edits && editsIn(write.link.file, edits);
}

/** Code that has not looked for the row may run the insert too. */
const isShared = (way: readonly Link[]): boolean => way.slice(1).some(({ file, clause }) => !onlyCallOf(file, clause.def));

/** The function that inserts gets a parameter for the options, which only the caller that has looked passes. */
function handedDown(write: Write, way: readonly Link[], options: readonly string[]): readonly FileEdit[] | undefined {
  const { file, clause } = write.link;
  const { def } = clause;
  const caller = way.at(-2);
  const last = clause.defaults.get(def.arity - 1) ?? clause.clause.patterns.at(-1);
  if (caller?.call.kind !== 'call' || caller.call.args.length !== def.arity || isShared(way.slice(0, -1)) || !last) return undefined;
  const heads = new Set([...file.owners.values()].filter((each) => each.def === def));
  if (heads.size > 1 || def.callback || findFunction(def.module, def.name, def.arity + 1) || write.call.args.length > write.index + 1)
    return undefined;
  const name = freshName(file, write.call, 'opts');
  const taken = withOptions(file, write, [name]);
  const given = withOptions(caller.file, { link: caller, call: caller.call, index: def.arity - 1 }, options);
  return taken && given && [...editsIn(file, [insertAt(last.range.end, `, ${name} \\\\ []`), ...taken]), ...editsIn(caller.file, given)];
}

const constraintOf = ({ columns, name }: Index): string => `${columns.length > 1 ? atoms(columns) : `:${columns[0]}`}, name: :${name}`;

/** Whether a step of a changeset sets a column of the index, or one of its filter to a value that may pass it. */
function mayEnter(file: FileFacts, e: Expr, { columns, where = '' }: Index): boolean {
  if (e.kind !== 'call') return false;
  const enters = (field: Expr | undefined, value?: Expr) => {
    if (field?.kind !== 'atom') return false;
    const filter = where.split(' AND ').find((each) =>
      each
        .replace(/'[^']*'/g, '')
        .split(/\W+/)
        .includes(field.value),
    );
    const isExcluded = filter && value && isLiteral(value) && /^\w+ (?:= |IN \()'/.test(filter) && !filter.includes(sqlOf(value));
    return columns.includes(field.value) || (filter !== undefined && !isExcluded);
  };
  const partsOf = (given: Expr | undefined) => (given ? ingredientsOf(file, given).flatMap((part) => [...descendants(part)]) : []);
  if (e.name === 'cast') return partsOf(e.args[2]).some((part) => enters(part));
  if (e.name === 'change') return partsOf(e.args[1]).some((part) => part.kind === 'pair' && enters(part.key, part.value));
  return e.name === 'put_change' && enters(e.args[1], e.args[2]);
}

/** Without the constraint, the other functions of the schema that set one of the columns would begin to raise. */
function inOtherChangesets(scene: Scene, { link }: Write, index: Index, done: readonly FileEdit[]): readonly FileEdit[] {
  const schema = schemaOfTable(scene, index.table, link.file);
  const [home] = schema === undefined ? [] : scene.project.sources.homesOf(schema);
  const file = home && fileAt(scene, home.path);
  if (!file) return [];
  const module = findModule(file, schema);
  return [...new Set(file.owners.values())]
    .filter(
      ({ def, clause }) => def.module === module && !done.some(({ path, range }) => path === file.path && contains(clause.range, range)),
    )
    .flatMap((clause) => exprsIn(file, clause).find((e) => mayEnter(file, e, index)) ?? [])
    .flatMap((cast) => editsIn(file, [wrappedIn(file, cast, constraintAt(file, cast), constraintOf(index))]));
}

/** In the schema's function that makes the changeset, where there is one. */
function refusing(scene: Scene, { link: { file }, call, index }: Write, unique: Index): readonly FileEdit[] | undefined {
  const changeset = call.args[index] && definitionOf(file, call.args[index]);
  if (changeset?.kind !== 'call' || call.name.endsWith('!')) return undefined;
  const rest = constraintOf(unique);
  const maker = schemaNamed(scene, changeset.module) && definitionCalled(scene, changeset);
  const [clause, ...more] = maker?.def.clauses ?? [];
  const result = clause && statementsOf(clause.clause.body).at(-1);
  if (maker && result?.kind === 'call' && result.piped && more.length === 0) {
    return editsIn(maker.file, [wrappedIn(maker.file, result, constraintAt(maker.file, result), rest)]);
  }
  const edit = passedThrough(file, call, index, constraintAt(file, call), rest);
  return edit && editsIn(file, [edit]);
}

function constraintAt(file: FileFacts, near: Expr): string {
  const isImported = moduleOf(file, near)?.imports.some(({ module, only }) => module === 'Ecto.Changeset' && !only);
  return `${isImported ? '' : `${writtenName(file, near, 'Ecto.Changeset')}.`}unique_constraint`;
}

/** Beside the migration that names the table, and after the last one there. */
function migrationOf({ project, paths, now }: Scene, { table, columns, where, name }: Index): Draft['created'] {
  const migrations = paths.flatMap((path) => {
    const [, folder, version] = /^(.*migrations\/)(\d+)_[^/]+\.exs$/.exec(path) ?? [];
    return folder && version ? [{ folder, version: BigInt(version), text: project.textOf(path) ?? '' }] : [];
  });
  const home = migrations.find(({ text }) => text.includes(`table(:${table}`) || text.includes(`table("${table}"`)) ?? migrations[0];
  if (!home) return undefined;
  const stamp = BigInt(now.toISOString().replace(/\D/g, '').slice(0, 14));
  const version = migrations.reduce((least, each) => (each.version >= least ? each.version + 1n : least), stamp);
  const namespace = /^defmodule ((?:\w+\.)*)\w+ do/m.exec(home.text)?.[1] ?? '';
  const module = `add_${name}`.replace(/(?:^|_+)(\w)/g, (_, letter: string) => letter.toUpperCase());
  const options = [`name: :${name}`, ...(where ? [`where: ${elixirString(where)}`] : [])];
  const [opening, oneLine] = [`create unique_index(:${table}, ${atoms(columns)},`, options.join(', ')];
  const create =
    `    ${opening} ${oneLine})`.length <= 98 ? `${opening} ${oneLine})` : `${opening}\n         ${options.join(',\n         ')}\n       )`;
  const text = elixir`
    defmodule ${namespace + module} do
      use Ecto.Migration

      def change do
        ${create}
      end
    end`;
  return { path: `${home.folder}${version}_add_${name}.exs`, text: `${text}\n` };
}
