/** Finds containers whose first process is a shell that runs the BEAM as a child, and so does not forward SIGTERM to it. */
import type { Place } from '../text/positions';
import type { Launch } from './formation/launch';
import { runsOneOffCommand } from './formation/problem';
import { isDevOrSamplePath, isManifest } from './manifests';
import type { OwnContainer } from './platforms/containers';
import { nodeAtPath, textAt, textsAt } from './platforms/documents';
import { type Argv, type CommandOverride, commandOverridesOf, isStoppedByHook } from './platforms/lifecycle';
import { literalOf } from './platforms/values';
import { deploymentEnvironmentOfPath } from './platforms/workload';
import type { TextFile } from './text-files';

/** A start command whose SIGTERM reaches only a shell. `script` locates the script line that lacks `exec`. */
export interface LostSignal extends Place {
  readonly script?: Place;
  /** The programs to prefix with `exec`. An entry is undefined if a template generates the command, or if `exec` would not help. */
  readonly programs: readonly (Place | undefined)[];
}

/**
 * Whether the container appears to run a long-lived production node. A Compose service needs positive evidence, since it may be for
 * development.
 */
export function isProductionNode(container: OwnContainer): boolean {
  const { service, isSure, isBuiltHere, place, command, variables } = container;
  if (runsOneOffCommand(container)) return false;
  if (!service || deploymentEnvironmentOfPath(place.path) !== undefined) return true;
  const mountsSources = textsAt(service, 'volumes').some((volume) => /^\.\/?(?:lib)?:/.test(volume));
  const mixEnv = literalOf(variables.get('MIX_ENV')?.value ?? []);
  if (mixEnv === 'dev' || mountsSources || (mixEnv !== 'prod' && /\bmix\b/.test(command?.words.join(' ') ?? ''))) return false;
  return (
    isSure ||
    isBuiltHere === true ||
    nodeAtPath(service, 'stop_grace_period') !== undefined ||
    /^(?:always|unless-stopped)$/.test(textAt(service, 'restart') ?? '')
  );
}

/**
 * Finds start commands that do not deliver SIGTERM to the node. Checks each container's command, and each image's default command unless
 * every deployment overrides it.
 */
export function lostSignals(files: readonly TextFile[], launches: readonly Launch[] = []): readonly LostSignal[] {
  const runs = launches.flatMap(({ container, image }) =>
    (container ? commandOverridesOf(container, files) : []).map((override) => {
      const { lost, starts } = traceSignalDelivery(files, image, commandsOf(image, override));
      const isHeard = container !== undefined && isStoppedByHook(container);
      return { image, lost: isHeard ? undefined : lost, counts: starts || (container !== undefined && isProductionNode(container)) };
    }),
  );
  const ofImages = files.flatMap((image) => {
    if (image.kind !== 'image' || isDevOrSamplePath(image.path) || isOfAnotherLanguage(image.text)) return [];
    const { lost } = traceSignalDelivery(files, image, commandsOf(image));
    const own = runs.filter((run) => run.image === image && run.counts);
    return lost && (own.length === 0 || own.some((run) => run.lost && causeKeyOf(run.lost) === causeKeyOf(lost))) ? lost : [];
  });
  const causes = new Map<string, LostSignal>();
  for (const lost of runs.flatMap((run) => run.lost ?? []).reverse()) if (isManifest(lost.path)) causes.set(causeKeyOf(lost), lost);
  for (const lost of ofImages) causes.delete(causeKeyOf(lost));
  return [...ofImages, ...causes.values()].filter(({ path }) => isManifest(path));
}

const causeKeyOf = (lost: LostSignal): string => lost.programs.map((each = lost) => `${each.path} ${each.range.start}`).join();

/** Returns the effective entry point and its arguments, with the platform's overrides applied to the image's. */
function commandsOf(image: TextFile | undefined, override?: CommandOverride): readonly Argv[] {
  const ofImage = (isEntrypoint: true | undefined): Argv | undefined => {
    const command = image?.facts.commands.find((each) => each.isEntrypoint === isEntrypoint);
    return image && command && { words: command.words, place: { path: image.path, range: command.range } };
  };
  const entrypoint = override?.entrypoint ?? ofImage(true);
  const args = override?.entrypoint ? override.args : (override?.args ?? ofImage(undefined));
  // `ENTRYPOINT ["sh", "-c"]` takes its command line from the arguments.
  if (entrypoint && args && shellLineOf(entrypoint.words) === undefined) {
    const words = [...entrypoint.words, ...args.words];
    const places = args.places && [...entrypoint.words.map(() => entrypoint.place), ...args.places];
    if (shellLineOf(words) !== undefined) return [{ words, place: args.place, ...(places && { places }) }];
  }
  return [entrypoint, args].flatMap((each) => each ?? []);
}

/**
 * Follows the commands through shells and scripts. `starts` is whether they start a release, and `lost` is set if a shell swallows SIGTERM.
 */
function traceSignalDelivery(
  files: readonly TextFile[],
  image: TextFile | undefined,
  commands: readonly Argv[],
): { readonly starts: boolean; readonly lost?: LostSignal } {
  const scripts = files.filter(({ kind, path }) => (kind === 'script' || kind === 'shell') && !path.startsWith('../'));
  const before: (Place | undefined)[] = [];
  /** The first command with a script that runs its arguments or the release without `exec`. */
  let waiting: (Place & { readonly script: Place }) | undefined;
  for (const { words, place: whole, places } of commands) {
    const line = shellLineOf(words);
    if (line !== undefined && /\btrap\b/.test(line)) break;
    const place = (line === undefined ? undefined : places?.[words.indexOf(line)]) ?? whole;
    const parts = (line ?? '')
      .replace(/\\\r?\n|(?<=^|\s)#.*/g, '')
      .split(/&&|[;\n]/)
      .filter((command) => command.trim() !== '');
    const last = parts.at(-1) ?? '';
    const called = line === undefined ? words : last.trim().split(/\s+/);
    const ends = lastLinesOfScriptChain(scripts, called);
    const lines = [called.join(' '), ...(ends.some(runsArguments) ? [called.slice(1).join(' ')] : []), ...ends.map((end) => end.line)];
    const starts = lines.some((command) => isReleaseStart(command.replace(/\bexec\s+/, '')));
    const end = ends.find(
      (each) => programNameOf(each.line) !== 'exec' && (isReleaseStart(each.line) || runsArguments(each) || each.runsScript),
    );
    waiting ??= end && { ...place, script: { path: end.path, range: end.range } };
    const shellWaits = line !== undefined && starts && programNameOf(last) !== 'exec' && shellStaysParent(image, words, parts.length > 1);
    const below = ends.flatMap((each) => programsNeedingExec(scripts, each));
    if (shellWaits || (starts && waiting)) {
      const programs = [...before, ...(shellWaits ? [locateProgram(files, place, last)] : []), ...below];
      return { starts, lost: { ...place, ...waiting, ...((shellWaits || end) && place), programs } };
    }
    before.push(...below);
    // Stop here: neither `sh -c` nor a script that starts the release executes the remaining arguments.
    if (starts || line !== undefined) return { starts };
  }
  return { starts: isReleaseStart(commands.flatMap(({ words }) => words).join(' ')) };
}

interface LastLine extends Place {
  readonly line: string;
  /** The line only runs another script of the project, in the foreground. */
  readonly runsScript?: boolean;
}

/** The last line of the script that a command runs, then of the script that this line runs, and so on. */
function lastLinesOfScriptChain(scripts: readonly TextFile[], words: readonly string[]): readonly LastLine[] {
  const script = scripts.find(({ path }) => words.some((word) => scriptNameOf(word.replace(/["']/g, '')) === scriptNameOf(path)));
  const end = script && lastLineOf(script);
  if (!end) return [];
  const others = scripts.filter((each) => each !== script);
  const below = lastLinesOfScriptChain(others, withoutLeadingAssignments(end.line).split(/\s+/));
  return [{ ...end, runsScript: below.length > 0 && !/[&|;]|^(?:\.|source)\s/.test(end.line) }, ...below];
}

const runsArguments = ({ line }: LastLine): boolean =>
  /^(?:(?:gosu|su-exec)\s+\S+\s+)?"?\$\{?[@*]\}?"?\s*$/.test(withoutLeadingAssignments(line));

/**
 * Returns the program in a script's last line that needs `exec` to receive signals. Returns `[]` if none does, and `[undefined]` if adding
 * `exec` is not known to help.
 */
function programsNeedingExec(scripts: readonly TextFile[], end: LastLine): readonly (Place | undefined)[] {
  const command = withoutLeadingAssignments(end.line).replace(/^exec\s+/, '');
  // `su` stays the parent, and kills its child two seconds after a signal.
  if (/^(?:su|runuser)\s/.test(command)) return [undefined];
  if (programNameOf(end.line) === 'exec') return [];
  const isPlain = isReleaseStart(command) || runsArguments(end) || end.runsScript || /^\S+\s+(?:start|foreground)\s*$/.test(command);
  if (isPlain) return [locateProgram(scripts, end, end.line)];
  const lines = scripts.find(({ path }) => path === end.path)?.text.split('\n') ?? [];
  return /^(?:fi|esac)\b/.test(command) && lines.some((line) => /\bexec\b/.test(line.split('#')[0] ?? '')) ? [] : [undefined];
}

/** The command line of `sh -c`, also with other flags: `bash -eo pipefail -c`. */
function shellLineOf([shell = '', ...rest]: readonly string[]): string | undefined {
  const flag = rest.findIndex((word) => /^-[a-z]*c$/.test(word));
  return /^(?:ba|da|a)?sh$/.test(scriptNameOf(shell)) && flag >= 0 ? rest[flag + 1] : undefined;
}

/**
 * Whether the shell is expected to remain the parent of its last command. Bash and Alpine's `sh` exec that command implicitly. Debian's and
 * Ubuntu's `sh` never does. On an unknown base image, assumes that `sh` stays only for a list of commands.
 */
function shellStaysParent(image: TextFile | undefined, [shell = '']: readonly string[], isList: boolean): boolean {
  const base = image?.facts.base ?? '';
  if (!image || !/^(?:da)?sh$/.test(scriptNameOf(shell)) || /alpine|busybox/i.test(base)) return false;
  const isDebian = /debian|ubuntu|buster|bullseye|bookworm|trixie|(?:^|library\/)(?:elixir|erlang)(?::[^$]*)?$/i.test(base);
  return isDebian || (isList && !/\balpine\b/i.test(image.text));
}

/** Whether the Dockerfile builds a non-Elixir service, such as a Node.js frontend. */
const isOfAnotherLanguage = (text: string): boolean =>
  /^[ \t]*FROM\s.*\b(?:node|golang|rust|ruby|python)\b/im.test(text) && !/elixir|erlang|\bmix\b|_build/i.test(text);

const scriptNameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1).replace(/\.eex$/, '');

const withoutLeadingAssignments = (command: string): string => command.replace(/^\s*(?:[A-Z_][A-Z\d_]*=\S*\s+)*/, '');

const programNameOf = (command: string): string => withoutLeadingAssignments(command).split(/\s/, 1)[0] ?? '';

/** Whether a command starts a release in the foreground, without `exec`. `bin/server` of `mix phx.gen.release` runs `./app start`. */
function isReleaseStart(command: string): boolean {
  const start = /^(?:(?:\S*bin\/\S+|"?(?:\.|\$\{?\w+\}?"?)\/\w+"?)\s+(?:start|foreground)\b[^&|]*|\S*bin\/server"?\s*)$/;
  return command.length < 2000 && start.test(withoutLeadingAssignments(command));
}

/** Locates the program name of `command`, by its last occurrence in the given source range. */
function locateProgram(files: readonly TextFile[], { path, range }: Place, command: string): Place | undefined {
  const [program = '', argument = ''] = withoutLeadingAssignments(command).trim().split(/\s+/);
  const written = files.find((file) => file.path === path)?.text.slice(range.start, range.end) ?? '';
  // In a JSON string, quotes are escaped.
  const spelt = [JSON.stringify(program).slice(1, -1), program].find((each) => written.includes(each)) ?? program;
  const index = written.lastIndexOf(spelt);
  const rest = written.slice(index + spelt.length).replace(/^[\s\\]*/, '');
  const start = range.start + index;
  return index >= 0 && rest.startsWith(argument) ? { path, range: { start, end: start + spelt.length } } : undefined;
}

function lastLineOf({ path, text }: TextFile): LastLine | undefined {
  let last: LastLine | undefined;
  for (const match of text.matchAll(/^[ \t]*([^\s#](?:[^\r\n]*\\\r?\n){0,50}[^\r\n]*)/gm)) {
    const [whole, written = ''] = match;
    const start = match.index + whole.length - written.length;
    // A script with a `trap` may forward signals itself, so do not judge it.
    if (/^trap\b/.test(written)) return undefined;
    last = { path, line: written.replace(/\\\r?\n/g, ''), range: { start, end: start + written.trimEnd().length } };
  }
  return last;
}
