/** Matches paths against globs in `.gitignore` syntax. The globs come from the checked project, so matching time must be bounded. */
import ignore from 'ignore';

/** The `ignore` library gets slow with many `**` in a pattern or many folders in a path. Real projects stay below these limits. */
const maxGlobstars = 3;
const maxFolders = 50;

/** Returns true if a path matches, false if a `!` glob negates it, and undefined otherwise. A folder's path must end with `/`. */
export type Matcher = (path: string) => boolean | undefined;

/** Later globs win. If a folder matches, so does everything in it. */
export function createMatcher(globs: readonly string[], ignoreCase = false): Matcher {
  const matcher = ignore({ ignorecase: ignoreCase, allowRelativePaths: true }).add(
    globs.filter((glob) => globstarsIn(glob) <= maxGlobstars),
  );
  // The library tries each glob on each path, and most paths have the fixed text of none.
  const fixedTexts = globs.filter((glob) => glob.trim() !== '' && !glob.startsWith('#')).map(fixedTextOf);
  const mayMatch = new RegExp(fixedTexts.join('|'), ignoreCase ? 'i' : '');
  return (path) => {
    if (!mayMatch.test(path) || path.split('/').length > maxFolders) return undefined;
    const { ignored, unignored } = matcher.test(path);
    return ignored || (unignored ? false : undefined);
  };
}

/** Returns a pattern for the longest run of plain characters in a glob, which every matching path contains. */
function fixedTextOf(glob: string): string {
  const runs = glob.replace(/[[\\].*/s, '').match(/[\w.-]+/g) ?? [];
  return runs.reduce((longest, run) => (run.length > longest.length ? run : longest), '').replaceAll('.', '\\.');
}

function globstarsIn(glob: string): number {
  return glob.split('**').length - 1;
}

/** Creates a matcher from the contents of a `.gitignore`. */
export function ignoreFileMatcher(text: string, ignoreCase = false): Matcher {
  return createMatcher(text.replace(/^\uFEFF/, '').split(/\r?\n/), ignoreCase);
}
