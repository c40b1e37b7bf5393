/** Suggestions for the settings and jobs of Oban. */

import { type FileFacts, parentOf } from '../../../elixir/facts';
import { type Call, type Expr, keywordPair } from '../../../elixir/ir';
import { appendArgument, insertAt, replace } from '../../../lint/edits/basic';
import { codeOf, replaceCode } from '../../../lint/edits/code';
import { addItems, addSettingAfter, editIn, suggestionOf } from '../../../lint/edits/lists';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { type ConfigEntry, isBefore, type ProjectFacts } from '../../../project/project';
import { isDisabled, isSetting, type Worker } from '../analysis/oban';

/** Half as long again as the slowest job may take, so that it has timed out by then. */
function rescueAfter(slowest: number, asTuple = false): string {
  const minutes = Math.ceil((slowest * 1.5) / 60_000);
  if (asTuple) return `{${tabStop(`${minutes}`)}, :minutes}`;
  return minutes % 60 === 0 ? `:timer.hours(${tabStop(`${minutes / 60}`)})` : `:timer.minutes(${tabStop(`${minutes}`)})`;
}

/** `lists` are the `plugins:` that production may have. */
export function withLifeline(
  file: FileFacts,
  project: ProjectFacts,
  settings: readonly ConfigEntry[],
  lists: readonly ConfigEntry[],
  workers: readonly Worker[],
): readonly Suggestion[] {
  const isPro = settings.some(({ keys, value }) => keys[1] === 'engine' && value.kind === 'alias' && value.name.startsWith('Oban.Pro.'));
  // At least the plugin's own default of an hour.
  const slowest = Math.max(40 * 60_000, ...workers.map(({ timeout }) => timeout?.milliseconds ?? 0));
  const plugin = isPro ? 'Oban.Pro.Plugins.DynamicLifeline' : `{Oban.Plugins.Lifeline, rescue_after: ${rescueAfter(slowest)}}`;
  const disabled = settings.filter((entry) => isSetting('lifeline')(entry) && isDisabled(entry.evaluated)).at(-1);
  if (disabled) {
    const edit = { path: disabled.path, ...replace(disabled.value.range, `[rescue_after: ${rescueAfter(slowest)}]`) };
    return suggestionOf({ title: 'Enable Lifeline', caveat: 'Set `rescue_after` above your longest job.' }, [edit], file.path);
  }
  const queues = settings.find(isSetting('queues'));
  const edits =
    lists.length === 0
      ? [queues && addSettingAfter(project, queues, `plugins: [${plugin}]`)]
      : lists.flatMap(({ path, value }) =>
          value.kind === 'list' ? [editIn(project, path, (text) => addItems(text, value, [plugin]))] : [],
        );
  return suggestionOf(
    isPro ? 'Add DynamicLifeline' : { title: 'Add Lifeline', caveat: 'Set `rescue_after` above your longest job.' },
    edits,
    file.path,
  );
}

/** `given` is the value of `rescue_after`; `options` are the plugin's, or its name where it has none. */
export function withLaterRescue(file: FileFacts, options: Expr, given: Expr | undefined, slowest: number): readonly Suggestion[] {
  const title = 'Raise rescue_after above the longest timeout';
  const period = rescueAfter(slowest, given?.kind === 'tuple');
  if (given) return suggestionOf(title, [replace(given.range, period)]);
  if (options.kind === 'list') return suggestionOf(title, [addItems(file.text, options, [`rescue_after: ${period}`])]);
  const isBare = options.kind === 'alias' && parentOf(file, options)?.kind === 'list';
  return suggestionOf(title, isBare ? [insertAt(options.range.start, '{'), insertAt(options.range.end, `, rescue_after: ${period}}`)] : []);
}

/** `job` is the call of the worker's `new`. A job that inserts its successor must be unique for as long as one of them is waiting. */
export function withUniqueJob(file: FileFacts, project: ProjectFacts, job: Call): readonly Suggestion[] {
  const isChain = project.code.functionsOf(job.module ?? '').some(({ steps }) => steps.some(({ calls }) => /^Oban\.insert!?$/.test(calls)));
  const states = isBefore(project, 'oban', '2.20') === false ? ':incomplete' : '[:available, :scheduled, :executing, :retryable]';
  const unique = isChain ? `unique: [period: :infinity, states: ${states}]` : `unique: [period: ${tabStop('900')}]`;
  const [, options] = job.args;
  const disabled = keywordPair(options, 'unique');
  const edit = disabled
    ? replace(disabled.range, unique)
    : options?.kind === 'list'
      ? addItems(file.text, options, [unique])
      : appendArgument(file, job, unique, '')?.edits[0];
  return suggestionOf(
    isChain
      ? 'Insert the job only if none is waiting or running'
      : { title: 'Make the job unique', caveat: 'Set a period longer than a deployment.' },
    [edit],
  );
}

/** For a crontab entry in one branch of an `if` whose other branch is `[]`. */
export function withEntryOnAllNodes(file: FileFacts, entry: Expr): readonly Suggestion[] {
  const list = parentOf(file, entry);
  const choice = list && parentOf(file, list);
  if (list?.kind !== 'list' || choice?.kind !== 'if') return [];
  const other = choice.consequent === list ? choice.alternative : choice.consequent;
  if (other?.kind !== 'list' || other.items.length > 0) return [];
  const sum = parentOf(file, choice);
  const common = sum?.kind === 'binary' && sum.operator === '++' && sum.right === choice ? sum.left : undefined;
  const entries = list.items.map(({ range }) => codeOf(file, range));
  const canMerge = sum && common?.kind === 'list' && !file.text.slice(common.range.end, sum.range.end).includes('#');
  const edits = canMerge
    ? [addItems(file.text, common, entries), replace({ start: common.range.end, end: sum.range.end }, '')]
    : [replaceCode(file, choice.range, codeOf(file, list.range))];
  return suggestionOf('Add this crontab entry on every node', edits);
}

/** `options` are those of the `config` calls that only the nodes without the crontab run. */
export function withoutLeadership(file: FileFacts, options: readonly (Expr | undefined)[]): readonly Suggestion[] {
  // What is decided at build time is the same on all nodes of a release, so none would lead.
  if (/(?:^|\/)config\/(?:config|prod)\.exs$/.test(file.path)) return [];
  const edits = [...new Set(options)].map((list) => (list?.kind === 'list' ? addItems(file.text, list, ['peer: false']) : undefined));
  return suggestionOf('Keep nodes without the crontab from becoming leader', edits);
}
