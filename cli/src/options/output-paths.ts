/** Validates output paths up front, so that a wrong one is not discovered after a long run. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../../core/text/attempt';
import { decodeLossy } from '../../../core/text/encoding';
import { checkWritable, resolveWriteTarget } from '../../../host/atomic-write';
import { readRegularFile, reasonOf } from '../../../host/disk';
import { Failure } from '../failure';
import { entriesToUpdate } from '../files/baseline-file';
import { isHistory, isPicture, isReport } from '../files/earlier-output';
import { relativePath } from '../files/shown-paths';
import type { ParsedArguments } from './arguments';

/** The name of each flag's output in error messages. */
export const outputNameByFlag = {
  history: 'the history',
  html: 'the picture',
  'write-baseline': 'the baseline',
  'output-file': 'the report',
};

/** Matches the names of source files and settings. A flag that is taken for a switch gets such an argument as its path. */
const projectFilePatterns: readonly RegExp[] = [
  /\.(?:exs?|[hl]?eex|livemd|[ehxy]rl|app\.src|[cm]?[jt]sx?|css|sql|sh|lock|ya?ml|toml|config|env|dockerfile|code-workspace)$/i,
  /^(?:\.netsplit|package|package-lock|settings|tasks|launch|\.?mcp)\.json$/i,
  /^(?:\.env|dockerfile|containerfile|vm\.args|makefile|\.tool-versions|\.gitignore)(?:\.|$)/i,
];

const isProjectFile = (file: string): boolean => projectFilePatterns.some((pattern) => pattern.test(path.basename(file)));

type OutputFlag = keyof typeof outputNameByFlag;

const earlierOutputs = {
  history: { kind: 'history', matches: isHistory },
  html: { kind: 'picture', matches: isPicture },
  'output-file': { kind: 'report', matches: isReport },
};

/** Throws a `Failure` unless the file is missing, is empty, or holds what the flag writes. */
function checkReplaceable(flag: OutputFlag, file: string, place: string): void {
  if (flag === 'write-baseline') return void entriesToUpdate(place, file);
  if (!existsSync(place)) return;
  const { kind, matches } = earlierOutputs[flag];
  const bytes = readRegularFile(place, maxOutputBytes);
  if ('kind' in bytes) throw new Failure(`\`--${flag}\` does not replace \`${file}\`, which it cannot read: ${bytes.reason}.`);
  const text = decodeLossy(bytes).replaceAll('\r\n', '\n').trim();
  if (text !== '' && !matches(text))
    throw new Failure(`\`--${flag}\` does not replace \`${file}\`, which is not a ${kind} of Netsplit. Name another file, or delete it.`);
}

/** Below the length of V8's longest string. */
const maxOutputBytes = 500 * 2 ** 20;

/**
 * Throws a `Failure` if an output file is not writable, is named like source or settings, holds something other than that flag's output, or
 * if the command line also names it as an input or as another output.
 */
export function checkOutputFiles(parsed: ParsedArguments, cwd: string): void {
  if (!Object.keys(outputNameByFlag).some(parsed.has)) return;
  const named = new Map(parsed.positionals.map((file) => [tryResolveTarget(path.resolve(cwd, file), cwd), 'an argument']));
  for (const flag of ['render', 'baseline', 'config'])
    for (const file of parsed.values(flag)) named.set(tryResolveTarget(path.resolve(cwd, file), cwd), `\`--${flag}\``);
  for (const [flag, what] of Object.entries(outputNameByFlag)) {
    for (const value of parsed.values(flag)) {
      const file = flag === 'output-file' ? value.slice(value.indexOf(':') + 1) : value;
      writeOrFail(what, file, cwd, (absolute) => checkWritable(absolute, cwd));
      const place = tryResolveTarget(path.resolve(cwd, file), cwd);
      if (named.has(place)) throw new Failure(`${named.get(place)} and \`--${flag}\` name the same file, \`${file}\`.`);
      if (isProjectFile(file) || isProjectFile(place))
        throw new Failure(`\`--${flag}\` takes the path to write ${what} to, and \`${file}\` is source or settings. Name another file.`);
      checkReplaceable(flag as OutputFlag, file, place);
      named.set(place, `\`--${flag}\``);
    }
  }
}

function tryResolveTarget(file: string, cwd: string): string {
  return tryOrUndefined(() => resolveWriteTarget(file, cwd)) ?? file;
}

/** Calls `write`, and converts any error to a `Failure`. `what` names the file in the message, such as `the history`. */
export function writeOrFail<T>(what: string, file: string, cwd: string, write: (absolute: string) => T): T {
  const absolute = path.resolve(cwd, file);
  try {
    return write(absolute);
  } catch (error) {
    throw new Failure(`${what} cannot be written to \`${relativePath(cwd, absolute)}\`: ${reasonOf(error)}.`);
  }
}
