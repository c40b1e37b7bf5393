/** Replaces ids and strings in the arguments of a recorded call: in the term that the nodes replay, and in the source of a race file. */

/** From the text of an integer, or the content of a string, to its replacement. */
export type Substitution = ReadonlyMap<string, string>;

/** What may be the id of a row. */
export const ids = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|\b\d{9,10}\b/g;

/** An id may be part of a string, as in a topic or a path. */
const replaced = (text: string, substitution: Substitution): string =>
  substitution.get(text) ?? text.replace(ids, (id) => substitution.get(id) ?? id);

/** `source` is as the agent writes terms. */
export function substituteSource(source: string, substitution: Substitution): string {
  return source.replace(/"(?:[^"\\]|\\.)*"|\b\d{9,10}\b/gs, (token, at: number) => {
    if (token.startsWith('"')) return `"${replaced(token.slice(1, -1), substitution)}"`;
    return source[at - 1] === '.' || source[at + token.length] === '.' ? token : (substitution.get(token) ?? token);
  });
}

const [integerTag, binaryTag] = [98, 109];

/** The bytes after a tag that hold no term and have a fixed number. The terms that a container holds follow it. */
const fixedSizes: Readonly<Record<number, number>> = { 70: 8, 97: 1, 99: 31, 104: 1, 105: 4, 106: 0, 108: 4, 112: 29, 113: 0, 116: 4 };
/** The bytes of a length, and those between it and the content. */
const countedSizes: Readonly<Record<number, readonly [number, number]>> = {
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
 * `term` is in the external term format. That is a sequence of tags in which containers count their terms rather than their bytes, so one pass
 * does. Returns undefined for a tag that is not known here.
 */
export function substituteTerm(term: Buffer, substitution: Substitution): Buffer | undefined {
  const parts = [term.subarray(0, 1)];
  const closures: { readonly head: Buffer; readonly end: number }[] = [];
  for (let at = 1; at < term.length; ) {
    const size = sizeAt(term, at);
    if (size === undefined) return undefined;
    const old = term.subarray(at, at + size);
    const part = substituteLeaf(old, substitution);
    // A closure is the exception: it has its size, with what it has captured.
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
  // The creator of a closure: the atom of its node, and three numbers.
  if (tag === pidTag) return 1 + (sizeAt(term, at + 1) ?? 0) + 12;
  const [fixed, counted] = [fixedSizes[tag], countedSizes[tag]];
  if (counted) return 1 + counted[0] + counted[1] + term.readUIntBE(at + 1, counted[0]);
  return fixed === undefined ? undefined : 1 + fixed;
}

/** Always a copy. */
function substituteLeaf(leaf: Buffer, substitution: Substitution): Buffer {
  const copy = Buffer.from(leaf);
  if (leaf[0] === integerTag) {
    const id = substitution.get(String(leaf.readInt32BE(1))) ?? '';
    if (/^\d{9,10}$/.test(id) && Number(id) < 2 ** 31) copy.writeInt32BE(Number(id), 1);
  }
  if (leaf[0] !== binaryTag) return copy;
  const text = leaf.toString('utf8', 5);
  const other = replaced(text, substitution);
  if (other === text) return copy;
  const content = Buffer.from(other);
  copy.writeUInt32BE(content.length, 1);
  return Buffer.concat([copy.subarray(0, 5), content]);
}
