/** The mutable state shared by all lowering functions while they build the IR of one file. */

import { repoModule } from '../../libraries/ecto';
import { addToGroup } from '../../text/collections';
import type { Range } from '../../text/positions';
import type { Declaration, FunctionClause, FunctionDef, ModuleDef } from '../facts';
import { type Call, type Capture, depthLimit, type Expr } from '../ir';
import type { NodeKind, SyntaxNode } from '../node';
import { expandAlias, type MacroContext, type Scope } from '../scope';

/** Elixir's limit for atoms. Longer names are truncated, because the rules' regular expressions assume short input. */
const maxNameLength = 255;
const nameNodeKinds: ReadonlySet<NodeKind> = new Set(['identifier', 'alias', 'atom', 'keyword']);
const hashCharCode = 35;

export type Mutable<T> = { -readonly [K in keyof T]: T[K] };

export type MutableFunction = Mutable<Omit<FunctionDef, 'clauses'>> & { readonly clauses: FunctionClause[] };

/** A module whose statements are being lowered. */
export interface MutableModule extends Mutable<Omit<ModuleDef, 'uses' | 'behaviours' | 'attributes' | 'functions' | 'imports' | 'body'>> {
  readonly uses: ModuleDef['uses'][number][];
  readonly behaviours: string[];
  readonly attributes: Map<string, Expr[]>;
  readonly functions: MutableFunction[];
  readonly imports: ModuleDef['imports'][number][];
  readonly body: Expr[];
}

/** Lowers a node. Returns undefined for nodes that yield no expression: definitions, directives and docs. */
export type LowerNode = (ir: IrBuilder, node: SyntaxNode, scope: Scope) => Expr | undefined;

export const rangeOf = (node: SyntaxNode): Range => ({ start: node.start, end: node.end });

export class IrBuilder {
  readonly exprs: Expr[] = [];
  readonly calls = new Map<string, Call[]>();
  readonly captures = new Map<string, Capture[]>();
  readonly owners = new Map<number, FunctionClause>();
  readonly declarations: Declaration[] = [];
  readonly modules: ModuleDef[] = [];
  /** The innermost module around what is being lowered, and its functions by name and arity. */
  module: MutableModule | undefined;
  functions = new Map<string, MutableFunction>();
  /** Highest placeholder (`&2`) seen in the capture that is being lowered. */
  placeholders = 0;
  /** The number of `use` directives expanded so far. */
  expanded = 0;
  /** Where the depth limit was first reached. */
  tooDeepAt: number | undefined;
  private depth = 0;
  readonly text: string;
  readonly expanding: MacroContext;
  private readonly lower: LowerNode;

  constructor(text: string, lower: LowerNode, expanding: MacroContext) {
    this.expanding = expanding;
    this.text = text;
    this.lower = lower;
  }

  // --- source text

  source(node: SyntaxNode): string {
    const isTooLong = node.end - node.start > maxNameLength && nameNodeKinds.has(node.kind);
    return this.text.slice(node.start, isTooLong ? node.start + maxNameLength : node.end);
  }

  /** Returns the range of the operator between two operands, skipping whitespace and comments. */
  operatorRange(left: SyntaxNode, right: SyntaxNode): Range {
    const { text } = this;
    const limit = right.start;
    let start = left.end;
    while (start < limit && isBlank(text.charCodeAt(start))) start++;
    while (start < limit && text.charCodeAt(start) === hashCharCode) {
      const lineEnd = text.indexOf('\n', start);
      start = lineEnd < 0 || lineEnd > limit ? limit : lineEnd;
      while (start < limit && isBlank(text.charCodeAt(start))) start++;
    }
    let end = start;
    while (end < limit && !isBlank(text.charCodeAt(end)) && text.charCodeAt(end) !== hashCharCode) end++;
    if (end - start === 3 && text.startsWith('not', start)) {
      const both = /^not[ \t]+in\b/.exec(text.slice(start, limit));
      if (both) end = start + both[0].length;
    }
    return { start, end };
  }

  operatorIn({ start, end }: Range): string {
    const written = this.text.slice(start, end);
    return end - start > 'not'.length ? written.replace(/\s+/g, ' ') : written;
  }

  operatorBetween(left: SyntaxNode, right: SyntaxNode): string {
    return this.operatorIn(this.operatorRange(left, right));
  }

  addDeclaration(keyword: string, args: SyntaxNode, range: Range, scope: Scope): void {
    let first = args.kids[0];
    while (first?.kind === 'binary_operator' || first?.kind === 'call') first = first.kids[0];
    const name = first && (nameNodeKinds.has(first.kind) || first.kind === 'boolean') ? this.source(first) : '';
    this.declarations.push({ keyword, subject: first?.kind === 'alias' ? expandAlias(scope, name) : name, range });
  }

  // --- expressions

  /** Registers an expression. Its `id` must be `exprs.length`, read after its children have been lowered. */
  add<E extends Expr>(expr: E): E {
    this.exprs.push(expr);
    return expr;
  }

  addCall(range: Range, part: Omit<Call, 'kind' | 'range' | 'id'>): Call {
    const { module, name, args, callee, receiver, piped, local, parens, applied, blocks } = part;
    const isRepo = module !== undefined && module !== this.module?.name && this.expanding.isRepoFunction?.(module, name, this.text);
    const call: Call = {
      kind: 'call',
      module: isRepo ? repoModule : module,
      name,
      args,
      callee,
      receiver,
      piped,
      local,
      parens,
      applied,
      blocks,
      range,
      id: this.exprs.length,
    };
    if (isRepo) Object.assign(call, { repo: module });
    addToIndex(this.calls, call);
    return this.add(call);
  }

  addCapture(range: Range, name: string, arity: number, module: string | undefined, receiver?: Expr): Capture {
    const dynamic = module === undefined ? receiver : undefined;
    const capture: Capture = {
      kind: 'capture',
      module,
      receiver: dynamic,
      qualifier: receiver?.range,
      name,
      arity,
      range,
      id: this.exprs.length,
    };
    addToIndex(this.captures, capture);
    return this.add(capture);
  }

  unknown(node: SyntaxNode, children: readonly Expr[] = []): Expr {
    return this.add({ kind: 'unknown', children, range: rangeOf(node), id: this.exprs.length });
  }

  /** Lowers a node, up to the depth limit. Returns undefined for definitions, directives and docs. */
  expr(node: SyntaxNode, scope: Scope): Expr | undefined {
    if (this.depth >= depthLimit) {
      this.tooDeepAt ??= node.start;
      return this.unknown(node);
    }
    this.depth++;
    const expr = this.lower(this, node, scope);
    this.depth--;
    return expr;
  }

  value(node: SyntaxNode, scope: Scope): Expr {
    return this.expr(node, scope) ?? this.unknown(node);
  }

  values(nodes: readonly SyntaxNode[], scope: Scope): Expr[] {
    return nodes.map((node) => this.value(node, scope));
  }

  /** Lowers the nodes, and drops those that yield no expression. */
  statements(nodes: readonly SyntaxNode[], scope: Scope): Expr[] {
    const lowered: Expr[] = [];
    for (const node of nodes) {
      const expr = this.expr(node, scope);
      if (expr) lowered.push(expr);
    }
    return lowered;
  }

  /** Lowers statements to a block, or to the statement itself if there is only one. */
  block(nodes: readonly SyntaxNode[], range: Range, scope: Scope): Expr {
    const body = this.statements(nodes, scope);
    const only = body[0];
    return only && body.length === 1 ? only : this.add({ kind: 'block', body, keyword: undefined, range, id: this.exprs.length });
  }

  emptyBlock(at: number): Expr {
    return this.add({ kind: 'block', body: [], keyword: undefined, range: { start: at, end: at }, id: this.exprs.length });
  }
}

/** Adds a call or capture under the key `Module.function`, with `?` for an unknown module. */
function addToIndex<E extends Call | Capture>(known: Map<string, E[]>, expr: E): void {
  addToGroup(known, `${expr.module ?? '?'}.${expr.name}`, expr);
}

/** Whether a UTF-16 code unit matches `\s`. */
function isBlank(unit: number): boolean {
  return unit === 32 || (unit >= 9 && unit <= 13) || (unit >= 160 && /\s/.test(String.fromCharCode(unit)));
}
