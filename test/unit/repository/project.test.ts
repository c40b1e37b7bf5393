/** Repository checks: rules and pages are in sync, and library knowledge stays in `core/libraries`. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import test from 'node:test';
import { splitName } from '../../../core/libraries/functions';
import { libraries } from '../../../core/libraries/index';
import { labRules } from '../../../core/lint/lab-rules';
import { rules } from '../../../core/rules';
import { sources } from '../../support/imports';

const ruleFiles = sources('core/rules').filter((file) => /^core\/rules\/[^/]+\/[^/]+$/.test(file));

// Loaded at run time, because esbuild cannot be bundled into the test.
const { transformSync }: typeof import('esbuild') = createRequire(path.resolve('package.json'))('esbuild');

/** The Elixir and OTP modules in `core/libraries`, which any file may mention. Mnesia counts as a library. */
const standardModules = new Set(
  `Agent Application DateTime DynamicSupervisor Enum File GenServer Kernel Keyword Map NaiveDateTime Node Process Registry Supervisor System Task Time
   :calendar :crypto :dets :erlang :erpc :ets :gen_event :gen_server :gen_statem :global :httpc :net_adm :net_kernel :os :persistent_term :pg :pg2 :rand :rpc :timer`.split(
    /\s+/,
  ),
);

/** Maps a pattern for the start of a file name under core/rules to the library modules that such files may mention. */
const allowedLibrariesByFile: Readonly<Record<string, string>> = {
  'horde-': 'Horde',
  'oban|job-': 'Oban',
  'ra[-.]': ':ra',
  'syn[-.]': ':syn',
  'swarm-': 'Swarm :swarm',
  'amqp-': 'Connection',
  'partisan-': ':partisan',
  'libcluster-|cluster-looks-': 'Cluster',
  'scheduler|quantum': 'Quantum Highlander',
  'edits/session': 'Plug Phoenix Pow Samly :mnesia',
  'guard-operations': ':ra Mutex Redlock',
  'known-mistakes': ':ra DeltaCrdt',
  redis: 'Redix',
  // This rule uses "Mutex" as a synonym for a lease, not as the library.
  'clock-wall-lease': 'Mutex',
  mnesia: ':mnesia Memento',
  'lost-update': 'Cachex ConCache CubDB Nebulex :ra',
  'ecto-|row-increment|upsert': 'Ecto Decimal',
  'crdt-|neighbours': 'DeltaCrdt',
  'repo|row-|migration|commits|schemas|advisory-|locking/': 'Ecto',
  'pubsub-|channel-|tracker|broadcasts': 'Phoenix',
};

/** Returns the file's source without comments. For a rule, also drops its summary and strings of prose or Elixir code. */
function logicOf(file: string): string {
  if (!/^core\/(?:rules\/|lint\/lab-rules)/.test(file))
    return transformSync(readFileSync(file, 'utf8'), { loader: 'ts', minifyWhitespace: true }).code;
  const text = readFileSync(file, 'utf8').replace(/^ {2}summary:.*\n(?: {3}.*\n)*/gm, '');
  return text.replace(/\/\*\*[\s\S]*?\*\/|(?<=\s)\/\/ .*|'(?:\\.|[^'\\\n])*'|`(?:\\.|[^`\\])*`/g, (part) =>
    /^\/|\n|\S \S+ \S/.test(part) ? '' : part,
  );
}

test("in core, a library's modules are mentioned only in core/libraries and in the rules for that library", () => {
  const modules = libraries.flatMap(({ functions = [], behaviours = {}, hovers = [], parts = [], pureModules = [], sessions = {} }) => [
    ...functions.map(([module]) => module),
    ...Object.keys({ ...behaviours, ...sessions }),
    ...pureModules,
    ...hovers.flatMap((hover) => hover.functions.map((name) => splitName(name).module)),
    ...parts.flatMap(({ found = [] }) => found.flatMap(({ child, use, registry }) => child ?? use ?? registry ?? [])),
  ]);
  const exported = readFileSync('core/libraries/exports.tsv', 'utf8').match(/(?<=\t)[:A-Z][\w.]*/g) ?? [];
  const roots = [...new Set([...modules, ...exported].map((module) => module.replace(/\..*/, '')))].filter(
    (root) => !standardModules.has(root),
  );
  for (const root of ['Horde', ':syn', 'Oban', 'Quantum', 'Phoenix', ':mnesia']) assert.ok(roots.includes(root), root);
  // Skip a bare `Cluster`, which the review uses as an ordinary word, and the platform name Fly.io.
  const naming = new RegExp(
    String.raw`(?<![\w.])(?:${roots.join('|').replace(/\bCluster\b/, String.raw`Cluster(?=\\?\.)`)})\b(?!\.io\b)`,
    'g',
  );
  const named = sources('core').flatMap((file) => {
    if (file.startsWith('core/libraries/')) return [];
    const own = Object.entries(allowedLibrariesByFile).flatMap(([start, names]) =>
      new RegExp(`^core/rules/.+/(?:${start})`).test(file) ? names.split(' ') : [],
    );
    // The edits for a race are all written for Ecto.
    if (file.startsWith('core/race-fixes/')) own.push('Ecto');
    const found = [...new Set(logicOf(file).replaceAll('\\b', ' ').match(naming))].filter((name) => !own.includes(name.replace(/_.*/, '')));
    return found.length > 0 ? [[file.replace('core/rules/', ''), found.sort().join(' ')]] : [];
  });
  assert.deepEqual(Object.fromEntries(named), {});
});

test('the rule list matches the rule file names', () => {
  const files = ruleFiles.map((file) => path.posix.basename(file, '.ts'));
  assert.deepEqual(
    rules.map((rule) => rule.id),
    files.sort(),
  );
});

test('every rule has a page, and every page and case file has a rule', () => {
  const idsIn = (folder: string) => readdirSync(folder).map((name) => path.basename(name, '.md'));
  const paged = [...[...rules, ...labRules].map(({ id }) => id), 'README', 'quality'];
  assert.deepEqual(idsIn('docs/rules').sort(), paged.sort());
  assert.deepEqual(
    idsIn('test/rules').filter((id) => !rules.some((rule) => rule.id === id)),
    [],
  );
});

test('architecture.md mentions every folder, and only files that exist', () => {
  const named = [...readFileSync('docs/contributing/architecture.md', 'utf8').matchAll(/`([\w./-]+)`/g)].map(([, name = '']) => name);
  const all = ['core', 'design', 'doctor', 'host', 'lab', 'server', 'cli', 'client', 'test'].flatMap(sources);
  // architecture.md has a single row for all rule families, and a single row for the code of all options.
  const folders = new Set(all.filter((file) => !/^(?:test|core\/rules|design\/code)\//.test(file)).map(path.posix.dirname));
  assert.deepEqual(
    [...folders].filter((folder) => !named.some((name) => `/${folder}`.endsWith(`/${name}`))),
    [],
  );
  assert.deepEqual(
    named.filter((name) => /\.(?:ts|ex)$/.test(name) && !existsSync(name) && !all.some((file) => file.endsWith(`/${name}`))),
    [],
  );
});
