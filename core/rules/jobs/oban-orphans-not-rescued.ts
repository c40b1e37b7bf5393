import { textOf } from '../../analysis/values/evaluation/value';
import { type FileFacts, groupBy } from '../../elixir/facts';
import { descendants, type Expr, isAlias, isAtom, stringValue } from '../../elixir/ir';
import { otherPlugins } from '../../libraries/oban';
import { compareVersions } from '../../libraries/versions';
import { coverageOf } from '../../lint/coverage';
import type { Rule } from '../../lint/rule';
import { isInProduction } from '../../project/environment';
import { type ConfigEntry, versionOf } from '../../project/project';
import type { Range } from '../../text/positions';
import { hasCrontab, isDisabled, isProduction, isSetting, moduleIn, type Worker, workersIn } from './analysis/oban';
import { withLifeline } from './edits/oban';

export default {
  id: 'oban-orphans-not-rescued',
  summary: 'Oban runs without Lifeline, so the jobs of a killed node stay `executing` forever.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { words: ['plugins', 'queues'], pattern: /\bOban\b/ },

  *check(file, { project }) {
    // Before 2.11 there is no such plugin. What a package configures is for its own development.
    if (!project || project.package || !isProduction(file.path) || compareVersions(versionOf(project, 'oban') ?? '0', '2.11') < 0) return;
    if (coverageOf(project, 'oban') === 'incompatible') return;
    const production = project.config.filter(isInProduction);
    const seen = new Set<string>();
    for (const { app, keys } of production) {
      const [name, key] = keys;
      const instance = `${app} ${name}`;
      if (key !== 'queues' || keys.length !== 2 || seen.has(instance)) continue;
      seen.add(instance);
      const settings = production.filter((other) => other.app === app && other.keys[0] === name);
      const lists = holding(settings.filter(isSetting('plugins')));
      const isEmpty = lists.every(({ value }) => value.kind === 'list' && value.items.length === 0);
      const range =
        (lists.length === 0 && name === 'Oban') || (isEmpty && settings.some(isSetting('lifeline')))
          ? queuesIn(file, settings)
          : pluginsIn(file, lists);
      if (!range) continue;
      if (!hasQueues(settings) || settings.some(neverLeads) || mayEnableLifeline(settings) || settings.some(isSetting('testing'))) continue;
      if (lists.some(mayRescue) || isRescuedByAnother(production, settings)) continue;
      if (project.code.gather([/Lifeline|"executing"/], rescuesIn).length > 0) continue;
      const workers = project.code
        .gather([/use Oban(?:\.Pro)?\.Worker/], workersIn)
        .filter((worker) => !worker.hasOneAttempt || worker.isUniqueForEver);
      if (workers.length === 0) continue;
      yield {
        range,
        ...(!workers.some((worker) => worker.isUniqueForEver) && !reliesOn(workers, settings) && { severity: 'info' as const }),
        message:
          'Orphaned Oban jobs are not rescued: if a node is killed, its jobs stay `executing` forever and are never retried. Enable `Oban.Plugins.Lifeline`.',
        suggestions: () => withLifeline(project, settings, lists, workers),
      };
    }
  },
} satisfies Rule;

/** Whether the application relies on its jobs: several kinds of them, or a unique one, do not come again by the crontab. */
function reliesOn(workers: readonly Worker[], settings: readonly ConfigEntry[]): boolean {
  const named = settings.filter(hasCrontab).flatMap(({ value }) => [...descendants(value)]);
  const lost = workers.filter(({ name }) => !named.some((e) => isAlias(e, name)));
  return lost.length > 1 || lost.some(({ isUnique }) => isUnique);
}

const mayEnableLifeline = (settings: readonly ConfigEntry[]): boolean =>
  holding(settings.filter(isSetting('lifeline'))).some(({ evaluated }) => !isDisabled(evaluated));

/** Only the leader rescues: for a node with `peer: false` another one does. */
const neverLeads = (entry: ConfigEntry): boolean => isSetting('peer')(entry) && isAtom(entry.value, 'false');

/** The list of Oban's plugins, where it stands in this file and is wholly known. */
function pluginsIn(file: FileFacts, lists: readonly ConfigEntry[]): Range | undefined {
  const list = lists.find(({ path }) => path === file.path);
  return list?.value.kind === 'list' && pluginsOf(list)?.some((plugin) => plugin.startsWith('Oban.')) ? list.value.range : undefined;
}

/** Without any plugins, the finding stands where the queues are first set. */
function queuesIn(file: FileFacts, settings: readonly ConfigEntry[]): Range | undefined {
  const first = settings.find(isSetting('queues'));
  return first?.path === file.path ? first.keyRange : undefined;
}

function hasQueues(settings: readonly ConfigEntry[]): boolean {
  return settings.some(({ keys, value }) => keys[1] === 'queues' && value.kind === 'list' && value.items.length > 0);
}

/** The settings that may hold: the last one that stands under no condition but that of the environment, and those after it. */
function holding(settings: readonly ConfigEntry[]): readonly ConfigEntry[] {
  const certain = settings.map(
    ({ conditions, environment, path }) => conditions <= (environment === 'prod' && !/prod\.exs$/.test(path) ? 1 : 0),
  );
  return settings.slice(Math.max(certain.lastIndexOf(true), 0));
}

/** The modules of a list of plugins that is wholly known. */
function pluginsOf({ evaluated: value }: ConfigEntry): readonly string[] | undefined {
  if (value.kind !== 'list' || value.open) return undefined;
  const names = value.items.map(moduleIn);
  return names.every((name) => name !== undefined) ? names : undefined;
}

function mayRescue(entry: ConfigEntry): boolean {
  return pluginsOf(entry)?.some((plugin) => !otherPlugins.test(plugin)) ?? entry.value.kind !== 'atom';
}

/** Whether another Oban with the same table has Lifeline: it frees all jobs of the table, whatever their queues. */
function isRescuedByAnother(production: readonly ConfigEntry[], settings: readonly ConfigEntry[]): boolean {
  const table = tableOf(settings);
  const instances = groupBy(production, ({ app, keys }) => `${app} ${keys[0]}`);
  return [...instances.values()].some((other) => {
    if (other[0] === settings[0] || tableOf(other) !== table) return false;
    return mayEnableLifeline(other) || holding(other.filter(isSetting('plugins'))).some(mayRescue);
  });
}

/** The repository and prefix. */
function tableOf(settings: readonly ConfigEntry[]): string {
  const values = ['repo', 'prefix'].map((name) => settings.filter(isSetting(name)).at(-1)?.evaluated);
  return values.map((value) => value && (textOf(value) ?? '?')).join(' ');
}

/** Where code names Lifeline, and may add the plugin when Oban starts, or looks for jobs that are `executing` itself. */
function rescuesIn({ path, exprs }: FileFacts): readonly Range[] {
  if (path.endsWith('.exs') || !isProduction(path)) return [];
  const isAboutJobs = exprs.some((e) => isAlias(e, 'Oban.Job'));
  const rescues = (e: Expr): boolean => (e.kind === 'alias' ? e.name.endsWith('Lifeline') : isAboutJobs && stringValue(e) === 'executing');
  return exprs.filter(rescues).map(({ range }) => range);
}
