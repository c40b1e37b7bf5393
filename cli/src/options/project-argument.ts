/** Finds the Mix project that a command-line argument refers to. */
import { existsSync, statSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../../core/text/attempt';
import { reasonOf, withForwardSlashes } from '../../../host/disk';
import { Failure } from '../failure';
import type { RunWorkspace } from '../lint/open-workspace';
import type { ParsedArguments } from './arguments';

export const isProjectDirectory = (given: string, cwd: string): boolean => existsSync(path.resolve(cwd, given, 'mix.exs'));

export function isDirectory(given: string, cwd: string): boolean {
  return tryOrUndefined(() => statSync(path.resolve(cwd, given)).isDirectory()) ?? false;
}

/** Returns the absolute path of a directory, or of a file's parent. Throws a `Failure` if the path does not exist. */
export function directoryAt(given: string, cwd: string): string {
  const absolute = withForwardSlashes(path.resolve(cwd, given));
  try {
    return statSync(absolute).isDirectory() ? absolute : path.dirname(absolute);
  } catch (error) {
    throw new Failure(`\`${given}\`: ${reasonOf(error)}.`);
  }
}

export function noProjectAt(given: string): Failure {
  const where = given === '.' ? 'the working directory' : `\`${given}\``;
  return new Failure(
    `there is no Mix project at ${where}: no \`mix.exs\` in it or in a parent directory within the repository. Pass the directory of one.`,
  );
}

/** The root of the project that the path belongs to. */
export async function projectAt(given: string, cwd: string, { workspace }: RunWorkspace): Promise<string> {
  const root = await workspace.projects.rootOf(directoryAt(given, cwd));
  if (root === undefined) throw noProjectAt(given);
  return root;
}

/** Returns the path arguments, accepting `--project PATH` as an alternative to them. */
export function pathsOf(parsed: ParsedArguments): readonly string[] {
  const [first] = parsed.positionals;
  if (first === undefined) return parsed.values('project');
  if (parsed.has('project')) throw new Failure(`\`--project\` cannot be combined with paths; got \`${first}\`.`);
  return parsed.positionals;
}
