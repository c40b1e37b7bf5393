/** Suggestions for the settings of Oban's Lifeline. */

import { type FileFacts, parentOf } from '../../../elixir/facts';
import { descendants, type Expr } from '../../../elixir/ir';
import { hasServiceKeys } from '../../../libraries/oban';
import { insertAt, replace } from '../../../lint/edits/basic';
import { suggestFix } from '../../../lint/edits/code';
import { addSettingAfter, editIn } from '../../../lint/edits/lists';
import type { Suggestion } from '../../../lint/rule';
import { insertItems } from '../../../project/additions/items';
import type { ConfigEntry, ProjectFacts } from '../../../project/project';
import { isDisabled, isSetting, type Worker } from '../analysis/oban';

/** Returns code for 1.5 times the slowest job's timeout (`slowest`, in ms), so that a job times out before it is rescued. */
function rescueAfterCode(slowest: number, asTuple = false): string {
  const minutes = Math.ceil((slowest * 1.5) / 60_000);
  if (asTuple) return `{${minutes}, :minutes}`;
  return minutes % 60 === 0 ? `:timer.hours(${minutes / 60})` : `:timer.minutes(${minutes})`;
}

/** Whether to write the key `lifeline:`. Oban raises if it meets a Lifeline in `plugins:`, which another environment may have. */
export function takesLifelineKey({ dependencies, config }: ProjectFacts): boolean {
  const listed = config.filter(isSetting('plugins')).flatMap(({ value }) => [...descendants(value)]);
  return hasServiceKeys(dependencies.get('oban')) && !listed.some((e) => e.kind === 'alias' && e.name.endsWith('Lifeline'));
}

/** Suggests adding or enabling Lifeline. `lists` are the `plugins:` settings that may apply in production. */
export function lifelineSuggestions(
  project: ProjectFacts,
  settings: readonly ConfigEntry[],
  lists: readonly ConfigEntry[],
  workers: readonly Worker[],
): readonly Suggestion[] {
  const isPro = settings.some(({ keys, value }) => keys[1] === 'engine' && value.kind === 'alias' && value.name.startsWith('Oban.Pro.'));
  // 40 minutes times 1.5 gives at least the plugin's default of one hour.
  const slowest = Math.max(40 * 60_000, ...workers.map(({ timeout }) => timeout?.milliseconds ?? 0));
  const options = `rescue_after: ${rescueAfterCode(slowest)}`;
  // With a bare module a list is no keyword list, so it would replace the plugins that it has merged with.
  const isMerged = settings.filter(isSetting('plugins')).length > 1;
  const dynamic = isMerged ? '{Oban.Pro.Plugins.DynamicLifeline, []}' : 'Oban.Pro.Plugins.DynamicLifeline';
  const plugin = isPro ? dynamic : `{Oban.Plugins.Lifeline, ${options}}`;
  const disabled = settings.filter((entry) => isSetting('lifeline')(entry) && isDisabled(entry.evaluated)).at(-1);
  if (disabled) {
    const edit = { path: disabled.path, ...replace(disabled.value.range, `[${options}]`) };
    return suggestFix({ title: 'Enable Lifeline', caveat: 'A job that runs for longer than `rescue_after` is started again.' }, edit);
  }
  const queues = settings.find(isSetting('queues'));
  const key = takesLifelineKey(project) ? `lifeline: ${isPro ? plugin : `[${options}]`}` : undefined;
  const addTo = (list: ConfigEntry) => {
    const { path, value } = list;
    if (value.kind !== 'list') return [];
    return [key ? addSettingAfter(project, list, key) : editIn(project, path, (text) => insertItems(text, value, [plugin]))];
  };
  const edits = lists.length === 0 ? [queues && addSettingAfter(project, queues, key ?? `plugins: [${plugin}]`)] : lists.flatMap(addTo);
  return suggestFix(
    isPro ? 'Add DynamicLifeline' : { title: 'Add Lifeline', caveat: 'A job that runs for longer than `rescue_after` is started again.' },
    ...edits,
  );
}

/**
 * Suggests raising `rescue_after`, whose current value is `given`. `options` is the plugin's option list, or its module name if it has no
 * options.
 */
export function laterRescueSuggestions(file: FileFacts, options: Expr, given: Expr | undefined, slowest: number): readonly Suggestion[] {
  const title = 'Raise rescue_after above the longest timeout';
  const period = rescueAfterCode(slowest, given?.kind === 'tuple');
  if (given) return suggestFix(title, replace(given.range, period));
  if (options.kind === 'list') return suggestFix(title, insertItems(file.text, options, [`rescue_after: ${period}`]));
  const isBare = options.kind === 'alias' && parentOf(file, options)?.kind === 'list';
  return isBare ? suggestFix(title, insertAt(options.range.start, '{'), insertAt(options.range.end, `, rescue_after: ${period}}`)) : [];
}
