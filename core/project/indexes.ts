/** Replays the project's Ecto migrations to find out which tables exist and which columns are unique. */
import { bodiesOf, exprsRunBy } from '../analysis/values/data-flow';
import { enclosing, type FileFacts, functionsIn, parentOf } from '../elixir/facts';
import { type Call, callsBelow, type Expr, isAtom, keywordValue, stringValue } from '../elixir/ir';
import type { ProjectFacts } from './project';

interface Index {
  readonly name: string;
  /** Empty if any of the columns is an expression or is computed. */
  readonly columns: readonly string[];
  readonly isPartial: boolean;
}

type SchemaChange = { readonly table: string } & (
  | { readonly does: 'create' | 'drop' }
  | { readonly does: 'rename'; readonly to: string }
  | { readonly does: 'add index'; readonly index: Index }
  | { readonly does: 'drop index'; readonly name: string }
  | { readonly does: 'change column'; readonly column: string; readonly to: string | undefined }
);

/** How well unique indexes prevent duplicate rows for a set of lookup columns. */
export interface Uniqueness {
  /**
   * `partial`: an index covers the columns, but has a `where`. `wider`: an index has these columns plus others. `other`: an index has some
   * of them, or an expression, and may reject a duplicate.
   */
  readonly kind: 'unique' | 'partial' | 'wider' | 'other' | 'none';
  /** The columns of the unique index, if known. */
  readonly columns?: readonly string[] | undefined;
}

/** Returns how the table's unique indexes cover the columns, or undefined if no index is relevant and no migration creates the table. */
export function uniquenessIn(project: ProjectFacts, table: string, columns: readonly string[]): Uniqueness | undefined {
  const { indexes, isCreated } = replayChanges(schemaChangesForTable(project, table), table);
  const within = indexes.filter((index) => index.columns.length > 0 && index.columns.every((column) => columns.includes(column)));
  const whole = within.find(({ isPartial }) => !isPartial);
  if (whole) return { kind: 'unique', columns: whole.columns };
  if (within.length > 0) return { kind: 'partial' };
  const isComputed = indexes.some((index) => index.columns.length === 0);
  if (!isComputed && indexes.some((index) => columns.every((column) => index.columns.includes(column)))) return { kind: 'wider' };
  if (isComputed || indexes.some((index) => index.columns.some((column) => columns.includes(column)))) return { kind: 'other' };
  return isCreated ? { kind: 'none' } : undefined;
}

/** Returns the changes of all migrations that mention the table under its current or a former name, in version order. */
function schemaChangesForTable(project: ProjectFacts, table: string): readonly SchemaChange[] {
  const names = new Set([table]);
  const migrations = new Map<string, readonly SchemaChange[]>();
  for (const name of names) {
    for (const { version, changes } of project.code.gather(['Migration', name, /create|rename|unique|drop|remove/i], migrationsIn)) {
      migrations.set(version, changes);
      for (const change of changes) if (change.does === 'rename' && change.to === name) names.add(change.table);
    }
  }
  return [...migrations].sort(([a], [b]) => Number.parseInt(a, 10) - Number.parseInt(b, 10)).flatMap(([, changes]) => changes);
}

function replayChanges(changes: readonly SchemaChange[], wanted: string) {
  const tables = new Map<string, { isCreated: boolean; indexes: readonly Index[] }>();
  const tableNamed = (name: string) => tables.get(name) ?? { isCreated: false, indexes: [] };
  for (const change of changes) {
    const table = tableNamed(change.table);
    tables.set(change.table, table);
    switch (change.does) {
      case 'create':
        table.isCreated = true;
        break;
      case 'rename':
        tables.set(change.to, table);
        tables.delete(change.table);
        break;
      case 'drop':
        tables.delete(change.table);
        break;
      case 'add index':
        table.indexes = [...table.indexes, change.index];
        break;
      // Search all tables: an index keeps its name when its table or a column is renamed, and SQL drops it by name alone.
      case 'drop index':
        for (const each of tables.values()) each.indexes = each.indexes.filter(({ name }) => name !== change.name);
        break;
      case 'change column': {
        const { column, to } = change;
        table.indexes = table.indexes.flatMap((index) => {
          if (!index.columns.includes(column)) return index;
          return to === undefined ? [] : { ...index, columns: index.columns.map((each) => (each === column ? to : each)) };
        });
      }
    }
  }
  return tableNamed(wanted);
}

function migrationsIn(file: FileFacts): readonly { readonly version: string; readonly changes: readonly SchemaChange[] }[] {
  if (!/(?:^|\/)\w*migrations\//.test(file.path)) return [];
  const forward = functionsIn(file).filter(({ kind, name }) => kind === 'def' && name !== 'down');

  const calls = exprsRunBy(file, forward.flatMap(bodiesOf)).filter((e) => e.kind === 'call');
  const changes = calls.sort((a, b) => a.range.start - b.range.start).flatMap((call) => schemaChangesOfCall(file, call));
  return [{ version: `${file.path.slice(file.path.lastIndexOf('/') + 1)} ${file.path}`, changes }];
}

function schemaChangesOfCall(file: FileFacts, call: Call): readonly SchemaChange[] {
  const [first, second, third] = call.args;
  if (call.name === 'execute') return first ? changesInSql(file.text.slice(first.range.start, first.range.end)) : [];
  if (/^remove(?:_if_exists)?$/.test(call.name)) {
    const [table, column] = [tableOf(enclosing(file, call, 'call')?.args[0]), nameOf(first)];
    return table === undefined || column === undefined ? [] : [{ does: 'change column', table, column, to: undefined }];
  }
  if (/^(?:unique_)?index$/.test(call.name)) return changesOfIndex(file, call);
  const table = tableOf(first);
  if (table === undefined) return [];
  if (/^drop(?:_if_exists)?$/.test(call.name)) return [{ does: 'drop', table }];
  if (call.name === 'rename') {
    const [to, column, newColumn] = [tableOf(keywordValue(second, 'to')), nameOf(second), nameOf(keywordValue(third, 'to'))];
    if (to !== undefined) return [{ does: 'rename', table, to }];
    return column === undefined || newColumn === undefined ? [] : [{ does: 'change column', table, column, to: newColumn }];
  }
  if (!/^(?:create(?:_if_not_exists)?|alter)$/.test(call.name)) return [];
  const columns = callsBelow(call).flatMap(({ name, args }) => {
    const isKey = /^(?:add|modify)$/.test(name) && isTrue(keywordValue(args.at(-1), 'primary_key'));
    return (isKey && nameOf(args[0])) || [];
  });
  const key: SchemaChange = { does: 'add index', table, index: { name: `${table}_pkey`, columns, isPartial: false } };
  return [...(call.name === 'alter' ? [] : [{ does: 'create', table } as const]), ...(columns.length > 0 ? [key] : [])];
}

function changesOfIndex(file: FileFacts, call: Call): readonly SchemaChange[] {
  const [first, given, options] = call.args;
  const table = nameOf(first);
  if (table === undefined) return [];
  const items = (given?.kind === 'list' ? given.items : given ? [given] : []).map((item) => nameOf(item) ?? '?');
  // Fall back to Ecto's default index name.
  const name =
    nameOf(keywordValue(options, 'name')) ??
    [table, ...items, 'index'].map((part) => part.replace(/\W/g, '_').replace(/(?<!_)_+$/, '')).join('_');
  const parent = parentOf(file, call);
  if (parent?.kind === 'call' && parent.name.startsWith('drop')) return [{ does: 'drop index', table, name }];
  if (call.name !== 'unique_index' && !isTrue(keywordValue(options, 'unique'))) return [];
  return [
    { does: 'add index', table, index: { name, columns: plainColumns(items), isPartial: keywordValue(options, 'where') !== undefined } },
  ];
}

const sqlName = String.raw`(?:\w+\.)?\\?"?(\w+)\\?"?`;
const createIndexPattern = new RegExp(
  String.raw`UNIQUE\s+INDEX\s+(?:CONCURRENTLY\s+)?(?:IF NOT EXISTS\s+)?(?:${sqlName}\s+)?ON\s+(?:ONLY\s+)?${sqlName}[^(]*\(([^)]*)\)(\s*WHERE)?`,
  'i',
);
const addConstraintPattern = new RegExp(
  String.raw`ALTER\s+TABLE\s+(?:ONLY\s+)?${sqlName}\s+(?:ADD\s+CONSTRAINT\s+${sqlName})?[^(]*?\b(?:UNIQUE|PRIMARY KEY)\b\s*(?:\(([^)]*)\))?`,
  'i',
);
const dropIndexPattern = new RegExp(String.raw`DROP\s+(?:INDEX|CONSTRAINT)\s+(?:CONCURRENTLY\s+)?(?:IF EXISTS\s+)?${sqlName}`, 'i');

function changesInSql(sql: string): readonly SchemaChange[] {
  const indexOf = (table: string, name = '', list = '?', where?: string): SchemaChange => {
    const columns = plainColumns(list.split(',').map((column) => column.replace(/[\s"\\]/g, '')));
    return { does: 'add index', table, index: { name, columns, isPartial: where !== undefined } };
  };
  return sql.split(';').flatMap((statement): readonly SchemaChange[] => {
    const [created, added, dropped] = [createIndexPattern, addConstraintPattern, dropIndexPattern].map((pattern) =>
      pattern.exec(statement),
    );
    return [
      ...(dropped?.[1] ? [{ does: 'drop index', table: '', name: dropped[1] } as const] : []),
      ...(created?.[2] ? [indexOf(created[2], created[1], created[3], created[4])] : []),
      ...(added?.[1] ? [indexOf(added[1], added[2], added[3])] : []),
    ];
  });
}

const plainColumns = (items: readonly string[]): readonly string[] => (items.every((item) => /^\w+$/.test(item)) ? items : []);

const tableOf = (e: Expr | undefined): string | undefined => (e?.kind === 'call' && e.name === 'table' ? nameOf(e.args[0]) : undefined);

const nameOf = (e: Expr | undefined): string | undefined => (e?.kind === 'atom' ? e.value : stringValue(e));

const isTrue = (e: Expr | undefined): boolean => isAtom(e, 'true');
