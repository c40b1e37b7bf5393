/** Rewords CLI messages for VS Code: commands and flags become the equivalent buttons, settings or file keywords. */
import { joinWithAnd } from '../../core/text/words';

/** The kind of run that produced a message. `tests` means races recorded from the tests, which have no race file. */
export type MessageSource = 'race' | 'tests' | 'drill' | 'verify';

/** The editor's equivalent of a CLI flag. In order of preference: a keyword of the race or drill file, a setting, or a phrase. */
interface FlagEquivalent {
  readonly keyword?: string;
  /** The setting's name without the `netsplit.` prefix. Its value is passed to the CLI as the flag. */
  readonly setting?: string;
  readonly words?: string;
}

const sharedFlagEquivalents: Readonly<Record<string, FlagEquivalent>> = {
  'allow-host': { setting: 'lab.allowHosts' },
  'ignore-host': { setting: 'lab.ignoreHosts' },
  'allow-program': { setting: 'lab.allowPrograms' },
  'allow-write': { setting: 'lab.allowWrites' },
  'database-host': { setting: 'lab.databaseHosts' },
  'node-name': { setting: 'lab.nodeNames' },
  copy: { setting: 'lab.copy' },
  offline: { setting: 'lab.offline' },
};

const keywordEquivalents = (...flags: string[]) => Object.fromEntries(flags.map((flag) => [flag, { keyword: flag.replaceAll('-', '_') }]));

export const flagEquivalents: Readonly<Record<'race' | 'drill' | 'twoNodes', Readonly<Record<string, FlagEquivalent>>>> = {
  race: {
    ...sharedFlagEquivalents,
    ...keywordEquivalents('setup', 'observe', 'nodes', 'switches'),
    'from-tests': { words: '“Race the calls from the tests”' },
    call: { words: 'a race file' },
    save: { words: '“Save as a race file”' },
    ignore: { keyword: 'ignore', setting: 'race.ignore' },
    'pause-in': { keyword: 'pause_in', setting: 'race.pauseIn' },
    accept: { setting: 'race.accept' },
    'no-crashes': { setting: 'race.noCrashes' },
    serial: { setting: 'race.serial' },
    'call-timeout': { setting: 'race.callTimeout' },
    'max-steps': { setting: 'race.maxSteps' },
    'max-schedules': { setting: 'race.maxSchedules' },
    'max-rows': { setting: 'race.maxRows' },
  },
  drill: {
    ...sharedFlagEquivalents,
    ...keywordEquivalents('nodes', 'split', 'repeat', 'settle', 'setup', 'observe', 'write', 'at-most-one', 'eventually', 'console-name'),
    ...keywordEquivalents('put', 'get', 'consistency'),
    scenario: { keyword: 'scenarios' },
    'from-tests': { words: '“Run the tests on two nodes”' },
    fix: { words: '“Find a fix”' },
    'no-files': { words: '“Drill the application”' },
    explore: { words: '“Explore the application”' },
    'explore-with': { setting: 'drill.exploreWith' },
    'explore-without': { setting: 'drill.exploreWithout' },
    seed: { setting: 'drill.seed' },
    from: { words: '“Drill a deploy”' },
    serial: { setting: 'drill.serial' },
  },
  twoNodes: sharedFlagEquivalents,
};

/** Replacements for whole commands, and for phrases in which substituting only the flag would not work. */
const phraseReplacements: readonly (readonly [RegExp, string])[] = [
  [/`netsplit doctor --probe`/g, '“Copy the probe”'],
  [/`netsplit decide --kind (\w+) --option ([\w-]+)`/g, 'in the wizard, the option “$2” for $1'],
  [/`netsplit decide --kind (\w+)`/g, 'ask the wizard about the $1'],
  [/`netsplit drill --from-tests`/g, '“Run the tests on two nodes”'],
  [/`netsplit drill --from-tests --fix`/g, '“Find a fix”'],
  [/`netsplit drill --finding[ =][^`]*`/g, '“Run this on real nodes” on its squiggle'],
  [/`netsplit\srace\s--fix`/g, '“Find a fix” after a race'],
  [/`netsplit drill --from-tests --scenario rolling`/g, 'A run of the tests on two nodes with restarts'],
  [/`netsplit verify`/g, '“Verify my fix”'],
  [/`netsplit race --save`/g, '“Save as a race file”'],
  [/`netsplit drill --history PATH`/g, 'A drill on the command line'],
  [/ (?:In a clustered project, )?`netsplit (?:drill (?:--explore |--from \S+ )*--save|check --[a-z-]+)`[^.]*\./g, ''],
  [/, and `netsplit check --apply-suggestion PATH:LINE` applies it/g, ''],
  [/ and `netsplit check --why PATH:LINE` name\b/g, ' names'],
  [/ --explore-list shows the names\./g, ''],
  [/`netsplit drill --from REF`/g, 'The drill of a deploy'],
  [/ git ref with --from/g, ' git ref with `from` in the drill file'],
  [/, or without --from\./g, '.'],
  [/ another --seed/g, ' another value of --seed'],
  [/, which --(?:format json|verbose) lists/g, ''],
  [/ what to compare: netsplit race --call .*/g, ' what to compare in a race file.'],
  [/ --pause-in or pause_in/g, ' `pause_in` or the setting `netsplit.race.pauseIn`'],
  [/ dependencies without --pause-in/g, ' dependencies that are not paused'],
  [/: --observe must return/g, ': `observe` must return'],
  [/ with --call, or in a race file/g, ' in a race file'],
  [/: there is no --setup/g, ': there is no `setup`'],
  [/ (each|every) --node-name/g, ' $1 name in --node-name'],
  [/ On the command line, pass --ignore (\S+)\./g, ' For all races, use `$1` in the setting `netsplit.race.ignore`.'],
  [/, pass --copy/g, ', put --copy'],
  [/ to `netsplit doctor`/g, ' to “Netsplit: Doctor”'],
  [/run with `--nodes 1`, or write/g, 'write'],
];

/**
 * Matches the value after a flag in prose. Excludes words that continue the sentence, and anything after `--explore`, which takes no value.
 */
const flagValuePattern = String.raw`(?<!--explore) (?!--|(?:and|or|to|in|on|for|if|with|as|is|are|must|can|cannot|once|says|runs|replays|needs|requires|names|chooses|adds|removes)\b)('[^']*'|[^\s\x60]*[^\s\x60.,;:)])`;
const flagPattern = `--([a-z][a-z-]*)(?:${flagValuePattern})?`;

/**
 * Matches a sequence of flags. Also matches quoted text, code spans and text after a colon, so that flags in user text or in other
 * programs' commands are skipped.
 */
const flagsOrQuotedTextPattern = new RegExp(
  String.raw`(?<![\w-])(?:(?:\x60${flagPattern}\x60|${flagPattern})(?:(?: and)? (?=\x60?--))?)+|"[^"]*"|\x60[^\x60]*\x60|: .*`,
  'g',
);

/**
 * Rewords a CLI message for the editor. Individual flags are replaced only if `run` is given, and not in indented lines, which are program
 * output.
 */
export function rewordForEditor(text: string, run?: MessageSource): string {
  const reworded = phraseReplacements.reduce((sofar, [pattern, words]) => sofar.replace(pattern, words), text);
  if (run === undefined || !reworded.includes('--')) return reworded;
  const inSentence = (sentence: string) =>
    sentence.replace(flagsOrQuotedTextPattern, (found) => (/^`?--/.test(found) ? (describeFlagEquivalents(found, run) ?? found) : found));
  return reworded.replace(/^(?! {2}).+/gm, (line) =>
    line
      .split(/(?<=\. )/)
      .map(inSentence)
      .join(''),
  );
}

/** Describes the editor's equivalent of these flags. Returns undefined if one of them has none. */
function describeFlagEquivalents(flags: string, run: MessageSource): string | undefined {
  if (run === 'verify') return describeFlagEquivalents(flags, 'drill') ?? describeFlagEquivalents(flags, 'race');
  const tool = run === 'drill' ? run : 'race';
  const byPlace = new Map<string, string[]>();
  for (const [, name = '', given = ''] of flags.matchAll(new RegExp(flagPattern, 'g'))) {
    const { keyword, setting, words } = (Object.hasOwn(flagEquivalents[tool], name) && flagEquivalents[tool][name]) || {};
    // Omit a placeholder value such as NAME.
    const shown = /^[A-Z@]*$/.test(given) ? '' : given.replace(/^'(.*)'$/, '$1');
    const isWritten = keyword !== undefined && !(run === 'tests' && setting);
    const place = isWritten ? `a ${tool} file` : setting ? `the setting \`netsplit.${setting}\`` : words;
    if (place === undefined) return undefined;
    const item = isWritten ? labFileLineFor(keyword, shown) : setting && shown;
    byPlace.set(place, [...(byPlace.get(place) ?? []), ...(item ? [`\`${item}\``] : [])]);
  }
  return joinWithAnd([...byPlace].map(([place, items]) => (items.length > 0 ? `${joinWithAnd(items)} in ${place}` : place)));
}

/** Formats a flag as a line of a race or drill file, such as `nodes 3`. Keeps the value only if it is a number or a scenario. */
function labFileLineFor(keyword: string, given: string): string {
  if (keyword === 'scenarios' && given) return `scenarios [:${given.replaceAll('-', '_')}]`;
  return /^\d+$/.test(given) ? `${keyword} ${given}` : keyword;
}

/** The fields of a run's events that hold Netsplit's own sentences. */
const rewordedFields = new Set(['reason', 'notes', 'coverage', 'details', 'stopped', 'problems', 'remedy', 'proof', 'caveats']);

/**
 * Rewords the `rewordedFields` of a JSON value, recursively. Skips a `details` line that contains ": ", which may quote the application.
 */
export function withEditorWording<Value>(value: Value, run: MessageSource, field = ''): Value {
  if (Array.isArray(value)) return value.map((item) => withEditorWording(item, run, field)) as Value;
  if (typeof value === 'string')
    return rewordedFields.has(field) && !(field === 'details' && value.includes(': ')) ? (rewordForEditor(value, run) as Value) : value;
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, withEditorWording(item, run, key)])) as Value;
}
