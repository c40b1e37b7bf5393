/** An in-memory overlay of the project's files that a recipe writes to, plus notes for the steps left to the user. */
import type { FileFacts } from '../../core/elixir/facts';
import { brokenCodeOf } from '../../core/lint/gate/broken-code';
import type { Doubt } from '../../core/project/additions/items';
import { applyEdits, lineAt, lineEnding, lineStarts, minimalEditBetween, type TextEdit } from '../../core/text/positions';
import { factsIn, withLineBreaks } from './syntax';
import type { CodeFile, GeneratedCode, PlanConflict, Step, StepKind } from './types';

/** Makes a note of each text that is present. */
export const notesOf = (kind: StepKind, ...texts: readonly (string | false | undefined)[]): readonly Step[] =>
  texts.flatMap((text) => (text ? { kind, text } : []));

export class Draft {
  readonly notes: Step[] = [];
  readonly manual: CodeFile[] = [];
  private readonly written = new Map<string, CodeFile>();
  private readonly purposes = new Map<string, ReadonlySet<string>>();
  private readonly conflicts: PlanConflict[] = [];
  private readonly proposed: (() => void)[] = [];
  private readonly withheld = new Set<string>();

  constructor(private readonly existing: ReadonlyMap<string, string>) {}

  note(kind: StepKind, ...texts: readonly string[]): void {
    for (const text of texts) if (!this.notes.some((note) => note.text === text)) this.notes.push({ kind, text });
  }

  /** The current text of a file, with `\n` as its line end. */
  read(path: string): string | undefined {
    return (this.written.get(path)?.text ?? this.existing.get(path))?.replaceAll('\r\n', '\n');
  }

  /** Adds a generated file. Its text is never merged with an existing file at that path. */
  create(path: string, text: string, what: string): void {
    this.written.set(path, { path, text: /\.exs?$/.test(path) ? withLineBreaks(text) : text, what });
    this.purposes.set(path, new Set([what]));
  }

  /** The current tree of a file. Without a project nothing is read, so that no parser is needed. */
  factsOf(path: string): FileFacts | undefined {
    const text = this.read(path);
    return text === undefined || this.existing.size === 0 ? undefined : factsIn(text, path);
  }

  /** Edits or creates a file that belongs to the project, preserving its line endings. An edit that the gate refuses is left to the user. */
  edit(path: string, given: string, what: string): void {
    const current = this.read(path);
    if (given === current) return;
    const before = this.existing.get(path);
    const isElixir = /\.exs?$/.test(path);
    const text = isElixir ? withLineBreaks(given, before) : given;
    const fault = isElixir && this.existing.size > 0 && brokenCodeOf(factsIn(current ?? '', path), factsIn(text, path));
    if (fault) {
      const { newText } = minimalEditBetween(current ?? '', text);
      return void this.manual.push({ path, text: newText, what: `${what} This edit was not made, because it ${fault.reason}.` });
    }
    const purposes = new Set(this.purposes.get(path)).add(what);
    this.purposes.set(path, purposes);
    this.written.set(path, {
      path,
      text: text.replaceAll('\n', lineEnding(before ?? '')),
      what: [...purposes].join(' '),
      ...(before !== undefined && { edit: true }),
    });
  }

  /** Applies an edit of the current text, if there is one. */
  apply(path: string, edit: TextEdit | undefined, what: string): void {
    if (edit) this.edit(path, applyEdits(this.read(path) ?? '', [edit]), what);
  }

  /** Runs `change` now, or with a doubt about the current text of `path`, only in `finish`, so that no other edit builds on it. */
  editUnless(doubt: Doubt | undefined, path: string, change: () => void): void {
    if (!doubt) return void change();
    const text = this.read(path) ?? '';
    const line = lineAt(lineStarts(text), doubt.range.start);
    const earlier = (this.existing.get(path) ?? '').split(/\r?\n/).lastIndexOf(text.split('\n')[line] ?? '', line);
    this.conflicts.push({ path, line: earlier < 0 ? line : earlier, message: doubt.message });
    this.proposed.push(change);
  }

  /** Makes all edits of a file depend on a conflict. */
  withhold(path: string, conflict: PlanConflict): void {
    this.withheld.add(path);
    this.conflicts.push(conflict);
  }

  /** Separates the edits that have conflicts from the others. Call it once, last. */
  finish(): Pick<GeneratedCode, 'files' | 'proposals' | 'conflicts'> {
    const files = this.files.filter(({ path }) => !this.withheld.has(path));
    for (const change of this.proposed) change();
    const proposals = this.files.filter((file) => !files.includes(file));
    return { files, ...(proposals.length > 0 && { proposals, conflicts: this.conflicts }) };
  }

  /** The created and edited files, in the order of their first write. */
  get files(): readonly CodeFile[] {
    return [...this.written.values()];
  }
}
