/** Gives an existing Oban what a job needs: its queue, Lifeline and its cron entry. Pruner is left out: it would delete finished jobs. */
import { hasServiceKeys } from '../../../core/libraries/oban';
import { applyEdits, indentationAt } from '../../../core/text/positions';
import { joinWithAnd } from '../../../core/text/words';
import type { Setting } from '../config-file';
import { mixDependenciesIn } from '../mix-file';
import type { InstallTarget } from '../recipe';
import { asList, keywordIn, listAt, maskLiterals, slice, withItems } from '../source';
import { type ObanInstance, settingsOf } from './instance';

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

/** Says in which time zone production reads the instance's crontab. */
export function timeZoneText({ config, inline }: ObanInstance, target: InstallTarget): string {
  const settings = productionSettingsOf(config, target);
  const zones = settings.flatMap(({ path, value }) =>
    [...slice(codeOf(path, target), value).matchAll(/\btimezone:\s*/g)].map(
      ({ index, 0: key }) => /^"([\w/+-]+)"/.exec((target.draft.read(path) ?? '').slice(value.start + index + key.length))?.[1],
    ),
  );
  const [zone, ...others] = new Set(zones);
  if (/\btimezone\b/.test(inline) || !isAllRead(inline, settings, target) || others.length > 0 || zones.includes(undefined))
    return 'in Oban’s `timezone:`, or in UTC if it has none';
  return zone === undefined ? 'UTC' : `in ${zone}, Oban’s \`timezone:\``;
}

const isAllRead = (inline: string, settings: readonly Setting[], target: InstallTarget): boolean =>
  !callsUnreadCode(inline) && !target.project.mayImportOban && settings.every((one) => isLiteral(one, target));

export function takesServiceKeys({ project, draft }: InstallTarget): boolean {
  const listed = mixDependenciesIn(draft.read('mix.exs') ?? '').find(({ name }) => name === 'oban');
  return hasServiceKeys({ locked: project.locked?.oban, requirement: listed?.requirement?.text });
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
    ...settings.map(({ path, value }) => ({ place: path, code: slice(codeOf(path, target), value) })),
  ];
  for (const { place, code } of sources) draft.note('code', ...turnedOffNotes(place, code, job));
  const options = sources.map(({ code }) => code).join('\n');
  // Elsewhere, a `false` may apply to some nodes only, and the others still need Lifeline.
  const isLifelineOff = sources.some(({ place, code }) => /\/(?:config|prod)\.exs$/.test(place) && isFalseIn(code, 'lifeline'));
  const missing = missingNeeds(job, options).filter((need) => need !== 'lifeline' || !isLifelineOff);
  // Queue and plugin lists in code are not merged with configured ones, so extending the configuration would not work.
  const hasLists = /\b(?:queues|plugins|crontab|cron|lifeline):|:(?:queues|plugins|cron|lifeline)\b/.test(inline);
  const canEdit = settings.length > 0 && !hasLists;
  const isKnown = isAllRead(inline, settings, target);

  const add = (need: Need): boolean => {
    if (need === 'queue') return addToLists(config, 'queues', queueEntry, isKnown, target);
    if (need === 'cron' && job && /\bcrontab:/.test(options)) return addToLists(config, 'crontab', job, false, target);
    // Oban does not start with a plugin twice, so one is added only where no list can have it already.
    if (!isKnown || (need === 'cron' ? /Cron\b|\bcron:/ : /\blifeline:/).test(options)) return false;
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

/** The needs that `options`, the source of an instance's options, does not show to be met. */
export function missingNeeds(job: string | undefined, options: string): readonly Need[] {
  const worker = /, ([A-Z][\w.]*)/.exec(job ?? '')?.[1];
  const isMet = {
    queue: /\bqueues:[\s\S]*\bdefault:/.test(options),
    lifeline: /Lifeline\b|\blifeline:(?!\s*false\b)/.test(options),
    cron: worker === undefined || options.split(/[^\w.]+/).includes(worker),
  };
  return (Object.keys(isMet) as Need[]).filter((need) => !isMet[need]);
}

const codeOf = (path: string, { draft }: InstallTarget): string => maskLiterals(draft.read(path) ?? '');

const isFalseIn = (code: string, option: string): boolean => new RegExp(String.raw`(?:\b${option}:|:${option},)\s*false\b`).test(code);

function turnedOffNotes(place: string, code: string, job: string | undefined): readonly string[] {
  return Object.entries(needsByOption).flatMap(([option, needs]) => {
    const results = needs.filter((need) => job !== undefined || need !== 'cron').map((need) => harms[need]);
    if (results.length === 0 || !isFalseIn(code, option)) return [];
    return `${place} has \`${option}: false\`, which was not changed. If that applies to every node, ${joinWithAnd(results)}.`;
  });
}

/** Whether options in code pass through a function of another module, which may add a plugin. */
const callsUnreadCode = (inline: string): boolean => /(?<![\w.])(?!(?:Application|Keyword|System)\.)[A-Z][\w.]*\.[a-z]/.test(inline);

/** Whether a setting is a keyword list, and its `plugins:`, if any, are `false` or a list of modules that are written out. */
function isLiteral({ path, options, value }: Setting, target: InstallTarget): boolean {
  const code = codeOf(path, target);
  const plugins = keywordIn(code, options, 'plugins');
  if (options.length === 0 || !/^[\s,\]]*$/.test(code.slice(options.at(-1)?.end, value.end))) return false;
  if (!plugins || slice(code, plugins) === 'false') return true;
  const list = asList(code, plugins);
  return (
    list !== undefined && !list.tail && list.items.every((item) => /^(?:[A-Z][\w.]*(?<!\.[a-z]\w*)$|\{\s*[A-Z])/.test(slice(code, item)))
  );
}

function addPlugin(config: ObanInstance['config'], name: string, options: string, target: InstallTarget): boolean {
  const module = `Oban.Plugins.${name}`;
  const entry = `{${module}, ${options}}`;
  // Development inherits the new plugin. If it has its own, only one of the same spelling replaces it, and any other stops the boot.
  const development = settingsOf(config, target)
    .flatMap(({ inProduction, path, value }) => (inProduction ? [] : slice(codeOf(path, target), value)))
    .join('\n');
  const isListed = development.includes(module);
  if (!isListed && !development.includes(`${name.toLowerCase()}:`) && new RegExp(name, 'i').test(development)) return false;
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
  for (const { path, options, value } of [...productionSettingsOf(config, target)].reverse()) {
    const code = codeOf(path, target);
    const nested = key === 'crontab' ? /\bcrontab:\s*/.exec(slice(code, value)) : null;
    const own = keywordIn(code, options, key);
    if ((!own && !nested) || (own && slice(code, own) === 'false')) continue;
    const list = nested ? listAt(code, value.start + nested.index + nested[0].length) : own && asList(code, own);
    if (list) draft.edit(path, withItems(draft.read(path) ?? '', list, [entry]), what);
    added.push(list !== undefined);
  }
  if (added.length > 0 || !mayCreate) return added.length > 0 && !added.includes(false);
  for (const setting of baseSettingsOf(config, key, target)) addOption(setting, `${key}: [${entry}]`, target);
  return true;
}

/** The settings that get a new option, the last first: that of config.exs, or else each. None that has turned `option` off. */
function baseSettingsOf(config: ObanInstance['config'], option: string, target: InstallTarget): readonly Setting[] {
  const all = productionSettingsOf(config, target);
  const base = all[0]?.path.endsWith('/config.exs') ? all.slice(0, 1) : all;
  return base.filter(({ path, value }) => !isFalseIn(slice(codeOf(path, target), value), option)).reverse();
}

function addOption({ path, options }: Setting, option: string, { draft }: InstallTarget): void {
  const last = options.at(-1);
  if (!last) return;
  const text = draft.read(path) ?? '';
  const startsLine = text.slice(0, last.start).endsWith(`\n${indentationAt(text, last.start)}`);
  const indentation = `\n${indentationAt(text, last.start)}${startsLine ? '' : '  '}`;
  const broken = startsLine
    ? []
    : options.map(({ start }) => ({ range: { start: text.slice(0, start).trimEnd().length, end: start }, newText: indentation }));
  draft.edit(path, applyEdits(text, [...broken, { range: { start: last.end, end: last.end }, newText: `,${indentation}${option}` }]), what);
}
