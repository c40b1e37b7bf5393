/**
 * Builds the IR that rules run on: a copy of the file in which wrapper calls are inlined, and constant arguments of operations are replaced
 * by their literals. Rules read it like any other file.
 */

import {
  exprsIn,
  type FileFacts,
  type FunctionClause,
  type FunctionDef,
  findFunction,
  findModule,
  fullNameOf,
  functionClauseOf,
  functionsIn,
  onceFor,
} from '../../elixir/facts';
import { type Call, children, descendants, type Expr, statementsOf } from '../../elixir/ir';
import { mapChildren, rewriteFacts } from '../../elixir/rewrite';
import { OutOfSteps, withSeparateBudget } from '../../elixir/step-budget';
import { noteCap } from '../../incremental/caps';
import { once } from '../../incremental/reads';
import { splitName } from '../../libraries/functions';
import { isOperation } from '../../libraries/operations';
import { isOneOf } from '../../text/one-of';
import { type Range, shiftedBy } from '../../text/positions';
import { callersOfFunction, stepAt } from '../calls/call-graph';
import type { Code } from '../summaries/project-code';
import { asRewriteOf } from '../summaries/summary-reads';
import { detachedCopyOf, onlyForwards, type Wrapper, wrapperOf } from '../summaries/wrappers';
import { areAllCallsKnown, localCallsOf } from '../values/data-flow';
import { chainResolverFor, type WrapperChain } from './chains';
import { constantBehind, type IsPassedElsewhere, unpassedDefault } from './constants';
import { inline } from './inline';

export interface InlinedFile {
  /** Returns the rewritten IR, built lazily. Returns the original file if nothing was replaced. */
  file(): FileFacts;
  readonly expansions: readonly InlinedCall[];
  /** Each replaced call or argument (`at`), and the code in this file that replaced it (`from`). */
  readonly substitutions: readonly { readonly at: Range; readonly from: readonly Range[] }[];
  /** Ranges where the IR's structure differs from the source text, so no edit can be derived from it. */
  readonly opaque: readonly Range[];
}

/** A wrapper call in the source that was inlined. */
export interface InlinedCall extends WrapperChain {
  readonly call: Call;
}

export function inlineWrappersIn(file: FileFacts, code: Code | undefined): InlinedFile {
  try {
    return withSeparateBudget(() => buildInlinedFile(file, code));
  } catch (error) {
    if (!(error instanceof OutOfSteps)) throw error;
    noteCap('the file is too complex to check the calls of its wrappers');
    return withoutInlining(file);
  }
}

const withoutInlining = (file: FileFacts): InlinedFile => ({ file: () => file, expansions: [], substitutions: [], opaque: [] });

function buildInlinedFile(file: FileFacts, code: Code | undefined): InlinedFile {
  const chainOf = chainResolverFor(file, code);
  const elsewhere: IsPassedElsewhere = onceFor((def: FunctionDef) => {
    if (!code) return false;
    const own = code.functionsNamed(fullNameOf(def)).filter(({ arity }) => arity === def.arity);
    return own.some((fn) => callersOfFunction(code, fn).some((site) => stepAt(site).arity > def.minArity));
  });

  const expanded = new Map<Expr, InlinedCall>();
  const constants = new Map<Expr, Expr>();
  const defaults = new Map<Expr, readonly (readonly [index: number, value: Expr])[]>();
  const opaque: Range[] = [];
  function resolve(e: Expr): void {
    if (isOneOf(e.kind, 'list', 'tuple', 'pair', 'map')) for (const part of children(e)) resolve(part);
    const value = isOneOf(e.kind, 'attribute', 'variable', 'field', 'access', 'call') ? constantBehind(file, e, elsewhere) : undefined;
    if (value) constants.set(e, value);
    if (value && children(value).length > 0) opaque.push(e.range);
  }
  for (const calls of file.calls.values()) {
    for (const call of calls) {
      const within = functionClauseOf(file, call);
      const chain = within || isOperation(call) ? chainOf(call, within?.def.module) : undefined;
      if (!chain) continue;
      for (const argument of call.args) resolve(argument);
      if (!within || chain.path.length === 0) continue;
      opaque.push(within.clause.range);
      expanded.set(call, { call, ...chain });
    }
  }
  for (const def of functionsIn(file)) {
    const [only, other] = def.clauses;
    if (!only || other) continue;
    const runs = (value: Expr) => [...descendants(value)].some((e) => e.kind === 'call' && chainOf(e, def.module));
    const held = [...def.defaults].filter(([at, value]) => runs(value) && unpassedDefault(file, def, at, elsewhere));
    if (held.length === 0) continue;
    opaque.push(only.clause.range);
    defaults.set(only.clause, held);
  }
  if (expanded.size + constants.size + defaults.size === 0) return withoutInlining(file);

  // Hide the operations inside a private, forwarding-only wrapper once all its calls are inlined. Otherwise rules would see one extra
  // operation, with unknown arguments.
  const spent = new Set(
    functionsIn(file).flatMap((def) => {
      const calls = areAllCallsKnown(file, def) ? localCallsOf(file, def) : [];
      const isSpent = calls.length > 0 && calls.every((call) => expanded.has(call)) && onlyForwards(wrapperOf(def, file));
      const own = isSpent ? def.clauses.flatMap((clause) => exprsIn(file, clause)) : [];
      return own.some((e) => constants.has(e)) ? [] : own.filter((e) => e.kind === 'call' && (isOperation(e) || expanded.has(e)));
    }),
  );
  const namesIn = onceFor(
    ({ clause }: FunctionClause) => new Set([...descendants(clause)].flatMap((e) => (e.kind === 'variable' ? e.name : []))),
  );
  const clauseOf = ({ name, parameters }: Wrapper) => {
    const module = findModule(file, splitName(name).module);
    return (module && findFunction(module, splitName(name).name, parameters.length))?.clauses[0]?.clause;
  };
  const bodyStartOf = (wrapper: Wrapper) => clauseOf(wrapper)?.body.range.start;
  const replace: Parameters<typeof rewriteFacts>[1] = (written, copy, emit, copyOf) => {
    if (spent.has(written)) return emit({ kind: 'unknown', children: children(copy), range: copy.range, id: 0 });
    const wrapper = expanded.get(written)?.path[0];
    const owner = wrapper && functionClauseOf(file, written);
    const constant = constants.get(written);
    if (constant) {
      const mapped = ({ text, origin }: Range): Range => ({
        ...written.range,
        text,
        origin: origin && shiftedBy(origin, constant.range.start),
      });
      const place = (e: Expr): Expr => emit(Object.assign(mapChildren(e, place), { range: mapped(e.range) }));
      return Object.assign(place(detachedCopyOf(file, constant)), { range: { ...written.range, origin: constant.range } });
    }
    if (wrapper && owner && copy.kind === 'call')
      return inline(wrapper, copy.args, { at: copy, emit, taken: new Set(namesIn(owner)), chainOf, bodyStartOf });
    const held = defaults.get(written);
    if (!held || copy.kind !== 'clause') return undefined;
    const statements = held.flatMap(([index, written]) => {
      const [pattern, value] = [copy.patterns[index], copyOf(written)];
      if (pattern?.kind !== 'variable') return [];
      return emit<Expr>({ kind: 'match', value, pattern: emit({ ...pattern }), range: value.range, id: 0 });
    });
    const body = emit<Expr>({ kind: 'block', body: [...statements, ...statementsOf(copy.body)], range: copy.body.range, id: 0 });
    return emit({ ...copy, body });
  };
  const changed = [...spent, ...expanded.keys(), ...constants.keys(), ...defaults.keys()];
  const clauses = [...new Set(changed.flatMap((e) => functionClauseOf(file, e) ?? []))];
  const own = (wrapper: Wrapper) => clauseOf(wrapper)?.range ?? [];
  const substitutions = [
    ...[...expanded.values()].map(({ call, path }) => ({ at: call.range, from: path.flatMap(own) })),
    ...[...constants].map(([use, value]) => ({ at: use.range, from: [value.range] })),
  ];
  const copy = once(() =>
    asRewriteOf(
      file,
      rewriteFacts(file, replace),
      clauses.map(({ def }) => def),
    ),
  );
  return { file: copy, expansions: [...expanded.values()], substitutions, opaque };
}
