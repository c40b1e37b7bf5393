/** Runs `netsplit check` in-process, with or without a disk cache. */
import path from 'node:path';
import { openCache } from '../../cli/src/cache/index';
import { findTargets } from '../../cli/src/lint/find-targets';
import { lintTargets } from '../../cli/src/lint/lint-targets';
import { openWorkspace } from '../../cli/src/lint/open-workspace';
import type { Rule } from '../../core/lint/rule';
import { rules } from '../../core/rules/index';
import { openCacheFiles } from '../../host/cache-files';

export interface CheckOptions {
  readonly cwd: string;
  /** The cache directory. If undefined, no cache is used. */
  readonly home?: string;
  readonly paths?: readonly string[];
  readonly strict?: boolean;
  readonly suggesting?: boolean;
}

/** Returns the report data as plain JSON, and the files that were linted rather than read from the cache. */
export async function check({ cwd, home, paths = ['.'], strict = true, suggesting = true }: CheckOptions) {
  const program = path.resolve('LICENSE');
  const cache = home === undefined ? undefined : openCache(openCacheFiles({ env: { XDG_CACHE_HOME: home }, program }), cwd);
  const linted = new Set<string>();
  const watched = rules.map(
    (rule): Rule => ({
      ...rule,
      check(file, context) {
        linted.add(file.path);
        return rule.check(file, context);
      },
    }),
  );
  const asked = { levels: new Map(), ...(strict && { profile: 'strict' as const }) };
  const run = await openWorkspace(cwd, paths, { cache });
  const { targets } = await findTargets(paths, run.workspace, asked, cwd);
  const { before, after: _, old: __, ...rest } = await lintTargets({ ...run, targets, rules: watched, cwd, cache, suggesting });
  const jsonReplacer = (key: string, value: unknown) =>
    key === 'rule' ? (value as Rule).id : /^(?:unless|suggestions)$/.test(key) ? undefined : value;
  return { report: JSON.parse(JSON.stringify({ results: before.results, ...rest }, jsonReplacer)), linted: [...linted].sort() };
}
