/** Debian's build of `:ra`, as the dependency of a project. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** Filled by `npm run pretest:all`. */
const ra = path.resolve('node_modules/.cache/netsplit/ra');

/** The options of a test that needs it. */
export const withRa = existsSync(ra) || process.env.CI === 'true' ? {} : { skip: `:ra is not in ${ra}` };

/** In the place of `mix deps.get`: the compiled :ra of the tests. */
export function fetchRa(cwd: string): void {
  cpSync(ra, path.join(cwd, 'vendor'), { recursive: true });
  const local = readdirSync(ra).map((name) => `{:${name.split('-')[0]}, path: "vendor/${name}", compile: "true"}`);
  const file = path.join(cwd, 'mix.exs');
  const text = readFileSync(file, 'utf8');
  assert.match(text, /\{:ra, "[^"]+"\}/);
  writeFileSync(file, text.replace(/\{:ra, "[^"]+"\}/, local.join(', ')));
}
