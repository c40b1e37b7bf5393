/** Text → syntax tree: the one place that loads the grammar. */

import { Edit, Language, type Node, type ParseOptions, Parser, type Point, type Tree } from 'web-tree-sitter';
import runtime from 'web-tree-sitter/web-tree-sitter.wasm';
import { changeBetween } from '../text/positions';
import type { SyntaxTree } from './node';
import { createReader, type PackedTree, type Subtrees, unpack, type Walker } from './read';
import elixir from './tree-sitter-elixir/grammar.wasm';

export interface ElixirParser {
  /** The syntax of a text. Any text has one: what is not Elixir is in nodes of another kind. */
  read(text: string): SyntaxTree;
  pack(text: string): PackedTree;
  /** The library's tree of a text, which the caller deletes. */
  parse(text: string): Tree;
}

interface Parsed {
  readonly text: string;
  readonly tree: Tree;
  readonly subtrees: Subtrees;
}

type Change = ReturnType<typeof changeBetween>;

/** Characters at the end of a text that are always parsed anew: a missing `end` shows there. */
const tailLength = 200;

/** Separators that Elixir accepts and the grammar does not: in `%{map | key: 1,}`, a `;` before `end`, a line break after `fn (`. */
const surplusSeparators = [
  /,(?<![\s?{,],)(?=\s*(?:#.*\r?\n\s*)?\})/g,
  /;(?<!\W\?;|[;\\];)(?=[ \t]*[#\r\n])(?=\s*(?:#.*\r?\n\s*){0,20}(?:end|else|rescue|catch|after)\b)/g,
  /(?<=\()(?<=^(?:[^#\n]{0,200}\bfn)?[ \t]{0,80}\()\s+/gm,
];

let loading: Promise<ElixirParser> | undefined;

/** Loads the parser with its grammar, once per process or worker. */
export async function loadParser(): Promise<ElixirParser> {
  loading ??= load();
  return loading;
}

async function load(): Promise<ElixirParser> {
  // `locateFile` is called although the bytes are given; its default needs a URL that a bundle does not have.
  const module = { wasmBinary: runtime(), locateFile: (name: string) => name };
  await Parser.init(module);
  const language = await Language.load(elixir());
  const parser = new Parser();
  parser.setLanguage(language);
  // The library makes of the object that it is given the module, with all functions of it.
  const readTree = createReader(module as unknown as Walker, language);

  function parse(text: string): Tree {
    const tree = parser.parse(text);
    if (!tree) throw new Error('The parser has no language');
    return tree;
  }

  /** The last text that had no error: after a keystroke most of its tree still holds. */
  let last: Parsed | undefined;

  /** Parses a text with the nodes of `old` that stand outside of the change and of the text's tail. Undefined if `options` ended that. */
  function reparse(old: Parsed, text: string, { start, oldEnd, newEnd }: Change, options?: ParseOptions): Tree | undefined {
    const edited = old.tree.copy();
    const points = {
      startPosition: pointAt(text, start),
      oldEndPosition: pointAt(old.text, oldEnd),
      newEndPosition: pointAt(text, newEnd),
    };
    edited.edit(new Edit({ startIndex: start, oldEndIndex: oldEnd, newEndIndex: newEnd, ...points }));
    const tail = Math.max(0, text.length - tailLength);
    const [from, to] = [pointAt(text, tail), pointAt(text, text.length)];
    const same = { oldEndIndex: text.length, newEndIndex: text.length, oldEndPosition: to, newEndPosition: to };
    edited.edit(new Edit({ startIndex: tail, startPosition: from, ...same }));
    const tree = parser.parse(text, edited, options);
    edited.delete();
    if (!tree) parser.reset();
    return tree ?? undefined;
  }

  /**
   * How the parser gets over an error depends on the old nodes beside it, and findings must not. So the definitions around the change are parsed anew,
   * and all after it unless the errors end there.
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
      const tree = reparse(last, text, upTo(end), whileReusing(end, text.length));
      if (!tree) break;
      reach = endOfErrors(tree.rootNode, text.trimEnd().length);
      if (reach < next) return tree;
      tree.delete();
    }
    return reparse(last, text, upTo(text.length));
  }

  function pack(given: string): PackedTree {
    // The grammar knows no byte order mark; a space keeps every offset.
    const text = given.charCodeAt(0) === 0xfeff ? ` ${given.slice(1)}` : given;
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

  return { parse, pack, read: (text) => unpack(pack(text)) };
}

/** Ends a parse that hardly reuses the nodes between these offsets: then an error reaches far. */
function whileReusing(start: number, end: number): ParseOptions {
  let steps = 0;
  return {
    // It is called once in 100 steps of the parser, which without reuse is every 200 characters. Its offset is in bytes of UTF-16.
    progressCallback({ currentOffset }) {
      const offset = currentOffset / 2;
      return offset > start && offset < end && ++steps > 15 + (offset - start) / 800;
    },
  };
}

/** 0 without errors. A token that is missing at the end of the code does not count. */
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

const definition = / {0,40}defp? /y;

function isDefinitionAt(text: string, lineStart: number): boolean {
  definition.lastIndex = lineStart;
  return definition.test(text);
}

/** The start of the last line before that of the offset which begins with `def`; 0 if there is none. */
function definitionBefore(text: string, offset: number): number {
  for (let end = text.lastIndexOf('\n', offset - 1); end > 0; ) {
    end = text.lastIndexOf('\n', end - 1);
    if (isDefinitionAt(text, end + 1)) return end + 1;
  }
  return 0;
}

/** The start of the first such line after the offset; the end of the text if there is none. */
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
