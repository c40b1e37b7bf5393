/** What the source of a call's arguments says about the call. */

/** A column or a key that says in which state something is. */
export const stateName = /(?:^|_)(?:status|state|stage|phase|role|kind|type|level|plan|tier|decision|action)$/;

interface Literal {
  /** As it is written: `:open`, `true`, `"ann"`. */
  readonly text: string;
  /** Of the map or keyword list that it is a value of. */
  readonly key: string | undefined;
  /** 0 for an argument itself. */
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
 * What makes calls of one function different requests, as in `decide(offer, :accepted)` and `update(offer, %{status: "refused"})`. `isWhole`: the
 * source has the call around the arguments, and perhaps one that builds a changeset.
 */
export function variantOf(source: string, isWhole: boolean): string {
  const outer = isWhole ? 2 : 0;
  const tells = ({ text, key, depth }: Literal) =>
    /^(?::\w+|true|false|"[a-z_]{2,20}")$/.test(text) &&
    depth <= outer + 1 &&
    (key === undefined ? depth <= outer || text.startsWith(':') : stateName.test(key));
  // Without its quotes a word sorts after an atom, which is surer not to be a name.
  return literalsOf(source)
    .filter(tells)
    .map(({ text }) => text.replaceAll('"', ''))
    .join();
}

/** The strings that are neither keys nor states, and that read the same in source as they are. */
export function stringsOf(source: string): readonly string[] {
  const strings = literalsOf(source).flatMap(({ text, key = '' }) =>
    /^"[^\\]+"$/.test(text) && !stateName.test(key) && key !== 'tenant' ? [text.slice(1, -1)] : [],
  );
  return [...new Set(strings)];
}
