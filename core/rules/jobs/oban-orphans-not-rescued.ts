import { textOf } from '../../analysis/values/evaluation/value';
import { isLogged } from '../../analysis/values/logging';
import { ancestorsOf, collect, enclosing, type FileFacts, groupBy, parentOf } from '../../elixir/facts';
import { calledName, children, descendants, type Expr, isAlias, isAtom, labelOf, stringValue } from '../../elixir/ir';
import { otherPlugins } from '../../libraries/oban';
import { compareVersions } from '../../libraries/versions';
import { coverageOf } from '../../lint/coverage';
import type { Rule } from '../../lint/rule';
import { isUnconditional, productionSettingsOf } from '../../project/config';
import { isApplication } from '../../project/evidence';
import { relatedLocation } from '../../project/formation/problem';
import { type ConfigEntry, type ProjectFacts, versionOf } from '../../project/project';
import type { Place, Range } from '../../text/positions';
import { hasCrontab, isDisabled, isProductionPath, isSetting, moduleOfSetting, type Worker, workersIn } from './analysis/oban';
import { lifelineSuggestions, takesLifelineKey } from './edits/oban';

export default {
  id: 'oban-orphans-not-rescued',
  summary: 'Oban runs without Lifeline, so the jobs of a killed node stay `executing` forever.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit adds Lifeline only to settings that are written out as keyword lists.',
  triggers: { words: ['plugins', 'queues'], pattern: /\bOban\b/ },

  *check(file, { project }) {
    // Skip Oban before 2.11, which has no Lifeline, and packages, whose config only applies to their own development.
    if (!project || !isProductionPath(file.path) || compareVersions(versionOf(project, 'oban') ?? '0', '2.11') < 0) return;
    if (coverageOf(project, 'oban') === 'incompatible' || project.package) return;
    const production = productionSettingsOf(project.config);
    const instances = [...groupBy(production, ({ app, keys }) => `${app} ${keys[0]}`).values()];
    for (const settings of instances.filter((each) => each.some(isSetting('queues')))) {
      const lists = lastSettings(settings.filter(isSetting('plugins')));
      const isEmpty = lists.every(({ value }) => value.kind === 'list' && value.items.length === 0);
      const isOban = settings[0]?.keys[0] === 'Oban' || settings.some(isSetting('lifeline'));
      const range = isEmpty && isOban ? queuesKeyRange(file, settings) : pluginListRange(file, lists, isOban);
      const queues = settings.filter((entry) => isSetting('queues')(entry) && !isDisabledOrEmpty(entry));
      if (!range || queues.length === 0 || mayHaveLifeline(settings)) continue;
      const workers = project.code
        .gather([/use Oban(?:\.Pro)?\.Worker/], workersIn)
        .filter((worker) => !worker.hasOneAttempt || worker.isUniqueForEver);
      if (workers.length === 0) continue;
      const rescues = project.code.gather([/Lifeline|["']executing["']/, /Oban|oban_jobs/], rescuesIn);
      const isUnknown = (plugin: string): boolean => !otherPlugins.test(plugin) && !project.code.defines(plugin);
      const hasUnknownPlugin = settings.filter(isSetting('plugins')).some((list) => pluginsOf(list)?.some(isUnknown));
      const isInDoubt = rescues.length > 0 || hasUnknownPlugin || !queues.some(({ value }) => value.kind === 'list');
      const matters = workers.some((worker) => worker.isUniqueForEver) || lostJobsMatter(workers, settings);
      const rescuer = instances.find((other) => jobTableIdOf(other) === jobTableIdOf(settings) && mayHaveLifeline(other));
      yield {
        range,
        ...((isInDoubt || !matters) && { severity: 'info' as const }),
        silencedBy: [
          ...relatedLocation(isNeverStarted(project) ? queues[0] : undefined, 'The application never starts Oban.'),
          ...relatedLocation(settingOnAllNodes(settings, 'testing', ['manual', 'inline']), 'In testing mode, Oban runs no queues.'),
          ...relatedLocation(
            settingOnAllNodes(settings, 'peer', ['false']),
            'This instance never leads, and only the leader rescues jobs.',
          ),
          ...relatedLocation(rescuer?.[0], 'This instance may have Lifeline, and uses the same table.'),
          ...relatedLocation(rescues.filter(({ isCertain }) => isCertain)[0], 'The project rescues jobs itself.'),
        ][0],
        message: `Orphaned Oban jobs are not rescued: if a node is killed, its jobs stay \`executing\` forever and are never retried. Enable \`${takesLifelineKey(project) ? 'lifeline:' : 'Oban.Plugins.Lifeline'}\`.`,
        suggestions: () => lifelineSuggestions(project, settings, lists, workers),
      };
    }
  },
} satisfies Rule;

/**
 * Whether several workers, or one unique worker, are missing from the crontab. Cron workers do not count, as their jobs are enqueued again
 * anyway.
 */
function lostJobsMatter(workers: readonly Worker[], settings: readonly ConfigEntry[]): boolean {
  const named = settings.filter(hasCrontab).flatMap(({ value }) => [...descendants(value)]);
  const lost = workers.filter(({ name }) => !named.some((e) => isAlias(e, name)));
  return lost.length > 1 || lost.some(({ isUnique }) => isUnique);
}

const isDisabledOrEmpty = ({ value, evaluated }: ConfigEntry): boolean =>
  isDisabled(evaluated) || (value.kind === 'list' && value.items.length === 0);

const mayHaveLifeline = (settings: readonly ConfigEntry[]): boolean =>
  settings.filter(isSetting('lifeline')).some(({ evaluated }) => !isDisabled(evaluated)) ||
  settings.filter(isSetting('plugins')).some((list) => pluginsOf(list)?.some(mayRescue) ?? list.value.kind !== 'atom');

/** Whether the plugin may rescue jobs. An unknown `Oban.` plugin counts, as it may be Lifeline's successor. */
const mayRescue = (plugin: string): boolean => /^Oban\.|Lifeline$/.test(plugin) && !otherPlugins.test(plugin);

/** Returns the setting `key` if it is one of `atoms` on every node. A conditional setting alone may apply to only one node role. */
function settingOnAllNodes(settings: readonly ConfigEntry[], key: string, atoms: readonly string[]): ConfigEntry | undefined {
  const entries = settings.filter(isSetting(key));
  return entries.every(({ value }) => atoms.some((atom) => isAtom(value, atom))) ? entries.find(isUnconditional) : undefined;
}

const isNeverStarted = (project: ProjectFacts): boolean =>
  isApplication(project) &&
  project.children.size > 0 &&
  !project.children.has('Oban') &&
  !project.code.filesWith([/[{(]\s*Oban,|use Oban,|Oban\.(?:start_link|child_spec)/]).some(({ path }) => isProductionPath(path));

/** Returns the range of Oban's plugin list, if it is in this file and all its plugins are known. */
function pluginListRange(file: FileFacts, lists: readonly ConfigEntry[], isOban: boolean): Range | undefined {
  const list = lists.find((entry) => entry.path === file.path && !isDisabledOrEmpty(entry));
  return list?.value.kind === 'list' && pluginsOf(list)?.some((each) => isOban || each.startsWith('Oban.')) ? list.value.range : undefined;
}

/** Returns the range of the first `queues:` key if it is in this file. The finding goes there when there are no plugins. */
function queuesKeyRange(file: FileFacts, settings: readonly ConfigEntry[]): Range | undefined {
  const first = settings.find(isSetting('queues'));
  return first?.path === file.path ? first.keyRange : undefined;
}

/** Returns the last unconditional setting and all later ones. Earlier keyword lists merge into these, so they need no finding or edit. */
const lastSettings = (settings: readonly ConfigEntry[]): readonly ConfigEntry[] =>
  settings.slice(Math.max(settings.map(isUnconditional).lastIndexOf(true), 0));

/** Returns the modules in a plugin list, or undefined if any is unknown. */
function pluginsOf({ evaluated: value }: ConfigEntry): readonly string[] | undefined {
  if (value.kind !== 'list' || value.open) return undefined;
  const names = value.items.map(moduleOfSetting);
  return names.every((name) => name !== undefined) ? names : undefined;
}

/** Identifies an instance's job table by its repo and prefix. */
function jobTableIdOf(settings: readonly ConfigEntry[]): string {
  const values = ['repo', 'prefix'].map((name) => settings.filter(isSetting(name)).at(-1)?.evaluated);
  return values.map((value) => value && (textOf(value) ?? '?')).join(' ');
}

/**
 * Finds code that may rescue jobs. `isCertain` is true if it names Lifeline, or if it selects `executing` jobs and the file also has an
 * update. A selection or an update alone leaves `isCertain` false.
 */
function rescuesIn(file: FileFacts): readonly (Place & { readonly isCertain: boolean })[] {
  const { path, exprs } = file;
  if (path.endsWith('.exs') || !isProductionPath(path)) return [];
  const inSql = exprs.find((e) => rescueSql.test(sqlOf(file, e)) && !isLogged(file, e) && enclosing(file, e, 'call')?.name !== 'raise');
  if (inSql) return [{ path, range: inSql.range, isCertain: true }];
  const isAboutJobs = exprs.some((e) => isAlias(e, 'Oban.Job') || stringValue(e) === 'oban_jobs');
  const updates = exprs.some((e) => e.kind === 'call' && /Repo\.update|^Oban\.retry_/.test(calledName(e)));
  return collect(exprs, (e) => {
    if (e.kind === 'alias' && e.name.endsWith('Lifeline')) return { path, range: e.range, isCertain: true };
    if (!isAboutJobs || stringValue(e) !== 'executing') return [];
    const isIn = (calls: RegExp): boolean => [...ancestorsOf(file, e)].some((above) => above.kind === 'call' && calls.test(above.name));
    const isAmongStates = parentOf(file, e)?.kind === 'list' && !isIn(/^update_all$/);
    const selects = isIn(/^(?:from|where)$/) && !isIn(/^(?:aggregate|exists\?|one!?)$/) && !isAmongStates;
    return selects || updates ? { path, range: e.range, isCertain: selects && updates } : [];
  });
}

const rescueSql = /\bupdate\s+\S{0,40}oban_jobs\b[^;]{0,600}'executing'/i;

/** Returns the content of a string, or of a whole chain of `<>`, without SQL comments. */
function sqlOf(file: FileFacts, e: Expr): string {
  const isJoin = (part: Expr | undefined): boolean => part?.kind === 'binary' && part.operator === '<>';
  const joined = (part: Expr): string => (isJoin(part) ? children(part).map(joined).join('') : labelOf(part));
  return isJoin(parentOf(file, e)) ? '' : joined(e).replace(/--.*/g, '');
}
