// npm run quality -- DIR: lints the repositories of the newest round in DIR/owner__name, counts the labels of their errors and warnings, and names those without one.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { buildProducts } from './bundling/products';
import { type Row, strictest, table, verdicts } from './generated/corpus';
import { root } from './root';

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
  await buildProducts();
  for (const row of repositories) {
    const [{ repository }, cwd] = [row, checkoutOf(folder, row)];
    const command = [path.join(root, 'dist/cli.js'), 'check', '--format', 'json', '--fail-on', 'never'];
    const { stdout, stderr } = spawnSync(process.execPath, command, { cwd, encoding: 'utf8', maxBuffer: 2 ** 29 });
    if (!stdout) throw new Error(`${repository}: ${stderr}`);
    for (const { severity, rule, path: file, range, message } of JSON.parse(stdout).findings) {
      const key = [repository, file, range.start.line, rule].join('\t');
      if (severity !== 'error' && severity !== 'warning') continue;
      labels.push(judged.get(key));
      if (!judged.has(key)) console.log(`not judged: ${key}\t${message}`);
    }
  }
  const counts = verdicts.map((verdict) => `${labels.filter((label) => label === verdict).length} ${verdict}`);
  console.log(`${labels.length} errors and warnings: ${counts.join(', ')}`);
}

const [folder] = process.argv.slice(2);
if (folder) await measure(path.resolve(folder));
else {
  console.error(
    'Usage: npm run quality -- DIR\n\nDIR holds the repositories of the newest round of test/corpus/repositories.tsv as owner__name.',
  );
  process.exitCode = 2;
}
