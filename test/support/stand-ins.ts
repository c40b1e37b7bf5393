/** Gives a test project the stand-ins of `test/e2e/mix` for the Hex packages that CI cannot fetch. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** Replaces `mix deps.get` for one package: copies its stand-in into the project, and makes it a path dependency. */
export function fetchStandIn(cwd: string, name: 'delta_crdt' | 'libcluster'): void {
  cpSync(`test/e2e/mix/${name}`, path.join(cwd, 'vendor', name), { recursive: true });
  const file = path.join(cwd, 'mix.exs');
  writeFileSync(file, readFileSync(file, 'utf8').replace(new RegExp(`\\{:${name}, "[^"]+"\\}`), `{:${name}, path: "vendor/${name}"}`));
}
