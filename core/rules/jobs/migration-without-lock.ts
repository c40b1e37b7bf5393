import { roleOf } from '../../analysis/sources/file-role';
import { constantOf } from '../../analysis/values/evaluation/evaluate';
import { callsTo, type FileFacts, moduleOf } from '../../elixir/facts';
import { type Call, isAtom } from '../../elixir/ir';
import type { Context, RelatedPlace, Rule } from '../../lint/rule';
import { childrenIn } from '../../project/children';
import { clusterEvidenceOf, runsMultipleInstances } from '../../project/evidence';
import type { ProjectFacts } from '../../project/project';
import { startCallbackOf } from '../../project/usage/startup';
import type { Place } from '../../text/positions';
import { migrationsRunBy } from './analysis/migration-sources';

export default {
  id: 'migration-without-lock',
  summary: 'A migration disables its lock, so instances that start together can run it concurrently.',
  category: 'consistency',
  severity: 'warning',
  onlyInCluster: true,
  whyNoEdit: 'The files do not show how long a migration takes, and so whether a boot can wait for it.',
  triggers: { words: ['Migrator'] },

  *check(file, context) {
    const { project } = context;
    if (!project || roleOf(file.path) !== 'production') return;
    const child = childrenIn(file).find(({ module }) => module === 'Ecto.Migrator');
    const runs = callsTo(file, ['Ecto.Migrator.run']).filter(({ args }) => !args.some((arg) => isAtom(arg, 'down')));
    const { run, unlocked } =
      (child ? [undefined] : runs).map((run) => ({ run, unlocked: newestWithoutLock(file, run, project) })).find((each) => each.unlocked) ??
      {};
    if (!unlocked) return;
    const start = !child && run && startupEvidenceOf(file, run, context);
    const isAtStart = child !== undefined || start !== undefined;
    if (!isAtStart && (project.migrations.once || clusterEvidenceOf(project) !== 'signs')) return;
    const repo = constantOf(file, run?.args[0]);
    const locks = project.code.filesWith(['advisory_lock', /migration_lock|Ecto\.Migrator/]);
    const settings = project.config.filter(({ value }) => isAtom(value, 'pg_advisory_lock'));
    const isOfOtherRepo = repo !== undefined && settings.length > 0 && settings.every(({ keys }) => keys[0] !== repo);
    if (locks.some(({ path }) => !isOfOtherRepo || roleOf(path) !== 'setting')) return;
    yield {
      range: child?.range ?? (run as Call).callee,
      message: isAtStart
        ? 'Migration without a lock: two starting instances can both run it. Remove `@disable_migration_lock`; give the Repo `migration_lock: :pg_advisory_lock`.'
        : 'Migration without a lock: two instances can run it at once. Remove `@disable_migration_lock`; give the Repo `migration_lock: :pg_advisory_lock`.',
      ...(!(isAtStart && runsMultipleInstances(project) && locks.length === 0) && { severity: 'info' }),
      related: [...(start ? [start] : []), { message: 'This migration has `@disable_migration_lock true`.', ...unlocked }],
    };
  },
} satisfies Rule;

/** Returns the newest migration that disables the lock. Older ones have probably been run everywhere already. */
function newestWithoutLock(file: FileFacts, run: Call | undefined, project: ProjectFacts): Place | undefined {
  const { code } = project;
  const unlocked = code.filesWith(['@disable_migration_lock true']);
  const newest = unlocked.length > 0 ? unlocked.filter(migrationsRunBy(file, run, project)).at(-1) : undefined;
  const [first] = newest?.functions ?? [];
  return first && { path: first.path, range: first.places.name };
}

/** Finds evidence that every instance runs migrations at startup. */
function startupEvidenceOf(file: FileFacts, run: Call, context: Context): RelatedPlace | undefined {
  const { project } = context;
  const callback = startCallbackOf(file, run, context);
  if (callback) return { message: 'This runs when an instance starts.', path: callback.path, range: callback.places.name };
  const [child] = project?.children.get(moduleOf(file, run)?.name ?? '') ?? [];
  if (child) return { message: 'Every instance starts this child.', ...child };
  const [command] = project?.migrations.atStart ?? [];
  return command && { message: 'This command migrates before it starts the node.', ...command };
}
