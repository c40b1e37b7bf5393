/** Finds and reads race files and drill files. The agent parses them. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { decodeText } from '../core/text/encoding';
import { formatLimitAmount, limits } from '../core/text/limits';
import { LabError } from './error';
import { resolveSymlinks } from './nodes/paths';

type ScenarioFileKind = 'race' | 'drill';

const docPageByKind: Readonly<Record<ScenarioFileKind, string>> = { race: 'docs/lab/race.md', drill: 'docs/lab/drill.md' };

/** An absolute file path, with an optional line that selects one race or drill in it. */
export interface FileArgument {
  readonly file: string;
  readonly line?: number;
  /** The content of a file that was not saved. */
  readonly text?: string;
}

/** Code in a file. `quoted` is its syntax tree as the agent encoded it. */
export interface ParsedSource {
  readonly text: string;
  readonly quoted: string;
  readonly line: number;
}

export type ParseResult<Block> =
  { readonly prelude: ParsedSource; readonly blocks: readonly Block[] } | { readonly error: string; readonly line: number };

/** Called for a file that may be a misnamed race or drill file, such as an `.exs` file that is not a test. */
export type OnMisnamed = (file: string) => void;

/** Returns the race or drill files under `test/netsplit`, in the project and in each of `children`, the applications of an umbrella. */
export function findProjectScenarioFiles(
  kind: ScenarioFileKind,
  root: string,
  children: readonly string[] = [],
  onMisnamed?: OnMisnamed,
): readonly string[] {
  const projects = [root, ...children];
  const files = projects.flatMap((project) => scenarioFilesIn(kind, path.join(project, 'test', 'netsplit'), onMisnamed));
  // Fail early on an unreadable or oversized file, before the project is copied and compiled.
  for (const file of files) contentOf(kind, file, path.relative(root, file));
  return files;
}

/** Finds the race or drill files in a directory, recursively unless it is the root of a Mix project. */
export function scenarioFilesIn(kind: ScenarioFileKind, directory: string, onMisnamed?: OnMisnamed): readonly string[] {
  const isProject = existsSync(path.join(directory, 'mix.exs'));
  const files = isProject ? nonHiddenEntries(directory) : filesBelow(directory, new Set());
  if (!isProject) for (const file of files.filter(isMisnamed)) onMisnamed?.(file);
  return files.filter((file) => file.endsWith(`.${kind}.exs`));
}

const isMisnamed = (file: string): boolean =>
  /\.(?:exs|(?:race|drill)(?:\.ex)?)$/i.test(file) && !/(?:\.race|\.drill|_test|\/test_helper|\/mix)\.exs$/.test(file);

function nonHiddenEntries(directory: string): readonly string[] {
  try {
    // Editors and macOS leave hidden files with the same ending, such as `.#a.race.exs` and `._a.race.exs`.
    const names = readdirSync(directory).filter((name) => !name.startsWith('.'));
    return names.sort().map((name) => path.join(directory, name));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return [];
    throw new LabError(`the folder ${directory} cannot be read (${code}). Check its permissions, or where it links to.`);
  }
}

/** Follows links, and enters each directory once. */
function filesBelow(directory: string, seen: Set<string>): readonly string[] {
  const real = resolveSymlinks(directory);
  if (seen.has(real)) return [];
  seen.add(real);
  const fetched = ['node_modules', ...(existsSync(path.join(directory, 'mix.exs')) ? ['deps', '_build'] : [])];
  return nonHiddenEntries(directory).flatMap((file) => {
    // List a directory named like a race or drill file too: reading it later gives a clear error.
    if (/\.(?:race|drill)\.exs$/.test(file) || !existsSync(`${file}/`)) return [file];
    return fetched.includes(path.basename(file)) ? [] : filesBelow(file, seen);
  });
}

function contentOf(kind: ScenarioFileKind, file: string, shown: string): Buffer {
  try {
    const stat = statSync(file);
    if (!stat.isFile()) throw new LabError(`${shown} is not a file. Rename or remove it.`);
    if (stat.size > limits.labFile.most)
      throw new LabError(`${shown} has more than ${formatLimitAmount(limits.labFile)}, too much for a ${kind} file. Split or remove it.`);
    return readFileSync(file);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    throw new LabError(`${shown} cannot be read (${code}). Check its permissions, or where it links to.`);
  }
}

/** Parses a race or drill file, and returns the blocks that the argument selects. `shown` is the file's path relative to `root`. */
export async function readScenarioFile<Block extends { readonly name: string; readonly line: number }>(
  kind: ScenarioFileKind,
  root: string,
  { file, line, text }: FileArgument,
  parse: (text: string) => Promise<ParseResult<Block>>,
): Promise<{ shown: string; prelude: ParsedSource; blocks: readonly Block[] }> {
  const shown = path.relative(root, resolveSymlinks(file));
  const decoded = text !== undefined ? { text } : decodeText(contentOf(kind, file, shown));
  if ('reason' in decoded) throw new LabError(`${shown} cannot be read: it is ${decoded.reason}. Save it as UTF-8.`);
  // Convert each lone CR to LF, since Elixir accepts only LF and CRLF as line endings.
  const parsed = await parse(decoded.text.replace(/\r(?!\n)/g, '\n'));
  if ('error' in parsed) throw new LabError(`${shown}:${parsed.line}: ${parsed.error}`);
  const extra = parsed.blocks[limits.blocks.most];
  if (extra) throw new LabError(`${shown}:${extra.line}: a file has at most ${limits.blocks.most} ${kind}s. Split it.`);
  const twice = parsed.blocks.find((block, index) => parsed.blocks.findIndex(({ name }) => name === block.name) < index);
  if (twice) throw new LabError(`${shown}:${twice.line}: another ${kind} in this file has the same name. Rename one.`);
  const blocks = line === undefined ? parsed.blocks : parsed.blocks.filter((block) => block.line <= line).slice(-1);
  if (blocks.length === 0)
    throw new LabError(
      `${shown} has no \`${kind} "NAME" do … end\`${line === undefined ? '' : ` at line ${line}`}. See ${docPageByKind[kind]}.`,
    );
  return { shown, prelude: parsed.prelude, blocks };
}
