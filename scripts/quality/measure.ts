// Lints one checkout as it is, and again with each planted bug. Bugs are planted in memory: the checkout is never written.
import path from 'node:path';
import { createCachingDisk } from '../../cli/src/files/disk-snapshot';
import { lintPaths } from '../../cli/src/lint/lint-paths';
import { openWorkspace } from '../../cli/src/lint/open-workspace';
import { describeNote, findingsOf, mergeResultsByCause, regionOf, severities, suggestionsOf } from '../../cli/src/output/report';
import { mergedFindingsOf } from '../../core/lint/causes';
import type { Range } from '../../core/text/positions';
import { withForwardSlashes } from '../../host/disk';
import type { TsvRow } from '../generated/corpus';
import { plantBug } from './plant';
import { isErrorOrWarning, keyOf, type Label, type Repository, type ScoreEntry } from './tables';

interface MeasuredFinding extends ScoreEntry {
  /**
   * All keys by which a label may refer to this finding: its merged locations and duplicates, the other end of a wrapper, and its former
   * rule id.
   */
  readonly keys: readonly string[];
  readonly message: string;
}

/** Returns an entry for each label and planted bug, and for each unlabelled error, warning or refused edit. */
export async function measure(checkout: string, { name, labels, plants }: Repository): Promise<readonly ScoreEntry[]> {
  const found = await findingsIn(checkout, name);
  const labelled = new Set(labels.map(keyOf));
  const unlabelled = found.filter(({ keys }) => !keys.some((key) => labelled.has(key)));
  const entries = [
    ...labels.map((label) => entryOf(label, found)),
    ...unlabelled.filter((entry) => isErrorOrWarning(entry) || entry.edit === 'refused'),
  ];
  for (const plant of plants) {
    const before = plant.project ? await findingsIn(checkout, name, plant.project) : found;
    const after = await findingsIn(checkout, name, plant.project, plant);
    const isNew = ({ severity, message, keys }: MeasuredFinding): boolean =>
      keys.some((key) => !before.some((old) => old.severity === severity && old.message === message && old.keys.includes(key)));
    const hit = after.find((each) => plant.rules?.split(' ').includes(each.rule) && isNew(each));
    entries.push({ repository: name, place: plant.id ?? '', rule: 'planted', severity: hit?.severity ?? 'none', edit: 'no' });
  }
  return entries.filter((entry, at) => entries.findIndex((other) => keyOf(other) === keyOf(entry)) === at);
}

function entryOf(label: Label, found: readonly MeasuredFinding[]): ScoreEntry {
  const { repository, place, rule } = label;
  const same = found.find(({ keys }) => keys.includes(keyOf(label)));
  if (same) return { ...same, place, rule };
  const file = place.slice(0, place.lastIndexOf(':') + 1);
  const near = found.filter((each) => each.place === place || (each.rule === rule && each.place.startsWith(file)));
  const detail = near.map((each) => `see ${each.severity} ${each.rule} on line ${each.place.slice(file.length)}`).join('; ');
  return { repository, place, rule, severity: 'none', edit: 'no', detail };
}

/** The findings of a project in the checkout, the most severe first. */
async function findingsIn(checkout: string, repository: string, project = '', plant?: TsvRow): Promise<readonly MeasuredFinding[]> {
  const cwd = path.join(checkout, project);
  // Disable `release`: a released file would be reread from disk, without its planted bug.
  const disk = { ...createCachingDisk(), release: () => {} };
  if (plant) {
    const file = withForwardSlashes(path.join(checkout, plant.path ?? ''));
    const source = disk.read(file);
    if (source.kind !== 'text') throw new Error(`${plant.id}: ${plant.path} cannot be read. Check out the listed commit.`);
    disk.put(file, { ...source, text: plantBug(source.text, plant) });
  }
  const workspace = await openWorkspace(cwd, [cwd], { disk });
  const { before, notes } = await lintPaths([cwd], { suggesting: !plant }, { cwd, note: () => {} }, workspace);
  const fatal = notes.find((note) => note.fatal);
  if (fatal) throw new Error(describeNote(fatal));
  return [...findingsOf(mergeResultsByCause(before))]
    .sort((a, b) => severities.indexOf(a.finding.severity) - severities.indexOf(b.finding.severity))
    .map(({ path: file, finding }) => {
      const placeOf = (range: Range): string => `${file}:${regionOf(before, file, range).start.line}`;
      const places = mergedFindingsOf(finding);
      const refusal = places.flatMap(({ refusals = [] }) => refusals).find(({ isFirst }) => isFirst);
      const offered = places.some((one) => one.fix || suggestionsOf(one).length > 0) ? 'yes' : 'no';
      return {
        repository,
        place: placeOf(finding.range),
        rule: finding.rule.id,
        severity: finding.severity,
        message: finding.message,
        edit: refusal ? 'refused' : offered,
        detail: refusal ? `${finding.message} The edit "${refusal.title}" ${refusal.reason}.` : finding.message,
        keys: [...places, ...places.flatMap(({ duplicates = [] }) => duplicates)].flatMap(
          ({ range, alsoAt = range, rule: { id }, formerRule = id }) =>
            [range, alsoAt].flatMap((at) => [id, formerRule].map((rule) => keyOf({ repository, place: placeOf(at), rule }))),
        ),
      };
    });
}
