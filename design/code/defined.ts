/** The modules and tables that a project has already, and whether generated code would define one of them again. */
import { maskLiterals, moduleAt } from './source';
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
    folders = paths.filter((path) => !/\.[^/]*$/.test(path)).slice(0, maxPathsRead - listed);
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
    for (const { drops, creates } of tableChangesIn(text)) {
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
  const head = /^[ \t]*def(?:module|protocol)[ (]+([A-Z][\w.]*)/gm;
  const heads = [...text.matchAll(head)];
  // Fast path: most files have a single top-level module.
  if (heads.length <= 1 && !/^\s/.test(heads[0]?.[0] ?? '')) return heads.map(([, name = '']) => name);
  const code = maskLiterals(text);
  return [...code.matchAll(head)].map(({ index, 1: name }) => [moduleAt(code, index), name].filter(Boolean).join('.'));
}

const ectoTablePattern = String.raw`table\(\s*[:"]+(\w+)"?(?![^)]*\bprefix:(?!\s*[:"]public\b))`;
const sqlTablePattern = String.raw`(?:TABLE|(?:MATERIALIZED\s+)?VIEW)\s+(?:IF\s+(?:NOT\s+)?EXISTS\s+)?(?:"?public"?\.)?[\\"\x60]*(\w+)(?![\w"]*\.)`;
const tableChangePattern = new RegExp(
  [
    String.raw`\bcreate(?:_if_not_exists)?[\s(]+${ectoTablePattern}`,
    String.raw`\bCREATE\s+(?:UNLOGGED\s+|OR\s+REPLACE\s+)?${sqlTablePattern}`,
    String.raw`\bdrop(?:_if_exists)?[\s(]+${ectoTablePattern}`,
    String.raw`\bDROP\s+${sqlTablePattern}`,
    String.raw`\brename[\s(]+${ectoTablePattern}\),\s*to:\s*${ectoTablePattern}`,
    String.raw`\bALTER\s+${sqlTablePattern}[\\"\x60]*\s+RENAME\s+TO\s+[\\"\x60]*(\w+)`,
  ].join('|'),
  'gi',
);

/** Returns the tables of the default schema that a migration creates, drops or renames, in order. Ignores its rollback code. */
function tableChangesIn(text: string): readonly { readonly creates: string | undefined; readonly drops: string | undefined }[] {
  const up = text.replace(/^[ \t]*(?:#|--).*/gm, '').replace(/^([ \t]*)def down\b(?:(?:\(\))?,\s*do:.*|[\s\S]*?^\1end\b)/m, '');
  return [...up.matchAll(tableChangePattern)].flatMap(({ index, 1: a, 2: b, 3: c, 4: d, 5: from, 6: to, 7: sqlFrom, 8: sqlTo }) => {
    // Skip the second argument of `execute/2`, which is the rollback SQL.
    if (/["')],\s*(?:"+|~[sS]\S+)\s*$/.test(up.slice(Math.max(0, index - 80), index))) return [];
    return [{ creates: a ?? b ?? to ?? sqlTo, drops: c ?? d ?? from ?? sqlFrom }];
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
    const names = isMigration ? tableChangesIn(text).flatMap(({ creates }) => creates ?? []) : path.endsWith('.ex') ? modulesIn(text) : [];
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
