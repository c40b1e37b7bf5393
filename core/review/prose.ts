/** Helpers for review text, in which backticks enclose code and everything else is rendered as plain text. */

import { backtickedName } from '../text/markdown';

/** Wraps a sign of a cluster in backticks, unless it is a phrase of plain words. */
export const signText = (what: string): string => (/^\w+(?: \w+)+$/.test(what) ? what : backtickedName(what));

/** Prefixes the note with the item's name, if that name starts with code. */
export const caveatOf = (name: string, note: string): string => (name.startsWith('`') ? `${name}. ${note}` : note);

/** Introduces `PartitionTable.others`. */
export const nodeLocalLead = 'Your code decides how partitions affect per-node components';

export const readingListTitle = 'Files to read first';
export const readingListLead =
  'A place to start, not findings: the files of any action above, then those that do the most with other nodes or shared state.';
