/** Keeps the results of a commit between runs. */
import { mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../core/text/attempt';
import type { Environment } from '../nodes/child';
import { digest, entriesOf, remove } from '../nodes/directories';
import type { Project } from '../nodes/project';

/** Results expire because the cache key cannot cover a database server or other external state. */
const lifetimeMs = 24 * 3600 * 1000;

/** Matches environment variables that differ between terminals but do not affect the application. */
const terminalVariablePattern = /^(?:_|(?:OLD)?PWD|SHLVL|COLUMNS|LINES|WINDOWID|(?:I?TERM|TMUX|VSCODE|SSH|NODE_CHANNEL)\w*)$/;

/** Returns the digest of a file's content, or '' if it is missing. */
export function contentKey(file: string): string {
  return statSync(file, { throwIfNoEntry: false })?.isFile() ? digest(readFileSync(file, 'latin1')) : '';
}

/**
 * Returns a digest of the build inputs that a commit does not determine: the toolchain, the environment variables and the compiled
 * dependencies.
 */
export function buildKey({ toolchain, mixEnv, dependencies }: Project, env: Environment): string {
  const variables = Object.entries(env).filter(([name]) => !terminalVariablePattern.test(name));
  const modules = dependencies.flatMap((ebin) => entriesOf(ebin).map((name) => contentKey(path.join(ebin, name))));
  return digest(JSON.stringify([toolchain, mixEnv, variables.sort(), modules.sort()]));
}

export class ResultCache {
  constructor(private readonly directory: string) {}

  /** Undefined if the entry is missing, expired or damaged. */
  read<Result>(key: string): Result | undefined {
    const file = path.join(this.directory, key);
    return tryOrUndefined(() => {
      const [checksum, text = ''] = readFileSync(file, 'utf8').split('\n');
      return checksum === digest(text) && !isExpired(file) ? JSON.parse(text) : undefined;
    });
  }

  write(key: string, result: unknown): void {
    const [file, text] = [path.join(this.directory, key), JSON.stringify(result)];
    try {
      mkdirSync(this.directory, { recursive: true, mode: 0o700 });
      writeFileSync(`${file}.${process.pid}`, `${digest(text)}\n${text}`, { mode: 0o600 });
      renameSync(`${file}.${process.pid}`, file);
      for (const entry of entriesOf(this.directory).map((name) => path.join(this.directory, name))) if (isExpired(entry)) remove(entry);
    } catch {
      // Ignore a failed cache write: the next run computes the result again.
    }
  }
}

const isExpired = (file: string): boolean => Date.now() - statSync(file).mtimeMs > lifetimeMs;
