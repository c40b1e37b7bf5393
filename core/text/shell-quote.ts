/** Quotes an argument for a POSIX shell, if it needs quoting. */
export const shellQuote = (word: string): string => (/^[\w=/.,:@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
