/**
 * Supports `drill --from-tests` with `--diff` or `--fix`: collects the lint rules' edits for a failed store as candidate fixes, and matches
 * the lab's results to the findings.
 */
import { lintCandidatesAt } from '../../../../core/race-fixes/suggested';
import type { Edit, Fix } from '../../../../lab/race/proof/edit';
import type { StoreFailure, TestDrillReport } from '../../../../lab/two-nodes/result';
import type { Report } from '../../output/report';
import { openEditedProject, savedProjectAt } from '../../race/candidates';
import { withCallers } from '../../race/fix/callers';
import { findingsAtLine } from '../../race/fix/choice';
import { transactionScopeOf } from '../../race/fix/enclosure';
import type { FixOptions } from '../../race/fix/flags';
import type { FixAttempt } from '../../race/fix/text';
import { oneLine } from '../../terminal/text';
import { possibleCauseRules } from '../explaining-rules';
import { adviceFor } from './advice';
import { twoNodeFindingsOf } from './findings';

/**
 * Returns the lint rules' edits, checked by the gate, at the failure's write, read and store declaration. Never throws: the finding is
 * valid without edits.
 */
export async function editsFor(
  { rule, place, read, store }: StoreFailure,
  root: string,
  texts: ReadonlyMap<string, string>,
  note: (message: string) => void,
): Promise<readonly Edit[]> {
  const explaining = possibleCauseRules[rule] ?? [];
  if (explaining.length === 0) return [];
  const places = [place, read, store.declared].flatMap((each) => each ?? []);
  const edits: Edit[] = [];
  const saved = savedProjectAt(root);
  try {
    const opened = await openEditedProject(
      saved,
      texts,
      false,
      places.map(({ path }) => path),
    );
    if (!opened) return [];
    for (const file of new Set(places.map(({ path }) => path))) {
      const { linted, context } = await opened.lint(file);
      const lines = places.flatMap(({ path, line }) => (path === file ? opened.scene.lineNow(path, line) : []));
      edits.push(...lintCandidatesAt(linted, lines, context, ({ id }) => explaining.includes(id)));
    }
    const watched = await withCallers(edits, saved, texts);
    return await Promise.all(
      watched.map(async (edit) =>
        edit.conflicts?.length ? { ...edit, probed: await transactionScopeOf(edit, saved, texts, false) } : edit,
      ),
    );
  } catch (error) {
    note(oneLine(`could not build an edit for ${store.name}: ${error instanceof Error ? error.message : error}`));
    return [];
  }
}

/** Returns the report's errors and warnings about stores, limited to the line of `--finding` if that flag is given. */
export function findingsToFix(report: Report, { only }: FixOptions) {
  const all = twoNodeFindingsOf(report).flatMap(({ path, finding }) => {
    const [{ line }, advice] = [finding.failure.place, adviceFor(finding.failure)];
    const isGrave = finding.severity === 'error' || finding.severity === 'warning';
    return isGrave && finding.failure.store ? { path, line, name: `${path}:${line}`, finding, remedy: advice, usualAdvice: advice } : [];
  });
  return only ? all.filter((one) => findingsAtLine([one], report, only).length > 0) : all;
}

/** Pairs each chosen failure with the result of trying to fix it. Remaps `fix.by` to an index into the returned list. */
export function attemptsOf(report: Report, { failures, stopped }: TestDrillReport, fixing: FixOptions): readonly FixAttempt[] {
  const all = findingsToFix(report, fixing).flatMap((chosen) =>
    chosen.finding.occurrences.flatMap(({ failure }) => (failure.store ? { chosen, failure } : [])),
  );
  const untried: Fix = { status: 'unproven', tried: [], ...(stopped && { stopped: stopped.message }) };
  return all.map(({ chosen, failure: { fix = untried } }) => ({
    chosen,
    fix: fix.status === 'cured' ? { ...fix, by: all.findIndex(({ failure }) => failure === failures[fix.by]) } : fix,
  }));
}
