/** Builds the patches that `--diff` prints. */
import { FILE_HEADERS_ONLY, formatPatch, structuredPatch } from 'diff';
import { type ByteOrderMark, isUtf16, withMark } from '../../../core/text/encoding';
import type { Host } from '../terminal/host';
import { oneLine, printableLines } from '../terminal/text';

export interface Change {
  readonly target: { readonly file: string; readonly shown: string };
  /** Undefined for a new file. */
  readonly before: string | undefined;
  readonly after: string;
  readonly bom?: ByteOrderMark | undefined;
}

/**
 * Returns the patch for one file. On a terminal, control characters are made printable. That would break `git apply`, so piped output omits
 * such a file with a note, as it does a UTF-16 file.
 */
export function patchOf(fix: Change, host: Host, instead = 'Use `--fix`.'): string {
  if (isUtf16(fix.bom) && !host.stdout.isTTY) {
    host.note(oneLine(`${fix.target.shown}: left out of the patch, because a patch cannot be applied to a UTF-16 file. ${instead}`));
    return '';
  }
  const diff = unifiedDiff(fix);
  const text = diff.replaceAll('\r\n', '\n');
  const printed = printableLines(text);
  if (host.stdout.isTTY) return printed;
  if (printed === text) return diff;
  host.note(oneLine(`${fix.target.shown}: omitted from the patch, because the affected lines contain control characters. ${instead}`));
  return '';
}

export function unifiedDiff({ target, before, after, bom }: Change): string {
  const old = before === undefined ? '/dev/null' : `a/${target.shown}`;
  return formatPatch(structuredPatch(old, `b/${target.shown}`, withMark(before ?? '', bom), withMark(after, bom)), FILE_HEADERS_ONLY);
}
