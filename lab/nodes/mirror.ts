/**
 * The mirror: a copy of the project, cached between runs, in which the lab compiles and runs `mix test`. Nothing in it links to the user's
 * files, so paths captured at compile time cannot point to them either.
 */
import { existsSync, lstatSync, mkdirSync, readFileSync, readlinkSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../core/text/attempt';
import { isWithin } from '../../host/paths';
import { copyEntries } from './copy';
import { digest, entriesOf, remove } from './directories';
import { type Entry, type Listing, listFiles } from './listing';
import { applyOverlay, type Overlay } from './overlay';
import { resolveSymlinks, stripTreePrefix } from './paths';

/** The locations of a project's dependencies, as the user's real paths. */
export interface DependencyLocations {
  /** The directory of the fetched dependencies. */
  readonly deps: string;
  /** The directories of the path dependencies. `Mirror.sources` keeps only those that must be copied separately. */
  readonly paths: readonly string[];
}

interface MirrorState {
  sources: DependencyLocations;
  /** For change detection: the size, mtime and ctime of each copied file and of its copy. */
  stamps: Record<string, string>;
  /** Files that compilation created among the sources, such as a NIF. */
  products: readonly string[];
  /** A digest of the compiled modules' names and sizes. Absent while Mix may be changing them. */
  modules?: string | undefined;
  /** The last values that `user-build.ts` and `repository.ts` passed to `hasChanged`. */
  seen: Record<string, string>;
}

export interface MirrorOptions {
  /** The mirror's directory in the cache. */
  readonly home: string;
  readonly root: string;
  /** The lab's build directory, as a path in the user's project. The build itself is at that path under `tree`. */
  readonly build: string;
  readonly deps: string;
  /** The paths given with `--copy`, which are copied in full. */
  readonly whole: readonly string[];
  /** Directories that are not copied even if they are inside the project, such as the cache. */
  readonly skipped: readonly string[];
  readonly overlay?: Overlay | undefined;
  readonly signal: AbortSignal;
}

/** The cached copy of a project. Use an instance only while holding the project's lock. */
export class Mirror {
  readonly tree: string;
  readonly #state: MirrorState;
  #written = '';
  #listing: Listing = { entries: new Map(), roots: [], leftOut: [], ignored: new Set() };

  constructor(private readonly options: MirrorOptions) {
    this.tree = path.join(options.home, 'tree');
    const stored = this.#readState();
    if (!stored)
      for (const name of entriesOf(options.home)) if (!['lock', 'project', 'commit'].includes(name)) remove(path.join(options.home, name));
    mkdirSync(this.tree, { recursive: true });
    this.#state = stored ?? { sources: { deps: options.deps, paths: [] }, stamps: {}, products: [], seen: {} };
  }

  get sources(): DependencyLocations {
    return this.#state.sources;
  }

  get listing(): Listing {
    return this.#listing;
  }

  /** Stores `value` under `name`, and returns whether it differs from the previous value (initially empty). */
  hasChanged(name: string, value: string): boolean {
    const last = this.#state.seen[name];
    this.#state.seen[name] = value;
    return (last ?? '') !== value;
  }

  /**
   * Returns the sources to pass to `update`, or `undefined` if they are unchanged. Omits path dependencies that were already copied as part
   * of another root.
   */
  changedSources({ deps, paths }: DependencyLocations): DependencyLocations | undefined {
    const { roots, leftOut } = this.#listing;
    const holds = (directories: readonly string[], file: string) =>
      directories.some((directory) => isWithin(directory, resolveSymlinks(file)));
    const apart = paths.filter(
      (file) => this.sources.paths.includes(file) || !holds([...roots, resolveSymlinks(deps)], file) || holds(leftOut, file),
    );
    return deps === this.sources.deps && apart.join() === this.sources.paths.join() ? undefined : { deps, paths: apart };
  }

  /** Syncs the mirror with the user's files, keeping the files that compilation created. */
  async update(sources: DependencyLocations): Promise<void> {
    const { root, whole, skipped, overlay, signal } = this.options;
    const state = this.#state;
    state.sources = sources;
    const roots = [root, sources.deps, ...sources.paths, ...whole].map(resolveSymlinks);
    const complete = [sources.deps, ...whole].map(resolveSymlinks);
    const isWhole = (directory: string) => complete.includes(directory);
    const listing = await listFiles({ roots, isWhole, skipped, followsLinks: true, signal });
    this.#listing = overlay ? applyOverlay(listing, overlay) : listing;
    for (const file of this.#extras()) if (!state.products.includes(file)) remove(this.tree + file);

    const stale = [...this.#listing.entries].filter(([file, entry]) => !this.#isCurrent(file, entry));
    for (const [file] of stale) remove(this.tree + file);
    // Give edited files the current time, so that Mix recompiles them. A file saved while the last run was compiling would otherwise look
    // older than its build.
    const deps = resolveSymlinks(sources.deps);
    const isEdited = (file: string) => file in state.stamps && !isWithin(deps, file);
    const dated = stale.map(
      ([file, entry]) => [file, entry.kind === 'file' && isEdited(file) ? { ...entry, mtimeMs: Date.now() } : entry] as const,
    );
    await copyEntries(dated, { from: '', to: this.tree, signal });

    const copied = new Set(stale.map(([file]) => file));
    const stampOf = (file: string, entry: Entry) => (copied.has(file) ? this.#stampOf(file, entry) : state.stamps[file]) ?? '';
    state.stamps = Object.fromEntries([...this.#listing.entries].map(([file, entry]) => [file, stampOf(file, entry)]));
    state.modules = undefined;
    this.#writeState();
  }

  /** Records the files that the build created. Call it after Mix exits, even on failure. */
  noteBuild(): void {
    this.#relink();
    const { roots } = this.#listing;
    this.#state.products = this.#extras().filter((file) => roots.some((root) => isWithin(root, file)));
    this.#state.modules = this.#modules();
    this.#writeState();
  }

  /** Whether no other run has used the mirror since this one last did. */
  isUntouched(): boolean {
    return this.#written === this.#stateStamp();
  }

  /** A digest of the copied files and the compiled modules. If it is the same as after a compilation, another would change nothing. */
  fingerprint(): string {
    return digest(this.tree, JSON.stringify([this.sources, this.#state.stamps]), this.#modules());
  }

  #stateStamp(): string {
    const state = lstatSync(path.join(this.options.home, 'state.json'), { throwIfNoEntry: false });
    return `${state?.ino} ${state?.mtimeMs}`;
  }

  /**
   * Retargets symlinks in the build that point outside the mirror. Mix links `priv` and the like to a dependency's directory, which
   * `mix.exs` may give as an absolute path.
   */
  #relink(): void {
    const inside = (directory: string) => entriesOf(directory).map((name) => path.join(directory, name));
    for (const link of inside(path.join(this.tree + this.options.build, 'lib')).flatMap(inside)) {
      const target = lstatSync(link).isSymbolicLink() ? path.resolve(path.dirname(link), readlinkSync(link)) : link;
      if (stripTreePrefix(this.tree, target) !== target) continue;
      remove(link);
      symlinkSync(this.tree + target, link);
    }
  }

  #stampOf(file: string, entry: Entry): string | undefined {
    const copy = lstatSync(this.tree + file, { throwIfNoEntry: false });
    if (entry.kind === 'directory') return copy?.isDirectory() ? 'directory' : undefined;
    if (entry.kind === 'link') return copy?.isSymbolicLink() ? `${entry.target} ${readlinkSync(this.tree + file)}` : undefined;
    return copy?.isFile() ? `${entry.size} ${entry.id} ${copy.size} ${copy.mtimeMs} ${copy.ctimeMs}` : undefined;
  }

  #isCurrent(file: string, entry: Entry): boolean {
    const stamp = this.#stampOf(file, entry);
    return stamp === 'directory' || (stamp !== undefined && stamp === this.#state.stamps[file]);
  }

  /**
   * Returns the topmost paths in the mirror that are not in the listing, except the build and the cloned `.git`. Also deletes any file that
   * should be a directory, and vice versa.
   */
  #extras(directory = '/'): readonly string[] {
    return entriesOf(this.tree + directory).flatMap((name) => {
      const file = path.join(directory, name);
      const entry = this.#listing.entries.get(file);
      if (!entry)
        return isWithin(file, this.options.build) || (name === '.git' && !isWithin(resolveSymlinks(this.sources.deps), file)) ? [] : [file];
      const isDirectory = lstatSync(this.tree + file).isDirectory();
      if (isDirectory !== (entry.kind === 'directory')) remove(this.tree + file);
      return isDirectory && entry.kind === 'directory' ? this.#extras(file) : [];
    });
  }

  #modules(): string {
    const files = modulesIn(this.tree + this.options.build);
    return digest(...files.map((file) => `${file} ${lstatSync(file, { throwIfNoEntry: false })?.size}`));
  }

  /** Returns `undefined` if the state file, or the build that it describes, is missing or damaged. */
  #readState(): MirrorState | undefined {
    return tryOrUndefined(() => {
      const state: MirrorState = JSON.parse(readFileSync(path.join(this.options.home, 'state.json'), 'utf8'));
      const isWhole =
        (state.modules ?? this.#modules()) === this.#modules() && state.products.every((file) => existsSync(this.tree + file));
      return isWhole && state.sources.paths && state.stamps && state.seen ? state : undefined;
    });
  }

  #writeState(): void {
    const file = path.join(this.options.home, 'state.json');
    writeFileSync(`${file}.partial`, JSON.stringify(this.#state));
    renameSync(`${file}.partial`, file);
    this.#written = this.#stateStamp();
  }
}

/** The modules and application files of a build. */
export function modulesIn(build: string): readonly string[] {
  const parents = [build, ...entriesOf(path.join(build, 'lib')).map((name) => path.join(build, 'lib', name))];
  return parents
    .flatMap((parent) => [path.join(parent, 'ebin'), path.join(parent, 'consolidated')])
    .flatMap((directory) => entriesOf(directory).map((name) => path.join(directory, name)));
}
