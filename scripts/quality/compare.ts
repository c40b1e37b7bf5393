// Compares a run with the committed score and with the labels.
import { groupBy } from '../../core/elixir/facts';
import { verdicts } from '../generated/corpus';
import { isErrorOrWarning, keyOf, type Label, type ScoreEntry } from './tables';

export interface Comparison {
  /** Each of these fails the run. */
  readonly regressions: readonly string[];
  readonly newWarnings: readonly string[];
  /** Entries that contradict a label or miss a planted bug, even if score.tsv already accepts that. */
  readonly disagreements: readonly string[];
  readonly summary: readonly string[];
}

const isReported = ({ severity }: ScoreEntry): boolean => severity !== 'none';
const isPlantedBug = ({ rule }: ScoreEntry): boolean => rule === 'planted';

/** 0: not reported; 1: `info` or `hint`; 2: an error or a warning. */
const severityRankOf = (entry: ScoreEntry): number => Number(isReported(entry)) + Number(isErrorOrWarning(entry));

export function compare(entries: readonly ScoreEntry[], score: readonly ScoreEntry[], labels: readonly Label[]): Comparison {
  const scored = new Map(score.map((entry) => [keyOf(entry), entry]));
  const labelled = new Map(labels.map((label) => [keyOf(label), label]));
  const regressions: string[] = [];
  const newWarnings: string[] = [];
  const disagreements: string[] = [];
  for (const entry of entries) {
    const [old, label] = [scored.get(keyOf(entry)), labelled.get(keyOf(entry))];
    const line = (title: string, was = old?.severity ?? 'none'): string =>
      [`${title}: ${keyOf(entry)} (${was} -> ${entry.severity})`, label?.table, entry.detail].filter(Boolean).join('\t');
    const change = old ? severityRankOf(entry) - severityRankOf(old) : 0;
    if (isPlantedBug(entry)) {
      if (change < 0) regressions.push(line('planted bug lost'));
      if (!isReported(entry)) disagreements.push(line('planted, not found'));
    } else if (label?.verdict === 'right') {
      if (change < 0) regressions.push(line('right finding lost'));
      if (!isReported(entry)) disagreements.push(line('right, not reported', label.severity));
      else if (isErrorOrWarning(label) && !isErrorOrWarning(entry)) disagreements.push(line('right, lowered', label.severity));
    } else if (label?.verdict === 'wrong') {
      if (change > 0) regressions.push(line('wrong finding returned'));
      if (isReported(entry)) disagreements.push(line('wrong, reported', label.severity));
    } else if (isErrorOrWarning(entry) && !isErrorOrWarning(old ?? label ?? { severity: 'none' })) newWarnings.push(line('new warning'));
    if (entry.edit === 'refused' && old?.edit !== 'refused') regressions.push(line('first edit refused'));
  }
  const summary = summaryOf(entries, labelled);
  return { regressions: regressions.sort(), newWarnings: newWarnings.sort(), disagreements: disagreements.sort(), summary };
}

function summaryOf(entries: readonly ScoreEntry[], labelled: ReadonlyMap<string, Label>): readonly string[] {
  const share = (all: readonly ScoreEntry[]): string =>
    `${all.filter(isReported).length} of ${all.length} (${all.filter(isErrorOrWarning).length})`;
  const byTable = [...groupBy(entries, (entry) => labelled.get(keyOf(entry))?.table)].flatMap(([name, all]) => {
    const shares = verdicts.map((verdict) => `${verdict} ${share(all.filter((one) => labelled.get(keyOf(one))?.verdict === verdict))}`);
    return name ? `  ${name}: ${shares.join(', ')}` : [];
  });
  const warnings = entries.filter((entry) => !isPlantedBug(entry) && isErrorOrWarning(entry));
  const unlabelled = warnings.filter((entry) => !labelled.has(keyOf(entry)));
  const withEdit = warnings.filter(({ edit }) => edit === 'yes');
  return [
    'Reported (as errors or warnings):',
    ...byTable.sort(),
    `  planted.tsv: ${share(entries.filter(isPlantedBug))}`,
    `Errors and warnings: ${warnings.length}, ${unlabelled.length} without a label, ${withEdit.length} with an edit.`,
  ];
}
