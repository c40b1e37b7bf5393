/** Syntax highlighting from the syntax tree, for editors that have no Elixir grammar. */
import type { Range } from '../text/positions';
import type { NodeKind, SyntaxNode, SyntaxTree } from './node';
import { loadParser } from './parser';

export type HighlightKind = (typeof highlightKinds)[number];

export interface Highlight extends Range {
  readonly kind: HighlightKind;
}

/** Returns sorted, non-overlapping highlights. Never throws: broken source yields fewer highlights. */
export type Highlighter = (text: string) => readonly Highlight[];

const highlightKinds = ['atom', 'attribute', 'comment', 'function', 'keyword', 'module', 'number', 'string', 'variable'] as const;

/** The highlight for each kind of literal node. A child node, such as an interpolation, can override it. */
const literalKinds: Partial<Record<NodeKind, HighlightKind>> = {
  alias: 'module',
  atom: 'atom',
  boolean: 'atom',
  char: 'number',
  charlist: 'string',
  float: 'number',
  integer: 'number',
  interpolation: 'keyword',
  keyword: 'atom',
  nil: 'atom',
  quoted_atom: 'atom',
  quoted_keyword: 'atom',
  sigil: 'string',
  string: 'string',
};

const definitionKeywords: ReadonlySet<string> = new Set('def defp defmacro defmacrop defguard defguardp defdelegate defn defnp'.split(' '));

/** Macros and special forms whose calls are highlighted as keywords. */
const keywordCalls: ReadonlySet<string> = new Set([
  ...definitionKeywords,
  ...'defmodule defprotocol defimpl defstruct defexception defoverridable alias import require use'.split(' '),
  ...'case cond for if unless with receive try raise reraise throw quote unquote unquote_splicing super'.split(' '),
]);

const docAttributes: ReadonlySet<string> = new Set(['doc', 'moduledoc', 'typedoc']);

/** The tree has no nodes for reserved words: they are in the text between the children of a node. */
const reservedWord = /\b(?:after|and|catch|do|else|end|fn|in|not|or|rescue|when)\b/g;

/** Sets a node's highlight from its context, such as `function` for an identifier that is called. The first assignment wins. */
type AssignHighlight = (node: SyntaxNode | undefined, kind: HighlightKind) => void;

export async function createHighlighter(): Promise<Highlighter> {
  const { read } = await loadParser();
  return (text) => highlight(read(text), text);
}

function highlight({ root, comments }: SyntaxTree, text: string): readonly Highlight[] {
  /** For each character, 1 + the index of its kind, or 0. */
  const characters = new Uint8Array(text.length);
  const mark = (start: number, end: number, kind: HighlightKind) => characters.fill(highlightKinds.indexOf(kind) + 1, start, end);
  const assigned = new Map<SyntaxNode, HighlightKind>();
  const assign: AssignHighlight = (node, kind) => {
    if (node && !assigned.has(node)) assigned.set(node, kind);
  };

  function markBetweenChildren(start: number, end: number, kind: HighlightKind | undefined): void {
    if (kind) mark(start, end, kind);
    else
      for (const { 0: word, index } of text.slice(start, end).matchAll(reservedWord))
        mark(start + index, start + index + word.length, 'keyword');
  }

  // Not recursive: a long pipeline is a deep tree.
  const pending = [root];
  for (let node = pending.pop(); node; node = pending.pop()) {
    const kind = assigned.get(node) ?? defaultHighlightOf(node, text);
    assignChildHighlights(node, kind, text, assign);
    let at = node.start;
    for (const kid of node.kids) {
      markBetweenChildren(at, kid.start, kind);
      pending.push(kid);
      at = kid.end;
    }
    markBetweenChildren(at, node.end, kind);
  }
  for (const { start, end } of comments) mark(start, end, 'comment');
  return highlightRunsOf(characters);
}

function defaultHighlightOf(node: SyntaxNode, text: string): HighlightKind | undefined {
  if (node.kind === 'identifier') return /^__[A-Z]+__$/.test(textOf(node, text)) ? 'module' : 'variable';
  if (node.kind === 'unary_operator' && text[node.start] === '@') return 'attribute';
  return literalKinds[node.kind];
}

function assignChildHighlights(node: SyntaxNode, kind: HighlightKind | undefined, text: string, assign: AssignHighlight): void {
  const [first, second] = node.kids;
  if (!first) return;
  if (node.kind === 'call') assignInCall(first, second, text, assign);
  else if (kind === 'attribute') assignInAttribute(first, text, assign);
  else if (node.kind === 'other') assignInBrokenCode(node, text, assign);
  else if (node.kind === 'binary_operator' && second?.kind === 'identifier') {
    if (text.slice(first.end, second.start).trim() === '|>') assign(second, 'function');
  } else if (kind && node.kind !== 'interpolation') {
    // The content of a string or a sigil.
    for (const kid of node.kids) if (kid.kind !== 'interpolation') assign(kid, kind);
  }
}

function assignInCall(target: SyntaxNode, args: SyntaxNode | undefined, text: string, assign: AssignHighlight): void {
  if (target.kind === 'identifier') {
    const name = textOf(target, text);
    assign(target, keywordCalls.has(name) ? 'keyword' : 'function');
    if (definitionKeywords.has(name)) assign(definedName(args?.kids[0], text), 'function');
    return;
  }
  const [receiver, name] = target.kids;
  if (target.kind !== 'dot' || !receiver || name?.kind !== 'identifier') return;
  if (receiver.kind === 'atom') assign(receiver, 'module');
  // With neither a module nor arguments, this is a field access such as `state.leader`.
  if (args || receiver.kind === 'atom' || defaultHighlightOf(receiver, text) === 'module') assign(name, 'function');
}

/** The name in the head of a definition: `run`, `run(x)` or `run(x) when …`. */
function definedName(head: SyntaxNode | undefined, text: string): SyntaxNode | undefined {
  const [left, right] = head?.kind === 'binary_operator' ? head.kids : [];
  const signature = left && right && text.slice(left.end, right.start).trim() === 'when' ? left : head;
  const name = signature?.kind === 'call' ? signature.kids[0] : signature;
  return name?.kind === 'identifier' ? name : undefined;
}

/** Highlights an attribute's name. The string of a `@doc` is highlighted as a comment, as in other Elixir grammars. */
function assignInAttribute(operand: SyntaxNode, text: string, assign: AssignHighlight): void {
  const [name, args] = operand.kind === 'call' ? operand.kids : [operand];
  if (name?.kind !== 'identifier') return;
  assign(name, 'attribute');
  const value = args?.kids[0];
  if (value && literalKinds[value.kind] === 'string' && docAttributes.has(textOf(name, text))) assign(value, 'comment');
}

/** Highlights keywords and strings in an error node, where the parser leaves the parts of an unfinished call or string as siblings. */
function assignInBrokenCode({ kids }: SyntaxNode, text: string, assign: AssignHighlight): void {
  for (const kid of kids) {
    if (kid.kind === 'identifier' && keywordCalls.has(textOf(kid, text))) assign(kid, 'keyword');
    else if (kid.kind === 'other' && kid.kids.length === 0 && text[kid.start - 1] === '"') assign(kid, 'string');
  }
}

function highlightRunsOf(characters: Uint8Array): readonly Highlight[] {
  const runs: Highlight[] = [];
  for (let start = 0, end = 1; start < characters.length; start = end++) {
    while (characters[end] === characters[start]) end++;
    const kind = highlightKinds[(characters[start] ?? 0) - 1];
    if (kind) runs.push({ start, end, kind });
  }
  return runs;
}

function textOf({ start, end }: SyntaxNode, text: string): string {
  return text.slice(start, end);
}
