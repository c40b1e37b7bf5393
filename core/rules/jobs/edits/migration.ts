/** Suggests re-enabling the migration lock: Ecto's default lock, or a Postgres advisory lock if an index may be built concurrently. */

import type { FileFacts } from '../../../elixir/facts';
import { isAlias, isAtom, keywordValue, labelOf } from '../../../elixir/ir';
import { suggestFix } from '../../../lint/edits/code';
import { addConfigAfter, addSettingAfter, editIn, removeLines } from '../../../lint/edits/lists';
import type { SuggestedEdit, Suggestion } from '../../../lint/rule';
import { isDependencyOlderThan, type ProjectFacts } from '../../../project/project';
import type { Place } from '../../../text/positions';

function writableReposIn({ modules }: FileFacts) {
  return modules.flatMap(({ name, uses }) => {
    const options = uses.find(({ module }) => module === 'Ecto.Repo')?.options;
    if (!options || isAtom(keywordValue(options, 'read_only'), 'true')) return [];
    const [app, adapter] = [keywordValue(options, 'otp_app'), keywordValue(options, 'adapter')];
    return { name, app: app?.kind === 'atom' ? app.value : undefined, isPostgres: isAlias(adapter, 'Ecto.Adapters.Postgres') };
  });
}

const disabledLocksIn = ({ path, exprs }: FileFacts): readonly Place[] =>
  exprs.flatMap((e) =>
    e.kind === 'attribute-write' && e.name === 'disable_migration_lock' && isAtom(e.value, 'true') ? { path, range: e.range } : [],
  );

export function migrationLockSuggestions(project: ProjectFacts): readonly Suggestion[] {
  const disabled = project.code.gather(['@disable_migration_lock'], disabledLocksIn);
  const removals = disabled.map(({ path, range }) => editIn(project, path, (text) => removeLines(text, range)));
  if (!disabled.some(({ path }) => project.code.factsAt(path)?.exprs.some((e) => /concurrent/i.test(labelOf(e)))))
    return suggestFix({ title: 'Remove @disable_migration_lock', caveat: 'Check that no index is built concurrently.' }, ...removals);
  const repos = project.code.gather(['Ecto.Repo'], writableReposIn);
  // The advisory lock setting would also apply to any other databases migrated through a dynamic repo.
  const migratesOthers = project.code.filesWith(['dynamic_repo', 'Migrator']).length > 0;
  if (repos.length === 0 || migratesOthers || isDependencyOlderThan(project, 'ecto_sql', '3.9')) return [];
  const settings = repos.map(({ name, app, isPostgres }) => (isPostgres && app ? advisoryLockSettingEdit(project, app, name) : undefined));
  return suggestFix('Migrate under an advisory lock', ...settings, ...removals);
}

/**
 * Sets the advisory lock for all environments: under Ecto's default lock, a concurrent index without `@disable_migration_lock` would hang.
 */
function advisoryLockSettingEdit(project: ProjectFacts, app: string, repo: string): SuggestedEdit | undefined {
  const settings = project.config.filter(({ keys }) => keys.length === 2 && keys[0] === repo);
  // Keep an existing lock setting. Session-level locks do not work behind a transaction pooler (`prepare: :unnamed`).
  if (settings.some(({ keys, value }) => keys[1] === 'migration_lock' || (keys[1] === 'prepare' && isAtom(value, 'unnamed'))))
    return undefined;
  const everywhere = project.config.filter(({ path, conditions }) => path === 'config/config.exs' && conditions === 0);
  const own = settings.filter((entry) => everywhere.includes(entry)).at(-1);
  const near = everywhere.find(({ keys }) => keys[0] === 'ecto_repos') ?? everywhere[0];
  const lock = 'migration_lock: :pg_advisory_lock';
  return own ? addSettingAfter(project, own, lock) : near && addConfigAfter(project, near, `config :${app}, ${repo}, ${lock}`);
}
