/**
 * The cache's dependency graph: the reads (recorded queries about source files) that each result depends on, packed into one integer array.
 * A project has tens of thousands of reads and a run inspects few, so they are decoded on demand.
 */

import type { FileRead, Read, SearchRead } from '../../core/incremental/reads';
import type { Hash } from './digest';

/** Identifies a stored read by the index of its first cell in `Graph.cells`. */
export type ReadId = number;

export interface Graph {
  readonly strings: readonly string[];
  /**
   * Each read is encoded as its kind, the length of its payload, and the payload. Strings are indexes into `strings`. The payloads:
   * - file read: path, question, argument, and the two halves of the answer's hash
   * - search: name, argument, and the matching paths
   * - list: the ids of its reads
   */
  readonly cells: Int32Array;
  readonly searches: readonly ReadId[];
}

export const emptyGraph: Graph = { strings: [], cells: new Int32Array(), searches: [] };

/** Stands for a string that had a secret and cannot be restored. A read with it cannot be repeated, so it no longer holds. */
export const lostString = '\0';

const [fileKind, searchKind, listKind] = [0, 1, 2];

const payloadAt = ({ cells }: Graph, id: ReadId): Int32Array => cells.subarray(id + 2, id + 2 + (cells[id + 1] as number));

/** Returns the path of a file read, or undefined for another kind of read. */
export function pathAt({ cells, strings }: Graph, id: ReadId): string | undefined {
  return cells[id] === fileKind ? strings[cells[id + 2] as number] : undefined;
}

export function fileReadAt(graph: Graph, id: ReadId): FileRead & { readonly answer: Hash } {
  const [path = 0, question = 0, argument = 0, high = 0, low = 0] = payloadAt(graph, id);
  const text = (index: number): string => graph.strings[index] as string;
  return { path: text(path), question: text(question), argument: text(argument), answer: [high, low] };
}

export function searchAt(graph: Graph, id: ReadId): SearchRead {
  const [search = '', argument = '', ...paths] = Array.from(payloadAt(graph, id), (index) => graph.strings[index] as string);
  return { search, argument, paths };
}

/** Returns the ids in a list of reads, or undefined for another kind of read. */
export const listAt = (graph: Graph, id: ReadId): Int32Array | undefined =>
  graph.cells[id] === listKind ? payloadAt(graph, id) : undefined;

export interface GraphWriter {
  /** Adds a read of this run, or copies one from the old graph by id, including all nested reads. */
  add(read: Read | ReadId): ReadId;
  finish(): Graph;
}

export function createGraphWriter(old: Graph, answerTo: (read: FileRead) => Hash): GraphWriter {
  let cells = new Int32Array(Math.max(old.cells.length, 1 << 16));
  let size = 0;
  const searches: ReadId[] = [];
  const strings = new Map<string, number>();
  const added = new Map<Read, ReadId>();
  /** Maps an old id to the new id plus one; 0 means not copied yet. */
  const copied = new Int32Array(old.cells.length);

  function indexOf(text: string): number {
    if (!strings.has(text)) strings.set(text, strings.size);
    return strings.get(text) as number;
  }

  function append(kind: number, content: readonly number[]): ReadId {
    const id = size;
    size += 2 + content.length;
    if (size > cells.length) {
      const full = cells;
      cells = new Int32Array(4 * size);
      cells.set(full);
    }
    cells[id] = kind;
    cells[id + 1] = content.length;
    cells.set(content, id + 2);
    if (kind === searchKind) searches.push(id);
    return id;
  }

  function copy(id: ReadId): ReadId {
    if (copied[id] === 0) {
      const kind = old.cells[id] as number;
      const content: number[] = [];
      for (let at = 0; at < (old.cells[id + 1] as number); at++) {
        const cell = old.cells[id + 2 + at] as number;
        if (kind === listKind) content.push(copy(cell));
        else content.push(kind === fileKind && at >= 3 ? cell : indexOf(old.strings[cell] as string));
      }
      copied[id] = append(kind, content) + 1;
    }
    return (copied[id] as number) - 1;
  }

  function appendNew(read: Read): ReadId {
    if ('path' in read) return append(fileKind, [indexOf(read.path), indexOf(read.question), indexOf(read.argument), ...answerTo(read)]);
    if ('search' in read) return append(searchKind, [read.search, read.argument, ...read.paths].map(indexOf));
    return append(listKind, read.map(add));
  }

  function add(read: Read | ReadId): ReadId {
    if (typeof read === 'number') return copy(read);
    if (!added.has(read)) added.set(read, appendNew(read));
    return added.get(read) as ReadId;
  }

  return { add, finish: () => ({ strings: [...strings.keys()], cells: cells.subarray(0, size), searches }) };
}
