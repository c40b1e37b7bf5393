/** What the migrations of a project say about tables: which exist, and which columns are unique. */
import type { FileFacts } from '../elixir/facts';
import { type Call, descendants, type Expr, isAtom, keywordValue, stringValue } from '../elixir/ir';
import type { ProjectFacts } from './project';

/** What one migration says. */
interface Tables {
  readonly created: ReadonlySet<string>;
  readonly renamed: ReadonlySet<string>;
  /** Columns of each unique index, by table; none where they are computed. */
  readonly unique: ReadonlyMap<string, readonly (readonly string[])[]>;
}

/**
 * Whether the database may refuse a second row with the same values in these columns, as far as migrations tell: a unique index has one of them, for
 * the others may be the same for all that a request sees. Undefined where no migration creates the table.
 */
export function isUnique(project: ProjectFacts | undefined, table: string, columns: readonly string[]): boolean | undefined {
  if (!project) return undefined;
  const migrations = project.code.gather(['Migration', table, /create|rename|unique/i], tablesIn);
  const indexes = migrations.flatMap(({ unique }) => unique.get(table) ?? []);
  if (indexes.some((index) => index.length === 0 || index.some((column) => columns.includes(column)))) return true;
  // What was unique under another name is not known.
  return migrations.some(({ created }) => created.has(table)) && !migrations.some(({ renamed }) => renamed.has(table)) ? false : undefined;
}

const uniqueInSql = /(?:UNIQUE\s+INDEX[^(]*?\bON|ALTER\s+TABLE(?=[^;]*\bUNIQUE\b))\s+(?:\w+\.)?"?(\w+)/gi;

function tablesIn(file: FileFacts): readonly Tables[] {
  if (!/(?:^|\/)\w*migrations\//.test(file.path)) return [];
  const created = new Set<string>();
  const renamed = new Set<string>();
  const unique = new Map<string, (readonly string[])[]>();
  const add = (table: string, columns: readonly string[]): void => {
    unique.set(table, [...(unique.get(table) ?? []), columns]);
  };
  for (const [, table] of file.text.matchAll(uniqueInSql)) if (table) add(table, []);
  for (const call of [...file.calls.values()].flat()) {
    const [first, columns, options] = call.args;
    const table = nameOf(first);
    if (call.name === 'rename')
      for (const e of descendants(call)) if (e.kind === 'call' && e.name === 'table') renamed.add(nameOf(e.args[0]) ?? '');
    if (/^create(?:_if_not_exists)?$/.test(call.name)) {
      const made = first?.kind === 'call' && first.name === 'table' ? nameOf(first.args[0]) : undefined;
      if (made !== undefined) created.add(made);
      for (const [name, column] of primaryKeys(call)) add(name, [column]);
    }
    if (table === undefined || !/^(?:unique_)?index$/.test(call.name)) continue;
    if (call.name === 'unique_index' || isTrue(keywordValue(options, 'unique'))) add(table, columnsOf(columns));
  }
  return [{ created, renamed, unique }];
}

/** Columns that a new table has for its primary key, with its name. */
function* primaryKeys(create: Call): Iterable<readonly [table: string, column: string]> {
  const [made] = create.args;
  const table = made?.kind === 'call' ? nameOf(made.args[0]) : undefined;
  for (const e of table === undefined ? [] : (create.blocks ?? []).flatMap((block) => [...descendants(block)])) {
    const isKey = e.kind === 'call' && e.name === 'add' && isTrue(keywordValue(e.args.at(-1), 'primary_key'));
    const column = isKey ? nameOf(e.args[0]) : undefined;
    if (table !== undefined && column !== undefined) yield [table, column];
  }
}

const nameOf = (e: Expr | undefined): string | undefined => (e?.kind === 'atom' ? e.value : stringValue(e));

const isTrue = (e: Expr | undefined): boolean => isAtom(e, 'true');

/** None where one of them is computed. */
function columnsOf(e: Expr | undefined): readonly string[] {
  const items = e?.kind === 'list' ? e.items : e ? [e] : [];
  return items.every((item) => item.kind === 'atom') ? items.map((item) => (item.kind === 'atom' ? item.value : '')) : [];
}
