/** Tells the lab which callers and conflicts to watch while it tries an edit. */
import { callersOfEdit } from '../../../../core/race-fixes/edit-callers';
import type { Edit } from '../../../../lab/race/proof/edit';
import { mapLineNumbers, openEditedProject, type SavedProject } from '../candidates';
import { lineBeforeEdits } from './enclosure';

/** `texts` has the files' contents after earlier edits. The lines of callers and conflicts are those of the saved files, like all in a report. */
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
  return edits.map((edit) => {
    const conflicts = (edit.conflicts ?? []).map(({ path, line, message }) => {
      const file = edit.files.find((each) => each.path === path);
      const editedLine = file ? (mapLineNumbers(file.before ?? '', file.after)[line - 1] ?? line) : line;
      return { path, line: savedLine(path, line), message, editedLine };
    });
    return {
      ...edit,
      conflicts,
      caveats: [...conflicts.map(({ path, line, message }) => `Conflict at ${path}:${line}: ${message}`), ...edit.caveats],
      callers: callersOfEdit(project, edit.files).map((caller) => ({ ...caller, line: savedLine(caller.path, caller.line) })),
    };
  });
}
