/** Helpers for the text of templates. */

export const indented = (text: string, by = '  '): string => text.replace(/^(?=.)/gm, by);

/** Settings on one line and without comments, to quote in a note. */
export const onOneLine = (block: string): string => block.replace(/^[ \t]*#.*\n/gm, '').replace(/\s+/g, ' ');
