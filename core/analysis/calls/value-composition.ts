/** Lists the calls, modules, atoms and strings that a value is built from. The result is plain data, so it can be cached per file. */

import { type FileFacts, fullNameOf, functionClauseOf, functionsIn } from '../../elixir/facts';
import { calledName, type Expr } from '../../elixir/ir';
import { gatherNamed } from '../summaries/descriptions';
import type { Code } from '../summaries/project-code';
import { bindingOf } from '../values/bindings';
import { argumentPassedBy, bodiesOf, definitionOf, directDefinitionsOf, inputsOf, localCallsOf } from '../values/data-flow';
import { type Flow, parameterAt, traceBack } from '../values/flow/backward';
import { everything, withPath } from '../values/flow/parts';
import { maxCallDepth } from './call-graph';

export interface ValueComposition {
  /** The called functions, as `Module.function`. */
  readonly calls: readonly string[];
  /** Modules that are used as values. */
  readonly modules: readonly string[];
  /** Atoms and keys, without the colon. */
  readonly atoms: readonly string[];
  /** Keys that are set directly, rather than to a lookup such as `opts[:key]`. */
  readonly ownKeys: readonly string[];
  /** The literal parts of strings. */
  readonly texts: readonly string[];
  /** Whether part of the value comes from a parameter that no call in the file supplies. */
  readonly isGiven: boolean;
}

/**
 * Follows every input of a value, including keys and call arguments. `limit` keeps only the nearest parts of a large value, so the total
 * cost of many queries stays linear.
 */
const allInputsFlow: Flow<never> = {
  limit: 300,
  frames: 0,
  stopAt: (file, e) => parameterAt(file, e)?.owner.def.callback !== undefined,
  through: (file, e) =>
    e.kind === 'variable' || parameterAt(file, e)
      ? undefined
      : withPath([...inputsOf(file, e), ...directDefinitionsOf(file, e)], [everything]),
};

/** The arguments that calls in the file pass for a variable; undefined unless it is a parameter, or a part of one. */
export function argumentsFor(file: FileFacts, e: Expr): readonly Expr[] | undefined {
  const source = bindingOf(file, e)?.source;
  if (source?.from !== 'parameter') return undefined;
  const { def } = source.clause;
  return localCallsOf(file, def).flatMap((call) =>
    functionClauseOf(file, call)?.def === def ? [] : (argumentPassedBy(call, def, source.index) ?? []),
  );
}

/** Collects what the values are built from, following variables, attributes, functions and parameters within the file. */
export function compositionOf(file: FileFacts, values: readonly Expr[]): ValueComposition {
  const { visits, ends } = traceBack(file, allInputsFlow, withPath(values, [everything]));
  const parts = [...new Set(visits.map(({ e }) => e))].filter((e) => !parameterAt(file, e));
  return {
    calls: parts.flatMap((e) => ((e.kind === 'call' || e.kind === 'capture') && e.module !== undefined ? calledName(e) : [])),
    modules: parts.flatMap((e) => (e.kind === 'alias' ? e.name : [])),
    atoms: parts.flatMap((e) => (e.kind === 'atom' ? e.value : [])),
    ownKeys: parts.flatMap((e) => directlySetKeyOf(file, e) ?? []),
    texts: parts.flatMap((e) =>
      e.kind === 'string' ? e.parts.filter((part) => typeof part === 'string') : e.kind === 'sigil' ? e.text : [],
    ),
    isGiven: ends.some(({ kind, isSupplied }) => (kind === 'parameter' || kind === 'barrier') && !isSupplied),
  };
}

/** The key and the value of `key: value` and of `put(options, key, value)`. */
export const entrySetBy = (e: Expr): readonly Expr[] =>
  e.kind === 'pair' ? [e.key, e.value] : e.kind === 'call' && e.name === 'put' ? e.args.slice(1) : [];

function directlySetKeyOf(file: FileFacts, e: Expr): string | undefined {
  const [key, value] = entrySetBy(e);
  if (key?.kind !== 'atom' || !value) return undefined;
  const made = definitionOf(file, value);
  const isLookup = made.kind === 'access' || made.kind === 'field' || (made.kind === 'call' && /^(?:Keyword|Map)$/.test(made.module ?? ''));
  return isLookup ? undefined : key.value;
}

export const mergeCompositions = (all: readonly ValueComposition[]): ValueComposition => ({
  calls: all.flatMap(({ calls }) => calls),
  modules: all.flatMap(({ modules }) => modules),
  atoms: all.flatMap(({ atoms }) => atoms),
  ownKeys: all.flatMap(({ ownKeys }) => ownKeys),
  texts: all.flatMap(({ texts }) => texts),
  isGiven: all.some(({ isGiven }) => isGiven),
});

const returnCompositionsIn = (file: FileFacts): readonly (ValueComposition & { readonly name: string })[] =>
  functionsIn(file)
    .filter(({ kind }) => kind === 'def' || kind === 'defdelegate')
    .map((def) => ({ ...compositionOf(file, bodiesOf(def)), name: fullNameOf(def) }));

/** Extends a composition with the return values of the public project functions that it calls, up to `maxCallDepth` calls deep. */
export function extendAcrossFiles(code: Code, makeup: ValueComposition): ValueComposition {
  const all = [makeup];
  const seen = new Set<string>();
  let names = makeup.calls;
  for (let hops = 0; hops < maxCallDepth; hops++) {
    const fresh = names.filter((name) => !seen.has(name) && seen.add(name));
    const results = fresh.flatMap((name) => gatherNamed(code, name, returnCompositionsIn));
    all.push(...results);
    names = results.flatMap(({ calls }) => calls);
  }
  return { ...mergeCompositions(all), isGiven: makeup.isGiven };
}
