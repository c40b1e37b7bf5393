/**
 * Keeps the values of secret variables out of all that a lab command prints. The lab masks what it knows to be the application's data,
 * before it shortens that. This catches the rest, such as the output of a failed boot or the name of a test.
 */
import { maskValues } from '../../../core/text/mask';
import { maskData } from '../../../core/text/mask-data';
import type { Host } from '../terminal/host';

/** Identifiers, and source text that the reader may write to a file. */
const verbatimFields = new Set(['id', 'path', 'edits', 'files', 'raceFile', 'drillFile']);

export const maskJson = <Json>(json: Json): Json => maskData(json, maskValues, verbatimFields);

export const holdsSecret = ({ text }: { readonly text: string }): boolean => maskValues(text) !== text;

/** Returns a host whose notes and status line are masked. Standard output is not, because it may be a patch. */
export function withMaskedNotes(host: Host): Host {
  const { note, statusLine } = host;
  return {
    ...host,
    note: (message) => note(maskValues(message)),
    statusLine: statusLine && { ...statusLine, show: (text) => statusLine.show(maskValues(text)) },
  };
}
