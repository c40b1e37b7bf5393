/** The syntax of race and drill files, as topics of `explain`. `npm run generate` writes the JSON from the manual. */
import topics from './file-syntax.json';

export const fileSyntax: ReadonlyMap<string, string> = new Map(Object.entries(topics));
