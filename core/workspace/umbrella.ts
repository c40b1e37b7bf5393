import type { Extract } from '../elixir/extract';
import { readMix } from '../project/mix';

/**
 * Returns a function that gives the `apps_path` of the `mix.exs` in a folder, from its text. It is undefined for any other project than an
 * umbrella. A file with a syntax error keeps its last path, so that typing in it does not take the umbrella apart.
 */
export function createAppsPathReader(extract: Extract): (folder: string, mix: string | undefined) => string | undefined {
  const known = new Map<string, { readonly mix: string; readonly path: string | undefined }>();
  return (folder, mix) => {
    if (!mix?.includes('apps_path')) return undefined;
    const last = known.get(folder);
    if (last?.mix === mix) return last.path;
    const file = extract('mix.exs', mix);
    const path = (file.broken && last?.path) || readMix(file)?.appsPath?.replace(/^\.\/|\/$/g, '');
    known.set(folder, { mix, path });
    return path;
  };
}
