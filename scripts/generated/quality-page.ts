// Generates docs/rules/quality.md by filling quality-page.md with figures from test/corpus.
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { groupBy } from '../../core/elixir/facts';
import { isErrorOrWarning, readScore } from '../quality/tables';
import { root } from '../root';
import { corpusFolder, readTsv, type TsvRow, verdicts } from './corpus';

export function qualityPage(): string {
  const findings = readTsv('recent-findings.tsv');
  const warnings = findings.filter(({ severity }) => severity !== 'info');
  const byRepository = groupBy(warnings, ({ repository }) => repository);
  const decided = latestSampleRows('decisions.tsv', 'round');
  const share = (rows: readonly TsvRow[], column: string, value: string) => `${rowsWith(rows, column, value).length} of ${rows.length}`;
  const planted = readScore(corpusFolder).filter(({ rule }) => rule === 'planted');
  const reviews = latestSampleRows('reviews.tsv', 'sample');
  const statements = (label: string) => sum(reviews.map((one) => Number(one[label])));
  const figures: Readonly<Record<string, string | number>> = {
    warnings: verdictCells([...byRepository.values()].flatMap((rows) => rows.slice(0, 4))),
    uncapped: verdictCells(warnings),
    information: verdictCells(rowsWith(findings, 'severity', 'info')),
    planted: `${planted.filter(({ severity }) => severity !== 'none').length} of ${planted.length}`,
    plantedWarnings: planted.filter(isErrorOrWarning).length,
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
const rowsWith = (rows: readonly TsvRow[], column: string, value: string) => rows.filter((one) => one[column] === value);

/** Returns the rows of a table's most recent sample: those whose `column` equals that of the last row. */
function latestSampleRows(name: string, column: string): readonly TsvRow[] {
  const rows = readTsv(name);
  return rows.filter((row) => row[column] === rows.at(-1)?.[column]);
}

function verdictCells(rows: readonly TsvRow[]): string {
  const shares = verdicts.map((verdict) => {
    const count = rowsWith(rows, 'verdict', verdict).length;
    return `${count} (${Math.round((count / Math.max(rows.length, 1)) * 100)} %)`;
  });
  return [rows.length, ...shares].join(' | ');
}
