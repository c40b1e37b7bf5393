/** Builds the patches that `--diff` prints. */
import { FILE_HEADERS_ONLY, formatPatch, structuredPatch } from 'diff';
import { type ByteOrderMark, isUtf16, withMark } from '../../../core/text/encoding';
import { withFileSecretsHidden } from '../format/secret-edits';
import { hunkLines } from '../format/suggestion-diff';
import type { Host } from '../terminal/host';
import { oneLine, printableLines } from '../terminal/text';

export interface Change {
  readonly target: { readonly file: string; readonly shown: string };
  /** Undefined for a new file. */
  readonly before: string | undefined;
  readonly after: string;
  readonly bom?: ByteOrderMark | undefined;
}

/** Returns a diff for each file, with less context where that leaves out a secret. Returns undefined if one must quote a secret. */
export function diffsWithoutSecrets(changes: readonly Change[]): readonly string[] | undefined {
  const files = changes.map((change) => ({ ...change, path: change.target.shown }));
  const diffs = withFileSecretsHidden(files).map((hidden, index) => {
    const exact = files[index] ?? hidden;
    if (hidden === exact) return unifiedDiff(exact);
    // `git apply` needs one line of context.
    const context = [4, 1].find((lines) => unifiedDiff(hidden, lines) === unifiedDiff(exact, lines));
    return context === undefined ? undefined : unifiedDiff(exact, context);
  });
  return diffs.every((diff) => diff !== undefined) ? diffs : undefined;
}

/** Shows the changes in a form that neither `git apply` nor `patch` accepts. */
export const notAPatch = (changes: readonly Change[]): string =>
  `${hunkLines(changes.map((change) => ({ ...change, path: change.target.shown }))).join('\n')}\n`;

/** Returns what `--diff` prints. `instead` says how to get the edit without a patch. */
export function patchOf(changes: readonly Change[], host: Host, instead = 'Use `--fix`.', revealsSecrets = false): string {
  const diffs = revealsSecrets ? changes.map((change) => unifiedDiff(change)) : diffsWithoutSecrets(changes);
  if (diffs) return changes.map((change, index) => printedDiff(change, diffs[index] ?? '', host, instead)).join('');
  host.note(`this is not a patch, because one would quote a secret. ${instead}`);
  return notAPatch(changes);
}

/**
 * On a terminal, control characters are made printable. That would break `git apply`, so piped output omits such a file with a note, as it
 * does a UTF-16 file.
 */
function printedDiff(fix: Change, diff: string, host: Host, instead: string): string {
  if (isUtf16(fix.bom) && !host.stdout.isTTY) {
    host.note(oneLine(`${fix.target.shown}: left out of the patch, because a patch cannot be applied to a UTF-16 file. ${instead}`));
    return '';
  }
  const text = diff.replaceAll('\r\n', '\n');
  const printed = printableLines(text);
  if (host.stdout.isTTY) return printed;
  if (printed === text) return diff;
  host.note(oneLine(`${fix.target.shown}: omitted from the patch, because the affected lines contain control characters. ${instead}`));
  return '';
}

export function unifiedDiff({ target, before, after, bom }: Change, context = 4): string {
  const old = before === undefined ? '/dev/null' : `a/${target.shown}`;
  const texts = [withMark(before ?? '', bom), withMark(after, bom)] as const;
  return formatPatch(structuredPatch(old, `b/${target.shown}`, ...texts, undefined, undefined, { context }), FILE_HEADERS_ONLY);
}
