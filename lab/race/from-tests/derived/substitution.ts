/** Replaces ids and strings in the arguments of a recorded call: in the term that the nodes replay, and in the source of a race file. */

/** Maps the digits of an integer, or the content of a string, to its replacement. */
export type Substitution = ReadonlyMap<string, string>;

/** Matches a possible row id: a UUID, or an integer of nine or ten digits. */
export const rowIdPattern = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|\b\d{9,10}\b/g;

/** Replaces the whole string, or else the ids inside it, as in a topic or a path. */
const substituteString = (text: string, substitution: Substitution): string =>
  substitution.get(text) ?? text.replace(rowIdPattern, (id) => substitution.get(id) ?? id);

/** Applies the substitution to the strings and integer ids in Elixir source that the agent printed. */
export function substituteSource(source: string, substitution: Substitution): string {
  return source.replace(/"(?:[^"\\]|\\.)*"|\b\d{9,10}\b/gs, (token, at: number) => {
    if (token.startsWith('"')) return `"${substituteString(token.slice(1, -1), substitution)}"`;
    return source[at - 1] === '.' || source[at + token.length] === '.' ? token : (substitution.get(token) ?? token);
  });
}

const [integerTag, binaryTag] = [98, 109];

/** By external term format tag: the size of its fixed payload or header. A container's elements follow as terms of their own. */
const fixedSizes: Readonly<Record<number, number>> = { 70: 8, 97: 1, 99: 31, 104: 1, 105: 4, 106: 0, 108: 4, 112: 29, 113: 0, 116: 4 };
/** By tag of a length-prefixed term: the size of the length field, and the number of bytes between it and the content. */
const lengthPrefixSizes: Readonly<Record<number, readonly [number, number]>> = {
  77: [4, 1],
  100: [2, 0],
  107: [2, 0],
  109: [4, 0],
  110: [1, 1],
  111: [4, 1],
  115: [1, 0],
  118: [2, 0],
  119: [1, 0],
};
const [closureTag, pidTag] = [112, 88];

/**
 * Applies the substitution to a term in Erlang's external term format. One linear pass suffices, because containers store element counts
 * rather than byte sizes. Returns `undefined` on an unknown tag.
 */
export function substituteTerm(term: Buffer, substitution: Substitution): Buffer | undefined {
  const parts = [term.subarray(0, 1)];
  const closures: { readonly head: Buffer; readonly end: number }[] = [];
  for (let at = 1; at < term.length;) {
    const size = sizeAt(term, at);
    if (size === undefined) return undefined;
    const old = term.subarray(at, at + size);
    const part = substituteLeaf(old, substitution);
    // Closures do store a byte size, which includes captured values, so update every enclosing closure.
    while ((closures.at(-1)?.end ?? term.length) <= at) closures.pop();
    for (const { head } of closures) head.writeUInt32BE(head.readUInt32BE(1) + part.length - size, 1);
    if (old[0] === closureTag) closures.push({ head: part, end: at + 1 + old.readUInt32BE(1) });
    parts.push(part);
    at += size;
  }
  return Buffer.concat(parts);
}

function sizeAt(term: Buffer, at: number): number | undefined {
  const tag = term[at] ?? 0;
  if (tag === integerTag) return 5;
  // A pid, such as a closure's creator, is a node atom followed by three 32-bit numbers.
  if (tag === pidTag) return 1 + (sizeAt(term, at + 1) ?? 0) + 12;
  const [fixed, counted] = [fixedSizes[tag], lengthPrefixSizes[tag]];
  if (counted) return 1 + counted[0] + counted[1] + term.readUIntBE(at + 1, counted[0]);
  return fixed === undefined ? undefined : 1 + fixed;
}

/** Applies the substitution to an encoded integer or binary. Always returns a copy, which the caller may modify. */
function substituteLeaf(leaf: Buffer, substitution: Substitution): Buffer {
  const copy = Buffer.from(leaf);
  if (leaf[0] === integerTag) {
    const id = substitution.get(String(leaf.readInt32BE(1))) ?? '';
    if (/^\d{9,10}$/.test(id) && Number(id) < 2 ** 31) copy.writeInt32BE(Number(id), 1);
  }
  if (leaf[0] !== binaryTag) return copy;
  const text = leaf.toString('utf8', 5);
  const other = substituteString(text, substitution);
  if (other === text) return copy;
  const content = Buffer.from(other);
  copy.writeUInt32BE(content.length, 1);
  return Buffer.concat([copy.subarray(0, 5), content]);
}
