/** Resolves each use of a variable to its binding. Elixir's bindings do not leave their branch, so each use has at most one. */

import { addToGroup, type FileFacts, type FunctionClause, onceFor } from '../../elixir/facts';
import {
  type Call,
  type Clause,
  type Cond,
  children,
  descendants,
  type Expr,
  type Fn,
  type For,
  type If,
  isAtom,
  type Receive,
  type Try,
  type Variable,
  type With,
} from '../../elixir/ir';
import { countSteps } from '../../elixir/step-budget';
import { contains, type Range } from '../../text/positions';

/** How to reach a part of a value: the second element of a tuple, the value of a key, … */
export type PathStep =
  | { readonly step: 'tuple'; readonly index: number; readonly size: number }
  | { readonly step: 'list'; readonly index: number }
  | { readonly step: 'tail' }
  | { readonly step: 'key'; readonly key: string }
  /** A part that cannot be addressed: a segment of a binary, or the value under a computed key. */
  | { readonly step: 'part' };

export type Path = readonly PathStep[];

export type BindingSource =
  /** Part `path` of the value of `expr`. */
  | { readonly from: 'value'; readonly expr: Expr; readonly path: Path }
  /** Part `path` of one element of the collection `expr`. */
  | { readonly from: 'element'; readonly expr: Expr; readonly path: Path }
  | { readonly from: 'parameter'; readonly clause: FunctionClause; readonly index: number; readonly path: Path }
  /** A parameter of an anonymous function whose caller is unknown. */
  | { readonly from: 'argument'; readonly fn: Fn; readonly index: number; readonly path: Path }
  /** The accumulator of a reduction, which starts as `initial`. */
  | { readonly from: 'accumulator'; readonly initial: Expr; readonly path: Path }
  | { readonly from: 'message'; readonly path: Path }
  | { readonly from: 'failure' };

export interface Binding {
  readonly name: string;
  /** The variable in the pattern. */
  readonly at: Variable;
  readonly source: BindingSource;
  /** The branch or `fn` clause whose pattern binds the variable, if any. */
  readonly clause: Clause | undefined;
}

const bindingsBelow = onceFor((top: Expr, file: FileFacts) => new Bindings(top, file.owners.get(top.id)));

/** The binding that this use refers to; undefined for anything but a variable, and for a name that is not bound (a call without parentheses, broken code). */
export function bindingOf(file: FileFacts, e: Expr | undefined): Binding | undefined {
  return e?.kind === 'variable' ? bindingsAround(file, e).used.get(e.id) : undefined;
}

/** Returns `expr` for a variable bound by `variable = expr`. Undefined if it holds only a part of a value. */
export function boundTo(file: FileFacts, variable: Expr | undefined): Expr | undefined {
  const source = bindingOf(file, variable)?.source;
  return source?.from === 'value' && source.path.length === 0 ? source.expr : undefined;
}

/** Returns the collection being iterated, if the variable is bound to its element or to a part of that. */
export function iteratedCollectionOf(file: FileFacts, variable: Expr | undefined): Expr | undefined {
  const source = bindingOf(file, variable)?.source;
  return source?.from === 'element' ? source.expr : undefined;
}

/** Returns the call whose result, or a part of it, the variable is bound to. */
export function callBehind(file: FileFacts, variable: Expr | undefined): Call | undefined {
  const source = bindingOf(file, variable)?.source;
  return source?.from === 'value' && source.expr.kind === 'call' ? source.expr : undefined;
}

/** Returns the function parameter that the variable is bound to. Undefined if it holds only a part of one. */
export function parameterBehind(file: FileFacts, variable: Expr | undefined): Extract<BindingSource, { from: 'parameter' }> | undefined {
  const source = bindingOf(file, variable)?.source;
  return source?.from === 'parameter' && source.path.length === 0 ? source : undefined;
}

/** Like `parameterBehind`, but returns only the parameter's index. */
export const parameterIndexOf = (file: FileFacts, e: Expr): number | undefined => parameterBehind(file, e)?.index;

/** Returns the variable's position inside the pattern that binds it. */
export function pathInPatternOf(file: FileFacts, variable: Expr): Path {
  const source = bindingOf(file, variable)?.source;
  return source && 'path' in source ? source.path : [];
}

/** Returns the binding that a variable in a pattern creates. For a use of a variable, see `bindingOf`. */
export function bindingCreatedBy(file: FileFacts, e: Expr | undefined): Binding | undefined {
  return e?.kind === 'variable' ? bindingsAround(file, e).made.get(e.id) : undefined;
}

/** Every use of a binding. */
export function usesOf(file: FileFacts, binding: Binding): readonly Variable[] {
  const uses = bindingsAround(file, binding.at).uses.get(binding) ?? [];
  countSteps(uses.length);
  return uses;
}

/** Returns the uses of a pattern that is a single variable. Empty for any other pattern. */
export function usesOfPattern(file: FileFacts, pattern: Expr | undefined): readonly Variable[] {
  const binding = bindingCreatedBy(file, pattern);
  return binding ? usesOf(file, binding) : [];
}

/** Whether `e` is the only use of a variable. */
export function isOnlyUse(file: FileFacts, e: Expr | undefined): boolean {
  const binding = bindingOf(file, e);
  return binding !== undefined && usesOf(file, binding).length === 1;
}

/** The binding of each variable that `e` uses, in the order of the uses. */
export const bindingsUsedIn = (file: FileFacts, e: Expr): readonly Binding[] =>
  [...descendants(e)].flatMap((part) => bindingOf(file, part) ?? []);

export const usesVariableBoundIn = (file: FileFacts, e: Expr, range: Range): boolean =>
  bindingsUsedIn(file, e).some(({ at }) => contains(range, at.range));

/** Returns the bindings that the statements create and that are used outside all of the ranges. */
export function bindingsUsedOutside(file: FileFacts, statements: readonly Expr[], ...ranges: readonly Range[]): readonly Binding[] {
  const made = statements.flatMap((statement) => [...descendants(statement)]).flatMap((e) => bindingCreatedBy(file, e) ?? []);
  return made.filter((binding) => usesOf(file, binding).some((use) => !ranges.some((range) => contains(range, use.range))));
}

function bindingsAround(file: FileFacts, e: Expr): Bindings {
  let top = e;
  const { parents, byId } = file;
  countSteps();
  for (let id = parents[e.id] ?? -1; id >= 0; id = parents[id] ?? -1) top = byId[id] as Expr;
  return bindingsBelow(top, file);
}

interface Env {
  /** Allocated lazily, since most scopes bind nothing. */
  names: Map<string, Binding> | undefined;
  readonly outer: Env | undefined;
}

function lookup(env: Env | undefined, name: string): Binding | undefined {
  for (let at = env; at; at = at.outer) {
    const found = at.names?.get(name);
    if (found) return found;
  }
  return undefined;
}

const childScopeOf = (outer: Env): Env => ({ names: undefined, outer });

/** Modules whose higher-order functions pass each element of their first argument to the callback, as its first parameter. */
const iteratingModules = /^(?:Enum|Stream|Map|MapSet|Keyword|List|Task|Task\.Supervisor)$/;

/** Resolves every variable below `top`, by walking the expressions in evaluation order. */
class Bindings {
  /** The binding of each variable use, by expression id. */
  readonly used = new Map<number, Binding>();
  readonly uses = new Map<Binding, Variable[]>();
  /** The binding that each pattern variable creates, by expression id. */
  readonly made = new Map<number, Binding>();

  constructor(top: Expr, owner: FunctionClause | undefined) {
    const root: Env = { names: undefined, outer: undefined };
    if (owner && top.kind === 'clause' && owner.clause === top) {
      for (const [index, pattern] of top.patterns.entries()) {
        this.bindPattern(pattern, (path) => ({ from: 'parameter', clause: owner, index, path }), [], root, undefined);
      }
      if (top.guard) this.walk(top.guard, root);
      this.walk(top.body, root);
    } else this.walk(top, root);
  }

  private walk(e: Expr, env: Env): void {
    countSteps();
    switch (e.kind) {
      case 'atom':
      case 'alias':
        return;
      case 'variable': {
        const binding = lookup(env, e.name);
        if (!binding) return;
        this.used.set(e.id, binding);
        addToGroup(this.uses, binding, e);
        return;
      }
      case 'pair':
        this.walk(e.key, env);
        this.walk(e.value, env);
        return;
      case 'field':
        this.walk(e.subject, env);
        return;
      case 'match':
        this.walk(e.value, env);
        this.bindPattern(e.pattern, (path) => ({ from: 'value', expr: e.value, path }), [], env, undefined);
        return;
      case 'fn':
        for (const clause of e.clauses)
          this.bindClause(clause, childScopeOf(env), (index, path) => ({ from: 'argument', fn: e, index, path }));
        return;
      case 'case':
        this.walk(e.subject, env);
        for (const clause of e.clauses) this.bindClause(clause, childScopeOf(env), (_, path) => ({ from: 'value', expr: e.subject, path }));
        return;
      case 'cond':
        this.walkCond(e, env);
        return;
      case 'if':
        this.walkIf(e, env);
        return;
      case 'with':
        this.walkWith(e, env);
        return;
      case 'for':
        this.walkFor(e, env);
        return;
      case 'receive':
        this.walkReceive(e, env);
        return;
      case 'try':
        this.walkTry(e, env);
        return;
      case 'call':
        this.walkCall(e, env);
        return;
      default:
        for (const child of children(e)) this.walk(child, env);
    }
  }

  private walkCond(e: Cond, env: Env): void {
    for (const clause of e.clauses) {
      const own = childScopeOf(env);
      for (const condition of clause.patterns) this.walk(condition, own);
      this.walk(clause.body, own);
    }
  }

  private walkIf(e: If, env: Env): void {
    this.walk(e.condition, env);
    if (e.consequent) this.walk(e.consequent, childScopeOf(env));
    if (e.alternative) this.walk(e.alternative, childScopeOf(env));
  }

  private walkWith(e: With, env: Env): void {
    const own = childScopeOf(env);
    const failing: Expr[] = [];
    for (const step of e.steps) {
      if (step.kind === 'arrow') failing.push(step.value);
      this.walkStep(step, own, 'value');
    }
    this.walk(e.body, own);
    const only = failing.length === 1 ? failing[0] : undefined;
    for (const clause of e.otherwise) {
      this.bindClause(clause, childScopeOf(env), (_, path) => (only ? { from: 'value', expr: only, path } : { from: 'failure' }));
    }
  }

  private walkFor(e: For, env: Env): void {
    const own = childScopeOf(env);
    for (const step of e.steps) this.walkStep(step, own, 'element');
    for (const option of e.options) this.walk(option.value, own);
    const initial = e.options.find((o) => isAtom(o.key, 'reduce'))?.value;
    for (const clause of e.clauses) {
      this.bindClause(clause, childScopeOf(own), (_, path) => (initial ? { from: 'accumulator', initial, path } : { from: 'failure' }));
    }
    this.walk(e.body, childScopeOf(own));
  }

  private walkReceive(e: Receive, env: Env): void {
    for (const clause of e.clauses) this.bindClause(clause, childScopeOf(env), (_, path) => ({ from: 'message', path }));
    if (e.after) {
      this.walk(e.after.timeout, env);
      this.walk(e.after.body, childScopeOf(env));
    }
  }

  private walkTry(e: Try, env: Env): void {
    this.walk(e.body, childScopeOf(env));
    for (const clause of [...e.rescue, ...e.catch]) this.bindClause(clause, childScopeOf(env), () => ({ from: 'failure' }));
    for (const clause of e.otherwise) this.bindClause(clause, childScopeOf(env), (_, path) => ({ from: 'value', expr: e.body, path }));
    if (e.after) this.walk(e.after, childScopeOf(env));
  }

  private walkStep(step: Expr, env: Env, from: 'value' | 'element'): void {
    if (step.kind !== 'arrow') {
      this.walk(step, env);
      return;
    }
    this.walk(step.value, env);
    this.bindPattern(step.pattern, (path) => ({ from, expr: step.value, path }), [], env, undefined);
    if (step.guard) this.walk(step.guard, env);
  }

  private bindClause(clause: Clause, env: Env, source: (index: number, path: Path) => BindingSource): void {
    for (const [index, pattern] of clause.patterns.entries()) this.bindPattern(pattern, (path) => source(index, path), [], env, clause);
    if (clause.guard) this.walk(clause.guard, env);
    this.walk(clause.body, env);
  }

  /** Walks a call. For known higher-order functions, binds the callback's parameters to the values that they receive. */
  private walkCall(call: Call, env: Env): void {
    if (call.receiver) this.walk(call.receiver, env);
    const first = call.args[0];
    for (let position = 0; position < call.args.length; position++) {
      const arg = call.args[position] as Expr;
      if (arg.kind !== 'fn') {
        this.walk(arg, env);
        continue;
      }
      const reduces = /^(?:reduce|reduce_while|map_reduce|flat_map_reduce|foldl|foldr|scan)$/.test(call.name);
      for (const clause of arg.clauses) {
        this.bindClause(clause, childScopeOf(env), (index, path): BindingSource => {
          if (first && position > 0) {
            if (call.module === 'Kernel' && (call.name === 'then' || call.name === 'tap')) return { from: 'value', expr: first, path };
            if (call.module && iteratingModules.test(call.module)) {
              if (index === 0) return { from: 'element', expr: first, path };
              const initial = call.args[1];
              if (reduces && index === 1 && initial && initial !== arg) return { from: 'accumulator', initial, path };
            }
          }
          return { from: 'argument', fn: arg, index, path };
        });
      }
    }
    for (const block of call.blocks ?? []) this.walk(block, childScopeOf(env));
  }

  private bindPattern(pattern: Expr, source: (path: Path) => BindingSource, path: Path, env: Env, clause: Clause | undefined): void {
    const into = (part: Expr, step: PathStep): void => this.bindPattern(part, source, [...path, step], env, clause);
    switch (pattern.kind) {
      case 'variable': {
        // If a name occurs twice in a pattern, both have the same value, so the last occurrence is used.
        const binding: Binding = { name: pattern.name, at: pattern, source: source(path), clause };
        this.made.set(pattern.id, binding);
        env.names ??= new Map();
        env.names.set(pattern.name, binding);
        return;
      }
      case 'tuple':
        for (const [index, item] of pattern.items.entries()) into(item, { step: 'tuple', index, size: pattern.items.length });
        return;
      case 'list':
        for (const [index, item] of pattern.items.entries()) {
          if (item.kind === 'pair') into(item.value, keyStep(item.key));
          else into(item, { step: 'list', index });
        }
        if (pattern.tail) into(pattern.tail, { step: 'tail' });
        return;
      case 'map':
        if (pattern.struct) this.bindPattern(pattern.struct, source, [...path, { step: 'key', key: '__struct__' }], env, clause);
        for (const pair of pattern.pairs) {
          this.walk(pair.key, env);
          into(pair.value, keyStep(pair.key));
        }
        return;
      case 'match':
        this.bindPattern(pattern.pattern, source, path, env, clause);
        this.bindPattern(pattern.value, source, path, env, clause);
        return;
      case 'unary':
        if (pattern.operator === '^') this.walk(pattern.operand, env);
        return;
      case 'binary':
        if (pattern.operator === 'in') this.bindPattern(pattern.left, source, path, env, clause);
        else {
          into(pattern.left, { step: 'part' });
          into(pattern.right, { step: 'part' });
        }
        return;
      case 'bitstring':
      case 'call':
        for (const item of children(pattern)) into(item, { step: 'part' });
        return;
      default:
        return;
    }
  }
}

function keyStep(key: Expr): PathStep {
  if (key.kind === 'atom') return { step: 'key', key: key.value };
  if (key.kind === 'string' && key.parts.length === 1 && typeof key.parts[0] === 'string') return { step: 'key', key: key.parts[0] };
  return { step: 'part' };
}
