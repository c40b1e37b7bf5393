// npm run generate: writes what follows from the libraries, the rules and the snippets. npm run generate -- --check: only names what is out of date, and fails.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { applyEdits, modify } from 'jsonc-parser';
import { importTypeScript, root } from './bundles.mjs';
import { qualityPage } from './quality.mjs';

const isChecking = process.argv.includes('--check');
// The rules and the snippets are built on the list of the libraries.
const libraries = ['core/libraries/index.ts', libraryIndex()];
if (!isChecking) writeFileSync(path.join(root, libraries[0]), libraries[1]);

const { readSnippets, snippetsPage } = await importTypeScript('scripts/snippets/index.ts');
const snippets = readSnippets(root);
const { recipesPage } = await importTypeScript('scripts/recipes/page.ts');
const { cliPage } = await importTypeScript('scripts/cli/page.ts');
const { namesSource } = await importTypeScript('scripts/cli/names.ts');
const { rules } = await importTypeScript('core/rules/index.ts');
const { editsOf, explain } = await importTypeScript('core/lint/explain.ts');
const { explainRetired, retiredRules, retirementOf } = await importTypeScript('core/lint/retired.ts');
const { labRules } = await importTypeScript('core/lint/lab-rules.ts');
const { levels, profiles } = await importTypeScript('core/lint/configuration.ts');

const reportedBy = (command) => `Reported by \`netsplit ${command}\`: ${links(labRules.filter(({ id }) => id.startsWith(command)))}.\n\n`;

/** Content by path; undefined: the file must not be there. */
const files = new Map([
  libraries,
  ...readdirSync(path.join(root, 'docs'), { recursive: true })
    .filter((file) => /^rules[\\/][^\\/]+\.md$/.test(file))
    .map((file) => [`docs/${file.split(path.sep).join('/')}`, undefined]),
  ...[...rules, ...labRules].map((rule) => [`docs/rules/${rule.id}.md`, explain(rule)]),
  ...retiredRules.map((rule) => [`docs/rules/${rule.id}.md`, explainRetired(rule)]),
  ['docs/rules/quality.md', qualityPage()],
  ['docs/rules/README.md', `# Rules\n\n${table()}\n\n${['race', 'drill'].map(reportedBy).join('')}Retired: ${links(retiredRules)}.\n`],
  ['docs/cli.md', cliPage()],
  ['cli/src/options/known-names.ts', formatted('names.ts', namesSource())],
  ['docs/recipes.md', recipesPage()],
  ['docs/snippets.md', snippetsPage(snippets)],
  ['snippets/elixir.code-snippets', formatted('snippets.json', JSON.stringify(snippets))],
  ['package.json', withSetting(read('package.json'))],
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

function read(file) {
  const absolute = path.join(root, file);
  return existsSync(absolute) ? readFileSync(absolute, 'utf8') : undefined;
}

/** Imports each file of core/libraries that exports a part of `LibraryFile`. */
function libraryIndex() {
  const names = readdirSync(path.join(root, 'core/libraries'))
    .filter((file) =>
      /^export const (?:functions|hovers|parts|packages|usualNames|behaviours|pureModules|sessions|inputs)\b/m.test(
        read(`core/libraries/${file}`),
      ),
    )
    .map((file) => path.basename(file, '.ts'))
    .sort();
  const variable = (name) => name.replace(/-(.)/g, (_, letter) => letter.toUpperCase());
  const imported = (name) => (name === 'library-file' ? 'type { LibraryFile }' : `* as ${variable(name)}`);
  const imports = [...names, 'library-file']
    .sort()
    .map((name) => `import ${imported(name)} from './${name}';\n`)
    .join('');
  return formatted(
    'index.ts',
    `/** Written by \`npm run generate\`. */\n${imports}\nexport const libraries: readonly LibraryFile[] = [${names.map(variable)}];\n`,
  );
}

function links(listed) {
  return listed.map(({ id }) => `[${id}](${id}.md)`).join(', ');
}

/** The rules, as Markdown. */
function table() {
  const rows = rules.map((rule) => {
    const severity = `${rule.severity}${rule.onlyInCluster ? ', info without a cluster' : ''}${rule.strict ? ', strict profile' : ''}`;
    return `| [${rule.id}](${rule.id}.md) | ${rule.summary} | ${rule.category} | ${severity} | ${editsOf(rule).join(', ')} |`;
  });
  return ['| Rule | Finds | Category | Severity | Fix |', '| --- | --- | --- | --- | --- |', ...rows].join('\n');
}

/** package.json with the setting `netsplit.rules`: an object from rule to severity, so that editors offer both. */
function withSetting(text) {
  const setting = {
    type: 'object',
    scope: 'resource',
    markdownDescription: 'Severity of each rule, or `off`. Rules set in `.netsplit.json` take precedence.',
    default: {},
    additionalProperties: false,
    properties: levelProperties(),
  };
  const place = ['contributes', 'configuration', 'properties', 'netsplit.rules'];
  return formatted(
    'package.json',
    applyEdits(text, modify(text, place, setting, { formattingOptions: { insertSpaces: true, tabSize: 2 } })),
  );
}

function levelProperties() {
  const retired = retiredRules.map((rule) => [rule.id, { type: 'string', enum: levels, description: retirementOf(rule) }]);
  return Object.fromEntries([
    ...[...rules, ...labRules].map((rule) => [
      rule.id,
      { type: 'string', enum: levels, default: rule.strict ? 'off' : rule.severity, description: rule.summary },
    ]),
    ...retired,
  ]);
}

/** The JSON schema of `.netsplit.json`. */
function schema() {
  const globs = (description) => ({ description, type: 'array', items: { type: 'string', minLength: 1, pattern: '^[^!/\\\\]' } });
  const severities = { $ref: '#/definitions/rules' };
  return JSON.stringify({
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Netsplit configuration',
    type: 'object',
    additionalProperties: false,
    properties: {
      $schema: { type: 'string' },
      profile: {
        description:
          '`default` reports findings that an on-call team would act on. `strict` adds findings that are correct but rarely worth a change.',
        enum: profiles,
      },
      cluster: {
        description: 'Whether this project runs on more than one node. If unset, it is inferred from dependencies, code and release files.',
        type: 'boolean',
      },
      rules: severities,
      overrides: {
        description: 'Severities for specific files. If several entries match a file, the last one that sets a rule wins.',
        type: 'array',
        items: {
          type: 'object',
          additionalProperties: false,
          required: ['files', 'rules'],
          properties: {
            files: globs('Files and folders, as globs relative to this file, such as `test/**` or `lib/{a,b}/*.ex`.'),
            rules: severities,
          },
        },
      },
      rpcWrappers: {
        description: 'Functions of this project that wrap remote calls and handle failures and timeouts, such as `MyApp.Remote.call`.',
        type: 'array',
        items: { type: 'string', pattern: '^([A-Z]\\w*(\\.[A-Z]\\w*)*|:[a-z]\\w*)\\.[a-z_]\\w*[?!]?$' },
      },
      exclude: globs('Files and folders to skip, as globs relative to this file, such as `lib/generated` or `lib/{a,b}/*.ex`.'),
    },
    definitions: {
      rules: {
        description: 'Severity of each rule, or `off`.',
        type: 'object',
        additionalProperties: false,
        properties: levelProperties(),
      },
    },
  });
}

/** A file as the formatter of the repository writes it. */
function formatted(file, text) {
  const biome = path.join(root, 'node_modules/@biomejs/biome/bin/biome');
  const { status, stdout, stderr } = spawnSync(process.execPath, [biome, 'format', `--stdin-file-path=${file}`], {
    cwd: root,
    input: text,
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(`${file} cannot be formatted: ${stderr}`);
  return stdout;
}
