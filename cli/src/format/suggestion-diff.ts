/** A suggestion as the lines of a unified diff, for terminals and assistants. */
import { structuredPatch } from 'diff';
import type { PreparedSuggestion } from '../../../core/lint/suggestion';
import { applyEdits } from '../../../core/text/positions';
import { withSecretsHidden } from '../../../core/text/source-secrets';
import type { Document } from '../output/report';
import { oneLine, printable } from '../terminal/text';

/** Each hunk begins with `@@ path:line`. `path` is the file of the finding. */
export function suggestionDiff({ edits }: PreparedSuggestion, path: string, documents: ReadonlyMap<string, Document>): readonly string[] {
  return [...new Set(edits.map((edit) => edit.path ?? path))].flatMap((file) => {
    const before = documents.get(file)?.text ?? '';
    const after = applyEdits(
      before,
      edits.filter((edit) => (edit.path ?? path) === file),
    );
    const { hunks } = structuredPatch(file, file, withSecretsHidden(before), withSecretsHidden(after), undefined, undefined, {
      context: 1,
    });
    return hunks.flatMap(({ oldStart, lines }) => [
      `@@ ${oneLine(file)}:${oldStart}`,
      ...lines.filter((line) => !line.startsWith('\\')).map((line) => printable(line.trimEnd())),
    ]);
  });
}
