/** A node's own copy of the project. Relative paths, `priv` and paths captured at compile time all resolve into it. */
import { existsSync, type Stats, statSync } from 'node:fs';
import { lstat, mkdtemp, readdir, rm, rmdir, symlink } from 'node:fs/promises';
import path from 'node:path';
import { isWithin, selfAndAncestors } from '../../host/paths';
import { copyEntries } from './copy';
import { entriesOf, remove } from './directories';
import { type Entry, listFiles } from './listing';
import { stripTreePrefix } from './paths';
import type { Project } from './project';
import type { Run } from './run';

export class WorkingCopy {
  /** The entry names and mtime of each directory as of the last copy, so that `removeNewFiles` can tell which files are new. */
  readonly #contents = new Map<string, { readonly names: ReadonlySet<string>; modified: number }>();

  #entries: ReadonlyMap<string, Entry> = new Map();
  /** The files that the node has created, changed or removed, as of the last `switchTo`. */
  readonly #touched = new Set<string>();

  private constructor(
    /** A temporary directory for the copy and the node's other files. */
    readonly home: string,
    /** The node's `TMPDIR`. */
    readonly temporary: string,
    private project: Project,
  ) {}

  /** Copies from the mirror. */
  static async create(run: Run, project: Project): Promise<WorkingCopy> {
    const copy = new WorkingCopy(await mkdtemp(path.join(run.directory, 'node-')), run.temporaryDirectory(), project);
    await copy.update(run, project);
    await copy.#linkModules();
    return copy;
  }

  /** Makes the copy and its `TMPDIR` as new, at the same paths. No VM may be using them. */
  async reset(run: Run): Promise<void> {
    for (const directory of [this.home, this.temporary]) for (const name of entriesOf(directory)) remove(path.join(directory, name));
    this.#entries = new Map();
    this.#contents.clear();
    this.#touched.clear();
    await this.update(run, this.project);
    await this.#linkModules();
  }

  /** Symlinks each `ebin` to the lab's build. These are the only links that point outside the copy. */
  async #linkModules(): Promise<void> {
    for (const { ebin } of this.project.applications) {
      const link = this.tree + stripTreePrefix(this.project.layout.mirror, ebin);
      await symlink(ebin, link);
      await this.#note(path.dirname(link));
    }
  }

  /**
   * Replaces the project's files with those of another version. No VM may be using them. Preserves the node's own creations, changes and
   * deletions.
   */
  async switchTo(run: Run, project: Project): Promise<void> {
    if (project === this.project) return;
    const { layout, applications } = this.project;
    const { signal } = run;
    for (const { ebin } of applications) await rm(this.tree + stripTreePrefix(layout.mirror, ebin));
    const wanted = await entriesFor(run, project);
    const listing = await listFiles({ roots: [this.tree], isWhole: () => true, skipped: [], followsLinks: false, signal });
    for (const file of this.#entries.keys()) if (file !== '/' && !listing.entries.has(this.tree + file)) this.#touched.add(file);
    for (const [copy, entry] of [...listing.entries].filter(([each]) => isWithin(this.tree, each)).reverse()) {
      const file = stripTreePrefix(this.tree, copy);
      if (entry.kind === 'directory') {
        if (this.#entries.has(file) && wanted.get(file)?.kind !== 'directory')
          await rmdir(copy).catch(() => wanted.has(file) && this.#touched.add(file));
      } else if (!this.#touched.has(file) && (await this.#isAsCopied(file, entry))) await rm(copy);
      else this.#touched.add(file);
    }
    const fresh = [...wanted].filter(([file]) => !this.#touched.has(file));
    await copyEntries(fresh, { from: project.layout.mirror, to: this.tree, signal });
    this.#entries = wanted;
    this.project = project;
    await this.#linkModules();
  }

  async #isAsCopied(file: string, now: Entry): Promise<boolean> {
    const copied = this.#entries.get(file);
    const { mirror, exported, lazy } = this.project.layout;
    const isLazy = lazy.some((directory) => isWithin(directory, file));
    if (now.kind !== 'file') return copied ? copied.kind === now.kind : isLazy;
    if (copied) return copied.kind === 'file' && copied.size === now.size && Math.abs(copied.mtimeMs - now.mtimeMs) < 1;
    // A file that is not in `#entries` may have been copied by the VM on first use. Such a copy has its source's size, and its mtime
    // truncated to seconds.
    const isSame = ({ size, mtimeMs }: Stats) => size === now.size && Math.floor(mtimeMs / 1000) * 1000 === now.mtimeMs;
    const trees = isLazy ? [mirror] : [exported ?? '', ''];
    return (await Promise.all(trees.map((tree) => lstat(tree + file).then(isSame, () => false)))).includes(true);
  }

  /** Copies what has changed in the mirror since the last time. */
  async update(run: Run, project: Project): Promise<void> {
    const [former, entries] = [this.#entries, await entriesFor(run, project)];
    const differs = (file: string) => JSON.stringify(former.get(file)) !== JSON.stringify(entries.get(file));
    const stale = [...former.keys()].filter(differs);
    const fresh = [...entries].filter(([file]) => differs(file));
    if (stale.length + fresh.length === 0) return;
    for (const file of stale) remove(this.tree + file);
    await copyEntries(fresh, { from: project.layout.mirror, to: this.tree, signal: run.signal });
    this.#entries = entries;
    for (const [file, { kind }] of entries) if (kind === 'directory') await this.#note(this.tree + file);
  }

  get tree(): string {
    return path.join(this.home, 'tree');
  }

  /** Removes the files and directories that were created since `update` last copied anything. */
  removeNewFiles(): void {
    for (const [directory, content] of this.#contents) {
      const modified = statSync(directory, { throwIfNoEntry: false })?.mtimeMs;
      if (modified === undefined || modified === content.modified) continue;
      for (const name of entriesOf(directory)) if (!content.names.has(name)) remove(path.join(directory, name));
      // Make every later call list this directory: mtimes are coarse, so another change might leave the mtime as it is.
      content.modified = Number.NaN;
    }
  }

  async #note(directory: string): Promise<void> {
    this.#contents.set(directory, { names: new Set(await readdir(directory)), modified: statSync(directory).mtimeMs });
  }
}

/**
 * Lists the mirror's files for a node's copy, keyed by the user's real path. The size limits apply again, because compilation and tests may
 * have added large files.
 */
async function entriesFor({ signal }: Run, { layout, whole, applications }: Project): Promise<ReadonlyMap<string, Entry>> {
  const { mirror, lazy } = layout;
  const roots = layout.roots.filter((root) => !lazy.some((directory) => isWithin(directory, root)));
  const listing = await listFiles({
    roots: roots.map((root) => mirror + root),
    isWhole: (directory) => /\/(?:priv|\.git)$/.test(directory) || whole.includes(stripTreePrefix(mirror, directory)),
    skipped: lazy.map((directory) => mirror + directory),
    followsLinks: false,
    signal,
  });
  const entries = new Map(
    [...listing.entries].flatMap(([file, entry]) => (isWithin(mirror, file) ? [[stripTreePrefix(mirror, file), entry]] : [])),
  );
  // Link `priv` next to `ebin`, where `:code.priv_dir/1` looks, so that NIFs and external programs also find the node's own copy.
  for (const { directory, ebin } of applications) {
    const library = path.dirname(stripTreePrefix(mirror, ebin));
    for (const each of selfAndAncestors(library).reverse()) entries.set(each, { kind: 'directory' });
    const priv = path.join(directory, 'priv');
    if (existsSync(mirror + priv)) entries.set(path.join(library, 'priv'), { kind: 'link', target: priv });
  }
  return entries;
}
