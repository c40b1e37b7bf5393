/** Inlines a wrapper's body at a call, in the IR. */

import { type FileFacts, groupBy, onceFor } from '../../elixir/facts';
import { type Call, children, descendants, type Expr, onlyClauseOf } from '../../elixir/ir';
import { type EmitExpr, mapChildren } from '../../elixir/rewrite';
import { countSteps } from '../../elixir/step-budget';
import { splitName } from '../../libraries/functions';
import { isOneOf } from '../../text/one-of';
import { type Range, shiftedBy } from '../../text/positions';
import type { Wrapper } from '../summaries/wrappers';
import { type ChainResolver, isSelfOrNodeCall } from './chains';

interface InlineContext {
  /** The call that is being replaced. */
  readonly at: Call;
  readonly emit: EmitExpr;
  /** The variable names of the calling function, which the wrapper's variables must not shadow. */
  readonly taken: Set<string>;
  readonly chainOf: ChainResolver;
  /** The offset of a wrapper's body, if the wrapper is in this file. */
  bodyStartOf(wrapper: Wrapper): number | undefined;
}

/** Returns the wrapper's body with `args` substituted. The new expressions get the source range of the call. */
export function inline(wrapper: Wrapper, args: readonly Expr[], scope: InlineContext): Expr {
  const { at, emit, taken, chainOf } = scope;
  const names = new Map<string, string>();
  const given = new Map<string, Expr>();
  const placed = new Set<Expr>();
  const duplicate = (e: Expr): Expr => emit(mapChildren(e, duplicate));
  // Still undefined while patterns and default values are copied, so they get no `origin`.
  let bodyStart: number | undefined;
  const mapped = (shown: Range, { text, origin }: Range): Range => ({
    ...shown,
    text,
    ...(origin && bodyStart !== undefined && { origin: shiftedBy(origin, bodyStart) }),
  });
  function place(e: Expr): Expr {
    countSteps();
    const argument = e.kind === 'variable' ? given.get(e.name) : undefined;
    if (argument && placed.has(argument)) return duplicate(argument);
    if (argument && placed.add(argument))
      return Object.assign(argument, { range: { ...argument.range, usedAt: mapped(at.range, e.range).origin } });
    const copy = mapChildren(e, place);
    const range = mapped(children(e).length > 0 || e.kind === 'call' ? at.range : at.callee, e.range);
    Object.assign(copy, { range });
    if (copy.kind === 'variable' && !copy.name.startsWith('_')) {
      let name = names.get(copy.name) ?? copy.name;
      while (!names.has(copy.name) && taken.has(name)) name += '_';
      names.set(copy.name, name);
      taken.add(name);
      Object.assign(copy, { name });
    }
    if (copy.kind === 'binary') Object.assign(copy, { operatorRange: mapped(at.callee, copy.operatorRange) });
    const applied = copy.kind === 'apply' && copy.args.length === 0 ? onlyClauseOf(copy.fun) : undefined;
    if (copy.kind !== 'call') return applied?.body ?? emit(copy);
    Object.assign(copy, { callee: mapped(at.callee, copy.callee), piped: false, writtenIn: splitName(wrapper.name).module });
    const chain = chainOf(copy);
    if (chain && !isSelfOrNodeCall(chain)) Object.assign(copy, { replaces: at.replaces ?? at });
    const inner = chain?.path[0];
    return inner ? inline(inner, copy.args, { ...scope, at: copy }) : emit(copy);
  }
  // Elixir gives the optional arguments to the leftmost parameters that have a default.
  let [next, optional] = [0, args.length - wrapper.minArity];
  const values = wrapper.parameters.map(({ fallback }) => (fallback && optional-- <= 0 ? place(fallback) : (args[next++] as Expr)));
  const statements = wrapper.parameters.flatMap(({ pattern }, index) => {
    const value = values[index] as Expr;
    if (pattern.kind === 'variable' && canSubstituteArgument(value, pattern.name, wrapper.body) && given.set(pattern.name, value))
      return [];
    return emit<Expr>({ kind: 'match', value, pattern: place(pattern), range: at.range, id: 0 });
  });
  bodyStart = scope.bodyStartOf(wrapper);
  const body = place(wrapper.body);
  return statements.length === 0 ? body : emit({ kind: 'block', body: [...statements, body], range: at.range, id: 0 });
}

/**
 * Whether the argument can replace parameter `name` in `body`. False if the body rebinds the name. An argument with calls or closures must
 * be used exactly once and, unless it is itself a `fn`, outside any `fn`, `for` or clause.
 */
export function canSubstituteArgument(argument: Expr, name: string, body: Expr): boolean {
  const isUse = (e: Expr): boolean => e.kind === 'variable' && e.name === name;
  const parts = [...descendants(body)];
  const patterns = parts.flatMap((e) => (e.kind === 'match' || e.kind === 'arrow' ? e.pattern : e.kind === 'clause' ? e.patterns : []));
  const binds = (e: Expr): boolean => isUse(e) || (e.kind !== 'unary' && children(e).some(binds));
  if (patterns.some(binds)) return false;
  if (![...descendants(argument)].some(({ kind }) => kind === 'call' || kind === 'fn' || kind === 'apply')) return true;
  const isDeferred = parts.some((e) => isOneOf(e.kind, 'fn', 'for', 'clause') && [...descendants(e)].some(isUse));
  return parts.filter(isUse).length === 1 && (argument.kind === 'fn' || !isDeferred);
}

/** The inlined copies of an expression in a wrapper, or else the expression itself. */
export function inlinedCopiesOf(file: FileFacts, e: Expr): readonly Expr[] {
  const copies = exprsByOrigin(file)
    .get(e.range.start)
    ?.filter(({ kind, range }) => kind === e.kind && range.origin?.end === e.range.end);
  return copies?.length ? copies : [e];
}

const exprsByOrigin = onceFor((file: FileFacts) => groupBy(file.exprs, ({ range }) => range.origin?.start));
