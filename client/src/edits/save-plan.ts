/** Decides which files of an edit are saved, and says so. An edit never saves the user's own unsaved changes. */
import { joinWithAnd } from '../../../core/text/words';

/** `now`: with the edit. `asked`: the same, for a command whose title says that it saves. `later`: the user saves. */
export type Saving = 'now' | 'asked' | 'later';

export interface PlannedFile {
  readonly name: string;
  /** An untitled document cannot be saved without a dialog, and a new file is on disk as soon as it exists. */
  readonly state: 'new' | 'untitled' | 'saved' | 'typed';
}

export interface SavePlan<File> {
  readonly saved: readonly File[];
  readonly unsaved: readonly File[];
  /** What the preview says of *Apply*. */
  readonly promise: string;
  /** Why files stay unsaved, if the user would not expect it. */
  readonly reason: string | undefined;
}

/** `autoSave` is the setting `files.refactoring.autoSave`. */
export function planSaves<File extends PlannedFile>(files: readonly File[], saving: Saving, autoSave: boolean): SavePlan<File> {
  const stored = files.filter(({ state }) => state === 'saved' || state === 'typed');
  const saves = saving === 'asked' || (saving === 'now' && autoSave);
  const saved = stored.filter(({ state }) => saves && state === 'saved');
  const unsaved = stored.filter((file) => !saved.includes(file));
  if (saving === 'later') {
    const together = autoSave && stored.length > 1 ? ' The files are saved together when you save one.' : '';
    return { saved, unsaved, promise: `Apply does not save.${together}`, reason: undefined };
  }
  if (unsaved.length === 0) return { saved, unsaved, promise: 'Apply also saves.', reason: undefined };
  const [stay, it] = unsaved.length === 1 ? ['stays', 'it'] : ['stay', 'they'];
  const why = saves ? `${it} had unsaved changes of your own` : 'files.refactoring.autoSave is off';
  const reason = `${joinWithAnd(unsaved.map(({ name }) => name))} ${stay} unsaved, because ${why}.`;
  return { saved, unsaved, promise: saved.length > 0 ? `Apply saves, but ${reason}` : reason, reason };
}

const codeLinesOf = (text: string): readonly string[] => text.split('\n').flatMap((line) => line.trim() || []);

/** Whether `now` has the lines of `saved`, and apart from those only lines that match one of the `inserted` patterns. */
export function hasOnlyInserted(saved: string, now: string, inserted: readonly RegExp[]): boolean {
  const old = codeLinesOf(saved);
  let next = 0;
  for (const line of codeLinesOf(now)) {
    if (line === old[next]) next++;
    else if (!inserted.some((pattern) => pattern.test(line))) return false;
  }
  return next === old.length;
}

/** Whether `now` still has any of the change from `before` to `text`, whatever else was typed in the file. */
export function hasChange(before: string, text: string, now: string): boolean {
  const linesOf = (code: string) => new Set(codeLinesOf(code));
  const changed = linesOf(before).symmetricDifference(linesOf(text));
  // The change only moves or repeats lines.
  if (changed.size === 0) return `${codeLinesOf(now)}` !== `${codeLinesOf(before)}`;
  return !changed.isDisjointFrom(linesOf(before).symmetricDifference(linesOf(now)));
}

/** Which text of an edit a file has. A file that the edit creates has `before` while it does not exist. */
export type Version = 'before' | 'after' | 'other';

export interface UndoneFile {
  readonly inEditor: Version;
  readonly onDisk: Version;
}

export interface UndoPlan<File> {
  readonly saved: readonly File[];
  readonly unsaved: readonly File[];
  /** The files that VS Code did not undo or redo with the others. */
  readonly left: readonly File[];
}

/** Decides what is saved after an undo (to `before`) or a redo (to `after`): nothing, unless it has reached every file of the edit. */
export function planUndo<File extends UndoneFile>(files: readonly File[], to: Exclude<Version, 'other'>): UndoPlan<File> {
  const left = files.filter(({ inEditor }) => inEditor !== to);
  const differing = files.filter(({ inEditor, onDisk }) => inEditor === to && onDisk !== to);
  // With another text on disk, a save would write more than the edit.
  const saved = differing.filter(({ onDisk }) => left.length === 0 && onDisk !== 'other');
  return { saved, unsaved: differing.filter((file) => !saved.includes(file)), left };
}
