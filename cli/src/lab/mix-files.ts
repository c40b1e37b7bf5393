/** Reads what the lab must know of a `mix.exs` before Mix runs. The lab's bundle has no parser. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { createExtractor } from '../../../core/elixir/extract';
import { valueOfPair } from '../../../core/elixir/ir';
import { tryOrUndefined } from '../../../core/text/attempt';
import { createAppsPathReader } from '../../../core/workspace/umbrella';

export interface MixFiles {
  /** The umbrella of which `project` is a child, or else `project`. */
  rootOf(project: string): string;
  /** The directories of an umbrella's applications. Without an `apps_path` that can be read, those in `apps`. */
  childrenOf(root: string): readonly string[];
  /** Whether the project has tests. Assumes so if its `mix.exs` says where they are. */
  hasTests(root: string): boolean;
}

const testLocationKeys = ['test_paths', 'test_pattern', 'test_load_filters'];

const mixIn = (directory: string): string | undefined => tryOrUndefined(() => readFileSync(path.join(directory, 'mix.exs'), 'utf8'));

const namesIn = (directory: string, recursive = false): readonly string[] =>
  tryOrUndefined(() => readdirSync(directory, { recursive, encoding: 'utf8' })) ?? [];

export async function openMixFiles(): Promise<MixFiles> {
  const extract = await createExtractor();
  const appsPathOf = createAppsPathReader(extract);
  const appsIn = (root: string) => {
    const appsPath = appsPathOf(root, mixIn(root));
    return appsPath === undefined ? undefined : path.resolve(root, appsPath);
  };
  const childrenOf = (root: string) => {
    const apps = appsIn(root) ?? path.join(root, 'apps');
    return namesIn(apps).map((name) => path.join(apps, name));
  };
  const hasOwnTests = (project: string) =>
    namesIn(path.join(project, 'test'), true).some((name) => name.endsWith('_test.exs')) ||
    extract('mix.exs', mixIn(project) ?? '').exprs.some((e) => testLocationKeys.some((key) => valueOfPair(e, key)));
  return {
    rootOf(project) {
      const umbrella = path.resolve(project, '../..');
      return appsIn(umbrella) === path.dirname(project) ? umbrella : project;
    },
    childrenOf,
    hasTests: (root) => [...(appsIn(root) ? [] : [root]), ...childrenOf(root)].some(hasOwnTests),
  };
}
