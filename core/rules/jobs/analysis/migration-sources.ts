/** Determines which migrations a call of `Ecto.Migrator.run` runs: a repo's, a directory's, or a list of modules. */

import { compositionOf } from '../../../analysis/calls/value-composition';
import { lastPart } from '../../../analysis/sources/project-sources';
import type { FileSummary } from '../../../analysis/summaries/summary';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { snakeCaseOf } from '../../../analysis/values/name-words';
import { type FileFacts, moduleOf } from '../../../elixir/facts';
import type { Call } from '../../../elixir/ir';
import { compositionInProject } from '../../../project/child-arguments';
import type { ProjectFacts } from '../../../project/project';

type MigrationFilter = (migration: FileSummary) => boolean;

const isScript: MigrationFilter = ({ path }) => path.endsWith('.exs');

const foldersOf = (path: string): readonly string[] => path.split('/').slice(0, -1);

/** Returns a predicate for the migrations that `run` may run. An undefined `run` means the `Ecto.Migrator` child process. */
export function migrationsRunBy(file: FileFacts, run: Call | undefined, project: ProjectFacts): MigrationFilter {
  const [repo, source] = run?.args ?? [];
  if (!run || !source || run.args.length < 4) return repoMigrationFilter(constantOf(file, repo), project);
  const { calls, modules, texts } = compositionInProject(project, moduleOf(file, run)?.name, compositionOf(file, [source]));
  const listed = modules.filter((module) =>
    project.code.functionsOf(module).some(({ name, arity }) => arity === 0 && /^(?:change|up)$/.test(name)),
  );
  if (listed.length > 0) return (migration) => migration.modules.some(({ name }) => listed.includes(name));
  const named = new Set(texts.flatMap((text) => text.split('/')));
  const isNamed = ({ path }: FileSummary): boolean => named.has(foldersOf(path).at(-1) ?? '');
  if (named.size > 0 && project.code.filesWith(['Ecto.Migration']).some(isNamed)) return (each) => isScript(each) && isNamed(each);
  return named.size === 0 && calls.includes('Ecto.Migrator.migrations_path')
    ? repoMigrationFilter(constantOf(file, repo), project)
    : isScript;
}

/** A repo's migrations are in `priv/NAME/migrations`, where NAME is the last part of its module name unless `priv:` is set. */
function repoMigrationFilter(repo: string | undefined, { code, config }: ProjectFacts): MigrationFilter {
  const folderOf = (module: string): string => snakeCaseOf(lastPart(module));
  const isKnown = repo !== undefined && !config.some(({ keys }) => keys[0] === repo && keys[1] === 'priv');
  const modules = isKnown ? code.filesWith(['Ecto.Repo']).flatMap((file) => file.modules) : [];
  const others = modules
    .filter(({ uses }) => uses.some(({ module }) => module === 'Ecto.Repo'))
    .map(({ name }) => folderOf(name))
    .filter((folder) => folder !== folderOf(repo ?? ''));
  return (migration) =>
    isScript(migration) &&
    foldersOf(migration.path).includes('migrations') &&
    !others.some((folder) => migration.path.includes(`priv/${folder}/migrations/`));
}
