/** Gives an existing Oban what a job needs: its queue, Lifeline and its cron entry. Pruner is left out: it would delete finished jobs. */
import { descendants, type Expr, isAlias, isAtom, keywordValue, labelOf, pairsOf, stringValue, tupleItems } from '../../../core/elixir/ir';
import { hasServiceKeys } from '../../../core/libraries/oban';
import { insertAfter, insertItems, isWrittenList } from '../../../core/project/additions/items';
import { joinWithAnd } from '../../../core/text/words';
import type { Setting } from '../config-file';
import { mixDependencyIn } from '../mix-file';
import type { InstallTarget } from '../recipe';
import { valuesOf } from '../syntax';
import { type ObanInstance, optionValuesOf, settingsOf } from './instance';

const queueEntry = 'default: 10';
const lifelineOptions = 'rescue_after: :timer.minutes(30)';
const what = 'Extends the settings of Oban.';

const harms = { queue: 'the job never runs', lifeline: 'a dead node’s job stays `executing`', cron: 'the job is never scheduled' };

type Need = keyof typeof harms;

/** What each option turns off if it is `false`. */
const needsByOption: Readonly<Record<string, readonly Need[]>> = {
  queues: ['queue'],
  plugins: ['lifeline', 'cron'],
  peer: ['lifeline', 'cron'],
  lifeline: ['lifeline'],
  cron: ['cron'],
  crontab: ['cron'],
};

const productionSettingsOf = (config: ObanInstance['config'], target: InstallTarget): readonly Setting[] =>
  settingsOf(config, target).filter(({ inProduction }) => inProduction);

const optionsIn = ({ value }: Setting): readonly Expr[] => [...descendants(value)];
const mentions = (exprs: readonly Expr[], ...keys: readonly string[]): boolean => exprs.some((e) => keys.some((key) => isAtom(e, key)));
const hasModule = (exprs: readonly Expr[], suffix: string): boolean => exprs.some((e) => e.kind === 'alias' && e.name.endsWith(suffix));

/** Says in which time zone production reads the instance's crontab. */
export function timeZoneText({ config, inline }: ObanInstance, target: InstallTarget): string {
  const settings = productionSettingsOf(config, target);
  const zones = valuesOf(settings.flatMap(optionsIn), 'timezone').map((e) => /^[\w/+-]+$/.exec(stringValue(e) ?? '')?.[0]);
  const [zone, ...others] = new Set(zones);
  if (mentions(inline, 'timezone') || !isAllRead(inline, settings, target) || others.length > 0 || zones.includes(undefined))
    return 'in Oban’s `timezone:`, or in UTC if it has none';
  return zone === undefined ? 'UTC' : `in ${zone}, Oban’s \`timezone:\``;
}

const isAllRead = (inline: readonly Expr[], settings: readonly Setting[], target: InstallTarget): boolean =>
  !callsUnreadCode(inline) && !target.project.mayImportOban && settings.every(isLiteral);

export function takesServiceKeys({ project, draft }: InstallTarget): boolean {
  return hasServiceKeys({ locked: project.locked?.oban, requirement: mixDependencyIn(draft, 'oban')?.requirement });
}

/** Rewrites `{Oban.Plugins.Cron, …}`, on a line of its own, as `cron: […]`. */
export function asServiceKeys(entries: string): string {
  return entries.replace(/\{Oban\.Plugins\.(\w+), (.*)\}/g, (_, name: string, options) => `${name.toLowerCase()}: [${options}]`);
}

/** Edits production's settings where that is safe, and leaves a note for the rest. `job` is the cron entry, if the recipe has one. */
export function extendInstance({ name = 'Oban', config, inline }: ObanInstance, job: string | undefined, target: InstallTarget): void {
  const { draft } = target;
  const settings = productionSettingsOf(config, target);
  const sources = [
    { place: `The code that starts \`${name}\``, code: inline },
    ...settings.map((setting) => ({ place: setting.path, code: optionsIn(setting) })),
  ];
  for (const { place, code } of sources) draft.note('code', ...turnedOffNotes(place, code, job));
  const options = sources.flatMap(({ code }) => code);
  // Elsewhere, a `false` may apply to some nodes only, and the others still need Lifeline.
  const isLifelineOff = sources.some(({ place, code }) => /\/(?:config|prod)\.exs$/.test(place) && isFalseIn(code, 'lifeline'));
  const missing = missingNeeds(job, options).filter((need) => need !== 'lifeline' || !isLifelineOff);
  // Queue and plugin lists in code are not merged with configured ones, so extending the configuration would not work.
  const hasLists = mentions(inline, 'queues', 'plugins', 'crontab', 'cron', 'lifeline');
  const canEdit = settings.length > 0 && !hasLists;
  const isKnown = isAllRead(inline, settings, target);

  const add = (need: Need): boolean => {
    if (need === 'queue') return addToLists(config, 'queues', queueEntry, isKnown, target);
    if (need === 'cron' && job && valuesOf(options, 'crontab').length > 0) return addToLists(config, 'crontab', job, false, target);
    // Oban does not start with a plugin twice, so one is added only where no list can have it already.
    if (!isKnown || valuesOf(options, need).length > 0 || (need === 'cron' && hasModule(options, 'Cron'))) return false;
    return need === 'cron'
      ? addPlugin(config, 'Cron', `crontab: [${job}]`, target)
      : addPlugin(config, 'Lifeline', lifelineOptions, target);
  };
  const left = missing.filter((need) => !(canEdit && add(need)));
  if (left.length > 0) draft.note('code', `Not all options of \`${name}\` could be read or edited. ${requirementsText(left, job)}`);
}

/** Says what Oban must have, without assuming that it lacks it. */
export function requirementsText(needs: readonly Need[], job: string | undefined): string {
  const parts = { queue: `the queue \`${queueEntry}\``, lifeline: 'Lifeline', cron: `\`${job}\` in its crontab` };
  const once = needs.some((need) => need !== 'queue') ? ' Add only what is missing: with a plugin twice, Oban does not start.' : '';
  return `Make sure that it has ${needs.map((need) => `${parts[need]}, or ${harms[need]}`).join('; and ')}.${once}`;
}

/** The needs that an instance's options do not show to be met. */
export function missingNeeds(job: string | undefined, options: readonly Expr[]): readonly Need[] {
  const worker = /, ([A-Z][\w.]*)/.exec(job ?? '')?.[1];
  const isMet = {
    queue: valuesOf(options, 'queues').length > 0 && valuesOf(options, 'default').length > 0,
    lifeline: hasModule(options, 'Lifeline') || valuesOf(options, 'lifeline').some((e) => !isAtom(e, 'false')),
    cron: worker === undefined || options.some((e) => isAlias(e, worker)),
  };
  return (Object.keys(isMet) as Need[]).filter((need) => !isMet[need]);
}

const isFalseIn = (code: readonly Expr[], option: string): boolean => optionValuesOf(code, option).some((e) => isAtom(e, 'false'));

function turnedOffNotes(place: string, code: readonly Expr[], job: string | undefined): readonly string[] {
  return Object.entries(needsByOption).flatMap(([option, needs]) => {
    const results = needs.filter((need) => job !== undefined || need !== 'cron').map((need) => harms[need]);
    if (results.length === 0 || !isFalseIn(code, option)) return [];
    return `${place} has \`${option}: false\`, which was not changed. If that applies to every node, ${joinWithAnd(results)}.`;
  });
}

/** Whether options in code pass through a function of another module, which may add a plugin. */
const callsUnreadCode = (inline: readonly Expr[]): boolean =>
  inline.some((e) => e.kind === 'call' && !e.local && !/^(?:Application$|Keyword$|System$|:)/.test(e.module ?? ''));

/** Whether a setting is a keyword list, and its `plugins:`, if any, are `false` or a list of modules that are written out. */
function isLiteral({ value }: Setting): boolean {
  const plugins = keywordValue(value, 'plugins');
  if (value.kind !== 'list' || value.tail || value.items.length === 0) return false;
  if (!plugins || isAtom(plugins, 'false')) return true;
  return plugins.kind === 'list' && !plugins.tail && plugins.items.every((item) => (tupleItems(item)[0] ?? item).kind === 'alias');
}

function addPlugin(config: ObanInstance['config'], name: string, options: string, target: InstallTarget): boolean {
  const module = `Oban.Plugins.${name}`;
  const entry = `{${module}, ${options}}`;
  // Development inherits the new plugin. If it has its own, only one of the same spelling replaces it, and any other stops the boot.
  const development = settingsOf(config, target).flatMap((setting) => (setting.inProduction ? [] : optionsIn(setting)));
  const isListed = development.some((e) => isAlias(e, module));
  const key = name.toLowerCase();
  if (!isListed && valuesOf(development, key).length === 0 && development.some((e) => labelOf(e).toLowerCase().includes(key))) return false;
  const settings = takesServiceKeys(target) && !isListed ? baseSettingsOf(config, 'plugins', target) : [];
  if (settings.length === 0) return addToLists(config, 'plugins', entry, true, target);
  for (const setting of settings) addOption(setting, asServiceKeys(entry), target);
  return true;
}

/**
 * Adds an entry to the `key:` list of each setting, since a later list may replace an earlier one, and leaves a `false` alone. Returns
 * false if a list is computed, or if there is none and `mayCreate` is not set.
 */
function addToLists(config: ObanInstance['config'], key: string, entry: string, mayCreate: boolean, target: InstallTarget): boolean {
  const { draft } = target;
  const added: boolean[] = [];
  // Edit in reverse order, so that the remaining offsets stay valid.
  for (const { path, file, value } of productionSettingsOf(config, target).toReversed()) {
    const list = key === 'crontab' ? valuesOf(descendants(value), key)[0] : keywordValue(value, key);
    if (!list || isAtom(list, 'false')) continue;
    if (isWrittenList(file, list)) draft.apply(path, insertItems(file.text, list, [entry]), what);
    added.push(isWrittenList(file, list));
  }
  if (added.length > 0 || !mayCreate) return added.length > 0 && !added.includes(false);
  for (const setting of baseSettingsOf(config, key, target)) addOption(setting, `${key}: [${entry}]`, target);
  return true;
}

/** The settings that get a new option, the last first: that of config.exs, or else each. None that has turned `option` off. */
function baseSettingsOf(config: ObanInstance['config'], option: string, target: InstallTarget): readonly Setting[] {
  const all = productionSettingsOf(config, target);
  const base = all[0]?.path.endsWith('/config.exs') ? all.slice(0, 1) : all;
  return base.filter((setting) => !isFalseIn(optionsIn(setting), option)).reverse();
}

function addOption({ path, file, value }: Setting, option: string, { draft }: InstallTarget): void {
  const last = pairsOf(value).at(-1);
  draft.apply(path, last && insertAfter(file.text, last, option), what);
}
