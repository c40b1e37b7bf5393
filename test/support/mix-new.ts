import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/**
 * Runs `mix new` in `parent`, and returns the project's folder. Mix would require the contributor's Elixir, which may be newer than the one
 * that a test runs the project with, so the project gets the oldest supported version instead.
 */
export function mixNew(parent: string, name: string, ...flags: readonly string[]): string {
  execFileSync('mix', ['new', name, ...flags], { cwd: parent });
  const file = path.join(parent, name, 'mix.exs');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/elixir: "[^"]+"/, 'elixir: "~> 1.14"'));
  return path.dirname(file);
}
