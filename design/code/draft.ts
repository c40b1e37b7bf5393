/** An in-memory overlay of the project's files that a recipe writes to, plus notes for the steps left to the user. */
import { lineEnding } from '../../core/text/positions';
import { withLineBreaks } from './line-breaks';
import type { CodeFile, ManualEdit, Step, StepKind } from './types';

/** Makes a note of each text that is present. */
export const notesOf = (kind: StepKind, ...texts: readonly (string | false | undefined)[]): readonly Step[] =>
  texts.flatMap((text) => (text ? { kind, text } : []));

export class Draft {
  readonly notes: Step[] = [];
  readonly manual: ManualEdit[] = [];
  private readonly written = new Map<string, CodeFile>();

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
  }

  /** Edits or creates a file that belongs to the project, preserving its line endings. */
  edit(path: string, text: string, what: string): void {
    if (text === this.read(path)) return;
    const before = this.existing.get(path);
    const purposes = new Set([...(this.written.get(path)?.what.split(/(?<=\.) /) ?? []), what]);
    this.written.set(path, {
      path,
      text: (/\.exs?$/.test(path) ? withLineBreaks(text, before) : text).replaceAll('\n', lineEnding(before ?? '')),
      what: [...purposes].join(' '),
      ...(before !== undefined && { edit: true }),
    });
  }

  /** The created and edited files, in the order of their first write. */
  get files(): readonly CodeFile[] {
    return [...this.written.values()];
  }
}
