/** Compares generated code with the existing files, to tell the host which to create and which to edit. */
import type { CodeFile, GeneratedCode, PlanConflict } from './types';

export interface Change extends CodeFile {
  /** The text that the file has now. */
  readonly before: string;
}

export interface Changes {
  readonly created: readonly CodeFile[];
  /** Additions to files of the project: mix.exs, the configuration, the supervision tree. */
  readonly edited: readonly Change[];
  /** Generated files that already exist with different content. These belong to the user and are never overwritten. */
  readonly differing: readonly Change[];
}

export async function changesFor(
  { files }: Pick<GeneratedCode, 'files'>,
  read: (path: string) => Promise<string | undefined>,
): Promise<Changes> {
  const compared = await Promise.all(files.map(async (file) => ({ file, before: await read(file.path) })));
  const changed = compared.flatMap(({ file, before }) =>
    before === undefined || before.replaceAll('\r\n', '\n') === file.text.replaceAll('\r\n', '\n') ? [] : [{ ...file, before }],
  );
  return {
    created: compared.filter(({ before }) => before === undefined).map(({ file }) => file),
    edited: changed.filter(({ edit }) => edit),
    differing: changed.filter(({ edit }) => !edit),
  };
}

/** The code with the edits that have conflicts among its files. */
export function withProposals<Code extends Pick<GeneratedCode, 'files' | 'proposals'>>(code: Code): Code {
  const { files, proposals = [] } = code;
  return { ...code, proposals: [], files: [...new Map([...files, ...proposals].map((file) => [file.path, file])).values()] };
}

export const conflictText = ({ path, line, message }: PlanConflict): string => `\`${path}:${line + 1}\`: ${message}`;

/** Says which generated files the project has with other content. */
export function differenceText(paths: readonly string[]): string {
  const [differ, were] = paths.length === 1 ? ['differs', 'It was edited, or'] : ['differ', 'They were edited, or'];
  return `${paths.join(', ')} ${differ} from the code for these answers. ${were} written for other answers.`;
}

/**
 * Returns an error message if a generated module or migration already exists with different content: the rest of the code would then rely
 * on the wrong module or table.
 */
export function conflictIn({ differing }: Changes, freeName?: string): string | undefined {
  const paths = differing.map(({ path }) => path).filter((path) => path.startsWith('lib/') || path.includes('/migrations/'));
  if (paths.length === 0) return undefined;
  const rename = `Give the design another name${freeName ? `, such as ${freeName}` : ''}, or move your code.`;
  return `${paths.join(', ')} already ${paths.length === 1 ? 'exists' : 'exist'} with other code: your own, or that for other answers. The wizard does not convert or replace it. ${rename}`;
}
