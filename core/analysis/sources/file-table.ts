/** The files of one state of a project, by path. A keystroke does not copy the table. */

import type { SourceFile } from './source-file';

export class FileTable {
  private readonly base: ReadonlyMap<string, SourceFile>;
  /** Stands in the place of the file of `base` with its path. */
  private readonly edited: SourceFile | undefined;

  constructor(base: ReadonlyMap<string, SourceFile> = new Map(), edited?: SourceFile) {
    this.base = base;
    this.edited = edited;
  }

  get size(): number {
    return this.base.size;
  }

  get(path: string): SourceFile | undefined {
    return path === this.edited?.path ? this.edited : this.base.get(path);
  }

  all(): SourceFile[] {
    return [...this.base.values()].map((source) => (source.path === this.edited?.path ? this.edited : source));
  }

  /** Undefined: the file is gone. */
  with(changes: ReadonlyMap<string, SourceFile | undefined>): FileTable {
    const [only] = changes.size === 1 ? changes.values() : [];
    if (only && this.base.has(only.path) && (this.edited ?? only).path === only.path) return new FileTable(this.base, only);
    const next = new Map(this.base);
    if (this.edited) next.set(this.edited.path, this.edited);
    for (const [path, source] of changes) {
      if (source) next.set(path, source);
      else next.delete(path);
    }
    return new FileTable(next);
  }
}
