/** The knowledge base: the file of the project into which decisions and investigations are written. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { unescapeMarkdown } from '../../../core/text/markdown';
import type { SourceText } from '../../../core/workspace/files';
import { knowledgeBasePaths, type Section, type UpsertResult, upsert } from '../../../design/shared/learnings';
import { checkWritable, replaceText, writeFile } from '../../../host/atomic-write';
import { readValidText, reasonOf } from '../../../host/disk';
import { Failure } from '../failure';
import { relativePath } from '../files/shown-paths';
import type { Flag, ParsedArguments } from '../options/arguments';
import type { Host } from '../terminal/host';

/** The `--write` flag, shared by all commands that can save to the knowledge base. */
export const knowledgeBaseFlag: Flag = {
  value: 'FILE',
  optional: true,
  help: `save to this Markdown file, replacing an earlier version\n(default: ${knowledgeBasePaths[0]} if it exists, otherwise ${knowledgeBasePaths[1]})`,
};

/** The Markdown file that `--write` updates. */
export interface KnowledgeBase {
  /** The absolute path. */
  readonly file: string;
  /** The path for messages, relative to the working directory. */
  readonly shown: string;
  /** Returns the file's text, or '' if it does not exist yet. */
  read(): string;
  write(section: Section): void;
}

/** Returns the target of `--write`, or undefined without the flag. Throws a `Failure` up front if the file is not writable. */
export function knowledgeBaseOf(parsed: ParsedArguments, host: Host): KnowledgeBase | undefined {
  if (!parsed.has('write')) return undefined;
  const file = path.resolve(host.cwd, parsed.value('write') ?? defaultKnowledgeBase(host.cwd));
  const shown = relativePath(host.cwd, file);
  if (!/\.(md|markdown)$/i.test(file)) throw new Failure(`\`--write ${shown}\`: expected the name of a Markdown file, ending in .md.`);
  if (!existsSync(path.dirname(file))) throw new Failure(`\`${shown}\` cannot be written: its directory does not exist.`);
  if (existsSync(file)) readSourceOrFail(file, shown);
  try {
    checkWritable(file, host.cwd);
  } catch (error) {
    throw new Failure(`\`${shown}\` cannot be written: ${reasonOf(error)}. Nothing was written.`);
  }
  return {
    file,
    shown,
    read: () => (existsSync(file) ? readSourceOrFail(file, shown).text : ''),
    write: (section) => saveSection(file, section, host),
  };
}

/** Atomically adds or replaces a section in a Markdown file, and reports the outcome on stderr. Throws a `Failure` if it cannot. */
export function saveSection(file: string, section: Section, host: Host): void {
  const shown = relativePath(host.cwd, file);
  const { outcome, notes } = upsertSectionInFile(file, shown, section, host.cwd);
  host.note(`${shown}: ${outcomeVerbs[outcome]} ${titleOf(section)}.`);
  for (const note of notes) host.note(`${shown}: ${note}`);
}

const outcomeVerbs: Readonly<Record<UpsertResult['outcome'] | 'created', string>> = {
  created: 'created with',
  appended: 'added',
  replaced: 'updated',
  unchanged: 'unchanged, already contains',
};

function titleOf({ heading }: Section): string {
  return `“${unescapeMarkdown(heading.replace(/^#+\s*/, ''))}”`;
}

function defaultKnowledgeBase(cwd: string): string {
  const [first = '', other = first] = knowledgeBasePaths;
  return existsSync(path.join(cwd, first)) ? first : other;
}

function readSourceOrFail(file: string, shown: string): SourceText {
  const source = readValidText(file);
  if (source.kind !== 'text') throw new Failure(`\`${shown}\` was not changed, because it cannot be read: ${source.reason}.`);
  return source;
}

function upsertSectionInFile(
  file: string,
  shown: string,
  section: Section,
  cwd: string,
): { readonly outcome: UpsertResult['outcome'] | 'created'; readonly notes: readonly string[] } {
  try {
    if (!existsSync(file)) {
      const { text, notes } = upsert('', section);
      if (writeFile(file, text, 'nothing', cwd)) return { outcome: 'created', notes };
    } else {
      const source = readSourceOrFail(file, shown);
      const { text, outcome, notes } = upsert(source.text, section);
      if (outcome === 'unchanged') return { outcome, notes };
      if (replaceText(file, source.text, text, cwd)) return { outcome, notes };
    }
  } catch (error) {
    if (error instanceof Failure) throw error;
    throw new Failure(`\`${shown}\` cannot be written: ${reasonOf(error)}.`);
  }
  throw new Failure(`\`${shown}\` was changed by another program in the meantime. Nothing was written; run again.`);
}
