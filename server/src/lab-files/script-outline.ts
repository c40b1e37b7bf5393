/** What the editor, which has no parser, needs to know of a `mix.exs` or a config file. The file is parsed, never run. */
import { type FileFacts, parentOf } from '../../../core/elixir/facts';
import { children, type Expr, isAtom, isEmptyList } from '../../../core/elixir/ir';
import { needsIgnoreFilter, readMix } from '../../../core/project/mix';
import type { ScriptOutline } from '../../../core/workspace/protocol';

export function outlineOf(file: FileFacts): ScriptOutline | null {
  if (file.broken) return null;
  const { appsPath, configPath, dependencies = [] } = readMix(file) ?? {};
  // The value follows the key both in `ecto_repos: []` and in `config :shop, :ecto_repos, []`.
  const listsRepos = (e: Expr) => isAtom(e, 'ecto_repos') && !children(parentOf(file, e) ?? e).some(isEmptyList);
  return {
    appsPath,
    configPath,
    dependencies: dependencies.map(({ name }) => name),
    startsApplication: file.exprs.some((e) => isAtom(e, 'mod')),
    namesRepo: file.exprs.some((e) => listsRepos(e) || (e.kind === 'alias' && e.name.split('.').some((part) => part.endsWith('Repo')))),
    unignored: (['race', 'drill'] as const).filter((kind) => needsIgnoreFilter(file, kind)),
  };
}
