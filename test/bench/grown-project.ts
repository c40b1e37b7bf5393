// Builds large benchmark projects by replicating a small one.
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** Writes a project to `project` with `copies` copies of the outermost Mix project in `folder`. Each copy gets its own module names. */
export function grownProject(folder: string, copies: number, project: string): string {
  mkdirSync(project);
  const own = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
    (file) => !/(?:^|\/)(?:deps|_build|node_modules)\//.test(file),
  );
  const manifest = own.filter((file) => path.basename(file) === 'mix.exs').sort((a, b) => a.length - b.length || (a < b ? -1 : 1))[0];
  if (manifest === undefined) throw new Error(`${folder} holds no mix.exs.`);
  const home = path.join(folder, path.dirname(manifest));
  for (const name of ['mix.exs', 'mix.lock'])
    if (existsSync(path.join(home, name))) cpSync(path.join(home, name), path.join(project, name));
  const code = readdirSync(home, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ex'))
    .map((file) => [file, readFileSync(path.join(home, file), 'utf8')] as const);
  const names = new Set(code.flatMap(([, text]) => [...text.matchAll(/^defmodule ([A-Z]\w*)/gm)].map(([, name]) => name)));
  const named = new RegExp(`(?<![\\w.])(${[...names].join('|')})(?!\\w)`, 'g');
  for (let copy = 0; copy < copies; copy++) {
    for (const [file, text] of code) {
      const target = path.join(project, 'lib', `copy${copy}`, file);
      mkdirSync(path.dirname(target), { recursive: true });
      writeFileSync(target, text.replace(named, `$1${copy}`));
    }
  }
  if (copies === 0) writeFileSync(path.join(project, 'empty.ex'), '');
  return project;
}
