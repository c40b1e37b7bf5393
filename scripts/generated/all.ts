// Rewrites the generated files that are out of date, or with --check only lists them. Started by scripts/generate.ts.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { explain } from '../../core/lint/explain';
import { labRules } from '../../core/lint/lab-rules';
import { pageOf } from '../../core/lint/pages/index';
import { pageMarker, proofOpening } from '../../core/lint/pages/read';
import type { Rule } from '../../core/lint/rule';
import { rules } from '../../core/rules/index';
import { promptFiles } from '../../design/assistant/method';
import { committedSnippetsFile } from '../../design/code/snippet-files';
import { provingCommands } from '../../test/proofs/list';
import { root } from '../root';
import { cliPage } from './cli-page';
import { designPage } from './design-page';
import { fileSyntaxSource } from './file-syntax';
import { formatWithBiome } from './formatted';
import { knownNamesJson } from './known-names';
import { indexFiles } from './lists';
import { qualityPage } from './quality-page';
import { rulesPage } from './rules-page';
import { schema } from './settings';
import { readSnippets, snippetFiles } from './snippets/index';
import { snippetsPage } from './snippets-page';
import { suitesJson } from './suites';
import { wrapMarkdown } from './wrap';

const isChecking = process.argv.includes('--check');
const snippets = readSnippets(root);
const provingCommandsByRule = provingCommands();

const pages = new Map<string, string>([
  ...[...rules, ...labRules].map((rule) => [`docs/rules/${rule.id}.md`, pageText(rule)] as const),
  ['docs/rules/quality.md', qualityPage()],
  ['docs/rules/README.md', rulesPage()],
  ['docs/cli.md', cliPage()],
  ['docs/design-reference.md', designPage()],
  ['docs/snippets.md', snippetsPage(snippets)],
]);

/** The expected content of each generated file, by path. */
const files = new Map<string, string>([
  ...indexFiles(),
  ...promptFiles().map(([name, text]) => [`client/prompts/${name}`, text] as const),
  ...[...pages].map(([file, page]) => [file, wrapMarkdown(page)] as const),
  ['cli/src/options/known-names.json', formatWithBiome('names.json', await knownNamesJson())],
  ['cli/src/lab/file-syntax.json', formatWithBiome('syntax.json', fileSyntaxSource())],
  [committedSnippetsFile, formatWithBiome('snippets.json', snippetFiles(root, snippets).committed)],
  ['design/code/suites.json', formatWithBiome('suites.json', suitesJson())],
  ['client/netsplit.schema.json', formatWithBiome('client/netsplit.schema.json', schema())],
]);

const staleFiles = [...files].filter(([file, content]) => read(file) !== content).map(([file]) => file);
if (isChecking) {
  if (staleFiles.length > 0) {
    console.error(`Out of date: ${staleFiles.join(', ')}.\nRun npm run generate and commit what it writes.`);
    process.exitCode = 1;
  }
} else {
  for (const file of staleFiles) {
    writeFileSync(path.join(root, file), files.get(file) ?? '');
    console.log(`wrote ${file}`);
  }
}

function read(file: string): string | undefined {
  const absolute = path.join(root, file);
  return existsSync(absolute) ? readFileSync(absolute, 'utf8') : undefined;
}

/** Returns a rule's page with its generated sections refreshed. */
function pageText(rule: Rule): string {
  if (read(`docs/rules/${rule.id}.md`) !== undefined) return explain(rule, { ...pageOf(rule), proof: proofOf(rule) }, pageMarker);
  console.error(`Write docs/rules/${rule.id}.md: see docs/contributing/rules.md.`);
  process.exit(1);
}

function proofOf({ id, fixable, hasSuggestions }: Rule): string | undefined {
  const commands = provingCommandsByRule.get(id)?.map((command) => `\`netsplit ${command}\``);
  if (!commands || !(fixable || hasSuggestions)) return undefined;
  return `${proofOpening} a test case fails ${commands.join(' or ')} before the first edit and passes after it. Other forms of the bug may need more.`;
}
