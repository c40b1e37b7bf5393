/** Enforces the import boundaries described in docs/contributing/architecture.md. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Import, importCyclesIn, importsIn, readSources, unusedExportsIn } from '../../support/imports';

const files = readSources(['core', 'design', 'doctor', 'host', 'lab', 'server', 'cli', 'client', 'scripts']);
const isLocal = (from: string): boolean => /^(?:core|design|doctor|host|lab|server|cli|client|scripts|test)\//.test(from);

interface ImportBoundary {
  readonly name: string;
  /** Matches the importing files that the boundary applies to. */
  readonly files: RegExp;
  allows(imported: Import, file: string): boolean;
  /** Sample imports that must be rejected, to show that the check works. */
  readonly refuses: readonly (readonly [file: string, from: string])[];
}

/**
 * Within `root`, a folder or file may import only itself and earlier layers. Space-separated names share a layer and may not import each
 * other.
 */
function layers(root: string, order: readonly string[]): ImportBoundary['allows'] {
  const nameOf = (file: string) => file.slice(root.length + 1).split('/')[0] ?? '';
  const levelOf = (file: string) => order.findIndex((layer) => layer.split(' ').includes(nameOf(file)));
  return ({ from }, file) =>
    levelOf(file) >= 0 &&
    (!from.startsWith(`${root}/`) || nameOf(from) === nameOf(file) || (levelOf(from) >= 0 && levelOf(from) < levelOf(file)));
}

const only =
  (allowed: RegExp): ImportBoundary['allows'] =>
  ({ from }) =>
    allowed.test(from);

const syntaxTreeModules = /^core\/elixir\/(?:node|parser|read|highlight|lower|lowering\/.+|layout\/.+)$/;
const forRules =
  /^core\/(?:analysis\/|elixir\/(?:ir|facts|declarations|tokens|kernel|step-budget)$|incremental\/caps$|project\/|libraries\/|text\/|lint\/(?:edits\/.+|conflicts|coverage|local-on-purpose|rule|suggestion)$)/;
/** Matches the modules that turn a drill's history into its result or picture. */
const drillJudgeModules = 'lab/drill/(?:judge/.+|result|spec|script/timeline|picture/.+)$';

const importBoundaries: readonly ImportBoundary[] = [
  {
    name: 'core imports itself and a few libraries that need no host',
    files: /^core\//,
    allows: only(
      /^core\/|\.wasm$|^@(?:exodus\/bytes|noble\/hashes)\/|^(?:brace-expansion|diff|dockerfile-ast|fastest-levenshtein|ignore|jsonc-parser|marked|netsplit:rule-pages|toml-eslint-parser|web-tree-sitter|yaml)$/,
    ),
    refuses: [
      ['core/text/data', 'node:fs'],
      ['core/review/review', 'design/decide/decide'],
      ['core/picture/page', 'lab/history/drill'],
    ],
  },
  {
    name: 'folders of core import only lower layers',
    files: /^core\//,
    allows: layers('core', [
      'incremental',
      'text',
      'lab',
      'picture',
      'libraries',
      'elixir',
      'analysis',
      'project',
      'lint',
      'teach',
      'review',
      'workspace',
      'drafts rules',
      'race-fixes',
    ]),
    refuses: [
      ['core/analysis/values/origins', 'core/project/project'],
      ['core/unlisted/file', 'core/text/data'],
    ],
  },
  {
    name: 'folders of core/analysis import only lower layers',
    files: /^core\/analysis\//,
    allows: layers('core/analysis', [
      'values sources',
      'summaries',
      'calls',
      'solver',
      'nodes',
      'processes',
      'stores',
      'requests',
      'replication',
      'servers',
      'conditions',
      'ranking',
    ]),
    refuses: [['core/analysis/values/origins', 'core/analysis/calls/call-graph']],
  },
  {
    name: 'only the parser, lowering, layout and highlighter import the syntax tree',
    files: /^core\//,
    allows: ({ from }, file) =>
      syntaxTreeModules.test(file) ||
      (from !== 'web-tree-sitter' && !syntaxTreeModules.test(from)) ||
      from === 'core/elixir/layout/layout' ||
      (file === 'core/elixir/extract' && /^core\/elixir\/(?:parser|read|lower)$/.test(from)),
    refuses: [['core/analysis/values/origins', 'core/elixir/node']],
  },
  {
    name: 'rules import facts, the project, libraries, edits and the helpers of their family, but no other rule',
    files: /^core\/rules\/(?!(?:index|list)$)/,
    allows: ({ from }, file) => forRules.test(from) || new RegExp(`^core/rules/${file.split('/')[2]}/(?:analysis|edits)/`).test(from),
    refuses: [['core/rules/rpc/one', 'core/rules/clock/analysis/time-flow']],
  },
  {
    name: 'the analysis of a family of rules builds no edits',
    files: /^core\/rules\/[^/]+\/analysis\//,
    allows: ({ from }) => !/^core\/(?:rules\/[^/]+\/edits\/|lint\/(?:edits\/|fix$|suggestion$))/.test(from),
    refuses: [
      ['core/rules/quorum/analysis/name-races', 'core/rules/quorum/edits/cluster-size'],
      ['core/rules/quorum/analysis/name-races', 'core/lint/edits/code'],
      ['core/rules/quorum/analysis/name-races', 'core/lint/edits/basic'],
    ],
  },
  {
    name: 'design imports only itself, and of core what reads and edits a tree, but not the parser',
    files: /^design\//,
    allows: ({ from, isType }) =>
      /^(?:design|core\/(?:text|libraries|project\/additions))\//.test(from) ||
      /^core\/(?:elixir\/(?:ir|facts|tokens|delimiters)|analysis\/values\/data-flow|project\/(?:mix|environment)|lint\/gate\/broken-code)$/.test(
        from,
      ) ||
      (/^core\/(?:elixir\/(?:extract|layout\/layout)|project\/application|analysis\/sources\/source-file)$/.test(from) && isType),
    refuses: [
      ['design/code/code', 'node:path'],
      ['design/evaluate/operating', 'doctor/symptoms'],
      ['design/code/code', 'core/elixir/extract'],
      ['design/simulate/engine', 'lab/history/drill'],
    ],
  },
  {
    name: 'folders of design import only lower layers',
    files: /^design\//,
    allows: layers('design', ['shared', 'assistant decide', 'code simulate', 'evaluate', 'show']),
    refuses: [
      ['design/decide/project', 'design/code/project'],
      ['design/evaluate/operating', 'design/show/document'],
    ],
  },
  {
    name: 'doctor imports no host API, syntax tree, analysis or rules, and only doctor/symptom-code imports design recipes',
    files: /^doctor\//,
    allows: ({ from }, file) =>
      /^(?:doctor\/|design\/shared\/|core\/(?:text|libraries)\/|core\/lint\/(?:evidence|linter)$|core\/project\/formation\/(?:model|rows)$)/.test(
        from,
      ) ||
      (file === 'doctor/symptom-code' && /^design\/(?:code\/|decide\/ids$)/.test(from)),
    refuses: [
      ['doctor/doctor', 'node:fs'],
      ['doctor/project', 'core/elixir/facts'],
      ['doctor/causes', 'design/code/code'],
    ],
  },
  {
    name: 'the lab imports from core only text, libraries, what it shares, the picture and rule types',
    files: /^lab\//,
    allows: ({ from, isType }) =>
      /^(?:lab\/|host\/(?:paths|secret-values)$|node:|netsplit:agent$|diff$|zod\/(?:mini|v4\/core)$|core\/(?:text|lab|libraries|picture)\/)/.test(
        from,
      ) ||
      (from === 'core/lint/rule' && isType),
    refuses: [
      ['lab/race/race', 'core/lint/linter'],
      ['lab/race/race', 'cli/src/output/report'],
    ],
  },
  {
    name: 'parts of the lab import only lower layers',
    files: /^lab\//,
    allows: layers('lab', [
      'error history shard source stop',
      'oracles nodes',
      'database',
      'group',
      'lab written',
      'race drill',
      'two-nodes',
      'verify',
      'index',
    ]),
    refuses: [
      ['lab/nodes/node', 'lab/database/isolation'],
      ['lab/drill/spec', 'lab/race/scenario'],
    ],
  },
  {
    name: 'histories and oracles import no host API and no code that runs nodes',
    files: /^lab\/(?:history|oracles)\//,
    allows: ({ from }, file) =>
      /^(?:lab\/history|core\/(?:text|lab))\//.test(from) || from === 'diff' || from.startsWith(`lab/oracles/${file.split('/')[2]}/`),
    refuses: [
      ['lab/oracles/race/outcome', 'node:crypto'],
      ['lab/oracles/drill/names', 'lab/error'],
      ['lab/oracles/drill/names', 'lab/oracles/race/outcome'],
    ],
  },
  {
    name: 'the result and the picture of a drill come from its history alone',
    files: new RegExp(`^${drillJudgeModules}`),
    allows: only(new RegExp(`^(?:core/|lab/history/|lab/oracles/drill/|${drillJudgeModules})`)),
    refuses: [['lab/drill/judge/judge', 'lab/drill/cluster/cluster']],
  },
  {
    name: 'a scenario acts only through its stage, a partition or the session of a script',
    files: /^lab\/drill\/scenarios\//,
    allows: ({ from, isType }) =>
      /^(?:lab\/drill\/scenarios|lab\/history|core\/text)\//.test(from) ||
      from === 'lab/drill/stage/partition' ||
      from === 'lab/drill/script/session' ||
      (isType && /^lab\/drill\/(?:stage\/stage|cluster\/traits)$/.test(from)),
    refuses: [['lab/drill/scenarios/cut', 'lab/nodes/relay']],
  },
  {
    name: 'the command line imports only types of the lab, which is a bundle of its own; the editor imports nothing of it',
    files: /^(?:server|cli|client)\//,
    allows: ({ from, isType }, file) => !from.startsWith('lab/') || (isType && file.startsWith('cli/')),
    refuses: [
      ['cli/src/commands/race', 'lab/index'],
      ['server/src/server', 'lab/index'],
    ],
  },
  {
    name: 'the cache of results imports no front end and no rule',
    files: /^host\/cache\//,
    allows: only(/^(?:host\/cache\/|node:|core\/(?!rules\/))/),
    refuses: [['host/cache/project', 'cli/src/failure']],
  },
  {
    name: 'the rest of host imports from core only text and the file system interface',
    files: /^host\/(?!cache\/)/,
    allows: only(/^(?:host\/|node:|core\/text\/|core\/workspace\/files$)/),
    refuses: [['host/disk', 'cli/src/failure']],
  },
  {
    name: 'a front end imports no other front end, except to start it',
    files: /^(?:server|cli|client)\//,
    allows: ({ from }, file) =>
      !isLocal(from) ||
      ['core', 'design', 'doctor', 'host', 'lab', file.split('/')[0]].includes(from.split('/')[0]) ||
      (file === 'cli/src/start-for-editors' && from === 'server/src/main'),
    refuses: [
      ['client/src/main', 'server/src/server'],
      ['cli/src/main', 'server/src/main'],
      ['cli/src/start-for-editors', 'server/src/server'],
    ],
  },
];

const imports = [...files].flatMap(([file, text]) => importsIn(file, text).map((imported) => ({ file, imported })));

for (const border of importBoundaries) {
  test(border.name, () => {
    const crossing = (some: typeof imports) =>
      some.flatMap(({ file, imported }) =>
        border.files.test(file) && !border.allows(imported, file) ? [`${file} imports ${imported.from}`] : [],
      );
    assert.ok(imports.some(({ file }) => border.files.test(file)));
    assert.deepEqual(crossing(imports), []);
    const wrong = border.refuses.map(([file, from]) => ({ file, imported: { from, isType: false, names: [] } }));
    assert.equal(crossing(wrong).length, wrong.length);
  });
}

test('importsIn finds type imports, re-exports and dynamic imports', () => {
  const text = ["import type { A } from '../b';", "export { type C, d as e } from './f';", "await import('node:fs');"].join('\n');
  assert.deepEqual(importsIn('core/text/a', text), [
    { from: 'core/b', isType: true, names: ['A'] },
    { from: 'core/text/f', isType: false, names: ['C', 'd'] },
    { from: 'node:fs', isType: false, names: 'all' },
  ]);
});

test('oracles, results and pictures use no clock, randomness or process state', () => {
  const pure = new RegExp(`^(?:lab/(?:history|oracles)/|${drillJudgeModules})`);
  const impure =
    /\b(?:Date\.now|new Date\(\)|performance\.|Math\.random|set(?:Timeout|Interval|Immediate)\(|process\.(?:env|hrtime|cwd|pid))/;
  assert.match(files.get('lab/drill/drill') ?? '', impure);
  assert.deepEqual(
    [...files].flatMap(([file, text]) => (pure.test(file) && impure.test(text) ? [file] : [])),
    [],
  );
});

const twoFiles = new Map([
  ['x/a', "import { b } from './b';\nexport const a = b;\nexport type A = 1;"],
  ['x/b', "import type { A } from './a';\nexport const b: A = 1;"],
]);

test('there are no circular imports, not even of types', () => {
  assert.deepEqual(importCyclesIn(twoFiles), ['x/a → x/b → x/a']);
  assert.deepEqual(importCyclesIn(files), []);
});

test('the product uses every value that it exports', () => {
  assert.deepEqual(unusedExportsIn(twoFiles), ['x/a: a']);
  // VS Code calls `activate`, scripts/run.mjs reads `forScripts`, and the rule test harness uses `readCases`.
  const isEntry = (unused: string) => /: (?:(?:de)?activate|forScripts|readCases)$/.test(unused);
  assert.deepEqual(
    unusedExportsIn(files).filter((unused) => !isEntry(unused)),
    [],
  );
});
