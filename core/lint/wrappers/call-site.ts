/** Builds the source text that replaces a call when its wrapper is inlined. */

import { canSubstituteArgument } from '../../analysis/solver/inline';
import { simplifyToVariable } from '../../analysis/summaries/wrappers';
import { usesOfPattern } from '../../analysis/values/bindings';
import { attributeValueOf } from '../../analysis/values/evaluation/attributes';
import { isLogging } from '../../analysis/values/logging';
import { type FileFacts, type FunctionDef, functionClauseOf, isInCapture, moduleOf, parentOf, textOf } from '../../elixir/facts';
import { type Call, calledName, containsKind, descendants, type Expr, isVariable, statementsOf } from '../../elixir/ir';
import { libraryFunctionOf } from '../../libraries/functions';
import { contains, indentationAt, type Range } from '../../text/positions';

/** A piece of inlined code: either literal text from the wrapper, or the index of the call argument to insert. */
export type CodePiece = string | number;

export interface WrapperDefinition {
  readonly home: FileFacts;
  readonly def: FunctionDef;
}

export interface CallSite extends WrapperDefinition {
  readonly call: Call;
  /** The expression of the wrapper that computes its result. */
  readonly result: Expr;
  readonly pieces: readonly CodePiece[];
  /** The pieces, with the arguments filled in. */
  readonly code: string;
  /** The parameter name for each argument of the call. */
  readonly parameters: readonly string[];
  /** Whether the wrapper has a guard or a pattern that different arguments might not match. */
  readonly isGuarded: boolean;
  /** Whether `code` can permanently replace the call: the wrapper is local or a bare getter, without guard, logging or decorator. */
  readonly isReplaceable: boolean;
}

/** Inlines one call as text. Returns undefined if substituting the arguments could change the meaning. */
export function callSiteOf(file: FileFacts, call: Call, { home, def }: WrapperDefinition): CallSite | undefined {
  const clause = def.clauses[0]?.clause;
  const result = clause && resultOf(home, clause.body);
  if (!clause || !result || call.applied || !canInlineAt(file, call, result, home)) return undefined;
  const names = clause.patterns.map(simplifyToVariable).flatMap((e) => (e.kind === 'variable' ? e.name : []));
  const omitted = [...def.defaults].slice(call.args.length - def.minArity);
  const parameters = names.filter((_, at) => !omitted.some(([index]) => index === at));
  const values = new Map<string | undefined, Expr>([
    ...call.args.map((value, at) => [parameters[at], value] as const),
    ...omitted.map(([at, value]) => [names[at], value] as const),
  ]);
  if (names.length < def.arity || ![...values].every(([name = '', value]) => canSubstituteArgument(value, name, result))) return undefined;

  const isLocal = moduleOf(file, call) === def.module;
  const scope = containsKind(result, 'match') ? [functionClauseOf(file, call)?.clause ?? call] : call.args;
  const holes: Substitution[] = [];
  for (const e of descendants(result)) {
    const value = e.kind === 'variable' ? values.get(e.name) : undefined;
    if (value) {
      if (isOperand(home, e) && !isPipedInto(result, e) && !isOperandSafe(value, parentOf(home, e))) return undefined;
      const piece = call.args.includes(value) ? call.args.indexOf(value) : textOf(home, value.range);
      const needsBrackets = value.kind === 'list' && value.bare && !(result.kind === 'call' && result.args.at(-1) === e);
      holes.push({ range: e.range, pieces: needsBrackets ? ['[', piece, ']'] : [piece] });
    } else if (e.kind === 'variable' && !/^[_&]/.test(e.name)) {
      if (scope.some((root) => [...descendants(root)].some((other) => isVariable(other, e.name)))) return undefined;
    } else if (e.kind === 'attribute' && def.module.attributes.get(e.name)?.length !== 1) return undefined;
    else if (!isLocal) holes.push(...qualifyName(home, e));
  }

  const [from, to] = [indentationAt(home.text, result.range.start), indentationAt(file.text, call.range.start)];
  const bare = piecesOfResult(file, call, { home, def }, result, holes);
  const pieces = (def.kind !== 'defdelegate' && needsParentheses(file, call, result) ? ['(', ...bare, ')'] : bare).map((piece) =>
    typeof piece === 'string' && !piece.trimStart().startsWith('|>') ? piece.replaceAll(`\n${from}`, `\n${to}`) : piece,
  );
  const code = pieces.map((piece) => (typeof piece === 'string' ? piece : textOf(file, (call.args[piece] as Expr).range))).join('');
  const isGuarded = clause.guard !== undefined || clause.patterns.some(({ kind }) => kind !== 'variable');
  const doesMore =
    statementsOf(clause.body).some(isLogging) || ['decorate', 'decorate_all'].some((name) => def.module.attributes.has(name));
  const isReplaceable = (isLocal || isBareGetter(result)) && !isGuarded && !doesMore;
  return { home, def, call, result, pieces, code, parameters, isGuarded, isReplaceable };
}

/** Whether `e` is all that Phoenix generates for a getter, `Repo.get!(Item, id)`. A copy in another module duplicates no logic. */
const isBareGetter = (e: Expr): boolean =>
  e.kind === 'call' && libraryFunctionOf(e)?.oneRow === true && e.args.every(({ kind }) => kind === 'alias' || kind === 'variable');

/**
 * Returns the wrapper's only statement apart from logging, or `value` in `result = value; log; result`. The logging may only `inspect` the
 * result, so that it works for any value.
 */
function resultOf(home: FileFacts, body: Expr): Expr | undefined {
  const [first, last, more] = statementsOf(body).filter((e, at, all) => at === all.length - 1 || !isLogging(e));
  if (!last) return first;
  if (more || first?.kind !== 'match' || first.pattern.kind !== 'variable' || !isVariable(last, first.pattern.name)) return undefined;
  const isInspected = (use: Expr, parent = parentOf(home, use)): boolean => parent?.kind === 'call' && parent.name === 'inspect';
  return usesOfPattern(home, first.pattern).every((use) => use === last || isInspected(use)) ? first.value : undefined;
}

/**
 * Whether `result` can be inlined at the call. A function-level `rescue` is not an expression, captures do not nest, and a multi-line
 * string cannot be reindented.
 */
function canInlineAt(file: FileFacts, call: Call, result: Expr, home: FileFacts): boolean {
  if (result.kind === 'try' || (isInCapture(file, call) && containsKind(result, 'fn', 'capture', 'clause'))) return false;
  return ![...descendants(result)].some((e) => 'parts' in e && textOf(home, e.range).includes('\n'));
}

const isPipedInto = (call: Expr | undefined, e: Expr): boolean => call?.kind === 'call' && call.piped && call.args[0] === e;

function isOperand(file: FileFacts, e: Expr): boolean {
  const parent = parentOf(file, e);
  if (parent?.kind === 'call') return isPipedInto(parent, e) || parent.receiver === e;
  if (parent?.kind === 'apply') return parent.fun === e;
  return parent?.kind === 'binary' || parent?.kind === 'unary' || parent?.kind === 'field' || parent?.kind === 'access';
}

const tightlyBindingKinds: readonly Expr['kind'][] = [
  'variable',
  'attribute',
  'atom',
  'alias',
  'integer',
  'string',
  'tuple',
  'list',
  'map',
  'field',
];

/** Whether `e` needs no parentheses as the operand of any operator. */
const bindsTightly = (e: Expr): boolean => (e.kind === 'call' ? !e.piped && e.parens !== undefined : tightlyBindingKinds.includes(e.kind));

/** Whether `value` can replace an operand of `parent`. A unary operator may be `^`, which accepts only a variable. */
const isOperandSafe = (value: Expr, parent: Expr | undefined): boolean =>
  parent?.kind === 'unary' ? value.kind === 'variable' : bindsTightly(value);

function needsParentheses(file: FileFacts, call: Call, result: Expr): boolean {
  if (bindsTightly(result) || (result.kind === 'call' && result.args[0]?.kind === 'variable')) return false;
  if (result.kind === 'binary' || (result.kind === 'call' && result.parens)) return isOperand(file, call);
  const kind = parentOf(file, call)?.kind;
  return functionClauseOf(file, call)?.oneLine === true || (kind !== 'block' && kind !== 'match' && kind !== 'clause');
}

interface Substitution {
  readonly range: Range;
  readonly pieces: readonly CodePiece[];
}

/** Returns replacements that make an alias, local call or attribute valid outside the wrapper's module. */
function qualifyName(home: FileFacts, e: Expr): readonly Substitution[] {
  if (e.kind === 'alias') return [{ range: e.range, pieces: [e.name] }];
  if (e.kind === 'call' && e.module && e.module !== 'Kernel' && !e.applied) return [{ range: e.callee, pieces: [calledName(e)] }];
  const value = e.kind === 'attribute' ? attributeValueOf(home, e) : undefined;
  if (!value) return [];
  const holes = [...descendants(value)].flatMap((part) => qualifyName(home, part));
  return [{ range: e.range, pieces: piecesOf(home, value.range, holes) }];
}

function piecesOf({ text }: FileFacts, range: Range, holes: readonly Substitution[]): readonly CodePiece[] {
  const pieces: CodePiece[] = [];
  let at = range.start;
  for (const hole of holes.filter((each) => contains(range, each.range)).sort((a, b) => a.range.start - b.range.start)) {
    pieces.push(text.slice(at, hole.range.start), ...hole.pieces);
    at = hole.range.end;
  }
  return [...pieces, text.slice(at, range.end)].filter((piece) => piece !== '');
}

/**
 * Splits the wrapper's result into pieces. If the result is a call whose first argument is a parameter, it is written with `|>` only if the
 * caller pipes that value.
 */
function piecesOfResult(
  file: FileFacts,
  call: Call,
  { home, def }: WrapperDefinition,
  result: Expr,
  holes: readonly Substitution[],
): readonly CodePiece[] {
  const isDelegate = def.kind === 'defdelegate';
  if (result.kind !== 'call' || result.blocks || !(isDelegate || (!result.applied && result.args[0]?.kind === 'variable')))
    return piecesOf(home, result.range, holes);
  const args = result.args.map(({ range }) => piecesOf(home, range, holes));
  const callee = isDelegate ? [calledName(result)] : piecesOf(home, result.callee, holes);
  const pipe = call.piped && args[0]?.[0] === 0 ? [0, file.text.slice(call.args[0]?.range.end, call.callee.start)] : [];
  return [...pipe, ...callee, '(', ...args.slice(pipe.length > 0 ? 1 : 0).flatMap((arg, at) => (at > 0 ? [', ', ...arg] : arg)), ')'];
}
