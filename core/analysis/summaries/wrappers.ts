/** Extracts wrappers: small functions around a library operation, as plain data that can be inlined into any file. */

import { enclosing, type FileFacts, type FunctionDef, fullNameOf, functionsIn, onceFor, textOf } from '../../elixir/facts';
import { type Call, children, containsKind, descendants, type Expr, statementsOf } from '../../elixir/ir';
import { mapChildren } from '../../elixir/rewrite';
import { withoutRecording } from '../../incremental/reads';
import { isOperation } from '../../libraries/operations';
import { isOneOf } from '../../text/one-of';
import { contains, type Range, shiftedBy } from '../../text/positions';
import { defineQuestion } from '../sources/file-queries';
import type { SourceFile } from '../sources/source-file';
import { bindingCreatedBy, bindingOf, usesOfPattern } from '../values/bindings';
import { resultsOf } from '../values/data-flow';
import { attributeValueOf } from '../values/evaluation/attributes';
import { clockOf } from '../values/known-functions';
import { isLogging } from '../values/logging';
import { utilityModules } from './summary';

/**
 * A function that can be inlined. Its expressions have no ids, and their ranges hold text instead of file offsets, so moving the function
 * does not change this data.
 */
export interface Wrapper {
  /** The full name, such as `Shop.Store.get`. */
  readonly name: string;
  readonly minArity: number;
  readonly parameters: readonly { readonly pattern: Expr; readonly fallback: Expr | undefined }[];
  readonly body: Expr;
}

/** A function with more expressions than this is not inlined; it is checked where it is defined. */
const maxWrapperExprs = 60;

/** Returns the function as a wrapper if it has one small clause that runs an operation or ends in a call to another function. */
export const wrapperOf = onceFor((def: FunctionDef, file: FileFacts): Wrapper | undefined => {
  const [only, other] = def.clauses;
  if (
    !only ||
    other ||
    def.callback ||
    !isOneOf(def.kind, 'def', 'defp', 'defdelegate') ||
    only.ids.end - only.ids.start > 2 * maxWrapperExprs
  )
    return undefined;
  const { patterns, body: written } = only.clause;
  const last = statementsOf(written).at(-1);
  const runs = (e: Expr): boolean => e.kind === 'call' && (isOperation(e) || (e === last && !utilityModules.has(e.module ?? 'Kernel')));
  const calls = file.byId.slice(only.ids.start, only.ids.end).filter(runs);
  if (calls.length === 0 || calls.length > 4) return undefined;
  const body = detachedCopyOf(file, written);
  if ([...descendants(body)].length > maxWrapperExprs || resultsOf(body).some(isCondition)) return undefined;
  const { defaults } = def;
  const parameters = patterns.map((pattern, at) => {
    const fallback = defaults.get(at);
    return { pattern: detachedCopyOf(file, simplifyToVariable(pattern)), fallback: fallback && detachedCopyOf(file, fallback) };
  });
  return { name: fullNameOf(def), minArity: def.minArity, parameters, body };
});

/** Matches comparisons and boolean operators. A function that returns one is not inlined, since its name describes the decision. */
const isCondition = (e: Expr): boolean =>
  (e.kind === 'binary' || e.kind === 'unary') && /^(?:[=!<>]==?|[<>!]|and|or|not|in|not in)$/.test(e.operator);

/** Simplifies `%User{} = user` to `user` if the rest of the pattern binds nothing. Returns other patterns unchanged. */
export function simplifyToVariable(pattern: Expr): Expr {
  const variables = [...descendants(pattern)].filter(({ kind }) => kind === 'variable');
  const [only] = variables;
  return only && variables.length === 1 && pattern.kind === 'match' && (only === pattern.value || only === pattern.pattern)
    ? only
    : pattern;
}

/** An attribute reads the clock once, at compile time, so its code must not stand in for its value. */
const readsClock = (value: Expr): boolean => [...descendants(value)].some((e) => e.kind === 'call' && clockOf(e));

/**
 * Returns a position-independent copy, with attributes inlined and log statements removed. A variable that is used once, in the next
 * statement, is replaced by its value.
 */
export function detachedCopyOf(file: FileFacts, root: Expr): Expr {
  const handed = new Map<unknown, Expr>();
  const quoted = (range: Range): Range => ({
    start: 0,
    end: 0,
    text: textOf(file, range),
    ...(contains(root.range, range) && { origin: shiftedBy(range, -root.range.start) }),
  });
  function copy(e: Expr, depth: number): Expr {
    const value = e.kind === 'attribute' && depth < 3 ? attributeValueOf(file, e) : undefined;
    if (value && value.range.end - value.range.start < 10 * maxWrapperExprs && !readsClock(value)) return copy(value, depth + 1);
    const known = handed.get(bindingOf(file, e));
    if (known) return copy(known, depth);
    const body = e.kind === 'block' && !e.keyword ? essentialOf(e.body) : undefined;
    if (body?.length === 1) return copy(body[0] as Expr, depth);
    const made = mapChildren(body ? ({ ...e, body } as Expr) : e, (part) => copy(part, depth));
    const places = e.kind === 'call' ? { callee: quoted(e.callee), parens: undefined } : {};
    return Object.assign(
      made,
      { id: 0, range: quoted(e.range) },
      places,
      e.kind === 'binary' && { operatorRange: quoted(e.operatorRange) },
    );
  }
  function essentialOf(all: readonly Expr[]): readonly Expr[] {
    const statements = all.filter((e, at) => at === all.length - 1 || !isLogging(e));
    return statements.filter((e, at) => {
      const next = statements[at + 1];
      if (e.kind !== 'match' || e.pattern.kind !== 'variable' || !next) return true;
      const [use, again] = usesOfPattern(file, e.pattern).filter(({ range }) => statements.some((each) => contains(each.range, range)));
      const isHanded =
        use && !again && contains(next.range, use.range) && enclosing(file, use, 'fn', 'for') === enclosing(file, e, 'fn', 'for');
      if (isHanded) handed.set(bindingCreatedBy(file, e.pattern), e.value);
      return !isHanded;
    });
  }
  return copy(root, 0);
}

/** Returns a wrapper's calls, and whether each is inside a branch. */
export const callsOfWrapper = onceFor(({ body, parameters }: Wrapper): readonly { call: Call; isConditional: boolean }[] => {
  const below = (e: Expr, isConditional: boolean): { call: Call; isConditional: boolean }[] => [
    ...(e.kind === 'call' ? [{ call: e, isConditional }] : []),
    ...children(e).flatMap((part, at) => below(part, isConditional || (at > 0 && isBranching(e)) || e.kind === 'cond')),
  ];
  return [body, ...parameters.flatMap(({ fallback }) => fallback ?? [])].flatMap((e) => below(e, false));
});

/** Whether only the expression's first child is certain to run. */
const isBranching = (e: Expr): boolean =>
  isOneOf(e.kind, 'if', 'case', 'with', 'try', 'receive') || (e.kind === 'binary' && /^(?:&&|\|\||and|or)$/.test(e.operator));

/** Whether the wrapper's body is a single call whose arguments involve no computation. */
export const onlyForwards = (wrapper: Wrapper | undefined): boolean =>
  wrapper?.body.kind === 'call' && !wrapper.body.args.some((e) => containsKind(e, 'call', 'binary', 'fn', 'field', 'case', 'if'));

const wrappersOfFile = (file: FileFacts): readonly Wrapper[] => functionsIn(file).flatMap((def) => wrapperOf(def, file) ?? []);

const lookUpWrappers = (source: SourceFile, name: string): readonly Wrapper[] =>
  withoutRecording(() => source.derived(wrappersOfFile)).filter((wrapper) => wrapper.name.endsWith(`.${name}`));

const wrappersQuestion = defineQuestion('wrappers', lookUpWrappers);

/** Returns the file's wrappers with this unqualified name. */
export function wrappersIn(source: SourceFile, name: string): readonly Wrapper[] {
  source.note?.(wrappersQuestion, name);
  return lookUpWrappers(source, name);
}
