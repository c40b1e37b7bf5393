// npm run generate: writes what follows from the libraries, the rules and the snippets. npm run generate -- --check: only names what is out of date, and fails.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { explain } from '../core/lint/explain';
import { labRules } from '../core/lint/lab-rules';
import { explainRetired, retiredRules } from '../core/lint/retired';
import { rules } from '../core/rules/index';
import { root } from './bundling/options';
import { cliPage } from './generated/cli-page';
import { formatted } from './generated/formatted';
import { namesSource } from './generated/known-names';
import { libraryIndex } from './generated/library-index';
import { qualityPage } from './generated/quality-page';
import { recipesPage } from './generated/recipes-page';
import { rulesPage } from './generated/rule-table';
import { schema, withSetting } from './generated/settings';
import { readSnippets, snippetsPage } from './generated/snippets/index';

const isChecking = process.argv.includes('--check');
// The rules and the snippets are built on the list of the libraries, and this script was bundled with the old one.
const libraries = 'core/libraries/index.ts';
const index = libraryIndex();
if (!isChecking && read(libraries) !== index) {
  writeFileSync(path.join(root, libraries), index);
  console.log(`wrote ${libraries}`);
  process.exit(spawnSync(process.execPath, ['scripts/run.mjs', 'generate'], { cwd: root, stdio: 'inherit' }).status ?? 1);
}

const snippets = readSnippets(root);

/** Content by path; undefined: the file must not be there. */
const files = new Map<string, string | undefined>([
  [libraries, index],
  ...readdirSync(path.join(root, 'docs'), { recursive: true, encoding: 'utf8' })
    .filter((file) => /^rules[\\/][^\\/]+\.md$/.test(file))
    .map((file) => [`docs/${file.split(path.sep).join('/')}`, undefined] as const),
  ...[...rules, ...labRules].map((rule) => [`docs/rules/${rule.id}.md`, explain(rule)] as const),
  ...retiredRules.map((rule) => [`docs/rules/${rule.id}.md`, explainRetired(rule)] as const),
  ['docs/rules/quality.md', qualityPage()],
  ['docs/rules/README.md', rulesPage()],
  ['docs/cli.md', cliPage()],
  ['cli/src/options/known-names.ts', formatted('names.ts', namesSource())],
  ['docs/recipes.md', recipesPage()],
  ['docs/snippets.md', snippetsPage(snippets)],
  ['snippets/elixir.code-snippets', formatted('snippets.json', JSON.stringify(snippets))],
  ['package.json', withSetting(read('package.json') ?? '')],
  ['client/netsplit.schema.json', formatted('client/netsplit.schema.json', schema())],
]);

const stale = [...files].filter(([file, content]) => read(file) !== content).map(([file]) => file);
if (isChecking) {
  if (stale.length > 0) {
    console.error(`Out of date: ${stale.join(', ')}.\nRun npm run generate and commit what it writes.`);
    process.exitCode = 1;
  }
} else {
  for (const file of stale) {
    const absolute = path.join(root, file);
    const content = files.get(file);
    mkdirSync(path.dirname(absolute), { recursive: true });
    if (content === undefined) rmSync(absolute);
    else writeFileSync(absolute, content);
    console.log(`${content === undefined ? 'removed' : 'wrote'} ${file}`);
  }
}

function read(file: string): string | undefined {
  const absolute = path.join(root, file);
  return existsSync(absolute) ? readFileSync(absolute, 'utf8') : undefined;
}
