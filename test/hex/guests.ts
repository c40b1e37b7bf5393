import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { compiledLibraries } from './namespaces/release';
import { hexEnv } from './project';

/** Copies an example on LiveView, whose dependencies then are applications of the compiled libraries. Returns the variables that it needs. */
export function copyGuests(folder: string, example = 'examples/guests'): Readonly<Record<string, string>> {
  cpSync(example, folder, { recursive: true, filter: (file) => !/^(?:_build|deps|mix\.lock)$/.test(path.basename(file)) });
  const file = path.join(folder, 'mix.exs');
  const text = readFileSync(file, 'utf8');
  const names = [...text.matchAll(/\{(:\w+), "/g)].map(([, name]) => `${name}, `).join('');
  writeFileSync(file, text.replace('deps: deps()', 'unused_deps: deps()').replace('extra_applications: [', `$&${names}`));
  return { ...hexEnv, ERL_LIBS: compiledLibraries() };
}
