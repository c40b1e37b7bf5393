/** Builds candidate edits from the evidence of a race's failures. This is the entry point of the folder. */

import type { Evidence } from '../lab/race-evidence';
import type { Refusal } from '../lint/gate/change';
import { prepareSuggestion, type SuggestionContext } from '../lint/suggestion';
import { reloadCaveat } from '../rules/race/edits/locking/reload';
import { databaseErrorCaveat } from '../rules/race/edits/locking/transaction';
import { distinctBy } from '../text/collections';
import { overlaps } from '../text/positions';
import { lowercaseFirst } from '../text/words';
import type { Candidate } from './candidate';
import { conditionalUpdateDrafts } from './conditional-update';
import { type Draft, draftCosts, type FileEdit } from './draft';
import { singleTransactionDrafts } from './one-transaction';
import { rowLockDrafts } from './row-lock';
import type { RaceProject } from './scene';
import { editedFilesOf } from './suggested';
import { uniqueIndexDrafts } from './unique-index';

/** Each candidate costs the lab one compilation and one race. */
const maxCandidates = 4;

/** Returns the candidates that pass the gate, in the order to try them. `failures` must start with the worst. */
export function candidatesOf(
  scene: RaceProject,
  failures: readonly Evidence[],
  context: SuggestionContext,
  onRefusal?: (refusal: Refusal) => void,
): readonly Candidate[] {
  const [worst] = failures;
  const races = failures.filter(({ isCrash }) => !isCrash);
  const drafts = worst?.isCrash ? singleTransactionDrafts(scene, worst) : draftsFor(scene, races);
  const candidates = new Map<string, Candidate>();
  for (const draft of [...drafts].sort((x, y) => x.cost - y.cost)) {
    const key = JSON.stringify(distinctEdits(draft.edits));
    if (candidates.has(key) || candidates.size === maxCandidates) continue;
    const checked = candidateOf(draft, context);
    if ('reason' in checked) onRefusal?.(checked);
    else candidates.set(key, checked);
  }
  return [...candidates.values()];
}

/**
 * Returns all drafts for the races. A conditional update protects only one row, so each is also combined with a row lock on another table
 * that the calls change, if there is one.
 */
function draftsFor(scene: RaceProject, races: readonly Evidence[]): readonly Draft[] {
  const [locks, conditionals] = [rowLockDrafts(scene, races), conditionalUpdateDrafts(scene, races)];
  const both = conditionals.flatMap((first) =>
    locks
      .filter(
        ({ tables = [], caveats }) =>
          caveats.every((each) => each === reloadCaveat || each === databaseErrorCaveat) &&
          tables.every((table) => !first.tables?.includes(table)),
      )
      .filter(({ tables = [] }) => tables.every((table) => races.some((race) => Object.keys(race.tables[table]?.changed ?? {}).length > 0)))
      .slice(0, 1)
      .map((lock) => ({
        ...first,
        harm: lock.harm,
        title: `${first.title}, and ${lowercaseFirst(lock.title)}`,
        caveats: [...first.caveats, ...lock.caveats],
        edits: [...first.edits, ...lock.edits],
        cost: first.cost + draftCosts.lock,
      })),
  );
  return [...uniqueIndexDrafts(scene, races), ...locks, ...conditionals, ...both];
}

/** Removes duplicate edits: two functions of a module may need the same directive or private function. */
const distinctEdits = (edits: Draft['edits']): Draft['edits'] =>
  distinctBy(edits, ({ path, range, newText }) => JSON.stringify([path, range.start, range.end, newText]));

/** Merges the imports of `from` and `lock`, because a second `import … only:` of a module would replace the first. */
function withOneImport(edits: Draft['edits']): Draft['edits'] {
  const imports = (edit: FileEdit, macro: string) => edit.newText.includes(`only: [${macro}: 2]`);
  const hasOther = (edit: FileEdit, macro: string) =>
    edits.some((other) => other.path === edit.path && other.range.start === edit.range.start && imports(other, macro));
  return edits
    .filter((edit) => !imports(edit, 'lock') || !hasOther(edit, 'from'))
    .map((edit) =>
      imports(edit, 'from') && hasOther(edit, 'lock') ? { ...edit, newText: edit.newText.replace('from: 2', '$&, lock: 2') } : edit,
    );
}

function candidateOf({ kind, title, caveats, harm, created, ...draft }: Draft, context: SuggestionContext): Candidate | Refusal {
  const edits = withOneImport(distinctEdits(draft.edits));
  if (edits.some((edit) => edits.some((other) => other !== edit && other.path === edit.path && overlaps(other.range, edit.range))))
    return { title, reason: 'changes one place twice' };
  const prepared = prepareSuggestion({ title, class: 'fix', edits }, context);
  if ('reason' in prepared) return prepared;
  const files = [...editedFilesOf(prepared, context), ...(created ? [{ path: created.path, before: undefined, after: created.text }] : [])];
  return { kind, title, caveats, harm, files };
}
