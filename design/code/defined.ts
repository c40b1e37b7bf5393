/** The modules and tables that a project has already, and whether generated code would define one of them again. */
import { functionClauseOf } from '../../core/elixir/facts';
import { type Expr, keywordValue, labelOf } from '../../core/elixir/ir';
import { getOrCreate } from '../../core/text/collections';
import { factsIn } from './syntax';
import type { CodeFile, DefinedNames, DefinitionSite, MixProjectReader } from './types';

/** Limits the folders, the source files and the migrations to read, each counted separately. */
const maxPathsRead = 3000;
const readBatchSize = 64;

/** Collects the modules in `lib` and `test/support` (breadth first), and the tables in `structure.sql` and the newest migrations. */
export async function readDefinedNames({ list, read, peek = read }: MixProjectReader, migrationsFolder: string): Promise<DefinedNames> {
  const sources: string[] = [];
  let folders = ['lib', 'test/support'];
  for (let listed = 0; folders.length > 0 && sources.length < maxPathsRead;) {
    listed += folders.length;
    const paths = (await inBatches(folders, async (folder) => (await list(folder)).map((name) => `${folder}/${name}`))).flat();
    sources.push(...paths.filter((path) => path.endsWith('.ex')));
    folders = paths.filter((path) => path.lastIndexOf('.') < path.lastIndexOf('/')).slice(0, maxPathsRead - listed);
  }
  const modules = new Map<string, DefinitionSite>();
  const found = await inBatches(sources.slice(0, maxPathsRead), async (path) => {
    const text = (await peek(path)) ?? '';
    const origin: DefinitionSite = [path, checksum(text)];
    return modulesIn(text).map((name) => [name, origin] as const);
  });
  for (const [name, origin] of found.flat()) modules.set(name, origin);

  const migrations = (await list(migrationsFolder))
    .filter((name) => /^\d+_.*\.exs$/.test(name))
    .sort((one, other) => Number.parseInt(one, 10) - Number.parseInt(other, 10))
    .slice(-maxPathsRead)
    .map((name) => `${migrationsFolder}/${name}`);
  const dump = migrationsFolder.replace(/migrations$/, 'structure.sql');
  const tables = new Map<string, DefinitionSite>();
  for (const [path, text] of await inBatches([dump, ...migrations], async (path) => [path, (await peek(path)) ?? ''] as const)) {
    const origin: DefinitionSite = [path, checksum(text)];
    for (const { drops, creates } of tableChangesIn(text, path)) {
      if (drops) tables.delete(drops);
      if (creates) tables.set(creates, origin);
    }
  }
  return { modules: Object.fromEntries(modules), tables: Object.fromEntries(tables) };
}

async function inBatches<T>(paths: readonly string[], each: (path: string) => Promise<T>): Promise<T[]> {
  const results: T[] = [];
  for (let at = 0; at < paths.length; at += readBatchSize)
    results.push(...(await Promise.all(paths.slice(at, at + readBatchSize).map(each))));
  return results;
}

export function checksum(text: string): number {
  let sum = 0;
  for (let at = 0; at < text.length; at++) if (text[at] !== '\r') sum = (Math.imul(sum, 31) + text.charCodeAt(at)) | 0;
  return sum;
}

/** Returns the modules and protocols that a file defines. Nested ones get their full names. */
function modulesIn(text: string): readonly string[] {
  const heads = [...text.matchAll(/^[ \t]*def(?:module|protocol)[ (]+([A-Z][\w.]*)/gm)];
  // Most files have a single top-level module, and parsing them all would take seconds.
  if (heads.length <= 1 && !/^\s/.test(heads[0]?.[0] ?? '')) return heads.map(([, name = '']) => name);
  return remembered(knownModules, text, () => factsIn(text).modules.map(({ name }) => name));
}

/** The editor reads the project again and again, and few of its files change. */
function remembered<Value>(known: Map<string, Value>, text: string, compute: () => Value): Value {
  if (known.size > maxPathsRead) known.clear();
  return getOrCreate(known, `${text.length} ${checksum(text)}`, compute);
}

const knownModules = new Map<string, readonly string[]>();
const knownChanges = new Map<string, readonly TableChange[]>();

interface TableChange {
  readonly creates?: string | undefined;
  readonly drops?: string | undefined;
}

const sqlTablePattern = String.raw`(?:TABLE|(?:MATERIALIZED\s+)?VIEW)\s+(?:IF\s+(?:NOT\s+)?EXISTS\s+)?(?:"?public"?\.)?[\\"\x60]*(\w+)(?![\w"]*\.)`;
const sqlChangePattern = new RegExp(
  [
    String.raw`\bCREATE\s+(?:UNLOGGED\s+|OR\s+REPLACE\s+)?${sqlTablePattern}`,
    String.raw`\bDROP\s+${sqlTablePattern}`,
    String.raw`\bALTER\s+${sqlTablePattern}[\\"\x60]*\s+RENAME\s+TO\s+[\\"\x60]*(\w+)`,
  ].join('|'),
  'gi',
);

const sqlChangesIn = (sql: string): readonly TableChange[] =>
  [...sql.replace(/^[ \t]*--.*/gm, '').matchAll(sqlChangePattern)].map(([, created, dropped, from, to]) => ({
    creates: created ?? to,
    drops: dropped ?? from,
  }));

/** The name in `table(…)`, if it is of the default schema. */
function tableOf(e: Expr | undefined): string | undefined {
  const [name, options] = e?.kind === 'call' && e.name === 'table' ? e.args : [];
  const prefix = keywordValue(options, 'prefix');
  return (name?.kind === 'atom' || name?.kind === 'string') && (!prefix || labelOf(prefix) === 'public') ? labelOf(name) : undefined;
}

/** Returns the tables of the default schema that a migration creates, drops or renames, in order. Ignores its rollback code. */
function tableChangesIn(text: string, path: string): readonly TableChange[] {
  if (path.endsWith('.sql')) return sqlChangesIn(text);
  if (!/table|view/i.test(text)) return [];
  return remembered(knownChanges, text, () => {
    const file = factsIn(text);
    const up = file.exprs.filter((e) => functionClauseOf(file, e)?.def.name !== 'down').sort((a, b) => a.range.start - b.range.start);
    const rollbacks = up.flatMap((e) => (e.kind === 'call' && e.name === 'execute' ? e.args.slice(1) : []));
    return up.flatMap((e): TableChange | readonly TableChange[] => {
      if (e.kind === 'string' || e.kind === 'sigil') return rollbacks.includes(e) ? [] : sqlChangesIn(labelOf(e));
      const [table, to] = e.kind === 'call' ? [tableOf(e.args[0]), tableOf(keywordValue(e.args[1], 'to'))] : [];
      if (/^create(?:_if_not_exists)?$/.test(labelOf(e))) return { creates: table };
      return /^drop(?:_if_exists)?$/.test(labelOf(e)) || to ? { drops: table, creates: to } : [];
    });
  });
}

/** Tables that no migration of the project names, with the library that creates them. */
const libraryByTable: ReadonlyMap<string, string> = new Map([
  ['schema_migrations', 'Ecto'],
  ['oban_jobs', 'Oban'],
  ['oban_peers', 'Oban'],
]);

export interface Collision {
  /** A message that names the existing module or table, with advice. */
  readonly text: string;
  /** Whether the existing definition is at the generated file's path, and so may be generated code that the user has edited. */
  readonly inPlace: boolean;
  /** Whether another name for the design resolves it. */
  readonly isNamed: boolean;
}

/**
 * Finds a module or table in `files` that the project already defines. `isNamed` returns whether a name derives from the design's name, in
 * which case the advice is to call the design `freeName`.
 */
export function collisionOf(
  files: readonly CodeFile[],
  defined: DefinedNames | undefined,
  isNamed: (name: string) => boolean,
  freeName?: string,
): Collision | undefined {
  const collisions = files.flatMap(({ path, text, edit }) => {
    if (edit) return [];
    const isMigration = path.includes('/migrations/');
    const created = () =>
      isMigration ? tableChangesIn(text, path).flatMap(({ creates }) => creates ?? []) : path.endsWith('.ex') ? modulesIn(text) : [];
    // Without a project there is no parser, and only a library's table can be in the way.
    const names = defined
      ? created()
      : [...libraryByTable.keys()].filter((name) => new RegExp(`(?:table\\(:|TABLE )${name}\\b`).test(text));
    const existing = (isMigration ? defined?.tables : defined?.modules) ?? {};
    return names.flatMap((name) => {
      const advice = isNamed(name)
        ? `Choose another name for the design${freeName ? `, such as \`${freeName}\`` : ''}.`
        : 'The code needs this name: rename yours, or merge the two by hand.';
      const library = isMigration && libraryByTable.get(name);
      if (library) return [{ text: `The table \`${name}\` belongs to ${library}. ${advice}`, inPlace: false, isNamed: isNamed(name) }];
      const [where, sum] = (Object.hasOwn(existing, name) && existing[name]) || [];
      if (where === undefined || (where === path && sum === checksum(text))) return [];
      const what = isMigration ? `The table \`${name}\` is already created` : `The module \`${name}\` is already defined`;
      const inPlace = where === path;
      const found = `${what} in \`${where}\`${inPlace ? ', with other code' : ''}.`;
      return [{ text: `${found} The wizard does not convert or replace it. ${advice}`, inPlace, isNamed: isNamed(name) }];
    });
  });
  return collisions.find(({ inPlace }) => !inPlace) ?? collisions[0];
}
