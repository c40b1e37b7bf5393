/** Tells the lab which callers to watch while it tries an edit. */
import { callersOfEdit } from '../../../../core/race-fixes/edit-callers';
import type { Edit } from '../../../../lab/race/proof/edit';
import { openEditedProject, type SavedProject } from '../candidates';
import { lineBeforeEdits } from './enclosure';

/** `texts` has the files' contents after earlier edits. The callers' lines are those of the saved files, like all in a report. */
export async function withCallers(
  edits: readonly Edit[],
  onDisk: SavedProject,
  texts: ReadonlyMap<string, string>,
): Promise<readonly Edit[]> {
  if (edits.length === 0) return edits;
  const saved = (await openEditedProject(onDisk, new Map()))?.scene.project;
  if (!saved) throw new Error('the project cannot be read');
  const project = texts.size > 0 ? saved.supposing(texts) : saved;
  const savedLine = (path: string, line: number, edited = texts.get(path)) =>
    edited === undefined ? line : lineBeforeEdits(saved.textOf(path) ?? '', edited, line, edited.split('\n')[line - 1]?.trim() ?? '');
  return edits.map((edit) => ({
    ...edit,
    callers: callersOfEdit(project, edit.files).map((caller) => ({ ...caller, line: savedLine(caller.path, caller.line) })),
  }));
}
