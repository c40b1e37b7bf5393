// npm run cases -- RULE… [--update]: runs the examples on these rules' pages and their cases in test/rules.
// --update first rewrites the expected “Fixed” and “Suggested” blocks from the current output, for all rules if none is named.
import { readFileSync, writeFileSync } from 'node:fs';
import { createExtractor } from '../core/elixir/extract';
import { pageOf } from '../core/lint/pages/index';
import { rules } from '../core/rules/index';
import { countWithNoun } from '../core/text/words';
import { defectsOf, editsOf } from '../test/support/harness';
import { casesOf, withEdits } from '../test/support/rule-cases';

const isUpdating = process.argv.includes('--update');
const ids = process.argv.slice(2).filter((argument) => argument !== '--update');
const selectedRules = ids.map(
  (id) => rules.find((rule) => rule.id === id) ?? stop(`There is no rule \`${id}\`. docs/rules/README.md lists them.`),
);
if (ids.length === 0 && !isUpdating) stop('Usage: npm run cases -- RULE… [--update]');

const extract = await createExtractor();
for (const rule of ids.length > 0 ? selectedRules : rules) {
  const written = readOrExit(() => casesOf(rule));
  for (const file of new Set(isUpdating ? written.map((one) => one.file) : [])) {
    const before = readFileSync(file, 'utf8');
    const own = written.filter((one) => one.file === file);
    const after = withEdits(before, own, (one) => editsOf(rule, one, rules, extract));
    if (after === before) continue;
    writeFileSync(file, after);
    console.log(`wrote ${file}`);
  }
  const cases = casesOf(rule);
  const defects = defectsOf(rule, pageOf(rule), cases, rules, extract);
  for (const defect of defects) console.log(`${defect}\n`);
  console.log(
    `${rule.id}: ${countWithNoun(cases.length, 'case')}, ${defects.length === 0 ? 'all right' : countWithNoun(defects.length, 'failure')}`,
  );
  if (defects.length > 0) process.exitCode = 1;
}

function readOrExit<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    return stop(error instanceof Error ? error.message : String(error));
  }
}

function stop(message: string): never {
  console.error(message);
  process.exit(2);
}
