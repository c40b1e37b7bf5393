/** Adapts the Oban recipes to the project's database and to an existing Oban setup. */
import { applyEdits, indentationAt } from '../../../core/text/positions';
import { drillPath } from '../drill/recipes';
import { findLibraryUsage } from '../in-use';
import type { InstallTarget, Recipe, RecipeFile } from '../recipe';
import { asList, keywordIn, listAt, maskLiterals, slice, withItems } from '../source';
import { instancesOf, type ObanInstance, settingsOf } from './instance';
import migration from './migration.exs';

export const obanChild = '{Oban, Application.fetch_env!(:my_app, Oban)}';

const defaultQueueEntry = 'default: 10';
const lifelinePluginEntry = '{Oban.Plugins.Lifeline, rescue_after: :timer.minutes(30)}';
const engines: Readonly<Record<string, string>> = { MySQL: 'Oban.Engines.Dolphin', SQLite: 'Oban.Engines.Lite' };

export function adaptToOban(general: Recipe, target: InstallTarget, runsJobs = true): Recipe {
  const { project, draft, starts, write } = target;
  const recipe = withDatabaseEngine(general, target);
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
  const job = /crontab: \[(.*)\]\}/.exec(write(template))?.[1];
  if (migrations.length === 0 && !hasOwnMigration)
    draft.note(
      'code',
      `No migration for Oban was found in ${project.migrationsFolder ?? 'priv/repo/migrations'}, and none was written: its rollback would drop the jobs that you may have. If the database has no \`oban_jobs\`, add a migration that calls \`Oban.Migration.up()\`.`,
    );
  if (instance) {
    draft.note('code', ...instanceNotes(instance, instances));
    if (runsJobs) extendInstance(instance, job, target);
  } else {
    const settings = block.replace(/^\s*#.*\n/gm, '').replace(/\s+/g, ' ');
    draft.note(
      'code',
      `${signs[0] ?? 'The supervision tree'} names Oban, but its setup was not found, so none was added. If Oban does not run yet, add \`${settings}\` to config.exs, \`${write('config :my_app, Oban, testing: :manual')}\` to test.exs, and \`${write(obanChild)}\` to the supervision tree.`,
      ...(runsJobs ? [`If Oban runs already, add ${missingOptions(job, '').join(', ')} to its options, or the job never runs.`] : []),
      unknownNameNote,
    );
  }
  return {
    ...recipe,
    pieces: recipe.pieces.flatMap(([path, text, what]): RecipeFile[] =>
      path.startsWith('lib/') || path === drillPath ? [[path, withInstanceCalls(instance, text), what]] : [],
    ),
    // Keep an already started Oban in the list, so that the other children are inserted after it.
    children: (recipe.children ?? []).filter((child) => child !== obanChild || starts(child)),
  };
}

function withDatabaseEngine(recipe: Recipe, { project, draft }: InstallTarget): Recipe {
  const engine = engines[project.database ?? ''];
  if (!engine) return recipe;
  const pieces = recipe.pieces.map(
    ([path, text, what]): RecipeFile => [path, text.replace('  repo:', `  engine: ${engine},\n  repo:`), what],
  );
  if (engine !== engines.MySQL) return { ...recipe, pieces };
  draft.note('code', 'On MySQL, Oban needs version 2.19 or later, and MySQL 8.4.');
  return { ...recipe, pieces, requirements: { oban: '~> 2.19', ...recipe.requirements } };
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

function extendInstance({ name = 'Oban', config, inline }: ObanInstance, job: string | undefined, target: InstallTarget): void {
  const settings = settingsOf(config, target);
  // Queue and plugin lists in code are not merged with configured ones, so extending the configuration would not work.
  const hasLists = /\b(?:queues|plugins|crontab|cron|lifeline):|:(?:queues|plugins)\b/.test(inline);
  if (settings.length > 0 && !hasLists) {
    extendSettings(target, config, job);
    return;
  }
  const present = [inline, ...settings.map(({ path, value }) => slice(maskLiterals(target.draft.read(path) ?? ''), value))].join('\n');
  const parts = missingOptions(job, present);
  if (parts.length > 0)
    target.draft.note(
      'code',
      `\`${name}\` is started with options that are not in the configuration. Add ${parts.join(', ')} there, or ${parts.length === 1 && parts[0]?.includes(lifelinePluginEntry) ? 'the job of a node that dies stays `executing`' : 'the job never runs'}.`,
    );
}

/** Lists whichever of the queue, Lifeline and the cron entry are missing from `options`. */
function missingOptions(job: string | undefined, options: string): readonly string[] {
  const worker = /, ([A-Z][\w.]*)/.exec(job ?? '')?.[1];
  return [
    ...(/\bqueues:[\s\S]*\bdefault:/.test(options) ? [] : [`the queue \`${defaultQueueEntry}\``]),
    ...(/Lifeline\b|\blifeline:/.test(options) ? [] : [`the plugin \`${lifelinePluginEntry}\``]),
    ...(worker === undefined || options.split(/[^\w.]+/).includes(worker) ? [] : [`the cron entry \`${job}\``]),
  ];
}

/** Adds the queue, Lifeline and the cron entry. Pruner is left out: it would delete the project's finished jobs. */
function extendSettings(target: InstallTarget, config: ObanInstance['config'], job: string | undefined): void {
  const { draft, write } = target;
  const has = (pattern: RegExp) =>
    settingsOf(config, target).some(({ path, value }) => pattern.test(slice(maskLiterals(draft.read(path) ?? ''), value)));
  if (!has(/\bqueues:\s*\[[^\]]*\bdefault:|\bqueues:[\s\S]*\bdefault:\s*[\d[]/))
    addToOptionList(target, config, 'queues', defaultQueueEntry, 'the job never runs');
  if (!has(/Lifeline\b|\blifeline:/))
    addToOptionList(target, config, 'plugins', lifelinePluginEntry, 'the job of a node that dies stays `executing`');
  if (job === undefined || has(new RegExp(`${write('MyApp.Thing').replaceAll('.', '\\.')}(?![\\w.])`))) return;
  const harm = 'it is never scheduled';
  if (has(/\bcrontab:/)) addToOptionList(target, config, 'crontab', job, harm);
  else if (has(/Cron\b|\bcron:/)) draft.note('code', `Add \`${job}\` to the crontab of Oban, or ${harm}.`);
  else addToOptionList(target, config, 'plugins', `{Oban.Plugins.Cron, crontab: [${job}]}`, harm);
}

/**
 * Adds an entry to the `key:` list in each non-test Oban setting, since a later list may replace an earlier one. Creates the list if there
 * is none.
 */
function addToOptionList(target: InstallTarget, config: ObanInstance['config'], key: string, entry: string, harm: string): void {
  const { draft } = target;
  const what = 'Extends the settings of Oban.';
  const byHand = (path: string) => draft.note('code', `Add \`${entry}\` to \`${key}:\` of Oban in ${path}, or ${harm}.`);
  let isSet = false;
  // Edit in reverse order, so that the remaining offsets stay valid.
  for (const { path, options, value } of [...settingsOf(config, target)].reverse()) {
    const text = draft.read(path) ?? '';
    const code = maskLiterals(text);
    const nested = key === 'crontab' ? /\bcrontab:\s*/.exec(slice(code, value)) : null;
    const own = keywordIn(code, options, key);
    if (!own && !nested) continue;
    isSet = true;
    const list = nested ? listAt(code, value.start + nested.index + nested[0].length) : own && asList(code, own);
    if (list) draft.edit(path, withItems(text, list, [entry]), what);
    else byHand(path);
  }
  const [first] = settingsOf(config, target);
  if (isSet || !first) return;
  const last = first.options.at(-1);
  if (!last) return void byHand(first.path);
  const text = draft.read(first.path) ?? '';
  const startsLine = text.slice(0, last.start).endsWith(`\n${indentationAt(text, last.start)}`);
  const indentation = `\n${indentationAt(text, last.start)}${startsLine ? '' : '  '}`;
  const broken = startsLine
    ? []
    : first.options.map(({ start }) => ({ range: { start: text.slice(0, start).trimEnd().length, end: start }, newText: indentation }));
  const added = { range: { start: last.end, end: last.end }, newText: `,${indentation}${key}: [${entry}]` };
  draft.edit(first.path, applyEdits(text, [...broken, added]), what);
}
