// Estimates which test files a change affects, for `--since=REF`. It can miss some, so `.ci/run` does not use it.
import { posix } from 'node:path';
import { importsIn, type Sources } from '../../test/support/imports';

const product = /^(?:core|design|doctor|host|lab|server|cli|snippets)\//;
const data = /(?<!\.ts)$/;
const manual = /^(?:docs\/|[^/]+\.md$)/;
const templates = /^(?:design|snippets|test\/generated)\//;
const lab = /^(?:lab|mix|examples|core\/(?:race-fixes|drafts)|cli\/src\/(?:commands\/)?(?:lab|race|drill|verify|assistant)|test\/proofs)\b/;

/** What tests run or read without importing it, by their path below test/. The first match applies; without one, any change counts. */
const subjects: readonly (readonly [tests: RegExp, ...subjects: RegExp[]])[] = [
  [/^unit\/(?!repository\/)/, data],
  [/^(?:lsp|cli|releases)\//, product, data],
  [/^e2e\//, /^(?:client|server|syntaxes|snippets|scripts\/packager|test\/e2e)\//],
  [/^page\//, /^(?:client\/webview|core\/picture|design|lab\/drill\/picture)\//],
  [/^(?:generated\/|hex\/generated\.)/, templates],
  [/^(?:elixir|hex)\/local-/, /^(?:client\/local-cluster|examples\/guests|design\/code)\//],
  [/^hex\/(?:elections|platforms|snippet-cluster|topologies)\./, templates, lab],
  [/^(?:lab|hex)\//, lab, /^test\/releases\//],
  [/^sql\//, templates, /^lab\/database\//],
  [/^elixir\//, /^(?:core|design\/code|snippets|doctor|examples|test\/(?:rules|fixtures))\//],
  [/^action\//, /^(?:action\.yml|\.github|cli\/src\/action|scripts\/action)/],
  [/^install\//, /^scripts\/(?:prepare|build)\./],
  [/^editors\//, /^server\//],
];

const build = /^(?:package(?:-lock)?\.json$|scripts\/(?:bundling\/|run\.mjs$))/;

/** Returns a predicate that tells whether the `changed` paths are likely to affect a test file. */
export function affectedBy(paths: readonly string[], sources: Sources): (file: string) => boolean {
  const changed = paths.filter((path) => !manual.test(path));
  const importers = importersIn(sources);
  const ofPages = dependentsOf(
    paths.filter((path) => manual.test(path)).flatMap((path) => readersOf(path, sources)),
    importers,
  );
  const ofAnyChange = dependentsOf(changed, importers);
  // The helpers of the other suites import most of the product, so only unit tests follow those imports.
  const ofTestCode = dependentsOf(
    changed.filter((path) => /^(?:test|scripts)\//.test(path)),
    importers,
  );
  return (file) => {
    const suite = file.split('/')[1];
    if ([ofPages, suite === 'unit' ? ofAnyChange : ofTestCode].some((affected) => affected.has(moduleOf(file)))) return true;
    const [, ...patterns] = subjects.find(([tests]) => tests.test(file.slice('test/'.length))) ?? [];
    const isFixture = (path: string) => path.startsWith(`test/${suite}/`) && data.test(path);
    return changed.some((path) => patterns.length === 0 || isFixture(path) || [build, ...patterns].some((each) => each.test(path)));
  };
}

const moduleOf = (path: string): string => path.replace(/\.ts$/, '');

/** Returns the test modules that name a page of the manual, or its whole folder. */
function readersOf(page: string, sources: Sources): readonly string[] {
  const folder = posix.dirname(page);
  const names = folder === '.' ? [`'${page}'`] : [`'${page}'`, `'${folder}'`, `\`${folder}/\${`];
  // The product has the rules' pages built in, and shows them by id.
  if (folder === 'docs/rules') names.push(posix.basename(page, '.md'), 'explain');
  return [...sources].filter(([file, text]) => file.startsWith('test/') && names.some((name) => text.includes(name))).map(([file]) => file);
}

type Importers = ReadonlyMap<string, ReadonlySet<string>>;

function importersIn(sources: Sources): Importers {
  const importers = new Map<string, Set<string>>();
  for (const [file, text] of sources)
    for (const { from } of importsIn(file, text).filter(({ isType }) => !isType)) {
      const target = !sources.has(from) && sources.has(`${from}/index`) ? `${from}/index` : from;
      importers.set(target, (importers.get(target) ?? new Set<string>()).add(file));
    }
  return importers;
}

function dependentsOf(paths: readonly string[], importers: Importers): ReadonlySet<string> {
  const found = new Set(paths.map(moduleOf));
  for (const file of found) for (const importer of importers.get(file) ?? []) found.add(importer);
  return found;
}
