// Generates the index files of core/rules and core/libraries. It does not import the listed modules, so it works even when they do not
// compile.
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../root';
import { formatWithBiome } from './formatted';

const camelCase = (name: string): string => name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());

/** Returns the content of each index file, by path. */
export const indexFiles = (): ReadonlyMap<string, string> =>
  new Map([
    ['core/libraries/index.ts', libraryIndex()],
    ['core/rules/list.ts', ruleList()],
  ]);

/** Re-exports each `core/rules/FAMILY/ID.ts` as a rule. Files in deeper folders are not rules. */
function ruleList(): string {
  const files = readdirSync(path.join(root, 'core/rules'), { recursive: true, encoding: 'utf8' });
  const lines = files.flatMap((file) => {
    const [, family, id] = /^([\w-]+)[\\/]([\w-]+)\.ts$/.exec(file) ?? [];
    return id === undefined ? [] : [[`${family}/${id}`, `export { default as ${camelCase(id)} } from './${family}/${id}';\n`]];
  });
  return `/** Written by \`npm run generate\`. */\n${lines
    .sort()
    .map(([, line]) => line)
    .join('')}`;
}

/** Returns an index that imports each file of core/libraries that exports a field of `LibraryFile`. */
function libraryIndex(): string {
  const names = readdirSync(path.join(root, 'core/libraries'))
    .filter((file) =>
      /^export const (?:functions|hovers|parts|packages|usualNames|behaviours|pureModules|sessions|inputs)\b/m.test(
        readFileSync(path.join(root, 'core/libraries', file), 'utf8'),
      ),
    )
    .map((file) => path.basename(file, '.ts'))
    .sort();
  const imported = (name: string) => (name === 'library-file' ? 'type { LibraryFile }' : `* as ${camelCase(name)}`);
  const imports = [...names, 'library-file']
    .sort()
    .map((name) => `import ${imported(name)} from './${name}';\n`)
    .join('');
  return formatWithBiome(
    'index.ts',
    `/** Written by \`npm run generate\`. */\n${imports}\nexport const libraries: readonly LibraryFile[] = [${names.map(camelCase)}];\n`,
  );
}
