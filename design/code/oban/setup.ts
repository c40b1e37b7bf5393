/** Adapts the Oban recipes to the project's database and to an existing Oban setup. */

import { drillPath } from '../drill/recipes';
import { findLibraryUsage } from '../in-use';
import { type InstallTarget, type Recipe, type RecipeFile, withEachTemplate } from '../recipe';
import { onOneLine } from '../text';
import { asServiceKeys, extendInstance, missingNeeds, requirementsText, takesServiceKeys, timeZoneText } from './extend';
import { instancesOf, type ObanInstance, settingsOf } from './instance';
import migration from './migration.exs';

export const obanChild = '{Oban, Application.fetch_env!(:my_app, Oban)}';

const engines: Readonly<Record<string, string>> = { MySQL: 'Oban.Engines.Dolphin', SQLite: 'Oban.Engines.Lite' };

export function adaptToOban(general: Recipe, target: InstallTarget, runsJobs = true): Recipe {
  const { project, draft, starts, write } = target;
  const recipe = withDatabaseEngine(takesServiceKeys(target) ? withEachTemplate(general, withServiceKeys) : general, target);
  const template = recipe.pieces.find(([path]) => path === 'config/config.exs')?.[1] ?? '';
  const block = write(template.slice(template.indexOf('config :'))).trim();
  const instances = instancesOf(target);
  const { listed, configured, migrations, hasOwnMigration } = findLibraryUsage('oban', migration, target);
  // Oban does nothing until it is set up, so an entry in mix.exs alone does not count as use: the dependency was probably just added.
  const signs = [...migrations, ...configured, ...listed.filter((path) => path !== 'mix.exs')];
  if (signs.length + instances.length === 0 && !starts(obanChild) && !hasOwnMigration) return recipe;

  // Recognize the output of an earlier run and complete it, since that run's edits may not have been applied.
  const isOwn = ({ config, name }: ObanInstance) =>
    name === 'Oban' && config?.key === 'Oban' && settingsOf(config, target).every(({ path }) => draft.read(path)?.includes(`${block}\n`));
  const isOwnSetup =
    instances.length > 0 ? instances.every(isOwn) : !starts(obanChild) && configured.every((path) => path.endsWith('/test.exs'));
  if (hasOwnMigration && migrations.length === 0 && isOwnSetup)
    return { ...recipe, pieces: recipe.pieces.filter(([path]) => !path.includes('/migrations/')) };

  const [instance] = instances;
  const job = /crontab: \[(.*)\][\]}]/.exec(write(template))?.[1];
  if (migrations.length === 0 && !hasOwnMigration)
    draft.note(
      'code',
      `No migration for Oban was found in ${project.migrationsFolder ?? 'priv/repo/migrations'}, and none was written: its rollback would drop the jobs that you may have. If the database has no \`oban_jobs\`, add a migration that calls \`Oban.Migration.up()\`.`,
    );
  if (instance) {
    draft.note('code', ...instanceNotes(instance, instances));
    if (runsJobs) extendInstance(instance, job, target);
  } else {
    const settings = onOneLine(block);
    draft.note(
      'code',
      `${signs[0] ?? 'The supervision tree'} names Oban, but its setup was not found, so none was added. If Oban does not run yet, add \`${settings}\` to config.exs, \`${write('config :my_app, Oban, testing: :manual')}\` to test.exs, and \`${write(obanChild)}\` to the supervision tree.`,
      ...(runsJobs ? [`If Oban runs already, its options were not read. ${requirementsText(missingNeeds(job, []), job)}`] : []),
      unknownNameNote,
    );
  }
  return {
    ...recipe,
    schedules: (recipe.schedules ?? []).map(([code, note]) => [
      code,
      instance ? note.replace('UTC', timeZoneText(instance, target)) : note,
    ]),
    pieces: recipe.pieces.flatMap(([path, text, what]): RecipeFile[] =>
      path.startsWith('lib/') || path === drillPath ? [[path, withInstanceCalls(instance, text), what]] : [],
    ),
    // Keep an already started Oban in the list, so that the other children are inserted after it.
    children: (recipe.children ?? []).filter((child) => child !== obanChild || starts(child)),
  };
}

/** Moves the entries of `plugins:` to keys of their own. */
const withServiceKeys = (template: string): string =>
  template.replace(/^ {2}plugins: \[\n([\s\S]*)\n {2}\]/m, (_, entries: string) => asServiceKeys(entries).replace(/^ {2}/gm, ''));

function withDatabaseEngine(recipe: Recipe, { project, draft }: InstallTarget): Recipe {
  const engine = engines[project.database ?? ''];
  if (!engine) return recipe;
  const adapted = withEachTemplate(recipe, (text) => text.replace('  repo:', `  engine: ${engine},\n  repo:`));
  if (engine !== engines.MySQL) return adapted;
  draft.note('code', 'On MySQL, Oban needs version 2.19 or later, and MySQL 8.4.');
  return { ...adapted, requirements: { oban: '~> 2.19', ...recipe.requirements } };
}

const unknownNameNote =
  'The code calls the instance named `Oban`. If yours has a `name:` or a module with `use Oban`, pass that name as the first argument of `Oban.insert`, `Oban.insert_all` or `Oban.Peer.leader?`.';

function instanceNotes({ name, isStarted }: ObanInstance, all: readonly ObanInstance[]): readonly string[] {
  const others = new Set(all.flatMap((one) => (one.name === undefined || one.name === name ? [] : [`\`${one.name}\``])));
  return [
    ...(name === undefined ? [unknownNameNote] : []),
    ...(name !== undefined && others.size > 0 ? [`The code uses the Oban instance \`${name}\`, not ${[...others].join(' or ')}.`] : []),
    ...(isStarted ? [] : [`\`${name ?? 'Oban'}\` is set up, but was not found in the supervision tree. Make sure that it starts.`]),
  ];
}

/** Rewrites the template's `Oban` calls to target the given instance. */
function withInstanceCalls(instance: ObanInstance | undefined, template: string): string {
  const { name = 'Oban', isFacade = false } = instance ?? {};
  if (name === 'Oban') return template;
  return template
    .replace(/\bOban\.(insert(?:_all)?)\(/g, isFacade ? `${name}.$1(` : `Oban.$1(${name}, `)
    .replace('Oban.Peer.leader?()', `Oban.Peer.leader?(${name})`);
}
