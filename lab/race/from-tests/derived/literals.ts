/** Extracts literals from the source text of a call's arguments. */

/** Matches the name of a column or key that holds a state or category, such as `status` or `role`. */
export const stateNamePattern = /(?:^|_)(?:status|state|stage|phase|role|kind|type|level|plan|tier|decision|action)$/;

interface Literal {
  /** The source text: `:open`, `true`, `"ann"`. */
  readonly text: string;
  /** The literal's key, if it is a value in a map or keyword list. */
  readonly key: string | undefined;
  /** The bracket nesting depth. 0 for a top-level argument. */
  readonly depth: number;
}

function literalsOf(source: string): readonly Literal[] {
  const literals: Literal[] = [];
  let key: string | undefined;
  let depth = 0;
  for (const [text] of source.matchAll(/"(?:[^"\\]|\\.)*"(?: =>)?|\0[^\0]*\0|:?\w+:?|[,()[\]{}]/gs)) {
    if (text.endsWith(' =>') || /^\w+:$/.test(text)) {
      key = text.replace(/\W/g, '');
      continue;
    }
    if ('([{'.includes(text)) depth++;
    else if (')]}'.includes(text)) depth--;
    else if (/^(?:["]|:|true$|false$)/.test(text)) literals.push({ text, key, depth });
    key = undefined;
  }
  return literals;
}

/**
 * Returns the literals that make calls of one function different operations, as in `decide(offer, :accepted)` or `update(offer, %{status:
 * "refused"})`. `isWhole` means that `source` includes the call itself, and perhaps a nested call that builds a changeset.
 */
export function distinguishingLiteralsOf(source: string, isWhole: boolean): string {
  const outer = isWhole ? 2 : 0;
  const tells = ({ text, key, depth }: Literal) =>
    /^(?::\w+|true|false|"[a-z_]{2,20}")$/.test(text) &&
    depth <= outer + 1 &&
    (key === undefined ? depth <= outer || text.startsWith(':') : stateNamePattern.test(key));
  // Strip the quotes so that strings sort after atoms. Sampling keeps the variants that sort first, and an atom is more likely than a
  // string to select an operation.
  return literalsOf(source)
    .filter(tells)
    .map(({ text }) => text.replaceAll('"', ''))
    .join();
}

/** Returns the string literals without escapes, except map keys and the values of state or tenant keys. */
export function stringsOf(source: string): readonly string[] {
  const strings = literalsOf(source).flatMap(({ text, key = '' }) =>
    /^"[^\\]+"$/.test(text) && !stateNamePattern.test(key) && key !== 'tenant' ? [text.slice(1, -1)] : [],
  );
  return [...new Set(strings)];
}
