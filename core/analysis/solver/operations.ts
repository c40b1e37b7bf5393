/**
 * Which operations run here? The answer is the file as it runs: each call of a wrapper is replaced by the wrapper's code with the arguments
 * substituted, and the arguments of an operation by the literals that they stand for. Rules read it like any other file.
 */

import {
  type FileFacts,
  type FunctionClause,
  type FunctionDef,
  findFunction,
  findModule,
  fullNameOf,
  functionClauseOf,
  onceFor,
} from '../../elixir/facts';
import { type Call, calledName, children, descendants, type Expr, onlyClauseOf, statementsOf } from '../../elixir/ir';
import { type Emit, rewritten, withParts } from '../../elixir/rewrite';
import { apart, OutOfSteps, step } from '../../elixir/step-budget';
import { splitName } from '../../libraries/functions';
import { isOperation } from '../../libraries/operations';
import type { Range } from '../../text/positions';
import { callersOfFunction, stepAt } from '../calls/call-graph';
import type { SourceFile } from '../sources/project-sources';
import type { Code } from '../summaries/project-code';
import { plain } from '../summaries/summary';
import { asRewriteOf } from '../summaries/summary-reads';
import { callsOfWrapper, defaultsOf, detached, type Wrapper, wrapperOf } from '../summaries/wrappers';
import { constantBehind, type IsPassedElsewhere, unpassedDefault } from './constants';

export interface Operations {
  /** The written file itself where nothing was replaced. */
  readonly file: FileFacts;
  readonly expansions: readonly Expansion[];
  /** Each replaced call or argument, and the code of this file that stands in for it. */
  readonly substitutions: readonly { readonly at: Range; readonly from: readonly Range[] }[];
  /** Where the IR differs from the text by more than a name: no edit can be derived there. */
  readonly opaque: readonly Range[];
}

/** A written call that was replaced, and the wrappers on the way to its operation. */
export interface Expansion {
  readonly call: Call;
  readonly path: readonly Wrapper[];
  readonly operation: string;
}

/** Wrappers that call one another are followed this far, which also ends recursion. */
const wrapperDepth = 3;

export function operationsIn(file: FileFacts, code: Code | undefined): Operations {
  try {
    return apart(() => expand(file, code));
  } catch (error) {
    if (error instanceof OutOfSteps) return { file, expansions: [], substitutions: [], opaque: [] };
    throw error;
  }
}

/** The text of the wrappers in other files that a file may call, with the full names of what they call: for the prefilter. */
export function wrappedCodeIn(source: SourceFile, code: Code): string {
  const inner = (wrapper: Wrapper) =>
    callsOfWrapper(wrapper).flatMap((call) =>
      isOperation(call) || plain.has(call.module ?? 'Kernel') ? [] : code.wrappersNamed(calledName(call)),
    );
  const runs = (wrapper: Wrapper, depth: number): readonly Wrapper[] => {
    const below = depth > 1 ? inner(wrapper).flatMap((each) => runs(each, depth - 1)) : [];
    return below.length > 0 || callsOfWrapper(wrapper).some(isOperation) ? [wrapper, ...below] : [];
  };
  return [...new Set(code.wrappersCalledIn(source).flatMap((wrapper) => runs(wrapper, wrapperDepth)))].map(textOfWrapper).join('');
}

const textOfWrapper = onceFor(({ body, parameters }: Wrapper): string => {
  const parts = [body, ...parameters.flatMap(({ fallback }) => fallback ?? [])].flatMap((e) => [...descendants(e)]);
  const names = parts.flatMap((e) =>
    e.kind === 'alias' ? e.name : e.kind === 'call' ? `${calledName(e)}()` : e.kind === 'atom' ? `:${e.value}` : [],
  );
  return `\n${body.range.text}\n${names.join(' ')}\n`;
});

type Way = Pick<Expansion, 'path' | 'operation'>;

function expand(file: FileFacts, code: Code | undefined): Operations {
  function wrapperFor({ module, name, args, local, blocks }: Call, within?: FunctionClause): Wrapper | undefined {
    if (blocks) return undefined;
    const own = findModule(file, module);
    const def = own && findFunction(own, name, args.length);
    if (own) return def && wrapperOf(def, file);
    const full =
      module === undefined && local && within ? code?.meaningsOf(name, within.def.module.name)[0] : module && `${module}.${name}`;
    const found = full ? code?.wrappersNamed(full) : undefined;
    return found?.find(({ minArity, parameters }) => minArity <= args.length && args.length <= parameters.length);
  }

  function wayFrom(call: Call, depth: number, within?: FunctionClause): Way | undefined {
    step();
    if (isOperation(call)) return { path: [], operation: calledName(call) };
    const wrapper = depth > 0 ? wrapperFor(call, within) : undefined;
    const calls = wrapper ? callsOfWrapper(wrapper) : [];
    if (!wrapper || calls.some((inner) => calledName(inner) === wrapper.name && wrapperFor(inner) === wrapper)) return undefined;
    const ways = calls.flatMap((inner) => wayFrom(inner, depth - 1) ?? []);
    // A function with several operations answers for how they work together.
    const [way = ways[0], another] = ways.filter(({ operation }) => !/\.(?:self|node)$/.test(operation));
    return way && !another ? { path: [wrapper, ...way.path], operation: way.operation } : undefined;
  }

  const elsewhere: IsPassedElsewhere = onceFor((def: FunctionDef) => {
    if (!code) return false;
    const own = code.functionsNamed(fullNameOf(def)).filter(({ arity }) => arity === def.arity);
    return own.some((fn) => callersOfFunction(code, fn).some((site) => stepAt(site).arity > def.minArity));
  });

  const expanded = new Map<Expr, Expansion>();
  const constants = new Map<Expr, Expr>();
  const defaults = new Map<Expr, readonly number[]>();
  const opaque: Range[] = [];
  function resolve(e: Expr): void {
    if (/^(?:list|tuple|pair|map)$/.test(e.kind)) for (const part of children(e)) resolve(part);
    const value = /^(?:attribute|variable|field|access|call)$/.test(e.kind) ? constantBehind(file, e, elsewhere) : undefined;
    if (value) constants.set(e, value);
    if (value && children(value).length > 0) opaque.push(e.range);
  }
  for (const calls of file.calls.values()) {
    for (const call of calls) {
      const within = functionClauseOf(file, call);
      const way = wayFrom(call, within ? wrapperDepth : 0, within);
      if (way) for (const argument of call.args) resolve(argument);
      if (way && within && way.path.length > 0 && opaque.push(within.clause.range)) expanded.set(call, { call, ...way });
    }
  }
  for (const def of file.modules.flatMap(({ functions }) => functions)) {
    const [only, other] = def.clauses;
    if (!only || other) continue;
    const runs = (value: Expr) => [...descendants(value)].some((e) => e.kind === 'call' && wayFrom(e, wrapperDepth, only));
    const held = [...defaultsOf(file, def)].filter(([at, value]) => runs(value) && unpassedDefault(file, def, at, elsewhere));
    if (held.length > 0 && opaque.push(only.clause.range))
      defaults.set(
        only.clause,
        held.map(([at]) => at),
      );
  }
  if (expanded.size + constants.size + defaults.size === 0) return { file, expansions: [], substitutions: [], opaque };

  /** The code of a wrapper for one call. Its ranges are those of the written call. */
  function inline(wrapper: Wrapper, args: readonly Expr[], at: Pick<Call, 'range' | 'callee'>, scope: Scope, depth: number): Expr {
    const { emit, taken } = scope;
    const names = new Map<string, string>();
    const given = new Map<string, Expr>();
    const placed = new Set<Expr>();
    const duplicate = (e: Expr): Expr => emit(withParts(e, duplicate));
    function place(e: Expr): Expr {
      step();
      const argument = e.kind === 'variable' ? given.get(e.name) : undefined;
      if (argument && placed.has(argument)) return duplicate(argument);
      if (argument && placed.add(argument)) return argument;
      const copy = withParts(e, place);
      const range = { ...(children(e).length > 0 || e.kind === 'call' ? at.range : at.callee), text: e.range.text };
      Object.assign(copy, { range });
      if (copy.kind === 'variable' && !copy.name.startsWith('_')) {
        let name = names.get(copy.name) ?? copy.name;
        while (!names.has(copy.name) && taken.has(name)) name += '_';
        names.set(copy.name, name);
        taken.add(name);
        Object.assign(copy, { name });
      }
      if (copy.kind === 'binary') Object.assign(copy, { operatorRange: { ...at.callee, text: copy.operator } });
      const applied = copy.kind === 'apply' && copy.args.length === 0 ? onlyClauseOf(copy.fun) : undefined;
      if (copy.kind !== 'call') return applied?.body ?? emit(copy);
      Object.assign(copy, { callee: { ...at.callee, text: copy.callee.text }, piped: false, writtenIn: splitName(wrapper.name).module });
      const [inner] = wayFrom(copy, depth - 1)?.path ?? [];
      return inner ? inline(inner, copy.args, at, scope, depth - 1) : emit(copy);
    }
    // Elixir gives the optional arguments to the leftmost parameters that have a default.
    let [next, optional] = [0, args.length - wrapper.minArity];
    const values = wrapper.parameters.map(({ fallback }) => (fallback && optional-- <= 0 ? place(fallback) : (args[next++] as Expr)));
    const statements = wrapper.parameters.flatMap(({ pattern }, index) => {
      const value = values[index] as Expr;
      if (pattern.kind === 'variable' && canMove(value, pattern.name, wrapper.body) && given.set(pattern.name, value)) return [];
      return emit<Expr>({ kind: 'match', value, pattern: place(pattern), range: at.range, id: 0 });
    });
    const body = place(wrapper.body);
    return statements.length === 0 ? body : emit({ kind: 'block', body: [...statements, body], range: at.range, id: 0 });
  }

  const namesIn = onceFor(
    ({ clause }: FunctionClause) => new Set([...descendants(clause)].flatMap((e) => (e.kind === 'variable' ? e.name : []))),
  );
  const view = rewritten(file, (written, copy, emit, copyOf) => {
    const owner = written.kind === 'call' || written.kind === 'clause' ? functionClauseOf(file, written) : undefined;
    const [wrapper] = expanded.get(written)?.path ?? [];
    const constant = constants.get(written);
    if (constant) {
      const place = (e: Expr): Expr => emit(Object.assign(withParts(e, place), { range: { ...written.range, text: e.range.text } }));
      return Object.assign(place(detached(file, constant)), { range: written.range });
    }
    if (wrapper && owner && copy.kind === 'call') {
      return inline(wrapper, copy.args, copy, { emit, taken: new Set(namesIn(owner)) }, wrapperDepth);
    }
    const held = defaults.get(written);
    if (!held || !owner || copy.kind !== 'clause') return undefined;
    const statements = held.flatMap((index) => {
      const [pattern, value] = [copy.patterns[index], copyOf(defaultsOf(file, owner.def).get(index) as Expr)];
      if (pattern?.kind !== 'variable' || !value) return [];
      return emit<Expr>({ kind: 'match', value, pattern: emit({ ...pattern }), range: value.range, id: 0 });
    });
    const body = emit<Expr>({ kind: 'block', body: [...statements, ...statementsOf(copy.body)], range: copy.body.range, id: 0 });
    return emit({ ...copy, body });
  });
  const changed = [...expanded.keys(), ...constants.keys(), ...defaults.keys()].flatMap((e) => functionClauseOf(file, e)?.def ?? []);
  const own = ({ name, parameters }: Wrapper): readonly Range[] => {
    const module = findModule(file, splitName(name).module);
    return (module && findFunction(module, splitName(name).name, parameters.length))?.clauses.map(({ clause }) => clause.range) ?? [];
  };
  const substitutions = [
    ...[...expanded.values()].map(({ call, path }) => ({ at: call.range, from: path.flatMap(own) })),
    ...[...constants].map(([use, value]) => ({ at: use.range, from: [value.range] })),
  ];
  return { file: asRewriteOf(file, view, changed), expansions: [...expanded.values()], substitutions, opaque };
}

interface Scope {
  readonly emit: Emit;
  /** The variables of the calling function: those of a wrapper must not hide them. */
  readonly taken: Set<string>;
}

/** Whether an argument means the same in the place of its parameter: it runs nothing, or it runs once and at once. */
function canMove(argument: Expr, name: string, body: Expr): boolean {
  const isUse = (e: Expr): boolean => e.kind === 'variable' && e.name === name;
  const parts = [...descendants(body)];
  const patterns = parts.flatMap((e) => (e.kind === 'match' || e.kind === 'arrow' ? e.pattern : e.kind === 'clause' ? e.patterns : []));
  const binds = (e: Expr): boolean => isUse(e) || (e.kind !== 'unary' && children(e).some(binds));
  if (patterns.some(binds)) return false;
  if (![...descendants(argument)].some(({ kind }) => kind === 'call' || kind === 'fn' || kind === 'apply')) return true;
  const isDeferred = parts.some((e) => /^(?:fn|for|clause)$/.test(e.kind) && [...descendants(e)].some(isUse));
  return parts.filter(isUse).length === 1 && (argument.kind === 'fn' || !isDeferred);
}
