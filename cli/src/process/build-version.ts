/** Reads the version for `--version`, which loads no other part of the product. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

/** The version with the build's commit, if it is known, as SemVer build metadata: `1.2.3+0123abcd`. */
export function readBuildVersion(bundles: string): string {
  const { version }: { version: string } = JSON.parse(readFileSync(path.join(bundles, '..', 'package.json'), 'utf8'));
  const file = path.join(bundles, 'commit.txt');
  const commit = existsSync(file) ? readFileSync(file, 'utf8').trim() : '';
  return commit ? `${version}+${commit}` : version;
}
