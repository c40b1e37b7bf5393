/** The syntax tree as plain objects, which lowering can read without calling into WebAssembly. */

/** The node kinds that lowering distinguishes. `other` covers the rest, including syntax errors. */
export type NodeKind = (typeof nodeKinds)[number];

export interface SyntaxNode {
  readonly kind: NodeKind;
  /** `start` and `end` are offsets in the text, as in `Range`. */
  readonly start: number;
  readonly end: number;
  /** The named children. Comments can appear anywhere, so they are kept separately in `SyntaxTree.comments`. */
  readonly kids: readonly SyntaxNode[];
}

export interface SyntaxTree {
  readonly root: SyntaxNode;
  /** All comments, in source order. */
  readonly comments: readonly SyntaxNode[];
  /** Whether the parser had to recover from a syntax error. */
  readonly broken: boolean;
  /** The offset of the first syntax error. */
  readonly errorAt?: number;
}

/** The node type names of the tree-sitter grammar, plus `other`. */
export const nodeKinds = [
  'access_call',
  'after_block',
  'alias',
  'anonymous_function',
  'arguments',
  'atom',
  'binary_operator',
  'bitstring',
  'block',
  'body',
  'boolean',
  'call',
  'catch_block',
  'char',
  'charlist',
  'comment',
  'do_block',
  'dot',
  'else_block',
  'escape_sequence',
  'float',
  'identifier',
  'integer',
  'interpolation',
  'keyword',
  'keywords',
  'list',
  'map',
  'map_content',
  'nil',
  'other',
  'pair',
  'quoted_atom',
  'quoted_keyword',
  'rescue_block',
  'sigil',
  'sigil_modifiers',
  'sigil_name',
  'stab_clause',
  'string',
  'struct',
  'tuple',
  'unary_operator',
] as const;
