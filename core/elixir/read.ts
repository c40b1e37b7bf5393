/**
 * Copies a tree-sitter tree out of WebAssembly memory into plain nodes, in one pass.
 *
 * The library's node objects copy four words into and out of that memory on every property access, which costs half as much as parsing.
 * Here a single cursor stays in WebAssembly memory, and only numbers cross. This uses undocumented functions, so the library's version is
 * pinned, and `test/unit/core/elixir/read.test.ts` compares the result with its public API.
 */
import type { Language, Tree } from 'web-tree-sitter';
import { type NodeKind, nodeKinds, type SyntaxNode, type SyntaxTree } from './node';

/** The WebAssembly exports used to walk a tree. Each takes the tree's address; the cursor is kept in tree-sitter's transfer buffer. */
export interface CursorExports {
  /** Puts the root into the transfer buffer. */
  _ts_tree_root_node_wasm(tree: number): void;
  /** Replaces the node in the transfer buffer with a cursor at that node. */
  _ts_tree_cursor_new_wasm(tree: number): void;
  _ts_tree_cursor_delete_wasm(tree: number): void;
  /** The `goto` functions return 1 if the cursor moved. */
  _ts_tree_cursor_goto_first_child_wasm(tree: number): number;
  _ts_tree_cursor_goto_next_sibling_wasm(tree: number): number;
  _ts_tree_cursor_goto_parent_wasm(tree: number): number;
  _ts_tree_cursor_current_node_type_id_wasm(tree: number): number;
  _ts_tree_cursor_current_node_id_wasm(tree: number): number;
  _ts_tree_cursor_start_index_wasm(tree: number): number;
  _ts_tree_cursor_end_index_wasm(tree: number): number;
}

/** Reads a whole tree, which may be deleted afterwards. */
export type TreeReader = (tree: Tree, reuse?: SubtreeReuse) => PackedTree;

/**
 * The packed nodes of `do` blocks and argument lists, by tree-sitter node id. A subtree shared between trees keeps its id while one of them
 * is alive.
 */
export type Subtrees = Map<number, Int32Array>;

/** Lets the reader copy unchanged subtrees after an incremental parse. */
export interface SubtreeReuse {
  /** The subtrees of the previous tree, which must not have been deleted. */
  readonly known: Subtrees;
  /** Receives the subtrees of the new tree. */
  readonly found: Subtrees;
}

/** A tree that can be handed to another thread. */
export interface PackedTree {
  /** The nodes in post-order, three numbers each: `childCount << 8 | kind`, start and end. `kind` is an index into `nodeKinds`. */
  readonly nodes: Int32Array<ArrayBuffer>;
  readonly broken: boolean;
  readonly errorAt?: number;
}

/** Node kinds that are read as leaves, without visiting their children. */
const leafKinds: ReadonlySet<NodeKind> = new Set([
  'identifier',
  'alias',
  'integer',
  'float',
  'atom',
  'boolean',
  'nil',
  'char',
  'comment',
  'keyword',
]);
const commentKind = nodeKinds.indexOf('comment');
const otherKind = nodeKinds.indexOf('other');
const doBlockKind = nodeKinds.indexOf('do_block');
const argumentsKind = nodeKinds.indexOf('arguments');
const noChildren: readonly SyntaxNode[] = [];

/** The state of one pass over a tree. */
interface Traversal {
  readonly address: number;
  readonly reuse: SubtreeReuse | undefined;
  /** Nodes whose children are being read, innermost last, each with the number of its siblings so far. */
  readonly parents: { kind: number; start: number; end: number; count: number; id: number; from: number }[];
  /** The id of each subtree that may be reused, and where its nodes begin and end. */
  readonly spans: (readonly [id: number, from: number, to: number])[];
  /** The number of children read so far in the innermost parent, without comments. */
  count: number;
}

export function createReader(walker: CursorExports, language: Language): TreeReader {
  const {
    _ts_tree_cursor_goto_first_child_wasm: gotoFirstChild,
    _ts_tree_cursor_goto_next_sibling_wasm: gotoNextSibling,
    _ts_tree_cursor_goto_parent_wasm: gotoParent,
    _ts_tree_cursor_current_node_type_id_wasm: typeOf,
    _ts_tree_cursor_current_node_id_wasm: idOf,
    _ts_tree_cursor_start_index_wasm: startOf,
    _ts_tree_cursor_end_index_wasm: endOf,
  } = walker;
  const kinds = kindsByType(language);
  const isToken = nodeKinds.map((kind) => leafKinds.has(kind));
  let nodes = new Int32Array(3 << 14);
  let length = 0;

  function add(kind: number, start: number, end: number, kids: number): void {
    if (length === nodes.length) {
      const full = nodes;
      nodes = new Int32Array(2 * length);
      nodes.set(full);
    }
    nodes[length++] = (kids << 8) | kind;
    nodes[length++] = start;
    nodes[length++] = end;
  }

  /** Adds the nodes of a subtree that now begins at `start`. */
  function addMoved(subtree: Int32Array, start: number): void {
    const shift = start - (subtree[subtree.length - 2] as number);
    for (let at = 0; at < subtree.length; at += 3) {
      const head = subtree[at] as number;
      add(head & 0xff, (subtree[at + 1] as number) + shift, (subtree[at + 2] as number) + shift, head >> 8);
    }
  }

  /** Returns the id of the node at the cursor if its subtree may be reused, and otherwise 0. */
  function reusableIdOf({ address, reuse }: Traversal, kind: number): number {
    return reuse && (kind === doBlockKind || kind === argumentsKind) ? idOf(address) : 0;
  }

  /** Adds the node at the cursor, or descends to its first child. Returns whether it descended. */
  function enterNode(traversal: Traversal): boolean {
    const { address, reuse } = traversal;
    const type = typeOf(address);
    const kind = type < kinds.length ? kinds[type] : otherKind;
    if (kind === undefined) return false;
    const start = startOf(address);
    const end = endOf(address);
    if (kind !== commentKind) traversal.count++;
    const id = reusableIdOf(traversal, kind);
    const known = id === 0 ? undefined : reuse?.known.get(id);
    if (known) {
      traversal.spans.push([id, length, length + known.length]);
      addMoved(known, start);
    } else if (!isToken[kind] && gotoFirstChild(address) === 1) {
      traversal.parents.push({ kind, start, end, count: traversal.count, id, from: length });
      traversal.count = 0;
      return true;
    } else add(kind, start, end, 0);
    return false;
  }

  /** Moves to the next sibling, and adds each parent that is complete on the way. Returns false at the end of the tree. */
  function advance(traversal: Traversal): boolean {
    const { address, parents, spans } = traversal;
    while (gotoNextSibling(address) !== 1) {
      const parent = parents.pop();
      if (!parent) return false;
      add(parent.kind, parent.start, parent.end, traversal.count);
      if (parent.id !== 0) spans.push([parent.id, parent.from, length]);
      traversal.count = parent.count;
      gotoParent(address);
    }
    return true;
  }

  function pack(tree: Tree, { spans, reuse }: Traversal): PackedTree {
    const broken = tree.rootNode.hasError;
    const all = nodes.slice(0, length);
    // Keep a copy, because the caller may transfer `all` to another thread.
    const kept = spans.length > 0 ? all.slice() : all;
    for (const [id, from, to] of spans) reuse?.found.set(id, kept.subarray(from, to));
    return { nodes: all, broken, ...(broken && { errorAt: firstErrorIn(tree) }) };
  }

  return (tree, reuse) => {
    const address = (tree as unknown as { readonly 0: number })[0];
    const traversal: Traversal = { address, reuse, parents: [], spans: [], count: 0 };
    length = 0;

    walker._ts_tree_root_node_wasm(address);
    walker._ts_tree_cursor_new_wasm(address);
    while (enterNode(traversal) || advance(traversal));
    walker._ts_tree_cursor_delete_wasm(address);
    return pack(tree, traversal);
  };
}

/**
 * Returns the offset of the last token in the first error node. The node's start would mislead, since it may begin with valid definitions.
 */
function firstErrorIn(tree: Tree): number {
  for (let node = tree.rootNode; ;) {
    const inner = node.children.find((child) => child.hasError);
    if (!inner) return (node.lastChild ?? node).startIndex;
    node = inner;
  }
}

/** Returns the tree's nodes with no offset beyond `end`. */
export const truncated = ({ nodes }: PackedTree, end: number): PackedTree['nodes'] =>
  nodes.map((value, at) => (at % 3 === 0 ? value : Math.min(value, end)));

export function unpack({ nodes, broken, errorAt }: PackedTree): SyntaxTree {
  const comments: SyntaxNode[] = [];
  /** A stack, of height `count`, of the nodes whose parent has not been read yet. */
  const pending: SyntaxNode[] = [];
  let count = 0;
  for (let at = 0; at < nodes.length; at += 3) {
    const kind = nodeKinds[(nodes[at] as number) & 0xff] as NodeKind;
    const first = count - ((nodes[at] as number) >> 8);
    const node = {
      kind,
      start: nodes[at + 1] as number,
      end: nodes[at + 2] as number,
      kids: first < count ? pending.slice(first, count) : noChildren,
    };
    count = first;
    if (kind === 'comment') comments.push(node);
    else pending[count++] = node;
  }
  return { root: pending[0] as SyntaxNode, comments, broken, ...(errorAt !== undefined && { errorAt }) };
}

/** Maps tree-sitter type ids to indexes in `nodeKinds`. Anonymous nodes (operators, brackets, `do`, `end`) map to undefined. */
function kindsByType(language: Language): readonly (number | undefined)[] {
  const known = new Map<string, number>(nodeKinds.map((kind, index) => [kind, index]));
  return language.types.map((name, type) => (language.nodeTypeIsNamed(type) ? (known.get(name) ?? otherKind) : undefined));
}
