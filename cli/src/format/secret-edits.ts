/** Keeps the secrets of the user's files out of the edits that are printed, without making those edits wrong. */
import type { PreparedEdit } from '../../../core/lint/suggestion';
import { secretValues } from '../../../core/text/mask-values';
import { applyEdits, contains, type Range, shiftedBy } from '../../../core/text/positions';
import { occurrencesOf, secretsWrittenIn, withSecretsHidden } from '../../../core/text/source-secrets';
import type { Document } from '../output/report';

interface Versions {
  readonly path: string;
  /** Undefined for a new file. */
  readonly before: string | undefined;
  readonly after: string;
}

/** Hides the secrets that the files had, wherever the edit puts them. A file without one is returned as it is. */
export function withFileSecretsHidden<File extends Versions>(files: readonly File[]): readonly File[] {
  const secrets = [...secretValues(), ...files.flatMap(({ path, before = '' }) => secretsWrittenIn(before, path))];
  return files.map((file) => {
    const hidden = (text: string) => withSecretsHidden(text, file.path, occurrencesOf(secrets, text, file.path));
    const [before, after] = [file.before && hidden(file.before), hidden(file.after)];
    return before === file.before && after === file.after ? file : { ...file, before, after };
  });
}

const secretsByDocument = new WeakMap<Document, readonly string[]>();

function secretsOf(document: Document | undefined, path: string): readonly string[] {
  if (!document) return [];
  const secrets = secretsByDocument.get(document) ?? secretsWrittenIn(document.text, path);
  secretsByDocument.set(document, secrets);
  return secrets;
}

/**
 * Returns edits with the same result that quote no secret: they replace the text around each one. Returns undefined if a secret is moved or
 * copied. `path` is the file of the finding.
 */
export function editsAroundSecrets(
  edits: readonly PreparedEdit[],
  path: string,
  documents: ReadonlyMap<string, Document>,
): readonly PreparedEdit[] | undefined {
  const fileOf = (edit: PreparedEdit) => edit.path ?? path;
  const secrets = [...new Set([path, ...edits.map(fileOf)])].flatMap((file) => secretsOf(documents.get(file), file));
  const parts = edits.map((edit) => {
    if (!secrets.some((secret) => edit.newText.includes(secret))) return [edit];
    const before = documents.get(fileOf(edit))?.text ?? '';
    const inserted = { start: edit.range.start, end: edit.range.start + edit.newText.length };
    const quoted = occurrencesOf(secrets, applyEdits(before, [edit]), fileOf(edit)).filter((range) => contains(inserted, range));
    return splitAround(
      edit,
      quoted.map((range) => shiftedBy(range, -inserted.start)),
      before,
    );
  });
  return parts.every((part) => part !== undefined) ? parts.flat() : undefined;
}

/** `kept` has ranges of the new text, in order. Each must be in the replaced text too, in that order, and outside the tab stops. */
function splitAround(edit: PreparedEdit, kept: readonly Range[], before: string): readonly PreparedEdit[] | undefined {
  const { tabStops = [], ...plain } = edit;
  const parts: PreparedEdit[] = [];
  let [old, now] = [edit.range.start, 0];
  const addPart = (oldEnd: number, end: number) => {
    const stops = tabStops.filter((stop) => contains({ start: now, end }, stop)).map((stop) => shiftedBy(stop, -now));
    const part = { ...plain, range: { start: old, end: oldEnd }, newText: edit.newText.slice(now, end) };
    parts.push(stops.length > 0 ? { ...part, tabStops: stops } : part);
  };
  for (const { start, end } of kept) {
    if (end <= now) continue;
    const secret = edit.newText.slice(Math.max(start, now), end);
    const at = before.slice(0, edit.range.end).indexOf(secret, old);
    if (at < 0) return undefined;
    addPart(at, end - secret.length);
    [old, now] = [at + secret.length, end];
  }
  addPart(edit.range.end, edit.newText.length);
  return parts.flatMap((part) => part.tabStops ?? []).length === tabStops.length ? parts : undefined;
}
