/** The files of a project while a recipe is written into it, and the notes for what cannot be written. */
import { lineEnding } from '../../core/text/positions';
import { withLineBreaks } from './line-breaks';
import type { CodeFile } from './types';

export class Draft {
  readonly notes: string[] = [];
  private readonly written = new Map<string, CodeFile>();

  constructor(private readonly existing: ReadonlyMap<string, string>) {}

  /** The current text of a file, with `\n` as its line end. */
  read(path: string): string | undefined {
    return (this.written.get(path)?.text ?? this.existing.get(path))?.replaceAll('\r\n', '\n');
  }

  /** A file of the recipe's own. One that exists with another text is never merged. */
  create(path: string, text: string, what: string): void {
    this.written.set(path, { path, text: /\.exs?$/.test(path) ? withLineBreaks(text) : text, what });
  }

  /** Changes a file that belongs to the project, or creates it. It keeps its line ends. */
  edit(path: string, text: string, what: string): void {
    if (text === this.read(path)) return;
    const before = this.existing.get(path);
    const purposes = new Set([...(this.written.get(path)?.what.split(/(?<=\.) /) ?? []), what]);
    this.written.set(path, {
      path,
      text: withLineBreaks(text, before).replaceAll('\n', lineEnding(before ?? '')),
      what: [...purposes].join(' '),
      ...(before !== undefined && { edit: true }),
    });
  }

  /** In the order in which they were first written. */
  get files(): readonly CodeFile[] {
    return [...this.written.values()];
  }
}
