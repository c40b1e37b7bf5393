/** Limits how much a run parses solely for syntax errors. Parsing everything would make a large project much slower. */

/** In characters. */
const parseBudget = 200_000;

/** Returns a function that takes the text of a file that no rule needs, and says whether the run can still afford to parse it. */
export function createParseBudget(): (text: string) => boolean {
  let left = parseBudget;
  return ({ length }) => {
    if (length > left) return false;
    left -= length;
    return true;
  };
}
