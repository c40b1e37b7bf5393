/** The modules and tables that a project has already, and whether generated code would define one of them again. */

import { type FileFacts, functionClauseOf, onceFor } from '../../core/elixir/facts';
import { type Expr, keywordValue, labelOf } from '../../core/elixir/ir';
import type { ApplicationOutline } from '../../core/project/application';
import { factsIn } from './syntax';
import type { CodeFile, DefinedNames, DefinitionSite, MixProjectReader } from './types';

/** Collects the modules in `lib` and `test/support`, and the tables in `structure.sql` and the migrations. */
export async function readDefinedNames(
  { sources, modulesOf }: ApplicationOutline,
  migrationsFolder: string,
  read: MixProjectReader['read'],
): Promise<DefinedNames> {
  const matching = (test: (path: string) => boolean) => [...sources].filter(([path]) => test(path));
  const modules = matching((path) => /^(?:lib|test\/support)\/.*\.ex$/.test(path)).flatMap(([path, source]) =>
    modulesOf(source).map((name) => [name, [path, checksumOf(source)]]),
  );
  const tables = new Map<string, DefinitionSite>();
  const replay = (changes: readonly TableChange[], site: DefinitionSite) => {
    for (const { drops = '', creates } of changes) {
      tables.delete(drops);
      if (creates) tables.set(creates, site);
    }
  };
  const dump = migrationsFolder.replace(/migrations$/, 'structure.sql');
  replay(sqlChangesIn((await read(dump)) ?? ''), [dump, 0]);
  const versionOf = (path: string) =>
    Number(path.startsWith(migrationsFolder) && /^\/(\d+)_/.exec(path.slice(migrationsFolder.length))?.[1]);
  for (const [path, source] of matching((path) => versionOf(path) > 0).sort(([a], [b]) => versionOf(a) - versionOf(b)))
    if (source.has(/table|view/i)) replay(source.derived(tableChangesIn), [path, checksumOf(source)]);
  return { modules: Object.fromEntries(modules), tables: Object.fromEntries(tables) };
}

const checksumOf = onceFor(({ text }: { readonly text: string }) => checksum(text));

export function checksum(text: string): number {
  let sum = 0;
  for (let at = 0; at < text.length; at++) if (text[at] !== '\r') sum = (Math.imul(sum, 31) + text.charCodeAt(at)) | 0;
  return sum;
}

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
function tableChangesIn(file: FileFacts): readonly TableChange[] {
  const up = file.exprs.filter((e) => functionClauseOf(file, e)?.def.name !== 'down').sort((a, b) => a.range.start - b.range.start);
  const rollbacks = up.flatMap((e) => (e.kind === 'call' && e.name === 'execute' ? e.args.slice(1) : []));
  return up.flatMap((e): TableChange | readonly TableChange[] => {
    if (e.kind === 'string' || e.kind === 'sigil') return rollbacks.includes(e) ? [] : sqlChangesIn(labelOf(e));
    const [table, to] = e.kind === 'call' ? [tableOf(e.args[0]), tableOf(keywordValue(e.args[1], 'to'))] : [];
    if (/^create(?:_if_not_exists)?$/.test(labelOf(e))) return { creates: table };
    return /^drop(?:_if_exists)?$/.test(labelOf(e)) || to ? { drops: table, creates: to } : [];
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
    const isMigration = path.includes('/migrations/');
    if (edit || !(isMigration || path.endsWith('.ex'))) return [];
    const created = (file: FileFacts) =>
      isMigration ? tableChangesIn(file).flatMap(({ creates }) => creates ?? []) : file.modules.map(({ name }) => name);
    // Without a project there is no parser, and only a library's table can be in the way.
    const names = defined
      ? created(factsIn(text))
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
