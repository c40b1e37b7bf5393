/** Edits as the lines of a unified diff, for terminals and assistants. It hides secrets, so it is not a patch. */
import { structuredPatch } from 'diff';
import type { PreparedSuggestion } from '../../../core/lint/suggestion';
import { applyEdits } from '../../../core/text/positions';
import type { Document } from '../output/report';
import { oneLine, printable } from '../terminal/text';
import { withFileSecretsHidden } from './secret-edits';

interface ShownFile {
  readonly path: string;
  readonly before: string | undefined;
  readonly after: string;
}

/** Each hunk begins with `@@ path:line`. `side` says in which version that line is. */
export const hunkLines = (files: readonly ShownFile[], side: 'oldStart' | 'newStart' = 'oldStart'): readonly string[] =>
  withFileSecretsHidden(files).flatMap(({ path, before = '', after }) =>
    structuredPatch(path, path, before, after, undefined, undefined, { context: 1 }).hunks.flatMap((hunk) => [
      `@@ ${oneLine(path)}:${hunk[side]}`,
      ...hunk.lines.filter((line) => !line.startsWith('\\')).map((line) => printable(line.trimEnd())),
    ]),
  );

/** `path` is the file of the finding. */
export function suggestionDiff({ edits }: PreparedSuggestion, path: string, documents: ReadonlyMap<string, Document>): readonly string[] {
  const files = [...new Set([...edits.map((edit) => edit.path ?? path), path])].map((file) => {
    const before = documents.get(file)?.text ?? '';
    const ofFile = edits.filter((edit) => (edit.path ?? path) === file);
    return { path: file, before, after: applyEdits(before, ofFile) };
  });
  return hunkLines(files);
}

/** For an assistant, which would copy the asterisks into the file. */
export const withSecretAdvice = (lines: readonly string[]): readonly string[] =>
  lines.some((line) => /^\+.*\*{3}/.test(line)) ? [...lines, '`***` hides a secret: keep the value that the file has.'] : lines;
