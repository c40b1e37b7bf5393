// Generates docs/rules/quality.md by filling quality-page.md with figures from test/corpus.
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { isErrorOrWarning, readScore } from '../quality/tables';
import { root } from '../root';
import { corpusFolder, readTsv, type TsvRow, verdicts } from './corpus';

export function qualityPage(): string {
  const findings = readTsv('ordinary-findings.tsv');
  const planted = readScore(corpusFolder).filter(({ rule }) => rule === 'planted');
  const figures: Readonly<Record<string, string | number>> = {
    warnings: verdictCells(findings.filter(({ severity }) => severity !== 'info')),
    information: verdictCells(rowsWith(findings, 'severity', 'info')),
    planted: `${planted.filter(({ severity }) => severity !== 'none').length} of ${planted.length}`,
    plantedWarnings: planted.filter(isErrorOrWarning).length,
  };
  const page = readFileSync(path.join(root, 'scripts/generated/quality-page.md'), 'utf8');
  return page.replace(/\{\{(\w+)\}\}/g, (whole, name: string) => String(figures[name] ?? whole));
}

const rowsWith = (rows: readonly TsvRow[], column: string, value: string) => rows.filter((one) => one[column] === value);

const verdictCells = (rows: readonly TsvRow[]): string =>
  [rows.length, ...verdicts.map((verdict) => rowsWith(rows, 'verdict', verdict).length)].join(' | ');
