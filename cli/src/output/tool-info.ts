/** Reads Netsplit's own version and homepage, and locates the documentation shipped with it. */
import { readFileSync } from 'node:fs';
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
