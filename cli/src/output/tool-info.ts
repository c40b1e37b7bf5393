/** Reads Netsplit's own version and homepage, and locates the documentation shipped with it. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { pagePathOf, type ToolInfo } from './report';

/** `bundles` is the directory of the running bundle; `package.json` is in its parent. */
export function readToolInfo(bundles: string): ToolInfo {
  const { version, homepage }: { version: string; homepage?: string } = JSON.parse(
    readFileSync(path.join(bundles, '..', 'package.json'), 'utf8'),
  );
  const pageOf: ToolInfo['pageOf'] = (rule) => pathToFileURL(path.join(bundles, '..', pagePathOf(rule))).href;
  return { version, ...(homepage !== undefined && { homepage }), pageOf };
}

/** The version with the build's commit, if it is known, as SemVer build metadata: `1.2.3+0123abcd`. */
export function readBuildVersion(bundles: string): string {
  const { version } = readToolInfo(bundles);
  const file = path.join(bundles, 'commit.txt');
  const commit = existsSync(file) ? readFileSync(file, 'utf8').trim() : '';
  return commit ? `${version}+${commit}` : version;
}
