import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import test from 'node:test';
import { splitName } from '../../core/libraries/functions';
import { libraries } from '../../core/libraries/index';
import { rules } from '../../core/rules';

/** TypeScript files below a folder of the repository, relative to the repository, with `/`. */
function sources(folder: string): readonly string[] {
  if (!existsSync(folder)) return [];
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'));
  return files.map((file) => `${folder}/${file.split(path.sep).join('/')}`).sort();
}

/** What a file imports: packages by name, files of the repository by their path without `.ts`. */
function importsOf(file: string): readonly string[] {
  const text = readFileSync(file, 'utf8');
  const named = [...text.matchAll(/^(?:import|export)\b[^'"`;]*?\bfrom '([^']+)'|^import '([^']+)'|\bimport\('([^']+)'\)/gm)];
  return named.map(([, from, bare, dynamic]) => {
    const name = from ?? bare ?? dynamic ?? '';
    return name.startsWith('.') ? path.posix.join(path.posix.dirname(file), name) : name;
  });
}

/** `file imports what`, for each import that is not allowed. */
function forbidden(files: readonly string[], isAllowed: (imported: string, file: string) => boolean): readonly string[] {
  return files.flatMap((file) => importsOf(file).flatMap((imported) => (isAllowed(imported, file) ? [] : [`${file} imports ${imported}`])));
}

const ruleFiles = sources('core/rules').filter((file) => /^core\/rules\/[^/]+\/[^/]+$/.test(file));
const isLocal = (imported: string) => /^(?:core|design|lab|server|cli|client|test)\//.test(imported);

test('imports are seen', () => {
  assert.ok(importsOf('core/rules/suppression/unused-suppression.ts').includes('core/lint/rule'));
  assert.ok(importsOf('core/lint/configuration.ts').includes('jsonc-parser'));
  assert.ok(importsOf('test/unit/project.test.ts').includes('node:fs'));
});

test('core imports itself and a few libraries that need no host', () => {
  const packages = new Set([
    'brace-expansion',
    'diff',
    'dockerfile-ast',
    'fastest-levenshtein',
    'fflate/browser',
    'ignore',
    'jsonc-parser',
    'toml-eslint-parser',
    'web-tree-sitter',
    'yaml',
  ]);
  const isWasm = (imported: string) => imported.endsWith('.wasm');
  assert.deepEqual(
    forbidden(sources('core'), (imported) => imported.startsWith('core/') || packages.has(imported) || isWasm(imported)),
    [],
  );
});

test('only the parser, the lowering, the layout and the highlighter know the tree', () => {
  const tree = /^core\/elixir\/(?:node|parser|read|highlight|lower|lowering\/.+|layout\/.+)$/;
  const rest = sources('core').filter((file) => !tree.test(file.replace('.ts', '')));
  const isLoader = (file: string, imported: string) =>
    imported === 'core/elixir/layout/layout' ||
    (file === 'core/elixir/extract.ts' && /^core\/elixir\/(?:parser|read|lower)$/.test(imported));
  assert.deepEqual(
    forbidden(rest, (imported, file) => imported !== 'web-tree-sitter' && (!tree.test(imported) || isLoader(file, imported))),
    [],
  );
});

test('no folder of core imports one that stands above it', () => {
  const order = ['text', 'picture', 'libraries', 'elixir', 'analysis', 'project', 'lint', 'teach', 'review', 'workspace', 'rules'];
  const level = (file: string) => order.indexOf(file.split('/')[1] ?? '');
  assert.deepEqual(
    sources('core').filter((file) => level(file) < 0),
    [],
  );
  assert.deepEqual(
    forbidden(sources('core'), (imported, file) => !isLocal(imported) || level(imported) <= level(file)),
    [],
  );
});

test('rules see facts, the project, libraries, edits and what their family shares, and no other rule', () => {
  const may =
    /^core\/(?:analysis\/|elixir\/(?:ir|facts|kernel|step-budget)$|project\/|libraries\/|text\/|lint\/(?:edits\/.+|coverage|fix|rule|suggestion)$)/;
  const files = sources('core/rules').filter((file) => file !== 'core/rules/index.ts');
  assert.deepEqual(
    forbidden(files, (imported, file) => may.test(imported) || imported.startsWith(`core/rules/${file.split('/')[2]}/shared/`)),
    [],
  );
});

// It cannot be bundled with the test.
const { transformSync }: typeof import('esbuild') = createRequire(path.resolve('package.json'))('esbuild');

/** Elixir and OTP themselves, as far as `core/libraries` describes them. Mnesia counts as a library. */
const language = new Set(
  `Agent Application DateTime DynamicSupervisor Enum File GenServer Kernel Keyword Map NaiveDateTime Node Process Registry Supervisor System Task Time
   :calendar :crypto :dets :erlang :erpc :ets :gen_event :gen_server :gen_statem :global :httpc :net_adm :net_kernel :os :persistent_term :pg :pg2 :rand :rpc :timer`.split(
    /\s+/,
  ),
);

/** By how the name of a rule or of a shared file begins: the libraries that it is about. */
const about: Readonly<Record<string, string>> = {
  'horde-': 'Horde',
  'oban|job-': 'Oban',
  'ra[-.]': ':ra',
  'syn[-.]': ':syn',
  'swarm-': 'Swarm :swarm',
  'amqp-': 'Connection',
  'partisan-': ':partisan',
  'libcluster-|cluster-looks-': 'Cluster',
  'scheduler-': 'Quantum Highlander',
  'session-suggestion': 'Plug Phoenix Pow Samly :mnesia',
  'known-mistakes': ':ra DeltaCrdt',
  redis: 'Redix',
  // A word for a lease here, not the library.
  'clock-wall-lease': 'Mutex',
  mnesia: ':mnesia Memento',
  'lost-update-': 'Cachex ConCache CubDB Nebulex :ra',
  'ecto-|row-increment-': 'Ecto Decimal',
  'crdt-|neighbours': 'DeltaCrdt',
  'repo|row-|migration-|commits|schemas': 'Ecto',
  'pubsub-|channel-|tracker|broadcasts': 'Phoenix',
};

/** Without comments, and of a rule without its documentation, Elixir code and sentences. */
function logicOf(file: string): string {
  const { code } = transformSync(readFileSync(file, 'utf8'), { loader: 'ts', minifyWhitespace: true });
  if (!/^core\/(?:rules\/|lint\/(?:race|drill)-rules)/.test(file)) return code;
  const text = readFileSync(file, 'utf8').replace(/^ {2}(?:summary|rationale|references|examples):.*\n(?:(?: {3}.*| {2}\].*)?\n)*/gm, '');
  return text.replace(/\/\*\*[\s\S]*?\*\/|(?<=\s)\/\/ .*|'(?:\\.|[^'\\\n])*'|`(?:\\.|[^`\\])*`/g, (part) =>
    /^\/|\n|\S \S+ \S/.test(part) ? '' : part,
  );
}

test('only its file and the rules about it name a module of a library', () => {
  const modules = libraries.flatMap(({ functions = [], behaviours = {}, hovers = [], parts = [], pureModules = [], sessions = {} }) => [
    ...functions.map(([module]) => module),
    ...Object.keys({ ...behaviours, ...sessions }),
    ...pureModules,
    ...hovers.flatMap((hover) => hover.functions.map((name) => splitName(name).module)),
    ...parts.flatMap(({ found = [] }) => found.flatMap(({ child, use, registry }) => child ?? use ?? registry ?? [])),
  ]);
  const exported = readFileSync('core/libraries/exports.tsv', 'utf8').match(/(?<=\t)[:A-Z][\w.]*/g) ?? [];
  const roots = [...new Set([...modules, ...exported].map((module) => module.replace(/\..*/, '')))].filter((root) => !language.has(root));
  for (const root of ['Horde', ':syn', 'Oban', 'Quantum', 'Phoenix', ':mnesia']) assert.ok(roots.includes(root), root);
  // `Cluster` alone is a word of the review, and Fly.io is a platform.
  const naming = new RegExp(
    String.raw`(?<![\w.])(?:${roots.join('|').replace(/\bCluster\b/, String.raw`Cluster(?=\\?\.)`)})\b(?!\.io\b)`,
    'g',
  );
  const named = sources('core').flatMap((file) => {
    if (file.startsWith('core/libraries/')) return [];
    const own = Object.entries(about).flatMap(([start, names]) =>
      new RegExp(`^core/rules/.+/(?:${start})`).test(file) ? names.split(' ') : [],
    );
    const found = [...new Set(logicOf(file).replaceAll('\\b', ' ').match(naming))].filter((name) => !own.includes(name.replace(/_.*/, '')));
    return found.length > 0 ? [[file.replace('core/rules/', ''), found.sort().join(' ')]] : [];
  });
  assert.deepEqual(Object.fromEntries(named), {});
});

test('the design knows no tree, no analysis and no rules', () => {
  assert.deepEqual(
    forbidden(
      sources('design'),
      (imported) =>
        !isLocal(imported) ||
        /^(?:design\/|core\/(?:text|libraries)\/|core\/lint\/(?:evidence|linter)$|core\/project\/formation\/(?:model|rows)$)/.test(
          imported,
        ),
    ),
    [],
  );
});

test('server, command line and client stand beside each other, on core', () => {
  for (const [folder, others] of Object.entries({ server: ['cli', 'client'], client: ['server', 'cli'] })) {
    assert.deepEqual(
      forbidden(sources(folder), (imported) => !others.some((other) => imported.startsWith(`${other}/`))),
      [],
    );
  }
});

test('the lab stands on core, and other bundles import only its types', () => {
  assert.deepEqual(
    forbidden(sources('lab'), (imported) => /^(?:lab\/|core\/|node:|netsplit:agent$)/.test(imported)),
    [],
  );
  assert.deepEqual(
    forbidden(['core', 'design', 'server'].flatMap(sources), (imported) => !imported.startsWith('lab/')),
    [],
  );
  const importsValue = /^(?:import|export) (?!type\b)[^'"`;]*?\bfrom '(?:\.\.\/){2,}lab\//m;
  assert.deepEqual(
    ['cli', 'client'].flatMap(sources).filter((file) => importsValue.test(readFileSync(file, 'utf8'))),
    [],
  );
});

test('each rule is the file of its name, and in the list', () => {
  const files = ruleFiles.map((file) => path.posix.basename(file, '.ts'));
  assert.deepEqual(
    rules.map((rule) => rule.id),
    files.sort(),
  );
});

test('each rule has a page', () => {
  for (const rule of rules) assert.ok(existsSync(`docs/rules/${rule.id}.md`), `docs/rules/${rule.id}.md is missing: npm run generate`);
});

test('generated files are up to date', () => {
  const { status, stderr } = spawnSync(process.execPath, ['scripts/generate.mjs', '--check'], { encoding: 'utf8' });
  assert.equal(status, 0, stderr);
});
