/**
 * The intermediate representation (IR) that rules read: a simplified Elixir AST in which equivalent spellings look the same. For example,
 * `x |> Store.get()` and `apply(App.Store, :get, [x])` are both a `Call` to `App.Store.get`.
 *
 * Lowering (`lower.ts`) resolves pipes, captures, aliases, imports, `__MODULE__`, `apply/3` with literals and `do:` keywords. It omits
 * docs, comments, type specs and the contents of `quote`. Every expression has its range in the source text.
 */

import { limits } from '../text/limits';
import type { Range } from '../text/positions';

/**
 * The maximum nesting depth of expressions; real files reach about 60. It bounds the recursion of every IR traversal, which must fit on the
 * stack of a browser worker.
 */
export const depthLimit = limits.nesting.most;

/**
 * The fields of every expression. Set optional fields to undefined rather than omitting them: property access is faster when all objects of
 * a kind have the same shape.
 */
interface ExprBase {
  /** The expression's index in `FileFacts.byId`. Ids are assigned in the order of lowering. */
  readonly id: number;
  readonly range: Range;
}

export interface Atom extends ExprBase {
  readonly kind: 'atom';
  /** The atom's text without the colon. `nil`, `true` and `false` are atoms too. */
  readonly value: string;
}
/** A module: `name` is the full name with aliases and nesting resolved (`App.Time`). */
export interface Alias extends ExprBase {
  readonly kind: 'alias';
  readonly name: string;
}
export interface NumberLiteral extends ExprBase {
  readonly kind: 'integer' | 'float';
  readonly value: number;
}
export interface StringLiteral extends ExprBase {
  readonly kind: 'string' | 'charlist';
  /** Literal text and interpolated expressions in order; one string for a plain literal. */
  readonly parts: readonly (string | Expr)[];
}
export interface Sigil extends ExprBase {
  readonly kind: 'sigil';
  readonly name: string;
  readonly text: string;
  readonly modifiers: string;
  readonly parts: readonly Expr[];
}
export interface Variable extends ExprBase {
  readonly kind: 'variable';
  /** The variable's name. Capture placeholders are variables too, named `&1`, `&2`, … */
  readonly name: string;
}
/** A read of a module attribute, `@name`. */
export interface Attribute extends ExprBase {
  readonly kind: 'attribute';
  readonly name: string;
}
export interface AttributeWrite extends ExprBase {
  readonly kind: 'attribute-write';
  readonly name: string;
  readonly value: Expr;
}
export interface Tuple extends ExprBase {
  readonly kind: 'tuple';
  readonly items: readonly Expr[];
}
export interface List extends ExprBase {
  readonly kind: 'list';
  /** Entries of a keyword list are `Pair`s, with atoms as keys. */
  readonly items: readonly Expr[];
  /** The `tail` in `[head | tail]`. */
  readonly tail?: Expr | undefined;
  /** Whether this is a keyword list without brackets, as in `f(x, key: 1)`. */
  readonly bare?: boolean | undefined;
}
export interface Pair extends ExprBase {
  readonly kind: 'pair';
  readonly key: Expr;
  readonly value: Expr;
}
export interface MapExpr extends ExprBase {
  readonly kind: 'map';
  readonly pairs: readonly Pair[];
  /** The module of `%Struct{}`, or a variable in a pattern. */
  readonly struct?: Expr | undefined;
  /** The `base` in `%{base | key: value}`. */
  readonly base?: Expr | undefined;
}
/** A binary operator such as `+` or `and`. `=`, `<-` and `|>` become `Match`, `Arrow` and `Call` instead. For `<<…>>`, see `Bitstring`. */
export interface Binary extends ExprBase {
  readonly kind: 'binary';
  readonly operator: string;
  readonly left: Expr;
  readonly right: Expr;
  readonly operatorRange: Range;
}
export interface Unary extends ExprBase {
  readonly kind: 'unary';
  readonly operator: string;
  readonly operand: Expr;
}
export interface Bitstring extends ExprBase {
  readonly kind: 'bitstring';
  readonly items: readonly Expr[];
}
/** `subject.name` without parentheses, where the subject is not a module. */
export interface Field extends ExprBase {
  readonly kind: 'field';
  readonly subject: Expr;
  readonly name: string;
}
/** A bracket lookup, `subject[key]`. */
export interface Access extends ExprBase {
  readonly kind: 'access';
  readonly subject: Expr;
  readonly key: Expr;
}
/** A call of a named function or macro. */
export interface Call extends ExprBase {
  readonly kind: 'call';
  /**
   * The resolved module, such as `GenServer`, `:rpc` or `App.Store`. It is `Kernel` for auto-imported functions, and the enclosing module
   * for that module's own functions. Undefined if unknown: the receiver is dynamic, or the name may come from a `use` or `import`.
   */
  readonly module?: string | undefined;
  /** The module that is really called, if `module` is `Ecto.Repo` in place of a Repo or facade with another kind of name. */
  readonly repo?: string | undefined;
  readonly name: string;
  /** The arguments, starting with the left side of `|>` in a piped call. A keyword list without brackets is one argument. */
  readonly args: readonly Expr[];
  /** The range of the function's name as written, including its module: `:rpc.call`, `Store.get`, `send`. */
  readonly callee: Range;
  /** The expression before the dot if it does not resolve to a module, such as `repo` in `repo.all(query)`. */
  readonly receiver?: Expr | undefined;
  /** Whether the first argument is passed with `|>`. */
  readonly piped: boolean;
  /** Whether the call is written without a module: a local, imported or Kernel function. */
  readonly local: boolean;
  /** The range inside the parentheses, or undefined if the call has none. */
  readonly parens?: Range | undefined;
  /** Whether the call is indirect: written as `apply(Module, :function, [arguments])`, or generated by `defdelegate`. */
  readonly applied?: boolean | undefined;
  /** If this call was inlined from a wrapper: the module that defines the wrapper. */
  readonly writtenIn?: string | undefined;
  /** If this is the main operation of an inlined wrapper: the original call to the wrapper, which is no longer in the IR. */
  readonly replaces?: Call | undefined;
  /** The `do`, `else`, … blocks of a macro call. Forms such as `if`, `case` and `with` are not calls, and have their own types below. */
  readonly blocks?: readonly Block[] | undefined;
}
/** A capture of a named function, `&Mod.fun/2`. A capture with placeholders, `&(&1 + 1)`, is an `Fn`. */
export interface Capture extends ExprBase {
  readonly kind: 'capture';
  readonly module?: string | undefined;
  readonly receiver?: Expr | undefined;
  /** The range of the module or receiver before the dot. Undefined for a local or imported function. */
  readonly qualifier?: Range | undefined;
  readonly name: string;
  readonly arity: number;
}
/** A call of an anonymous function, `fun.(args)`. */
export interface Apply extends ExprBase {
  readonly kind: 'apply';
  readonly fun: Expr;
  readonly args: readonly Expr[];
}
export interface Match extends ExprBase {
  readonly kind: 'match';
  readonly pattern: Expr;
  readonly value: Expr;
}
export interface Block extends ExprBase {
  readonly kind: 'block';
  readonly body: readonly Expr[];
  /** For a block in `Call.blocks`, its keyword: `do`, `else`, `rescue`, `catch` or `after`. */
  readonly keyword?: string | undefined;
}
/** One clause of `fn`, `case`, `receive`, `rescue`, …: patterns, guard, body. */
export interface Clause extends ExprBase {
  readonly kind: 'clause';
  readonly patterns: readonly Expr[];
  readonly guard?: Expr | undefined;
  readonly body: Expr;
}
export interface Fn extends ExprBase {
  readonly kind: 'fn';
  readonly clauses: readonly Clause[];
  /** Whether the function is written as `&(…)`. Its parameters are then `&1`, `&2`, … */
  readonly capture: boolean;
}
export interface Case extends ExprBase {
  readonly kind: 'case';
  readonly subject: Expr;
  readonly clauses: readonly Clause[];
}
export interface Cond extends ExprBase {
  readonly kind: 'cond';
  /** Each clause has its condition in `patterns[0]`. */
  readonly clauses: readonly Clause[];
}
/** An `if` or `unless`. The branches of `unless` are swapped, so `consequent` always runs when the condition is truthy. */
export interface If extends ExprBase {
  readonly kind: 'if';
  readonly condition: Expr;
  readonly consequent?: Expr | undefined;
  readonly alternative?: Expr | undefined;
  readonly unless: boolean;
}
/** `pattern <- value` in `with` and `for`. */
export interface Arrow extends ExprBase {
  readonly kind: 'arrow';
  readonly pattern: Expr;
  readonly guard?: Expr | undefined;
  readonly value: Expr;
}
/** A `with`. `steps` are the expressions before `do`, and `otherwise` has the `else` clauses. */
export interface With extends ExprBase {
  readonly kind: 'with';
  readonly steps: readonly Expr[];
  readonly body: Expr;
  readonly otherwise: readonly Clause[];
}
export interface Receive extends ExprBase {
  readonly kind: 'receive';
  readonly clauses: readonly Clause[];
  readonly after?: { readonly timeout: Expr; readonly body: Expr } | undefined;
}
/** A `try`, or a function body with `rescue`, `catch`, `else` or `after`. `otherwise` has the `else` clauses. */
export interface Try extends ExprBase {
  readonly kind: 'try';
  readonly body: Expr;
  readonly rescue: readonly Clause[];
  readonly catch: readonly Clause[];
  readonly otherwise: readonly Clause[];
  readonly after?: Expr | undefined;
}
export interface For extends ExprBase {
  readonly kind: 'for';
  /** Generators are `Arrow`s, the rest are filters and matches. */
  readonly steps: readonly Expr[];
  /** The options `into:`, `reduce:` and `uniq:`. */
  readonly options: readonly Pair[];
  readonly body: Expr;
  /** The `acc -> …` clauses of a comprehension with `reduce:`, whose `body` is then empty. */
  readonly clauses: readonly Clause[];
}
/** A `quote` block. Its contents are omitted, because they do not run here. */
export interface Quote extends ExprBase {
  readonly kind: 'quote';
}
/** Code that could not be lowered, such as a syntax error, an interpolated atom or nesting beyond `depthLimit`. */
export interface Unknown extends ExprBase {
  readonly kind: 'unknown';
  readonly children: readonly Expr[];
}

export type Expr =
  | Atom
  | Alias
  | NumberLiteral
  | StringLiteral
  | Sigil
  | Variable
  | Attribute
  | AttributeWrite
  | Tuple
  | List
  | Pair
  | MapExpr
  | Binary
  | Unary
  | Bitstring
  | Field
  | Access
  | Call
  | Capture
  | Apply
  | Match
  | Block
  | Clause
  | Fn
  | Case
  | Cond
  | If
  | Arrow
  | With
  | Receive
  | Try
  | For
  | Quote
  | Unknown;

/** Returns the direct children of an expression in evaluation order. Patterns are included, before their guard and body. */
export function children(e: Expr): readonly Expr[] {
  switch (e.kind) {
    case 'string':
    case 'charlist':
      return e.parts.filter((p): p is Expr => typeof p !== 'string');
    case 'sigil':
      return e.parts;
    case 'attribute-write':
      return [e.value];
    case 'tuple':
    case 'bitstring':
      return e.items;
    case 'list':
      return e.tail ? [...e.items, e.tail] : e.items;
    case 'pair':
      return [e.key, e.value];
    case 'map':
      if (!e.struct && !e.base) return e.pairs;
      return [...(e.struct ? [e.struct] : []), ...(e.base ? [e.base] : []), ...e.pairs];
    case 'binary':
      return [e.left, e.right];
    case 'unary':
      return [e.operand];
    case 'field':
      return [e.subject];
    case 'access':
      return [e.subject, e.key];
    case 'call':
      return e.receiver || e.blocks ? [...(e.receiver ? [e.receiver] : []), ...e.args, ...(e.blocks ?? [])] : e.args;
    case 'capture':
      return e.receiver ? [e.receiver] : [];
    case 'apply':
      return [e.fun, ...e.args];
    case 'match':
      return [e.value, e.pattern];
    case 'block':
      return e.body;
    case 'clause':
      return e.guard ? [...e.patterns, e.guard, e.body] : [...e.patterns, e.body];
    case 'fn':
    case 'cond':
      return e.clauses;
    case 'case':
      return [e.subject, ...e.clauses];
    case 'if':
      return [e.condition, ...(e.consequent ? [e.consequent] : []), ...(e.alternative ? [e.alternative] : [])];
    case 'arrow':
      return e.guard ? [e.value, e.pattern, e.guard] : [e.value, e.pattern];
    case 'with':
      return [...e.steps, e.body, ...e.otherwise];
    case 'receive':
      return e.after ? [...e.clauses, e.after.timeout, e.after.body] : e.clauses;
    case 'try':
      return [e.body, ...e.rescue, ...e.catch, ...e.otherwise, ...(e.after ? [e.after] : [])];
    case 'for':
      return [...e.steps, ...e.options, ...e.clauses, e.body];
    case 'unknown':
      return e.children;
    default:
      return noChildren;
  }
}

/** Most expressions are leaves, so they share one list. */
const noChildren: readonly Expr[] = [];

/** Yields `e` itself and all its descendants, in pre-order. */
export function* descendants(e: Expr): Generator<Expr> {
  const stack: Expr[] = [e];
  for (let next = stack.pop(); next; next = stack.pop()) {
    yield next;
    const parts = children(next);
    for (let i = parts.length - 1; i >= 0; i--) stack.push(parts[i] as Expr);
  }
}

/** Returns all calls in `e`, including `e` itself, in pre-order. */
export const callsBelow = (e: Expr): readonly Call[] => [...descendants(e)].filter((part) => part.kind === 'call');

/** Returns the value for an atom key in a literal keyword list or map. */
export function keywordValue(e: Expr | undefined, key: string): Expr | undefined {
  return keywordPair(e, key)?.value;
}

/** Like `keywordValue`, but returns the whole `key: value` pair. */
export function keywordPair(e: Expr | undefined, key: string): Pair | undefined {
  for (const pair of pairsOf(e)) if (pair.key.kind === 'atom' && pair.key.value === key) return pair;
  return undefined;
}

/** Returns the key-value pairs of a literal list or map, and an empty array for anything else. */
export function pairsOf(e: Expr | undefined): readonly Pair[] {
  if (e?.kind === 'map') return e.pairs;
  if (e?.kind === 'list') return e.items.filter((item): item is Pair => item.kind === 'pair');
  return [];
}

/** Returns the text of a string, charlist or sigil. Undefined if it has interpolation, or if `e` is anything else. */
export function stringValue(e: Expr | undefined): string | undefined {
  if (e?.kind === 'sigil') return e.parts.length === 0 ? e.text : undefined;
  if (e?.kind !== 'string' && e?.kind !== 'charlist') return undefined;
  return e.parts.every((p) => typeof p === 'string') ? e.parts.join('') : undefined;
}

export const isAtom = (e: Expr | undefined, value: string): boolean => e?.kind === 'atom' && e.value === value;

export const isAlias = (e: Expr | undefined, name: string): boolean => e?.kind === 'alias' && e.name === name;

export const isVariable = (e: Expr | undefined, name: string | undefined): boolean => e?.kind === 'variable' && e.name === name;

/** Whether `e` is a variable named `_` or `_name`. */
export const isUnderscored = (e: Expr | undefined): boolean => e?.kind === 'variable' && e.name.startsWith('_');

export const isTextLike = (e: Expr): boolean =>
  e.kind === 'string' || e.kind === 'charlist' || (e.kind === 'binary' && e.operator === '<>');

export const isEmptyList = (e: Expr | undefined): boolean => e?.kind === 'list' && e.items.length === 0 && !e.tail;

/** Returns the value if `e` is a pair with the atom key `key`. */
export const valueOfPair = (e: Expr | undefined, key: string): Expr | undefined =>
  e?.kind === 'pair' && isAtom(e.key, key) ? e.value : undefined;

/** Returns the elements of a tuple. Empty if `e` is not a tuple, or does not have the given `size`. */
export const tupleItems = (e: Expr | undefined, size?: number): readonly Expr[] =>
  e?.kind === 'tuple' && (size === undefined || e.items.length === size) ? e.items : [];

export const statementsOf = (body: Expr): readonly Expr[] => (body.kind === 'block' ? body.body : [body]);

/** Returns the only statement of a body, or undefined if it has several or none. */
export const soleStatementOf = (body: Expr): Expr | undefined =>
  body.kind !== 'block' ? body : body.body.length === 1 ? body.body[0] : undefined;

/** Returns the clause of an anonymous function that has exactly one, without a guard. */
export const onlyClauseOf = (fun: Expr | undefined): Clause | undefined =>
  fun?.kind === 'fn' && fun.clauses.length === 1 && !fun.clauses[0]?.guard ? fun.clauses[0] : undefined;

/** Returns the condition of an `if`, or the subject of a `case`. */
export const conditionOf = (e: Expr): Expr | undefined => (e.kind === 'if' ? e.condition : e.kind === 'case' ? e.subject : undefined);

/** Returns `[left, right]` and `[right, left]`, for matching an operator's operands in either order. */
export const bothOrders = ({ left, right }: { readonly left: Expr; readonly right: Expr }): readonly (readonly [Expr, Expr])[] => [
  [left, right],
  [right, left],
];

/** Returns the right-hand side of each `<-`. */
export const arrowValuesOf = ({ steps }: With | For): readonly Expr[] => steps.flatMap((step) => (step.kind === 'arrow' ? step.value : []));

/** Returns `Module.function` for a call or capture (`undefined.function` if the module is unknown), and `''` for anything else. */
export const calledName = (e: Expr | undefined): string => (e?.kind === 'call' || e?.kind === 'capture' ? `${e.module}.${e.name}` : '');

/** Whether `e` is a `for`, or a call to `Enum` or `Stream`. */
export const isEnumeration = (e: Expr): boolean => e.kind === 'for' || (e.kind === 'call' && /^(?:Enum|Stream)$/.test(e.module ?? ''));

/** Whether `e` or any of its descendants has one of the given kinds. */
export function containsKind(e: Expr, ...kinds: readonly Expr['kind'][]): boolean {
  for (const { kind } of descendants(e)) if (kinds.includes(kind)) return true;
  return false;
}

/** Whether `e` or any of its descendants passes the test. */
export function hasPart(e: Expr, test: (part: Expr) => boolean): boolean {
  for (const part of descendants(e)) if (test(part)) return true;
  return false;
}

/** Whether `e` contains one of the atoms, as a value or a key. */
export const containsAtom = (e: Expr, ...values: readonly string[]): boolean =>
  hasPart(e, (part) => part.kind === 'atom' && values.includes(part.value));

/** Returns the name or literal content of `e` itself, without its children. An interpolation in a string becomes `#{}`. */
export function labelOf(e: Expr): string {
  if (e.kind === 'string' || e.kind === 'charlist') return e.parts.map((part) => (typeof part === 'string' ? part : '#{}')).join('');
  if (e.kind === 'atom' || e.kind === 'integer' || e.kind === 'float') return String(e.value);
  return e.kind === 'sigil' ? e.text : 'name' in e ? e.name : '';
}

/** Whether a name or literal in `e` matches. */
export const containsLabel = (e: Expr, pattern: RegExp): boolean => hasPart(e, (part) => pattern.test(labelOf(part)));

/** Returns the leading atom of a tuple: `error` for `{:error, reason}`. */
export function tagOf(e: Expr | undefined): string | undefined {
  const tag = e?.kind === 'tuple' ? e.items[0] : undefined;
  return tag?.kind === 'atom' ? tag.value : undefined;
}

/** Like `tagOf`, but also accepts a bare atom: `error` for both `:error` and `{:error, reason}`. */
export const atomOrTagOf = (e: Expr | undefined): string | undefined => (e?.kind === 'atom' ? e.value : tagOf(e));

/** The module whose function runs. Use it to name a call's Repo, or to tell two apart. */
export const calledModuleOf = (e: Call | Capture): string | undefined => (e.kind === 'call' && e.repo) || e.module;
