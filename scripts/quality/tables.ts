// Reads the repositories, labels and planted bugs of a corpus, and reads and writes its score.
import { existsSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { readTsv, stricterVerdict, type TsvRow } from '../generated/corpus';

const labelTables = [
  'verdicts.tsv',
  'information.tsv',
  'new-findings.tsv',
  'classic-bugs.tsv',
  'sampled-findings.tsv',
  'blind-findings.tsv',
  'unseen-findings.tsv',
  'replication-findings.tsv',
  'clustered-findings.tsv',
  'recent-findings.tsv',
  'small-findings.tsv',
  'ordinary-findings.tsv',
  'second-node-findings.tsv',
];
const scoreColumns = ['repository', 'place', 'rule', 'severity', 'edit'] as const;

/** One row of score.tsv. For a planted bug, `place` is its id and `rule` is `planted`. */
export interface ScoreEntry {
  readonly repository: string;
  readonly place: string;
  readonly rule: string;
  /** `none` if it is not reported. */
  readonly severity: string;
  /** `yes`, `no`, or `refused` if the gate refused the first edit. */
  readonly edit: string;
  /** Shown beside the entry, but never stored: messages quote the code. */
  readonly detail?: string;
}

export interface Label extends Omit<ScoreEntry, 'edit'> {
  readonly verdict: string;
  readonly table: string;
}

export interface Repository {
  readonly name: string;
  readonly commit: string;
  readonly labels: readonly Label[];
  readonly plants: readonly TsvRow[];
}

export const keyOf = ({ repository, place, rule }: Omit<ScoreEntry, 'severity' | 'edit'>): string => `${repository} ${place} ${rule}`;

export const isErrorOrWarning = ({ severity }: Pick<ScoreEntry, 'severity'>): boolean => severity === 'error' || severity === 'warning';

const rowsOf = (folder: string, name: string): readonly TsvRow[] => (existsSync(path.join(folder, name)) ? readTsv(name, folder) : []);

function labelOf(row: TsvRow, name: string): Label {
  const { repository = '', rule = '', severity = '', verdict = stricterVerdict(row) ?? '' } = row;
  return { repository, place: `${row.path}:${row.line}`, rule, severity, verdict, table: name };
}

/** Returns every repository for which a table lists a commit. If a finding has several labels, the last one wins. */
export function readRepositories(folder: string): readonly Repository[] {
  const all = labelTables.flatMap((name) => rowsOf(folder, name).map((row) => labelOf(row, name)));
  const labels = [...new Map(all.map((label) => [keyOf(label), label])).values()];
  const plants = rowsOf(folder, 'planted.tsv');
  const rows = ['repositories.tsv', 'planted.tsv', ...labelTables].flatMap((name) => rowsOf(folder, name));
  const commits = new Map(rows.flatMap(({ repository, commit }) => (repository && commit ? [[repository, commit] as const] : [])));
  return [...commits].map(([name, commit]) => ({
    name,
    commit,
    labels: labels.filter(({ repository }) => repository === name),
    plants: plants.filter(({ repository }) => repository === name),
  }));
}

export function readScore(folder: string): readonly ScoreEntry[] {
  return rowsOf(folder, 'score.tsv').map((row) => ({ repository: '', place: '', rule: '', severity: 'none', edit: 'no', ...row }));
}

export function writeScore(folder: string, entries: readonly ScoreEntry[]): void {
  const file = path.join(folder, 'score.tsv');
  const lines = entries.map((entry) => scoreColumns.map((column) => entry[column]).join('\t')).sort();
  writeFileSync(`${file}.new`, `${[scoreColumns.join('\t'), ...lines].join('\n')}\n`);
  renameSync(`${file}.new`, file);
}
