/** The verdict of `netsplit verify` as its page shows it. See docs/lab/verify.md. */

import type { Comparison, RunView } from '../../../core/picture/view';
import { capitalize } from '../../../core/text/words';
import type { Verification } from '../../webview/messages';

export function verificationOf({ verdict: conclusion, sections }: RunView, { verdict, against, checks }: Comparison): Verification {
  // The reasons come last in a terminal, where the reader starts at the end.
  const notes = sections.toReversed().flatMap((section) => section.notes ?? []);
  const reasons = notes.map((note) => {
    if (typeof note === 'string') return { message: note };
    const { label, text, tone: _, ...place } = note;
    return { ...place, message: label ? `${capitalize(label)}: ${text}` : text };
  });
  return { verdict, conclusion, reasons, against, checks };
}
