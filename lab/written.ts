/** Finds and reads race files and drill files. The agent parses them. */
import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { decodeText } from '../core/text/encoding';
import { LabError } from './error';
import { entriesOf } from './nodes/directories';
import { resolved } from './nodes/paths';

type Kind = 'race' | 'drill';

const documents: Readonly<Record<Kind, string>> = { race: 'docs/lab.md', drill: 'docs/drill.md' };

/** A file, absolute, and the line of the one race or drill in it to run. */
export interface FileArgument {
  readonly file: string;
  readonly line?: number;
}

/** Code in a file. `quoted` is its syntax tree as the agent encoded it. */
export interface Text {
  readonly text: string;
  readonly quoted: string;
  readonly line: number;
}

export type Parsed<Block> =
  | { readonly prelude: Text; readonly blocks: readonly Block[] }
  | { readonly error: string; readonly line: number };

/** The files in `test/netsplit`, also of the children of an umbrella. */
export function findFiles(kind: Kind, root: string): readonly string[] {
  const projects = [root, ...entriesOf(path.join(root, 'apps')).map((name) => path.join(root, 'apps', name))];
  const files = projects.flatMap((project) => filesIn(kind, path.join(project, 'test', 'netsplit')));
  // Before the project is copied and compiled.
  for (const file of files) contentOf(kind, file, path.relative(root, file));
  return files;
}

export function filesIn(kind: Kind, directory: string): readonly string[] {
  // Editors and macOS leave hidden files with the same ending, such as `.#a.race.exs` and `._a.race.exs`.
  const names = entriesOf(directory).filter((name) => name.endsWith(`.${kind}.exs`) && !name.startsWith('.'));
  return names.sort().map((name) => path.join(directory, name));
}

/** A saved race holds at most 2 MB of rows. */
const maxBytes = 20e6;

function contentOf(kind: Kind, file: string, shown: string): Buffer {
  try {
    const stat = statSync(file);
    if (!stat.isFile()) throw new LabError(`${shown} is not a file. Rename or remove it.`);
    if (stat.size > maxBytes)
      throw new LabError(`${shown} has more than ${maxBytes / 1e6} MB, too much for a ${kind} file. Split or remove it.`);
    return readFileSync(file);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    throw new LabError(`${shown} cannot be read (${code}). Check its permissions, or where it links to.`);
  }
}

/** The blocks that the argument selects. `shown` is the file's path from the root. */
export async function readWritten<Block extends { readonly name: string; readonly line: number }>(
  kind: Kind,
  root: string,
  { file, line }: FileArgument,
  parse: (text: string) => Promise<Parsed<Block>>,
): Promise<{ shown: string; prelude: Text; blocks: readonly Block[] }> {
  const shown = path.relative(root, resolved(file));
  const decoded = decodeText(contentOf(kind, file, shown));
  if ('reason' in decoded) throw new LabError(`${shown} cannot be read: it is ${decoded.reason}. Save it as UTF-8.`);
  // Elixir takes LF and CRLF, but not CR alone.
  const parsed = await parse(decoded.text.replace(/\r(?!\n)/g, '\n'));
  if ('error' in parsed) throw new LabError(`${shown}:${parsed.line}: ${parsed.error}`);
  const twice = parsed.blocks.find((block, index) => parsed.blocks.findIndex(({ name }) => name === block.name) < index);
  if (twice) throw new LabError(`${shown}:${twice.line}: another ${kind} in this file has the same name. Rename one.`);
  const blocks = line === undefined ? parsed.blocks : parsed.blocks.filter((block) => block.line <= line).slice(-1);
  if (blocks.length === 0)
    throw new LabError(
      `${shown} has no \`${kind} "NAME" do … end\`${line === undefined ? '' : ` at line ${line}`}. See ${documents[kind]}.`,
    );
  return { shown, prelude: parsed.prelude, blocks };
}
