/** Parses Elixir text into a syntax tree with tree-sitter, incrementally after a small edit. */

import { Edit, Language, type Node, type ParseOptions, Parser, type Point, type Tree } from 'web-tree-sitter';
import runtime from 'web-tree-sitter/web-tree-sitter.wasm';
import { changeBetween } from '../text/positions';
import { matchDelimiters } from './delimiters';
import type { SyntaxTree } from './node';
import { type CursorExports, createReader, type PackedTree, type Subtrees, truncated, unpack } from './read';
import elixir from './tree-sitter-elixir/grammar.wasm';

export interface ElixirParser {
  /** Parses any text. Invalid code ends up in nodes of kind `other`. */
  read(text: string): SyntaxTree;
  /** Like `read`, but packed, and blocks that lack their `end` reach to the end of the text. */
  pack(text: string): PackedTree;
  /** Returns the raw tree-sitter tree. The caller must `delete()` it. */
  parse(text: string): Tree;
}

interface ParsedText {
  readonly text: string;
  readonly tree: Tree;
  readonly subtrees: Subtrees;
}

type Change = ReturnType<typeof changeBetween>;

/** The number of characters at the end of a text that are always reparsed, because a missing `end` is detected there. */
const reparsedTailLength = 200;

/** Separators that Elixir accepts and the grammar does not: in `%{map | key: 1,}`, a `;` before `end`, a line break after `fn (`. */
const surplusSeparators = [
  /,(?<![\s?{,],)(?=\s*(?:#.*\r?\n\s*){0,200}\})/g,
  /;(?<!\W\?;|[;\\];)(?=[ \t]*[#\r\n])(?=\s*(?:#.*\r?\n\s*){0,20}(?:end|else|rescue|catch|after)\b)/g,
  /(?<=\()(?<=^(?:[^#\n]{0,200}\bfn)?[ \t]{0,80}\()\s+/gm,
];

let parserPromise: Promise<ElixirParser> | undefined;

/** Loads the parser with its grammar, once per process or worker. */
export async function loadParser(): Promise<ElixirParser> {
  parserPromise ??= createParser();
  return parserPromise;
}

async function createParser(): Promise<ElixirParser> {
  // `locateFile` is called although the bytes are given; its default needs a URL that a bundle does not have.
  const module = { wasmBinary: runtime(), locateFile: (name: string) => name };
  await Parser.init(module);
  const language = await Language.load(elixir());
  const parser = new Parser();
  parser.setLanguage(language);
  // `Parser.init` has turned `module` into the WebAssembly module, with all its exported functions.
  const readTree = createReader(module as unknown as CursorExports, language);

  function parse(text: string): Tree {
    const tree = parser.parse(text);
    if (!tree) throw new Error('The parser has no language');
    return tree;
  }

  /** The last text without syntax errors, whose tree is reused for incremental parsing. */
  let last: ParsedText | undefined;

  /** Parses incrementally, reusing the nodes of `old` outside the change and the text's tail. Returns undefined if `options` cancels it. */
  function reparse(old: ParsedText, text: string, { start, oldEnd, newEnd }: Change, options?: ParseOptions): Tree | undefined {
    const edited = old.tree.copy();
    const points = {
      startPosition: pointAt(text, start),
      oldEndPosition: pointAt(old.text, oldEnd),
      newEndPosition: pointAt(text, newEnd),
    };
    edited.edit(new Edit({ startIndex: start, oldEndIndex: oldEnd, newEndIndex: newEnd, ...points }));
    const tail = Math.max(0, text.length - reparsedTailLength);
    const [from, to] = [pointAt(text, tail), pointAt(text, text.length)];
    const same = { oldEndIndex: text.length, newEndIndex: text.length, oldEndPosition: to, newEndPosition: to };
    edited.edit(new Edit({ startIndex: tail, startPosition: from, ...same }));
    const tree = parser.parse(text, edited, options);
    edited.delete();
    if (!tree) parser.reset();
    return tree ?? undefined;
  }

  /**
   * Parses a small edit of `last` incrementally, or returns undefined. Tree-sitter's error recovery depends on which old nodes are reused,
   * but findings must not depend on the edit history. So the definitions around the change are reparsed, as is the rest of the file if the
   * errors extend beyond them.
   */
  function parseEdited(text: string): Tree | undefined {
    if (!last) return undefined;
    const change = changeBetween(last.text, text);
    if (change.newEnd - change.start > text.length / 4) return undefined;
    const start = definitionBefore(text, change.start);
    const upTo = (newEnd: number): Change => ({ start, oldEnd: newEnd + change.oldEnd - change.newEnd, newEnd });
    for (let [attempt, reach] = [0, change.newEnd]; attempt < 2; attempt++) {
      const next = definitionAfter(text, reach);
      const end = definitionAfter(text, next);
      if (end === text.length) break;
      const tree = reparse(last, text, upTo(end), cancelUnlessReusing(end, text.length));
      if (!tree) break;
      reach = endOfErrors(tree.rootNode, text.trimEnd().length);
      if (reach < next) return tree;
      tree.delete();
    }
    return reparse(last, text, upTo(text.length));
  }

  function pack(given: string): PackedTree {
    const text = withoutByteOrderMark(given);
    const syntax = packAsWritten(text);
    if (!syntax.broken) return syntax;
    const without = surplusSeparators.reduce((rest, separator) => rest.replace(separator, ({ length }) => ' '.repeat(length)), text);
    const retried = without === text ? syntax : packAsWritten(without);
    return retried.broken ? syntax : retried;
  }

  function packAsWritten(text: string): PackedTree {
    const edited = parseEdited(text);
    const tree = edited ?? parse(text);
    const subtrees: Subtrees = new Map();
    const syntax = readTree(tree, edited && last && { known: last.subtrees, found: subtrees });
    (syntax.broken ? tree : last?.tree)?.delete();
    if (!syntax.broken) last = { text, tree, subtrees };
    return syntax;
  }

  /** Tree-sitter supplies one missing `end`. With more, it gives up the enclosing module, and with it every function. */
  function packClosed(text: string): PackedTree {
    const syntax = pack(text);
    const { missingEnds = 0 } = syntax.broken ? matchDelimiters(text) : {};
    if (missingEnds < 2) return syntax;
    const tree = parse(withoutByteOrderMark(text) + '\nend'.repeat(missingEnds));
    const closed = readTree(tree);
    tree.delete();
    return closed.broken ? syntax : { ...syntax, nodes: truncated(closed, text.length) };
  }

  return { parse, pack: packClosed, read: (text) => unpack(pack(text)) };
}

/** The grammar rejects a byte order mark. Replacing it with a space preserves all offsets. */
const withoutByteOrderMark = (text: string): string => (text.charCodeAt(0) === 0xfeff ? ` ${text.slice(1)}` : text);

/** Returns options that cancel a parse if it reuses few nodes between these offsets, a sign of a far-reaching error. */
function cancelUnlessReusing(start: number, end: number): ParseOptions {
  let steps = 0;
  return {
    // Called every 100 parser steps, or about every 200 characters without reuse. `currentOffset` is in bytes of UTF-16.
    progressCallback({ currentOffset }) {
      const offset = currentOffset / 2;
      return offset > start && offset < end && ++steps > 15 + (offset - start) / 800;
    },
  };
}

/** Returns the end offset of the last syntax error, or 0 if there is none. Ignores a missing token at the end of the code. */
function endOfErrors(root: Node, endOfCode: number): number {
  let end = 0;
  const pending = root.hasError ? [root] : [];
  for (const node of pending) {
    const inner = node.isError ? [] : node.children.filter((child) => child.hasError);
    if (inner.length === 0 && !(node.isMissing && node.startIndex >= endOfCode)) end = Math.max(end, node.endIndex);
    for (const child of inner) pending.push(child);
  }
  return end;
}

const definitionLinePattern = / {0,40}defp? /y;

function isDefinitionAt(text: string, lineStart: number): boolean {
  definitionLinePattern.lastIndex = lineStart;
  return definitionLinePattern.test(text);
}

/** Returns the start of the nearest `def` or `defp` line above the line of `offset`, or 0 if there is none. */
function definitionBefore(text: string, offset: number): number {
  for (let end = text.lastIndexOf('\n', offset - 1); end > 0;) {
    end = text.lastIndexOf('\n', end - 1);
    if (isDefinitionAt(text, end + 1)) return end + 1;
  }
  return 0;
}

/** Returns the start of the first `def` or `defp` line after `offset`, or the text's length if there is none. */
function definitionAfter(text: string, offset: number): number {
  for (let end = text.indexOf('\n', offset); end >= 0; end = text.indexOf('\n', end + 1)) if (isDefinitionAt(text, end + 1)) return end + 1;
  return text.length;
}

function pointAt(text: string, offset: number): Point {
  let [row, lineStart] = [0, 0];
  for (let end = text.indexOf('\n'); end >= 0 && end < offset; end = text.indexOf('\n', end + 1)) {
    row++;
    lineStart = end + 1;
  }
  return { row, column: offset - lineStart };
}
