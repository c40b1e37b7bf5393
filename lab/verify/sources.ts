/** The files that decide what a version does, and whether they stay the same while it runs. */
import { accessSync, constants, type Stats, statSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../core/text/attempt';
import { contentKey } from './cache';

const isBuildInput = (name: string): boolean =>
  /\.(?:exs?|[ehxy]rl|[hl]?eex)$|(?:^|\/)(?:mix\.lock$|\.env[^/]*$|(?:lib|config|priv|src|c_src|native)\/)/.test(name);

/** Documents, the hidden files of tools, and the backups of editors. */
const isAside = (name: string): boolean => /\.(?:live)?md$|[~#]$|(?:^|\/)\.(?!\.\/|env)/.test(name);

/**
 * Whether a run may depend on the file, whose `name` is relative to the project. An untracked file may be the redirected output of this
 * run, and one outside the project may belong to another, so those count only if a build reads such files.
 */
export const isSource = (name: string, isTrackedInProject: boolean): boolean =>
  !isAside(name) && (isTrackedInProject || isBuildInput(name));

/** Such as `config/test.exs`, `config/dev.secret.exs`, `config/test/repo.exs` and `.env.test`. */
const localConfiguration = /(?:^|\/)(?:config\/(?:[^/]+[/.])?(?:test|dev)(?:[./][^/]+)?\.exs|\.env\.(?:test|dev)(?:\.\w+)?)$/;

/** Whether the file is a test, a race or a drill, or lies beside them, as helpers and fixtures do. */
export const isOfTests = (name: string): boolean => /^(?:apps\/[^/]+\/|\.\.\/[^/]+\/)?test\/|(?:\.race|\.drill|_test)\.exs$/.test(name);

/** Whether the file checks the code or supports a check, so that changing it fixes nothing. */
export const isCheck = (name: string): boolean => isOfTests(name) || localConfiguration.test(name);

const maxDigestedBytes = 2 ** 20;

/** Notices edits during a run. Saving a file with the same content is no edit, unless the lab was copying it at that moment. */
export class SourceWatch {
  readonly #contents: ReadonlyMap<string, string>;
  readonly #edited = new Set<string>();

  constructor(
    private readonly root: string,
    private readonly names: readonly string[],
  ) {
    this.#contents = new Map(names.map((name) => [name, this.#contentOf(name)]));
  }

  /** Call this before the lab copies the project, and the returned function after it. That catches an edit which is undone later. */
  startCopy(): () => void {
    const stamps = this.names.map((name) => this.#stampOf(name));
    this.edited();
    return () => {
      for (const [index, name] of this.names.entries()) if (this.#stampOf(name) !== stamps[index]) this.#edited.add(name);
    };
  }

  /** Returns the files edited so far. `present` are the sources that exist now, which may include new ones. */
  edited(present: readonly string[] = []): readonly string[] {
    for (const name of new Set([...this.names, ...present])) if (this.#contentOf(name) !== this.#contents.get(name)) this.#edited.add(name);
    return [...this.#edited].sort();
  }

  #contentOf(name: string): string {
    const stats = this.#statsOf(name);
    return stats && stats.size <= maxDigestedBytes ? contentKey(path.resolve(this.root, name)) : this.#stampOf(name);
  }

  #stampOf(name: string): string {
    const stats = this.#statsOf(name);
    return stats ? `${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}` : '';
  }

  /** Undefined unless it is a readable file. */
  #statsOf(name: string): Stats | undefined {
    const file = path.resolve(this.root, name);
    return tryOrUndefined(() => {
      accessSync(file, constants.R_OK);
      const stats = statSync(file);
      return stats.isFile() ? stats : undefined;
    });
  }
}
