/** Detects deployments that run Mix instead of a release. Mix ignores `rel/` and the `RELEASE_` variables, and does not name the node. */
import type { Place } from '../../text/positions';
import { isDevOrSamplePath } from '../manifests';
import type { TextFile } from '../text-files';

export interface StartCommand {
  readonly words: readonly string[];
  readonly place: Place;
}

/** Pairs of a file name pattern and the pattern of its start command, for platforms without containers. */
const startCommandPatterns: readonly (readonly [RegExp, RegExp])[] = [
  [/^Procfile$/, /^(web:[ \t]*)(\S.*)/m],
  [/^Procfile$/, /^((?!release:)[\w-]{1,50}:[ \t]*)(\S.*)/m],
  [/\.service$/, /^(ExecStart=)(.*\bmix\b.*)/m],
  [/^render\.ya?ml$/, /^([ \t]{0,20}startCommand:[ \t]*["']?)([^"'\r\n]+)/m],
];

export function nonContainerStartIn(files: readonly TextFile[]): StartCommand | undefined {
  for (const [name, line] of startCommandPatterns) {
    for (const { path, text } of files) {
      const match = name.test(path) && !path.startsWith('../') && !isDevOrSamplePath(path) && line.exec(text);
      if (!match) continue;
      const [, key = '', command = ''] = match;
      const start = match.index + key.length;
      return { words: ['sh', '-c', command.trim()], place: { path, range: { start, end: start + command.length } } };
    }
  }
  return undefined;
}

/**
 * Matches a Mix command that keeps the application running. A plain `mix run` exits after its script, so it counts only as the last
 * command.
 */
const longRunningMixPattern =
  /\bmix\s(?:[^\n;&|]{0,200}\s)?(?:(?:phx|phoenix)\.server\b|--no-halt\b)|\biex\s[^\n;&|]{0,200}-S\s+mix\b|\bmix\s+run\s*$/;

/** Matches commands that may name the node: a name flag, an args file, a shell variable among the arguments, or a release start. */
const mayNameNodePattern =
  /\s--?s?name\b|-args_file|\b(?:elixir|iex)\s[^\n;&|]{0,200}\$|\bbin\/\S{1,100}\s+(?:start|daemon)|\bbin\/server\b/;

/** Returns the location where these commands, or the `scripts` they call, run the application with Mix and no node name. */
export function unnamedMixStart(commands: readonly StartCommand[], scripts: readonly TextFile[]): Place | undefined {
  const lines = commands.map(({ words, place }) => ({ text: words.join(' '), at: () => place }));
  const called = scripts.map(({ path, text }) => ({
    // Blank out comments and line continuations with spaces, to preserve offsets.
    text: text.replace(/(?<=^|\s)#.*|\\\r?\n/g, (gap) => ' '.repeat(gap.length)),
    at: ({ index, 0: found }: RegExpExecArray): Place => ({ path, range: { start: index, end: index + found.length } }),
  }));
  const isRead = (script: string) => scripts.some(({ path }) => `/${path}`.endsWith(`/${script}`));
  const hasUnread = lines.some(({ text }) => text.split(/[\s/]/).some((word) => /\.sh$|entrypoint$/.test(word) && !isRead(word)));
  if (hasUnread || [...lines, ...called].some(({ text }) => mayNameNodePattern.test(text))) return undefined;
  return [...lines, ...called].flatMap(({ text, at }) => {
    const match = longRunningMixPattern.exec(text);
    return match ? [at(match)] : [];
  })[0];
}
