// Generates docs/rules/quality.md by filling quality-page.md with figures from test/corpus.
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { isErrorOrWarning, keyOf, readScore } from '../quality/tables';
import { root } from '../root';
import { corpusFolder, readTsv, type TsvRow, verdicts } from './corpus';

export function qualityPage(): string {
  const sampled = readTsv('sampled-findings.tsv');
  const sampledWarnings = sampled.filter(({ severity }) => severity !== 'info');
  const added = latestSampleRows('new-findings.tsv', 'sample');
  const edits = latestSampleRows('edits.tsv', 'sample');
  const decided = latestSampleRows('decisions.tsv', 'round');
  const share = (rows: readonly TsvRow[], column: string, value: string) => `${countRowsWith(rows, column, value)} of ${rows.length}`;
  const heldBack = readTsv('incidents.tsv').filter(({ half }) => half === 'held back');
  const score = readScore(corpusFolder);
  const warnings = new Set(score.filter(isErrorOrWarning).map(keyOf));
  const planted = score.filter(({ rule }) => rule === 'planted');
  const remaining = [...sampledWarnings, ...added].filter(({ repository = '', rule = '', ...at }) =>
    warnings.has(keyOf({ repository, rule, place: `${at.path}:${at.line}` })),
  );
  const reviews = latestSampleRows('reviews.tsv', 'sample');
  const statements = (label: string) => sum(reviews.map((one) => Number(one[label])));
  const figures: Readonly<Record<string, string | number>> = {
    sampled: verdictCells(sampledWarnings),
    added: verdictCells(added),
    remaining: verdictCells(remaining),
    information: verdictCells(sampled.filter(({ severity }) => severity === 'info')),
    repositories: latestSampleRows('repositories.tsv', 'round').length,
    planted: `${planted.filter(({ severity }) => severity !== 'none').length} of ${planted.length}`,
    plantedWarnings: planted.filter(isErrorOrWarning).length,
    heldBack: recall(heldBack),
    audited: recall(readTsv('audit.tsv')),
    edits: edits.length,
    editVerdicts: [
      countRowsWith(edits, 'verdict', 'merge'),
      ...['harmless', 'worse'].map((harm) => countRowsWith(edits, 'harm', harm)),
    ].join(' | '),
    editRepositories: new Set(edits.map(({ repository }) => repository)).size,
    infoEdits: countRowsWith(edits, 'severity', 'info'),
    decidedRight: share(decided, 'right', 'yes'),
    expressible: share(decided, 'expressible', 'yes'),
    reviews: reviews.length,
    statements: sum(['true', 'misleading', 'false'].map(statements)),
    falseStatements: statements('false'),
    misleadingStatements: statements('misleading'),
  };
  const page = readFileSync(path.join(root, 'scripts/generated/quality-page.md'), 'utf8');
  return page.replace(/\{\{(\w+)\}\}/g, (whole, name: string) => String(figures[name] ?? whole));
}

const sum = (numbers: readonly number[]) => numbers.reduce((all, one) => all + one, 0);
const countRowsWith = (rows: readonly TsvRow[], column: string, value: string) => rows.filter((one) => one[column] === value).length;

const recall = (bugs: readonly TsvRow[]): string => `${bugs.filter(({ rule }) => rule).length} of ${bugs.length}`;

/** Returns the rows of a table's most recent sample: those whose `column` equals that of the last row. */
function latestSampleRows(name: string, column: string): readonly TsvRow[] {
  const rows = readTsv(name);
  return rows.filter((row) => row[column] === rows.at(-1)?.[column]);
}

function verdictCells(findings: readonly TsvRow[]): string {
  const shares = verdicts.map((verdict) => {
    const count = countRowsWith(findings, 'verdict', verdict);
    return `${count} (${Math.round((count / Math.max(findings.length, 1)) * 100)} %)`;
  });
  return [findings.length, ...shares].join(' | ');
}
