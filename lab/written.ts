/** Finds and reads race files and drill files. The agent parses them. */
import { readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { decodeText } from '../core/text/encoding';
import { LabError } from './error';
import { entriesOf } from './nodes/directories';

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
  return projects.flatMap((project) => filesIn(kind, path.join(project, 'test', 'netsplit')));
}

export function filesIn(kind: Kind, directory: string): readonly string[] {
  return [...entriesOf(directory)].sort().flatMap((name) => (name.endsWith(`.${kind}.exs`) ? [path.join(directory, name)] : []));
}

/** The blocks that the argument selects. `shown` is the file's path from the root. */
export async function readWritten<Block extends { readonly name: string; readonly line: number }>(
  kind: Kind,
  root: string,
  { file, line }: FileArgument,
  parse: (text: string) => Promise<Parsed<Block>>,
): Promise<{ shown: string; prelude: Text; blocks: readonly Block[] }> {
  const shown = path.relative(root, realpathSync(file));
  const decoded = decodeText(readFileSync(file));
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
