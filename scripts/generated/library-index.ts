// core/libraries/index.ts
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../bundling/options';
import { formatted } from './formatted';

/** Imports each file of core/libraries that exports a part of `LibraryFile`. */
export function libraryIndex(): string {
  const names = readdirSync(path.join(root, 'core/libraries'))
    .filter((file) =>
      /^export const (?:functions|hovers|parts|packages|usualNames|behaviours|pureModules|sessions|inputs)\b/m.test(
        readFileSync(path.join(root, 'core/libraries', file), 'utf8'),
      ),
    )
    .map((file) => path.basename(file, '.ts'))
    .sort();
  const variable = (name: string) => name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  const imported = (name: string) => (name === 'library-file' ? 'type { LibraryFile }' : `* as ${variable(name)}`);
  const imports = [...names, 'library-file']
    .sort()
    .map((name) => `import ${imported(name)} from './${name}';\n`)
    .join('');
  return formatted(
    'index.ts',
    `/** Written by \`npm run generate\`. */\n${imports}\nexport const libraries: readonly LibraryFile[] = [${names.map(variable)}];\n`,
  );
}
