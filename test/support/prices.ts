/** The stale read of examples/prices and its fix. */
import { cpSync, readFileSync } from 'node:fs';
import { temporaryDirectory, writeProject } from './lab';

export const staleReadFlags = [
  '--scenario=cut',
  '--put=Prices.put(key, i)',
  '--get=Prices.get(key)',
  '--consistency=linearizable',
  '--save',
];

export function copyPrices(): string {
  const cwd = temporaryDirectory();
  cpSync('examples/prices', cwd, { recursive: true });
  return cwd;
}

export function fixPrices(cwd: string): void {
  writeProject({ 'lib/prices.ex': readFileSync('examples/prices/lib/prices.ex', 'utf8').replace('read_local', 'read_majority') }, cwd);
}
