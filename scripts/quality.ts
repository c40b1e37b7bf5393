// npm run quality -- DIR: lints the repositories of the newest round in DIR/owner__name, counts the labels of their errors and warnings, and names those without one.
// It also counts those that have an edit, and fails if the gate refuses the first edit of any finding.
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { lintPaths } from '../cli/src/lint/lint-paths';
import { openWorkspace } from '../cli/src/lint/open-workspace';
import { findingsOf, foldedByCause, regionOf, suggestionsOf } from '../cli/src/output/report';
import { placesOf } from '../core/lint/causes';
import { counted } from '../core/text/words';
import { type Row, strictest, table, verdicts } from './generated/corpus';

const checkoutOf = (folder: string, { repository = '' }: Row): string => path.join(folder, repository.replace('/', '__'));

/** A fetch that failed leaves a folder with nothing but `.git`. */
const hasFiles = (checkout: string): boolean => existsSync(checkout) && readdirSync(checkout).some((name) => name !== '.git');

function fetchCommand(folder: string, row: Row): string {
  const checkout = `'${checkoutOf(folder, row).replaceAll("'", "'\\''")}'`;
  const fetch = `fetch --depth 1 https://github.com/${row.repository} ${row.commit}`;
  return `git init -q ${checkout} && git -C ${checkout} ${fetch} && git -C ${checkout} checkout -q FETCH_HEAD`;
}

async function measure(folder: string): Promise<void> {
  const all = table('repositories.tsv');
  const newest = all.filter(({ round }) => round === all.at(-1)?.round);
  const missing = newest.filter((row) => !hasFiles(checkoutOf(folder, row)));
  if (missing.length === 0) return compare(folder, newest);
  console.error(`Nothing was measured: ${missing.length} of ${newest.length} repositories are missing. Fetch them and run this again:\n`);
  for (const row of missing) console.error(fetchCommand(folder, row));
  process.exitCode = 1;
}

async function compare(folder: string, repositories: readonly Row[]): Promise<void> {
  const judged = new Map(table('verdicts.tsv').map((one) => [[one.repository, one.path, one.line, one.rule].join('\t'), strictest(one)]));
  const labels: (string | undefined)[] = [];
  let [withEdit, firstRefused] = [0, 0];
  for (const row of repositories) {
    const cwd = checkoutOf(folder, row);
    const { before } = await lintPaths([cwd], { suggesting: true }, { cwd, note: () => {} }, await openWorkspace(cwd, [cwd]));
    for (const { path: file, finding } of findingsOf(foldedByCause(before))) {
      const key = [row.repository, file, regionOf(before, file, finding.range).start.line, finding.rule.id].join('\t');
      const places = placesOf(finding);
      for (const { title, reason, isFirst } of places.flatMap(({ refusals = [] }) => refusals)) {
        console.log(`refused: ${key}\t"${title}" ${reason}`);
        firstRefused += Number(isFirst);
      }
      if (finding.severity !== 'error' && finding.severity !== 'warning') continue;
      labels.push(judged.get(key));
      withEdit += Number(places.some((one) => one.fix || suggestionsOf(one).length > 0));
      if (!judged.has(key)) console.log(`not judged: ${key}\t${finding.message}`);
    }
  }
  const counts = verdicts.map((verdict) => `${labels.filter((label) => label === verdict).length} ${verdict}`);
  console.log(`${labels.length} errors and warnings: ${counts.join(', ')}`);
  console.log(`${withEdit} of them have an edit (${((100 * withEdit) / (labels.length || 1)).toFixed(1)}%).`);
  console.log(`The gate refused ${counted(firstRefused, 'first edit')}.`);
  if (firstRefused > 0) process.exitCode = 1;
}

const [folder] = process.argv.slice(2);
if (folder) await measure(path.resolve(folder));
else {
  console.error(
    'Usage: npm run quality -- DIR\n\nDIR holds the repositories of the newest round of test/corpus/repositories.tsv as owner__name.',
  );
  process.exitCode = 2;
}
